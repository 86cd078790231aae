/**
 * The request ids that this process has reported with `OutcomeUnknown`, and that no response has answered since. The
 * failure of a retry must not promise that such a write has had no effect.
 */
import { ADVICE } from '../../base/errors/advice.ts';
import { ClusterError, toClusterError, type ErrorValue } from '../../base/errors/errors.ts';
import { randomUuid } from '../../base/random/random-uuid.ts';
import { asSentence } from '../../base/text/words.ts';
import { setImmediate } from '../../base/time/real-time.ts';
import type { Caller } from './call-sites.ts';
import { clientLimits } from './limits.ts';

const EARLIER_ATTEMPT = 'An earlier attempt with this request id may have taken effect.';

/** Shared by all routers, since a retry may follow a restart. Once `newer` is full, `older` is dropped. */
let newer = new Set<string>();
let older = new Set<string>();

export class UnknownOutcomes {
  readonly #logId: string;

  /** `logId`: the same for all routers whose writes go to one log. */
  constructor(logId = randomUuid()) {
    this.#logId = logId;
  }

  /** The caller has received the write's result. */
  answered(requestId: string | undefined): void {
    if (requestId === undefined || newer.size + older.size === 0) return;
    newer.delete(this.#keyOf(requestId));
    older.delete(this.#keyOf(requestId));
  }

  /** Takes note of a write's failure, and returns the error that its caller must get. */
  report<Given extends ErrorValue>(requestId: string | undefined, error: Given): Given | ClusterError {
    const { code, message, details } = error;
    if (code === 'OutcomeUnknown') this.#add(String(details?.['requestId']));
    if (code === 'OutcomeUnknown' || !this.#has(requestId)) return error;
    const text = `${asSentence(message)} ${EARLIER_ATTEMPT} ${ADVICE.requestId}`;
    const { cause } = error as { cause?: unknown };
    const unknown = { ...details, requestId, cause: code };
    return new ClusterError('OutcomeUnknown', text, unknown, cause === undefined ? undefined : { cause });
  }

  /**
   * Like `report`, for a call that is refused before it waits. A refusal that every retry would get again, such as
   * `Stopped`, keeps its code, so that a loop which retries `OutcomeUnknown` ends.
   */
  reportRefusal(requestId: string | undefined, error: ClusterError): ClusterError {
    if (error.retryable) return this.report(requestId, error);
    if (!this.#has(requestId) || error.details['requestId'] !== undefined) return error;
    const { code, message, details } = error;
    return toClusterError({ code, message: `${message} ${EARLIER_ATTEMPT}`, details: { ...details, requestId } });
  }

  #add(requestId: string): void {
    if (newer.size >= clientLimits.maxPendingOperations) [older, newer] = [newer, new Set()];
    newer.add(this.#keyOf(requestId));
  }

  #has(requestId: string | undefined): boolean {
    return requestId !== undefined && (newer.has(this.#keyOf(requestId)) || older.has(this.#keyOf(requestId)));
  }

  #keyOf(requestId: string): string {
    return `${this.#logId} ${requestId}`;
  }
}

/** `OutcomeUnknown` comes in a later turn, so that a loop which retries it without a pause cannot block the thread. */
export function refuseWrite(caller: Caller, error: ErrorValue): void {
  if (error.code === 'OutcomeUnknown') setImmediate(() => caller.fail(error));
  else caller.fail(error);
}
