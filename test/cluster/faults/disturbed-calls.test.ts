/**
 * `disturbCalls()`: which calls it hits, and that its errors keep their promises.
 * @long Each test starts a cluster.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster, ClusterError } from '../../../src/index.ts';
import { codeOf, withCluster } from '../../support/clusters.ts';
import bank from '../../support/machines/bank-machine.ts';

const test = suite('disturbed calls');

const STORE = { nodes: 1, proposalTimeoutMs: 60_000 };
const BANK = { ...STORE, stateMachine: new URL('../../support/machines/bank-machine.ts', import.meta.url) };
const brokerOf = (id: number) => ({ id, addr: `broker-${id}:9092` });

function errorOf(call: Promise<unknown>): Promise<ClusterError> {
  return call.then(
    () => Promise.reject(new Error('The call has succeeded.')),
    (error: unknown) => error as ClusterError,
  );
}

async function codesOf(count: number, call: () => Promise<unknown>): Promise<string[]> {
  const codes: string[] = [];
  while (codes.length < count)
    codes.push(
      await call().then(
        () => 'ok',
        (error: unknown) => (error as ClusterError).code,
      ),
    );
  return codes;
}

test('an unknown outcome has the chosen effect, and a repeat with its id leaves exactly one', () =>
  withCluster('unknown', BANK, async (cluster) => {
    for (const afterEffect of [true, false]) {
      const account = String(afterEffect);
      await cluster.client(bank).deposit(account, 1);
      const fault = await cluster.disturbCalls({ calls: ['deposit'], error: 'OutcomeUnknown', afterEffect });
      await cluster.client(bank).note('spared');
      const { code, message, details, stack } = await errorOf(cluster.client(bank).deposit(account, 5));
      assert.equal([code, fault.hits, fault.left], ['OutcomeUnknown', 1, 0]);
      assert.match(message, 'This error was injected into deposit()');
      assert.match(stack ?? '', 'disturbed-calls.test');
      assert.is(await cluster.client(bank).balance(account), afterEffect ? 6 : 1);
      assert.is(await cluster.client(bank, { requestId: String(details['requestId']) }).deposit(account, 5), 6);
    }
    await cluster.disturbCalls({ afterEffect: true });
    const refused = await errorOf(cluster.client(bank, { requestId: 'mine' }).withdraw('nobody', 1));
    assert.equal([refused.code, refused.details['requestId']], ['OutcomeUnknown', 'mine']);
  }));

test('a retryable error has had no effect, and a store write is repeated under its id', () =>
  withCluster('promises', STORE, async (cluster) => {
    const store = cluster.store();
    for (let id = 1; id <= 40; id += 1) {
      await cluster.disturbCalls({ calls: 'registerBroker' });
      const { retryable, details } = await errorOf(store.registerBroker(brokerOf(id)));
      const options = retryable ? {} : { requestId: String(details['requestId']) };
      assert.is((await store.registerBroker(brokerOf(id), options)).id, id);
    }
  }));

test('a call that waits after its write is not hit again, since that error would deny the write', () =>
  withCluster('join', { ...STORE, seed: 1 }, async (cluster) => {
    const { groups } = cluster.store();
    const protocols = [{ name: 'range', metadata: '' }];
    const member = {
      memberId: '',
      sessionTimeoutMs: 60_000,
      rebalanceTimeoutMs: 60_000,
      protocolType: 'own',
      protocols,
    };
    const fault = await cluster.disturbCalls({ calls: 'groups.join', error: 'Timeout', rate: 0.5 });
    let count = 0;
    const codes = await codesOf(30, () => groups.join({ ...member, groupId: `group-${(count += 1)}` }));
    assert.ok(fault.hits > 0);
    assert.is((await groups.list()).length, codes.filter((code) => code === 'ok').length);
  }));

test('each call gets only the errors that it can really give', () =>
  withCluster('kinds', { ...STORE, seed: 1 }, async (cluster) => {
    const store = cluster.store();
    await cluster.disturbCalls({ rate: 1 });
    const kindsOf = async (call: () => Promise<unknown>): Promise<string> =>
      [...new Set(await codesOf(60, call))].sort().join();
    assert.is(await kindsOf(() => store.deleteTopic('a')), 'NoLeader,OutcomeUnknown,Overloaded,Timeout');
    assert.is(await kindsOf(() => cluster.store({ node: 1 }).deleteTopic('a')), 'OutcomeUnknown,Overloaded,Timeout');
    assert.is(await kindsOf(() => store.groups.list()), 'NoLeader,Overloaded,Timeout');
    assert.is(await kindsOf(() => store.createTopics([], { validateOnly: true })), 'NoLeader,Overloaded,Timeout');
    assert.is(await kindsOf(() => store.listTopics({ consistency: 'local' })), 'Overloaded,Timeout');
  }));

test("a broker's heartbeat has an unknown outcome once it is sent, and that error can be injected", () =>
  withCluster('heartbeat', { nodes: 3, electionTimeoutMs: 2_000, proposalTimeoutMs: 60_000 }, async (cluster) => {
    const store = cluster.store();
    const beatOf = async (id: number) => {
      const { brokerEpoch } = await store.registerBroker(brokerOf(id));
      return { brokerId: id, brokerEpoch, shuttingDown: true };
    };
    const first = await beatOf(1);
    const second = await beatOf(2);
    for (const afterEffect of [false, true]) {
      await cluster.disturbCalls({ calls: ['heartbeat'], error: 'OutcomeUnknown', afterEffect });
      assert.is(await codeOf(store.heartbeat(first)), 'OutcomeUnknown');
      assert.is((await store.getBroker(1))?.status === 'alive', !afterEffect);
    }
    const { id } = await cluster.waitForLeader();
    for (const other of cluster.nodeIds) if (other !== id) await cluster.link(id, other).setFaults({ delayMs: 300 });
    const { code, details } = await errorOf(store.heartbeat(second, { timeoutMs: 200, requestId: 'mine' }));
    assert.equal([code, details['requestId']], ['OutcomeUnknown', 'mine']);
    assert.is(await codeOf(store.getBroker(2, { timeoutMs: 50 })), 'Timeout');
  }));

test('one seed gives one series of errors, at about the rate', async () => {
  const series = (seed: number): Promise<string[]> =>
    withCluster('seeded', { ...STORE, seed }, async (cluster) => {
      await cluster.disturbCalls({ rate: 0.25 });
      return codesOf(400, () => cluster.store().listBrokers());
    });
  const first = await series(5);
  assert.equal(await series(5), first);
  assert.not.equal(await series(6), first);
  assert.ok(Math.abs(first.filter((code) => code !== 'ok').length - 100) < 30);
});

test('helpers, views and brokers are spared; the fault outlasts heal(), and ends with reset()', () =>
  withCluster('spared', { ...STORE, brokers: 1 }, async (cluster) => {
    await cluster.store().createTopic('orders', { partitions: 1, replicationFactor: 1 });
    const fault = await cluster.disturbCalls({ rate: 1 });
    using view = await cluster.store().view();
    await cluster.topic('orders').send({ value: 'one' });
    await Promise.all([cluster.consumerGroups(), cluster.countMessages(['orders']), cluster.setBaseline()]);
    await cluster.heal();
    assert.equal([view.listTopics().length, fault.hits, cluster.callDisturbances().length], [1, 0, 1]);
    await cluster.reset();
    assert.equal([fault.hits, fault.left], [0, 0]);
  }));

test('a watch ends in place of its next item, and resumes without a gap', () =>
  withCluster('watch', STORE, async (cluster) => {
    const store = cluster.store();
    const watch = store.watch()[Symbol.asyncIterator]();
    await cluster.disturbCalls({ error: 'SlowConsumer' });
    const ended = errorOf(watch.next());
    await store.registerBroker(brokerOf(7));
    const { code, details } = await ended;
    assert.is(code, 'SlowConsumer');
    for await (const { events } of store.watch({ fromIndex: Number(details['resumeFrom']) })) {
      assert.is(events[0]?.key, '7');
      break;
    }
  }));

test('a wrong name or combination is refused', async () => {
  const refuses = async (cluster: Cluster, fault: object, expected: string): Promise<void> =>
    assert.match((await errorOf(cluster.disturbCalls(fault))).message, expected);
  await withCluster('store', STORE, async (cluster) => {
    await refuses(cluster, { calls: ['getTopik'] }, 'Did you mean "getTopic"?');
    await refuses(cluster, { calls: ['view'] }, 'Views are never hit');
    await refuses(cluster, { calls: [] }, 'at least one');
    await refuses(cluster, { calls: ['groups.heartbeat'], error: 'OutcomeUnknown' }, 'heartbeat() cannot fail with');
    await refuses(cluster, { calls: ['watch'], error: 'Timeout' }, 'Its errors are: SlowConsumer');
    await refuses(cluster, { error: 'Timeout', afterEffect: true }, 'no effect');
    await refuses(cluster, { error: 'Stopped' }, 'Unknown error');
    await refuses(cluster, { rate: 10 }, 'rate must be');
    await refuses(cluster, { count: 0 }, 'count must be');
    assert.is(await codeOf(cluster.store().deleteTopic('a')), 'TopicNotFound');
  });
  await withCluster('bank', BANK, async (cluster) => {
    await refuses(cluster, { calls: ['balance'], afterEffect: true }, 'balance() cannot fail with');
    await refuses(cluster, { error: 'SlowConsumer' }, 'has no store');
    await refuses(cluster, { calls: ['watch'] }, 'watches of a state machine are never hit');
  });
});

test('an injected error counts as a failed write only if it has hit a write', () =>
  withCluster('counted', STORE, async (cluster) => {
    const store = cluster.store();
    await cluster.disturbCalls({ calls: ['listBrokers', 'registerBroker'], error: 'Overloaded', count: 2 });
    assert.is(await codeOf(store.listBrokers()), 'Overloaded');
    assert.is(await codeOf(store.registerBroker(brokerOf(1))), 'Overloaded');
    assert.is((await cluster.metrics()).client.writesFailed['Overloaded'], 1);
  }));

test.run();
