/** Reads the committed messages of a partition, without those of aborted transactions. */
import { must } from '../../base/errors/assert.ts';
import { fetch, listOffsets } from '../protocol/schemas/records.ts';
import { ByteReader, MalformedMessage } from '../protocol/bytes.ts';
import { AbortedTransactions, batchesIn, readHeader, readMarker, type BatchHeader } from '../protocol/record-batch.ts';
import { openRecords, readField, type StoredRecord } from '../protocol/stored-records.ts';
import { NO_UUID } from '../protocol/fields.ts';
import type { KafkaClient, TopicPartition } from './client.ts';

export const READ_UNCOMMITTED = 0;
const READ_COMMITTED = 1;
const EARLIEST = -2;
const LATEST = -1;
const MAX_FETCHED_BYTES = 4 * 1024 * 1024;
/** Fetches and pieces begin small and grow, since many callers want only the first messages. */
const FIRST_FETCHED_BYTES = 16 * 1024;
const MAX_PIECE_MESSAGES = 1_024;
/** The limit on decoded headers, since a header of two bytes becomes three objects. */
const MAX_HEADERS = 100_000;
const MAX_WAIT_MS = 500;

export interface ReadMessage extends TopicPartition {
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly (readonly [string, Uint8Array | null])[];
}

export function findStart(client: KafkaClient, topicPartition: TopicPartition): Promise<number> {
  return findOffset(client, topicPartition, EARLIEST);
}

/** The end of the messages that consumers with `read_committed` can read. */
export function findEnd(client: KafkaClient, topicPartition: TopicPartition): Promise<number> {
  return findOffset(client, topicPartition, LATEST);
}

/** The end of the replicated messages, including those of open transactions. */
export function findHighWatermark(client: KafkaClient, topicPartition: TopicPartition): Promise<number> {
  return findOffset(client, topicPartition, LATEST, READ_UNCOMMITTED);
}

/** The high watermark as `end`, and the last stable offset if an open transaction keeps it below that. */
export async function findEnds(
  client: KafkaClient,
  topicPartition: TopicPartition,
): Promise<{ end: number; lastStable?: number }> {
  // In this order, a message that is written meanwhile is not taken for a hidden one.
  const end = await findHighWatermark(client, topicPartition);
  const lastStable = await findEnd(client, topicPartition);
  return lastStable < end ? { end, lastStable } : { end: lastStable };
}

/** The offset of the first message with this time or a later one. -1: there is none. */
export async function findOffset(
  client: KafkaClient,
  topicPartition: TopicPartition,
  timestamp: number,
  isolationLevel = READ_COMMITTED,
): Promise<number> {
  const asked = { partitionIndex: topicPartition.partition, currentLeaderEpoch: -1, timestamp };
  const topics = [{ name: topicPartition.topic, partitions: [asked] }];
  const request = { replicaId: -1, isolationLevel, topics, timeoutMs: 0 };
  const found = await client.askLeader(topicPartition, async (leader) => {
    const response = await client.ask(leader, listOffsets, request);
    return response.topics[0]?.partitions[0];
  });
  return found.offset;
}

/** Yields the messages from one offset up to another, in pieces. Each piece is unpacked only when it is taken. */
export async function* readPartition(
  client: KafkaClient,
  topicPartition: TopicPartition,
  from: number,
  end: number,
): AsyncGenerator<ReadMessage[], void, void> {
  let size = 1;
  for await (const batches of readBatches(client, topicPartition, from, end)) {
    for (const { batch } of batches) {
      const piece: ReadMessage[] = [];
      for (const record of openRecords(batch)((offset) => offset >= from && offset < end)) {
        piece.push(readMessage(topicPartition, record));
        if (piece.length < size) continue;
        yield piece.splice(0);
        size = Math.min(2 * size, MAX_PIECE_MESSAGES);
      }
      if (piece.length > 0) yield piece;
    }
  }
}

export interface ReadBatch {
  readonly header: BatchHeader;
  readonly batch: Uint8Array;
}

/**
 * Yields the batches with messages between two offsets, in pieces. The first and the last batch may have others too.
 */
export async function* readBatches(
  client: KafkaClient,
  topicPartition: TopicPartition,
  from: number,
  end: number,
): AsyncGenerator<ReadBatch[], void, void> {
  for (let next = from, bytes = FIRST_FETCHED_BYTES; next < end; bytes = Math.min(4 * bytes, MAX_FETCHED_BYTES)) {
    const { records, abortedTransactions } = await fetchFrom(client, topicPartition, next, { bytes });
    // There should be messages before the end, unless a new and shorter topic has taken the name.
    if ((records?.length ?? 0) === 0) client.forget(topicPartition.topic);
    const aborted = new AbortedTransactions(abortedTransactions ?? []);
    const read: ReadBatch[] = [];
    for (const batch of batchesIn(records ?? new Uint8Array(0))) {
      const header = must(readHeader(batch), 'a batch');
      if (aborted.shows(header) && header.lastOffset >= next && header.baseOffset < end) {
        read.push({ header, batch });
      }
      next = Math.max(next, header.lastOffset + 1);
    }
    yield read;
  }
}

/** Yields all batches between two offsets, including markers and those of open and aborted transactions. */
export async function* readUncommitted(
  client: KafkaClient,
  topicPartition: TopicPartition,
  from: number,
  end: number,
): AsyncGenerator<ReadBatch, void, void> {
  for (let next = from; next < end;) {
    const { records } = await fetchFrom(client, topicPartition, next, { isolationLevel: READ_UNCOMMITTED });
    for (const batch of batchesIn(records ?? new Uint8Array(0))) {
      const header = must(readHeader(batch), 'a batch');
      if (header.baseOffset < end) yield { header, batch };
      next = header.lastOffset + 1;
    }
  }
}

/** Whether an open transaction hides messages at or after `from` that are ordinary or committed. */
export async function hasBlockedMessages(
  client: KafkaClient,
  topicPartition: TopicPartition,
  from: number,
): Promise<boolean> {
  const { end, lastStable = end } = await findEnds(client, topicPartition);
  const writers = new Set<number>();
  for await (const { header, batch } of readUncommitted(client, topicPartition, Math.max(from, lastStable), end)) {
    if (!header.isTransactional) return true;
    if (!header.isControl) writers.add(header.producerId);
    else if (writers.delete(header.producerId) && readMarker(batch).commits) return true;
  }
  return false;
}

async function fetchFrom(
  client: KafkaClient,
  topicPartition: TopicPartition,
  fetchOffset: number,
  { bytes = MAX_FETCHED_BYTES, isolationLevel = READ_COMMITTED },
) {
  const { topic, partition } = topicPartition;
  const partitions = [{ partition, fetchOffset, partitionMaxBytes: bytes }];
  const request = {
    maxWaitMs: MAX_WAIT_MS,
    minBytes: 1,
    isolationLevel,
    topics: [{ topic, topicId: NO_UUID, partitions }],
    forgottenTopicsData: [],
  };
  return client.askLeader(topicPartition, async (leader) => {
    const response = await client.ask(leader, fetch, request);
    return response.responses[0]?.partitions[0];
  });
}

export function readMessage(
  { topic, partition }: TopicPartition,
  { offset, timestamp, key, value, content }: StoredRecord,
): ReadMessage {
  return { topic, partition, offset, timestamp, key, value, headers: readHeaders(content) };
}

/** `content`: the record from its offset on. */
function readHeaders(content: Uint8Array): (readonly [string, Uint8Array | null])[] {
  const from = new ByteReader(content);
  from.signedVarint();
  readField(from); // its key
  readField(from); // its value
  const headers: [string, Uint8Array | null][] = [];
  for (let left = from.signedVarint(); left > 0; left -= 1) {
    if (left > MAX_HEADERS) throw new MalformedMessage(`a message has more than ${MAX_HEADERS} headers`);
    headers.push([from.text(from.signedVarint()), readField(from)]);
  }
  return headers;
}
