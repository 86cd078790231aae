/**
 * Knows which request ids were written in the last ten minutes. Time comes from the envelopes, in Unix seconds by the
 * callers' clocks, so it is replicated state. Those clocks may differ, and an envelope may have waited long. So the
 * latest time counts, and a clock that was set back is believed only once it has run for ten minutes.
 */
import { assert, must } from '../../base/errors/assert.ts';

const WINDOW_SECONDS = 600;
/** Little-endian: the time u32, and the number of ids u32. */
const MARK_BYTES = 8;

/** The ids from `first` up to the next mark were written in this second or earlier. */
interface Mark {
  readonly first: number;
  readonly seconds: number;
}

export interface CapturedTimes {
  /** Oldest first, with rising times. The last one has the latest time. */
  readonly marks: readonly Mark[];
  /** The earliest time since the last one that reached the latest, or null. */
  readonly behindSince: number | null;
}

export class RequestTimes {
  #marks: Mark[];
  #behindSince: number | null;

  constructor({ marks, behindSince }: CapturedTimes = { marks: [], behindSince: null }) {
    this.#marks = [...marks];
    this.#behindSince = behindSince;
  }

  get isEmpty(): boolean {
    return this.#marks.length === 0;
  }

  /** The number of the oldest id that is at most ten minutes old. Infinity before the first time. */
  get firstRecent(): number {
    return this.#marks[0]?.first ?? Number.POSITIVE_INFINITY;
  }

  /** The ids from `first` on get this time, or the latest one if that is later. */
  advance(seconds: number, first: number): void {
    const latest = this.#marks.at(-1);
    if (latest !== undefined && seconds < latest.seconds) {
      this.#behindSince = Math.min(this.#behindSince ?? seconds, seconds);
      if (seconds - this.#behindSince <= WINDOW_SECONDS) return;
      this.#marks = [{ first: this.firstRecent, seconds }];
    } else if (latest?.seconds !== seconds) {
      if (latest?.first === first) this.#marks.pop();
      this.#marks.push({ first, seconds });
      while (seconds - must(this.#marks[0], 'the new mark').seconds > WINDOW_SECONDS) this.#marks.shift();
    }
    this.#behindSince = null;
  }

  /** `firstKept`: the ids before it are forgotten, so a count fits into 32 bits even if the clocks stand still. */
  capture(firstKept: number): CapturedTimes {
    const marks = this.#marks.map(({ first, seconds }) => ({ first: Math.max(first, firstKept), seconds }));
    return { marks, behindSince: this.#behindSince };
  }
}

/** `next`: the number of the next id. */
export function encodeMarks(marks: readonly Mark[], next: number): Uint8Array {
  const bytes = Buffer.alloc(marks.length * MARK_BYTES);
  for (const [position, { first, seconds }] of marks.entries()) {
    const offset = bytes.writeUInt32LE(seconds, position * MARK_BYTES);
    bytes.writeUInt32LE((marks[position + 1]?.first ?? next) - first, offset);
  }
  return bytes;
}

/** Throws on bytes that `encodeMarks` did not write. */
export function decodeMarks(bytes: Uint8Array, next: number): Mark[] {
  assert(bytes.length % MARK_BYTES === 0, 'the times of request ids are complete');
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const marks: Mark[] = [];
  for (let offset = bytes.length - MARK_BYTES, first = next; offset >= 0; offset -= MARK_BYTES) {
    first -= view.getUint32(offset + Uint32Array.BYTES_PER_ELEMENT, true);
    marks.unshift({ first, seconds: view.getUint32(offset, true) });
  }
  return marks;
}
