/** The timeline of a row, its failures by code, and what its verdict rests on. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterWatch } from '../../bench/harness/cluster-watch.ts';
import { compare, drawChart, type Measurement } from '../../bench/index.ts';
import { ErrorCounter } from '../../bench/load/error-counts.ts';
import type { Cluster } from '../../src/index.ts';
import { measureServices } from './simulated-load.ts';

const test = suite('timeline');

test('the runs lie end to end, and a stall leaves empty intervals', async () => {
  const stalling = (_: number, sequence: number): number => (sequence === 40 ? 300 : 10);
  const scenario = { clients: 1, warmUpMs: 0, runMs: 400, repeats: 2, fails: (sequence: number) => sequence === 15 };
  const { timeline = [] } = await measureServices([stalling], scenario);
  assert.equal(
    timeline.map(({ atMs, operationsPerSecond, failed }) => `${atMs} ${operationsPerSecond} ${failed}`),
    ['0 100 0', '100 90 1', '200 100 0', '300 100 0', '400 0 0', '500 0 0', '600 10 0', '700 100 0'],
  );
  assert.equal(
    timeline.slice(3, 7).map(({ p99Us }) => p99Us && Math.round(p99Us / 1000)),
    [10, null, null, 300],
  );
});

test('the operations of a short last interval count in the point before it', async () => {
  const { timeline = [] } = await measureServices([() => 320], { clients: 4, warmUpMs: 0, runMs: 200, repeats: 1 });
  assert.equal(
    timeline.map(({ atMs, operationsPerSecond }) => `${atMs} ${Math.round(operationsPerSecond)}`),
    ['0 0', '100 0', '200 33'],
  );
});

test('long runs get longer intervals, also at a fixed rate', async () => {
  const { timeline = [] } = await measureServices([() => 1], { clients: 1, rate: 1, warmUpMs: 0, runMs: 200_000 });
  assert.is(timeline.length, 600);
  assert.equal([timeline[1]?.atMs, timeline[1]?.operationsPerSecond], [1_000, 1]);
});

/** A node crashes in a run that begins at 5 s, and is running again at the end. */
async function watchCrash(): ReturnType<ClusterWatch['summarize']> {
  const events: object[] = [];
  const cluster = { recentEvents: () => events, status: () => Promise.resolve({ nodes: [], reasons: [] }) };
  const watch = new ClusterWatch(cluster as unknown as Cluster, false);
  const crash = { kind: 'node', node: 2, change: 'stopped', stopReason: 'Internal' };
  await watch.record(5_000, () => Promise.resolve(events.push({ ...crash, at: Date.now() })));
  return watch.summarize();
}

test('an event of a later run lies after the earlier runs', async () => {
  const { events = [] } = await watchCrash();
  assert.equal(
    events.map(({ atMs, text }) => [atMs >= 5_000, text]),
    [[true, 'node 2 crashed']],
  );
});

test('a crash marks the row even if the load has restarted the node', async () => {
  assert.equal((await watchCrash()).problems, ['Node 2 has crashed: Internal']);
});

const twiceAsFast = (): Promise<Measurement> => measureServices([() => 5, () => 10], { clients: 1, warmUpMs: 0 });

test('compare() counts only a change above its threshold', async () => {
  const result = { measurements: [await twiceAsFast()] };
  assert.equal(
    [90, 110].map((threshold) => compare(result, { threshold })[0]?.verdict),
    ['better', ''],
  );
});

test('a cluster that has lost a node is not better', async () => {
  const row = { ...(await twiceAsFast()), problems: ['Node 2 has crashed: Internal'] };
  assert.is(compare({ measurements: [row] })[0]?.verdict, '');
});

test('errors are counted by their code, or else by their name', () => {
  const errors = new ErrorCounter();
  const coded = (message: string): Error => Object.assign(new Error(message), { code: 'Timeout' });
  for (const error of [new TypeError('rare'), coded('first'), coded('second'), null]) errors.add(error);
  assert.equal(
    errors.counts.map(({ code, count, message }) => `${count} ${code} ${message}`),
    ['1 TypeError rare', '2 Timeout first', '1 Error null'],
  );
});

test('a character that XML forbids does not reach a chart', async () => {
  const row = await measureServices([() => 10], { clients: 1, warmUpMs: 0 });
  assert.not.match(drawChart({ measurements: [{ ...row, load: '\uffff' }] }), '\uffff');
});

test('the chart has each figure at its median, and the verdict', async () => {
  const scenario = { clients: 1, warmUpMs: 0, runMs: 400, repeats: 5 };
  const [now, against] = await Promise.all([25, 10].map((ms) => measureServices([() => ms], scenario)));
  const row = { ...now, repeats: [40, 40, 40, 40, 90], against } as Measurement;
  const chart = drawChart({ measurements: [row] });
  const [, width, x] = /<rect x="18" y="\d+" width="([\d.]+)"[^]*?<text x="([\d.]+)"[^>]*>40</.exec(chart) ?? [];
  assert.is(Math.round(Number(x) - Number(width)), 24);
  assert.match(chart, '>worse: -60 %<');
  assert.match(drawChart({ measurements: [row] }, { threshold: 70 }), '>no clear change: -60 %<');
});

test.run();
