/**
 * Uploads of snapshots to a real etcd: at once, after a deletion of the prefix, and when etcd refuses or has ended.
 * @long It starts etcd, and waits for a claim to stall.
 */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connectStateMachine, connectStore, type ConnectedStateMachine } from '../../src/index.ts';
import { eventually } from '../support/deadline.ts';
import type { EtcdCluster } from '../support/etcd/etcd-cluster.ts';
import { deleteInEtcd, keysInEtcd, putInEtcd } from '../support/etcd/etcd-gateway.ts';
import { onEtcd, optionsAt } from '../support/etcd/stores-in-etcd.ts';
import till from '../support/machines/till-machine.ts';
import { warningsOf } from '../support/warnings.ts';

const test = suite('snapshots in etcd');
const onCluster = onEtcd(test, 'snapshots in etcd', { size: 1 });
const limited = suite('snapshots in an etcd that refuses them');
const onLimited = onEtcd(limited, 'refused snapshots', { size: 1, settings: { 'max-request-bytes': '100000' } });

const stateMachine = new URL('../support/machines/till-machine.ts?fixed', import.meta.url);
const optionsOf = (etcd: EtcdCluster, prefix: string) => ({
  ...optionsAt(etcd, 0, { prefix, proposalTimeoutMs: 60_000 }),
  stateMachine,
});
const connect = (etcd: EtcdCluster, prefix: string) => connectStateMachine(optionsOf(etcd, prefix));
const keysOf = ({ endpoints: [endpoint = ''] }: EtcdCluster, prefix: string) => keysInEtcd(endpoint, prefix);

/** After a large snapshot, the next one is not due for a long time. */
async function delaySnapshots(replica: ConnectedStateMachine): Promise<void> {
  await replica.client(till).pad(3_000_000);
  await replica.takeSnapshot();
}

/** The chunks' folders, one for each snapshot or attempt. */
async function snapshotsIn(etcd: EtcdCluster, prefix: string): Promise<string[]> {
  return [...new Set((await keysOf(etcd, `${prefix}/snapshots/`)).map((key) => key.split('/')[4] ?? ''))];
}

onCluster('processes that close together upload one snapshot', async (etcd) => {
  const replicas = await Promise.all([1, 2, 3].map(() => connect(etcd, '/together')));
  await replicas[0]?.client(till).pad(2_000_000);
  await Promise.all(replicas.map((replica) => replica.client(till).balance()));
  await Promise.all(replicas.map((replica) => replica.close()));
  assert.is((await snapshotsIn(etcd, '/together')).length, 1);
  assert.not.ok((await keysOf(etcd, '/together/')).includes('/together/upload-claim'));
});

onCluster('a stored claim is taken over once it stalls', async (etcd) => {
  await using replica = await connect(etcd, '/stalled');
  const stored = {
    'upload-claim': '{"index":900,"name":"killed.1","chunks":1}',
    'snapshots/0000000000000900/killed.1/0000000000000000': 'claimed',
    'snapshots/0000000000000001/released.2/0000000000000000': 'below the next snapshot',
  };
  for (const [key, value] of Object.entries(stored)) await putInEtcd(etcd.endpoints[0] ?? '', `/stalled/${key}`, value);
  await replica.takeSnapshot();
  assert.equal(await snapshotsIn(etcd, '/stalled'), [`${(await replica.status()).writer}.1`]);
});

onCluster("a process of a deleted prefix saves nothing there, nor in the prefix's next log", async (etcd) => {
  const options = { ...optionsOf(etcd, '/deleted'), controllerTimeoutMs: 600_000 };
  const first = await connectStateMachine(options);
  const second = await connectStateMachine(options);
  await delaySnapshots(first);
  await second.client(till).pay(30);
  await first.client(till).pay(30);
  await deleteInEtcd(etcd.endpoints[0] ?? '', '/deleted/');
  await warningsOf(async () => {
    await first.close();
    assert.equal(await keysOf(etcd, '/deleted/'), []);
    await using next = await connect(etcd, '/deleted');
    await second.close();
    await next.client(till).pay(1);
  });
  await using again = await connect(etcd, '/deleted');
  assert.is(await again.client(till).balance(), 99);
});

onLimited('a refused snapshot gets one warning, and writes go on until one fits', async (etcd) => {
  const warnings = await warningsOf(async (soFar) => {
    await using replica = await connect(etcd, '/refused');
    await replica.client(till).pad(200_000);
    await eventually(() => soFar.length > 0, 'a warning');
    await rejects(replica.takeSnapshot(), { code: 'InvalidArgument', message: /request is too large/ });
    await replica.client(till).pad(0);
    await replica.takeSnapshot();
  });
  assert.is(warnings.length, 1);
  assert.match(warnings.join(), /could not save a snapshot of its last writes.*request is too large/);
});

onLimited('a write above the limit of etcd names the least value, whether etcd or gRPC refuses it', async (etcd) => {
  const stateMachine = new URL('../support/machines/counter-machine.ts', import.meta.url);
  const options = optionsAt(etcd, 0, { prefix: '/large', proposalTimeoutMs: 20_000 });
  await using replica = await connectStateMachine({ ...options, stateMachine });
  for (const bytes of [200_000, 1_000_000]) {
    const message = /--max-request-bytes of at least 1572864/;
    await rejects(replica.propose(new Uint8Array(bytes)), { code: 'InvalidArgument', message });
  }
});

onLimited('so does a refused snapshot of the metadata', async (etcd) => {
  const warnings = await warningsOf(async (soFar) => {
    await using store = await connectStore(optionsAt(etcd, 0, { prefix: '/metadata', snapshotEntries: 10 }));
    await store.registerBroker({ id: 1, addr: 'localhost:9092' });
    for (let count = 0; count < 40; count += 1)
      await store.createTopic(`topic-${count}`, { partitions: 500, replicationFactor: 1 });
    await eventually(() => soFar.length > 0, 'a warning');
  });
  assert.is(warnings.length, 1);
  assert.match(warnings.join(), /log grows.*request is too large/);
});

onCluster('takeSnapshot() in a deleted prefix names the cause', async (etcd) => {
  await warningsOf(async () => {
    await using replica = await connectStateMachine({ ...optionsOf(etcd, '/gone'), controllerTimeoutMs: 600_000 });
    await replica.client(till).pay(1);
    await deleteInEtcd(etcd.endpoints[0] ?? '', '/gone/');
    await rejects(replica.takeSnapshot(), { code: 'CorruptLog', message: /replaced/ });
  });
});

onCluster('close() gives up on an etcd that has ended, and does not wait for its timeout', async (etcd) => {
  const replica = await connect(etcd, '/ended');
  await delaySnapshots(replica);
  await replica.client(till).pay(1);
  await etcd.members[0]?.kill();
  const warnings = await warningsOf(() => replica.close());
  assert.match(warnings.join(), /snapshot of its last writes.*Cause: etcd does not respond/);
});

test.run();
limited.run();
