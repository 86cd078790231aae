/**
 * Returns one page of the brokers, topics or partitions, in order. A page costs time proportional to its size plus
 * recent changes.
 */
import type { OperationResult } from '../operation-result.ts';
import { malformed } from '../operation-result.ts';
import {
  bucketsWithProblems,
  inheritedMinIsr,
  minIsrOf,
  partitionCounts,
  partitionProblems,
  readDefaultMinIsr,
} from './health.ts';
import type { HealthFields, PartitionCounts, PartitionReason } from './health.ts';
import type { Image, TopicRecord } from '../image.ts';
import { findTopic, listBrokers, listPartitionsOf, nameOfTopic } from '../image.ts';
import type { InputReader } from '../input-reader.ts';
import { sorted, type LongWork } from '../long-work.ts';
import type { BrokerInfo, PartitionInfo } from '../model.ts';

export interface BrowseFields extends HealthFields {
  of: 'brokers' | 'topics' | 'partitions';
  /** Part of a topic's name, or of a broker's id or address. Default: everything. */
  find?: string;
  /** Only partitions of this topic. */
  topic?: string;
  /** Only fenced brokers, partitions with a `PartitionReason`, and topics with such partitions. */
  onlyProblems?: boolean;
  /** Skips this many matches. */
  offset?: number;
  /** 1 to 200. Default: 50. */
  limit?: number;
}

export interface BrowsedTopic {
  name: string;
  partitions: number;
  replicationFactor: number;
  minInsyncReplicas: number;
  problems: PartitionCounts['problems'];
}

export interface BrowsedPartition extends Pick<
  PartitionInfo,
  | 'topic'
  | 'partition'
  | 'leader'
  | 'leaderEpoch'
  | 'partitionEpoch'
  | 'replicas'
  | 'isr'
  | 'addingReplicas'
  | 'removingReplicas'
> {
  problems: PartitionReason[];
}

export type BrowsedBroker = Pick<BrokerInfo, 'id' | 'addr' | 'rack' | 'status'>;

export interface BrowsePage<Row = BrowsedBroker | BrowsedTopic | BrowsedPartition> {
  /** The number of all matches. */
  total: number;
  rows: Row[];
}

const MAX_ROWS = 200;
const DEFAULT_ROWS = 50;

interface Wanted {
  readonly find: string;
  readonly topic: string | null;
  readonly onlyProblems: boolean;
  readonly offset: number;
  readonly limit: number;
  readonly defaultMinIsr: number;
}

export function* browse(image: Image, input: InputReader): LongWork<OperationResult> {
  const of = input.choice('of', ['brokers', 'topics', 'partitions']);
  const wanted = readWanted(input);
  if (of === undefined || input.problem !== undefined) return malformed(input.problem ?? '');
  if (of === 'brokers') return { value: browseBrokers(image, wanted) };
  const records = yield* findTopics(image, wanted);
  return { value: yield* of === 'topics' ? browseTopics(records, wanted) : browsePartitions(records, wanted) };
}

/** Yields the matching topics, sorted by name. */
function* findTopics(image: Image, { topic, find, onlyProblems, defaultMinIsr }: Wanted): LongWork<TopicRecord[]> {
  if (topic !== null) {
    const record = findTopic(image, topic);
    return record === undefined ? [] : [record];
  }
  const found: TopicRecord[] = [];
  const buckets = onlyProblems ? yield* bucketsWithProblems(image, defaultMinIsr) : image.topics;
  for (const record of yield* sorted(buckets, nameOfTopic)) {
    if (record.info.name.toLowerCase().includes(find)) found.push(record);
    yield null;
  }
  return found;
}

function hasProblems({ problems }: PartitionCounts): boolean {
  return Object.keys(problems).length > 0;
}

function readWanted(input: InputReader): Wanted {
  const text = (name: string): string => (input.has(name) ? input.text(name, 'a string', () => true) : '');
  return {
    find: text('find').toLowerCase(),
    defaultMinIsr: readDefaultMinIsr(input),
    topic: input.has('topic') ? text('topic') : null,
    onlyProblems: input.flag('onlyProblems'),
    offset: input.has('offset') ? input.integer('offset', 0, Number.MAX_SAFE_INTEGER) : 0,
    limit: input.has('limit') ? input.integer('limit', 1, MAX_ROWS) : DEFAULT_ROWS,
  };
}

function browseBrokers(image: Image, { find, onlyProblems, offset, limit }: Wanted): BrowsePage<BrowsedBroker> {
  const found = listBrokers(image).filter(
    (broker) =>
      (broker.addr.toLowerCase().includes(find) || String(broker.id) === find) &&
      !(onlyProblems && broker.status === 'alive'),
  );
  const rows = found.slice(offset, offset + limit).map(({ id, addr, rack, status }) => ({ id, addr, rack, status }));
  return { total: found.length, rows };
}

function* browseTopics(records: readonly TopicRecord[], wanted: Wanted): LongWork<BrowsePage<BrowsedTopic>> {
  const { onlyProblems, offset, limit } = wanted;
  let total = 0;
  const rows: BrowsedTopic[] = [];
  for (const record of records) {
    const isOnPage = total >= offset && rows.length < limit;
    const counts = onlyProblems || isOnPage ? yield* partitionCounts(record, wanted.defaultMinIsr) : null;
    if (onlyProblems && counts !== null && !hasProblems(counts)) continue;
    total += 1;
    if (!isOnPage || counts === null) continue;
    const { name, replicationFactor, config } = record.info;
    const minInsyncReplicas = inheritedMinIsr(record.info, wanted.defaultMinIsr) ?? config.minInsyncReplicas;
    const { partitions, problems } = counts;
    rows.push({
      name,
      partitions,
      replicationFactor,
      minInsyncReplicas,
      problems,
    });
  }
  return { total, rows };
}

function* browsePartitions(records: readonly TopicRecord[], wanted: Wanted): LongWork<BrowsePage<BrowsedPartition>> {
  const found = new Found(wanted);
  for (const record of records) found.take(record, yield* partitionCounts(record, wanted.defaultMinIsr));
  return { total: found.total, rows: found.rows };
}

/** Collects the matching partitions, topic by topic. */
class Found {
  total = 0;
  readonly rows: BrowsedPartition[] = [];
  readonly #wanted: Wanted;

  constructor(wanted: Wanted) {
    this.#wanted = wanted;
  }

  /**
   * Partitions of topics that are not on the page are only counted, and topics without problems are skipped, both
   * without looking at each partition.
   */
  take(record: TopicRecord, counts: PartitionCounts): void {
    const { onlyProblems, offset, limit } = this.#wanted;
    const isClean = !hasProblems(counts);
    if (onlyProblems && isClean) return;
    const minIsr = minIsrOf(record.info, this.#wanted.defaultMinIsr);
    const isOnPage = this.total + counts.partitions > offset && this.rows.length < limit;
    if (!onlyProblems && !isOnPage) this.total += counts.partitions;
    else for (const partition of listPartitionsOf(record)) this.#takeOne(partition, minIsr);
  }

  #takeOne(partition: PartitionInfo, minIsr: number): void {
    const { onlyProblems, offset, limit } = this.#wanted;
    const problems = partitionProblems(partition, minIsr);
    if (onlyProblems && problems.length === 0) return;
    this.total += 1;
    if (this.total > offset && this.rows.length < limit) this.rows.push(rowOf(partition, problems));
  }
}

function rowOf(info: PartitionInfo, problems: PartitionReason[]): BrowsedPartition {
  const { topic, partition, leader, leaderEpoch, partitionEpoch, replicas, isr, addingReplicas, removingReplicas } =
    info;
  return {
    topic,
    partition,
    leader,
    leaderEpoch,
    partitionEpoch,
    replicas,
    isr,
    problems,
    ...(addingReplicas === undefined ? {} : { addingReplicas }),
    ...(removingReplicas === undefined ? {} : { removingReplicas }),
  };
}
