/**
 * What a cluster does once nodes have diverged: they never serve and never win, and a restart keeps the acknowledged
 * state.
 * @long Each test starts a cluster with a user's state machine.
 */
import { rejects } from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { restoreSnapshot, type Cluster, type ClusterOptions } from '../../../src/index.ts';
import { snapshotAll, withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import ledger, { ledgerAt } from '../../support/machines/ledger-machine.ts';
import orders, { ordersAt } from '../../support/machines/order-machine.ts';
import { ask, withService } from '../../support/service/service.ts';
import { rewriteSnapshot } from '../../support/storage/damaged-files.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { warningsOf } from '../../support/warnings.ts';
import { isShortError } from '../../support/short-errors.ts';
import { entryOf, scriptedMachine } from './scripted-machine.ts';

const test = suite('replicas: the verdict');
const DIVERGED = (error: { code: string; details: { reason?: string } }) =>
  error.code === 'InvalidArgument' && error.details.reason === 'diverged';
const SHORT_ADVICE = isShortError(/diverged: .* See "Diverged replicas" in the guide operate\.md\.$/);

/** Node 1 leads at first. Resolves with the warnings. */
function run(options: ClusterOptions, body: (cluster: Cluster) => Promise<unknown>): Promise<string[]> {
  const all = { stateMachine: ordersAt(), proposalTimeoutMs: 60_000, electionTimeoutMs: 2_000, ...options };
  return warningsOf(() =>
    withCluster('verdict', all, async (cluster) => {
      await cluster.transferLeadership(1);
      await body(cluster);
    }),
  );
}

function untilDiverged(cluster: Cluster, nodes: number[]) {
  const hasThem = async () => String((await cluster.status()).divergence?.nodes) === String(nodes);
  return eventually(hasThem, `the divergence of ${nodes.join()}`);
}

const checkReadiness = (runner: Cluster, expected: number) =>
  withService({ name: 'orders', definition: orders, runner }, {}, async (service) =>
    assert.is((await ask(service, 'GET /readyz')).status, expected),
  );

const idsOn = (cluster: Cluster, node: number) => cluster.client(orders, { node }).ids();

test('a diverged minority serves only local reads, gets no lead, and is sound after its restart', async () => {
  const warnings = await run({}, async (cluster) => {
    const client = cluster.client(orders);
    await client.placeOn([2]);
    await untilDiverged(cluster, [2]);
    const { index = 0, ...divergence } = (await cluster.status()).divergence ?? {};
    await eventually(async () => (await cluster.status()).divergence?.soundNodes.length === 2, 'two sound nodes');
    assert.equal(
      { ...divergence, soundNodes: [] },
      { kind: 'entry', command: 'placeOn', nodes: [2], soundNodes: [], refusesCommands: false },
    );
    await checkReadiness(cluster, 200);
    const event = cluster.recentEvents().find(({ change }) => change === 'diverged');
    assert.equal([event?.['node'], event?.['command'], event?.['index']], [2, 'placeOn', index]);
    assert.match(String(event?.['message']), /node 2 has diverged: .*"placeOn".*; nodes? 1.* sound/);
    assert.is(await client.hit(), 1);
    await rejects(idsOn(cluster, 2), DIVERGED);
    await rejects(cluster.client(orders, { node: 2 }).hit(), DIVERGED);
    assert.equal(await cluster.client(orders, { node: 2, consistency: 'local' }).ids(), ['odd']);
    await rejects(cluster.transferLeadership(2), (error: never) => DIVERGED(error) && SHORT_ADVICE(error));
    await rejects(cluster.node(2).takeSnapshot(), (error: never) => DIVERGED(error) && SHORT_ADVICE(error));
    await cluster.node(1).stop();
    assert.is((await cluster.waitForLeader()).id, 3);
    await cluster.node(1).restart();
    await cluster.node(2).kill();
    await cluster.node(2).restart();
    assert.equal(await idsOn(cluster, 2), ['usual']);
    assert.is((await cluster.waitForHealthy()).divergence, undefined);
  });
  assert.is(warnings.length, 1);
  assert.match(warnings.join(), /Node 2 has diverged.*"placeOn".*stop all nodes.*"Diverged replicas"/);
});

test('with half of the voters diverged, commands are refused, and queries and backups come from the sound node', () =>
  withDataDir(async (folder) => {
    let id = '';
    await run({ nodes: 2 }, async (cluster) => {
      const client = cluster.client(orders);
      id = (await client.place()) ?? '';
      await untilDiverged(cluster, [2]);
      await rejects(
        client.hit(),
        isShortError(/^Node 2 has diverged.*"place" at log index \d+.*; commands are refused\./),
      );
      assert.match(
        (await cluster.status()).problems.join(),
        /node 1 is sound; commands are refused.*half of the voters/,
      );
      assert.equal(await client.ids(), [id]);
      await checkReadiness(cluster, 503);
      await rejects(cluster.removeNode(1), /cannot be removed.*last sound node/);
      assert.is((await cluster.saveSnapshot(join(folder, 'backup'))).node, 1);
      await cluster.removeNode(2);
      assert.is(await client.hit(), 1);
    });
    const dataDir = join(folder, 'data');
    await warningsOf(() => restoreSnapshot(join(folder, 'backup'), dataDir, { stateMachine: orders, nodes: 1 }));
    await run({ dataDir }, async (cluster) => assert.equal(await idsOn(cluster, 1), [id]));
  }));

test('a diverged leader serves nothing, and hands the lead to a sound node that returns later', () =>
  run({ electionTimeoutMs: 500 }, async (cluster) => {
    const client = cluster.client(orders);
    const id = await client.place();
    await untilDiverged(cluster, [2, 3]);
    const watched = cluster.watch(orders).ids();
    assert.equal((await watched.next()).value, [id]);
    await cluster.node(1).stop();
    await cluster.waitForLeader();
    await rejects(client.ids(), DIVERGED);
    await rejects(client.hit(), isShortError(/node 1 is sound, but stopped/));
    assert.match((await cluster.status()).problems.join(), 'node 1 is sound, but stopped');
    await rejects(watched.next(), DIVERGED);
    await rejects(cluster.node(1).restart({ wipe: true }), isShortError(/cannot be wiped.*last sound node/));
    await cluster.node(1).restart();
    assert.equal(await client.ids(), [id]);
    const isHandedOver = () =>
      cluster.recentEvents().some(({ leader, reason }) => leader === 1 && reason === 'diverged');
    await eventually(isHandedOver, 'the transfer');
  }).then(() => undefined));

test('commands wait for the hand-over, and no preference gives a diverged node the lead back', () =>
  run({ preferredLeaders: [1, 2] }, async (cluster) => {
    const client = cluster.client(orders);
    await client.placeOn([2]);
    await untilDiverged(cluster, [2]);
    // Only node 2 has the last entry, so only it can win.
    await cluster.link(1, 3).cut();
    await client.hit();
    await cluster.node(1).kill();
    assert.equal([await client.hit(), await client.ids()], [2, ['usual']]);
    const leaders = cluster.recentEvents().flatMap(({ leader }) => (typeof leader === 'number' ? [leader] : []));
    assert.equal(leaders.slice(-2), [2, 3]);
  }).then(() => undefined));

test('a diverged node ends when its log needs a snapshot, but only while a sound majority runs', () =>
  run({ snapshotEntries: 20 }, async (cluster) => {
    const client = cluster.client(orders);
    await client.placeOn([2]);
    await untilDiverged(cluster, [2]);
    await cluster.node(3).kill();
    for (let count = 0; count < 50; count += 1) await client.hit();
    assert.is((await cluster.node(2).status()).role, 'follower');
    await cluster.node(3).restart();
    await eventually(async () => (await client.hit(), (await cluster.node(2).status()).role === 'stopped'), 'its end');
    assert.match((await cluster.node(2).status()).stopMessage ?? '', /cannot trim its log.*"placeOn"/);
    await cluster.node(2).restart();
    await cluster.waitForHealthy();
  }).then(() => undefined));

test('a learner whose replay differs is not promoted', () =>
  run({ nodes: 1 }, async (cluster) => {
    await cluster.client(orders).placeOn([2]);
    await rejects(cluster.addNode(), /Node 2 cannot become a voter.*"placeOn"/);
    assert.equal([cluster.nodeIds, (await cluster.waitForHealthy()).divergence], [[1], undefined]);
  }).then(() => undefined));

test("a diverged learner is promoted once the leader's snapshot has made it sound", () =>
  run({ trailingEntries: 0 }, async (cluster) => {
    const client = cluster.client(orders);
    await cluster.node(2).kill();
    await client.placeOn([2]);
    await cluster.node(2).restart({ wipe: true });
    await untilDiverged(cluster, [2]);
    await cluster.link(1, 2).cut();
    await client.hit();
    // A leader keeps the entries that node 2 lacks, but a follower trims them.
    await idsOn(cluster, 3);
    await cluster.node(3).takeSnapshot();
    await cluster.transferLeadership(3);
    await eventually(async () => (await cluster.status()).divergence === undefined, 'the snapshot');
    await eventually(async () => (await cluster.node(2).status()).voter, 'the promotion', 30_000);
    assert.equal(await idsOn(cluster, 2), ['usual']);
  }).then(() => undefined));

test('a node that is removed while it compares its replay is not added again', () =>
  run({ stateMachine: scriptedMachine }, async (cluster) => {
    await Promise.all(Array.from({ length: 400 }, () => cluster.propose(entryOf('slow'))));
    const changes = () => cluster.recentEvents().filter(({ kind }) => kind === 'membership');
    await cluster.node(3).kill();
    const before = changes().length;
    await cluster.node(3).restart({ wipe: true });
    await eventually(() => changes().length > before, 'the learner');
    await cluster.removeNode(3);
    await cluster.propose(entryOf('count'));
    assert.equal(changes().at(-1)?.['learners'], []);
  }).then(() => undefined));

test('every command that was acknowledged during a burst survives the kill of all nodes, also with bytes', () =>
  withDataDir(async (dataDir) => {
    for (const place of [{}, { dataDir }])
      await run({ stateMachine: scriptedMachine, ...place }, async (cluster) => {
        const sending = [];
        for (let count = 0; count < 60; count += 1) {
          sending.push(cluster.propose(entryOf(count % 2 === 0 ? 'threadId' : 'slow')));
          sending.at(-1)?.catch(() => undefined);
          // Each command gets its own batch.
          await new Promise(setImmediate);
        }
        const done = (await Promise.allSettled(sending)).flatMap((each) => ('value' in each ? each.value.index : []));
        await untilDiverged(cluster, [2, 3]);
        const isSaved = async () => (await cluster.node(1).status()).snapshotIndex >= Math.max(...done);
        await eventually(isSaved, 'the second snapshot');
        for (const id of [1, 2, 3]) await cluster.node(id).kill();
        await Promise.all([1, 2, 3].map((id) => cluster.node(id).restart()));
        await cluster.waitForHealthy();
        assert.is((await cluster.propose(entryOf('count'))).result, done.length + 1);
      });
  }));

test('a stop right after the command keeps its result, also with bytes', () =>
  withDataDir(async (dataDir) => {
    await run({ dataDir, stateMachine: scriptedMachine }, (cluster) => cluster.propose(entryOf('threadId')));
    const warnings = await run({ dataDir, stateMachine: scriptedMachine }, (cluster) => cluster.waitForHealthy());
    assert.equal(warnings, []);
  }));

test("verify() gives the verdict, and the leader's state wins although a diverged node leads last", () =>
  withDataDir(async (dataDir) => {
    const options = { dataDir, stateMachine: ledgerAt() };
    const pageOn = (cluster: Cluster, node: number) => cluster.client(ledger, { node }).page(7);
    await run(options, async (cluster) => {
      await cluster.client(ledger).drift(0, 7);
      await cluster.waitForHealthy();
      await snapshotAll(cluster);
      for (const id of [2, 3]) {
        await cluster.node(id).kill();
        rewriteSnapshot(dataDir, id, (content) => content.replaceAll('usual', 'wrong'));
        await cluster.node(id).restart();
      }
      await cluster.waitForHealthy();
      await snapshotAll(cluster);
      assert.is((await cluster.verify()).equal, false);
      const { divergence } = await cluster.status();
      assert.equal([divergence?.nodes, divergence?.path], [[2, 3], 'state.pages.get(7)']);
      await rejects(pageOn(cluster, 2), /have diverged: the state differs/);
      await cluster.node(1).kill();
      await cluster.waitForLeader();
    });
    await run(options, async (cluster) => {
      for (const node of [1, 2, 3]) assert.is(await pageOn(cluster, node), 'usual');
    });
  }));

test("a diverged node takes the leader's snapshot at an equal index, if no further entry can be committed", () =>
  withDataDir(async (dataDir) => {
    await run({ dataDir, stateMachine: ledgerAt(), nodes: 2 }, async (cluster) => {
      const restart = async (beforeStart = (): void => undefined) => {
        await cluster.node(2).kill();
        beforeStart();
        await cluster.node(2).restart();
        return cluster.client(ledger, { node: 2, consistency: 'local' }).page(7);
      };
      await cluster.client(ledger).drift(0, 7);
      await cluster.waitForHealthy();
      await snapshotAll(cluster);
      const spoil = () => rewriteSnapshot(dataDir, 2, (content) => content.replaceAll('usual', 'wrong'));
      assert.is(await restart(spoil), 'wrong');
      await cluster.waitForHealthy();
      await snapshotAll(cluster);
      await cluster.link(1, 2).cut();
      // It waits for its no-op, but only for as long as its caller does.
      const caller = new AbortController();
      const verifying = cluster.verify({ signal: caller.signal });
      await untilDiverged(cluster, [2]);
      caller.abort();
      assert.is((await Promise.race([verifying, cluster.metrics().then(() => null)]))?.equal, false);
      assert.is(await restart(), 'usual');
    });
  }));

test('if changed code leaves no sound node, the advice restores the former code, which has the acknowledged state', () =>
  withDataDir(async (folder) => {
    const file = join(folder, 'ledger.mjs');
    const write = (parameters: string) =>
      writeFileSync(file, `export { default } from '${ledgerAt(parameters).href}';`);
    write('');
    await run({ stateMachine: pathToFileURL(file) }, async (cluster) => {
      const restartWith = async (parameters: string) => {
        for (const id of cluster.nodeIds) await cluster.node(id).stop();
        write(parameters);
        await Promise.all(cluster.nodeIds.map((id) => cluster.node(id).restart()));
      };
      await cluster.client(ledger).add(2);
      await restartWith('refused=2');
      await untilDiverged(cluster, [1, 2, 3]);
      const advice = /^Nodes 1, 2 and 3 have diverged.*Keep this process running.*If the code has changed, restore it/;
      await rejects(cluster.client(ledger).amounts(), isShortError(advice));
      await restartWith('');
      assert.equal(await cluster.client(ledger).amounts(), [2]);
    });
  }));

test('without a data folder, the advice keeps the process and its acknowledged state', async () => {
  const [warning] = await run({}, async (cluster) => {
    await cluster.client(orders).placeOn([2, 3]);
    await untilDiverged(cluster, [2, 3]);
    const { reasons } = await cluster.status();
    assert.match(reasons.find(({ reason }) => reason === 'divergedNodes')?.advice ?? '', /Keep this process running/);
    await rejects(cluster.waitForHealthy(), SHORT_ADVICE);
    const nodes = [1, 2, 3].map((id) => cluster.node(id));
    for (const node of nodes) await node.stop();
    await Promise.all(nodes.toReversed().map((node) => node.restart()));
    await cluster.waitForHealthy();
    for (const { id } of nodes) assert.equal(await idsOn(cluster, id), ['usual']);
  });
  assert.match(warning ?? '', /Keep this process running.*stop all nodes, and only then start them/);
  assert.not.match(warning ?? '', /stop all replicas/);
});

test.run();
