/** Warns where the topics of a file will differ from those that Kafka would make of it. */
import { INTERNAL_TOPICS } from '../../kafka/protocol/internal-topics.js';
import { counted } from '../../base/text/words.js';
import type { WantedTopic } from './import-file.js';

/** The brokers that run in the cluster. */
export interface RunningBrokers {
  readonly count: number;
  /** Whether Kafka's internal topics are left to them. */
  readonly skipsInternalTopics: boolean;
  /** `num.partitions`, if it is set. */
  readonly partitions?: number | undefined;
  /** `default.replication.factor`, if it is set. */
  readonly replicationFactor?: number | undefined;
}

/** The brokers' `default.replication.factor`, unless it is set. */
const DEFAULT_REPLICAS = 3;

/** Takes the topics that are about to be created, and returns those to create. `brokers`: null if none runs. */
export function reviewTopics(
  topics: readonly WantedTopic[],
  brokers: RunningBrokers | null,
  warn: (line: string) => void,
): readonly WantedTopic[] {
  const internal = topics.filter(({ name, source }) => source === undefined && INTERNAL_TOPICS.has(name));
  const isSkipped = brokers?.skipsInternalTopics === true;
  for (const { name } of internal) {
    warn(
      isSkipped
        ? `topic "${name}" of the file is skipped, since it is internal to Kafka`
        : `topic "${name}" is internal to Kafka, but becomes an ordinary topic, to which no broker writes; remove it from the file`,
    );
  }
  const created = isSkipped ? topics.filter((topic) => !internal.includes(topic)) : topics;
  if (brokers !== null) warnOfAbsentCounts(created, brokers, warn);
  return created;
}

/** An absent count is 1, whatever the brokers would choose. */
function warnOfAbsentCounts(
  topics: readonly WantedTopic[],
  brokers: RunningBrokers,
  warn: (line: string) => void,
): void {
  const { count, partitions = 1, replicationFactor = DEFAULT_REPLICAS } = brokers;
  for (const [field, setting, value] of [
    ['partitions', 'num.partitions', partitions],
    ['replicas', 'default.replication.factor', Math.min(replicationFactor, count)],
  ] as const) {
    const [first, ...others] = topics.filter(({ absent }) => absent?.fields.includes(field));
    if (first?.absent === undefined || value <= 1) continue;
    const more = others.length === 0 ? '' : ` The same holds for ${counted(others.length, 'later topic')}.`;
    warn(
      `${first.absent.place}: Topic "${first.name}" has no spec.${field} and gets 1, although the brokers' ${setting} is ${value}. Set spec.${field}.${more}`,
    );
  }
}
