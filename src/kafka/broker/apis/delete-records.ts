/** DeleteRecords: responds once every running replica has deleted the messages, so that no leader brings them back. */
import type { ResponseOf } from '../../protocol/api.ts';
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { NO_UUID } from '../../protocol/fields.ts';
import { deleteRecords } from '../../protocol/schemas/records.ts';
import type { Broker } from '../broker.ts';
import { Operation } from '../security/access-rules.ts';
import { defineHandler, type RequestContext } from './shared/handler.ts';
import { onceEach } from './shared/repeated-entries.ts';
import { findLeaderReplica, type LeaderReplica } from './shared/topics.ts';

type DeleteResponse = ResponseOf<typeof deleteRecords>;
type Deleted = Omit<DeleteResponse['topics'][number]['partitions'][number], 'partitionIndex'>;

/** Kafka's value for "everything committed". */
const ALL = -1;

export const deleteRecordsHandler = defineHandler({
  api: deleteRecords,
  partitions: ['topics', 'partitions', 'partitionIndex'],
  authorize: (_, access) => ({ topics: ({ name }) => access.topic(Operation.Delete, name) }),
  errorResponse: ({ topics }, errorCode) => ({
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode, lowWatermark: -1 })),
    })),
  }),
  handle(exchange) {
    const { broker, request, respond } = exchange;
    const deadline = broker.shell.now() + request.timeoutMs;
    let open = 1;
    const finishOne = (): void => {
      open -= 1;
      if (open === 0) respond({ topics });
    };
    const topics = Array.from(
      Map.groupBy(
        request.topics.filter(({ partitions }) => partitions.length > 0),
        ({ name }) => name,
      ),
      ([name, entries]) => ({
        name,
        partitions: onceEach(
          entries.flatMap(({ partitions }) => partitions),
          ({ partitionIndex }) => String(partitionIndex),
        ).map(({ partitionIndex, offset }) => {
          const leaderReplica = broker.offsetsTopic.isNamed(name)
            ? ErrorCode.INVALID_TOPIC_EXCEPTION
            : findLeaderReplica(broker, { name, topicId: NO_UUID }, partitionIndex);
          const errorCode =
            typeof leaderReplica === 'number' ? leaderReplica : deleteBefore(exchange, leaderReplica, offset);
          const result = { partitionIndex, errorCode, lowWatermark: -1 };
          if (typeof leaderReplica === 'number' || errorCode !== ErrorCode.NONE) return result;
          open += 1;
          awaitFollowers(broker, leaderReplica, deadline, (deleted) => {
            Object.assign(result, deleted);
            finishOne();
          });
          return result;
        }),
      }),
    );
    finishOne();
  },
});

function deleteBefore({ broker, isOwn }: RequestContext, { replica }: LeaderReplica, requested: number): ErrorNumber {
  const { log, highWatermark, state } = replica;
  // `topic.empty()` also empties a topic that is only compacted.
  if (!state.deletes && state.compaction !== null && !isOwn) return ErrorCode.POLICY_VIOLATION;
  const offset = requested === ALL ? highWatermark : requested;
  if (offset < 0 || offset > highWatermark) return ErrorCode.OFFSET_OUT_OF_RANGE;
  const remove = (): ErrorNumber => {
    const { bytes } = log;
    log.deleteBefore(offset);
    broker.grew(replica, log.bytes - bytes);
    return ErrorCode.NONE;
  };
  return broker.logs.attempt(replica, remove) ?? ErrorCode.KAFKA_STORAGE_ERROR;
}

function awaitFollowers(
  broker: Broker,
  { replica, leadership }: LeaderReplica,
  deadline: number,
  done: (deleted: Deleted) => void,
): void {
  const keys = [replica.state.key];
  const { startOffset } = replica.log;
  const isRunning = (id: number): boolean =>
    broker.runningIds.has(id) && broker.image.brokers.get(id)?.status === 'alive';
  const poll = (isDue = false): boolean => {
    const lowWatermark = leadership.lowWatermark(isRunning);
    if (replica.leadership !== leadership) done({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, lowWatermark: -1 });
    else if (lowWatermark >= startOffset) done({ errorCode: ErrorCode.NONE, lowWatermark });
    else if (isDue) done({ errorCode: ErrorCode.REQUEST_TIMED_OUT, lowWatermark });
    else return false;
    broker.stopAwaiting(keys, poll);
    stopClock();
    return true;
  };
  const stopClock = broker.deadlines.add(deadline, () => poll(true));
  if (!poll()) broker.awaitMessages(keys, poll);
}
