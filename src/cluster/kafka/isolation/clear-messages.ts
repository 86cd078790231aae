/**
 * The last step of a clear: deletes the messages, moves the groups to the end offsets, and records the resulting state.
 */
import type { LogRange } from '../../../kafka/broker/control/broker-snapshot.ts';
import type { PartitionKey } from '../../../kafka/broker/log/partition-state.ts';
import { partitionId } from '../../../metadata/model.ts';
import type { AdvanceOffsets } from '../../../metadata/operations.ts';
import { isOpen } from '../waits/idle.ts';
import type { KnownGroup, KnownMetadata, KnownPartition } from '../waits/known-metadata.ts';
import { isClearable, repeatUntil, type ClusterSnapshot } from '../waits/cluster-snapshot.ts';
import { findUncommitted } from '../waits/uncommitted.ts';
import { inParts, late, type Clearing } from './clearing.ts';
import type { Restored } from './clear-metadata.ts';

/** The end offsets of the partitions that a clear empties. Partitions that end at 0 are left out. */
type Ends = ReadonlyMap<PartitionKey, number>;
type IsCleared = (partition: KnownPartition) => boolean;

export async function deleteMessages(clearing: Clearing, restored: Restored): Promise<void> {
  const { brokers, state, baseline, clock } = clearing;
  const snapshot = await clearing.snapshots.get();
  const { known } = snapshot;
  const renewed = await clearing.registry.topics();
  const running = brokers.ids;
  const isCleared: IsCleared = ({ topic, leader }) =>
    running.includes(leader) && !renewed.includes(topic) && isClearable(clearing, topic);
  const ends = await readEnds(clearing, snapshot, isCleared);
  await Promise.all(
    findMoving(clearing, snapshot).map((group) => moveToEnds(clearing, known, group, { ends, isCleared })),
  );
  await brokers.clear({
    ends,
    groups: new Set(known.groups.keys()),
    producers: new Set(known.transactions.map(({ producerId }) => producerId)),
  });
  noteMissedCommits(clearing, snapshot);
  state.noteEmptied(brokers.clientUses(), {
    known,
    ...restored,
    baseline,
    endedAt: clock.unixMs(),
    openTransactions: new Map(
      known.transactions.filter(isOpen).map(({ transactionalId, number }) => [transactionalId, number]),
    ),
  });
}

/** Resolves once the leaders' current messages are committed, since uncommitted messages must not be deleted. */
async function readEnds(clearing: Clearing, first: ClusterSnapshot, isCleared: IsCleared): Promise<Ends> {
  const { brokers, state, deadline } = clearing;
  const { touchedTopics, known } = first;
  const touched = [...(touchedTopics ?? known.topics.keys())].flatMap(
    (name) => known.topics.get(name)?.partitions ?? [],
  );
  const ends = new Map(touchedTopics === null ? [] : brokers.cleared.offsets.ends);
  for (const each of touched) {
    // The brokers compare each log with this offset, so a partition that this clear skips keeps its previous one.
    const kept = isCleared(each) ? undefined : brokers.cleared.offsets.ends.get(each.key);
    if (kept === undefined) ends.delete(each.key);
    else ends.set(each.key, kept);
  }
  const isCommitted = ({ key }: KnownPartition, range: LogRange | null): boolean => {
    if (range === null) return false;
    const end = Math.min(ends.get(key) ?? Infinity, range.written);
    if (end > 0) ends.set(key, end);
    return range.committed >= end;
  };
  let open = touched.filter((each) => isCleared(each) && !isCommitted(each, first.rangeOf(each)));
  if (open.length === 0) return ends;
  await repeatUntil(clearing, deadline, async () => {
    const ranges = await brokers.ranges(open);
    const { topics } = ranges.includes(null) ? await state.readMetadata() : first.known;
    open = open.filter((each, index) => topics.has(each.topic) && !isCommitted(each, ranges[index] ?? null));
    return open.length === 0;
  });
  const [stuck] = open;
  if (stuck === undefined) return ends;
  throw late(
    deadline,
    `the leader of partition ${stuck.partition} of topic "${stuck.topic}" is not committing its messages`,
  );
}

/** The groups whose offsets must move. The others are still at the end offsets to which the last clear moved them. */
function findMoving({ state }: Clearing, { known, touchedTopics }: ClusterSnapshot): KnownGroup[] {
  const groups = [...known.groups.values()];
  if (touchedTopics === null || known.transactions.some(({ offsets }) => offsets.length > 0)) return groups;
  const touched = [...touchedTopics];
  const last = state.lastClear.known.groups;
  return groups.filter(
    (each) => each !== last.get(each.group.groupId) || touched.some((name) => each.topics.has(name)),
  );
}

/**
 * Commits the end offsets for these groups. Otherwise a consumer without a committed offset would begin at the end
 * after a rebalance, and miss messages of the next test.
 */
async function moveToEnds(
  clearing: Clearing,
  known: KnownMetadata,
  moving: KnownGroup,
  { ends, isCleared }: { readonly ends: Ends; readonly isCleared: IsCleared },
): Promise<void> {
  const { groupId } = moving.group;
  const partitions = [...moving.topics].flatMap((name) => known.topics.get(name)?.partitions ?? []).filter(isCleared);
  const moved = partitions.map(({ topic, partition, key }): AdvanceOffsets['offsets'][number] => {
    const former = moving.offsets.get(partitionId(topic, partition))?.offset ?? -1;
    return { topic, partition, offset: ends.get(key) ?? 0, ...(former >= 0 && { former }) };
  });
  if (moved.every(({ offset, former }) => offset === former) && !hasMoreThanOffsets(clearing, known, moving)) return;
  for (const part of inParts(moved))
    await clearing.store.propose({
      type: 'advance_offsets',
      data: { groupId, offsets: part } satisfies AdvanceOffsets,
    });
}

/**
 * Whether moving offsets is not enough: a share group stores delivery state beyond its offsets, and a transaction may
 * hold pending offsets.
 */
function hasMoreThanOffsets({ state }: Clearing, { transactions }: KnownMetadata, moving: KnownGroup): boolean {
  const { groupId, type } = moving.group;
  if (type === 'share') return moving !== state.lastClear.known.groups.get(groupId);
  return transactions.some(({ offsets }) => offsets.some((pending) => pending.groupId === groupId));
}

function noteMissedCommits(clearing: Clearing, { consumers, known }: ClusterSnapshot): void {
  for (const { topic, group } of findUncommitted(consumers, known))
    if (isClearable(clearing, topic)) clearing.state.commitModes.missed(group.groupId);
}
