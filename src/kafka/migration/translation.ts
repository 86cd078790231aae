/**
 * Translates source offsets to target offsets. The target has the same messages, but neither transaction markers nor
 * compaction gaps, so its offsets follow from counting messages.
 */
import { openRecords } from '../protocol/stored-records.ts';
import type { TopicPartition } from '../client/client.ts';
import { findStart, readBatches, readPartition, type ReadBatch, type ReadMessage } from '../client/reading.ts';
import { messagesOf, type Clusters } from './continuing.ts';
import type { Position } from './positions.ts';
import { areEqual, findFirst } from './same-message.ts';

export interface Copied {
  readonly topicPartition: TopicPartition;
  readonly position: Readonly<Position>;
  readonly isCompacted: boolean;
}

/** Returns the offset of the same message in the target for each offset. Those not yet copied become the end. */
export async function translate(
  clusters: Clusters,
  { topicPartition, position, isCompacted }: Copied,
  offsets: readonly number[],
): Promise<ReadonlyMap<number, number>> {
  const translated = new Map(offsets.map((offset) => [offset, position.target]));
  const copied = offsets.filter((offset) => offset < position.source);
  if (copied.length === 0) return translated;
  const counts = await countFrom(clusters, topicPartition, copied, position.source);
  const start = await findStart(clusters.target, topicPartition);
  for (const offset of copied) {
    const counted = position.target - (counts.get(offset) ?? 0);
    const found = isCompacted ? await correct(clusters, topicPartition, [offset, counted], position) : counted;
    translated.set(offset, Math.max(found, start));
  }
  return translated;
}

/** The number of messages from each offset to the end. */
async function countFrom(
  { source }: Clusters,
  topicPartition: TopicPartition,
  offsets: readonly number[],
  end: number,
): Promise<ReadonlyMap<number, number>> {
  const counts = new Map(offsets.map((offset) => [offset, 0]));
  const from = offsets.reduce((least, offset) => Math.min(least, offset), end);
  for await (const batches of readBatches(
    source,
    topicPartition,
    Math.max(from, await findStart(source, topicPartition)),
    end,
  )) {
    for (const read of batches) {
      for (const [offset, count] of counts) counts.set(offset, count + countIn(read, offset));
    }
  }
  return counts;
}

/** The number of messages from this offset on. */
function countIn({ header, batch }: ReadBatch, from: number): number {
  if (from <= header.baseOffset) return header.count;
  if (from > header.lastOffset) return 0;
  let count = 0;
  for (const { offset } of openRecords(batch)()) if (offset >= from) count += 1;
  return count;
}

/**
 * Corrects a translated offset in a compacted topic. Each cluster compacts at its own times, and if the source has done
 * so since the copy, the count is too small. This then finds the first message still in the target that the group would
 * read next.
 */
async function correct(
  clusters: Clusters,
  topicPartition: TopicPartition,
  [from, counted]: readonly [source: number, target: number],
  position: Readonly<Position>,
): Promise<number> {
  const { source, target } = clusters;
  const starts = await Promise.all([findStart(source, topicPartition), findStart(target, topicPartition)]);
  const readTarget = (offset: number): AsyncGenerator<ReadMessage, void, void> =>
    messagesOf(readPartition(target, topicPartition, Math.max(offset, starts[1]), position.target));
  const wanted = await firstMessages(readPartition(source, topicPartition, Math.max(from, starts[0]), position.source));
  const [first] = wanted;
  if (first === undefined) return position.target;
  const found = await readTarget(counted).next();
  if (found.done !== true && found.value.offset === counted && areEqual(first, found.value)) return counted;
  const least = await countBefore(clusters, topicPartition, from);
  return (await findFirst(wanted, readTarget(least))) ?? least;
}

const MAX_COMPARED_MESSAGES = 100_000;
const MAX_COMPARED_BYTES = 16 * 1024 * 1024;

async function firstMessages(pieces: AsyncIterable<readonly ReadMessage[]>): Promise<readonly ReadMessage[]> {
  const messages: ReadMessage[] = [];
  let bytes = 0;
  for await (const message of messagesOf(pieces)) {
    messages.push(message);
    bytes += message.value?.length ?? 0;
    if (messages.length >= MAX_COMPARED_MESSAGES || bytes >= MAX_COMPARED_BYTES) break;
  }
  return messages;
}

/** Never counts more messages than were copied before the offset, so the group may reread messages but misses none. */
async function countBefore({ source }: Clusters, topicPartition: TopicPartition, offset: number): Promise<number> {
  let count = 0;
  for await (const batches of readBatches(source, topicPartition, await findStart(source, topicPartition), offset)) {
    for (const read of batches) count += countIn(read, 0) - countIn(read, offset);
  }
  return count;
}
