/**
 * The service applies its rules to the calls of `connect()`, as on its other routes.
 * @long Each test starts a cluster.
 */
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { inspect } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { codeOf } from '../../src/base/errors/system-errors.ts';
import { servedLogOf } from '../../src/cluster/internals.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { connect } from '../../src/index.ts';
import { BATCH_PATH } from '../../src/remote/wire.ts';
import { serve } from '../../src/service/serve.ts';
import { eventually } from '../support/deadline.ts';
import { asOneTest, runAsTest, withTestStore } from '../support/fixtures.ts';
import { ask } from '../support/service/service.ts';
import { warningsOf } from '../support/warnings.ts';
import { journal } from '../support/machines/journal-machine.ts';
import { failureOf, JOURNAL, numbers, withJournal, withStore } from './served.ts';

const test = suite('the service has the last word');

const TOKENS = { service: { token: 'operators', callToken: 'applications' }, remote: { token: 'applications' } };
const reasonOf = async (call: Promise<unknown>): Promise<unknown> => (await failureOf(call)).details['reason'];
const unused = (..._args: unknown[]): undefined => undefined;

test('an outdated client passes no check', () =>
  withJournal({}, async ({ remote }) => {
    const commands = { append: unused, removed: unused, count: unused };
    const outdated = defineStateMachine({ name: 'journal', state: () => ({}), commands, queries: { keep: unused } });
    const client = remote.client(outdated);
    assert.is(await reasonOf(client.append(5)), 'refusedArguments');
    assert.is(await reasonOf(client.removed()), 'CallNotFound');
    for (const call of [client.keep(1), client.count(), remote.watch(outdated).keep().next()].map(failureOf))
      assert.match((await call).message, /Update the client's definition/);
    assert.is(await remote.client(journal).kept(), null);
  }));

test('the call token opens no store, and shows no values or paths', async () => {
  await withJournal(TOKENS, async ({ remote }) => {
    for (const call of ['check', 'refuse'] as const) {
      const { message, details, cause } = await failureOf(remote.client(journal)[call]());
      assert.not.match(inspect([message, details, cause], { depth: 9 }), /secret|journal-machine/);
    }
    assert.is(((await failureOf(remote.client(journal).refuse())).cause as { code: string }).code, 'CLOSED');
  });
  await withStore(TOKENS, async ({ remote }) => {
    const store = remote.store();
    const changes = store.watch({ fromIndex: 0 })[Symbol.asyncIterator]();
    for (const reason of [store.listBrokers(), store.unregisterBroker(1), changes.next()].map(reasonOf))
      assert.is(await reason, 'Forbidden');
  });
});

test('a read-only service appends nothing, not even a session', async () => {
  await withJournal({ service: { readOnly: true } }, async ({ cluster, remote }) => {
    const index = () => servedLogOf(cluster).router.currentIndex(null, { deadline: Infinity, signal: undefined });
    const before = await index();
    for (const options of [{}, { requestId: 'own' }])
      assert.is(await reasonOf(remote.client(journal, options).append('line')), 'ReadOnly');
    assert.equal([await remote.client(journal).count(), await index()], [0, before]);
  });
  await withStore({ service: { readOnly: true } }, async ({ remote }) => {
    const store = remote.store();
    assert.is(await reasonOf(store.query({ type: 'broker_heartbeat', brokerId: 1, brokerEpoch: 1 })), 'ReadOnly');
    assert.equal(await store.createTopics([], { validateOnly: true }), []);
  });
});

test("the checks of host and origin, and each call's limit of size apply", () =>
  withJournal({ service: { maxCallBytes: 1_000 } }, async ({ url, remote }) => {
    for (const headers of [{ host: 'other.example' }, { origin: 'http://other.example' }])
      assert.is((await ask({ url }, `POST ${BATCH_PATH}`, { body: {}, headers })).status, 403);
    const client = remote.client(journal);
    const repeated = [new Date(0), ...Array<string>(20).fill('x'.repeat(100))];
    const calls = [
      client.append('x'.repeat(1_000)),
      client.keep(repeated),
      ...numbers(20).map(() => client.append('x'.repeat(900))),
    ];
    const outcomes = await Promise.all(calls.map((call) => call.catch(codeOf)));
    assert.equal(outcomes, ['TooLarge', 'TooLarge', ...numbers(20)]);
  }));

test('the limit of pending calls refuses the surplus, and the others keep their order', () =>
  withJournal({ cluster: { maxPendingCalls: 5 } }, async ({ remote }) => {
    const client = remote.client(journal);
    const calls = numbers(20).map((number) => client.append(`${number}`).catch(codeOf));
    assert.equal(await Promise.all(calls), [...numbers(5), ...Array<string>(15).fill('Overloaded')]);
  }));

test('while brokers run, no partition is set directly, and none of their heartbeats is sent', () =>
  withStore({ cluster: { brokers: 1 } }, async ({ cluster, remote }) => {
    const store = remote.store();
    await store.createTopic('events', { partitions: 1, replicationFactor: 1 });
    const beat = { brokerId: Number(cluster.brokerIds[0]), brokerEpoch: 1 };
    const calls = [
      store.updatePartition('events', 0, { isr: [] }),
      store.updateLeader('events', 0, 1, 9),
      store.updateIsr('events', 0, []),
      store.updateReplicas('events', 0, []),
      store.alterIsr({} as never),
      store.propose({ type: 'delete_topic', data: { name: 'events' } }),
      store.heartbeat(beat),
      store.query({ type: 'broker_heartbeat', ...beat }),
    ];
    assert.equal(new Set(await Promise.all(calls.map(reasonOf))), new Set(['BrokersRunning']));
  }));

test('calls appear in the metrics, and both routes warn of a bug only once', () =>
  withJournal({}, async ({ url, remote }) => {
    const client = remote.client(journal);
    const warnings = await warningsOf(async () => {
      await Promise.allSettled([client.append('line'), client.append(''), client.refuse(), client.broken()]);
      await ask({ url }, 'POST /v1/calls/broken', { body: {} });
    });
    assert.equal(
      warnings.map((warning) => warning.split(' at ')[0]),
      ['broken() has thrown a TypeError'],
    );
    const { text } = await ask({ url }, 'GET /metrics');
    const counts = [...text.matchAll(/^conclave_http_calls_total\{name="(.*)",outcome="(.*)"\} ([1-9])/gm)];
    assert.equal(counts.map((match) => match.slice(1).join(' ')).sort(), [
      'append ok 1',
      'append refused 1',
      'broken failed 2',
      'refuse failed 1',
    ]);
  }));

test("a fault hits the store's calls", () =>
  withStore({}, async ({ cluster, remote }) => {
    await cluster.disturbCalls({ calls: 'listBrokers', error: 'Timeout' });
    assert.is((await failureOf(remote.store().listBrokers())).details['injected'], true);
  }));

test('a client that reads nothing holds few results, and loses its response', () =>
  withJournal({ service: { limits: { drainMs: 500 } } }, async ({ cluster, url }) => {
    const counted = await cluster.disturbCalls({ calls: 'padding', delayMs: 1, count: 1_000 });
    const calls = numbers(1_000).map(() => ['padding', `=[${4 * 2 ** 20}]`, 60_000]);
    const batch = { log: await servedLogOf(cluster).readId(), machine: 'journal', kind: 'read', calls };
    const sent = request(url + BATCH_PATH, { method: 'POST', headers: { 'Content-Type': 'application/json' } });
    const [response] = (await once(sent.end(JSON.stringify(batch)), 'response')) as [IncomingMessage];
    response.on('error', () => undefined);
    const metric = /name="padding",outcome="unavailable"\} 9\d\d/;
    await eventually(async () => metric.test((await ask({ url }, 'GET /metrics')).text), 'the end of the batch');
    assert.ok(counted.hits < 20, `${counted.hits} queries have run`);
    response.destroy();
  }));

test("it reaches the service of a test's cluster", async () => {
  await asOneTest(JOURNAL, async (cluster) => {
    await using service = await serve(cluster);
    await using remote = await connect(service.url);
    await failureOf(remote.client(journal).refuse());
    assert.is(await remote.client(journal).append('line'), 1);
    assert.is((await remote.watch(journal).count().next()).value, 1);
  });
  await withTestStore({ nodes: 1 }, (fixture) =>
    runAsTest(fixture, async () => {
      await using service = await serve(fixture.cluster);
      await using remote = await connect(service.url);
      const changes = remote.store().watch()[Symbol.asyncIterator]();
      await remote.store().registerBroker({ id: 1, addr: 'one:9092' });
      assert.is((await changes.next()).done, false);
    }),
  );
});

test.run();
