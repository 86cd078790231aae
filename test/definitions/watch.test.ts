/**
 * `watch()` in a cluster, and the share of the thread that its queries get.
 * @long Some tests wait for ticks of a second.
 */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { WatchedQueries, type WatchResponse } from '../../src/consensus/state-machine/watched-queries.ts';
import { withCluster } from '../support/clusters.ts';
import clocks, { type Clock } from '../support/machines/clocks-machine.ts';
import jobs from '../support/machines/jobs-machine.ts';

const test = suite('watching a query');
const stateMachine = new URL('../support/machines/jobs-machine.ts', import.meta.url);
const CLOCKS = new URL('../support/machines/clocks-machine.ts', import.meta.url);
const DONE = { value: undefined, done: true };

test('it yields the present result, skips equal and missed ones, and runs no query while idle', () =>
  withCluster('results', { stateMachine, nodes: 1 }, async (cluster) => {
    const client = cluster.client(jobs);
    const counts: AsyncIterableIterator<number> = cluster.watch(jobs).count('mail');
    assert.is((await counts.next()).value, 0);
    const next = counts.next();
    for (let read = 0; read < 20; read += 1) assert.is(await client.runs(), 1);
    await client.add('print');
    await client.add('mail');
    assert.is((await next).value, 1);
    for (let added = 0; added < 3; added += 1) await client.add('mail');
    assert.is((await counts.next()).value, 4);
    // @ts-expect-error -- a command cannot be watched
    assert.is(cluster.watch(jobs)['add'], undefined);
  }));

test("each run of the query has the caller's present time", () =>
  withCluster('time', { stateMachine, nodes: 1 }, async (cluster) => {
    let now = 1;
    const times = cluster.watch(jobs, { now: () => now }).now();
    assert.is((await times.next()).value, 1);
    const next = times.next();
    await cluster.client(jobs).runs();
    now = 2;
    await cluster.client(jobs).add('mail');
    assert.is((await next).value, 2);
  }));

test('a watch keeps the arguments that it was given', () =>
  withCluster('arguments', { stateMachine, nodes: 1 }, async (cluster) => {
    const filter = { queues: ['mail'] };
    const echoes = cluster.watch(jobs).echo(filter);
    filter.queues.push('print');
    assert.equal((await echoes.next()).value, { queues: ['mail'] });
    await rejects(cluster.watch(jobs).echo(Symbol()).next(), { code: 'InvalidArgument' });
  }));

test('return(), an abort and a stop end a waiting watch, and a throw rejects it', async () => {
  const pending = await withCluster('ends', { stateMachine, nodes: 1 }, async (cluster) => {
    const controller = new AbortController();
    const returned = cluster.watch(jobs).count('mail');
    const aborted = cluster.watch(jobs, { signal: controller.signal }).count('mail');
    const stopped = cluster.watch(jobs).count('mail');
    await Promise.all([returned.next(), aborted.next(), stopped.next()]);
    const ends = [returned.next(), aborted.next(), Promise.resolve(returned.return?.())];
    controller.abort();
    assert.equal(await Promise.all(ends), [DONE, DONE, DONE]);
    await rejects(cluster.watch(jobs).count('').next(), { stack: /needs a name\n.*jobs-machine/ });
    assert.throws(() => cluster.watch(jobs, { timeoutMs: 1 } as object), /timeoutMs/);
    return [stopped.next()];
  });
  assert.equal(await Promise.all(pending), [DONE]);
});

test('it outlives a killed and an isolated leader', () =>
  withCluster('faults', { stateMachine, proposalTimeoutMs: 60_000 }, async (cluster) => {
    const counts = cluster.watch(jobs).count('mail');
    await counts.next();
    const afterKill = counts.next();
    const killed = await cluster.waitForLeader();
    await killed.kill();
    await cluster.client(jobs).add('mail');
    assert.is((await afterKill).value, 1);
    await killed.restart();
    await cluster.waitForHealthy();
    const afterIsolation = counts.next();
    const { id } = await cluster.waitForLeader();
    await cluster.partition([[id], cluster.nodeIds.filter((other) => other !== id)]);
    await cluster.client(jobs).add('mail');
    assert.is((await afterIsolation).value, 2);
  }));

test('watched queries get a fifth of the time, and other queries are never deferred', () => {
  let now = 0;
  let usedMs = 0;
  const query = () => {
    now += 100;
    usedMs += 100;
  };
  const queries = new WatchedQueries({ machine: { query }, appliedIndex: () => 1, now: () => now });
  const watch = () => queries.query({ watch: 'query', request: new Uint8Array() }) as WatchResponse;
  for (; now < 100_000; now += 10) watch();
  assert.ok(usedMs > 19_000 && usedMs < 21_000, `${usedMs} ms`);
  while (watch().isDeferred) now += 10;
  const before = usedMs;
  queries.query(new Uint8Array());
  assert.equal([watch().isDeferred, usedMs], [true, before + 100]);
});

test('the runs of a tick get a twentieth of the time, and leave the share of other runs alone', () => {
  let now = 0;
  const queries = new WatchedQueries({ machine: { query: () => (now += 5) }, appliedIndex: () => 1, now: () => now });
  const run = (watch: string) => !(queries.query({ watch, request: new Uint8Array() }) as WatchResponse).isDeferred;
  let runs = 0;
  for (let second = 1; second <= 100; second += 1) {
    for (let watch = 0; watch < 512; watch += 1) runs += Number(run('tick'));
    assert.ok(run('query'));
    now = second * 1_000;
  }
  assert.ok(runs > 900 && runs < 1_100, `${runs} runs`);
});

test('a query that has read the clock runs again without a write, unless its clock stands', () =>
  withCluster('ticks', { stateMachine: CLOCKS, nodes: 1 }, async (cluster) => {
    const { runs, write } = cluster.client(clocks);
    const deadline = Date.now() + 300;
    const resting = [
      cluster.watch(clocks).writes(),
      cluster.watch(clocks, { now: 5 }).writes('this'),
      cluster.watch(clocks, { now: () => 5 }).writes('Date'),
    ];
    await Promise.all(resting.map((watch) => watch.next()));
    const afterWrite = Promise.all(resting.map(async (watch) => (await watch.next()).value as number));
    const reach = async (clock: Clock): Promise<void> => {
      for await (const isPast of cluster.watch(clocks).isPast(deadline, clock)) if (isPast) return;
    };
    await Promise.all((['this', 'Date', 'Temporal'] as const).map(reach));
    const times = cluster.watch(clocks).time();
    const first = await times.next();
    assert.ok((await times.next()).value > first.value);
    assert.is(await runs(), resting.length);
    await write();
    assert.equal(await afterWrite, [1, 1, 1]);
  }));

test('a clock that fails at a tick ends its watch', () =>
  withCluster('failing clock', { stateMachine: CLOCKS, nodes: 1 }, async (cluster) => {
    let now = 1;
    const times = cluster.watch(clocks, { now: () => now }).time();
    await times.next();
    now = Number.NaN;
    await rejects(times.next(), /now must be a number/);
  }));

test('costly queries that read the clock take turns', () =>
  withCluster('turns', { stateMachine: CLOCKS, nodes: 1 }, async (cluster) => {
    // One run uses up the share of a tick.
    const watches = [1, 2, 3].map(() => cluster.watch(clocks).time(55));
    await Promise.all(watches.map((watch) => watch.next()));
    const rounds = watches.map(() => 0);
    await Promise.all(
      watches.map(async (watch, position) => {
        for await (const _ of watch) {
          rounds[position] = (rounds[position] ?? 0) + 1;
          if (rounds.every((count) => count > 0)) await Promise.all(watches.map(async (each) => await each.return?.()));
        }
      }),
    );
    assert.equal(rounds, [1, 1, 1]);
  }));

test.run();
