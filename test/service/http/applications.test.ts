/** What an application relies on: its own token, retries, no rate limit, and a response to each call. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { Agent } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterError, type Cluster } from '../../../src/index.ts';
import { startTestCluster } from '../../support/clusters.ts';
import { OPERATIONS } from '../../../src/service/api/operations.ts';
import type { ServedMachine } from '../../../src/service/served.ts';
import type { Service } from '../../../src/service/service.ts';
import bank from '../../support/machines/bank-machine.ts';
import { eventually } from '../../support/deadline.ts';
import { ask, codeIn, withService, type Answer, type Asked } from '../../support/service/service.ts';

const test = suite('service: the calls of applications');
const TOKENS = { token: 'operator', callToken: 'caller' };
const bearer = (token: string): Asked => ({ headers: { Authorization: `Bearer ${token}` } });

let cluster: Cluster;
let machine: ServedMachine;

test.before(async () => {
  const stateMachine = new URL('../../support/machines/bank-machine.ts', import.meta.url);
  cluster = await startTestCluster({ nodes: 1, stateMachine, proposalTimeoutMs: 60_000 });
  machine = { name: 'bank', definition: bank, runner: cluster };
});
test.after(() => cluster.stop());

async function deposit(service: Service, account: string, key?: string, requestId?: string | null): Promise<unknown> {
  const headers = key === undefined ? {} : { 'Idempotency-Key': key };
  const answer = await ask(service, 'POST /v1/calls/deposit', { headers, body: { args: [account, 1], requestId } });
  return codeIn(answer) ?? (answer.body as { result: unknown }).result;
}

test('the call token opens the calls, and no other route', () =>
  withService(machine, TOKENS, async (service) => {
    const open = ['GET /livez', 'GET /readyz', 'GET /v1/calls', 'GET /v1/calls/openapi.json', 'POST /v1/calls/:name'];
    const lookalikes = ['calls/../heal', 'calls/notes/more', 'callsx'].map((path) => `POST /v1/${path}`);
    for (const route of [...OPERATIONS.keys(), ...lookalikes]) {
      const { status } = await ask(service, route.replace(':name', 'notes').replace(/:\w+/g, '1'), bearer('caller'));
      assert.is(status, open.includes(route) ? 200 : 403, route);
    }
    // The HTTP server refuses an encoded dot segment before any guard sees it.
    assert.is((await ask(service, 'POST /v1/calls/%2e%2e/heal', bearer('caller'))).status, 400);
    assert.is((await ask(service, 'POST /v1/calls/notes', bearer('operator'))).status, 200);
    assert.is((await ask(service, 'POST /v1/calls/notes')).status, 401);
  }));

test('the scheme may have any case, unlike the token, and the name of a container may begin with a digit', () =>
  withService(machine, TOKENS, async (service) => {
    const attempts = [
      ['bearer caller', 'localhost', 200],
      ['BEARER operator', '3f2a9c1b7d4e:7400', 200],
      ['Bearer CALLER', 'localhost', 401],
      ['caller', 'localhost', 401],
      ['Bearer caller', '3f2a.example', 403],
    ] as const;
    for (const [Authorization, Host, expected] of attempts) {
      const { status } = await ask(service, 'GET /v1/calls', { headers: { Authorization, Host } });
      assert.is(status, expected, `${Authorization} at ${Host}`);
    }
  }));

test('behind a proxy, a page with an allowed name passes, unless the browser marks it as foreign', () =>
  withService(machine, { allowedHosts: ['bank.example', 'localhost'] }, async (service) => {
    const attempts = [
      ['https://bank.example:8443', 'same-origin', 200],
      ['http://bank.example', undefined, 200],
      ['https://bank.example:8443', 'same-site', 403],
      ['http://bank.example', 'cross-site', 403],
      ['https://www.bank.example', 'same-origin', 403],
      ['null', 'same-origin', 403],
      ['http://localhost:1', 'same-origin', 200],
      ['http://localhost:1', undefined, 403],
      ['http://127.0.0.1:1', 'same-origin', 403],
    ] as const;
    for (const [Origin, site, expected] of attempts) {
      const headers = { Origin, ...(site && { 'Sec-Fetch-Site': site }) };
      for (const route of ['GET /page.js', 'POST /v1/calls/notes'])
        assert.is((await ask(service, route, { headers })).status, expected, `${route} from ${Origin}, ${site}`);
    }
  }));

test('an event stream asks a proxy not to buffer it', () =>
  withService(machine, {}, async ({ url }) => {
    const { headers, body } = await fetch(`${url}/v1/events`);
    await body?.cancel();
    assert.is(headers.get('X-Accel-Buffering'), 'no');
  }));

test('accepted calls are free, but wrong tokens use up the rate, which then hides the right one', () =>
  withService(machine, { ...TOKENS, limits: { burstRequests: 2, requestsPerSecond: 0.001 } }, async (service) => {
    const statuses: number[] = [];
    for (const token of ['caller', 'caller', 'operator', 'wrong', 'caller', 'wrong', 'wrong', 'caller'])
      statuses.push((await ask(service, 'POST /v1/calls/notes', bearer(token))).status);
    assert.equal(statuses, [200, 200, 200, 401, 200, 401, 429, 429]);
  }));

test('Idempotency-Key is the request id if the body has none, with or without quotes, and in any form', () =>
  withService(machine, {}, async (service) => {
    const likeGenerated = `${randomUUID()}:1`;
    const attempts = [
      ['"a\\"b"', undefined, 1],
      ['a"b', null, 1],
      [undefined, 'a"b', 1],
      ['a"b', 'own', 2],
      [likeGenerated, undefined, 3],
      [`"${likeGenerated}"`, undefined, 3],
      ['""', undefined, 'InvalidArgument'],
      [undefined, null, 4],
    ] as const;
    for (const [key, requestId, expected] of attempts)
      assert.is(await deposit(service, 'key', key, requestId), expected, key);
    assert.is((await ask(service, 'POST /v1/calls/notes', { body: { args: null } })).status, 200);
  }));

test('a command refuses a precondition, and a query ignores it and any Idempotency-Key', () =>
  withService(machine, {}, async (service) => {
    const statusOf = async (name: string, headers: Record<string, string>): Promise<number> =>
      (await ask(service, `POST /v1/calls/${name}`, { headers, body: { args: ['conditions', 1] } })).status;
    assert.is(await statusOf('deposit', { 'If-Match': '"a"' }), 412);
    assert.is(await deposit(service, 'conditions', undefined), 1);
    assert.is(await statusOf('balance', { 'If-Match': '"a"', 'Idempotency-Key': 'k'.repeat(300) }), 200);
  }));

test('the refusal of a request id says why', () =>
  withService(machine, {}, async (service) => {
    const note = async (requestId: string, value: object): Promise<string> =>
      (await ask(service, 'POST /v1/calls/note', { body: { args: [value], requestId } })).text;
    await note('order', { a: 1, b: 2 });
    assert.match(await note('order', { b: 2, a: 1 }), /has had its effect.* same order/);
    assert.match(await note(`${randomUUID()}:1`, {}), 'form UUID:NUMBER');
  }));

test('a failure of the storage gets 503, also while the handle runs', () => {
  const client = () => ({ note: () => Promise.reject(new ClusterError('StorageFailed', 'The disk is full.')) });
  const runner = { nodeIds: [1], ended: cluster.ended, client } as unknown as Cluster;
  return withService({ ...machine, runner }, {}, async (service) => {
    const answer = await ask(service, 'POST /v1/calls/note');
    assert.equal([answer.status, codeIn(answer)], [503, 'StorageFailed']);
  });
});

/** Runs `body` while a command waits for the paused node. */
async function withPendingCall(
  lastCallsMs: number,
  body: (service: Service, pending: Promise<Answer>, agent: Agent) => Promise<void>,
): Promise<void> {
  const agent = new Agent({ keepAlive: true });
  await withService(machine, { limits: { lastCallsMs } }, async (service) => {
    await deposit(service, 'stop');
    await cluster.node(1).pause();
    const pending = ask(service, 'POST /v1/calls/note', { agent });
    await eventually(async () => (await cluster.metrics()).client.writesPending > 0, 'the pending command');
    await body(service, pending, agent).finally(() => cluster.node(1).resume());
  }).finally(() => agent.destroy());
}

test('a stop refuses new calls, and responds to those under way', () =>
  withPendingCall(120_000, async (service, pending, agent) => {
    const closed = service.close();
    const answers = await Promise.all(
      ['POST /v1/calls/note', 'GET /readyz', 'GET /livez'].map((route) => ask(service, route, { agent })),
    );
    await cluster.node(1).resume();
    assert.equal(
      [...answers, await pending].map(({ status, headers }) => `${status} ${headers.connection}`),
      ['503 close', '503 close', '200 close', '200 close'],
    );
    await closed;
  }));

test("a call that exceeds the stop's limit gets 504", () =>
  withPendingCall(1, async (service, pending) => {
    const [answer] = await Promise.all([pending, service.close()]);
    assert.equal([answer.status, codeIn(answer)], [504, 'OutcomeUnknown']);
  }));

test('a client that sends all of an oversized body before it reads gets its 413', () =>
  withService(machine, { limits: { lingerMs: 120_000 } }, async ({ url }) => {
    const body = 'x'.repeat(32 * 1024 * 1024);
    const head =
      'POST /v1/calls/note HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/json';
    const forms = [
      `Content-Length: ${body.length}\r\n\r\n${body}`,
      `Transfer-Encoding: chunked\r\n\r\n${body.length.toString(16)}\r\n${body}\r\n0\r\n\r\n`,
    ];
    for (const rest of forms) {
      const socket = connect(Number(new URL(url).port), '127.0.0.1');
      socket.write(`${head}\r\n${rest}`);
      await once(socket, 'drain');
      assert.match(await text(socket), /^HTTP\/1\.1 413 .*TooLarge/s);
    }
  }));

test.run();
