/**
 * Compares the result hashes of a user's state machine by log index, and keeps the first difference. `ReplicaMonitor`
 * feeds it for the nodes of a cluster, and `ResultCheck` for the processes of a shared log.
 */
import { RECORDED_RESULTS, slotOf } from './machine-record.js';
import { describeGroups } from './state-difference.js';

export interface Divergence {
  readonly index: number;
  /** The ids of the nodes that agree, for each result. A node that has replayed the entry may be in several groups. */
  readonly groups: readonly (readonly number[])[];
}

export class ResultComparison {
  /** The first reported result of each recent log index. It outlasts its node, so that replays are compared too. */
  readonly #indexes = new Float64Array(RECORDED_RESULTS);
  readonly #hashes = new Int32Array(RECORDED_RESULTS);
  readonly #nodes = new Int32Array(RECORDED_RESULTS);
  #first: { readonly index: number; readonly nodesByHash: Map<number, Set<number>> } | null = null;
  #lastIndex = 0;

  /** The highest log index with a result. */
  get lastIndex(): number {
    return this.#lastIndex;
  }

  get divergence(): Divergence | null {
    if (this.#first === null) return null;
    const groups = [...this.#first.nodesByHash.values()].map((nodes) => [...nodes].sort((a, b) => a - b));
    return { index: this.#first.index, groups: groups.sort(([a = 0], [b = 0]) => a - b) };
  }

  /** Adding a result again is harmless. */
  add(node: number, index: number, hash: number): void {
    const slot = slotOf(index);
    const knownIndex = this.#indexes[slot] ?? 0;
    const knownHash = this.#hashes[slot] ?? 0;
    if (index > knownIndex) {
      this.#indexes[slot] = index;
      this.#hashes[slot] = hash;
      this.#nodes[slot] = node;
      this.#lastIndex = Math.max(this.#lastIndex, index);
    } else if (index === knownIndex && hash !== knownHash && index < (this.#first?.index ?? Infinity)) {
      this.#first = { index, nodesByHash: new Map([[knownHash, new Set([this.#nodes[slot] ?? 0])]]) };
    }
    this.#addToGroups(node, index, hash);
  }

  #addToGroups(node: number, index: number, hash: number): void {
    if (index !== this.#first?.index) return;
    const { nodesByHash } = this.#first;
    nodesByHash.set(hash, (nodesByHash.get(hash) ?? new Set<number>()).add(node));
  }
}

export function describeDivergence({ index, groups }: Divergence): string {
  const ids = groups.flat();
  const replay = new Set(ids).size < ids.length ? ' (a restarted node has applied the entry again)' : '';
  return `replicas have diverged: the results or writes first differ at log index ${index}, on ${describeGroups(groups)}${replay}`;
}
