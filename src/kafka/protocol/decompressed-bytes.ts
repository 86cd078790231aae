/** Collects the output of a decompressor, which repeats parts of what it has already written. */
import { MalformedMessage } from './bytes.js';

const FIRST_BYTES = 16 * 1024;
/** A batch with more content is treated as damaged, since a few compressed bytes can stand for any amount. */
export const MAX_DECOMPRESSED_BYTES = 64 * 1024 * 1024;

/** The data may be valid, but is beyond the limits of this broker. */
export class ContentTooLarge extends MalformedMessage {}

export class DecompressedBytes {
  #bytes = Buffer.allocUnsafe(FIRST_BYTES);
  #end = 0;

  get length(): number {
    return this.#end;
  }

  append(part: Uint8Array): void {
    this.#makeRoom(part.length);
    this.#bytes.set(part, this.#end);
    this.#end += part.length;
  }

  /** Appends `length` bytes from `distance` bytes before the end on. Some may be written by this very call. */
  repeat(distance: number, length: number): void {
    if (distance <= 0 || distance > this.#end)
      throw new MalformedMessage('the compressed data has a back-reference before its start');
    this.#makeRoom(length);
    const from = this.#end - distance;
    if (distance >= length) this.#bytes.copyWithin(this.#end, from, from + length);
    else
      for (let index = 0; index < length; index += 1) this.#bytes[this.#end + index] = this.#bytes[from + index] ?? 0;
    this.#end += length;
  }

  finish(): Uint8Array {
    return this.#bytes.subarray(0, this.#end);
  }

  #makeRoom(length: number): void {
    const needed = this.#end + length;
    if (needed > MAX_DECOMPRESSED_BYTES) throw new ContentTooLarge('compressed data is too large');
    if (needed <= this.#bytes.length) return;
    const larger = Buffer.allocUnsafe(2 * needed);
    larger.set(this.#bytes.subarray(0, this.#end));
    this.#bytes = larger;
  }
}
