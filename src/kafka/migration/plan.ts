/** Compares both clusters before anything is written, and finds what is missing in the target and what prevents it. */
import { must } from '../../base/errors/assert.ts';
import { KafkaError, type ClusterDescription, type TopicPartition } from '../client/client.ts';
import { findEnd, findStart } from '../client/reading.ts';
import { findRemaining, type Clusters, type Remaining } from './continuing.ts';
import { inParallel } from './in-parallel.ts';
import { checkpointKey, readCheckpoints, type Checkpoint, type Position } from './positions.ts';
import { findHeldBack, findOverdue } from './source-warnings.ts';
import {
  alterSettings,
  createTopic,
  hasCompaction,
  readSettings,
  REFUSES_SETTING,
  topicsOf,
  type Refusal,
  type Settings,
  type Topic,
} from './topics.ts';

export interface PlannedPartition {
  readonly topicPartition: TopicPartition;
  /** The copy position, which advances while the partition is copied. */
  readonly position: Position;
  readonly end: number;
}

export interface PlannedTopic {
  /** The topic as it will be in the target. */
  readonly topic: Topic;
  readonly sourceId: string;
  /** Null: the topic does not exist in the target yet. */
  readonly targetId: string | null;
  /** The settings that the target accepts. */
  readonly settings: Settings;
  readonly partitions: readonly PlannedPartition[];
}

export interface Plan {
  readonly topics: readonly PlannedTopic[];
  /** What will differ in the target. */
  readonly remarks: readonly string[];
  /** The settings and messages that will be missing in the target. The rest is copied, and the command fails. */
  readonly omissions: readonly string[];
  /** What prevents the migration. */
  readonly refusals: readonly string[];
}

export const PARTITIONS_AT_ONCE = 8;
const ADVICE = 'delete it there, or choose other topics with --topic';
const MIN_ISR = 'min.insync.replicas';
/** These settings name brokers of the source. */
const OF_BROKERS: ReadonlySet<string> = new Set([
  'leader.replication.throttled.replicas',
  'follower.replication.throttled.replicas',
]);

interface Comparison extends Clusters {
  readonly there: ClusterDescription;
  readonly existing: ReadonlyMap<string, Topic>;
  readonly notes: ReadonlyMap<string, Checkpoint>;
  readonly remarks: string[];
  readonly omissions: string[];
  readonly refusals: string[];
}

/** `names`: null for all topics. */
export async function planMigration(clusters: Clusters, names: readonly string[] | null): Promise<Plan> {
  const [here, there] = await Promise.all([clusters.source.describe(), clusters.target.describe()]);
  const all = topicsOf(here).sort((one, other) => (one.name < other.name ? -1 : 1));
  const unknown = names?.find((name) => !all.some((topic) => topic.name === name));
  if (unknown !== undefined)
    throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', `Topic "${unknown}" does not exist in the source cluster.`);
  const chosen = all.filter(({ name }) => names?.includes(name) ?? true);
  const comparison: Comparison = {
    ...clusters,
    there,
    existing: new Map(topicsOf(there).map((topic) => [topic.name, topic])),
    notes: await readCheckpoints(clusters.target),
    remarks: [],
    omissions: [],
    refusals: [],
  };
  const settings = await readSettings(clusters.source, chosen);
  const topics: PlannedTopic[] = [];
  for (const topic of chosen) {
    const { own: given, effective } = must(settings.get(topic.name), 'the settings of a topic');
    const own = new Map(given);
    for (const name of OF_BROKERS) {
      if (own.delete(name))
        comparison.remarks.push(`topic ${topic.name} does not need ${name}: it names brokers of the source`);
    }
    const existing = comparison.existing.get(topic.name);
    const planned =
      existing === undefined
        ? await planNew(comparison, topic, own)
        : await planExisting(comparison, topic, existing, own);
    if (planned === null) continue;
    topics.push(planned);
    await inParallel(planned.partitions, PARTITIONS_AT_ONCE, async ({ topicPartition, position, end }) => {
      comparison.remarks.push(
        ...(await findOverdue(clusters.source, topicPartition, [position.source, end], effective)),
      );
      comparison.omissions.push(...(await findHeldBack(clusters.source, topicPartition, end)));
    });
  }
  return { topics, remarks: comparison.remarks, omissions: comparison.omissions, refusals: comparison.refusals };
}

async function planNew(comparison: Comparison, topic: Topic, settings: Settings): Promise<PlannedTopic | null> {
  const { source, there, remarks } = comparison;
  const replicationFactor = Math.min(topic.replicationFactor, there.brokers.length);
  if (replicationFactor < topic.replicationFactor) {
    const brokers = there.brokers.length;
    remarks.push(
      `topic ${topic.name} gets ${replicationFactor} of ${topic.replicationFactor} replicas: ` +
        `the target has ${brokers} broker${brokers === 1 ? '' : 's'}`,
    );
  }
  const target = { ...topic, replicationFactor };
  const accepted = await findAccepted(comparison, target, settings, (some) =>
    createTopic(comparison.target, there.controllerId, { topic: target, settings: some, validateOnly: true }),
  );
  if (accepted === null) return null;
  const partitions = await inParallel(partitionsOf(topic), PARTITIONS_AT_ONCE, async (topicPartition) => {
    const [start, end] = await Promise.all([findStart(source, topicPartition), findEnd(source, topicPartition)]);
    return { topicPartition, position: { source: start, target: 0 }, end };
  });
  return { topic: target, sourceId: topic.id, targetId: null, settings: accepted, partitions };
}

/** Returns the settings that pass `check`, and names the others. Null: the target refuses the topic itself. */
async function findAccepted(
  { omissions, refusals }: Comparison,
  topic: Topic,
  wanted: Settings,
  check: (settings: Settings) => Promise<Refusal | null>,
): Promise<Settings | null> {
  const { replicationFactor } = topic;
  const settings = new Map(wanted);
  const omit = (name: string, reason: string): void => {
    omissions.push(`topic ${topic.name} does not get ${name}=${wanted.get(name) ?? ''}: ${reason}`);
  };
  if (Number(settings.get(MIN_ISR) ?? 1) > replicationFactor) {
    settings.set(MIN_ISR, String(replicationFactor));
    omit(MIN_ISR, `it gets ${replicationFactor}, which is its replication factor in the target`);
  }
  let refusal = await check(settings);
  if (refusal !== null && REFUSES_SETTING.has(refusal.code)) {
    for (const [name, value] of [...settings]) {
      const own = await check(new Map([[name, value]]));
      if (own === null || !REFUSES_SETTING.has(own.code)) continue;
      settings.delete(name);
      omit(name, own.reason);
    }
    refusal = await check(settings);
  }
  if (refusal === null) return settings;
  refusals.push(`the target refuses topic ${topic.name}: ${refusal.reason}`);
  return null;
}

async function planExisting(
  comparison: Comparison,
  topic: Topic,
  existing: Topic,
  settings: Settings,
): Promise<PlannedTopic | null> {
  const { notes, refusals } = comparison;
  if (existing.partitions !== topic.partitions) {
    const counts = `${existing.partitions} partitions in the target, and ${topic.partitions} in the source`;
    refusals.push(`topic ${topic.name} has ${counts}; ${ADVICE}`);
    return null;
  }
  const isCompacted = hasCompaction(settings);
  const found = await inParallel(partitionsOf(topic), PARTITIONS_AT_ONCE, async (topicPartition) => {
    const note = notes.get(checkpointKey(topicPartition));
    const isOwn = note?.ids.source === topic.id && note.ids.target === existing.id;
    return {
      topicPartition,
      remaining: await findRemaining(comparison, topicPartition, { note: isOwn ? note : null, isCompacted }),
    };
  });
  const partitions: PlannedPartition[] = [];
  for (const { topicPartition, remaining } of found) {
    if (typeof remaining === 'string') {
      refusals.push(`topic ${topic.name} exists in the target, and ${remaining}; ${ADVICE}`);
      return null;
    }
    partitions.push({ topicPartition, ...(remaining satisfies Remaining) });
  }
  const accepted = await findAccepted(comparison, existing, settings, (some) =>
    alterSettings(comparison.target, topic.name, some, true),
  );
  if (accepted === null) return null;
  return { topic: existing, sourceId: topic.id, targetId: existing.id, settings: accepted, partitions };
}

function partitionsOf({ name, partitions }: Topic): TopicPartition[] {
  return Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition }));
}
