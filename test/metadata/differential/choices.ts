/**
 * The random choices for one operation or query. Most of them name records that exist, with their current epochs, so
 * that histories reach deep states.
 */
import { listGroups } from '../../../src/metadata/groups/group-image.ts';
import type { GroupType } from '../../../src/metadata/groups/group-record.ts';
import { listBrokers, listPartitionsOf, listTopicRecords, topicBucket } from '../../../src/metadata/image.ts';
import type { Image } from '../../../src/metadata/image.ts';
import { topicIdOf } from '../../../src/metadata/topic-id.ts';
import { describeTransactions } from '../../../src/metadata/transactions/queries.ts';
import { drawChance, drawInteger, type Random } from '../../../src/base/random/random.ts';

/** Within a bucket, records are in the order of their creation, which a snapshot does not keep. */
const IN_ONE_BUCKET = Array.from({ length: 2_000 }, (_, number) => `t${number}`)
  .filter((name) => topicBucket(name) === topicBucket('10'))
  .slice(0, 3);
/** Objects put integer keys first, and inherit some others. */
const TOPIC_NAMES = [...IN_ONE_BUCKET, '10', '9', '__proto__', 'constructor', 'a.b', 'a_b'];
const NAMES = [...IN_ONE_BUCKET, '10', '9', '__proto__', 'toString', 'a:1', '"é\n\u2028😀', '\ud800'];
const BROKER_IDS = [1, 2, 3, 10, 17];

export class Choices {
  readonly image: Image;
  readonly #random: Random;

  constructor(image: Image, random: Random) {
    this.image = image;
    this.#random = random;
  }

  chance(rate = 0.5) {
    return drawChance(this.#random, rate);
  }

  /** Both limits are included. */
  integer(from: number, to: number) {
    return drawInteger(this.#random, from, to + 1);
  }

  oneOf<const Value>(values: readonly Value[]) {
    return values[drawInteger(this.#random, 0, values.length)] as Value;
  }

  /** Distinct values in random order. */
  someOf<Value>(values: readonly Value[], least = 0, most = values.length) {
    const rest = [...values];
    const length = this.integer(least, most);
    return Array.from({ length }, () => rest.splice(this.integer(0, rest.length - 1), 1)).flat();
  }

  /** Each of the fields with the given probability. */
  optional<const Fields extends object>(fields: Fields, rate = 0.5) {
    const entries = Object.entries(fields);
    const shuffled = this.someOf(entries, entries.length);
    return Object.fromEntries(shuffled.filter(() => this.chance(rate))) as Partial<Fields>;
  }

  list<Value>(draw: () => Value, most = 3) {
    return Array.from({ length: this.integer(1, most) }, draw);
  }

  /** Now and then none, so that operations also name missing records. */
  existing<Value>(records: readonly Value[]): Value | undefined {
    return this.chance(0.93) ? this.oneOf(records) : undefined;
  }

  name() {
    return this.oneOf(NAMES);
  }

  names() {
    return this.someOf(NAMES);
  }

  /** Half of the names share a bucket. */
  transactionalId() {
    return this.oneOf(this.chance() ? IN_ONE_BUCKET : NAMES);
  }

  topicName() {
    return this.oneOf(TOPIC_NAMES);
  }

  topicNames() {
    return this.someOf(TOPIC_NAMES);
  }

  brokerId() {
    return this.oneOf(BROKER_IDS);
  }

  replicas(count = this.integer(1, 3)) {
    return this.someOf(BROKER_IDS, count, count);
  }

  registration(brokerId = this.brokerId()) {
    return { brokerId, brokerEpoch: listBrokers(this.image).find(({ id }) => id === brokerId)?.brokerEpoch ?? 0 };
  }

  topic() {
    const record = this.existing(listTopicRecords(this.image));
    const { name = this.topicName(), numPartitions = 1, replicationFactor = 1 } = record?.info ?? {};
    const topicId = record === undefined ? '' : topicIdOf(record.info);
    return { name, topicId, numPartitions, replicationFactor, partitions: record ? listPartitionsOf(record) : [] };
  }

  partition() {
    const { name, topicId, partitions } = this.topic();
    const missing = { partition: 0, leader: 1, leaderEpoch: 0, partitionEpoch: 0, replicas: [1], isr: [1] };
    const info = this.existing(partitions) ?? missing;
    return { ...info, topicId, key: { topic: name, partition: info.partition } };
  }

  /** Distinct partitions. */
  offsets() {
    const keys = this.list(() => this.partition().key, 4);
    const distinct = new Map(keys.map((key) => [JSON.stringify(key), key]));
    return [...distinct.values()].map((key) => ({ ...key, offset: this.integer(0, 5) }));
  }

  /** A member of a group of one of these types. Default: of any type. */
  member(...types: GroupType[]) {
    const groups = listGroups(this.image).filter(({ group }) => types.length === 0 || types.includes(group.type));
    const { group } = this.existing(groups) ?? {};
    const members = group === undefined ? [] : [...group.members];
    const member = (this.chance() ? members.find(({ ready }) => !ready) : undefined) ?? this.existing(members);
    const { groupId, generation } = group ?? { groupId: this.name(), generation: 0 };
    const ids = { groupId, memberId: member?.memberId ?? this.name() };
    return { ...ids, ids, generation: member?.consumer?.memberEpoch ?? generation, group, member };
  }

  transaction() {
    const found = this.existing(describeTransactions(this.image));
    const { transactionalId = this.name(), producerId = 0, producerEpoch = 0, number = 0 } = found ?? {};
    return { transactionalId, producerId, producerEpoch, number };
  }
}
