/**
 * Derives from a topology and the existing topics how many tasks there are, and which internal topics they need. The
 * messages are those of Kafka, since Kafka Streams shows them to its users.
 */
import { malformed, type OperationResult } from '../../operation-result.ts';
import { compareCodeUnits } from '../../code-units.ts';
import { inputsOf, Status, type InternalTopic, type StreamsStatus, type Subtopology, type Topology } from './model.ts';

export interface TopicPlan {
  /** By subtopology. Empty while there is a problem. */
  readonly taskCounts: readonly number[];
  readonly missingTopics: readonly InternalTopic[];
  readonly problem?: StreamsStatus;
}

/** The number of a topic's partitions. Undefined: it does not exist. */
type SizeOf = (topic: string) => number | undefined;
type Counts = Map<string, number>;

const MOST_NAMED = 3;

export function planTopics({ subtopologies }: Topology, existing: SizeOf): OperationResult<TopicPlan> {
  const absent = subtopologies.flatMap(({ sourceTopics }) => sourceTopics).filter((name) => !existing(name));
  if (absent.length > 0) return stopped(Status.MISSING_SOURCE_TOPICS, `Source topics ${named(absent)} are missing.`);
  const counts = countRepartitions(subtopologies, existing);
  if (typeof counts === 'string') return invalidTopology(counts);
  const sizeOf = (name: string): number => existing(name) ?? counts.get(name) ?? 0;
  const mismatch = copartition(subtopologies, counts, sizeOf);
  if (mismatch !== undefined) return stopped(Status.INCORRECTLY_PARTITIONED_TOPICS, mismatch);
  const idle = subtopologies.find((each) => inputsOf(each).length === 0);
  if (idle !== undefined) return invalidTopology(`No source topics found for subtopology ${idle.subtopologyId}`);
  const taskCounts = subtopologies.map((each) => largest(inputsOf(each).map(sizeOf)));
  const internal = subtopologies.flatMap((each, position) => [
    ...each.repartitionSourceTopics.map((topic) => sized(topic, counts.get(topic.name))),
    ...each.stateChangelogTopics.map((topic) => sized(topic, taskCounts[position])),
  ]);
  return compared([...new Map(internal.map((topic) => [topic.name, topic])).values()], existing, taskCounts);
}

function invalidTopology(message: string): ReturnType<typeof malformed> {
  return { error: { ...malformed(message).error, details: { isTopology: true } } };
}

function compared(wanted: InternalTopic[], existing: SizeOf, taskCounts: number[]): OperationResult<TopicPlan> {
  const wrong = wanted.find(({ name, partitions }) => (existing(name) ?? partitions) !== partitions);
  if (wrong !== undefined) {
    const numbers = `expected ${wrong.partitions}, found ${existing(wrong.name) ?? 0}`;
    const detail = `Existing topic ${wrong.name} has different number of partitions: ${numbers}`;
    return stopped(Status.INCORRECTLY_PARTITIONED_TOPICS, detail);
  }
  const missing = wanted.filter(({ name }) => existing(name) === undefined);
  if (missing.length === 0) return { value: { taskCounts, missingTopics: [] } };
  const names = named(missing.map(({ name }) => name));
  return stopped(Status.MISSING_INTERNAL_TOPICS, `Internal topics are missing: ${names}`, missing);
}

/**
 * A repartition topic without an explicit partition count gets that of its writer's largest input. On failure, returns
 * the reason as a string.
 */
function countRepartitions(subtopologies: readonly Subtopology[], existing: SizeOf): Counts | string {
  const read = subtopologies.flatMap((each) => each.repartitionSourceTopics);
  const counts = new Map(read.filter(isFixed).map(({ name, partitions }) => [name, partitions]));
  const failure = 'Failed to compute number of partitions for all repartition topics';
  for (let open = subtopologies; open.length > 0;) {
    const waiting = open.filter(({ sourceTopics, repartitionSourceTopics, repartitionSinkTopics }) => {
      const sinks = repartitionSinkTopics.filter((name) => !counts.has(name));
      const size = largest([
        ...sourceTopics.map(existing),
        ...repartitionSourceTopics.map(({ name }) => counts.get(name)),
      ]);
      if (size > 0) for (const name of sinks) counts.set(name, size);
      return size === 0 && sinks.length > 0;
    });
    if (waiting.length === open.length)
      return `${failure}. There may be loops in the topology that cannot be resolved.`;
    open = waiting;
  }
  if (read.every(({ name }) => counts.has(name))) return counts;
  return `${failure}, because a repartition source topic is never used as a sink topic.`;
}

/** Adjusts `counts` for co-partitioned topics. Returns the mismatch, if there is one. */
function copartition(
  subtopologies: readonly Subtopology[],
  counts: Counts,
  sizeOf: (name: string) => number,
): string | undefined {
  const read = subtopologies.flatMap((each) => each.repartitionSourceTopics);
  const internal = new Set(read.map(({ name }) => name));
  const fixed = new Set(read.filter(isFixed).map(({ name }) => name));
  for (const { topics } of subtopologies.flatMap((each) => each.copartitioned)) {
    const own = topics.filter((name) => internal.has(name));
    const external = topics.filter((name) => !internal.has(name));
    // As in Kafka, stated counts decide even if they belong to other joins.
    const deciding = external.length > 0 ? external : [...fixed];
    if (new Set(deciding.map(sizeOf)).size > 1) {
      const sizes = (external.length > 0 ? external : own)
        .toSorted(compareCodeUnits)
        .map((name) => `${name}=${sizeOf(name)}`);
      return `Following topics do not have the same number of partitions: [{${sizes.join(', ')}}]`;
    }
    const size = largest((deciding.length > 0 ? deciding : own).map(sizeOf));
    const wrong = own.find((name) => fixed.has(name) && sizeOf(name) !== size);
    if (wrong !== undefined)
      return `Number of partitions [${sizeOf(wrong)}] of repartition topic [${wrong}] doesn't match number of partitions [${size}] of the source topic.`;
    for (const name of own) counts.set(name, size);
  }
  return undefined;
}

function isFixed({ partitions }: InternalTopic): boolean {
  return partitions !== 0;
}

function sized(topic: InternalTopic, partitions = 0): InternalTopic {
  return isFixed(topic) ? topic : { ...topic, partitions };
}

function largest(sizes: readonly (number | undefined)[]): number {
  return sizes.reduce((most: number, size = 0) => Math.max(most, size), 0);
}

function stopped(statusCode: number, statusDetail: string, missingTopics: InternalTopic[] = []): { value: TopicPlan } {
  return { value: { taskCounts: [], missingTopics, problem: { statusCode, statusDetail } } };
}

function named(topics: readonly string[]): string {
  const names = [...new Set(topics)].sort(compareCodeUnits);
  const more = names.length > MOST_NAMED ? ` and ${names.length - MOST_NAMED} additional topics` : '';
  return names.slice(0, MOST_NAMED).join(', ') + more;
}
