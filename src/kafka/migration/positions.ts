/**
 * Records in the target how far each partition was copied, so that a later run resumes there. These checkpoints are the
 * committed offsets of a consumer group, which Kafka keeps apart from the topics and shows with its tools.
 */
import type { KafkaClient, TopicPartition } from '../client/client.ts';
import { commitOffsets, readOffsets } from '../client/group-offsets.ts';

/** The consumer group that stores the checkpoints. It has no members. */
export const CHECKPOINT_GROUP = 'conclave-migration';

/** A pair of offsets: the source's messages before `source` are the target's messages before `target`. */
export interface Position {
  source: number;
  target: number;
}

/** The ids of the topic in both clusters. A topic that was deleted and created again has another one. */
export interface TopicPair {
  readonly source: string;
  readonly target: string;
}

export interface Checkpoint extends TopicPartition {
  readonly ids: TopicPair;
  readonly position: Readonly<Position>;
}

/** Reads the checkpoints, keyed by `checkpointKey`. */
export async function readCheckpoints(target: KafkaClient): Promise<ReadonlyMap<string, Checkpoint>> {
  const notes = new Map<string, Checkpoint>();
  for (const { topic, partition, offset, metadata } of await readOffsets(target, CHECKPOINT_GROUP)) {
    const [, source = '', own = '', copied] = /^from (\S+) to (\S+) up to (\d+)$/.exec(metadata ?? '') ?? [];
    if (copied === undefined) continue;
    const position = { source: Number(copied), target: offset };
    notes.set(checkpointKey({ topic, partition }), { topic, partition, ids: { source, target: own }, position });
  }
  return notes;
}

export function checkpointKey({ topic, partition }: TopicPartition): string {
  return `${topic}:${partition}`;
}

export async function writeCheckpoints(target: KafkaClient, notes: readonly Checkpoint[]): Promise<void> {
  if (notes.length === 0) return;
  const offsets = notes.map(({ topic, partition, ids, position }) => {
    const metadata = `from ${ids.source} to ${ids.target} up to ${position.source}`;
    return { topic, partition, offset: position.target, metadata };
  });
  await commitOffsets(target, CHECKPOINT_GROUP, offsets);
}
