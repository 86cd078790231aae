/**
 * A bounded exploration: its start, the events that may follow, and how often each may happen. Everything within the
 * bound is explored in every order.
 */
import type { MembershipChange, RaftMessage, TimerName } from '../../src/consensus/raft/messages.ts';

/** Events that the bound counts, each at most 14 times. `UNLIMITED` events are not counted. */
export const COUNTED = [
  'drop',
  'duplicate',
  'crash',
  'election',
  'heartbeat',
  'lease',
  'checkQuorum',
  'propose',
  'read',
  'change',
  'snapshot',
  'transfer',
  'together',
] as const;
export type Counted = (typeof COUNTED)[number];
export type Allowance = Readonly<Record<Counted, number>>;

export const UNLIMITED = 15;

/** Events that are not named never happen. */
export function allowance(some: Partial<Allowance>): Allowance {
  return Object.fromEntries(COUNTED.map((each) => [each, some[each] ?? 0])) as unknown as Allowance;
}

/** The allowance that each timer uses up when it fires. */
export const COUNTED_TIMERS: Readonly<Record<TimerName, Counted>> = {
  election: 'election',
  electionSoon: 'election',
  leaderLease: 'lease',
  heartbeat: 'heartbeat',
  checkQuorum: 'checkQuorum',
  transfer: 'transfer',
};

/** The way to a scenario's start: turns of the same core, in a fixed order. */
export type Preparation =
  | { readonly fire: TimerName; readonly node: number }
  | { readonly propose: number }
  /** The position of a change in the scenario's list. */
  | { readonly change: number }
  | { readonly snapshot: number }
  | { readonly crash: number }
  | { readonly restart: number }
  /** Delivers messages until none is in flight. Messages to other nodes than these are lost. */
  | { readonly settle: readonly number[] }
  /** Delivers one message of this kind. The others stay in flight. */
  | { readonly deliver: RaftMessage['kind']; readonly node: number }
  | { readonly lose: RaftMessage['kind']; readonly node: number };

export interface Scenario {
  readonly name: string;
  /** The explored behaviour, in a few words. */
  readonly about: string;
  readonly voters: readonly number[];
  readonly learners?: readonly number[];
  readonly preparations: readonly Preparation[];
  readonly maximumTerm: number;
  readonly maximumInFlight: number;
  readonly allowed: Partial<Allowance>;
  /** Membership changes that a leader may receive, each at any time while `change` allows it. */
  readonly changes?: readonly MembershipChange[];
  /** Nodes are notified when another one ends or returns (`peerDown`, `peerUp`). */
  readonly peerNews?: boolean;
}

export function nodesOf({ voters, learners = [] }: Scenario): number[] {
  return [...voters, ...learners].sort((left, right) => left - right);
}
