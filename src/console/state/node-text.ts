/** The texts for a node, and what its loss would mean for the others. */
import type { DirectionReport } from '../../index.ts';
import type { DashboardNode, DashboardState } from '../../service/live/dashboard-state.ts';
import { isFaulty } from './link-text.ts';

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

function isRunning({ role, paused }: DashboardNode): boolean {
  return role !== 'stopped' && !paused;
}

function directionsBetween({ links }: Pick<DashboardState, 'links'>, a: number, b: number): readonly DirectionReport[] {
  return links.find(({ ends }) => ends.includes(a) && ends.includes(b))?.directions ?? [];
}

/** Whether no remaining voter would reach a majority without this node. */
export function leavesNoMajority(dashboard: Pick<DashboardState, 'nodes' | 'links'>, id: number): boolean {
  const voters = dashboard.nodes.filter(({ voter }) => voter);
  const left = voters.filter((node) => node.id !== id && isRunning(node)).map((node) => node.id);
  const reaches = (a: number, b: number): boolean =>
    a === b || !directionsBetween(dashboard, a, b).some(({ cut, faults }) => cut || faults.dropRate === 1);
  const canLead = (a: number): boolean => left.filter((b) => reaches(a, b)).length > voters.length / 2;
  return voters.some((node) => node.id === id) && !left.some(canLead);
}

/** Whether some node has diverged, and no other running node is known to have the acknowledged state. */
function isLastSoundNode(dashboard: DashboardState, id: number): boolean {
  const { nodes, soundNodes } = dashboard;
  if (soundNodes === undefined || hasDiverged(dashboard, id)) return false;
  return !nodes.some((node) => node.id !== id && isRunning(node) && soundNodes.includes(node.id));
}

/** What the cluster loses if this node is killed or paused. Null if there is no reason to ask first. */
export function riskOfStopping(dashboard: DashboardState, id: number): string | null {
  const risks = [
    isLastSoundNode(dashboard, id) &&
      'This may be the last sound node. Without it, only diverged state can be read. To repair the nodes, use "Stop all".',
    leavesNoMajority(dashboard, id) && 'The cluster loses its majority without this node.',
  ];
  return risks.filter(Boolean).join(' ') || null;
}

export function canBecomeLeader(dashboard: DashboardState, node: DashboardNode): boolean {
  return node.id !== dashboard.leader && node.voter && isRunning(node) && !hasDiverged(dashboard, node.id);
}

/** A transfer of the leadership, with the term and the run of the process in which it was requested. */
export interface Transfer extends Pick<DashboardState, 'term' | 'startedAt'> {
  readonly to: number;
}

/** Null unless the option `preferredLeaders` has yet to undo this transfer. */
export function transferNote(dashboard: DashboardState, { to, term, startedAt }: Transfer): string | null {
  const { nodes, preferredLeaders } = dashboard;
  // The transfer begins the next term, and the move back the one after that.
  if (dashboard.startedAt !== startedAt || dashboard.term > term + 1) return null;
  const running = nodes.filter((node) => preferredLeaders.includes(node.id) && isRunning(node)).map(({ id }) => id);
  if (running.length === 0 || preferredLeaders.includes(to)) return null;
  return `A transfer to node ${to} will be undone, since the cluster prefers node ${running.join(' or ')} as its leader.`;
}

/** Prefers a follower that keeps up with the leader, since a read there delays no command. Null on etcd. */
export function nodeToRead(dashboard: DashboardState): number | null {
  const { nodes, links, leader, reasons } = dashboard;
  const alive = nodes.filter(isRunning);
  const sound = alive.filter(({ id }) => !hasDiverged(dashboard, id));
  const running = sound.length > 0 ? sound : alive;
  const behind = reasons
    .filter(({ reason }) => ['laggingNodes', 'unreachableNodes'].includes(reason))
    .flatMap(({ names }) => names);
  const keepsUp = ({ id, voter, answers }: DashboardNode): boolean => {
    const link = links.find(({ ends }) => id !== leader && ends.includes(id) && ends.includes(leader ?? 0));
    const isClear = link?.state === 'connected' && !link.directions.some((each) => each.cut || isFaulty(each));
    return voter && answers && isClear && !behind.includes(String(id));
  };
  return (running.find(keepsUp) ?? running.find(({ id }) => id === leader) ?? running[0])?.id ?? null;
}

export function hasDiverged({ reasons }: DashboardState, id: number): boolean {
  return reasons.some(({ reason, names }) => reason === 'divergedNodes' && names.includes(String(id)));
}

/** Null if the state of this node is not known to be wrong. `id` is null on etcd. */
export function divergenceNote(dashboard: DashboardState, id: number | null): string | null {
  const isDiverged =
    id === null ? dashboard.reasons.some(({ reason }) => reason === 'diverged') : hasDiverged(dashboard, id);
  if (!isDiverged) return null;
  return `${id === null ? 'This process' : `Node ${id}`} has diverged, so this state may differ from the acknowledged one.`;
}
