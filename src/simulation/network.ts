/**
 * The simulated network. Each direction between two nodes has a delay, rates of loss, duplication and reordering, and
 * may be cut. The network decides when and how often a message arrives, and does not look at its content.
 */
import { must } from '../base/errors/assert.ts';
import { drawChance, drawFraction, drawInteger, type Random } from '../base/random/random.ts';
import { schedule, wholeTicks, type EventQueue } from './event-queue.ts';
import { countFault, type FaultCounts } from './faults.ts';
import type { Plan } from './plan.ts';

export interface Network {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly plan: Plan;
  readonly faults: FaultCounts;
  /**
   * Indexed by `from * STRIDE + to`: the number of cuts in this direction, and the arrival of its last ordered message.
   */
  readonly cuts: number[];
  readonly lastArrivalMs: number[];
  /** From now on no loss, duplication or reordering: everywhere, or in one direction. */
  calm: boolean;
  readonly calmDirections: boolean[];
  /** Messages and syncs take no time: see `probes.ts`. */
  isInstant: boolean;
  /** Some of the latest messages, which are delivered again after their nodes have restarted. */
  readonly old: (() => void)[];
  sent: number;
}

export interface Direction {
  readonly from: number;
  readonly to: number;
}

const STRIDE = 16;
const REMEMBERED = 32;
const REMEMBERED_ONE_IN = 5;
/** Without faults, a message takes at most this fraction of an election time-out (paper 5.6). */
const CALM_DELAY = 1 / 20;

export function createNetwork(queue: EventQueue, random: Random, plan: Plan, faults: FaultCounts): Network {
  const places = STRIDE * STRIDE;
  return {
    queue,
    random,
    plan,
    faults,
    cuts: Array.from({ length: places }, () => 0),
    lastArrivalMs: Array.from({ length: places }, () => 0),
    calm: false,
    calmDirections: Array.from({ length: places }, () => false),
    isInstant: false,
    old: [],
    sent: 0,
  };
}

export function cutDirections(network: Network, directions: readonly Direction[]): void {
  for (const { from, to } of directions) addCuts(network, from * STRIDE + to, 1);
}

/** Undoes one `cutDirections`. Other cuts of the same direction stay. */
export function joinDirections(network: Network, directions: readonly Direction[]): void {
  for (const { from, to } of directions) addCuts(network, from * STRIDE + to, -1);
}

function addCuts({ cuts }: Network, position: number, change: number): void {
  cuts[position] = must(cuts[position], 'a direction') + change;
}

export function healNetwork(network: Network): void {
  network.calm = true;
  network.cuts.fill(0);
}

export function healDirection(network: Network, { from, to }: Direction): void {
  network.calmDirections[from * STRIDE + to] = true;
  network.cuts[from * STRIDE + to] = 0;
}

/** Keeps a sample of the messages, to be delivered again later. */
function remember(network: Network, arrive: () => void): void {
  network.sent += 1;
  if (network.sent % REMEMBERED_ONE_IN === 0) network.old[(network.sent / REMEMBERED_ONE_IN) % REMEMBERED] = arrive;
}

/** Delivers some of the kept messages again, within the next `withinMs`. */
export function repeatOldMessages({ old, queue }: Network, random: Random, withinMs: number): void {
  for (let count = drawInteger(random, 1, REMEMBERED / 2); count > 0; count -= 1) {
    const arrive = old[drawInteger(random, 0, REMEMBERED)];
    const delayMs = drawFraction(random) * withinMs;
    if (arrive !== undefined) schedule(queue, delayMs, arrive);
  }
}

/** Schedules no, one or two arrivals of a message. */
export function transmit(network: Network, direction: Direction, arrive: () => void): void {
  const { plan, random, faults } = network;
  const position = direction.from * STRIDE + direction.to;
  const calm = network.calm || network.calmDirections[position] === true;
  remember(network, arrive);
  if (must(network.cuts[position], 'a direction') > 0) {
    countFault(faults, 'messageCut');
    return;
  }
  if (calm) {
    const lateMs = network.isInstant ? 0 : Math.min(drawDelayMs(network), plan.electionTimeoutMs * CALM_DELAY);
    arriveInOrder(network, position, lateMs, arrive);
    return;
  }
  if (drawChance(random, plan.dropRate)) {
    countFault(faults, 'messageDropped');
    return;
  }
  transmitOnce(network, position, arrive);
  if (drawChance(random, plan.duplicateRate)) {
    countFault(faults, 'messageDuplicated');
    const lateMs = drawInteger(random, 0, Math.ceil(plan.electionTimeoutMs * 2));
    schedule(network.queue, drawDelayMs(network) + lateMs, arrive);
  }
}

function transmitOnce(network: Network, position: number, arrive: () => void): void {
  const { plan, random, queue, lastArrivalMs } = network;
  const delayMs = drawDelayMs(network);
  if (!drawChance(random, plan.reorderRate)) {
    arriveInOrder(network, position, delayMs, arrive);
    return;
  }
  const arrivalMs = queue.nowMs + wholeTicks(delayMs) + wholeTicks(drawFraction(random) * plan.reorderDelayMs);
  if (arrivalMs < must(lastArrivalMs[position], 'a direction')) countFault(network.faults, 'messageReordered');
  else if (plan.reorderDelayMs > 0) countFault(network.faults, 'messageDelayed');
  schedule(queue, arrivalMs - queue.nowMs, arrive);
}

function arriveInOrder({ queue, lastArrivalMs }: Network, position: number, delayMs: number, arrive: () => void): void {
  const arrivalMs = Math.max(queue.nowMs + wholeTicks(delayMs), must(lastArrivalMs[position], 'a direction'));
  lastArrivalMs[position] = arrivalMs;
  schedule(queue, arrivalMs - queue.nowMs, arrive);
}

function drawDelayMs({ plan, random }: Network): number {
  return plan.minimumDelayMs - Math.log(1 - drawFraction(random)) * plan.meanDelayMs;
}
