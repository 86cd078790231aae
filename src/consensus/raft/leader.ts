/** The leader (paper 5.3, 5.4.2; thesis 6.2, 6.4, 3.10): its log, its timers, and the work that it does once a turn. */
import { assert } from '../../base/errors/assert.ts';
import type { PackedPayloads } from './entries.ts';
import { abortTransfer, driveTransfer, orderElection, becomeFollower } from './elections.ts';
import { appendToLog, commitTo } from './log-writing.ts';
import { lastLogIndex, termAt } from './log.ts';
import { completeChange } from './membership.ts';
import { latestConfiguration, sameMember, quorumIndex } from './configuration.ts';
import type { HeartbeatResponse } from './messages.ts';
import { startTimer } from './outputs.ts';
import { isQuorum, isVoter } from './peers.ts';
import { startProbe, type Progress } from './progress.ts';
import { driveReadRounds } from './read-index.ts';
import { replicate, sendAgainAfterLoss, sendHeartbeat } from './replication.ts';
import type { RaftState } from './state.ts';
import { isWellPacked } from './well-formed.ts';

/**
 * Drops payloads that name a closed admission, or that are malformed. The sender learns that its admission closed, so
 * nothing that it sends later can overtake what was dropped.
 */
export function propose(state: RaftState, admission: number, payloads: PackedPayloads): void {
  if (state.admission !== admission || !isWellPacked(payloads)) return;
  assert(state.role === 'leader', 'only a leader appends');
  const { count, data } = payloads;
  appendToLog(state, { firstIndex: lastLogIndex(state.log) + 1, term: state.term, count, data });
}

export function receiveHeartbeatResponse(state: RaftState, peer: Progress, response: HeartbeatResponse): void {
  peer.ackedRound = Math.max(peer.ackedRound, response.round);
  sendAgainAfterLoss(state, peer);
}

export function heartbeatFired(state: RaftState): void {
  startTimer(state, 'heartbeat');
  if (state.transfer !== null) state.transfer.ordered = false; // the order may have been lost
  for (const peer of state.peers) sendHeartbeat(state, peer);
}

/**
 * Steps down if no quorum has been heard from since the last check: the other nodes may have another leader (thesis
 * 6.2).
 */
export function checkQuorumFired(state: RaftState): void {
  const heard = isQuorum(state, (peer) => peer.active);
  for (const peer of state.peers) {
    peer.activeBefore = peer.active;
    peer.active = false;
  }
  if (heard) startTimer(state, 'checkQuorum');
  else becomeFollower(state, state.term, null);
}

export function peerDisconnected(state: RaftState, peer: Progress): void {
  peer.active = false;
  peer.activeBefore = false;
  startProbe(peer, peer.matchIndex + 1);
  if (sameMember(state.transfer?.to ?? null, peer.member)) abortTransfer(state);
}

/** Does, once a turn, everything that the turn's inputs have made possible. */
export function driveLeader(state: RaftState): void {
  advanceCommit(state);
  completeChange(state);
  driveReadRounds(state);
  driveTransfer(state);
  for (const peer of state.peers) replicate(state, peer);
  if (!isVoter(state) && latestConfiguration(state.configurations).index <= state.commitIndex) leaveCluster(state);
}

/**
 * Counts replicas only for entries of the current term (paper figure 8). This node counts itself once it has synced the
 * entry.
 */
function advanceCommit(state: RaftState): void {
  if (state.commitIndex === lastLogIndex(state.log)) return;
  const matched = state.peers.filter((peer) => peer.voter).map((peer) => peer.matchIndex);
  if (isVoter(state)) matched.push(state.persistence.index);
  const index = quorumIndex(matched);
  if (index > state.commitIndex && termAt(state.log, index) === state.term) commitTo(state, index);
}

/**
 * Called once this leader's removal is committed (thesis 4.2.2). It hands over to the most up-to-date remaining voter.
 */
function leaveCluster(state: RaftState): void {
  let successor: Progress | undefined;
  for (const peer of state.peers) {
    if (peer.voter && peer.connected && peer.matchIndex > (successor?.matchIndex ?? 0)) successor = peer;
  }
  if (successor !== undefined) orderElection(state, successor);
  becomeFollower(state, state.term, null);
}
