/** The random parameters of a seed for brokers: their number and topics, all delays, and the possible faults. */
import { drawChance, drawFraction, drawInteger, type Random } from '../../base/random/random.ts';

export const BROKER_FAULTS = [
  'kill',
  'killAtDiskCall',
  'wipe',
  'damage',
  'restartAll',
  'pause',
  'slowBroker',
  'cutLink',
  'isolate',
  'lateMetadata',
  'flap',
  'moveLeaders',
  'recreateTopic',
] as const;
export type BrokerFault = (typeof BROKER_FAULTS)[number];

export interface TopicPlan {
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly firstLeaderEpoch: 0 | 1;
  readonly config: {
    readonly minInsyncReplicas: number;
    readonly segmentBytes: number;
    readonly extra: Readonly<Record<string, string>>;
  };
}

export interface ReplicationPlan {
  readonly brokers: number;
  readonly topics: readonly TopicPlan[];
  /** Average delays of messages: between brokers, from clients, and of the metadata in both directions. */
  readonly linkMs: number;
  readonly clientMs: number;
  readonly metadataMs: number;
  /** How often a leader never receives the result of its report. */
  readonly lostAnswerRate: number;
  /** How often a message between brokers is delayed, and with it all later ones on the same link. */
  readonly heldRate: number;
  readonly producers: number;
  readonly transactors: number;
  readonly produceEveryMs: number;
  readonly consumeEveryMs: number;
  readonly faultEveryMs: number;
  readonly faultLengthMs: number;
  readonly faultWeights: Readonly<Record<BrokerFault, number>>;
  readonly durationMs: number;
  /** A time without clients or new faults, longer than a follower may lag. Null if there is none. */
  readonly quiet: { readonly fromMs: number; readonly toMs: number } | null;
  /** In a calm run links are slow, but nothing fails, so every follower must stay in sync. */
  readonly isCalm: boolean;
}

const MAX_BROKERS = 5;
const COMPACTED_RATE = 0.5;
const DELETE_RETENTION = 'delete.retention.ms';
/** A small batch has about 80 bytes. */
const SEGMENT_BYTES = { from: 200, to: 1_500 } as const;
/**
 * The limit on batches. Long runs write more slowly, since their faults matter more and each batch costs time on every
 * replica.
 */
const MAX_BATCHES = 400;

const CALM_RATE = 0.06;
const QUIET_RATE = 0.3;
const QUIET_MS = 35_000;

export function drawReplicationPlan(random: Random): ReplicationPlan {
  const plan = drawChance(random, CALM_RATE) ? drawCalmPlan(random) : drawFaultyPlan(random);
  if (!drawChance(random, QUIET_RATE)) return plan;
  const fromMs = drawFraction(random) * plan.durationMs;
  return { ...plan, quiet: { fromMs, toMs: fromMs + QUIET_MS }, durationMs: plan.durationMs + QUIET_MS };
}

/**
 * Draws a plan without faults. Its segments are large: a fetch ends with its segment, so a follower on a slow link
 * could not keep up otherwise.
 */
function drawCalmPlan(random: Random): ReplicationPlan {
  const plan = drawFaultyPlan(random);
  const topics = plan.topics.map((topic) => ({ ...topic, config: { ...topic.config, segmentBytes: 1_000_000 } }));
  const steady = { durationMs: 45_000, produceEveryMs: 60, transactors: 0 };
  return { ...plan, ...steady, topics, linkMs: drawFraction(random) * 1_000, heldRate: 0, isCalm: true };
}

function drawFaultyPlan(random: Random): ReplicationPlan {
  const brokers = drawInteger(random, 2, MAX_BROKERS + 1);
  const faultWeights = {} as Record<BrokerFault, number>;
  for (const fault of BROKER_FAULTS) faultWeights[fault] = drawChance(random, 0.5) ? drawFraction(random) : 0;
  faultWeights.kill += 0.1;
  // A restart of all brokers ends every race that other faults have begun.
  faultWeights.restartAll /= 4;
  const durationMs = 5_000 + drawFraction(random) ** 2 * 60_000;
  const linkMs = 0.1 + drawFraction(random) ** 2 * 100;
  return {
    brokers,
    topics: Array.from({ length: drawInteger(random, 1, 3) }, (_, position) =>
      drawTopic(random, `t${position}`, brokers),
    ),
    linkMs,
    clientMs: 0.1 + drawFraction(random) ** 3 * 100,
    metadataMs: 0.1 + drawFraction(random) ** 3 * 500,
    lostAnswerRate: drawChance(random, 0.3) ? 0 : drawFraction(random) * 0.7,
    heldRate: drawChance(random, 0.5) ? 0 : drawFraction(random) ** 2 * 0.3,
    producers: drawInteger(random, 1, 5),
    transactors: drawChance(random, 0.5) ? 0 : drawInteger(random, 1, 4),
    produceEveryMs: Math.max(5 + drawFraction(random) ** 2 * 300, durationMs / MAX_BATCHES),
    consumeEveryMs: 50 + drawFraction(random) * 500,
    faultEveryMs: 50 + drawFraction(random) ** 2 * 2_500,
    faultLengthMs: 20 + drawFraction(random) ** 2 * 10_000,
    faultWeights,
    durationMs,
    quiet: null,
    isCalm: false,
  };
}

function drawTopic(random: Random, name: string, brokers: number): TopicPlan {
  // Most defects need a third replica, and a single replica has nothing to replicate.
  const replicationFactor = Math.min(brokers, drawInteger(random, 1, 5), 3);
  return {
    name,
    partitions: drawInteger(random, 1, 3),
    replicationFactor,
    firstLeaderEpoch: name === 't0' ? 0 : 1,
    config: {
      minInsyncReplicas: drawInteger(random, 1, replicationFactor + 1),
      segmentBytes: drawInteger(random, SEGMENT_BYTES.from, SEGMENT_BYTES.to),
      extra: drawChance(random, COMPACTED_RATE) ? drawCompaction(random) : {},
    },
  };
}

/** Each broker checks every 500 ms whether compaction is due. Tombstones are removed in some runs, not in all. */
function drawCompaction(random: Random): Readonly<Record<string, string>> {
  return {
    'cleanup.policy': 'compact',
    'min.cleanable.dirty.ratio': String(drawInteger(random, 0, 6) / 10),
    'min.compaction.lag.ms': String(drawChance(random, 0.7) ? 0 : drawInteger(random, 0, 5_000)),
    [DELETE_RETENTION]: String(Math.floor(drawFraction(random) ** 3 * 20_000)),
  };
}

/** Null if the topic is not compacted. */
export function deleteRetentionOf({ topics }: ReplicationPlan, topic: string): number | null {
  const retention = topics.find(({ name }) => name === topic)?.config.extra[DELETE_RETENTION];
  return retention === undefined ? null : Number(retention);
}

export function drawDelayMs(random: Random, meanMs: number): number {
  return -Math.log(1 - drawFraction(random)) * meanMs;
}
