/** Commits the offsets of consumer groups in the target, each at the message that the group would read next. */
import { KafkaError } from '../client/client.ts';
import { commitOffsets, findGroups, readOffsets, type CommittedOffset } from '../client/group-offsets.ts';
import { readStartOffsets, setStartOffsets } from '../client/share-groups.ts';
import type { Clusters } from './continuing.ts';
import { inParallel } from './in-parallel.ts';
import { PARTITIONS_AT_ONCE, type PlannedTopic } from './plan.ts';
import { checkpointKey, CHECKPOINT_GROUP } from './positions.ts';
import { hasCompaction } from './topics.ts';
import { translate, type Copied } from './translation.ts';

export interface GroupsReport {
  /** Groups whose offsets are in the target now. */
  readonly migrated: readonly string[];
  /** Groups that the target refuses, with the reason. */
  readonly refused: readonly { readonly group: string; readonly reason: string }[];
}

/** The codes with which Kafka refuses offsets from outside of a group that has members. */
const HAS_MEMBERS: ReadonlySet<string> = new Set([
  'UNKNOWN_MEMBER_ID',
  'ILLEGAL_GENERATION',
  'REBALANCE_IN_PROGRESS',
  'STALE_MEMBER_EPOCH',
  'FENCED_MEMBER_EPOCH',
  'NON_EMPTY_GROUP',
]);

/**
 * The calls that read and write a group's offsets. A share group is migrated by its start offsets, so it gets the
 * finished messages above them again.
 */
function callsFor(protocolType: string | undefined): { read: typeof readOffsets; write: typeof commitOffsets } {
  return protocolType === 'share'
    ? { read: readStartOffsets, write: setStartOffsets }
    : { read: readOffsets, write: commitOffsets };
}

export async function migrateGroups(clusters: Clusters, topics: readonly PlannedTopic[]): Promise<GroupsReport> {
  const { source } = clusters;
  const { brokers } = await source.describe();
  const types = await findGroups(
    source,
    brokers.map(({ nodeId }) => nodeId),
  );
  const copied = new Map<string, Copied>();
  for (const { settings, partitions } of topics) {
    const isCompacted = hasCompaction(settings);
    for (const { topicPartition, position } of partitions)
      copied.set(checkpointKey(topicPartition), { topicPartition, position, isCompacted });
  }
  const committed = new Map<string, CommittedOffset[]>();
  for (const name of [...types.keys()].filter((each) => each !== CHECKPOINT_GROUP)) {
    const offsets = (await callsFor(types.get(name)).read(source, name)).filter((each) =>
      copied.has(checkpointKey(each)),
    );
    if (offsets.length > 0) committed.set(name, offsets);
  }
  const find = await translateAll(clusters, copied, [...committed.values()].flat());
  const migrated: string[] = [];
  const refused: { group: string; reason: string }[] = [];
  for (const [group, offsets] of committed) {
    const translated = offsets.map((each) => ({ ...each, offset: find(each) }));
    const isUnknown = types.get(group) === 'share' && clusters.lacksShareGroups === true;
    const reason = isUnknown
      ? 'the target has no share groups'
      : await commit(clusters, group, translated, types.get(group));
    if (reason === null) migrated.push(group);
    else refused.push({ group, reason });
  }
  return { migrated, refused };
}

async function translateAll(
  clusters: Clusters,
  copied: ReadonlyMap<string, Copied>,
  offsets: readonly CommittedOffset[],
): Promise<(committed: CommittedOffset) => number> {
  const wanted = new Map<string, Set<number>>();
  for (const each of offsets) {
    if (each.offset < 0) continue;
    const key = checkpointKey(each);
    wanted.set(key, (wanted.get(key) ?? new Set()).add(each.offset));
  }
  const found = new Map<string, ReadonlyMap<number, number>>();
  await inParallel([...wanted], PARTITIONS_AT_ONCE, async ([key, own]) => {
    const place = copied.get(key);
    if (place !== undefined) found.set(key, await translate(clusters, place, [...own]));
  });
  // A negative offset names no message, and means the same in both clusters.
  return (each) => (each.offset < 0 ? each.offset : (found.get(checkpointKey(each))?.get(each.offset) ?? 0));
}

/**
 * Commits the offsets, but keeps any that are already higher in the target, since the group is consuming there. Returns
 * null on success.
 */
async function commit(
  { target }: Clusters,
  group: string,
  offsets: readonly CommittedOffset[],
  protocolType: string | undefined,
): Promise<string | null> {
  const { read, write } = callsFor(protocolType);
  try {
    const present = new Map((await read(target, group)).map((each) => [checkpointKey(each), each.offset]));
    const missing = offsets.filter((each) => {
      const there = present.get(checkpointKey(each)) ?? -Infinity;
      return there < 0 ? each.offset !== there : each.offset > there;
    });
    if (missing.length > 0) await write(target, group, missing);
    return null;
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    return HAS_MEMBERS.has(error.code)
      ? 'it has members in the target; stop them, and repeat the command'
      : error.message;
  }
}
