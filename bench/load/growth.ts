/** Notices a load whose state keeps growing. A long warm-up would use up the memory. */
import type { Cluster } from '../../src/index.ts';

/** Garbage and the table of request ids stay below this. */
const GROWTH_BYTES = 96 * 2 ** 20;
/** A thread reads the size of its heap at most this often. */
const INTERVAL_MS = 1_000;

/** The memory of the smallest replica, which has the least garbage. The log is in another thread. NaN: unknown. */
export async function readStateBytes(cluster: Cluster): Promise<number> {
  const { nodes } = await cluster.metrics({ metadata: false });
  const sizes = nodes.flatMap(({ store }) => (store ? store.thread.heapUsedBytes + store.thread.externalBytes : []));
  return sizes.length === 0 ? Number.NaN : Math.min(...sizes);
}

export class GrowthWatch {
  isGrowing = false;
  readonly #readBytes: () => Promise<number>;
  readonly #sizes: number[] = [];
  #nextAtMs = 0;

  constructor(readBytes: () => Promise<number>) {
    this.#readBytes = readBytes;
  }

  /** Call this before each run. The state is growing once two readings in a row are far above the first, and rise. */
  async check(elapsedMs: number): Promise<boolean> {
    if (elapsedMs < this.#nextAtMs) return false;
    this.#nextAtMs = elapsedMs + INTERVAL_MS;
    const latest = await this.#readBytes();
    if (Number.isNaN(latest)) return false;
    const [first = latest] = this.#sizes;
    const previous = this.#sizes.at(-1) ?? latest;
    this.isGrowing = previous - first >= GROWTH_BYTES && latest > previous;
    this.#sizes.push(latest);
    return this.isGrowing;
  }
}
