/** The consumer group queries and their result types. `answer-group-query.ts` evaluates them. */
import type { Claims } from './operations.ts';
import type { ConsumerMember, GroupMember } from './group-member.ts';
import type { GroupState, GroupType, SubscribedTopic } from './group-record.ts';
import type { CommittedOffset } from './offsets.ts';
import type { RecordedRebalance } from './recorded-rebalance.ts';
import type { StreamsMember, StreamsState, Tasks } from './streams/model.ts';

export interface GroupListing {
  groupId: string;
  state: GroupState;
  /** '' in a group that only stores offsets. */
  protocolType: string;
  /** Absent in classic groups. `consumer`: the protocol of KIP-848. `share`: a queue (KIP-932). */
  type?: Exclude<GroupType, 'classic'>;
  /** The generation of the target assignment. Set only from the time a member leaves until the next heartbeat. */
  assignmentEpoch?: number;
}

export interface GroupDescription extends GroupListing {
  generation: number;
  /** '' if the group has no members. */
  leader: string;
  /** '' until the members have agreed on a protocol. */
  protocol: string;
  /** In the order in which they joined. */
  members: GroupMemberDescription[];
  /** Only in groups of the consumer protocol: the topics that members subscribe to, with their ids. */
  subscribed?: readonly SubscribedTopic[];
  /** Only in streams groups. */
  streams?: StreamsState;
}

export interface GroupMemberDescription extends Pick<GroupMember, 'client'> {
  memberId: string;
  /** Only for static members. */
  instanceId?: string;
  sessionTimeoutMs: number;
  rebalanceTimeoutMs: number;
  /** The member's data for the group's protocol. '' before a protocol is chosen. */
  metadata: string;
  /** '' unless the group is Stable. */
  assignment: string;
  /** The member's previous assignment. Only for Kafka clients, while the group rebalances. */
  lastAssignment?: string;
  /** Only under the consumer protocol. `metadata` and `assignment` are then empty. */
  consumer?: ConsumerMember;
  /** Only in streams groups. `consumer` then has the partitions of the active tasks. */
  streams?: StreamsMember & { assigned: Tasks; target: Tasks };
  /** Only in groups of the consumer protocol, for members that still use the classic one. */
  type?: 'classic';
}

/** The result of joining a group. */
export interface JoinedGroup {
  memberId: string;
  generation: number;
  protocol: string;
  leader: string;
  /** The members to assign partitions to. Empty for all but the leader. */
  members: { memberId: string; instanceId?: string; metadata: string }[];
  /**
   * Set only if a static member has replaced the leader of a stable group. The new leader need not assign partitions.
   */
  formerLeader?: string;
}

/** What a member sends to the leader's controller several times in each session. */
export interface GroupHeartbeat {
  groupId: string;
  memberId: string;
  generation: number;
  claims?: Claims;
}

/** A topic that a group reads. */
export interface GroupTopic {
  name: string;
  /** The number of its partitions. */
  partitions: number;
}

export interface GroupQueryMembers {
  /**
   * With `groupId`, lists only that group if it exists, which gives its state without its possibly many members. With
   * `topic`, lists only the groups that subscribe to that topic or have offsets in it.
   */
  list_groups: { groupId?: string; topic?: string };
  describe_group: { groupId: string };
  fetch_offsets: { groupId: string };
  list_group_topics: { groupId: string };
  list_rebalances: { groupId: string };
  /**
   * Completes once the generation that the member has joined is complete. Errors: UnknownMember: the member was removed
   * in the meantime. RebalanceInProgress: it must rejoin.
   */
  await_join: { groupId: string; memberId: string };
  /**
   * Completes once the generation's leader has sent the assignment. Errors: UnknownMember. RebalanceInProgress: the
   * generation has ended, so the member must rejoin. IllegalGeneration: the generation has not begun yet.
   */
  await_sync: { groupId: string; memberId: string; generation: number };
}

export type GroupQueryType = keyof GroupQueryMembers;

export interface GroupQueryValue {
  /** Sorted by id, in code-unit order. */
  list_groups: GroupListing[];
  describe_group: GroupDescription | undefined;
  /**
   * Sorted by topic and partition. Empty for an unknown group. A share group has start offsets, and only there
   * `finished` counts the later messages that will not be delivered again.
   */
  fetch_offsets: (Omit<CommittedOffset, 'committedAt'> & { finished?: number })[];
  /**
   * The existing topics in which the group has a committed offset, or a member with a partition. Sorted by name, and
   * empty for an unknown group.
   */
  list_group_topics: GroupTopic[];
  /** The rebalances that the responding node has seen, newest first. Undefined for an unknown group. */
  list_rebalances: RecordedRebalance[] | undefined;
  await_join: JoinedGroup;
  await_sync: { assignment: string };
}
