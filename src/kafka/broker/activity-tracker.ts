/**
 * Tracks the last activity on a broker: a change of a log that it leads, or a client request that an idle client would
 * not send. The host's waits measure their quiet period from it, and wake up on it.
 */
import type { Deadlines } from './deadlines.ts';
import type { Replica } from './replication/replica.ts';
import type { BrokerShell } from './shell.ts';

/** After this time the wait resolves anyway, and the host calls again if it is still waiting. */
const LONGEST_WAIT_MS = 500;

interface Host {
  readonly shell: BrokerShell;
  readonly deadlines: Deadlines;
}

export class ActivityTracker {
  /** The time of the last activity, in Unix ms. */
  lastAt: number;
  readonly #broker: Host;
  readonly #waiting = new Set<() => void>();
  /** For each log that this broker leads, the sum of its end offset and high watermark, to detect changes. */
  readonly #marks = new WeakMap<Replica, number>();

  constructor(broker: Host) {
    this.#broker = broker;
    this.lastAt = broker.shell.unixMs();
  }

  note(unixMs = this.#broker.shell.unixMs()): void {
    this.lastAt = unixMs;
    this.wake();
  }

  /** Call this whenever a replica's log may have changed. */
  noteLog(replica: Replica): void {
    const mark = replica.log.endOffset + replica.highWatermark;
    if (replica.leadership === null || mark === (this.#marks.get(replica) ?? 0)) return;
    this.#marks.set(replica, mark);
    this.note();
  }

  /** Wakes the waiters for a change that may end a wait but does not count as activity. */
  wake(): void {
    if (this.#waiting.size > 0) for (const finish of this.#waiting) finish();
  }

  /** Resolves at the first activity at or after `unixMs`, or after 500 ms. */
  since(unixMs: number): Promise<void> {
    const { deadlines, shell } = this.#broker;
    if (this.lastAt >= unixMs) return Promise.resolve();
    return new Promise((resolve) => {
      const finish = (): void => {
        this.#waiting.delete(finish);
        stopClock();
        resolve();
      };
      const stopClock = deadlines.add(shell.now() + LONGEST_WAIT_MS, finish);
      this.#waiting.add(finish);
    });
  }
}
