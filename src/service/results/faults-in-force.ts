/** The active faults of the served cluster. A store in etcd has none. */
import { listFaults, type FaultInForce } from '../../cluster/kafka/faults/faults-in-force.ts';
import type { ClusterMetrics } from '../../index.ts';
import { isEtcd } from '../../etcd/is-etcd.ts';
import type { Served, ServedStatus } from '../served.ts';

export function faultsInForce({ cluster }: Served, status: ServedStatus, metrics: ClusterMetrics): FaultInForce[] {
  return cluster === null || isEtcd(status) ? [] : listFaults(cluster, status, metrics);
}
