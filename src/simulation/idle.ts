/**
 * The last phase of a run with quiescence: the healed cluster is left idle. It must keep its leader while it is
 * quiesced, and return to its usual timeouts as soon as the host forbids quiescence.
 */
import { demand } from './checks/violation.js';
import { happenNext } from './event-queue.js';
import { allowQuiescence } from './inputs.js';
import type { SimulatedNode } from './simulated-node.js';
import type { World } from './world.js';

/** Longer than the longest election timeout of a quiesced node. */
const QUIESCED_MS = 6_500;

export function runIdle(world: World): void {
  const { policies, heartbeatIntervalMs, electionTimeoutMs } = world.plan;
  if (policies.quiescesAfterHeartbeats === Number.POSITIVE_INFINITY) return;
  world.phase = 'idle';
  allowQuiescence(world, true);
  runFor(world, 3 * policies.quiescesAfterHeartbeats * heartbeatIntervalMs + electionTimeoutMs);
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
