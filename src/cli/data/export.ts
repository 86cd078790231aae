/** `conclave export`: prints the content of a data folder or of a running cluster in the format of another tool. */

import { writeKafkaTopics, writeKcatMetadata, writeReassignment } from '../../index.ts';
import type { ClusterMetadata } from '../../index.ts';
import { usageError } from '../errors.ts';
import type { ExportRequest } from './file-commands.ts';
import { locationOf } from './location.ts';

/** Returns the text without a final line break. */
export async function exportText(request: ExportRequest, interrupt: AbortSignal): Promise<string> {
  const { location, format, brokerOffset, resources } = request;
  const state = await locationOf(location, null, interrupt).metadata();
  switch (format) {
    case 'kcat':
      return writeKcatMetadata(shifted(state, brokerOffset));
    case 'strimzi':
      return writeKafkaTopics(Object.values(state.topics), resources).trimEnd();
    case 'reassignment':
      return writeReassignment(Object.values(shifted(state, brokerOffset).partitions));
  }
}

function shifted(state: ClusterMetadata, offset: number): ClusterMetadata {
  if (offset === 0) return state;
  const shift = (id: number): number => {
    if (id + offset >= 0 && id + offset <= MAX_BROKER_ID) return id + offset;
    throw usageError(`--broker-offset would give broker ${id} the invalid id ${id + offset}.`);
  };
  const brokers = Object.values(state.brokers).map((broker) => ({ ...broker, id: shift(broker.id) }));
  const partitions = Object.entries(state.partitions).map(([key, partition]) => {
    const { leader, replicas, isr } = partition;
    const led = leader === 0 ? NO_LEADER : shift(leader);
    return [key, { ...partition, leader: led, replicas: replicas.map(shift), isr: isr.map(shift) }] as const;
  });
  return {
    ...state,
    brokers: Object.fromEntries(brokers.map((broker) => [broker.id, broker])),
    partitions: Object.fromEntries(partitions),
  };
}

/** Kafka's ids are int32. */
const MAX_BROKER_ID = 2_147_483_647;
/** With Kafka's ids, 0 may be an ordinary broker. */
const NO_LEADER = -1;
