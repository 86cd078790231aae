/** A note for each command whose outcome is unknown, with its time and what to do. */
import type { JSX } from 'preact';
import { preview } from '../../state/message-text.ts';
import { moment } from '../../state/numbers.ts';
import { retryAdvice } from '../../state/retry-advice.ts';
import { listOpenCommands, type OpenCommand } from './open-commands.ts';

const MAX_CALL_LENGTH = 200;

interface OpenCommandNotesProps {
  /** The command that the form would send again. */
  readonly current: OpenCommand | undefined;
  readonly onFill: (command: OpenCommand) => void;
  readonly onDismiss: (command: OpenCommand) => void;
}

export function OpenCommandNotes({ current, onFill, onDismiss }: OpenCommandNotesProps): JSX.Element {
  const nowMs = Date.now();
  const noteOf = (command: OpenCommand): JSX.Element => {
    const call = preview(command.call, MAX_CALL_LENGTH);
    return (
      <div key={command.requestId + command.call} class="banner stack" role="group" aria-label={call}>
        <p>
          The outcome of <code>{call}</code>, sent at {moment(command.sentAt, nowMs)}, is unknown.{' '}
          {retryAdvice(command.sentAt, nowMs, command === current)}
        </p>
        <div class="actions">
          {command !== current && (
            <button type="button" onClick={() => onFill(command)}>
              Fill in the form
            </button>
          )}
          <button type="button" onClick={() => onDismiss(command)}>
            Dismiss
          </button>
        </div>
      </div>
    );
  };
  return <>{listOpenCommands().map(noteOf)}</>;
}
