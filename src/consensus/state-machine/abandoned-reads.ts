/**
 * The reads at one replica whose callers have gone, by a timeout or an abort. The host writes them to shared memory,
 * since a message would wait behind the reads themselves. The replica needs no clock for this, so it never skips a
 * read whose caller still waits, even while a debugger has stopped that caller's deadlines.
 */
import type { ParkedRead } from '../engine.ts';

/** At least the number of reads in flight to one replica. */
const SLOTS = 2 ** 16;

export const ABANDONED_READS_BYTES = SLOTS * Float64Array.BYTES_PER_ELEMENT;

export class AbandonedReads {
  /** A ring buffer of the reads' numbers. The id of a batch is the number of its first read, and never 0. */
  readonly #numbers: Float64Array;

  constructor(memory = new SharedArrayBuffer(ABANDONED_READS_BYTES), offset = 0) {
    this.#numbers = new Float64Array(memory, offset, SLOTS);
  }

  add(readNumber: number): void {
    this.#numbers[readNumber % SLOTS] = readNumber;
  }

  has({ batch, position }: ParkedRead): boolean {
    return this.#numbers[(batch + position) % SLOTS] === batch + position;
  }
}
