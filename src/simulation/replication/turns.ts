/**
 * The turns of a simulated broker, as in its thread: it processes everything that has arrived, and then sends its
 * messages. A crash during a disk call ends the broker in the middle of a turn.
 */
import { drawChance } from '../../base/random/random.ts';
import { schedule } from '../event-queue.ts';
import { countFault } from '../faults.ts';
import { DiskCrash } from '../disk/faulty-disk.ts';
import { happened, log } from '../world.ts';
import type { BrokerWorld, Instance, Slot } from './broker-world.ts';
import { drawDelayMs } from './plan.ts';

/** Delivers an input to this broker incarnation, after all earlier ones. Does nothing once it has ended. */
export function deliver(world: BrokerWorld, instance: Instance, input: () => void): void {
  if (instance.slot.instance !== instance) return;
  if (instance.waiting === null) {
    take(world, instance, 'input', input);
    if (!instance.isFlushDue) flushSoon(world, instance);
  } else instance.waiting.push(input);
}

function take(world: BrokerWorld, instance: Instance, kind: 'input' | 'flush', input: () => void): void {
  try {
    input();
    world.watch(world, instance, kind === 'flush');
  } catch (error) {
    if (!(error instanceof DiskCrash)) throw error;
    countFault(world.faults, 'brokerKilledAtDiskCall');
    endInstance(world, instance.slot);
  }
}

/** Everything that arrives at the same time belongs to one turn. */
function flushSoon(world: BrokerWorld, instance: Instance): void {
  instance.isFlushDue = true;
  schedule(world.queue, 0, () => {
    instance.isFlushDue = false;
    flush(world, instance);
  });
}

function flush(world: BrokerWorld, instance: Instance): void {
  if (instance.slot.instance !== instance || instance.waiting !== null) return;
  take(world, instance, 'flush', () => {
    const wakesAtMs = instance.broker.flush();
    if (wakesAtMs === instance.wakesAtMs) return;
    instance.wakesAtMs = wakesAtMs;
    schedule(world.queue, Math.max(0, wakesAtMs - world.queue.nowMs), () => {
      if (instance.wakesAtMs === wakesAtMs) flush(world, instance);
    });
  });
}

export function resumeInstance(world: BrokerWorld, instance: Instance): void {
  const waiting = instance.waiting ?? [];
  instance.waiting = null;
  for (const input of waiting) deliver(world, instance, input);
  flushSoon(world, instance);
}

/**
 * Ends a broker like the end of its thread: written data survives. Other brokers take over its partitions once the
 * cluster notices. If it never does, the next incarnation takes over the registration.
 */
export function endInstance(world: BrokerWorld, slot: Slot): void {
  if (slot.instance === null) return;
  slot.instance = null;
  slot.disk.endProcess();
  happened(world, 'brokerEnds', slot.id, 0);
  log(world, () => `broker ${slot.id} ends`);
  slot.isEnding = true;
  const isLost = world.phase === 'faults' && drawChance(world.random, world.plan.lostAnswerRate);
  schedule(world.queue, drawDelayMs(world.random, world.plan.metadataMs), () => {
    slot.isEnding = false;
    if (isLost) countFault(world.faults, 'brokerEndUnheard');
    else world.metadata.apply('update_broker', { id: slot.id, change: { status: 'unreachable' } });
  });
}
