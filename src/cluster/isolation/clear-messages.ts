/** The last step of a clear: it deletes the messages, moves the groups to the ends, and notes what it leaves behind. */
import { partitionKey } from '../../broker/log/partition-state.js';
import { subscriptionOf } from '../../metadata/groups/readers.js';
import { partitionId, type ClusterMetadata } from '../../metadata/model.js';
import type { AdvanceOffsets } from '../../metadata/operations.js';
import { topicIdOf } from '../../metadata/topic-id.js';
import type { Consumers } from '../waits/consumers.js';
import { counts, firstOf, isOpen, listTransactions, lookAtConsumers, repeatUntil } from '../waits/idle.js';
import { readOffsets } from '../waits/looks.js';
import { describeUncommitted, findUncommitted, type GroupOffsets } from '../waits/uncommitted.js';
import { inParts, late, markTopics, type Clearing } from './clearing.js';

interface End {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/** `busy`: who was still busy after the wait. */
export async function deleteMessages(clearing: Clearing, busy: readonly string[]): Promise<void> {
  const { store, brokers } = clearing;
  const [metadata, groups, consumers, transactions] = await Promise.all([
    store.metadata(),
    store.groups.list(),
    lookAtConsumers(clearing),
    listTransactions(clearing),
  ]);
  // An offset that is read before the end can lie beyond it only if the log has lost messages.
  const offsets = await readOffsets(store.groups, groups);
  const ends = await readEnds(clearing, metadata);
  const keyed = ends.flatMap(({ topic, partition, offset }) => {
    const info = metadata.topics[topic];
    return info === undefined || offset === 0 ? [] : [[partitionKey(topicIdOf(info), partition), offset] as const];
  });
  await Promise.all(groups.map(({ groupId }) => moveToEnds(clearing, groupId, { consumers, offsets, ends })));
  await brokers.clear({
    ends: new Map(keyed),
    groups: new Set(groups.map(({ groupId }) => groupId)),
    producers: new Set(transactions.map(({ producerId }) => producerId)),
  });
  brokers.lastClear = {
    topics: markTopics(metadata),
    openTransactions: new Map(
      transactions.filter(isOpen).map(({ transactionalId, number }) => [transactionalId, number]),
    ),
    possibleWork: notePossibleWork(clearing, busy, { consumers, offsets }),
  };
}

/** Resolves once the messages that the leaders have now are committed, since no others may be deleted. */
async function readEnds(clearing: Clearing, metadata: ClusterMetadata): Promise<End[]> {
  const { brokers, registry, deadline } = clearing;
  const renewed = await registry.topics();
  let open = Object.values(metadata.partitions)
    .filter(({ topic, leader }) => brokers.ids.includes(leader) && !renewed.includes(topic) && counts(clearing, topic))
    .map(({ topic, partition }) => ({ topic, partition, offset: Infinity }));
  const ends: End[] = [];
  await repeatUntil(clearing, deadline, async () => {
    const ranges = await brokers.ranges(open);
    const existing = ranges.includes(null) ? (await clearing.store.metadata()).topics : metadata.topics;
    open = open.flatMap((known, index) => {
      const range = ranges[index] ?? null;
      if (range === null) return Object.hasOwn(existing, known.topic) ? known : [];
      const end = { ...known, offset: Math.min(known.offset, range.written) };
      if (range.committed < end.offset) return end;
      ends.push(end);
      return [];
    });
    return open.length === 0;
  });
  const [first] = open;
  if (first === undefined) return ends;
  throw late(
    deadline,
    `the leader of partition ${first.partition} of topic ${first.topic} does not commit its messages`,
  );
}

interface Groups {
  readonly consumers: Consumers;
  readonly offsets: GroupOffsets;
}

/**
 * A consumer without a committed offset would begin at the end after a rebalance, and miss messages of the next test.
 */
async function moveToEnds(
  { store }: Clearing,
  groupId: string,
  { consumers, offsets, ends }: Groups & { readonly ends: readonly End[] },
): Promise<void> {
  const group = consumers.facts.groups.find((each) => each.groupId === groupId);
  const committed = offsets.get(groupId);
  const topics = new Set([
    ...(group ? subscriptionOf(group) : []),
    ...Array.from(committed?.values() ?? [], ({ topic }) => topic),
  ]);
  const moved = ends
    .filter(({ topic }) => topics.has(topic))
    .map((end) => {
      const former = committed?.get(partitionId(end.topic, end.partition))?.offset ?? -1;
      return former < 0 ? end : { ...end, former };
    });
  for (const part of inParts(moved))
    await store.propose({ type: 'advance_offsets', data: { groupId, offsets: part } satisfies AdvanceOffsets });
}

function notePossibleWork(
  clearing: Clearing,
  busy: readonly string[],
  { consumers, offsets }: Groups,
): readonly string[] {
  const { habits, lastClear } = clearing.brokers;
  const uncommitted = findUncommitted(consumers, offsets).filter(({ topic }) => counts(clearing, topic));
  for (const groupId of new Set(uncommitted.map(({ group }) => group.groupId))) habits.missed(groupId);
  const found = busy.length > 0 ? busy : firstOf(uncommitted.map(describeUncommitted));
  // A launcher may clear twice between two tests.
  const isRepeated = !consumers.facts.activity.written.some(([topic]) => counts(clearing, topic));
  return found.length === 0 && isRepeated ? lastClear.possibleWork : found;
}
