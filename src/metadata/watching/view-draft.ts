/**
 * Builds the next image of a view from the previous one and the received steps. A record that is equal to the one it
 * replaces stays the same object, and an unchanged image stays the same image.
 */
import { must } from '../../base/errors/assert.ts';
import { withChanges } from '../buckets.ts';
import type { Chunk } from '../image.ts';
import { PARTITIONS_PER_CHUNK, topicBucket, TopicRecord } from '../image.ts';

import type { BrokerInfo, PartitionInfo, TopicInfo } from '../model.ts';
import { settingsKey, type ResourceSettings } from '../model.ts';
import type { ImageStep } from './image-steps.ts';
import { ViewImage } from './view-image.ts';

export class ViewDraft {
  readonly #base: ViewImage;
  readonly #whole: boolean;
  /** Null: the broker was removed. */
  readonly #brokers = new Map<number, Readonly<BrokerInfo> | null>();
  readonly #topics = new Map<string, TopicDraft | null>();
  readonly #settings = new Map<string, ResourceSettings>();

  /** `whole`: everything that no step mentions is removed. */
  constructor(base: ViewImage, whole: boolean) {
    this.#base = base;
    this.#whole = whole;
  }

  take(step: ImageStep): void {
    switch (step.kind) {
      case 'broker':
        this.#brokers.set(step.info.id, kept(this.#base.brokers.get(step.info.id), step.info));
        return;
      case 'brokerGone':
        this.#brokers.set(step.id, null);
        return;
      case 'topic':
      case 'wholeTopic':
        this.#draftOf(step.info.name).replaceInfo(step.info, step.kind === 'wholeTopic');
        return;
      case 'topicGone':
        this.#topics.set(step.name, null);
        return;
      case 'partition':
        this.#draftOf(step.info.topic).put(step.info);
        return;
      case 'settings':
        this.#settings.set(settingsKey(step.info), step.info);
    }
  }

  finish(): ViewImage {
    const { brokers, topics, knownLists } = this.#base;
    const changedBrokers = this.#changedBrokers();
    const changedTopics = this.#changedTopics();
    const settings = this.#nextSettings();
    const hasSameSettings = settings === this.#base.settings;
    if (changedBrokers.size === 0 && changedTopics.size === 0 && hasSameSettings) return this.#base;
    const sameNames = [...changedTopics].every(([name, record]) => this.#base.findTopic(name)?.info === record?.info);
    const [nextBrokers] = withChanges([brokers], changedBrokers, () => 0);
    const lists = {
      brokers: changedBrokers.size === 0 ? knownLists.brokers : null,
      topics: sameNames ? knownLists.topics : null,
    };
    const nextTopics = withChanges(topics, changedTopics, topicBucket);
    return new ViewImage(must(nextBrokers, 'brokers'), nextTopics, lists, settings);
  }

  #nextSettings(): ViewImage['settings'] {
    const { settings } = this.#base;
    const next = new Map(this.#whole ? [] : settings);
    for (const [key, info] of this.#settings) {
      if (Object.keys(info.values).length === 0) next.delete(key);
      else next.set(key, info);
    }
    return isEqual([...settings], [...next]) ? settings : next;
  }

  #draftOf(name: string): TopicDraft {
    let draft = this.#topics.get(name);
    if (draft === undefined || draft === null) {
      draft = new TopicDraft(this.#base.findTopic(name));
      this.#topics.set(name, draft);
    }
    return draft;
  }

  #changedBrokers(): Map<number, Readonly<BrokerInfo> | null> {
    const { brokers } = this.#base;
    const changed = new Map<number, Readonly<BrokerInfo> | null>();
    if (this.#whole) for (const id of brokers.keys()) changed.set(id, null);
    for (const [id, info] of this.#brokers) {
      if ((brokers.get(id) ?? null) === info) changed.delete(id);
      else changed.set(id, info);
    }
    return changed;
  }

  #changedTopics(): Map<string, TopicRecord | null> {
    const changed = new Map<string, TopicRecord | null>();
    if (this.#whole) for (const bucket of this.#base.topics) for (const name of bucket.keys()) changed.set(name, null);
    for (const [name, draft] of this.#topics) {
      const record = draft?.finish() ?? null;
      if ((this.#base.findTopic(name) ?? null) === record) changed.delete(name);
      else changed.set(name, record);
    }
    return changed;
  }
}

class TopicDraft {
  readonly #base: TopicRecord | undefined;
  #info: Readonly<TopicInfo> | undefined;
  #chunks: Chunk[];
  readonly #copied = new Map<number, (PartitionInfo | null)[]>();

  constructor(base: TopicRecord | undefined) {
    this.#base = base;
    this.#info = base?.info;
    this.#chunks = [...(base?.chunks ?? [])];
  }

  replaceInfo(info: Readonly<TopicInfo>, whole: boolean): void {
    this.#info = kept(this.#base?.info, info);
    this.#chunks = withRoom(whole ? [] : this.#chunks, info.numPartitions);
    this.#copied.clear();
  }

  put(info: PartitionInfo): void {
    const position = Math.floor(info.partition / PARTITIONS_PER_CHUNK);
    const index = info.partition % PARTITIONS_PER_CHUNK;
    let chunk = this.#copied.get(position);
    if (chunk === undefined) {
      chunk = [...must(this.#chunks[position], 'a chunk for every partition of the topic')];
      this.#copied.set(position, chunk);
      this.#chunks[position] = chunk;
    }
    const before = this.#base?.chunks[position]?.[index];
    chunk[index] = before?.partitionEpoch === info.partitionEpoch ? kept(before, info) : info;
  }

  /** Returns the previous record if nothing has changed. */
  finish(): TopicRecord {
    const base = this.#base;
    const info = must(this.#info, 'the record of a topic comes before its partitions');
    const chunks = this.#chunks.map((chunk, position) => sameChunk(base?.chunks[position], chunk));
    const isAsBefore = base?.info === info && chunks.every((chunk, position) => chunk === base.chunks[position]);
    return isAsBefore ? base : new TopicRecord(info, chunks);
  }
}

/** Chunks for this many partitions. Unknown partitions are null. */
function withRoom(known: readonly Chunk[], numPartitions: number): Chunk[] {
  const chunks: Chunk[] = [];
  for (let start = 0; start < numPartitions; start += PARTITIONS_PER_CHUNK) {
    const length = Math.min(PARTITIONS_PER_CHUNK, numPartitions - start);
    const chunk = known[chunks.length] ?? [];
    const missing = new Array<null>(Math.max(0, length - chunk.length)).fill(null);
    chunks.push(missing.length === 0 ? chunk : [...chunk, ...missing]);
  }
  return chunks;
}

function sameChunk(before: Chunk | undefined, chunk: Chunk): Chunk {
  if (before?.length !== chunk.length) return chunk;
  return chunk.every((partition, index) => partition === before[index]) ? before : chunk;
}

/** Returns the previous record if the new one is equal. */
function kept<Info extends object>(before: Readonly<Info> | undefined, next: Readonly<Info>): Readonly<Info> {
  return before !== undefined && isEqual(before, next) ? before : next;
}

/** Compares plain data. */
function isEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  const names = Object.keys(a) as (keyof typeof a)[];
  return names.length === Object.keys(b).length && names.every((name) => isEqual(a[name], b[name]));
}
