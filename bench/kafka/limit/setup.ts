/** The minimal broker's responses while clients connect and topics are created. None of this is measured. */
import { createHash } from 'node:crypto';
import type { Api, RequestOf, ResponseOf } from '../../../src/kafka/protocol/api.js';
import type { Request } from '../../../src/kafka/protocol/frames.js';
import { createTopics, deleteTopics } from '../../../src/kafka/protocol/schemas/administration.js';
import { apiVersions, metadata } from '../../../src/kafka/protocol/schemas/cluster.js';
import { findCoordinator, offsetCommit } from '../../../src/kafka/protocol/schemas/groups.js';
import { fetch, initProducerId, listOffsets, produce } from '../../../src/kafka/protocol/schemas/records.js';
import { endTxn } from '../../../src/kafka/protocol/schemas/transactions.js';
import type { Logs } from './logs.js';

const MEASURED = [produce, fetch, offsetCommit, endTxn];
const OTHERS = [apiVersions, metadata, findCoordinator, initProducerId, listOffsets, createTopics, deleteTopics];
export const APIS = new Map([...MEASURED, ...OTHERS].map((api) => [api.key, api as unknown as Api]));

export const PRODUCER = { errorCode: 0, producerId: 1, producerEpoch: 0 } as const;
const EARLIEST = -2;
/** As with Conclave, the producer then leaves it to the leader to add a partition to its transaction. */
const TRANSACTIONS = { name: 'transaction.version', minVersionLevel: 2, maxVersionLevel: 2 };

export interface Setup {
  /** The ports of all brokers, in the order of their ids. */
  readonly ports: readonly number[];
  readonly logs: Logs;
  /** The number of partitions, by name. */
  readonly topics: ReadonlyMap<string, number>;
  /** Changes a topic on all brokers. Without partitions it is deleted. */
  resize(name: string, partitions: number): void;
}

export function idOfTopic(name: string): string {
  return createHash('sha256').update(name).digest().toString('base64url', 0, 16);
}

export function setupResponse({ api, message }: Request, setup: Setup): object {
  switch (api.key) {
    case apiVersions.key: {
      const apiKeys = [...APIS.values()].map((each) => {
        return { apiKey: each.key, minVersion: each.oldest, maxVersion: each.newest };
      });
      return { errorCode: 0, apiKeys, finalizedFeaturesEpoch: 1, finalizedFeatures: [TRANSACTIONS] };
    }
    case metadata.key:
      return describe(message as RequestOf<typeof metadata>, setup);
    case findCoordinator.key: {
      const { coordinatorKeys } = message as RequestOf<typeof findCoordinator>;
      return { coordinators: coordinatorKeys.map((key) => ({ key, errorCode: 0, ...brokersOf(setup)[0] })) };
    }
    case initProducerId.key:
      return PRODUCER;
    case listOffsets.key:
      return findOffsets(message as RequestOf<typeof listOffsets>, setup);
    case createTopics.key:
      for (const { name, numPartitions } of (message as RequestOf<typeof createTopics>).topics)
        setup.resize(name, numPartitions);
      return { topics: [] };
    case deleteTopics.key:
      for (const name of (message as RequestOf<typeof deleteTopics>).topicNames) setup.resize(name, 0);
      return { responses: [] };
    default:
      throw new Error(`The minimal broker does not serve ${api.name}.`);
  }
}

function brokersOf({ ports }: Setup) {
  return ports.map((port, place) => ({ nodeId: place + 1, host: '127.0.0.1', port }));
}

function describe({ topics }: RequestOf<typeof metadata>, setup: Setup): ResponseOf<typeof metadata> {
  const brokers = brokersOf(setup);
  const ids = brokers.map(({ nodeId }) => nodeId);
  const replicas = { leaderEpoch: 0, replicaNodes: ids, isrNodes: ids, offlineReplicas: [] };
  return {
    brokers,
    topics: (topics ?? []).map(({ name }) => ({
      errorCode: 0,
      name,
      topicId: idOfTopic(name ?? ''),
      partitions: Array.from({ length: setup.topics.get(name ?? '') ?? 0 }, (_, partitionIndex) => {
        return { errorCode: 0, partitionIndex, leaderId: (partitionIndex % ids.length) + 1, ...replicas };
      }),
    })),
  };
}

function findOffsets({ topics }: RequestOf<typeof listOffsets>, { logs }: Setup): ResponseOf<typeof listOffsets> {
  return {
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex, timestamp }) => {
        const log = logs.of(idOfTopic(name), partitionIndex);
        // A consumer asks for this offset before its reading is timed.
        if (timestamp === EARLIEST) log.load(0);
        const offset = timestamp === EARLIEST ? 0 : log.highWatermark;
        return { partitionIndex, errorCode: 0, offset, leaderEpoch: 0 };
      }),
    })),
  };
}
