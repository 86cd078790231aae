/** Finds the requested partition by its topic's name, or by the topic id in newer versions. */
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { NO_UUID } from '../../kafka/protocol/fields.js';
import type { TopicRecord } from '../../metadata/image.js';
import type { Broker } from '../broker.js';
import type { Leadership } from '../replication/leadership.js';
import type { Replica } from '../replication/replica.js';

export interface NamedTopic {
  readonly name: string;
  readonly topicId: string;
}

export interface Led {
  readonly replica: Replica;
  readonly leadership: Leadership;
}

export function findTopic(broker: Broker, { name, topicId }: NamedTopic): TopicRecord | undefined {
  return topicId === NO_UUID ? broker.image.findTopic(name) : broker.findTopicById(topicId);
}

/** `leaderEpoch`: the one that the client knows. -1: the request contains none. */
export function findLed(broker: Broker, topic: NamedTopic, partition: number, leaderEpoch = -1): Led | ErrorNumber {
  const record = findTopic(broker, topic);
  if (record === undefined) {
    const isNamed = topic.topicId === NO_UUID && topic.name !== '';
    return isNamed ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.UNKNOWN_TOPIC_ID;
  }
  if (partition < 0 || partition >= record.info.numPartitions) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  const replica = broker.replicaOf(record.info, partition);
  if (replica !== undefined) return checkEpoch(replica, leaderEpoch);
  return broker.isUnopened(record.info, partition) ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}

/** As in Kafka, a follower checks the epoch too. */
function checkEpoch(replica: Replica, leaderEpoch: number): Led | ErrorNumber {
  const { leadership, state } = replica;
  if (leaderEpoch > state.leaderEpoch) return ErrorCode.UNKNOWN_LEADER_EPOCH;
  if (leaderEpoch !== -1 && leaderEpoch < state.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
  return leadership === null ? ErrorCode.NOT_LEADER_OR_FOLLOWER : { replica, leadership };
}
