/**
 * The last phase of a run: the healed cluster is left idle. With quiescence, it must keep its leader while it is
 * quiesced, and return to its usual timeouts as soon as the host forbids quiescence. Then single writes and reads
 * probe its progress.
 */
import { demand } from './checks/violation.ts';
import type { Clients } from './clients.ts';
import { happenNext } from './event-queue.ts';
import { allowQuiescence } from './inputs.ts';
import { runProbes } from './probes.ts';
import type { SimulatedNode } from './simulated-node.ts';
import type { World } from './world.ts';

/** Longer than the longest election timeout of a quiesced node. */
const QUIESCED_MS = 6_500;

export function runIdle(world: World, clients: Clients): void {
  world.phase = 'idle';
  if (Number.isFinite(world.plan.policies.quiescesAfterHeartbeats)) checkQuiescence(world);
  world.network.isInstant = true;
  runUntilIdle(world);
  runProbes(world, clients);
}

/** Until all earlier messages have arrived, and the cluster has quiesced if it can. */
function runUntilIdle(world: World): void {
  const { policies, heartbeatIntervalMs, electionTimeoutMs } = world.plan;
  const heartbeats = Number.isFinite(policies.quiescesAfterHeartbeats) ? 3 * policies.quiescesAfterHeartbeats : 0;
  allowQuiescence(world, true);
  runFor(world, heartbeats * heartbeatIntervalMs + electionTimeoutMs);
}

function checkQuiescence(world: World): void {
  const { heartbeatIntervalMs, electionTimeoutMs } = world.plan;
  runUntilIdle(world);
  // A removed member may keep the leader awake with its pre-votes.
  const leader = world.nodes.find((node) => isQuiescedLeader(world, node));
  if (leader === undefined) return;
  const { leadership, member } = leader;
  runFor(world, QUIESCED_MS);
  allowQuiescence(world, false);
  runFor(world, heartbeatIntervalMs);
  demand(!isQuiescedLeader(world, leader), 'quiescence', () => `node ${member.id} stays quiesced despite a fault`);
  runFor(world, electionTimeoutMs);
  demand(leader.leadership === leadership, 'quiescence', () => `the idle cluster has lost its leader ${member.id}`);
}

function isQuiescedLeader({ plan }: World, { leadership, watch }: SimulatedNode): boolean {
  return (leadership?.admission ?? null) !== null && watch.heartbeatMs > plan.heartbeatIntervalMs;
}

function runFor({ queue }: World, durationMs: number): void {
  const endMs = queue.nowMs + durationMs;
  while (queue.nowMs < endMs && happenNext(queue));
}
