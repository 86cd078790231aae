/** Delivers inputs to a simulated node's inbox, now or later, as long as its current incarnation lasts. */
import type { Input } from '../consensus/raft/messages.js';
import { schedule } from './event-queue.js';
import type { SimulatedNode } from './simulated-node.js';
import type { World } from './world.js';

/** Runs `happen` later, unless this incarnation of the node has ended by then. */
export function later(world: World, node: SimulatedNode, delayMs: number, happen: () => void): void {
  const { instanceId } = node;
  schedule(world.queue, delayMs, () => {
    if (node.instanceId === instanceId && node.state !== null) happen();
  });
}

export function deliver(world: World, node: SimulatedNode, input: Input): void {
  if (node.state === null) return;
  node.inbox.push(input);
  world.turns.advance(node);
}
