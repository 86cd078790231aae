/**
 * Sends events when the health of the cluster changes. Listeners get an event only when the status differs from the
 * last one sent. While anyone listens, the monitor also requests a status itself: shortly after every change that the
 * host learns of, and at regular intervals, since nothing reports lag or metadata problems. `status.ts` makes the
 * judgement.
 */
import type { EventFeed } from './events.js';
import type { HealthProblem, MetadataHealth } from '../metadata/queries/health.js';
import { clearTimeout, performance, setTimeout } from '../time/real-time.js';

/** The shortest time between two looks, so that a burst of changes causes a single one. */
const MIN_INTERVAL_MS = 100;
/** The time between two looks if nothing changes. */
const INTERVAL_MS = 250;

/** The judgement of a cluster, or of a store in etcd. */
interface Judged {
  readonly healthy: boolean;
  readonly reasons: readonly HealthProblem[];
  readonly metadata: MetadataHealth | null;
}

export class HealthMonitor {
  readonly #events: EventFeed;
  /** Gathers and judges a status, and reports it through `begin`. */
  readonly #check: () => Promise<unknown>;
  #timer: NodeJS.Timeout | undefined;
  #checkedAt = Number.NEGATIVE_INFINITY;
  #isChecking = false;
  #changedAt = Number.NEGATIVE_INFINITY;
  #closed = false;
  #begun = 0;
  #lastJudged = 0;

  constructor(events: EventFeed, check: () => Promise<unknown>) {
    this.#events = events;
    this.#check = check;
  }

  /**
   * Call it when a status begins to be gathered, and the returned function with the result. A result that a newer one
   * has overtaken is ignored.
   */
  begin(): (status: Judged) => void {
    this.#begun += 1;
    const number = this.#begun;
    return (status) => {
      if (number < this.#lastJudged) return;
      this.#lastJudged = number;
      this.#publish(status);
    };
  }

  /** Something has changed, or there is a new listener. */
  wake(): void {
    this.#changedAt = performance.now();
    if (!this.#isChecking) this.#arm(this.#checkedAt + MIN_INTERVAL_MS - performance.now());
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#timer);
  }

  #arm(delayMs: number): void {
    clearTimeout(this.#timer);
    if (this.#closed || !this.#events.listened) return;
    this.#timer = setTimeout(() => void this.#checkNow(), Math.max(0, delayMs)).unref();
  }

  async #checkNow(): Promise<void> {
    this.#isChecking = true;
    this.#checkedAt = performance.now();
    try {
      await this.#check();
    } finally {
      this.#isChecking = false;
      this.#arm(this.#changedAt > this.#checkedAt ? MIN_INTERVAL_MS : INTERVAL_MS);
    }
  }

  #publish({ healthy, reasons, metadata }: Judged): void {
    const all = [...reasons, ...(metadata?.problems ?? [])];
    const kinds = all.map(({ reason }) => reason);
    this.#events.emitState('health', kinds.join(), { healthy, reasons: all });
  }
}
