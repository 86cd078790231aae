/**
 * An overloaded definition on real threads, through the library and HTTP, on both engines.
 * @long It starts etcd, and waits for slow handlers.
 */
import { rejects } from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import {
  connectStateMachine,
  connectStore,
  type Cluster,
  type ClusterError,
  type LogEntry,
} from '../../../src/index.ts';
import type { Service } from '../../../src/service/service.ts';
import type { ServedMachine } from '../../../src/service/served.ts';
import { codeOf, startTestCluster, whileWriting, withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import { onEtcd, optionsAt } from '../../support/etcd/stores-in-etcd.ts';
import slow from '../../support/machines/slow-machine.ts';
import { ask, codeIn, withService } from '../../support/service/service.ts';
import { warningsOf } from '../../support/warnings.ts';

type Runner = ServedMachine['runner'];

const test = suite('an overloaded definition');
const withEtcd = onEtcd(test, 'an overloaded definition on etcd', { size: 1 });
const stateMachine = new URL('../../support/machines/slow-machine.ts', import.meta.url);
const folder = mkdtempSync(join(tmpdir(), 'conclave-'));
const file = join(folder, 'blocked');
const proposalTimeoutMs = 60_000;
let prefixes = 0;

test.after(() => rmSync(folder, { recursive: true }));

function onBoth(name: string, limit: { maxPendingCalls?: number }, body: (runner: Runner) => Promise<void>): void {
  const options = { ...limit, stateMachine, proposalTimeoutMs };
  const run = async (runner: Runner): Promise<void> => {
    await runner.client(slow).work(0);
    await body(runner).finally(() => rmSync(file, { force: true }));
  };
  test(name, () => withCluster(name, { ...options, nodes: 1 }, run));
  withEtcd(`on etcd, ${name}`, async (etcd) => {
    prefixes += 1;
    await using replica = await connectStateMachine({ ...optionsAt(etcd, 0, { prefix: `/${prefixes}` }), ...options });
    await run(replica);
  });
}

const isBlocked = (): Promise<unknown> => eventually(() => existsSync(file), 'a blocked handler');
const serve = (runner: Runner, body: (service: Service) => Promise<void>): Promise<void> =>
  withService({ name: 'slow', definition: slow, runner }, {}, body);

onBoth('a result leaves before the rest of its batch has run', {}, async (runner) => {
  const client = runner.client(slow);
  const first = client.work(25);
  const blocked = client.block(file);
  assert.is(await first, 2);
  await isBlocked();
  rmSync(file);
  await blocked;
});

/** Blocks the replica, and puts twelve batches behind that. `ended` settles after all of them. */
async function queueBatches(cluster: Cluster): Promise<{ ended: Promise<unknown> }> {
  const client = cluster.client(slow);
  const calls = [codeOf(client.block(file))];
  await isBlocked();
  for (let batch = 0; batch < 12; batch += 1) {
    const before = (await lastEntry(cluster))?.index;
    calls.push(codeOf(client.work(25)));
    await eventually(async () => {
      const last = await lastEntry(cluster);
      return last?.index !== before && last?.committed;
    }, 'the commit of the command');
  }
  return { ended: Promise.all(calls) };
}

async function lastEntry(cluster: Cluster): Promise<LogEntry | undefined> {
  return (await cluster.node(1).entries({ limit: 1 }))[0];
}

test('a local query passes a backlog of commands', () =>
  withCluster('a backlog', { nodes: 1, stateMachine, proposalTimeoutMs }, async (cluster) => {
    const { ended } = await queueBatches(cluster);
    const counted = cluster.client(slow, { consistency: 'local' }).count();
    await lastEntry(cluster);
    rmSync(file);
    assert.ok((await counted) < 6);
    await ended;
  }));

test('a clean stop leaves no command of a backlog to the next start', async () => {
  const options = { nodes: 1, stateMachine, proposalTimeoutMs, dataDir: join(folder, 'data') };
  await withCluster('a stop with a backlog', options, async (cluster) => {
    await queueBatches(cluster);
    rmSync(file);
  });
  await withCluster('the next start', options, async (cluster) => {
    assert.equal([await cluster.client(slow).count(), await cluster.client(slow).runs()], [12, 0]);
  });
});

test("behind slow links, the warning's limit includes a round trip", () =>
  withCluster(
    'slow links',
    { stateMachine, proposalTimeoutMs, linkDelayMs: 200, electionTimeoutMs: 20_000 },
    async (cluster) => {
      await cluster.client(slow).work(0);
      const hasty = cluster.client(slow, { timeoutMs: 2_000 });
      const warnings = await warningsOf(() => Promise.allSettled(Array.from({ length: 45 }, () => hasty.work(50))));
      const [, ms] = /up to about (\d+) ms/.exec(warnings.join()) ?? [];
      assert.ok(Number(ms) > 2_000 / 4, warnings.join());
    },
  ));

onBoth('errors and one warning name an overload, and unsent calls have no effect', {}, async (runner) => {
  let errors: ClusterError[] = [];
  const warnings = await warningsOf(async () => {
    const blocked = runner.client(slow).block(file);
    await isBlocked();
    const call = (): Promise<unknown> => runner.client(slow, { timeoutMs: 400 }).work(0);
    const fail = (length: number) => Promise.all(Array.from({ length }, () => call().catch((error: unknown) => error)));
    // The first begins the overload, and two more are sent to measure their cost.
    errors = [...(await fail(1)), ...(await fail(2)), ...(await fail(3))] as ClusterError[];
    rmSync(file);
    await blocked;
  });
  assert.equal(errors.map(({ code }) => code).join(), 'OutcomeUnknown,'.repeat(3) + 'Timeout,Timeout,Timeout');
  for (const { message, stack } of errors) {
    assert.match(message, /overloaded: a command takes about \d+ ms, and this process has a backlog of [2-7] calls/);
    assert.match(String(stack), 'overload.test');
  }
  assert.is(warnings.length, 1);
  assert.match(warnings.join(), /The costliest call is block\(\)\. .* set maxPendingCalls to ([2-9]|\d\d+)\./);
  assert.is(await runner.client(slow).count(), 4);
});

onBoth('a query whose caller has hung up does not run', {}, (runner) =>
  serve(runner, async (service) => {
    const blocked = runner.client(slow).blockingQuery(file);
    await isBlocked();
    const pending = async () => (await runner.metrics()).client.readsPending;
    const headers = { 'Content-Type': 'application/json' };
    const sent = request(`${service.url}/v1/calls/lookup`, { method: 'POST', headers }).on('error', () => undefined);
    sent.end('{}');
    await eventually(async () => (await pending()) === 2, 'the query');
    sent.destroy();
    await eventually(async () => (await pending()) === 1, 'the abort');
    rmSync(file);
    await blocked;
    assert.is(await runner.client(slow).lookup(), 1);
  }),
);

onBoth('maxPendingCalls refuses with 429, but no watch, waiting call or own call', { maxPendingCalls: 2 }, (runner) =>
  serve(runner, async (service) => {
    const client = runner.client(slow);
    const post = (path: string) => ask(service, `POST /v1/calls/${path}`, { body: {} });
    const { tag } = (await post('count?waitMs=1')).body as { tag: string };
    const admitted: Promise<unknown>[] = [client.block(file), rejects(client.fail(), /failed/)];
    await isBlocked();
    admitted.push(client.count(), client.count());
    assert.equal([await codeOf(client.work(0)), await codeOf(client.count())], ['Overloaded', 'Overloaded']);
    for (const name of ['work', 'count']) {
      const refused = await post(name);
      assert.equal([refused.status, refused.headers['retry-after'], codeIn(refused)], [429, '1', 'Overloaded']);
    }
    const watch = runner.watch(slow).count();
    const watched = watch.next();
    const others = [ask(service, 'GET /v1/calls'), ask(service, 'GET /v1/state'), post(`count?waitMs=1&after=${tag}`)];
    await eventually(async () => (await runner.metrics()).client.readsPending >= 6, 'all reads');
    rmSync(file);
    assert.equal(
      (await Promise.all(others)).map(({ status }) => status),
      [200, 200, 200],
    );
    assert.is((await watched).value, 1);
    await Promise.all([...admitted, watch.return?.()]);
    assert.is(await client.work(0), 2);
  }),
);

withEtcd('on etcd, a process starts while another keeps every replica busy', async (etcd) => {
  const options = { ...optionsAt(etcd, 0, { prefix: '/busy' }), stateMachine, proposalTimeoutMs };
  await using writer = await connectStateMachine(options);
  await whileWriting(
    () => writer.client(slow).work(25),
    async () => {
      await eventually(async () => (await writer.client(slow).count()) > 32, 'a backlog');
      await (await connectStateMachine({ ...options, startTimeoutMs: 60_000 })).close();
    },
  );
});

test('maxPendingCalls needs a state machine and a positive integer', async () => {
  await rejects(startTestCluster({ maxPendingCalls: 5 }), /maxPendingCalls .* needs stateMachine/);
  await rejects(startTestCluster({ stateMachine, maxPendingCalls: 0 }), /maxPendingCalls must be an integer from 1 to/);
  const options = { engine: 'etcd', endpoints: ['http://127.0.0.1:1'], prefix: '/a', maxPendingCalls: 1.5 } as const;
  await rejects(connectStateMachine({ ...options, stateMachine }), /maxPendingCalls must be an integer/);
  await rejects(connectStore(options), /maxPendingCalls/);
});

test.run();
