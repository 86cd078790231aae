/**
 * A rolling upgrade of a definition on a real etcd.
 * @long It starts etcd.
 */
import { rejects } from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connectStateMachine } from '../../src/index.ts';
import agenda, { agendaAt } from '../support/machines/agenda-machine.ts';
import bank from '../support/machines/bank-machine.ts';
import type { EtcdCluster } from '../support/etcd/etcd-cluster.ts';
import { putInEtcd, valuesInEtcd } from '../support/etcd/etcd-gateway.ts';
import { onEtcd, optionsAt } from '../support/etcd/stores-in-etcd.ts';
import { storedKeys } from '../support/machines/stored-bank.ts';
import { moduleOf, v1, v2 } from '../support/machines/till.ts';
import { eventually } from '../support/deadline.ts';
import ledger, { ledgerAt } from '../support/machines/ledger-machine.ts';
import { ask, withService } from '../support/service/service.ts';
import { runInProcess } from '../support/cli/in-process.ts';
import { withUp } from '../support/cli/up.ts';
import { warningsOf } from '../support/warnings.ts';

const test = suite('upgrades of a definition on etcd');
const onCluster = onEtcd(test, 'upgrades of a definition on etcd', { size: 1 });

function connect(etcd: EtcdCluster, prefix: string, name: Parameters<typeof moduleOf>[0]) {
  const options = optionsAt(etcd, 0, { prefix, proposalTimeoutMs: 60_000 });
  return connectStateMachine({ ...options, stateMachine: moduleOf(name) });
}

onCluster('new processes run previous until one upgrades, and older code then ends', async (etcd) => {
  await using older = await connect(etcd, '/till', 'v1');
  await using one = await connect(etcd, '/till', 'v2');
  await using other = await connect(etcd, '/till', 'v2');
  await one.client(v2).pay(13);
  const refund = () => other.client(v2, { requestId: 'refund' }).refund();
  await rejects(refund(), /Version 1 .* no command "refund".*upgrade\(\)/);
  await rejects(other.upgrade(), { code: 'InvalidArgument', stack: /13 is unlucky[^]*till\.ts\?v2:\d+/ });
  assert.equal([await older.client(v1).pay(70), (await one.status()).version], [83, 1]);

  await Promise.all([one.upgrade(), one.upgrade()]);
  assert.is(await refund(), 82);
  assert.equal(await other.upgrade(), { version: 2 });
  assert.equal([await one.client(v2).cents(), (await other.status()).version], [8_200, 2]);
  const message = /upgraded to version 2, but this definition has version 1/;
  await rejects(older.client(v1).euros(), { code: 'UnsupportedVersion', message });
  assert.match((await older.ended)?.message ?? '', message);
  await rejects(connect(etcd, '/till', 'v1'), { code: 'UnsupportedVersion', message });
});

onCluster('an empty prefix starts at the version of its first process', async (etcd) => {
  await using replica = await connect(etcd, '/new', 'v2Alone');
  assert.equal([(await replica.status()).version, await replica.client(v2).refund()], [2, -1]);
});

onCluster('a prefix gets entries of format 2, which release 1.4.0 reads, until upgrade()', async (etcd) => {
  const { endpoint } = await etcd.leader();
  for (const { key, value } of storedKeys) await putInEtcd(endpoint, `/first/${key}`, value);
  const options = optionsAt(etcd, 0, { prefix: '/first', proposalTimeoutMs: 60_000 });
  const stateMachine = new URL('../support/machines/bank-machine.ts', import.meta.url);
  await using replica = await connectStateMachine({ ...options, stateMachine });
  const formats = async (): Promise<Set<string>> => {
    await replica.client(bank).deposit('bob', 1);
    await replica.takeSnapshot();
    const stored = await valuesInEtcd(endpoint, '/first/');
    return new Set(stored.flatMap(({ value }) => value.toString().match(/conclave\/\d/g) ?? []));
  };
  assert.equal([...(await formats())].sort(), ['conclave/1', 'conclave/2']);
  await replica.upgrade();
  assert.ok((await formats()).has('conclave/5'));
});

onCluster(
  'a prefix takes Temporal values from its first call on, but an older one only after upgrade()',
  async (etcd) => {
    const day = Temporal.PlainDate.from('2030-03-31');
    const connectAt = (prefix: string, stateMachine: URL) =>
      connectStateMachine({ ...optionsAt(etcd, 0, { prefix, proposalTimeoutMs: 60_000 }), stateMachine });
    await using fresh = await connectAt('/fresh', agendaAt());
    assert.is(String(await fresh.client(agenda).keep(day)), '2030-03-31');

    const { endpoint } = await etcd.leader();
    for (const { key, value } of storedKeys) await putInEtcd(endpoint, `/days/${key}`, value);
    const bankAt = (search: string) => new URL(`../support/machines/bank-machine.ts?${search}`, import.meta.url);
    await rejects(connectAt('/days', bankAt('opens')), /state\(\) has a value in state\.opens.*run conclave upgrade/);
    await using one = await connectAt('/days', bankAt(''));
    await using other = await connectAt('/days', bankAt(''));
    await rejects(one.client(bank).note(day), {
      code: 'InvalidArgument',
      message: /Cannot call note\(\).*run conclave upgrade/,
    });
    await one.client(bank).note(null);
    assert.is((await one.status()).hasOlderFormat, true);
    await other.upgrade();
    await one.client(bank).note(day);
    await using later = await connectAt('/days', bankAt('opens'));
    assert.is(String((await later.client(bank).notes()).at(-1)), '2030-03-31');
  },
);

onCluster('up and status name the step for a prefix with an older format, until it is upgraded', async (etcd) => {
  const { endpoint } = await etcd.leader();
  for (const { key, value } of storedKeys) await putInEtcd(endpoint, `/shown/${key}`, value);
  const module = fileURLToPath(new URL('../support/machines/bank-machine.ts', import.meta.url));
  const up = (prefix: string) => [
    '--state-machine',
    module,
    '--engine',
    'etcd',
    '--endpoints',
    endpoint,
    '--prefix',
    prefix,
  ];
  await withUp(up('/shown'), async (service) => {
    const step = `still has the format of an earlier release. Once every process runs this release, run: conclave upgrade --url ${service.url}`;
    const status = async () => (await runInProcess(['status', '--url', service.url])).stdout;
    assert.match(await status(), step);
    await service.waitForOutput('the step', (_, stderr) => stderr.includes(step));
    await runInProcess(['upgrade', '--url', service.url]);
    assert.not.match(await status(), 'earlier release');
  });
  await using fresh = await connect(etcd, '/newest', 'v1');
  assert.is((await fresh.status()).hasOlderFormat, undefined);
});

onCluster('a request id gets its time only after upgrade(), since release 1.4.0 would misread it', async (etcd) => {
  const { endpoint } = await etcd.leader();
  for (const { key, value } of storedKeys) await putInEtcd(endpoint, `/timed/${key}`, value);
  const options = optionsAt(etcd, 0, { prefix: '/timed', proposalTimeoutMs: 60_000 });
  const stateMachine = new URL('../support/machines/bank-machine.ts', import.meta.url);
  await using replica = await connectStateMachine({ ...options, stateMachine });
  const bytesAfterId = async (requestId: string): Promise<number> => {
    await replica.client(bank, { requestId }).deposit('bob', 1);
    const log = Buffer.concat((await valuesInEtcd(endpoint, '/timed/entries/')).map(({ value }) => value));
    return log.subarray(log.indexOf(requestId) + requestId.length).indexOf('conclave/');
  };
  assert.is(await bytesAfterId('early payment'), 0);
  await replica.upgrade();
  assert.is(await bytesAfterId('late payment'), 4);
});

onCluster('a timeout above the longest timer works', async (etcd) => {
  const options = optionsAt(etcd, 0, { prefix: '/patient', proposalTimeoutMs: Number.MAX_SAFE_INTEGER });
  await using replica = await connectStateMachine({ ...options, stateMachine: moduleOf('v2') });
  assert.equal([await replica.upgrade(), await replica.client(v2).refund()], [{ version: 2 }, -1]);
});

onCluster('a watch ends with the error that has ended its replica', async (etcd) => {
  await using older = await connect(etcd, '/watched', 'v1');
  await using newer = await connect(etcd, '/watched', 'v2');
  const watch = older.watch(v1).euros();
  assert.equal(await watch.next(), { value: 0, done: false });
  await Promise.all([rejects(watch.next(), { code: 'UnsupportedVersion' }), newer.upgrade()]);
});

onCluster(
  'a diverged process refuses calls and upgrades with 503, is not ready, and serves local reads',
  async (etcd) => {
    const options = optionsAt(etcd, 0, { prefix: '/diverged', proposalTimeoutMs: 60_000 });
    const join = (parameters: string) => connectStateMachine({ ...options, stateMachine: ledgerAt(parameters) });
    await (await join('')).close();
    await using right = await join('version=2');
    const warnings = await warningsOf(async () => {
      await using wrong = await join('version=2&refused=1');
      await wrong.status();
      await right.client(ledger).add(1);
      await eventually(async () => (await wrong.status()).divergence, 'the divergence');
      await withService({ name: 'ledger', definition: ledger, runner: wrong }, {}, async (service) => {
        for (const route of ['POST /v1/upgrade', 'POST /v1/calls/add', 'POST /v1/calls/amounts', 'GET /readyz']) {
          const { status, text } = await ask(service, route);
          assert.match(`${route}: ${status} ${text}`, /: 503 .*diverged/);
        }
        for (const route of [
          'POST /v1/calls/amounts?consistency=local',
          'GET /v1/calls?consistency=local',
          'GET /v1/state',
        ])
          assert.is((await ask(service, route)).status, 200, route);
        const call = (...flags: string[]) => runInProcess(['call', 'amounts', '--url', service.url, ...flags]);
        assert.match((await call()).stderr, /has diverged.*stop all replicas cleanly/);
        assert.is((await call('--local')).stdout, '[]\n');
      });
    });
    assert.is(warnings.length, 1);
    const { version, divergence } = await right.status();
    assert.equal([version, divergence], [1, undefined]);
  },
);

test.run();
