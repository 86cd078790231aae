/** Heals a link, and gives it the faults that it had in earlier metrics. Its cuts do not return. */
import type { RaftCluster } from '../cluster.ts';
import type { ClusterMetrics } from '../metrics/metrics.ts';
import type { LinkFaults } from './link-faults.ts';

export async function restoreFaults(
  cluster: RaftCluster,
  { ends, directions }: ClusterMetrics['links'][number],
): Promise<void> {
  const link = cluster.link(...ends);
  const faulty = directions.filter(({ faults }) => Object.keys(faults).length > 0);
  await Promise.all([link.heal(), ...faulty.map(({ from, faults }) => link.setFaults(faults as LinkFaults, { from }))]);
}
