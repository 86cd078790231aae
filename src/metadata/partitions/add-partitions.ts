/** Adds partitions to an existing topic. Kafka's admin API calls this createPartitions. */
import { has } from '../../base/versions/rules.ts';
import { counted } from '../../base/text/words.ts';
import type { OperationResult } from '../operation-result.ts';
import { malformed, rejected } from '../operation-result.ts';
import { checkAssignment, checkCount } from './assignment.ts';
import { beginOn } from '../broker-states.ts';
import type { ImageDraft, ReadableImage, TopicRecord } from '../image.ts';
import { findTopic, listPartitionsOf } from '../image.ts';
import { changeTopic } from '../image-draft.ts';
import type { InputReader } from '../input-reader.ts';
import { MAX_BROKER_ID, MAX_PARTITIONS_PER_TOPIC } from '../limits.ts';
import { newPartition } from './partition.ts';
import type { OperationContext } from '../operation-handler.ts';
import { writePartitions } from './partition-operations.ts';
import { placeReplicas, type PlacementRequest } from '../placement/place-replicas.ts';
import { replicationFactorOf } from './replication-factor.ts';
import { readFirstLeaderEpoch, readTopicName, topicNotFound } from '../topic-operations.ts';
import { nextModifiedAt } from '../topic-time.ts';

export function addPartitions(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  const { timestamp, placementSeed } = context;
  const topic = readTopicName(input, 'topic');
  const total = input.integer('total', 1, MAX_PARTITIONS_PER_TOPIC);
  const assignment = input.has('assignment')
    ? input.integerLists('assignment', { from: 1, to: MAX_BROKER_ID }, MAX_PARTITIONS_PER_TOPIC)
    : undefined;
  const leaderEpoch = readFirstLeaderEpoch(input, draft);
  if (input.problem !== undefined) return malformed(input.problem);
  const record = findTopic(draft, topic);
  if (record === undefined) return topicNotFound(topic);
  const { info } = record;
  const first = info.numPartitions;
  if (total <= first)
    return malformed(`total must be above ${first}, the partition count of topic "${topic}", but got ${total}.`);
  const replicationFactor = has(draft.rules, 'kafkaReplicationFactors')
    ? replicationFactorOf(record)
    : info.replicationFactor;
  const added = total - first;
  const lists =
    assignment === undefined
      ? placed(draft, record, { partitions: added, replicationFactor, seed: placementSeed })
      : checked(draft, assignment, added, replicationFactor);
  if ('error' in lists) return lists;
  const partitions = lists.value.map((replicas, index) =>
    newPartition({ topic, partition: first + index, replicas, ...beginOn(draft, replicas) }, timestamp, leaderEpoch),
  );
  changeTopic(draft, record, (next) => {
    next.numPartitions = total;
    next.modifiedAt = nextModifiedAt(draft.rules, info, timestamp);
  });
  writePartitions(draft, partitions);
  return { value: partitions };
}

/** Placed round-robin, continuing after the existing partitions. */
function placed(
  image: ReadableImage,
  record: TopicRecord,
  wanted: Pick<PlacementRequest, 'partitions' | 'replicationFactor' | 'seed'>,
): OperationResult<number[][]> {
  const { name: topic, config } = record.info;
  const existing = listPartitionsOf(record).map(({ replicas }) => replicas);
  return placeReplicas(image, { ...wanted, topic, strategy: 'striped', config, existing });
}

function checked(
  image: ReadableImage,
  lists: number[][],
  added: number,
  replicationFactor: number,
): OperationResult<number[][]> {
  if (lists.length !== added) {
    return rejected(
      'InvalidAssignment',
      `The assignment has ${counted(lists.length, 'replica list')} for ${counted(added, 'new partition')}. Give one list for each new partition.`,
    );
  }
  for (const replicas of lists) {
    const refusal = checkCount(replicas, replicationFactor) ?? checkAssignment(image, replicas);
    if (refusal !== undefined) return refusal;
  }
  return { value: lists };
}
