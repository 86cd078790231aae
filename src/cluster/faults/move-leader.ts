/**
 * `cluster.moveLeader()`: gives a partition to another in-sync replica, and waits until the running brokers know it.
 */
import { ClusterError, invalid } from '../../errors/errors.js';
import type { MetadataStore } from '../../store/metadata-store.js';
import type { BrokerSet } from '../hosts/broker-set.js';

export async function moveLeader(
  brokers: Pick<BrokerSet, 'servingIds' | 'waitForIndex'>,
  store: MetadataStore,
  topicPartition: unknown,
  brokerId: number | undefined,
): Promise<number> {
  const { topic, partition } = (topicPartition ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof topic !== 'string' || typeof partition !== 'number') {
    throw invalid("Specify a topic and a partition, such as { topic: 'orders', partition: 0 }.");
  }
  const name = `partition ${partition} of topic "${topic}"`;
  const info = await store.getPartition(topic, partition);
  if (info === undefined) throw new ClusterError('PartitionNotFound', `Unknown ${name}.`);
  const inSync = brokers.servingIds.filter((id) => info.isr.includes(id));
  const others = inSync.filter((id) => id !== info.leader);
  const leader = brokerId ?? others.find((id) => id > info.leader) ?? others[0];
  if (leader === undefined) {
    throw new ClusterError('NotEnoughBrokers', `No other running broker is an in-sync replica of ${name}.`);
  }
  if (!inSync.includes(leader)) throw invalid(`Broker ${leader} is not a running in-sync replica of ${name}.`);
  if (leader === info.leader) return leader;
  const data = { topic, partition, leader, leaderEpoch: info.leaderEpoch + 1 };
  await brokers.waitForIndex((await store.propose({ type: 'update_leader', data })).index);
  return leader;
}
