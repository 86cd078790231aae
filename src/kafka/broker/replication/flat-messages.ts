/**
 * Encodes the common follower fetch request and its response as flat arrays for crossing threads. Cloning an object's
 * field names takes as long as all the rest.
 */
import type { FetchedPartition, FollowedPartition, PeerMessage } from './peer-messages.ts';

export type FlatMessage =
  | [
      kind: 'fetch',
      key: FollowedPartition['key'],
      leaderEpoch: number,
      offset: number,
      highWatermark: number,
      startOffset: number,
      lastEpoch: number,
      brokerEpoch: number,
    ]
  | [
      kind: 'fetched',
      key: FetchedPartition['key'],
      leaderEpoch: number,
      offset: number,
      highWatermark: number,
      logStartOffset: number,
      records: Uint8Array,
    ];

export function flatten(message: PeerMessage): PeerMessage | FlatMessage {
  if (message.kind === 'fetch' && message.followed.length === 1 && message.left.length === 0) {
    const asked = message.followed[0] as FollowedPartition;
    if (asked.condition !== 'whole' || asked.holes !== 0 || asked.isRead === true) return message;
    const { key, leaderEpoch, offset, highWatermark, startOffset, lastEpoch } = asked;
    return ['fetch', key, leaderEpoch, offset, highWatermark, startOffset, lastEpoch, message.brokerEpoch];
  }
  if (message.kind !== 'fetched' || message.partitions.length !== 1) return message;
  const fetched = message.partitions[0] as FetchedPartition;
  if (fetched.wholeAt !== undefined || fetched.diverging !== undefined) return message;
  const { key, leaderEpoch, offset, highWatermark, logStartOffset, records } = fetched;
  return ['fetched', key, leaderEpoch, offset, highWatermark, logStartOffset, records];
}

export function unflatten(posted: PeerMessage | FlatMessage): PeerMessage {
  if (!Array.isArray(posted)) return posted;
  if (posted[0] === 'fetched') {
    const [kind, key, leaderEpoch, offset, highWatermark, logStartOffset, records] = posted;
    return { kind, partitions: [{ key, leaderEpoch, offset, highWatermark, logStartOffset, records }] };
  }
  const [kind, key, leaderEpoch, offset, highWatermark, startOffset, lastEpoch, brokerEpoch] = posted;
  const asked = {
    key,
    leaderEpoch,
    offset,
    lastEpoch,
    startOffset,
    highWatermark,
    condition: 'whole',
    holes: 0,
  } as const;
  return { kind, brokerEpoch, followed: [asked], left: [] };
}
