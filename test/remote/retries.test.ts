/**
 * What `connect()` does when a response is lost, a session is evicted, or the service has another log.
 * @long Each test starts a cluster, and some wait out a silence.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { servedLogOf } from '../../src/cluster/internals.ts';
import { MAX_SESSIONS } from '../../src/consensus/state-machine/session-table.ts';
import { connect, type Cluster } from '../../src/index.ts';
import { serve } from '../../src/service/serve.ts';
import { withCluster } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';
import { pause } from '../support/runtime/pause.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { FAULTS, startProxy, type Fault, type FaultyProxy } from './faulty-proxy.ts';
import { journal } from '../support/machines/journal-machine.ts';
import { failureOf, JOURNAL, numbers, withJournal } from './served.ts';

const test = suite('retries of connect()');

function disturbNextWrite(proxy: FaultyProxy, fault: Fault): void {
  proxy.choose = ({ kind }) => {
    if (kind !== 'write') return null;
    proxy.choose = () => null;
    return fault;
  };
}

async function evictSessions(cluster: Cluster): Promise<void> {
  const limits = { deadline: Number.POSITIVE_INFINITY, signal: new AbortController().signal };
  await Promise.all(numbers(MAX_SESSIONS).map(() => servedLogOf(cluster).router.openRemoteSession(limits)));
}

test('writes share a request, and have one effect in order after each kind of loss', () =>
  withJournal({}, async ({ url }) => {
    using proxy = await startProxy(url);
    await using remote = await connect(proxy.url);
    const client = remote.client(journal);
    const lines = [];
    for (const fault of [...FAULTS, 'holdResponse'] as const) {
      disturbNextWrite(proxy, fault);
      const added = numbers(50).map((number) => `${fault} ${number}`);
      assert.equal(await Promise.all(added.map((line) => client.append(line))), numbers(50, lines.length + 1));
      lines.push(...added);
    }
    assert.equal(await client.lines(), lines);
    assert.is(proxy.batches.find(({ kind }) => kind === 'write')?.calls.length, 50);
  }));

test("a handler's error is the result of a repeated write too", () =>
  withJournal({}, async ({ url }) => {
    using proxy = await startProxy(url);
    await using remote = await connect(proxy.url);
    disturbNextWrite(proxy, 'dropResponse');
    assert.is((await failureOf(remote.client(journal).refuse())).message, 'not today');
    disturbNextWrite(proxy, 'dropResponse');
    // This refusal does not come from the log.
    assert.is((await failureOf(remote.client(journal).append(''))).code, 'OutcomeUnknown');
  }));

test('the request id of an unknown outcome gets the first result, even in another client', () =>
  withJournal({}, async ({ url, remote: other }) => {
    using proxy = await startProxy(url);
    const remote = await connect(proxy.url);
    await remote.client(journal).append('first');
    disturbNextWrite(proxy, 'holdResponse');
    const aborting = new AbortController();
    const failing = failureOf(remote.client(journal, { signal: aborting.signal }).append('second'));
    await eventually(() => proxy.hits === 1, 'the response');
    aborting.abort();
    const { code, details } = await failing;
    assert.equal([code, details['cause']], ['OutcomeUnknown', 'Aborted']);
    assert.is(await remote.client(journal).append('third'), 3);
    await remote.close();
    assert.is(await other.client(journal, { requestId: String(details['requestId']) }).append('second'), 2);
  }));

test('a call that is only slow is not repeated', () =>
  withJournal({}, async ({ remote }) => {
    const client = remote.client(journal);
    assert.equal(await Promise.all([client.slow(3_000), client.slow(0)]), [1, 2]);
  }));

test('each result of a batch returns as soon as it is ready', () =>
  withJournal({}, async ({ cluster, remote }) => {
    await cluster.disturbCalls({ calls: 'lines', delayMs: 600_000 });
    const aborting = new AbortController();
    const delayed = failureOf(remote.client(journal, { signal: aborting.signal }).lines());
    assert.is(await remote.client(journal).count(), 0);
    aborting.abort();
    assert.is((await delayed).code, 'Aborted');
  }));

test('what the cluster responds reaches the caller', () =>
  withJournal({}, async ({ cluster, remote }) => {
    const client = remote.client(journal);
    for (const error of ['Overloaded', 'NoLeader', 'OutcomeUnknown'] as const) {
      await cluster.disturbCalls({ calls: 'append', error, count: 1 });
      const { code, details } = await failureOf(client.append('never'));
      assert.equal([code, details['injected']], [error, true]);
    }
  }));

test("after an eviction, new writes move to another session, and none with the user's id overtakes them", () =>
  withJournal({}, async ({ cluster, remote }) => {
    await remote.client(journal).append('first');
    await Promise.all([evictSessions(cluster), pause(1_100)]);
    const clients = [remote.client(journal), remote.client(journal, { requestId: 'own' }), remote.client(journal)];
    assert.equal(await Promise.all(clients.map((client) => client.append('next'))), [2, 3, 4]);
  }));

test('a write whose session is evicted before its repeat has an unknown outcome', () =>
  withJournal({}, async ({ cluster, url }) => {
    using proxy = await startProxy(url);
    await using remote = await connect(proxy.url, { timeoutMs: 60_000 });
    proxy.choose = ({ kind }) => (kind === 'write' ? 'dropResponse' : null);
    const failing = failureOf(remote.client(journal).append('once'));
    await eventually(() => proxy.hits > 0, 'the first attempt');
    proxy.choose = () => 'dropRequest';
    await evictSessions(cluster);
    proxy.choose = () => null;
    const { code, message } = await failing;
    assert.is(code, 'OutcomeUnknown');
    assert.match(message, /Read the state/);
    assert.is(await remote.client(journal).append('next'), 2);
  }));

test('the log keeps a bounded size of results for clients that have gone, and none after close()', () =>
  withDataDir((folder) =>
    withJournal({}, async ({ cluster, url, remote }) => {
      let saved = 0;
      const isBelow = (mebibytes: number) => async (): Promise<boolean> => {
        const file = join(folder, `${(saved += 1)}.snapshot`);
        await cluster.client(journal).append('a write of the service, which acknowledges its own results');
        await cluster.saveSnapshot(file);
        return statSync(file).size < mebibytes * 2 ** 20;
      };
      await remote.client(journal).pad(4 * 2 ** 20);
      await remote.close();
      await eventually(isBelow(1), 'the acknowledgement of close()', 20_000);
      for (const _ of numbers(16)) await (await connect(url)).client(journal).pad(4 * 2 ** 20);
      await eventually(isBelow(33), 'the acknowledgements of the service', 20_000);
    }),
  ));

const withTwoLogs = (body: (one: string, other: string) => Promise<void>): Promise<void> =>
  withCluster('one', JOURNAL, (one) =>
    withCluster('other', JOURNAL, async (other) => {
      await using first = await serve(one);
      await using second = await serve(other);
      await body(first.url, second.url);
    }),
  );

test('several URLs must serve one log, then and later', () =>
  withTwoLogs(async (one, other) => {
    assert.is((await failureOf(connect([one, other]))).details['reason'], 'differentLogs');
    using first = await startProxy(one);
    using second = await startProxy(one);
    await using remote = await connect([first.url, second.url]);
    await remote.client(journal).append('in the first log');
    first.choose = () => 'dropRequest';
    second.target = other;
    const seen = second.batches.length;
    const counted = remote.client(journal).count();
    await eventually(() => second.batches.length > seen + 1, 'two attempts at the other log');
    first.choose = () => null;
    assert.is(await counted, 1);
  }));

test('a single URL may get another log, but never its former one again', () =>
  withTwoLogs(async (one, other) => {
    using proxy = await startProxy(one);
    await using remote = await connect(proxy.url);
    for (const options of [{}, { requestId: 'own' }]) {
      await using doomed = await connect(proxy.url);
      const { hits } = Object.assign(proxy, {
        choose: ({ kind }: { kind: string }) => (kind === 'write' ? 'dropResponse' : null),
      });
      const failing = failureOf(doomed.client(journal, options).append('under way'));
      await eventually(() => proxy.hits > hits, 'the first attempt');
      Object.assign(proxy, { target: other, choose: () => null });
      assert.is((await failing).code, 'OutcomeUnknown');
      proxy.target = one;
    }
    assert.is(await remote.client(journal).append('third'), 3);
    proxy.target = other;
    assert.is(await remote.client(journal).append('first'), 1);
    proxy.target = one;
    assert.is((await failureOf(remote.client(journal, { timeoutMs: 300 }).count())).code, 'Timeout');
  }));

test('writes outlast an election', () =>
  withJournal({ cluster: { nodes: 3 } }, async ({ cluster, remote }) => {
    await remote.client(journal).append('first');
    const leader = await cluster.waitForLeader();
    await leader.pause();
    const results = Promise.all(numbers(20).map(() => remote.client(journal).append('next')));
    await leader.kill();
    assert.equal(await results, numbers(20, 2));
  }));

test('a client refuses calls beyond 64 MiB of pending arguments', () =>
  withJournal({}, async ({ remote }) => {
    const calls = numbers(70).map(() => failureOf(remote.client(journal).keep('x'.repeat(1_000_000))));
    await remote.close();
    const codes = (await Promise.all(calls)).map(({ code }) => code);
    assert.equal(codes.slice(66), ['Stopped', 'Overloaded', 'Overloaded', 'Overloaded']);
  }));

test('close() ends pending calls, and refuses later ones', () =>
  withJournal({}, async ({ url }) => {
    using proxy = await startProxy(url);
    const remote = await connect(proxy.url);
    const client = remote.client(journal);
    disturbNextWrite(proxy, 'holdResponse');
    const sent = failureOf(client.append('sent'));
    await eventually(() => proxy.hits === 1, 'the response');
    const queued = failureOf(client.append('queued'));
    await remote.close();
    const errors = await Promise.all([sent, queued, failureOf(client.count())]);
    assert.equal(
      errors.map(({ code }) => code),
      ['OutcomeUnknown', 'Stopped', 'Stopped'],
    );
  }));

test.run();
