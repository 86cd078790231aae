/** Code generated from the table of the HTTP API by npm run generate. DO NOT EDIT. */
import type { RequestFault } from '../../../index.ts';
import { checkArguments, fromLibrary } from './arguments.ts';
import { hideOwnFrames } from './caller-stack.ts';
import type { Client } from './client.ts';

export interface NodeStatus {
  id: number;
  role: string;
  voter: boolean;
  paused: boolean;
  stopReason?: string;
  term: number;
  leader: number | null;
  commitIndex: number;
  appliedIndex: number;
  firstLogIndex: number;
  lastLogIndex: number;
  snapshotIndex: number;
}

export interface LinkStatus {
  ends: Array<number>;
  state: string;
  delivered: number;
  dropped: number;
  reconnects: number;
  lastError?: string;
}

export interface ClusterStatus {
  leader: number | null;
  term: number;
  /** Of the Raft nodes and their links. */
  healthy: boolean;
  problems: Array<string>;
  brokerProblems?: Array<string>;
  nodes: Array<NodeStatus>;
  links: Array<LinkStatus>;
}

export interface Cleared {
  /** Who was still busy when the wait ran out. */
  busy: Array<string>;
}

export interface Finding {
  rule: string;
  clientId: string | null;
  message: string;
}

export interface ClientError {
  /** Milliseconds since 1970. */
  at: number;
  broker: number;
  kind: string;
  api: string | null;
  error: string | null;
  message: string | null;
  topic: string | null;
  partition: number | null;
  group: string | null;
  count: number;
}

export interface ClientInfo {
  clientId: string | null;
  host: string;
  listener: string;
  principal: string | null;
  software: Record<string, string> | null;
  connections: Array<Record<string, number>>;
  /** Milliseconds since 1970. */
  connectedAt: number;
  /** Milliseconds since 1970. */
  leftAt: number | null;
  lastRequest: Record<string, unknown> | null;
  writes: Array<string>;
  reads: Array<string>;
  groups: Array<string>;
  errors: Array<ClientError>;
  roles: Array<string>;
}

export interface AccessControl {
  isEnabled: boolean;
  superUsers: Array<string>;
  allowsEveryoneIfNoAclFound: boolean;
  acls: Array<Record<string, string>>;
}

export interface RegisteredSchema {
  subject: string;
  version: number;
  id: number;
  schemaType: string;
  /** False: the subject had this version already. */
  isNew: boolean;
}

export interface CheckedSchema {
  subject: string;
  isCompatible: boolean;
  reasons: Array<string>;
  hasVersions: boolean;
}

export interface TopicInfo {
  name: string;
  id?: string;
  numPartitions: number;
  replicationFactor: number;
  config: Record<string, unknown>;
  /** Milliseconds since 1970. */
  createdAt: number;
  /** Milliseconds since 1970. */
  modifiedAt: number;
}

export interface PartitionInfo {
  topic: string;
  partition: number;
  /** 0: it has none. */
  leader: number;
  replicas: Array<number>;
  isr: Array<number>;
  offlineReplicas: Array<number>;
  leaderEpoch: number;
  partitionEpoch: number;
  addingReplicas?: Array<number>;
  removingReplicas?: Array<number>;
  /** Milliseconds since 1970. */
  createdAt: number;
  /** Milliseconds since 1970. */
  modifiedAt: number;
}

export interface ConsumerGroup {
  groupId: string;
  state: string;
  protocolType: string;
  type?: string;
  assignmentEpoch?: number;
  members: number;
  lag: number | null;
  /** The messages in its partitions without a committed offset. */
  waiting: number | null;
}

export interface GroupPartition {
  topic: string;
  partition: number;
  /** Null: the group has not committed one. */
  offset: number | null;
  endOffset: number | null;
  /** The messages after the committed offset, or all without one. */
  unread: number | null;
  /** The id of the member that reads it. */
  member?: string;
}

export interface DescribedGroup {
  /** With its state and members. */
  group: Record<string, unknown>;
  partitions: Array<GroupPartition>;
  lag: number | null;
  waiting: number | null;
}

export interface RebalanceCause {
  kind: string;
  message: string;
  /** Milliseconds since 1970. */
  at: number;
  memberId: string | null;
  instanceId: string | null;
  clientId: string | null;
  clientReason: string | null;
}

export interface Rebalance {
  /** Milliseconds since 1970. */
  at: number;
  durationMs: number | null;
  protocol: string;
  generation: number;
  members: number;
  memberIds: Array<string>;
  causes: Array<RebalanceCause>;
}

export interface MovedOffset {
  topic: string;
  partition: number;
  previous: number | null;
  offset: number;
}

export interface DescribedBroker {
  id: number;
  addr: string;
  rack: string;
  status: string;
  state: string;
}

export interface Written {
  partition: number;
  offset: number;
}

export interface Follower {
  broker: number;
  inSync: boolean;
  afterMs: number | null;
}

export interface Copies {
  leader: number;
  committedAfterMs: number | null;
  followers: Array<Follower>;
}

export interface TracedMessage {
  partition: number;
  offset: number;
  copies: Copies | null;
}

export interface Message {
  partition: number;
  offset: number;
  /** Milliseconds since 1970. */
  timestamp: number;
  key: string | null;
  value: string | null;
  /** The last value of each. */
  headers: Record<string, string>;
  rawKey: string | null;
  rawValue: string | null;
  /** All values of each. */
  rawHeaders: Record<string, Array<string | null>>;
  /** With 'schema': the JSON of a key that names one. */
  decodedKey?: string;
  /** With 'schema': why the value was not decoded. */
  undecodable?: string;
  /** With 'schema': AVRO, PROTOBUF or JSON, for a decoded value. */
  schemaType?: string;
  /** The same for a decoded key. */
  keySchemaType?: string;
}

export interface PartitionOffsets {
  partition: number;
  start: number;
  end: number;
  /** From this offset on, an open transaction holds messages back. */
  lastStable?: number;
}

export interface BrokerSetting {
  key: string;
  value: string | null;
  source: string;
  isIgnored: boolean;
}

export interface BrokerListener {
  name: string;
  protocol: string;
  /** The host and port that the listener advertises to clients. */
  address: string;
  /** The host and port on which it listens. */
  boundAddress: string;
}

export interface BrokerLinkStatus {
  ends: Array<number>;
  isCut: boolean;
  delayMs: number;
}

export interface CaughtPartition {
  topic: string;
  partition: number;
  offset: number | null;
  count: number;
}

export interface CaughtRequest {
  /** Milliseconds since 1970. */
  at: number;
  broker: number;
  api: string;
  version: number;
  clientId: string | null;
  connection: string;
  listener: string;
  request: Record<string, unknown>;
  partitions: Array<CaughtPartition>;
}

export interface RegistryCall {
  /** Milliseconds since 1970. */
  at: number;
  method: string;
  path: string;
}

export interface ClientRequest {
  /** Milliseconds since 1970. */
  at: number;
  broker: number;
  api: string;
  version: number;
  clientId: string | null;
  connection: string;
  listener: string;
  request: Record<string, unknown>;
  answer: Record<string, unknown> | null;
  /** Milliseconds since 1970. */
  answeredAt: number;
  /** The id of the fault that hit it. */
  fault: number | null;
  closed: boolean;
  error: string | null;
  batches: Array<Record<string, unknown>>;
  delivered: Array<Record<string, unknown>>;
  shared?: Array<Record<string, unknown>>;
  commits: Array<Record<string, unknown>>;
}

export interface ClusterOptions {
  /** How many brokers. Default: 3. */
  brokers?: number;
  /** The brokers refuse what Apache Kafka refuses. Default: true. */
  strict?: boolean;
  /** Also runs a schema registry. */
  schemaRegistry?: boolean;
  /** A folder of schemas, which a registry then has in every test. */
  schemas?: string;
  /** The topics that every test has. Each is NAME[:PARTITIONS[:REPLICAS]]. */
  topics?: ReadonlyArray<string>;
  /** Settings of the brokers, under Kafka's names. */
  settings?: Record<string, unknown>;
  /** Further flags of conclave run. */
  arguments?: ReadonlyArray<string>;
  /** How the cluster is emptied. With clear, a service can stay connected. Default: reset. */
  betweenTests?: 'reset' | 'clear';
  /** A folder that gets the trace of each failed test. Default: CONCLAVE_TRACES, or none. */
  traces?: string;
  /** For how long nothing must be written until the cluster is idle. Default: 100, or 0 with a wait for commits. */
  quietMs?: number;
  /** Topics that a clear and the waits leave alone; * stands for any text. */
  keptTopics?: ReadonlyArray<string>;
  /** Clears and waits for idleness wait until these groups have committed; * stands for all connected ones. */
  waitForCommits?: ReadonlyArray<string>;
}

export interface WaitForHealthyOptions {
  /** Also until every broker serves and all replicas are in sync. */
  brokers?: boolean;
  /** How long the call may wait. */
  timeoutMs?: number;
  /** Ends the call with the error Aborted. */
  signal?: AbortSignal;
}

export interface WaitForIdleOptions {
  /** For how long nothing must be written. Default: the cluster's, or 100, or 0 with a wait for commits. */
  quietMs?: number;
  /** Topics that a clear and the waits leave alone; * stands for any text. Default: the cluster's, or none. */
  keptTopics?: ReadonlyArray<string>;
  /** Waits until these groups have committed; * stands for all connected ones. Default: the cluster's, or none. */
  waitForCommits?: ReadonlyArray<string>;
  /** How long the call may wait. */
  timeoutMs?: number;
  /** Ends the call with the error Aborted. */
  signal?: AbortSignal;
}

export interface ClearOptions {
  /** First waits at most this long for work in flight. Default: 0, or 20000 with a wait for commits. */
  idleTimeoutMs?: number;
  /** For how long nothing must be written. Default: the cluster's, or 100, or 0 with a wait for commits. */
  quietMs?: number;
  /** Topics that a clear and the waits leave alone; * stands for any text. Default: the cluster's, or none. */
  keptTopics?: ReadonlyArray<string>;
  /** Waits until these groups have committed; * stands for all connected ones. Default: the cluster's, or none. */
  waitForCommits?: ReadonlyArray<string>;
  /** How long the call may wait. */
  timeoutMs?: number;
  /** Ends the call with the error Aborted. */
  signal?: AbortSignal;
}

export interface WaitOptions {
  /** How long the call may wait. */
  timeoutMs?: number;
  /** Ends the call with the error Aborted. */
  signal?: AbortSignal;
}

export interface RegisterSchemaOptions {
  /** The format of the schema. Default: what the text shows. */
  schemaType?: 'AVRO' | 'PROTOBUF' | 'JSON';
  /** Each has a name, a subject and a version. Default: the subjects with the names that it needs. */
  references?: ReadonlyArray<Record<string, unknown>>;
  /** Also if it is incompatible. */
  force?: boolean;
}

export interface CheckSchemaOptions {
  /** The format of the schema. Default: what the text shows. */
  schemaType?: 'AVRO' | 'PROTOBUF' | 'JSON';
  /** Each has a name, a subject and a version. Default: the subjects with the names that it needs. */
  references?: ReadonlyArray<Record<string, unknown>>;
}

export interface CreateTopicOptions {
  /** How many partitions. Default: num.partitions if it was given, or 1. */
  partitions?: number;
  /** How many replicas. Default: default.replication.factor if it was given, or 1. */
  replicationFactor?: number;
  /** Such as retentionMs, with Kafka's other settings by their names in the member extra. */
  config?: Record<string, unknown>;
  /** 'auto', 'none', or the replicas of each partition. Default: 'auto'. */
  assignment?: unknown;
  /** How 'auto' places replicas: 'striped', 'roundRobin' or 'resource'. Default: 'striped'. */
  strategy?: string;
  /** The leader epoch with which the partitions begin: 0 or 1. Default: 1. */
  firstLeaderEpoch?: number;
  /** How long the call may wait. */
  timeoutMs?: number;
  /** Ends the call with the error Aborted. */
  signal?: AbortSignal;
}

export interface AlterTopicConfigsOptions {
  /** Returns the result without changing anything. */
  validateOnly?: boolean;
  /** How long the call may wait. */
  timeoutMs?: number;
  /** Ends the call with the error Aborted. */
  signal?: AbortSignal;
}

export interface ListPartitionsOptions {
  /** Only those of this topic. Default: all topics. */
  topic?: string;
  /** Only those that are offline or under-replicated. */
  onlyProblems?: boolean;
  /** How long the call may wait. */
  timeoutMs?: number;
  /** Ends the call with the error Aborted. */
  signal?: AbortSignal;
}

export interface ElectLeadersOptions {
  /** Only these, each with topic and partition. Default: all. */
  partitions?: ReadonlyArray<Record<string, unknown>>;
  /** How long the call may wait. */
  timeoutMs?: number;
  /** Ends the call with the error Aborted. */
  signal?: AbortSignal;
}

export interface WaitForGroupOptions {
  /** The topics in question. Default: those that the group reads. */
  topics?: ReadonlyArray<string>;
  /** How long the call may wait. */
  timeoutMs?: number;
  /** Ends the call with the error Aborted. */
  signal?: AbortSignal;
}

export interface WaitForConsumersOptions {
  /** The topics in question. Default: those that the group reads. */
  topics?: ReadonlyArray<string>;
  /** The group must have this many. Default: 1. */
  members?: number;
  /** How long the call may wait. */
  timeoutMs?: number;
  /** Ends the call with the error Aborted. */
  signal?: AbortSignal;
}

export interface ResetOffsetsOptions {
  /** To the start of each partition, its end, or this offset. */
  to?: 'earliest' | 'latest' | number;
  /** To the first message from this time on, in milliseconds since 1970. */
  time?: number | Date;
  /** By this distance, but not beyond the start or the end. */
  shiftBy?: number;
  /** The topics in question. Default: those that the group reads. */
  topics?: ReadonlyArray<string>;
  /** Only the offsets of this partition. Default: all partitions. */
  partition?: number;
  /** Returns the result without changing anything. */
  validateOnly?: boolean;
  /** How long the call may wait. */
  timeoutMs?: number;
  /** Ends the call with the error Aborted. */
  signal?: AbortSignal;
}

export interface EvictMemberOptions {
  /** A member id, an instance id or a client id. Default: the first member. */
  member?: string;
}

export interface MoveCoordinatorOptions {
  /** The group. Give this or transactionalId. */
  group?: string;
  /** The transactional id. */
  transactionalId?: string;
  /** The broker that takes over. Default: the next one that can. */
  broker?: number;
}

export interface MoveLeaderOptions {
  /** The broker that takes over. Default: the next one that can. */
  broker?: number;
}

export interface DisturbRequestsOptions {
  /** Kafka's name, such as 'Produce', or a list of them. Default: any. */
  api?: string | ReadonlyArray<string>;
  /** Only requests to this broker. Default: any. */
  broker?: number;
  /** Only requests of this client. Default: any. */
  clientId?: string;
  /** Only requests that name this group, which a Fetch never does. Default: any. */
  group?: string;
  /** Only requests with this transactional id. Default: any. */
  transactionalId?: string;
  /** Only requests for this topic. Default: any. */
  topic?: string;
  /** Only requests for this partition. Default: any. */
  partition?: number;
  /** Only requests that write, ask for or commit this offset, or a later one. */
  offset?: number;
  /** The request waits for this time. */
  delayMs?: number;
  /** Kafka's name of an error, such as 'NOT_ENOUGH_REPLICAS', or its number. */
  error?: string | number;
  /** Closes the connection instead of responding. */
  disconnect?: boolean;
  /** The request takes effect first, and only its response is disturbed. Default: only for errors after a write. */
  afterEffect?: boolean;
  /** Fetches deliver only the messages before this offset. */
  endFetchAt?: number;
  /** How many requests are hit. Default: 1, or all with a duration. */
  count?: number | 'all';
  /** The fault ends this long after its first hit. */
  durationMs?: number;
}

export interface DisturbRegistryOptions {
  /** Such as 'GET'. Default: any. */
  method?: string;
  /** Without the query, such as '/subjects/orders-*'. Default: any. */
  path?: string;
  /** From 400 to 599. */
  status?: number;
  /** The request waits for this time. */
  delayMs?: number;
  /** Closes the connection instead of responding. */
  disconnect?: boolean;
  /** How many requests are hit. Default: 1, or all with a duration. */
  count?: number | 'all';
  /** The fault ends this long after its first hit. */
  durationMs?: number;
}

export interface AddBrokerOptions {
  /** The id of the broker. Default: the next free one. */
  id?: number;
  /** Its port. Default: a free one, or the next after those in listeners. */
  port?: number;
  /** Its rack. */
  rack?: string;
}

export interface SendOptions {
  /** Whose default chooses the partition of a key. Default: 'java'. */
  partitioner?: 'java' | 'librdkafka';
  /** Encodes the values with a schema of this subject in the registry. */
  subject?: string;
  /** The version of that subject. Default: the latest. */
  version?: number;
  /** The message type in a Protobuf schema. Default: the first. */
  messageType?: string;
  /** Encodes the keys with the latest schema of this subject. */
  keySubject?: string;
  /** Refuses a missing topic instead of creating it. */
  mustExist?: boolean;
  /** How long the call may wait. */
  timeoutMs?: number;
  /** Ends the call with the error Aborted. */
  signal?: AbortSignal;
}

export interface TraceOptions {
  /** Whose default chooses the partition of a key. Default: 'java'. */
  partitioner?: 'java' | 'librdkafka';
  /** Encodes the values with a schema of this subject in the registry. */
  subject?: string;
  /** The version of that subject. Default: the latest. */
  version?: number;
  /** The message type in a Protobuf schema. Default: the first. */
  messageType?: string;
  /** Encodes the keys with the latest schema of this subject. */
  keySubject?: string;
  /** Refuses a missing topic instead of creating it. */
  mustExist?: boolean;
  /** How long the call may wait. */
  timeoutMs?: number;
  /** Ends the call with the error Aborted. */
  signal?: AbortSignal;
}

export interface MessagesOptions {
  /** Only messages of this partition. Default: all partitions. */
  partition?: number;
  /** Only messages from this offset on. */
  offset?: number;
  /** Only messages from this time on, in milliseconds since 1970. */
  time?: number | Date;
  /** Only messages with this key. */
  key?: string;
  /** Only messages with this text in their key, value or headers, in any case. */
  contains?: string;
  /** At most this many of the oldest. */
  limit?: number;
  /** At most this many of the newest. */
  last?: number;
  /** Waits until there are this many. Default: 0. */
  atLeast?: number;
  /** The form of the values. With 'schema', the registry decodes the values to JSON. Default: 'text'. */
  as?: 'text' | 'json' | 'bytes' | 'schema';
  /** How long the call may wait. */
  timeoutMs?: number;
  /** Ends the call with the error Aborted. */
  signal?: AbortSignal;
}

export interface OffsetsOptions {
  /** Leaves out the partitions without a leader, instead of waiting. */
  partial?: boolean;
  /** How long the call may wait. */
  timeoutMs?: number;
  /** Ends the call with the error Aborted. */
  signal?: AbortSignal;
}

export interface EmptyOptions {
  /** Only those of this partition. */
  partition?: number;
  /** With partition: only those before this offset. */
  before?: number;
  /** How long the call may wait. */
  timeoutMs?: number;
  /** Ends the call with the error Aborted. */
  signal?: AbortSignal;
}

export interface RestartOptions {
  /** It starts without its data. */
  wipe?: boolean;
}

export interface CutOptions {
  /** Only the messages from this node. Default: both directions. */
  from?: number;
}

export interface SetFaultsOptions {
  /** How long each message waits: a time, or the least and the most. */
  delayMs?: number | ReadonlyArray<number>;
  /** The share of messages that is lost, from 0 to 1. Default: 0. */
  dropRate?: number;
  /** The share of messages that is repeated. Default: 0. */
  duplicateRate?: number;
  /** The share of messages that is held back for up to 20 ms. Default: 0. */
  reorderRate?: number;
  /** This many connection attempts fail. Default: 0. */
  refuseHandshakes?: number;
  /** The connection breaks once, after this many messages. */
  closeAfterMessages?: number;
  /** Only the messages from this node. Default: both directions. */
  from?: number;
}

export interface RequestsOptions {
  /** Only those with Kafka's name, such as 'Produce'. */
  api?: string;
}

/** The test helpers of a running cluster. */
export class ClusterCalls {
  static {
    hideOwnFrames(this);
  }

  protected readonly client: Client;

  constructor(client: Client) {
    this.client = client;
  }

  /** A running broker. */
  broker(id: number): Broker {
    checkArguments('broker(id)', arguments);
    return new Broker(this.client, id);
  }

  /** The link through which two brokers replicate. */
  brokerLink(a: number, b: number): BrokerLink {
    checkArguments('brokerLink(a, b)', arguments);
    return new BrokerLink(this.client, a, b);
  }

  /** A Raft node, which holds the metadata. */
  node(id: number): Node {
    checkArguments('node(id)', arguments);
    return new Node(this.client, id);
  }

  /** The link between two Raft nodes. */
  link(a: number, b: number): Link {
    checkArguments('link(a, b)', arguments);
    return new Link(this.client, a, b);
  }

  /** Waits until the Raft nodes and their links are healthy. */
  async waitForHealthy(options?: WaitForHealthyOptions): Promise<void> {
    checkArguments('waitForHealthy(options)', arguments, 'waits');
    await this.client.call<unknown>('POST /v1/health/wait', [], { ...options });
  }

  /** Describes the Raft nodes, their links and their health. */
  async status(): Promise<ClusterStatus> {
    checkArguments('status()', arguments);
    return (await this.client.call<{ status: ClusterStatus }>('GET /v1/status', [], {})).status;
  }

  /** Waits until consumers have taken all messages, no transaction or rebalance is open, and nobody writes. */
  async waitForIdle(options?: WaitForIdleOptions): Promise<void> {
    checkArguments('waitForIdle(options)', arguments, 'waits');
    await this.client.call<unknown>('POST /v1/idle/wait', [], { ...options });
  }

  /** Ends all faults, and empties the cluster down to its baseline, while connected clients go on. */
  async clear(options?: ClearOptions): Promise<Cleared> {
    checkArguments('clear(options)', arguments, 'waits');
    return await this.client.call<Cleared>('POST /v1/clear', [], { ...options });
  }

  /** Ends all faults, and empties the cluster down to its baseline. */
  async reset(options?: { rejoinTimeoutMs?: number }): Promise<void> {
    checkArguments('reset(options)', arguments);
    await this.client.call<unknown>('POST /v1/reset', [], { ...options });
  }

  /** Makes the present topics, schemas, users and ACLs the state to which clear and reset return. */
  async setBaseline(): Promise<void> {
    checkArguments('setBaseline()', arguments);
    await this.client.call<unknown>('POST /v1/baseline', [], {});
  }

  /** Makes messages, offsets, transactions and logins older, and cleans up. */
  async age(ms: number, options?: WaitOptions): Promise<void> {
    checkArguments('age(ms, options)', arguments, 'waits');
    await this.client.call<unknown>('POST /v1/age', [], { ...options, ms });
  }

  /** Lists what clients did that Apache Kafka refuses. */
  async findings(): Promise<Array<Finding>> {
    checkArguments('findings()', arguments);
    return await this.client.call<Array<Finding>>('GET /v1/findings', [], {});
  }

  /** Lists the Kafka clients with their errors. */
  async clients(): Promise<Array<ClientInfo>> {
    checkArguments('clients()', arguments);
    return await this.client.call<Array<ClientInfo>>('GET /v1/clients', [], {});
  }

  /** Returns the access control lists. */
  async acls(): Promise<AccessControl> {
    checkArguments('acls()', arguments);
    return await this.client.call<AccessControl>('GET /v1/acls', [], {});
  }

  /** Registers a schema. */
  async registerSchema(subject: string, schema: string, options?: RegisterSchemaOptions): Promise<RegisteredSchema> {
    checkArguments('registerSchema(subject, schema, options)', arguments);
    return await this.client.call<RegisteredSchema>('POST /v1/schemas/{}', [subject], { ...options, schema });
  }

  /** Says whether a subject would take a schema, or why not. */
  async checkSchema(subject: string, schema: string, options?: CheckSchemaOptions): Promise<CheckedSchema> {
    checkArguments('checkSchema(subject, schema, options)', arguments);
    return await this.client.call<CheckedSchema>('POST /v1/schemas/{}/check', [subject], { ...options, schema });
  }

  /** Deletes a subject of the registry. */
  async deleteSubject(subject: string): Promise<void> {
    checkArguments('deleteSubject(subject)', arguments);
    await this.client.call<unknown>('DELETE /v1/schemas/{}', [subject], {});
  }

  /** Lists the topics. */
  async listTopics(options?: WaitOptions): Promise<Array<TopicInfo>> {
    checkArguments('listTopics(options)', arguments, 'waits');
    return await this.client.call<Array<TopicInfo>>('GET /v1/topics', [], { ...options });
  }

  /** Creates a topic with one partition and one replica, unless options or given settings say otherwise. */
  createTopic(name: string, spec: CreateTopicOptions, options?: WaitOptions): Promise<TopicInfo>;
  /** Creates a topic with one partition and one replica, unless options or given settings say otherwise. */
  createTopic(name: string, options?: CreateTopicOptions): Promise<TopicInfo>;
  async createTopic(...given: unknown[]): Promise<TopicInfo> {
    const taken = fromLibrary.createTopic(given);
    checkArguments('createTopic(name, options)', taken, 'waits');
    const [name, options] = taken as [name: string, options?: CreateTopicOptions];
    return await this.client.call<TopicInfo>('POST /v1/topics', [], { ...options, name });
  }

  /** Describes a topic, or fails with TopicNotFound. */
  async getTopic(name: string, options?: WaitOptions): Promise<TopicInfo> {
    checkArguments('getTopic(name, options)', arguments, 'waits');
    return (await this.client.call<{ topic: TopicInfo }>('GET /v1/topics/{}', [name], { ...options })).topic;
  }

  /** Deletes a topic. */
  async deleteTopic(name: string, options?: WaitOptions): Promise<void> {
    checkArguments('deleteTopic(name, options)', arguments, 'waits');
    await this.client.call<unknown>('DELETE /v1/topics/{}', [name], { ...options });
  }

  /** Changes settings under Kafka's names; each change has key, op and value. */
  async alterTopicConfigs(
    name: string,
    changes: ReadonlyArray<Record<string, unknown>>,
    options?: AlterTopicConfigsOptions,
  ): Promise<TopicInfo> {
    checkArguments('alterTopicConfigs(name, changes, options)', arguments, 'waits');
    return await this.client.call<TopicInfo>('PATCH /v1/topics/{}/configs', [name], { ...options, changes });
  }

  /** Adds partitions until the topic has this total. */
  async addPartitions(name: string, total: number, options?: WaitOptions): Promise<Array<PartitionInfo>> {
    checkArguments('addPartitions(name, total, options)', arguments, 'waits');
    return await this.client.call<Array<PartitionInfo>>('POST /v1/topics/{}/partitions', [name], { ...options, total });
  }

  /** Lists the partitions with their leaders and replicas. */
  listPartitions(topic: string, options?: WaitOptions): Promise<Array<PartitionInfo>>;
  /** Lists the partitions with their leaders and replicas. */
  listPartitions(options?: ListPartitionsOptions): Promise<Array<PartitionInfo>>;
  async listPartitions(...given: unknown[]): Promise<Array<PartitionInfo>> {
    const taken = fromLibrary.listPartitions(given);
    checkArguments('listPartitions(options)', taken, 'waits');
    const [options] = taken as [options?: ListPartitionsOptions];
    return await this.client.call<Array<PartitionInfo>>('GET /v1/partitions', [], { ...options });
  }

  /** Elects leaders of partitions. */
  electLeaders(
    kind: 'preferred' | 'unclean',
    partitions?: ElectLeadersOptions['partitions'],
    options?: WaitOptions,
  ): Promise<void>;
  /** Elects leaders of partitions. */
  electLeaders(kind: 'preferred' | 'unclean', options?: ElectLeadersOptions): Promise<void>;
  async electLeaders(...given: unknown[]): Promise<void> {
    const taken = fromLibrary.electLeaders(given);
    checkArguments('electLeaders(kind, options)', taken, 'waits');
    const [kind, options] = taken as [kind: 'preferred' | 'unclean', options?: ElectLeadersOptions];
    await this.client.call<unknown>('POST /v1/elections', [], { ...options, kind });
  }

  /** Counts the offsets in each topic, which gives null if it does not exist or lacks a leader. */
  async countMessages(topics: ReadonlyArray<string>): Promise<Array<number | null>> {
    checkArguments('countMessages(topics)', arguments);
    return (await this.client.call<{ counts: Array<number | null> }>('POST /v1/message-counts', [], { topics })).counts;
  }

  /** Lists the consumer groups with their lag. */
  async consumerGroups(
    options?: WaitOptions & { consistency?: 'linearizable' | 'local' },
  ): Promise<Array<ConsumerGroup>> {
    checkArguments('consumerGroups(options)', arguments, 'waits');
    return await this.client.call<Array<ConsumerGroup>>('GET /v1/groups', [], { ...options });
  }

  /** Describes a group with its members, and its offset and lag in each partition. */
  async describeGroup(groupId: string, options?: WaitOptions): Promise<DescribedGroup> {
    checkArguments('describeGroup(groupId, options)', arguments, 'waits');
    return await this.client.call<DescribedGroup>('GET /v1/groups/{}', [groupId], { ...options });
  }

  /** Deletes a group. */
  async deleteGroup(groupId: string, options?: WaitOptions): Promise<void> {
    checkArguments('deleteGroup(groupId, options)', arguments, 'waits');
    await this.client.call<unknown>('DELETE /v1/groups/{}', [groupId], { ...options });
  }

  /** Lists the last rebalances of a group with their causes, the newest first. */
  async rebalances(
    groupId: string,
    options?: WaitOptions & { consistency?: 'linearizable' | 'local' },
  ): Promise<Array<Rebalance>> {
    checkArguments('rebalances(groupId, options)', arguments, 'waits');
    return await this.client.call<Array<Rebalance>>('GET /v1/groups/{}/rebalances', [groupId], { ...options });
  }

  /** Waits until the group has committed every message of its topics. */
  async waitForGroup(groupId: string, options?: WaitForGroupOptions): Promise<void> {
    checkArguments('waitForGroup(groupId, options)', arguments, 'waits');
    await this.client.call<unknown>('POST /v1/groups/{}/wait', [groupId], { ...options });
  }

  /** Waits until the consumers of the group get every message that is sent. */
  async waitForConsumers(groupId: string, options?: WaitForConsumersOptions): Promise<void> {
    checkArguments('waitForConsumers(groupId, options)', arguments, 'waits');
    await this.client.call<unknown>('POST /v1/groups/{}/wait-for-consumers', [groupId], { ...options });
  }

  /** Moves the offsets of a group without members. */
  async resetOffsets(groupId: string, options?: ResetOffsetsOptions): Promise<Array<MovedOffset>> {
    checkArguments('resetOffsets(groupId, options)', arguments, 'waits');
    return await this.client.call<Array<MovedOffset>>('POST /v1/groups/{}/reset-offsets', [groupId], { ...options });
  }

  /** Removes a member from its group, as the end of its session would, and returns its id. */
  evictMember(groupId: string, member?: string): Promise<string>;
  /** Removes a member from its group, as the end of its session would, and returns its id. */
  evictMember(groupId: string, options?: EvictMemberOptions): Promise<string>;
  async evictMember(...given: unknown[]): Promise<string> {
    const taken = fromLibrary.evictMember(given);
    checkArguments('evictMember(groupId, options)', taken);
    const [groupId, options] = taken as [groupId: string, options?: EvictMemberOptions];
    return (await this.client.call<{ memberId: string }>('POST /v1/groups/{}/evict', [groupId], { ...options }))
      .memberId;
  }

  /** Makes the group rebalance, and waits until it is stable. */
  async rebalanceGroup(groupId: string, options?: WaitOptions): Promise<void> {
    checkArguments('rebalanceGroup(groupId, options)', arguments, 'waits');
    await this.client.call<unknown>('POST /v1/groups/{}/rebalance', [groupId], { ...options });
  }

  /** Aborts the open transaction and fences its producer, as its timeout would. */
  async expireTransaction(transactionalId: string): Promise<void> {
    checkArguments('expireTransaction(transactionalId)', arguments);
    await this.client.call<unknown>('POST /v1/transactions/{}/expire', [transactionalId], {});
  }

  /** Gives a group or a transactional id another coordinator, and returns its id. */
  moveCoordinator(target: { group: string } | { transactionalId: string }, brokerId?: number): Promise<number>;
  /** Gives a group or a transactional id another coordinator, and returns its id. */
  moveCoordinator(options?: MoveCoordinatorOptions): Promise<number>;
  async moveCoordinator(...given: unknown[]): Promise<number> {
    const taken = fromLibrary.moveCoordinator(given);
    checkArguments('moveCoordinator(options)', taken);
    const [options] = taken as [options?: MoveCoordinatorOptions];
    return (await this.client.call<{ broker: number }>('POST /v1/coordinators', [], { ...options })).broker;
  }

  /** Makes another in-sync replica the leader of a partition, and returns its id. */
  moveLeader(topicPartition: { topic: string; partition: number }, brokerId?: number): Promise<number>;
  /** Makes another in-sync replica the leader of a partition, and returns its id. */
  moveLeader(topic: string, partition: number, options?: MoveLeaderOptions): Promise<number>;
  async moveLeader(...given: unknown[]): Promise<number> {
    const taken = fromLibrary.moveLeader(given);
    checkArguments('moveLeader(topic, partition, options)', taken);
    const [topic, partition, options] = taken as [topic: string, partition: number, options?: MoveLeaderOptions];
    return (await this.client.call<{ broker: number }>('POST /v1/leaders', [], { ...options, topic, partition }))
      .broker;
  }

  /** Refuses or delays the next requests of Kafka clients, or closes their connections. */
  async disturbRequests(
    options?: DisturbRequestsOptions & Pick<RequestFault, 'when' | 'hold'>,
  ): Promise<DisturbedRequests> {
    checkArguments('disturbRequests(options)', arguments);
    const { id } = await this.client.call<{ id: number }>('POST /v1/disturbances', [], { ...options });
    return new DisturbedRequests(this.client, id);
  }

  /** Lists the faults of requests that have not ended. */
  async disturbances(): Promise<DisturbedRequests[]> {
    checkArguments('disturbances()', arguments);
    return (await this.client.call<{ id: number }[]>('GET /v1/disturbances', [], {})).map(
      ({ id }) => new DisturbedRequests(this.client, id),
    );
  }

  /** Refuses or delays the next requests to the schema registry, or closes their connections. */
  async disturbRegistry(options?: DisturbRegistryOptions): Promise<DisturbedRegistry> {
    checkArguments('disturbRegistry(options)', arguments);
    const { id } = await this.client.call<{ id: number }>('POST /v1/registry-disturbances', [], { ...options });
    return new DisturbedRegistry(this.client, id);
  }

  /** Lists the faults of the registry that have not ended. */
  async registryDisturbances(): Promise<DisturbedRegistry[]> {
    checkArguments('registryDisturbances()', arguments);
    return (await this.client.call<{ id: number }[]>('GET /v1/registry-disturbances', [], {})).map(
      ({ id }) => new DisturbedRegistry(this.client, id),
    );
  }

  /** Begins a record of the requests of Kafka clients, in place of an earlier one. */
  async recordRequests(): Promise<RequestRecord> {
    checkArguments('recordRequests()', arguments);
    await this.client.call<unknown>('POST /v1/requests', [], {});
    return new RequestRecord(this.client);
  }

  /** Lists the brokers. */
  async listBrokers(options?: WaitOptions): Promise<Array<DescribedBroker>> {
    checkArguments('listBrokers(options)', arguments, 'waits');
    return await this.client.call<Array<DescribedBroker>>('GET /v1/brokers', [], { ...options });
  }

  /** Starts another broker. */
  async addBroker(options?: AddBrokerOptions): Promise<Broker> {
    checkArguments('addBroker(options)', arguments);
    const { id } = await this.client.call<{ id: number }>('POST /v1/brokers/add', [], { ...options });
    return new Broker(this.client, id);
  }

  /** Adds a Raft node. */
  async addNode(options?: WaitOptions & { regionOf?: number }): Promise<Node> {
    checkArguments('addNode(options)', arguments, 'waits');
    const { id } = await this.client.call<{ id: number }>('POST /v1/nodes', [], { ...options });
    return new Node(this.client, id);
  }

  /** Adds a Raft node to the region of another. */
  async addNodeInRegionOf(regionOf: number): Promise<Node> {
    checkArguments('addNodeInRegionOf(regionOf)', arguments);
    const { id } = await this.client.call<{ id: number }>('POST /v1/nodes', [], { regionOf });
    return new Node(this.client, id);
  }

  /** Removes a Raft node. */
  async removeNode(id: number, options?: WaitOptions): Promise<void> {
    checkArguments('removeNode(id, options)', arguments, 'waits');
    await this.client.call<unknown>('DELETE /v1/nodes/{}', [id], { ...options });
  }

  /** Makes the node the leader. */
  async transferLeadership(id: number, options?: WaitOptions): Promise<void> {
    checkArguments('transferLeadership(id, options)', arguments, 'waits');
    await this.client.call<unknown>('POST /v1/nodes/{}/transfer', [id], { ...options });
  }

  /** Cuts every link between Raft nodes of different groups. */
  async partition(groups: ReadonlyArray<ReadonlyArray<number>>): Promise<void> {
    checkArguments('partition(groups)', arguments);
    await this.client.call<unknown>('POST /v1/partition', [], { groups });
  }

  /** Restores every link of nodes and of brokers. */
  async heal(): Promise<void> {
    checkArguments('heal()', arguments);
    await this.client.call<unknown>('POST /v1/heal', [], {});
  }
}

/** The messages of a topic. */
export class TopicCalls {
  static {
    hideOwnFrames(this);
  }

  protected readonly client: Client;
  readonly name: string;

  constructor(client: Client, name: string) {
    this.client = client;
    this.name = name;
  }

  /** Writes messages, and returns their partitions and offsets once all in-sync replicas have them. */
  protected async sendEncoded(
    messages: ReadonlyArray<object | string>,
    options?: SendOptions,
  ): Promise<Array<Written>> {
    return await this.client.call<Array<Written>>('POST /v1/topics/{}/messages', [this.name], { ...options, messages });
  }

  /** Writes one message, and tells when each replica had it. */
  protected async traceEncoded(message: Record<string, unknown>, options?: TraceOptions): Promise<TracedMessage> {
    return await this.client.call<TracedMessage>('POST /v1/topics/{}/trace', [this.name], { ...options, ...message });
  }

  /** Returns the messages that consumers can read, uncut and sorted by partition and offset. */
  protected async messagesEncoded(options?: MessagesOptions): Promise<Array<Message>> {
    return await this.client.call<Array<Message>>('POST /v1/topics/{}/read', [this.name], { ...options });
  }

  /** Says where the messages of each partition begin and end. */
  async offsets(options?: OffsetsOptions): Promise<Array<PartitionOffsets>> {
    checkArguments('offsets(options)', arguments, 'waits');
    return await this.client.call<Array<PartitionOffsets>>('GET /v1/topics/{}/offsets', [this.name], { ...options });
  }

  /** Deletes all messages of the topic. */
  async empty(options?: EmptyOptions): Promise<void> {
    checkArguments('empty(options)', arguments, 'waits');
    await this.client.call<unknown>('POST /v1/topics/{}/empty', [this.name], { ...options });
  }

  /** Compacts the topic at once. */
  async compact(options?: WaitOptions): Promise<void> {
    checkArguments('compact(options)', arguments, 'waits');
    await this.client.call<unknown>('POST /v1/topics/{}/compact', [this.name], { ...options });
  }
}

/** A running broker. */
export class Broker {
  static {
    hideOwnFrames(this);
  }

  protected readonly client: Client;
  readonly id: number;

  constructor(client: Client, id: number) {
    this.client = client;
    this.id = id;
  }

  /** Returns its host and port, which a restart keeps. */
  async address(): Promise<string> {
    checkArguments('address()', arguments);
    return (await this.client.call<{ addr: string }>('GET /v1/brokers/{}', [this.id], {})).addr;
  }

  /** Lists the settings of the broker. */
  async settings(): Promise<Array<BrokerSetting>> {
    checkArguments('settings()', arguments);
    return await this.client.call<Array<BrokerSetting>>('GET /v1/brokers/{}/configs', [this.id], {});
  }

  /** Lists the client listeners of the broker, with their addresses. */
  async listeners(): Promise<Array<BrokerListener>> {
    checkArguments('listeners()', arguments);
    return await this.client.call<Array<BrokerListener>>('GET /v1/brokers/{}/listeners', [this.id], {});
  }

  /** Ends the broker at once, like kill -9. */
  async kill(): Promise<void> {
    checkArguments('kill()', arguments);
    await this.client.call<unknown>('POST /v1/brokers/{}/kill', [this.id], {});
  }

  /** Ends the broker after it has handed over what it leads. */
  async stop(): Promise<void> {
    checkArguments('stop()', arguments);
    await this.client.call<unknown>('POST /v1/brokers/{}/stop', [this.id], {});
  }

  /** Makes the broker stand still, with its connections open. */
  async pause(): Promise<void> {
    checkArguments('pause()', arguments);
    await this.client.call<unknown>('POST /v1/brokers/{}/pause', [this.id], {});
  }

  /** Lets a paused broker go on. */
  async resume(): Promise<void> {
    checkArguments('resume()', arguments);
    await this.client.call<unknown>('POST /v1/brokers/{}/resume', [this.id], {});
  }

  /** Starts the broker again. */
  async restart(options?: RestartOptions & WaitOptions): Promise<void> {
    checkArguments('restart(options)', arguments, 'waits');
    await this.client.call<unknown>('POST /v1/brokers/{}/restart', [this.id], { ...options });
  }
}

/** The link through which two brokers replicate. */
export class BrokerLink {
  static {
    hideOwnFrames(this);
  }

  protected readonly client: Client;
  readonly a: number;
  readonly b: number;

  constructor(client: Client, a: number, b: number) {
    this.client = client;
    this.a = a;
    this.b = b;
  }

  /** Keeps the two brokers from replicating. */
  async cut(): Promise<BrokerLinkStatus> {
    checkArguments('cut()', arguments);
    return await this.client.call<BrokerLinkStatus>('POST /v1/broker-links/{}/{}/cut', [this.a, this.b], {});
  }

  /** Delays the replication between the two brokers. */
  async delay(ms: number): Promise<BrokerLinkStatus> {
    checkArguments('delay(ms)', arguments);
    return await this.client.call<BrokerLinkStatus>('POST /v1/broker-links/{}/{}/delay', [this.a, this.b], { ms });
  }

  /** Removes the cut and the delay. */
  async heal(): Promise<BrokerLinkStatus> {
    checkArguments('heal()', arguments);
    return await this.client.call<BrokerLinkStatus>('POST /v1/broker-links/{}/{}/heal', [this.a, this.b], {});
  }
}

/** A Raft node, which holds the metadata. */
export class Node {
  static {
    hideOwnFrames(this);
  }

  protected readonly client: Client;
  readonly id: number;

  constructor(client: Client, id: number) {
    this.client = client;
    this.id = id;
  }

  /** Makes the node take a snapshot. */
  async takeSnapshot(options?: WaitOptions): Promise<void> {
    checkArguments('takeSnapshot(options)', arguments, 'waits');
    await this.client.call<unknown>('POST /v1/nodes/{}/snapshot', [this.id], { ...options });
  }

  /** Ends the node at once, like kill -9. */
  async kill(): Promise<void> {
    checkArguments('kill()', arguments);
    await this.client.call<unknown>('POST /v1/nodes/{}/kill', [this.id], {});
  }

  /** Ends the node after it has handed over what it leads. */
  async stop(): Promise<void> {
    checkArguments('stop()', arguments);
    await this.client.call<unknown>('POST /v1/nodes/{}/stop', [this.id], {});
  }

  /** Makes the node stand still, with its connections open. */
  async pause(): Promise<void> {
    checkArguments('pause()', arguments);
    await this.client.call<unknown>('POST /v1/nodes/{}/pause', [this.id], {});
  }

  /** Lets a paused node go on. */
  async resume(): Promise<void> {
    checkArguments('resume()', arguments);
    await this.client.call<unknown>('POST /v1/nodes/{}/resume', [this.id], {});
  }

  /** Starts the node again. */
  async restart(options?: RestartOptions & WaitOptions): Promise<void> {
    checkArguments('restart(options)', arguments, 'waits');
    await this.client.call<unknown>('POST /v1/nodes/{}/restart', [this.id], { ...options });
  }
}

/** The link between two Raft nodes. */
export class Link {
  static {
    hideOwnFrames(this);
  }

  protected readonly client: Client;
  readonly a: number;
  readonly b: number;

  constructor(client: Client, a: number, b: number) {
    this.client = client;
    this.a = a;
    this.b = b;
  }

  /** Cuts the link. */
  async cut(options?: CutOptions): Promise<void> {
    checkArguments('cut(options)', arguments);
    await this.client.call<unknown>('POST /v1/links/{}/{}/cut', [this.a, this.b], { ...options });
  }

  /** Replaces the faults of the link. */
  setFaults(faults: SetFaultsOptions, options?: CutOptions): Promise<void>;
  /** Replaces the faults of the link. */
  setFaults(options?: SetFaultsOptions): Promise<void>;
  async setFaults(...given: unknown[]): Promise<void> {
    const taken = fromLibrary.setFaults(given);
    checkArguments('setFaults(options)', taken);
    const [options] = taken as [options?: SetFaultsOptions];
    await this.client.call<unknown>('POST /v1/links/{}/{}/faults', [this.a, this.b], { ...options });
  }

  /** Removes the cuts and faults. */
  async heal(): Promise<void> {
    checkArguments('heal()', arguments);
    await this.client.call<unknown>('POST /v1/links/{}/{}/heal', [this.a, this.b], {});
  }
}

/** A fault of requests. */
export class DisturbedRequests {
  static {
    hideOwnFrames(this);
  }

  protected readonly client: Client;
  readonly id: number;

  constructor(client: Client, id: number) {
    this.client = client;
    this.id = id;
  }

  /** Counts the requests that the fault has hit. */
  async hits(): Promise<number> {
    checkArguments('hits()', arguments);
    return (await this.client.call<{ hits: number }>('GET /v1/disturbances/{}', [this.id], {})).hits;
  }

  /** Counts the requests that it may still hit, or is 'all'. */
  async left(): Promise<number | 'all'> {
    checkArguments('left()', arguments);
    return (await this.client.call<{ left: number | 'all' }>('GET /v1/disturbances/{}', [this.id], {})).left;
  }

  /** Waits for the first request that the fault hits, and returns it. */
  async fired(options?: WaitOptions): Promise<CaughtRequest> {
    checkArguments('fired(options)', arguments, 'waits');
    return await this.client.call<CaughtRequest>('POST /v1/disturbances/{}/wait', [this.id], {
      ...options,
      answered: false,
    });
  }

  /** Also waits for the response. */
  async answered(options?: WaitOptions): Promise<CaughtRequest> {
    checkArguments('answered(options)', arguments, 'waits');
    return await this.client.call<CaughtRequest>('POST /v1/disturbances/{}/wait', [this.id], {
      ...options,
      answered: true,
    });
  }

  /** Ends the fault. */
  async end(): Promise<void> {
    checkArguments('end()', arguments);
    await this.client.call<unknown>('DELETE /v1/disturbances/{}', [this.id], {});
  }
}

/** A fault of the schema registry. */
export class DisturbedRegistry {
  static {
    hideOwnFrames(this);
  }

  protected readonly client: Client;
  readonly id: number;

  constructor(client: Client, id: number) {
    this.client = client;
    this.id = id;
  }

  /** Counts the requests that the fault has hit. */
  async hits(): Promise<number> {
    checkArguments('hits()', arguments);
    return (await this.client.call<{ hits: number }>('GET /v1/registry-disturbances/{}', [this.id], {})).hits;
  }

  /** Counts the requests that it may still hit, or is 'all'. */
  async left(): Promise<number | 'all'> {
    checkArguments('left()', arguments);
    return (await this.client.call<{ left: number | 'all' }>('GET /v1/registry-disturbances/{}', [this.id], {})).left;
  }

  /** Waits for the first request that the fault hits, and returns it. */
  async fired(options?: WaitOptions): Promise<RegistryCall> {
    checkArguments('fired(options)', arguments, 'waits');
    return await this.client.call<RegistryCall>('POST /v1/registry-disturbances/{}/wait', [this.id], { ...options });
  }

  /** Ends the fault. */
  async end(): Promise<void> {
    checkArguments('end()', arguments);
    await this.client.call<unknown>('DELETE /v1/registry-disturbances/{}', [this.id], {});
  }
}

/** A record of the requests of Kafka clients. */
export class RequestRecord {
  static {
    hideOwnFrames(this);
  }

  protected readonly client: Client;

  constructor(client: Client) {
    this.client = client;
  }

  /** Lists the recorded requests, in the order of their arrival. */
  requests(api?: string): Promise<Array<ClientRequest>>;
  /** Lists the recorded requests, in the order of their arrival. */
  requests(options?: RequestsOptions): Promise<Array<ClientRequest>>;
  async requests(...given: unknown[]): Promise<Array<ClientRequest>> {
    const taken = fromLibrary.requests(given);
    checkArguments('requests(options)', taken);
    const [options] = taken as [options?: RequestsOptions];
    return await this.client.call<Array<ClientRequest>>('GET /v1/requests', [], { ...options });
  }

  /** Ends the record. */
  async stop(): Promise<void> {
    checkArguments('stop()', arguments);
    await this.client.call<unknown>('DELETE /v1/requests', [], {});
  }
}
