/** The status that a node reports. */
import { firstLogIndex, lastLogIndex, lastLogTerm } from './log.ts';
import type { Configuration, Member, Leadership } from './messages.ts';
import { currentConfiguration, isVoter } from './peers.ts';
import { isReachable } from './progress.ts';
import type { RaftState } from './state.ts';
import { leadershipOf } from './turn.ts';

export interface FollowerStatus {
  readonly member: Member;
  readonly matchIndex: number;
  /**
   * Whether the member's threads run, as far as this node knows, and it sent a message within the last two timeouts.
   */
  readonly connected: boolean;
}

export interface RaftStatus extends Leadership {
  readonly voter: boolean;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly firstLogIndex: number;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
  readonly snapshotIndex: number;
  readonly configuration: Configuration;
  /** On a leader, its view of each other member. Empty on other nodes. */
  readonly followers: readonly FollowerStatus[];
}

export function raftStatus(state: RaftState): RaftStatus {
  const followers = state.role === 'leader' ? state.peers : [];
  return {
    ...leadershipOf(state),
    voter: isVoter(state),
    commitIndex: state.commitIndex,
    appliedIndex: state.applying.appliedIndex,
    firstLogIndex: firstLogIndex(state.log),
    lastLogIndex: lastLogIndex(state.log),
    lastLogTerm: lastLogTerm(state.log),
    snapshotIndex: state.snapshot.index,
    configuration: currentConfiguration(state),
    followers: followers.map((peer) => ({
      member: peer.member,
      matchIndex: peer.matchIndex,
      connected: isReachable(peer),
    })),
  };
}
