/**
 * The simulated operator: adds learners, promotes and removes members, transfers leadership, and replaces a member
 * whose disk was wiped. A reported success must mean that the change is committed, or that another node leads.
 */
import { drawChance, drawInteger } from '../base/random/random.ts';
import { includesMember, sameMember } from '../consensus/raft/configuration.ts';
import type { Configuration, Member, MembershipChange, RequestResponse } from '../consensus/raft/messages.ts';
import { noteAction, repeat, type Action } from './actions.ts';
import { demand } from './checks/violation.ts';
import { countFault } from './faults.ts';
import type { SimulatedNode } from './simulated-node.ts';
import { deliver } from './inputs.ts';
import { happened, log, type World } from './world.ts';

interface Request {
  readonly position: number;
  readonly instanceId: number;
  /** The requested membership change, or null for a leadership transfer. */
  readonly change: MembershipChange | null;
}

export interface Administrator {
  requests: number;
  readonly open: Map<number, Request>;
  changesMade: number;
  transfersMade: number;
  stopped: boolean;
}

/** The first request id. It keeps these ids separate from read ids. */
const FIRST_REQUEST = 1_000_000;

export function createAdministrator(): Administrator {
  return { requests: FIRST_REQUEST, open: new Map(), changesMade: 0, transfersMade: 0, stopped: false };
}

export function startAdministrator(world: World, administrator: Administrator): void {
  repeat(world, 'administrator', world.plan.adminIntervalMs, (action) => {
    if (!administrator.stopped) act(world, administrator, action);
    return !administrator.stopped;
  });
}

function act(world: World, administrator: Administrator, action: Action): void {
  const { random } = action;
  const leaders = world.nodes.filter((node) => node.leadership?.role === 'leader');
  const leader = leaders[drawInteger(random, 0, Math.max(1, leaders.length))];
  const transfers = drawChance(random, world.plan.transferRate);
  const position = drawInteger(random, 0, world.nodes.length);
  const target = world.nodes[position];
  if (leader === undefined || target === undefined) return;
  const change = transfers ? null : chooseChange(leader, target, world);
  if (!transfers && change === null) return;
  const id = openRequest(administrator, leader, change);
  happened(world, change?.kind ?? 'transferLeadership', leader.position, position);
  countFault(world.faults, change === null ? 'leadershipTransfer' : 'membershipChange');
  const asked = (): string =>
    `${change?.kind ?? 'transfer to'} ${target.member.id} is asked of node ${leader.member.id}`;
  noteAction(world, action, asked);
  log(world, asked);
  if (change === null) deliver(world, leader, { kind: 'transferLeadership', id, to: target.member.id });
  else deliver(world, leader, { kind: 'changeMembership', id, change });
}

function openRequest(administrator: Administrator, leader: SimulatedNode, change: MembershipChange | null): number {
  administrator.requests += 1;
  administrator.open.set(administrator.requests, { position: leader.position, instanceId: leader.instanceId, change });
  return administrator.requests;
}

/**
 * As the host does, asks a diverged leader to hand over to a sound voter. Returns false if the leader has diverged and
 * there is no such voter.
 */
export function replaceDivergedLeader(world: World, administrator: Administrator): boolean {
  const leader = world.nodes.find((node) => node.leadership?.role === 'leader' && node.store?.isDiverged === true);
  if (leader === undefined) return true;
  const voters = leader.watch.configurations.at(-1)?.configuration.voters ?? [];
  const target = world.nodes.find(({ member, store }) => includesMember(voters, member) && store?.isDiverged === false);
  if (target === undefined) return false;
  const isAsked = administrator.open
    .values()
    .some(({ position, instanceId }) => position === leader.position && instanceId === leader.instanceId);
  if (!isAsked)
    deliver(world, leader, {
      kind: 'transferLeadership',
      id: openRequest(administrator, leader, null),
      to: target.member.id,
    });
  return true;
}

/** Chooses the next step for the chosen node. A member whose disk is gone has priority. */
function chooseChange(leader: SimulatedNode, target: SimulatedNode, world: World): MembershipChange | null {
  const configuration = leader.watch.configurations.at(-1)?.configuration;
  if (configuration === undefined) return null;
  const gone = goneMember(configuration, world.nodes);
  if (gone !== undefined) return { kind: 'remove', member: gone };
  const { member } = target;
  if (includesMember(configuration.learners, member)) return { kind: 'promote', member };
  if (!includesMember(configuration.voters, member)) return { kind: 'addLearner', member };
  return configuration.voters.length > 1 ? { kind: 'remove', member } : null;
}

/** A configured member whose disk was wiped, and which therefore never returns. */
export function goneMember({ voters, learners }: Configuration, nodes: readonly SimulatedNode[]): Member | undefined {
  return [...voters, ...learners].find((member) => !nodes.some((node) => sameMember(node.member, member)));
}

export function noteRequestResult(
  world: World,
  administrator: Administrator,
  node: SimulatedNode,
  result: RequestResponse,
): void {
  const request = administrator.open.get(result.id);
  demand(
    request?.position === node.position && request.instanceId === node.instanceId,
    'honest answer',
    () => `node ${node.member.id} answers request ${result.id}, which waits for no answer there`,
  );
  administrator.open.delete(result.id);
  log(world, () => `node ${node.member.id} answers request ${result.id}: ${result.refused ?? 'done'}`);
  if (result.refused !== null) return;
  const { change } = request;
  if (change === null) {
    administrator.transfersMade += 1;
    return;
  }
  administrator.changesMade += 1;
  demand(
    world.history.committed.some((record) => record.configuration !== null && shows(record.configuration, change)),
    'honest answer',
    () => `node ${node.member.id} reports ${change.kind} of ${change.member.id}, which is not committed`,
  );
}

function shows({ voters, learners }: Configuration, { kind, member }: MembershipChange): boolean {
  switch (kind) {
    case 'addLearner':
      return includesMember(learners, member);
    case 'promote':
      return includesMember(voters, member);
    case 'remove':
      return !includesMember(voters, member) && !includesMember(learners, member);
  }
}
