/**
 * What a leader sends to each member, and when. Appends are pipelined while the logs match, and sent one at a time
 * until they do (paper 5.3, thesis 10.2.1). This runs once a turn, so that all proposals of the turn leave together.
 * The commit index travels with the next entries or heartbeat, since a message of its own would double the messages of
 * a single write.
 */
import { lastIndexOf, payloadBytes } from './entries.ts';
import { lastLogIndex, lastPositionNotAbove, sliceLog, termAt } from './log.ts';
import type { AppendResponse } from './messages.ts';
import { send } from './outputs.ts';
import { isFreshRefusal, noteMatch, noteSent, startProbe, startSnapshot, type Progress } from './progress.ts';
import { assert } from '../../base/errors/assert.ts';
import { pollTransfer } from './snapshots.ts';
import type { RaftState } from './state.ts';

export function replicate(state: RaftState, peer: Progress): void {
  if (!peer.connected || peer.state === 'snapshot') return;
  if (peer.state === 'probe') {
    if (peer.probeSent) return;
    peer.probeSent = true;
    sendAppend(state, peer, 0); // one entry at most, since a probe is often refused
    return;
  }
  while (peer.nextIndex <= lastLogIndex(state.log) && hasRoom(state, peer)) {
    if (!sendAppend(state, peer, state.limits.maxAppendBytes)) return;
  }
}

function hasRoom(state: RaftState, peer: Progress): boolean {
  const { maxInflightAppends, maxInflightBytes } = state.limits;
  return peer.inflight.length < maxInflightAppends && peer.inflightBytes < maxInflightBytes;
}

/**
 * With `maxBytes` null it sends no entries. Returns false if the needed entries are compacted, and a snapshot is sent
 * instead.
 */
function sendAppend(state: RaftState, peer: Progress, maxBytes: number | null): boolean {
  const { log } = state;
  const previousIndex = peer.nextIndex - 1;
  const previousTerm = termAt(log, previousIndex);
  if (previousTerm === null) {
    startSnapshot(peer, state.snapshot);
    pollTransfer(state, peer);
    return false;
  }
  const runs = maxBytes === null ? [] : sliceLog(log, peer.nextIndex, lastLogIndex(log), maxBytes);
  // Built field by field: object spread would triple the cost of this hot path.
  send(state, {
    kind: 'appendEntries',
    to: peer.member,
    from: state.self,
    term: state.term,
    previousIndex,
    previousTerm,
    runs,
    commitIndex: state.commitIndex,
  });
  const lastRun = runs.at(-1);
  if (lastRun !== undefined) {
    const bytes = runs.reduce((sum, run) => sum + payloadBytes(run), 0);
    noteSent(peer, lastIndexOf(lastRun), bytes);
  }
  return true;
}

export function receiveAppendResponse(state: RaftState, peer: Progress, response: AppendResponse): void {
  if (response.success) {
    assert(response.index <= lastLogIndex(state.log), `acknowledged ${response.index} of ${lastLogIndex(state.log)}`);
    noteMatch(peer, response.index, state.log.baseIndex);
  } else if (isFreshRefusal(peer, response.index)) {
    startProbe(peer, peer.state === 'replicate' ? peer.matchIndex + 1 : continueAfter(state, response));
  }
}

/**
 * Chooses where to continue after a refusal. It skips a whole term at once, so the search takes at most one round for
 * each term in either log (end of paper 5.3).
 */
function continueAfter(state: RaftState, { hintIndex, hintTerm }: AppendResponse): number {
  if (hintIndex < state.log.baseIndex) return hintIndex + 1;
  const position = lastPositionNotAbove(state.log, hintIndex, hintTerm);
  return position.term <= hintTerm ? position.index + 1 : position.index;
}

/**
 * Resends entries to a member that answers heartbeats but acknowledged nothing between two of them: it has probably
 * missed an append.
 */
export function sendAgainAfterLoss(state: RaftState, peer: Progress): void {
  peer.probeSent = false;
  if (!peer.progressed) {
    pollTransfer(state, peer);
    if (peer.inflight.length > 0) sendAppend(state, peer, null);
  }
  peer.progressed = false;
}

/** Also carries the latest read round, so that a lost message does not stall the round. */
export function sendHeartbeat(state: RaftState, peer: Progress): void {
  if (!peer.connected) return;
  send(state, {
    kind: 'heartbeat',
    to: peer.member,
    from: state.self,
    term: state.term,
    commitIndex: Math.min(state.commitIndex, peer.matchIndex),
    round: state.reads.round,
  });
}
