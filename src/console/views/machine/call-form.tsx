/** The form that runs a command or a query, and shows its result. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { CallList } from '../../../service/routes/machine-calls.ts';
import { declaredFor } from '../../../base/text/call-arguments.ts';
import { useAbilities } from '../../abilities.ts';
import { pathOf, read } from '../../api.ts';
import { useAction } from '../../components/action.ts';
import { SelectField, TextField } from '../../components/fields.tsx';
import { useKeptState } from '../../components/kept-state.ts';
import { FailureNote, Panel } from '../../components/panel.tsx';
import { usePolled } from '../../components/polling.ts';
import { ArgumentFields, argumentsIn, type ArgumentTexts } from './argument-fields.tsx';
import { OpenCommandNotes } from './open-command-notes.tsx';
import { findOpenCommand, forgetCommand, listOpenCommands, sendCommand, type OpenCommand } from './open-commands.ts';
import { preview } from '../../state/message-text.ts';
import { ActionNotes } from '../../components/action-notes.tsx';
import { usePageState } from '../../store.ts';

/** A longer text would freeze the page. */
const MAX_RESULT_LENGTH = 100_000;

const IF_UNKNOWN = 'The command may have taken effect.';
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

interface Draft {
  readonly name: string;
  readonly texts: ArgumentTexts;
  readonly requestId: string;
}

/** The form begins with the latest command whose outcome is unknown, if there is one. */
function draftOf(command: OpenCommand | undefined): Draft {
  const { call = '', name = '', texts = [], requestId = '' } = command ?? {};
  // The same call can be open under several request ids, of which an empty field stands for the latest.
  return { name, texts: new Map(texts), requestId: findOpenCommand(call, '') === command ? '' : requestId };
}

function choicesOf(commands: readonly string[], queries: readonly string[]): (readonly [name: string, text: string])[] {
  return [
    ...commands.map((each) => [each, `${each} (command)`] as const),
    ...queries.map((each) => [each, `${each} (query)`] as const),
  ];
}

export function CallForm(): JSX.Element {
  const action = useAction();
  const { mayChange } = useAbilities();
  const startedAt = usePageState().dashboard?.startedAt;
  const { value: list, failure } = usePolled<CallList>('/v1/calls?consistency=local');
  const [draft, setDraft] = useKeptState('call', draftOf(listOpenCommands().at(-1)));
  const setter = (field: 'name' | 'requestId') => (text: string) => setDraft((was) => ({ ...was, [field]: text }));
  const { texts, requestId } = draft;
  const [result, setResult] = useState<Result | null>(null);
  const { commands = [], queries = [], args } = list ?? {};
  const choices = choicesOf(mayChange ? commands : [], queries);
  const [name = ''] = choices.find(([each]) => each === draft.name) ?? choices[0] ?? [];
  const declared = declaredFor(name, args);
  const call = callText(name, () => argumentsIn(texts, declared));
  const title = preview(call, MAX_NAME_LENGTH);
  const isCommand = commands.includes(name);
  const open = findOpenCommand(call, requestId);
  const usualId = open?.requestId ?? 'optional';
  const send = async (id: string): Promise<void> => {
    setResult(null);
    const body = { args: argumentsIn(texts, declared), ...(id !== '' && { requestId: id }) };
    const json = JSON.stringify((await read<{ result: unknown }>(pathOf('calls', name), { body })).result, null, 2);
    setResult({ call: title, json, startedAt });
  };
  const submit = (): Promise<void> =>
    isCommand ? sendCommand({ call, name, requestId, texts: [...texts] }, send) : send(requestId);
  const dismiss = (command: OpenCommand): void => {
    forgetCommand(command);
    setter('requestId')(command === open ? '' : requestId);
  };
  return (
    <Panel title="Call" aside={<span class="note">each argument is JSON, or else a string</span>}>
      <form
        class="stack"
        onSubmit={(event) => {
          event.preventDefault();
          void action.run(title, submit, { ifUnknown: isCommand ? IF_UNKNOWN : '' });
        }}
      >
        <div class="fields">
          <SelectField name="Command or query" value={name} choices={choices} onValue={setter('name')} />
          {mayChange && (
            <TextField name="Request id" example={usualId} value={requestId} onValue={setter('requestId')} />
          )}
        </div>
        <ArgumentFields
          declared={declared}
          texts={texts}
          onText={(key, text) => setDraft((before) => ({ ...before, texts: new Map(before.texts).set(key, text) }))}
        />
        <div class="actions">
          <button type="submit" class="primary" disabled={name === ''} aria-busy={action.isBusy(title)}>
            Call
          </button>
        </div>
      </form>
      <FailureNote failure={failure} />
      <ActionNotes attempts={action.attempts} />
      <OpenCommandNotes current={open} onFill={(command) => setDraft(draftOf(command))} onDismiss={dismiss} />
      <ResultView result={result} startedAt={startedAt} />
    </Panel>
  );
}
