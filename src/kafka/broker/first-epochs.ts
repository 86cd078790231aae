/**
 * The leader epoch with which a client's new partitions begin. It is 0, as in Kafka. But the store's topics begin at 1,
 * and librdkafka stalls if the epoch of a partition falls. So a topic that replaces one of those begins at 1 too.
 */
import { setNewest } from '../../base/collections/recent-map.ts';

/** The names of deleted topics. With 249 characters each, they take about 3 MB. */
export const MAX_REMEMBERED_TOPICS = 10_000;

export class FirstEpochs {
  /** The existing topics, by name. The metadata does not say how a topic began, so its epoch when first seen counts. */
  readonly #existing = new Map<string, { readonly id: string; readonly epoch: 0 | 1 }>();
  /** The names of the latest deleted topics that began above 0. */
  readonly #deleted = new Map<string, 1>();

  /** `leaderEpoch`: that of its first partition. Only the store creates topics without one. */
  noteTopic(name: string, id: string, leaderEpoch: number | undefined): void {
    if (this.#existing.get(name)?.id !== id) this.#existing.set(name, { id, epoch: leaderEpoch === 0 ? 0 : 1 });
  }

  noteDeletion(name: string): void {
    if (this.#existing.get(name)?.epoch === 1) setNewest(this.#deleted, name, 1, MAX_REMEMBERED_TOPICS);
    else this.#deleted.delete(name);
    this.#existing.delete(name);
  }

  /** The old topic may still exist here, if this broker has not yet heard of its deletion. */
  ofNewTopic(name: string): 0 | 1 {
    return this.#existing.get(name)?.epoch ?? this.ofAddedPartitions(name);
  }

  /** The replaced topic may have had these partitions too. */
  ofAddedPartitions(name: string): 0 | 1 {
    return this.#deleted.get(name) ?? 0;
  }
}
