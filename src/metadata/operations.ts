/**
 * The operations that change the metadata, as the log contains them, with the type of each one's `data`. They mirror
 * the arguments of `MetadataStore`. Every operation has a `timestamp` in Unix ms, set by the proposer and never while
 * applying. Without one, the latest known time applies. Operations that place replicas also have a `placementSeed`.
 * Without one it is 0, and the placement depends only on the topic's name. Unknown fields are ignored. Other malformed
 * input gives InvalidArgument as the result, without throwing (`apply.ts`). Changes of missing records give
 * TopicNotFound or PartitionNotFound.
 */
import type { MetadataBaseline } from './baseline.ts';
import type { GroupOperationData } from './groups/operations.ts';
import type { ResetMetadata } from './reset.ts';
import type { AlterSettings } from './settings/resource-settings.ts';
import type { TransactionOperationData } from './transactions/operations.ts';
import type {
  BrokerChange,
  BrokerResources,
  ConfigChange,
  NewBroker,
  NewPartition,
  NewTopic,
  PartitionChange,
  TopicConfig,
} from './model.ts';
import type { ReserveRecords } from './offsets-topic/state.ts';
import type { AgeMessages, AgeMetadata } from './ages.ts';
import type { ShareStateOperationData } from './groups/share/state-operations.ts';

/**
 * Result: the BrokerInfo. The new broker is alive, its times are the operation's timestamp, and its epoch is the
 * operation's log index. If the same `incarnationId` registers again, the broker keeps its epoch, status and times, and
 * gets the new address and rack. Any other registration of a known broker is BrokerExists, unless that broker is fenced
 * or draining and the new incarnation has an id.
 */
export type RegisterBroker = NewBroker;
/**
 * Result: null. The broker loses its leaderships, and leaves every ISR that has another member. Its replicas stay,
 * offline. Errors: BrokerNotFound.
 */
export interface UnregisterBroker {
  id: number;
}
/**
 * Result: the BrokerInfo. With another `status` than 'alive', the broker loses its leaderships and leaves its ISRs,
 * unless it is the last member. 'dead' and 'unreachable' (fenced) also make its replicas offline. With 'alive', it
 * becomes leader where it is in sync and there is none. Errors: BrokerNotFound.
 */
export interface UpdateBroker {
  id: number;
  change: BrokerChange;
}
/** Applies to this registration and no other of the same broker. Errors: BrokerNotFound, StaleEpoch. */
interface Registration {
  brokerId: number;
  brokerEpoch: number;
}
/**
 * The broker's session has ended. Result: the BrokerInfo, 'unreachable' unless it was already fenced. The broker loses
 * its leaderships, and leaves every ISR that has another member.
 */
export type FenceBroker = Registration;
/**
 * A fenced broker has returned. Result: the BrokerInfo, 'alive' if it was fenced. It may become leader of partitions
 * without one.
 */
export type UnfenceBroker = Registration;
/**
 * The broker wants to shut down. Result: the BrokerInfo, 'draining' unless it is fenced. Its leaderships and places in
 * ISRs move to others if possible, as for a fenced broker.
 */
export type BeginControlledShutdown = Registration;
/**
 * Heartbeats of distinct brokers, each `agoMs` before the operation's timestamp, with changed resources. Result: their
 * BrokerInfos. Outdated registrations are ignored.
 */
export interface RecordHeartbeats {
  brokers: readonly (Registration & { agoMs: number; resources?: Partial<BrokerResources> })[];
}
/**
 * Result: the TopicInfo. At first, replicas on active brokers are in sync, and the first of them leads. Errors:
 * TopicExists. NotEnoughBrokers. InvalidAssignment if the number of lists is wrong, or one contains a broker twice, an
 * unregistered broker, or no active one. InvalidArgument for a name that collides with another. If the assignment
 * contains leaders and ISRs, the errors of `create_partition` also apply.
 */
export interface CreateTopic extends NewTopic {
  name: string;
}
/** Result: null. Also removes the partitions. Errors: TopicNotFound. */
export interface DeleteTopic {
  name: string;
}
/**
 * Result: `{ name, topic }` or `{ name, error }` for each topic, in the order of the request. A refused topic, with the
 * errors of create_topic, does not stop the others. A name that occurs more than once is refused each time. Errors:
 * InvalidArgument for more than 10,000 topics or a million replicas in total.
 */
export interface CreateTopics {
  topics: readonly CreateTopic[];
  /** Returns the result without changing anything. Default: false. */
  validateOnly?: boolean;
}
/**
 * Result: the TopicInfo. Given settings replace the old ones, and `extra` is merged by name. Errors: TopicNotFound.
 * InvalidArgument for settings that contradict each other.
 */
export interface UpdateTopic {
  name: string;
  config: Partial<TopicConfig>;
}
/**
 * Result: the TopicInfo. Applies all changes or none. Each setting may occur once, under Kafka's name, even those with
 * typed fields. Errors: TopicNotFound. InvalidArgument for names, values or combinations that Kafka does not allow.
 */
export interface AlterTopicConfigs {
  name: string;
  changes: readonly ConfigChange[];
  /** Returns the result without changing anything. Default: false. */
  validateOnly?: boolean;
}
/**
 * Result: the PartitionInfo. Errors: TopicNotFound, PartitionExists. InvalidAssignment as for `create_topic`.
 * IneligibleReplica if a broker in the given ISR is not active.
 */
export type CreatePartition = NewPartition;
/** Creates all of them or none. Result: the PartitionInfos in the given order. Errors as for a single one. */
export interface BatchCreatePartitions {
  partitions: readonly NewPartition[];
}
/**
 * Result: the PartitionInfo. The result must be consistent: the leader is in the ISR (or 0), and the ISR contains only
 * replicas. A new leader gets the given epoch, or the next one. A given epoch must not be lower than the current one,
 * and must be higher for a new leader (StaleEpoch). Replicas on fenced brokers are always offline. Others in
 * `offlineReplicas` stay offline until their broker is fenced or returns.
 */
export interface UpdatePartition {
  topic: string;
  partition: number;
  change: PartitionChange;
}
/** Result: the PartitionInfo. The leader must be in the ISR, or 0. Errors: StaleEpoch unless the epoch grows. */
export interface UpdateLeader {
  topic: string;
  partition: number;
  leader: number;
  leaderEpoch: number;
}
/**
 * Result: the PartitionInfo. The ISR may contain only replicas, and must contain the leader. The state of its brokers
 * does not matter. An ISR with the whole target of a reassignment ends it.
 */
export interface UpdateIsr {
  topic: string;
  partition: number;
  isr: readonly number[];
}
/**
 * Result: the PartitionInfo. Removed replicas also leave the ISR. The first live replica in sync replaces a removed
 * leader, with the next epoch. Ends any reassignment.
 */
export interface UpdateReplicaList {
  topic: string;
  partition: number;
  replicas: readonly number[];
}
/**
 * Result: the PartitionInfos of the new partitions. At first, replicas on live brokers are in sync, and the first of
 * them leads. Errors: TopicNotFound, NotEnoughBrokers. InvalidArgument unless `total` exceeds the current number.
 * InvalidAssignment unless there is one list for each new partition, with the topic's replication factor, registered
 * brokers, and at least one active.
 */
export interface AddPartitions {
  topic: string;
  /** The number of partitions that the topic has afterwards. */
  total: number;
  /** The replicas of each new partition, in order. Default: the cluster places them. */
  assignment?: readonly (readonly number[])[];
  /** The initial leader epoch, as for a new topic. */
  firstLeaderEpoch?: 0 | 1;
}
/**
 * A leader's report of the replicas in sync, with KRaft's checks in KRaft's order. Result: the PartitionInfo, which has
 * a new leader if this ends a reassignment that removes the old one. Errors: BrokerNotFound. StaleEpoch for an outdated
 * broker, leader or partition epoch. InvalidArgument unless the broker leads the partition, and if the ISR contains
 * other brokers than replicas or lacks the leader. IneligibleReplica for a member that is not alive.
 */
export interface AlterIsr {
  brokerId: number;
  brokerEpoch: number;
  topic: string;
  partition: number;
  leaderEpoch: number;
  partitionEpoch: number;
  isr: readonly number[];
  /**
   * The broker epochs under which the leader knows the members of `isr`, in the same order. A member that has
   * registered again since then is not in sync (KIP-903): IneligibleReplica.
   */
  isrEpochs?: readonly number[];
  /**
   * A member of `isr` that leads in a new epoch, since its log is the best. The current leader may then leave `isr`.
   */
  successor?: number;
}
/**
 * 'preferred': the first replica becomes leader if it is in sync and alive. 'unclean': partitions without a leader get
 * one even if it is not in sync, whatever the topic allows. 'online': partitions without a leader get one, which may be
 * out of sync only if the topic's `unclean.leader.election.enable` allows it.
 */
export type ElectionKind = 'preferred' | 'unclean' | 'online';
/**
 * Result: the changed PartitionInfos. Default: the first 10,000 partitions that would change, sorted by topic and
 * number. Partitions that need no such election, or have no candidate, are skipped.
 */
export interface ElectLeaders {
  kind: ElectionKind;
  /** At most 10,000 distinct partitions. */
  partitions?: readonly { topic: string; partition: number }[];
}
/**
 * Changes all of them or none, at most 10,000 distinct partitions. Result: the PartitionInfos in the given order. Those
 * without new replicas are already complete. Errors: InvalidAssignment if the replicas are empty, not distinct or not
 * registered (in any state), if there is nothing to cancel, and if cancelling would need an unclean election that the
 * topic does not allow.
 */
export interface AlterReassignments {
  changes: readonly {
    topic: string;
    partition: number;
    /** The target replicas. Null cancels the reassignment. */
    replicas: readonly number[] | null;
  }[];
}

/**
 * Result: null. Groups with members stay, and so do the baseline's topics that still have its number of partitions.
 */
export interface ClearMetadata {
  baseline?: MetadataBaseline;
  /** Further topics to keep. */
  topics: readonly string[];
  groups: readonly string[];
  transactionalIds: readonly string[];
  /** Topics to delete in any case. Those in the baseline are recreated with a new id. */
  renewedTopics: readonly string[];
}

/**
 * Result: null. Raises a group's offsets to the given ones, even while it has members. A share group gets only the
 * offsets that it lacks, since the partition leaders own the others. Missing groups and partitions are skipped. Open
 * transactions lose their pending offsets for these partitions.
 */
export interface AdvanceOffsets {
  groupId: string;
  /**
   * `former`: the group's committed offset at the time when `offset` was read as the log end. If that commit is
   * unchanged and beyond the end, the log has lost messages, and the group is moved back.
   */
  offsets: readonly { topic: string; partition: number; offset: number; former?: number }[];
}

/** The operations that can have a condition. Each changes one broker, topic or partition. */
export type ConditionalType =
  | 'update_broker'
  | 'unregister_broker'
  | 'update_topic'
  | 'delete_topic'
  | 'update_partition'
  | 'update_leader'
  | 'update_isr'
  | 'update_replica_list';

export interface ExpectedField {
  field: string;
  /** Without a value, the record must lack the field. */
  value?: unknown;
}

/**
 * Applies `operation` if its record has all expected fields, each whole and by value. Result and errors: those of
 * `operation`, also for a missing record. StaleEpoch with the first `field` that differs, and the record as `current`.
 */
export interface ConditionalWrite {
  operation: { type: ConditionalType; data: unknown };
  /** At least one. */
  expect: readonly ExpectedField[];
}

/** The type of each operation's `data`. */
export interface OperationData extends GroupOperationData, ShareStateOperationData, TransactionOperationData {
  register_broker: RegisterBroker;
  unregister_broker: UnregisterBroker;
  update_broker: UpdateBroker;
  fence_broker: FenceBroker;
  unfence_broker: UnfenceBroker;
  begin_controlled_shutdown: BeginControlledShutdown;
  record_heartbeats: RecordHeartbeats;
  create_topic: CreateTopic;
  create_topics: CreateTopics;
  delete_topic: DeleteTopic;
  update_topic: UpdateTopic;
  alter_topic_configs: AlterTopicConfigs;
  create_partition: CreatePartition;
  batch_create_partitions: BatchCreatePartitions;
  update_partition: UpdatePartition;
  update_leader: UpdateLeader;
  update_isr: UpdateIsr;
  update_replica_list: UpdateReplicaList;
  add_partitions: AddPartitions;
  alter_isr: AlterIsr;
  elect_leaders: ElectLeaders;
  alter_reassignments: AlterReassignments;
  begin_after_recovery: object;
  alter_settings: AlterSettings;
  clear_settings: object;
  reset_metadata: ResetMetadata;
  clear_metadata: ClearMetadata;
  advance_offsets: AdvanceOffsets;
  age_metadata: AgeMetadata;
  age_messages: AgeMessages;
  reserve_records: ReserveRecords;
  conditional_write: ConditionalWrite;
}

export type OperationType = keyof OperationData;
