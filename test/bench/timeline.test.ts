/** The timeline of a row, and its failures by code. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { drawChart } from '../../bench/index.js';
import { ErrorCounter } from '../../bench/load/error-counts.js';
import { measureServices } from './simulated-load.js';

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

test('long runs get longer intervals, also at a fixed rate', async () => {
  const { timeline = [] } = await measureServices([() => 1], { clients: 1, rate: 1, warmUpMs: 0, runMs: 200_000 });
  assert.is(timeline.length, 600);
  assert.equal([timeline[1]?.atMs, timeline[1]?.operationsPerSecond], [1_000, 1]);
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

test.run();
