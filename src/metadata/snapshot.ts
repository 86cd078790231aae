/**
 * Converts the image to bytes and back: canonical JSON of its records and a format number, one record a line, so that
 * neither side ever holds more than one record as one string. Derived data is left out. Records are read as
 * carefully as operations: one that no operation could have created throws, so that it never breaks a later one.
 */
import { assert, must } from '../base/errors/assert.ts';
import { canonicalJson, encodeInSlices, readLines } from '../consensus/state-machine/canonical-json.ts';
import { demandKnownRules } from '../base/versions/rules.ts';
import { readBrokerInfo } from './broker-operations.ts';
import { isFenced } from './broker-states.ts';
import { compareCodeUnits } from './code-units.ts';
import type { GroupRecord } from './groups/group-record.ts';
import { groupEntries, offsetEntries, putStoredGroups } from './groups/stored-groups.ts';
import { addTopic, draftOf, putBroker, writeDraft } from './image-draft.ts';
import {
  emptyImage,
  findBroker,
  findCollision,
  findTopic,
  listBrokers,
  listPartitionsOf,
  nameOfTopic,
  type Image,
  type ImageDraft,
  type TopicRecord,
} from './image.ts';
import { InputReader } from './input-reader.ts';
import { MAX_BROKER_ID, MAX_PARTITIONS_PER_TOPIC, MAX_STORED_EPOCH } from './limits.ts';
import { sorted, type LongWork } from './long-work.ts';
import { partitionId, type BrokerInfo, type PartitionInfo, type ResourceSettings, type TopicInfo } from './model.ts';
import { checkLeader, checkReassignment, checkSubset } from './partitions/assignment.ts';
import { putStoredSettings } from './settings/settings-operations.ts';
import { conflictIn } from './settings/topic-config-rules.ts';
import { readStoredConfig } from './settings/topic-config.ts';
import { isTopicId } from './topic-id.ts';
import { readTopicName } from './topic-operations.ts';
import { putStoredTransactions } from './transactions/stored-transactions.ts';
import type { Transaction } from './transactions/transaction.ts';

/** Contains groups, and the epochs of brokers and partitions. */
const FORMAT = 2;
/** The format for rules newer than the first version. Releases without rule versions refuse it. */
const FORMAT_WITH_RULES = 3;
const PARSED_TOGETHER = 256;
/** How much text is parsed at once. A single record may have megabytes, and a string is limited to 512 MiB. */
const PARSED_LENGTH = 1 << 20;
const NOTHING = new Uint8Array();

type Entry = readonly [key: string, record: unknown];

/** The lines that are not records. */
const BROKERS_LINE = '{"brokers":{';
const GROUPS_LINE = /^\},"format":(\d+),"groups":\{$/;
const OFFSETS_LINE = /^\},"lastModified":(\d+),"offsets":\{$/;
const PARTITIONS_LINE = '},"partitions":{';
const TOPICS_LINE =
  /^\},(?:"recoveries":([1-9]\d*),)?(?:"resetEpoch":([1-9]\d*),)?(?:"rules":([1-9]\d*),)?"(?:settings|topics)":\{$/;
/** Written only if settings precede the topics. */
const TOPICS_AFTER_SETTINGS = '},"topics":{';
/** Written only if there are transactions, since older rules have none. */
const TRANSACTIONS_LINE = '},"transactions":{';
const LAST_LINE = /^\},"version":(\d+)\}$/;

/** Yields slices, some of them empty. The work for each is limited, so that operations can be applied in between. */
export function* writeSnapshot(image: Image): Generator<Uint8Array, void, void> {
  const groups = yield* inSlices(sorted(image.groups, groupIdOf));
  const groupsAgain = yield* inSlices(sorted(image.groups, groupIdOf));
  const byPartitionKey = yield* inSlices(sorted(image.topics, (topic) => `${topic.info.name}:`));
  const byName = yield* inSlices(sorted(image.topics, nameOfTopic));
  const transactions = yield* inSlices(sorted(image.transactions, ({ transactionalId }) => transactionalId));
  const entries: RecordEntries = {
    groups: groupEntries(groups),
    offsets: offsetEntries(groupsAgain),
    partitions: partitionEntries(byPartitionKey),
    topics: topicEntries(byName),
    transactions: transactionEntries(transactions),
  };
  yield* encodeInSlices(snapshotLines(image, entries));
}

/** Yields an empty slice for each step of the work. */
function* inSlices<Result>(work: LongWork<Result>): Generator<Uint8Array, Result, void> {
  for (;;) {
    const part = work.next();
    if (part.done === true) return part.value;
    yield NOTHING;
  }
}

type RecordEntries = Readonly<Record<'groups' | 'offsets' | 'partitions' | 'topics' | 'transactions', Iterable<Entry>>>;

function groupIdOf({ group }: GroupRecord): string {
  return group.groupId;
}

function* snapshotLines(image: Image, entries: RecordEntries): Generator<string, void, void> {
  const brokers = listBrokers(image).map((info): Entry => [String(info.id), info]);
  yield `${BROKERS_LINE}\n`;
  yield* recordLines(brokers.sort(([a], [b]) => compareCodeUnits(a, b)));
  yield `},"format":${image.rules === 0 ? FORMAT : FORMAT_WITH_RULES},"groups":{\n`;
  yield* recordLines(entries.groups);
  yield `},"lastModified":${image.lastModified},"offsets":{\n`;
  yield* recordLines(entries.offsets);
  yield `${PARTITIONS_LINE}\n`;
  yield* recordLines(entries.partitions);
  const counts = (['recoveries', 'resetEpoch', 'rules'] as const).filter((name) => image[name] > 0);
  yield `},${counts.map((name) => `"${name}":${image[name]},`).join('')}`;
  if (image.settings.size > 0) {
    yield '"settings":{\n';
    yield* recordLines(settingsEntries(image.settings));
    yield '},';
  }
  yield '"topics":{\n';
  yield* recordLines(entries.topics);
  if (image.transactions.some(({ size }) => size > 0)) {
    yield `${TRANSACTIONS_LINE}\n`;
    yield* recordLines(entries.transactions);
  }
  yield `},"version":${image.version}}\n`;
}

/** Sorted by key: a topic's partitions are together, 10 before 2. */
function* partitionEntries(topics: Iterable<TopicRecord>): Generator<Entry, void, void> {
  for (const topic of topics) {
    const entries = listPartitionsOf(topic).map((info): Entry => [partitionId(info.topic, info.partition), info]);
    yield* entries.sort(([a], [b]) => compareCodeUnits(a, b));
  }
}

function* topicEntries(topics: Iterable<TopicRecord>): Generator<Entry, void, void> {
  for (const { info } of topics) yield [info.name, info];
}

function* transactionEntries(transactions: Iterable<Transaction>): Generator<Entry, void, void> {
  for (const transaction of transactions) yield [transaction.transactionalId, transaction];
}

function settingsEntries(settings: ReadonlyMap<string, ResourceSettings>): Entry[] {
  return [...settings].sort(([a], [b]) => compareCodeUnits(a, b));
}

/** Whether the bytes begin like a snapshot of the metadata, rather than one of another state machine. */
export function isMetadataSnapshot(bytes: Uint8Array): boolean {
  return new TextDecoder().decode(bytes.subarray(0, BROKERS_LINE.length + 1)) === `${BROKERS_LINE}\n`;
}

/** Throws on bytes that `writeSnapshot` did not write, and `UnsupportedVersion` if a newer program wrote them. */
export function readSnapshot(bytes: Uint8Array): Image {
  const lines = readLines(bytes);
  const nextLine = (): string => must(lines.next().value as string | undefined, 'the snapshot ends too soon');
  assert(nextLine() === BROKERS_LINE, 'not a snapshot of the metadata');
  const brokers = readRecords(nextLine);
  const [, format] = must(GROUPS_LINE.exec(brokers.end), 'groups follow the brokers');
  assert([FORMAT, FORMAT_WITH_RULES].includes(Number(format)), `snapshot format ${format ?? ''} is not known`);
  const groups = readRecords(nextLine);
  const [, lastModified] = must(OFFSETS_LINE.exec(groups.end), 'offsets follow the groups');
  const offsets = readRecords(nextLine);
  assert(offsets.end === PARTITIONS_LINE, 'partitions follow the offsets');
  const partitions = readRecords(nextLine);
  const [, recoveries = '0', resetEpoch = '0', rules = '0'] = must(
    TOPICS_LINE.exec(partitions.end),
    'topics follow the partitions',
  );
  assert((rules === '0') === (Number(format) === FORMAT), 'the format tells whether there is a version of the rules');
  demandKnownRules(Number(rules), 'the snapshot');
  const settings = partitions.end.endsWith('"settings":{') ? readRecords(nextLine) : { records: [], end: null };
  assert([TOPICS_AFTER_SETTINGS, null].includes(settings.end), 'topics follow the settings');
  const topics = readRecords(nextLine);
  const transactions = topics.end === TRANSACTIONS_LINE ? readRecords(nextLine) : { records: [], end: topics.end };
  const [, version] = must(LAST_LINE.exec(transactions.end), 'the version is last');

  const image = emptyImage();
  const draft = draftOf(image);
  draft.rules = Number(rules);
  draft.recoveries = Number(recoveries);
  draft.resetEpoch = Number(resetEpoch);
  draft.version = Number(version);
  draft.lastModified = Number(lastModified);
  assert([draft.version, draft.lastModified].every(Number.isSafeInteger), 'a version and a time are integers');
  for (const info of brokers.records.map(readBroker)) {
    assert(findBroker(draft, info.id) === undefined, `broker ${info.id} has one record`);
    putBroker(draft, info);
  }
  const read = partitions.records.map(readPartition);
  checkReplicas(listBrokers(draft), read);
  putTopics(draft, topics.records.map(readTopic), read);
  putStoredGroups(draft, groups.records, offsets.records);
  putStoredSettings(draft, settings.records);
  putStoredTransactions(draft, transactions.records);
  writeDraft(draft, image);
  return image;
}

function checkReplicas(brokers: readonly Readonly<BrokerInfo>[], partitions: readonly PartitionInfo[]): void {
  const registered = new Map(brokers.map((broker) => [broker.id, broker]));
  for (const { topic, partition, replicas, offlineReplicas } of partitions) {
    for (const id of replicas) {
      const broker = registered.get(id);
      const isOnline = broker !== undefined && !isFenced(broker);
      assert(isOnline || offlineReplicas.includes(id), `${partitionId(topic, partition)}: replica ${id} is offline`);
    }
  }
}

function putTopics(draft: ImageDraft, topics: readonly TopicInfo[], partitions: readonly PartitionInfo[]): void {
  const byTopic = new Map<string, PartitionInfo[]>(topics.map((info) => [info.name, []]));
  for (const partition of partitions) {
    must(byTopic.get(partition.topic), 'every partition is of a topic').push(partition);
  }
  for (const info of topics) {
    assert(findCollision(draft, info.name) === undefined, `topic ${info.name} has one record`);
    const own = must(byTopic.get(info.name), 'set above');
    assert(
      own.every(({ partition }) => partition < info.numPartitions),
      `${info.name} has that many partitions`,
    );
    addTopic(draft, info, own);
    const record = must(findTopic(draft, info.name), 'added above');
    assert(listPartitionsOf(record).length === own.length, `each partition of ${info.name} has one record`);
  }
}

function* recordLines(entries: Iterable<Entry>): Generator<string, void, void> {
  let line = '';
  for (const [key, record] of entries) {
    if (line !== '') yield `${line},\n`;
    line = `${JSON.stringify(key)}:${canonicalJson(record)}`;
  }
  if (line !== '') yield `${line}\n`;
}

/** Reads the records up to the next other line. Parsing many at a time takes half as long. */
function readRecords(nextLine: () => string): { records: unknown[]; end: string } {
  const records: unknown[] = [];
  let lines: string[] = [];
  let length = 0;
  const parse = (): void => {
    const members = lines.join('');
    const text = `{${members.endsWith(',') ? members.slice(0, -1) : members}}`;
    for (const record of Object.values(JSON.parse(text) as Record<string, unknown>)) records.push(record);
    lines = [];
    length = 0;
  };
  let line = nextLine();
  for (; line.startsWith('"'); line = nextLine()) {
    length += line.length;
    if (lines.push(line) === PARSED_TOGETHER || length >= PARSED_LENGTH) parse();
  }
  parse();
  return { records, end: line };
}

const BROKERS = { from: 1, to: MAX_BROKER_ID };
/** Only the number of brokers limits the replicas that a baseline gives a partition. */
const MAX_REPLICAS = MAX_BROKER_ID;

function readBroker(record: unknown): BrokerInfo {
  const input = new InputReader(record);
  return sound(input, readBrokerInfo(input));
}

function readTopic(record: unknown): TopicInfo {
  const input = new InputReader(record);
  const topic = sound(input, {
    name: readTopicName(input, 'name'),
    ...(input.has('id') ? { id: input.text('id', 'the id of a topic', isTopicId) } : {}),
    numPartitions: input.integer('numPartitions', 1, MAX_PARTITIONS_PER_TOPIC),
    replicationFactor: input.integer('replicationFactor', 1, MAX_REPLICAS),
    config: readStoredConfig(input.nested('config')),
    ...readTimes(input),
  });
  const conflict = conflictIn(topic.config);
  assert(conflict === undefined, `settings that no topic can have: ${conflict ?? ''}`);
  return topic;
}

function readPartition(record: unknown): PartitionInfo {
  const input = new InputReader(record);
  const partition = sound(input, {
    topic: readTopicName(input, 'topic'),
    partition: input.integer('partition', 0, MAX_PARTITIONS_PER_TOPIC - 1),
    leader: input.integer('leader', 0, MAX_BROKER_ID),
    replicas: input.integers('replicas', BROKERS, MAX_REPLICAS),
    isr: input.integers('isr', BROKERS, MAX_REPLICAS),
    offlineReplicas: input.integers('offlineReplicas', BROKERS, MAX_REPLICAS),
    leaderEpoch: input.integer('leaderEpoch', 0, MAX_STORED_EPOCH),
    partitionEpoch: input.integer('partitionEpoch', 0, MAX_STORED_EPOCH),
    ...readReassignment(input),
    ...readTimes(input),
  });
  const { replicas, isr, offlineReplicas, leader } = partition;
  const refusal =
    checkSubset(replicas, replicas, 'replicas') ??
    checkSubset(isr, replicas, 'isr') ??
    checkSubset(offlineReplicas, replicas, 'offlineReplicas') ??
    checkReassignment(partition) ??
    checkLeader(leader, isr);
  assert(refusal === undefined && replicas.length > 0, refusal?.error.message ?? 'a partition has replicas');
  assert(partition.modifiedAt >= partition.createdAt, 'a partition is modified after it was created');
  return partition;
}

function readReassignment(input: InputReader): Pick<PartitionInfo, 'addingReplicas' | 'removingReplicas'> {
  if (!input.has('addingReplicas') && !input.has('removingReplicas')) return {};
  return {
    addingReplicas: input.integers('addingReplicas', BROKERS, MAX_REPLICAS),
    removingReplicas: input.integers('removingReplicas', BROKERS, MAX_REPLICAS),
  };
}

/** A topic's times may be in either order: up to rules version 15, a clear dates changes by the caller's clock. */
function readTimes(input: InputReader): { createdAt: number; modifiedAt: number } {
  return {
    createdAt: input.integer('createdAt', 0, Number.MAX_SAFE_INTEGER),
    modifiedAt: input.integer('modifiedAt', 0, Number.MAX_SAFE_INTEGER),
  };
}

function sound<T>(input: InputReader, record: T): T {
  assert(input.problem === undefined, `a record in the snapshot is invalid: ${input.problem ?? ''}`);
  return record;
}
