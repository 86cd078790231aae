/**
 * The content of a view: an immutable image of brokers, topics and partitions in the reader's thread, with the
 * containers of `image.ts`. A record that did not change is the same object in the next image, and everything returned
 * is frozen. `view-draft.ts` creates images.
 */
import { compareCodeUnits } from '../code-units.ts';
import type { Image, TopicRecord } from '../image.ts';
import { emptyImage, findPartition, listPartitionsOf, topicBucket } from '../image.ts';
import type { ResourceSettings } from '../model.ts';
import type { BrokerInfo, PartitionInfo, TopicInfo } from '../model.ts';

type Records<Info> = readonly Readonly<Info>[];

/** The lists that an image shares with the previous one if no record of that kind has changed. */
export interface KnownLists {
  readonly brokers: Records<BrokerInfo> | null;
  readonly topics: Records<TopicInfo> | null;
}

const NO_PARTITIONS: Records<PartitionInfo> = Object.freeze([]);
const partitionLists = new WeakMap<TopicRecord, Records<PartitionInfo>>();

export class ViewImage {
  static readonly empty = new ViewImage(new Map(), emptyImage().topics, { brokers: null, topics: null }, new Map());

  readonly brokers: ReadonlyMap<number, Readonly<BrokerInfo>>;
  /** Sorted into buckets by name. */
  readonly topics: Image['topics'];
  /** Keyed by `settingsKey`. */
  readonly settings: ReadonlyMap<string, ResourceSettings>;
  /** Created when first needed. */
  #lists: KnownLists;

  constructor(
    brokers: ViewImage['brokers'],
    topics: Image['topics'],
    lists: KnownLists,
    settings: ViewImage['settings'],
  ) {
    this.brokers = brokers;
    this.topics = topics;
    this.settings = settings;
    this.#lists = lists;
    Object.freeze(this);
  }

  get knownLists(): KnownLists {
    return this.#lists;
  }

  findTopic(name: string): TopicRecord | undefined {
    return this.topics[topicBucket(name)]?.get(name);
  }

  findPartition(topic: string, partition: number): Readonly<PartitionInfo> | undefined {
    const record = this.findTopic(topic);
    return record === undefined ? undefined : findPartition(record, partition);
  }

  /** Sorted by id. */
  listBrokers(): Records<BrokerInfo> {
    const brokers = this.#lists.brokers ?? Object.freeze([...this.brokers.values()].sort((a, b) => a.id - b.id));
    this.#lists = { ...this.#lists, brokers };
    return brokers;
  }

  /** Sorted by name, in code-unit order. */
  listTopics(): Records<TopicInfo> {
    const topics = this.#lists.topics ?? Object.freeze(this.#topicInfos());
    this.#lists = { ...this.#lists, topics };
    return topics;
  }

  /** Sorted by number. Empty for an unknown topic. */
  listPartitions(topic: string): Records<PartitionInfo> {
    const record = this.findTopic(topic);
    if (record === undefined) return NO_PARTITIONS;
    return partitionLists.getOrInsertComputed(record, () => Object.freeze(listPartitionsOf(record)));
  }

  #topicInfos(): Readonly<TopicInfo>[] {
    const infos = this.topics.flatMap((bucket) => Array.from(bucket.values(), ({ info }) => info));
    return infos.sort((a, b) => compareCodeUnits(a.name, b.name));
  }
}
