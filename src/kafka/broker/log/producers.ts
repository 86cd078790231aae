/**
 * Tracks each idempotent producer's last batches in a partition, to detect duplicates and sequence gaps. As in Kafka,
 * the last five count, which is a producer's maximum of in-flight requests.
 */
import type { BatchHeader } from '../../protocol/record-batch.ts';

const REMEMBERED_BATCHES = 5;
/**
 * Twice as many are kept: the last five may be uncommitted, and if they are truncated, the five before them are needed.
 */
const KEPT_BATCHES = 2 * REMEMBERED_BATCHES;
/** Sequence numbers have 32 bits, and continue with 0 after the highest. */
const SEQUENCES = 2 ** 31;

interface KnownBatch {
  readonly firstSequence: number;
  readonly lastSequence: number;
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly maxTimestamp: number;
}

interface Producer {
  readonly epoch: number;
  readonly batches: readonly KnownBatch[];
  /** The timestamp of the producer's last batch or transaction marker. */
  readonly lastTimestamp: number;
  /** The log contains only transaction markers of this producer, all with the same epoch. */
  readonly isOnlyMarked?: boolean;
}

export interface DescribedProducer extends Pick<Producer, 'epoch' | 'lastTimestamp'> {
  readonly producerId: number;
  /** -1: it has written no batch under this epoch. */
  readonly lastSequence: number;
}

export type SequenceCheck =
  | { readonly kind: 'new' }
  | ({ readonly kind: 'repeated' } & Pick<KnownBatch, 'baseOffset' | 'lastOffset' | 'maxTimestamp'>)
  | { readonly kind: 'outOfOrder' | 'staleEpoch' };

const NEW: SequenceCheck = { kind: 'new' };

export class ProducerStates {
  /**
   * Whether the start of the log was already deleted when the producer state was rebuilt from it. Kafka avoids this
   * with producer snapshots.
   */
  isPartial = false;
  /** The ids of the producers that survived a clear, which may have replaced their topic. */
  survivors: ReadonlySet<number> = new Set();
  readonly #known = new Map<number, Producer>();

  check(header: BatchHeader): SequenceCheck {
    const { producerId, producerEpoch, baseSequence } = header;
    if (producerId < 0) return NEW;
    const producer = this.#known.get(producerId);
    // An unknown producer may continue, since its earlier batches may have been deleted as old messages.
    if (producer === undefined) return NEW;
    if (producerEpoch < producer.epoch) return { kind: 'staleEpoch' };
    if (producerEpoch > producer.epoch) return baseSequence === 0 ? NEW : { kind: 'outOfOrder' };
    const lastSequence = lastSequenceOf(header);
    const repeated = producer.batches.find(
      (batch, index, { length }) =>
        index >= length - REMEMBERED_BATCHES &&
        batch.firstSequence === baseSequence &&
        batch.lastSequence === lastSequence,
    );
    if (repeated !== undefined) return { kind: 'repeated', ...repeated };
    const last = producer.batches.at(-1);
    if (producer.isOnlyMarked === true && this.mayHaveLost(producerId)) return NEW;
    const isNext = baseSequence === (last === undefined ? 0 : (last.lastSequence + 1) % SEQUENCES);
    return isNext ? NEW : { kind: 'outOfOrder' };
  }

  remember(header: BatchHeader): void {
    const { producerId, producerEpoch, baseSequence, baseOffset, lastOffset, maxTimestamp } = header;
    if (producerId < 0) return;
    const producer = this.#known.get(producerId);
    const earlier = producer?.epoch === producerEpoch ? producer.batches : [];
    // The end of a transaction may raise the epoch. It has no sequence number.
    if (header.isControl) {
      const isOnlyMarked =
        producer === undefined || (producer.epoch === producerEpoch && producer.isOnlyMarked === true);
      this.#known.set(producerId, {
        epoch: producerEpoch,
        batches: earlier,
        lastTimestamp: maxTimestamp,
        isOnlyMarked,
      });
      return;
    }
    const batch = {
      firstSequence: baseSequence,
      lastSequence: lastSequenceOf(header),
      baseOffset,
      lastOffset,
      maxTimestamp,
    };
    const batches = [...earlier, batch].slice(-KEPT_BATCHES);
    this.#known.set(producerId, { epoch: producerEpoch, batches, lastTimestamp: maxTimestamp });
  }

  /** Whether earlier batches of this producer may be unknown, so that any sequence number can be its next. */
  mayHaveLost(producerId: number): boolean {
    return this.isPartial || this.survivors.has(producerId);
  }

  epochOf(producerId: number): number | undefined {
    return this.#known.get(producerId)?.epoch;
  }

  /** The producers whose batches all lie before this offset. */
  idsBefore(offset: number): number[] {
    const earlier = [...this.#known].filter(([, { batches }]) => (batches.at(-1)?.lastOffset ?? -1) < offset);
    return earlier.map(([producerId]) => producerId);
  }

  describe(): DescribedProducer[] {
    return Array.from(this.#known, ([producerId, { epoch, batches, lastTimestamp }]) => {
      return { producerId, epoch, lastTimestamp, lastSequence: batches.at(-1)?.lastSequence ?? -1 };
    });
  }

  /**
   * Whether this batch is needed to rebuild the producer state after a restart, or after a truncation to `finalEnd` or
   * later.
   */
  isRemembered({ producerId, lastOffset }: BatchHeader, finalEnd: number): boolean {
    const final = this.#known.get(producerId)?.batches.filter((batch) => batch.lastOffset < finalEnd) ?? [];
    return final.slice(-REMEMBERED_BATCHES).some((batch) => batch.lastOffset === lastOffset);
  }

  forget(producerId: number): void {
    this.#known.delete(producerId);
  }

  forgetAll(): void {
    this.#known.clear();
  }
}

/** The batch's last sequence number, derived from its offsets, which compaction keeps even when it removes messages. */
function lastSequenceOf({ baseSequence, baseOffset, lastOffset }: BatchHeader): number {
  return (baseSequence + lastOffset - baseOffset) % SEQUENCES;
}
