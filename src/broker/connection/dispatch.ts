/** The handler of each API. Only APIs listed here are advertised to clients. */
import type { Api, ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import {
  alterConfigs,
  alterPartitionReassignments,
  createPartitions,
  createTopics,
  deleteTopics,
  describeConfigs,
  electLeaders,
  incrementalAlterConfigs,
  listConfigResources,
  listPartitionReassignments,
} from '../../kafka/protocol/schemas/administration.js';
import { saslAuthenticate, saslHandshake } from '../../kafka/protocol/schemas/authentication.js';
import {
  apiVersions,
  describeCluster,
  describeLogDirs,
  describeQuorum,
  describeTopicPartitions,
  metadata,
} from '../../kafka/protocol/schemas/cluster.js';
import {
  consumerGroupDescribe,
  consumerGroupHeartbeat,
  deleteGroups,
  describeGroups,
  findCoordinator,
  heartbeat,
  joinGroup,
  leaveGroup,
  listGroups,
  offsetCommit,
  offsetDelete,
  offsetFetch,
  syncGroup,
} from '../../kafka/protocol/schemas/groups.js';
import { alterClientQuotas, describeClientQuotas } from '../../kafka/protocol/schemas/quotas.js';
import {
  deleteRecords,
  fetch,
  initProducerId,
  listOffsets,
  offsetForLeaderEpoch,
  produce,
} from '../../kafka/protocol/schemas/records.js';
import {
  addOffsetsToTxn,
  addPartitionsToTxn,
  describeProducers,
  describeTransactions,
  endTxn,
  listTransactions,
  txnOffsetCommit,
} from '../../kafka/protocol/schemas/transactions.js';
import {
  alterUserScramCredentials,
  createAcls,
  deleteAcls,
  describeAcls,
  describeUserScramCredentials,
} from '../../kafka/protocol/schemas/security.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import type { Draft, Fields, Message } from '../../kafka/protocol/fields.js';
import type { Request } from '../../kafka/protocol/frames.js';
import type { Broker } from '../broker.js';
import type { Client } from '../security/access-rules.js';
import { Access } from '../apis/access.js';
import { answerCreateAcls, answerDeleteAcls, answerDescribeAcls } from '../apis/access-lists.js';
import { answerOffsetCommit, answerOffsetDelete, answerOffsetFetch } from '../apis/committed-offsets.js';
import { answerConsumerGroupDescribe, answerConsumerGroupHeartbeat } from '../apis/consumer-groups.js';
import { answerDescribeCluster } from '../apis/describe-cluster.js';
import { answerDescribeProducers } from '../apis/describe-producers.js';
import { answerDescribeQuorum } from '../apis/describe-quorum.js';
import { answerDescribeTopicPartitions } from '../apis/describe-topics.js';
import type { Exchange } from '../apis/exchange.js';
import { answerFetch } from '../apis/fetch.js';
import {
  answerDeleteGroups,
  answerDescribeGroups,
  answerFindCoordinator,
  answerHeartbeat,
  answerLeaveGroup,
  answerListGroups,
  answerSyncGroup,
} from '../apis/groups.js';
import { answerJoinGroup } from '../apis/join-group.js';
import { answerDeleteRecords, answerDescribeLogDirs } from '../apis/logs.js';
import { answerMetadata } from '../apis/metadata.js';
import { answerListOffsets, answerOffsetForLeaderEpoch } from '../apis/offsets.js';
import {
  answerAlterPartitionReassignments,
  answerElectLeaders,
  answerListPartitionReassignments,
} from '../apis/partition-administration.js';
import { answerProduce } from '../apis/produce.js';
import { answerInitProducerId } from '../apis/producer-ids.js';
import { answerAlterClientQuotas, answerDescribeClientQuotas } from '../apis/quotas.js';
import { answerSaslAuthenticate, answerSaslHandshake } from './sasl-session.js';
import { guarded } from '../apis/required-access.js';
import { answerAlterUserScramCredentials, answerDescribeUserScramCredentials } from '../apis/scram-credentials.js';
import {
  answerAlterConfigs,
  answerDescribeConfigs,
  answerIncrementalAlterConfigs,
  answerListConfigResources,
} from '../apis/settings.js';
import { answerCreatePartitions, answerCreateTopics, answerDeleteTopics } from '../apis/topic-administration.js';
import {
  answerAddOffsetsToTxn,
  answerAddPartitionsToTxn,
  answerDescribeTransactions,
  answerEndTxn,
  answerListTransactions,
  answerTxnOffsetCommit,
} from '../apis/transactions.js';

type Handler = (exchange: Exchange<unknown, object>) => void;

const handlers = new Map<Api, Handler>();

function serve<Request extends Fields, Answer extends Fields>(
  api: Api<Request, Answer>,
  handler: (exchange: Exchange<Message<Request>, Draft<Answer>>) => void,
): void {
  handlers.set(api, handler as unknown as Handler);
}

serve(apiVersions, answerApiVersions);
serve(saslHandshake, answerSaslHandshake);
serve(saslAuthenticate, answerSaslAuthenticate);
serve(metadata, answerMetadata);
serve(describeTopicPartitions, answerDescribeTopicPartitions);
serve(produce, answerProduce);
serve(fetch, answerFetch);
serve(listOffsets, answerListOffsets);
serve(offsetForLeaderEpoch, answerOffsetForLeaderEpoch);
serve(deleteRecords, answerDeleteRecords);
serve(initProducerId, answerInitProducerId);
serve(addPartitionsToTxn, answerAddPartitionsToTxn);
serve(addOffsetsToTxn, answerAddOffsetsToTxn);
serve(txnOffsetCommit, answerTxnOffsetCommit);
serve(endTxn, answerEndTxn);
serve(listTransactions, answerListTransactions);
serve(describeTransactions, answerDescribeTransactions);
serve(describeProducers, answerDescribeProducers);
serve(findCoordinator, answerFindCoordinator);
serve(joinGroup, answerJoinGroup);
serve(syncGroup, answerSyncGroup);
serve(heartbeat, answerHeartbeat);
serve(leaveGroup, answerLeaveGroup);
serve(offsetCommit, answerOffsetCommit);
serve(offsetFetch, answerOffsetFetch);
serve(offsetDelete, answerOffsetDelete);
serve(listGroups, answerListGroups);
serve(describeGroups, answerDescribeGroups);
serve(deleteGroups, answerDeleteGroups);
serve(consumerGroupHeartbeat, answerConsumerGroupHeartbeat);
serve(consumerGroupDescribe, answerConsumerGroupDescribe);
serve(createTopics, answerCreateTopics);
serve(deleteTopics, answerDeleteTopics);
serve(createPartitions, answerCreatePartitions);
serve(electLeaders, answerElectLeaders);
serve(alterPartitionReassignments, answerAlterPartitionReassignments);
serve(listPartitionReassignments, answerListPartitionReassignments);
serve(describeConfigs, answerDescribeConfigs);
serve(listConfigResources, answerListConfigResources);
serve(alterConfigs, answerAlterConfigs);
serve(incrementalAlterConfigs, answerIncrementalAlterConfigs);
serve(describeClientQuotas, answerDescribeClientQuotas);
serve(alterClientQuotas, answerAlterClientQuotas);
serve(describeAcls, answerDescribeAcls);
serve(createAcls, answerCreateAcls);
serve(deleteAcls, answerDeleteAcls);
serve(describeUserScramCredentials, answerDescribeUserScramCredentials);
serve(alterUserScramCredentials, answerAlterUserScramCredentials);
serve(describeCluster, answerDescribeCluster);
serve(describeQuorum, answerDescribeQuorum);
serve(describeLogDirs, answerDescribeLogDirs);

export interface ReceivedRequest extends Request {
  /** A request without a client comes from the cluster itself, and needs no permission. */
  readonly client?: Client | undefined;
}

/** `answer` is called once. Null: the client wants no response. Returns false if the API is not supported. */
export function answerClient(
  broker: Broker,
  { api, header, message, client }: ReceivedRequest,
  answer: (answer: object | null) => void,
): boolean {
  const handler = handlers.get(api);
  if (handler === undefined) return false;
  const exchange = { broker, header, asked: message, answer };
  const { authorization } = broker.options;
  if (authorization === null || client === undefined || message === null) handler(exchange);
  else guarded(api, { ...exchange, asked: { ...message } }, new Access(broker, authorization, client), handler);
  return true;
}

const SOFTWARE = /^[a-zA-Z0-9]([a-zA-Z0-9.-]*[a-zA-Z0-9])?$/;

function answerApiVersions(
  exchange: Exchange<RequestOf<typeof apiVersions> | null, ResponseOf<typeof apiVersions>>,
): void {
  const { broker, header, asked, answer } = exchange;
  if (asked !== null && header.version >= 3) {
    const isNamed = [asked.clientSoftwareName, asked.clientSoftwareVersion].every((name) => SOFTWARE.test(name));
    const isMeant = (asked.clusterId ?? broker.options.clusterId) === broker.options.clusterId;
    if (!isNamed || !isMeant) {
      answer({ errorCode: isNamed ? ErrorCode.REBOOTSTRAP_REQUIRED : ErrorCode.INVALID_REQUEST, apiKeys: [] });
      return;
    }
  }
  const apiKeys = [...handlers.keys()].map(({ key, oldest, newest }) => ({
    apiKey: key,
    minVersion: oldest,
    maxVersion: newest,
  }));
  apiKeys.sort((a, b) => a.apiKey - b.apiKey);
  // A request in an unknown newer version was not read.
  const errorCode = asked === null ? ErrorCode.UNSUPPORTED_VERSION : ErrorCode.NONE;
  answer({ errorCode, apiKeys, ...FEATURES });
}

/** Newer producers then let the leader add partitions to their transactions, and change their epoch each time. */
const TRANSACTIONS = 'transaction.version';
const FEATURES = {
  supportedFeatures: [{ name: TRANSACTIONS, minVersion: 0, maxVersion: 2 }],
  finalizedFeaturesEpoch: 1,
  finalizedFeatures: [{ name: TRANSACTIONS, minVersionLevel: 2, maxVersionLevel: 2 }],
};
