/** The store's requests for more entries, within its credit. */
import { drawFraction } from '../random/random.js';
import { countFault } from './faults.js';
import { deliver, later } from './inputs.js';
import type { SimulatedNode } from './simulated-node.js';
import { happened, type World } from './world.js';

/** Requests `bytes` more once the store has applied what it has. */
export function requestMore(world: World, node: SimulatedNode, bytes: number): void {
  const delayMs = node.storeStalled ? world.plan.electionTimeoutMs : drawFraction(world.random);
  later(world, node, delayMs, () => {
    if (node.storeStalled) {
      countFault(world.faults, 'storeStall');
      requestMore(world, node, bytes);
      return;
    }
    happened(world, 'pull', node.position, node.machine.appliedIndex);
    deliver(world, node, { kind: 'pull', bytes, appliedIndex: node.machine.appliedIndex });
  });
}
