/**
 * The commands whose outcome is unknown. The browser's tab keeps each with its request id and its fields, so that it
 * outlives a reload.
 */
import { asFailure } from '../../api.ts';

export interface OpenCommand {
  /** Such as `deposit("ann", 50)`. */
  readonly call: string;
  readonly requestId: string;
  readonly name: string;
  /** The fields of the arguments. Empty if they are too long to keep. */
  readonly texts: readonly (readonly [name: string | null, text: string])[];
  /** The time of the first attempt, in Unix ms. */
  readonly sentAt: number;
}

const KEY = 'conclave-open-commands';
/** A tab's storage holds only a few megabytes. */
const MAX_STORED_LENGTH = 100_000;
/** The statuses of failures that tell the outcome: the command has run and its result is gone, or it has thrown. */
const HAS_RUN = [409, 422];
/** The service adds this to a refusal, since it cannot know that the request id is new. */
const EARLIER_ATTEMPT = ' If you have sent this request id before, that attempt may have taken effect.';

let stored = JSON.parse(sessionStorage.getItem(KEY) ?? '[]') as readonly OpenCommand[];
/** These still wait for their response. They are stored too, since a reload would lose that response. */
const running = new Set<OpenCommand>();

function store(commands: readonly OpenCommand[]): void {
  sessionStorage.setItem(KEY, JSON.stringify(commands));
  stored = commands;
}

/** The oldest comes first. */
export function listOpenCommands(): OpenCommand[] {
  return stored.filter((command) => !running.has(command));
}

/** `requestId`: '' if the user has typed none. */
export function findOpenCommand(call: string, requestId: string): OpenCommand | undefined {
  const start = call.slice(0, MAX_STORED_LENGTH);
  return stored.findLast((each) => each.call === start && (requestId === '' || each.requestId === requestId));
}

export function forgetCommand(command: OpenCommand): void {
  store(stored.filter((each) => each !== command));
}

function addCommand({ call, requestId, name, texts }: Omit<OpenCommand, 'sentAt'>): OpenCommand {
  const command = {
    call: call.slice(0, MAX_STORED_LENGTH),
    requestId: requestId || newRequestId(),
    name,
    texts: JSON.stringify(texts).length > MAX_STORED_LENGTH ? [] : texts,
    sentAt: Date.now(),
  };
  store([...stored, command]);
  return command;
}

/** Without a request id of the user's, it sends a command again under the same one until its outcome is known. */
export async function sendCommand(
  typed: Omit<OpenCommand, 'sentAt'>,
  send: (requestId: string) => Promise<void>,
): Promise<void> {
  const open = findOpenCommand(typed.call, typed.requestId);
  const isFirst = open === undefined;
  const command = open ?? addCommand(typed);
  running.add(command);
  try {
    await send(command.requestId);
    forgetCommand(command);
  } catch (error) {
    const failure = asFailure(error);
    // The refusal of a retry says nothing about the first attempt.
    if (HAS_RUN.includes(failure.status) || (isFirst && !failure.isOutcomeUnknown)) forgetCommand(command);
    if (isFirst && typed.requestId === '') failure.message = failure.message.replace(EARLIER_ATTEMPT, '');
    throw failure;
  } finally {
    running.delete(command);
  }
}

/** `crypto.randomUUID` is missing on a page that came from another machine without TLS. */
function newRequestId(): string {
  return `console-${Array.from(crypto.getRandomValues(new Uint32Array(3)), (part) => part.toString(36)).join('')}`;
}
