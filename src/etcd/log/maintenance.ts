/**
 * Periodic maintenance of the log in etcd. It compacts the history of changed keys, which etcd does not do by itself,
 * and detects a watch that went silent while the log grows (3.4 loses events around compactions: etcd-io/etcd 17529,
 * 18089).
 *
 * Every process compacts, because one of them may have the permission and another not.
 */
import type { Head } from './layout.js';
import type { Outbox } from './outbox.js';

/**
 * An interval ends after this time, as in Kubernetes, or after this growth, since a busy log would fill etcd's quota of
 * 2 GiB sooner. The history of one interval is kept for slow watches, and that of two at most.
 */
const COMPACTION_INTERVAL_MS = 300_000;
const COMPACTION_INTERVAL_BYTES = 64 * 1024 * 1024;
/** The first revision of every etcd. Compacting up to it frees nothing, but shows whether this user is allowed to. */
const FIRST_REVISION = 1;
const MAX_BEHIND_MS = 1_000;

export interface MaintenanceOptions {
  readonly outbox: Outbox;
  readonly now: () => number;
}

export class Maintenance {
  readonly #options: MaintenanceOptions;
  #revision = 0;
  /** The revision at the start of the previous interval. */
  #oldRevision = FIRST_REVISION;
  #compactAt = 0;
  /** The growth during this interval. */
  #grownBytes = 0;
  #behind: { readonly index: number; readonly since: number } | null = null;

  constructor(options: MaintenanceOptions) {
    this.#options = options;
  }

  sawRevision(revision: number): void {
    this.#revision = Math.max(this.#revision, revision);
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
    else if (this.#options.now() >= this.#behind.since + MAX_BEHIND_MS) {
      this.#behind = null;
      return true;
    }
    return false;
  }

  compactIfDue(): void {
    const { outbox, now } = this.#options;
    if (now() < this.#compactAt && this.#grownBytes < COMPACTION_INTERVAL_BYTES) return;
    outbox.add({ kind: 'compact', revision: this.#oldRevision });
    this.#oldRevision = this.#revision;
    this.#compactAt = now() + COMPACTION_INTERVAL_MS;
    this.#grownBytes = 0;
  }

  nextDueAt(): number {
    const behindAt = this.#behind === null ? Number.POSITIVE_INFINITY : this.#behind.since + MAX_BEHIND_MS;
    return Math.min(behindAt, this.#compactAt);
  }
}
