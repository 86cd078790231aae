/**
 * A test owns the time: `runTimers()`, and the timers of a test's cluster and of a drill.
 * @long Each test starts a cluster.
 */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { drillCalls, type Cluster } from '../../../src/index.ts';
import type { StartingMachineCluster } from '../../../src/launchers/node/clusters/machine-cluster.ts';
import { Fixture } from '../../../src/launchers/node/fixture.ts';
import { withCluster } from '../../support/clusters.ts';
import { asOneTest } from '../../support/fixtures.ts';
import alarms, { alarmsModule } from '../../support/machines/alarms-machine.ts';
import { warningsOf } from '../../support/warnings.ts';

const test = suite('runTimers()');
const OPTIONS = { stateMachine: alarmsModule(), nodes: 1, proposalTimeoutMs: 60_000 };
const OFF = { ...OPTIONS, timers: false };

test('it runs the earliest timer first, until none is due, and each deadline once', () =>
  withCluster('order', OFF, async (cluster) => {
    const client = cluster.client(alarms, { now: 0 });
    await client.set('ring', 10, 30, 50);
    await client.set('chime', 20);
    assert.equal(await cluster.runTimers({ now: 9 }), []);
    assert.equal(await cluster.runTimers({ now: Temporal.Instant.fromEpochMilliseconds(30) }), [
      'ring',
      'chime',
      'ring',
    ]);
    assert.equal((await cluster.status()).timers, [
      { name: 'ring', dueAt: 50 },
      { name: 'chime', dueAt: null },
    ]);
    const raced = await Promise.all([1, 2, 3].map(() => cluster.runTimers({ now: () => 60 })));
    assert.equal(raced.flat(), ['ring']);
    const times = (await client.rung()).map(({ dueAt, now }) => `${dueAt} at ${now}`);
    assert.equal(times, ['10 at 30', '20 at 30', '30 at 30', '50 at 60']);
  }));

test('a status calls due() only if the log has grown', () =>
  withCluster('status', OFF, async (cluster) => {
    const client = cluster.client(alarms, { now: 0 });
    const dueAt = async () => (await cluster.status()).timers?.[0]?.dueAt;
    const handlers = async () => (await cluster.metrics({ metadata: false })).nodes[0]?.store?.handlers;
    await client.set('ring', 10);
    assert.is(await dueAt(), 10);
    const before = await handlers();
    assert.is(await dueAt(), 10);
    assert.equal(await handlers(), before);
    await client.set('ring', 20);
    assert.is(await dueAt(), 20);
  }));

test('it rejects for a stuck timer, and goes on once the cause is gone', () =>
  withCluster('stuck', OFF, async (cluster) => {
    const client = cluster.client(alarms, { now: 0 });
    await client.set('ring', 1);
    const details = { reason: 'stuckTimer', timer: 'ring' };
    await client.makeMistake('throws');
    await rejects(cluster.runTimers(), (error: Error) => {
      assert.match(error.message, /"ring" is stuck.*RangeError: a bad record.*alarms-machine/);
      assert.match((error.cause as Error).stack ?? '', /a bad record\n.*alarms-machine/);
      return true;
    });
    await client.makeMistake('changesNothing');
    await rejects(cluster.runTimers(), { message: /changed nothing/, details });
    await client.makeMistake('staysDue');
    await rejects(cluster.runTimers(), { message: /after 1000 runs/, details });
    await client.makeMistake(null);
    assert.equal(await cluster.runTimers(), ['ring']);
  }));

test('its timeout and its signal end all of it', () =>
  withCluster('ends', OFF, async (cluster) => {
    await cluster.client(alarms, { now: 0 }).set('ring', ...Array.from({ length: 20_000 }, (_, at) => at));
    await rejects(cluster.runTimers({ timeoutMs: 500 }), { code: 'Timeout', message: /after 500 ms.*due timers/ });
    await rejects(cluster.runTimers({ signal: AbortSignal.timeout(50) }), { code: 'Aborted' });
    const count = async (): Promise<number> => (await cluster.client(alarms).rung()).length;
    const before = await count();
    for (let read = 0; read < 10; read += 1) assert.ok((await count()) <= before + 1);
    await rejects(cluster.runTimers({ now: 'today' as never }), /now must be a number/);
    await rejects(cluster.runTimers({ at: 5 } as object), /"at"/);
  }));

test('it needs a definition', async () => {
  const moduleOf = (name: string): URL => new URL(`../../support/machines/${name}-machine.ts`, import.meta.url);
  await withCluster('no timers', { nodes: 1, stateMachine: moduleOf('bank') }, async (cluster) => {
    assert.equal(await cluster.runTimers(), []);
    assert.not('timers' in (await cluster.status()));
  });
  for (const more of [{ stateMachine: moduleOf('counter') }, {}])
    await withCluster('no definition', { nodes: 1, ...more }, (cluster) =>
      rejects(cluster.runTimers(), /runTimers\(\) needs/),
    );
});

/** A loop would have read the timers and run the overdue one by the time of these calls. */
async function assertTimersAreOff(cluster: Cluster): Promise<void> {
  await cluster.client(alarms).set('ring', -1);
  const readings = async () => (await cluster.metrics({ metadata: false })).nodes[0]?.store?.handlers;
  assert.not.match(JSON.stringify(await readings()), 'due(ring)');
  assert.equal(await cluster.runTimers(), ['ring']);
  assert.match(JSON.stringify(await readings()), 'due(ring)');
}

test("timers are off in a test's cluster and in a drill", async () => {
  await asOneTest(OPTIONS, assertTimersAreOff);
  await drillCalls({
    ...OPTIONS,
    callsPerMethod: 1,
    setUp: assertTimersAreOff,
    run: (cluster) => cluster.client(alarms).rung().catch(String),
  });
});

test("a failed test's report names each timer with its due time", async () => {
  const fixture = new Fixture<StartingMachineCluster>(OPTIONS, () => undefined);
  await warningsOf(async () => {
    await fixture.beginTest(fixture, 'a test', null, Infinity);
    await fixture.cluster.client(alarms, { now: 0 }).set('ring', 60_000);
    const report = await fixture.explain('a test').finally(() => fixture.stop());
    assert.match(String(report), /runTimers.*ring is due at 1970-01-01T00:01:00.000Z.*chime is not due/s);
  });
});

test.run();
