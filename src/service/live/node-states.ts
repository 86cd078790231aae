/** Combines the status of the Raft nodes with their metrics, for the dashboard state. Pure. */
import type { ClusterMetrics, ClusterStatus, NodeMetrics, NodeStatus } from '../../index.ts';
import type { DashboardNode } from './dashboard-state.ts';

export type LogIndexes = Pick<NodeStatus, 'commitIndex' | 'appliedIndex' | 'lastLogIndex' | 'snapshotIndex'>;

/** Null if the node has not reported them. */
export function indexesIn(metrics: NodeMetrics | undefined): LogIndexes | null {
  const { raft = null, store = null } = metrics ?? {};
  if (raft === null || store === null) return null;
  const { commitIndex, lastLogIndex, snapshotIndex } = raft;
  return { commitIndex, appliedIndex: store.appliedIndex, lastLogIndex, snapshotIndex };
}

/** The node's state is that of `status`. `indexes` are newer than those of a cached status. */
export function describeNode(
  status: NodeStatus,
  metrics: NodeMetrics | undefined,
  indexes?: LogIndexes,
): DashboardNode {
  const { leader: _leader, firstLogIndex: _first, stopMessage: _message, ...node } = status;
  const isSilent = metrics !== undefined && metrics.up && !metrics.paused && indexesIn(metrics) === null;
  return { ...node, ...indexes, answers: node.role !== 'stopped' && !node.paused && !isSilent };
}

/** Whether the metrics show another state of a node or a link than the status does. */
export function isOutdated(status: ClusterStatus, { nodes, links }: ClusterMetrics): boolean {
  const hasNode = (metrics: NodeMetrics): boolean => status.nodes.some((node) => isSameState(node, metrics));
  const hasLink = ({ ends: [a, b], state }: ClusterMetrics['links'][number]): boolean =>
    status.links.some((link) => link.ends[0] === a && link.ends[1] === b && link.state === state);
  // The host learns of a new leader a moment after the node itself.
  const missesLeader = nodes.some(({ node, raft }) => raft?.role === 'leader' && node !== status.leader);
  return missesLeader || nodes.length !== status.nodes.length || !nodes.every(hasNode) || !links.every(hasLink);
}

function isSameState(status: NodeStatus, { node, up, paused, raft }: NodeMetrics): boolean {
  if (status.id !== node || up !== (status.role !== 'stopped')) return false;
  if (up && paused !== status.paused) return false;
  return raft === null || (raft.role === status.role && raft.voter === status.voter && raft.term === status.term);
}
