/**
 * The records of the replicated metadata as users see them: brokers, topics and partitions. Types, defaults and small
 * predicates. `image.ts` stores the records, and `apply.ts` changes them. Times are in Unix ms, sizes in bytes, and
 * broker id 0 means "none".
 */

/**
 * 'unreachable' means fenced, and 'draining' controlled shutdown. Only an operator sets 'dead', which counts as fenced.
 */
export type BrokerStatus = 'alive' | 'dead' | 'draining' | 'unreachable';

export interface BrokerResources {
  diskTotalBytes: number;
  diskUsedBytes: number;
  diskAvailableBytes: number;
  networkBandwidthBytesPerSecond: number;
  cpuCores: number;
  memoryTotalBytes: number;
  memoryUsedBytes: number;
}

export const NO_RESOURCES: Readonly<BrokerResources> = {
  diskTotalBytes: 0,
  diskUsedBytes: 0,
  diskAvailableBytes: 0,
  networkBandwidthBytesPerSecond: 0,
  cpuCores: 0,
  memoryTotalBytes: 0,
  memoryUsedBytes: 0,
};

export interface BrokerInfo {
  id: number;
  /** host:port */
  addr: string;
  status: BrokerStatus;
  resources: BrokerResources;
  /** The broker's rack, or '' if it has none. */
  rack: string;
  /** Comes from the operation, never from a clock while it is applied. */
  registeredAt: number;
  /**
   * The time of the last heartbeat that the leader has received. Watchers and local reads see the value from the
   * broker's last recorded change.
   */
  lastHeartbeat: number;
  /** Identifies one run of the broker's process, as in KIP-631. Absent if it sent none. */
  incarnationId?: string;
  /** The log index of this registration, so that later ones are higher (KIP-631). */
  brokerEpoch: number;
  /**
   * Set once the broker has sent a heartbeat. From then on it is fenced when heartbeats stop, even in later
   * incarnations. An unsupervised broker keeps the status that it was given.
   */
  supervised?: true;
  /** For brokers that store messages: the id of their logs, and the epoch of the registration that first named them. */
  logs?: { readonly id: string; readonly since: number };
}

export interface NewBroker {
  id: number;
  addr: string;
  rack?: string;
  /** Missing values are 0. */
  resources?: Partial<BrokerResources>;
  /** 1 to 255 characters. */
  incarnationId?: string;
  /**
   * Identifies the logs on the broker's disk, 1 to 255 characters. If it differs from before, the broker has lost its
   * messages and leaves every ISR. Partitions that no other broker has in sync go offline until an unclean election.
   */
  logsId?: string;
  /**
   * Asserts that the previous incarnation has stopped, so this one takes over even if that one still counts as alive.
   * The broker stays in its ISRs, since no broker has fallen behind after a stop of the whole cluster.
   */
  takesOver?: boolean;
}

export interface BrokerChange {
  addr?: string;
  rack?: string;
  status?: BrokerStatus;
  /** Merged into the known values. */
  resources?: Partial<BrokerResources>;
  lastHeartbeat?: number;
}

/** What a broker sends to the leader's controller, several times within `brokerSessionTimeoutMs`. */
export interface BrokerHeartbeat {
  brokerId: number;
  /** The epoch that the broker's registration returned. */
  brokerEpoch: number;
  /** The log index up to which the broker knows the metadata. Absent: it is up to date. */
  appliedIndex?: number;
  /** The broker wants to shut down, and asks when it may (`mayShutDown`). */
  shuttingDown?: boolean;
  /** Merged into the known values. */
  resources?: Partial<BrokerResources>;
}

export interface HeartbeatAnswer {
  fenced: boolean;
  /** The broker leads no partitions, is fenced, and may end. True only after a request with `shuttingDown`. */
  mayShutDown: boolean;
}

export type CompressionType = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd' | 'producer' | 'uncompressed';

/**
 * Six settings have typed fields. All other topic settings of Kafka 3.9 to 4.4 go into `extra` under their Kafka names,
 * which must not be those of the six. Each is stored in canonical form: '+007' as '7', 'TRUE' as 'true', 'a, b' as
 * 'a,b'.
 */
export interface TopicConfig {
  retentionMs: number;
  retentionBytes: number;
  segmentMs: number;
  segmentBytes: number;
  minInsyncReplicas: number;
  /** 'none' means the default, 'producer'. Topics of older clusters contain it. */
  compressionType: CompressionType;
  extra: Record<string, string>;
  /** The typed settings that were explicitly set to their default, in the order above. Absent: there are none. */
  setToDefault?: TypedField[];
  /**
   * Original values that the other fields cannot represent exactly:
   * - typed settings beyond ±(2^53 − 1), whose numeric fields are clamped to that limit;
   * - lists that were given `asWritten` and are not in canonical form, keyed by their names in `extra`.
   * Absent if there are none.
   */
  exactValues?: Partial<Record<string, string>>;
}

/** One of the six typed settings. */
export type TypedField = Exclude<keyof TopicConfig, 'extra' | 'setToDefault' | 'exactValues'>;

/** One change of a setting under Kafka's name (KIP-339). */
export interface ConfigChange {
  key: string;
  /** 'delete' restores the default. 'append' and 'subtract' apply to lists. */
  op: 'set' | 'delete' | 'append' | 'subtract';
  /** For lists: elements separated by commas. Required unless the setting is deleted. */
  value?: string;
  /** As in Kafka, the spaces and repetitions in a list count when elements are appended or subtracted. */
  asWritten?: boolean;
}

/**
 * 'striped' is KRaft's strategy, which rotates through the racks and the brokers of each. 'resource' also considers the
 * free capacity and the load of brokers, and fills no disk. 'roundRobin' rotates through all live brokers and ignores
 * both.
 */
export type Strategy = 'roundRobin' | 'striped' | 'resource';

export interface NewTopic {
  partitions: number;
  replicationFactor: number;
  config?: Partial<TopicConfig>;
  /**
   * 'auto' (default): the cluster places and creates the partitions. 'none': creates only the topic. An array: the
   * replicas of each partition in order, or objects with replicas, leader and ISR, as taken from another cluster. A
   * partition without replicas is not created yet.
   */
  assignment?: 'auto' | 'none' | readonly (readonly number[])[] | readonly GivenPlace[];
  /** Only for 'auto'. Default: 'striped'. */
  strategy?: Strategy;
  /** The leader epoch with which its partitions begin. Default: 1. Topics of Kafka clients have 0, as in Kafka. */
  firstLeaderEpoch?: 0 | 1;
}

export interface TopicInfo {
  name: string;
  /** Distinguishes the topic from a deleted one of the same name. Absent for topics from before there were ids. */
  id?: string;
  numPartitions: number;
  replicationFactor: number;
  config: TopicConfig;
  createdAt: number;
  /** Grows with each change of this record, by at least one millisecond. */
  modifiedAt: number;
}

export interface PartitionInfo {
  topic: string;
  partition: number;
  /** The leader's broker id, or 0 if there is no leader. */
  leader: number;
  /** Distinct broker ids, in order of preference. */
  replicas: number[];
  isr: number[];
  offlineReplicas: number[];
  /** Starts at 1 and only grows. */
  leaderEpoch: number;
  /** Starts at 0, and grows by one with each change of this record. A recreated topic starts at 0 again. */
  partitionEpoch: number;
  /** During a reassignment: the replicas that were not there before it. Absent otherwise (KIP-455). */
  addingReplicas?: number[];
  /**
   * Set together with `addingReplicas`: the replicas that the target does not contain. At least one of the two is not
   * empty.
   */
  removingReplicas?: number[];
  createdAt: number;
  modifiedAt: number;
}

/** Default of `isr`: the replicas that are alive. Default of `leader`: the first in the ISR, or 0. */
export type NewPartition = Pick<PartitionInfo, 'topic' | 'partition' | 'replicas'> &
  Partial<Pick<PartitionInfo, 'leader' | 'isr'>>;

/** Describes one partition. Its position in the array is its partition number. */
export type GivenPlace = Omit<NewPartition, 'topic' | 'partition'>;

export type PartitionChange = Partial<
  Pick<PartitionInfo, 'leader' | 'leaderEpoch' | 'replicas' | 'isr' | 'offlineReplicas'>
>;

/** The whole state as one value. */
export interface ClusterMetadata {
  brokers: Record<string, BrokerInfo>;
  topics: Record<string, TopicInfo>;
  /** Keyed by `partitionId`. */
  partitions: Record<string, PartitionInfo>;
  /** Grows by one with each applied operation that changed something. */
  version: number;
  /** The latest timestamp of any applied operation. */
  lastModified: number;
}

/** Sent as JSON. `operations.ts` documents each `type` and its `data`. */
export interface Operation {
  type: string;
  data: unknown;
  timestamp?: number;
  /** Determines the random choices of a placement. 0 to 2^32 - 1. */
  placementSeed?: number;
}

/** `queries.ts` documents each `type` and its fields. */
export interface Query {
  type: string;
  [key: string]: unknown;
}

/** Kafka stores its own metadata under this name, so no topic can have it. */
export const CLUSTER_METADATA_TOPIC = '__cluster_metadata';

/** The key of a partition in `ClusterMetadata`: "topic:partition". Topic names contain no colon. */
export function partitionId(topic: string, partition: number): string {
  return `${topic}:${partition}`;
}

export function isLeader(partition: Readonly<PartitionInfo>, brokerId: number): boolean {
  return brokerId !== 0 && partition.leader === brokerId;
}

export function isReplica(partition: Readonly<PartitionInfo>, brokerId: number): boolean {
  return partition.replicas.includes(brokerId);
}

export function isInIsr(partition: Readonly<PartitionInfo>, brokerId: number): boolean {
  return partition.isr.includes(brokerId);
}

/**
 * Whether the status is 'alive' and still valid: a supervised broker would be fenced for silence, and for any other,
 * `lastHeartbeat` must be less than `timeoutMs` before `now`, which is the present by default.
 */
// oxlint-disable-next-line no-restricted-globals -- only users call it, and no operation
export function isAlive(broker: Readonly<BrokerInfo>, timeoutMs: number, now: number = Date.now()): boolean {
  return broker.status === 'alive' && (broker.supervised === true || now - broker.lastHeartbeat < timeoutMs);
}

export function defaultTopicConfig(): TopicConfig {
  return {
    retentionMs: 604_800_000,
    retentionBytes: -1,
    segmentMs: 604_800_000,
    segmentBytes: 1_073_741_824,
    minInsyncReplicas: 1,
    compressionType: 'producer',
    extra: {},
  };
}

/**
 * The kinds of resources that have settings. A user's settings are its SCRAM keys, an ACL's are its fields, and a moved
 * coordinator's is its broker. Quotas that name a user or an IP address have the kind `quota`, and other quotas the
 * kind `client`. `age` and `offsetsTopic` are internal, and have their own operations.
 */
export type ResourceKind =
  | 'acl'
  | 'broker'
  | 'client'
  | 'coordinator'
  | 'group'
  | 'quota'
  | 'user'
  | 'age'
  | 'offsetsTopic';

export interface ResourceSettings {
  readonly kind: ResourceKind;
  /** The id of a broker, client or group, or a user name. '' holds the defaults for all resources of this kind. */
  readonly name: string;
  /** The values, by Kafka's setting names. */
  readonly values: Readonly<Record<string, string>>;
}

export function settingsKey({ kind, name }: Pick<ResourceSettings, 'kind' | 'name'>): string {
  return `${kind}:${name}`;
}
