/** The form that runs a command or a query, and shows its result. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { CallList } from '../../../service/routes/machine-calls.ts';
import { declaredFor } from '../../../base/text/call-arguments.ts';
import { useAbilities } from '../../abilities.ts';
import { pathOf, read } from '../../api.ts';
import { useAction } from '../../components/action.ts';
import { SelectField, TextField } from '../../components/fields.tsx';
import { FailureNote, Panel } from '../../components/panel.tsx';
import { usePolled } from '../../components/polling.ts';
import { ArgumentFields, argumentsIn, type ArgumentTexts } from './argument-fields.tsx';
import { findAnyOpenCommand, findOpenRequestId, sendCommand } from './open-commands.ts';
import { preview } from '../../state/message-text.ts';
import { ActionNotes } from '../../components/action-notes.tsx';
import { usePageState } from '../../store.ts';

/** A longer text would freeze the page. */
const MAX_RESULT_LENGTH = 100_000;

const RETRY_ADVICE =
  'Press Call again within ten minutes: the form keeps the request id, so the command takes effect only once.';
const MAX_NAME_LENGTH = 200;

/** Such as `deposit("ann", 50)`. Only the name while the arguments cannot be read. */
function callText(name: string, readArguments: () => object): string {
  try {
    return `${name}(${JSON.stringify(readArguments()).replace(/^\[(.*)\]$/s, '$1')})`;
  } catch {
    return name;
  }
}

interface Result {
  readonly call: string;
  readonly json: string;
  /** When the process that responded had started. */
  readonly startedAt: number | undefined;
}

function ResultView({
  result,
  startedAt,
}: { readonly result: Result | null } & Pick<Result, 'startedAt'>): JSX.Element {
  const text = result?.json ?? '';
  return (
    <>
      {result !== null && (
        <p class="note sentence">
          Result of <code>{result.call}</code>
          {result.startedAt !== startedAt && ', from an earlier run of the process'}
        </p>
      )}
      <div role="status" aria-label="Result">
        {result !== null && (
          <pre class="result">{text.length > MAX_RESULT_LENGTH ? `${text.slice(0, MAX_RESULT_LENGTH)}…` : text}</pre>
        )}
      </div>
    </>
  );
}

function OpenCommandNote({ openId }: { readonly openId: string | null }): JSX.Element | null {
  return openId === null ? null : <p class="banner">The outcome of this command is unknown. {RETRY_ADVICE}</p>;
}

export function CallForm(): JSX.Element {
  const action = useAction();
  const { mayChange } = useAbilities();
  const startedAt = usePageState().dashboard?.startedAt;
  const { value: list, failure } = usePolled<CallList>('/v1/calls?consistency=local');
  const [open] = useState(findAnyOpenCommand);
  const [chosen, setChosen] = useState(open.name);
  const [texts, setTexts] = useState<ArgumentTexts>(new Map(open.texts));
  const [requestId, setRequestId] = useState('');
  const [result, setResult] = useState<Result | null>(null);
  const { commands = [], queries = [], args } = list ?? {};
  const choices = [
    ...(mayChange ? commands : []).map((each) => [each, `${each} (command)`] as const),
    ...queries.map((each) => [each, `${each} (query)`] as const),
  ];
  const [name = ''] = choices.find(([each]) => each === chosen) ?? choices[0] ?? [];
  const declared = declaredFor(name, args);
  const call = callText(name, () => argumentsIn(texts, declared));
  const title = preview(call, MAX_NAME_LENGTH);
  const isCommand = commands.includes(name);
  const openId = findOpenRequestId(call);
  const send = async (id: string): Promise<void> => {
    setResult(null);
    const body = { args: argumentsIn(texts, declared), ...(id !== '' && { requestId: id }) };
    const json = JSON.stringify((await read<{ result: unknown }>(pathOf('calls', name), { body })).result, null, 2);
    setResult({ call: title, json, startedAt });
  };
  const submit = (): Promise<void> =>
    isCommand ? sendCommand(call, { name, requestId, texts: [...texts] }, send) : send(requestId);
  return (
    <Panel title="Call" aside={<span class="note">each argument is JSON, or else a string</span>}>
      <form
        class="stack"
        onSubmit={(event) => {
          event.preventDefault();
          void action.run(title, submit, {
            ifUnknown: isCommand ? RETRY_ADVICE : '',
          });
        }}
      >
        <div class="fields">
          <SelectField name="Command or query" value={name} choices={choices} onValue={setChosen} />
          {mayChange && (
            <TextField name="Request id" example={openId ?? 'optional'} value={requestId} onValue={setRequestId} />
          )}
        </div>
        <ArgumentFields
          declared={declared}
          texts={texts}
          onText={(key, text) => setTexts((before) => new Map(before).set(key, text))}
        />
        <div class="actions">
          <button type="submit" class="primary" disabled={name === ''} aria-busy={action.isBusy(title)}>
            Call
          </button>
        </div>
      </form>
      <FailureNote failure={failure} />
      {action.attempts.length === 0 && <OpenCommandNote openId={openId} />}
      <ActionNotes attempts={action.attempts} />
      <ResultView result={result} startedAt={startedAt} />
    </Panel>
  );
}
