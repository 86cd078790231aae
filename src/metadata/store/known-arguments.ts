/**
 * The fields that each operation and query accepts. A misspelt one is refused before the operation is encoded. Log
 * entries are applied as they are. The types ensure that these lists are complete.
 */
import { invalid } from '../../base/errors/errors.ts';
import { unknownName } from '../../base/input/known-names.ts';
import type { Claims, TopicPartitions } from '../groups/operations.ts';
import { topicConfigOf } from '../settings/kafka-settings.ts';
import type {
  BrokerChange,
  BrokerResources,
  ConfigChange,
  GivenPlace,
  NewPartition,
  Operation,
  PartitionChange,
  TopicConfig,
} from '../model.ts';
import type { CreateTopic, ExpectedField, OperationData, OperationType } from '../operations.ts';
import type { ControllerRequestFields, QueryMembers } from '../queries/queries.ts';
import { TOPIC_SETTINGS, TYPED_FIELDS } from '../settings/topic-settings.ts';
import type { ProducerEpoch } from '../transactions/transaction.ts';
import {
  BROKER_RECORDS,
  GROUP_RECORDS,
  HEARTBEAT_RECORDS,
  OFFSET_ARGUMENTS,
  OFFSET_RECORDS,
  PARTITION_RECORDS,
  TOPIC_RECORDS,
  type ReturnedRecord,
} from './returned-records.ts';

/** Null accepts any value. A shape also applies to each object in an array. A function returns the value to send. */
type Taken = Shape | null | ((value: unknown) => unknown);

export interface Shape {
  readonly fields: Readonly<Record<string, Taken>>;
  readonly names: readonly string[];
  /** The returned records that a caller may pass back whole. Their other fields are omitted. */
  readonly records: readonly ReturnedRecord[];
  /** For a field, another name under which it is read if it is absent. */
  readonly aliases?: Readonly<Record<string, string>>;
}

function shape<Given extends object>(
  fields: { readonly [Name in keyof Required<Given>]: Taken },
  records: readonly ReturnedRecord[] = [],
): Shape {
  return { fields, names: Object.keys(fields), records };
}

const RESOURCES = shape<BrokerResources>({
  diskTotalBytes: null,
  diskUsedBytes: null,
  diskAvailableBytes: null,
  networkBandwidthBytesPerSecond: null,
  cpuCores: null,
  memoryTotalBytes: null,
  memoryUsedBytes: null,
});
const GIVEN_PLACE = shape<GivenPlace>({ replicas: null, leader: null, isr: null });
const TOPIC_FIELDS = shape<CreateTopic>(
  {
    name: null,
    partitions: null,
    replicationFactor: null,
    config: readConfig,
    assignment: GIVEN_PLACE,
    strategy: null,
    firstLeaderEpoch: null,
  },
  TOPIC_RECORDS,
);
const TOPIC: Shape = { ...TOPIC_FIELDS, aliases: { partitions: 'numPartitions' } };
const NEW_PARTITION = shape<NewPartition>(
  { topic: null, partition: null, replicas: null, leader: null, isr: null },
  PARTITION_RECORDS,
);
const PLACE = shape<{ topic: string; partition: number }>({ topic: null, partition: null }, PARTITION_RECORDS);
const REGISTRATION = shape<{ brokerId: number; brokerEpoch: number }>({ brokerId: null, brokerEpoch: null });
const PRODUCER = { producerId: null, producerEpoch: null };
const claims = shape<Claims>({
  instanceId: null,
  protocolType: null,
  protocol: null,
  isClassic: null,
  isFirst: null,
  isBelowNone: null,
  findsAgreement: null,
});
const client = shape<{ id: string; host: string }>({ id: null, host: null });
const CONSUMER_HEARTBEAT = {
  groupType: null,
  isDelayed: null,
  claims,
  client,
  permitted: null,
  groupId: null,
  memberId: null,
  memberEpoch: null,
  instanceId: null,
  clientId: null,
  rackId: null,
  sessionTimeoutMs: null,
  rebalanceTimeoutMs: null,
  topics: null,
  pattern: null,
  assignor: null,
  owned: shape<TopicPartitions>({ topicId: null, partitions: null }),
};
const STREAMS_HEARTBEAT = {
  claims,
  client,
  groupId: null,
  memberId: null,
  memberEpoch: null,
  instanceId: null,
  clientId: null,
  rackId: null,
  sessionTimeoutMs: null,
  rebalanceTimeoutMs: null,
  topology: null,
  tasks: null,
  processId: null,
  userEndpoint: null,
  clientTags: null,
  taskOffsets: null,
  taskEndOffsets: null,
  takesAll: null,
  endpointEpoch: null,
  shutsDown: null,
  standbyReplicas: null,
  firstDelayMs: null,
  requiredTags: null,
};
const MEMBERSHIP = { groupId: null, memberId: null, generation: null };
const JOIN = shape<OperationData['join_group']>(
  {
    groupId: null,
    memberId: null,
    isNew: null,
    client,
    claims,
    instanceId: null,
    protocolType: null,
    protocols: shape<OperationData['join_group']['protocols'][number]>({ name: null, metadata: null }),
    sessionTimeoutMs: null,
    rebalanceTimeoutMs: null,
  },
  GROUP_RECORDS,
);

const COMMITTED = shape<OperationData['commit_offsets']['offsets'][number]>(
  { topic: null, partition: null, offset: null, leaderEpoch: null, metadata: null },
  OFFSET_RECORDS,
);

export const OPERATIONS: { readonly [Type in OperationType]: Shape } = {
  register_broker: shape<OperationData['register_broker']>(
    {
      id: null,
      addr: null,
      rack: null,
      resources: RESOURCES,
      incarnationId: null,
      logsId: null,
      takesOver: null,
    },
    BROKER_RECORDS,
  ),
  unregister_broker: shape<OperationData['unregister_broker']>({ id: null }),
  update_broker: shape<OperationData['update_broker']>({
    id: null,
    change: shape<BrokerChange>(
      { addr: null, rack: null, status: null, resources: RESOURCES, lastHeartbeat: null },
      BROKER_RECORDS,
    ),
  }),
  fence_broker: REGISTRATION,
  unfence_broker: REGISTRATION,
  begin_controlled_shutdown: REGISTRATION,
  record_heartbeats: shape<OperationData['record_heartbeats']>({
    brokers: shape<OperationData['record_heartbeats']['brokers'][number]>({
      brokerId: null,
      brokerEpoch: null,
      agoMs: null,
      resources: RESOURCES,
    }),
  }),
  create_topic: TOPIC,
  create_topics: shape<OperationData['create_topics']>({ topics: TOPIC, validateOnly: null }),
  delete_topic: shape<OperationData['delete_topic']>({ name: null }),
  update_topic: shape<OperationData['update_topic']>({ name: null, config: readConfig }, TOPIC_RECORDS),
  alter_topic_configs: shape<OperationData['alter_topic_configs']>({
    name: null,
    changes: shape<ConfigChange>({ key: null, op: null, value: null, asWritten: null }),
    validateOnly: null,
  }),
  create_partition: NEW_PARTITION,
  batch_create_partitions: shape<OperationData['batch_create_partitions']>({ partitions: NEW_PARTITION }),
  update_partition: shape<OperationData['update_partition']>({
    topic: null,
    partition: null,
    change: shape<PartitionChange>(
      { leader: null, leaderEpoch: null, replicas: null, isr: null, offlineReplicas: null },
      PARTITION_RECORDS,
    ),
  }),
  update_leader: shape<OperationData['update_leader']>({
    topic: null,
    partition: null,
    leader: null,
    leaderEpoch: null,
  }),
  update_isr: shape<OperationData['update_isr']>({ topic: null, partition: null, isr: null }),
  update_replica_list: shape<OperationData['update_replica_list']>({ topic: null, partition: null, replicas: null }),
  add_partitions: shape<OperationData['add_partitions']>({
    topic: null,
    total: null,
    assignment: null,
    firstLeaderEpoch: null,
  }),
  alter_isr: shape<OperationData['alter_isr']>(
    {
      brokerId: null,
      brokerEpoch: null,
      topic: null,
      partition: null,
      leaderEpoch: null,
      partitionEpoch: null,
      isr: null,
      isrEpochs: null,
      successor: null,
    },
    PARTITION_RECORDS,
  ),
  elect_leaders: shape<OperationData['elect_leaders']>({ kind: null, partitions: PLACE }),
  alter_reassignments: shape<OperationData['alter_reassignments']>({
    changes: shape<OperationData['alter_reassignments']['changes'][number]>(
      { topic: null, partition: null, replicas: null },
      PARTITION_RECORDS,
    ),
  }),
  begin_after_recovery: shape<object>({}),
  join_group: JOIN,
  reserve_member: JOIN,
  remove_members: shape<OperationData['remove_members']>({
    groupId: null,
    members: shape<OperationData['remove_members']['members'][number]>({ memberId: null, instanceId: null }),
  }),
  sync_group: shape<OperationData['sync_group']>(
    {
      ...MEMBERSHIP,
      claims,
      assignments: shape<{ memberId: string; assignment: string }>({ memberId: null, assignment: null }, GROUP_RECORDS),
    },
    GROUP_RECORDS,
  ),
  leave_group: shape<OperationData['leave_group']>({ groupId: null, memberId: null }, GROUP_RECORDS),
  commit_offsets: shape<OperationData['commit_offsets']>(
    {
      ...MEMBERSHIP,
      offsets: COMMITTED,
      createsGroup: null,
      claims,
    },
    GROUP_RECORDS,
  ),
  delete_offsets: shape<OperationData['delete_offsets']>(
    {
      groupId: null,
      offsets: shape<{ topic: string; partition: number }>({ topic: null, partition: null }, OFFSET_ARGUMENTS),
      byGeneration: null,
    },
    GROUP_RECORDS,
  ),
  delete_group: shape<OperationData['delete_group']>({ groupId: null }),
  expire_group_members: shape<OperationData['expire_group_members']>({
    groupId: null,
    generation: null,
    memberIds: null,
  }),
  complete_rebalance: shape<OperationData['complete_rebalance']>({ groupId: null, generation: null, phase: null }),
  expire_offsets: shape<OperationData['expire_offsets']>({ groupId: null }),
  alter_settings: shape<OperationData['alter_settings']>({
    kind: null,
    name: null,
    changes: shape<OperationData['alter_settings']['changes'][number]>({ setting: null, value: null }),
  }),
  clear_settings: shape<OperationData['clear_settings']>({}),
  reset_metadata: shape<OperationData['reset_metadata']>({
    brokers: shape<{ brokerId: number }>({ brokerId: null }),
    baseline: null,
  }),
  clear_metadata: shape<OperationData['clear_metadata']>({
    baseline: null,
    topics: null,
    groups: null,
    transactionalIds: null,
    renewedTopics: null,
  }),
  advance_offsets: shape<OperationData['advance_offsets']>({
    groupId: null,
    offsets: shape<OperationData['advance_offsets']['offsets'][number]>({
      topic: null,
      partition: null,
      offset: null,
      former: null,
    }),
  }),
  write_share_state: shape<OperationData['write_share_state']>({
    writes: shape<OperationData['write_share_state']['writes'][number]>({
      groupId: null,
      topic: null,
      topicId: null,
      partition: null,
      leaderEpoch: null,
      offset: null,
      sequence: null,
      claim: null,
      runs: null,
    }),
  }),
  alter_share_offsets: shape<OperationData['alter_share_offsets']>({
    groupId: null,
    offsets: shape<OperationData['alter_share_offsets']['offsets'][number]>({
      topic: null,
      partition: null,
      offset: null,
    }),
  }),
  age_metadata: shape<OperationData['age_metadata']>({ ms: null }),
  age_messages: shape<OperationData['age_messages']>({
    ms: null,
    topics: shape<OperationData['age_messages']['topics'][number]>({
      topicId: null,
      ends: null,
      starts: null,
      leaderEpochs: null,
    }),
  }),
  reserve_records: shape<OperationData['reserve_records']>({ counts: null }),
  conditional_write: shape<OperationData['conditional_write']>({
    operation: null,
    expect: shape<ExpectedField>({ field: null, value: null }),
  }),
  init_producer: shape<OperationData['init_producer']>({
    transactionalId: null,
    timeoutMs: null,
    unusedProducerId: null,
    current: shape<ProducerEpoch>(PRODUCER),
    abortsAny: null,
  }),
  add_to_transaction: shape<OperationData['add_to_transaction']>({
    transactionalId: null,
    ...PRODUCER,
    partitions: PLACE,
    groupId: null,
  }),
  add_offsets_to_transaction: shape<OperationData['add_offsets_to_transaction']>({
    transactionalId: null,
    ...PRODUCER,
    ...MEMBERSHIP,
    offsets: COMMITTED,
    needsGroup: null,
    createsGroup: null,
    claims,
  }),
  end_transaction: shape<OperationData['end_transaction']>({
    transactionalId: null,
    ...PRODUCER,
    commits: null,
    raisesEpoch: null,
    number: null,
    unusedProducerId: null,
  }),
  abort_late_transaction: shape<OperationData['abort_late_transaction']>({ transactionalId: null, number: null }),
  expire_transactional_ids: shape<OperationData['expire_transactional_ids']>({}),
  complete_transaction: shape<OperationData['complete_transaction']>({ transactionalId: null, number: null }),
  consumer_group_heartbeat: shape<OperationData['consumer_group_heartbeat']>(CONSUMER_HEARTBEAT, HEARTBEAT_RECORDS),
  streams_group_heartbeat: shape<OperationData['streams_group_heartbeat']>(STREAMS_HEARTBEAT),
  fence_consumers: shape<OperationData['fence_consumers']>({
    groupId: null,
    members: shape<{ memberId: string; memberEpoch: number }>({ memberId: null, memberEpoch: null }),
  }),
};

/** The fields of an operation itself. Its type determines the fields of `data`. */
export const OPERATION = shape<Operation>({ type: null, data: null, timestamp: null, placementSeed: null });

type Asked = QueryMembers & ControllerRequestFields;

function query<Given extends object>(
  fields: { readonly [Name in keyof Required<Given>]: Taken },
  records: readonly ReturnedRecord[] = [],
): Shape {
  return shape<object>({ type: null, ...fields }, records);
}

export const QUERIES: { readonly [Type in keyof Asked]: Shape } = {
  get_broker: query<Asked['get_broker']>({ id: null }),
  list_brokers: query<Asked['list_brokers']>({}),
  get_topic: query<Asked['get_topic']>({ name: null }),
  list_topics: query<Asked['list_topics']>({}),
  get_partition: query<Asked['get_partition']>({ topic: null, partition: null }),
  list_partitions: query<Asked['list_partitions']>({ topic: null }),
  list_reassignments: query<Asked['list_reassignments']>({}),
  metadata: query<Asked['metadata']>({}),
  health: query<Asked['health']>({ defaultMinIsr: null }),
  allocate_partitions: query<Asked['allocate_partitions']>({
    topic: null,
    partitions: null,
    replicationFactor: null,
    strategy: null,
    placementSeed: null,
  }),
  balance: query<Asked['balance']>({}),
  baseline: query<Asked['baseline']>({}),
  offsets_topic_news: query<Asked['offsets_topic_news']>({ afterIndex: null }),
  changed_since: query<Asked['changed_since']>({ afterIndex: null }),
  browse: query<Asked['browse']>({
    of: null,
    find: null,
    topic: null,
    onlyProblems: null,
    offset: null,
    limit: null,
    defaultMinIsr: null,
  }),
  validate: query<Asked['validate']>({ operation: null }),
  list_groups: query<Asked['list_groups']>({ groupId: null, topic: null }),
  describe_group: query<Asked['describe_group']>({ groupId: null }),
  fetch_offsets: query<Asked['fetch_offsets']>({ groupId: null }),
  list_group_topics: query<Asked['list_group_topics']>({ groupId: null }),
  list_rebalances: query<Asked['list_rebalances']>({ groupId: null }),
  get_transaction: query<Asked['get_transaction']>({ transactionalId: null }),
  list_transactions: query<Asked['list_transactions']>({}),
  pending_offsets: query<Asked['pending_offsets']>({ groupId: null }),
  await_join: query<Asked['await_join']>({ groupId: null, memberId: null }),
  await_sync: query<Asked['await_sync']>(MEMBERSHIP),
  broker_heartbeat: query<Asked['broker_heartbeat']>(
    { brokerId: null, brokerEpoch: null, appliedIndex: null, shuttingDown: null, resources: RESOURCES },
    BROKER_RECORDS,
  ),
  group_heartbeat: query<Asked['group_heartbeat']>({ ...MEMBERSHIP, claims }, GROUP_RECORDS),
  streams_heartbeat: query<Asked['streams_heartbeat']>(STREAMS_HEARTBEAT),
  consumer_heartbeat: query<Asked['consumer_heartbeat']>(CONSUMER_HEARTBEAT, HEARTBEAT_RECORDS),
};

const OWN_NAMES: ReadonlySet<string> = new Set<keyof TopicConfig>([
  ...TYPED_FIELDS.values(),
  'extra',
  'setToDefault',
  'exactValues',
]);
const SETTING_NAMES = [...OWN_NAMES, ...TOPIC_SETTINGS.keys()];

/**
 * Reads a topic's settings. Kafka's names are converted to our own: `{ 'retention.ms': '1000' }` becomes `{
 * retentionMs: 1000 }`. Values that a setting does not allow are passed on, and the operation reports them in the
 * result of its topic.
 */
function readConfig(given: unknown): unknown {
  if (typeof given !== 'object' || given === null || Array.isArray(given)) return given;
  const config: Record<string, unknown> = {};
  const extra: Record<string, unknown> = {};
  const exact: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(given) as [string, unknown][]) {
    if (value === undefined) continue;
    const field = OWN_NAMES.has(name) ? name : TYPED_FIELDS.get(name);
    if (field === undefined) {
      if (!TOPIC_SETTINGS.has(name)) throw invalid(unknownName(name, SETTING_NAMES, 'topic setting'));
      extra[name] = textOf(value);
    } else {
      if (field in config) throw invalid(`The topic setting ${field} is given twice, once under its Kafka name.`);
      const { exactValues, ...typed } = typedSetting(name, field, value);
      Object.assign(config, typed);
      Object.assign(exact, exactValues);
    }
  }
  if (Object.keys(extra).length > 0) config['extra'] = { ...(config['extra'] as object | undefined), ...extra };
  if (Object.keys(exact).length > 0) config['exactValues'] = exact;
  return config;
}

/** Converts a string to the type of our own field. */
function typedSetting(name: string, field: string, value: unknown): Record<string, unknown> {
  if (field === name) return { [field]: value };
  const text = textOf(value);
  try {
    return typeof text === 'string' ? topicConfigOf([[name, text]]) : { [field]: text };
  } catch {
    return { [field]: text };
  }
}

/** Converts numbers and booleans to Kafka's string form, and arrays to a comma-separated string. */
function textOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.join(',');
  return typeof value === 'number' || typeof value === 'boolean' || typeof value === 'bigint' ? String(value) : value;
}
