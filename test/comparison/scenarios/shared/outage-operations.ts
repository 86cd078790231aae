/** Steps that place topics and coordinators on the broker that will stop, stop it, and restart it. */
import * as fc from 'fast-check';
import { NO_UUID } from '../../../../src/kafka/protocol/fields.ts';
import { fetch, listOffsets } from '../../../../src/kafka/protocol/schemas/records.ts';
import { findCoordinator } from '../../../../src/kafka/protocol/schemas/groups.ts';
import { BROKER_IDS, type Clients } from '../../clients.ts';
import { STOPPED_ID } from '../../outages.ts';
import { operation } from '../../scenario.ts';
import type { Place } from './logs.ts';
import { createTopic, finishReassignments, ownPartitions, type OwnPartition } from './topics.ts';

interface Layout {
  readonly assignment: readonly (readonly number[])[];
  readonly minInsyncReplicas: number;
}

/** The `min.insync.replicas` of each topic. */
export type Minimums = Map<string, number>;

/** Asks for a replica's log end offset, even at a follower. */
const DEBUGGING_REPLICA_ID = -2;

/** With one replica, a partition goes offline. With more, it may change its leader and fall below its minimum. */
export function layoutOf(partitions: number): fc.Arbitrary<Layout> {
  return fc.constantFrom(1, 1, 2, 2, 3).chain((size) => {
    const any = fc.shuffledSubarray([...BROKER_IDS], { minLength: size, maxLength: size });
    const ledByStopped = fc.constant([STOPPED_ID, 1, 2].slice(0, size));
    return fc.record({
      assignment: fc.array(fc.oneof(any, any, ledByStopped), { minLength: partitions, maxLength: partitions }),
      minInsyncReplicas: fc.constantFrom(1, 2, size, size),
    });
  });
}

/** Returns the topic's id. */
export async function createLaidOut(
  clients: Clients,
  name: string,
  { assignment, minInsyncReplicas }: Layout,
  minimums: Minimums,
): Promise<string> {
  minimums.set(name, minInsyncReplicas);
  const settings = { 'min.insync.replicas': String(minInsyncReplicas), 'retention.ms': '-1' };
  return createTopic(clients, name, assignment, settings);
}

export function isWritable({ topic, leaderId, isrNodes, replicaNodes }: OwnPartition, minimums: Minimums): boolean {
  return leaderId > 0 && isrNodes.length >= Math.min(minimums.get(topic) ?? 1, replicaNodes.length);
}

/** Waits until the in-sync replicas have the same log, and know that it is committed if it can be. */
export async function awaitReplicas(clients: Clients, minimums: Minimums, only?: Place): Promise<void> {
  for (const partition of await ownPartitions(clients)) {
    const isWanted = only === undefined || (only[0] === partition.topic && only[1] === partition.partitionIndex);
    if (!isWanted || partition.leaderId < 0) continue;
    for (const broker of partition.isrNodes) {
      await clients.until(async () => {
        const end = await logEndAt(clients, partition, partition.leaderId);
        if (!isWritable(partition, minimums)) return (await logEndAt(clients, partition, broker)) === end;
        return end >= 0 && (await highWatermarkAt(clients, partition, broker, end)) === end;
      });
    }
  }
}

async function logEndAt(clients: Clients, { topic, partitionIndex }: OwnPartition, broker: number): Promise<number> {
  const topics = [{ name: topic, partitions: [{ partitionIndex, timestamp: -1 }] }];
  const response = await clients.look(listOffsets, 7, { replicaId: DEBUGGING_REPLICA_ID, topics }, { broker });
  return response.topics[0]?.partitions[0]?.offset ?? -1;
}

async function highWatermarkAt(
  clients: Clients,
  { topic, partitionIndex: partition }: OwnPartition,
  broker: number,
  fetchOffset: number,
): Promise<number | undefined> {
  const topics = [{ topic, topicId: NO_UUID, partitions: [{ partition, fetchOffset, partitionMaxBytes: 0 }] }];
  const request = { maxWaitMs: 0, minBytes: 0, topics, forgottenTopicsData: [] };
  return (await clients.look(fetch, 12, request, { broker })).responses[0]?.partitions[0]?.highWatermark;
}

/**
 * The first step: decides whether the broker that stops coordinates one of these keys. Kafka's hash ties the
 * coordinators of similar names together, so only one can be chosen.
 */
export function placeCoordinator(...keys: readonly ('@g' | '@x')[]) {
  const given = fc.tuple(fc.constantFrom(...keys), fc.constantFrom(true, true, true, false));
  return operation(0, given, (clients, [key, isStopped]) => {
    const request = { key, keyType: key === '@g' ? 0 : 1, coordinatorKeys: [] };
    return clients.until(async () => {
      clients.names.redraw();
      return ((await clients.look(findCoordinator, 3, request)).nodeId === STOPPED_ID) === isStopped;
    });
  });
}

export async function stopBroker(clients: Clients, minimums: Minimums): Promise<void> {
  await awaitReplicas(clients, minimums);
  await clients.setDegraded(true);
  await awaitReplicas(clients, minimums);
}

/** Waits until the broker is in sync again. */
export async function restartBroker(clients: Clients): Promise<void> {
  await clients.setDegraded(false);
  await clients.until(async () =>
    (await ownPartitions(clients)).every(({ isrNodes, replicaNodes }) => isrNodes.length === replicaNodes.length),
  );
  await finishReassignments(clients);
}
