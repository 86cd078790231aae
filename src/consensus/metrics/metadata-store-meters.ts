/** The counters of one metadata store's thread. They are reported on request only. */
import { Histogram, type HistogramCounts } from './histogram.ts';
import { ThreadMeter, type ThreadUsage } from './thread-meter.ts';

export interface MetadataStoreMetrics {
  readonly appliedIndex: number;
  /** Entries applied since the thread started, including those that a leader's snapshot covered. */
  readonly appliedEntries: number;
  /** The time spent on each snapshot, without the pauses that it makes for writes. */
  readonly snapshotSaveSeconds: HistogramCounts;
  /** Snapshots received from a leader. */
  readonly snapshotsReceived: number;
  readonly thread: ThreadUsage;
  /** Only for a definition: how often each command and query has run here, and for how many milliseconds in all. */
  readonly handlers?: readonly { readonly name: string; readonly calls: number; readonly ms: number }[];
}

export class MetadataStoreMeters {
  readonly #thread = new ThreadMeter();
  readonly #snapshotSaveSeconds = new Histogram(0.001, 15);
  readonly #firstAppliedIndex: number;
  #snapshotsReceived = 0;

  constructor(appliedIndex: number) {
    this.#firstAppliedIndex = appliedIndex;
  }

  saved(tookMs: number): void {
    this.#snapshotSaveSeconds.observe(tookMs / 1_000);
  }

  received(): void {
    this.#snapshotsReceived += 1;
  }

  read(appliedIndex: number): MetadataStoreMetrics {
    return {
      appliedIndex,
      appliedEntries: appliedIndex - this.#firstAppliedIndex,
      snapshotSaveSeconds: this.#snapshotSaveSeconds.read(),
      snapshotsReceived: this.#snapshotsReceived,
      thread: this.#thread.read(),
    };
  }
}
