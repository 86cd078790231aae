/** The versions of a definition in a cluster, and the warning of a command that is not deterministic. */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { equalState, startTestCluster, withCluster } from '../support/clusters.ts';
import { removeSnapshots, withDataDir } from '../support/storage/data-dirs.ts';
import impure from '../support/machines/impure-machine.ts';
import { moduleOf, v1, v2, v3 } from '../support/machines/till.ts';
import { warningsOf } from '../support/warnings.ts';

const test = suite('upgrades of a definition in a cluster');

test('a data folder switches at its start, keeps its request ids, and then refuses older code', () =>
  withDataDir(async (dataDir) => {
    const optionsOf = (name: Parameters<typeof moduleOf>[0]) => ({ stateMachine: moduleOf(name), dataDir, nodes: 1 });
    await withCluster('first', optionsOf('v1'), async (cluster) => {
      await cluster.client(v1, { requestId: 'large' }).pay(70);
      await cluster.client(v1, { requestId: 'tip' }).tip();
      assert.is((await cluster.status()).version, 1);
    });
    await withCluster('second', optionsOf('v2'), async (cluster) => {
      assert.equal([(await cluster.status()).version, await cluster.client(v2).cents()], [2, 7_100]);
      assert.is(await cluster.client(v2, { requestId: 'large' }).pay(70), 70);
      assert.is(await cluster.client(v1, { requestId: 'tip' }).tip(), 71);
      await rejects(cluster.client(v1, { requestId: 'new' }).tip(), /Version 2 .* has no command "tip"/);
      await rejects(cluster.client(v1).tip(), /Version 2 .* has no command "tip"/);
    });
    const message = /upgraded to version 2, but this definition has version 1/;
    await rejects(startTestCluster(optionsOf('v1')), { code: 'UnsupportedVersion', message });
    await withCluster('without previous', optionsOf('v2Alone'), async (cluster) =>
      assert.is(await cluster.client(v2).refund(), 70),
    );
  }));

test('a start with older code does not warn of a missing snapshot', () =>
  withDataDir(async (dataDir) => {
    await withCluster('newer', { stateMachine: moduleOf('v2'), dataDir }, (cluster) => cluster.client(v2).refund());
    const start = () =>
      rejects(startTestCluster({ stateMachine: moduleOf('v1'), dataDir }), { code: 'UnsupportedVersion' });
    assert.equal(await warningsOf(start), []);
    removeSnapshots(dataDir);
    assert.equal(await warningsOf(start), []);
  }));

test('a request id does not let a command into the log that the version has but its code lacks', () =>
  withDataDir(async (dataDir) => {
    const options = { stateMachine: moduleOf('v2'), dataDir, nodes: 1 };
    await withCluster('first', options, (cluster) => cluster.client(v2).refund());
    await withCluster('second', { ...options, stateMachine: moduleOf('v2WithoutPay') }, async (cluster) => {
      await rejects(cluster.client(v1, { requestId: 'new' }).pay(1), { code: 'InvalidArgument' });
      assert.is(await cluster.client(v2).refund(), -2);
    });
  }));

test('a migrate that throws fails the start with its line, and leaves the folder to the older code', () =>
  withDataDir(async (dataDir) => {
    const options = { stateMachine: moduleOf('v1'), dataDir, nodes: 1 };
    await withCluster('first', options, (cluster) => cluster.client(v1).pay(13));
    await rejects(startTestCluster({ ...options, stateMachine: moduleOf('v3') }), {
      code: 'InvalidArgument',
      stack: /13 is unlucky[^]*till\.ts\?v3:\d+/,
    });
    await withCluster('again', options, async (cluster) => assert.is(await cluster.client(v1).tip(), 14));
  }));

test('a cluster in memory starts at the newest version, also on a node that restarts', () =>
  withCluster('memory', { stateMachine: moduleOf('v3') }, async (cluster) => {
    await cluster.client(v3).pay(5);
    await cluster.node(2).kill();
    await cluster.node(2).restart();
    assert.is(await cluster.client(v3, { node: 2, timeoutMs: 60_000 }).euros(), 4);
  }));

test("on a node, commands get their entry's clock and random numbers, also through earlier references", async () => {
  const stateMachine = new URL('../support/machines/impure-machine.ts', import.meta.url);
  const warnings = await warningsOf(() =>
    withCluster('impure', { stateMachine }, async (cluster) => {
      const client = cluster.client(impure, { now: 5_000 });
      assert.equal(await client.pure(), [true, true, true, 0]);
      assert.equal([await client.now(), await client.date(), await client.values()], [5_000, 5_000, 2]);
      assert.is(await client.text(), String(new Date(5_000)));
      assert.is.not(await client.random(), await client.random());
      for (const name of ['uuid', 'bytes', 'integer'] as const)
        await rejects(client[name](), { message: /would give each replica another value/, stack: /impure-machine/ });
      const inQuery = await client.clock();
      assert.ok(inQuery >= 5_000 && inQuery < 65_000, "a query's clock begins at the caller's time");
      await equalState(cluster);
    }),
  );
  assert.equal(warnings, []);

  await withCluster('real', { stateMachine: new URL('?real', stateMachine), nodes: 1 }, async (cluster) => {
    const client = cluster.client(impure, { now: 5_000 });
    const before = Date.now();
    assert.ok((await client.now()) >= before);
    assert.ok((await client.clock()) >= before);
    assert.equal([await client.uuid(), await client.pure()], [36, [true, true, true, 0]]);
  });
});

test.run();
