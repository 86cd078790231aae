/** Collects the output of a decompressor, which repeats parts of what it has already written. */
import { MalformedMessage } from './bytes.ts';

const FIRST_BYTES = 64 * 1024;
/** Up to this length, a loop is faster than a call that copies memory. Most parts are much shorter. */
const SHORT_BYTES = 128;
/** That loop copies this many bytes in each step, so it reads and writes beyond the end of a part. */
const STEP_BYTES = 8;
/** A batch with more content is treated as damaged, since a few compressed bytes can stand for any amount. */
export const MAX_DECOMPRESSED_BYTES = 64 * 1024 * 1024;

/** The data may be valid, but is beyond the limits of this broker. */
export class ContentTooLarge extends MalformedMessage {}

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}

export class DecompressedBytes {
  #bytes = Buffer.allocUnsafe(FIRST_BYTES);
  #view = viewOf(this.#bytes);
  #end = 0;

  get length(): number {
    return this.#end;
  }

  append(source: DataView, from: number, length: number): void {
    const left = source.byteLength - from - length;
    if (left < 0) throw new MalformedMessage('the compressed data ends within a literal');
    const to = this.#take(length);
    if (length <= SHORT_BYTES && left >= STEP_BYTES) this.#copyInSteps(source, from, to, length);
    else this.#bytes.set(new Uint8Array(source.buffer, source.byteOffset + from, length), to);
  }

  /** Appends `length` bytes from `distance` bytes before the end on. Some may be written by this very call. */
  repeat(distance: number, length: number): void {
    if (distance <= 0 || distance > this.#end)
      throw new MalformedMessage('the compressed data has a back-reference before its start');
    const to = this.#take(length);
    const from = to - distance;
    const view = this.#view;
    if (length > SHORT_BYTES && distance >= length) this.#bytes.copyWithin(to, from, from + length);
    else if (distance >= STEP_BYTES) this.#copyInSteps(view, from, to, length);
    else for (let index = 0; index < length; index += 1) view.setUint8(to + index, view.getUint8(from + index));
  }

  finish(): Uint8Array {
    return this.#bytes.subarray(0, this.#end);
  }

  #copyInSteps(source: DataView, from: number, to: number, length: number): void {
    const target = this.#view;
    for (let done = 0; done < length; done += STEP_BYTES) {
      target.setInt32(to + done, source.getInt32(from + done, true), true);
      target.setInt32(to + done + 4, source.getInt32(from + done + 4, true), true);
    }
  }

  /** Makes room for more bytes, and returns their position. */
  #take(length: number): number {
    const at = this.#end;
    if (at + length + STEP_BYTES > this.#bytes.length) this.#grow(at + length);
    this.#end = at + length;
    return at;
  }

  #grow(needed: number): void {
    if (needed > MAX_DECOMPRESSED_BYTES) throw new ContentTooLarge('compressed data is too large');
    const larger = Buffer.allocUnsafe(Math.min(2 * needed, MAX_DECOMPRESSED_BYTES + STEP_BYTES));
    larger.set(this.finish());
    this.#bytes = larger;
    this.#view = viewOf(larger);
  }
}
