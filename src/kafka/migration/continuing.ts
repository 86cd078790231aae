/**
 * Finds where to resume copying a partition. An earlier run's checkpoints may lag behind its last messages, so whatever
 * follows them in the target is compared with the source.
 */
import type { KafkaClient, TopicPartition } from '../client/client.ts';
import { findEnd, findStart, readPartition, type ReadMessage } from '../client/reading.ts';
import { findLastCopied } from './compacted.ts';
import type { Checkpoint, Position } from './positions.ts';
import { areEqual, findFirst } from './same-message.ts';

export interface Clusters {
  readonly source: KafkaClient;
  readonly target: KafkaClient;
  /** The target cluster does not support the share group APIs. */
  readonly lacksShareGroups?: boolean;
}

export interface Remaining {
  /** The first message that is missing in the target. */
  readonly position: Position;
  /** The end in the source. Messages that arrive there later are left for the next run. */
  readonly end: number;
}

/**
 * `note` is null if no earlier run has copied this topic. Returns the reason as a string if the target has other
 * messages.
 */
export async function findRemaining(
  { source, target }: Clusters,
  topicPartition: TopicPartition,
  { note, isCompacted }: { readonly note: Checkpoint | null; readonly isCompacted: boolean },
): Promise<Remaining | string> {
  const [start, end] = await Promise.all([findStart(source, topicPartition), findEnd(source, topicPartition)]);
  const written = await findEnd(target, topicPartition);
  if (note === null) {
    return written === 0 ? { position: { source: start, target: 0 }, end } : 'it has messages of its own';
  }
  const { position } = note;
  if (written < position.target) return 'it has lost messages that an earlier run had copied';
  if (written === position.target) return { position: { ...position, source: Math.max(position.source, start) }, end };
  const find = isCompacted ? findInCompacted : findCopied;
  const copied = await find({ source, target }, topicPartition, position, { start, end, written });
  if (copied === null) return 'other programs have written to it since the last run';
  return { position: { source: Math.max(copied, start), target: written }, end };
}

interface Ends {
  /** The start offset in the source. */
  readonly start: number;
  readonly end: number;
  /** The end offset in the target. */
  readonly written: number;
}

async function findInCompacted(
  { source, target }: Clusters,
  topicPartition: TopicPartition,
  position: Readonly<Position>,
  { start, end, written }: Ends,
): Promise<number | null> {
  const from = Math.max(position.source, start);
  const found = messagesOf(readPartition(target, topicPartition, position.target, written));
  const hasExpired = from > position.source;
  return findLastCopied(messagesOf(readPartition(source, topicPartition, from, end)), found, { from, hasExpired });
}

/** Returns the offset in the source after the last message of the target. Null: the target has others. */
async function findCopied(
  { source, target }: Clusters,
  topicPartition: TopicPartition,
  position: Readonly<Position>,
  { start, end, written }: Ends,
): Promise<number | null> {
  const readTarget = async (from: number): Promise<AsyncGenerator<ReadMessage, void, void>> =>
    messagesOf(readPartition(target, topicPartition, Math.max(from, await findStart(target, topicPartition)), written));
  const from = Math.max(position.source, start);
  let offset = position.target;
  if (from > position.source) {
    // The source may have removed copied messages in the meantime.
    const first = await messagesOf(readPartition(source, topicPartition, from, end)).next();
    const same = first.done === true ? null : await findFirst([first.value], await readTarget(offset));
    if (same === null) return from;
    offset = same;
  }
  const found = await readTarget(offset);
  let next = await found.next();
  for await (const message of messagesOf(readPartition(source, topicPartition, from, end))) {
    // Retention or compaction may have removed the message from the target.
    if (next.done !== true && next.value.offset === offset) {
      if (!areEqual(message, next.value)) return null;
      next = await found.next();
    }
    offset += 1;
    if (offset === written) return message.offset + 1;
  }
  return null;
}

export async function* messagesOf(
  pieces: AsyncIterable<readonly ReadMessage[]>,
): AsyncGenerator<ReadMessage, void, void> {
  for await (const messages of pieces) yield* messages;
}
