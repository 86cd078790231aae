/** What the service keeps from callers, and the headers and bodies that it refuses because it cannot honour them. */
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Service } from '../../../src/service/service.ts';
import { registerBrokers, withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import leaky from '../../support/machines/leaky-machine.ts';
import mail from '../../support/machines/mail-machine.ts';
import { ask, withService, type Asked } from '../../support/service/service.ts';

const test = suite('service: safe defaults');
const stateMachine = new URL('../../support/machines/mail-machine.ts', import.meta.url);
const as = (token: string, ...args: unknown[]): Asked => ({
  headers: { Authorization: `Bearer ${token}`, 'Conclave-Timeout-Ms': 5_000 },
  body: { args },
});

type Given = Parameters<typeof withService>[1];

const withMail = (given: Given, body: (service: Service) => Promise<void>): Promise<void> =>
  withCluster('mail', { nodes: 1, stateMachine }, (runner) =>
    withService({ name: 'mail', definition: mail, runner }, given, body),
  );

const withMetadata = (body: (service: Service) => Promise<void>): Promise<void> =>
  withCluster('metadata', { nodes: 1 }, async (cluster) => {
    await registerBrokers(cluster.store(), 1);
    await withService(cluster, {}, body);
  });

test("only operators see the server's paths and the text of a crash", () =>
  withMail({ token: 'operator', callToken: 'caller' }, async (service) => {
    assert.match((await ask(service, 'POST /v1/calls/refuse', as('operator'))).text, 'mail-machine');
    const refused = await ask(service, 'POST /v1/calls/refuse', as('caller'));
    assert.match(refused.text, 'No stamps are left.');
    assert.not.match(refused.text, 'mail-machine');
    await ask(service, 'POST /v1/calls/crash', as('caller', 'nora@example.com'));
    await eventually(async () => (await ask(service, 'GET /readyz')).status === 503, 'the crash');
    assert.is((await ask(service, 'GET /readyz')).text, 'noLeader, stoppedNodes');
    assert.not.match((await ask(service, 'GET /readyz', as('caller'))).text, 'nora');
    assert.match((await ask(service, 'GET /readyz', as('operator'))).text, 'nora');
    const failed = await ask(service, 'POST /v1/calls/send', as('caller', ''));
    assert.match(failed.text, /"NoLeader".*could not complete the request/);
  }));

test('a call with args takes 128 KiB however its name is spelt, others take more, and the option sets both', async () => {
  const statuses = (service: Service): Promise<number[]> =>
    Promise.all(
      ['check$', 'ch%65ck%24', 'send'].map(
        async (name) => (await ask(service, `POST /v1/calls/${name}`, as('', 'x'.repeat(128 * 1024)))).status,
      ),
    );
  await withMail({}, async (service) => assert.equal(await statuses(service), [413, 413, 200]));
  await withMail({ maxCallBytes: 200_000 }, async (service) => assert.equal(await statuses(service), [200, 200, 200]));
});

test('only the probes respond without a Host header', () =>
  withMetadata(async ({ url }) => {
    const statusOf = async (line: string): Promise<string> => {
      const socket = connect(Number(new URL(url).port), '127.0.0.1');
      socket.write(`GET ${line}\r\nConnection: close\r\n\r\n`);
      return (await text(socket)).slice(9, 12);
    };
    const lines = ['/readyz HTTP/1.0', '/livez HTTP/1.1', '/v1/status HTTP/1.0', '/v1/status HTTP/1.1'];
    assert.equal(await Promise.all(lines.map(statusOf)), ['200', '200', '400', '400']);
  }));

test('a change refuses a precondition, and Idempotency-Key if its repeat would take effect again', () =>
  withMetadata(async (service) => {
    const date = { 'If-Unmodified-Since': 'Mon, 04 Jan 2027 10:00:00 GMT' };
    const none = { 'If-None-Match': '*' };
    const key = { 'Idempotency-Key': 'a' };
    const rows = [
      ['POST /v1/topics', key, 201, { name: 't' }],
      ['POST /v1/nodes', key, 400],
      ['POST /v1/nodes/1/restart', key, 400],
      ...['clear', 'reset', 'baseline', 'topics/t/empty', 'requests'].map(
        (path) => [`POST /v1/${path}`, key, 400] as const,
      ),
      ['POST /v1/topics', none, 201, { name: 'u' }],
      ['POST /v1/topic-batches', none, 200, { topics: [{ name: 'v' }] }],
      ['POST /v1/brokers', none, 201, { id: 2, addr: 'two:9092' }],
      ['POST /v1/brokers', {}, 201, { id: 3, addr: 'three:9092', incarnationId: 'a' }],
      ['POST /v1/brokers', none, 412, { id: 3, addr: 'other:9092', incarnationId: 'a' }],
      ['PATCH /v1/brokers/1', none, 412, { addr: 'other:9092' }],
      ['PATCH /v1/brokers/1', { 'If-None-Match': '"1"' }, 200, { addr: 'other:9092' }],
      ['DELETE /v1/topics/t', none, 412],
      ['DELETE /v1/topics/t', { 'If-Match': '"1"' }, 412],
      ['DELETE /v1/topics/t', date, 412],
      ['GET /v1/topics/t', { 'If-Match': '"1"' }, 200],
      ['POST /v1/health/wait', date, 204],
      ['DELETE /v1/topics/t', { 'If-Match': '*', ...date }, 204],
    ] as const;
    for (const [call, headers, status, body] of rows)
      assert.is((await ask(service, call, { headers, body })).status, status, call);
  }));

test('the call token sees no values of a failed assertion, and no path of a system error', () =>
  withCluster('leaky', { nodes: 1, stateMachine: new URL('leaky-machine.ts', stateMachine) }, (runner) =>
    withService({ name: 'leaky', definition: leaky, runner }, { token: 'all', callToken: 'calls' }, async (service) => {
      for (const [name, shown] of [
        ['compare', 'An assertion'],
        ['explain', 'The PIN is wrong.'],
        ['pass', 'An assertion'],
        ['read', 'ENOENT'],
      ] as const) {
        assert.match((await ask(service, `POST /v1/calls/${name}`, as('all'))).text, 'secret');
        const { status, text: body } = await ask(service, `POST /v1/calls/${name}`, as('calls'));
        assert.equal([status, body.includes(shown), body.includes('secret')], [422, true, false], body);
      }
    }),
  ));

test('each topic of a batch has its own result', () =>
  withMetadata(async (service) => {
    const post = (topics: unknown) => ask(service, 'POST /v1/topic-batches', { body: { topics } });
    const { body } = await post([{ name: 'a' }, { name: 'a' }, { name: 'b', partitons: 2 }, { name: 'c' }]);
    const outcomes = (body as { name: string; error?: { code: string } }[]).map(
      ({ name, error }) => error?.code ?? name,
    );
    assert.equal(outcomes, ['a', 'TopicExists', 'InvalidArgument', 'c']);
    for (const topics of [undefined, [null], Array(1_001).fill({ name: 'd' })])
      assert.is((await post(topics)).status, 400);
  }));

test('a stream that continues after an id of another log ends with Compacted', () =>
  withMetadata(async (service) => {
    const { text: events } = await ask(service, 'GET /v1/events', { headers: { 'Last-Event-ID': '500' } });
    assert.match(events, /^id:\nevent: failure\ndata: .*"Compacted"/m);
  }));

test.run();
