/**
 * The transactions of one partition's log: which are open, where the stable messages end, and which were aborted. It is
 * derived from the log, like the indexes.
 */
import { must } from '../../../base/errors/assert.ts';
import type { BatchHeader, Marker } from '../../protocol/record-batch.ts';
import { countBefore } from './binary-search.ts';

export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
}

interface Ended extends AbortedTransaction {
  /** The offset of the marker that ends it. */
  readonly lastOffset: number;
}

interface Aborted extends Ended {
  /** Neither this transaction nor one that was aborted later begins before this offset, so a search can end here. */
  lowestOffset: number;
}

export class LogTransactions {
  /** How many open transactions `forgetOpen` has forgotten. */
  forgotten = 0;
  /** By producer: the first offset of its open transaction. */
  readonly #open = new Map<number, number>();
  /** Ended transactions, sorted by marker offset, and kept until all in-sync replicas have the marker. */
  #ended: Ended[] = [];
  /** Aborted transactions, sorted by marker offset. */
  #aborted: Aborted[] = [];
  /** By producer: the number of the last transaction that has a marker. */
  readonly #lastNumbers = new Map<number, number>();

  get hasOpen(): boolean {
    return this.#open.size > 0;
  }

  isOpen(producerId: number): boolean {
    return this.#open.has(producerId);
  }

  /** The first offset of the producer's open transaction. Undefined: none is open. */
  startOf(producerId: number): number | undefined {
    return this.#open.get(producerId);
  }

  /** Whether the log already has the outcome of this transaction. */
  hasEnded(producerId: number, number: number): boolean {
    return number <= this.lastNumberOf(producerId);
  }

  lastNumberOf(producerId: number): number {
    return this.#lastNumbers.get(producerId) ?? 0;
  }

  /** Records an appended batch. `marker` is null for batches with messages. */
  count({ producerId, baseOffset, isTransactional }: BatchHeader, marker: Marker | null): void {
    if (marker === null) {
      if (isTransactional && !this.#open.has(producerId)) this.#open.set(producerId, baseOffset);
      return;
    }
    this.#lastNumbers.set(producerId, marker.number);
    const firstOffset = this.#open.get(producerId);
    if (firstOffset === undefined) return;
    this.#open.delete(producerId);
    this.#ended.push({ producerId, firstOffset, lastOffset: baseOffset });
    if (marker.commits) return;
    for (let index = this.#aborted.length - 1; index >= 0; index -= 1) {
      const earlier = must(this.#aborted[index], 'an aborted transaction');
      if (earlier.lowestOffset <= firstOffset) break;
      earlier.lowestOffset = firstOffset;
    }
    this.#aborted.push({ producerId, firstOffset, lastOffset: baseOffset, lowestOffset: firstOffset });
  }

  /** The end of the messages whose outcome is known and committed: Kafka's last stable offset. */
  lastStableOffset(highWatermark: number): number {
    let end = highWatermark;
    for (const firstOffset of this.#open.values()) end = Math.min(end, firstOffset);
    for (let index = this.#ended.length - 1; index >= 0; index -= 1) {
      const ended = must(this.#ended[index], 'an ended transaction');
      if (ended.lastOffset < highWatermark) break;
      end = Math.min(end, ended.firstOffset);
    }
    return end;
  }

  /** The aborted transactions with messages in this range. Readers skip their messages up to the marker. */
  abortedWithin(from: number, to: number): AbortedTransaction[] {
    const end = countBefore(this.#aborted, ({ lowestOffset }) => lowestOffset < to);
    const overlapping = this.#aborted
      .slice(endedBefore(this.#aborted, from), end)
      .filter(({ firstOffset }) => firstOffset < to);
    return overlapping.map(({ producerId, firstOffset }) => ({ producerId, firstOffset }));
  }

  /** Whether the batch belongs to a transaction that was aborted. */
  isAborted({ producerId, baseOffset, isTransactional }: BatchHeader): boolean {
    return (
      isTransactional &&
      this.abortedWithin(baseOffset + 1, baseOffset + 1).some((each) => each.producerId === producerId)
    );
  }

  /**
   * Forgets the markers between `from` and `to` that compaction has removed along with all messages of their
   * transactions.
   */
  forgetMarkers(offsets: ReadonlySet<number>, from: number, to: number): void {
    const start = endedBefore(this.#aborted, from);
    const end = endedBefore(this.#aborted, to);
    const kept = this.#aborted.slice(start, end).filter(({ lastOffset }) => !offsets.has(lastOffset));
    for (const [index, aborted] of kept.entries()) this.#aborted[start + index] = aborted;
    this.#aborted.splice(start + kept.length, end - start - kept.length);
  }

  /** Forgets what no reader needs any more. */
  forget(startOffset: number, highWatermark: number): void {
    this.#ended.splice(0, endedBefore(this.#ended, highWatermark));
    this.#aborted.splice(0, endedBefore(this.#aborted, startOffset));
  }

  /** Stops the producer's open transaction from holding back the last stable offset. Its next batch opens it again. */
  forgetOpen(producerId: number): void {
    if (this.#open.delete(producerId)) this.forgotten += 1;
  }

  forgetAll(): void {
    this.#open.clear();
    this.#lastNumbers.clear();
    this.#ended = [];
    this.#aborted = [];
  }
}

function endedBefore(transactions: readonly Ended[], offset: number): number {
  return countBefore(transactions, ({ lastOffset }) => lastOffset < offset);
}
