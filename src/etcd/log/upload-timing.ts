/** When a process may next check the claim of a snapshot's upload, take it over, or repeat a failed attempt. */

const CHECK_INTERVAL_MS = 100;
/**
 * A claim that has not changed for this long is taken over. The time doubles with each takeover until a snapshot is
 * published, so that processes on slow links do not interrupt each other for ever.
 */
const STALLED_AFTER_MS = 3_000;
const LONGEST_STALL_MS = 24_000;
/** The pause doubles with each failed attempt, since each adds to etcd's history. */
const FIRST_RETRY_MS = 50;
const LONGEST_RETRY_MS = 20_000;

export class UploadTiming {
  /** The earliest times of the next check of the claim, and of the next attempt. */
  checkAt = 0;
  retryAt = 0;
  #retryMs = FIRST_RETRY_MS;
  /** The claim's last value, and since when it has had it. */
  #claim: Uint8Array | null = null;
  #claimedAt = 0;
  #stalledAfterMs = STALLED_AFTER_MS;

  /** Called when any process has published a snapshot. */
  resetBackOff(): void {
    this.#stalledAfterMs = STALLED_AFTER_MS;
    this.#retryMs = FIRST_RETRY_MS;
  }

  sawClaim(value: Uint8Array, now: number): void {
    if (this.#claim !== null && Buffer.compare(this.#claim, value) === 0) return;
    this.#claim = value;
    this.#claimedAt = now;
  }

  /** Schedules the next check of another process's claim. Returns false if it has stalled, and must be taken over. */
  waitForClaim(now: number): boolean {
    this.checkAt = now + CHECK_INTERVAL_MS;
    if (now < this.#claimedAt + this.#stalledAfterMs) return true;
    this.#stalledAfterMs = Math.min(2 * this.#stalledAfterMs, LONGEST_STALL_MS);
    return false;
  }

  /** Called when another process was in the way. */
  retrySoon(now: number): void {
    this.retryAt = now + FIRST_RETRY_MS;
  }

  /** Called when a request has failed. */
  backOff(now: number): void {
    this.retryAt = now + this.#retryMs;
    this.#retryMs = Math.min(2 * this.#retryMs, LONGEST_RETRY_MS);
  }
}
