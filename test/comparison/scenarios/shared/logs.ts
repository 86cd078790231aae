/** Steps that write, look up and delete messages, for the scenarios about logs. */
import * as fc from 'fast-check';
import { NO_UUID } from '../../../../src/kafka/protocol/fields.ts';
import { endOfBatches } from '../../../../src/kafka/protocol/record-batch.ts';
import { describeLogDirs, metadata } from '../../../../src/kafka/protocol/schemas/cluster.ts';
import {
  deleteRecords,
  fetch,
  listOffsets,
  offsetForLeaderEpoch,
} from '../../../../src/kafka/protocol/schemas/records.ts';
import { BROKER_IDS, type Clients } from '../../clients.ts';
import { mostly, operation, versionOf } from '../../scenario.ts';
import { PAST } from './batches.ts';
import { moveLeader, TIMEOUT_MS, UNKNOWN_ID } from './topics.ts';

export interface Logs {
  readonly ids: Map<string, string>;
  /** Kafka keeps the segments of deleted messages until its next check, which is a listed departure. */
  hasDeleted?: true;
  /** Then no step deletes the newest segment, since the next one would begin at another message. */
  hasSmallSegments?: boolean;
}

export type Place = readonly [topic: string, partition: number];

/** Broker 1 leads most partitions at first, so that one request can name several. */
export const ASSIGNMENTS = {
  '@a': [
    [1, 2],
    [1, 3],
    [2, 1],
  ],
  '@b': [[1]],
};
export const PLACES: readonly Place[] = [
  ['@a', 0],
  ['@a', 1],
  ['@b', 0],
  ['@a', 2],
];
const existing = fc.constantFrom(...PLACES, ...PLACES.slice(0, 3), ...PLACES.slice(0, 1));
export const place = mostly<Place, Place>(existing, ['@a', 3], ['@a', -1], ['@none', 0], ['', 0]);
/** Null: the leader of the first partition. */
export const broker = mostly<null, number>(fc.constant(null), ...BROKER_IDS);
/** Relative to the partition's leader epoch. Null: the request has none. */
export const knownEpoch = mostly(fc.constantFrom(null, 0), -1, 1);
/** Counted from the start of the log or from its end. */
export const position = mostly(
  fc.tuple(fc.constantFrom('start', 'end'), fc.constantFrom(0, 0, 1, 2, 4)),
  ['start', -1] as const,
  ['end', -1] as const,
);

export function listOf<Item>(item: fc.Arbitrary<Item>): fc.Arbitrary<Item[]> {
  return fc.oneof(fc.tuple(item), fc.array(item, { minLength: 1, maxLength: 4 }), fc.array(item, { maxLength: 2 }));
}

export function idOf({ ids }: Logs, topic: string): string {
  return ids.get(topic) ?? UNKNOWN_ID;
}

export interface Bounds {
  readonly leader: number;
  readonly epoch: number;
  readonly start: number;
  readonly end: number;
  readonly isr: readonly number[];
}

/** Waits until the leader knows how far its log is committed. */
export async function boundsOf(clients: Clients, [name, partitionIndex]: Place): Promise<Bounds> {
  const { topics } = await clients.look(metadata, 12, {
    topics: [{ name, topicId: NO_UUID }],
    allowAutoTopicCreation: false,
  });
  const known = topics[0]?.partitions.find((each) => each.partitionIndex === partitionIndex);
  if (known === undefined || known.leaderId < 0)
    return { leader: 1, epoch: known?.leaderEpoch ?? 0, start: 0, end: 0, isr: [] };
  const offsetAt = async (timestamp: number): Promise<number> => {
    const request = { replicaId: -1, topics: [{ name, partitions: [{ partitionIndex, timestamp }] }] };
    return (
      (await clients.look(listOffsets, 7, request, { broker: known.leaderId })).topics[0]?.partitions[0]?.offset ?? -1
    );
  };
  let end = -1;
  await clients.until(async () => (end = await offsetAt(-1)) >= 0);
  return { leader: known.leaderId, epoch: known.leaderEpoch, start: await offsetAt(-2), end, isr: known.isrNodes };
}

export function offsetIn({ start, end }: Bounds, [side, distance]: readonly [string, number]): number {
  return side === 'start' ? start + distance : end - distance;
}

export function epochIn({ epoch }: Bounds, known: number | null): number {
  return known === null ? -1 : epoch + known;
}

/** Adds the bounds to each entry, and chooses the broker. */
export async function locate<Entry extends { readonly place: Place }>(
  clients: Clients,
  { entries, broker }: { readonly entries: readonly Entry[]; readonly broker: number | null },
): Promise<{ readonly broker: number; readonly located: (Entry & { readonly bounds: Bounds })[] }> {
  const located = [];
  for (const entry of entries) located.push({ ...entry, bounds: await boundsOf(clients, entry.place) });
  const chosen = clients.runningIds.find((id) => id === broker);
  return { broker: chosen ?? located[0]?.bounds.leader ?? 1, located };
}

/** Neighbours of the same topic share an entry. */
export function byTopic<Entry extends { readonly place: Place }, Partition>(
  entries: readonly Entry[],
  partitionOf: (entry: Entry, partition: number) => Partition,
): { name: string; partitions: Partition[] }[] {
  const topics: { name: string; partitions: Partition[] }[] = [];
  for (const entry of entries) {
    const [name, partition] = entry.place;
    if (topics.at(-1)?.name !== name) topics.push({ name, partitions: [] });
    topics.at(-1)?.partitions.push(partitionOf(entry, partition));
  }
  return topics;
}

const LARGEST_TIMESTAMP = -3;
const time = fc.oneof(
  fc.constantFrom(-1, -2, -3, -4, -5, -6, -7, 0, 2 ** 52),
  fc.nat(60).map((ms) => PAST + ms),
);

export const list = operation(
  6,
  fc.record({
    version: versionOf(listOffsets, 1),
    broker,
    replicaId: mostly(fc.constant(-1), -2, 0),
    isolationLevel: fc.nat(1),
    entries: listOf(fc.record({ place, timestamp: time, knownEpoch })),
  }),
  async (clients, { version, replicaId, isolationLevel, ...given }, { hasDeleted }: Logs) => {
    const entries = given.entries.filter(({ timestamp }) => !(hasDeleted && timestamp === LARGEST_TIMESTAMP));
    const { broker, located } = await locate(clients, { ...given, entries });
    const topics = byTopic(located, ({ timestamp, knownEpoch, bounds }, partitionIndex) => ({
      partitionIndex,
      timestamp,
      currentLeaderEpoch: epochIn(bounds, knownEpoch),
    }));
    await clients.ask(listOffsets, version, { replicaId, isolationLevel, topics }, { broker });
  },
);

export const remove = operation(
  3,
  fc.record({
    version: versionOf(deleteRecords),
    broker,
    entries: listOf(fc.record({ place, position: mostly(position, -1, -2) })),
  }),
  async (clients, { version, ...given }, logs: Logs) => {
    logs.hasDeleted = true;
    const { broker, located } = await locate(clients, given);
    const wanted = located.map(({ position, ...entry }) => ({
      ...entry,
      offset: typeof position === 'number' ? position : offsetIn(entry.bounds, position),
    }));
    const topics = byTopic(
      wanted.filter(({ offset, bounds }) => logs.hasSmallSegments !== true || (offset !== -1 && offset !== bounds.end)),
      ({ offset }, partitionIndex) => ({ partitionIndex, offset }),
    );
    await clients.ask(deleteRecords, version, { topics, timeoutMs: TIMEOUT_MS }, { broker });
  },
);

export const endOfEpoch = operation(
  4,
  fc.record({
    version: versionOf(offsetForLeaderEpoch),
    broker,
    replicaId: fc.constantFrom(-1, -2),
    entries: listOf(fc.record({ place, knownEpoch, back: fc.integer({ min: -1, max: 3 }) })),
  }),
  async (clients, { version, replicaId, ...given }) => {
    const { broker, located } = await locate(clients, given);
    const topics = byTopic(located, ({ knownEpoch, back, bounds }, partition) => ({
      partition,
      currentLeaderEpoch: epochIn(bounds, knownEpoch),
      leaderEpoch: bounds.epoch - back,
    }));
    await clients.ask(
      offsetForLeaderEpoch,
      version,
      { replicaId, topics: topics.map(({ name, partitions }) => ({ topic: name, partitions })) },
      { broker },
    );
  },
);

export const logDirs = operation(
  2,
  fc.record({
    version: versionOf(describeLogDirs),
    broker: fc.constantFrom(...BROKER_IDS),
    entries: mostly(listOf(fc.record({ place })), null),
  }),
  async (clients, { version, broker, entries }, { hasDeleted }: Logs) => {
    if (hasDeleted) return;
    const topics =
      entries &&
      byTopic(entries, (_, partition) => partition).map(({ name, partitions }) => ({ topic: name, partitions }));
    const normalise = (response: {
      readonly results: readonly { readonly topics: readonly { readonly name: string }[] }[];
    }): unknown => ({
      ...response,
      results: response.results.map((folder) => ({
        ...folder,
        topics: folder.topics.filter(({ name }) => name.startsWith('@')),
      })),
    });
    await clients.ask(describeLogDirs, version, { topics }, { broker, normalise });
  },
);

export const move = operation(3, existing, async (clients, moved) => {
  await moveLeader(clients, ...moved);
  await boundsOf(clients, moved);
});

/** A response ends with its segment, so this also shows where segments begin. */
export async function readAll(clients: Clients, [topic, partition]: Place): Promise<void> {
  const { leader, start, end } = await boundsOf(clients, [topic, partition]);
  for (let fetchOffset = start; fetchOffset < end;) {
    const topics = [{ topic, topicId: NO_UUID, partitions: [{ partition, fetchOffset, partitionMaxBytes: 2 ** 24 }] }];
    const response = await clients.ask(
      fetch,
      12,
      { maxWaitMs: 0, minBytes: 0, topics, forgottenTopicsData: [] },
      { broker: leader },
    );
    const next = endOfBatches(response?.responses[0]?.partitions[0]?.records ?? new Uint8Array(0), fetchOffset);
    fetchOffset = next > fetchOffset ? next : end;
  }
}

export const readEverything = operation(0, fc.constant(null), async (clients) => {
  for (const each of PLACES) await readAll(clients, each);
});
