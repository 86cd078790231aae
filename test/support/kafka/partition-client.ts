/** A client that stays connected to one broker, and reads and writes partition 0 of a topic by single requests. */
import { must } from '../../../src/base/errors/assert.ts';
import type { Cluster } from '../../../src/index.ts';
import { batchesIn, readHeader } from '../../../src/kafka/protocol/record-batch.ts';
import * as kafka from './kafka-client.ts';

/** The last version in which Produce and Fetch name their topics. */
const BY_NAME = 12;

export class PartitionClient {
  readonly connection: kafka.Connection;
  readonly #topic: string;

  constructor(connection: kafka.Connection, topic: string) {
    this.connection = connection;
    this.#topic = topic;
  }

  static async open(cluster: Cluster, topic: string, brokerId = 1): Promise<PartitionClient> {
    return new PartitionClient(await kafka.Connection.open(cluster.broker(brokerId).address), topic);
  }

  /**
   * Resolves with the name of the error, or with each batch as `FIRST OFFSET+COUNT`, and `..LAST OFFSET` after a
   * compaction.
   */
  async fetch(fetchOffset: number, { maxWaitMs = 0, isolationLevel = 0, topicId = kafka.NO_UUID } = {}) {
    const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 100_000 }];
    const topics = [{ topic: this.#topic, topicId, partitions }];
    const request = { maxWaitMs, minBytes: 1, isolationLevel, topics, forgottenTopicsData: [] };
    const { responses } = await this.connection.ask(kafka.fetch, request, topicId === kafka.NO_UUID ? BY_NAME : 13);
    const { errorCode, records } = must(responses[0]?.partitions[0], 'a partition');
    if (errorCode !== kafka.ErrorCode.NONE) return kafka.errorName(errorCode);
    const headers = Array.from(batchesIn(records ?? new Uint8Array(0)), (batch) => must(readHeader(batch), 'a batch'));
    return headers
      .map(
        ({ baseOffset, count, lastOffset }) =>
          `${baseOffset}+${count}${lastOffset > baseOffset + Math.max(0, count - 1) ? `..${lastOffset}` : ''}`,
      )
      .join();
  }

  /** Resolves with the name of the error, or with the offset. */
  async produce(records: Uint8Array, transactionalId: string | null = null) {
    const topicData = [{ name: this.#topic, topicId: kafka.NO_UUID, partitionData: [{ index: 0, records }] }];
    const request = { transactionalId, acks: -1, timeoutMs: 60_000, topicData };
    const { responses } = await this.connection.ask(kafka.produce, request, BY_NAME);
    const { errorCode, baseOffset } = must(responses[0]?.partitionResponses[0], 'a partition');
    return errorCode === kafka.ErrorCode.NONE ? baseOffset : kafka.errorName(errorCode);
  }

  /** Joins a group of the consumer protocol, and resolves with a function that sends a further heartbeat. */
  async join(groupId: string, memberId: string) {
    const joining = { rebalanceTimeoutMs: 60_000, subscribedTopicNames: [this.#topic], topicPartitions: [] };
    const ask = (memberEpoch: number, more = {}) =>
      this.connection.ask(kafka.consumerGroupHeartbeat, { groupId, memberId, memberEpoch, ...more });
    const { memberEpoch, assignment } = await ask(0, joining);
    const beat = async () => kafka.errorName((await ask(memberEpoch, assignment ?? {})).errorCode);
    await beat();
    return beat;
  }
}
