/**
 * Finds out whether the calls that wait in an overload are as slow as those that have caused it. Slow calls are often
 * followed by cheap ones, which must not be ended, or trickle through the window, for a cost that is not theirs.
 */
import type { CallKind } from '../state-machine/handler-times.ts';
import type { LoadSample } from './ticket.ts';

/** So many calls are kept in flight behind the backlog. A single slow one would be left out of the mean. */
const PROBE_CALLS = 2;
/** A replica skips expired queries and repeated commands, so the probe ends after so many even without a result. */
const MAX_PROBE_CALLS = 4;
/** A few cheap calls may hide rare slow ones, so each answered call lets only so many further ones be in flight. */
const GROWTH_FACTOR = 8;

export class CostProbe {
  /** The time of one call when the overload began. */
  readonly formerCostMs: number;
  readonly #kind: CallKind;
  readonly #sentBefore: number;
  /** The first sample after the calls from before the overload. */
  #drained: LoadSample | null = null;
  #finishedAtDrain = 0;
  #isDone = false;

  constructor(kind: CallKind, sentBefore: number, formerCostMs: number) {
    this.#kind = kind;
    this.#sentBefore = sentBefore;
    this.formerCostMs = formerCostMs;
  }

  get isDone(): boolean {
    return this.#isDone;
  }

  /** Whether the calls from before the overload are gone. `finished` counts the sent calls that are not in flight. */
  isDrained(finished: number): boolean {
    return finished >= this.#sentBefore;
  }

  wantsCall(sent: number, finished: number): boolean {
    return !this.#isDone && sent - Math.max(finished, this.#sentBefore) < PROBE_CALLS;
  }

  maxInFlight(finished: number): number {
    return GROWTH_FACTOR * (finished - this.#sentBefore);
  }

  /** Returns the sample from which to measure costs, once and when enough later calls have run. Otherwise null. */
  takeBaseline(finished: number, now: LoadSample): LoadSample | null {
    if (this.#isDone || !this.isDrained(finished)) return null;
    if (this.#drained?.times !== now.times) {
      this.#drained = now;
      this.#finishedAtDrain = finished;
    }
    const probed = finished - this.#finishedAtDrain;
    // On etcd, the replica also runs the commands of other processes.
    const ran = Math.min(probed, now[this.#kind].calls - this.#drained[this.#kind].calls);
    this.#isDone = ran >= PROBE_CALLS || probed >= MAX_PROBE_CALLS;
    return ran >= PROBE_CALLS ? this.#drained : null;
  }
}
