/**
 * The current load of each broker over all topics. It is computed on demand and not stored in the brokers' records.
 * Otherwise every change of a leader, the most frequent operation, would have to write a count.
 */
import type { ReadableImage, TopicRecord } from '../image.ts';
import { eachTopicRecord } from '../image.ts';
import type { LongWork } from '../long-work.ts';
import type { BrokerInfo } from '../model.ts';
import { estimatePartitionBytes } from './capacity.ts';

export interface BrokerLoad {
  leaders: number;
  replicas: number;
  /** The size that the broker's replicas may reach, as an integer number of bytes. */
  promisedBytes: number;
}

type TopicLoads = ReadonlyMap<number, Pick<BrokerLoad, 'leaders' | 'replicas'>>;

/** Caches the loads, so that each topic record is counted only once. */
const counted = new WeakMap<TopicRecord, TopicLoads>();

export function* countLoads(
  image: ReadableImage,
  brokers: readonly Readonly<BrokerInfo>[],
): LongWork<Map<number, BrokerLoad>> {
  const resourcesOf = new Map(brokers.map(({ id, resources }) => [id, resources]));
  const loads = new Map(
    brokers.map(({ id }): [number, BrokerLoad] => [id, { leaders: 0, replicas: 0, promisedBytes: 0 }]),
  );
  for (const record of eachTopicRecord(image)) {
    for (const [id, { leaders, replicas }] of yield* loadsOfTopic(record)) {
      const load = loads.get(id);
      const resources = resourcesOf.get(id);
      if (load === undefined || resources === undefined) continue;
      load.leaders += leaders;
      load.replicas += replicas;
      // Nodes add the terms in different orders. An integer sum is still the same, unless it exceeds any real disk
      // size.
      load.promisedBytes += replicas * estimatePartitionBytes(record.info.config, resources);
    }
  }
  return loads;
}

function* loadsOfTopic(record: TopicRecord): LongWork<TopicLoads> {
  const known = counted.get(record);
  if (known !== undefined) return known;
  const loads = new Map<number, { leaders: number; replicas: number }>();
  const loadOf = (id: number): { leaders: number; replicas: number } =>
    loads.getOrInsertComputed(id, () => ({ leaders: 0, replicas: 0 }));
  for (const chunk of record.chunks) {
    for (const partition of chunk) {
      if (partition === null) continue;
      for (const id of partition.replicas) loadOf(id).replicas += 1;
      loadOf(partition.leader).leaders += 1; // entry 0, for partitions without a leader, is never read
    }
    yield null;
  }
  counted.set(record, loads);
  return loads;
}
