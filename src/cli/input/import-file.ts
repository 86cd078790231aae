/**
 * Reads the files that can fill a cluster: Strimzi `KafkaTopic` resources, the output of `kcat -L -J`, and
 * reassignments of `kafka-reassign-partitions`. The format is detected from the content. The store decides whether
 * names, counts and values are acceptable.
 */

import { ClusterError, readKcatMetadata, readReassignment } from '../../index.ts';
import type { KcatMetadata, KcatTopic, NewBroker, NewPartition, Reassignment, TopicConfig } from '../../index.ts';
import { warn as warnOfProcess } from '../../base/errors/warn.ts';
import { parseJson } from '../../base/input/json.ts';
import { isObject } from '../../base/input/objects.ts';
import { requireJson } from '../../metadata/formats/json-input.ts';
import { isGenerated } from '../../metadata/formats/reassignment.ts';
import { usageError } from '../errors.ts';
import { readTextFile } from './text-file.ts';

export type ImportFile = FillingFile | ReassignmentFile;

export type FileFormat = ImportFile['format'];

export interface FillingFile {
  format: 'strimzi' | 'kcat';
  filling: ProvisioningPlan;
}

export interface ReassignmentFile {
  format: 'reassignment';
  reassignments: readonly Reassignment[];
}

/** The content that a cluster must have afterwards. */
export interface ProvisioningPlan {
  brokers: readonly NewBroker[];
  /** The ids of brokers that were not running. */
  fenced: readonly number[];
  topics: readonly WantedTopic[];
}

export interface WantedTopic {
  name: string;
  partitions: number;
  /** Undefined: the cluster decides. */
  replicationFactor: number | undefined;
  config: Partial<TopicConfig>;
  /** The partitions with their replicas, leaders and in-sync replicas. Null: the cluster places them. */
  placed: readonly NewPartition[] | null;
  /** What requested this topic, for messages. Default: a file. */
  source?: string;
  /** A KafkaTopic has left the number of partitions to the brokers. */
  hasDefaultPartitions?: boolean;
}

/**
 * `brokerOffset`: added to every broker id in the file. Rejects with a usage `CommandError` that begins with the file
 * and the line. So does each warning.
 */
export async function readImportFile(
  path: string,
  brokerOffset: number,
  warn: (line: string) => void = warnOfProcess,
): Promise<ImportFile> {
  const text = (await readTextFile(path)).replace(/\r(?!\n)/g, '\n');
  try {
    const format = formatOf(path, text);
    switch (format) {
      case 'strimzi':
        return { format, filling: { brokers: [], fenced: [], topics: await readTopics(path, text, warn) } };
      case 'kcat':
        return { format, filling: fillingOf(readKcatMetadata(text), shiftBy(brokerOffset)) };
      case 'reassignment': {
        const shift = shiftBy(brokerOffset);
        const reassignments = readReassignment(text).map((each) => ({ ...each, replicas: each.replicas.map(shift) }));
        return { format, reassignments };
      }
    }
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    const { line } = error.details;
    throw usageError(`${path}${typeof line === 'number' ? `:${line}` : ''}: ${error.message}`);
  }
}

async function readTopics(path: string, text: string, warn: (line: string) => void): Promise<WantedTopic[]> {
  const { parseKafkaTopics } = await import('../../metadata/formats/parse-kafka-topics.ts');
  const withoutPartitions = new Set<string>();
  const topics = parseKafkaTopics(text, {
    onWarning: (message, line) => warn(`${path}:${line}: ${message}`),
    onDefaultPartitions: (name) => withoutPartitions.add(name),
  });
  return topics.map((topic) => ({ ...topic, placed: null, hasDefaultPartitions: withoutPartitions.has(topic.name) }));
}

/** What is neither of the two formats in JSON is read as YAML. */
function formatOf(path: string, text: string): FileFormat {
  if (isGenerated(text)) return 'reassignment';
  const parsed = /\.json$/i.test(path) ? requireJson(text) : parseJson(text);
  if (!isObject(parsed) || 'kind' in parsed) return 'strimzi';
  if ('brokers' in parsed) return 'kcat';
  return 'partitions' in parsed ? 'reassignment' : 'strimzi';
}

/**
 * Returns a function that shifts broker ids by `offset`. In Kafka, 0 is an ordinary broker id; here it means "none".
 */
function shiftBy(offset: number): (id: number) => number {
  return (id) => {
    if (id + offset >= 1) return id + offset;
    const advice = `Broker ids start at 1 in Conclave. Use --broker-offset ${1 - id} to make it broker 1.`;
    throw new ClusterError('InvalidArgument', `Broker id ${id} is invalid. ${advice}`);
  };
}

/** Brokers that occur only in replica lists were not running. Their addresses are unknown, so they get invalid ones. */
function fillingOf({ brokers, topics }: KcatMetadata, shift: (id: number) => number): ProvisioningPlan {
  const present = brokers.map(({ id, addr }) => ({ id: shift(id), addr }));
  const known = new Set(present.map(({ id }) => id));
  const placed = topics.map((topic) => topicOf(topic, shift));
  const absent = new Set<number>();
  for (const topic of placed) {
    for (const { replicas } of topic.placed ?? []) {
      for (const id of replicas) if (!known.has(id)) absent.add(id);
    }
  }
  const fenced = [...absent].sort((a, b) => a - b);
  const unknown = fenced.map((id) => ({ id, addr: `broker-${id}.invalid:9092` }));
  return { brokers: [...present, ...unknown], fenced, topics: placed };
}

function topicOf({ name, partitions }: KcatTopic, shift: (id: number) => number): WantedTopic {
  const created = partitions.filter(({ replicas }) => replicas.length > 0);
  const placed = created.map(({ partition, leader, replicas, isr }) => ({
    topic: name,
    partition,
    replicas: replicas.map(shift),
    isr: isr.map(shift),
    leader: leader === null ? 0 : shift(leader),
  }));
  const counts = placed.map(({ replicas }) => replicas.length);
  const replicationFactor = counts.length === 0 ? undefined : Math.min(...new Set(counts));
  return { name, partitions: partitions.length, replicationFactor, config: {}, placed };
}
