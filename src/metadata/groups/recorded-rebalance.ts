/** A rebalance with its causes, as `rebalance-history.ts` keeps it. Types only. */
import type { GroupType } from './group-record.js';

export interface RecordedRebalance<Cause = RebalanceCause> {
  /** When it began, in milliseconds since 1970. */
  readonly at: number;
  /** Until the group was stable or empty. Null: it goes on, or the next one has interrupted it. */
  readonly durationMs: number | null;
  readonly protocol: GroupType;
  /** The generation that it leads to. The consumer protocol calls it the group epoch. */
  readonly generation: number;
  /** The number of members in that generation, and the ids of the first 20. */
  readonly members: number;
  readonly memberIds: readonly string[];
  /** The first one has begun it. The others are members that came or went while the group was waiting for joins. */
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
  /** A sentence for people. */
  readonly message: string;
  /** Milliseconds since 1970. */
  readonly at: number;
  /** Null if no member is the cause. */
  readonly memberId: string | null;
  /** Only for static members. */
  readonly instanceId: string | null;
  readonly clientId: string | null;
}
