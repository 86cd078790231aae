/** Syncs the files of a log as often as `flush.messages` and `flush.ms` demand. By default, that is never. */
import { ClusterError } from '../../../base/errors/errors.ts';
import { isStorageFailure } from '../../../consensus/storage/disk.ts';
import { countBefore } from './binary-search.ts';
import type { Segment } from './segment.ts';

export interface FlushSettings {
  readonly flushMessages?: number;
  readonly flushMs?: number;
}

interface FlushedLog {
  readonly segments: readonly Segment[];
  readonly endOffset: number;
}

/** The system may have dropped the data, and report success for the next sync. So the broker must stop. */
export class SyncFailed extends ClusterError {}

export class FlushPolicy {
  readonly #log: FlushedLog;
  readonly #syncFolders: () => void;
  /** The first offset that was written since the last sync. Null: nothing was. */
  #unsyncedFrom: number | null = null;
  #unsyncedSinceMs: number | null = null;
  /** The newest segment at the last sync. */
  #named: Segment | undefined;

  constructor(log: FlushedLog, syncFolders: () => void) {
    this.#log = log;
    this.#syncFolders = syncFolders;
  }

  /** Must be called after each appended batch. */
  count(baseOffset: number, { flushMessages = Infinity }: FlushSettings): void {
    this.#unsyncedFrom = Math.min(this.#unsyncedFrom ?? baseOffset, baseOffset);
    if (this.#log.endOffset - this.#unsyncedFrom >= flushMessages) this.#sync(this.#unsyncedFrom);
  }

  tick(unixMs: number, { flushMs = Infinity }: FlushSettings): void {
    if (this.#unsyncedFrom === null) return;
    this.#unsyncedSinceMs ??= unixMs;
    if (unixMs - this.#unsyncedSinceMs >= flushMs) this.#sync(this.#unsyncedFrom);
  }

  /** Throws `SyncFailed`. */
  #sync(from: number): void {
    try {
      this.#syncFiles(from);
    } catch (error) {
      throw isStorageFailure(error) ? new SyncFailed(error.code, error.message, error.details) : error;
    }
  }

  #syncFiles(from: number): void {
    const { segments } = this.#log;
    const written = segments.slice(countBefore(segments, ({ endOffset }) => endOffset <= from));
    for (const segment of written) segment.sync();
    // A new file survives a power failure only if its directory entry is synced too.
    if (written.some((segment) => segment !== this.#named)) this.#syncFolders();
    this.#named = written.at(-1);
    this.#unsyncedFrom = this.#unsyncedSinceMs = null;
  }
}
