/**
 * When something has last happened on a broker: a log that it leads has moved, or a client has done more than an idle
 * one does. The waits of the host count their quiet time from it, and wake at it.
 */
import type { Deadlines } from './deadlines.js';
import type { Replica } from './replication/replica.js';
import type { BrokerShell } from './shell.js';

/** The host then asks again, if it still waits. */
const LONGEST_WAIT_MS = 500;

interface Host {
  readonly shell: BrokerShell;
  readonly deadlines: Deadlines;
}

export class Stirs {
  /** In Unix ms. */
  lastAt: number;
  readonly #broker: Host;
  readonly #waiting = new Set<() => void>();
  /** The sum of the end and the high watermark of each led log. */
  readonly #marks = new WeakMap<Replica, number>();

  constructor(broker: Host) {
    this.#broker = broker;
    this.lastAt = broker.shell.unixMs();
  }

  note(unixMs = this.#broker.shell.unixMs()): void {
    this.lastAt = unixMs;
    this.wake();
  }

  /** Call this whenever a replica may have moved. */
  noteLog(replica: Replica): void {
    const mark = replica.log.endOffset + replica.highWatermark;
    if (replica.leadership === null || mark === (this.#marks.get(replica) ?? 0)) return;
    this.#marks.set(replica, mark);
    this.note();
  }

  /** For a change that may end a wait, but is no activity. */
  wake(): void {
    if (this.#waiting.size > 0) for (const finish of this.#waiting) finish();
  }

  /** Resolves at the first stir from this time on, or after a while without one. */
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
