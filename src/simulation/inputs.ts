/** Delivers inputs to a simulated node's threads, now or later, as long as its current incarnation lasts. */
import type { ReadBatch } from '../consensus/engine.ts';
import { drawFraction } from '../base/random/random.ts';
import { schedule, wholeTicks } from './event-queue.ts';
import { clientOf, type Delivery, type SimulatedNode } from './simulated-node.ts';
import type { World } from './world.ts';

/** Runs `happen` later, unless this incarnation of the node has ended by then. */
export function later(world: World, node: SimulatedNode, delayMs: number, happen: () => void): void {
  const { instanceId } = node;
  schedule(world.queue, delayMs, () => {
    if (node.instanceId === instanceId && node.state !== null) happen();
  });
}

export function deliver(world: World, node: SimulatedNode, input: Delivery): void {
  if (node.state === null) return;
  node.inbox.push(input);
  world.turns.advance(node);
}

export function deliverRead(world: World, node: SimulatedNode, batch: ReadBatch): void {
  deliver(world, node, (raft) => {
    node.watch.openReads += 1;
    raft.receiveFromClient({ kind: 'read', batch, toController: false }, clientOf(node));
  });
}

export function deliverToStore(world: World, node: SimulatedNode, work: () => void): void {
  node.store?.inbox.push(work);
  world.turns.advanceStore(node);
}

/** The host forbids quiescence and spare followers while it knows of a fault that only timeouts detect. */
export function allowQuiescence(world: World, isAllowed: boolean): void {
  for (const node of world.nodes) deliver(world, node, (raft) => raft.allowQuiescence(isAllowed));
}

/** One direction between a node and its store. Messages keep their order, and take up to 1 ms more than `delayMs`. */
export function createPort(world: World, node: SimulatedNode): (delayMs: number, arrive: () => void) => void {
  const { queue, random } = world;
  let lastArrivalMs = 0;
  return (delayMs, arrive) => {
    lastArrivalMs = Math.max(lastArrivalMs, queue.nowMs + wholeTicks(delayMs + drawFraction(random)));
    later(world, node, lastArrivalMs - queue.nowMs, arrive);
  };
}
