/** The advice on a command whose outcome is unknown. */
import { moment } from './numbers.ts';

/** The cluster remembers a request id for at least this long. */
const REQUEST_ID_MS = 10 * 60_000;

/** `sentAt`: the time of the first attempt with this request id. */
export function retryAdvice(sentAt: number, nowMs: number, isInForm: boolean): string {
  const endsAt = sentAt + REQUEST_ID_MS;
  if (nowMs >= endsAt)
    return 'Its request id may be forgotten by now, so a retry could run it twice. Read the state, and then dismiss this note.';
  const step = isInForm ? 'Press Call again' : 'Fill in the form and press Call again';
  return `${step} before ${moment(endsAt, nowMs)}: the form keeps the request id, so the command takes effect only once.`;
}
