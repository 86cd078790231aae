/**
 * Copies topics, their messages and the committed offsets of consumer groups to another cluster. It can be interrupted
 * at any time, and a later run continues.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '../../base/errors/assert.ts';
import { KafkaError, type KafkaClient } from '../client/client.ts';
import { createProducer } from '../client/writing.ts';
import type { Clusters } from './continuing.ts';
import { copyPartition, type Copying } from './copying.ts';
import { migrateGroups, type GroupsReport } from './groups.ts';
import { inParallel } from './in-parallel.ts';
import { splitSettings } from './later-settings.ts';
import { PARTITIONS_AT_ONCE, type PlannedPartition, type PlannedTopic } from './plan.ts';
import { writeCheckpoints, type Checkpoint } from './positions.ts';
import { rangeText } from './source-warnings.ts';
import { TargetSettings } from './target-settings.ts';
import { createTopic, readSettings, topicsOf } from './topics.ts';

export interface Counts {
  /** The number of messages that this run has copied. */
  messages: number;
  bytes: number;
  /** The number of completed partitions. */
  partitions: number;
}

export interface Run extends Clusters {
  /** On abort, the work stops after the current requests, and the progress is recorded. */
  readonly signal: AbortSignal;
  readonly onProgress: (counts: Readonly<Counts>) => void;
  readonly onRemark: (line: string) => void;
}

const BETWEEN_NOTES_MS = 1_000;

/** Returns null for the groups if the signal ended the work. */
export async function migrate(
  run: Run,
  topics: readonly PlannedTopic[],
): Promise<{ readonly counts: Counts; readonly groups: GroupsReport | null }> {
  const ids = await createMissing(run.target, topics);
  const counts = { messages: 0, bytes: 0, partitions: 0 };
  const noteOf = (planned: PlannedTopic, { topicPartition, position }: PlannedPartition): Checkpoint => {
    const pair = { source: planned.sourceId, target: ids.get(planned.topic.name) ?? '' };
    return { ...topicPartition, ids: pair, position: { ...position } };
  };
  const all = topics.flatMap((planned) => planned.partitions.map((partition) => ({ planned, partition })));
  const noted = new Map<PlannedPartition, number>();
  const note = async (): Promise<void> => {
    const moved = all.filter(({ partition }) => noted.get(partition) !== partition.position.source);
    const notes = moved.map(({ planned, partition }) => noteOf(planned, partition));
    await writeCheckpoints(run.target, notes);
    for (const [index, { partition }] of moved.entries()) noted.set(partition, notes[index]?.position.source ?? 0);
  };
  await note(); // a later run recognises the topics, whatever happens from here on
  const settings = await prepareSettings(run, topics);
  const lift: Copying['lift'] = (topic, code) => must(settings.get(topic), 'a planned topic').lift(code);
  const partitions = all.map(({ partition }) => partition);
  const finish = async (): Promise<void> => {
    for (const each of settings.values()) {
      for (const line of await each.finish()) run.onRemark(line);
    }
  };
  try {
    await copyAll({ ...run, lift }, partitions, counts, note);
  } catch (error) {
    if (run.signal.aborted) throw error;
    for (const { topicPartition, position, end } of partitions) {
      if (position.source < end) run.onRemark(`${rangeText(topicPartition, position.source, end)} are not copied`);
    }
    run.onRemark('the offsets of consumer groups are not copied');
    await finish().catch(() => run.onRemark('the topics do not have their final settings yet'));
    throw error;
  }
  if (run.signal.aborted) return { counts, groups: null };
  await finish();
  return { counts, groups: await migrateGroups(run, topics) };
}

async function prepareSettings(
  { source, target, onRemark }: Run,
  planned: readonly PlannedTopic[],
): Promise<ReadonlyMap<string, TargetSettings>> {
  const topics = planned.map(({ topic }) => topic);
  const [here, there] = await Promise.all([readSettings(source, topics), readSettings(target, topics)]);
  const brokers = (await target.describe()).brokers.map(({ nodeId }) => nodeId);
  const prepared = new Map<string, TargetSettings>();
  for (const { topic, settings } of planned) {
    const own = new TargetSettings(target, brokers, topic, settings);
    const remarks = await own.prepare(must(here.get(topic.name), 'settings'), must(there.get(topic.name), 'settings'));
    for (const line of remarks) onRemark(line);
    prepared.set(topic.name, own);
  }
  return prepared;
}

/** Returns the ids of the topics in the target, by their names. */
async function createMissing(
  target: KafkaClient,
  topics: readonly PlannedTopic[],
): Promise<ReadonlyMap<string, string>> {
  const { controllerId } = await target.describe();
  for (const { topic, targetId, settings } of topics) {
    if (targetId !== null) continue;
    const { early } = splitSettings(settings);
    const refusal = await createTopic(target, controllerId, { topic, settings: early, validateOnly: false });
    if (refusal !== null) throw new KafkaError(refusal.code, `Cannot create topic "${topic.name}": ${refusal.reason}`);
  }
  for (;;) {
    const ids = new Map(topicsOf(await target.describe()).map(({ name, id }) => [name, id]));
    const missing = topics.find(({ topic }) => !ids.has(topic.name));
    if (missing === undefined) return ids;
    await target.pause(`topic ${missing.topic.name} is being created`);
  }
}

async function copyAll(
  run: Run & Pick<Copying, 'lift'>,
  partitions: readonly PlannedPartition[],
  counts: Counts,
  note: () => Promise<void>,
): Promise<void> {
  const producer = await createProducer(run.target);
  const onWritten = (messages: number, bytes: number): void => {
    counts.messages += messages;
    counts.bytes += bytes;
    run.onProgress(counts);
  };
  const ended = new AbortController();
  const noting = noteRegularly(note, ended.signal);
  const signal = AbortSignal.any([run.signal, ended.signal]);
  try {
    await inParallel(partitions, PARTITIONS_AT_ONCE, async ({ topicPartition, position, end }) => {
      if (signal.aborted) return;
      try {
        await copyPartition({ ...run, producer, signal, onWritten }, topicPartition, position, end);
      } catch (error) {
        ended.abort(); // the others stop as well
        throw error;
      }
      if (position.source >= end) counts.partitions += 1;
      run.onProgress(counts);
    });
  } finally {
    ended.abort();
    await noting;
  }
  await note();
}

/** Records the progress periodically. A failed checkpoint is written with the next one. */
async function noteRegularly(note: () => Promise<void>, signal: AbortSignal): Promise<void> {
  for (;;) {
    await sleep(BETWEEN_NOTES_MS, undefined, { signal }).catch(() => undefined);
    if (signal.aborted) return;
    await note().catch(() => undefined);
  }
}
