/** Checks on a single turn of one node in answer to one message, independent of earlier events. */
import type { Member, RaftMessage, VoteResponse, Role } from '../../../src/consensus/raft/messages.ts';
import type { TurnEffect } from '../../../src/consensus/raft/turn.ts';
import { demand } from './finding.ts';

interface Before {
  readonly role: Role;
  readonly term: number;
}

/** A refused vote or a message of an older term must not delay this node's own election (paper 5.2). */
export function checkElectionTimer(
  node: Member,
  before: Before,
  message: RaftMessage,
  effects: readonly TurnEffect[],
): void {
  const asksForVote = message.kind === 'requestVote' || message.kind === 'requestPreVote';
  const isStale = message.term < before.term && message.kind !== 'preVoteResponse';
  if (before.role === 'leader' || !(asksForVote || isStale) || answerIn(effects)?.granted === true) return;
  const restarts = effects.some(
    (effect) =>
      effect.kind === 'timers' && effect.timers.some(({ action, timer }) => action === 'start' && timer === 'election'),
  );
  demand(
    !restarts,
    'election time-out',
    () => `node ${node.id} puts its election off for a ${message.kind} of term ${message.term} in term ${before.term}`,
  );
}

/** A repeated request gets the same answer, since the first answer may have been lost. */
export function checkAnswers(node: Member, first: readonly TurnEffect[], second: readonly TurnEffect[]): void {
  const answer = answerIn(first);
  demand(
    answerIn(second)?.granted === answer?.granted,
    'same answer again',
    () => `node ${node.id} answers a vote request of term ${answer?.term ?? 0} otherwise at the second time`,
  );
}

function answerIn(effects: readonly TurnEffect[]): VoteResponse | undefined {
  for (const effect of effects) {
    if (effect.kind !== 'send') continue;
    for (const message of effect.messages) if (message.kind === 'voteResponse') return message;
  }
  return undefined;
}
