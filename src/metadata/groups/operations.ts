/**
 * The operations on consumer groups as the log contains them: Kafka's requests of the same names, and those that the
 * controller proposes as time passes. Types only. For ids and limits see `group-input.ts` and `../limits.ts`.
 */
import type { ErrorValue } from '../../base/errors/errors.ts';
import type { GroupMember } from './group-member.ts';
import type { StreamsMember, Tasks, Topology } from './streams/model.ts';
import type { CommittedOffset } from './offsets.ts';

/** What a Kafka client claims about itself besides its member id. See `claims.ts`. */
export interface Claims {
  instanceId?: string;
  protocolType?: string;
  protocol?: string;
  /** The request has a version that only members of the classic protocol may use. */
  isClassic?: boolean;
  /** The member expects that no other member has its instance id. */
  isFirst?: boolean;
  /** The request's generation was below -1, which only a classic group treats as "no generation". */
  isBelowNone?: boolean;
  /** If the group still uses the classic protocol, all its members support the assignor that it has chosen. */
  findsAgreement?: boolean;
}

/**
 * Result: `{ memberId }`, which is the given id, or a new one for ''. `await_join` returns the rest. Creates the group
 * if necessary. Errors: UnknownMember. InvalidArgument for a protocol type or protocols that the other members do not
 * support. Overloaded if the group is full.
 */
export interface JoinGroup extends Pick<
  GroupMember,
  'sessionTimeoutMs' | 'rebalanceTimeoutMs' | 'protocols' | 'client'
> {
  groupId: string;
  /** '' for the first join, unless `isNew` is set. */
  memberId: string;
  /** The member brings its own unique id. If the group has a member with this id, that one joins again. */
  isNew?: boolean;
  /**
   * Only for static members. A new member with the same instance id replaces the earlier one and keeps its assignment,
   * so that the others need not join again.
   */
  instanceId?: string;
  /** The protocol type: 'consumer' for consumers. It must be the same for all members of a group. */
  protocolType: string;
  claims?: Claims;
}
/**
 * Checks a join, and lets the member join with this id within its session (KIP-394). Creates the group if necessary.
 * Result: null. Errors: InvalidArgument, Overloaded. Without protocols it only creates the group: UnknownMember if
 * there is no classic one, and `memberId` is not ''.
 */
export type ReserveMember = JoinGroup | Pick<JoinGroup, 'groupId' | 'memberId'>;
/**
 * Result: null. `await_sync` returns the assignment. The leader sends the assignments of all members, and those that it
 * omits get ''. Without `assignments` the server assigns (`server-assignment.ts`). Errors: UnknownMember,
 * IllegalGeneration, RebalanceInProgress.
 */
export interface SyncGroup {
  groupId: string;
  memberId: string;
  generation: number;
  assignments?: readonly { memberId: string; assignment: string }[];
  claims?: Claims;
}
/** Result: null. Errors: UnknownMember. */
export interface LeaveGroup {
  groupId: string;
  memberId: string;
}
/** Result: a Removal for each. A static member is found by its instance id, and then `memberId` may be ''. */
export interface RemoveMembers {
  groupId: string;
  members: readonly { memberId: string; instanceId?: string }[];
}
/** 'fenced': another member has this instance id. */
export type Removal = 'removed' | 'unknown' | 'fenced';
/** The error for an offset of a missing partition: TopicNotFound or PartitionNotFound. */
export interface RefusedOffset extends Pick<CommittedOffset, 'topic' | 'partition'> {
  error: ErrorValue;
}
/**
 * Result: null, or the offsets that were refused while the others were committed. If all are refused, the error of the
 * first. A member commits with its generation. Without a member, at generation -1 (default), a commit works only while
 * the group has no members, and creates the group if necessary. Errors: GroupNotFound, UnknownMember,
 * IllegalGeneration, RebalanceInProgress.
 */
export interface CommitOffsets {
  groupId: string;
  memberId?: string;
  generation?: number;
  offsets: readonly (Pick<CommittedOffset, 'topic' | 'partition' | 'offset' | 'leaderEpoch'> & { metadata?: string })[];
  /** A missing group is created even if there are no offsets. */
  createsGroup?: boolean;
  claims?: Claims;
}
/**
 * Deletes all of them or none. Missing offsets cause no error. Result: null. Errors: GroupNotFound. GroupNotEmpty for a
 * topic that members are reading.
 */
export interface DeleteOffsets {
  groupId: string;
  offsets: readonly Pick<CommittedOffset, 'topic' | 'partition'>[];
  /** As in Kafka, the subscriptions with which the generation began count, not the current ones. */
  byGeneration?: boolean;
}
/** Also deletes the offsets. Result: null. Errors: GroupNotFound, GroupNotEmpty. */
export interface DeleteGroup {
  groupId: string;
}
/**
 * A consumer protocol (KIP-848) heartbeat, by which a member joins, updates its subscription, reports its owned
 * partitions, and leaves. Absent fields are unchanged since the last heartbeat. Errors: GroupNotFound, also for a group
 * whose members use the classic protocol. UnknownMember. StaleMemberEpoch: the member must stop consuming and rejoin.
 * MemberExists: an earlier member with this instance id has not left. Overloaded if the group is full.
 */
export interface ConsumerHeartbeat extends Pick<GroupMember, 'client'> {
  /** Default: `consumer`. A member of a share group is not static, names its topics, and never gives up partitions. */
  groupType?: 'consumer' | 'share';
  /** As in Kafka, a share group assigns a partition that is new to it only at the next heartbeat. */
  isDelayed?: boolean;
  groupId: string;
  /** The member generates its id, and keeps it for its lifetime. */
  memberId: string;
  /**
   * 0 or absent to join, -1 to leave, -2 for a static member to leave temporarily. Otherwise the epoch from the last
   * response.
   */
  memberEpoch?: number;
  instanceId?: string;
  clientId?: string;
  rackId?: string;
  /** Default: 45,000. */
  sessionTimeoutMs?: number;
  /** How long the member may take to revoke partitions. */
  rebalanceTimeoutMs?: number;
  topics?: readonly string[];
  /** Subscribes to all topics whose whole names match this RE2 regular expression. '' removes the pattern. */
  pattern?: string;
  /**
   * Limits `pattern` to these topics. Null: a limit applies, but the caller needs the member's pattern to compute it.
   * The call then fails with InvalidArgument, with the pattern in `details.pattern`.
   */
  permitted?: readonly string[] | null;
  assignor?: string;
  claims?: Claims;
  /** The partitions that the member currently owns. */
  owned?: readonly TopicPartitions[];
}
export interface TopicPartitions {
  topicId: string;
  partitions: readonly number[];
}
export interface ConsumerHeartbeatAnswer {
  memberId: string;
  memberEpoch: number;
  /** The member's new assignment. Null if it is unchanged. */
  assignment: readonly TopicPartitions[] | null;
}
/**
 * A heartbeat in a streams group (KIP-1071), with the epochs and errors of a `ConsumerHeartbeat`. Errors:
 * InvalidArgument for another topology than the group's, and with `details.isTopology` for one that cannot work.
 */
export interface StreamsHeartbeat
  extends
    Omit<ConsumerHeartbeat, 'topics' | 'pattern' | 'permitted' | 'assignor' | 'owned' | 'groupType' | 'isDelayed'>,
    Partial<Omit<StreamsMember, 'topologyEpoch'>> {
  /** Needed to join. */
  topology?: Topology;
  /** The tasks that the member runs. */
  tasks?: Tasks;
  /** The epoch of the endpoint information that the member has. */
  endpointEpoch?: number;
  /** Asks all instances of the application to shut down. */
  shutsDown?: boolean;
  /** The settings of the group. */
  standbyReplicas?: number;
  firstDelayMs?: number;
  requiredTags?: readonly string[];
}
/**
 * Removes consumer protocol members whose session has expired, or that have not revoked partitions in time. A member
 * whose epoch has changed since then stays. Result: the removed ids. Error: GroupNotFound.
 */
export interface FenceConsumers {
  groupId: string;
  members: readonly { memberId: string; memberEpoch: number }[];
}
/** Removes members whose sessions have ended. Result: the removed ids. Errors: GroupNotFound, IllegalGeneration. */
export interface ExpireGroupMembers {
  groupId: string;
  generation: number;
  memberIds: readonly string[];
}
/**
 * Ends a rebalance after its timeout. 'join': the generation after `generation` begins with the members that have
 * joined. 'sync': members that have not synced at `generation` are removed. Result: the removed ids. Errors:
 * GroupNotFound, IllegalGeneration.
 */
export interface CompleteRebalance {
  groupId: string;
  generation: number;
  phase: 'join' | 'sync';
}
/**
 * Removes offsets whose retention has ended by the operation's time, and then the group if it has neither offsets nor
 * members left. Result: the number of removed offsets. Errors: GroupNotFound.
 */
export interface ExpireOffsets {
  groupId: string;
}

/** The type of each operation's `data`. */
export interface GroupOperationData {
  join_group: JoinGroup;
  sync_group: SyncGroup;
  leave_group: LeaveGroup;
  reserve_member: ReserveMember;
  remove_members: RemoveMembers;
  commit_offsets: CommitOffsets;
  delete_offsets: DeleteOffsets;
  delete_group: DeleteGroup;
  expire_group_members: ExpireGroupMembers;
  complete_rebalance: CompleteRebalance;
  expire_offsets: ExpireOffsets;
  consumer_group_heartbeat: ConsumerHeartbeat;
  streams_group_heartbeat: StreamsHeartbeat;
  fence_consumers: FenceConsumers;
}
