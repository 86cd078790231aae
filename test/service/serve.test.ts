/**
 * `serve()`: the service of a cluster that a program has started itself.
 * @long Each test starts a cluster.
 */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connectStateMachine, connectStore, type Cluster } from '../../src/index.ts';
import { serve, type ServeOptions } from '../../src/service/serve.ts';
import { withCluster } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';
import { onEtcd } from '../support/etcd/stores-in-etcd.ts';
import { asOneTest } from '../support/fixtures.ts';

const test = suite('serve()');
const withEtcd = onEtcd(test, 'serve() on etcd');

const stateMachine = new URL('../support/machines/bank-machine.ts', import.meta.url);
const BANK = { nodes: 1, stateMachine };

function deposit(url: string, headers: Record<string, string> = {}): Promise<Response> {
  const request = {
    method: 'POST',
    body: '{"args":["ann",5]}',
    headers: { 'Content-Type': 'application/json', ...headers },
  };
  return fetch(`${url}/v1/calls/deposit`, request);
}

const statusOf = async (url: string, request?: RequestInit): Promise<number> => (await fetch(url, request)).status;

test('it serves calls, probes and metrics, and ends with its cluster', () =>
  withCluster('served', BANK, async (cluster) => {
    await (await serve(cluster)).close();
    const { url } = await serve(cluster);
    assert.match(url, /^http:\/\/127\.0\.0\.1:\d+$/);
    assert.equal(await (await deposit(url)).json(), { result: 5 });
    for (const path of ['/readyz', '/metrics']) assert.is(await statusOf(url + path), 200);
    await cluster.stop();
    await eventually(
      () =>
        fetch(`${url}/livez`).then(
          () => false,
          () => true,
        ),
      'the service has closed',
    );
    await rejects(serve(cluster), { code: 'Stopped' });
  }));

test("a fault of calls hits only POST /v1/calls/NAME, is listed, and can be ended, also in a test's cluster", () =>
  asOneTest(BANK, async (cluster) => {
    await using service = await serve(cluster);
    const { url } = service;
    const fault = await cluster.disturbCalls({ afterEffect: true, count: 5 });
    const { error } = (await (await deposit(url)).json()) as {
      error: { code: string; details: { requestId: string } };
    };
    assert.is(error.code, 'OutcomeUnknown');
    const faults = await (await fetch(`${url}/v1/faults`)).text();
    assert.match(faults, /calls take effect, and then fail with OutcomeUnknown \(4 left\).*\/v1\/call-disturbances\/1/);
    assert.is(await statusOf(`${url}/v1/call-disturbances/1`, { method: 'DELETE' }), 204);
    assert.is(fault.left, 0);
    assert.equal(await (await deposit(url, { 'Idempotency-Key': error.details.requestId })).json(), { result: 5 });
    const all = await cluster.disturbCalls({ rate: 1 });
    for (const path of ['/v1/calls', '/v1/state', '/v1/status', '/readyz']) assert.is(await statusOf(url + path), 200);
    assert.is(all.hits, 0);
  }));

test('the routes of the metadata are spared by a fault of calls', () =>
  withCluster('metadata', { nodes: 1 }, async (cluster) => {
    await using service = await serve(cluster);
    const fault = await cluster.disturbCalls({ rate: 1 });
    for (const path of ['topics', 'brokers', 'groups', 'status', 'browse/topics'])
      assert.is(await statusOf(`${service.url}/v1/${path}`), 200);
    assert.is(fault.hits, 0);
  }));

test('it has the guards of conclave up', () =>
  withCluster('guards', BANK, async (cluster) => {
    await using service = await serve(cluster, { token: 'all', callToken: 'calls' });
    const headers = { Authorization: 'Bearer calls' };
    assert.is((await deposit(service.url)).status, 401);
    assert.is((await deposit(service.url, headers)).status, 200);
    assert.is.not(await statusOf(`${service.url}/v1/status`, { headers }), 200);
    for (const [options, status] of [
      [{ readOnly: true }, 403],
      [{ maxCallBytes: 4 }, 413],
    ] as const) {
      await using limited = await serve(cluster, options);
      assert.is((await deposit(limited.url)).status, status);
    }
    for (const [options, message] of [
      [{ host: '0.0.0.0' }, /so token is required/],
      [{ allowedHosts: ['bank.example'] }, /so token is required/],
      [{ allowedHosts: ['http://bank'], token: 'a' }, /without a scheme/],
      [{ callToken: 'a' }, /callToken requires token/],
      [{ callToken: 'a', token: 'a' }, /must differ/],
      [{ token: '' }, /empty/],
      [{ token: null }, /token must be a string/],
      [{ prot: 1 }, /Unknown option "prot"/],
      [{ port: Number(new URL(service.url).port) }, /Cannot listen on 127/],
    ] as const)
      await rejects(serve(cluster, options as ServeOptions), { code: 'InvalidArgument', message });
    await rejects(serve(Promise.resolve(cluster) as unknown as Cluster), /awaited result/);
  }));

test('its refusals name its own options, and the header that is wrong', () =>
  withCluster('words', BANK, async (cluster) => {
    await using limited = await serve(cluster, { maxCallBytes: 4 });
    assert.match(await (await deposit(limited.url)).text(), 'The option maxCallBytes of serve()');
    await using service = await serve(cluster);
    assert.match(
      await (await deposit(service.url, { Origin: 'http://bank.example' })).text(),
      'allowedHosts of serve()',
    );
    for (const key of ['', '""', 'k'.repeat(257)])
      assert.match(await (await deposit(service.url, { 'Idempotency-Key': key })).text(), 'The header Idempotency-Key');
  }));

withEtcd('it serves a replica and a store on etcd', async ({ endpoints }) => {
  await using replica = await connectStateMachine({ engine: 'etcd', endpoints, prefix: '/bank', stateMachine });
  assert.equal(await (await deposit((await serve(replica)).url)).json(), { result: 5 });
  await using store = await connectStore({ engine: 'etcd', endpoints, prefix: '/store' });
  assert.equal(await (await fetch(`${(await serve(store)).url}/v1/topics`)).json(), []);
});

test.run();
