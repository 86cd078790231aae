/** Makes of the topics of a file what Kafka would make of them. */
import { INTERNAL_TOPICS } from '../../kafka/protocol/internal-topics.ts';
import type { WantedTopic } from './import-file.ts';

export interface BrokerDefaults {
  /** The number of brokers. */
  readonly count: number;
  /** `num.partitions`, if it is set. */
  readonly partitions?: number | undefined;
  /** `default.replication.factor`, if it is set. */
  readonly replicationFactor?: number | undefined;
}

/** Fills in the counts that a KafkaTopic leaves to the brokers. */
export function withDefaults(
  topic: WantedTopic,
  { count, partitions, replicationFactor }: BrokerDefaults,
): WantedTopic {
  const replicas = replicationFactor === undefined || count === 0 ? undefined : Math.min(replicationFactor, count);
  return {
    ...topic,
    partitions: (topic.hasDefaultPartitions === true ? partitions : undefined) ?? topic.partitions,
    replicationFactor: topic.replicationFactor ?? replicas,
  };
}

/** Takes the topics that are about to be created, and returns those to create. */
export function reviewInternalTopics(
  topics: readonly WantedTopic[],
  areSkipped: boolean,
  warn: (line: string) => void,
): readonly WantedTopic[] {
  const internal = topics.filter(({ name, source }) => source === undefined && INTERNAL_TOPICS.has(name));
  for (const { name } of internal) {
    warn(
      areSkipped
        ? `topic "${name}" of the file is skipped, since it is internal to Kafka`
        : `topic "${name}" is internal to Kafka, but becomes an ordinary topic, to which no broker writes; remove it from the file`,
    );
  }
  return areSkipped ? topics.filter((topic) => !internal.includes(topic)) : topics;
}
