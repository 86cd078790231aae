/** Finds messages of the source that a run cannot copy yet, or that the target will not keep. */
import { readMarker } from '../protocol/record-batch.js';
import type { KafkaClient, Place } from '../client/client.js';
import { findEnd, findHighWatermark, findOffset, readUncommitted } from '../client/reading.js';
import type { Settings } from './topics.js';

/** `end` is not part of the range. */
export function rangeText({ topic, partition }: Place, from: number, end: number): string {
  return `offsets ${from} to ${end - 1} of partition ${partition} of topic ${topic}`;
}

/** Names committed messages from `end` on that no consumer can read, because an open transaction precedes them. */
export async function findHeldBack(source: KafkaClient, place: Place, end: number): Promise<string[]> {
  const highWatermark = await findHighWatermark(source, place);
  if (highWatermark <= end || highWatermark <= (await findEnd(source, place))) return [];
  const open = new Map<number, number>();
  let committed = 0;
  for await (const { header, batch } of readUncommitted(source, place, end, highWatermark)) {
    const pending = open.get(header.producerId) ?? 0;
    if (header.isControl) {
      if (readMarker(batch).commits) committed += pending;
      open.delete(header.producerId);
    } else if (header.isTransactional) open.set(header.producerId, pending + header.count);
    else committed += header.count;
  }
  if (committed === 0) return [];
  const reason = `an open transaction holds back ${committed} committed message${committed === 1 ? '' : 's'} there`;
  return [`${rangeText(place, end, highWatermark)} are not copied: ${reason}; repeat the command once it has ended`];
}

/** Names the first messages of a range if they have outlived the retention time. `settings` includes the defaults. */
export async function findOverdue(
  source: KafkaClient,
  place: Place,
  [from, end]: readonly [number, number],
  settings: Settings,
): Promise<string[]> {
  const retentionMs = Number(settings.get('retention.ms') ?? -1);
  const expires = settings.get('cleanup.policy')?.includes('delete') === true && retentionMs >= 0;
  if (!expires || from >= end || retentionMs > Date.now()) return [];
  const found = await findOffset(source, place, Date.now() - retentionMs);
  const kept = found === -1 ? end : Math.min(found, end);
  if (kept <= from) return [];
  const effect = 'the target may delete them within minutes; raise the setting to keep them';
  return [`${rangeText(place, from, kept)} are older than retention.ms=${retentionMs}, so ${effect}`];
}
