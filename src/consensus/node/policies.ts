/** The settings of the four policies by which a Raft node saves wake-ups and syncs. Only the simulator varies them. */
import { FOLLOWER_QUIESCES_AFTER } from '../raft/quiescence.ts';
import { LinkLimits } from '../transport/limits.ts';

export interface NodePolicies {
  /** A follower quiesces after this many idle heartbeats, and a leader after twice as many. Infinity: never. */
  readonly quiescesAfterHeartbeats: number;
  /** A leader holds the messages for spare followers after this many turns in quick succession. Infinity: never. */
  readonly busyAfterTurns: number;
  /** How long a deferrable proposal may wait for another input, with which it then shares a sync. */
  readonly deferMs: number;
  /** How long committed entries are collected for the store, if no client waits for their results at this node. */
  readonly collectMs: number;
}

export const DEFAULT_POLICIES: NodePolicies = {
  quiescesAfterHeartbeats: FOLLOWER_QUIESCES_AFTER,
  busyAfterTurns: LinkLimits.busyAfterTurns,
  deferMs: 10,
  collectMs: 10,
};
