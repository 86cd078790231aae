/**
 * What a client must be allowed for each request, as in Kafka, and how the answer tells it what was refused. The
 * handlers of the requests only see what is left.
 */
import type { Api, ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import * as administration from '../../kafka/protocol/schemas/administration.js';
import * as cluster from '../../kafka/protocol/schemas/cluster.js';
import * as groups from '../../kafka/protocol/schemas/groups.js';
import * as quotas from '../../kafka/protocol/schemas/quotas.js';
import * as records from '../../kafka/protocol/schemas/records.js';
import * as security from '../../kafka/protocol/schemas/security.js';
import * as transactions from '../../kafka/protocol/schemas/transactions.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { NO_UUID, NOT_REQUESTED, type Draft, type Fields, type Message } from '../../kafka/protocol/fields.js';
import { CLUSTER_NAME, Operation } from '../security/access-rules.js';
import type { Access } from './access.js';
import type { Exchange } from './exchange.js';
import { listsPartition, refuse, type Refused } from './refuse.js';
import type { NamedTopic } from './topics.js';

const { Read, Write, Delete, Alter, Describe, DescribeConfigs, AlterConfigs } = Operation;
const { NONE } = ErrorCode;

type AnyExchange = Exchange<Readonly<Record<string, unknown>>, object>;
/** Passes on the exchange, or answers it. */
type Guard = (exchange: AnyExchange, access: Access, next: (exchange: AnyExchange) => void) => void;

const guards = new Map<Api, Guard[]>();

function addGuard(api: unknown, guard: Guard): void {
  const known = guards.get(api as Api) ?? [];
  guards.set(api as Api, [...known, guard]);
}

/** `next` gets what is allowed of the request. It is not called if that is nothing. */
export function guarded(api: Api, exchange: AnyExchange, access: Access, next: (exchange: AnyExchange) => void): void {
  const pass = ([guard, ...others]: readonly Guard[], given: AnyExchange): void => {
    if (guard === undefined) next(given);
    else guard(given, access, (left) => pass(others, left));
  };
  pass(guards.get(api) ?? [], exchange);
}

// ------------------------------------------------------------ kinds of guards

/** Refuses whole requests. */
function whole<Asked extends Fields, Answer extends Fields>(
  api: Api<Asked, Answer>,
  errorOf: (asked: Message<Asked>, access: Access) => ErrorNumber,
  answerTo?: (errorCode: ErrorNumber, asked: Message<Asked>) => object,
): void {
  addGuard(api, (exchange, access, next) => {
    const asked = exchange.asked as Message<Asked>;
    const errorCode = errorOf(asked, access);
    if (errorCode === NONE) next(exchange);
    else if (answerTo !== undefined) exchange.answer(answerTo(errorCode, asked));
    else
      answerRefused(
        exchange,
        refuse(api, asked, errorCode, () => true),
      );
  });
}

/** Nothing is left of the request. A producer may want no response. */
function answerRefused({ asked, answer }: AnyExchange, { complete }: Refused): void {
  answer(asked['acks'] === 0 ? null : complete(null));
}

/** Refuses single topics of requests that list partitions. */
function eachTopic(api: unknown, operation: number): void {
  addGuard(api, (exchange, access, next) => {
    const { asked, answer } = exchange;
    const isRefused = (topic: NamedTopic): boolean => access.topicOrId(operation, topic) !== NONE;
    if (!listsPartition(api as Api, asked, isRefused)) {
      next(exchange);
      return;
    }
    const refused = refuse(api as Api, asked, ErrorCode.TOPIC_AUTHORIZATION_FAILED, isRefused);
    const { rest, complete } = refused;
    if (rest === null) answerRefused(exchange, refused);
    else next({ ...exchange, asked: { ...rest }, answer: (given) => answer(given === null ? null : complete(given)) });
  });
}

type ItemOf<List> = NonNullable<List> extends readonly (infer Item)[] ? Item : never;

/** Refuses single items of a list. `from` and `to`: the lists in the request and in the answer. */
function each<Asked extends Fields, Answer extends Fields, From extends keyof Asked, To extends keyof Draft<Answer>>(
  api: Api<Asked, Answer>,
  [from, to]: readonly [From, To],
  errorOf: (item: ItemOf<Message<Asked>[From]>, access: Access, asked: Message<Asked>) => ErrorNumber,
  answerTo: (errorCode: ErrorNumber, item: ItemOf<Message<Asked>[From]>) => Partial<ItemOf<Draft<Answer>[To]>>,
): void {
  addGuard(api, (exchange, access, next) => {
    const items = (exchange.asked[from as string] ?? []) as ItemOf<Message<Asked>[From]>[];
    const errors = items.map((item) => errorOf(item, access, exchange.asked as Message<Asked>));
    const left = items.filter((_, place) => errors[place] === NONE);
    if (left.length === items.length) {
      next(exchange);
      return;
    }
    const refused = items.flatMap((item, place) => {
      const errorCode = errors[place] ?? NONE;
      return errorCode === NONE ? [] : [answerTo(errorCode, item)];
    });
    const answer = (given: object | null): void => {
      const others = (given as Readonly<Record<To, readonly object[] | undefined>> | null)?.[to] ?? [];
      exchange.answer(given === null ? null : { ...given, [to]: [...others, ...refused] });
    };
    // For some requests, an empty list means everything. The answer of Metadata contains more than the list.
    if (left.length === 0 && api.key !== cluster.metadata.key) answer({});
    else next({ ...exchange, asked: { ...exchange.asked, [from]: left }, answer });
  });
}

/** Changes the answer, for requests that ask what there is. */
function told<Asked extends Fields, Answer extends Fields>(
  api: Api<Asked, Answer>,
  change: (answer: Draft<Answer>, access: Access, asked: Message<Asked>) => Draft<Answer>,
): void {
  addGuard(api, (exchange, access, next) => {
    const answer = (given: object | null): void => {
      const changed = given === null ? null : change(given as Draft<Answer>, access, exchange.asked as Message<Asked>);
      exchange.answer(changed);
    };
    next({ ...exchange, answer });
  });
}

// ------------------------------------------------------------ messages

whole(records.produce, ({ transactionalId }, access) =>
  transactionalId === null ? NONE : access.transactionalId(Write, transactionalId),
);
eachTopic(records.produce, Write);
eachTopic(records.fetch, Read);
eachTopic(records.listOffsets, Describe);
eachTopic(records.deleteRecords, Delete);
each(
  records.offsetForLeaderEpoch,
  ['topics', 'topics'],
  ({ topic }, access) => access.topic(Describe, topic),
  (errorCode, { topic, partitions }) => {
    return { topic, partitions: partitions.map(({ partition }) => ({ partition, errorCode, endOffset: -1 })) };
  },
);
// ------------------------------------------------------------ transactions

whole(records.initProducerId, ({ transactionalId }, access) =>
  transactionalId === null ? access.produceAnything() : access.transactionalId(Write, transactionalId),
);
whole(
  transactions.addPartitionsToTxn,
  ({ transactionalId }, access) => access.transactionalId(Write, transactionalId),
  (errorCode, { topics }) => ({ results: topics.map((topic) => refusedInTransaction(errorCode, topic)) }),
);
// If one topic is refused, none is added.
addGuard(transactions.addPartitionsToTxn, (exchange, access, next) => {
  const { topics } = exchange.asked as RequestOf<typeof transactions.addPartitionsToTxn>;
  const errors = topics.map(({ name }) => access.topic(Write, name));
  if (errors.every((errorCode) => errorCode === NONE)) next(exchange);
  else {
    const results = topics.map((topic, place) =>
      refusedInTransaction(errors[place] || ErrorCode.OPERATION_NOT_ATTEMPTED, topic),
    );
    exchange.answer({ results });
  }
});

function refusedInTransaction(partitionErrorCode: ErrorNumber, { name, partitions }: AddedTopic) {
  return {
    name,
    resultsByPartition: partitions.map((partitionIndex) => ({ partitionIndex, partitionErrorCode })),
  };
}
type AddedTopic = RequestOf<typeof transactions.addPartitionsToTxn>['topics'][number];

whole(transactions.endTxn, ({ transactionalId }, access) => access.transactionalId(Write, transactionalId));
const writesAndReads = (
  { transactionalId, groupId }: { readonly transactionalId: string; readonly groupId: string },
  access: Access,
): ErrorNumber => access.transactionalId(Write, transactionalId) || access.group(Read, groupId);
whole(transactions.addOffsetsToTxn, writesAndReads);
whole(transactions.txnOffsetCommit, writesAndReads);
eachTopic(transactions.txnOffsetCommit, Read);
each(
  transactions.describeProducers,
  ['topics', 'topics'],
  ({ name }, access) => access.topic(Read, name),
  (errorCode, { name, partitionIndexes }) => ({
    name,
    partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode, activeProducers: [] })),
  }),
);
each(
  transactions.describeTransactions,
  ['transactionalIds', 'transactionStates'],
  (id, access) => access.transactionalId(Describe, id),
  (errorCode, transactionalId) => ({ errorCode, transactionalId }),
);
told(transactions.listTransactions, (answer, access) => ({
  ...answer,
  transactionStates: answer.transactionStates.filter(
    ({ transactionalId }) => access.transactionalId(Describe, transactionalId) === NONE,
  ),
}));

// ------------------------------------------------------------ groups

const reads = ({ groupId }: { readonly groupId: string }, access: Access): ErrorNumber => access.group(Read, groupId);
for (const api of [groups.heartbeat, groups.leaveGroup, groups.syncGroup, groups.joinGroup]) {
  whole(api as unknown as Api<typeof groups.heartbeat.requestFields>, reads);
}
whole(groups.consumerGroupHeartbeat, (asked, access) => {
  const topics = (asked.subscribedTopicNames ?? []).map((name) => access.topic(Describe, name));
  return reads(asked, access) || (topics.find((errorCode) => errorCode !== NONE) ?? NONE);
});
whole(groups.offsetCommit, reads);
eachTopic(groups.offsetCommit, Read);
whole(groups.offsetDelete, ({ groupId }, access) => access.group(Delete, groupId));
each(
  groups.offsetDelete,
  ['topics', 'topics'],
  ({ name }, access) => access.topic(Read, name),
  (errorCode, { name, partitions }) => {
    return { name, partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })) };
  },
);
each(
  groups.deleteGroups,
  ['groupsNames', 'results'],
  (groupId, access) => access.group(Delete, groupId),
  (errorCode, groupId) => ({ errorCode, groupId }),
);
each(
  groups.describeGroups,
  ['groups', 'groups'],
  (groupId, access) => access.group(Describe, groupId),
  (errorCode, groupId) => ({ errorCode, groupId }),
);
each(
  groups.consumerGroupDescribe,
  ['groupIds', 'groups'],
  (groupId, access) => access.group(Describe, groupId),
  (errorCode, groupId) => ({ errorCode, groupId }),
);
told(groups.describeGroups, (answer, access) => ({ ...answer, groups: answer.groups.map(withOperations(access)) }));
told(groups.consumerGroupDescribe, (answer, access) => {
  return { ...answer, groups: answer.groups.map(withOperations(access)) };
});

function withOperations(access: Access) {
  return <Group extends { readonly groupId: string; readonly authorizedOperations?: number | undefined }>(
    group: Group,
  ): Group => {
    const isAsked = (group.authorizedOperations ?? NOT_REQUESTED) !== NOT_REQUESTED;
    return isAsked ? { ...group, authorizedOperations: access.operations('group', group.groupId) } : group;
  };
}

told(groups.listGroups, (answer, access) => {
  const isShown = ({ groupId }: { readonly groupId: string }): boolean => access.group(Describe, groupId) === NONE;
  return access.cluster(Describe) === NONE ? answer : { ...answer, groups: answer.groups.filter(isShown) };
});

const TRANSACTION = 1;
const describesKey = (key: string, keyType: number, access: Access): ErrorNumber =>
  keyType === TRANSACTION ? access.transactionalId(Describe, key) : access.group(Describe, key);
whole(groups.findCoordinator, ({ key, keyType, coordinatorKeys }, access) =>
  coordinatorKeys.length > 0 || key === '' ? NONE : describesKey(key, keyType, access),
);
each(
  groups.findCoordinator,
  ['coordinatorKeys', 'coordinators'],
  (key, access, { keyType }) => describesKey(key, keyType, access),
  (errorCode, key) => ({ errorCode, key, nodeId: -1, port: -1 }),
);

type AskedOffsets = RequestOf<typeof groups.offsetFetch>['topics'];
type ToldOffsets = ResponseOf<typeof groups.offsetFetch>['groups'][number]['topics'];

whole(groups.offsetFetch, ({ groupId, groups: several }, access) =>
  several.length > 0 || groupId === '' ? NONE : access.group(Describe, groupId),
);
each(
  groups.offsetFetch,
  ['groups', 'groups'],
  ({ groupId }, access) => access.group(Describe, groupId),
  (errorCode, { groupId }) => ({ errorCode, groupId, topics: [] }),
);
told(groups.offsetFetch, (answer, access, asked) => {
  const namedTopics = new Map(asked.groups.map(({ groupId, topics }) => [groupId, topics]));
  for (const { groupId, topics } of asked.groups) if (topics === null) namedTopics.set(groupId, null);
  // Topics that the client has not named are left out, since it must not learn of them.
  const shown = (topics: ToldOffsets, named: AskedOffsets): ToldOffsets =>
    topics.flatMap((topic) => {
      const errorCode = access.topicOrId(Describe, { name: topic.name, topicId: topic.topicId });
      if (errorCode === NONE) return [topic];
      const refused = { committedOffset: -1, metadata: '', errorCode };
      const partitions = topic.partitions.map(({ partitionIndex }) => ({ partitionIndex, ...refused }));
      return named === null ? [] : [{ ...topic, partitions }];
    });
  return {
    ...answer,
    topics: shown(
      answer.topics.map((topic) => ({ ...topic, topicId: NO_UUID })),
      asked.topics,
    ),
    groups: answer.groups.map((group) => {
      const topics = namedTopics.get(group.groupId) ?? null;
      return { ...group, topics: shown(group.topics, topics) };
    }),
  };
});

// ------------------------------------------------------------ topics

each(
  cluster.metadata,
  ['topics', 'topics'],
  (topic, access, { allowAutoTopicCreation }) => {
    const { broker } = access;
    const name = topic.name ?? '';
    const errorCode = access.topicOrId(Describe, { name, topicId: topic.topicId });
    const isCreated = allowAutoTopicCreation && broker.options.autoCreateTopics && topic.topicId === NO_UUID;
    if (errorCode !== NONE || !isCreated || broker.image.findTopic(name) !== undefined) return errorCode;
    return access.createTopic(name);
  },
  (errorCode, { name, topicId }) => ({ errorCode, name, topicId, partitions: [] }),
);
told(cluster.metadata, (answer, access, { includeClusterAuthorizedOperations }) => ({
  ...answer,
  topics: shownTopics(answer.topics, access),
  clusterAuthorizedOperations: clusterOperations(access, includeClusterAuthorizedOperations),
}));
each(
  cluster.describeTopicPartitions,
  ['topics', 'topics'],
  ({ name }, access) => access.topic(Describe, name),
  (errorCode, { name }) => ({ errorCode, name, topicId: NO_UUID, partitions: [] }),
);
told(cluster.describeTopicPartitions, (answer, access) => {
  return { ...answer, topics: shownTopics(answer.topics, access) };
});
told(cluster.describeCluster, (answer, access, { includeClusterAuthorizedOperations }) => ({
  ...answer,
  clusterAuthorizedOperations: clusterOperations(access, includeClusterAuthorizedOperations),
}));

interface ShownTopic {
  readonly name?: string | null | undefined;
  readonly topicAuthorizedOperations?: number | undefined;
}

/** For a client that asks for all topics. */
function shownTopics<Topic extends ShownTopic>(topics: readonly Topic[], access: Access): Topic[] {
  const isShown = ({ name }: Topic): boolean => !name || access.topic(Describe, name) === NONE;
  return topics.filter(isShown).map((topic) => {
    const isAsked = (topic.topicAuthorizedOperations ?? NOT_REQUESTED) !== NOT_REQUESTED;
    return isAsked ? { ...topic, topicAuthorizedOperations: access.operations('topic', topic.name ?? '') } : topic;
  });
}

function clusterOperations(access: Access, isRequested: boolean): number {
  if (!isRequested) return NOT_REQUESTED;
  return access.cluster(Describe) === NONE ? access.operations('cluster', CLUSTER_NAME) : 0;
}

each(
  administration.createTopics,
  ['topics', 'topics'],
  ({ name }, access) => access.createTopic(name),
  (errorCode, { name }) => ({ errorCode, name, topicId: NO_UUID }),
);
told(administration.createTopics, (answer, access) => ({
  ...answer,
  topics: answer.topics.map((topic) => {
    const topicConfigErrorCode = access.topic(DescribeConfigs, topic.name);
    if (topic.errorCode !== NONE || topicConfigErrorCode === NONE) return topic;
    return { ...topic, topicConfigErrorCode, numPartitions: -1, replicationFactor: -1, configs: null };
  }),
}));
each(
  administration.deleteTopics,
  ['topics', 'responses'],
  ({ name, topicId }, access) => access.topicOrId(Delete, { name: name ?? '', topicId }),
  (errorCode, { name, topicId }) => ({ errorCode, name, topicId }),
);
each(
  administration.deleteTopics,
  ['topicNames', 'responses'],
  (name, access) => access.topic(Delete, name),
  (errorCode, name) => ({ errorCode, name, topicId: NO_UUID }),
);
each(
  administration.createPartitions,
  ['topics', 'results'],
  ({ name }, access) => access.topic(Alter, name),
  (errorCode, { name }) => ({ errorCode, name }),
);

// ------------------------------------------------------------ settings

interface Resource {
  readonly resourceType: number;
  readonly resourceName: string;
}
const TOPIC = 2;
const GROUP = 32;

const mayWithSettings =
  (operation: number) =>
  ({ resourceType, resourceName }: Resource, access: Access): ErrorNumber => {
    if (resourceType === TOPIC) return access.topic(operation, resourceName);
    return resourceType === GROUP ? access.group(operation, resourceName) : access.cluster(operation);
  };
const refusedSettings = (errorCode: ErrorNumber, { resourceType, resourceName }: Resource) => {
  return { errorCode, resourceType, resourceName };
};
each(
  administration.describeConfigs,
  ['resources', 'results'],
  mayWithSettings(DescribeConfigs),
  (errorCode, resource) => ({ ...refusedSettings(errorCode, resource), configs: [] }),
);
each(administration.alterConfigs, ['resources', 'responses'], mayWithSettings(AlterConfigs), refusedSettings);
each(
  administration.incrementalAlterConfigs,
  ['resources', 'responses'],
  mayWithSettings(AlterConfigs),
  refusedSettings,
);

// ------------------------------------------------------------ the cluster

const CLUSTER_REQUESTS: readonly (readonly [api: unknown, operation: number])[] = [
  [administration.listConfigResources, DescribeConfigs],
  [administration.electLeaders, Alter],
  [administration.alterPartitionReassignments, Alter],
  [administration.listPartitionReassignments, Describe],
  [cluster.describeLogDirs, Describe],
  [cluster.describeQuorum, Describe],
  [quotas.describeClientQuotas, DescribeConfigs],
  [security.describeUserScramCredentials, Describe],
  [security.describeAcls, Describe],
];
for (const [api, operation] of CLUSTER_REQUESTS) whole(api as Api, (_, access) => access.cluster(operation));
whole(
  quotas.alterClientQuotas,
  (_, access) => access.cluster(AlterConfigs),
  (errorCode, { entries }) => ({ entries: entries.map(({ entity }) => ({ entity, errorCode })) }),
);
whole(
  security.alterUserScramCredentials,
  (_, access) => access.cluster(Alter),
  (errorCode, { deletions, upsertions }) => {
    const users = new Set([...deletions, ...upsertions].map(({ name }) => name));
    return { results: Array.from(users, (user) => ({ user, errorCode })) };
  },
);
whole(
  security.createAcls,
  (_, access) => access.cluster(Alter),
  (errorCode, { creations }) => ({ results: creations.map(() => ({ errorCode })) }),
);
whole(
  security.deleteAcls,
  (_, access) => access.cluster(Alter),
  (errorCode, { filters }) => ({ filterResults: filters.map(() => ({ errorCode, matchingAcls: [] })) }),
);
