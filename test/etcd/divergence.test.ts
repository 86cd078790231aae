/**
 * Which state a prefix keeps when its processes diverge.
 * @long It starts etcd, and waits for changes of the controller.
 */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connectStateMachine, type ConnectedStateMachine, type ConnectStateMachineOptions } from '../../src/index.ts';
import { entryOf, scriptedMachine } from '../cluster/replicas/scripted-machine.ts';
import { eventually } from '../support/deadline.ts';
import { score } from '../support/machines/drifting-machine.ts';
import type { EtcdCluster } from '../support/etcd/etcd-cluster.ts';
import { keysInEtcd } from '../support/etcd/etcd-gateway.ts';
import { startRelay } from '../support/etcd/relay.ts';
import { onEtcd, optionsAt } from '../support/etcd/stores-in-etcd.ts';
import { warningsOf } from '../support/warnings.ts';

const test = suite('diverged processes on etcd');
const onCluster = onEtcd(test, 'diverged processes on etcd', { size: 1 });
const OFTEN = { snapshotEntries: 10, trailingEntries: 0 };

function connect(etcd: EtcdCluster, prefix: string, code: string, more: Partial<ConnectStateMachineOptions> = {}) {
  const stateMachine = new URL(`../support/machines/drifting-machine.ts?${code}`, import.meta.url);
  return connectStateMachine({ ...optionsAt(etcd, 0, { prefix, proposalTimeoutMs: 60_000 }), stateMachine, ...more });
}

async function add(replica: ConnectedStateMachine, times: number): Promise<void> {
  for (let count = 0; count < times; count += 1) await replica.client(score).add();
}

const diverges = (replica: ConnectedStateMachine) =>
  eventually(async () => (await replica.status()).divergence, 'a divergence');

/** The writer stays healthy, whichever of the two has the right code. */
async function diverge(replica: ConnectedStateMachine, writer: ConnectedStateMachine): Promise<void> {
  await add(writer, 1);
  await diverges(replica);
}

onCluster('a diverged controller resigns, and the healthy process saves the snapshots', async (etcd) => {
  await warningsOf(async () => {
    const options = { ...OFTEN, controllerTimeoutMs: 60_000 };
    await using wrong = await connect(etcd, '/resigns', 'step=100', options);
    await using writer = await connect(etcd, '/resigns', 'step=1', options);
    await add(writer, 1);
    await diverges(wrong);
    await add(writer, 29);
    await eventually(async () => {
      const status = await writer.status();
      return status.controller === status.writer && status.snapshotIndex > 0;
    }, 'the writer to lead');
    await using third = await connect(etcd, '/resigns', 'step=1', options);
    assert.is(await third.client(score).points(), 30);
  });
});

onCluster('a diverged process refuses all but local reads', async (etcd) => {
  const refusal = {
    code: 'InvalidArgument',
    message: /has diverged.*stop all replicas cleanly.*"Diverged replicas"/,
    details: { reason: 'diverged', index: 4 },
  };
  await warningsOf(async () => {
    await using replica = await connect(etcd, '/refuses', 'step=1');
    const watch = replica.watch(score).points();
    await watch.next();
    await using writer = await connect(etcd, '/refuses', 'step=100');
    await diverge(replica, writer);
    refusal.details.index = (await replica.status()).divergence?.index ?? 0;
    await rejects(async () => {
      for await (const points of watch) assert.is(points, 1);
    }, refusal);
    await rejects(replica.client(score).add(), refusal);
    await rejects(replica.client(score).points(), refusal);
    await rejects(replica.upgrade(), refusal);
    assert.is(await replica.client(score, { consistency: 'local' }).points(), 1);
    assert.is(await writer.client(score).points(), 100);
    // The diverged process has resigned as controller.
    await eventually(async () => (await writer.status()).healthy, 'a healthy writer');
  });
});

onCluster("force makes a diverged replica's state the prefix's own, once the others have stopped", async (etcd) => {
  const warnings = await warningsOf(async () => {
    // Its long timeout lets the others claim first, also on a busy machine.
    await using right = await connect(etcd, '/force', 'step=1', { controllerTimeoutMs: 3_000 });
    {
      await using wrong = await connect(etcd, '/force', 'step=100');
      await diverge(right, wrong);
      await rejects(right.takeSnapshot(), {
        code: 'InvalidArgument',
        message: /No snapshot was saved.*diverged.*"Diverged replicas"/,
      });
      await rejects(right.takeSnapshot({ force: true }), { code: 'InvalidArgument', message: /another process/ });
    }
    await rejects(right.takeSnapshot({ force: 1 as never }), /force must be true or false/);
    await right.takeSnapshot({ force: true });
    assert.equal(await keysInEtcd(etcd.endpoints[0] ?? '', '/force/entries/'), []);
    await using later = await connect(etcd, '/force', 'step=1');
    assert.equal([await later.client(score).add(), await right.client(score).add()], [2, 3]);
    for (const replica of [right, later]) assert.is((await replica.status()).divergence, undefined);
    await right.takeSnapshot();
  });
  assert.match(warnings[0] ?? '', /diverged.*"Diverged replicas"/);
});

onCluster('a force that its caller has aborted accepts no state later', async (etcd) => {
  await warningsOf(async () => {
    await using replica = await connect(etcd, '/aborted', 'step=1', { controllerTimeoutMs: 3_000 });
    {
      await using other = await connect(etcd, '/aborted', 'step=100');
      await diverge(replica, other);
    }
    const leads = async (): Promise<boolean> => {
      const { controller, writer } = await replica.status();
      return controller === writer;
    };
    await eventually(leads, 'the last process to lead');
    const caller = new AbortController();
    const refused = rejects(replica.takeSnapshot({ force: true, signal: caller.signal }));
    await eventually(async () => !(await leads()), 'the call to begin');
    caller.abort();
    await refused;
    await eventually(leads, 'the next term');
    await rejects(replica.takeSnapshot(), { code: 'InvalidArgument', message: /diverged/ });
  });
});

onCluster("a migration that differs from the upgrader's is a divergence", async (etcd) => {
  await (await connect(etcd, '/migrates', '')).close();
  await warningsOf(async () => {
    await using upgrader = await connect(etcd, '/migrates', 'id=a');
    await using same = await connect(etcd, '/migrates', 'id=a');
    await using different = await connect(etcd, '/migrates', 'id=b');
    await using unchecked = await connect(etcd, '/migrates', 'id=b', { compareResults: false });
    await upgrader.upgrade();
    assert.is((await diverges(different))?.command, 'migrate');
    assert.match((await different.status()).problems.join(), /calls: migrate\(\) at log index/);
    await same.takeSnapshot();
    for (const replica of [upgrader, same, unchecked]) assert.is((await replica.status()).divergence, undefined);
  });
});

for (const step of ['takeSnapshot', 'close'] as const)
  onCluster(`with bytes, a restart keeps the acknowledged state after ${step}() in the sound process`, async (etcd) => {
    const start = () => connect(etcd, `/bytes-${step}`, '', { stateMachine: scriptedMachine });
    const warnings = await warningsOf(async () => {
      await using sound = await start();
      await using other = await start();
      await sound.propose(entryOf('threadId'));
      await diverges(other);
      await other.close();
      await sound[step]();
      await using restarted = await start();
      assert.is((await restarted.propose(entryOf('count'))).result, 2);
    });
    assert.is(warnings.length, 1);
  });

onCluster('with bytes, a process that has only replayed the log saves it only if that was compared', async (etcd) => {
  const start = (compareResults = true) =>
    connect(etcd, '/bytes-replay', '', { stateMachine: scriptedMachine, compareResults });
  const listChunks = () => keysInEtcd(etcd.endpoints[0] ?? '', '/bytes-replay/snapshots/');
  await using writer = await start();
  await writer.propose(entryOf('count'));
  await (await start(false)).close();
  assert.equal(await listChunks(), []);
  await (await start()).close();
  assert.is((await listChunks()).length, 1);
});

for (const kind of ['a definition', 'bytes'] as const)
  onCluster(`with ${kind}, of two overlapping commands that differ, only one is acknowledged`, async (etcd) => {
    const isBytes = kind === 'bytes';
    const start = (code: string) =>
      connect(etcd, `/overlap-${String(isBytes)}`, code, isBytes ? { stateMachine: scriptedMachine } : {});
    await warningsOf(async () => {
      const replicas = [await start('step=1'), await start('step=100')];
      const outcomes = await Promise.allSettled(
        replicas.map((replica) => (isBytes ? replica.propose(entryOf('threadId')) : replica.client(score).add())),
      );
      const verdicts = outcomes.map((each) => (each.status === 'fulfilled' ? 'sound' : String(each.reason)));
      assert.is(verdicts.filter((verdict) => verdict === 'sound').length, 1);
      assert.match(verdicts.join(), /has diverged/);
      await Promise.all(replicas.map((replica) => replica.close()));
      await using restarted = await start('step=7');
      assert.is((await restarted.status()).divergence, undefined);
    });
  });

onCluster('a linearizable read of an entry without a hash decides which run counts', async (etcd) => {
  await warningsOf(async () => {
    using relay = await startRelay(etcd.endpoints[0] ?? '');
    await using writer = await connect(etcd, '/reads', 'step=1', {
      compareResults: false,
      endpoints: [relay.endpoint],
    });
    await using first = await connect(etcd, '/reads', 'step=100');
    await using second = await connect(etcd, '/reads', 'step=1');
    await add(writer, 1);
    // Otherwise the writer's snapshot might decide first.
    const release = relay.holdResponses();
    assert.is(await first.client(score).points().finally(release), 100);
    await rejects(second.client(score).points(), /has diverged/);
    assert.is(await second.client(score, { consistency: 'local' }).points(), 1);
  });
});

onCluster('a stalled writer whose hash was trimmed gets the result that the snapshot has', async (etcd) => {
  const options = { stateMachine: scriptedMachine, trailingEntries: 0 };
  const call = (replica: ConnectedStateMachine) => replica.propose(entryOf('threadId'), { requestId: 'once' });
  await warningsOf(async () => {
    using relay = await startRelay(etcd.endpoints[0] ?? '');
    await using other = await connect(etcd, '/trimmed', '', options);
    await using stalled = await connect(etcd, '/trimmed', '', { ...options, endpoints: [relay.endpoint] });
    const { index } = await stalled.propose(entryOf('count'));
    const release = relay.holdResponses();
    const late = call(stalled);
    await eventually(async () => (await other.status()).appliedIndex > index, 'the entry of the stalled writer');
    const stored = await call(other);
    await other.takeSnapshot();
    // Its watch would still bring the hash.
    relay.reset();
    release();
    assert.equal(await late, stored);
    await stalled.takeSnapshot();
    assert.is((await stalled.status()).divergence, undefined);
  });
});

test.run();
