/** Finds where messages cannot move: partitions without a leader, and consumers that have stopped fetching. Pure. */
import type { ConnectionRecord } from '../../../kafka/broker/clients/activity.ts';
import { partitionId, type PartitionInfo } from '../../../metadata/model.ts';
import type { ConsumedPartition, TestActivity } from './test-activity.ts';
import { listed, nameOf, timeOf } from './words.ts';

/** A consumer that polls has a fetch pending nearly all the time. */
const FETCH_GAP_MS = 250;

/** One line for each topic and set of replicas. */
export function offlineLines({ offline }: TestActivity): string[] {
  const alike = Map.groupBy(offline, (each) => JSON.stringify([each.topic, replicasText(each)]));
  return Array.from(alike.values(), (partitions) => {
    const first = partitions[0];
    return `no broker leads ${partitionsText(partitions)}: ${replicasText(first)}`;
  });
}

function replicasText({ replicas, isr }: PartitionInfo): string {
  if (replicas.length === 1) return `the only replica is on broker ${replicas.join()}`;
  const inSync = isr.length === 0 ? 'none' : isr.join(', ');
  return `the replicas are on brokers ${replicas.join(', ')} (in sync: ${inSync})`;
}

/** Considers only partitions that have a leader and messages of this test. */
export function stoppedFetchLines(seen: TestActivity): string[] {
  if (!seen.isComplete) return [];
  const relevant = new Set(seen.written.filter(({ messages }) => messages > 0).map(idOf));
  for (const partition of seen.offline) relevant.delete(idOf(partition));
  const fetches = seen.connections.flatMap(
    ({ clientId, lastFetch }) => lastFetch?.positions.map((position) => ({ clientId, ...position })) ?? [],
  );
  const byConsumer = Map.groupBy([...fetches, ...seen.connections.flatMap(endedFetchesOf)], keyOf);
  const assignments = seen.groups?.flatMap((group) => group.assignments) ?? [];
  const members = new Set(assignments.map(({ clientId }) => clientId));
  const connected = new Set(seen.clients.filter(({ leftAt }) => leftAt === null).map(({ clientId }) => clientId ?? ''));
  const consumed = [...assignments, ...fetches.filter(({ clientId }) => !members.has(clientId))];
  const stopped = consumed
    .filter((each) => relevant.has(idOf(each)) && connected.has(each.clientId))
    .map((each) => ({ ...each, at: Math.max(0, ...(byConsumer.get(keyOf(each)) ?? []).map(({ at }) => at)) }))
    .filter(({ at }) => at < seen.gatheredAt - FETCH_GAP_MS);
  const alike = Map.groupBy(stopped, ({ clientId, topic }) => JSON.stringify([clientId, topic]));
  return Array.from(alike.values(), (partitions) => {
    const lastAt = partitions.reduce((last, { at }) => Math.max(last, at), 0);
    const since = lastAt < seen.beganAt ? 'during this test' : `since ${timeOf(seen, lastAt)}`;
    const who = nameOf(partitions[0]);
    return `${who} has not fetched ${partitionsText(partitions)} ${since}, so it may be paused or busy`;
  });
}

/** A closed connection has no record of its last fetch. It may have fetched a delivered partition until it closed. */
function endedFetchesOf({ clientId, closedAt, partitions }: ConnectionRecord): (ConsumedPartition & { at: number })[] {
  if (closedAt === null) return [];
  return partitions
    .filter(({ delivered }) => delivered.length > 0)
    .map(({ topic, partition }) => ({ clientId, topic, partition, at: closedAt }));
}

/** The partitions all belong to one topic. */
function partitionsText(partitions: readonly Pick<PartitionInfo, 'topic' | 'partition'>[]): string {
  const numbers = [...new Set(partitions.map(({ partition }) => partition))].sort((one, other) => one - other);
  return `${numbers.length === 1 ? 'partition' : 'partitions'} ${listed(numbers.map(String))} of topic ${partitions[0]?.topic ?? ''}`;
}

function idOf({ topic, partition }: Pick<PartitionInfo, 'topic' | 'partition'>): string {
  return partitionId(topic, partition);
}

function keyOf(consumed: ConsumedPartition): string {
  return `${idOf(consumed)} ${consumed.clientId}`;
}
