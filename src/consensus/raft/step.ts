/**
 * Applies one input to the state in place. What the input asks of the shell accumulates for the turn's `Ready`. Message
 * terms are compared only here (paper 5.1): the functions called from here see messages of the current term only.
 */
import { assert, unreachable } from '../../base/errors/assert.ts';
import { sameMember } from './configuration.ts';
import {
  abortTransfer,
  answerVote,
  becomeFollower,
  campaign,
  campaignSoon,
  electionSoonFired,
  endLease,
  isWithinLease,
  receivePreVote,
  receivePreVoteResponse,
  receiveVote,
  receiveVoteResponse,
  startElection,
  transferLeadership,
} from './elections.ts';
import { respondToHeartbeat, onLeaderMessage, receiveAppend, receiveHeartbeat } from './follower.ts';
import { checkQuorumFired, heartbeatFired, peerDisconnected, propose, receiveHeartbeatResponse } from './leader.ts';
import { changeMembership } from './membership.ts';
import type { Input, Member, RaftMessage, TimerName } from './messages.ts';
import { findPeer, isVoter } from './peers.ts';
import { startProbe } from './progress.ts';
import { receiveRead, receiveReadIndexRequest, receiveReadIndexResponse } from './read-index.ts';
import { receiveAppendResponse } from './replication.ts';
import {
  receiveInstallResponse,
  receiveInstallSnapshot,
  receiveSnapshotChunk,
  snapshotDurable,
  snapshotRestored,
} from './snapshots.ts';
import type { RaftState } from './state.ts';
import { isWellFormedAppend } from './well-formed.ts';

export function step(state: RaftState, input: Input): void {
  switch (input.kind) {
    case 'message':
      receiveMessage(state, input.message);
      return;
    case 'propose':
      propose(state, input.admission, input.payloads);
      return;
    case 'read':
      receiveRead(state, input.id);
      return;
    case 'timer':
      timerFired(state, input.timer);
      return;
    case 'persisted':
      persisted(state, input.sequence);
      return;
    case 'pull':
      pulled(state, input.bytes, input.appliedIndex);
      return;
    case 'campaign':
      campaign(state);
      return;
    case 'peerUp':
      peerUp(state, input.member);
      return;
    case 'peerDown':
      peerDown(state, input.member);
      return;
    case 'changeMembership':
      changeMembership(state, input.id, input.change);
      return;
    case 'transferLeadership':
      transferLeadership(state, input.id, input.to);
      return;
    case 'snapshotDurable':
      snapshotDurable(state, input.index);
      return;
    case 'snapshotChunk':
      receiveSnapshotChunk(state, input);
      return;
    case 'snapshotRestored':
      snapshotRestored(state, input.index, input.ok);
      return;
    default:
      return unreachable(input);
  }
}

function timerFired(state: RaftState, timer: TimerName): void {
  switch (timer) {
    case 'election':
      campaign(state);
      return;
    case 'electionSoon':
      electionSoonFired(state);
      return;
    case 'leaderLease':
      endLease(state);
      return;
    case 'heartbeat':
      if (state.role === 'leader') heartbeatFired(state);
      return;
    case 'checkQuorum':
      if (state.role === 'leader') checkQuorumFired(state);
      return;
    case 'transfer':
      abortTransfer(state);
      return;
    default:
      return unreachable(timer);
  }
}

function peerUp(state: RaftState, member: Member): void {
  const peer = findPeer(state, member);
  if (peer === undefined) return;
  peer.connected = true;
  if (state.role === 'leader') startProbe(peer, peer.matchIndex + 1);
}

/** Reports that the member's threads have ended, which silence alone never proves. */
function peerDown(state: RaftState, member: Member): void {
  const peer = findPeer(state, member);
  if (peer !== undefined) {
    peer.connected = false;
    if (state.role === 'leader') peerDisconnected(state, peer);
  }
  if (state.role !== 'leader' && sameMember(state.leader, member)) {
    becomeFollower(state, state.term, null);
    campaignSoon(state);
  }
}

/** Handles the completion of a write. One that is not for the pending write is late, and proves nothing. */
function persisted(state: RaftState, sequence: number): void {
  const { persistence } = state;
  const { pending } = persistence;
  if (pending?.sequence !== sequence) return;
  persistence.term = pending.term;
  persistence.vote = pending.vote;
  persistence.index = pending.index;
  persistence.pending = null;
}

function pulled(state: RaftState, bytes: number, appliedIndex: number): void {
  const { applying, receiving } = state;
  // The state machine may report this before it reports that it has restored the snapshot.
  const limit = receiving?.restoring === true ? receiving.snapshot.index : applying.handedIndex;
  assert(appliedIndex <= limit, `applied ${appliedIndex} of ${limit}`);
  applying.creditBytes += bytes;
  applying.appliedIndex = Math.max(applying.appliedIndex, appliedIndex);
}

// ------------------------------------------------------------ messages

function receiveMessage(state: RaftState, message: RaftMessage): void {
  if (!sameMember(message.to, state.self)) return; // for an incarnation that no longer exists
  // Drops the message, as a network might, which is always safe.
  if (message.kind === 'appendEntries' && !isWellFormedAppend(message)) return;
  if (message.kind === 'requestPreVote') {
    receivePreVote(state, message);
    return;
  }
  if (message.term > state.term && !onHigherTerm(state, message)) return;
  if (message.term < state.term) respondToStale(state, message);
  else dispatch(state, message);
}

/**
 * Returns false if the message must be ignored. Otherwise its term is now the current one, or the message needs none.
 */
function onHigherTerm(state: RaftState, message: RaftMessage): boolean {
  if (message.kind === 'preVoteResponse' && message.granted) {
    receivePreVoteResponse(state, message); // carries the term that this node would enter
    return false;
  }
  // A member that was removed or cut off may not depose a live leader (thesis 4.2.3).
  if (message.kind === 'requestVote' && isWithinLease(state) && !message.leadershipTransfer) return false;
  becomeFollower(state, message.term, null);
  return true;
}

/** Sends the current term to leaders and candidates of an older one. Other messages of an older term are void. */
function respondToStale(state: RaftState, message: RaftMessage): void {
  switch (message.kind) {
    case 'requestVote':
      answerVote(state, message, false);
      return;
    case 'appendEntries':
    case 'heartbeat':
    case 'installSnapshot':
      respondToHeartbeat(state, message.from, 0);
      return;
    case 'preVoteResponse':
      receivePreVoteResponse(state, message);
      return;
    default:
  }
}

function dispatch(state: RaftState, message: RaftMessage): void {
  switch (message.kind) {
    case 'requestVote':
    case 'requestPreVote': // answered before terms were compared
      receiveVote(state, message);
      return;
    case 'voteResponse':
      receiveVoteResponse(state, message);
      return;
    case 'preVoteResponse':
      receivePreVoteResponse(state, message);
      return;
    case 'appendEntries':
      onLeaderMessage(state, message.from);
      receiveAppend(state, message);
      return;
    case 'heartbeat':
      onLeaderMessage(state, message.from);
      receiveHeartbeat(state, message);
      return;
    case 'installSnapshot':
      onLeaderMessage(state, message.from);
      receiveInstallSnapshot(state, message);
      return;
    case 'appendResponse':
    case 'heartbeatResponse':
    case 'installSnapshotResponse':
      receiveFollowerResponse(state, message);
      return;
    case 'timeoutNow':
      if (state.role === 'follower' && isVoter(state)) startElection(state, true);
      return;
    case 'readIndexRequest':
      receiveReadIndexRequest(state, message);
      return;
    case 'readIndexResponse':
      receiveReadIndexResponse(state, message);
      return;
    default:
      return unreachable(message);
  }
}

type FollowerResponse = Extract<
  RaftMessage,
  { kind: 'appendResponse' | 'heartbeatResponse' | 'installSnapshotResponse' }
>;

function receiveFollowerResponse(state: RaftState, message: FollowerResponse): void {
  const peer = state.role === 'leader' ? findPeer(state, message.from) : undefined;
  if (peer === undefined) return;
  peer.active = true;
  if (message.kind === 'appendResponse') receiveAppendResponse(state, peer, message);
  else if (message.kind === 'heartbeatResponse') receiveHeartbeatResponse(state, peer, message);
  else receiveInstallResponse(state, peer, message);
}
