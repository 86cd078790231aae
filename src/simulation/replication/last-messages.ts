/**
 * The last committed message of each key in one partition. Compaction must keep it at its offset, except a tombstone
 * whose `delete.retention.ms` is over.
 */
import { readMarker } from '../../kafka/protocol/record-batch.ts';
import { messagesIn, type PlacedBatch } from './batches.ts';

export interface LastMessage {
  readonly key: string;
  readonly offset: number;
  readonly isTombstone: boolean;
  readonly committedAtMs: number;
}

/** Whether compaction may have removed it. */
export function mayBeGone({ isTombstone, committedAtMs }: LastMessage, nowMs: number, retentionMs: number): boolean {
  return isTombstone && nowMs >= committedAtMs + retentionMs;
}

export class LastMessages {
  readonly #last = new Map<string, LastMessage>();
  /** By producer: the messages of its transaction whose outcome is not committed yet. */
  readonly #open = new Map<number, LastMessage[]>();

  /** Infinite if the outcome of every transaction is committed. */
  get firstOpenOffset(): number {
    return Math.min(...Array.from(this.#open.values(), ([first]) => first?.offset ?? Infinity));
  }

  commit({ producerId, isTransactional, isControl, batch }: PlacedBatch, nowMs: number): void {
    if (isControl) {
      if (readMarker(batch).commits) this.#keep(this.#open.get(producerId) ?? []);
      this.#open.delete(producerId);
      return;
    }
    const messages = messagesIn(batch).map(({ key, value, offset }) => {
      return { key: key ?? '', offset, isTombstone: value === null, committedAtMs: Math.floor(nowMs) };
    });
    if (isTransactional) this.#open.getOrInsert(producerId, []).push(...messages);
    else this.#keep(messages);
  }

  #keep(messages: readonly LastMessage[]): void {
    for (const message of messages) {
      if (message.offset > (this.#last.get(message.key)?.offset ?? -1)) this.#last.set(message.key, message);
    }
  }

  /** The last messages whose offsets are in [from, to). */
  within(from: number, to: number): LastMessage[] {
    return [...this.#last.values()].filter(({ offset }) => from <= offset && offset < to);
  }
}
