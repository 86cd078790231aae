/** The host's side of one request fault: runs the test's callbacks, and remembers the first request that was hit. */
import { endCounts, hitsOf, leftOf } from '../../../base/collections/fault-counts.ts';
import type { CaughtRequest, Disturbance, FaultNotice } from '../../../kafka/broker/faults/fault-messages.ts';
import { ClusterError } from '../../../base/errors/errors.ts';
import { Date } from '../../../base/time/real-time.ts';
import type { Wait } from '../../../consensus/client/options.ts';
import { callerDeadline, type Until } from '../../../consensus/client/waiting.ts';
import type { DisturbedRequests } from './disturbed-requests.ts';
import type { CheckedFault } from './request-faults.ts';
import { CLIENT_WAIT_TIMEOUT_MS } from '../../../base/time/default-timeouts.ts';

export class ActiveFault {
  readonly broker: number | null;
  readonly disturbance: Disturbance;
  readonly #checked: CheckedFault;
  #first: CaughtRequest | null = null;
  #isAnswered = false;
  /**
   * The number of hits that the brokers have reported. They report every hit if the fault has a `hold`, otherwise only
   * the first.
   */
  #noticeCount = 0;
  /** The first exception of a callback. */
  #failure: { readonly thrown: unknown } | null = null;

  constructor(checked: CheckedFault, id: number) {
    this.#checked = checked;
    this.broker = checked.broker;
    this.disturbance = { ...checked.disturbance, id };
  }

  get left(): number {
    return leftOf(this.disturbance.counts, Date.now());
  }

  /** Whether the brokers will send no more notices about this fault. */
  get isOver(): boolean {
    if (this.left > 0) return false;
    const hits = hitsOf(this.disturbance.counts);
    return hits === 0 || (this.#isAnswered && (!this.disturbance.holds || this.#noticeCount === hits));
  }

  end(): void {
    endCounts(this.disturbance.counts);
  }

  /** Resolves when the request may continue, with whether the fault applies to it. */
  async onNotice(notice: FaultNotice): Promise<boolean> {
    if (notice.kind === 'answered') {
      this.#isAnswered = true;
      return true;
    }
    const { when, hold } = this.#checked.given;
    try {
      if (notice.kind === 'asked') return this.left > 0 && Boolean(await when?.(notice.request));
      this.#noticeCount += 1;
      if (notice.kind === 'firedFirst') this.#first = notice.request;
      await hold?.(notice.request);
      return true;
    } catch (thrown) {
      this.#failure ??= { thrown };
      return false;
    }
  }

  /** Call this when a broker's connections have closed. */
  loseBroker(id: number): void {
    if (this.#first?.broker === id) this.#isAnswered = true;
  }

  handle(until: Until): DisturbedRequests {
    const { id, counts } = this.disturbance;
    const wait = async (options: Wait | undefined, what: string, isDone: () => boolean): Promise<CaughtRequest> =>
      until(() => this.#poll(isDone()), callerDeadline(options, CLIENT_WAIT_TIMEOUT_MS, what));
    return {
      id,
      fault: this.#checked.given,
      get left() {
        return leftOf(counts, Date.now());
      },
      get hits() {
        return hitsOf(counts);
      },
      fired: (options) => wait(options, `a request to hit fault ${id}`, () => true),
      answered: (options) => wait(options, `the response to a request that hit fault ${id}`, () => this.#isAnswered),
      end: () => this.end(),
    };
  }

  #poll(isDone: boolean): CaughtRequest | null {
    if (this.#failure !== null) throw this.#failure.thrown;
    const { id, counts } = this.disturbance;
    if (this.left === 0 && hitsOf(counts) === 0) {
      throw new ClusterError('Aborted', `Fault ${id} ended before any request hit it.`);
    }
    return isDone ? this.#first : null;
  }
}
