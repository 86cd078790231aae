/**
 * Configuration changes, one member at a time (thesis 4.1, 4.2.1). A change is allowed only after a commit in the
 * current term (the bug found in 2015), once the previous configuration is committed, and if the remaining voters can
 * still form a quorum.
 */
import { unreachable } from '../../base/errors/assert.ts';
import {
  includesMember,
  latestConfiguration,
  packConfiguration,
  sameMember,
  withoutMember,
  majorityOf,
} from './configuration.ts';
import { appendToLog } from './log-writing.ts';
import { lastLogIndex } from './log.ts';
import type { Configuration, Member, MembershipChange, RefusalReason } from './messages.ts';
import { answerRequest } from './outputs.ts';
import { currentConfiguration, findPeer } from './peers.ts';
import { isReachable } from './progress.ts';
import { hasCommittedInTerm } from './read-index.ts';
import type { RaftState } from './state.ts';

export function changeMembership(state: RaftState, id: number, change: MembershipChange): void {
  const outcome = state.role === 'leader' ? nextConfiguration(state, change) : 'notLeader';
  if (typeof outcome === 'string') {
    answerRequest(state, id, outcome);
    return;
  }
  const index = lastLogIndex(state.log) + 1;
  appendToLog(state, { firstIndex: index, term: state.term, ...packConfiguration(outcome) });
  state.change = { id, index };
}

function nextConfiguration(state: RaftState, change: MembershipChange): Configuration | RefusalReason {
  const pending = latestConfiguration(state.configurations).index > state.commitIndex;
  if (pending || !hasCommittedInTerm(state) || state.transfer !== null) return 'changeInProgress';
  switch (change.kind) {
    case 'addLearner':
      return withLearner(currentConfiguration(state), change.member);
    case 'promote':
      return withPromoted(state, change.member);
    case 'remove':
      return withRemoved(state, change.member);
    default:
      return unreachable(change);
  }
}

function withLearner({ voters, learners }: Configuration, member: Member): Configuration | RefusalReason {
  if (includesMember([...voters, ...learners], member)) return 'alreadyMember';
  return { voters, learners: [...learners, member] };
}

function withPromoted(state: RaftState, member: Member): Configuration | RefusalReason {
  const { voters, learners } = currentConfiguration(state);
  // The node's former incarnation must be removed first. That takes two entries, never one swap.
  if (voters.some((voter) => voter.id === member.id)) return 'alreadyMember';
  if (!includesMember(learners, member)) return 'unknownMember';
  const peer = findPeer(state, member);
  const caughtUp =
    peer !== undefined &&
    isReachable(peer) &&
    lastLogIndex(state.log) - peer.matchIndex <= state.limits.promotionLagEntries;
  if (!caughtUp) return 'notCaughtUp';
  return { voters: [...voters, member], learners: withoutMember(learners, member) };
}

function withRemoved(state: RaftState, member: Member): Configuration | RefusalReason {
  const { voters, learners } = currentConfiguration(state);
  if (includesMember(learners, member)) return { voters, learners: withoutMember(learners, member) };
  if (!includesMember(voters, member)) return 'unknownMember';
  if (voters.length === 1) return 'lastVoter';
  const remaining = withoutMember(voters, member);
  const present = remaining.filter((voter) => {
    const peer = findPeer(state, voter);
    return sameMember(voter, state.self) || (peer !== undefined && isReachable(peer));
  });
  return present.length >= majorityOf(remaining.length) ? { voters: remaining, learners } : 'noQuorum';
}

/** Called once the change's entry is committed. */
export function completeChange(state: RaftState): void {
  if (state.change === null || state.change.index > state.commitIndex) return;
  answerRequest(state, state.change.id, null);
  state.change = null;
}
