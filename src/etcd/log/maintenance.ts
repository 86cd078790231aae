/**
 * Periodic maintenance of the log in etcd. It compacts the history of changed keys, which etcd does not do by itself,
 * and detects a watch that went silent while the log grows (3.4 loses events around compactions: etcd-io/etcd 17529,
 * 18089).
 *
 * Every process compacts, because one of them may have the permission and another not. A key in etcd carries the
 * present interval over to the next process, since many live for less than one.
 */
import { put, type Comparison } from './kv.ts';
import { encodeJson, keys, type CompactionRecord, type Head } from './layout.ts';
import type { Outbox } from './outbox.ts';

/**
 * An interval ends after this time, as in Kubernetes, or after this growth, since a busy log would fill etcd's quota of
 * 2 GiB sooner. The history of one interval is kept for slow watches, and that of two at most.
 */
const COMPACTION_INTERVAL_MS = 300_000;
const COMPACTION_INTERVAL_BYTES = 64 * 1024 * 1024;
/** The first revision of every etcd. Compacting up to it frees nothing, but shows whether this user is allowed to. */
const FIRST_REVISION = 1;
/** A watch may be silent for this long while entries are missing, and may take this long to bring them. */
const MAX_SILENT_MS = 1_000;
const MAX_BEHIND_MS = 10_000;

export interface MaintenanceOptions {
  readonly outbox: Outbox;
  readonly now: () => number;
  readonly unixMs: () => number;
}

export class Maintenance {
  readonly #options: MaintenanceOptions;
  #revision = 0;
  /** The revision at the start of the previous interval. */
  #oldRevision = FIRST_REVISION;
  #compactAt = 0;
  /** The growth during this interval. */
  #grownBytes = 0;
  /** The interval as this process has last read or written it. Null until the log was joined. */
  #stored: CompactionRecord | null = null;
  #progressAt = 0;
  #behind: { readonly index: number; readonly since: number } | null = null;

  constructor(options: MaintenanceOptions) {
    this.#options = options;
  }

  sawRevision(revision: number): void {
    this.#revision = Math.max(this.#revision, revision);
  }

  /** Called whenever the log was joined. The first time, this process continues the interval in etcd. */
  joined(record: CompactionRecord | null): void {
    const { outbox, now, unixMs } = this.#options;
    if (this.#stored !== null || record === null) return;
    const leftMs = Math.min(record.unixMs + COMPACTION_INTERVAL_MS - unixMs(), COMPACTION_INTERVAL_MS);
    this.#stored = record;
    this.#oldRevision = Math.min(record.revision, this.#revision);
    this.#compactAt = now() + leftMs;
    this.#grownBytes = record.grownBytes;
    if (!this.#isDue()) outbox.add({ kind: 'compact', revision: FIRST_REVISION });
  }

  /** Called when this process ends. */
  resign(sameLog?: Comparison): void {
    const stored = this.#stored;
    if (stored !== null && stored.grownBytes < this.#grownBytes)
      this.#store({ ...stored, grownBytes: this.#grownBytes }, sameLog && [sameLog]);
  }

  /** Records that entries, or a part of them, have arrived. */
  progressed(): void {
    this.#progressAt = this.#options.now();
  }

  /** Records that the history has grown by this many bytes. */
  grew(bytes: number): void {
    this.#grownBytes += bytes;
  }

  /** `known`: the end of the log that etcd has reported. */
  sawHead(known: number, taken: Head): void {
    if (known > taken.index) this.#behind ??= { index: known, since: this.#options.now() };
  }

  /** Whether entries that etcd has reported have been missing for too long. */
  isBehind(taken: Head): boolean {
    if (this.#behind === null) return false;
    if (taken.index >= this.#behind.index) this.#behind = null;
    else if (this.#options.now() >= this.#behindAt()) {
      this.#behind = null;
      return true;
    }
    return false;
  }

  compactIfDue(): void {
    const { outbox, now, unixMs } = this.#options;
    if (!this.#isDue()) return;
    outbox.add({ kind: 'compact', revision: this.#oldRevision });
    this.#oldRevision = this.#revision;
    this.#compactAt = now() + COMPACTION_INTERVAL_MS;
    this.#grownBytes = 0;
    this.#store({ revision: this.#revision, unixMs: unixMs(), grownBytes: 0 });
  }

  nextDueAt(): number {
    return Math.min(this.#behindAt(), this.#compactAt);
  }

  #isDue(): boolean {
    return this.#options.now() >= this.#compactAt || this.#grownBytes >= COMPACTION_INTERVAL_BYTES;
  }

  #behindAt(): number {
    if (this.#behind === null) return Number.POSITIVE_INFINITY;
    const { since } = this.#behind;
    return Math.min(Math.max(since, this.#progressAt) + MAX_SILENT_MS, since + MAX_BEHIND_MS);
  }

  /** A failure only delays a later process's compaction. */
  #store(record: CompactionRecord, compare: readonly Comparison[] = []): void {
    const ignore = (): void => undefined;
    this.#stored = record;
    this.#options.outbox.request(
      { compare, then: [put(keys.compaction, encodeJson(record))], else: [] },
      {
        answered: ignore,
        failed: ignore,
      },
    );
  }
}
