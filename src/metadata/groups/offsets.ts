/**
 * The committed offsets of one group as an immutable, sharded map. A commit copies only the few small maps that contain
 * its partitions. Neighbouring partitions of a topic share a shard. The number of shards, the size of a neighbourhood
 * and the hash are constants of the format.
 */
import type { Buckets } from '../buckets.js';
import { emptyBuckets, hashOf, withChanges } from '../buckets.js';
import { compareCodeUnits } from '../code-units.js';
import { partitionId } from '../model.js';

const SHARDS = 512;
const NEIGHBOURS = 32;

export interface CommittedOffset {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly metadata: string;
  /**
   * The leader epoch of the preceding message, if the consumer sent it. It shows whether the log was truncated since.
   */
  readonly leaderEpoch?: number;
  /** Unix ms. */
  readonly committedAt: number;
}

/** Keyed by `partitionId`. Empty shards share one map, since most groups have few offsets. */
export type OffsetTable = Buckets<string, CommittedOffset>;

export const NO_OFFSETS: OffsetTable = emptyBuckets(SHARDS);

/** The later of two offsets for one partition counts. Returns the same table if nothing changes. */
export function withOffsets(table: OffsetTable, committed: readonly CommittedOffset[]): OffsetTable {
  const changes = new Map<string, CommittedOffset>();
  for (const each of committed) changes.set(partitionId(each.topic, each.partition), Object.freeze(each));
  for (const [id, each] of changes) if (isSame(each, table[shardOf(id)]?.get(id))) changes.delete(id);
  return changes.size === 0 ? table : withChanges(table, changes, shardOf);
}

function isSame(one: CommittedOffset, other: CommittedOffset | undefined): boolean {
  return (
    one.offset === other?.offset &&
    one.metadata === other.metadata &&
    one.leaderEpoch === other.leaderEpoch &&
    one.committedAt === other.committedAt
  );
}

export function findOffset(
  table: OffsetTable,
  { topic, partition }: Pick<CommittedOffset, 'topic' | 'partition'>,
): CommittedOffset | undefined {
  const id = partitionId(topic, partition);
  return table[shardOf(id)]?.get(id);
}

export function withoutOffsets(
  table: OffsetTable,
  removed: readonly Pick<CommittedOffset, 'topic' | 'partition'>[],
): OffsetTable {
  const changes = removed.map(({ topic, partition }) => [partitionId(topic, partition), null] as const);
  return withChanges(table, new Map(changes), shardOf);
}

/** Sorted by topic and partition. */
export function listOffsets(table: OffsetTable): CommittedOffset[] {
  return differingOffsets(table, NO_OFFSETS);
}

/** The offsets that the other table lacks or has with another value, sorted by topic and partition. */
export function differingOffsets(table: OffsetTable, other: OffsetTable): CommittedOffset[] {
  const offsets: CommittedOffset[] = [];
  table.forEach((shard, number) => {
    const counterpart = other[number];
    if (shard === counterpart) return;
    for (const [id, committed] of shard) if (counterpart?.get(id) !== committed) offsets.push(committed);
  });
  return offsets.sort((a, b) => compareCodeUnits(a.topic, b.topic) || a.partition - b.partition);
}

/** The same offsets as a table of one shard at most, which only `differingOffsets` can read. */
export function differingPart(table: OffsetTable, other: OffsetTable): OffsetTable {
  if (table === other) return [];
  return [new Map(differingOffsets(table, other).map((each) => [partitionId(each.topic, each.partition), each]))];
}

/**
 * The returned function finds the offsets of a topic in a table. It searches only their shards, whose hashes all tables
 * share.
 */
export function createTopicFinder(topic: string, partitions: number): (table: OffsetTable) => CommittedOffset[] {
  const ids = Array.from({ length: partitions }, (_, partition) => partitionId(topic, partition));
  const shards = ids.filter((_, partition) => partition % NEIGHBOURS === 0).map(shardOf);
  return (table) => {
    const offsets: CommittedOffset[] = [];
    for (let at = 0; at < shards.length; at += 1) {
      const shard = table[shards[at] as number];
      if (shard === undefined || shard.size === 0) continue;
      for (const id of ids.slice(at * NEIGHBOURS, (at + 1) * NEIGHBOURS)) {
        const committed = shard.get(id);
        if (committed !== undefined) offsets.push(committed);
      }
    }
    return offsets;
  };
}

/** `id`: a `partitionId`. */
function shardOf(id: string): number {
  const colon = id.lastIndexOf(':');
  const neighbourhood = Math.floor(Number(id.slice(colon + 1)) / NEIGHBOURS);
  return hashOf(`${id.slice(0, colon)}:${neighbourhood}`) % SHARDS;
}
