/**
 * Gives equal values the same small number, so that a state of the whole cluster consists of a few numbers. Values are
 * equal if they have the same text under the nodes' own names, compared by a 64-bit hash. The hash under every other
 * naming is kept too, for the canonical form.
 */
import { must } from '../../src/base/errors/assert.ts';
import { hashText } from './hash-text.ts';
import type { Names } from './names.ts';

export class Interner<T> {
  readonly #namings: readonly Names[];
  readonly #textOf: (value: T, names: Names) => string;
  readonly #values: T[] = [];
  readonly #ids = new Map<string, number>();
  /** The two lanes of the hash of each value under each naming. */
  hashes = new Uint32Array(1024);

  constructor(namings: readonly Names[], textOf: (value: T, names: Names) => string) {
    this.#namings = namings;
    this.#textOf = textOf;
  }

  get size(): number {
    return this.#values.length;
  }

  valueOf(id: number): T {
    return must(this.#values[id], `value ${id}`);
  }

  idOf(value: T): number {
    const own = hashText(this.#textOf(value, must(this.#namings[0], 'a naming')));
    const key = String.fromCharCode(own.high >>> 16, own.high & 0xffff, own.low >>> 16, own.low & 0xffff);
    const known = this.#ids.get(key);
    if (known !== undefined) return known;
    const id = this.#values.length;
    this.#values.push(value);
    this.#ids.set(key, id);
    this.#noteHashes(id, value);
    return id;
  }

  #noteHashes(id: number, value: T): void {
    const width = this.#namings.length * 2;
    if ((id + 1) * width > this.hashes.length) {
      const larger = new Uint32Array(Math.max(this.hashes.length * 2, (id + 1) * width));
      larger.set(this.hashes);
      this.hashes = larger;
    }
    this.#namings.forEach((names, position) => {
      const { high, low } = hashText(this.#textOf(value, names));
      this.hashes[id * width + position * 2] = high;
      this.hashes[id * width + position * 2 + 1] = low;
    });
  }
}
