/** The form that runs a command or a query, and shows its result. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { CallList } from '../../../service/routes/machine-calls.js';
import { declaredFor } from '../../../base/text/call-arguments.js';
import { useAbilities } from '../../abilities.js';
import { pathOf, read } from '../../api.js';
import { useAction } from '../../components/action.js';
import { SelectField, TextField } from '../../components/fields.js';
import { FailureNote, Panel } from '../../components/panel.js';
import { usePolled } from '../../components/polling.js';
import { ArgumentFields, argumentsIn, type ArgumentTexts } from './argument-fields.js';

/** A longer text would freeze the page. */
const MAX_RESULT_LENGTH = 100_000;

export function CallForm(): JSX.Element {
  const action = useAction();
  const { mayChange } = useAbilities();
  const { value: list, failure } = usePolled<CallList>('/v1/calls?consistency=local');
  const [chosen, setChosen] = useState('');
  const [texts, setTexts] = useState<ArgumentTexts>(new Map());
  const [requestId, setRequestId] = useState('');
  const [result, setResult] = useState<string | null>(null);
  const { commands = [], queries = [], args } = list ?? {};
  const choices = [
    ...(mayChange ? commands : []).map((each) => [each, `${each} (command)`] as const),
    ...queries.map((each) => [each, `${each} (query)`] as const),
  ];
  const [name] = choices.find(([each]) => each === chosen) ?? choices[0] ?? [];
  const declared = declaredFor(name ?? '', args);
  const call = async (): Promise<void> => {
    setResult(null);
    const body = { args: argumentsIn(texts, declared), ...(requestId !== '' && { requestId }) };
    const response = await read<{ result: unknown }>(pathOf('calls', name ?? ''), { body });
    const json = JSON.stringify(response.result, null, 2);
    setResult(json.length > MAX_RESULT_LENGTH ? `${json.slice(0, MAX_RESULT_LENGTH)}…` : json);
  };
  return (
    <Panel title="Call" aside={<span class="note">each argument is JSON, or else a string</span>}>
      <form
        class="stack"
        onSubmit={(event) => {
          event.preventDefault();
          void action.run('call', call);
        }}
      >
        <div class="fields">
          <SelectField name="Command or query" value={name ?? ''} choices={choices} onValue={setChosen} />
          {mayChange && <TextField name="Request id" example="optional" value={requestId} onValue={setRequestId} />}
        </div>
        <ArgumentFields
          declared={declared}
          texts={texts}
          onText={(key, text) => setTexts((before) => new Map(before).set(key, text))}
        />
        <div class="actions">
          <button type="submit" class="primary" disabled={name === undefined} aria-busy={action.busy !== null}>
            Call
          </button>
        </div>
      </form>
      <FailureNote failure={failure} />
      <FailureNote failure={action.failure} onDismiss={action.dismiss} />
      <div role="status" aria-label="Result">
        {result !== null && <pre class="result">{result}</pre>}
      </div>
    </Panel>
  );
}
