/** The queries about consumer groups and the types of their answers. `answer-group-query.ts` answers them. */
import type { Claims } from './operations.js';
import type { ConsumerMember, GroupMember } from './group-member.js';
import type { GroupState, GroupType, SubscribedTopic } from './group-record.js';
import type { CommittedOffset } from './offsets.js';
import type { RecordedRebalance } from './recorded-rebalance.js';
import type { StreamsMember, StreamsState, Tasks } from './streams/model.js';

export interface GroupListing {
  groupId: string;
  state: GroupState;
  /** '' in a group that only stores offsets. */
  protocolType: string;
  /** Absent in classic groups. `consumer`: the protocol of KIP-848. `share`: a queue (KIP-932). */
  type?: Exclude<GroupType, 'classic'>;
  /** Only after members of that protocol have left, until the next heartbeat: the generation of the targets. */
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
  /** Only for Kafka clients, while the group rebalances. */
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
  /** Only if a static member has replaced the leader of a stable group. It need not assign partitions. */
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
   * With `groupId` only that group, if it exists: its state without its members, of which there may be many. With
   * `topic` only the groups that subscribe to it or have offsets in it.
   */
  list_groups: { groupId?: string; topic?: string };
  describe_group: { groupId: string };
  fetch_offsets: { groupId: string };
  list_group_topics: { groupId: string };
  list_rebalances: { groupId: string };
  /**
   * Answered once the generation that the member has joined is complete. UnknownMember: the member was removed in the
   * meantime. RebalanceInProgress: it must join again.
   */
  await_join: { groupId: string; memberId: string };
  /**
   * Answered once the generation's leader has sent the assignment. UnknownMember. RebalanceInProgress: the generation
   * has ended, join again. IllegalGeneration: it has not begun yet.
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
  /** Those that the answering node has seen, the newest first. Undefined for an unknown group. */
  list_rebalances: RecordedRebalance[] | undefined;
  await_join: JoinedGroup;
  await_sync: { assignment: string };
}
