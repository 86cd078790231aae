/**
 * The reasons that clients give in JoinGroup and LeaveGroup (KIP-800). They are not in the metadata log. Brokers pass
 * them to the host, which keeps them across broker restarts and adds them to the rebalance causes.
 */
import type { RebalanceCause, RecordedRebalance } from '../../../metadata/groups/recorded-rebalance.ts';
import { setNewest } from '../../../base/collections/recent-map.ts';
import { truncateString } from './truncate-string.ts';

export type Rebalance = RecordedRebalance<
  RebalanceCause & {
    /** The reason that the client sent in JoinGroup or LeaveGroup. The Java client sends one. */
    readonly clientReason: string | null;
  }
>;

export interface GivenReason {
  readonly kind: 'reason';
  readonly request: 'join' | 'leave';
  readonly groupId: string;
  /** The instance id of a static member, and otherwise the member id. */
  readonly member: string;
  /** Null if the request could have carried a reason but did not. */
  readonly text: string | null;
  readonly unixMs: number;
}

const MAX_MEMBERS = 2_000;
const MAX_REASONS_OF_MEMBER = 20;

const REQUESTS: Partial<Record<RebalanceCause['kind'], GivenReason['request']>> = {
  joined: 'join',
  left: 'leave',
  'subscription-changed': 'join',
  'partitions-revoked': 'join',
  'leader-rejoined': 'join',
  'member-rejoined': 'join',
};

export class GivenReasons {
  /** Each member's reasons, newest first. Members are ordered from least to most recently active. */
  readonly #known = new Map<string, readonly GivenReason[]>();

  add(reason: GivenReason): void {
    const key = JSON.stringify([reason.request, reason.groupId, reason.member]);
    const known = this.#known.get(key) ?? [];
    if (reason.text === (known[0]?.text ?? null)) return;
    setNewest(this.#known, key, [reason, ...known].slice(0, MAX_REASONS_OF_MEMBER), MAX_MEMBERS);
  }

  /** The reason in the member's last request before the cause took effect. */
  find(groupId: string, { kind, memberId, instanceId, at }: RebalanceCause): string | null {
    const [byInstance, byId] = [instanceId, memberId].map((member) => {
      const key = JSON.stringify([REQUESTS[kind], truncateString(groupId), member && truncateString(member)]);
      return this.#known.get(key)?.find(({ unixMs }) => unixMs <= at);
    });
    return (byId ?? byInstance)?.text ?? null;
  }

  reset(): void {
    this.#known.clear();
  }
}
