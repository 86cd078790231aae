/**
 * Which threads `reuseThreads` keeps, and what they cost while they are idle.
 * @long It counts the threads of its process.
 * @alone Threads that another file has left for reuse would change its counts.
 */
import { createHook } from 'node:async_hooks';
import { BroadcastChannel } from 'node:worker_threads';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startHost } from '../../src/cluster/start-cluster.ts';
import { startCluster, type Cluster, type ClusterOptions } from '../../src/index.ts';
import { IdleThreads, MAX_IDLE_THREADS } from '../../src/runtime/idle-threads.ts';
import { codeOf, withCluster } from '../support/clusters.ts';
import { openFilesIn, withDataDir } from '../support/storage/data-dirs.ts';
import { eventually } from '../support/deadline.ts';
import { heldBytes } from '../support/runtime/memory.ts';
import { countStartedThreads, countWorkerThreads } from '../support/runtime/threads.ts';

const test = suite('reuse of threads');
const ONE_NODE = { nodes: 1 };
const nextTurn = () => new Promise((resolve) => setImmediate(resolve));
const nothing = () => Promise.resolve();

// With another value of a variable that Node reads, a test gets no thread of an earlier one.
test.before.each(({ __test__ }) => void (process.env['NO_PROXY'] = __test__));

const startedFor = (options: ClusterOptions, body: (cluster: Cluster) => Promise<unknown> = nothing) =>
  countStartedThreads(() => withCluster('reuse', { proposalTimeoutMs: 60_000, ...options }, body));

test('idle threads keep no process alive, are no open handles for Jest, and end by themselves', async () => {
  const pools = new Set<number>();
  const init = (id: number, type: string) => type.startsWith('Piscina') && pools.add(id);
  const hook = createHook({ init, destroy: (id) => void pools.delete(id) }).enable();
  const isLasting = (name: string) => ['Timeout', 'MessagePort'].includes(name);
  const before = process.getActiveResourcesInfo().filter(isLasting);
  await startedFor(ONE_NODE);
  // Ports close, and destroy hooks run, in later turns of the event loop.
  for (let turn = 0; turn < 10; turn += 1) await nextTurn();
  hook.disable();
  assert.equal([pools.size, process.getActiveResourcesInfo().filter(isLasting)], [0, before]);
  assert.is(countWorkerThreads(), 2);
  await eventually(() => countWorkerThreads() === 0, 'the idle threads end');
});

test('a second cluster takes the threads of every kind, which hold no file in between', () =>
  withDataDir(async (dataDir) => {
    const options = { nodes: 2, brokers: 1, schemaRegistry: true, dataDir };
    assert.is(await startedFor(options, (cluster) => cluster.topic('orders').send('tea')), 8);
    assert.equal(openFilesIn(dataDir), []);
    const read = async (cluster: Cluster) => assert.is((await cluster.topic('orders').messages()).length, 1);
    assert.is(await startedFor(options, read), 0);
  }));

test('a restart takes the threads of a stopped node, but not those of a killed one', () =>
  withCluster('restart', ONE_NODE, async (cluster) => {
    const node = cluster.node(1);
    assert.is(await countStartedThreads(() => node.stop().then(() => node.restart())), 0);
    assert.is(await countStartedThreads(() => node.kill().then(() => node.restart())), 2);
  }));

test('a thread that was paused is not reused', async () => {
  await startedFor(ONE_NODE, async (cluster) => {
    await cluster.node(1).pause();
    await cluster.node(1).resume();
  });
  assert.is(await startedFor(ONE_NODE), 2);
});

test("a user's module neither gets nor leaves a used thread", async () => {
  const options = { nodes: 1, stateMachine: new URL('../support/machines/counter-machine.ts', import.meta.url) };
  await startedFor(options);
  assert.equal([await startedFor(ONE_NODE), await startedFor(options)], [1, 1]);
});

test('a thread that still has a timer is not reused', async () => {
  const options = { nodes: 1, brokers: 2 };
  await startedFor(options, async (cluster) => {
    await cluster.brokerLink(1, 2).delay(60_000);
    // The followers fetch this topic at once, so each broker has a delayed request.
    await cluster.store().createTopic('bills', { partitions: 2, replicationFactor: 2 });
    await cluster.topic('bills').offsets();
  });
  assert.ok((await startedFor(options)) > 0);
});

test('no thread is reused without the option, or after a variable that Node reads has changed', async () => {
  await startedFor(ONE_NODE);
  assert.is(await countStartedThreads(async () => (await startCluster(ONE_NODE)).stop()), 2);
  process.env['NO_PROXY'] = 'changed';
  assert.is(await startedFor(ONE_NODE), 2);
  assert.is(await codeOf(startCluster({ reuseThreads: 'yes' as never })), 'InvalidArgument');
});

test('a variable that no thread reads does not prevent reuse', async () => {
  await startedFor(ONE_NODE);
  Object.assign(process.env, { KAFKA_BROKERS: '127.0.0.1:1', NODE_ID: '7' });
  assert.is(await startedFor(ONE_NODE), 0);
});

test('the host keeps no memory for stopped clusters', async () => {
  const heldAfter = async (clusters: number) => {
    for (let count = 0; count < clusters; count += 1) await startedFor({ nodes: 3 });
    return heldBytes();
  };
  const before = await heldAfter(10);
  const growth = (await heldAfter(40)) - before;
  assert.ok(growth < 40 * 20_000, `${growth} bytes`);
});

test('beyond the limit, the oldest idle thread ends', () => {
  const ended: number[] = [];
  const idle = new IdleThreads();
  for (let id = 0; id <= MAX_IDLE_THREADS; id += 1) idle.add(String(id), { end: () => (ended.push(id), nothing()) });
  assert.equal([ended, idle.take('0')], [[0], undefined]);
  assert.ok(idle.take('1'));
});

test('a start waits for all links, which the followers need to replace a killed leader at once', async () => {
  // Three nodes and their links get used threads. They are a majority long before the others have started.
  await startedFor({ nodes: 3 });
  const { host } = await startHost({ nodes: 5, reuseThreads: true });
  const areAllConnected = host.membership.areAllConnected();
  const { links } = await host.status().finally(() => host.stop());
  assert.ok(areAllConnected && links.every(({ state }) => state === 'connected'));
});

test('a start waits for every store, since a stop would leave a late one without its ports', async () => {
  const channel = new BroadcastChannel('loaded');
  // The state machines finish loading at different times.
  const sourceOf = (round: number) => `import { threadId } from 'node:worker_threads';
    await new Promise((resolve) => setTimeout(resolve, 300 * ((threadId + ${round}) % 3)));
    new BroadcastChannel('loaded').postMessage(null);
    export default () => ({ apply() {}, snapshot: () => [], restore() {} });`;
  let loaded = 0;
  channel.onmessage = () => void (loaded += 1);
  channel.unref();
  for (let round = 1; round <= 3; round += 1) {
    const stateMachine = new URL(`data:text/javascript,${encodeURIComponent(sourceOf(round))}`);
    await startedFor({ nodes: 3, stateMachine }, async () => {
      for (let turn = 0; turn < 2; turn += 1) await nextTurn();
      assert.is(loaded, 3 * round);
    });
  }
  channel.close();
});

test.run();
