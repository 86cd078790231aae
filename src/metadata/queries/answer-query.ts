/**
 * Evaluates every query of `queries.ts` against one image. The result is frozen or belongs to the caller, and is never
 * a draft.
 */
import { unreachable } from '../../base/errors/assert.ts';
import type { NotYet } from '../../consensus/state-machine/state-machine.ts';
import type { OperationResult } from '../operation-result.ts';
import { malformed, rejected } from '../operation-result.ts';
import { baselineOf } from '../baseline.ts';
import { browse } from './browse.ts';
import { dryRun } from '../apply.ts';
import { answerGroupQuery, GROUP_QUERY_TYPES } from '../groups/answer-group-query.ts';
import type { GroupQueryType } from '../groups/queries.ts';
import type { RebalanceHistory } from '../groups/rebalance-history.ts';
import { healthOf, readDefaultMinIsr } from './health.ts';
import type { Image } from '../image.ts';
import { findBroker, findPartition, findTopic, listBrokers, listPartitionsOf, listTopicRecords } from '../image.ts';
import { InputReader } from '../input-reader.ts';
import { atOnce } from '../long-work.ts';
import { MAX_BROKER_ID, MAX_PLACEMENT_SEED } from '../limits.ts';
import type { ClusterMetadata, PartitionInfo } from '../model.ts';
import { defaultTopicConfig, partitionId } from '../model.ts';
import { newPartition } from '../partitions/partition.ts';
import { balanceOf } from '../placement/balance.ts';
import { placeReplicas } from '../placement/place-replicas.ts';
import { beginOn } from '../broker-states.ts';
import type { QueryType } from './queries.ts';
import { isReassigning } from '../partitions/reassignment.ts';
import type { Indexes } from '../indexes.ts';
import { readTopicName, readTopicShape } from '../topic-operations.ts';
import { answerTransactionQuery, TRANSACTION_QUERY_TYPES, type TransactionQueryType } from '../transactions/queries.ts';
import { changesOf } from '../offsets-topic/changes.ts';
import type { ChangeRing } from '../watching/change-ring.ts';
import type { KeptChange } from '../watching/kept-change.ts';
import { changedSince } from './changed-since.ts';

type RecordQueryType = Exclude<QueryType, GroupQueryType | TransactionQueryType>;

const QUERY_TYPES: readonly RecordQueryType[] = [
  'get_broker',
  'list_brokers',
  'get_topic',
  'list_topics',
  'get_partition',
  'list_partitions',
  'list_reassignments',
  'metadata',
  'health',
  'allocate_partitions',
  'balance',
  'baseline',
  'offsets_topic_news',
  'changed_since',
  'browse',
  'validate',
];

/** The queries that need the node's change history. */
const LOOKS_BACK = { offsets_topic_news: changesOf, changed_since: changedSince };

const MAX_SHOWN_TYPE = 40;

/** The state that queries read. */
interface State {
  readonly image: Image;
  /** The indexes of `image`. */
  readonly indexes: Indexes;
  readonly rebalances: RebalanceHistory;
  /** The latest changes. Null if no change history is kept. */
  readonly ring: ChangeRing<KeptChange> | null;
}

/** `query` is untrusted. */
export function answerQuery(state: State, query: unknown): OperationResult | NotYet {
  const input = new InputReader(query, 'query.');
  const wanted = input.text('type', 'a string', () => true);
  const result = answerWanted(state, wanted, input);
  return input.problem === undefined ? result : malformed(input.problem);
}

function answerWanted(state: State, wanted: string, input: InputReader): OperationResult | NotYet {
  const type = QUERY_TYPES.find((known) => known === wanted);
  if (type !== undefined) return answerKnown(state, type, input);
  const groupType = GROUP_QUERY_TYPES.find((known) => known === wanted);
  if (groupType !== undefined) return answerGroupQuery(state, groupType, input);
  const transactionType = TRANSACTION_QUERY_TYPES.find((known) => known === wanted);
  if (transactionType === undefined) return unknownQuery(wanted);
  return answerTransactionQuery(state.image, transactionType, input);
}

function unknownQuery(type: string): OperationResult {
  return rejected('UnknownOperation', `Unknown query "${type.slice(0, MAX_SHOWN_TYPE)}".`);
}

function answerKnown({ image, indexes, ring }: State, type: RecordQueryType, input: InputReader): OperationResult {
  switch (type) {
    case 'get_broker':
      return { value: findBroker(image, input.integer('id', 1, MAX_BROKER_ID)) };
    case 'list_brokers':
      return { value: listBrokers(image) };
    case 'get_topic':
      return {
        value: findTopic(
          image,
          input.text('name', 'a string', () => true),
        )?.info,
      };
    case 'list_topics':
      return { value: listTopicRecords(image).map((record) => record.info) };
    case 'get_partition':
      return { value: getPartition(image, input) };
    case 'list_partitions': {
      const record = findTopic(
        image,
        input.text('topic', 'a string', () => true),
      );
      return { value: record === undefined ? [] : listPartitionsOf(record) };
    }
    case 'list_reassignments':
      return { value: listTopicRecords(image).flatMap((record) => listPartitionsOf(record).filter(isReassigning)) };
    case 'metadata':
      return { value: toClusterMetadata(image) };
    case 'health':
      return { value: atOnce(healthOf(image, readDefaultMinIsr(input))) };
    case 'allocate_partitions':
      return allocatePartitions(image, input);
    case 'balance':
      return { value: atOnce(balanceOf(image)) };
    case 'baseline':
      return { value: baselineOf(image) };
    case 'offsets_topic_news':
    case 'changed_since':
      return ring === null ? unknownQuery(type) : { value: LOOKS_BACK[type](image, ring, input) };
    case 'browse':
      return atOnce(browse(image, input));
    case 'validate':
      return dryRun(image, indexes, input.value('operation'));
    default:
      return unreachable(type);
  }
}

/** Builds records entry by entry, so that '__proto__' is an ordinary key. */
export function toClusterMetadata(image: Image): ClusterMetadata {
  const topics = listTopicRecords(image);
  return {
    brokers: Object.fromEntries(listBrokers(image).map((broker) => [broker.id, broker])),
    topics: Object.fromEntries(topics.map((record) => [record.info.name, record.info])),
    partitions: Object.fromEntries(
      topics.flatMap((record) =>
        listPartitionsOf(record).map((partition) => [partitionId(partition.topic, partition.partition), partition]),
      ),
    ),
    version: image.version,
    lastModified: image.lastModified,
  };
}

function getPartition(image: Image, input: InputReader): PartitionInfo | undefined {
  const record = findTopic(
    image,
    input.text('topic', 'a string', () => true),
  );
  const number = input.integer('partition', 0, Number.MAX_SAFE_INTEGER);
  return record === undefined ? undefined : findPartition(record, number);
}

function allocatePartitions(image: Image, input: InputReader): OperationResult {
  const topic = readTopicName(input, 'topic');
  const shape = readTopicShape(input);
  const seed = input.has('placementSeed') ? input.integer('placementSeed', 0, MAX_PLACEMENT_SEED) : 0;
  if (input.problem !== undefined) return malformed(input.problem);
  const config = findTopic(image, topic)?.info.config ?? defaultTopicConfig();
  const placed = placeReplicas(image, { ...shape, topic, seed, config, existing: [] });
  if ('error' in placed) return placed;
  return {
    value: placed.value.map((replicas, partition) =>
      newPartition({ topic, partition, replicas, ...beginOn(image, replicas) }, 0),
    ),
  };
}
