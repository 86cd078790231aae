/**
 * All metadata queries, with the types of their fields and results. `answer-query.ts` evaluates them against an image.
 */
import type { MetadataBaseline } from '../baseline.ts';
import type { BrowseFields, BrowsePage } from './browse.ts';
import type { ConsumerHeartbeat, StreamsHeartbeat } from '../groups/operations.ts';
import type { GroupHeartbeat, GroupQueryMembers, GroupQueryValue } from '../groups/queries.ts';
import type { HealthFields, MetadataHealth } from './health.ts';
import type {
  BrokerHeartbeat,
  BrokerInfo,
  ClusterMetadata,
  Operation,
  PartitionInfo,
  Strategy,
  TopicInfo,
} from '../model.ts';
import type { BalanceReport } from '../placement/balance.ts';
import type { TransactionQueryMembers, TransactionQueryValue } from '../transactions/queries.ts';
import type { OffsetsTopicChanges } from '../offsets-topic/changes.ts';
import type { ChangedSince } from './changed-since.ts';

export interface QueryMembers extends GroupQueryMembers, TransactionQueryMembers {
  get_broker: { id: number };
  list_brokers: object;
  get_topic: { name: string };
  list_topics: object;
  get_partition: { topic: string; partition: number };
  list_partitions: { topic: string };
  list_reassignments: object;
  metadata: object;
  health: HealthFields;
  /**
   * Where partitions `0..partitions-1` of such a topic would be placed now by an operation with this seed (default: 0).
   * Writes nothing. The topic need not exist, but its settings count if it does.
   */
  allocate_partitions: {
    topic: string;
    partitions: number;
    replicationFactor: number;
    strategy?: Strategy;
    placementSeed?: number;
  };
  /** How evenly replicas, leaders and disks are spread over brokers and racks. */
  balance: object;
  /** The topics and settings, in the form in which `reset_metadata` restores them. */
  baseline: object;
  /** For the broker that leads `__consumer_offsets`. */
  offsets_topic_news: { afterIndex?: number };
  /** For `cluster.clear()` and the waits. */
  changed_since: { afterIndex?: number };
  /** One page of the matching brokers, topics or partitions. */
  browse: BrowseFields;
  /** The result that the operation would have now, including errors. Writes nothing. */
  validate: { operation: Operation };
}

export type QueryType = keyof QueryMembers;

/** Requests to the leader's controller, sent like linearizable queries. The state machine does not handle them. */
export interface ControllerRequestFields {
  /** Result: a HeartbeatAnswer. */
  broker_heartbeat: BrokerHeartbeat;
  /** Result: null. Errors: UnknownMember, IllegalGeneration. RebalanceInProgress: the member must join again. */
  group_heartbeat: GroupHeartbeat;
  /** Result: a ConsumerHeartbeatAnswer. Null: the heartbeat changes the group, so it must be written. */
  consumer_heartbeat: ConsumerHeartbeat;
  /** Like `consumer_heartbeat`, for a member of a streams group. */
  streams_heartbeat: StreamsHeartbeat;
}

export type ControllerRequestType = keyof ControllerRequestFields;

export interface QueryValue extends GroupQueryValue, TransactionQueryValue {
  get_broker: BrokerInfo | undefined;
  /** Sorted by id. */
  list_brokers: BrokerInfo[];
  get_topic: TopicInfo | undefined;
  /** Sorted by name, in code-unit order. */
  list_topics: TopicInfo[];
  get_partition: PartitionInfo | undefined;
  /** Sorted by number. Empty for an unknown topic. */
  list_partitions: PartitionInfo[];
  /** Reassignments in progress, sorted by topic and number. */
  list_reassignments: PartitionInfo[];
  /**
   * The records have only own fields, under any name (even '__proto__'), which structured clone keeps. But the clones
   * inherit from Object.prototype. To look up names, copy them into objects without a prototype.
   */
  metadata: ClusterMetadata;
  health: MetadataHealth;
  /** As `create_topic` would create them, but with times of 0. */
  allocate_partitions: PartitionInfo[];
  balance: BalanceReport;
  baseline: MetadataBaseline;
  offsets_topic_news: OffsetsTopicChanges;
  changed_since: ChangedSince;
  browse: BrowsePage;
  /** The operation's result. */
  validate: unknown;
}
