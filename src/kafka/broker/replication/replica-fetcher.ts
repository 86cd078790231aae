/**
 * Fetches partitions from one leader broker. A request contains only the changes since the previous one, and the leader
 * responds once there is new data.
 */
import type { PartitionKey } from '../log/partition-state.ts';
import type { FollowedPartition, PeerFetch } from './peer-messages.ts';
import type { Replica } from './replica.ts';

export class ReplicaFetcher {
  readonly #replicas = new Map<PartitionKey, Replica>();
  readonly #changed = new Set<PartitionKey>();
  readonly #left = new Set<PartitionKey>();

  follow(replica: Replica): void {
    const { key } = replica.state;
    this.#replicas.set(key, replica);
    this.#changed.add(key);
    this.#left.delete(key);
  }

  leave(key: PartitionKey): void {
    if (!this.#replicas.delete(key)) return;
    this.#changed.delete(key);
    this.#left.add(key);
  }

  /** Resends all partitions, since the leader has forgotten the earlier requests. */
  resendAll(): void {
    this.#left.clear();
    for (const key of this.#replicas.keys()) this.#changed.add(key);
  }

  /** Call this once the last response for this partition has been processed. */
  answered(key: PartitionKey): void {
    if (this.#replicas.has(key)) this.#changed.add(key);
  }

  /** Returns the next fetch request, or null if everything has already been requested. */
  nextFetchRequest(brokerEpoch: number): PeerFetch | null {
    if (this.#changed.size === 0 && this.#left.size === 0) return null;
    const followed: FollowedPartition[] = [];
    for (const key of this.#changed) {
      const replica = this.#replicas.get(key);
      if (replica === undefined) continue;
      followed.push(replica.position);
    }
    const request: PeerFetch = { kind: 'fetch', brokerEpoch, followed, left: [...this.#left] };
    this.#changed.clear();
    this.#left.clear();
    return request;
  }
}
