/** A member of a consumer group as plain, frozen data. */
import type { Assignment } from './assignors.js';
import type { StreamsMember } from './streams/model.js';

/** A way to assign partitions: its name, and this member's data for it. */
export interface GroupProtocol {
  readonly name: string;
  readonly metadata: string;
}

export interface GroupMember {
  readonly memberId: string;
  /** Only for static members. The next member that joins with the same instance id replaces this one (KIP-345). */
  readonly instanceId?: string;
  /** Only for Kafka clients. `host` has Kafka's form, such as `/127.0.0.1`. */
  readonly client?: { readonly id: string; readonly host: string };
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  /** In order of preference, with distinct names. */
  readonly protocols: readonly GroupProtocol[];
  /** The latest assignment, '' before the first. It is in force only while the group is Stable. */
  readonly assignment: string;
  /**
   * Whether the member has done its part: joined while the group prepares, and synced afterwards. Under the consumer
   * protocol: whether it has exactly the partitions that it should have in the current generation.
   */
  readonly ready: boolean;
  /**
   * Only in groups of the consumer protocol. `assignment` is then empty, and so is `protocols`, unless the member still
   * uses the classic protocol.
   */
  readonly consumer?: ConsumerMember;
  /** Only in streams groups. */
  readonly streams?: StreamsMember;
}

/** Members of the consumer protocol have no `protocols`. */
export function usesClassicProtocol({ protocols }: GroupMember): boolean {
  return protocols.length > 0;
}

/** What a member of the consumer protocol (KIP-848) has. Partitions are grouped by the ids of their topics. */
export interface ConsumerMember {
  readonly clientId: string;
  readonly rackId?: string;
  /** The assignor that the member asks for. The one that most members ask for is used. */
  readonly assignor?: string;
  /** The names that it subscribes to. Such a topic need not exist. */
  readonly topics: readonly string[];
  /** It also subscribes to all topics whose names match this regular expression. */
  readonly pattern?: string;
  /** Only where ACLs restrict the member: the matching topics that it may describe. */
  readonly permitted?: readonly string[];
  /** The generation that the member has reached. 0: none. -2: the static member has left for a moment. */
  readonly memberEpoch: number;
  /** A request may still name it, since the member may have missed the answer with the next one. */
  readonly previousMemberEpoch: number;
  readonly assigned: Assignment;
  /** What the member must stop reading before another one gets it. */
  readonly revoking: Assignment;
  /** What it should have in the current generation of the group. */
  readonly target: Assignment;
  /** The epochs in which it received what it has or is revoking. Since then, no other member has read that. */
  readonly received?: readonly { readonly memberEpoch: number; readonly partitions: Assignment }[];
}

export function frozenMember(member: GroupMember): GroupMember {
  if (!Object.isFrozen(member.protocols)) {
    member.protocols.forEach(Object.freeze);
    Object.freeze(member.protocols);
  }
  if (member.consumer !== undefined && !Object.isFrozen(member.consumer)) freezeConsumer(member.consumer);
  return Object.freeze(member);
}

function freezeConsumer(consumer: ConsumerMember): void {
  const received = Object.freeze(consumer.received)?.map((each) => Object.freeze(each).partitions) ?? [];
  for (const partitions of [consumer.assigned, consumer.revoking, consumer.target, ...received]) {
    if (Object.isFrozen(partitions)) continue;
    Object.values(partitions).forEach(Object.freeze);
    Object.freeze(partitions);
  }
  Object.freeze(consumer.topics);
  Object.freeze(consumer.permitted);
  Object.freeze(consumer);
}

export function metadataOf({ protocols }: GroupMember, protocol: string): string {
  return protocols.find(({ name }) => name === protocol)?.metadata ?? '';
}
