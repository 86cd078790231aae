/** At level `debug`, a node says why it campaigns, and why it grants or refuses each vote. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { NodeEffect } from '../../../src/consensus/node/effects.ts';
import { DrivenNode, member } from './driven-node.ts';

const test = suite('election log');

const HEARTBEAT = { kind: 'heartbeat', term: 2, commitIndex: 0, round: 0 } as const;
const VOTE = { kind: 'requestVote', term: 3, lastLogIndex: 0, lastLogTerm: 0, leadershipTransfer: false } as const;
const PRE_VOTE = { ...VOTE, kind: 'requestPreVote' } as const;

function assertLines(effects: readonly NodeEffect[], ...expected: string[]): void {
  const lines = effects.flatMap((effect) => (effect.kind === 'log' && effect.line[0] === 'debug' ? [effect.line] : []));
  assert.equal(
    lines.map(([, message, { term, reason }]) => `${message} ${String(term)}: ${String(reason)}`),
    expected,
  );
}

function follower(): DrivenNode {
  const driven = new DrivenNode();
  assertLines(driven.from(2, HEARTBEAT));
  return driven;
}

test('an election timeout names the silent leader', () => {
  const driven = follower();
  assertLines(driven.fire('election'), 'pre-vote started 3: leader 2 was silent for the election timeout');
  assertLines(driven.fire('election'), 'pre-vote started 3: no leader was elected within the election timeout');
  assertLines(
    driven.from(3, { kind: 'preVoteResponse', term: 3, granted: true }),
    'election started 3: a majority granted the pre-vote',
  );
});

test("the leader's end, a transfer and the host's request have their own reasons", () => {
  const driven = follower();
  driven.input({ kind: 'peerDown', member: member(2) });
  assertLines(driven.fire('electionSoon'), "pre-vote started 3: the leader's threads have ended");
  assertLines(
    follower().from(2, { kind: 'timeoutNow', term: 2 }),
    'election started 3: the leader transfers its leadership to this node',
  );
  assertLines(follower().input({ kind: 'campaign' }), 'pre-vote started 3: the host asked this node to campaign');
  assertLines(new DrivenNode().lead().input({ kind: 'campaign' }));
});

test('each vote and pre-vote is logged with its reason', () => {
  const driven = follower();
  assertLines(driven.from(3, PRE_VOTE), 'pre-vote refused 3: leader 2 is still active');
  assertLines(driven.from(3, VOTE), 'vote refused 3: leader 2 is still active');
  driven.fire('leaderLease');
  assertLines(driven.from(3, { ...VOTE, term: 2 }), 'vote refused 2: this term already has a leader');
  assertLines(driven.from(3, PRE_VOTE), "pre-vote granted 3: the candidate's log is up to date");
  assertLines(driven.from(3, VOTE), "vote granted 3: the candidate's log is up to date");
  assertLines(driven.from(2, VOTE), 'vote refused 3: this node has already voted for node 3');
  assertLines(driven.from(2, PRE_VOTE), 'pre-vote refused 3: this node is already in term 3');
  assertLines(
    new DrivenNode().lead().from(3, { ...VOTE, leadershipTransfer: true }),
    "vote refused 3: the candidate's log is behind this node's log",
  );
});

test.run();
