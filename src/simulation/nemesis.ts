/**
 * The source of faults. From time to time it does something harmful, chosen by the plan's weights, and undoes it later.
 * It wipes a node's disk only if the remaining voters can continue without it. Every other fault may happen anywhere
 * and at any time.
 */
import { must, unreachable } from '../base/errors/assert.ts';
import { drawChance, drawFraction, drawInteger, type Random } from '../base/random/random.ts';
import type { Configuration } from '../consensus/raft/messages.ts';
import { includesMember } from '../consensus/raft/configuration.ts';
import { goneMember } from './administrator.ts';
import { noteAction, repeat } from './actions.ts';
import { jumpClock } from './effects.ts';
import { schedule } from './event-queue.ts';
import { countFault, type FaultKind } from './faults.ts';
import { cutDirections, joinDirections, repeatOldMessages, type Direction } from './network.ts';
import type { SimulatedNode } from './simulated-node.ts';
import { deliver } from './inputs.ts';
import { crashNode, replaceMember, startNode } from './node-lifecycle.ts';
import { flipAnyBit, hasOlderBackup, interfereAt, putBackupBack } from './disk/node-files.ts';
import { NEMESIS_ACTIONS, type NemesisAction } from './plan.ts';
import { happened, type World } from './world.ts';

const CRASH_POINTS: readonly FaultKind[] = [
  'crashBeforeSend',
  'crashBeforeWrite',
  'crashBeforeSync',
  'crashAfterSync',
  'crashBeforeApply',
  'crashAtDiskCall',
];
/** The crash happens at most this many disk changes later. */
const CRASH_WITHIN_CHANGES = 40;
const LEADER_RATE = 0.4;
const LONGEST_JUMP_TIMEOUTS = 4;
const SLOW_FACTORS = [3, 10, 50] as const;

export function startNemesis(world: World): void {
  repeat(world, 'nemesis', world.plan.nemesisIntervalMs, (action) => {
    if (world.phase !== 'faults') return false;
    const kind = drawAction(world, action.random);
    const node = drawTarget(world, action.random);
    happened(world, kind, node.position, 0);
    noteAction(world, action, () => `${kind} at node ${node.member.id}`);
    strike(world, kind, node, action.random);
    return true;
  });
}

function drawAction({ plan }: World, random: Random): NemesisAction {
  let total = 0;
  for (const action of NEMESIS_ACTIONS) total += plan.nemesisWeights[action];
  let left = drawFraction(random) * total;
  for (const action of NEMESIS_ACTIONS) {
    left -= plan.nemesisWeights[action];
    if (left < 0) return action;
  }
  return 'crash';
}

/** Often chooses a leader, since most rules are about losing one. */
function drawTarget({ nodes }: World, random: Random): SimulatedNode {
  const leader = nodes.find((node) => node.state?.role === 'leader');
  const anyone = must(nodes[drawInteger(random, 0, nodes.length)], 'a node');
  return drawChance(random, LEADER_RATE) && leader !== undefined ? leader : anyone;
}

function afterFault(world: World, random: Random, undo: () => void): void {
  schedule(world.queue, world.plan.faultLengthMs * (0.1 + drawFraction(random)), () => {
    if (world.phase === 'faults') undo();
  });
}

function strike(world: World, action: NemesisAction, node: SimulatedNode, random: Random): void {
  switch (action) {
    case 'crash':
      crashNode(world, node, 'crash');
      restartLater(world, node, random);
      return;
    case 'crashAtEffect':
      armCrash(node, random);
      restartLater(world, node, random);
      return;
    case 'failStorage':
      node.storageFails = drawChance(random, 0.5) ? 'failedSync' : 'diskFull';
      restartLater(world, node, random);
      return;
    case 'crashAll':
      for (const each of world.nodes) {
        crashNode(world, each, 'crashOfAll');
        restartLater(world, each, random);
      }
      return;
    case 'partition':
    case 'isolate':
    case 'oneWay':
      cut(world, action, node, random);
      return;
    case 'pause':
    case 'slowDisk':
    case 'stallStore':
      hinder(world, action, node, random);
      return;
    case 'failRestore':
      node.restoreFails = true;
      return;
    case 'campaign':
      if (node.state === null) return;
      countFault(world.faults, 'spuriousCampaign');
      deliver(world, node, { kind: 'campaign' });
      return;
    case 'stall':
      stallAll(world, random);
      return;
    case 'clockJump':
      jump(world, node, random);
      return;
    case 'oldMessages':
      repeatOldMessages(world.network, random, world.plan.faultLengthMs);
      return;
    case 'snapshot':
      node.store?.takeSnapshot();
      return;
    case 'wipe':
      wipe(world, node, random);
      return;
    case 'rot':
      rot(world, node, random);
      return;
    case 'olderCopy':
      backUpOrRestore(world, node);
      return;
    default:
      unreachable(action);
  }
}

function armCrash(node: SimulatedNode, random: Random): void {
  if (node.state === null) return;
  node.crashAt = CRASH_POINTS[drawInteger(random, 0, CRASH_POINTS.length)] ?? null;
  if (node.crashAt === 'crashAtDiskCall') {
    interfereAt(node.files.disk, drawInteger(random, 1, CRASH_WITHIN_CHANGES), 'crash');
  }
}

/** Restarts a crashed node later. A prepared crash may not have happened by then, so this checks a second time. */
function restartLater(world: World, node: SimulatedNode, random: Random): void {
  afterFault(world, random, () => {
    if (node.state === null) startNode(world, node);
    else if (node.crashAt !== null || node.storageFails !== null) restartLater(world, node, random);
  });
}

function cut(world: World, action: 'partition' | 'isolate' | 'oneWay', node: SimulatedNode, random: Random): void {
  const { network, nodes, faults } = world;
  if (nodes.length < 2) return;
  const inside = nodes.map((each) => (action === 'partition' ? drawChance(random, 0.5) : each === node));
  const outward = drawChance(random, 0.5);
  const directions: Direction[] = [];
  for (const from of nodes) {
    for (const to of nodes) {
      if (inside[from.position] === inside[to.position]) continue;
      if (action !== 'oneWay' || inside[from.position] === outward) {
        directions.push({ from: from.position, to: to.position });
      }
    }
  }
  cutDirections(network, directions);
  countFault(faults, action === 'isolate' ? 'isolation' : action === 'oneWay' ? 'oneWayCut' : 'partition');
  afterFault(world, random, () => {
    joinDirections(network, directions);
    if (drawChance(random, world.plan.healRate)) loseLeader(world, random);
  });
}

/** Makes the leader fail while the logs have diverged, so that an election must choose the right log. */
function loseLeader(world: World, random: Random): void {
  let newest: SimulatedNode | undefined;
  for (const node of world.nodes) {
    if (node.state?.role === 'leader' && node.state.term > (newest?.state?.term ?? 0)) newest = node;
  }
  if (newest === undefined) return;
  crashNode(world, newest, 'crash');
  restartLater(world, newest, random);
}

function hinder(world: World, action: 'pause' | 'slowDisk' | 'stallStore', node: SimulatedNode, random: Random): void {
  if (node.state === null) return;
  if (action === 'stallStore') node.storeStalled = true;
  else countFault(world.faults, action);
  if (action === 'pause') node.paused = true;
  if (action === 'slowDisk') node.slowFactor = SLOW_FACTORS[drawInteger(random, 0, SLOW_FACTORS.length)] ?? 1;
  afterFault(world, random, () => relieve(world, node));
}

function relieve(world: World, node: SimulatedNode): void {
  node.storeStalled = false;
  node.slowFactor = 1;
  node.paused = false;
  world.turns.advance(node);
  world.turns.advanceStore(node);
}

/** The process that all nodes share is blocked, while messages travel and time passes. */
function stallAll(world: World, random: Random): void {
  countFault(world.faults, 'eventLoopStall');
  for (const node of world.nodes) if (node.state !== null) node.paused = true;
  afterFault(world, random, () => {
    for (const node of world.nodes) relieve(world, node);
  });
}

function jump(world: World, node: SimulatedNode, random: Random): void {
  const byMs = (drawFraction(random) * 2 - 1) * world.plan.electionTimeoutMs * LONGEST_JUMP_TIMEOUTS;
  if (node.state === null) return;
  countFault(world.faults, 'clockJump');
  jumpClock(world, node, byMs);
}

/** The disk is lost for good. The node returns as a new, blank member, which the administrator must add. */
function wipe(world: World, node: SimulatedNode, random: Random): void {
  if (!canDoWithout(world, node)) return;
  crashNode(world, node, 'wipedDisk');
  replaceMember(world, node);
  repeatOldMessages(world.network, random, world.plan.faultLengthMs * 2);
  restartLater(world, node, random);
}

/** Flips one bit of safely stored data. The node must refuse to start, or have what it needs elsewhere. */
function rot(world: World, node: SimulatedNode, random: Random): void {
  // In mode `os` nothing records which data was safe.
  if (world.plan.durability === 'os' || !canDoWithout(world, node)) return;
  crashNode(world, node, 'bitRot');
  flipAnyBit(node.files, random);
  node.rotten = true;
  startNode(world, node);
}

/** The first call takes a backup of the node's folder. The next one restores it, without anything written since. */
function backUpOrRestore(world: World, node: SimulatedNode): void {
  if (!hasOlderBackup(node.files, node.disk) || !canDoWithout(world, node)) return;
  crashNode(world, node, 'olderCopy');
  putBackupBack(node.files);
  node.rotten = true;
  startNode(world, node);
}

/**
 * Whether the cluster can lose this node: no membership change is uncommitted or requested, no member is gone yet, and
 * enough voters remain.
 */
function canDoWithout({ nodes, history }: World, node: SimulatedNode): boolean {
  if (node.state === null) return false;
  const settled = nodes.every(({ watch, state, inbox }) => {
    const latest = [watch.configurations.at(-1), state?.configurations.at(-1)].map((placed) => placed?.index ?? 0);
    // A paused node may still process such a request when it continues, as if no member were gone.
    return (
      Math.max(...latest) <= history.committed.length &&
      !inbox.some((input) => 'kind' in input && input.kind === 'changeMembership')
    );
  });
  let newest: Configuration | undefined;
  let newestIndex = -1;
  for (const { watch } of nodes) {
    const placed = watch.configurations.at(-1);
    if (placed !== undefined && placed.index > newestIndex && placed.configuration.voters.length > 0) {
      newest = placed.configuration;
      newestIndex = placed.index;
    }
  }
  if (!settled || newest === undefined || goneMember(newest, nodes) !== undefined) return false;
  return !includesMember(newest.voters, node.member) || newest.voters.length >= 3;
}

/** Ends all faults of this node. Faults between nodes belong to the network. */
export function heal(world: World, node: SimulatedNode): void {
  node.isHealed = true;
  node.crashAt = null;
  node.storageFails = null;
  node.files.disk.interfere = null;
  node.restoreFails = false;
  if (node.state === null) startNode(world, node);
  relieve(world, node);
}
