/**
 * Messages on their way to the metadata-store, in order: entries within the store's credit, and changes of the
 * leadership, which must not overtake them.
 */
import type { EntryRun } from '../../consensus/raft/entries.ts';
import { payloadBytes } from '../../consensus/raft/entries.ts';
import type { Leadership } from '../../consensus/raft/messages.ts';
import type { LogBatch } from './layout.ts';
import type { Outbox } from './outbox.ts';

/**
 * If more than this is waiting, the store is too far behind. It then catches up with what waits here, and the rest is
 * read from etcd again.
 */
const MAX_WAITING_BYTES = 32 * 1024 * 1024;

type Item = { readonly run: EntryRun; readonly bytes: number; readonly answer: boolean } | Leadership;

export class StoreDelivery {
  readonly #outbox: Outbox;
  readonly #writer: string;
  #items: Item[] = [];
  #waitingBytes = 0;
  #credit = 0;
  #replayEnd = Number.POSITIVE_INFINITY;

  constructor(outbox: Outbox, writer: string) {
    this.#outbox = outbox;
    this.#writer = writer;
  }

  get hasRoom(): boolean {
    return this.#waitingBytes < MAX_WAITING_BYTES;
  }

  get empty(): boolean {
    return this.#items.length === 0;
  }

  pull(bytes: number): void {
    this.#credit += bytes;
  }

  /** Called with the end of the log whenever it was joined. Only the first time counts. */
  endReplay(index: number): void {
    this.#replayEnd = Math.min(this.#replayEnd, index);
  }

  addBatch({ firstIndex, term, count, data, writer }: LogBatch): void {
    const run = { firstIndex, term, count, data };
    const bytes = payloadBytes(run);
    this.#waitingBytes += bytes;
    this.#items.push({ run, bytes, answer: writer === this.#writer });
  }

  addLeadership(leadership: Leadership): void {
    this.#items.push(leadership);
  }

  /** Sends as much as the credit allows. The last batch may exceed it, so that a large one can still be sent. */
  flush(): void {
    let runs: EntryRun[] = [];
    let result = false;
    let taken = 0;
    const send = (): void => {
      if (runs.length > 0)
        this.#outbox.toStore({ kind: 'committed', runs, answer: result, replayEnd: this.#replayEnd });
      runs = [];
    };
    for (const item of this.#items) {
      if (!('run' in item)) {
        send();
        this.#outbox.toStore({ kind: 'leadership', leadership: item });
      } else {
        if (this.#credit <= 0) break;
        this.#credit -= item.bytes;
        this.#waitingBytes -= item.bytes;
        if (item.answer !== result) send();
        result = item.answer;
        runs.push(item.run);
      }
      taken += 1;
    }
    send();
    if (taken > 0) this.#items = this.#items.slice(taken);
  }
}
