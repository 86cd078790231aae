/**
 * A definition's timers on etcd.
 * @long It starts etcd and several replicas, and waits for real deadlines.
 */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connectStateMachine, type ConnectedStateMachine } from '../../src/index.ts';
import { eventually } from '../support/deadline.ts';
import type { EtcdCluster } from '../support/etcd/etcd-cluster.ts';
import { onEtcd, optionsAt } from '../support/etcd/stores-in-etcd.ts';
import alarms, { alarmsModule } from '../support/machines/alarms-machine.ts';
import { isShortError } from '../support/short-errors.ts';
import { warningsOf } from '../support/warnings.ts';

const test = suite('timers on etcd');
const withEtcd = onEtcd(test, 'timers on etcd', { size: 1 });

function join(etcd: EtcdCluster, prefix: string, search = '?version=1', timers = true): Promise<ConnectedStateMachine> {
  const options = optionsAt(etcd, 0, { prefix, proposalTimeoutMs: 60_000 });
  return connectStateMachine({ ...options, stateMachine: alarmsModule(search), timers });
}

async function rung(replica: ConnectedStateMachine, count: number): Promise<{ timer: string; dueAt: number }[]> {
  for await (const all of replica.watch(alarms).rung()) if (all.length >= count) return all;
  throw new Error('The watch has ended.');
}

const writesOf = async (replica: ConnectedStateMachine): Promise<number> =>
  (await replica.metrics()).client.writesAnswered;

const problemOf = async (replica: ConnectedStateMachine, timer: string): Promise<string | undefined> =>
  (await replica.status()).timers?.find(({ name }) => name === timer)?.problem;

withEtcd('only the controller proposes, and another process takes over', async (etcd) => {
  await using first = await join(etcd, '/controller');
  await using second = await join(etcd, '/controller');
  const { term } = (await first.status()).head;
  await first.client(alarms).set('ring', 0, 50, 100, 150);
  await rung(second, 4);
  // On a busy machine, the controller can miss its heartbeats.
  if ((await second.status()).head.term === term) assert.is(await writesOf(second), 0);
  await first.close();
  await second.client(alarms).set('ring', 0, 50);
  assert.is(new Set((await rung(second, 6)).map(({ dueAt }) => dueAt)).size, 6);
});

withEtcd('a controller without timers runs none, and gives way once one is overdue', async (etcd) => {
  await using passive = await join(etcd, '/passive', '?version=1', false);
  await passive.client(alarms, { now: 0 }).set('chime', 5);
  assert.equal(await passive.runTimers({ now: 5 }), ['chime']);
  await using active = await join(etcd, '/passive');
  const before = await writesOf(passive);
  await active.client(alarms).set('ring', 0);
  await rung(active, 2);
  assert.is(await writesOf(passive), before);
});

withEtcd('timers need a version, and an added one waits for the upgrade', async (etcd) => {
  await rejects(join(etcd, '/added', ''), isShortError(/with timers needs a version/));
  await using former = await join(etcd, '/added', '?version=1&timers=ring', false);
  await warningsOf(async () => {
    await using next = await join(etcd, '/added', '?version=2');
    await next.client(alarms).set('chime', -10);
    await next.client(alarms).set('ring', 0);
    assert.equal(
      (await rung(former, 1)).map(({ timer }) => timer),
      ['ring'],
    );
    assert.match((await problemOf(next, 'chime')) ?? '', 'Call upgrade()');
    assert.equal(
      (await next.metrics()).timers?.map(({ isStuck }) => isStuck),
      [false, false],
    );
    await former.close();
    await next.upgrade();
    assert.is((await rung(next, 2))[1]?.timer, 'chime');
  });
});

withEtcd('a timer that the controller lacks is named', async (etcd) => {
  const options = optionsAt(etcd, 0, { prefix: '/lacking', controllerTimeoutMs: 60_000, proposalTimeoutMs: 60_000 });
  await using _former = await connectStateMachine({ ...options, stateMachine: alarmsModule('?timers=') });
  await warningsOf(async (warnings) => {
    await using next = await connectStateMachine({ ...options, stateMachine: alarmsModule('?version=1') });
    await next.upgrade();
    await next.client(alarms).set('ring', 0);
    await eventually(() => warnings.some((line) => /"ring".*controller does not run it/.test(line)), 'the warning');
    assert.match((await problemOf(next, 'ring')) ?? '', 'controller does not run it');
    assert.is(await problemOf(next, 'chime'), undefined);
  });
});

withEtcd('every process knows a stuck timer', async (etcd) => {
  await using first = await join(etcd, '/stuck');
  await using second = await join(etcd, '/stuck');
  await warningsOf(async () => {
    await first.client(alarms).makeMistake('changesNothing');
    await first.client(alarms).set('ring', 0);
    for (const replica of [first, second]) await eventually(() => problemOf(replica, 'ring'), 'a problem');
    assert.equal(
      (await second.metrics()).timers?.map(({ isStuck }) => isStuck),
      [true, false],
    );
  });
});

withEtcd('a due() that blocks the replica is named', async (etcd) => {
  await warningsOf(async () => {
    await using replica = await join(etcd, '/blocked');
    await replica.client(alarms).makeMistake('blocks');
    assert.match(String(await eventually(() => problemOf(replica, 'ring'), 'a problem')), 'has blocked a replica');
  });
});

test.run();
