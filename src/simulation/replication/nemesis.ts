/** The faults of simulated brokers. Each one is undone later, at the latest when the faults end. */
import { must, unreachable } from '../../base/errors/assert.ts';
import { topicIdOf } from '../../metadata/topic-id.ts';
import { drawChance, drawFraction, drawInteger, type Random } from '../../base/random/random.ts';
import { noteAction, repeat } from '../actions.ts';
import { changesDisk, FaultyDisk } from '../disk/faulty-disk.ts';
import { schedule } from '../event-queue.ts';
import { countFault } from '../faults.ts';
import { happened, log } from '../world.ts';
import { isQuiet, type BrokerWorld, type Instance, type Slot } from './broker-world.ts';
import { cutLink, linkAgain } from './links.ts';
import { LOG_FOLDER, startInstance } from './broker-lifecycle.ts';
import { BROKER_FAULTS, drawDelayMs, type BrokerFault } from './plan.ts';
import { endInstance, resumeInstance } from './turns.ts';
import { recordCommit, topicOf } from './watch.ts';

const MAX_CALLS = 30;
const SLOW_FACTORS = [10, 100, 1000] as const;
const MAX_FLAPS = 4;
const MAX_MOVES = 6;
const AGAIN_RATE = 0.5;
const AGAIN_FAULTS = ['kill', 'wipe', 'pause', 'isolate'] as const;
const SHORT_RATE = 0.3;
const FENCE_RATE = 0.5;

export function startBrokerNemesis(world: BrokerWorld): void {
  repeat(world, 'brokerNemesis', world.plan.faultEveryMs, (action) => {
    if (world.phase !== 'faults') return false;
    const { random } = action;
    const fault = drawFault(world, random);
    const slot = world.seats[drawInteger(random, 0, world.seats.length)];
    if (slot === undefined || isQuiet(world) || world.plan.isCalm) return true;
    happened(world, fault, slot.id, 0);
    noteAction(world, action, () => `${fault} at broker ${slot.id}`);
    strike(world, fault, slot, random);
    if (world.plan.faultWeights.damage > 0 && slot.disk.interfere === null) backUpFiles(slot);
    return true;
  });
}

function drawFault({ plan }: BrokerWorld, random: Random): BrokerFault {
  const total = BROKER_FAULTS.reduce((sum, fault) => sum + plan.faultWeights[fault], 0);
  let left = drawFraction(random) * total;
  return BROKER_FAULTS.find((fault) => (left -= plan.faultWeights[fault]) < 0) ?? 'kill';
}

/**
 * Some faults end about when the cluster learns of them. Often the same broker is hit again soon afterwards, when the
 * others have just begun to rely on it.
 */
function afterFault(world: BrokerWorld, slot: Slot, random: Random, undo: () => void): void {
  const { linkMs, metadataMs, faultLengthMs } = world.plan;
  const inFaults = (meanMs: number, act: () => void): void => {
    schedule(world.queue, drawDelayMs(random, meanMs), () => {
      if (world.phase === 'faults') act();
    });
  };
  inFaults(drawChance(random, SHORT_RATE) ? metadataMs : faultLengthMs, () => {
    undo();
    if (!drawChance(random, AGAIN_RATE)) return;
    const fault = AGAIN_FAULTS[drawInteger(random, 0, AGAIN_FAULTS.length)] ?? 'kill';
    inFaults(10 * linkMs + 3 * metadataMs, () => strike(world, fault, slot, random));
  });
}

function strike(world: BrokerWorld, fault: BrokerFault, slot: Slot, random: Random): void {
  const { instance } = slot;
  if (fault === 'recreateTopic') {
    recreateTopic(world, random);
    return;
  }
  if (instance === null) return;
  switch (fault) {
    case 'kill':
    case 'wipe':
      countFault(world.faults, fault === 'kill' ? 'brokerKilled' : 'brokerWiped');
      endInstance(world, slot);
      startLater(world, slot, random, fault === 'wipe');
      return;
    case 'damage':
      endInstance(world, slot);
      damageFiles(world, slot, random);
      startLater(world, slot, random, false);
      return;
    case 'restartAll':
      restartAll(world, slot, random);
      return;
    case 'killAtDiskCall':
      killAtDiskCall(world, instance, random);
      startLater(world, slot, random, false);
      return;
    case 'pause':
      pause(world, instance, random);
      return;
    case 'slowBroker':
    case 'lateMetadata':
      slowDown(world, slot, fault, random);
      return;
    case 'cutLink':
    case 'isolate':
      cut(world, instance, fault, random);
      return;
    case 'flap':
      flap(world, random, drawInteger(random, 1, MAX_FLAPS));
      return;
    case 'moveLeaders':
      moveLeaders(world, random, drawInteger(random, 1, MAX_MOVES + 1));
      return;
    default:
      unreachable(fault);
  }
}

/**
 * Restarts the broker once the cluster can no longer confuse the new incarnation's end with the previous one's. A
 * prepared kill may happen late, or never.
 */
function startLater(world: BrokerWorld, slot: Slot, random: Random, isWiped: boolean): void {
  afterFault(world, slot, random, () => {
    if (slot.instance !== null) slot.disk.interfere = null;
    else if (!slot.isEnding) {
      if (isWiped && world.victim === null && !isLastInSync(world, slot)) {
        slot.disk = new FaultyDisk();
        slot.highWatermarks.clear();
      }
      startInstance(world, slot);
    } else startLater(world, slot, random, isWiped);
  });
}

/** Restarts all brokers as when the process ends: no broker is fenced, and each leader leads again. */
function restartAll(world: BrokerWorld, damaged: Slot, random: Random): void {
  countFault(world.faults, 'allBrokersRestarted');
  const running = world.seats.filter(({ instance }) => instance !== null);
  for (const slot of running) {
    slot.instance = null;
    slot.disk.endProcess();
  }
  if (world.plan.faultWeights.damage > 0) damageFiles(world, damaged, random);
  for (const slot of running) startInstance(world, slot);
}

function isFenced({ metadata }: BrokerWorld, id: number): boolean {
  return metadata.image.brokers.get(id)?.status === 'unreachable';
}

/**
 * Whether the broker is a partition's last in-sync replica. Messages that only it has would rightly be lost for good.
 */
function isLastInSync({ metadata }: BrokerWorld, { id }: Slot): boolean {
  return metadata.partitions().some(({ isr }) => isr.length === 1 && isr.includes(id));
}

function killAtDiskCall(world: BrokerWorld, instance: Instance, random: Random): void {
  const { disk } = instance.slot;
  let left = drawInteger(random, 1, MAX_CALLS);
  disk.interfere = (call) => {
    if (changesDisk(call)) left -= 1;
    if (left > 0) return null;
    disk.interfere = null;
    // The checks after this turn never run, but followers and producers may already have heard of its commits.
    for (const replica of instance.broker.replicas) recordCommit(world, instance, replica);
    return 'crash';
  };
}

/**
 * Pauses a broker. A long pause looks like its death: others become leaders, and it learns of that when it continues.
 */
function pause(world: BrokerWorld, instance: Instance, random: Random): void {
  const { id } = instance.slot;
  countFault(world.faults, 'brokerPaused');
  instance.waiting ??= [];
  if (drawChance(random, FENCE_RATE)) fence(world, id);
  afterFault(world, instance.slot, random, () => {
    resumeInstance(world, instance);
    if (instance.slot.instance === instance) unfence(world, id);
  });
}

function fence({ metadata }: BrokerWorld, id: number): void {
  const brokerEpoch = metadata.image.brokers.get(id)?.brokerEpoch ?? 0;
  metadata.apply('fence_broker', { brokerId: id, brokerEpoch });
}

export function unfence(world: BrokerWorld, id: number): void {
  const { metadata } = world;
  const brokerEpoch = metadata.image.brokers.get(id)?.brokerEpoch ?? 0;
  if (isFenced(world, id)) metadata.apply('unfence_broker', { brokerId: id, brokerEpoch });
}

function slowDown(world: BrokerWorld, slot: Slot, fault: 'slowBroker' | 'lateMetadata', random: Random): void {
  const factor = SLOW_FACTORS[drawInteger(random, 0, SLOW_FACTORS.length)] ?? 1;
  countFault(world.faults, fault === 'slowBroker' ? 'brokerSlow' : 'brokerMetadataLate');
  if (fault === 'slowBroker') slot.slowFactor = factor;
  else slot.metadataFactor = factor;
  afterFault(world, slot, random, () => {
    if (fault === 'slowBroker') slot.slowFactor = 1;
    else slot.metadataFactor = 1;
  });
}

function cut(world: BrokerWorld, instance: Instance, fault: 'cutLink' | 'isolate', random: Random): void {
  const others = world.seats.filter(
    (slot) => slot !== instance.slot && (fault === 'isolate' || drawChance(random, 0.5)),
  );
  for (const other of others) if (other.instance !== null) cutLink(instance, other.instance);
  afterFault(world, instance.slot, random, () => {
    for (const other of others) linkAgain(world, instance.slot.id, other.id);
  });
}

/** Leaders appear dead and return at once, one after another, so that elections follow each other closely. */
function flap(world: BrokerWorld, random: Random, times: number): void {
  const partitions = world.metadata.partitions();
  const { leader = 0 } = partitions[drawInteger(random, 0, partitions.length)] ?? {};
  if ((world.seats[leader - 1]?.instance ?? null) === null) return;
  countFault(world.faults, 'quickElection');
  fence(world, leader);
  schedule(world.queue, drawDelayMs(random, world.plan.metadataMs), () => {
    if ((world.seats[leader - 1]?.instance ?? null) !== null) unfence(world, leader);
    if (times > 1) flap(world, random, times - 1);
  });
}

/**
 * All leaderships move between replicas that stay in sync, as if an operator moved them back and forth. A replica with
 * a shorter log may lead for a moment, and then the previous one again.
 */
function moveLeaders(world: BrokerWorld, random: Random, times: number): void {
  const { metadata, queue, plan, faults } = world;
  for (const { topic, partition, leader, leaderEpoch, isr } of metadata.partitions()) {
    const others = isr.filter((id) => id !== leader);
    const next = others[drawInteger(random, 0, others.length)];
    if (leader === 0 || next === undefined) continue;
    countFault(faults, 'quickMove');
    metadata.apply('update_leader', { topic, partition, leader: next, leaderEpoch: leaderEpoch + 1 });
  }
  if (times === 1) return;
  schedule(queue, drawDelayMs(random, plan.metadataMs), () => {
    if (world.phase === 'faults') moveLeaders(world, random, times - 1);
  });
}

function recreateTopic({ metadata, plan, faults }: BrokerWorld, random: Random): void {
  const topic = plan.topics[drawInteger(random, 0, plan.topics.length)];
  const alive = metadata.image.listBrokers().filter(({ status }) => status === 'alive');
  if (topic === undefined || alive.length < topic.replicationFactor) return;
  countFault(faults, 'topicCreatedAgain');
  metadata.apply('delete_topic', { name: topic.name });
  metadata.apply('create_topic', topic);
}

const DAMAGES = ['flip', 'cut', 'deleteFile', 'deleteFolder', 'olderCopy', 'olderCopy'] as const;

function backUpFiles({ disk, backups }: Slot): void {
  for (const name of disk.list(LOG_FOLDER)) {
    if (!name.startsWith('logs.')) backups.set(`${LOG_FOLDER}/${name}`, disk.copyFolder(`${LOG_FOLDER}/${name}`));
  }
}

/** Damages the files of a broker that is down, but only for partitions that another in-sync replica has too. */
function damageFiles(world: BrokerWorld, slot: Slot, random: Random): void {
  if ((world.victim ?? slot) !== slot) return;
  for (const { topic, partition, isr } of world.metadata.partitions()) {
    const folder = `${LOG_FOLDER}/${topic}-${partition}.${topicIdOf(topicOf(world.metadata.image, topic))}`;
    const files = slot.disk.list(folder).filter((name) => name.endsWith('.log'));
    if (files.length === 0 || isr.every((id) => id === slot.id)) continue;
    world.victim = slot;
    const damage = must(DAMAGES[drawInteger(random, 0, DAMAGES.length)], 'a damage');
    const path = `${folder}/${must(files[drawInteger(random, 0, files.length)], 'a file')}`;
    const backup = slot.backups.get(folder);
    if (damage !== 'olderCopy') damageFile(slot, damage === 'deleteFolder' ? folder : path, damage, random);
    else if (backup === undefined) continue;
    else slot.disk.putBack(folder, backup);
    countFault(world.faults, damage === 'olderCopy' ? 'brokerFilesOutdated' : 'brokerFilesDamaged');
    log(world, () => `broker ${slot.id}: ${damage} ${path}`);
  }
}

function damageFile({ disk }: Slot, path: string, damage: (typeof DAMAGES)[number], random: Random): void {
  if (damage === 'deleteFile' || damage === 'deleteFolder') {
    disk.remove(path);
    return;
  }
  const file = disk.open(path, 'write');
  const size = file.size();
  const [last = 0] = file.read(Math.max(0, size - 1), 1);
  if (size > 0 && damage === 'flip') file.write([Uint8Array.of(last ^ 1)], size - 1);
  else if (size > 0) file.truncate(drawInteger(random, 0, size));
  file.close();
}
