/** Performs the effects of a turn one by one. A crash may strike before, during and after each. */
import { must, unreachable } from '../base/errors/assert.ts';
import { drawFraction } from '../base/random/random.ts';
import type { RaftMessage, Persist } from '../consensus/raft/messages.ts';
import { sameMember } from '../consensus/raft/configuration.ts';
import { lastIndexOf } from '../consensus/raft/entries.ts';
import type { NodeEffect, NodeTimer } from '../consensus/node/effects.ts';
import type { NodeToHost, StoreInput } from '../consensus/ports/messages.ts';
import { clearAlarm, jumpAhead, jumpBack, setAlarm, wake } from './alarms.ts';
import { checkMessage } from './checks/message-checks.ts';
import { checkWrite, configurationsOnDisk } from './checks/log-checks.ts';
import { noteSent } from './checks/delay-checks.ts';
import { checkReadId } from './checks/read-checks.ts';
import { checkCommittedRun } from './checks/store-checks.ts';
import { compactDisk, sync, write } from './disk/disk.ts';
import { wholeTicks } from './event-queue.ts';
import { countFault, type FaultKind } from './faults.ts';
import { transmit } from './network.ts';
import { clientOf, type SimulatedNode } from './simulated-node.ts';
import { deliver, later } from './inputs.ts';
import { crashNode, useStorage } from './node-lifecycle.ts';
import { failStorage, storageOf } from './disk/node-files.ts';
import { happened, log, logOf, type World } from './world.ts';

const CALM_SYNC = 1 / 20;

/** Returns `waits` if the turn continues later, or never because the node has crashed. */
export function performEffect(world: World, node: SimulatedNode, effect: NodeEffect): 'done' | 'waits' {
  if (crashesAt(world, node, effect)) return 'waits';
  switch (effect.kind) {
    case 'send':
      for (const message of effect.messages) send(world, node, message);
      return 'done';
    case 'persist':
      return persist(world, node, effect.persist);
    case 'compact':
      // The ledger goes first, since the files may keep more than it does, but never less.
      compactDisk(node.disk, effect.firstIndex);
      return useStorage(world, node, () => storageOf(node.files).compact(effect.firstIndex)) ? 'done' : 'waits';
    case 'toStore':
      postStore(world, node, effect.message);
      return 'done';
    case 'toClient':
      if (effect.client === clientOf(node)) postClient(world, node, effect.message);
      return 'done';
    case 'answers':
      for (const result of effect.answers) world.client.requestAnswered(node, result);
      return 'done';
    case 'timer':
      setTimer(world, node, effect.timer, effect.delayMs);
      return 'done';
    case 'log':
      logOf(world, node)(...effect.line);
      return 'done';
    default:
      return unreachable(effect);
  }
}

const CRASH_BEFORE: Partial<Record<NodeEffect['kind'], FaultKind>> = {
  send: 'crashBeforeSend',
  persist: 'crashBeforeWrite',
  toStore: 'crashBeforeApply',
};

function crashesAt(world: World, node: SimulatedNode, effect: NodeEffect): boolean {
  const { crashAt } = node;
  if (crashAt === null || CRASH_BEFORE[effect.kind] !== crashAt) return false;
  crashNode(world, node, crashAt);
  return true;
}

function postStore(world: World, node: SimulatedNode, message: StoreInput): void {
  if ('batch' in message) {
    node.watch.openReads -= 1;
    world.client.readAnswered(node, { id: message.batch.id, index: message.index });
  } else if (message.kind === 'committed') {
    for (const run of message.runs) {
      checkCommittedRun(world.history, node, run);
      node.watch.postedIndex = lastIndexOf(run);
    }
  }
  must(node.store, 'the store of a live node').post(message);
}

function postClient(world: World, node: SimulatedNode, message: NodeToHost): void {
  if (message.kind === 'leadership') node.leadership = message.leadership;
  else if (message.kind === 'readsRefused') {
    node.watch.openReads -= message.batches.length;
    for (const id of message.batches) world.client.readAnswered(node, { id, index: null });
  }
}

function send(world: World, node: SimulatedNode, message: RaftMessage): void {
  checkMessage(world.history, world.nodes, node, message);
  if (message.kind === 'appendEntries') noteSent(node, message);
  else if (message.kind === 'readIndexRequest') checkReadId(node, message.id);
  const to = world.nodes[message.to.id - 1];
  if (to === undefined) return;
  if (world.log !== null) logMessage(world, node, 'sends', message);
  const { instanceId, member } = node;
  const instanceIdThere = to.instanceId;
  const mayBeLate = world.phase === 'faults' || world.phase === 'majority';
  transmit(world.network, { from: node.position, to: to.position }, () => {
    // A message from the time of the faults could rightly depose an idle leader.
    if (to.state === null || (mayBeLate && world.phase === 'idle')) return;
    if (node.instanceId !== instanceId || to.instanceId !== instanceIdThere) {
      const gone = node.member !== member || !sameMember(to.member, message.to);
      countFault(world.faults, gone ? 'messageOfOldIncarnation' : 'messageOfOldLife');
    }
    happened(world, message.kind, to.position, message.term * 8 + node.position);
    if (world.log !== null) logMessage(world, to, 'receives', message);
    deliver(world, to, { kind: 'message', message });
  });
}

function logMessage(world: World, { member }: SimulatedNode, does: string, message: RaftMessage): void {
  log(world, () => `node ${member.id} ${does} ${describeMessage(message)}`);
}

function describeMessage(message: RaftMessage): string {
  const { from, to, ...content } = message;
  const shown = JSON.stringify(content, (key, value: unknown) => {
    if (value instanceof Uint8Array) return `${value.length} bytes`;
    return key === 'configuration' ? undefined : value;
  });
  return `${from.id}${from.incarnation}>${to.id}${to.incarnation} ${shown}`;
}

function persist(world: World, node: SimulatedNode, request: Persist): 'done' | 'waits' {
  checkWrite(world.history, node, request);
  write(node.disk, request);
  if (request.snapshot !== null) node.watch.configurations = configurationsOnDisk(node.disk);
  const syncMs = syncTimeMs(world, node);
  if (syncMs === 0) return finishSync(world, node);
  later(world, node, syncMs, () => resumeAfterSync(world, node));
  return 'waits';
}

/** Without faults, a sync takes a small fraction of an election time-out (paper 5.6). */
function syncTimeMs({ plan, random, phase, network }: World, { slowFactor, isHealed }: SimulatedNode): number {
  if (network.isInstant) return 0;
  const drawnMs = plan.syncMs * slowFactor * (0.5 + drawFraction(random));
  return phase === 'faults' || !isHealed ? drawnMs : Math.min(drawnMs, plan.electionTimeoutMs * CALM_SYNC);
}

function resumeAfterSync(world: World, node: SimulatedNode): void {
  if (node.paused) {
    later(world, node, world.plan.electionTimeoutMs / 4, () => resumeAfterSync(world, node));
    return;
  }
  if (finishSync(world, node) === 'done') world.turns.resume(node);
}

function finishSync(world: World, node: SimulatedNode): 'done' | 'waits' {
  const { persist: request } = must(node.disk.unsynced, 'a write');
  happened(world, 'synced', node.position, node.disk.entries.length);
  if (node.crashAt === 'crashBeforeSync') {
    crashNode(world, node, node.crashAt);
    return 'waits';
  }
  if (node.storageFails !== null) failStorage(node.files, node.storageFails === 'failedSync' ? 'sync' : 'write');
  if (!useStorage(world, node, () => storageOf(node.files).persist(request))) return 'waits';
  sync(node.disk);
  if (node.crashAt === 'crashAfterSync') crashNode(world, node, node.crashAt);
  return node.state === null ? 'waits' : 'done';
}

function setTimer(world: World, node: SimulatedNode, timer: NodeTimer, ownMs: number | null): void {
  const { alarms } = node;
  if (ownMs === null) {
    clearAlarm(alarms, timer);
    return;
  }
  if (timer === 'heartbeat') node.watch.heartbeatMs = ownMs;
  const delayMs = wholeTicks(ownMs * node.clockRate);
  const wakesInMs = setAlarm(alarms, timer, world.queue.nowMs, delayMs);
  if (wakesInMs !== null) wakeIn(world, node, timer, wakesInMs);
}

/** The node's clock jumps by `byMs`, forwards or backwards. */
export function jumpClock(world: World, node: SimulatedNode, byMs: number): void {
  if (byMs < 0) {
    node.watch.hasClockJumpedBack = true;
    jumpBack(node.alarms, wholeTicks(-byMs));
    return;
  }
  for (const timer of jumpAhead(node.alarms, world.queue.nowMs, wholeTicks(byMs))) wakeIn(world, node, timer, 0);
}

function wakeIn(world: World, node: SimulatedNode, timer: NodeTimer, delayMs: number): void {
  later(world, node, delayMs, () => {
    const againInMs = wake(node.alarms, timer, world.queue.nowMs);
    if (againInMs !== null) wakeIn(world, node, timer, againInMs);
    world.turns.advance(node);
  });
}
