/**
 * Timers that run without a caller, on Raft.
 * @long Each test starts clusters, and waits for real deadlines.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { prometheusText, type Cluster, type TimerStatus } from '../../../src/index.ts';
import { withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import alarms, { alarmsModule } from '../../support/machines/alarms-machine.ts';
import { assertShort } from '../../support/short-errors.ts';
import { removeSnapshots, withDataDir } from '../../support/storage/data-dirs.ts';
import { warningsOf } from '../../support/warnings.ts';

const test = suite('timers on Raft');
const OPTIONS = { stateMachine: alarmsModule(), nodes: 1, proposalTimeoutMs: 60_000 };

async function rung(cluster: Cluster, count: number): Promise<{ timer: string; dueAt: number; now: number }[]> {
  for await (const all of cluster.watch(alarms).rung()) if (all.length >= count) return all;
  throw new Error('The watch has ended.');
}

async function ringStatus(cluster: Cluster): Promise<TimerStatus | undefined> {
  return (await cluster.status()).timers?.find(({ name }) => name === 'ring');
}

const problemOf = async (cluster: Cluster): Promise<string> =>
  String(await eventually(async () => (await ringStatus(cluster))?.problem, 'a problem'));

test('each deadline runs once and never early, across a failover and beside faults of calls', () =>
  withCluster('failover', { ...OPTIONS, nodes: 3 }, async (cluster) => {
    const delays = Array.from({ length: 12 }, (_, at) => 50 * at);
    const index = await cluster.client(alarms).set('ring', ...delays);
    const fault = await cluster.disturbCalls({ calls: ['ring', 'propose'], rate: 1 }).catch(() => null);
    await rung(cluster, 3);
    await (await cluster.waitForLeader()).kill();
    const all = await rung(cluster, delays.length);
    assert.is(new Set(all.map(({ dueAt }) => dueAt)).size, delays.length);
    assert.ok(all.every(({ dueAt, now }) => dueAt <= now));
    assert.is(fault?.hits ?? 0, 0);
    const entries = (await cluster.client(alarms).set('ring')) - index;
    assert.ok(entries < 2 * delays.length, `${entries} entries`);
    assert.not('ring' in cluster.client(alarms));
  }));

test('a stuck timer is named once, is tried with pauses, and leaves the others and the health alone', async () => {
  const warnings = await warningsOf(() =>
    withCluster('stuck', OPTIONS, async (cluster) => {
      const client = cluster.client(alarms);
      await client.makeMistake('throws');
      const index = await client.set('ring', 0);
      assert.match(await problemOf(cluster), 'a bad record');
      await client.set('chime', 1_500);
      assert.is((await rung(cluster, 1))[0]?.timer, 'chime');
      assert.ok((await cluster.status()).healthy);
      const metrics = prometheusText(await cluster.metrics());
      assert.match(metrics, /timer_stuck\{timer="ring"\} 1\n.*timer_stuck\{timer="chime"\} 0/);
      assert.match(metrics, /timer_overdue_seconds\{timer="ring"\} [1-9]/);
      assert.ok((await client.makeMistake(null)) - index < 12);
      await rung(cluster, 2);
      await eventually(async () => (await ringStatus(cluster))?.problem === undefined, 'the problem to end');
    }),
  );
  assert.is(warnings.length, 1);
  assert.match(warnings[0] ?? '', 'The timer "ring" is stuck');
});

test('a timer that has recovered gets another warning for its next problem', () =>
  warningsOf((warnings) =>
    withCluster('stuck again', OPTIONS, async (cluster) => {
      const client = cluster.client(alarms);
      for (const count of [1, 2]) {
        await client.makeMistake('throws');
        await client.set('ring', 0);
        await eventually(() => warnings.length === count, 'a warning');
        await client.set('ring');
        await eventually(async () => (await ringStatus(cluster))?.problem === undefined, 'the problem to end');
      }
    }),
  ).then(() => undefined));

for (const [mistake, effect] of [
  ['crashes', 'crashed'],
  ['blocks', 'blocked'],
] as const)
  test(`a due() that ${mistake} a node is named, and is not read on the next leader`, () =>
    warningsOf(() =>
      withCluster(mistake, { ...OPTIONS, nodes: 3 }, async (cluster) => {
        await cluster.client(alarms).makeMistake(mistake);
        assert.match(await problemOf(cluster), `due() has ${effect} a replica`);
        if (mistake === 'blocks') await (await cluster.waitForLeader()).kill();
        await cluster.client(alarms).set('chime', 0, 50);
        await rung(cluster, 2);
      }),
    ).then(() => undefined));

test('after a clean stop, an overdue timer runs with the present time, even if that stop has met a run', () =>
  withDataDir(async (dataDir) => {
    const delays = Array.from({ length: 2_000 }, () => -1_000);
    await withCluster('first', { ...OPTIONS, dataDir, timers: false }, (cluster) =>
      cluster.client(alarms).set('ring', ...delays.map((delay, at) => delay + at / 10)),
    );
    for (let round = 0; round < 3; round += 1) {
      const startedAt = Date.now();
      await withCluster('again', { ...OPTIONS, dataDir }, async (cluster) => {
        assert.is((await ringStatus(cluster))?.problem, undefined);
        const local = cluster.client(alarms, { consistency: 'local' });
        await eventually(async () => ((await local.rung()).at(-1)?.now ?? 0) >= startedAt, 'a run');
        // The stop begins in the turn in which the next entry is proposed.
        const { writesPending } = (await cluster.metrics()).client;
        while ((await cluster.metrics()).client.writesPending === writesPending && Date.now() < startedAt + 2_000);
      });
    }
  }));

test('after a replay that could not be compared, timers wait for the first command or query', async () => {
  for (const call of ['command', 'query', 'none needed'])
    await withDataDir(async (dataDir) => {
      await withCluster('first', { ...OPTIONS, dataDir, timers: false }, (cluster) =>
        cluster.client(alarms).set('ring', 0),
      );
      removeSnapshots(dataDir);
      if (call !== 'none needed') rmSync(join(dataDir, 'result-hashes'), { recursive: true });
      await warningsOf((warnings) =>
        withCluster('replay', { ...OPTIONS, dataDir }, async (cluster) => {
          const local = cluster.client(alarms, { consistency: 'local' });
          if (call !== 'none needed') {
            assert.match(await problemOf(cluster), 'wait for the first command');
            assertShort(String(await eventually(() => warnings[0], 'a warning')));
            assert.equal(await local.rung(), []);
          }
          if (call === 'command') await cluster.client(alarms).set('chime');
          if (call === 'query') await cluster.client(alarms).rung();
          await eventually(async () => (await local.rung()).length > 0, 'the timer to run');
          assert.is((await ringStatus(cluster))?.problem, undefined);
        }),
      );
    });
});

test('only the timers of the version in force run', () =>
  withDataDir(async (dataDir) => {
    const first = { ...OPTIONS, dataDir, stateMachine: alarmsModule('?version=1&timers=ring'), timers: false };
    await withCluster('first', first, async (cluster) => {
      await cluster.client(alarms).set('ring', -10);
      await cluster.client(alarms).set('chime', 0);
    });
    await withCluster(
      'second',
      { ...OPTIONS, dataDir, stateMachine: alarmsModule('?version=2&timers=chime') },
      async (cluster) => {
        assert.equal(
          (await rung(cluster, 1)).map(({ timer }) => timer),
          ['chime'],
        );
        assert.is(await ringStatus(cluster), undefined);
      },
    );
  }));

test.run();
