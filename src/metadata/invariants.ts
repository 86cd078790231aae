/**
 * The conditions that must hold for every image, and between one image and the next. Tests check them after each
 * operation. Unchanged parts are not checked again.
 */
import { checkReassignment } from './partitions/assignment.ts';
import { brokerStates } from './broker-states.ts';
import { findGenerationProblem, findRecordProblem } from './groups/group-invariants.ts';
import { findGroup } from './groups/group-image.ts';
import type { Image, TopicRecord } from './image.ts';
import { findBroker, findTopic, listBrokers, listPartitionsOf, PARTITIONS_PER_CHUNK } from './image.ts';
import type { PartitionInfo } from './model.ts';
import { partitionId } from './model.ts';
import { indexesOf, type Indexes } from './indexes.ts';

export type MetadataRule =
  | 'leader in the ISR'
  | 'ISR of the replicas'
  | 'offline replicas of the replicas'
  | 'replicas on fenced brokers are offline'
  | 'reassigned replicas of the replicas'
  | 'leader epoch only grows'
  | 'partition epoch grows with each change'
  | 'broker epoch only grows'
  | 'replicas are registered brokers'
  | 'partition count of the topic'
  | 'topic and partitions agree'
  | 'broker is found by its id'
  | 'indexes fit the image'
  | 'groups are sound'
  | 'generation only grows'
  | 'version only grows';

/** Called for each rule that was checked. */
export type Check = (holds: boolean, rule: MetadataRule, describe: () => string) => void;

/** An index that followed every change must equal one that is built from the image. */
export function checkIndexes(image: Image, indexes: Indexes, check: Check): void {
  const [followed, rebuilt] = [indexes, indexesOf(image)].map((index) => JSON.stringify(index));
  check(followed === rebuilt, 'indexes fit the image', () => `the index ${followed} is not ${rebuilt}`);
}

/** `before`: an earlier valid image of the same history. Null: check all of `image`. */
export function checkImage(image: Image, before: Image | null, check: Check): void {
  if (image === before) return;
  if (before !== null) {
    const { version, lastModified } = before;
    const grows = image.version >= version && image.lastModified >= lastModified;
    check(grows, 'version only grows', () => `version ${image.version} follows ${version}`);
  }
  const brokersStay = before !== null && image.brokers.every((bucket, at) => bucket === before.brokers[at]);
  image.topics.forEach((bucket, at) => {
    const earlier = before?.topics[at];
    if (brokersStay && bucket === earlier) return;
    for (const [key, record] of bucket) {
      const known = earlier?.get(key);
      if (brokersStay && known === record) continue;
      checkTopic(image, record, check);
      for (const partition of listPartitionsOf(record)) checkPartition(image, partition, check);
      if (known !== undefined) checkEpochs(known, record, check);
    }
  });
  checkGroups(image, before, check);
  checkBrokers(image, before, check);
}

function checkBrokers(image: Image, before: Image | null, check: Check): void {
  for (const broker of listBrokers(image)) {
    const { id, brokerEpoch } = broker;
    check(findBroker(image, id) === broker, 'broker is found by its id', () => `broker ${id} is found by its id`);
    const known = before === null ? undefined : findBroker(before, id)?.brokerEpoch;
    if (known === undefined) continue;
    check(brokerEpoch >= known, 'broker epoch only grows', () => `broker ${id}: epoch ${brokerEpoch} follows ${known}`);
  }
}

/** Includes offsets, since partitions and their offsets are only deleted with their topic. */
function checkGroups(image: Image, before: Image | null, check: Check): void {
  image.groups.forEach((bucket, at) => {
    for (const [groupId, record] of bucket) {
      const known = before?.groups[at]?.get(groupId);
      if (known === record && image.topics === before?.topics) continue;
      const problem = findGroup(image, groupId) === record ? findRecordProblem(image, record) : 'it is found by its id';
      check(problem === undefined, 'groups are sound', () => `group ${groupId}: ${problem ?? ''}`);
      const leap = known === undefined ? undefined : findGenerationProblem(known.group, record.group);
      check(leap === undefined, 'generation only grows', () => `group ${groupId}: ${leap ?? ''}`);
    }
  });
}

function checkTopic(image: Image, record: TopicRecord, check: Check): void {
  const { name, numPartitions } = record.info;
  check(findTopic(image, name) === record, 'topic and partitions agree', () => `topic ${name} is found by its name`);
  const places = record.chunks.reduce((sum, chunk) => sum + chunk.length, 0);
  check(
    places === numPartitions,
    'partition count of the topic',
    () => `topic ${name} has a place for each of its ${numPartitions} partitions, not ${places}`,
  );
  record.chunks.forEach((chunk, position) => {
    chunk.forEach((partition, index) => {
      if (partition === null) return;
      check(
        partition.topic === name && partition.partition === position * PARTITIONS_PER_CHUNK + index,
        'topic and partitions agree',
        () => `partition ${partitionId(partition.topic, partition.partition)} stands in its place`,
      );
    });
  });
}

function checkPartition(image: Image, partition: PartitionInfo, check: Check): void {
  const { topic, leader, leaderEpoch, replicas, isr, offlineReplicas } = partition;
  const describe = (rule: string) => (): string => `${partitionId(topic, partition.partition)}: ${rule}`;
  const areReplicas = (ids: readonly number[]): boolean =>
    isDistinct(ids) && ids.every((broker) => replicas.includes(broker));
  check(
    replicas.length > 0 &&
      isDistinct(replicas) &&
      replicas.every((id) => findBroker(image, id) !== undefined || offlineReplicas.includes(id)),
    'replicas are registered brokers',
    describe('its replicas are distinct, and registered or offline'),
  );
  check(areReplicas(isr), 'ISR of the replicas', describe('its ISR is of its replicas'));
  check(
    areReplicas(offlineReplicas),
    'offline replicas of the replicas',
    describe('its offline replicas are of its replicas'),
  );
  const { isFenced } = brokerStates(image);
  check(
    replicas.every((id) => offlineReplicas.includes(id) || !isFenced(id)),
    'replicas on fenced brokers are offline',
    describe('its replicas on fenced brokers are offline'),
  );
  check(
    checkReassignment(partition) === undefined,
    'reassigned replicas of the replicas',
    describe('a reassignment adds or removes some of its replicas'),
  );
  check(leader === 0 || isr.includes(leader), 'leader in the ISR', describe('its leader is in its ISR'));
  check(
    Number.isSafeInteger(leaderEpoch) && leaderEpoch >= 0,
    'leader epoch only grows',
    describe('its epoch is not negative'),
  );
  check(
    partition.modifiedAt >= partition.createdAt,
    'topic and partitions agree',
    describe('it is modified after it was created'),
  );
}

/** A topic that was deleted and recreated counts as another one. */
function checkEpochs(before: TopicRecord, after: TopicRecord, check: Check): void {
  if (before.info.createdAt !== after.info.createdAt) return;
  after.chunks.forEach((chunk, position) => {
    chunk.forEach((partition, index) => {
      const known = before.chunks[position]?.[index];
      if (partition === null || partition === known || known === undefined || known === null) return;
      const epoch = partition.leaderEpoch;
      const grows = partition.leader === known.leader ? epoch >= known.leaderEpoch : epoch > known.leaderEpoch;
      check(
        grows,
        'leader epoch only grows',
        () => `${partitionId(partition.topic, partition.partition)}: epoch ${epoch} follows ${known.leaderEpoch}`,
      );
      check(
        partition.partitionEpoch > known.partitionEpoch,
        'partition epoch grows with each change',
        () =>
          `${partitionId(partition.topic, partition.partition)} changed, and its epoch ${partition.partitionEpoch} ` +
          `follows ${known.partitionEpoch}`,
      );
    });
  });
}

function isDistinct(ids: readonly number[]): boolean {
  return ids.every((id, index) => ids.indexOf(id) === index);
}
