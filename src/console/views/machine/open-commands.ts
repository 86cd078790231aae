/**
 * The commands whose outcome is unknown. The browser's tab keeps each with its request id and its fields, so that it
 * outlives a reload.
 */
import { asFailure } from '../../api.ts';

export interface OpenCommand {
  readonly requestId: string;
  readonly name: string;
  /** The fields of the arguments. Empty if they are too long to keep. */
  readonly texts: readonly (readonly [name: string | null, text: string])[];
}

const PREFIX = 'conclave-open-command ';
/** A tab's storage holds only a few megabytes. */
const MAX_STORED_LENGTH = 100_000;
/** The statuses of failures that tell the outcome: the command has run and its result is gone, or it has thrown. */
const HAS_RUN = [409, 422];
/** The service adds this to a refusal, since it cannot know that the request id is new. */
const EARLIER_ATTEMPT = ' If you have sent this request id before, that attempt may have taken effect.';

const keyOf = (call: string): string => PREFIX + call.slice(0, MAX_STORED_LENGTH);

function readCommand(key: string): OpenCommand | null {
  return JSON.parse(sessionStorage.getItem(key) ?? 'null') as OpenCommand | null;
}

/** `call`: such as `deposit("ann", 50)`. */
export function findOpenRequestId(call: string): string | null {
  return readCommand(keyOf(call))?.requestId ?? null;
}

/** What the form begins with. Its fields are empty if no command is open. */
export function findAnyOpenCommand(): Omit<OpenCommand, 'requestId'> {
  return (
    readCommand(Object.keys(sessionStorage).find((key) => key.startsWith(PREFIX)) ?? PREFIX) ?? { name: '', texts: [] }
  );
}

/** Without a request id of the user's, it sends a command again under the same one until its outcome is known. */
export async function sendCommand(
  call: string,
  typed: OpenCommand,
  send: (requestId: string) => Promise<void>,
): Promise<void> {
  const key = keyOf(call);
  const open = readCommand(key);
  const requestId = typed.requestId || (open?.requestId ?? newRequestId());
  const texts = JSON.stringify(typed.texts).length > MAX_STORED_LENGTH ? [] : typed.texts;
  sessionStorage.setItem(key, JSON.stringify({ ...typed, requestId, texts }));
  try {
    await send(requestId);
    sessionStorage.removeItem(key);
  } catch (error) {
    const failure = asFailure(error);
    // The refusal of a retry says nothing about the first attempt.
    if (HAS_RUN.includes(failure.status) || (open === null && !failure.isOutcomeUnknown))
      sessionStorage.removeItem(key);
    if (open === null && typed.requestId === '') failure.message = failure.message.replace(EARLIER_ATTEMPT, '');
    throw failure;
  }
}

/** `crypto.randomUUID` is missing on a page that came from another machine without TLS. */
function newRequestId(): string {
  return `console-${Array.from(crypto.getRandomValues(new Uint32Array(3)), (part) => part.toString(36)).join('')}`;
}
