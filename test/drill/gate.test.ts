/** What fails a drill, and how its places are divided and reported. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createHider, hiddenIn, secretsOf } from '../../src/cli/run/secrets.ts';
import { writeJaas } from '../../src/kafka/client/jaas-config.ts';
import { fails, gated } from '../../src/drill/verdicts/gate.ts';
import { checkKnown, KnownFailures } from '../../src/drill/verdicts/known.ts';
import { failureLines, reportText, resultLine } from '../../src/drill/output/report-text.ts';
import { junitXml } from '../../src/drill/output/junit.ts';
import { inRounds, neededFor, shardOf } from '../../src/drill/plan/schedule.ts';
import { resultOfGap } from '../../src/drill/verdicts/verdict.ts';
import type { ClientRequest, DrillResult } from '../../src/index.ts';
import { commit, fetch, idsOf, plan, QUIET, request, recordingOf, write } from './records.ts';

const test = suite('the gate of a drill');

function result(id: string, more: Partial<DrillResult>): DrillResult {
  return { ...resultOfGap({ fault: id, reason: 'why' }), outcome: 'failed', runs: 3, failures: 3, ...more };
}

function planOf(requests: ClientRequest[], given: Parameters<typeof plan>[1] = {}): ReturnType<typeof plan> {
  return plan([recordingOf(requests), recordingOf(requests)], given);
}

const writers = (...ids: string[]): ClientRequest[] =>
  ids.map((clientId) => write(1, 'a', { offset: 0 }, { clientId }));

test('only a failure that neither repeats nor has evidence is flaky', () => {
  const results = [{ failures: 1 }, { failures: 2 }, { failures: 1, hasEvidence: true }, { failures: 1, runs: 1 }];
  const checked = gated(
    results.map((more) => result('a', more)),
    { failOn: 'any', known: new Set() },
  );
  assert.equal(
    checked.map((each) => [each.outcome, fails(each)]),
    [
      ['flaky', false],
      ['failed', true],
      ['failed', true],
      ['failed', true],
    ],
  );
});

test('known failures pass in any partition, and permitted ones only with harm', () => {
  const results = [
    result('outage:b:c/2', {}),
    result('outage:b:c@last', {}),
    result('evicted:b:c', { permitted: 'delay' }),
  ];
  const known = new KnownFailures(['outage:b:c/0'], ['outage:b:c', 'evicted:b:c'], 'laptop');
  const excuses = (failOn: 'any' | 'harm'): unknown[] =>
    gated(results, { failOn, known }).map(({ excused }) => excused);
  assert.equal(
    [excuses('any'), excuses('harm')],
    [
      ['known', null, null],
      ['known', null, 'permitted'],
    ],
  );
});

test('a known failure is gone if it passes or has no place, but not if it was not tried or not reached', () => {
  const results = [result('outage:b:c/1', { outcome: 'passed' }), result('evicted:b:c', { outcome: 'not-reached' })];
  const gone = ['outage:b:c # mended', 'outage:b:renamed', 'outage:*:c'];
  const lines = [...gone, 'outage:b:c@last', 'evicted:b:c', 'ack-lost:b:c', '*:b:c'];
  assert.equal(new KnownFailures(lines, ['outage:b:c', 'evicted:b:c', 'ack-lost:b:c'], '').goneAfter(results), gone);
});

test('a known failure fits on another host and with another version, with a remark or a pattern', () => {
  const clients = [
    'shop-runner17',
    'app@runner17.ci.example (kafka-go)',
    'aiokafka-0.12.0',
    'shop-*',
    'shop-eu',
    'team #2',
  ];
  const places = clients.map((client) => `outage:${client.replace('@', '%40')}:orders`);
  const meantBy = (line: string): string[] => {
    const known = new KnownFailures([line], places, 'runner17.ci.example');
    return clients.filter((_, at) => known.has(`${places[at]}/1`));
  };
  assert.equal(meantBy('outage:shop-laptop:orders'), ['shop-runner17']);
  assert.equal(meantBy('outage:app%40Laptop.local (kafka-go):orders'), [clients[1]]);
  assert.equal(meantBy('outage:aiokafka-0.10.0b1:orders  # until 2.0: see the log'), ['aiokafka-0.12.0']);
  assert.equal(meantBy('outage:*:orders'), clients);
  assert.equal(meantBy('outage:shop-laptop:bills'), []);
  // These two are lines of a released version, and mean what they did.
  assert.equal(meantBy('outage:shop-*:orders'), ['shop-*']);
  assert.equal(meantBy('outage:team #2:orders'), ['team #2']);
});

test('a remark may follow an id after a blank or a #, unless the whole line names a place', () => {
  const places = ['outage:b:c', 'evicted:b:team', 'evicted:b:team one', 'outage:b:t-*#1'];
  const meantBy = (line: string): string[] => {
    checkKnown(line);
    const known = new KnownFailures([line], places, '');
    return places.filter((place) => known.has(place));
  };
  for (const line of ['outage:b:c#remark', 'outage:b:c a remark', 'outage:b:c/0 see: the log', 'outage:b:c#12'])
    assert.equal(meantBy(line), ['outage:b:c'], line);
  for (const line of ['evicted:b:team one', 'evicted:b:team one remark']) assert.equal(meantBy(line), [places[2]]);
  assert.equal(meantBy('outage:b:t-*#1#remark'), [places[3]]);
  assert.equal(meantBy('outage:b:t-*#2'), []);
});

test('failures with one cause are shown together', () => {
  const twice = (id: string, count: string, remedy: string | null): DrillResult =>
    result(id, { hasEvidence: true, evidence: [`Topic bills lacks ${count}. At 2 s.`], remedy, replay: `again ${id}` });
  const all = [
    twice('outage:a:x', '1 message', 'Check.'),
    twice('evicted:a:g', '1 message', null),
    twice('ack-lost:a:y', '3 messages', 'Check.'),
    twice('ack-lost:b:y', '3 messages', 'Check.'),
    twice('outage::x', '1 message', 'Check.'),
    twice('outage::y', '1 message', 'Check.'),
    twice('rebalance:a:x', '12 messages', null),
  ];
  const results = gated(all, { failOn: 'any', known: new Set() });
  assert.equal(
    results.map(({ sameCauseAs }) => sameCauseAs),
    [null, null, 'outage:a:x', null, null, null, 'evicted:a:g'],
  );
  const rest = { findings: [], plan: [], gone: [], leftOut: [], notTried: [], estimateMs: 0, durationMs: 0 };
  const text = reportText({ ...rest, ok: false, isComplete: true, results });
  assert.is(text.match(/^FAILED/gm)?.length, 5);
  assert.match(text, /again outage:a:x\n {2}Same cause +ack-lost:a:y\n.*3 messages.*\n +again ack-lost:a:y/);
});

test("each failure is shown with the test's own error, whatever excuses it", () => {
  const alike = { hasEvidence: true, evidence: ['Topic bills lacks 1 message.'] };
  const all = [
    result('outage:a:x', alike),
    result('ack-lost:a:x', alike),
    result('evicted:a:g', { permitted: 'duplicates' }),
    result('rebalance:a:x', {}),
    result('tombstone:a:x', { outcome: 'not-reached' }),
  ].map((each) => ({ ...each, output: `error at ${each.id}` }));
  const results = gated(all, { failOn: 'harm', known: new Set(['rebalance:a:x']) });
  const rest = { findings: [], plan: [], gone: [], leftOut: [], notTried: [], estimateMs: 0, durationMs: 0 };
  const text = reportText({ ...rest, ok: false, isComplete: true, results });
  assert.equal(
    text.match(/(?<=\| )error at .*/g),
    all.map(({ output }) => output),
  );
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

test('under a budget the crashes come first, and neither repetitions nor estimates keep one out', () => {
  const { steps } = planOf(writers('a', 'b'), { only: ['outage', 'service-killed-after-write'], owns: () => true });
  const [first, rest] = inRounds(steps);
  assert.equal(
    [first, rest].map((round) => round.map(({ fault }) => fault.name)),
    [['service-killed-after-write', 'outage', 'service-killed-after-write'], ['outage']],
  );
  assert.equal(
    first.map((step) => neededFor(step, 1_000, 4_000)),
    [1_000, 5_500, 1_000],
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
    security: { sasl: { users: { a: 'tea' } } },
  };
  const hide = createHider(
    secretsOf(input, 'the-token', { DB_PASSWORD: 'from-env', TOKEN_COUNT: '100', HOME: 'home' }),
  );
  assert.is(hide('from-jaas of(key the-token from-env tea'), Array(5).fill('[hidden]').join(' '));
  assert.is(hide('100 teas at home, user_id="5"'), '100 teas at home, user_id="5"');
  assert.is(hide('PlainLoginModule required user_a="b";'), 'PlainLoginModule required user_a="[hidden]";');
  assert.is(
    hide('{"password": "x y"} amqp://me:x@host sasl.password=x -X sasl.password=$WORD'),
    '{"password": "[hidden]"} amqp://me:[hidden]@host sasl.password=[hidden] -X sasl.password=$WORD',
  );
  assert.equal(hiddenIn(['npm', 'tea', '--db-password', 'x', '-p', 'tea', 'a=from-env'], hide), [
    'npm',
    'tea',
    '--db-password',
    '[hidden]',
    '-p',
    '[hidden]',
    'a=[hidden]',
  ]);
});

test('a password is hidden in the spellings of runners and languages', () => {
  for (const line of [
    "E   settings = {'sasl.username': 'shop', 'sasl.password': 'opensesame'}",
    "user = 'shop', password = 'open sesame'",
    "sasl_plain_password=b'opensesame', other=SecretStr('x')",
    "Settings(password=SecretStr('opensesame'))",
    "[('sasl.password', 'opensesame')]",
    "conf['sasl.password'] = 'opensesame'",
    "{ sasl: { username: 'shop', password: \x1b[32m'opensesame'\x1b[39m } }",
    '    -   "password": "open\\"sesame",',
    '{\\"password\\":\\"opensesame\\"}',
    '{User:shop Password:opensesame}',
    'plain.Auth{Zid:"", User:"shop", Pass:"opensesame"}',
    'map[sasl.password:opensesame sasl.username:shop]',
    '  password: open sesame',
    '\tssl.truststore.password = opensesame',
    '{basic.auth.user.info=shop:opensesame, acks=all}',
    '<password>opensesame</password>',
    "headers: { Authorization: 'Bearer opensesame' }",
    "password=\x1b[33m'\x1b[39;49;00m\x1b[33mopensesame\x1b[39;49;00m\x1b[33m'\x1b[39;49;00m",
    "    password: str = 'opensesame'",
    "E   password: 'other' != 'opensesame'",
    "Settings(db_pass='opensesame')",
    "{ auth: { user: 'shop', pass: 'opensesame' } }",
    "Map(1) { 'sasl.password' => 'opensesame' }",
    '{User:shop Password:open,sesame}',
    '{DBUser:shop DBPass:opensesame}',
    '{"DBPass":"opensesame"}',
    'shop:opensesame@tcp(127.0.0.1:3306)/shop',
  ])
    assert.not.match(createHider([])(`first\n${line}\nlast`), 'sesame');
  assert.is(createHider([])('{User:shop Password:x} next'), '{User:shop Password:[hidden]} next');
});

test('a password that was printed with its name is hidden later without it, and other lines keep their colours', () => {
  const hide = createHider(['from-env1']);
  assert.is(hide("password='open5esame'\n\x1b[92m+ open5esame\x1b[0m"), "password='[hidden]'\n+ [hidden]");
  assert.is(hide('\x1b[31mfrom-\x1b[7menv1\x1b[0m\n\x1b[31mfailed\x1b[0m'), '[hidden]\n\x1b[31mfailed\x1b[0m');
  hide('password="billing" password=config.word2 token="orders-1"');
  assert.is(hide('billing config.word2 orders-1'), 'billing config.word2 orders-1');
});

test('tokens of logins are hidden without a name', () => {
  const encoded = (text: string): string => Buffer.from(text).toString('base64url');
  const signed = `${encoded('{"alg":"RS256"}')}.${encoded('{"sub":"ann"}')}.c2lnbmVk`;
  const ofMsk = encoded('https://kafka.eu-west-1.amazonaws.com/?Action=kafka-cluster%3AConnect');
  assert.is(
    createHider([])(`sent ${signed} and ${ofMsk}, with X-Amz-Signature=${'ab'.repeat(32)}`),
    'sent [hidden] and [hidden], with X-Amz-Signature=[hidden]',
  );
});

test("the password in a container's JAAS file is a secret, like those of its users", () => {
  const jaas = writeJaas(Object.entries({ username: 'admin', password: 'between-brokers', user_shop: 'of-shop' }));
  const input = { config: { settings: [{ 'sasl.jaas.config': jaas }] }, security: {} };
  assert.equal(secretsOf(input, null, {}), ['between-brokers', 'of-shop']);
});

test('a variable such as DB_PASS is a password', () => {
  const input = { config: { settings: [], ids: [], namesPorts: false, folder: null, topics: [] }, security: {} };
  assert.equal(secretsOf(input, null, { DB_PASS: 'from-env', BYPASS: 'other' }), ['from-env']);
});

test('paths, tests and ordinary words stay, so that a replay can be run', () => {
  const hide = createHider(['test', 'verify', 'orders']);
  for (const line of [
    'tests/test_token.py:12: AssertionError',
    'FAILED tests/test_token.py::test_secret - assert 1 == 2',
    '--- PASS: TestToken (0.00s)',
    '\tssl.key.password = null',
    '== test session starts ==',
    'ack-lost:token:bills',
    'def login(password: str):',
    'pass: 3, bypass: yes, first_pass=2',
  ])
    assert.is(hide(line), line);
  const words = ['mvn', '-q', 'verify', '--topic', 'orders:1', 'orders/a.js', 'test-orders', '--token-file', 'a.txt'];
  assert.equal(hiddenIn(words, hide), words);
  assert.is(hide('POSTGRES_PASSWORD=test, orders'), 'POSTGRES_PASSWORD=[hidden], [hidden]');
});

test('a token is hidden even if its header is long or its JSON is indented', () => {
  const encode = (part: object, indent?: number | string): string =>
    Buffer.from(JSON.stringify(part, null, indent)).toString('base64url');
  for (const indent of [undefined, 2, '\t']) {
    const token = `${encode({ alg: 'RS256', x5c: ['a'.repeat(2_000)] }, indent)}.${encode({ sub: 'me' }, indent)}.c2ln`;
    assert.is(createHider([])(`sent ${token} twice`), 'sent [hidden] twice');
  }
});

test('a failure is called permitted only if it does not fail the drill', () => {
  const textOf = (failOn: 'any' | 'harm'): string =>
    gated([result('ack-lost:b:c', { permitted: 'duplicates' })], { failOn, known: new Set() })
      .flatMap((each) => [resultLine(each), ...failureLines(each)])
      .join();
  assert.not.match(textOf('any'), /permit/i);
  assert.match(textOf('harm'), 'permitted duplicates');
});

test('a password of JAAS is a secret with its escapes and without, and in single quotes', () => {
  const KAFKA_JAAS = String.raw`Module required user_a="one\"two" user_b = 'three four' malformed`;
  const input = { config: { settings: [] }, security: {} };
  assert.equal(secretsOf(input, null, { KAFKA_JAAS }), [String.raw`one\"two`, 'one"two', 'three four']);
});

test.run();
