/** A rebalance with its causes, as `rebalance-history.ts` keeps it. Types only. */
import type { GroupType } from './group-record.ts';

export interface RecordedRebalance<Cause = RebalanceCause> {
  /** When the rebalance began, in milliseconds since the Unix epoch. */
  readonly at: number;
  /**
   * The time until the group was stable or empty. Null if the rebalance is still in progress, or the next one
   * interrupted it.
   */
  readonly durationMs: number | null;
  readonly protocol: GroupType;
  /** The generation that the rebalance produces. The consumer protocol calls it the group epoch. */
  readonly generation: number;
  /** The number of members in that generation, and the ids of the first 20. */
  readonly members: number;
  readonly memberIds: readonly string[];
  /**
   * The first cause triggered the rebalance. The others are members that joined or left while the group was waiting for
   * joins.
   */
  readonly causes: readonly [Cause, ...Cause[]];
}

export interface RebalanceCause {
  readonly kind:
    | 'joined'
    | 'left'
    | 'session-timeout'
    | 'rebalance-timeout'
    | 'subscription-changed'
    | 'topics-changed'
    | 'partitions-revoked'
    | 'leader-rejoined'
    | 'member-rejoined'
    | 'evicted'
    | 'forced';
  /** A human-readable sentence. */
  readonly message: string;
  /** When the cause occurred, in milliseconds since the Unix epoch. */
  readonly at: number;
  /** Null if no member is the cause. */
  readonly memberId: string | null;
  /** Only for static members. */
  readonly instanceId: string | null;
  readonly clientId: string | null;
}
