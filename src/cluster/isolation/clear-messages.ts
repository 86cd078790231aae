/** The last step of a clear: it deletes the messages, moves the groups to the ends, and notes what it leaves behind. */
import type { LogRange } from '../../broker/control/survey.js';
import type { PartitionKey } from '../../broker/log/partition-state.js';
import { partitionId } from '../../metadata/model.js';
import type { AdvanceOffsets } from '../../metadata/operations.js';
import { firstOf, isOpen } from '../waits/idle.js';
import type { KnownGroup, KnownMetadata, KnownPartition } from '../waits/known-metadata.js';
import { counts, lookAt, repeatUntil, type Look } from '../waits/looks.js';
import { topicsOf } from '../waits/readers.js';
import { describeUncommitted, findUncommitted } from '../waits/uncommitted.js';
import { inParts, late, type Clearing } from './clearing.js';

type Ends = ReadonlyMap<PartitionKey, number>;

/** `busy`: who was still busy after the wait. `restoredAt`: see `LastClear`. */
export async function deleteMessages(clearing: Clearing, busy: readonly string[], restoredAt: number): Promise<void> {
  const { brokers, baseline, clock } = clearing;
  // An offset that is read before the end can lie beyond it only if the log has lost messages.
  const look = await lookAt(clearing);
  const { known } = look;
  const ends = await readEnds(clearing, look);
  await Promise.all(Array.from(known.groups.values(), (group) => moveToEnds(clearing, known, group, ends)));
  await brokers.clear({
    ends: new Map([...ends].filter(([, end]) => end > 0)),
    groups: new Set(known.groups.keys()),
    producers: new Set(known.transactions.map(({ producerId }) => producerId)),
  });
  brokers.lastClear = {
    known,
    restoredAt,
    baseline,
    endedAt: clock.unixMs(),
    openTransactions: new Map(
      known.transactions.filter(isOpen).map(({ transactionalId, number }) => [transactionalId, number]),
    ),
    possibleWork: notePossibleWork(clearing, busy, look),
  };
}

/** Resolves once the messages that the leaders have now are committed, since no others may be deleted. */
async function readEnds(clearing: Clearing, first: Look): Promise<Ends> {
  const { brokers, registry, deadline } = clearing;
  const renewed = await registry.topics();
  const running = brokers.ids;
  const ends = new Map<PartitionKey, number>();
  const isCommitted = ({ key }: KnownPartition, range: LogRange | null): boolean => {
    if (range === null) return false;
    const end = Math.min(ends.get(key) ?? Infinity, range.written);
    ends.set(key, end);
    return range.committed >= end;
  };
  let open: KnownPartition[] = [];
  for (const [name, { partitions }] of first.known.topics)
    for (const each of renewed.includes(name) || !counts(clearing, name) ? [] : partitions)
      if (running.includes(each.leader) && !isCommitted(each, first.rangeOf(each))) open.push(each);
  if (open.length === 0) return ends;
  await repeatUntil(clearing, deadline, async () => {
    const ranges = await brokers.ranges(open);
    const { topics } = ranges.includes(null) ? await brokers.readMetadata() : first.known;
    open = open.filter((each, index) => topics.has(each.topic) && !isCommitted(each, ranges[index] ?? null));
    return open.length === 0;
  });
  const [stuck] = open;
  if (stuck === undefined) return ends;
  throw late(
    deadline,
    `the leader of partition ${stuck.partition} of topic ${stuck.topic} does not commit its messages`,
  );
}

/**
 * A consumer without a committed offset would begin at the end after a rebalance, and miss messages of the next test.
 */
async function moveToEnds(clearing: Clearing, known: KnownMetadata, moving: KnownGroup, ends: Ends): Promise<void> {
  const { group, offsets: committed } = moving;
  const { groupId } = group;
  const topics = new Set([
    ...(group.state === 'Empty' ? [] : topicsOf(group)),
    ...Array.from(committed.values(), ({ topic }) => topic),
  ]);
  const moved = [...topics]
    .flatMap((name) => known.topics.get(name)?.partitions ?? [])
    .flatMap(({ topic, partition, key }): AdvanceOffsets['offsets'] => {
      const offset = ends.get(key);
      const former = committed.get(partitionId(topic, partition))?.offset ?? -1;
      return offset === undefined ? [] : [{ topic, partition, offset, ...(former >= 0 && { former }) }];
    });
  if (moved.every(({ offset, former }) => offset === former) && !hasMoreThanOffsets(clearing, known, moving)) return;
  for (const part of inParts(moved))
    await clearing.store.propose({
      type: 'advance_offsets',
      data: { groupId, offsets: part } satisfies AdvanceOffsets,
    });
}

/** A share group stores what it has had after its offsets, and a transaction may hold further ones. */
function hasMoreThanOffsets({ brokers }: Clearing, { transactions }: KnownMetadata, moving: KnownGroup): boolean {
  const { groupId, type } = moving.group;
  if (type === 'share') return moving !== brokers.lastClear.known.groups.get(groupId);
  return transactions.some(({ offsets }) => offsets.some((pending) => pending.groupId === groupId));
}

function notePossibleWork(clearing: Clearing, busy: readonly string[], { consumers, known }: Look): readonly string[] {
  const { habits, lastClear } = clearing.brokers;
  const uncommitted = findUncommitted(consumers, known).filter(({ topic }) => counts(clearing, topic));
  for (const groupId of new Set(uncommitted.map(({ group }) => group.groupId))) habits.missed(groupId);
  const found = busy.length > 0 ? busy : firstOf(uncommitted.map(describeUncommitted));
  // A launcher may clear twice between two tests.
  const isRepeated = !consumers.facts.activity.written.some(([topic]) => counts(clearing, topic));
  return found.length === 0 && isRepeated ? lastClear.possibleWork : found;
}
