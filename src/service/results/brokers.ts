/** The brokers that run in this process: whether there are any, and what they add to the record of a broker. */
import { ClusterError, type BrokerCounts, type BrokerInfo, type BrokerMetrics, type Cluster } from '../../index.ts';

export interface DescribedBroker extends BrokerInfo {
  /** `record`: the broker exists only in the metadata, so no Kafka client can connect to it. */
  state: BrokerMetrics['state'] | 'record';
  /** Null if the broker exists only in the metadata, or does not respond. */
  counts: BrokerCounts | null;
}

/** `cluster` null: no brokers run in this process. */
export async function describeBroker(cluster: Cluster | null, info: BrokerInfo): Promise<DescribedBroker> {
  const runs = cluster?.brokerIds.includes(info.id) === true;
  const { state, counts } = runs ? await cluster.broker(info.id).metrics() : RECORD;
  return { ...info, state, counts };
}

const RECORD = { state: 'record', counts: null } as const;

/** For routes that only a cluster in this process has. */
export function ownCluster(cluster: Cluster | null): Cluster {
  if (cluster === null) throw new ClusterError('BrokerNotFound', 'Brokers are not available with the etcd engine.');
  return cluster;
}

export function withBrokers(given: Cluster | null): Cluster {
  const cluster = ownCluster(given);
  if (cluster.brokerIds.length === 0)
    throw new ClusterError(
      'BrokerNotFound',
      'This cluster has no brokers. Those that are only registered are records, and do not run.',
      { reason: 'noBrokers' },
    );
  return cluster;
}
