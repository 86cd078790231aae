/**
 * The controller of a simulated node. It reacts to leadership and applied entries, makes proposals and wakes up, all by
 * the node's own clock. Its requests wait in the same read queue as in production.
 */
import { drawFraction } from '../random/random.js';
import { packPayloads, payloadAt } from '../consensus/raft/entries.js';
import type { Leadership } from '../consensus/raft/messages.js';
import type { ControllerProposal } from '../consensus/state-machine/controller-holder.js';
import { openUnaddressed } from '../consensus/state-machine/envelope.js';
import type { Moment } from '../consensus/state-machine/hosted-controller.js';
import type { ReadBatch } from '../consensus/engine.js';
import { ReadQueue } from '../consensus/state-machine/read-queue.js';
import { must } from '../errors/assert.js';
import { deliver, later } from './inputs.js';
import { readAwakeMs, ownClockMs } from './own-time.js';
import { writeUnaddressed } from './proposal.js';
import type { SimulatedNode } from './simulated-node.js';
import { happened, log, type World } from './world.js';

/** The minimum of `setTimeout`. */
const SHORTEST_TIMER_MS = 1;

/** Null if the replicated state machine has no controller. */
export function createReadQueue(world: World, node: SimulatedNode): ReadQueue | null {
  if (node.machine.controllerHolder === null) return null;
  return new ReadQueue({
    machine: {
      query: (request) => node.machine.inner.hosted.query(request),
      changedKeys: () => node.machine.changedKeys,
    },
    answerControl: (request) => node.machine.controllerHolder?.answer(request, momentOf(world, node)),
    appliedIndex: () => node.machine.appliedIndex,
    post: (message) => world.client.controllerAnswered(node, message),
  });
}

export function followLeadership(world: World, node: SimulatedNode, leadership: Leadership): void {
  const { controllerHolder } = node.machine;
  if (controllerHolder === null) return;
  if (controllerHolder.update(leadership, momentOf(world, node))) {
    world.client.controllerChanged(node);
    node.readQueue?.retryParked();
  }
  control(world, node);
}

export function followApplied(world: World, node: SimulatedNode): void {
  node.readQueue?.applied();
  node.machine.changedKeys.clear();
  control(world, node);
}

/** Passes a request to the controller once its read index was confirmed. */
export function askController(world: World, node: SimulatedNode, batch: ReadBatch, index: number): void {
  node.machine.controllerHolder?.onRequests(batch.requests, momentOf(world, node));
  node.readQueue?.wait(index, batch);
  control(world, node);
}

function momentOf(world: World, node: SimulatedNode): Moment {
  readAwakeMs(world, node);
  const { appliedIndex } = node.machine;
  return { now: ownClockMs(world, node), unixMs: Math.floor(world.queue.nowMs), appliedIndex };
}

function control(world: World, node: SimulatedNode): void {
  const { controllerHolder } = node.machine;
  if (controllerHolder === null || node.state === null) return;
  const moment = momentOf(world, node);
  const proposal = controllerHolder.takeProposal(moment, node.machine.replicated.appliedTerm);
  if (proposal !== null) propose(world, node, proposal);
  const wakeUpAt = controllerHolder.nextWakeUp(moment);
  node.wakeUps += 1;
  if (wakeUpAt !== Number.POSITIVE_INFINITY) wakeUpIn(world, node, (wakeUpAt - moment.now) * node.clockRate);
}

/** The store has its own thread, and is blocked while that thread is. */
function wakeUpIn(world: World, node: SimulatedNode, delayMs: number): void {
  const { wakeUps } = node;
  later(world, node, Math.max(SHORTEST_TIMER_MS, delayMs), () => {
    if (node.wakeUps !== wakeUps) return;
    if (node.paused || node.storeStalled) wakeUpIn(world, node, world.plan.electionTimeoutMs / 4);
    else control(world, node);
  });
}

function propose(world: World, node: SimulatedNode, { admission, payloads }: ControllerProposal): void {
  const sealed: Uint8Array[] = [];
  for (let position = 0; position < payloads.count; position += 1) {
    const bytes = must(openUnaddressed(payloadAt(payloads, position)), 'a command of the controller');
    const numbers = world.client.nextNumbers();
    world.client.commandProposed(node, { attempt: numbers.attempt, bytes });
    sealed.push(writeUnaddressed({ ...numbers, bytes }));
  }
  happened(world, 'control', node.position, payloads.count);
  log(world, () => `the controller of node ${node.member.id} proposes ${payloads.count} commands under ${admission}`);
  later(world, node, drawFraction(world.random), () => {
    deliver(world, node, { kind: 'propose', admission, payloads: packPayloads(sealed) });
  });
}
