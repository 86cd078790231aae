/** Departures in producing and fetching. */
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.ts';
import type { Departure, Difference } from '../departure.ts';

interface Listed {
  readonly topics: readonly {
    readonly name?: string;
    readonly topic?: string;
    readonly partitions: readonly { partition?: number; partitionIndex?: number; lowWatermark?: number }[];
  }[];
}

/** Whether DeleteRecords has deleted messages of a partition that the request names. */
function followsDeletion({ request, earlier }: Difference): boolean {
  const placesIn = (message: unknown): string[] =>
    (message as Listed).topics.flatMap(({ name, topic = name, partitions }) =>
      partitions
        .filter(({ lowWatermark = 1 }) => lowWatermark > 0)
        .map(({ partitionIndex, partition = partitionIndex }) => [topic, partition].join()),
    );
  const named = placesIn(request);
  return earlier.some(
    ({ label, response }) =>
      label.startsWith('DeleteRecords') && placesIn(response).some((each) => named.includes(each)),
  );
}

/** Whether both are the same batches, except that one list ends earlier. */
function endsEarlier(one: unknown, other: unknown): boolean {
  if (!Array.isArray(one) || !Array.isArray(other)) return false;
  const length = Math.min(one.length, other.length);
  return length > 0 && JSON.stringify(one.slice(0, length)) === JSON.stringify(other.slice(0, length));
}

export const departures: readonly Departure[] = [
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
    request: 'ListOffsets by a timestamp, after DeleteRecords has removed a compressed batch with malformed records',
    kafka: '`INVALID_RECORD`, if the batch lies within 4 KiB of the first message that is left',
    here: 'ignores that batch',
    reason: 'Kafka reads deleted batches only because its offset index is sparse',
    matches: ({ api, kafka, here, earlier }) => {
      const isMalformed = ({ label, request }: (typeof earlier)[number]): boolean =>
        label.startsWith('Produce') && /"compression":[1-4],[^[]*"messages":"malformed"/.test(JSON.stringify(request));
      const later = earlier.slice(earlier.findIndex(isMalformed));
      const isDeleted = earlier.some(isMalformed) && later.some(({ label }) => label.startsWith('DeleteRecords'));
      return api === 'ListOffsets' && kafka === ErrorCode.INVALID_RECORD && here === ErrorCode.NONE && isDeleted;
    },
    endsRun: true,
  },
  {
    request: 'ListOffsets by a timestamp in a segment that DeleteRecords has emptied',
    kafka: 'finds nothing until it removes the segment, within five minutes',
    here: 'finds the first message that is left',
    reason: 'the segment is removed at once',
    matches: (difference) =>
      difference.api === 'ListOffsets' &&
      /\.(offset|timestamp|leaderEpoch)$/.test(difference.path) &&
      difference.kafka === -1 &&
      followsDeletion(difference),
  },
  {
    request: 'Fetch after DeleteRecords has emptied the newest segment',
    kafka: 'writes on in that segment for up to five minutes, and a response ends where it does',
    here: 'begins a new segment, so a response may end at another batch',
    reason: 'the segment is removed at once, and in Kafka the end depends on its timer',
    matches: (difference) =>
      difference.api === 'Fetch' &&
      difference.path === 'responses.partitions.records' &&
      JSON.stringify(difference.request).includes(`"partitionMaxBytes":${2 ** 24}`) &&
      endsEarlier(difference.kafka, difference.here) &&
      followsDeletion(difference),
    endsRun: true,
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
