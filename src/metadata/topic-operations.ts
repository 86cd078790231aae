/**
 * Creates topics, with partitions that the cluster places, that are given, or that are created later, and deletes
 * topics with all their partitions.
 */
import type { ErrorValue } from '../base/errors/errors.ts';
import { counted } from '../base/text/words.ts';
import { isObject } from '../base/input/objects.ts';
import { has } from '../base/versions/rules.ts';
import { malformed, rejected, type OperationResult } from './operation-result.ts';
import { checkCount } from './partitions/assignment.ts';
import { beginOn } from './broker-states.ts';
import { beginAsGiven, readGivenPlace } from './partitions/given-partition.ts';
import { removeOffsetsOfTopic } from './groups/retention.ts';
import { addTopic, removeTopic } from './image-draft.ts';
import { findCollision, findTopic, type ImageDraft, type ReadableImage } from './image.ts';
import { InputReader } from './input-reader.ts';
import {
  MAX_BROKER_ID,
  MAX_NAME_LENGTH,
  MAX_PARTITIONS_PER_TOPIC,
  MAX_REPLICAS_PER_OPERATION,
  MAX_REPLICATION_FACTOR,
  MAX_TOPICS_PER_OPERATION,
} from './limits.ts';
import { CLUSTER_METADATA_TOPIC, type GivenPlace, type Strategy, type TopicInfo } from './model.ts';
import type { OperationContext } from './operation-handler.ts';
import { newPartition, type BeginningPartition } from './partitions/partition.ts';
import { placeReplicas, type PlacementRequest } from './placement/place-replicas.ts';
import { conflictIn } from './settings/topic-config-rules.ts';
import { initialConfig, mergeConfig } from './settings/topic-config.ts';
import { makeTopicId } from './topic-id.ts';

/** The placement of each partition, or who decides it. */
type WantedAssignment = 'auto' | 'none' | GivenAssignment;

interface GivenAssignment {
  readonly places: readonly GivenPlace[];
  /** Whether each placement was given with its leader and ISR, and not only as a list of replicas. */
  readonly isDescribed: boolean;
}

export function createTopic(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  const { timestamp, placementSeed: seed, index } = context;
  const name = readTopicName(input, 'name');
  const shape = readTopicShape(input);
  const assignment = readAssignment(input, draft.rules);
  const leaderEpoch = readFirstLeaderEpoch(input, draft);
  const config = initialConfig(draft.rules);
  if (input.has('config')) mergeConfig(config, input.nested('config'), draft.rules);
  checkNotReserved(input, name, draft.rules);
  const problem = input.problem ?? (input.has('config') ? conflictIn(config) : undefined);
  if (problem !== undefined) return malformed(problem);

  const existing = findCollision(draft, name)?.info.name;
  if (existing === name) return rejected('TopicExists', `Topic "${name}" already exists.`);
  if (existing !== undefined) return malformed(collisionText(name, existing));
  const beginnings = beginPartitions(draft, { topic: name, seed, config, existing: [], ...shape }, assignment);
  if ('error' in beginnings) return beginnings;

  const { partitions: numPartitions, replicationFactor } = shape;
  const described = { numPartitions, replicationFactor, config, createdAt: timestamp, modifiedAt: timestamp };
  // An operation that is only tried out has no place in the log, and so no id.
  const hasId = has(draft.rules, 'topicIds') && index > 0;
  const info: TopicInfo = hasId ? { name, id: makeTopicId(name, index), ...described } : { name, ...described };
  const partitions = beginnings.value.map((beginning) => newPartition(beginning, timestamp, leaderEpoch));
  addTopic(draft, info, partitions);
  return { value: info };
}

function checkNotReserved(input: InputReader, name: string, rules: number): void {
  if (!has(rules, 'reservedTopicName') || name !== CLUSTER_METADATA_TOPIC) return;
  input.reportProblem(`Topic "${name}" is reserved by Kafka and cannot be created.`);
}

function collisionText(name: string, existing: string): string {
  return `Topic "${name}" collides with topic "${existing}", since "." and "_" are the same in metric names.`;
}

export function deleteTopic(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  const name = readTopicName(input, 'name');
  if (input.problem !== undefined) return malformed(input.problem);
  const record = findTopic(draft, name);
  if (record === undefined) return topicNotFound(name);
  removeOffsetsOfTopic(draft, record.info, context);
  removeTopic(draft, record);
  return { value: null };
}

export function readFirstLeaderEpoch(input: InputReader, { rules, resetEpoch }: ImageDraft): number {
  const wanted =
    has(rules, 'firstLeaderEpoch') && input.has('firstLeaderEpoch') ? input.integer('firstLeaderEpoch', 0, 1) : 1;
  return Math.max(wanted, resetEpoch);
}

function readAssignment(input: InputReader, rules: number): WantedAssignment {
  const assignment = input.value('assignment');
  if (assignment === undefined || assignment === 'auto') return 'auto';
  if (assignment === 'none') return 'none';
  if (!Array.isArray(assignment)) {
    input.report('assignment', "'auto', 'none' or an array with an element for each partition", assignment);
    return 'none';
  }
  if (has(rules, 'givenPartitions') && isObject(assignment[0])) {
    const places = input.readers('assignment', MAX_PARTITIONS_PER_TOPIC).map(readGivenPlace);
    return { places, isDescribed: true };
  }
  const lists = input.integerLists('assignment', { from: 1, to: MAX_BROKER_ID }, MAX_PARTITIONS_PER_TOPIC);
  return { places: lists.map((replicas) => ({ replicas })), isDescribed: false };
}

/** The partitions that are created together with their topic. */
function beginPartitions(
  image: ReadableImage,
  request: PlacementRequest,
  assignment: WantedAssignment,
): OperationResult<BeginningPartition[]> {
  const { topic } = request;
  if (assignment === 'none') return { value: [] };
  if (assignment !== 'auto') return beginAt(image, request, assignment);
  const lists = placeReplicas(image, request);
  if ('error' in lists) return lists;
  return {
    value: lists.value.map((replicas, partition) => {
      const { isr, offlineReplicas } = beginOn(image, replicas);
      return { topic, partition, replicas, isr, offlineReplicas };
    }),
  };
}

/**
 * By Kafka's rule, every replica list has the length of the replication factor. Partitions with a leader and ISR come
 * from another cluster, where the lengths may differ after a reassignment. The first partition then determines the
 * factor.
 */
function beginAt(
  image: ReadableImage,
  { topic, partitions, replicationFactor }: PlacementRequest,
  { places, isDescribed }: GivenAssignment,
): OperationResult<BeginningPartition[]> {
  if (places.length !== partitions) {
    return rejected(
      'InvalidAssignment',
      `The assignment has ${counted(places.length, 'replica list')} for ${counted(partitions, 'partition')}. Give one list for each partition.`,
    );
  }
  const beginnings: BeginningPartition[] = [];
  for (const [partition, place] of places.entries()) {
    if (isDescribed && place.replicas.length === 0) continue;
    const isFree = isDescribed && beginnings.length > 0;
    const refusal = isFree ? undefined : checkCount(place.replicas, replicationFactor);
    const beginning = refusal ?? beginAsGiven(image, { topic, partition, ...place });
    if ('error' in beginning) return beginning;
    beginnings.push(beginning.value);
  }
  return { value: beginnings };
}

type Result = { readonly name: string } & ({ readonly topic: unknown } | { readonly error: ErrorValue });

/**
 * Creates several topics in one operation, each with its own result, like Kafka's CreateTopics. A refused topic does
 * not stop the others. Topics are created in the order of the request, so later ones are checked against earlier ones.
 */
export function createTopics(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  const given = input.list('topics', MAX_TOPICS_PER_OPERATION);
  const names = input
    .readers('topics', MAX_TOPICS_PER_OPERATION)
    .map((topic) => topic.text('name', 'a string', () => true));
  if (input.problem !== undefined) return malformed(input.problem);
  const replicas = given.reduce((sum: number, topic) => sum + replicasOf(topic), 0);
  if (replicas > MAX_REPLICAS_PER_OPERATION) {
    return malformed(`${replicas} replicas exceed the limit of ${MAX_REPLICAS_PER_OPERATION} for one operation.`);
  }
  const repeated = repeatedIn(names);
  const results = given.map((topic, position): Result => {
    const name = names[position] ?? '';
    if (repeated.has(name)) return { name, ...malformed(`Topic "${name}" is listed more than once.`) };
    // Each topic has its own reader, so that malformed input affects only that topic.
    const result = createTopic(draft, new InputReader(topic), context);
    return 'error' in result ? { name, error: result.error } : { name, topic: result.value };
  });
  return { value: results };
}

/** 0 for a malformed topic, which is refused anyway. */
function replicasOf(topic: unknown): number {
  const input = new InputReader(topic);
  const { partitions, replicationFactor } = readTopicShape(input);
  return input.problem === undefined ? partitions * replicationFactor : 0;
}

function repeatedIn(names: readonly string[]): ReadonlySet<string> {
  const seen = new Set<string>();
  const repeated = new Set<string>();
  for (const name of names) (seen.has(name) ? repeated : seen).add(name);
  return repeated;
}

const STRATEGIES: readonly Strategy[] = ['striped', 'resource', 'roundRobin'];

export interface TopicShape {
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly strategy: Strategy;
}

/** The numbers of partitions and replicas, and the strategy to place them. Default: striped. */
export function readTopicShape(input: InputReader): TopicShape {
  return {
    partitions: input.integer('partitions', 1, MAX_PARTITIONS_PER_TOPIC),
    replicationFactor: input.integer('replicationFactor', 1, MAX_REPLICATION_FACTOR),
    strategy: (input.has('strategy') ? input.choice('strategy', STRATEGIES) : undefined) ?? 'striped',
  };
}

const TOPIC_NAME = new RegExp(`^[a-zA-Z0-9._-]{1,${MAX_NAME_LENGTH}}$`);
const WANTED = `1 to ${MAX_NAME_LENGTH} of a-z, A-Z, 0-9, '.', '_' and '-', and not '.' or '..'`;

/** Checks a topic name by Kafka's rules, in any operation or query. */
export function readTopicName(input: InputReader, member: string): string {
  return input.text(member, WANTED, isTopicName);
}

/** Caches the last valid name, since consecutive operations usually concern the same topic. */
let lastValidName: string | null = null;

function isTopicName(text: string): boolean {
  if (text !== lastValidName && (!TOPIC_NAME.test(text) || text === '.' || text === '..')) return false;
  lastValidName = text;
  return true;
}

export function topicNotFound(name: string): { readonly error: ErrorValue } {
  return rejected('TopicNotFound', `Topic "${name}" does not exist.`);
}
