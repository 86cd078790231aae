/** The decisions of `preferredLeaders`, and the successor at a clean stop. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { chooseSuccessor, type Candidate } from '../../../src/cluster/leadership/fitness.ts';
import { TransferPolicy, type LeaderCheck } from '../../../src/cluster/leadership/transfer-policy.ts';

const test = suite('transfer policy');
const COMMITTED = 10;
const FIT = { isWorking: true, isConnected: true, hasResponded: true, appliedIndex: COMMITTED };
const UNFIT = [{ isWorking: false }, { isConnected: false }, { hasResponded: false }, { appliedIndex: COMMITTED - 1 }];

type Changes = Readonly<Record<number, Partial<Candidate>>>;

const nodesWith = (changes: Changes = {}): Candidate[] => [1, 2, 3].map((id) => ({ id, ...FIT, ...changes[id] }));

/** Node 1 leads. */
function checkAt(now: number, changes?: Changes, more?: Partial<LeaderCheck>): LeaderCheck {
  const leader = { leaderId: 1, isLeaderBlocked: false, isQueryRunning: false };
  return { now, ...leader, commitIndex: COMMITTED, nodes: nodesWith(changes), ...more };
}

function policyFor(...preferred: number[]): TransferPolicy {
  const policy = new TransferPolicy(preferred);
  assert.is(policy.decide(checkAt(0)), null, 'no node is fit at the first check');
  return policy;
}

/** The time of the next transfer, if the nodes are checked every 250 ms. */
function nextTransferAt(policy: TransferPolicy, from: number): number {
  let now = from;
  while (policy.decide(checkAt(now)) === null) now += 250;
  return now;
}

test('the leadership moves only to a fit preferred node', () => {
  assert.equal(policyFor(3, 9).decide(checkAt(1)), { from: 1, to: 3, reason: 'notPreferred' });
  for (const unfit of UNFIT) assert.is(policyFor(3).decide(checkAt(1, { 3: unfit })), null, JSON.stringify(unfit));
  assert.is(policyFor(3).decide(checkAt(1, {}, { commitIndex: 99 }))?.to, 3, 'later commits do not count yet');
});

test('a preferred leader stays, unless it lags for five seconds while another preferred node is fit', () => {
  const policy = policyFor(2, 1);
  const behind = { appliedIndex: 0 };
  const checks = [
    checkAt(60_000),
    checkAt(61_000, { 1: behind }),
    checkAt(65_000, { 1: behind, 2: behind }),
    checkAt(67_000, { 1: behind }),
    checkAt(71_999, { 1: behind }),
  ];
  for (const check of checks) assert.is(policy.decide(check), null, String(check.now));
  assert.equal(policy.decide(checkAt(72_000, { 1: behind })), { from: 1, to: 2, reason: 'lagging' });
});

test('a blocked leader yields to a preferred node or else to any fit one, once its query has no caller', () => {
  const blocked = { 1: { isWorking: false } };
  const isLeaderBlocked = true;
  assert.equal(policyFor(1, 3).decide(checkAt(1, blocked, { isLeaderBlocked })), { from: 1, to: 3, reason: 'blocked' });
  assert.is(policyFor(1).decide(checkAt(1, blocked, { isLeaderBlocked }))?.to, 2);
  assert.is(policyFor(1, 3).decide(checkAt(1, blocked, { isLeaderBlocked, isQueryRunning: true })), null);
});

test('the wait doubles after each failed transfer, and after each target that soon loses the leadership', () => {
  const failures = [
    (policy: TransferPolicy, now: number) => policy.noteFailure(3, 300, now),
    (policy: TransferPolicy, now: number) => {
      policy.noteSuccess(3, now);
      policy.noteLeader(null, now, false);
    },
  ];
  for (const fail of failures) {
    const policy = policyFor(3);
    let now = 0;
    const waits = Array.from({ length: 7 }, () => {
      const failedAt = now;
      fail(policy, now);
      now = nextTransferAt(policy, now);
      return (now - failedAt) / 1_000;
    });
    assert.equal(waits, [1, 2, 4, 8, 16, 32, 32]);
    policy.noteSuccess(3, now);
    policy.noteLeader(1, (now += 30_000), false);
    fail(policy, now);
    assert.is(nextTransferAt(policy, now) - now, 1_000, 'a lasting leadership resets the wait');
  }
});

test("a failed target delays another one only by the pause for writes, and a user's transfer delays none", () => {
  const policy = policyFor(2, 3);
  policy.noteFailure(2, 2_000, 0);
  policy.noteFailure(2, 2_000, 0);
  assert.is(policy.decide(checkAt(5_999)), null);
  assert.is(policy.decide(checkAt(6_000))?.to, 3);
  policy.noteSuccess(3, 6_000);
  policy.noteLeader(1, 6_000, true);
  assert.is(policy.decide(checkAt(6_000))?.to, 3);
});

test('the successor is a fit preferred node, else the working one that has applied most, else the first', () => {
  const successor = (changes: Changes, ...preferred: number[]) =>
    chooseSuccessor(nodesWith(changes), preferred, COMMITTED);
  const idle = { isWorking: false };
  assert.is(successor({ 2: { appliedIndex: 11 } }, 3), 3);
  assert.is(successor({ 2: { appliedIndex: 11 }, 3: { appliedIndex: 9 } }, 3), 2);
  assert.is(successor({ 1: { ...idle, appliedIndex: 11 }, 2: { isConnected: false } }), 3);
  assert.is(successor({ 1: idle, 2: idle, 3: idle }), 1);
  assert.is(chooseSuccessor([], [1], COMMITTED), undefined);
});

test.run();
