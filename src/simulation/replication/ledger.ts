/** Everything committed to one partition under any leader. It must stay, and be the same on every replica. */
import { demand } from '../checks/violation.ts';
import { contentOf, messagesIn, type Message, type PlacedBatch } from './batches.ts';
import { LastMessages } from './last-messages.ts';

export class Ledger {
  /** Keyed by the first offset. */
  readonly #batches = new Map<number, PlacedBatch>();
  readonly #writers = new Map<number, number>();
  /** By producer and epoch: the next sequence number. */
  readonly #sequences = new Map<string, number>();
  readonly #contents = new Set<string>();
  readonly #name: string;
  readonly lastMessages = new LastMessages();
  endOffset = 0;

  constructor(name: string) {
    this.#name = name;
  }

  /** The last stable offset: no `read_committed` consumer may get anything from here on. It never goes back. */
  get stableEnd(): number {
    return Math.min(this.endOffset, this.lastMessages.firstOpenOffset);
  }

  /** Records the broker incarnation that appends under this leader epoch. */
  noteWriter(epoch: number, instanceId: number): void {
    const known = this.#writers.get(epoch) ?? instanceId;
    demand(
      known === instanceId,
      'one writer a leader epoch',
      () => `${this.#name}: two brokers write under epoch ${epoch}`,
    );
    this.#writers.set(epoch, instanceId);
  }

  commit(placed: PlacedBatch, nowMs: number): void {
    const { baseOffset, lastOffset, producerId, producerEpoch, baseSequence, count, batch } = placed;
    this.#batches.set(baseOffset, { ...placed, batch: batch.slice() });
    this.endOffset = lastOffset + 1;
    this.lastMessages.commit(placed, nowMs);
    if (placed.isControl) return;
    const content = contentOf(batch);
    const producer = `${producerId}:${producerEpoch}`;
    const next = this.#sequences.get(producer) ?? baseSequence;
    demand(
      !this.#contents.has(content) && (producerId === -1 || baseSequence === next),
      'batches once and in order',
      () => `${this.#name}: ${content} at offset ${baseOffset}, sequence ${baseSequence} where ${next} is due`,
    );
    this.#contents.add(content);
    if (producerId !== -1) this.#sequences.set(producer, baseSequence + count);
  }

  /** Whether this batch was committed at its offset. */
  has({ baseOffset, batch }: Pick<PlacedBatch, 'baseOffset' | 'batch'>): boolean {
    const known = this.#batches.get(baseOffset)?.batch;
    return known?.length === batch.length && known.every((byte, position) => byte === batch[position]);
  }

  /**
   * Whether compaction may have made this batch from the one that was committed at its offset, and emptied those after
   * it.
   */
  hasMore({ baseOffset, lastOffset, isControl, batch }: PlacedBatch): boolean {
    const known = this.#batches.get(baseOffset);
    if (known === undefined || lastOffset < known.lastOffset || lastOffset >= this.endOffset) return false;
    const textOf = ({ offset, key, value, timestamp }: Message): string =>
      JSON.stringify([offset, key, value, isControl ? null : timestamp]);
    const texts = new Set(messagesIn(known.batch).map(textOf));
    return messagesIn(batch).every((message) => texts.has(textOf(message)));
  }

  contentAt(offset: number): string | null {
    const known = this.#batches.get(offset);
    return known === undefined ? null : contentOf(known.batch);
  }
}
