/** The `debug` lines about elections. The core decides, and its state shows the decision and the reason. */
import { sameMember } from '../raft/configuration.ts';
import { isUpToDate, isWithinLease } from '../raft/elections.ts';
import type { Input, VoteRequest } from '../raft/messages.ts';
import type { RaftState } from '../raft/state.ts';
import { step } from '../raft/step.ts';
import type { Log } from './effects.ts';

/** Steps the core, and logs the vote that it has cast or the election that it has started. */
export function stepAndLogElection(state: RaftState, input: Input, log: Log): void {
  const { term } = state;
  const reason = reasonToCampaign(state, input);
  const lastSent = state.outputs.messages.at(-1);
  step(state, input);
  if (reason !== null && state.role !== 'follower') log('debug', 'pre-vote started', { term: term + 1, reason });
  const message = input.kind === 'message' ? input.message : null;
  if (state.term > term && state.role !== 'follower') logElection(state, message?.kind === 'timeoutNow', log);
  if (message === null || (message.kind !== 'requestVote' && message.kind !== 'requestPreVote')) return;
  const response = state.outputs.messages.at(-1);
  logVote(state, message, response !== lastSent && isGrant(response), log);
}

function isGrant(response: object | undefined): boolean {
  return response !== undefined && 'granted' in response && response.granted === true;
}

function reasonToCampaign({ role, leader }: RaftState, input: Input): string | null {
  if (role === 'leader') return null;
  if (input.kind === 'campaign') return 'the host asked this node to campaign';
  if (input.kind !== 'timer') return null;
  if (input.timer === 'electionSoon') return "the leader's threads have ended";
  if (input.timer !== 'election') return null;
  return leader === null
    ? 'no leader was elected within the election timeout'
    : `leader ${leader.id} was silent for the election timeout`;
}

function logElection({ term }: RaftState, isTransfer: boolean, log: Log): void {
  const reason = isTransfer ? 'the leader transfers its leadership to this node' : 'a majority granted the pre-vote';
  log('debug', 'election started', { term, reason });
}

function logVote(state: RaftState, request: VoteRequest, isGranted: boolean, log: Log): void {
  const vote = request.kind === 'requestVote' ? 'vote' : 'pre-vote';
  const reason = isGranted ? "the candidate's log is up to date" : reasonToRefuse(state, request);
  const fields = { candidate: request.from.id, term: request.term, reason };
  log('debug', `${vote} ${isGranted ? 'granted' : 'refused'}`, fields);
}

/** `state` is the state after the request. */
function reasonToRefuse(state: RaftState, request: VoteRequest): string {
  const { term, vote, leader } = state;
  if (!sameMember(request.to, state.self)) return 'the request is for an earlier incarnation of this node';
  const isStale = request.kind === 'requestPreVote' ? request.term <= term : request.term < term;
  if (isStale) return `this node is already in term ${term}`;
  if (leader !== null && isWithinLease(state)) return `leader ${leader.id} is still active`;
  if (!isUpToDate(state, request)) return "the candidate's log is behind this node's log";
  return vote === null ? 'this term already has a leader' : `this node has already voted for node ${vote.id}`;
}
