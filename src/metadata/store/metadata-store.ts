/**
 * The metadata store as applications use it. Writes resolve with the applied value, after commit and apply, and in the
 * order in which they took effect. Reads are linearizable by default, but not ordered with writes that are still
 * pending. Returned values belong to the caller. Every rejection is a `ClusterError`.
 */
import type { MetadataHealth } from '../queries/health.ts';
import type {
  BrokerChange,
  BrokerHeartbeat,
  BrokerInfo,
  ClusterMetadata,
  ConfigChange,
  HeartbeatAnswer,
  NewBroker,
  NewPartition,
  NewTopic,
  Operation,
  PartitionChange,
  PartitionInfo,
  Query,
  Strategy,
  TopicConfig,
  TopicInfo,
} from '../model.ts';
import type { AlterIsr } from '../operations.ts';
import type { WatchedChange } from '../watching/posted-changes.ts';
import type { ConditionalOptions } from './conditions.ts';
import type { GroupApi } from './group-calls.ts';
import type { TopicResult } from './metadata-calls.ts';
import type { MetadataView } from './metadata-view.ts';
import type { CallOptions, ReadOptions, ValidateOptions, Wait, WatchOptions } from '../../consensus/client/options.ts';

export interface MetadataStore extends AsyncDisposable {
  /** Rejects with `BrokerExists`. */
  registerBroker(broker: NewBroker, o?: CallOptions): Promise<BrokerInfo>;
  /** The broker's replicas remain, offline. Rejects with `BrokerNotFound`. */
  unregisterBroker(id: number, o?: ConditionalOptions<BrokerInfo>): Promise<void>;
  /** The broker's whole record needs `expect`. Rejects with `BrokerNotFound`. */
  updateBroker(id: number, change: BrokerChange, o?: ConditionalOptions<BrokerInfo>): Promise<BrokerInfo>;
  /**
   * Sends a heartbeat to the leader's controller. Call it several times within `brokerSessionTimeoutMs`. After its
   * first heartbeat, a broker that is silent for that long is fenced ('unreachable') until its next one. Rejects with
   * `BrokerNotFound` or `StaleEpoch`, and with `OutcomeUnknown` if it times out after it was sent. Repeat it then.
   */
  heartbeat(beat: BrokerHeartbeat, o?: CallOptions): Promise<HeartbeatAnswer>;

  /**
   * Creates the topic and, by default, its partitions, in one atomic operation. Rejects with `TopicExists`,
   * `NotEnoughBrokers` or `InvalidAssignment`.
   */
  createTopic(name: string, spec: NewTopic, o?: CallOptions): Promise<TopicInfo>;
  /**
   * Creates several topics in one operation. Each has its own result, in the order of the request, and a refused topic
   * does not stop the others. A name that occurs more than once is refused each time.
   */
  createTopics(topics: readonly ({ name: string } & NewTopic)[], o?: ValidateOptions): Promise<TopicResult[]>;
  /** Deletes the topic and its partitions. Rejects with `TopicNotFound`. */
  deleteTopic(name: string, o?: ConditionalOptions<TopicInfo>): Promise<void>;
  /** Merges the change into the topic's settings. Rejects with `TopicNotFound`, or `StaleEpoch` for an old record. */
  updateTopic(
    name: string,
    change: { config: Partial<TopicConfig> },
    o?: ConditionalOptions<TopicInfo>,
  ): Promise<TopicInfo>;

  /**
   * Applies all changes or none (KIP-339). The keys are Kafka's names, even for the typed fields, and each may occur
   * once. Rejects with `TopicNotFound`, or with `InvalidArgument` for names, values or combinations that Kafka does not
   * allow.
   */
  alterTopicConfigs(name: string, changes: readonly ConfigChange[], o?: ValidateOptions): Promise<TopicInfo>;

  /**
   * Returns where the partitions of such a topic would be placed now. Writes nothing. Without a `placementSeed`, each
   * call uses a new one, like `createTopic`.
   */
  allocatePartitions(
    topic: string,
    partitions: number,
    replicationFactor: number,
    o?: ReadOptions & { strategy?: Strategy; placementSeed?: number },
  ): Promise<PartitionInfo[]>;
  /** Rejects with `TopicNotFound`, `PartitionExists` or `InvalidAssignment`. */
  createPartition(partition: NewPartition, o?: CallOptions): Promise<PartitionInfo>;
  /** Creates all of them or none. */
  createPartitions(partitions: readonly NewPartition[], o?: CallOptions): Promise<PartitionInfo[]>;
  /** Rejects with `PartitionNotFound`, `InvalidAssignment` or `StaleEpoch`, as do the next three methods. */
  updatePartition(
    topic: string,
    partition: number,
    change: PartitionChange,
    o?: ConditionalOptions<PartitionInfo>,
  ): Promise<PartitionInfo>;
  /** The epoch must be higher than the current one. */
  updateLeader(
    topic: string,
    partition: number,
    leader: number,
    leaderEpoch: number,
    o?: ConditionalOptions<PartitionInfo>,
  ): Promise<PartitionInfo>;
  updateIsr(
    topic: string,
    partition: number,
    isr: readonly number[],
    o?: ConditionalOptions<PartitionInfo>,
  ): Promise<PartitionInfo>;
  /**
   * The number of replicas may change. In-sync replicas that are removed also leave the ISR. If the leader is removed,
   * the first in-sync replica replaces it, with the next epoch. If none is left, the call is refused.
   */
  updateReplicas(
    topic: string,
    partition: number,
    replicas: readonly number[],
    o?: ConditionalOptions<PartitionInfo>,
  ): Promise<PartitionInfo>;

  /**
   * Adds partitions until the topic has `total`, and returns the new ones. Rejects with `TopicNotFound`,
   * `NotEnoughBrokers`, or `InvalidArgument` unless `total` is higher than before.
   */
  addPartitions(topic: string, total: number, o?: CallOptions): Promise<PartitionInfo[]>;
  /**
   * A leader's report of its ISR, checked as in KRaft. Rejects with `StaleEpoch` unless all three epochs are current;
   * with `InvalidArgument` if the broker is not the leader, or the ISR contains non-replicas or lacks the leader; with
   * `IneligibleReplica` for a fenced or draining member; and with `BrokerNotFound` or `PartitionNotFound`.
   */
  alterIsr(change: AlterIsr, o?: CallOptions): Promise<PartitionInfo>;
  /**
   * Returns the changed partitions. 'preferred': the first replica becomes leader if it is in sync and alive.
   * 'unclean': partitions without a leader get one, even if it is not in sync. Default: all partitions, at most 10,000
   * in one call. Rejects with `PartitionNotFound`.
   */
  electLeaders(
    kind: 'preferred' | 'unclean',
    partitions?: readonly { topic: string; partition: number }[],
    o?: CallOptions,
  ): Promise<PartitionInfo[]>;
  /**
   * Changes all of the partitions or none, and returns their new state. A move is complete once all new replicas are in
   * sync, and null cancels it. Rejects with `PartitionNotFound`, or with `InvalidAssignment` if the replicas are not
   * distinct or not registered, or if there is nothing to cancel.
   */
  alterReassignments(
    changes: readonly { topic: string; partition: number; replicas: readonly number[] | null }[],
    o?: CallOptions,
  ): Promise<PartitionInfo[]>;
  /** Reassignments in progress, sorted by topic and number. */
  listReassignments(o?: ReadOptions): Promise<PartitionInfo[]>;

  getBroker(id: number, o?: ReadOptions): Promise<BrokerInfo | undefined>;
  /** Sorted by id. */
  listBrokers(o?: ReadOptions): Promise<BrokerInfo[]>;
  getTopic(name: string, o?: ReadOptions): Promise<TopicInfo | undefined>;
  /** Sorted by name. */
  listTopics(o?: ReadOptions): Promise<TopicInfo[]>;
  getPartition(topic: string, partition: number, o?: ReadOptions): Promise<PartitionInfo | undefined>;
  /** Sorted by number. Empty for an unknown topic. */
  listPartitions(topic: string, o?: ReadOptions): Promise<PartitionInfo[]>;
  metadata(o?: ReadOptions): Promise<ClusterMetadata>;
  /** The number of brokers, topics and partitions, and all problems with them. */
  health(o?: ReadOptions): Promise<MetadataHealth>;

  /** Consumer groups. */
  readonly groups: GroupApi;

  /** The general forms of the methods above. They also return the log index at which the result holds. */
  propose(operation: Operation, o?: CallOptions): Promise<{ index: number; value: unknown }>;
  query(query: Query, o?: ReadOptions): Promise<{ index: number; value: unknown }>;

  /**
   * Yields one item for each log index that changed something: in order, without gaps or duplicates, even when the
   * leader changes. Begins now, so that all later calls are included, or after `fromIndex`. Items are frozen and shared
   * by all watches. Ends with `Compacted` if `fromIndex` is beyond the log, or if the changes after it are no longer
   * kept (`details.oldestIndex`: the lowest index still possible), with `SlowConsumer` if too many items were unread
   * (`details.resumeFrom`), and with `NoLeader` if a majority is lost for good. Ends without an error when it is
   * aborted, or when the store or cluster ends. Throws `InvalidArgument`, `Stopped`.
   */
  watch(options?: WatchOptions): AsyncIterable<WatchedChange>;
  /** A copy of the metadata in this thread that is kept up to date. Resolves once it is complete. */
  view(o?: Wait): Promise<MetadataView>;

  /**
   * May be called more than once. Calls in progress settle normally, and later ones reject with `Stopped`. Ends watches
   * and views.
   */
  close(): Promise<void>;
}
