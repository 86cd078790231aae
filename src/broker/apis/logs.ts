/** The log files of this broker: where they are, how large they are, and the deletion of old messages. */
import type { ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import type { describeLogDirs } from '../../kafka/protocol/schemas/cluster.js';
import type { deleteRecords } from '../../kafka/protocol/schemas/records.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { NO_UUID } from '../../kafka/protocol/fields.js';
import type { Broker } from '../broker.js';
import type { Exchange } from './exchange.js';
import { findLed, type Led } from './topics.js';

type LogFolder = ResponseOf<typeof describeLogDirs>['results'][number];

export function answerDescribeLogDirs({
  broker,
  asked,
  answer,
}: Exchange<RequestOf<typeof describeLogDirs>, ResponseOf<typeof describeLogDirs>>): void {
  const wanted =
    asked.topics ??
    broker.image.listTopics().map(({ name, numPartitions }) => ({
      topic: name,
      partitions: Array.from({ length: numPartitions }, (_, partition) => partition),
    }));
  const topics = wanted.map(({ topic: name, partitions }): LogFolder['topics'][number] => {
    const info = broker.image.findTopic(name)?.info;
    const logs = partitions.flatMap((partitionIndex) => {
      const replica = info && broker.replicaOf(info, partitionIndex);
      if (replica === undefined) return [];
      const { log, highWatermark } = replica;
      const offsetLag = Math.max(0, highWatermark - log.endOffset);
      return [{ partitionIndex, partitionSize: log.bytes, offsetLag, isFutureKey: false }];
    });
    return { name, partitions: logs };
  });
  const folder = {
    errorCode: ErrorCode.NONE,
    logDir: broker.options.folder,
    topics: topics.filter(({ partitions }) => partitions.length > 0),
  };
  answer({ errorCode: ErrorCode.NONE, results: [folder] });
}

/** Kafka's value for "everything committed". */
const ALL = -1;

type DeleteResponse = ResponseOf<typeof deleteRecords>;
type Deleted = Omit<DeleteResponse['topics'][number]['partitions'][number], 'partitionIndex'>;

/** Responds once every running replica has deleted the messages, so that they do not return with the next leader. */
export function answerDeleteRecords({
  broker,
  asked,
  answer,
}: Exchange<RequestOf<typeof deleteRecords>, DeleteResponse>): void {
  const deadline = broker.shell.now() + asked.timeoutMs;
  let open = 1;
  const finishOne = (): void => {
    open -= 1;
    if (open === 0) answer({ topics });
  };
  const topics = asked.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex, offset }) => {
      const led = findLed(broker, { name, topicId: NO_UUID }, partitionIndex);
      const errorCode = typeof led === 'number' ? led : deleteBefore(broker, led, offset);
      const result = { partitionIndex, errorCode, lowWatermark: -1 };
      if (typeof led === 'number' || errorCode !== ErrorCode.NONE) return result;
      open += 1;
      awaitFollowers(broker, led, deadline, (deleted) => {
        Object.assign(result, deleted);
        finishOne();
      });
      return result;
    }),
  }));
  finishOne();
}

function deleteBefore(broker: Broker, { replica }: Led, asked: number): ErrorNumber {
  const { log, highWatermark, state } = replica;
  if (!state.deletes) return ErrorCode.POLICY_VIOLATION;
  const offset = asked === ALL ? highWatermark : asked;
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
  { replica, leadership }: Led,
  deadline: number,
  done: (deleted: Deleted) => void,
): void {
  const [keys, { startOffset }] = [[replica.state.key], replica.log];
  const isRunning = (id: number): boolean =>
    broker.runningIds.has(id) && broker.image.brokers.get(id)?.status === 'alive';
  const look = (isDue = false): boolean => {
    const lowWatermark = leadership.lowWatermark(isRunning);
    if (replica.leadership !== leadership) done({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, lowWatermark: -1 });
    else if (lowWatermark >= startOffset) done({ errorCode: ErrorCode.NONE, lowWatermark });
    else if (isDue) done({ errorCode: ErrorCode.REQUEST_TIMED_OUT, lowWatermark });
    else return false;
    broker.stopAwaiting(keys, look);
    stopClock();
    return true;
  };
  const stopClock = broker.deadlines.add(deadline, () => look(true));
  if (!look()) broker.awaitMessages(keys, look);
}
