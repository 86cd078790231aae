/**
 * Prefixes inside one another, large entries, slow links and short-lived processes, on a real etcd.
 * @proof It writes and downloads many megabytes.
 * @quick
 */
import { rejects } from 'node:assert/strict';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connectStateMachine, connectStore, type ConnectStateMachineOptions } from '../../src/index.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { eventually } from '../support/deadline.ts';
import type { EtcdCluster } from '../support/etcd/etcd-cluster.ts';
import { keysInEtcd, putInEtcd } from '../support/etcd/etcd-gateway.ts';
import { startRelay } from '../support/etcd/relay.ts';
import { onEtcd, optionsAt } from '../support/etcd/stores-in-etcd.ts';
import till from '../support/machines/till-machine.ts';
import { warningsOf } from '../support/warnings.ts';

const test = suite('limits on etcd');
const onMember = onEtcd(test, 'limits on etcd', { size: 1 });
const MEGABYTE = new Uint8Array(1_000_000);

function connect(etcd: EtcdCluster, prefix: string, more: Partial<ConnectStateMachineOptions> = {}) {
  const stateMachine = new URL('../support/machines/counter-machine.ts', import.meta.url);
  return connectStateMachine({ ...optionsAt(etcd, 0, { prefix, proposalTimeoutMs: 60_000 }), stateMachine, ...more });
}

function keysOf({ endpoints: [endpoint = ''] }: EtcdCluster, prefix: string): Promise<string[]> {
  return keysInEtcd(endpoint, prefix);
}

onMember('a new prefix is refused only if it would overlap the keys of another', async (etcd) => {
  await using inner = await connect(etcd, '/shop/calls');
  await rejects(connect(etcd, '/shop'), { code: 'InvalidArgument', message: /\/shop\/calls\/\w+.* belongs to/ });
  await rejects(connect(etcd, '/shop/calls/entries/eu'), {
    code: 'InvalidArgument',
    message: /log at \/shop\/calls\//,
  });
  assert.equal(await keysOf(etcd, '/shop/calls/entries/eu/'), []);
  await using beside = await connect(etcd, '/shop/calls/eu');
  for (const replica of [inner, beside]) assert.is((await replica.propose(Uint8Array.of(1))).result, 1);
});

onMember(
  'a log deletes its own keys, and not those of a prefix that an earlier release put inside it',
  async (etcd) => {
    const options = optionsAt(etcd, 0, { prefix: '/outer', snapshotEntries: 2, trailingEntries: 0 });
    await (await connectStore(options)).close();
    const folders = ['answers', 'calls', 'entries', 'entries/0', 'entries/001', 'snapshots', 'snapshots/0'];
    const foreign = folders.flatMap((folder) => [`${folder}/head`, `${folder}/entries/0000000000000001`]);
    const writer = 'ffffffff-0000-4000-8000-000000000000';
    const stale = [`answers/${writer}`, `calls/${writer}/0000000000000001`];
    for (const key of [...foreign, ...stale]) await putInEtcd(etcd.endpoints[0] ?? '', `/outer/${key}`, '{}');
    await using store = await connectStore(options);
    const kept = async (keys: readonly string[]) =>
      (await keysOf(etcd, '/outer/')).filter((key) => keys.includes(key.slice('/outer/'.length)));
    let id = 0;
    await eventually(async () => {
      id += 1;
      await store.registerBroker({ id, addr: `broker-${id}:9092` }, { timeoutMs: 60_000 });
      return (await kept(stale)).length === 0;
    }, 'the stale keys to be deleted');
    assert.is((await kept(foreign)).length, foreign.length);
  },
);

onMember('a process starts over a slow link behind large entries', async (etcd) => {
  await using first = await connect(etcd, '/large');
  for (let count = 0; count < 40; count += 1) await first.propose(Uint8Array.of(1));
  for (let count = 0; count < 12; count += 1) await first.propose(MEGABYTE);
  using relay = await startRelay(etcd.endpoints[0] ?? '', { bytesPerMs: 1_000 });
  await using second = await connect(etcd, '/large', { endpoints: [relay.endpoint] });
  assert.is((await second.propose(MEGABYTE)).result, 40);
});

onMember('short-lived processes keep the log below its size, beside a dead controller', async (etcd) => {
  const dead = JSON.stringify({ term: 1, writer: 'dead', resigned: false, beat: 0 });
  await (await connect(etcd, '/brief')).close();
  await putInEtcd(etcd.endpoints[0] ?? '', '/brief/controller', dead);
  for (let run = 0; run < 4; run += 1) {
    await using brief = await connect(etcd, '/brief', { snapshotEntries: 1, controllerTimeoutMs: 600_000 });
    for (let count = 0; count < 9; count += 1) await brief.propose(MEGABYTE);
  }
  const kept = await keysOf(etcd, '/brief/entries/');
  assert.ok(kept.length < 30, `${kept.length} batches`);
});

onMember('a command that never returns is named by its call, and by a later start', (etcd) =>
  withDataDir(async (folder) => {
    const stateMachine = new URL('../support/machines/till-machine.ts', import.meta.url);
    const first = await connect(etcd, '/hangs', { stateMachine });
    await first.client(till).pad(1);
    const call = first.client(till, { timeoutMs: 5_000 }).hang(join(folder, 'hanging'));
    await rejects(call, /apply\(\) has not returned at log index \d+/);
    const naming = { code: 'Timeout', message: /command "hang" has not returned at log index \d+/ };
    await rejects(connect(etcd, '/hangs', { stateMachine }), naming);
    assert.match((await warningsOf(() => first.close())).join(), /without a snapshot of its last writes/);
  }),
);

test.run();
