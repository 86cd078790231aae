/** The time that counts for `--exit-when-unready`. Pure. */

/** An upgrade may take this long. An endless loop in `migrate` still ends the process. */
const MIGRATION_GRACE_MS = 3_600_000;

export type Readiness = 'ready' | 'unready' | 'migrating';

export class UnreadyTime {
  #hasBeenReady = false;
  #unreadySince: number | null = null;
  #migratingMs = 0;
  #countedAt = 0;

  /** Returns for how long the service has been unready without a break. Nothing counts until it was ready once. */
  count(readiness: Readiness, now: number): number {
    if (readiness === 'ready') {
      this.#hasBeenReady = true;
      this.#unreadySince = null;
      this.#migratingMs = 0;
    }
    if (readiness === 'ready' || !this.#hasBeenReady) return 0;
    if (readiness === 'migrating' && this.#unreadySince !== null) this.#migratingMs += now - this.#countedAt;
    this.#unreadySince ??= now;
    this.#countedAt = now;
    return now - this.#unreadySince - Math.min(this.#migratingMs, MIGRATION_GRACE_MS);
  }
}
