/**
 * Processes with different code for one definition share a prefix.
 * @proof It needs a real etcd.
 * @quick
 */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connectStateMachine, type ConnectStateMachineOptions } from '../../src/index.js';
import { eventually } from '../support/deadline.js';
import type { EtcdCluster } from '../support/etcd/etcd-cluster.js';
import { onEtcd, optionsAt } from '../support/etcd/stores-in-etcd.js';
import till from '../support/till-machine.js';

const test = suite('a changed definition on etcd');
const onCluster = onEtcd(test, 'a changed definition on etcd');

function connect(etcd: EtcdCluster, prefix: string, code: string, more: Partial<ConnectStateMachineOptions> = {}) {
  const stateMachine = new URL(`../support/till-machine.js?${code}`, import.meta.url);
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

test.run();
