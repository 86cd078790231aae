/** Damages a valid metadata image, and runs the simulator's checks on the result. */
import { TopicRecord, type Image } from '../../src/metadata/image.ts';
import { checkImage } from '../../src/metadata/invariants.ts';
import type { BrokerInfo, PartitionInfo, TopicInfo } from '../../src/metadata/model.ts';
import { demand } from '../../src/simulation/checks/violation.ts';
import { createNewestMachine } from '../metadata/newest-machine.ts';

export interface Damage {
  readonly image?: Partial<Image>;
  readonly broker?: Partial<BrokerInfo>;
  readonly topic?: Partial<TopicInfo>;
  readonly partition?: Partial<PartitionInfo>;
}

const OPERATIONS = [
  { type: 'register_broker', data: { id: 1, addr: '127.0.0.1:9092' } },
  { type: 'create_topic', data: { name: 'orders', partitions: 1, replicationFactor: 1 } },
];

/** Throws the first `Violation`. The image has broker 1, and one topic with one partition. */
export function checkDamaged(damage: Damage): void {
  const valid = createImage();
  const damagePartition = (info: PartitionInfo | null): PartitionInfo | null =>
    info && { ...info, partitionEpoch: info.partitionEpoch + 1, ...damage.partition };
  const brokers = mapBuckets(valid.brokers, (info) => ({ ...info, ...damage.broker }));
  const topics = mapBuckets(
    valid.topics,
    ({ info, chunks }) =>
      new TopicRecord(
        { ...info, ...damage.topic },
        chunks.map((chunk) => chunk.map(damagePartition)),
      ),
  );
  checkImage({ ...valid, brokers, topics, ...damage.image }, valid, demand);
}

function createImage(): Image {
  const machine = createNewestMachine();
  machine.begin();
  for (const [at, operation] of OPERATIONS.entries())
    machine.apply(new TextEncoder().encode(JSON.stringify({ ...operation, timestamp: 1 })), { index: at + 1 });
  machine.end();
  return machine.image();
}

function mapBuckets<Key, Value>(
  buckets: readonly ReadonlyMap<Key, Value>[],
  change: (value: Value) => Value,
): Map<Key, Value>[] {
  return buckets.map((bucket) => new Map(Array.from(bucket, ([key, value]) => [key, change(value)])));
}
