/**
 * The JSON format of `kafka-reassign-partitions`, which lists the brokers for each partition. `--execute`, `--verify`
 * and `--cancel` read it, and `--generate` prints the current assignment in it.
 */
import { compareCodeUnits } from '../code-units.ts';
import { MAX_BROKER_ID, MAX_PARTITIONS_PER_TOPIC, MAX_REPLICATION_FACTOR } from '../limits.ts';
import type { PartitionInfo } from '../model.ts';
import { partitionId } from '../model.ts';
import { readJson, reportRepeated } from './json-input.ts';

/** One partition. `MetadataStore.alterReassignments` accepts a list of these. */
export interface Reassignment {
  topic: string;
  partition: number;
  /** Broker ids are Kafka's, so 0 is an ordinary one. */
  replicas: number[];
}

const VERSION = 1;
const MAX_REASSIGNMENTS = 10_000_000;
/** Kafka's value for "any log directory". */
const ANY_LOG_DIR = 'any';

/**
 * Reads the file like Kafka's tool. Without a version it is version 1, and `log_dirs` must have one entry for each
 * replica. They are ignored, since brokers have no log directories here. Throws `InvalidArgument` for the first
 * malformed field, and for a partition that is listed twice. From the output of `--generate` it reads the proposed
 * assignment.
 */
export function readReassignment(text: string): Reassignment[] {
  return readJson(proposedIn(text), (input) => {
    if (input.has('version')) input.integer('version', VERSION, VERSION);
    const reassignments = input.readers('partitions', MAX_REASSIGNMENTS).map((partition): Reassignment => {
      const topic = partition.text('topic', 'a name', (name) => name !== '');
      const number = partition.integer('partition', 0, MAX_PARTITIONS_PER_TOPIC);
      const replicas = partition.integers('replicas', { from: 0, to: MAX_BROKER_ID }, MAX_REPLICATION_FACTOR);
      const id = partitionId(topic, number);
      if (replicas.length === 0) partition.report(`The replicas of ${id}`, 'at least one', replicas);
      if (partition.has('log_dirs')) {
        const logDirs = partition.list('log_dirs', MAX_REPLICATION_FACTOR);
        const fit = logDirs.length === replicas.length && logDirs.every((logDir) => typeof logDir === 'string');
        if (!fit) partition.report(`The log_dirs of ${id}`, 'one string for each replica', logDirs);
      }
      return { topic, partition: number, replicas };
    });
    reportRepeated(
      input,
      'partition',
      reassignments.map(({ topic, partition }) => partitionId(topic, partition)),
    );
    return reassignments;
  });
}

const PROPOSED = /^Proposed partition reassignment configuration[ \t]*\r?$/m;

/**
 * Whether the text is the output of `--generate`: a heading and JSON, once for the current and once for the proposed
 * assignment.
 */
export function isGenerated(text: string): boolean {
  return PROPOSED.test(text);
}

/** Extracts the proposed assignment, preserving the line numbers. */
function proposedIn(text: string): string {
  const { index, 0: heading } = PROPOSED.exec(text) ?? { index: 0, 0: '' };
  return text.slice(0, index).replace(/[^\n]/g, '') + text.slice(index + heading.length);
}

/** Writes the file in the format of Kafka's tool, sorted by topic and partition, without a final line break. */
export function writeReassignment(partitions: Iterable<Pick<PartitionInfo, keyof Reassignment>>): string {
  const sorted = [...partitions].sort((a, b) => compareCodeUnits(a.topic, b.topic) || a.partition - b.partition);
  return JSON.stringify({
    version: VERSION,
    partitions: sorted.map(({ topic, partition, replicas }) => ({
      topic,
      partition,
      replicas,
      log_dirs: replicas.map(() => ANY_LOG_DIR),
    })),
  });
}
