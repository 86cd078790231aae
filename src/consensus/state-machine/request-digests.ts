/**
 * A set of request ids that keeps only 96 bits of each id's SHA-256, and drops the oldest first. The digests are in
 * append-only chunks, so that a capture copies only the list of chunks. Each digest links to the previous one of its
 * hash bucket, and a search ends at a dropped one. So dropping costs nothing, and the set is never rehashed.
 */
import { hash } from 'node:crypto';
import { must } from '../../base/errors/assert.js';

export const DIGEST_BYTES = 12;
const CHUNK_LENGTH = 4_096;
/** With eight million digests, a bucket has four. */
const BUCKET_BITS = 21;

interface Chunk {
  readonly digests: DataView;
  /** The distance to the previous digest of the same bucket. 0: there is none. */
  readonly links: Uint32Array;
}

export class RequestDigests {
  /** Digests are numbered from 1. The first chunk has the one with the number `#first`. */
  #chunks: Chunk[] = [];
  #first = 1;
  #next = 1;
  /** The number of each bucket's newest digest. Null while the set is empty. */
  #buckets: Float64Array | null = null;

  /** `bytes`: the slices of a capture, joined. */
  constructor(bytes: Uint8Array = new Uint8Array()) {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    for (let offset = 0; offset < bytes.length; offset += DIGEST_BYTES)
      this.#append(view.getInt32(offset), view.getInt32(offset + 4), view.getInt32(offset + 8));
  }

  get size(): number {
    return this.#next - this.#first;
  }

  add(requestId: string): void {
    this.#append(...wordsOf(requestId));
  }

  has(requestId: string): boolean {
    if (this.#buckets === null) return false;
    const [high, middle, low] = wordsOf(requestId);
    for (let number = this.#buckets[bucketOf(high)] ?? 0; number >= this.#first;) {
      const { digests, links } = must(this.#chunks[chunkOf(number) - chunkOf(this.#first)], 'a kept chunk');
      const position = number % CHUNK_LENGTH;
      const offset = position * DIGEST_BYTES;
      const beginsAlike = digests.getInt32(offset) === high && digests.getInt32(offset + 4) === middle;
      if (beginsAlike && digests.getInt32(offset + 8) === low) return true;
      const distance = links[position] ?? 0;
      if (distance === 0) break;
      number -= distance;
    }
    return false;
  }

  keepNewest(count: number): void {
    if (this.size <= Math.max(count, 0)) return;
    const first = this.#next - Math.max(count, 0);
    const dropped = count > 0 ? chunkOf(first) - chunkOf(this.#first) : this.#chunks.length;
    if (dropped > 0) this.#chunks = this.#chunks.slice(dropped);
    if (count <= 0) this.#buckets = null;
    this.#first = first;
  }

  /** Returns a function that yields the present digests in slices, oldest first, whatever happens in between. */
  capture(): () => Generator<Uint8Array, void, void> {
    const [chunks, first, next] = [[...this.#chunks], this.#first, this.#next];
    return function* slices() {
      for (const [position, { digests }] of chunks.entries()) {
        const start = (chunkOf(first) + position) * CHUNK_LENGTH;
        const from = Math.max(first - start, 0) * DIGEST_BYTES;
        yield new Uint8Array(digests.buffer.slice(from, (next - start) * DIGEST_BYTES));
      }
    };
  }

  #append(high: number, middle: number, low: number): void {
    const position = this.#next % CHUNK_LENGTH;
    if (position === 0 || this.#chunks.length === 0) {
      const digests = new DataView(new ArrayBuffer(CHUNK_LENGTH * DIGEST_BYTES));
      this.#chunks.push({ digests, links: new Uint32Array(CHUNK_LENGTH) });
    }
    const { digests, links } = must(this.#chunks.at(-1), 'pushed above');
    digests.setInt32(position * DIGEST_BYTES, high);
    digests.setInt32(position * DIGEST_BYTES + 4, middle);
    digests.setInt32(position * DIGEST_BYTES + 8, low);
    this.#buckets ??= new Float64Array(2 ** BUCKET_BITS);
    const previous = this.#buckets[bucketOf(high)] ?? 0;
    links[position] = previous < this.#first ? 0 : this.#next - previous;
    this.#buckets[bucketOf(high)] = this.#next;
    this.#next += 1;
  }
}

/** Snapshots store the digests, so this function must never change. */
function wordsOf(requestId: string): [number, number, number] {
  // A string costs half as much as a Buffer.
  const bytes = hash('sha256', requestId, 'binary');
  const wordAt = (offset: number): number =>
    (bytes.charCodeAt(offset) << 24) |
    (bytes.charCodeAt(offset + 1) << 16) |
    (bytes.charCodeAt(offset + 2) << 8) |
    bytes.charCodeAt(offset + 3);
  return [wordAt(0), wordAt(4), wordAt(8)];
}

function bucketOf(word: number): number {
  return word >>> (32 - BUCKET_BITS);
}

function chunkOf(number: number): number {
  return Math.floor(number / CHUNK_LENGTH);
}
