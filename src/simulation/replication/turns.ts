/**
 * The turns of a simulated broker, as in its thread: it processes everything that has arrived, and then sends its
 * messages. A crash during a disk call ends the broker in the middle of a turn.
 */
import { drawChance } from '../../random/random.js';
import { schedule } from '../event-queue.js';
import { countFault } from '../faults.js';
import { DiskCrash } from '../disk/faulty-disk.js';
import { happened, log } from '../world.js';
import type { BrokerWorld, Life, Seat } from './broker-world.js';
import { drawDelayMs } from './plan.js';

/** Delivers an input to this broker incarnation, after all earlier ones. Does nothing once it has ended. */
export function deliver(world: BrokerWorld, life: Life, input: () => void): void {
  if (life.seat.life !== life) return;
  if (life.waiting === null) {
    take(world, life, 'input', input);
    if (!life.isFlushDue) flushSoon(world, life);
  } else life.waiting.push(input);
}

function take(world: BrokerWorld, life: Life, kind: 'input' | 'flush', input: () => void): void {
  try {
    input();
    world.watch(world, life, kind === 'flush');
  } catch (error) {
    if (!(error instanceof DiskCrash)) throw error;
    countFault(world.faults, 'brokerKilledAtDiskCall');
    endLife(world, life.seat);
  }
}

/** Everything that arrives at the same time belongs to one turn. */
function flushSoon(world: BrokerWorld, life: Life): void {
  life.isFlushDue = true;
  schedule(world.queue, 0, () => {
    life.isFlushDue = false;
    flush(world, life);
  });
}

function flush(world: BrokerWorld, life: Life): void {
  if (life.seat.life !== life || life.waiting !== null) return;
  take(world, life, 'flush', () => {
    const wakesAtMs = life.broker.flush();
    if (wakesAtMs === life.wakesAtMs) return;
    life.wakesAtMs = wakesAtMs;
    schedule(world.queue, Math.max(0, wakesAtMs - world.queue.nowMs), () => {
      if (life.wakesAtMs === wakesAtMs) flush(world, life);
    });
  });
}

export function resumeLife(world: BrokerWorld, life: Life): void {
  const waiting = life.waiting ?? [];
  life.waiting = null;
  for (const input of waiting) deliver(world, life, input);
  flushSoon(world, life);
}

/**
 * Ends a broker like the end of its thread: written data survives. Other brokers take over its partitions once the
 * cluster notices. If it never does, the next incarnation takes over the registration.
 */
export function endLife(world: BrokerWorld, seat: Seat): void {
  if (seat.life === null) return;
  seat.life = null;
  seat.disk.endProcess();
  happened(world, 'brokerEnds', seat.id, 0);
  log(world, () => `broker ${seat.id} ends`);
  seat.isEnding = true;
  const isLost = world.phase === 'faults' && drawChance(world.random, world.plan.lostAnswerRate);
  schedule(world.queue, drawDelayMs(world.random, world.plan.metadataMs), () => {
    seat.isEnding = false;
    if (isLost) countFault(world.faults, 'brokerEndUnheard');
    else world.metadata.apply('update_broker', { id: seat.id, change: { status: 'unreachable' } });
  });
}
