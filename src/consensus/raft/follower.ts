/**
 * How a follower handles its leader's messages (paper 5.3): check that the logs match, append, commit, acknowledge.
 * `step.ts` has compared the terms, so every message here comes from the leader of the current term.
 */
import { assert, must } from '../../base/errors/assert.ts';
import { ClusterError } from '../../base/errors/errors.ts';
import { lastIndexOf, payloadBytes, sliceRun, type EntryRun } from './entries.ts';
import { commitTo, appendToLog, truncateOwnLog } from './log-writing.ts';
import { firstConflict, lastLogIndex, lastPositionNotAbove, termAt } from './log.ts';
import type { AppendEntries, AppendResponse, Heartbeat, Member } from './messages.ts';
import { send, sendAcknowledgement, startTimer } from './outputs.ts';
import { resendReadIndexRequests } from './read-index.ts';
import { becomeFollower, endElectionSoon } from './elections.ts';
import type { RaftState } from './state.ts';

/** Restarts the election time-out. Only this, a granted vote and a new campaign do so. */
export function onLeaderMessage(state: RaftState, leader: Member): void {
  assert(state.role !== 'leader', `two leaders in term ${state.term} (paper 5.2)`);
  becomeFollower(state, state.term, leader);
  endElectionSoon(state);
  state.leaseHeld = true;
  startTimer(state, 'leaderLease');
  startTimer(state, 'election');
}

export function receiveAppend(state: RaftState, append: AppendEntries): void {
  // Drops the message, as a network might, which is always safe. It bounds memory, and the leader continues without
  // this node.
  if (append.runs.length > 0 && isOverfull(state)) return;
  // Committed entries are the same in every log of this leader, compacted or not.
  const behindCommit = append.previousIndex < state.commitIndex;
  if (!behindCommit && termAt(state.log, append.previousIndex) !== append.previousTerm) {
    refuseAppend(state, append);
    return;
  }
  const lastRun = append.runs.at(-1);
  const lastSent = lastRun === undefined ? append.previousIndex : lastIndexOf(lastRun);
  for (const run of append.runs) takeRun(state, run);
  const verified = Math.max(lastSent, behindCommit ? state.commitIndex : 0);
  commitTo(state, Math.min(append.commitIndex, verified));
  sendAcknowledgement(
    state,
    respondToAppend(state, append, { success: true, index: verified, hintIndex: 0, hintTerm: 0 }),
  );
}

/** Whether the state machine has stopped requesting entries, and the unapplied ones have reached the limit. */
function isOverfull({ applying, log, limits }: RaftState): boolean {
  if (applying.creditBytes > 0) return false;
  let bytes = 0;
  for (let position = log.runs.length - 1; position >= 0; position -= 1) {
    const run = must(log.runs[position], 'run');
    if (lastIndexOf(run) <= applying.handedIndex) break;
    bytes += payloadBytes(run);
  }
  return bytes >= limits.maxUnappliedBytes;
}

/** Truncates the log only at a proven conflict. A late append whose entries are already in the log changes nothing. */
function takeRun(state: RaftState, run: EntryRun): void {
  if (lastIndexOf(run) <= state.commitIndex) return;
  const conflict = firstConflict(state.log, run);
  if (conflict !== null) truncateOwnLog(state, conflict);
  const last = lastLogIndex(state.log);
  if (lastIndexOf(run) > last) appendToLog(state, sliceRun(run, last + 1, lastIndexOf(run)));
}

function refuseAppend(state: RaftState, append: AppendEntries): void {
  const hint = lastPositionNotAbove(state.log, append.previousIndex, append.previousTerm);
  const { previousIndex: index } = append;
  send(state, respondToAppend(state, append, { success: false, index, hintIndex: hint.index, hintTerm: hint.term }));
}

type AppendOutcome = Pick<AppendResponse, 'success' | 'index' | 'hintIndex' | 'hintTerm'>;

/** Built field by field: object spread would triple the cost of this hot path. */
function respondToAppend(state: RaftState, { from }: AppendEntries, outcome: AppendOutcome): AppendResponse {
  const { success, index, hintIndex, hintTerm } = outcome;
  return { kind: 'appendResponse', to: from, from: state.self, term: state.term, success, index, hintIndex, hintTerm };
}

export function receiveHeartbeat(state: RaftState, heartbeat: Heartbeat): void {
  // The leader's commit index here is at most what this node acknowledged in this term, so it holds those entries.
  checkKept(state, heartbeat.commitIndex);
  commitTo(state, heartbeat.commitIndex);
  resendReadIndexRequests(state);
  respondToHeartbeat(state, heartbeat.from, heartbeat.round);
}

/**
 * Detects storage that was reset to an earlier state. The node may not notice, but the leader remembers what it
 * acknowledged.
 */
function checkKept({ log }: RaftState, acknowledged: number): void {
  const last = lastLogIndex(log);
  if (acknowledged <= last) return;
  const found = `The log ends at entry ${last}, but this node acknowledged entry ${acknowledged}`;
  throw new ClusterError('CorruptLog', `${found}: its storage is an older copy.`, { last, acknowledged });
}

/** The response also shows a leader of an older term that a newer term exists. */
export function respondToHeartbeat(state: RaftState, leader: Member, round: number): void {
  send(state, { kind: 'heartbeatResponse', to: leader, from: state.self, term: state.term, round });
}
