/**
 * The watches of `connect()`.
 * @long Each test starts a cluster.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, type MetadataStore, type WatchedChange } from '../../src/index.ts';
import { serve } from '../../src/service/serve.ts';
import { registerBrokers, withCluster } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { startProxy } from './faulty-proxy.ts';
import clocks from '../support/machines/clocks-machine.ts';
import { journal } from '../support/machines/journal-machine.ts';
import { failureOf, numbers, PATIENT, withJournal, withStore } from './served.ts';

const test = suite('watches of connect()');

const clocksMachine = new URL('../support/machines/clocks-machine.ts', import.meta.url);
const iterate = (changes: AsyncIterable<WatchedChange>) => changes[Symbol.asyncIterator]();
const register = (store: Pick<MetadataStore, 'registerBroker'>, id: number) =>
  store.registerBroker({ id, addr: `broker-${id}:9092` });

async function nextKeys(changes: AsyncIterator<WatchedChange>, count: number): Promise<number[]> {
  const keys = [];
  while (keys.length < count) keys.push(Number(((await changes.next()).value as WatchedChange).events[0]?.key));
  return keys;
}

test("a query's result is never older than the caller's own write, and a slow reader skips to the newest", () =>
  withJournal({}, async ({ remote }) => {
    const counts = remote.watch(journal).count();
    assert.is((await counts.next()).value, 0);
    for (let count = 3; count <= 60; count += 3) {
      await Promise.all(numbers(3).map(() => remote.client(journal).append('line')));
      assert.is((await counts.next()).value, count);
    }
    const waiting = counts.next();
    await counts.return?.();
    assert.is((await waiting).done, true);
  }));

test('a change that JSON would hide is a change', () =>
  withJournal({}, async ({ remote }) => {
    const kept = remote.watch(journal).kept();
    await kept.next();
    for (const value of [new Date(0).toISOString(), new Date(0), undefined, null]) {
      const next = kept.next();
      await remote.client(journal).keep(value);
      assert.equal((await next).value, value);
    }
  }));

test('a query that reads the clock yields without a write', () =>
  withCluster('served clocks', { ...PATIENT, stateMachine: clocksMachine }, async (cluster) => {
    await using service = await serve(cluster);
    await using remote = await connect(service.url);
    const times = remote.watch(clocks).time();
    const first = await times.next();
    assert.ok((await times.next()).value > first.value);
    // This result is the same at first, so the call must wait in the service.
    const isPast = remote.watch(clocks).isPast(Date.now() + 500, 'this');
    if ((await isPast.next()).value !== true) assert.is((await isPast.next()).value, true);
  }));

test('watches beyond the limit of waiting calls are not starved', async () => {
  const service = { limits: { waitingCalls: 2 } };
  await withJournal({ service }, async ({ remote }) => {
    const watches = numbers(8).map(() => remote.watch(journal).count());
    await Promise.all(watches.map((watch) => watch.next()));
    const changed = Promise.all(watches.map(async (watch) => (await watch.next()).value as number));
    await remote.client(journal).append('line');
    assert.equal(await changed, Array(8).fill(1));
  });
  await withStore({ service }, async ({ remote }) => {
    const watches = numbers(8).map(() => iterate(remote.store().watch()));
    await registerBrokers(remote.store() as MetadataStore, 3);
    for (const watch of watches) assert.equal(await nextKeys(watch, 3), [1, 2, 3]);
  });
});

test("the store's watch resumes without a gap, also after a restart from a later snapshot", () =>
  withDataDir(async (dataDir) => {
    using proxy = await startProxy('');
    const { remote, changes } = await withCluster('before', { ...PATIENT, dataDir }, async (cluster) => {
      await using first = await serve(cluster);
      proxy.target = first.url;
      const connected = await connect(proxy.url);
      const watch = iterate(connected.store().watch());
      await register(connected.store(), 1);
      assert.equal(await nextKeys(watch, 1), [1]);
      await first.close();
      await register(cluster.store(), 2);
      await using second = await serve(cluster);
      proxy.target = second.url;
      assert.equal(await nextKeys(watch, 1), [2]);
      // An entry without a change.
      await failureOf(register(cluster.store(), 2));
      await cluster.node(1).takeSnapshot();
      return { remote: connected, changes: watch };
    });
    await withCluster('after', { ...PATIENT, dataDir }, async (cluster) => {
      await using service = await serve(cluster);
      proxy.target = service.url;
      await register(cluster.store(), 3);
      assert.equal(await nextKeys(changes, 1), [3]);
      await remote.close();
      assert.is((await changes.next()).done, true);
    });
  }));

test("the store's watch fails at another log, even one that is longer", () =>
  withStore({}, (one) =>
    withStore({}, async (other) => {
      await registerBrokers(other.cluster.store(), 20);
      const proxy = await startProxy(one.url);
      await using remote = await connect(proxy.url);
      proxy.choose = ({ kind }) => (kind === 'watch' ? 'dropRequest' : null);
      const changes = iterate(remote.store().watch());
      await register(remote.store(), 1);
      Object.assign(proxy, { target: other.url, choose: () => null });
      const { code } = await failureOf(changes.next()).finally(() => proxy[Symbol.dispose]());
      assert.is(code, 'Compacted');
    }),
  ));

test('a watch that nobody reads leaves its changes with the service, and loses none', () =>
  withStore({}, async ({ cluster, url }) => {
    using proxy = await startProxy(url);
    await using remote = await connect(proxy.url);
    const changes = iterate(remote.store().watch());
    await register(remote.store(), 1);
    const spec = { partitions: 2_000, replicationFactor: 1 };
    for (const number of numbers(50, 2)) await cluster.store().createTopic(`${number}`.padStart(100, '0'), spec);
    const open = () => proxy.batches.filter(({ kind }) => kind === 'watch').length;
    await eventually(() => proxy.open === 0, 'the watch to leave its stream');
    assert.equal([await nextKeys(changes, 51), open() > 1], [numbers(51), true]);
  }));

test('a watch that cannot learn its index ends, and no longer holds back writes', () =>
  withStore({}, async ({ url }) => {
    using proxy = await startProxy(url);
    await using remote = await connect(proxy.url, { timeoutMs: 1_500 });
    proxy.choose = ({ kind }) => (kind === 'index' ? 'dropRequest' : null);
    const changes = iterate(remote.store().watch());
    await remote.store().registerBroker({ id: 1, addr: 'one:9092' }, { timeoutMs: 60_000 });
    assert.is((await failureOf(changes.next())).code, 'Timeout');
  }));

test("an injected fault ends the store's watch", () =>
  withStore({}, async ({ cluster, remote }) => {
    await cluster.disturbCalls({ calls: 'watch', error: 'SlowConsumer' });
    const changes = iterate(remote.store().watch());
    await register(remote.store(), 1);
    assert.is((await failureOf(changes.next())).code, 'SlowConsumer');
  }));

test('only a reader that waits keeps its process alive', () =>
  withStore({}, async ({ cluster, url }) => {
    const program = `
      import { connect } from ${JSON.stringify(import.meta.resolve('conclave'))};
      const store = (await connect('${url}', { timeoutMs: 600_000 })).store();
      const changes = store.watch({ fromIndex: 0 })[Symbol.asyncIterator]();
      await store.registerBroker({ id: 1, addr: 'one:9092' });
      await changes.next();
      console.log((await changes.next()).value.events[0].key);`;
    const ended = promisify(execFile)(process.execPath, ['--input-type=module', '--eval', program]);
    await eventually(() => cluster.store().getBroker(1), 'the write of the program');
    await register(cluster.store(), 2);
    assert.is((await ended).stdout, '2\n');
  }));

test.run();
