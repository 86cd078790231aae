/** The complete state of one simulation of brokers. */
import type { Broker } from '../../kafka/broker/broker.ts';
import type { ControlledBroker } from '../../kafka/broker/control/controlled-broker.ts';
import type { PartitionKey } from '../../kafka/broker/log/partition-state.ts';
import type { CorrelationId } from '../../kafka/broker/replication/peer-messages.ts';
import type { Random } from '../../base/random/random.ts';
import { EMPTY_DIGEST } from '../digest.ts';
import { FaultyDisk } from '../disk/faulty-disk.ts';
import { createEventQueue } from '../event-queue.ts';
import type { Stage } from '../world.ts';
import type { Ledger } from './ledger.ts';
import type { ReplicationPlan } from './plan.ts';
import { SimulatedMetadata } from './simulated-metadata.ts';

/**
 * The connection between two broker incarnations. If it breaks, messages in flight are lost, and a new link replaces
 * it.
 */
export interface Link {
  /** Higher than the number of any earlier link. */
  readonly number: number;
  isCut: boolean;
  /** By receiver: no message arrives before the one ahead of it. */
  readonly lastArrivalMs: Map<Instance, number>;
}

/** One run of a broker's thread. */
export interface Instance {
  readonly slot: Slot;
  readonly number: number;
  readonly broker: Broker;
  readonly controlled: ControlledBroker;
  /** Keyed by the other broker's id. */
  readonly links: Map<number, Link>;
  /** Inputs that arrived while the broker is paused. Null if it is not paused. */
  waiting: (() => void)[] | null;
  isFlushDue: boolean;
  wakesAtMs: number;
}

/** One broker, with everything that outlives its threads. */
export interface Slot {
  readonly id: number;
  disk: FaultyDisk;
  /** The high watermarks of the partitions that it led at the end of its last turn. */
  readonly highWatermarks: Map<PartitionKey, number>;
  /** Older copies of its partitions' folders, by path. */
  readonly backups: Map<string, ReturnType<FaultyDisk['copyFolder']>>;
  /** By correlation id: the number of the incarnation that has sent a request with it. */
  readonly requestSenders: Map<CorrelationId, number>;
  /** The running incarnation, or null if the broker is down. */
  instance: Instance | null;
  /** Whether the last incarnation has ended and the cluster has not noticed yet. */
  isEnding: boolean;
  /** Messages to and from this broker take this many times as long. */
  slowFactor: number;
  metadataFactor: number;
}

export interface BrokerWorld extends Stage {
  readonly plan: ReplicationPlan;
  readonly seats: readonly Slot[];
  readonly metadata: SimulatedMetadata;
  readonly ledgers: Map<PartitionKey, Ledger>;
  /** Checks a broker after each input, and at the end of each turn. */
  readonly watch: (world: BrokerWorld, instance: Instance, hasFlushed: boolean) => void;
  instances: number;
  /** The one broker whose files may be damaged in this run. Null if none has been chosen yet. */
  victim: Slot | null;
}

export interface RunOptions {
  readonly seed: number;
  readonly only?: ReadonlySet<number>;
  readonly taken?: Map<number, string>;
  readonly log?: (line: string) => void;
}

export function createWorld(
  options: RunOptions,
  random: Random,
  plan: ReplicationPlan,
  watch: BrokerWorld['watch'],
): BrokerWorld {
  const { seed, only = null, taken = null, log = null } = options;
  const queue = createEventQueue();
  const seats = Array.from({ length: plan.brokers }, (_, position): Slot => ({
    id: position + 1,
    disk: new FaultyDisk(),
    highWatermarks: new Map(),
    backups: new Map(),
    requestSenders: new Map(),
    instance: null,
    isEnding: false,
    slowFactor: 1,
    metadataFactor: 1,
  }));
  return {
    plan,
    random,
    queue,
    seats,
    watch,
    metadata: new SimulatedMetadata(() => queue.nowMs),
    ledgers: new Map(),
    instances: 0,
    victim: null,
    faults: {},
    actions: { seed, only, taken },
    events: 0,
    traceDigest: EMPTY_DIGEST,
    phase: 'faults',
    log,
  };
}

export function isQuiet({ plan: { quiet }, queue }: BrokerWorld): boolean {
  return quiet !== null && queue.nowMs >= quiet.fromMs && queue.nowMs < quiet.toMs;
}
