/**
 * Linearizable reads without log entries (thesis 6.4). A read joins the next round of messages to the quorum, and the
 * leader remembers its commit index at the start of that round. Once the round has confirmed that it still leads, the
 * read may be answered from the state at that index. Rounds are numbered in ascending order within a term. Followers
 * ask the leader. There are no leases, and no clock is used.
 */
import { must } from '../../base/errors/assert.ts';
import { sameMember } from './configuration.ts';
import { termAt } from './log.ts';
import type { ReadIndexRequest, ReadIndexResponse } from './messages.ts';
import { send } from './outputs.ts';
import { isQuorum } from './peers.ts';
import { sendHeartbeat } from './replication.ts';
import type { RaftState, WaitingRead } from './state.ts';

/**
 * A follower resends an unanswered ReadIndex request after this many heartbeats, since the read's own round and its
 * neighbours send three.
 */
const HEARTBEATS_BEFORE_RESEND = 4;

/** Whether the leader has committed an entry of its own term. Only then is its commit index known to be the newest. */
export function hasCommittedInTerm(state: RaftState): boolean {
  return state.leader !== null && termAt(state.log, state.commitIndex) === state.term;
}

export function receiveRead(state: RaftState, id: number): void {
  if (state.role === 'leader') addWaitingRead(state, { id, from: null });
  else if (state.leader === null || state.forwarded.waiting.length >= state.limits.maxWaitingReads) refuse(state, [id]);
  else state.forwarded.waiting.push(id);
}

// ------------------------------------------------------------ the leader's side

export function receiveReadIndexRequest(state: RaftState, request: ReadIndexRequest): void {
  const read = { id: request.id, from: request.from };
  if (state.role !== 'leader') answerRead(state, read, null);
  else if (!isKnown(state, read)) addWaitingRead(state, read);
}

/** Whether this read is already waiting, because the follower has resent its request. */
function isKnown(state: RaftState, read: WaitingRead): boolean {
  const same = (each: WaitingRead): boolean => each.id === read.id && sameMember(each.from, read.from);
  return state.reads.waiting.some(same) || (state.reads.running?.reads.some(same) ?? false);
}

function addWaitingRead(state: RaftState, read: WaitingRead): void {
  if (state.reads.waiting.length >= state.limits.maxWaitingReads) answerRead(state, read, null);
  else state.reads.waiting.push(read);
}

/** Ends the running round if a quorum has answered it, and starts the next one for all waiting reads. */
export function driveReadRounds(state: RaftState): void {
  confirmRound(state);
  const { reads } = state;
  if (reads.running !== null || reads.waiting.length === 0 || !hasCommittedInTerm(state)) return;
  reads.round += 1;
  reads.running = { index: state.commitIndex, reads: reads.waiting };
  reads.waiting = [];
  for (const peer of state.peers) if (peer.voter) sendHeartbeat(state, peer);
  confirmRound(state);
}

function confirmRound(state: RaftState): void {
  const { running, round } = state.reads;
  if (running === null || !isQuorum(state, (peer) => peer.ackedRound >= round)) return;
  state.reads.running = null;
  for (const read of running.reads) answerRead(state, read, running.index);
}

function answerRead(state: RaftState, read: WaitingRead, index: number | null): void {
  if (read.from === null) {
    state.outputs.readAnswers.push({ id: read.id, index });
    return;
  }
  const response = {
    kind: 'readIndexResponse',
    to: read.from,
    from: state.self,
    term: state.term,
    id: read.id,
  } as const;
  send(state, index === null ? response : { ...response, index });
}

/** Refuses the waiting reads, since this node no longer leads and cannot confirm them. */
export function refuseLeaderReads(state: RaftState): void {
  const { running, waiting } = state.reads;
  for (const read of [...(running?.reads ?? []), ...waiting]) answerRead(state, read, null);
  state.reads = { round: 0, running: null, waiting: [] };
}

// ------------------------------------------------------------ the follower's side

/** Sends the leader one ReadIndex request for all reads that have arrived since the last one. */
export function requestReadIndex(state: RaftState): void {
  const ids = state.forwarded.waiting;
  if (ids.length === 0 || state.forwarded.asked.length >= state.limits.maxForwardedReadGroups) return;
  state.forwarded.waiting = [];
  state.forwarded.asked.push({ ids, heartbeats: 0 });
  sendReadIndexRequest(state, ids);
}

/** Resends ReadIndex requests that have timed out, since they were probably lost. */
export function resendReadIndexRequests(state: RaftState): void {
  for (const group of state.forwarded.asked) {
    group.heartbeats += 1;
    if (group.heartbeats < HEARTBEATS_BEFORE_RESEND) continue;
    group.heartbeats = 0;
    sendReadIndexRequest(state, group.ids);
  }
}

function sendReadIndexRequest(state: RaftState, ids: readonly number[]): void {
  const to = must(state.leader, 'a leader to ask');
  send(state, { kind: 'readIndexRequest', to, from: state.self, term: state.term, id: must(ids[0], 'a read') });
}

export function receiveReadIndexResponse(state: RaftState, response: ReadIndexResponse): void {
  const group = state.forwarded.asked.find(({ ids }) => ids[0] === response.id);
  if (group === undefined) return;
  state.forwarded.asked = state.forwarded.asked.filter((each) => each !== group);
  for (const id of group.ids) state.outputs.readAnswers.push({ id, index: response.index ?? null });
}

/** Refuses the reads that were forwarded to a leader that is now gone. */
export function refuseForwardedReads(state: RaftState): void {
  const { waiting, asked } = state.forwarded;
  refuse(state, [...asked.flatMap(({ ids }) => ids), ...waiting]);
  state.forwarded = { waiting: [], asked: [] };
}

function refuse(state: RaftState, ids: readonly number[]): void {
  for (const id of ids) state.outputs.readAnswers.push({ id, index: null });
}
