/** `conclave/bench`: what it measures, what it refuses, and how it judges two builds. */
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { builtFile } from '../../src/base/platform/built-files.ts';
import { measureCalls } from '../../bench/harness/by-call.ts';
import { compareRow } from '../../bench/harness/comparison.ts';
import {
  benchmark,
  drawChart,
  formatCsv,
  formatTable,
  storeLoads,
  type Load,
  type Measurement,
} from '../../bench/index.ts';
import type * as Conclave from '../../src/index.ts';
import { startTestCluster } from '../support/clusters.ts';
import bank from '../support/machines/bank-machine.ts';
import { repositoryRoot } from '../support/project/repository.ts';

const test = suite('benchmark harness');

const BRIEF = { nodes: [1], clients: [2], warmUpMs: 0, runMs: 20, repeats: 1 };
const IN_TURNS = { thresholdPercent: 15, isPaired: true };
const reads: Load = { name: 'reads', operation: ({ store }) => store.listBrokers() };

function measurement(repeats: readonly number[], more: Partial<Measurement> = {}): Measurement {
  const times = { latency: null, cpuUs: null, failed: 0, spreadPercent: 0 };
  const combination = { load: 'reads', nodes: 3, clients: 1, durability: 'memory' } as const;
  return { ...combination, ...times, operationsPerSecond: repeats[0] ?? 0, repeats, ...more };
}

async function refusal(load: object, options: object = BRIEF): Promise<string> {
  const result = await benchmark(load as Load, options).catch((error: unknown) => error);
  const library = (await import(builtFile('library/index.js').href)) as typeof Conclave;
  assert.instance(result, library.ClusterError);
  assert.is((result as { code?: string }).code, 'InvalidArgument');
  return (result as Error).message;
}

test('every combination is measured, after one set-up for each cluster', async () => {
  let setups = 0;
  const load = { ...reads, setup: () => (setups += 1) };
  const options = { ...BRIEF, clients: [1, 4], durability: ['memory', 'os'], repeats: 2 } as const;
  const { measurements } = await benchmark(load, options);
  assert.equal(
    measurements.map(({ durability, clients, repeats }) => `${durability} ${clients} ${repeats.length}`),
    ['memory 1 2', 'memory 4 2', 'os 1 2', 'os 4 2'],
  );
  assert.is(setups, 2);
  assert.ok(measurements.every(({ operationsPerSecond }) => operationsPerSecond > 0));
});

test('byCall measures each method, with the delays of injected faults', async () => {
  const load: Load = {
    name: 'mixed',
    stateMachine: new URL('../support/machines/bank-machine.ts', import.meta.url),
    maxOperations: 8,
    async setup({ cluster }) {
      await cluster.client(bank).note('not measured');
      await cluster.disturbCalls({ calls: 'balance', delayMs: 30, count: Infinity });
    },
    operation: ({ cluster }, sequence) =>
      sequence % 4 === 0 ? cluster.client(bank).balance('ann') : cluster.client(bank).deposit('ann', 1),
  };
  const result = await benchmark(load, { ...BRIEF, runMs: 60_000, byCall: true });
  const calls = result.measurements[0]?.calls ?? [];
  assert.equal(
    calls.map(({ name, share, handlerUs = 0 }) => [name, share, handlerUs > 0]),
    [
      ['deposit', 0.75, true],
      ['balance', 0.25, true],
    ],
  );
  assert.ok((calls[1]?.latency.p50Us ?? 0) > 25_000);
  assert.match(formatTable(result), /CALL +SHARE .* HANDLER\ndeposit +75 % .*\nbalance +25 %/);
  const [headings = [], ...rows] = formatCsv(result)
    .trimEnd()
    .split('\n')
    .map((line) => line.split(','));
  const cellsOf = (heading: string) => rows.map((cells) => cells[headings.indexOf(heading)]);
  assert.equal(
    [cellsOf('call'), cellsOf('load')],
    [
      ['', 'deposit', 'balance'],
      ['mixed', 'mixed', 'mixed'],
    ],
  );
});

test('byCall counts the calls that fail, and the runs of a watched query', async () => {
  const load: Load = {
    name: 'watched',
    stateMachine: new URL('../support/machines/bank-machine.ts', import.meta.url),
    maxOperations: 4,
    setup: ({ cluster }) => cluster.disturbCalls({ calls: 'note', error: 'Timeout', count: Infinity }),
    async operation({ cluster }) {
      await cluster
        .client(bank)
        .note('lost')
        .catch(() => null);
      await cluster.client(bank).deposit('ann', 1);
      await cluster
        .client(bank)
        .balance('nobody')
        .catch(() => null);
      for await (const _ of cluster.watch(bank).balance('ann')) break;
    },
  };
  const result = await benchmark(load, { ...BRIEF, runMs: 60_000, byCall: true });
  assert.equal(
    result.measurements[0]?.calls?.map(({ name, isWatched, share, failed }) => [name, isWatched, share, failed]),
    [
      ['note', undefined, 0.25, 4],
      ['deposit', undefined, 0.25, 0],
      ['balance', undefined, 0.25, 4],
      ['balance', true, 0.25, 0],
    ],
  );
  assert.match(formatTable(result), /FAILED .*\nnote +25 % +\S+ +4 .*\n.*\n.*\nbalance \(watched\) /);
  assert.match(formatCsv(result), /,isWatched\n(.*,\n){4}.*,balance,.*,true\n$/);
  assert.not.match(formatTable(result), 'free client');
  const measurements = result.measurements.map((row) => ({ ...row, rate: 10 }));
  assert.match(formatTable({ measurements }), 'leave out the wait for a free client');
});

test('byCall keeps counting after the first fault of calls has begun', async () => {
  await using cluster = await startTestCluster({ nodes: 1 });
  const calls = await measureCalls(cluster, async (around) => {
    await around(async () => {
      await cluster.disturbCalls({ delayMs: 1 });
      return (await cluster.store().listBrokers()) as never;
    });
  });
  assert.is(calls[0]?.name, 'listBrokers');
});

test('byCall names the methods of a store, and excludes a comparison', async () => {
  const { measurements } = await benchmark({ ...reads, maxOperations: 2 }, { ...BRIEF, byCall: true });
  assert.equal(
    measurements[0]?.calls?.map(({ name, handlerUs }) => [name, handlerUs]),
    [['listBrokers', undefined]],
  );
  assert.match(await refusal(reads, { byCall: true, against: reads }), 'Use either byCall or against.');
});

test('a failed operation is counted and shown, and is no success', async () => {
  const load: Load = { name: 'missing', maxOperations: 5, operation: ({ store }) => store.deleteTopic('none') };
  const result = await benchmark(load, { ...BRIEF, runMs: 60_000 });
  const [{ operationsPerSecond, failed, latency } = measurement([])] = result.measurements;
  assert.equal({ operationsPerSecond, failed, latency }, { operationsPerSecond: 0, failed: 5, latency: null });
  assert.match(formatTable(result), /5 failed, and are not counted\.\n {2}5 TopicNotFound: .*none/);
});

test('every load of "bench ops" succeeds, and the table fits 100 columns', async () => {
  const result = await benchmark(storeLoads, BRIEF);
  assert.equal(
    result.measurements.filter((each) => each.failed > 0 || each.operationsPerSecond === 0),
    [],
  );
  const latency = { p50Us: 123_456, p90Us: 0, p99Us: 12_345_678, p999Us: 0, longestUs: 12_345_678 };
  const widest = measurement([12_345_678], { load: 'x'.repeat(50), clients: 65_536, latency, cpuUs: 123_456 });
  const lines = formatTable({ measurements: [...result.measurements, widest] }).split('\n');
  assert.ok(lines.every((line) => line.length <= 100));
});

test('a profile names the actors', async () => {
  const load: Load = {
    name: 'writes',
    // An actor is recognised by its samples. In a fixed time, a busy machine may take none in its code.
    maxOperations: 20_000,
    setup: ({ store }) => store.registerBroker({ id: 1, addr: 'broker-1:9092' }),
    operation: ({ store }, sequence) => store.updateBroker(1, { rack: `r${sequence}` }),
  };
  const { profile = [] } = await benchmark(load, { ...BRIEF, clients: [64], runMs: 60_000, profile: true });
  const actors = profile.map(({ actor }) => actor);
  for (const actor of ['host', 'raft-node', 'metadata-store']) assert.ok(actors.includes(actor), actors.join());
  assert.match(JSON.stringify(profile), /\.ts:\d+/);
});

test('the runs of two builds alternate, and neither always goes first', async () => {
  const clusters: unknown[] = [];
  const order: number[] = [];
  const load: Load = {
    ...reads,
    setup: ({ cluster }) => clusters.push(cluster),
    beforeRun: ({ cluster }) => order.push(clusters.indexOf(cluster)),
  };
  const { measurements } = await benchmark(load, { ...BRIEF, repeats: 2, checkout: fileURLToPath(repositoryRoot) });
  // The first pair is the warm-up.
  assert.equal(order, [0, 1, 0, 1, 1, 0]);
  assert.is(measurements[0]?.checkout?.repeats.length, 2);
});

test('a wrong load or option is refused', async () => {
  assert.match(await refusal({ name: 'reads' }), 'needs a function as its operation');
  assert.match(await refusal({ ...reads, setUp: () => 1 }), /setUp.*setup/);
  assert.match(await refusal(reads, { client: [1] }), /client.*clients/);
  assert.match(await refusal(reads, { clients: [0] }), 'clients must be an integer from 1');
  assert.match(await refusal(reads, { durability: ['disk'] }), 'memory, os or fsync');
  assert.match(await refusal(reads, { checkout: '/nowhere' }), 'has no dist/library/index.js');
  assert.match(await refusal({ ...reads, maxOperations: 0 }), 'maxOperations must be an integer from 1');
  assert.match(await refusal({ name: 'not awaited', operation: () => 1 }), 'must return the promise');
});

test('a checkout is judged run by run, so a drift of the machine is no regression', () => {
  const drifting = [100, 50, 200, 80, 120];
  const verdict = (factors: readonly number[]): string | undefined => {
    const repeats = drifting.map((rate, run) => rate * (factors[run] ?? 1));
    return compareRow(measurement(drifting), measurement(repeats), IN_TURNS)[0]?.verdict;
  };
  assert.is(verdict([0.7, 0.7, 0.7, 0.7, 0.7]), 'worse');
  assert.is(verdict([1.3, 1.3, 1.3, 1.3, 1.3]), 'better');
  assert.is(verdict([0.9, 0.9, 0.9, 0.9, 0.9]), '');
  assert.is(verdict([0.7, 0.7, 0.7, 1.2, 1.3]), '');
});

test("a load's name stays text in the chart", () => {
  assert.not.match(drawChart({ measurements: [measurement([1], { load: '<b>&]]>' })] }), /<b|]]>/);
});

test('a long name is shown in full', () => {
  const load = `${'long '.repeat(12)}128 B`;
  for (const show of [formatTable, drawChart]) assert.match(show({ measurements: [measurement([1], { load })] }), load);
});

test('at a fixed rate, a checkout is judged by its p99', () => {
  const withP99 = (p99Us: number): Measurement => {
    const latency = { p50Us: 1, p90Us: 1, p99Us, p999Us: p99Us, longestUs: p99Us };
    return measurement([100], { rate: 100, latency, latencyRepeats: [latency] });
  };
  assert.is(compareRow(withP99(10), withP99(20), IN_TURNS)[0]?.verdict, 'worse');
});

test('a script is told what only the command accepts', async () => {
  assert.match(await refusal(reads, { json: 'run.json' }), 'Only the command has --json');
  assert.match(await refusal({ loads: [reads] }), 'not a whole module');
  assert.match(await refusal(reads, { runMs: '50' }), "but got '50'");
});

test.run();
