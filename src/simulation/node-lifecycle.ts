/**
 * How a simulated node starts, from whatever its files contain, and how it ends: by a crash, by a failing disk, or for
 * good.
 */
import { must } from '../base/errors/assert.ts';
import { ClusterError } from '../base/errors/errors.ts';
import { drawChance, drawInteger } from '../base/random/random.ts';
import type { StoredState } from '../consensus/raft/state.ts';
import { RaftNode } from '../consensus/node/raft-node.ts';
import { forgetTerm } from './checks/history.ts';
import { configurationsOnDisk } from './checks/log-checks.ts';
import { demand } from './checks/violation.ts';
import { createDisk, settle } from './disk/disk.ts';
import { DiskCrash } from './disk/faulty-disk.ts';
import { countFault, type FaultKind } from './faults.ts';
import { deliver, later } from './inputs.ts';
import { createMachine, emptySnapshot } from './machine.ts';
import {
  adoptSnapshot,
  closeFiles,
  createFiles,
  interfereAt,
  interruptWrite,
  openFiles,
  type FoundInFiles,
} from './disk/node-files.ts';
import { BROKER, createWatch, type Delivery, type SimulatedNode } from './simulated-node.ts';
import { SimulatedStore } from './store.ts';
import { happened, machineOptions, log, type World } from './world.ts';

const PEER_EVENT_DELAY_MS = 1;
/** How often a crash interrupts the recovery itself, and the latest change at which it does. */
const CRASH_IN_RECOVERY_RATE = 0.15;
const CHANGES_IN_RECOVERY = 10;
/** The fraction of crashes that end only the process, while the machine continues. */
const PROCESS_RATE = 0.3;

export function startNode(world: World, node: SimulatedNode): void {
  const stored = recoverNode(world, node);
  const { plan, random } = world;
  const { limits, policies } = plan;
  const { member, disk } = node;
  node.instanceId += 1;
  node.raft = new RaftNode({
    self: member,
    instanceId: node.instanceId,
    stored,
    limits,
    durations: plan,
    policies,
    random,
    isTracing: false,
  });
  node.raft.attachClient(BROKER);
  node.state = node.raft.state;
  node.machine = createMachine(machineOptions(world), disk.snapshot);
  node.store = new SimulatedStore(world, node);
  node.watch = createWatch(disk.term, disk.snapshot.description.index, configurationsOnDisk(disk));
  happened(world, 'start', node.position, node.disk.term);
  log(world, () => `node ${node.member.id} starts in term ${node.disk.term}`);
  for (const other of world.nodes) {
    if (other === node || other.state === null) continue;
    sendPeerEvent(world, other, { kind: 'peerUp', member: node.member });
    sendPeerEvent(world, node, { kind: 'peerUp', member: other.member });
  }
  world.turns.advance(node);
}

function recoverNode(world: World, node: SimulatedNode): StoredState {
  const { random } = world;
  const { files, disk, rotten } = node;
  const { term } = disk;
  // If a power failure erases both data and the mark for it, the disk cannot know what it lost.
  if (world.phase === 'faults' && !rotten && drawChance(random, CRASH_IN_RECOVERY_RATE)) {
    interfereAt(files.disk, drawInteger(random, 1, CHANGES_IN_RECOVERY), 'crash');
  }
  let found: FoundInFiles;
  try {
    found = openFiles(files, disk);
  } catch (error) {
    if (error instanceof DiskCrash) {
      countFault(world.faults, 'crashInRecovery');
      closeFiles(files, random, 'machine');
      found = openFiles(files, disk);
    } else {
      demand(rotten && isError(error, 'CorruptLog'), 'recovery', () => `node ${node.member.id}: ${String(error)}`);
      countFault(world.faults, 'refusedLog');
      log(world, () => `node ${node.member.id} is refused: ${String(error)}`);
      replaceMember(world, node);
      found = openFiles(node.files, node.disk);
    }
  }
  files.disk.interfere = null;
  node.rotten = false;
  if (disk.term < term) forgetTerm(world.history, term, node.member);
  if (found.lost) countFault(world.faults, 'unsyncedLost');
  return (adoptNewest(world, node) ?? found).stored;
}

/** As in a real cluster, these state machines start from the newest snapshot of any node. */
function adoptNewest(world: World, node: SimulatedNode): FoundInFiles | null {
  if (node.machine.inner.hosted.definition === undefined && world.workload.compared === undefined) return null;
  const others = world.nodes.filter((other) => other !== node).map(({ files }) => files);
  const found = adoptSnapshot(node.files, node.disk, others, node.disk.snapshot.description.configuration);
  if (found !== null) log(world, () => `node ${node.member.id} adopts the snapshot at ${found.stored.snapshot.index}`);
  return found;
}

/** Gives up the node's disk for good. A new, blank member takes its place, and must be added to the cluster. */
export function replaceMember(world: World, node: SimulatedNode): void {
  const { term } = node.disk;
  settle(node.disk, false);
  if (node.disk.term < term) forgetTerm(world.history, term, node.member);
  const { id, incarnation } = node.member;
  node.member = { id, incarnation: `a${Number(incarnation.slice(1)) + 1}` };
  node.disk = createDisk(emptySnapshot({ voters: [], learners: [] }));
  node.files = createFiles(node.member, world.plan);
  world.history.disks.push({ member: node.member, disk: node.disk });
}

/** Returns false if the node did not survive the call. */
export function useStorage(world: World, node: SimulatedNode, use: () => void): boolean {
  try {
    use();
    return true;
  } catch (error) {
    if (error instanceof DiskCrash) crashNode(world, node, 'crashAtDiskCall');
    else if (isError(error, 'StorageFailed')) {
      node.files.storage = null;
      crashNode(world, node, must(node.storageFails, 'a fault that made storage fail'));
    } else throw error;
    return false;
  }
}

function isError(error: unknown, code: ClusterError['code']): boolean {
  return error instanceof ClusterError && error.code === code;
}

export function crashNode(world: World, node: SimulatedNode, kind: FaultKind): void {
  if (node.state === null) return;
  countFault(world.faults, kind);
  endStorage(world, node, kind);
  happened(world, kind, node.position, node.disk.term);
  log(world, () => `node ${node.member.id} crashes: ${kind}`);
  node.state = null;
  node.raft = null;
  node.store = null;
  node.isBusy = false;
  node.inbox = [];
  node.paused = false;
  node.alarms.clear();
  node.leadership = null;
  node.crashAt = null;
  node.storageFails = null;
  if (!world.plan.notifiesPeers) return;
  const { member } = node;
  for (const other of world.nodes) {
    sendPeerEvent(world, other, (raft) => raft.peerLost(member));
    sendPeerEvent(world, other, { kind: 'peerDown', member });
  }
}

/** Faults that a power failure could hide, since it may also erase the mark that reveals them. */
const PROCESS_ONLY: ReadonlySet<FaultKind> = new Set<FaultKind>(['bitRot', 'olderCopy']);

/** If a node's storage fails, only that node ends. What it wrote before stays in the machine's memory. */
function endStorage({ random, faults }: World, { files, disk }: SimulatedNode, kind: FaultKind): void {
  const failed = files.storage === null;
  if (!failed && disk.unsynced !== null && !files.disk.hasCrashed) {
    interruptWrite(files, disk.unsynced.persist, random);
  }
  const processOnly =
    drawChance(random, PROCESS_RATE) || failed || PROCESS_ONLY.has(kind) || files.options.durability === 'os';
  if (processOnly) countFault(faults, 'processEnd');
  closeFiles(files, random, processOnly ? 'process' : 'machine');
}

function sendPeerEvent(world: World, to: SimulatedNode, input: Delivery): void {
  later(world, to, PEER_EVENT_DELAY_MS, () => deliver(world, to, input));
}
