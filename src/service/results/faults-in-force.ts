/** The active faults of the served cluster. A store in etcd has none. */
import { listFaults, type FaultInForce } from '../../cluster/kafka/faults/faults-in-force.js';
import type { ClusterMetrics } from '../../index.js';
import { isEtcd } from '../../etcd/is-etcd.js';
import type { Served, ServedStatus } from '../served.js';

export function faultsInForce({ cluster }: Served, status: ServedStatus, metrics: ClusterMetrics): FaultInForce[] {
  return cluster === null || isEtcd(status) ? [] : listFaults(cluster, status, metrics);
}
