/** Departures in producing and fetching. */
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.js';
import type { Departure } from '../departure.js';

export const departures: readonly Departure[] = [
  {
    request: 'Fetch 11 or later at a follower',
    kafka: 'messages',
    here: '`NOT_LEADER_OR_FOLLOWER`',
    reason: 'fetching from followers is missing',
  },
  {
    request: 'Fetch of a topic with `compression.type`',
    kafka: 'compressed blocks',
    here: 'the same codec; only gzip saves space',
    reason: 'Node has no encoder for the others',
  },
  {
    request: 'Produce with null for a batch',
    kafka: 'no response',
    here: '`INVALID_RECORD`',
    reason: 'the client would wait for its timeout',
  },
  {
    request: 'Produce with a bad record in a frame whose end is damaged',
    kafka: '`INVALID_RECORD`',
    here: '`UNKNOWN_SERVER_ERROR`',
    reason: 'a frame is decompressed before its records are read',
    matches: ({ api, kafka, here, request }) =>
      api === 'Produce' &&
      kafka === ErrorCode.INVALID_RECORD &&
      here === ErrorCode.UNKNOWN_SERVER_ERROR &&
      /"compression":1,[^[]*"messages":"malformed"/.test(JSON.stringify(request)),
  },
  {
    request: 'sizes and the largest timestamp after DeleteRecords',
    kafka: 'count deleted segments for up to five minutes',
    here: 'do not',
    reason: 'the memory is freed at once',
  },
  {
    request: 'ListOffsets by a timestamp in a segment that DeleteRecords has emptied',
    kafka: 'finds nothing until it removes the segment, within five minutes',
    here: 'finds the first message that is left',
    reason: 'the segment is removed at once',
    matches: ({ api, path, kafka, earlier }) =>
      api === 'ListOffsets' &&
      /\.(offset|timestamp|leaderEpoch)$/.test(path) &&
      kafka === -1 &&
      earlier.some(({ label }) => label.startsWith('DeleteRecords')) &&
      earlier.some(
        ({ label, request }) => label.startsWith('CreateTopics') && /"segment\./.test(JSON.stringify(request)),
      ),
  },
  {
    request: 'DescribeProducers that repeats a topic',
    kafka: 'repeats its producers',
    here: 'describes each partition once',
    reason: 'a small request could fill the memory',
    matches: ({ api, path, request }) => {
      if (api !== 'DescribeProducers') return false;
      const { topics = [] } = request as { readonly topics?: readonly { name: string; partitionIndexes: number[] }[] };
      const repeats = (list: readonly unknown[]): boolean => new Set(list).size < list.length;
      const isRepeated = (): boolean =>
        repeats(topics.map(({ name }) => name)) || topics.some((topic) => repeats(topic.partitionIndexes));
      return ['topics', 'topics.partitions'].includes(path) && isRepeated();
    },
  },
];
