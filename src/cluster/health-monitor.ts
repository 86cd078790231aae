/**
 * Emits an event when the cluster's health differs from the last one emitted. While there are listeners, the monitor
 * also polls the status: shortly after every change that the host learns of, and at regular intervals, since nothing
 * reports lag or metadata problems. `status.ts` decides what is healthy.
 */
import type { EventFeed } from './events.ts';
import type { HealthProblem, MetadataHealth } from '../metadata/queries/health.ts';
import { clearTimeout, performance, setTimeout } from '../base/time/real-time.ts';

/** The shortest time between two polls, so that a burst of changes causes only one. */
const MIN_INTERVAL_MS = 100;
/** The time between two polls if nothing changes. */
const INTERVAL_MS = 250;

/** The health of a cluster, or of a store in etcd. */
interface Checked {
  readonly healthy: boolean;
  readonly reasons: readonly HealthProblem[];
  readonly metadata: MetadataHealth | null;
}

export class HealthMonitor {
  readonly #events: EventFeed;
  /** Gathers and evaluates a status, and reports it through `begin`. */
  readonly #check: () => Promise<unknown>;
  #timer: NodeJS.Timeout | undefined;
  #checkedAt = Number.NEGATIVE_INFINITY;
  #isChecking = false;
  #changedAt = Number.NEGATIVE_INFINITY;
  #closed = false;
  #begun = 0;
  #lastChecked = 0;

  constructor(events: EventFeed, check: () => Promise<unknown>) {
    this.#events = events;
    this.#check = check;
  }

  /**
   * Call this before gathering a status, and pass the result to the returned function. A result is ignored if a newer
   * one has already arrived.
   */
  begin(): (status: Checked) => void {
    this.#begun += 1;
    const number = this.#begun;
    return (status) => {
      if (number < this.#lastChecked) return;
      this.#lastChecked = number;
      this.#publish(status);
    };
  }

  /** Call this when something has changed, or a listener was added. */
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

  #publish({ healthy, reasons, metadata }: Checked): void {
    const all = [...reasons, ...(metadata?.problems ?? [])];
    const state = JSON.stringify(all.map(({ reason, count, names }) => [reason, count, names]));
    this.#events.emitState('health', state, { healthy, reasons: all });
  }
}
