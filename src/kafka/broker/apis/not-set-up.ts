/**
 * Stubs for the APIs of features that Conclave deliberately omits. They are advertised because tools recognize a
 * release by its API list. They respond like a Kafka without a delegation token secret, with one log directory per
 * broker and with static voters. A request succeeds only if it changes nothing.
 */
import type { Api, RequestOf } from '../../protocol/api.ts';
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { NO_UUID } from '../../protocol/fields.ts';
import * as schemas from '../../protocol/schemas/operators.ts';
import { streamsGroupTopologyDescriptionUpdate } from '../../protocol/schemas/streams-groups.ts';
import { releaseOf } from '../../protocol/releases.ts';
import { Operation } from '../security/access-rules.ts';
import {
  allowEveryone,
  defineHandler,
  topLevelError,
  type Exchange,
  type Handler,
  type RequestContext,
} from './shared/handler.ts';
import { mergeTopics } from './shared/repeated-entries.ts';
import { findLeaderReplica, isUnknownPartition } from './shared/topics.ts';

type Refusal = readonly [errorCode: ErrorNumber, errorMessage: string];

// ------------------------------------------------------------ delegation tokens

/** Only an authenticated client may request delegation tokens. */
function tokenErrorOf({ broker, access: { listenerInfo, user } }: RequestContext): ErrorNumber {
  const own = broker.endpoints.get(broker.options.id)?.find(({ name }) => name === listenerInfo?.listener);
  const isKnown = user !== 'ANONYMOUS' || own?.protocol.startsWith('SASL') === true;
  return isKnown ? ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED : ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
}

function withoutTokens(api: Api, rest: (errorCode: ErrorNumber) => object): Handler {
  return {
    api,
    authorize: allowEveryone,
    errorResponse: topLevelError,
    handle(exchange) {
      const errorCode = tokenErrorOf(exchange);
      exchange.respond({ errorCode, ...rest(errorCode) });
    },
  };
}

/** For a missing timestamp, Kafka's brokers write -1 and its controllers write 0. */
const noTime = (errorCode: ErrorNumber): number => (errorCode === ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED ? 0 : -1);
const noExpiry = (errorCode: ErrorNumber): object => ({ expiryTimestampMs: noTime(errorCode) });

export const renewDelegationTokenHandler = withoutTokens(schemas.renewDelegationToken, noExpiry);
export const expireDelegationTokenHandler = withoutTokens(schemas.expireDelegationToken, noExpiry);
export const describeDelegationTokenHandler = withoutTokens(schemas.describeDelegationToken, () => ({ tokens: [] }));

export const createDelegationTokenHandler = defineHandler({
  api: schemas.createDelegationToken,
  // Kafka first checks whether the connection may ask for tokens at all.
  authorize: allowEveryone,
  errorResponse: topLevelError,
  handle(exchange) {
    const { access, request, respond } = exchange;
    const [principalType, principalName] = request.ownerPrincipalName
      ? [request.ownerPrincipalType ?? '', request.ownerPrincipalName]
      : ['User', access.user];
    let errorCode = tokenErrorOf(exchange);
    if (errorCode === ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED) {
      const hasOtherType = request.renewers.some((renewer) => renewer.principalType !== 'User');
      errorCode =
        access.createToken(`${principalType}:${principalName}`) ||
        (hasOtherType ? ErrorCode.INVALID_PRINCIPAL_TYPE : errorCode);
    }
    const time = noTime(errorCode);
    respond({
      errorCode,
      principalType,
      principalName,
      tokenId: '',
      hmac: new Uint8Array(0),
      tokenRequesterPrincipalType: 'User',
      tokenRequesterPrincipalName: access.user,
      issueTimestampMs: time,
      expiryTimestampMs: time,
      maxTimestampMs: time,
    });
  },
});

// ------------------------------------------------------------ logs

type Topics = Parameters<typeof mergeTopics>[0];

function withErrors(topics: Topics, errorOf: (topic: string, partition: number) => number) {
  return mergeTopics(topics)
    .filter(({ partitionIndexes }) => partitionIndexes.length > 0)
    .map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((index) => ({ partitionIndex: index, errorCode: errorOf(name, index) })),
    }));
}

function markersWith(
  { markers }: RequestOf<typeof schemas.writeTxnMarkers>,
  errorOf: Parameters<typeof withErrors>[1],
) {
  const results = Array.from(
    Map.groupBy(markers, ({ producerId }) => String(producerId)),
    ([producerId, own]) => ({
      producerId: Number(producerId),
      topics: withErrors(
        own.flatMap(({ topics }) => topics),
        errorOf,
      ),
    }),
  );
  return { markers: results.filter(({ topics }) => topics.length > 0) };
}

/** The metadata decides how each transaction ends, so a log takes no marker from a client. */
export const writeTxnMarkersHandler = defineHandler({
  api: schemas.writeTxnMarkers,
  authorize: (_, access) => access.cluster(Operation.Alter) && access.cluster(Operation.ClusterAction),
  errorResponse: (request, errorCode) => markersWith(request, () => errorCode),
  handle({ broker, request, respond }) {
    const errorOf = (name: string, partition: number): number => {
      const info = broker.image.findTopic(name)?.info;
      const replica = info && broker.replicaOf(info, partition);
      if (replica === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      return replica.leadership === null ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT;
    };
    respond(markersWith(request, errorOf));
  },
});

function movesWith(
  { dirs }: RequestOf<typeof schemas.alterReplicaLogDirs>,
  errorOf: (topic: string, partition: number, path: string | undefined) => number,
) {
  const moves = dirs.flatMap(({ path, topics }) =>
    topics.map(({ name, partitions }) => ({ name, partitionIndexes: partitions, path })),
  );
  // If a partition is listed for several log directories, the last one wins.
  const paths = new Map<string, Map<number, string>>(moves.map(({ name }) => [name, new Map()]));
  for (const { name, partitionIndexes, path } of moves)
    for (const index of partitionIndexes) paths.get(name)?.set(index, path);
  const topics = withErrors(moves, (name, index) => errorOf(name, index, paths.get(name)?.get(index)));
  return { results: topics.map(({ name, partitions }) => ({ topicName: name, partitions })) };
}

export const alterReplicaLogDirsHandler = defineHandler({
  api: schemas.alterReplicaLogDirs,
  authorize: (_, access) => access.cluster(Operation.Alter),
  errorResponse: (request, errorCode) => movesWith(request, () => errorCode),
  handle({ broker, request, respond }) {
    const errorOf = (name: string, partition: number, path: string | undefined): number => {
      if (path !== broker.options.folder) return ErrorCode.LOG_DIR_NOT_FOUND;
      const info = broker.image.findTopic(name)?.info;
      if (info !== undefined && broker.replicaOf(info, partition) !== undefined) return ErrorCode.NONE;
      const isUnknown = isUnknownPartition(findLeaderReplica(broker, { name, topicId: NO_UUID }, partition));
      return isUnknown ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.REPLICA_NOT_AVAILABLE;
    };
    respond(movesWith(request, errorOf));
  },
});

// ------------------------------------------------------------ features, and the members of the cluster

const UPGRADE_TYPES = [1, 2, 3];

export const updateFeaturesHandler = defineHandler({
  api: schemas.updateFeatures,
  authorize: (_, access) => access.cluster(Operation.Alter),
  errorResponse: topLevelError,
  handle({ broker, request: { featureUpdates }, respond }) {
    const levels = new Map(releaseOf(broker.options).features.map(({ name, level }) => [name, level]));
    const updates = [...new Map(featureUpdates.map((update) => [update.feature, update])).values()];
    const refused = updates.find(
      ({ feature, maxVersionLevel, upgradeType }) =>
        maxVersionLevel !== levels.get(feature) || !UPGRADE_TYPES.includes(upgradeType),
    );
    if (refused === undefined) {
      const results = updates.map(({ feature }) => ({ feature, errorCode: ErrorCode.NONE, errorMessage: 'NONE' }));
      respond({ errorCode: ErrorCode.NONE, results });
    } else {
      const errorMessage =
        'Feature levels cannot be changed in this cluster. They follow from the kafkaVersion option.';
      respond({ errorCode: ErrorCode.INVALID_UPDATE_VERSION, errorMessage, results: [] });
    }
  },
});

function refusing<Of>(api: Of, refusalOf: (exchange: Exchange<Of>) => Refusal): Handler {
  return {
    api: api as Api,
    authorize: (_, access) => access.cluster(Operation.Alter),
    errorResponse: topLevelError,
    handle(exchange) {
      const [errorCode, errorMessage] = refusalOf(exchange as unknown as Exchange<Of>);
      exchange.respond({ errorCode, errorMessage });
    },
  };
}

export const unregisterBrokerHandler = refusing(schemas.unregisterBroker, ({ broker, request: { brokerId } }) =>
  broker.image.brokers.has(brokerId)
    ? [
        ErrorCode.UNSUPPORTED_VERSION,
        'Clients cannot unregister a broker in this cluster. Use the library or the command line.',
      ]
    : [ErrorCode.BROKER_ID_NOT_REGISTERED, 'The broker does not exist.'],
);

export const unregisterControllerHandler = refusing(schemas.unregisterController, () => [
  ErrorCode.CONTROLLER_ID_NOT_REGISTERED,
  'No controller is registered, because the Raft nodes run inside the process.',
]);

function voterRefusal(
  { broker }: RequestContext,
  voter: RequestOf<typeof schemas.removeRaftVoter>,
  hasAddress = true,
): Refusal {
  if ((voter.clusterId ?? broker.options.clusterId) !== broker.options.clusterId)
    return [
      ErrorCode.INCONSISTENT_CLUSTER_ID,
      `The cluster id does not match: this is cluster ${broker.options.clusterId}.`,
    ];
  if (voter.voterId < 0 || voter.voterDirectoryId === NO_UUID || !hasAddress)
    return [ErrorCode.INVALID_REQUEST, 'The voter needs an id, a directory id and a listener.'];
  return [ErrorCode.UNSUPPORTED_VERSION, 'Clients cannot change the voters, because kraft.version is 0.'];
}

export const addRaftVoterHandler = refusing(schemas.addRaftVoter, (exchange) =>
  voterRefusal(exchange, exchange.request, exchange.request.listeners.length > 0),
);

export const removeRaftVoterHandler = refusing(schemas.removeRaftVoter, (exchange) =>
  voterRefusal(exchange, exchange.request),
);

// ------------------------------------------------------------ the coordinator of share partitions

function withoutShareCoordinator(api: typeof schemas.deleteShareGroupState): Handler {
  const errorMessage = 'This inter-broker request is not supported: the brokers keep that state in the metadata.';
  const errorResponse = ({ topics }: RequestOf<typeof api>, errorCode: number) => ({
    results: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partition }) => ({ partition, errorCode, errorMessage })),
    })),
  });
  return defineHandler({
    api,
    authorize: (_, access) => access.cluster(Operation.ClusterAction),
    errorResponse,
    handle: ({ request, respond }) => respond(errorResponse(request, ErrorCode.INVALID_REQUEST)),
  });
}

export const initializeShareGroupStateHandler = withoutShareCoordinator(schemas.initializeShareGroupState);
export const readShareGroupStateHandler = withoutShareCoordinator(schemas.readShareGroupState);
export const writeShareGroupStateHandler = withoutShareCoordinator(schemas.writeShareGroupState);
export const deleteShareGroupStateHandler = withoutShareCoordinator(schemas.deleteShareGroupState);
export const readShareGroupStateSummaryHandler = withoutShareCoordinator(schemas.readShareGroupStateSummary);

// ------------------------------------------------------------ descriptions of topologies

/** Kafka stores topology descriptions only with a plugin, and otherwise never asks clients for them. */
export const streamsGroupTopologyDescriptionUpdateHandler = defineHandler({
  api: streamsGroupTopologyDescriptionUpdate,
  feature: 'streams.version',
  authorize: ({ groupId }, access) => access.group(Operation.Read, groupId),
  errorResponse: topLevelError,
  handle({ respond }) {
    const errorMessage = 'The broker has no streams group topology description plugin configured.';
    respond({ errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage });
  },
});
