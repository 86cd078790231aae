/**
 * The shell of one simulated node: the production loop (`performTurn`) with a simulated disk, network and clock. A turn
 * takes virtual time while its write is being synced, and inputs queue in the meantime. A crash may happen at each
 * effect.
 */
import { must } from '../errors/assert.js';
import type { Input } from '../consensus/raft/messages.js';
import { performTurn } from '../consensus/raft/turn.js';
import { takeDueTimer } from './alarms.js';
import { checkConfiguration } from './checks/log-checks.js';
import { checkState } from './checks/state-checks.js';
import { compactDisk } from './disk/disk.js';
import { performEffect } from './effects.js';
import { useStorage } from './node-lifecycle.js';
import { storageOf } from './disk/node-files.js';
import type { SimulatedNode } from './simulated-node.js';
import { happened, log, type World } from './world.js';

/**
 * Runs turns as long as there are inputs and nothing blocks the node. Timers come after everything that was waiting
 * before them.
 */
export function advance(world: World, node: SimulatedNode): void {
  while (node.state !== null && node.turn === null && !node.paused) {
    const inputs = takeInputs(world, node);
    if (inputs === null) return;
    const { watch, state } = node;
    watch.leaderTerm = state.role === 'leader' ? state.term : null;
    watch.configurationBefore = must(watch.configurations.at(-1), 'a configuration').configuration;
    node.turn = performTurn(state, inputs);
    proceed(world, node);
  }
}

function takeInputs(world: World, node: SimulatedNode): Input[] | null {
  if (node.inbox.length > 0) {
    const inputs = node.inbox;
    node.inbox = [];
    return inputs;
  }
  const timer = takeDueTimer(node.alarms);
  if (timer === null) return null;
  happened(world, timer, node.position, 0);
  log(world, () => `node ${node.member.id} timer ${timer}`);
  return [{ kind: 'timer', timer }];
}

/** Continues the turn once its write is synced. */
export function resume(world: World, node: SimulatedNode): void {
  proceed(world, node);
  advance(world, node);
}

/** Performs effects until the turn ends, waits for its sync, or crashes. */
function proceed(world: World, node: SimulatedNode): void {
  while (node.turn !== null) {
    const next = node.turn.next();
    checkState(world.history, world.nodes, node);
    if (next.done === true) {
      node.turn = null;
      checkConfiguration(node);
      compact(world, node);
      return;
    }
    if (performEffect(world, node, next.value) === 'waits') return;
  }
}

/** Compacts the ledger first, since the files may keep more than it does, but never less. */
function compact(world: World, node: SimulatedNode): void {
  const { state, files, disk } = node;
  if (state === null || state.log.baseIndex === files.baseIndex) return;
  files.baseIndex = state.log.baseIndex;
  compactDisk(disk, files.baseIndex + 1);
  useStorage(world, node, () => storageOf(files).compact(files.baseIndex + 1));
}
