/** Decides how many entries stay in etcd before a snapshot, for slow readers: by their number and by their size. */

const MAX_TRAILING_BYTES = 16 * 1024 * 1024;

interface Part {
  readonly lastIndex: number;
  readonly bytes: number;
}

export class TrailingLog {
  readonly #trailingEntries: number;
  #parts: Part[] = [];

  constructor(trailingEntries: number) {
    this.#trailingEntries = trailingEntries;
  }

  add(part: Part): void {
    this.#parts.push(part);
  }

  /** This process never reads the entries before a snapshot that it loads, so they count as one part. */
  restored(part: Part): void {
    this.#parts = [part];
  }

  /** Called when a snapshot at `index` is saved. */
  forgetBefore(index: number): void {
    this.#parts = this.#parts.filter(({ lastIndex }) => lastIndex > index - this.#trailingEntries);
  }

  /** The first entry that stays with a snapshot at `index`, and the size of the entries from there to `index`. */
  cut(index: number): { firstKept: number; bytes: number } {
    const firstKept = Math.max(1, index - this.#trailingEntries + 1);
    let bytes = 0;
    for (const part of this.#parts.toReversed()) {
      if (part.lastIndex > index || part.lastIndex < firstKept) continue;
      if (bytes + part.bytes > MAX_TRAILING_BYTES) return { firstKept: part.lastIndex + 1, bytes };
      bytes += part.bytes;
    }
    return { firstKept, bytes };
  }
}
