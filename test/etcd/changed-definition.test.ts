/**
 * Processes with different code for one definition share a prefix.
 * @long It starts etcd.
 */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connectStateMachine, type ConnectedStateMachine, type ConnectStateMachineOptions } from '../../src/index.ts';
import { eventually } from '../support/deadline.ts';
import type { EtcdCluster } from '../support/etcd/etcd-cluster.ts';
import { keysInEtcd } from '../support/etcd/etcd-gateway.ts';
import { onEtcd, optionsAt } from '../support/etcd/stores-in-etcd.ts';
import till from '../support/machines/till-machine.ts';
import { warningsOf } from '../support/warnings.ts';
import { isShortError } from '../support/short-errors.ts';

const test = suite('a changed definition on etcd');
const onCluster = onEtcd(test, 'a changed definition on etcd', { size: 1 });

function connect(etcd: EtcdCluster, prefix: string, code: string, more: Partial<ConnectStateMachineOptions> = {}) {
  const stateMachine = new URL(`../support/machines/till-machine.ts?${code}`, import.meta.url);
  return connectStateMachine({ ...optionsAt(etcd, 0, { prefix, proposalTimeoutMs: 60_000 }), stateMachine, ...more });
}

onCluster('any process saves its writes, when it closes and while it runs, and all learn of it', async (etcd) => {
  await using controller = await connect(etcd, '/saves', 'buggy');
  {
    await using brief = await connect(etcd, '/saves', 'buggy');
    await rejects(brief.client(till).pay(30), /a typo/);
  }
  await using fixed = await connect(etcd, '/saves', 'fixed');
  assert.is(await fixed.client(till).balance(), 100);
  await fixed.client(till).pad(1);
  const { appliedIndex } = await fixed.status();
  await eventually(async () => (await controller.status()).snapshotIndex >= appliedIndex, 'a snapshot');
  await fixed.client(till).pad(2);
  assert.ok((await controller.takeSnapshot()).index > appliedIndex);
});

/** After a large snapshot, the next one is not due for a long time. */
async function delaySnapshots(replica: ConnectedStateMachine): Promise<number> {
  await replica.client(till).pad(3_000_000);
  return (await replica.takeSnapshot()).index;
}

onCluster('a process notices a differing result, live and in a replay, and saves nothing', async (etcd) => {
  await using writer = await connect(etcd, '/differs', 'buggy');
  const snapshotIndex = await delaySnapshots(writer);
  const warnings = await warningsOf(async () => {
    await using live = await connect(etcd, '/differs', 'fixed');
    await rejects(writer.client(till).pay(30), /a typo/);
    const divergence = { kind: 'entry', index: (await writer.status()).appliedIndex, command: 'pay' };
    await eventually(async () => !(await live.status()).healthy, 'the live process to notice');
    await rejects(connect(etcd, '/differs', 'fixed'), {
      code: 'InvalidArgument',
      message: /start is refused.*"pay" at log index \d+.*former code.*nothing has changed.*"A refused start"/,
    });
    assert.equal((await live.status()).divergence, divergence);
    assert.match((await live.status()).problems.join(), 'the sound replicas are the processes that are still ready');
    await rejects(live.client(till).balance(), isShortError(/has diverged.*"Diverged replicas"/));
    assert.is(await live.client(till, { consistency: 'local' }).balance(), 70);
    await rejects(live.takeSnapshot(), { code: 'InvalidArgument', message: /diverged/ });
    assert.is((await writer.status()).snapshotIndex, snapshotIndex);
    await using reworded = await connect(etcd, '/differs', 'wording=other');
    await using unchecked = await connect(etcd, '/differs', 'fixed', { compareResults: false });
    for (const replica of [writer, reworded, unchecked]) assert.is((await replica.status()).divergence, undefined);
  });
  assert.is(warnings.length, 1);
  assert.match(warnings.join(), /the command "pay" at log index \d+ has another result.*"Diverged replicas"/);
});

onCluster('etcd has the hash of each command before it is acknowledged, so that a kill loses none', async (etcd) => {
  await using writer = await connect(etcd, '/killed', 'fixed');
  for (let count = 1; count <= 20; count += 1) {
    await writer.client(till).pad(1);
    const hashes = await keysInEtcd(etcd.endpoints[0] ?? '', '/killed/result-hashes/');
    assert.ok(hashes.length >= count, `${hashes.length} hashes after ${count} commands`);
  }
});

onCluster('a process that closes at once has published its results, which are trimmed with the log', async (etcd) => {
  const stateMachine = new URL('../support/machines/counter-machine.ts', import.meta.url);
  const options = { ...optionsAt(etcd, 0, { prefix: '/closes' }), stateMachine };
  const countHashes = async () => (await keysInEtcd(etcd.endpoints[0] ?? '', '/closes/result-hashes/')).length;
  {
    await using brief = await connectStateMachine(options);
    await brief.propose(Uint8Array.of(1), { timeoutMs: 60_000 });
  }
  assert.is(await countHashes(), 1);
  await using later = await connectStateMachine({ ...options, trailingEntries: 0 });
  await later.propose(Uint8Array.of(1), { timeoutMs: 60_000 });
  await later.takeSnapshot({ timeoutMs: 60_000 });
  assert.is(await countHashes(), 0);
});

test.run();
