/** A definition's `args` over HTTP, in the OpenAPI document and in `conclave call`. */
import { Validator } from '@cfworker/json-schema';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { listRespelledNumbers } from '../../../src/base/text/call-arguments.ts';
import type { Cluster } from '../../../src/index.ts';
import { startService, type Service } from '../../../src/service/service.ts';
import { printedInProcess, runInProcess } from '../../support/cli/in-process.ts';
import { hotel, HOTEL_MODULE } from '../../support/machines/hotel-machine.ts';
import { seats, SEATS_MODULE } from '../../support/machines/seats-machine.ts';
import { startTestCluster, withCluster } from '../../support/clusters.ts';
import { ask, servableOf, withService } from '../../support/service/service.ts';

const test = suite('calls with declared arguments');

let cluster: Cluster;
let service: Service;

test.before(async () => {
  cluster = await startTestCluster({ nodes: 1, stateMachine: HOTEL_MODULE, proposalTimeoutMs: 60_000 });
  const options = {
    host: '127.0.0.1',
    port: 0,
    token: null,
    readOnly: false,
    version: (await printedInProcess('-V')).trim(),
  };
  service = await startService(servableOf({ name: 'hotel', definition: hotel, runner: cluster }), options);
});
test.after(async () => {
  await service.close();
  await cluster.stop();
});

const call = (...words: string[]): string[] => ['call', '--url', service.url, ...words];

test('the service refuses with 400 what its OpenAPI document excludes', async () => {
  const document = (await ask(service, 'GET /v1/calls/openapi.json')).body as object;
  const $ref = '#/paths/~1v1~1calls~1book/post/requestBody/content/application~1json/schema';
  const validator = new Validator({ ...document, $ref });
  const family = (name: unknown): object => ({ name: 'ann', children: [{ name, children: [] }] });
  const byName = (args: unknown[]): object =>
    Object.fromEntries(args.map((value, place) => [['room', 'nights', 'guest'][place] ?? 'more', value]));
  const rows: [args: unknown[], refusal: string | null][] = [
    [['a', 1], null],
    [['a', 1, family('bob')], null],
    [['a', '1'], 'nights is invalid'],
    [['a'], 'nights is missing'],
    [['a', 1, family(7)], 'guest.children[0].name is invalid'],
    [['a', 1, family('bob'), 1], 'takes 3 arguments'],
  ];
  for (const [args, refusal] of rows) {
    const { status, body } = await ask(service, 'POST /v1/calls/book', { body: { args } });
    assert.equal(
      [status, validator.validate({ args: byName(args) }).valid],
      refusal === null ? [200, true] : [400, false],
    );
    assert.match(JSON.stringify(body), refusal ?? 'result');
  }
  assert.is(await cluster.client(hotel).nights('a'), 2);
  assert.match(JSON.stringify(document), '"day":');
});

test('the command lists names and types, and a declared string stays text', async () => {
  assert.match(await printedInProcess(...call()), /^book +command +room: string, nights: number, guest\?: object$/m);
  for (const room of ['1.10', '42', '[x', '9007199254740993'])
    assert.equal(JSON.parse(await printedInProcess(...call('book', room, '2'))), [room, 2]);
  assert.equal(JSON.parse(await printedInProcess(...call('book', '"42"', '1.50'))), ['42', 3.5]);
  assert.match((await runInProcess(call('book', '42', 'two'))).stderr, 'nights is invalid');
});

test('the command refuses a bare number that it would respell, warns of one in JSON, and takes no argument for --version', async () => {
  const { stdout, stderr } = await runInProcess(call('echo', '1.1', '-5', '{"1.0":12e4}', '"1.0"'));
  assert.equal(JSON.parse(stdout), [1.1, -5, { '1.0': 120_000 }, '1.0']);
  assert.equal(stderr.match(/Argument \d has [^,]+/g), ['Argument 3 has 12e4']);
  for (const word of ['1.10', '12e4', '-0', '{"daily":9', ' [1,]']) {
    const { exitCode, stdout: result } = await runInProcess(call('echo', '--', word));
    assert.equal([exitCode, result], [2, ''], word);
  }
  const refused = await runInProcess(call('echo', '-Vq81x'));
  assert.equal([refused.exitCode, refused.stderr.includes('put -- before it')], [2, true]);
  assert.equal(JSON.parse(await printedInProcess(...call('--request-id', '-Vx', 'echo', '--', '-Vq81x'))), ['-Vq81x']);
});

test('a declared integer gets a warning if its dot may separate thousands', () => {
  const warningsOf = (word: string, ...types: string[]) =>
    listRespelledNumbers([word], [{ name: 'amount', optional: false, types }]).join();
  assert.match(warningsOf('1.000', 'integer'), /is 1\.000, which is sent as the integer 1\..* write 1000\./);
  assert.match(warningsOf('-250.000', 'integer', 'null'), 'write -250000');
  for (const word of ['1.0', '0.000', '1000.000', '1000']) assert.is(warningsOf(word, 'integer'), '');
  assert.is(warningsOf('1.000', 'number'), '');
});

test('a timeout names the time that was given, not what was left of it', async () => {
  await printedInProcess(...call('nights', 'a'));
  await cluster.node(1).pause();
  try {
    for (const words of [call('nights', 'a'), call('book', 'a', '1')])
      assert.match((await runInProcess([...words, '--timeout', '1s'])).stderr, /\) was 1000 ms\./);
  } finally {
    await cluster.node(1).resume();
  }
});

test('the refusal of a date says that JSON has none', async () => {
  for (const args of [['2030-01-01'], { day: 0 }])
    assert.match((await ask(service, 'POST /v1/calls/year', { body: { args } })).text, 'JSON has no such value');
  assert.not.match((await ask(service, 'POST /v1/calls/nights')).text, 'JSON');
});

test('the command advises quotes for an unknown type, and refuses broken JSON where JSON is allowed', () =>
  withCluster('seats', { nodes: 1, stateMachine: SEATS_MODULE }, (runner) =>
    withService({ name: 'seats', definition: seats, runner }, {}, async ({ url }) => {
      assert.match((await runInProcess(['call', '--url', url, 'note', '17'])).stderr, `'"17"'`);
      assert.match((await runInProcess(['call', '--url', url, 'note', 'ann', '{to:bob}'])).stderr, 'not valid JSON');
    }),
  ));

test.run();
