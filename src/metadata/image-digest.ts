/**
 * The digest of an image: a hash of its buckets' digests. Each of those is computed once, since buckets are immutable.
 */
import { canonicalJson } from '../consensus/state-machine/canonical-json.ts';
import { digestOf } from '../consensus/state-machine/digest.ts';
import { compareCodeUnits } from './code-units.ts';
import { plainGroup, type Group, type GroupRecord } from './groups/group-record.ts';
import { eachShard, SHARDS, type OffsetTable } from './groups/offsets.ts';
import type { Image, TopicRecord } from './image.ts';
import { listPartitionsOf } from './image.ts';
import type { BrokerInfo } from './model.ts';
import type { Transaction } from './transactions/transaction.ts';

/** In a small cluster most buckets are empty. Computed on first use, so that a start loads no hash functions. */
let emptyBucket: string | undefined;

/** This marker cannot occur inside a JSON string, where its quotes would be escaped. */
const NO_MEMBERS = '"members":[]';

const known = new WeakMap<object, string>();

export function digestImage(image: Image): string {
  const { rules, recoveries, resetEpoch, version, lastModified } = image;
  // Leaves out zeros, so that images from before these fields existed keep their digest.
  let digests = canonicalJson({
    rules: rules || undefined,
    recoveries: recoveries || undefined,
    resetEpoch: resetEpoch || undefined,
    version,
    lastModified,
  });
  for (const bucket of image.brokers) digests += digestBucket(bucket, brokerParts);
  for (const bucket of image.topics) digests += digestBucket(bucket, topicParts);
  for (const bucket of image.groups) digests += digestBucket(bucket, groupParts);
  // Older rules know no transactions. Without any, an image keeps the digest that it had under them.
  if (image.transactions.some(({ size }) => size > 0)) {
    for (const bucket of image.transactions) digests += digestBucket(bucket, transactionParts);
  }
  if (image.settings.size > 0) digests += canonicalJson(Object.fromEntries(image.settings));
  return digestOf([digests]);
}

function digestBucket<Key, Kept>(
  bucket: ReadonlyMap<Key, Kept>,
  partsOf: (bucket: ReadonlyMap<Key, Kept>) => Iterable<string>,
): string {
  if (bucket.size === 0) return (emptyBucket ??= digestOf([]));
  return known.getOrInsertComputed(bucket, () => digestOf(partsOf(bucket)));
}

function* brokerParts(bucket: ReadonlyMap<number, Readonly<BrokerInfo>>): Generator<string> {
  const brokers = [...bucket.values()].sort((a, b) => a.id - b.id);
  for (const broker of brokers) yield canonicalJson(broker);
}

function* topicParts(bucket: ReadonlyMap<string, TopicRecord>): Generator<string> {
  const records = [...bucket.values()].sort((a, b) => compareCodeUnits(a.info.name, b.info.name));
  for (const record of records) {
    yield canonicalJson(record.info);
    for (const partition of listPartitionsOf(record)) yield canonicalJson(partition);
  }
}

function* groupParts(bucket: ReadonlyMap<string, GroupRecord>): Generator<string> {
  const records = [...bucket.values()].sort((a, b) => compareCodeUnits(a.group.groupId, b.group.groupId));
  for (const { group, offsets } of records) {
    yield* groupTexts(group);
    yield digestOffsets(offsets);
  }
}

/** The digests of all shards in a row. */
function digestOffsets(table: OffsetTable): string {
  const digests = new Array<string>(SHARDS).fill((emptyBucket ??= digestOf([])));
  for (const [number, shard] of eachShard(table)) digests[number] = digestOf(shard.map((each) => canonicalJson(each)));
  return digests.join('');
}

/** Yields the canonical JSON field by field, since the whole may exceed the maximum length of a string. */
function* groupTexts(group: Group): Generator<string> {
  const [before = '', after = ''] = canonicalJson(plainGroup(group, [])).split(NO_MEMBERS);
  yield `${before}"members":[`;
  let separator = '';
  for (const member of group.members) {
    yield `${separator}${canonicalJson(member)}`;
    separator = ',';
  }
  yield `]${after}`;
}

function* transactionParts(shard: ReadonlyMap<string, Transaction>): Generator<string> {
  const entries = [...shard].sort(([a], [b]) => compareCodeUnits(a, b));
  for (const [, value] of entries) yield canonicalJson(value);
}
