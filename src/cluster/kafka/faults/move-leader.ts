/**
 * `cluster.moveLeader()`: gives a partition to another in-sync replica, and waits until the running brokers know it.
 */
import { ClusterError, invalid } from '../../../base/errors/errors.ts';
import type { MetadataStore } from '../../../metadata/store/metadata-store.ts';
import type { Wait } from '../../../consensus/client/options.ts';
import type { BrokerSet } from '../hosts/broker-set.ts';

/** Null: none were started, so the registered brokers that are alive can lead. */
type Brokers = Pick<BrokerSet, 'servingIds' | 'waitForIndex'> | null;

export interface LeaderMove {
  readonly topic: string;
  readonly partition: number;
  readonly broker?: number | undefined;
}

export async function moveLeader(
  brokers: Brokers,
  store: MetadataStore,
  topicPartition: unknown,
  brokerId: number | undefined,
): Promise<number> {
  const { topic, partition } = (topicPartition ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof topic !== 'string' || typeof partition !== 'number') {
    throw invalid("Specify a topic and a partition, such as { topic: 'orders', partition: 0 }.");
  }
  return applyLeaderMove(brokers, store, { topic, partition, broker: brokerId });
}

export async function applyLeaderMove(
  brokers: Brokers,
  store: MetadataStore,
  { topic, partition, broker }: LeaderMove,
  wait?: Wait,
): Promise<number> {
  const name = `partition ${partition} of topic "${topic}"`;
  const info = await store.getPartition(topic, partition, wait);
  if (info === undefined) throw new ClusterError('PartitionNotFound', `Unknown ${name}.`);
  const able = brokers === null ? 'live' : 'running';
  const inSync = (brokers?.servingIds ?? (await liveIds(store, wait))).filter((id) => info.isr.includes(id));
  const others = inSync.filter((id) => id !== info.leader);
  const leader = broker ?? others.find((id) => id > info.leader) ?? others[0];
  if (leader === undefined) {
    throw new ClusterError('NotEnoughBrokers', `No other ${able} broker is an in-sync replica of ${name}.`);
  }
  if (!inSync.includes(leader))
    throw invalid(
      `Broker ${leader} is not a ${able} in-sync replica of ${name}. Those are: ${inSync.join(', ') || 'none'}.`,
    );
  if (leader === info.leader) return leader;
  const data = { topic, partition, leader, leaderEpoch: info.leaderEpoch + 1 };
  const { index } = await store.propose({ type: 'update_leader', data }, wait);
  await brokers?.waitForIndex(index);
  return leader;
}

async function liveIds(store: MetadataStore, wait?: Wait): Promise<number[]> {
  return (await store.listBrokers(wait)).filter(({ status }) => status === 'alive').map(({ id }) => id);
}
