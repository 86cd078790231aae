/** Polls the disk records of a node's two threads, to notice a disk call that does not return. */
import { clearTimeout, setTimeout } from '../../base/time/real-time.ts';
import { DiskRecord } from '../../consensus/storage/disk-record.ts';
import { BLOCKED_AFTER_MS } from '../status.ts';

const INTERVAL_MS = 250;

class ThreadDisk {
  readonly record = new DiskRecord();
  #call: number | null = null;
  #waitedMs = 0;

  /** For how long the thread has been in its present disk call, as far as the samples show. */
  get waitedMs(): number {
    return this.record.runningCall === this.#call ? this.#waitedMs : 0;
  }

  get isStalled(): boolean {
    return this.waitedMs >= BLOCKED_AFTER_MS;
  }

  /** `intervalMs`: the planned time since the last sample, so that a stall of the whole process adds only that. */
  sample(intervalMs: number): void {
    const call = this.record.runningCall;
    this.#waitedMs = call !== null && call === this.#call ? this.#waitedMs + intervalMs : 0;
    this.#call = call;
  }
}

export class DiskMonitor {
  readonly raft = new ThreadDisk();
  readonly store = new ThreadDisk();
  #timer: NodeJS.Timeout | undefined;

  get isWaiting(): boolean {
    return this.raft.waitedMs > 0 || this.store.waitedMs > 0;
  }

  get isStalled(): boolean {
    return this.raft.isStalled || this.store.isStalled;
  }

  /** The duration of the log's last sync, or of its running disk call if that is longer. */
  get syncMs(): number {
    return Math.max(this.raft.record.lastSyncMs, this.raft.waitedMs);
  }

  start(): void {
    this.#timer = setTimeout(() => {
      this.start();
      this.raft.sample(INTERVAL_MS);
      this.store.sample(INTERVAL_MS);
    }, INTERVAL_MS).unref();
  }

  stop(): void {
    clearTimeout(this.#timer);
  }
}
