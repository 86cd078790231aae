/** How a simulated broker starts, how it receives the metadata, and what happens to its reports. */
import { ExceptionGuard } from '../../kafka/broker/connection/exception-guard.ts';
import { ControlledBroker } from '../../kafka/broker/control/controlled-broker.ts';
import type { BrokerOptions } from '../../kafka/broker/shell.ts';
import type { StoreResult, StoreMethod } from '../../metadata/store/broker-calls.ts';
import type { AlterIsr } from '../../metadata/operations.ts';
import { drawChance, drawFraction } from '../../base/random/random.ts';
import { schedule } from '../event-queue.ts';
import { countFault } from '../faults.ts';
import { happened, log } from '../world.ts';
import type { BrokerWorld, Instance, Slot } from './broker-world.ts';
import { linkInstances, sendToBroker } from './links.ts';
import { drawDelayMs } from './plan.ts';
import type { Proposed } from './simulated-metadata.ts';
import { deliver } from './turns.ts';

export const LOG_FOLDER = 'logs';
const CLUSTER = {
  clusterId: 'simulated',
  folder: LOG_FOLDER,
  heartbeatEveryMs: 1e9,
  maxLogBytes: Number.POSITIVE_INFINITY,
  autoCreateTopics: false,
  defaultPartitions: 1,
  defaultReplicationFactor: 1,
  initialRebalanceDelayMs: 0,
  strict: false,
  authorization: null,
} satisfies Omit<BrokerOptions, 'id' | 'incarnationId'>;
/** A store abandons a call after this many of its usual delays. */
const PATIENCE = 20;

/** As in a cluster, the broker registers once it is connected. */
export function startInstance(world: BrokerWorld, slot: Slot): void {
  world.instances += 1;
  slot.disk.makeFolder(LOG_FOLDER);
  const options = { id: slot.id, incarnationId: String(world.instances), ...CLUSTER };
  const controlled = new ControlledBroker(options, slot.disk, {
    guard: new ExceptionGuard((error) => {
      throw error;
    }),
    notify: () => undefined,
    // Every input is followed by a flush.
    flushSoon: () => undefined,
    nextTurn: () => new Promise((resolve) => deliver(world, instance, resolve)),
    drainStore: () => Promise.resolve(true),
    now: () => world.queue.nowMs,
    unixMs: () => Math.floor(world.queue.nowMs),
    log: (_level, message) => log(world, () => `broker ${slot.id}: ${message}`),
    sendToBroker: (id, message) => sendToBroker(world, instance, id, message),
    offsetsVersion: (groupId) => world.metadata.offsetVersions.get(groupId),
    callGroups: (method, [given], done) => {
      if (method === 'fetchOffsets')
        callStore(world, instance, { method, given }, done as (response: StoreResult) => void);
    },
    callStore: (method, [given], done) => {
      callStore(world, instance, { method, given }, done as (response: StoreResult) => void);
    },
  });
  const { broker } = controlled;
  const instance: Instance = {
    slot,
    number: world.instances,
    broker,
    controlled,
    links: new Map(),
    waiting: null,
    isFlushDue: false,
    wakesAtMs: -1,
  };
  slot.instance = instance;
  happened(world, 'brokerStarts', slot.id, instance.number);
  log(world, () => `broker ${slot.id} starts`);
  for (const other of world.seats)
    if (other !== slot && other.instance !== null) linkInstances(world, instance, other.instance);
  publishTo(world, instance);
  const { id } = slot;
  const addr = `broker-${id}:9092`;
  const incarnationId = String(instance.number);
  world.metadata.apply('register_broker', { id, addr, incarnationId, logsId: broker.logsId, takesOver: true });
  const brokerEpoch = world.metadata.index;
  deliver(world, instance, () => broker.register(brokerEpoch, () => undefined));
}

// ------------------------------------------------------------ the metadata

export function publish(world: BrokerWorld): void {
  for (const { instance } of world.seats) if (instance !== null) publishTo(world, instance);
}

/** A slow broker may miss states that held only briefly. */
function publishTo(world: BrokerWorld, instance: Instance): void {
  const { image, index } = world.metadata;
  const lateMs = drawDelayMs(world.random, world.plan.metadataMs * instance.slot.metadataFactor);
  schedule(world.queue, lateMs, () => {
    deliver(world, instance, () => {
      if (index <= instance.broker.imageIndex) return;
      happened(world, 'image', instance.slot.id, index);
      instance.broker.applyImage(image, index);
    });
  });
}

interface Call {
  readonly method: StoreMethod | 'fetchOffsets';
  readonly given: unknown;
}

/**
 * The broker may never receive the response to a report or an operation, which may take effect before or after that, or
 * not at all.
 */
function callStore(world: BrokerWorld, instance: Instance, call: Call, done: (response: StoreResult) => void): void {
  if (!['alterIsr', 'propose', 'query', 'fetchOffsets'].includes(call.method)) return;
  const { random, queue, plan } = world;
  const isLost = world.phase === 'faults' && drawChance(random, plan.lostAnswerRate);
  const arrivesMs = isLost
    ? drawFraction(random) * 2 * PATIENCE * plan.metadataMs
    : drawDelayMs(random, plan.metadataMs);
  const isApplied = !isLost || drawChance(random, 0.7);
  const answer = (value: StoreResult, lateMs: number): void => {
    schedule(queue, lateMs, () => {
      deliver(world, instance, () => done(value));
    });
  };
  schedule(queue, arrivesMs, () => {
    if (!isApplied) return;
    const value = answerTo(world, call);
    happened(world, call.method, instance.slot.id, 'error' in value ? 0 : 1);
    log(world, () => `broker ${instance.slot.id} calls ${JSON.stringify(call)}: ${JSON.stringify(value)}`);
    if (!isLost) answer(value, drawDelayMs(random, plan.metadataMs));
  });
  if (!isLost) return;
  countFault(world.faults, 'lostIsrAnswer');
  answer({ error: { code: 'OutcomeUnknown', message: 'nobody knows' } }, plan.metadataMs * PATIENCE);
}

function answerTo({ metadata }: BrokerWorld, { method, given }: Call): StoreResult {
  if (method === 'alterIsr') return metadata.apply('alter_isr', given as AlterIsr);
  if (method === 'fetchOffsets') return metadata.query({ type: 'fetch_offsets', groupId: given });
  const response = method === 'query' ? metadata.query(given) : metadata.propose(given as Proposed);
  return 'error' in response ? response : { value: { index: metadata.index, value: response.value } };
}
