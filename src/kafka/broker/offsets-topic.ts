/**
 * Emulates `__consumer_offsets`. Every broker describes the topic, and one leads it. The leader opens its logs at the
 * first read, and appends the latest group changes before each read. The logs are neither replicated nor persisted: the
 * next leader writes the groups again, at higher offsets.
 */
import { ByteWriter } from '../protocol/bytes.ts';
import { codecOf } from '../protocol/codec.ts';
import type { Fields } from '../protocol/fields.ts';
import { emptyBatch, placeBatch } from '../protocol/record-batch.ts';
import { batchOf, type KeyedMessage } from '../protocol/records.ts';
import { RECORD_TYPES, type GroupEntry } from '../protocol/schemas/offsets-topic.ts';
import { listPartitionsOf, type TopicRecord } from '../../metadata/image.ts';
import { idOfEntry } from '../../metadata/offsets-topic/entries.ts';
import type { OffsetsTopicChanges } from '../../metadata/offsets-topic/changes.ts';
import {
  OFFSETS_TOPIC,
  OFFSETS_TOPIC_ID,
  OFFSETS_TOPIC_KEY,
  offsetsTopicRecord,
  offsetsTopicState,
  partitionOfGroup,
  type OffsetsTopicState,
} from '../../metadata/offsets-topic/state.ts';
import type { Coordinators } from './coordinators.ts';
import type { Deadlines } from './deadlines.ts';
import type { LogFolder } from './log-folder.ts';
import type { BrokerOptions, BrokerShell } from './shell.ts';
import { stateOf, type PartitionState } from './log/partition-state.ts';
import { brokerSetting } from './settings/catalog.ts';
import type { Replica } from './replication/replica.ts';
import { ViewImage } from '../../metadata/watching/view-image.ts';
import { releaseOf } from '../protocol/releases.ts';

/** How often the leader polls for group changes while a Fetch is waiting. */
const POLL_MS = 50;
/** Offsets are reserved for this many more records than are at hand. A change of leader skips the unused ones. */
const SPARE_OFFSETS = 1_000;
const RECORDS_PER_BATCH = 100;

interface Host {
  readonly options: BrokerOptions;
  readonly shell: BrokerShell;
  readonly image: ViewImage;
  readonly logs: LogFolder;
  readonly deadlines: Deadlines;
  readonly coordinators: Coordinators;
  open(state: PartitionState, origin: 'new'): void;
  drop(record: TopicRecord): void;
  replicaOf(topic: TopicRecord['info'], partition: number): Replica | undefined;
  grew(replica: Replica, bytes: number): void;
}

/** What this broker has written since it opened the logs. */
interface Written {
  readonly record: TopicRecord;
  /** By partition: the offset of its next record. */
  readonly next: number[];
  /** By `idOfEntry`: a tombstone for each key that has a value. */
  readonly keys: Map<string, GroupEntry>;
  /** The topic's state after this broker's last offset reservation. */
  state: OffsetsTopicState;
  index: number;
}

export class OffsetsTopic {
  readonly #broker: Host;
  #record: TopicRecord | null = null;
  #written: Written | null = null;
  /** The reads that wait for the next round. Null: no round is under way. */
  #waiting: (() => void)[] | null = null;
  #pollsUntil = 0;
  #isPollSet = false;

  constructor(broker: Host) {
    this.#broker = broker;
  }

  /** As in Kafka, the setting counts only until the topic is first used. */
  get partitions(): number {
    const { image, options } = this.#broker;
    const { ends } = offsetsTopicState(image.settings.get(OFFSETS_TOPIC_KEY));
    return ends.length || brokerSetting(options, 'offsets.topic.num.partitions');
  }

  get record(): TopicRecord {
    const { coordinators } = this.#broker;
    return (this.#record ??= offsetsTopicRecord(this.partitions, coordinators.find('group', OFFSETS_TOPIC)?.id ?? 0));
  }

  get wasRead(): boolean {
    return this.#pollsUntil > 0;
  }

  /** False if an ordinary topic has the name. */
  isNamed(name: string, topicId = ''): boolean {
    const isMeant = name === OFFSETS_TOPIC || topicId === OFFSETS_TOPIC_ID;
    return isMeant && this.#broker.image.findTopic(OFFSETS_TOPIC) === this.record;
  }

  /** The same image, in which this topic is found by its name. Its lists of topics stay as they are. */
  within(image: ViewImage): ViewImage {
    return new ImageWithOffsetsTopic(image, this);
  }

  /** Call this once the broker has a new image. */
  update(): void {
    this.#record = null;
    if (this.#written !== null && !this.#leads) this.#close();
  }

  /**
   * Calls `read` once the logs contain every earlier change, or the metadata store has failed to respond. `waitMs`: the
   * Fetch's maximum wait.
   */
  beforeRead(read: () => void, waitMs = 0): void {
    this.#pollsUntil = Math.max(this.#pollsUntil, this.#broker.shell.now() + waitMs);
    if (!this.#leads) read();
    else if (this.#waiting === null) this.#catchUp([this.#broker.deadlines.guard(read)]);
    else this.#waiting.push(this.#broker.deadlines.guard(read));
  }

  get #leads(): boolean {
    return this.isNamed(OFFSETS_TOPIC) && this.record.chunks[0]?.[0]?.leader === this.#broker.options.id;
  }

  #catchUp(reads: readonly (() => void)[]): void {
    const waiting: (() => void)[] = (this.#waiting = []);
    this.#ask(() => {
      if (waiting.length > 0) this.#catchUp(waiting);
      else this.#waiting = null;
      for (const read of reads) read();
      this.#pollLater();
    });
  }

  #pollLater(): void {
    const { deadlines, shell } = this.#broker;
    if (this.#isPollSet || shell.now() >= this.#pollsUntil) return;
    this.#isPollSet = true;
    deadlines.add(shell.now() + POLL_MS, () => {
      this.#isPollSet = false;
      this.beforeRead(() => undefined);
    });
  }

  #ask(done: () => void): void {
    const written = this.#written;
    const query = { type: 'offsets_topic_news', ...(written && { afterIndex: written.index }) };
    this.#broker.shell.callStore('query', [query], (response) => {
      const changes = 'error' in response ? null : (response.value.value as OffsetsTopicChanges);
      if (changes === null || !this.#leads) done();
      else if (written === this.#written && isSame(written?.state ?? changes, changes)) this.#take(changes, done);
      else {
        // There was a reset, or another broker has led in between.
        this.#close();
        this.#ask(done);
      }
    });
  }

  #take(changes: OffsetsTopicChanges, done: () => void): void {
    const written = this.#written;
    const byPartition = this.#sort(changes);
    const counts = byPartition.map(({ length }, partition) => {
      const start = changes.starts[partition] ?? 0;
      const end = changes.ends[partition] ?? 0;
      const isShort = written === null ? length > 0 || end > start : (written.next[partition] ?? 0) + length > end;
      return isShort ? length + SPARE_OFFSETS : 0;
    });
    const write = (state: OffsetsTopicState): void => {
      const ends = counts.map((count, partition) => (changes.ends[partition] ?? 0) + count);
      if (this.#leads && written === this.#written && isSame(state, { ...changes, ends })) {
        const into = Object.assign(written ?? this.#open(state, counts), { state, index: changes.index });
        for (const [partition, entries] of byPartition.entries()) this.#write(into, partition, entries);
        done();
      } else this.#ask(done);
    };
    if (written !== null && counts.every((count) => count === 0)) write(changes);
    else {
      this.#broker.shell.callStore('propose', [{ type: 'reserve_records', data: { counts } }], (response) => {
        if ('error' in response) done();
        else write(response.value.value as OffsetsTopicState);
      });
    }
  }

  #sort({ entries, isWhole, ends }: OffsetsTopicChanges): GroupEntry[][] {
    const present = new Set(isWhole ? entries.map(idOfEntry) : []);
    const gone = isWhole ? [...(this.#written?.keys ?? [])].filter(([id]) => !present.has(id)) : [];
    const sorted = Array.from({ length: ends.length || this.partitions }, (): GroupEntry[] => []);
    for (const entry of [...gone.map(([, tombstone]) => tombstone), ...entries])
      sorted[partitionOfGroup(entry.key.groupId, sorted.length)]?.push(entry);
    return sorted;
  }

  /** `counts`: what was just reserved. */
  #open(state: OffsetsTopicState, counts: readonly number[]): Written {
    const record = offsetsTopicRecord(counts.length, this.#broker.options.id);
    const next = state.ends.map((end, partition) => end - (counts[partition] ?? 0));
    this.#written = { record, next, keys: new Map(), state, index: 0 };
    const written = this.#written;
    for (const info of listPartitionsOf(record)) this.#broker.open(stateOf(record.info, info), 'new');
    for (const [partition, start] of state.starts.entries())
      if (start > 0) this.#change(partition, ({ log }) => log.truncateFullyAndStartAt(start));
    return written;
  }

  #write({ next, keys, state }: Written, partition: number, entries: readonly GroupEntry[]): void {
    const unixMs = this.#broker.shell.unixMs();
    const isOld = releaseOf(this.#broker.options).isBefore('4.1');
    const append = (batch: Uint8Array, count: number): void => {
      placeBatch(batch, next[partition] ?? 0, 0);
      next[partition] = (next[partition] ?? 0) + count;
      this.#change(partition, (replica) => replica.log.append(batch, replica.state));
    };
    for (let from = 0; from < entries.length; from += RECORDS_PER_BATCH) {
      const messages = entries.slice(from, from + RECORDS_PER_BATCH).map((entry) => encode(entry, unixMs, isOld));
      append(batchOf(messages, { timestamp: Math.min(...messages.map((each) => each.timestamp)) }), messages.length);
    }
    for (const entry of entries) {
      if (entry.value === null) keys.delete(idOfEntry(entry));
      else keys.set(idOfEntry(entry), { ...entry, value: null });
    }
    // The end of the partition must not fall behind the one that an earlier leader has shown.
    if (next[partition] !== state.starts[partition] && this.#replicaOf(partition)?.log.bytes === 0)
      append(emptyBatch(Uint8Array.from(batchOf([''], { timestamp: unixMs }))), 1);
  }

  #replicaOf(partition: number): Replica | undefined {
    return this.#written === null ? undefined : this.#broker.replicaOf(this.#written.record.info, partition);
  }

  /** If the disk fails, the next read rebuilds the logs. */
  #change(partition: number, change: (replica: Replica) => void): void {
    const replica = this.#replicaOf(partition);
    const apply = (found: Replica): true => {
      const { bytes } = found.log;
      change(found);
      found.leadership?.update(found.state, this.#broker.shell.now());
      this.#broker.grew(found, found.log.bytes - bytes);
      return true;
    };
    if (replica === undefined || this.#broker.logs.attempt(replica, () => apply(replica)) === undefined) this.#close();
  }

  #close(): void {
    if (this.#written !== null) this.#broker.drop(this.#written.record);
    this.#written = null;
  }
}

class ImageWithOffsetsTopic extends ViewImage {
  readonly #offsetsTopic: OffsetsTopic;

  constructor({ brokers, topics, knownLists, settings }: ViewImage, offsetsTopic: OffsetsTopic) {
    super(brokers, topics, knownLists, settings);
    this.#offsetsTopic = offsetsTopic;
  }

  override findTopic(name: string): TopicRecord | undefined {
    return super.findTopic(name) ?? (name === OFFSETS_TOPIC ? this.#offsetsTopic.record : undefined);
  }
}

function isSame(one: OffsetsTopicState, other: OffsetsTopicState): boolean {
  return one.resets === other.resets && one.ends.join() === other.ends.join();
}

/** `isOld`: the release writes offsets without the id of their topic, in version 3. */
function encode(entry: GroupEntry, unixMs: number, isOld: boolean): KeyedMessage & { readonly timestamp: number } {
  const { number, version: newest, flexibleSince, key, value } = RECORD_TYPES[entry.type];
  const version = isOld ? Math.min(newest, 3) : newest;
  const write = (prefix: number, fields: Fields, message: object, isFlexible: boolean): Uint8Array => {
    const to = new ByteWriter();
    to.int16(prefix);
    codecOf(fields, version, isFlexible).write(to, message as never);
    return Buffer.concat(to.finish());
  };
  return {
    key: write(number, key, entry.key, false),
    value: entry.value && write(version, value, entry.value, version >= flexibleSince),
    timestamp: entry.type === 'offset' ? (entry.value?.commitTimestamp ?? unixMs) : unixMs,
  };
}
