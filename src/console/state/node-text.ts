/** The texts for a node, and what its loss would mean for the others. */
import type { DashboardNode, DashboardState } from '../../service/live/dashboard-state.js';

export function roleText({ role, paused, stopReason, answers }: DashboardNode): string {
  if (role === 'stopped')
    return stopReason === undefined || stopReason === 'stopped' ? 'stopped' : `stopped (${stopReason})`;
  if (paused) return `paused ${role}`;
  if (role === 'preCandidate') return 'pre-candidate';
  return answers ? role : `silent ${role}`;
}

/** The colour of a term: one of six, different from that of the previous term. */
export function termTone(term: number): number {
  return term % 6;
}

/** Whether the remaining voters would have no majority without this node. */
export function leavesNoMajority(nodes: readonly DashboardNode[], id: number): boolean {
  const voters = nodes.filter(({ voter }) => voter);
  const left = voters.filter((node) => node.id !== id && node.role !== 'stopped' && !node.paused);
  return voters.some((node) => node.id === id) && left.length <= voters.length / 2;
}

/** Prefers a follower that hears from the leader, since a read there delays no command. Null on etcd. */
export function nodeToRead({ nodes, links, leader }: DashboardState): number | null {
  const running = nodes.filter(({ role, paused }) => role !== 'stopped' && !paused);
  const hearsLeader = (id: number): boolean =>
    links.some(
      ({ ends, state, directions }) =>
        ends.includes(id) && ends.includes(leader ?? 0) && state === 'connected' && !directions.some(({ cut }) => cut),
    );
  return (
    running.find(({ id, voter }) => id !== leader && voter && hearsLeader(id))?.id ?? leader ?? running[0]?.id ?? null
  );
}
