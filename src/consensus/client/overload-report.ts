/** Tells the user of an overload: in the errors of its calls, and in a process warning. */
import { ADVICE } from '../../base/errors/advice.ts';
import { printable } from '../../base/text/printable.ts';
import { counted } from '../../base/text/words.ts';
import type { Clock } from '../../base/time/clock.ts';
import type { CallKind } from '../state-machine/handler-times.ts';
import type { Interruption } from './call.ts';
import { clientLimits } from './limits.ts';
import type { Overload } from './load-gate.ts';

const WARNING_INTERVAL_MS = 60_000;
/** Less work than this is no backlog: an abort also begins an overload behind a few fast calls, or one slow call. */
const MIN_WARNED_BACKLOG_MS = 100;

export interface OverloadReportOptions {
  readonly clock: Pick<Clock, 'now'>;
  readonly backlogOf: (kind: CallKind) => number;
  readonly warn: (message: string) => void;
}

export class OverloadReport {
  readonly #options: OverloadReportOptions;
  #warnedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: OverloadReportOptions) {
    this.#options = options;
  }

  /** Returns the sentence for the call's error. */
  add(overload: Overload, cause: Interruption): string {
    const { clock, backlogOf, warn } = this.#options;
    const { kind, callMs, meanMs } = overload;
    const backlog = backlogOf(kind);
    const sentence = `The state machine is overloaded: a ${kind} takes about ${roughly(callMs)} ms, and this process has a backlog of ${counted(backlog, 'call')}.`;
    // No limit would help a lone caller.
    const isWorthWarning = backlog > 1 && backlog * (cause === 'Timeout' ? callMs : meanMs) >= MIN_WARNED_BACKLOG_MS;
    if (isWorthWarning && clock.now() >= this.#warnedAtMs + WARNING_INTERVAL_MS) {
      this.#warnedAtMs = clock.now();
      warn(`${sentence} ${advise(overload)}`);
    }
    return sentence;
  }
}

function advise({ callMs, meanMs, times, longestWindowMs }: Overload): string {
  const name = times.costliest();
  const costliest = name === '' ? '' : `The costliest call is ${printable(name)}(). `;
  const limit = Math.min(Math.max(1, Math.floor(longestWindowMs / callMs)), clientLimits.maxPendingOperations);
  const caveat =
    meanMs < callMs / 2 ? 'That time comes from a single call, so set a limit only if such calls are common. ' : '';
  return (
    `${costliest}${caveat}To refuse surplus calls at once, ${ADVICE.maxPendingCalls} ${limit}. ` +
    `A call then takes up to about ${roughly(limit * callMs)} ms. If your callers give up sooner, choose a lower limit.`
  );
}

function roughly(ms: number): number {
  return Number(ms.toPrecision(2));
}
