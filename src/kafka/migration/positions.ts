/**
 * Records in the target how far each partition was copied, so that a later run resumes there. These checkpoints are the
 * committed offsets of a consumer group, which Kafka keeps apart from the topics and shows with its tools.
 */
import type { KafkaClient, TopicPartition } from '../client/client.js';
import { commitOffsets, readOffsets } from '../client/group-offsets.js';

/** The group has no members. */
export const NOTES_GROUP = 'conclave-migration';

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

export interface Note extends TopicPartition {
  readonly ids: TopicPair;
  readonly position: Readonly<Position>;
}

/** Reads the checkpoints, keyed by `noteKey`. */
export async function readNotes(target: KafkaClient): Promise<ReadonlyMap<string, Note>> {
  const notes = new Map<string, Note>();
  for (const { topic, partition, offset, metadata } of await readOffsets(target, NOTES_GROUP)) {
    const [, source = '', own = '', copied] = /^from (\S+) to (\S+) up to (\d+)$/.exec(metadata ?? '') ?? [];
    if (copied === undefined) continue;
    const position = { source: Number(copied), target: offset };
    notes.set(noteKey({ topic, partition }), { topic, partition, ids: { source, target: own }, position });
  }
  return notes;
}

export function noteKey({ topic, partition }: TopicPartition): string {
  return `${topic}:${partition}`;
}

export async function writeNotes(target: KafkaClient, notes: readonly Note[]): Promise<void> {
  if (notes.length === 0) return;
  const offsets = notes.map(({ topic, partition, ids, position }) => {
    const metadata = `from ${ids.source} to ${ids.target} up to ${position.source}`;
    return { topic, partition, offset: position.target, metadata };
  });
  await commitOffsets(target, NOTES_GROUP, offsets);
}
