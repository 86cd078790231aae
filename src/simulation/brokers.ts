/**
 * The simulated brokers: they send heartbeats to the node that they believe leads, fall silent, return and shut down.
 * `checks/session-checks.ts` checks the leaders' decisions. Here the broker's view is checked: after an accepted
 * heartbeat, no leader may fence it for silence before its session is over on the slowest possible clock.
 */
import { must } from '../base/errors/assert.ts';
import { drawChance, drawFraction, drawInteger, type Random } from '../base/random/random.ts';
import type { StoreToHost } from '../consensus/ports/messages.ts';
import type { OperationResult } from '../metadata/operation-result.ts';
import { isFenced } from '../metadata/broker-states.ts';
import { findBroker, listBrokers } from '../metadata/image.ts';
import type { BrokerHeartbeat, HeartbeatAnswer } from '../metadata/model.ts';
import type { FenceBroker } from '../metadata/operations.ts';
import { noteAction, repeat, type Action } from './actions.ts';
import { beginLeadership, checkCommand, noteHeartbeat, type SessionWatch } from './checks/session-checks.ts';
import { demand } from './checks/violation.ts';
import { deliverRead } from './inputs.ts';
import { BROKERS } from './workloads/metadata-workload.ts';
import type { SimulatedNode } from './simulated-node.ts';
import { happened, log, type ProposedCommand, type World } from './world.ts';

interface SentBeat {
  readonly beat: BrokerHeartbeat;
  readonly sentMs: number;
  /** The controller's latest response, or null before the first. */
  heard: Heard | null;
}

interface Heard {
  readonly position: number;
  readonly instanceId: number;
  readonly admission: number | null;
}

export interface Brokers {
  reads: number;
  /** Heartbeats that were sent, by read id. */
  readonly sent: Map<number, SentBeat>;
  /** For each broker, the latest heartbeat whose response said that it is not fenced. */
  readonly accepted: Map<number, SentBeat>;
  /** Keyed by broker. */
  readonly silentUntilMs: Map<number, number>;
  readonly leaving: Set<number>;
  readonly watch: SessionWatch;
  /** Fences for silence that controllers have proposed and that are not applied yet, by attempt. */
  readonly fences: Map<number, FenceBroker>;
  stopped: boolean;
}

/** The first read id. It keeps these ids separate from those of other reads and requests. */
const FIRST_READ = 2_000_000;
/** The heartbeats of all brokers together. */
const BEATS_PER_SESSION = 15;
const SILENCE_RATE = 0.03;
const LONGEST_SILENCE_SESSIONS = 2.5;
const LEAVING_RATE = 0.03;
const STAYING_RATE = 0.2;
const STALE_RATE = 0.03;
const REPORTED_INDEX_RATE = 0.3;
const CLOCK_TICK_MS = 1;

export function createBrokers(): Brokers {
  const sent = new Map<number, SentBeat>();
  return {
    reads: FIRST_READ,
    sent,
    accepted: new Map(),
    silentUntilMs: new Map(),
    leaving: new Set(),
    watch: {
      leaderships: new Map(),
      shutdownRequests: ({ position, instanceId }, { brokerId, brokerEpoch }) =>
        [...sent.values()].flatMap(({ beat, heard }) => {
          const isThere = heard?.position === position && heard.instanceId === instanceId && beat.shuttingDown === true;
          return isThere && beat.brokerId === brokerId && beat.brokerEpoch === brokerEpoch ? [heard] : [];
        }),
    },
    fences: new Map(),
    stopped: false,
  };
}

export function startBrokers(world: World, brokers: Brokers): void {
  if (world.nodes.every(({ machine }) => machine.inner.controlled === undefined)) return;
  repeat(world, 'brokers', world.plan.brokerSessionTimeoutMs / BEATS_PER_SESSION, (action) => {
    if (!brokers.stopped) act(world, brokers, action);
    return !brokers.stopped;
  });
}

function act(world: World, brokers: Brokers, action: Action): void {
  const { random } = action;
  const { brokerSessionTimeoutMs } = world.plan;
  const { nowMs } = world.queue;
  const brokerId = drawInteger(random, 1, BROKERS + 1);
  if (drawChance(random, SILENCE_RATE)) {
    const silenceMs = drawFraction(random) * LONGEST_SILENCE_SESSIONS * brokerSessionTimeoutMs;
    brokers.silentUntilMs.set(brokerId, nowMs + silenceMs);
  }
  const changesItsMind = drawChance(random, brokers.leaving.has(brokerId) ? STAYING_RATE : LEAVING_RATE);
  if (changesItsMind && !brokers.leaving.delete(brokerId)) brokers.leaving.add(brokerId);
  if (nowMs < (brokers.silentUntilMs.get(brokerId) ?? 0)) return;
  const leaders = world.nodes.filter(({ leadership }) => leadership?.role === 'leader');
  const node = leaders[drawInteger(random, 0, Math.max(1, leaders.length))];
  const beat = node === undefined ? null : heartbeatOf(world, brokers, brokerId, random);
  if (node === undefined || beat === null) return;
  brokers.reads += 1;
  const id = brokers.reads;
  brokers.sent.set(id, { beat, sentMs: nowMs, heard: null });
  happened(world, 'beat', node.position, id);
  noteAction(world, action, () => `broker ${brokerId} sends a heartbeat to node ${node.member.id}`);
  deliverRead(world, node, { id, requests: [{ type: 'broker_heartbeat', ...beat }] });
}

/** Returns null if the broker knows no registration of its own. */
function heartbeatOf(world: World, { leaving }: Brokers, brokerId: number, random: Random): BrokerHeartbeat | null {
  const { machine } = freshestOf(world);
  const info = findBroker(must(machine.inner.controlled, 'metadata').image(), brokerId);
  if (info === undefined) return null;
  return {
    brokerId,
    brokerEpoch: drawChance(random, STALE_RATE) ? Math.max(0, info.brokerEpoch - 1) : info.brokerEpoch,
    shuttingDown: leaving.has(brokerId),
    resources: { cpuCores: drawInteger(random, 1, 3) },
    ...(drawChance(random, REPORTED_INDEX_RATE) ? { appliedIndex: machine.appliedIndex } : {}),
  };
}

function freshestOf({ nodes }: World): SimulatedNode {
  return nodes.reduce((best, node) => (node.machine.appliedIndex > best.machine.appliedIndex ? node : best));
}

/**
 * Whether all brokers whose sessions can expire are fenced. Call it once all brokers have stopped sending heartbeats.
 */
export function areAllFenced(world: World): boolean {
  const { controlled } = freshestOf(world).machine.inner;
  if (controlled === undefined) return true;
  return listBrokers(controlled.image()).every((broker) => broker.supervised !== true || isFenced(broker));
}

/** Ignores a read that is not a heartbeat. */
export function noteBeatArrived(world: World, brokers: Brokers, node: SimulatedNode, id: number): void {
  const sent = brokers.sent.get(id);
  if (sent === undefined) return;
  sent.heard = { position: node.position, instanceId: node.instanceId, admission: node.store?.admission ?? null };
  noteHeartbeat(world, brokers.watch, node, sent.beat);
}

export function noteControllerResult(brokers: Brokers, message: StoreToHost): void {
  if (message.kind === 'readAnswers' && message.parked.length === 0) {
    noteReported(brokers, message.batch, message.values[0]);
  } else if (message.kind === 'parkedAnswers') {
    for (const result of message.answers) if ('value' in result) noteReported(brokers, result.batch, result.value);
  }
}

function noteReported({ sent, accepted }: Brokers, id: number, value: unknown): void {
  const known = must(sent.get(id), 'an answer to a heartbeat');
  sent.delete(id);
  const result = value as OperationResult<HeartbeatAnswer>;
  if ('error' in result) return;
  const { brokerId } = known.beat;
  if (result.value.fenced) accepted.delete(brokerId);
  else if (known.sentMs >= (accepted.get(brokerId)?.sentMs ?? 0)) accepted.set(brokerId, known);
}

export function noteLeadership(world: World, { watch }: Brokers, node: SimulatedNode): void {
  beginLeadership(world, watch, node);
}

export function noteCommand(world: World, brokers: Brokers, node: SimulatedNode, command: ProposedCommand): void {
  const fence = checkCommand(world, brokers.watch, node, command.bytes);
  if (fence !== null) brokers.fences.set(command.attempt, fence);
}

export function checkFence(world: World, brokers: Brokers, attempt: number): void {
  const fence = brokers.fences.get(attempt);
  if (fence === undefined) return;
  brokers.fences.delete(attempt);
  const last = brokers.accepted.get(fence.brokerId);
  if (last?.beat.brokerEpoch !== fence.brokerEpoch) return;
  const { brokerSessionTimeoutMs, clockSkew } = world.plan;
  const silentMs = world.queue.nowMs - last.sentMs;
  log(world, () => `broker ${fence.brokerId} is fenced`);
  demand(
    silentMs >= brokerSessionTimeoutMs * (1 - clockSkew) - CLOCK_TICK_MS,
    'sessions of brokers',
    () =>
      `broker ${fence.brokerId} is fenced ${silentMs} ms after a heartbeat, where ${brokerSessionTimeoutMs} are due`,
  );
}
