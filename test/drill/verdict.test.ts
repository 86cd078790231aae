/** How a drill judges a run, and what it says that the brokers saw. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/assert.js';
import { Account } from '../../src/drill/evidence/account.js';
import { earlyCommits } from '../../src/drill/evidence/sources.js';
import { reportText } from '../../src/drill/report-text.js';
import type { Hit, Traffic } from '../../src/drill/traffic.js';
import { judge, type Trial } from '../../src/drill/verdict.js';
import type { ClientRequest, DrillResult } from '../../src/index.js';
import { commit, fetch, plan, QUIET, request, traffic, write } from './records.js';

const test = suite('the verdict of a drill');
const HIT = { fault: 1 };
const REFUSED = { error: 'NOT_ENOUGH_REPLICAS' };
const READ = QUIET.requests.slice(0, 2);
const WORKED = QUIET.requests.slice(0, 4);

function judged(
  fault: string,
  requests: ClientRequest[],
  more: { end?: Trial['end']; at?: number; hit?: Partial<Hit> | null; quiet?: Traffic } = {},
): DrillResult {
  const { quiet = QUIET } = more;
  const { steps, namings } = plan([quiet, quiet], { only: [fault] });
  const step = must(steps[0], 'step');
  const { subject } = step.place;
  const at = requests.find((each) => each.fault === 1)?.at ?? 0;
  const who = { faultId: 1, broker: 1, clientId: 'billing', subject, group: subject === 'g' ? 'g' : null };
  const hit =
    more.hit === null
      ? null
      : {
          ...who,
          listener: 'PLAINTEXT',
          ended: [],
          at,
          overAt: at,
          killedAt: null,
          tombstones: new Map(),
          ...more.hit,
        };
  const trial = { end: more.end ?? 'failed', output: 'wrong', traffic: traffic(requests, more.at), hit, trouble: null };
  return judge(step, trial, { quiet, earlier: quiet, namings, outageMs: 4_000, replayOf: (id) => `again ${id}` });
}

function assertSeen({ evidence, permitted }: DrillResult, words: string, label: DrillResult['permitted']): void {
  assert.match(evidence.join('\n'), words);
  assert.is(permitted, label);
}

test('a duplicate is permitted, and the repetition of an idempotent producer is none', () => {
  const run = (offset: number): ClientRequest[] => [
    ...READ,
    write(10, 'a', { offset: 0 }, { ...HIT, closed: true }),
    write(20, 'a', { offset }),
    write(30, 'b', { offset: offset + 1 }),
  ];
  assertSeen(judged('ack-lost', run(1)), '1 message was written twice to bills', 'duplicates');
  assert.equal(judged('ack-lost', run(0)).evidence, []);
});

test('what was written in an aborted transaction is no duplicate, and in a committed one it is not permitted', () => {
  const ofTransaction = { request: { acks: -1, transactionalId: 't' } };
  const end = (at: number, committed: boolean): ClientRequest =>
    request(at, 'EndTxn', { request: { transactionalId: 't', committed } });
  const run = (committed: boolean): ClientRequest[] => [
    ...READ,
    write(10, 'ab', { offset: 0 }, { ...ofTransaction, ...HIT }),
    end(11, committed),
    write(20, 'ab', { offset: 3 }, ofTransaction),
    end(21, true),
  ];
  assert.equal(judged('ack-lost', run(false)).evidence, []);
  assertSeen(judged('ack-lost', run(false).slice(0, 4)), 'in a transaction that was not committed', null);
  assert.not.match(judged('ack-lost', run(true).slice(0, 3)).evidence.join(), 'transaction');
  assertSeen(judged('ack-lost', run(true)), '2 messages were written twice', null);
});

test('losses and a changed order are not permitted', () => {
  const dropped = [...READ, write(10, 'a', REFUSED, HIT), write(11, 'b', { offset: 0 }), commit(12, 2)];
  assertSeen(judged('write-refused', dropped), '1 message was refused and never sent again', null);
  const late = [write(10, 'a', REFUSED, HIT), write(11, 'b', { offset: 0 }), write(12, 'a', { offset: 1 })];
  assertSeen(judged('write-refused', late), '1 later message overtook', null);
  const lost = [
    write(10, 'a', { offset: 0 }, { ...HIT, request: { acks: 1 } }),
    write(99, 'b', { offset: 0 }, { broker: 2 }),
  ];
  assertSeen(judged('leader-lost', lost, { hit: { killedAt: 50 } }), '1 message was acknowledged and lost', null);
});

test('a client that is still trying is late, and a slow exit alone does not show that it has given up', () => {
  const attempts = [10, 1_000, 3_000].map((at) => write(at, 'a', REFUSED, HIT));
  assertSeen(judged('outage', attempts, { at: 5_000, hit: { overAt: 4_010 } }), 'still trying', 'delay');
  const silent = { at: 15_000, hit: { overAt: 4_010 } };
  assertSeen(judged('outage', attempts, silent), 'does not show whether the client gave up', null);
  assertSeen(judged('outage', attempts, { ...silent, end: 'timed-out' }), 'never sent again', null);
  assertSeen(judged('outage', [...READ, ...attempts, commit(4_000, 2)], silent), 'never sent again', null);
});

test('the evidence distinguishes a consumer that returns, one that leaves, and one that is stuck', () => {
  const refused = commit(12, 2, 'UNKNOWN_MEMBER_ID');
  const again = [...WORKED, refused, request(20, 'JoinGroup'), fetch(30, 0, 2), commit(40, 2)];
  assertSeen(judged('evicted', again), '2 messages were delivered again', 'duplicates');
  assertSeen(
    judged('evicted', [...WORKED, refused, request(20, 'LeaveGroup')]),
    'left the group and never returned',
    null,
  );
  const alive = (offset: number): ClientRequest[] => [
    ...WORKED,
    commit(12, offset, 'NOT_COORDINATOR'),
    request(8_000, 'Heartbeat'),
  ];
  assertSeen(judged('coordinator-moved', alive(2), { at: 9_000 }), 'did not repeat that commit', 'delay');
  const inVain = [
    ...alive(2),
    ...[8_001, 8_002].map((at) => ({ ...commit(at, 2, 'NOT_COORDINATOR'), fault: null })),
    fetch(8_003, 0, 2),
  ];
  assertSeen(judged('coordinator-moved', inVain, { at: 9_000 }), 'its last 2 commits failed', null);
  assertSeen(judged('coordinator-moved', alive(1), { at: 9_000 }), 'never committed again', null);
});

test('nothing is late once everything is committed, and duplicates do not excuse a hang', () => {
  const done = [...WORKED, commit(12, 2, 'NOT_COORDINATOR'), commit(3_000, 2)];
  assertSeen(judged('coordinator-moved', done, { at: 3_100 }), 'look at what the service did', null);
  assertSeen(judged('evicted', [...done, fetch(3_001, 0, 2)], { end: 'timed-out' }), 'delivered again', null);
});

test('the remedy follows from the cause of a duplicate, and there is none without evidence', () => {
  const remedyOf = (...given: Parameters<typeof judged>): string => judged(...given).remedy ?? 'none';
  const lostAck = (first: object, second: object): ClientRequest[] => [
    write(10, 'a', { offset: 0, ...first }, { ...HIT, closed: true }),
    write(20, 'ab', { offset: 1, ...first, ...second }),
  ];
  assert.match(remedyOf('ack-lost', lostAck({}, {})), 'Make the producer idempotent');
  assert.match(remedyOf('ack-lost', lostAck({ producerId: 7 }, { partition: 1 })), 'Give each message a key');
  assert.match(remedyOf('ack-lost', lostAck({ producerId: 7 }, {})), 'Leave retries');
  const again = [
    ...WORKED,
    commit(12, 2, 'UNKNOWN_MEMBER_ID'),
    fetch(30, 0, 2),
    write(31, 'ab', { offset: 2 }),
    commit(40, 2),
  ];
  assertSeen(judged('evicted', again), 'by client billing, after a commit was refused', 'duplicates');
  assert.match(remedyOf('evicted', again), 'make the work idempotent');
  const repeated = [write(10, 'a', { offset: 0 }, HIT), write(99, 'ab', { offset: 0 }, { broker: 2 })];
  assert.is(remedyOf('leader-lost', repeated, { hit: { killedAt: 50 } }), 'none');
});

test('two readers get a message once each, also if they share an id', () => {
  const readers = (ids: string[], to: number): ClientRequest[] =>
    ids.map((clientId) => ({ ...fetch(20, 0, to), clientId }));
  for (const ids of [
    ['shop', 'audit'],
    ['rdkafka', 'rdkafka'],
  ]) {
    const quiet = traffic([...QUIET.requests, ...readers(ids, 2)]);
    const { evidence } = judged('ack-lost', [...QUIET.requests, ...readers(ids, 3)], { quiet });
    assert.equal(evidence, []);
    const twice = judged('ack-lost', [...QUIET.requests, ...readers([...ids, ids[0] ?? ''], 2)], { quiet });
    assertSeen(twice, `2 messages were delivered again from orders to client ${ids[0] ?? ''}`, 'duplicates');
  }
});

test('commits that come before the writes are a finding, unless another client or an earlier test made them', () => {
  const findingsOf = (...requests: ClientRequest[]): string[] => {
    const run = traffic(requests);
    const account = new Account(run, plan([run, run]).namings);
    return earlyCommits([account, account], null).map(({ rule, clientId }) => `${rule} ${String(clientId)}`);
  };
  const [first, second] = [write(6, 'a', { offset: 0 }), write(8, 'b', { offset: 1 })];
  assert.equal(findingsOf(...READ, commit(5, 1), first, commit(7, 2), second), ['commit-before-write billing']);
  assert.equal(findingsOf(...READ, commit(5, 2), first, second), ['commit-before-write billing']);
  assert.equal(findingsOf(...READ, first, commit(7, 1), second, commit(9, 2)), []);
  assert.equal(findingsOf(...READ, commit(4, 2), request(5, 'LeaveGroup'), first, second), []);
  assert.equal(findingsOf(...READ, commit(5, 2), { ...first, clientId: 'test' }), []);
});

test('a test passes only if the fault struck and the client went on', () => {
  const refused = [...WORKED, commit(12, 2, 'UNKNOWN_MEMBER_ID')];
  const outcomes = [
    judged('evicted', [...refused, commit(40, 2)], { end: 'passed' }),
    judged('evicted', refused, { end: 'passed' }),
    judged('evicted', WORKED, { end: 'passed', hit: null }),
    judged('evicted', WORKED, { end: 'failed', hit: null }),
    judged('evicted', refused, { end: 'timed-out' }),
  ].map(({ outcome }) => outcome);
  assert.equal(outcomes, ['passed', 'ended-before-recovery', 'not-reached', 'not-reached', 'timed-out']);
});

test('the text explains a failure, keeps escapes out of the terminal, and claims no more than was shown', () => {
  const failed = {
    ...judged('outage', [write(10, 'a', REFUSED, HIT), write(11, 'b', { offset: 0 })]),
    output: 'one\n\u001b]0;two',
  };
  const text = (result: DrillResult): string =>
    reportText({
      ok: true,
      results: [result],
      findings: [],
      isComplete: true,
      plan: [{ id: '', description: '', estimateMs: 0 }],
      estimateMs: 0,
      gone: [],
      leftOut: [],
      notTried: [],
      durationMs: 1,
    });
  for (const part of [failed.description, 'never sent again', failed.remedy, '| one', 'again outage:billing:bills']) {
    assert.match(text(failed), part ?? 'none');
  }
  assert.not.match(text(failed), '\u001b');
  const unreached = text(judged('outage', WORKED, { end: 'passed', hit: null }));
  assert.match(unreached, 'this drill shows nothing');
  assert.not.match(unreached, 'passed');
});

test.run();
