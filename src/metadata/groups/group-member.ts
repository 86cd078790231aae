/** A member of a consumer group as plain, frozen data. */
import type { Assignment } from './assignors.ts';
import type { StreamsMember } from './streams/model.ts';

/** An assignment protocol: its name, and this member's metadata for it. */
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
   * Whether the member has completed the current rebalance phase: it has joined in PreparingRebalance, or synced
   * afterwards. Under the consumer protocol: whether it owns exactly its target partitions for the current generation.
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

/** The state of a consumer protocol (KIP-848) member. Partitions are grouped by topic id. */
export interface ConsumerMember {
  readonly clientId: string;
  readonly rackId?: string;
  /** The member's preferred server-side assignor. The group uses the one that most members prefer. */
  readonly assignor?: string;
  /** The names of the subscribed topics, which need not exist. */
  readonly topics: readonly string[];
  /** A regular expression. The member also subscribes to all topics whose names match it. */
  readonly pattern?: string;
  /** Only where ACLs restrict the member: the matching topics that it may describe. */
  readonly permitted?: readonly string[];
  /** The generation that the member has reached. 0: none yet. -2: the static member has left temporarily. */
  readonly memberEpoch: number;
  /**
   * The previous member epoch. Requests may still use it, since the member may have missed the response with the new
   * one.
   */
  readonly previousMemberEpoch: number;
  readonly assigned: Assignment;
  /** The partitions that the member must revoke before another member gets them. */
  readonly revoking: Assignment;
  /** The member's target assignment in the group's current generation. */
  readonly target: Assignment;
  /**
   * The epochs in which the member received its assigned and revoking partitions. No other member has owned them since.
   */
  readonly received?: readonly { readonly memberEpoch: number; readonly partitions: Assignment }[];
}

export function metadataOf({ protocols }: GroupMember, protocol: string): string {
  return protocols.find(({ name }) => name === protocol)?.metadata ?? '';
}
