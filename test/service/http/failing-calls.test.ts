/** What an operator sees of calls that fail or are refused. */
import { Agent } from 'node:http';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/index.ts';
import { startTestCluster } from '../../support/clusters.ts';
import type { ServedMachine } from '../../../src/service/served.ts';
import { seats, SEATS_MODULE } from '../../support/machines/seats-machine.ts';
import { ask, withService } from '../../support/service/service.ts';
import { warningsOf } from '../../support/warnings.ts';

const test = suite('service: failing calls');
let cluster: Cluster;
let machine: ServedMachine;

test.before(async () => {
  cluster = await startTestCluster({ nodes: 1, stateMachine: SEATS_MODULE, proposalTimeoutMs: 60_000 });
  machine = { name: 'seats', definition: seats, runner: cluster };
});
test.after(() => cluster.stop());

test('the metrics count and time calls by name and outcome, with one label for unknown names', () =>
  withService(machine, { maxCallBytes: 20 }, async (service) => {
    for (const name of ['sell', '%73ell', 'hold', 'find', 'other', '%22%0A', '%ff'])
      await ask(service, `POST /v1/calls/${name}`);
    await ask(service, 'POST /v1/calls/hold', { body: { args: ['s'.repeat(20)] } });
    await cluster.node(1).pause();
    await ask(service, 'POST /v1/calls/find', { headers: { 'Conclave-Timeout-Ms': 1 } });
    await cluster.node(1).resume();
    const { text } = await ask(service, 'GET /metrics');
    const expected = [
      '{name="hold",outcome="refused"} 2',
      '{name="sell",outcome="ok"} 2',
      '{name="find",outcome="failed"} 1',
      '{name="find",outcome="unavailable"} 1',
      '{name="(unknown)",outcome="refused"} 3',
    ];
    assert.equal(text.match(/(?<=^conclave_http_calls_total).* [1-9]$/gm), expected);
    assert.equal(text.match(/(?<=^conclave_http_call_duration_seconds_count).*/gm), expected);
    assert.match(text, 'conclave_http_calls_total{name="hold",outcome="failed"} 0');
  }));

test("each handler's first bug is printed with its line, and without its message", () =>
  withService(machine, {}, async (service) => {
    const secret = 'secret\n    at secret (/secret.js:1:1)';
    const warnings = await warningsOf(async () => {
      for (const isBug of [false, true, true]) {
        await ask(service, 'POST /v1/calls/settle', { body: { args: [secret] } });
        await ask(service, 'POST /v1/calls/find', { body: { args: [isBug] } });
      }
    });
    assert.equal(
      warnings.map((warning) => /^(.*?) at .*seats-machine\.[jt]s:\d+/.exec(warning)?.[1]),
      ['settle() has thrown a TypeError', 'find() has thrown a ReferenceError'],
    );
    assert.not.match(warnings.join(), 'secret');
  }));

test('the limit on a call is exact, also for a chunked body, and spares other routes', () =>
  withService(machine, { maxCallBytes: 20 }, async (service) => {
    const statusOf = async (path: string, bytes: number): Promise<number[]> => {
      const body = '{}'.padEnd(bytes);
      const chunked = { method: 'POST', headers: { 'Content-Type': 'application/json' }, duplex: 'half' } as const;
      const response = await fetch(service.url + path, { ...chunked, body: new Blob([body]).stream() });
      await response.text();
      return [response.status, (await ask(service, `POST ${path}`, { body })).status];
    };
    assert.equal(await statusOf('/v1/calls/sell', 20), [200, 200]);
    for (const path of ['/v1/calls/sell', '/v1/%63alls/sell']) assert.equal(await statusOf(path, 21), [413, 413]);
    assert.equal(await statusOf('/v1/heal', 21), [200, 200]);
  }));

test('refused connections get one warning', () =>
  withService(machine, { limits: { connections: 1 } }, async (service) => {
    const agent = new Agent({ keepAlive: true });
    const warnings = await warningsOf(async () => {
      await ask(service, 'GET /livez', { agent });
      for (const route of ['GET /livez', 'GET /readyz']) assert.is(await ask(service, route).catch(() => null), null);
    }).finally(() => agent.destroy());
    assert.is(warnings.filter((warning) => warning.includes('refuses new connections')).length, 1);
  }));

test.run();
