/**
 * The time during which a node's store was awake, by the node's own clock. If two clock readings are further apart than
 * the longest normal step, only that step counts. The checks read the clock at least as often as the tested code, so
 * they never count less time.
 */
import type { SimulatedNode } from './simulated-node.ts';
import type { World } from './world.ts';

/** The longest gap between two clock readings in which the thread was certainly awake, in broker sessions. */
const LONGEST_STEP_SESSIONS = 1 / 8;

export function ownClockMs({ queue }: World, { clockRate }: SimulatedNode): number {
  return queue.nowMs / clockRate;
}

export function readAwakeMs(world: World, node: SimulatedNode): number {
  const { ownTime } = node;
  const nowMs = ownClockMs(world, node);
  const longestMs = LONGEST_STEP_SESSIONS * world.plan.brokerSessionTimeoutMs;
  ownTime.awakeMs += Math.min(nowMs - ownTime.tickedAtMs, longestMs);
  ownTime.tickedAtMs = nowMs;
  return ownTime.awakeMs;
}
