/** `cluster.resetOffsets()`: commits new offsets for a group without members, as `kafka-consumer-groups` does. */
import { ClusterError, invalid } from '../../../base/errors/errors.ts';
import type { KafkaClient } from '../../../kafka/client/client.ts';
import { findOffset, READ_UNCOMMITTED } from '../../../kafka/client/reading.ts';
import { partitionId } from '../../../metadata/model.ts';
import type { MetadataStore } from '../../../metadata/store/metadata-store.ts';
import { readFlag, readOptions } from '../../../consensus/client/options.ts';
import { integer } from '../../../consensus/client/start-options.ts';
import { callerDeadline, remainingMs } from '../../../consensus/client/waiting.ts';
import type { MovedOffset, OffsetReset } from '../cluster.ts';
import { checkGroupId, readTopics } from '../waits/group-waits.ts';
import { withClient, type HelperContext } from './helper-client.ts';
import { findOffsets } from './topic-calls.ts';
import { PARTITIONS, readTime, type PartitionOffsets } from './topic-messages.ts';

const TARGETS = ['to', 'time', 'shiftBy'] as const;
const OPTIONS = [...TARGETS, 'topics', 'partition', 'validateOnly'];
const LARGEST = Number.MAX_SAFE_INTEGER;

type Found = PartitionOffsets & Omit<MovedOffset, 'offset'>;
/** Gives the new offset of a partition. */
type Target = (found: Found, client: KafkaClient) => number | Promise<number>;

export async function resetOffsets(
  cluster: HelperContext,
  store: MetadataStore,
  groupId: string,
  options: OffsetReset,
): Promise<MovedOffset[]> {
  checkGroupId(groupId);
  const { groups } = store;
  const given = readOptions(options, OPTIONS);
  const target = readTarget(given);
  const wanted = readTopics(given['topics']);
  const only = given['partition'] === undefined ? null : integer(given['partition'], 'partition', 0, PARTITIONS);
  const validateOnly = readFlag(given, 'validateOnly');
  const what = validateOnly
    ? `a preview of the new offsets of group "${groupId}"`
    : `the offsets of group "${groupId}" to be reset`;
  const deadline = callerDeadline(options, cluster.timeoutMs, what, OPTIONS);
  const wait = (): { timeoutMs: number } => ({ timeoutMs: Math.max(1, remainingMs(deadline)) });
  return withClient(cluster, deadline, validateOnly ? 'Timeout' : 'OutcomeUnknown', async (client) => {
    const [group, committed] = await Promise.all([
      groups.describe(groupId, wait()),
      groups.fetchOffsets(groupId, wait()),
    ]);
    if (group !== undefined && group.members.length > 0) {
      throw new ClusterError(
        'GroupNotEmpty',
        `Group "${groupId}" has members. Stop its consumers first. If they have stopped already, wait until their sessions expire.`,
      );
    }
    const topics = new Set(wanted ?? committed.map(({ topic }) => topic));
    if (topics.size === 0) throw withoutTopics(groupId, group !== undefined);
    const before = new Map(committed.map(({ topic, partition, offset }) => [partitionId(topic, partition), offset]));
    const moved = await findNewOffsets(client, {
      topics,
      only,
      before,
      target,
      isShift: given['shiftBy'] !== undefined,
    });
    if (moved.length === 0) throw invalid(`Group "${groupId}" has no committed offset to shift in these partitions.`);
    if (validateOnly) return moved;
    const offsets = moved.map(({ topic, partition, offset }) => ({ topic, partition, offset }));
    if (group?.type === 'share') {
      await store.propose({ type: 'alter_share_offsets', data: { groupId, offsets } }, wait());
      return moved;
    }
    const [refused] = await groups.commitOffsets({ groupId, offsets }, wait());
    if (refused !== undefined)
      throw new ClusterError('TopicNotFound', `Topic "${refused.topic}" was deleted during the call.`);
    return moved;
  });
}

interface Move {
  readonly topics: ReadonlySet<string>;
  /** Null: all partitions. */
  readonly only: number | null;
  /** The committed offsets, by partition id. */
  readonly before: ReadonlyMap<string, number>;
  readonly target: Target;
  /** A shift leaves out the partitions without a committed offset. */
  readonly isShift: boolean;
}

async function findNewOffsets(
  client: KafkaClient,
  { topics, only, before, target, isShift }: Move,
): Promise<MovedOffset[]> {
  const moved: MovedOffset[] = [];
  for (const topic of topics) {
    const isMoved = (partition: number): boolean => !isShift || before.has(partitionId(topic, partition));
    for (const each of await findOffsets(client, topic, (all) => choosePartitions(topic, all, only).filter(isMoved))) {
      const { partition } = each;
      const topicPartition = { topic, partition, previous: before.get(partitionId(topic, partition)) ?? null };
      moved.push({ ...topicPartition, offset: await target({ ...each, ...topicPartition }, client) });
    }
  }
  return moved;
}

function withoutTopics(groupId: string, exists: boolean): ClusterError {
  if (exists) return invalid(`Group "${groupId}" has no offsets yet. Specify the topics.`);
  return new ClusterError('GroupNotFound', `Group "${groupId}" does not exist. To create it, specify its topics.`);
}

function choosePartitions(topic: string, all: readonly number[], only: number | null): readonly number[] {
  if (only === null) return all;
  if (only < all.length) return [only];
  throw new ClusterError(
    'PartitionNotFound',
    `Topic "${topic}" has no partition ${only}; its partition count is ${all.length}.`,
  );
}

function readTarget(given: Readonly<Record<string, unknown>>): Target {
  if (TARGETS.filter((name) => given[name] !== undefined).length !== 1) {
    throw invalid("Specify exactly one of to, time and shiftBy, such as { to: 'earliest' }.");
  }
  const { to, time, shiftBy } = given;
  if (time !== undefined) return atTime(readTime(time, 'time'));
  if (shiftBy !== undefined) return shifted(integer(shiftBy, 'shiftBy', 0, [-LARGEST, LARGEST]));
  if (to === 'earliest') return ({ start }) => start;
  if (to === 'latest') return ({ end }) => end;
  if (typeof to !== 'number') throw invalid("to must be 'earliest', 'latest' or an offset.");
  return atOffset(integer(to, 'to', 0, [0, LARGEST]));
}

function atTime(time: number): Target {
  return async (found, client) => {
    const offset = await findOffset(client, found, time, READ_UNCOMMITTED);
    return offset === -1 ? found.end : offset;
  };
}

function shifted(distance: number): Target {
  return ({ previous, start, end }) => Math.min(end, Math.max(start, (previous ?? 0) + distance));
}

function atOffset(offset: number): Target {
  return ({ topic, partition, start, end }) => {
    if (offset >= start && offset <= end) return offset;
    throw invalid(
      `Offset ${offset} is out of range: partition ${partition} of topic "${topic}" has offsets ${start} to ${end}.`,
    );
  };
}
