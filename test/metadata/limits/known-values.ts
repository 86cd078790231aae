/**
 * Values from the present state, by their names in operations: a partition with its topic and leader, and a group with
 * one of its members, so that the names in an operation belong together.
 */
import { OFFSETS_RETENTION_MS } from '../../../src/metadata/limits.ts';
import type { MetadataDump } from '../../../src/metadata/dump.ts';
import type { MetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { eachTransaction } from '../../../src/metadata/transactions/transaction-image.ts';
import type { Random } from '../../../src/base/random/random.ts';
import { drawInteger } from '../../../src/base/random/random.ts';

export type KnownValues = ReadonlyMap<string, readonly unknown[]>;

const FIRST_IDS = [1, 2, 3, 4];

export function knownValues(machine: MetadataMachine, random: Random): KnownValues {
  const dump = machine.dump();
  const known = new Map<string, unknown[]>();
  const learn = (values: object): void => {
    for (const [name, value] of Object.entries(values)) {
      if (value !== undefined) known.getOrInsert(name, []).push(value);
    }
  };
  const version = dump.version;
  learn({ timestamp: dump.lastModified, assignment: 'auto', id: 4, name: `t-${version}`, groupId: `g-${version % 4}` });
  learn({ timestamp: dump.lastModified + OFFSETS_RETENTION_MS, assignment: 'none', name: 'range', memberId: '' });
  for (const id of Object.keys(dump.brokers)) learn({ id: Number(id) });
  for (const replicas of [[1], [3], FIRST_IDS.slice(0, 2)]) learn({ replicas });
  // A condition without a value holds if the record lacks the field.
  for (const field of ['addingReplicas', 'supervised']) learn({ field });
  learnPlace(dump, random, learn);
  learnGroup(dump, random, learn);
  const { transactionalId, producerId, producerEpoch } = oneOf([...eachTransaction(machine.image())], random) ?? {};
  learn({ transactionalId, producerId, producerEpoch });
  return known;
}

function learnPlace(
  { brokers, topics, partitions }: MetadataDump,
  random: Random,
  learn: (values: object) => void,
): void {
  const topic = oneOf(Object.values(topics), random);
  if (topic === undefined) return;
  const { name, numPartitions, replicationFactor } = topic;
  const created = Object.values(partitions).filter((each) => each.topic === name);
  const missing = Array.from({ length: numPartitions }, (_, number) => number).find(
    (number) => !created.some(({ partition }) => partition === number),
  );
  learn({ name, topic: name, replicationFactor, partition: missing });
  const place = oneOf(created, random);
  if (place === undefined) return;
  const { partition, leader, leaderEpoch, partitionEpoch, replicas, isr, offlineReplicas } = place;
  learn({ partition, leader, leaderEpoch, partitionEpoch, replicas, isr, offlineReplicas });
  learn({ name, leaderEpoch: leaderEpoch + 1, replicas: [...replicas].reverse(), isr: replicas });
  const broker = brokers[leader] ?? oneOf(Object.values(brokers), random);
  learn({ brokerId: broker?.id, brokerEpoch: broker?.brokerEpoch });
}

function learnGroup({ groups = {} }: MetadataDump, random: Random, learn: (values: object) => void): void {
  const group = oneOf(Object.values(groups), random);
  if (group === undefined) return;
  const { groupId, generation, protocol, protocolType, leader, members } = group;
  learn({ groupId, generation, protocolType, name: protocol, memberIds: members.map(({ memberId }) => memberId) });
  const waiting = members.find(({ ready }) => !ready) ?? oneOf(members, random);
  if (waiting === undefined) return;
  for (const memberId of [waiting.memberId, leader]) learn({ memberId });
  learn({ memberEpoch: waiting.consumer?.memberEpoch, instanceId: waiting.instanceId, pattern: '.*' });
}

function oneOf<Value>(values: readonly Value[], random: Random): Value | undefined {
  return values[drawInteger(random, 0, values.length)];
}
