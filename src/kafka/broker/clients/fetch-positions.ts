/**
 * Computes a connection's position in each partition that it reads. A consumer that fetches a partition has established
 * its position, and the fetch offset shows how much it has consumed.
 */
import type { RequestOf } from '../../protocol/api.ts';
import type { fetch } from '../../protocol/schemas/records.ts';
import { partitionId } from '../../../metadata/model.ts';
import { NAMES_RACK } from '../apis/shared/follower-reads.ts';
import { findTopic } from '../apis/shared/topics.ts';
import type { Broker } from '../broker.ts';
import { isIncremental, wantedIn, type WantedPartition } from '../fetch-sessions.ts';
import type { Replica } from '../replication/replica.ts';
import { skipCleared } from '../shortcuts/cleared-offsets.ts';
import type { LastFetch } from './activity.ts';
import type { PartitionEntry } from './partition-records.ts';

const READ_COMMITTED = 1;

export interface ReceivedFetch {
  readonly version: number;
  readonly request: RequestOf<typeof fetch>;
  readonly at: number;
  /** Null: the request still waits. */
  answeredAt: number | null;
}

export function describeFetch(broker: Broker, last: ReceivedFetch, entries: readonly PartitionEntry[]): LastFetch {
  const { request, answeredAt, version } = last;
  const session = isIncremental(request) ? broker.fetchSessions.find(request.sessionId) : undefined;
  const wanted = session === undefined ? wantedIn(request) : [...session.partitions.values()];
  const epochs = new Map(
    wanted.map(({ topic, request: { partition, currentLeaderEpoch } }) => [
      partitionId(findTopic(broker, topic)?.info.name ?? '', partition),
      currentLeaderEpoch,
    ]),
  );
  const positions = entries.flatMap(({ topic, partition, asked }) => {
    if (asked === null) return [];
    const epoch = epochs.get(partitionId(topic, partition));
    const at = epoch === undefined ? asked.at : (answeredAt ?? broker.shell.unixMs());
    return {
      topic,
      partition,
      offset: asked.offset,
      at,
      isServed: serves(broker, { topic, partition, epoch, version, offset: asked.offset }),
    };
  });
  // A sessionless fetch may have been waiting since before its topic was deleted and recreated.
  const askedIds = new Set(entries.filter(({ asked }) => asked !== null).map(({ topicId }) => topicId));
  const isMeant = (topicId: string): boolean => isIncremental(request) || askedIds.has(topicId);
  const partitions = wanted.flatMap((each) => idIfValid(broker, each, version, isMeant));
  return { at: last.at, positions, partitions, readsCommitted: request.isolationLevel === READ_COMMITTED };
}

/** A consumer whose offset is out of range will take another position. */
function idIfValid(
  broker: Broker,
  { topic, request }: WantedPartition,
  version: number,
  isMeant: (id: string) => boolean,
): string[] {
  const { partition, currentLeaderEpoch, fetchOffset } = request;
  const info = findTopic(broker, topic)?.info;
  const replica = info && broker.replicaOf(info, partition);
  if (replica === undefined || !accepts(replica, currentLeaderEpoch, version)) return [];
  const { log, state } = replica;
  const offset = skipCleared(broker.cleared.offsets, replica, fetchOffset);
  const isValid = offset >= log.startOffset && offset <= log.endOffset;
  return isValid && isMeant(state.topicId) ? [partitionId(state.topic, partition)] : [];
}

/** As in Kafka, a follower serves a newer consumer unless its leader epoch is stale, and the consumer stays there. */
function accepts({ leadership, state, isWhole }: Replica, epoch: number, version: number): boolean {
  return (epoch === -1 || epoch === state.leaderEpoch) && (leadership !== null || (version >= NAMES_RACK && isWhole));
}

interface Asked extends Pick<PartitionEntry, 'topic' | 'partition'> {
  readonly version: number;
  readonly offset: number;
  /** Undefined: the last fetch has left the partition out. */
  readonly epoch: number | undefined;
}

/** Whether this broker serves the fetch. */
function serves(broker: Broker, { topic, partition, epoch, version, offset }: Asked): boolean {
  const info = broker.image.findTopic(topic)?.info;
  const replica = info && broker.replicaOf(info, partition);
  if (replica === undefined || offset > replica.log.endOffset) return false;
  return epoch === undefined ? replica.leadership !== null : accepts(replica, epoch, version);
}
