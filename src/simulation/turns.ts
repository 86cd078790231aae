/**
 * The event loops of a simulated node's two threads. A turn of the production `RaftNode` takes virtual time while its
 * write is being synced, and inputs queue in the meantime. A crash may happen at each effect.
 */
import { must } from '../base/errors/assert.ts';
import type { RaftNode } from '../consensus/node/raft-node.ts';
import { takeDueTimer } from './alarms.ts';
import { checkAwake, watchDelays } from './checks/delay-checks.ts';
import { checkConfiguration } from './checks/log-checks.ts';
import { checkHeldReads } from './checks/read-checks.ts';
import { checkState } from './checks/state-checks.ts';
import { performEffect } from './effects.ts';
import { countFault } from './faults.ts';
import { useStorage } from './node-lifecycle.ts';
import { ownClockMs } from './own-time.ts';
import type { SimulatedNode } from './simulated-node.ts';
import { happened, log, type World } from './world.ts';

/** Runs the node as long as it has work and nothing blocks it. Timers come after everything that was waiting. */
export function advance(world: World, node: SimulatedNode): void {
  while (node.raft !== null && !node.isBusy && !node.paused) {
    const { raft, watch } = node;
    if (node.inbox.length > 0) {
      receiveNext(world, node, raft);
      continue;
    }
    watch.leaderTerm = raft.state.role === 'leader' ? raft.state.term : null;
    watch.configurationBefore = must(watch.configurations.at(-1), 'a configuration').configuration;
    if (raft.needsTurn) raft.beginTurn();
    else if (!fireTimer(world, node, raft)) return;
    node.isBusy = true;
    proceed(world, node);
  }
}

/** Outside a turn the core does not change, and no effect waits for the disk. */
function receiveNext(world: World, node: SimulatedNode, raft: RaftNode): void {
  const delivery = must(node.inbox.shift(), 'a delivery');
  if (typeof delivery === 'function') delivery(raft);
  else raft.receive(delivery);
  const nowMs = ownClockMs(world, node);
  for (let effect = raft.nextEffect(nowMs); effect !== null; effect = raft.nextEffect(nowMs)) {
    if (performEffect(world, node, effect) === 'waits') return;
  }
}

function fireTimer(world: World, node: SimulatedNode, raft: RaftNode): boolean {
  const timer = takeDueTimer(node.alarms);
  if (timer === null) return false;
  happened(world, timer, node.position, 0);
  log(world, () => `node ${node.member.id} timer ${timer}`);
  raft.timerFired(timer);
  return true;
}

/** Continues the turn once its write is synced. */
export function resume(world: World, node: SimulatedNode): void {
  proceed(world, node);
  advance(world, node);
}

/** Performs effects until the turn ends, waits for its sync, or crashes. */
function proceed(world: World, node: SimulatedNode): void {
  const raft = must(node.raft, 'a live node');
  for (;;) {
    const effect = raft.nextEffect(ownClockMs(world, node));
    if (effect?.kind !== 'timer') checkState(world.history, world.nodes, node);
    if (effect === null) break;
    if (performEffect(world, node, effect) === 'waits') return;
  }
  node.isBusy = false;
  checkConfiguration(node);
  if (!world.checksProgress) return;
  watchDelays(world, node, raft.state);
  checkHeldReads(node, raft.state);
  checkAwake(world, node, raft.state);
}

/** Runs the store as long as it has work and nothing blocks it. */
export function advanceStore(world: World, node: SimulatedNode): void {
  if (node.storeStalled) countFault(world.faults, 'storeStall');
  if (node.storeStalled || node.paused) return;
  for (let work = node.store?.inbox.shift(); work !== undefined; work = node.store?.inbox.shift()) {
    useStorage(world, node, work);
  }
}
