/** Gathers what the host knows of each node's fitness to lead. */
import { includesMember } from '../../consensus/raft/configuration.ts';
import type { LinkHost } from '../hosts/link-host.ts';
import type { NodeHost } from '../hosts/node-host.ts';
import { STATUS_TIMEOUT_MS } from '../metrics/gather.ts';
import type { Candidate } from './fitness.ts';
import type { LeadershipHost } from './leadership-host.ts';

export interface Candidates {
  readonly nodes: readonly Candidate[];
  /** The highest one that any node knows. */
  readonly commitIndex: number;
}

export async function gatherCandidates(
  host: LeadershipHost,
  leader: NodeHost,
  timeoutMs = STATUS_TIMEOUT_MS,
): Promise<Candidates> {
  const statuses = await Promise.all(Array.from(host.nodes.values(), (node) => node.status(timeoutMs)));
  const nodes = Array.from(host.nodes.values(), (node) => ({
    id: node.id,
    isWorking: isWorking(host, node),
    isConnected: isConnected(host, node, leader) && !leader.silentFollowers.includes(node.id),
    hasResponded: node.hasResponded,
    appliedIndex: statuses.find(({ id }) => id === node.id)?.appliedIndex ?? 0,
  }));
  return { nodes, commitIndex: Math.max(...statuses.map(({ commitIndex }) => commitIndex)) };
}

/** Whether a preferred node is fit, or only has to catch up. */
export function hasWorkingPreferred(host: LeadershipHost, leader: NodeHost): boolean {
  const preferred = host.options.preferredLeaders.flatMap((id) => host.nodes.get(id) ?? []);
  return preferred.some((node) => isWorking(host, node) && isConnected(host, node, leader));
}

/** The links that pass messages both ways within the election timeout. */
export function usableLinks({ links, options }: LeadershipHost): LinkHost[] {
  return links.all().filter(({ isBlocked, roundTripMs }) => !isBlocked && roundTripMs < options.electionTimeoutMs);
}

function isWorking(host: LeadershipHost, node: NodeHost): boolean {
  const isLeaving = node.isEnding || host.leaving.has(node.id);
  return canVote(host, node) && !node.isBlocked && !isLeaving && !host.divergence.has(node.id);
}

/** A node whose state machine is blocked still votes and stores entries. */
function canVote({ membership }: LeadershipHost, { instance, member, paused }: NodeHost): boolean {
  if (instance === null || paused || instance.disk.raft.isStalled) return false;
  return includesMember(membership.configuration.voters, member);
}

function isConnected(host: LeadershipHost, node: NodeHost, leader: NodeHost): boolean {
  const links = usableLinks(host).filter(({ ends }) => ends.includes(node.id));
  const reached = [...host.nodes.values()].filter(
    (other) => canVote(host, other) && (other === node || links.some(({ ends }) => ends.includes(other.id))),
  );
  return reached.includes(leader) && 2 * reached.length > host.membership.configuration.voters.length;
}
