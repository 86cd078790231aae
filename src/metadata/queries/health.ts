/**
 * The problems in the metadata by reason, with their number and some names: the same as Kafka's metrics for fenced
 * brokers and for offline and under-replicated partitions. The count of each bucket and each full chunk is cached, so a
 * repeated call costs time only for what has changed.
 */
import { isFenced } from '../broker-states.ts';
import type { Chunk, Image, TopicRecord } from '../image.ts';
import type { LongWork } from '../long-work.ts';
import { compareCodeUnits, sortedByKey } from '../code-units.ts';
import { PARTITIONS_PER_CHUNK } from '../image.ts';
import type { InputReader } from '../input-reader.ts';
import { changedSettingsOf } from '../settings/kafka-settings.ts';
import type { BrokerInfo, PartitionInfo, TopicInfo } from '../model.ts';
import { partitionId } from '../model.ts';

/**
 * `offlinePartitions` have no leader. `underReplicatedPartitions` have fewer replicas in sync than replicas, not
 * counting those that a reassignment is adding. `underMinIsrPartitions` have no leader, or fewer replicas in sync than
 * the topic's `min.insync.replicas`. As with `kafka-topics --describe`, one partition may count for all three.
 */
export type MetadataReason = 'fencedBrokers' | PartitionReason;

const PARTITION_REASONS = ['offlinePartitions', 'underReplicatedPartitions', 'underMinIsrPartitions'] as const;
export type PartitionReason = (typeof PARTITION_REASONS)[number];

export interface HealthProblem<Reason extends string = string> {
  reason: Reason;
  /** Always above 0. */
  count: number;
  /** The first few names, at most 10, in order. */
  names: string[];
  /** One readable line. */
  detail: string;
  /** What to do about it. Only a divergence has advice. */
  advice?: string;
}

/** The counts cover all of the metadata. */
export interface MetadataHealth {
  brokers: number;
  topics: number;
  partitions: number;
  /** At most one entry for each reason. Empty if there are no problems. */
  problems: HealthProblem<MetadataReason>[];
}

const MAX_NAMES = 10;

/** The counts of one container. */
class Tally {
  brokers = 0;
  topics = 0;
  partitions = 0;
  readonly #found = new Map<MetadataReason, { count: number; names: string[] }>();

  find(reason: MetadataReason, name: string): void {
    this.#add(reason, 1, [name]);
  }

  add(other: Tally): void {
    this.brokers += other.brokers;
    this.topics += other.topics;
    this.partitions += other.partitions;
    for (const [reason, { count, names }] of other.#found) this.#add(reason, count, names);
  }

  count(reason: MetadataReason): number {
    return this.#found.get(reason)?.count ?? 0;
  }

  problem(reason: MetadataReason, nouns: readonly [one: string, more: string]): HealthProblem<MetadataReason>[] {
    const found = this.#found.get(reason);
    if (found === undefined) return [];
    const { count } = found;
    const names = [...found.names].sort(compareCodeUnits);
    const shown = `${names.join(', ')}${count > names.length ? ', …' : ''}`;
    return [{ reason, count, names, detail: `${count} ${count === 1 ? nouns[0] : nouns[1]}: ${shown}` }];
  }

  #add(reason: MetadataReason, count: number, names: readonly string[]): void {
    const found = this.#found.get(reason);
    if (found === undefined) {
      this.#found.set(reason, { count, names: [...names] });
      return;
    }
    found.count += count;
    if (found.names.length < MAX_NAMES) found.names.push(...names.slice(0, MAX_NAMES - found.names.length));
  }
}

const brokerTallies = new WeakMap<object, Tally>();
/** Cached only for the most recently requested default of `min.insync.replicas`. All brokers of a cluster share one. */
let topicTallies = { defaultMinIsr: 1, known: new WeakMap<object, Tally>() };
/** The cache entry includes the min ISR setting, which may change while the chunk stays the same. */
const chunkTallies = new WeakMap<Chunk, { readonly minInsyncReplicas: number; readonly tally: Tally }>();

export interface HealthFields {
  /** The brokers' `min.insync.replicas`, for topics without their own. Default: 1. */
  defaultMinIsr?: number;
}

export function readDefaultMinIsr(input: InputReader): number {
  return input.has('defaultMinIsr') ? input.integer('defaultMinIsr', 1, Number.MAX_SAFE_INTEGER) : 1;
}

/** Null: the topic has its own setting, or the default is Kafka's. */
export function inheritedMinIsr({ config }: Readonly<TopicInfo>, defaultMinIsr: number): number | null {
  return defaultMinIsr === 1 || 'min.insync.replicas' in changedSettingsOf(config) ? null : defaultMinIsr;
}

/**
 * A partition's effective min ISR. The brokers' default is capped at the replica count, as the brokers themselves cap
 * it.
 */
export function minIsrOf(info: Readonly<TopicInfo>, defaultMinIsr: number): number {
  const inherited = inheritedMinIsr(info, defaultMinIsr);
  return inherited === null ? info.config.minInsyncReplicas : Math.min(inherited, info.replicationFactor);
}

export function* healthOf(image: Image, defaultMinIsr = 1): LongWork<MetadataHealth> {
  const all = new Tally();
  for (const bucket of image.brokers) yield* addBucket(all, bucket, brokerTallies, tallyBroker);
  for (const bucket of image.topics) yield* addTopics(all, bucket, defaultMinIsr);
  const { brokers, topics, partitions } = all;
  return {
    brokers,
    topics,
    partitions,
    problems: [
      ...all.problem('fencedBrokers', ['broker is fenced', 'brokers are fenced']),
      ...all.problem('offlinePartitions', ['partition has no leader', 'partitions have no leader']),
      ...all.problem('underReplicatedPartitions', ['partition is under-replicated', 'partitions are under-replicated']),
      ...all.problem('underMinIsrPartitions', ['partition is under its min ISR', 'partitions are under their min ISR']),
    ],
  };
}

/** The buckets that have a topic with a problem. */
export function* bucketsWithProblems(image: Image, defaultMinIsr: number): LongWork<Image['topics']> {
  const found = [];
  for (const bucket of image.topics) {
    const tally = new Tally();
    yield* addTopics(tally, bucket, defaultMinIsr);
    if (PARTITION_REASONS.some((reason) => tally.count(reason) > 0)) found.push(bucket);
  }
  return found;
}

function addTopics(all: Tally, bucket: Image['topics'][number], defaultMinIsr: number): LongWork<void> {
  if (topicTallies.defaultMinIsr !== defaultMinIsr) topicTallies = { defaultMinIsr, known: new WeakMap() };
  return addBucket(all, bucket, topicTallies.known, (tally, record) => tallyTopic(tally, record, defaultMinIsr));
}

function* addBucket<Kept>(
  all: Tally,
  bucket: ReadonlyMap<string | number, Kept>,
  known: WeakMap<object, Tally>,
  count: (tally: Tally, record: Kept) => LongWork<void>,
): LongWork<void> {
  if (bucket.size === 0) return;
  let tally = known.get(bucket);
  if (tally === undefined) {
    tally = new Tally();
    for (const [, record] of sortedByKey(bucket)) yield* count(tally, record);
    known.set(bucket, tally);
  }
  all.add(tally);
}

function* tallyBroker(tally: Tally, broker: Readonly<BrokerInfo>): LongWork<void> {
  yield null;
  tally.brokers += 1;
  if (isFenced(broker)) tally.find('fencedBrokers', String(broker.id));
}

function* tallyTopic(tally: Tally, { info, chunks }: TopicRecord, defaultMinIsr: number): LongWork<void> {
  const minInsyncReplicas = minIsrOf(info, defaultMinIsr);
  tally.topics += 1;
  for (const chunk of chunks) {
    // An incomplete chunk is quicker to count than to look up.
    if (chunk.length < PARTITIONS_PER_CHUNK) tallyChunk(tally, chunk, minInsyncReplicas);
    else tally.add(tallyOfChunk(chunk, minInsyncReplicas));
    yield null;
  }
}

function tallyOfChunk(chunk: Chunk, minInsyncReplicas: number): Tally {
  const known = chunkTallies.get(chunk);
  if (known?.minInsyncReplicas === minInsyncReplicas) return known.tally;
  const tally = new Tally();
  tallyChunk(tally, chunk, minInsyncReplicas);
  chunkTallies.set(chunk, { minInsyncReplicas, tally });
  return tally;
}

function tallyChunk(tally: Tally, chunk: Chunk, minInsyncReplicas: number): void {
  for (const partition of chunk) if (partition !== null) tallyPartition(tally, partition, minInsyncReplicas);
}

function tallyPartition(tally: Tally, partition: PartitionInfo, minInsyncReplicas: number): void {
  tally.partitions += 1;
  const problems = partitionProblems(partition, minInsyncReplicas);
  if (problems === NO_PROBLEMS) return;
  const name = partitionId(partition.topic, partition.partition);
  for (const reason of problems) tally.find(reason, name);
}

const NO_PROBLEMS: PartitionReason[] = [];

/** The problems of one partition. The caller must not change the result. */
export function partitionProblems(partition: PartitionInfo, minInsyncReplicas: number): PartitionReason[] {
  const { leader, replicas, isr, addingReplicas } = partition;
  const isUnderReplicated = isr.length < replicas.length - (addingReplicas?.length ?? 0);
  const isUnderMinIsr = leader === 0 || isr.length < minInsyncReplicas;
  if (!isUnderReplicated && !isUnderMinIsr) return NO_PROBLEMS;
  const problems: PartitionReason[] = leader === 0 ? ['offlinePartitions'] : [];
  if (isUnderReplicated) problems.push('underReplicatedPartitions');
  if (isUnderMinIsr) problems.push('underMinIsrPartitions');
  return problems;
}

/** The number of a topic's partitions, and how many of them have each problem. */
export interface PartitionCounts {
  partitions: number;
  problems: Partial<Record<PartitionReason, number>>;
}

export function* partitionCounts(record: TopicRecord, defaultMinIsr: number): LongWork<PartitionCounts> {
  const tally = new Tally();
  yield* tallyTopic(tally, record, defaultMinIsr);
  const problems: PartitionCounts['problems'] = {};
  for (const reason of PARTITION_REASONS) if (tally.count(reason) > 0) problems[reason] = tally.count(reason);
  return { partitions: tally.partitions, problems };
}
