/** What one connection has asked for, written, received and committed in each partition. */
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { NO_UUID } from '../../protocol/fields.ts';
import { messagesIn } from '../../protocol/fetched-messages.ts';
import { readHeader } from '../../protocol/record-batch.ts';
import type { offsetCommit } from '../../protocol/schemas/groups.ts';
import type { fetch, produce } from '../../protocol/schemas/records.ts';
import type { shareFetch } from '../../protocol/schemas/share-records.ts';
import { topicIdOf } from '../../../metadata/topic-id.ts';
import { findTopic } from '../apis/shared/topics.ts';
import type { Broker } from '../broker.ts';
import type { Commit, Delivery, PartitionRecord, Span } from './activity.ts';
import { partitionKey, type PartitionKey } from '../log/partition-state.ts';

/** The maximum length of each list in a partition's record. */
const MAX_ENTRIES = 16;

export interface PartitionEntry extends PartitionRecord {
  readonly key: PartitionKey;
  /**
   * The last fetch of this partition, or null if there was none. A consumer omits a partition while it is paused or its
   * messages are being processed.
   */
  asked: { readonly offset: number; readonly at: number } | null;
  /** The connection has received no message at or after this offset. */
  receivedTo: number;
  written: Span[];
  delivered: Delivery[];
  commits: Commit[];
}

/** Requests and responses name a topic by one of these, depending on their API and version. */
export interface NamedTopic {
  readonly name?: string | undefined;
  readonly topic?: string | undefined;
  readonly topicId?: string | undefined;
}

export function infoOf(broker: Broker, { name, topic, topicId = NO_UUID }: NamedTopic): ReturnType<typeof findTopic> {
  return findTopic(broker, { name: name ?? topic ?? '', topicId });
}

export class PartitionRecords {
  readonly #broker: Broker;
  /** By the id of each topic, and then by partition. */
  readonly #topics = new Map<string, Map<number, PartitionEntry>>();
  /** The message count of each pending write, saved because the request's bytes do not live until the response. */
  readonly #sent = new Map<object, Map<PartitionEntry, number>>();

  constructor(broker: Broker) {
    this.#broker = broker;
  }

  /** The entries for topics that still exist. */
  get entries(): PartitionEntry[] {
    return [...this.#topics].flatMap(([topicId, entries]) => (this.#exists(topicId) ? [...entries.values()] : []));
  }

  /** The entries for topics that were deleted since the last reset or clear. */
  get lostEntries(): PartitionEntry[] {
    return [...this.#topics].flatMap(([topicId, entries]) => (this.#exists(topicId) ? [] : [...entries.values()]));
  }

  /** Calls `began` for each partition that the connection asks for the first time. */
  asked(request: RequestOf<typeof fetch>, at: number, began: (entry: PartitionEntry, offset: number) => void): void {
    for (const topic of request.topics) {
      for (const { partition, fetchOffset: offset } of topic.partitions) {
        const entry = this.#entryOf(topic, partition);
        if (entry === undefined) continue;
        if (entry.asked === null) began(entry, offset);
        if (entry.asked?.offset !== offset) this.#broker.activityTracker.note(at);
        entry.asked = { offset, at };
      }
    }
    // A session has gone on reading these partitions since they were last named.
    for (const topic of request.forgottenTopicsData) {
      for (const partition of topic.partitions) {
        const entry = this.#entryOf(topic, partition);
        if (entry?.asked) entry.asked = { offset: entry.asked.offset, at };
      }
    }
  }

  /** Records a Produce request, and returns the names of its topics. */
  sent(request: RequestOf<typeof produce>): string[] {
    const counts = new Map<PartitionEntry, number>();
    for (const topic of request.topicData) {
      for (const { index, records } of topic.partitionData) {
        const entry = this.#entryOf(topic, index);
        if (entry !== undefined && records !== null) counts.set(entry, readHeader(records)?.count ?? 0);
      }
    }
    this.#sent.set(request, counts);
    return request.topicData.map((topic) => infoOf(this.#broker, topic)?.info.name ?? topic.name);
  }

  acknowledged(request: object, { responses }: ResponseOf<typeof produce>, at: number): void {
    const counts = this.#sent.get(request);
    this.#sent.delete(request);
    for (const topic of responses) {
      for (const { index, errorCode, baseOffset: from = -1 } of topic.partitionResponses) {
        const entry = errorCode === ErrorCode.NONE && from >= 0 ? this.#entryOf(topic, index) : undefined;
        const count = entry && counts?.get(entry);
        if (entry && count) addSpan(entry.written, { from, to: from + count, count, firstAt: at, lastAt: at });
      }
    }
  }

  fetched({ responses }: ResponseOf<typeof fetch>, at: number): void {
    for (const topic of responses) {
      for (const { partitionIndex, records, abortedTransactions, highWatermark } of topic.partitions) {
        const entry = records?.length ? this.#entryOf(topic, partitionIndex) : undefined;
        if (entry === undefined || !records) continue;
        entry.receivedTo = highWatermark;
        const found = messagesIn(records, entry.asked?.offset ?? 0, abortedTransactions ?? []);
        if (found) this.#deliver(entry, { ...found, groupId: null, firstAt: at, lastAt: at });
      }
    }
  }

  acquired(groupId: string | null, { responses = [] }: Partial<ResponseOf<typeof shareFetch>>, at: number): void {
    for (const topic of responses) {
      for (const { partitionIndex, acquiredRecords = [] } of topic.partitions) {
        for (const { firstOffset: from, lastOffset } of acquiredRecords) {
          const span = { from, to: lastOffset + 1, count: lastOffset + 1 - from, groupId, firstAt: at, lastAt: at };
          this.#deliver(this.#entryOf(topic, partitionIndex), span);
        }
      }
    }
  }

  #deliver(entry: PartitionEntry | undefined, delivery: Delivery): void {
    if (entry !== undefined) addSpan(entry.delivered, delivery);
    this.#broker.activityTracker.note(delivery.lastAt);
  }

  committed(
    request: Pick<RequestOf<typeof offsetCommit>, 'groupId' | 'topics'> & { readonly transactionalId?: string },
    response: Pick<ResponseOf<typeof offsetCommit>, 'topics'>,
    at: number,
  ): void {
    const accepted = new Set<PartitionEntry | undefined>();
    for (const topic of response.topics)
      for (const { partitionIndex, errorCode } of topic.partitions)
        if (errorCode === ErrorCode.NONE) accepted.add(this.#entryOf(topic, partitionIndex));
    const { groupId, transactionalId } = request;
    const isTransactional = transactionalId !== undefined;
    for (const topic of request.topics) {
      for (const { partitionIndex, committedOffset: offset } of topic.partitions) {
        const entry = this.#entryOf(topic, partitionIndex);
        if (entry !== undefined && accepted.has(entry))
          addCommit(entry.commits, { groupId, offset, isTransactional, firstAt: at, lastAt: at });
      }
    }
  }

  describe(): PartitionRecord[] {
    return this.entries.filter(hasPassed).map(({ topic, topicId, partition, written, delivered, commits }) => {
      return { topic, topicId, partition, written: [...written], delivered: [...delivered], commits: [...commits] };
    });
  }

  /** Whether there was no traffic since the last reset or clear, and `isIdleAt` is true for every fetched partition. */
  isIdle(isIdleAt: (key: PartitionKey) => boolean): boolean {
    for (const entries of this.#topics.values())
      for (const entry of entries.values())
        if (hasPassed(entry) || (entry.asked !== null && !isIdleAt(entry.key))) return false;
    return true;
  }

  /** Keeps only the positions in topics that still exist. */
  reset(): void {
    for (const topicId of this.#topics.keys()) if (!this.#exists(topicId)) this.#topics.delete(topicId);
    for (const entries of this.#topics.values())
      for (const entry of entries.values())
        if (hasPassed(entry)) Object.assign(entry, { written: [], delivered: [], commits: [] });
  }

  #exists(topicId: string): boolean {
    return this.#broker.findTopicById(topicId) !== undefined;
  }

  /** Undefined: there is no such partition. */
  #entryOf(named: NamedTopic, partition: number): PartitionEntry | undefined {
    const info = infoOf(this.#broker, named)?.info;
    if (info === undefined || partition < 0 || partition >= info.numPartitions) return undefined;
    const topicId = topicIdOf(info);
    const entries = this.#topics.getOrInsertComputed(topicId, () => new Map<number, PartitionEntry>());
    let entry = entries.get(partition);
    if (entry === undefined) {
      const key = partitionKey(topicId, partition);
      entry = {
        topicId,
        key,
        topic: info.name,
        partition,
        asked: null,
        receivedTo: 0,
        written: [],
        delivered: [],
        commits: [],
      };
      entries.set(partition, entry);
    }
    return entry;
  }
}

function hasPassed({ written, delivered, commits }: PartitionEntry): boolean {
  return written.length + delivered.length + commits.length > 0;
}

function addSpan<Added extends Span>(spans: Added[], added: Added): void {
  spans.push(added);
  if (spans.length <= MAX_ENTRIES) return;
  const oldest = spans.shift() ?? added;
  const next = spans[0] ?? added;
  spans[0] = {
    ...next,
    from: Math.min(oldest.from, next.from),
    to: Math.max(oldest.to, next.to),
    count: oldest.count + next.count,
    firstAt: oldest.firstAt,
  };
}

function addCommit(commits: Commit[], added: Commit): void {
  const last = commits.at(-1);
  if (last?.groupId === added.groupId && last.offset === added.offset)
    commits[commits.length - 1] = { ...added, firstAt: last.firstAt };
  else if (commits.push(added) > MAX_ENTRIES) commits.shift();
}
