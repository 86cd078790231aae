/** Generates every operation and every query. A type without a generator does not compile. */
import { OPERATION_TYPES } from '../../../src/metadata/apply.ts';
import { baselineOf, type MetadataBaseline } from '../../../src/metadata/baseline.ts';
import { findBroker, findPartition, findTopic } from '../../../src/metadata/image.ts';
import type { OperationData, OperationType } from '../../../src/metadata/operations.ts';
import type { QueryMembers } from '../../../src/metadata/queries/queries.ts';
import { SETTABLE_KINDS } from '../../../src/metadata/settings/resource-settings.ts';
import { listWithOffsets } from '../../../src/metadata/transactions/transaction-image.ts';
import type { Choices } from './choices.ts';
import { commit, GROUP_OPERATIONS, type Generators } from './group-operations.ts';

const DAY_MS = 86_400_000;
const STRATEGIES = ['striped', 'resource', 'roundRobin'] as const;
const CONDITIONAL_TYPES = [
  'update_broker',
  'update_topic',
  'delete_topic',
  'update_partition',
  'update_leader',
  'update_isr',
  'update_replica_list',
  'unregister_broker',
] as const;
const EXTRA_SETTINGS = {
  'max.message.bytes': ['5000', '+06000'],
  'cleanup.policy': ['compact', 'compact, delete'],
  'unclean.leader.election.enable': ['TRUE', 'false'],
  'flush.ms': ['7'],
};
const TYPED_SETTINGS = { 'retention.ms': ['604800000', '9223372036854775807'], 'min.insync.replicas': ['1', '2'] };
const RESOURCE_SETTINGS = [
  'offsets.retention.minutes',
  'transactional.id.expiration.ms',
  'group.max.size',
  'constructor',
];

const OPERATIONS: Generators<OperationData> = {
  ...GROUP_OPERATIONS,
  register_broker: (choose) => ({
    id: choose.brokerId(),
    addr: 'broker:9092',
    ...choose.optional({ rack: choose.name(), resources: resources(choose), takesOver: true }),
    ...choose.optional({ incarnationId: choose.name(), logsId: choose.oneOf(['a', 'a', 'a', 'b']) }, 0.8),
  }),
  unregister_broker: (choose) => ({ id: choose.brokerId() }),
  update_broker(choose) {
    const status = choose.oneOf(['alive', 'alive', 'alive', 'dead', 'draining']);
    const change = { status, rack: choose.name(), resources: resources(choose), lastHeartbeat: 5 };
    return { id: choose.brokerId(), change: choose.optional(change) };
  },
  fence_broker: (choose) => choose.registration(),
  unfence_broker: (choose) => choose.registration(),
  begin_controlled_shutdown: (choose) => choose.registration(),
  record_heartbeats: (choose) => ({
    brokers: choose.replicas().map((id) => ({ ...choose.registration(id), agoMs: 500, resources: resources(choose) })),
  }),
  create_topic: newTopic,
  create_topics: (choose) => ({ topics: choose.list(() => newTopic(choose)), validateOnly: choose.chance(0.2) }),
  delete_topic: (choose) => ({ name: choose.topicName() }),
  update_topic: (choose) => ({ name: choose.topic().name, config: config(choose) }),
  alter_topic_configs: (choose) => ({
    name: choose.topic().name,
    changes: choose.someOf(Object.entries({ ...EXTRA_SETTINGS, ...TYPED_SETTINGS }), 1, 3).map(([key, values]) => ({
      key,
      op: choose.oneOf(key === 'cleanup.policy' ? ['set', 'delete', 'append', 'subtract'] : ['set', 'delete']),
      value: choose.oneOf(values),
      asWritten: choose.chance(),
    })),
  }),
  create_partition: newPartition,
  batch_create_partitions: (choose) => ({ partitions: choose.list(() => newPartition(choose), 2) }),
  update_partition(choose) {
    const { key, replicas, isr } = choose.partition();
    const change = { leader: choose.oneOf([0, ...isr]), isr: replicas, offlineReplicas: choose.someOf(replicas) };
    return { ...key, change: choose.optional(change) };
  },
  update_leader(choose) {
    const { key, isr, leaderEpoch } = choose.partition();
    return { ...key, leader: choose.oneOf([0, ...isr]), leaderEpoch: leaderEpoch + choose.integer(0, 3) };
  },
  update_isr(choose) {
    const { key, replicas } = choose.partition();
    return { ...key, isr: choose.someOf(replicas, 1) };
  },
  update_replica_list: (choose) => ({ ...choose.partition().key, replicas: choose.replicas() }),
  add_partitions(choose) {
    const { name, numPartitions } = choose.topic();
    return { topic: name, total: numPartitions + choose.integer(0, 2) };
  },
  alter_isr(choose) {
    const { key, leader, leaderEpoch, partitionEpoch, replicas } = choose.partition();
    const isr = choose.someOf(replicas, 1);
    const isrEpochs = isr.map((id) => choose.registration(id).brokerEpoch);
    const optional = choose.optional({ isrEpochs, successor: choose.oneOf(isr) });
    return { ...key, ...choose.registration(leader), leaderEpoch, partitionEpoch, isr, ...optional };
  },
  elect_leaders: (choose) => ({
    kind: choose.oneOf(['preferred', 'unclean', 'online']),
    ...choose.optional({ partitions: choose.offsets() }),
  }),
  alter_reassignments: (choose) => ({
    changes: choose.list(() => ({ ...choose.partition().key, replicas: choose.oneOf([choose.replicas(), null]) }), 2),
  }),
  begin_after_recovery: () => ({}),
  alter_settings: (choose) => ({
    kind: choose.chance() ? 'broker' : choose.oneOf(SETTABLE_KINDS),
    name: choose.oneOf(['', 'static', choose.name()]),
    changes: choose.someOf(RESOURCE_SETTINGS).map((setting) => ({ setting, value: choose.oneOf(['3', '9000', null]) })),
  }),
  clear_settings: () => ({}),
  reset_metadata: (choose) => ({
    ...choose.optional({ baseline: baseline(choose) }, 0.8),
    ...choose.optional({ brokers: choose.replicas(4).map((brokerId) => ({ brokerId })) }, 0.2),
  }),
  clear_metadata: (choose) => ({
    ...choose.optional({ baseline: baseline(choose) }, 0.9),
    topics: choose.topicNames(),
    groups: choose.names(),
    transactionalIds: choose.names(),
    renewedTopics: [choose.topicName()],
  }),
  advance_offsets: (choose) => ({
    groupId: choose.member().groupId,
    offsets: choose.offsets().map((each) => ({ ...each, ...choose.optional({ former: choose.integer(0, 5) }) })),
  }),
  age_metadata: (choose) => ({ ms: choose.oneOf([1, 100_000, 8 * DAY_MS]) }),
  age_messages: (choose) => ({
    ms: choose.oneOf([1, DAY_MS]),
    topics: choose.list(() => {
      const { topicId, partitions } = choose.topic();
      const leaderEpochs = partitions.map(({ leaderEpoch }) => leaderEpoch);
      const ends = partitions.map(() => choose.integer(-1, 9));
      return { topicId, ends, ...choose.optional({ leaderEpochs, starts: ends.map(() => choose.integer(0, 3)) }) };
    }),
  }),
  reserve_records: (choose) => ({ counts: choose.list(() => choose.integer(0, 5)) }),
  conditional_write: conditionalWrite,
  init_producer(choose) {
    const current = choose.transaction();
    const producer = choose.chance(0.3) ? { ...current, current } : { transactionalId: choose.transactionalId() };
    return { ...producer, timeoutMs: 60_000, unusedProducerId: choose.integer(0, 1e9), abortsAny: choose.chance() };
  },
  add_to_transaction: (choose) => ({
    ...choose.transaction(),
    partitions: choose.offsets(),
    ...choose.optional({ groupId: choose.member().groupId }),
  }),
  add_offsets_to_transaction: (choose) => ({
    ...choose.transaction(),
    ...(choose.chance() ? commit(choose) : { groupId: 'common', offsets: choose.offsets() }),
    needsGroup: choose.chance(0.2),
  }),
  end_transaction: (choose) => ({
    ...choose.transaction(),
    commits: choose.chance(),
    raisesEpoch: choose.chance(),
    unusedProducerId: choose.integer(0, 1e9),
  }),
  abort_late_transaction: (choose) => choose.transaction(),
  complete_transaction: (choose) => choose.transaction(),
  expire_transactional_ids: () => ({}),
};

/** Operations that build state are more frequent than those that remove it. */
const WEIGHTS: Partial<Record<OperationType, number>> = {
  reset_metadata: 1,
  unregister_broker: 1,
  fence_broker: 2,
  begin_controlled_shutdown: 2,
  register_broker: 20,
  create_topic: 15,
  init_producer: 10,
  add_offsets_to_transaction: 30,
  complete_transaction: 15,
  join_group: 40,
  sync_group: 25,
  consumer_group_heartbeat: 80,
  streams_group_heartbeat: 50,
};
const WEIGHTED_TYPES = OPERATION_TYPES.flatMap((type) => new Array<OperationType>(WEIGHTS[type] ?? 5).fill(type));

/** Each caller has its own clock, which may be far behind the others. */
export function generateOperation(choose: Choices) {
  const type = choose.oneOf(WEIGHTED_TYPES);
  const stepMs = choose.chance(0.9) ? choose.integer(-2_000, 2_000) : choose.oneOf([-30 * DAY_MS, -DAY_MS, DAY_MS]);
  const timestamp = Math.max(0, choose.image.lastModified + stepMs);
  const context = choose.optional({ timestamp, placementSeed: choose.integer(0, 1e9) }, 0.9);
  return { type, data: OPERATIONS[type](choose), ...context };
}

/** `list_rebalances` is left out, since by design it returns only what the responding node has seen. */
export function generateQueries(choose: Choices) {
  const { key } = choose.partition();
  const { ids, generation } = choose.member();
  const queries: Omit<QueryMembers, 'list_rebalances'> = {
    get_broker: { id: choose.brokerId() },
    list_brokers: {},
    get_topic: { name: key.topic },
    list_topics: {},
    get_partition: key,
    list_partitions: key,
    list_reassignments: {},
    metadata: {},
    health: {},
    allocate_partitions: { ...key, partitions: 3, replicationFactor: 2, strategy: choose.oneOf(STRATEGIES) },
    balance: {},
    baseline: {},
    offsets_topic_news: {},
    changed_since: {},
    browse: { of: choose.oneOf(['brokers', 'topics', 'partitions']), onlyProblems: choose.chance() },
    validate: { operation: generateOperation(choose) },
    list_groups: choose.optional({ topic: key.topic }),
    describe_group: ids,
    fetch_offsets: ids,
    list_group_topics: ids,
    await_join: ids,
    await_sync: { ...ids, generation },
    get_transaction: choose.transaction(),
    list_transactions: {},
    pending_offsets: choose.existing(listWithOffsets(choose.image).flatMap(({ offsets }) => offsets)) ?? ids,
  };
  return Object.entries(queries).map(([type, fields]) => ({ type, ...fields }));
}

/** Fields of the record that the write names. A snapshot does not keep the order of the fields within them. */
function conditionalWrite(choose: Choices): OperationData['conditional_write'] {
  const type = choose.oneOf(CONDITIONAL_TYPES);
  const data = OPERATIONS[type](choose) as { id?: number; name?: string; topic?: string; partition?: number };
  const topic = findTopic(choose.image, data.name ?? data.topic ?? '');
  const ofTopic = data.partition === undefined ? topic?.info : topic && findPartition(topic, data.partition);
  const record = (data.id === undefined ? ofTopic : findBroker(choose.image, data.id)) ?? { createdAt: 0 };
  const fields = Object.entries(record).filter(([field]) => field !== 'lastHeartbeat');
  const expect = choose
    .someOf(fields, 1)
    .map(([field, value]: [string, unknown]) => (choose.chance(0.9) ? { field, value } : { field }));
  return { operation: { type, data }, expect };
}

function resources(choose: Choices) {
  const diskTotalBytes = choose.oneOf([1e12 / 3, Number.MAX_SAFE_INTEGER]);
  return choose.optional({ diskTotalBytes, diskUsedBytes: 1e9 / 7, cpuCores: choose.integer(1, 80) / 10 });
}

/** Sums of the large retentions are rounded, so they depend on the order of the topics. */
function config(choose: Choices) {
  const extra = choose
    .someOf(Object.entries(EXTRA_SETTINGS))
    .map(([key, values]) => [key, choose.oneOf(values)] as const);
  const retentionBytes = choose.oneOf([-1, 1_001, 2 ** 50 + 1, Number.MAX_SAFE_INTEGER]);
  return {
    extra: Object.fromEntries(extra),
    ...choose.optional({ retentionBytes, minInsyncReplicas: choose.integer(1, 2), compressionType: 'none' }),
  };
}

function newTopic(choose: Choices) {
  const partitions = choose.oneOf([1, 2, 2, 3, 3, 3, 12]);
  const replicationFactor = choose.integer(1, 3);
  const lists = Array.from({ length: partitions }, () => choose.replicas(replicationFactor));
  const placement = choose.chance(0.6)
    ? { strategy: choose.oneOf(STRATEGIES) }
    : { assignment: choose.oneOf(['none', lists, lists.map((replicas) => ({ replicas }))]) };
  const optional = choose.optional({ config: config(choose), firstLeaderEpoch: 0 }, 0.7);
  return { name: choose.topicName(), partitions, replicationFactor, ...placement, ...optional };
}

function newPartition(choose: Choices) {
  const { name, numPartitions, replicationFactor } = choose.topic();
  return { topic: name, partition: choose.integer(0, numPartitions - 1), replicas: choose.replicas(replicationFactor) };
}

/** The present topics, some with other settings or more partitions, as if a test had changed them since. */
function baseline(choose: Choices): MetadataBaseline {
  const { topics, settings } = baselineOf(choose.image);
  const earlier = topics.map((topic) => ({
    ...topic,
    config: { ...topic.config, extra: choose.optional(topic.config.extra ?? {}, 1) as Record<string, string> },
    ...choose.optional({ config: config(choose), partitions: topic.partitions + 1 }, 0.15),
  }));
  return { topics: earlier, settings: choose.someOf(settings) };
}
