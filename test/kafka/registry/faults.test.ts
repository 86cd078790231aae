/**
 * The faults of the schema registry, in the library, over HTTP and as a command.
 * @long It starts clusters.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster, RegistryFault } from '../../../src/index.ts';
import { mainFile, runCommand } from '../../support/cli/command.ts';
import { codeOf, withCluster, withSharedCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import { askRegistry, register } from '../../support/registry/registry.ts';

const test = suite('faults of the schema registry');

const withRegistry = (body: (cluster: Cluster) => Promise<void>): Promise<void> =>
  withSharedCluster('registry', { nodes: 1, brokers: 1, schemaRegistry: true }, body);

const statusOf = ({ schemaRegistryUrl }: Cluster, path: string): Promise<number | 'closed'> =>
  fetch(`${schemaRegistryUrl}${path}`).then(
    (response) => response.text().then(() => response.status),
    () => 'closed',
  );

test('a fault refuses the requests that it selects, as often as its count says, and never a helper', () =>
  withRegistry(async (cluster) => {
    const path = `/schemas/ids/${await register(cluster, 'orders-value', '"int"')}`;
    const fault = await cluster.disturbRegistry({ method: 'get', path: '/schemas/ids/*', status: 503, count: 2 });
    await cluster.topic('orders').send({ value: 7 }, { subject: 'orders-value' });
    assert.is((await cluster.topic('orders').messages({ as: 'schema' }))[0]?.value, 7);
    assert.equal([await statusOf(cluster, '/subjects'), fault.hits], [200, 0]);
    assert.is(await statusOf(cluster, `${path}?subject=orders-value`), 503);
    assert.equal([(await fault.fired()).path, fault.left, cluster.registryDisturbances().length], [path, 1, 1]);
    assert.equal([await statusOf(cluster, path), await statusOf(cluster, path)], [503, 200]);
    assert.equal([fault.hits, cluster.registryDisturbances()], [2, []]);
  }));

test('a refused registration has no effect, and a delayed one has', () =>
  withRegistry(async (cluster) => {
    await cluster.disturbRegistry({ method: 'POST', status: 429 });
    assert.match(await register(cluster, 'a', '"int"').then(String, String), '"error_code":429');
    await cluster.disturbRegistry({ method: 'POST', delayMs: 200 });
    const began = performance.now();
    await register(cluster, 'b', '"int"');
    assert.ok(performance.now() - began >= 195);
    assert.equal(await askRegistry(cluster, 'GET /subjects'), ['b']);
  }));

test('connections are closed until the fault is ended, or its time is over', () =>
  withRegistry(async (cluster) => {
    const fault = await cluster.disturbRegistry({ disconnect: true, count: Infinity });
    assert.equal([await statusOf(cluster, '/subjects'), await statusOf(cluster, '/config')], ['closed', 'closed']);
    fault.end();
    assert.is(await statusOf(cluster, '/subjects'), 200);
    await cluster.disturbRegistry({ status: 500, durationMs: 100 });
    assert.is(await statusOf(cluster, '/subjects'), 500);
    await eventually(async () => (await statusOf(cluster, '/subjects')) === 200, 'the end of the fault');
  }));

test('a clear and a reset end the faults, and what they delay does not reach the next test', () =>
  withRegistry(async (cluster) => {
    for (const end of ['clear', 'reset'] as const) {
      const unused = await cluster.disturbRegistry({ method: 'GET', status: 503 });
      const delay = await cluster.disturbRegistry({ method: 'POST', delayMs: 60_000 });
      const registering = register(cluster, 'late', '"int"').then(String, String);
      await delay.fired();
      await cluster[end]();
      assert.match(await registering, 'fetch failed');
      assert.equal([await codeOf(unused.fired()), await askRegistry(cluster, 'GET /subjects')], ['Aborted', []]);
    }
  }));

test("a failed test's report names the fault", () =>
  withRegistry(async (cluster) => {
    const watch = cluster.watchTest();
    await cluster.disturbRegistry({ path: '/subjects', status: 503, count: 3 });
    await statusOf(cluster, '/subjects');
    assert.match((await watch.report()).join('\n'), /requests to the schema registry for "\/subjects" get .*503/);
  }));

test('a wrong fault is refused, and so is any without a registry', async () => {
  const cases: [object, string][] = [
    [{}, 'needs one of status, delayMs or disconnect'],
    [{ status: 200 }, 'status'],
    [{ status: 503, disconnect: true }, 'cannot have both'],
    [{ status: 503, method: 'FETCH' }, 'method must be one of'],
    [{ status: 503, path: 'subjects' }, 'path must be a path without a query'],
    [{ error: 503 }, 'Unknown registry fault field "error"'],
  ];
  await withRegistry(async (cluster) => {
    for (const [fault, expected] of cases)
      assert.match(await cluster.disturbRegistry(fault as RegistryFault).then(() => 'taken', String), expected);
  });
  await withCluster('without', { nodes: 1 }, async (cluster) => {
    assert.match(await cluster.disturbRegistry({ status: 503 }).then(() => 'taken', String), 'has no schema registry');
  });
});

test('the command begins and ends faults over HTTP', async () => {
  const script = `main=$1; conclave() { "$0" "$main" "$@"; }
    ask() { "$0" -e 'fetch(process.env.SCHEMA_REGISTRY_URL + "/subjects").then(({ status }) => console.log(status))'; }
    conclave schema disturb --path /subjects --status 502 --count all; ask; conclave schema heal; ask`;
  const words = ['run', '--brokers', '1', '--schema-registry', '--', 'sh', '-ec', script, process.execPath, mainFile];
  const { stdout, stderr } = await runCommand(words);
  assert.is(stdout, 'disturbance 1 begun\n502\nall disturbances ended\n200\n', stderr);
});

test.run();
