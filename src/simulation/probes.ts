/**
 * Checks the progress of single writes and reads in a cluster without faults. The network and the disks take no time
 * meanwhile, so that each remaining delay comes from a policy of the node.
 */
import { packPayloads } from '../consensus/raft/entries.ts';
import { lastLogIndex } from '../consensus/raft/log.ts';
import { sealOpening } from '../consensus/state-machine/envelope.ts';
import { LinkLimits } from '../consensus/transport/limits.ts';
import { demand } from './checks/violation.ts';
import { sendRead, type Clients } from './clients.ts';
import { happenNext } from './event-queue.ts';
import { deliver } from './inputs.ts';
import { clientOf, type SimulatedNode } from './simulated-node.ts';
import type { World } from './world.ts';

/** Enough to make a leader count as busy. */
const WRITES = 6;
/** For a few messages between a node and its store, each of which takes up to 1 ms. */
const PORTS_MS = 5;
/** The write opens this session, so it needs no operation of the workload. */
const SESSION = '\xff'.repeat(16);

export function runProbes(world: World, clients: Clients): void {
  const leader = world.nodes.find(({ leadership }) => (leadership?.admission ?? null) !== null);
  if (leader === undefined || world.nodes.some(({ watch }) => watch.hasClockJumpedBack)) return;
  const followers = world.nodes.filter(({ state }) => state?.role === 'follower' && isMember(leader, state.self.id));
  for (let count = 0; count < WRITES; count += 1) {
    probeWrite(world, leader, count % 2 === 1);
    probeRead(world, clients, leader, PORTS_MS);
  }
  // A follower's read waits for the hashes of a sound leader.
  if (leader.store?.isDiverged === true) return;
  // A follower may learn the commit index only with a heartbeat, which may be held if the follower is spare.
  const followerMs = (world.plan.heartbeatIntervalMs + 2 * LinkLimits.spareDelayMs) * leader.clockRate + PORTS_MS;
  for (const follower of followers.slice(0, 1)) probeRead(world, clients, follower, followerMs);
}

function isMember({ state }: SimulatedNode, id: number): boolean {
  return (
    state?.role === 'leader' &&
    state.peers.some(({ member, matchIndex }) => member.id === id && matchIndex === state.commitIndex)
  );
}

function probeWrite(world: World, leader: SimulatedNode, isDeferrable: boolean): void {
  const { state, leadership, machine, clockRate } = leader;
  const admission = leadership?.admission ?? null;
  if (state === null || admission === null) return;
  const index = lastLogIndex(state.log) + 1;
  const payloads = packPayloads([sealOpening(SESSION, world.history.committed.length)]);
  deliver(world, leader, (raft) =>
    raft.receiveFromClient({ kind: 'propose', admission, payloads, isDeferrable }, clientOf(leader)),
  );
  const limitMs = PORTS_MS + (isDeferrable ? world.plan.policies.deferMs * clockRate : 0);
  runWithin(world, limitMs, () => machine.appliedIndex >= index, `a write at node ${leader.member.id}`);
}

function probeRead(world: World, clients: Clients, node: SimulatedNode, limitMs: number): void {
  const id = sendRead(world, clients, node);
  const isAnswered = (): boolean => !clients.reading.has(id) && !clients.confirmed.has(id);
  runWithin(world, limitMs, isAnswered, `a read at node ${node.member.id}`);
}

function runWithin({ queue }: World, limitMs: number, isDone: () => boolean, subject: string): void {
  const endMs = queue.nowMs + limitMs;
  while (!isDone() && queue.nowMs <= endMs && happenNext(queue));
  demand(
    isDone() && queue.nowMs <= endMs,
    'bounded delay',
    () => `${subject} takes over ${limitMs.toFixed(1)} ms, without any fault`,
  );
}
