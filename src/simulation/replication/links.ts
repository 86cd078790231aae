/** Messages between simulated brokers. They arrive in order and late, and are lost when a link breaks. */
import type { PeerMessage } from '../../kafka/broker/replication/peer-messages.ts';
import { must } from '../../base/errors/assert.ts';
import { schedule, wholeTicks } from '../event-queue.ts';
import { drawChance } from '../../base/random/random.ts';
import { demand } from '../checks/violation.ts';
import { countFault } from '../faults.ts';
import { happened } from '../world.ts';
import type { BrokerWorld, Instance, Link } from './broker-world.ts';
import { drawDelayMs } from './plan.ts';
import { deliver } from './turns.ts';

const HELD_FACTOR = 100;

/** Each of the two brokers learns of the new link at its own time. */
export function linkInstances(world: BrokerWorld, one: Instance, other: Instance): void {
  const link: Link = { number: world.queue.scheduled, isCut: false, lastArrivalMs: new Map() };
  for (const [instance, peer] of [
    [one, other],
    [other, one],
  ] as const) {
    arriveInOrder(world, link, instance, () => {
      if ((instance.links.get(peer.slot.id)?.number ?? -1) > link.number) return;
      instance.links.set(peer.slot.id, link);
      instance.broker.onPeerConnected(peer.slot.id);
    });
  }
}

export function sendToBroker(world: BrokerWorld, from: Instance, id: number, message: PeerMessage): void {
  checkCorrelationId(from, message);
  const link = from.links.get(id);
  const to = world.seats[id - 1]?.instance ?? null;
  if (link === undefined || to === null || !link.lastArrivalMs.has(to)) return;
  if (link.isCut) {
    countFault(world.faults, 'brokerMessageCut');
    return;
  }
  arriveInOrder(world, link, to, () => {
    if (to.links.get(from.slot.id) !== link) return;
    happened(world, message.kind, id, from.slot.id);
    to.broker.onPeerMessage(from.slot.id, message);
  });
}

/** A response may reach a later incarnation of the broker, which must not take it for that of its own request. */
function checkCorrelationId({ slot, number }: Instance, message: PeerMessage): void {
  if (message.kind !== 'reach' && message.kind !== 'endTransaction' && message.kind !== 'call') return;
  const { correlationId } = message;
  demand(
    (slot.requestSenders.get(correlationId) ?? number) === number,
    'correlation id of one incarnation',
    () => `two incarnations of broker ${slot.id} have sent a request with the correlation id "${correlationId}"`,
  );
  slot.requestSenders.set(correlationId, number);
}

function arriveInOrder(world: BrokerWorld, { lastArrivalMs }: Link, to: Instance, arrive: () => void): void {
  const { queue, plan, random } = world;
  const isHeld = world.phase === 'faults' && drawChance(random, plan.heldRate);
  if (isHeld) countFault(world.faults, 'brokerMessageHeld');
  const lateMs = drawDelayMs(random, plan.linkMs * to.slot.slowFactor * (isHeld ? HELD_FACTOR : 1));
  const atMs = Math.max(queue.nowMs + wholeTicks(lateMs), lastArrivalMs.get(to) ?? 0);
  lastArrivalMs.set(to, atMs);
  schedule(queue, atMs - queue.nowMs, () => deliver(world, to, arrive));
}

/** Messages in flight still arrive. Later ones are lost until there is a new link. */
export function cutLink(one: Instance, other: Instance): void {
  const link = one.links.get(other.slot.id);
  if (link !== undefined) link.isCut = true;
}

export function linkAgain(world: BrokerWorld, one: number, other: number): void {
  const [first, second] = [one, other].map((id) => must(world.seats[id - 1], 'a broker').instance);
  if (first && second) linkInstances(world, first, second);
}
