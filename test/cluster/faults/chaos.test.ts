/**
 * `chaos()`: its faults on real threads, what it leaves alone, and its end.
 * @long Each fault lasts for a few election timeouts.
 */
import { rejects } from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import { runAsTest, withTestStore } from '../../support/fixtures.ts';

const test = suite('chaos');

const QUICK = { nodes: 3, electionTimeoutMs: 100, proposalTimeoutMs: 60_000 };
const FAULTS = ['kill', 'pause', 'partition', 'delay'] as const;

test("no acknowledged write is lost in memory, and stop() leaves a healthy cluster with the test's own faults", () =>
  withCluster('chaos', QUICK, async (cluster) => {
    for (const other of [2, 3]) {
      await cluster.link(1, other).setFaults({ delayMs: 1 }, { from: 1 });
      await cluster.link(1, other).setFaults({ delayMs: 2 }, { from: other });
    }
    const chaos = await cluster.chaos({ seed: 4, faults: FAULTS });
    await rejects(cluster.chaos(), /already running/);
    let count = 0;
    while (new Set(chaos.history.map(({ fault }) => fault)).size < FAULTS.length)
      await cluster.store().registerBroker({ id: (count += 1), addr: `broker-${count}:9092` });
    await chaos.stop();
    const { healthy, links } = await cluster.status();
    assert.ok(healthy);
    assert.equal(
      links.map(({ delays = [] }) => delays.map(({ delayMs }) => delayMs).join()),
      ['1,2', '1,2', ''],
    );
    assert.is((await cluster.store().listBrokers()).length, count);
  }));

test('the first fault is in force when chaos() resolves', () =>
  withCluster('at once', { ...QUICK, electionTimeoutMs: 1_000 }, async (cluster) => {
    const chaos = await cluster.chaos({ faults: ['pause'] });
    assert.is(chaos.history.length, 1);
    assert.ok((await cluster.status()).nodes.some(({ paused }) => paused));
  }));

test('it neither restarts a node that the test has killed, nor strikes another meanwhile', () =>
  withCluster('own kill', QUICK, async (cluster) => {
    await cluster.node(2).kill();
    const chaos = await cluster.chaos();
    await rejects(chaos.stop({ timeoutMs: 300 }), { code: 'Timeout', message: /not stopped node 2.*restart\(\)/ });
    assert.equal([chaos.history, (await cluster.node(2).status()).role], [[], 'stopped']);
  }));

test('it leaves a node that it has killed to the test that has restarted and stopped it', () =>
  withCluster('taken over', { ...QUICK, electionTimeoutMs: 20_000 }, async (cluster) => {
    const chaos = await cluster.chaos({ faults: ['kill'] });
    await eventually(() => chaos.history.length > 0, 'the first fault');
    const node = cluster.node(chaos.history[0]?.nodes[0] ?? 0);
    await eventually(async () => (await node.status()).stopReason === 'killed', 'the kill');
    await node.restart();
    await node.stop();
    await rejects(chaos.stop({ timeoutMs: 100 }), { code: 'Timeout' });
    assert.is((await node.status()).role, 'stopped');
  }));

test('below three nodes it takes only calls, and it ends with its cluster', () =>
  withCluster('alone', { nodes: 1 }, async (cluster) => {
    await rejects(cluster.chaos(), /pass faults: \['calls'\]/);
    await rejects(cluster.chaos({ faults: ['kil' as 'kill'] }), /Unknown fault "kil"/);
    const chaos = await cluster.chaos({ faults: ['calls'] });
    assert.is(cluster.callDisturbances()[0]?.fault.rate, 0.1);
    await cluster.stop();
    await chaos.stop();
    assert.equal(cluster.callDisturbances(), []);
  }));

test("it ends with its test, also in a kept cluster, and only that test's report names it", () =>
  withTestStore({ ...QUICK, betweenTests: 'keep' }, async (fixture) => {
    const { cluster } = fixture;
    const report = await runAsTest(fixture, async () => {
      await cluster.disturbCalls({ calls: ['getTopic'], error: 'Timeout' });
      await rejects(cluster.store().getTopic('a'));
      await cluster.chaos({ seed: 9, faults: ['pause', 'calls'] });
      return (await fixture.explain('a test')).join('\n');
    });
    assert.match(report, /chaos\({ seed: 9, faults: \['pause', 'calls'\] }\)\n +Caused +pause \d/);
    assert.match(report, 'calls fail with random errors');
    assert.match(report, 'calls of getTopic fail with Timeout; hits: 1');
    await runAsTest(fixture, async () => {
      assert.not.ok((await cluster.status()).nodes.some(({ paused }) => paused));
      assert.equal(cluster.callDisturbances(), []);
      assert.not.match((await fixture.explain('a test')).join(), 'injected');
    });
  }));

test('a call is slow after five seconds, and stop() waits for it and for the late writes', () =>
  withCluster('slow', { ...QUICK, nodes: 1, electionTimeoutMs: 60_000 }, async (cluster) => {
    const chaos = await cluster.chaos({ seed: 1, faults: ['calls'] });
    const began = performance.now();
    const [calls] = cluster.callDisturbances();
    const register = (id: number) => cluster.store().registerBroker({ id, addr: `broker-${id}:9092` });
    await Promise.allSettled(Array.from({ length: 300 }, (_, id) => register(id + 1)));
    const { length: landed } = (await cluster.store().view()).listBrokers();
    await eventually(() => performance.now() - began > 5_500, 'the time for a slow call');
    const hits = calls?.hits;
    const reads: Promise<unknown>[] = [];
    while (calls?.hits === hits) reads.push(cluster.store().listTopics());
    const order: string[] = [];
    void Promise.allSettled(reads).then(() => order.push('settled'));
    const stopping = performance.now();
    await chaos.stop();
    assert.equal([order, performance.now() - stopping > 1_500], [['settled'], true]);
    assert.ok((await cluster.store().listBrokers()).length > landed);
  }));

test('the timeoutMs of stop() covers a slow restart, also beyond the default time of a restart', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'conclave-chaos-'));
  const gate = join(folder, 'gate');
  const stateMachine = new URL('../../support/machines/late-machine.ts', import.meta.url);
  stateMachine.searchParams.set('gate', gate);
  await withCluster('slow restart', { ...QUICK, stateMachine, reuseThreads: false }, async (cluster) => {
    writeFileSync(gate, '');
    const chaos = await cluster.chaos({ faults: ['kill'] });
    await rejects(chaos.stop({ timeoutMs: 100 }), { code: 'Timeout', message: /after 100 ms.*restarts/ });
    const began = performance.now();
    const late = eventually(() => performance.now() - began > 10_500, 'the default time of a restart');
    await Promise.all([chaos.stop({ timeoutMs: 60_000 }), late.then(() => rmSync(gate))]);
  }).finally(() => rmSync(folder, { recursive: true }));
});

test.run();
