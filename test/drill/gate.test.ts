/** What fails a drill, and how its places are divided and reported. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createHider, hiddenIn, secretsOf } from '../../src/cli/run/secrets.js';
import { fails, gated, goneOf } from '../../src/drill/gate.js';
import { junitXml } from '../../src/drill/junit.js';
import { inRounds, shardOf } from '../../src/drill/schedule.js';
import { resultOfGap } from '../../src/drill/verdict.js';
import type { ClientRequest, DrillResult } from '../../src/index.js';
import { commit, fetch, idsOf, plan, QUIET, request, traffic, write } from './records.js';

const test = suite('the gate of a drill');

function result(id: string, more: Partial<DrillResult>): DrillResult {
  return { ...resultOfGap({ fault: id, reason: 'why' }), outcome: 'failed', runs: 3, failures: 3, ...more };
}

function planOf(requests: ClientRequest[], given: Parameters<typeof plan>[1] = {}): ReturnType<typeof plan> {
  return plan([traffic(requests), traffic(requests)], given);
}

const writers = (...ids: string[]): ClientRequest[] =>
  ids.map((clientId) => write(1, 'a', { offset: 0 }, { clientId }));

test('only a failure that neither repeats nor has evidence is flaky', () => {
  const results = [{ failures: 1 }, { failures: 2 }, { failures: 1, hasEvidence: true }, { failures: 1, runs: 1 }];
  const judged = gated(
    results.map((more) => result('a', more)),
    { failOn: 'any', known: [] },
  );
  assert.equal(
    judged.map((each) => [each.outcome, fails(each)]),
    [
      ['flaky', false],
      ['failed', true],
      ['failed', true],
      ['failed', true],
    ],
  );
});

test('known failures pass in any partition, and permitted ones only with harm', () => {
  const results = [result('a:b:c/2', {}), result('a:b:c@last', {}), result('d:b:c', { permitted: 'delay' })];
  const excuses = (failOn: 'any' | 'harm'): unknown[] =>
    gated(results, { failOn, known: ['a:b:c/0'] }).map(({ excused }) => excused);
  assert.equal(
    [excuses('any'), excuses('harm')],
    [
      ['known', null, null],
      ['known', null, 'permitted'],
    ],
  );
});

test('a known failure is gone if it passes or has no place, but not if it was not tried or not reached', () => {
  const results = [result('a:b:c/1', { outcome: 'passed' }), result('d:b:c', { outcome: 'not-reached' })];
  const known = ['a:b:c', 'a:b:c@last', 'd:b:c', 'e:b:c', 'a:b:renamed'];
  assert.equal(goneOf(known, results, ['a:b:c', 'd:b:c', 'e:b:c']), ['a:b:c', 'a:b:renamed']);
});

test('the shards cover the plan exactly and evenly, and agree although one machine has seen a further client', () => {
  const whole = planOf([...QUIET.requests, ...writers('a', 'b', 'c')], { isAll: true });
  const larger = planOf([...writers('extra', 'c', 'b', 'a'), ...QUIET.requests], { isAll: true });
  for (const count of [1, 2, 3, 4, 50]) {
    const shards = Array.from({ length: count }, (_, at) => ({ index: at + 1, count }));
    const parts = shards.map((shard) => idsOf(shardOf(whole, shard)).sort());
    assert.equal(parts.flat().sort(), idsOf(whole).sort());
    assert.is(shards.flatMap((shard) => shardOf(whole, shard).gaps).length, whole.gaps.length);
    assert.equal(
      shards.map((shard) =>
        idsOf(shardOf(larger, shard))
          .filter((id) => !id.includes('extra'))
          .sort(),
      ),
      parts,
    );
    if (count <= 4) assert.ok(parts.every(({ length }) => length < (1.5 * whole.steps.length) / count));
  }
});

test('under a budget each kind comes once before any comes twice, and begins with another client', () => {
  const rounds = inRounds(planOf(writers('a', 'b', 'c'), { only: ['ack-lost', 'outage'] }).steps);
  assert.equal(
    rounds.map((steps) => steps.map(({ fault, place }) => `${fault.name} ${place.client}`)),
    [
      ['ack-lost a', 'outage b'],
      ['ack-lost b', 'outage c', 'ack-lost c', 'outage a'],
    ],
  );
});

test('later moments are planned only with all, and only where they fall on a request of their own', () => {
  const singly = 'abcde'
    .split('')
    .flatMap((letter, at) => [write(10 + at, letter, { offset: at }), commit(10 + at, at + 1)]);
  const relay = [request(1, 'JoinGroup'), fetch(2, 0, 5), ...singly];
  const momentsOf = (requests: ClientRequest[], fault: string, isAll = true): string[] =>
    idsOf(planOf(requests, { only: [fault], isAll })).map((id) => id.split('@')[1] ?? 'first');
  for (const fault of ['outage', 'evicted', 'rebalance'])
    assert.equal(momentsOf(relay, fault), ['first', 'middle', 'last']);
  assert.equal(momentsOf(relay, 'outage', false), ['first']);
  assert.equal(momentsOf(relay, 'outage:billing:bills@last', false), ['last']);
  assert.equal(momentsOf([write(1, 'abcde', { offset: 0 })], 'outage'), ['first']);
  assert.equal(momentsOf(QUIET.requests.slice(), 'outage'), ['first', 'last']);
  const faultsOf = (isAll: boolean): boolean[] =>
    ['write-denied', 'offset-expired'].map((name) => idsOf(planOf(relay, { isAll })).some((id) => id.startsWith(name)));
  assert.equal(
    [faultsOf(false), faultsOf(true)],
    [
      [false, false],
      [true, true],
    ],
  );
});

test('no rebalance is planned for a topic that a client with the id of a member reads by assignment', () => {
  const assigned = request(3, 'Fetch', { delivered: [{ topic: 'tariffs', partition: 0, from: 0, to: 2 }] });
  const asked = request(1, 'OffsetFetch', { request: { groups: [{ groupId: 'g', topics: [{ name: 'orders' }] }] } });
  const ids = idsOf(planOf([request(1, 'JoinGroup'), asked, fetch(2, 0, 2), assigned], { only: ['rebalance'] }));
  assert.equal(ids, ['rebalance:billing:orders']);
});

test('JUnit XML counts only what fails the drill as a failure, and keeps the text of users as text', () => {
  const results = [
    result('a:<b>:"c"', { output: 'x\u0000 </failure> \ud800 ]]>' }),
    result('d', { excused: 'known' }),
    result('e', { outcome: 'not-reached', failures: 0 }),
  ];
  const xml = junitXml({ ok: false, results, leftOut: ['f'], durationMs: 1_500 }, null);
  assert.match(xml, 'tests="4" failures="1" errors="0" skipped="2" time="1.5"');
  assert.match(xml, 'name="a:&#60;b&#62;:&#34;c&#34;"');
  assert.match(xml, 'x\\u{0} &#60;/failure&#62; \ufffd ]]&#62;');
  assert.match(
    junitXml({ ok: false, results: results.slice(2), leftOut: [], durationMs: 1 }, null),
    '<error message="No fault struck',
  );
});

test('passwords are hidden in output and in commands, and ordinary words stay', () => {
  const settings = [{ 'sasl.jaas.config': 'Module required user_shop="from-jaas";', 'ssl.key.password': 'of(key' }];
  const input = {
    config: { settings, ids: [], namesPorts: false, folder: null, topics: [] },
    security: { sasl: { users: { a: 'test' } } },
  };
  const hide = createHider(
    secretsOf(input, 'the-token', { DB_PASSWORD: 'from-env', TOKEN_COUNT: '100', HOME: 'home' }),
  );
  assert.is(hide('from-jaas of(key the-token from-env test'), Array(5).fill('[hidden]').join(' '));
  assert.is(hide('100 tests at home, user_id="5"'), '100 tests at home, user_id="5"');
  assert.is(hide('PlainLoginModule required user_a="b";'), 'PlainLoginModule required user_a="[hidden]";');
  assert.is(
    hide('{"password": "x y"} amqp://me:x@host sasl.password=x -X sasl.password=$WORD'),
    '{"password": "[hidden]"} amqp://me:[hidden]@host sasl.password=[hidden] -X sasl.password=$WORD',
  );
  assert.equal(hiddenIn(['npm', 'test', '--db-password', 'x', '-p', 'test', 'a=from-env'], hide), [
    ...['npm', 'test', '--db-password', '[hidden]', '-p', '[hidden]', 'a=[hidden]'],
  ]);
});

test.run();
