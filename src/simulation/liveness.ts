/**
 * The end of a run, when faults stop and progress is required. First only a majority of the voters is healed, and must
 * commit while everything else stays broken (cut, paused, down, or able to receive but not to send). Then everything is
 * healed, and all nodes must reach equal states. Healing everything at once would hide what a single broken node can do
 * to the others.
 */
import { drawChance, drawInteger, type Random } from '../base/random/random.ts';
import { includesMember } from '../consensus/raft/configuration.ts';
import { lastLogIndex } from '../consensus/raft/log.ts';
import type { Member } from '../consensus/raft/messages.ts';
import { demand } from './checks/violation.ts';
import { lastSyncedIndex } from './disk/disk.ts';
import { happenNext } from './event-queue.ts';
import { allowQuiescence } from './inputs.ts';
import { compareStates } from './machine.ts';
import { heal } from './nemesis.ts';
import { healDirection, healNetwork } from './network.ts';
import type { SimulatedNode } from './simulated-node.ts';
import { happened, log, type World } from './world.ts';

/**
 * The limit for a healed majority's commit, in election time-outs. Time-outs during which a member is still catching up
 * do not count, since that depends on the length of the log and the size of messages.
 */
const MAJORITY_LIMIT_TIMEOUTS = 10;
/** The limit, without faults, until all members have applied everything. The transfer of a snapshot does not count. */
const PEACE_LIMIT_TIMEOUTS = 100;
const PEACE_LIMIT_EVENTS = 60_000;

export interface MajorityReport {
  readonly size: number;
  /** Election time-outs until the commit, including those spent catching up. */
  readonly timeouts: number;
}

/** Null if no majority is possible without the lost members, or if it has not committed and need not. */
export function runMajority(world: World, random: Random): MajorityReport | null {
  const majority = drawMajority(world, random);
  if (majority === null) return null;
  world.phase = 'majority';
  for (const from of majority) {
    for (const to of majority) healDirection(world.network, { from: from.position, to: to.position });
  }
  happened(world, 'majority', majority.length, 0);
  log(world, () => `healed: ${majority.map(({ member }) => member.id).join(', ')}`);
  for (const node of majority) heal(world, node);
  allowQuiescence(world, false);
  const startMs = world.queue.nowMs;
  const { history, plan, queue } = world;
  const goal = history.committed.length + 1;
  let deadlineMs = 0;
  let caughtUp = -1;
  const measureProgress = createProgressMeter(majority, world.nodes);
  const hasStoreAdvanced = createStoreMeter(majority);
  const isDone = (): boolean => {
    const progress = measureProgress();
    const isApplying = world.checksProgress && hasStoreAdvanced();
    if (progress > caughtUp || isApplying) {
      caughtUp = Math.max(caughtUp, progress);
      deadlineMs = queue.nowMs + MAJORITY_LIMIT_TIMEOUTS * plan.electionTimeoutMs;
    }
    return history.committed.length >= goal;
  };
  while (!isDone()) {
    const goesOn = queue.nowMs < deadlineMs && happenNext(queue);
    if (!goesOn && !world.checksProgress) return null;
    demand(goesOn, 'liveness of a majority', () => {
      const healed = majority.map(({ member }) => member.id).join(', ');
      return `of ${healed}, no commit in ${MAJORITY_LIMIT_TIMEOUTS} election time-outs; ${describeNodes(world)}`;
    });
  }
  demand(true, 'liveness of a majority', () => '');
  return { size: majority.length, timeouts: (queue.nowMs - startMs) / plan.electionTimeoutMs };
}

/**
 * Returns a number that grows only while a follower receives what it lacks. A new leader's commit index may be 0 until
 * its followers have caught up, so its match indexes count too. They count only up to the longest log at the start,
 * since a leader that appends without ever committing makes no progress.
 */
function createProgressMeter(nodes: readonly SimulatedNode[], all: readonly SimulatedNode[]): () => number {
  const longest = Math.max(...all.map(({ disk }) => lastSyncedIndex(disk)));
  const matched = new Map<number, number>();
  return () => {
    let sum = 0;
    for (const { member, matchIndex } of all.flatMap(({ state }) => (state?.role === 'leader' ? state.peers : [])))
      matched.set(member.id, Math.max(matched.get(member.id) ?? 0, Math.min(matchIndex, longest)));
    for (const { member, state, disk } of nodes) {
      sum += Math.min(lastSyncedIndex(disk), state?.commitIndex ?? 0) + (state?.receiving?.offset ?? 0) / 1e6;
      sum += matched.get(member.id) ?? 0;
    }
    return sum;
  };
}

/**
 * Returns whether a follower's store has applied more than ever. A follower takes no entries while its store is
 * `maxUnappliedBytes` behind, so a commit may have to wait for that store. Without a commit, the backlog is finite.
 */
function createStoreMeter(nodes: readonly SimulatedNode[]): () => boolean {
  const furthest = new Map<number, number>();
  return () => {
    let hasAdvanced = false;
    for (const { position, state, machine } of nodes) {
      if (machine.appliedIndex <= (furthest.get(position) ?? 0)) continue;
      furthest.set(position, machine.appliedIndex);
      hasAdvanced ||= state?.role === 'follower';
    }
    return hasAdvanced;
  };
}

/**
 * Chooses enough random nodes for a majority of the committed configuration, and of every configuration that a node has
 * written since, which may still be committed.
 */
function drawMajority({ nodes, history }: World, random: Random): SimulatedNode[] | null {
  const { committed, bootstrap } = history;
  const configurations = [committed.findLast((record) => record.configuration !== null)?.configuration ?? bootstrap];
  for (const { watch } of nodes) {
    for (const { index, configuration } of watch.configurations) {
      if (index > committed.length) configurations.push(configuration);
    }
  }
  const left = [...nodes];
  const chosen: SimulatedNode[] = [];
  const isEnough = (): boolean => configurations.every(({ voters }) => isMajority(voters, chosen));
  const one = (): SimulatedNode[] => left.splice(drawInteger(random, 0, left.length), 1);
  while (left.length > 0 && !(isEnough() && chosen.length > 0)) chosen.push(...one());
  if (!isEnough()) return null;
  if (left.length > 1 && drawChance(random, 0.3)) chosen.push(...one());
  return chosen;
}

function isMajority(voters: readonly Member[], nodes: readonly SimulatedNode[]): boolean {
  return nodes.filter(({ member }) => includesMember(voters, member)).length * 2 > voters.length;
}

export function startPeace(world: World): void {
  world.phase = 'peace';
  healNetwork(world.network);
  for (const node of world.nodes) heal(world, node);
  allowQuiescence(world, true);
}

export function runUntil(world: World, condition: () => boolean, aim: string): void {
  const { queue, plan } = world;
  const limitsFromNow = (): [deadlineMs: number, eventLimit: number] => [
    queue.nowMs + PEACE_LIMIT_TIMEOUTS * plan.electionTimeoutMs,
    world.events + PEACE_LIMIT_EVENTS,
  ];
  let [deadlineMs, eventLimit] = limitsFromNow();
  const hasTransferAdvanced = createTransferMeter(world.nodes);
  while (!condition()) {
    // A large state takes any number of small chunks. A run that need not settle does not wait for all of them.
    if (world.checksProgress && hasTransferAdvanced()) [deadlineMs, eventLimit] = limitsFromNow();
    const goesOn = queue.nowMs < deadlineMs && world.events < eventLimit && happenNext(queue);
    if (!goesOn && !world.checksProgress) return;
    demand(goesOn, 'liveness', () => `no progress in peace: ${aim}; ${describeNodes(world)}`);
  }
}

/** Returns whether a node has received more of a snapshot than ever since it last applied an entry. */
function createTransferMeter(nodes: readonly SimulatedNode[]): () => boolean {
  const furthest = new Map<string, number>();
  return () => {
    let hasAdvanced = false;
    for (const { position, state, machine } of nodes) {
      if (!state?.receiving) continue;
      const key = `${position} ${machine.appliedIndex}`;
      if (state.receiving.offset <= (furthest.get(key) ?? 0)) continue;
      furthest.set(key, state.receiving.offset);
      hasAdvanced = true;
    }
    return hasAdvanced;
  };
}

/** Whether the leader has committed its whole log, and every member of its configuration has applied it. */
export function isSettled(world: World): boolean {
  const { history } = world;
  const end = history.committed.length;
  const members = membersInForce(world);
  return members.length > 0 && members.every(({ machine }) => machine.appliedIndex === end);
}

/** Compares the states of all members, or of all running nodes if the cluster has not settled. */
export function compareAllStates(world: World): void {
  const nodes = isSettled(world) ? membersInForce(world) : world.nodes.filter(({ state }) => state !== null);
  for (const { machine } of nodes) compareStates(machine, world.history.outcomes);
}

function membersInForce({ nodes, history }: World): SimulatedNode[] {
  const end = history.committed.length;
  const leader = nodes.find(
    ({ state }) => state?.role === 'leader' && state.commitIndex === end && lastLogIndex(state.log) === end,
  );
  const configuration = leader?.watch.configurations.at(-1)?.configuration;
  if (configuration === undefined || leader?.disk.unsynced !== null) return [];
  const { voters, learners } = configuration;
  return nodes.filter(({ member }) => includesMember(voters, member) || includesMember(learners, member));
}

function describeNodes({ nodes, history }: World): string {
  const describe = ({ member, state, machine, paused }: SimulatedNode): string =>
    `${member.id}${member.incarnation}: ${paused ? 'paused ' : ''}${state?.role ?? 'down'} ` +
    `of term ${state?.term ?? 0}, applied ${machine.appliedIndex}`;
  return `committed ${history.committed.length}; ${nodes.map(describe).join('; ')}`;
}
