/** Draws writes to the metadata. Each is an operation for the model, a call of the library, and perhaps a request. */
import type { BrokerInfo, CallOptions, MetadataStore, PartitionInfo, TopicInfo } from '../../src/index.ts';
import type { ClusterMetadata } from '../../src/metadata/model.ts';
import type { Draw } from '../../src/simulation/workloads/user-options.ts';

/** The records that one write may touch. */
export interface Target {
  readonly id: number;
  readonly topic: string;
  readonly partition: number;
  /** The ids of all the caller's brokers. */
  readonly brokerIds: readonly number[];
}

export interface Records {
  readonly broker: BrokerInfo | undefined;
  readonly topic: TopicInfo | undefined;
  readonly partition: PartitionInfo | undefined;
}

export interface MetadataWrite {
  readonly type: string;
  readonly data: object;
  readonly call: (store: MetadataStore, options: CallOptions) => Promise<unknown>;
  readonly request?: { readonly call: string; readonly body?: object };
  /** The record to which the option `expect` applies. */
  readonly conditionOn?: keyof Records;
}

export function registration(draw: Draw, id: number): MetadataWrite {
  const names = { incarnationId: `run-${draw.integer(0, 3)}`, logsId: `logs-${draw.integer(0, 2)}` };
  const data = {
    id,
    addr: `host:${draw.integer(1, 60_000)}`,
    rack: `rack-${draw.integer(0, 3)}`,
    ...(draw.chance(0.7) && { ...names, takesOver: draw.chance(0.7) }),
  };
  return {
    type: 'register_broker',
    data,
    call: (store, options) => store.registerBroker(data, options),
    request: { call: 'POST /v1/brokers', body: data },
  };
}

function brokerUpdate(draw: Draw, id: number): MetadataWrite {
  const change = {
    resources: { cpuCores: draw.integer(1, 1_000) },
    status: draw.pick(['alive', 'alive', 'alive', 'dead', 'draining'] as const),
  };
  return {
    type: 'update_broker',
    data: { id, change },
    call: (store, options) => store.updateBroker(id, change, options),
    request: { call: `PATCH /v1/brokers/${id}`, body: change },
    conditionOn: 'broker',
  };
}

export function topicCreation(draw: Draw, { topic: name, brokerIds }: Target): MetadataWrite {
  const assignment = [drawReplicas(draw, brokerIds), drawReplicas(draw, brokerIds)];
  const spec = { partitions: 2, replicationFactor: 2, assignment, config: { retentionMs: draw.integer(1, 1e6) } };
  return {
    type: 'create_topic',
    data: { name, ...spec },
    call: (store, options) => store.createTopic(name, spec, options),
    request: { call: 'POST /v1/topics', body: { name, ...spec } },
  };
}

function drawReplicas(draw: Draw, brokerIds: readonly number[]): number[] {
  const first = draw.pick(brokerIds);
  return [first, draw.pick(brokerIds.filter((id) => id !== first))];
}

function brokerWrites(draw: Draw, { id }: Target, { brokers }: ClusterMetadata): MetadataWrite[] {
  const beats = { brokers: [{ brokerId: id, brokerEpoch: brokers[id]?.brokerEpoch ?? 1, agoMs: 0 }] };
  return [
    registration(draw, id),
    brokerUpdate(draw, id),
    {
      type: 'unregister_broker',
      data: { id },
      call: (store, options) => store.unregisterBroker(id, options),
      request: { call: `DELETE /v1/brokers/${id}` },
      conditionOn: 'broker',
    },
    {
      type: 'record_heartbeats',
      data: beats,
      call: async (store, options) => (await store.propose({ type: 'record_heartbeats', data: beats }, options)).value,
    },
  ];
}

function topicWrites(draw: Draw, target: Target): MetadataWrite[] {
  const { topic: name } = target;
  const config = { segmentMs: draw.integer(1, 1e6) };
  const changes = [{ key: 'retention.ms', op: 'set', value: `${draw.integer(1, 1e6)}` }] as const;
  const validateOnly = draw.chance(0.5);
  return [
    topicCreation(draw, target),
    {
      type: 'delete_topic',
      data: { name },
      call: (store, options) => store.deleteTopic(name, options),
      request: { call: `DELETE /v1/topics/${name}` },
      conditionOn: 'topic',
    },
    {
      type: 'update_topic',
      data: { name, config },
      call: (store, options) => store.updateTopic(name, { config }, options),
      conditionOn: 'topic',
    },
    {
      type: 'alter_topic_configs',
      data: { name, changes, validateOnly },
      call: (store, options) => store.alterTopicConfigs(name, changes, { ...options, validateOnly }),
      request: { call: `PATCH /v1/topics/${name}/configs`, body: { changes, validateOnly } },
    },
  ];
}

function partitionWrites(draw: Draw, target: Target, { partitions }: ClusterMetadata): MetadataWrite[] {
  const { topic, partition, brokerIds } = target;
  const place = { topic, partition };
  const present = partitions[`${topic}:${partition}`];
  const replicas = drawReplicas(draw, brokerIds);
  const leader = draw.pick(present?.replicas ?? brokerIds);
  const leaderEpoch = (present?.leaderEpoch ?? 1) + draw.integer(0, 3);
  const isr = draw.chance(0.5) ? [leader] : (present?.replicas ?? replicas);
  const change = { leader, leaderEpoch, isr };
  const changes = [{ ...place, replicas: draw.chance(0.2) ? null : replicas }];
  const kind = draw.pick(['preferred', 'unclean'] as const);
  const conditional: MetadataWrite[] = [
    {
      type: 'update_partition',
      data: { ...place, change },
      call: (store, options) => store.updatePartition(topic, partition, change, options),
    },
    {
      type: 'update_leader',
      data: { ...place, leader, leaderEpoch },
      call: (store, options) => store.updateLeader(topic, partition, leader, leaderEpoch, options),
    },
    {
      type: 'update_isr',
      data: { ...place, isr },
      call: (store, options) => store.updateIsr(topic, partition, isr, options),
    },
    {
      type: 'update_replica_list',
      data: { ...place, replicas },
      call: (store, options) => store.updateReplicas(topic, partition, replicas, options),
    },
  ];
  const reassignment: MetadataWrite = {
    type: 'alter_reassignments',
    data: { changes },
    call: (store, options) => store.alterReassignments(changes, options),
    request: { call: 'POST /v1/reassignments', body: { changes } },
  };
  return [
    ...conditional.map((each) => ({ ...each, conditionOn: 'partition' as const })),
    reassignment,
    reassignment,
    {
      type: 'elect_leaders',
      data: { kind, partitions: [place] },
      call: (store, options) => store.electLeaders(kind, [place], options),
      request: { call: 'POST /v1/elections', body: { kind, partitions: [place] } },
    },
  ];
}

/** One write of each kind. `state` only helps to draw arguments that are likely to be accepted. */
export function drawWrites(draw: Draw, target: Target, state: ClusterMetadata): MetadataWrite[] {
  return [...brokerWrites(draw, target, state), ...topicWrites(draw, target), ...partitionWrites(draw, target, state)];
}
