/**
 * The partitions that have a replica on each broker. With this reverse index, work for a broker costs only as much as
 * it has partitions (KRaft's `BrokersToIsrs`). It is not part of the image. It follows the changes of each applied
 * operation, and is rebuilt after a restore.
 */
import { must } from '../../base/errors/assert.ts';
import { compareCodeUnits } from '../code-units.ts';
import type { ReadableImage, RecordChange, TopicRecord } from '../image.ts';
import { eachTopicRecord, findTopic, listPartitionsOf, PARTITIONS_PER_CHUNK } from '../image.ts';
import type { PartitionInfo } from '../model.ts';

/** For one topic: how many partitions in each chunk have a replica on the broker. The last count is never 0. */
type CountsByChunk = number[];

export class ReplicaIndex {
  /** Keyed by broker id, and then by topic name. */
  readonly #counts = new Map<number, Map<string, CountsByChunk>>();

  static of(image: ReadableImage): ReplicaIndex {
    const index = new ReplicaIndex();
    for (const record of eachTopicRecord(image)) index.#addTopic(record);
    return index;
  }

  follow(changes: readonly RecordChange[]): void {
    for (const change of changes) {
      if (change.kind === 'partition') {
        const { before, after } = change;
        if (before?.replicas === after?.replicas) continue;
        if (before !== undefined) this.#count(before, -1);
        if (after !== undefined) this.#count(after, 1);
      } else if (change.kind === 'topicAndPartitions') {
        const { before, after } = change;
        if (before !== undefined) this.#removeTopic(before);
        if (after !== undefined) this.#addTopic(after);
      }
    }
  }

  /** The number of replica lists that contain the broker. */
  replicaCount(brokerId: number): number {
    let sum = 0;
    for (const counts of this.#topicsOf(brokerId).values()) for (const count of counts) sum += count;
    return sum;
  }

  /** Sorted by topic and number. `image`: the one whose changes this index has followed. */
  *partitionsOf(brokerId: number, image: ReadableImage): Generator<Readonly<PartitionInfo>, void, void> {
    for (const [name, counts] of this.#topicsOf(brokerId)) {
      const { chunks } = must(findTopic(image, name), 'a topic with replicas');
      for (const [position, count] of counts.entries()) {
        if (count === 0) continue;
        for (const partition of must(chunks[position], 'a chunk with replicas')) {
          if (partition?.replicas.includes(brokerId) === true) yield partition;
        }
      }
    }
  }

  /** A form that is equal for two indexes with equal content, whatever changes they have followed. */
  toJSON(): unknown {
    return [...this.#counts.keys()].sort((a, b) => a - b).map((id) => [id, [...this.#topicsOf(id)]]);
  }

  /** The broker's topics, in sorted order. */
  #topicsOf(brokerId: number): Map<string, CountsByChunk> {
    return new Map([...(this.#counts.get(brokerId) ?? [])].sort(([a], [b]) => compareCodeUnits(a, b)));
  }

  /** Counts in a small map first, since each lookup among a broker's topics misses the CPU's cache. */
  #addTopic({ info, chunks }: TopicRecord): void {
    const byBroker = new Map<number, CountsByChunk>();
    for (const [position, chunk] of chunks.entries()) {
      for (const partition of chunk) {
        for (const brokerId of partition?.replicas ?? []) add(countsIn(byBroker, brokerId), position, 1);
      }
    }
    for (const [brokerId, counts] of byBroker) this.#openTopics(brokerId).set(info.name, counts);
  }

  #removeTopic(record: TopicRecord): void {
    const brokerIds = new Set<number>();
    for (const { replicas } of listPartitionsOf(record)) for (const brokerId of replicas) brokerIds.add(brokerId);
    for (const brokerId of brokerIds) this.#forget(brokerId, record.info.name);
  }

  #count({ topic, partition, replicas }: Readonly<PartitionInfo>, by: 1 | -1): void {
    const position = Math.floor(partition / PARTITIONS_PER_CHUNK);
    for (const brokerId of replicas) {
      const counts = countsIn(this.#openTopics(brokerId), topic);
      add(counts, position, by);
      while (counts.at(-1) === 0) counts.pop();
      if (counts.length === 0) this.#forget(brokerId, topic);
    }
  }

  #openTopics(brokerId: number): Map<string, CountsByChunk> {
    return this.#counts.getOrInsertComputed(brokerId, () => new Map<string, CountsByChunk>());
  }

  #forget(brokerId: number, topic: string): void {
    const topics = this.#openTopics(brokerId);
    topics.delete(topic);
    if (topics.size === 0) this.#counts.delete(brokerId);
  }
}

function countsIn<Key>(lists: Map<Key, CountsByChunk>, key: Key): CountsByChunk {
  // Most topics have one chunk, and `push` would reserve room for 17.
  return lists.getOrInsertComputed(key, () => [0]);
}

function add(counts: CountsByChunk, position: number, by: 1 | -1): void {
  while (counts.length <= position) counts.push(0);
  counts[position] = must(counts[position], 'a count') + by;
}
