/**
 * A consumer group as frozen data. Members are in the order in which they joined, and if the leader leaves, the first
 * remaining one replaces it. Offsets are stored beside the group, so that a commit does not change it. `rebalance.ts`
 * changes the state. Kafka's state Dead is a group without a record.
 */
import type { GroupMember } from './group-member.ts';
import type { MemberList } from './member-list.ts';
import type { CommittedOffset, OffsetTable } from './offsets.ts';
import type { StreamsState } from './streams/model.ts';

/**
 * Empty: no members, but possibly offsets. PreparingRebalance: waiting until every member has joined the next
 * generation. CompletingRebalance: waiting for the leader's assignment. Stable: every member can fetch its assignment.
 * Under the consumer protocol a group is Empty, Reconciling while some members do not have their partitions yet, or
 * Stable. A streams group is NotReady while its topics are missing or do not fit.
 */
export type GroupState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Reconciling' | 'NotReady';

/** A topic as it was when the partitions were last assigned. */
export interface SubscribedTopic {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: number;
}

/** Each group type has its own folder, and a row in `group-types.ts`. */
export type GroupType = 'classic' | 'consumer' | 'share' | 'streams';

export interface Group {
  readonly groupId: string;
  readonly type: GroupType;
  readonly state: GroupState;
  /** Unix ms. */
  readonly stateSince: number;
  /** '' in a simple group, which only stores offsets and never had members. */
  readonly protocolType: string;
  /** The protocol of the current generation. '' before the first. */
  readonly protocol: string;
  /** 0 before the first generation. Grows by one each time that all members have joined. */
  readonly generation: number;
  /** '' without members. */
  readonly leader: string;
  readonly members: MemberList;
  /**
   * Only in groups with epochs: the existing topics that members subscribe to, by name.
   * `generation` is then Kafka's group epoch, `protocol` the assignor, and there is no leader.
   */
  readonly subscribed?: readonly SubscribedTopic[];
  /** Only in share groups of strict brokers: the partitions that members have ever subscribed to. */
  readonly prepared?: readonly SubscribedTopic[];
  /** The generation of the target assignment. Set only from the time a member leaves until the next heartbeat. */
  readonly assignmentEpoch?: number;
  /** Only in streams groups. */
  readonly streams?: StreamsState;
  /**
   * The topics with which the current classic generation began. Set only once Kafka clients have changed during the
   * generation.
   */
  readonly generationTopics?: readonly string[];
  /** The ids with which Kafka clients are about to join (KIP-394). `until` is in Unix ms. */
  readonly reserved?: readonly { readonly memberId: string; readonly until: number }[];
}

/** An invariant that holds for every group of a type. */
export type Condition = readonly [holds: (group: Group) => boolean, sentence: string];

export class GroupRecord {
  readonly group: Group;
  readonly offsets: OffsetTable;

  constructor(group: Group, offsets: OffsetTable) {
    this.group = group;
    this.offsets = offsets;
  }
}

/** A group before or after a change, with the offsets that the other side lacks or has with another value. */
export interface GroupSide {
  readonly group: Group;
  /** Sorted by topic and partition. */
  readonly offsets: readonly CommittedOffset[];
}

/**
 * Whether the group has member epochs, as every type but classic does. The server then assigns, and each member follows
 * through heartbeats.
 */
export function hasEpochs(group: Group): group is Group & Required<Pick<Group, 'subscribed'>> {
  return group.type !== 'classic';
}

export function isReserved({ reserved = [] }: Group, memberId: string): boolean {
  return reserved.some((each) => each.memberId === memberId);
}

/**
 * A group with a plain array of members, as it is stored and displayed. In this form, `subscribed` distinguishes
 * consumer groups from classic ones.
 */
export type PlainGroup = Omit<Group, 'members' | 'type'> & {
  readonly type?: GroupType;
  readonly members: readonly GroupMember[];
};

export function plainGroup({ type, ...group }: Group, members = [...group.members]): PlainGroup {
  return { ...group, ...(UNNAMED_TYPES.includes(type) ? {} : { type }), members };
}

const UNNAMED_TYPES: readonly GroupType[] = ['classic', 'consumer'];
