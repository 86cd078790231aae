/**
 * Decides when the next snapshot is due. One reason is the length of the log. The other is a definition's writes that
 * no saved snapshot covers, which a start would replay, perhaps with changed code. Both wait longer after costly
 * snapshots.
 */

/** A snapshot is also due after this many applied bytes, which limits what a restart must replay. */
const SNAPSHOT_BYTES = 64 * 1024 * 1024;
/** Under load, the snapshots for the log's length use a tenth of the machine. Without a cooldown they took half. */
const COOLDOWN_PER_SNAPSHOT = 9;
/** Later writes within this time share the snapshot. */
const DELAY_MS = 1_000;
/** The snapshots for writes take at most 1/N of the time. */
const SHARE_OF_TIME = 20;
/** Idle time is saved up to this limit, so that one slow snapshot of a small state does not delay the next one. */
const SAVED_IDLE_MS = 2_000;
/** The limit for a shared log, for all of its processes together. */
const SHARED_BYTES_PER_MS = 20;
/** The keys and the record that are stored with a snapshot. */
const OVERHEAD_BYTES = 512;
/**
 * How long a process waits for the one that made the first unsaved write, as a range of multiples of the delay. That
 * one may have ended, or may run a release that saves no such snapshots.
 */
const WRITER_FALLBACK = [0.4, 0.8] as const;
const READER_FALLBACK = [2, 4] as const;
/** Consecutive writes of one origin within this time are kept as one. */
const MERGED_MS = 100;
/** The pause after a failed snapshot doubles until one succeeds. */
const FIRST_RETRY_MS = 2_000;
const LONGEST_RETRY_MS = 60_000;

interface Writes {
  lastIndex: number;
  readonly firstAt: number;
  readonly isOwn: boolean;
}

export class SnapshotPacer {
  /** Infinity if no cooldown runs. */
  cooldownEndsAt = Number.POSITIVE_INFINITY;
  readonly #snapshotEntries: number;
  readonly #jitter: number;
  #bytesSince = 0;
  #writes: Writes[] = [];
  #lastOwnIndex = 0;
  #savedIndex = 0;
  /** When the time of the previous snapshots has been paid off. */
  #timePaidAt = Number.NEGATIVE_INFINITY;
  /** When the bytes of the previous snapshot have been paid off, and how long that takes. */
  #bytesPaidAt = Number.NEGATIVE_INFINITY;
  #bytesPauseMs = 0;
  #retryAt = Number.NEGATIVE_INFINITY;
  #retryMs = FIRST_RETRY_MS;
  /** Whether a snapshot for the log's length has failed, and none has succeeded since. */
  #isLogOverdue = false;

  /** `jitter`: from [0, 1), and different in each process. */
  constructor(snapshotEntries: number, jitter: number) {
    this.#snapshotEntries = snapshotEntries;
    this.#jitter = jitter;
  }

  /** `entries`: how many were applied since the last snapshot. */
  isDueForLog(entries: number): boolean {
    const isCool = this.cooldownEndsAt === Number.POSITIVE_INFINITY;
    return (isCool && (entries >= this.#snapshotEntries || this.#isLogOverdue)) || this.#bytesSince >= SNAPSHOT_BYTES;
  }

  /** 0 if all writes are saved. */
  get lastUnsavedIndex(): number {
    return this.#writes.at(-1)?.lastIndex ?? 0;
  }

  /** Infinity if all writes are saved. */
  get writesDueAt(): number {
    const [first] = this.#writes;
    if (first === undefined) return Number.POSITIVE_INFINITY;
    const dueAt = Math.max(first.firstAt + DELAY_MS, this.#timePaidAt, this.#bytesPaidAt, this.#retryAt);
    if (first.isOwn) return dueAt;
    const [least, most] = this.#lastOwnIndex > this.#savedIndex ? WRITER_FALLBACK : READER_FALLBACK;
    return dueAt + (least + this.#jitter * (most - least)) * Math.max(DELAY_MS, this.#bytesPauseMs);
  }

  applied(bytes: number): void {
    this.#bytesSince += bytes;
  }

  /** `isOwn`: false for the write of another process in a shared log. */
  written(index: number, isOwn: boolean, now: number): void {
    if (index <= this.#savedIndex) return;
    if (isOwn) this.#lastOwnIndex = index;
    const last = this.#writes.at(-1);
    if (last?.isOwn === isOwn && now < last.firstAt + MERGED_MS) last.lastIndex = index;
    else this.#writes.push({ lastIndex: index, firstAt: now, isOwn });
  }

  saved(index: number): void {
    this.#savedIndex = index;
    this.#writes = this.#writes.filter(({ lastIndex }) => lastIndex > index);
    this.#retryAt = Number.NEGATIVE_INFINITY;
    this.#retryMs = FIRST_RETRY_MS;
    this.#isLogOverdue = false;
  }

  /** The pause holds for both reasons, so it is also a cooldown. */
  failed(isForLog: boolean, now: number): void {
    this.#isLogOverdue ||= isForLog;
    this.#retryAt = now + this.#retryMs;
    this.cooldownEndsAt = this.#retryAt;
    this.#retryMs = Math.min(2 * this.#retryMs, LONGEST_RETRY_MS);
  }

  /** A snapshot that was due for another reason leaves no debt, but its cost also delays the next one. */
  beginSnapshot(isForWrites: boolean, now: number): void {
    const earliest = now - SAVED_IDLE_MS;
    this.#bytesSince = 0;
    this.endCooldown();
    this.#timePaidAt = isForWrites ? Math.max(this.#timePaidAt, earliest) : earliest;
  }

  spentTime(tookMs: number): void {
    this.#timePaidAt += SHARE_OF_TIME * tookMs;
  }

  /** Extends a running cooldown. */
  coolDown(tookMs: number, now: number): void {
    const from = this.cooldownEndsAt === Number.POSITIVE_INFINITY ? now : Math.max(now, this.cooldownEndsAt);
    this.cooldownEndsAt = from + COOLDOWN_PER_SNAPSHOT * tookMs;
  }

  endCooldown(): void {
    this.cooldownEndsAt = Number.POSITIVE_INFINITY;
  }

  /** Records that any process has saved a snapshot of this size in the shared log. */
  spentBytes(bytes: number, now: number): void {
    this.#bytesPauseMs = (bytes + OVERHEAD_BYTES) / SHARED_BYTES_PER_MS;
    this.#bytesPaidAt = now + this.#bytesPauseMs;
  }
}
