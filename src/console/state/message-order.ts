/** The order of a list of messages. Producers choose timestamps freely, so these alone do not tell what is new. */
import type { PartitionOffsets } from '../../index.ts';
import type { ServedMessage } from '../../service/results/served-messages.ts';

/** Identifies a message in the URL. */
export function placeOf({ partition, offset }: ServedMessage): string {
  return `${partition}-${offset}`;
}

/** `messages` are sorted by partition and offset. Each counts as no older than those before it in its partition. */
export function inOrder(messages: readonly ServedMessage[], isNewestFirst: boolean): ServedMessage[] {
  const latest = new Map<number, number>();
  const timed = messages.map((message) => {
    const time = Math.max(latest.get(message.partition) ?? -Infinity, message.timestamp);
    latest.set(message.partition, time);
    return { message, time };
  });
  const sorted = timed
    .sort((one, other) => one.time - other.time || one.message.offset - other.message.offset)
    .map(({ message }) => message);
  return isNewestFirst ? sorted.reverse() : sorted;
}

/** Puts the messages that have arrived under the user's eyes before the others. */
export function withArrivals(arrivals: readonly ServedMessage[], listed: readonly ServedMessage[]): ServedMessage[] {
  const places = new Set(arrivals.map(placeOf));
  return [...arrivals, ...listed.filter((message) => !places.has(placeOf(message)))];
}

export function withoutDeleted(
  messages: readonly ServedMessage[],
  offsets: readonly PartitionOffsets[],
): ServedMessage[] {
  const starts = new Map(offsets.map(({ partition, start }) => [partition, start]));
  return messages.filter(({ partition, offset }) => offset >= (starts.get(partition) ?? 0));
}
