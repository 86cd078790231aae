/**
 * Checks how a leader's controller handles heartbeats (KIP-631). No broker is fenced for silence before it was silent
 * for a whole session, counted while that leader was awake and leading. A broker that asks to shut down is fenced once
 * it leads nothing. A decision holds until the metadata shows it, whatever arrives in the meantime. Only heartbeats
 * that arrived are recorded.
 */
import { isFenced } from '../../metadata/broker-states.ts';
import { eachTopicRecord, findBroker, listPartitionsOf, type Image } from '../../metadata/image.ts';
import type { BrokerHeartbeat } from '../../metadata/model.ts';
import { decodeOperation } from '../../metadata/operation-codec.ts';
import type { FenceBroker, RecordHeartbeats } from '../../metadata/operations.ts';
import { must } from '../../base/errors/assert.ts';
import { readAwakeMs } from '../own-time.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import type { World } from '../world.ts';
import { demand } from './violation.ts';

interface Contact {
  readonly atMs: number;
  isWrittenDown: boolean;
}

/** The heartbeats that a node has received during its current or last leadership. */
interface Leadership {
  readonly sinceMs: number;
  /** Keyed by registration. */
  readonly contacts: Map<string, Contact>;
  /** Registrations for which a fence was proposed, until a heartbeat of the fenced broker arrives. */
  readonly fenced: Set<string>;
}

/** A shutdown request that has arrived and has no response yet. */
interface ShutdownRequest {
  /**
   * The admission that was open when the request arrived. A later one may carry out an earlier decision, made in
   * another state.
   */
  readonly admission: number | null;
}

export interface SessionWatch {
  /** Keyed by the node's position in the simulation. */
  readonly leaderships: Map<number, Leadership>;
  /** The requests of this registration to this node. */
  readonly shutdownRequests: (node: SimulatedNode, registration: FenceBroker) => readonly ShutdownRequest[];
}

const CLOCK_TICK_MS = 1;

const keyOf = ({ brokerId, brokerEpoch }: FenceBroker): string => `${brokerId}:${brokerEpoch}`;

export function beginLeadership(world: World, { leaderships }: SessionWatch, node: SimulatedNode): void {
  leaderships.set(node.position, { sinceMs: readAwakeMs(world, node), contacts: new Map(), fenced: new Set() });
}

export function noteHeartbeat(world: World, watch: SessionWatch, node: SimulatedNode, beat: BrokerHeartbeat): void {
  const leadership = watch.leaderships.get(node.position);
  if (leadership === undefined) return;
  leadership.contacts.set(keyOf(beat), { atMs: readAwakeMs(world, node), isWrittenDown: false });
  const info = findBroker(imageOf(node), beat.brokerId);
  if (info !== undefined && isFenced(info)) leadership.fenced.delete(keyOf(beat));
}

/** Checks a command. Returns it if it fences a silent broker, and otherwise null. */
export function checkCommand(
  world: World,
  watch: SessionWatch,
  node: SimulatedNode,
  command: Uint8Array,
): FenceBroker | null {
  const { type, data } = decodeOperation(command) as { type: string; data: unknown };
  if (type === 'record_heartbeats') checkRecords(watch, node, data as RecordHeartbeats);
  return type === 'fence_broker' && isForSilence(world, watch, node, data as FenceBroker)
    ? (data as FenceBroker)
    : null;
}

function leadershipOf({ leaderships }: SessionWatch, { position }: SimulatedNode): Leadership {
  return must(leaderships.get(position), 'who proposes leads');
}

function imageOf({ machine }: SimulatedNode): Image {
  return must(machine.inner.controlled, 'metadata').image();
}

function isForSilence(world: World, watch: SessionWatch, node: SimulatedNode, fence: FenceBroker): boolean {
  const { sinceMs, contacts, fenced } = leadershipOf(watch, node);
  const silentMs = readAwakeMs(world, node) - Math.max(sinceMs, contacts.get(keyOf(fence))?.atMs ?? 0);
  const { brokerSessionTimeoutMs } = world.plan;
  const isDue = silentMs >= brokerSessionTimeoutMs - CLOCK_TICK_MS;
  const isDecided = fenced.has(keyOf(fence));
  fenced.add(keyOf(fence));
  if (isDue || isDecided) return isDue;
  const requests = watch.shutdownRequests(node, fence);
  demand(
    requests.length > 0,
    'sessions of brokers',
    () =>
      `node ${node.member.id} fences broker ${fence.brokerId} after ${silentMs} ms of silence, ` +
      `where ${brokerSessionTimeoutMs} are due`,
  );
  const isAtOnce = requests.every(({ admission }) => admission === node.store?.admission);
  demand(
    !isAtOnce || !leadsAny(imageOf(node), fence.brokerId),
    'sessions of brokers',
    () => `node ${node.member.id} lets broker ${fence.brokerId} shut down, which still leads`,
  );
  return false;
}

function leadsAny(image: Image, brokerId: number): boolean {
  return [...eachTopicRecord(image)].flatMap(listPartitionsOf).some(({ leader }) => leader === brokerId);
}

/** A broker that is not supervised yet may be recorded repeatedly, until it is. */
function checkRecords(watch: SessionWatch, node: SimulatedNode, { brokers }: RecordHeartbeats): void {
  const image = imageOf(node);
  const { contacts } = leadershipOf(watch, node);
  for (const registration of brokers) {
    const info = findBroker(image, registration.brokerId);
    const contact = contacts.get(keyOf(registration));
    demand(
      info?.supervised !== true || contact?.isWrittenDown === false,
      'sessions of brokers',
      () => `node ${node.member.id} writes a heartbeat of broker ${registration.brokerId} down, which it has not heard`,
    );
    if (contact !== undefined) contact.isWrittenDown = true;
  }
}
