/** Finds messages of the source that a run cannot copy yet, or that the target will not keep. */
import { readMarker } from '../protocol/record-batch.ts';
import type { KafkaClient, TopicPartition } from '../client/client.ts';
import { findEnd, findHighWatermark, findOffset, readUncommitted } from '../client/reading.ts';
import type { Settings } from './topics.ts';

/** `end` is not part of the range. */
export function rangeText({ topic, partition }: TopicPartition, from: number, end: number): string {
  return `offsets ${from} to ${end - 1} of partition ${partition} of topic ${topic}`;
}

/** Names committed messages from `end` on that no consumer can read, because an open transaction precedes them. */
export async function findHeldBack(
  source: KafkaClient,
  topicPartition: TopicPartition,
  end: number,
): Promise<string[]> {
  const highWatermark = await findHighWatermark(source, topicPartition);
  if (highWatermark <= end || highWatermark <= (await findEnd(source, topicPartition))) return [];
  const open = new Map<number, number>();
  let committed = 0;
  for await (const { header, batch } of readUncommitted(source, topicPartition, end, highWatermark)) {
    const pending = open.get(header.producerId) ?? 0;
    if (header.isControl) {
      if (readMarker(batch).commits) committed += pending;
      open.delete(header.producerId);
    } else if (header.isTransactional) open.set(header.producerId, pending + header.count);
    else committed += header.count;
  }
  if (committed === 0) return [];
  const reason = `an open transaction holds back ${committed} committed message${committed === 1 ? '' : 's'} there`;
  return [
    `${rangeText(topicPartition, end, highWatermark)} are not copied: ${reason}; repeat the command once it has ended`,
  ];
}

/** Names the first messages of a range if they have outlived the retention time. `settings` includes the defaults. */
export async function findOverdue(
  source: KafkaClient,
  topicPartition: TopicPartition,
  [from, end]: readonly [number, number],
  settings: Settings,
): Promise<string[]> {
  const retentionMs = Number(settings.get('retention.ms') ?? -1);
  const expires = settings.get('cleanup.policy')?.includes('delete') === true && retentionMs >= 0;
  if (!expires || from >= end || retentionMs > Date.now()) return [];
  const found = await findOffset(source, topicPartition, Date.now() - retentionMs);
  const kept = found === -1 ? end : Math.min(found, end);
  if (kept <= from) return [];
  const effect = 'the target may delete them within minutes; raise the setting to keep them';
  return [`${rangeText(topicPartition, from, kept)} are older than retention.ms=${retentionMs}, so ${effect}`];
}
