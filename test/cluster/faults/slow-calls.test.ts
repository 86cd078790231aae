/**
 * `disturbCalls()`: delays, late writes, the selection of calls, and `Compacted`.
 * @long Each test starts a cluster.
 */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClusterError, SelectableCall } from '../../../src/index.ts';
import { codeOf, withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import bank from '../../support/machines/bank-machine.ts';

const test = suite('slow and late calls');

const STORE = { nodes: 1, proposalTimeoutMs: 60_000, electionTimeoutMs: 60_000 };
const BANK = { ...STORE, stateMachine: new URL('../../support/machines/bank-machine.ts', import.meta.url) };
const HOUR_MS = 3_600_000;
const brokerOf = (id: number) => ({ id, addr: `broker-${id}:9092` });
const errorOf = (call: Promise<unknown>): Promise<ClusterError> =>
  call.then(
    () => Promise.reject(new Error('The call has succeeded.')),
    (error: unknown) => error as ClusterError,
  );

test('a call waits before its error, but at most until its timeout or signal', () =>
  withCluster('delayed', BANK, async (cluster) => {
    await cluster.disturbCalls({ error: 'Overloaded', delayMs: 100 });
    const began = performance.now();
    assert.is(await codeOf(cluster.client(bank).note(1)), 'Overloaded');
    assert.ok(performance.now() - began >= 95);
    for (const [error, atTimeout, atSignal] of [
      ['Overloaded', 'Timeout', 'Aborted'],
      [undefined, 'Timeout', 'Aborted'],
      ['OutcomeUnknown', 'OutcomeUnknown', 'OutcomeUnknown'],
    ] as const) {
      await cluster.disturbCalls({ ...(error && { error }), afterEffect: false, delayMs: HOUR_MS, count: 2 });
      assert.is(await codeOf(cluster.client(bank, { timeoutMs: 20 }).note(2)), atTimeout);
      assert.is(await codeOf(cluster.client(bank, { signal: AbortSignal.timeout(20) }).note(3)), atSignal);
    }
    await cluster.client(bank).note(4);
    assert.equal(await cluster.client(bank).notes(), [4]);
  }));

test('with afterEffect, the effect precedes the wait, and a stop ends that wait', () =>
  withCluster('effect first', BANK, async (cluster) => {
    await cluster.disturbCalls({ afterEffect: true, delayMs: HOUR_MS });
    const slow = codeOf(cluster.client(bank, { timeoutMs: HOUR_MS }).note(1));
    await eventually(async () => (await cluster.client(bank).notes()).length === 1, 'the effect');
    await cluster.disturbCalls({ delayMs: HOUR_MS });
    const unsent = codeOf(cluster.client(bank, { timeoutMs: HOUR_MS }).note(2));
    await cluster.stop();
    assert.equal([await slow, await unsent], ['OutcomeUnknown', 'Stopped']);
  }));

test("a session's later writes wait behind a delayed one, with their own timeouts, and other sessions do not", () =>
  withCluster('order', STORE, async (cluster) => {
    const store = cluster.store();
    const abort = new AbortController();
    await cluster.disturbCalls({ delayMs: HOUR_MS });
    const first = codeOf(store.registerBroker(brokerOf(1), { signal: abort.signal }));
    const second = store.registerBroker(brokerOf(2));
    assert.is(await codeOf(store.registerBroker(brokerOf(3), { timeoutMs: 20 })), 'Timeout');
    await cluster.store().registerBroker(brokerOf(4));
    assert.is((await store.listBrokers()).length, 1);
    abort.abort();
    assert.equal([await first, (await second).id], ['Aborted', 2]);

    await cluster.disturbCalls({ delayMs: 50 });
    const broker = brokerOf(5);
    const writes = [store.registerBroker(broker), store.unregisterBroker(5)];
    broker.id = 6;
    await Promise.all(writes);
    assert.equal(
      (await store.listBrokers()).map(({ id }) => id),
      [2, 4],
    );
  }));

test("a late write lands just before its session's next write, whatever its timeout and signal", () =>
  withCluster('late', BANK, async (cluster) => {
    const abort = new AbortController();
    await cluster.client(bank).note('first');
    await cluster.disturbCalls({ afterEffect: 'late' });
    const { code, details } = await errorOf(cluster.client(bank, { signal: abort.signal, timeoutMs: 1 }).note('late'));
    abort.abort();
    assert.equal([code, await cluster.client(bank).notes()], ['OutcomeUnknown', ['first']]);
    await cluster.client(bank).note('next');
    await cluster.client(bank, { requestId: String(details['requestId']) }).note('late');
    assert.equal(await cluster.client(bank).notes(), ['first', 'late', 'next']);
  }));

test('without a next write, it lands after an election timeout', () =>
  withCluster('by time', { ...STORE, electionTimeoutMs: 100 }, async (cluster) => {
    await cluster.disturbCalls({ afterEffect: 'late' });
    assert.is(await codeOf(cluster.store().registerBroker(brokerOf(1))), 'OutcomeUnknown');
    await eventually(() => cluster.store().getBroker(1), 'the late write');
  }));

test('no late or delayed write outlives a reset', () =>
  withCluster('reset', STORE, async (cluster) => {
    const one = cluster.store();
    const other = cluster.store();
    await cluster.disturbCalls({ afterEffect: 'late' });
    await cluster.disturbCalls({ delayMs: HOUR_MS });
    await rejects(one.registerBroker(brokerOf(1)));
    const delayed = codeOf(other.registerBroker(brokerOf(2)));
    await cluster.reset();
    assert.is(await delayed, 'Timeout');
    await one.registerBroker(brokerOf(3));
    assert.is((await one.listBrokers()).length, 1);
  }));

test('without afterEffect, all three outcomes are drawn', () =>
  withCluster('drawn', { ...STORE, seed: 1 }, async (cluster) => {
    const store = cluster.store();
    const outcomes = new Set<string>();
    for (let id = 1; id <= 30; id += 1) {
      await cluster.disturbCalls({ error: 'OutcomeUnknown' });
      await rejects(store.registerBroker(brokerOf(id)));
      const before = await store.getBroker(id);
      await store.registerBroker(brokerOf(100 + id));
      outcomes.add([before, await store.getBroker(id)].map(Boolean).join());
    }
    assert.equal([...outcomes].sort(), ['false,false', 'false,true', 'true,true']);
  }));

test('when sees the name, the arguments and the request id, and skip counts what it selects', async () => {
  const seen: SelectableCall[] = [];
  await withCluster('store', STORE, async (cluster) => {
    await cluster.disturbCalls({ when: (call) => seen.push(call) < 0 });
    await codeOf(cluster.store().createTopic('a', { partitions: 1, replicationFactor: 1 }, { requestId: 'mine' }));
    await cluster.store().groups.describe('b');
    await cluster.store().listTopics();
  });
  assert.equal(seen, [
    { name: 'createTopic', args: ['a', { partitions: 1, replicationFactor: 1 }], requestId: 'mine' },
    { name: 'groups.describe', args: ['b'], requestId: undefined },
    { name: 'listTopics', args: [], requestId: undefined },
  ]);
  await withCluster('bank', BANK, async (cluster) => {
    await cluster.disturbCalls({ error: 'Timeout', skip: 1, when: ({ args }) => args[0] === 'ann' });
    for (const account of ['bob', 'ann', 'bob']) await cluster.client(bank).deposit(account, 1);
    assert.is(await codeOf(cluster.client(bank).balance('ann')), 'Timeout');
    await cluster.disturbCalls({ when: () => JSON.parse('{') as boolean });
    await rejects(cluster.client(bank).notes(), {
      code: 'InvalidArgument',
      message: /when of disturbCalls.. has thrown/,
    });
  });
});

test('after Compacted, a watch that only resumes fails again, and one from a new view works', () =>
  withCluster('compacted', STORE, async (cluster) => {
    const store = cluster.store();
    const watch = store.watch()[Symbol.asyncIterator]();
    await cluster.disturbCalls({ error: 'Compacted', skip: 1 });
    for (const id of [1, 2]) await store.registerBroker(brokerOf(id));
    const { index } = (await watch.next()).value as { index: number };
    assert.is(await codeOf(watch.next()), 'Compacted');
    assert.is(await codeOf(store.watch({ fromIndex: index })[Symbol.asyncIterator]().next()), 'Compacted');
    using view = await store.view();
    const next = store.watch({ fromIndex: view.index })[Symbol.asyncIterator]().next();
    await store.registerBroker(brokerOf(3));
    assert.is((await next).done, false);
  }));

test('wrong options are refused', async () => {
  await withCluster('store', STORE, async (cluster) => {
    for (const [fault, message] of [
      [{ delayMs: -1 }, /delayMs must be/],
      [{ skip: 0.5 }, /skip must be/],
      [{ when: async () => Promise.resolve(true) }, /synchronous/],
      [{ afterEffect: 'later' }, /true, false or 'late'/],
      [{ afterEffect: 'late', error: 'Timeout' }, /no effect/],
      [{ calls: 'watch', delayMs: 1 }, /cannot be delayed/],
    ] as const)
      await rejects(cluster.disturbCalls(fault as object), message);
  });
  await withCluster('bank', BANK, (cluster) => rejects(cluster.disturbCalls({ calls: 'propose' }), /its commands/));
});

test.run();
