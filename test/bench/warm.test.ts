/** When the benchmark takes a cluster for warm. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { isWarm } from '../../bench/kafka/warm-figures.js';

const test = suite('warm brokers');
const series = (...loads: number[][]) => loads.map((rates) => rates.map((rate) => ({ rate })));

test('figures that still rise, or too few of them, are not warm', () => {
  assert.not.ok(isWarm(series([1, 2, 3, 4, 5, 6])));
  assert.not.ok(isWarm(series([5, 5, 5, 5, 5])));
  assert.not.ok(isWarm(series([5, 5, 5, 5, 5, 5], [1, 1, 1, 2, 2, 2])));
});

test('one fast round, or a rise that another load offsets, is noise', () => {
  assert.ok(isWarm(series([1, 2, 5, 5, 5, 5, 9, 5])));
  assert.ok(isWarm(series([5, 5, 5, 6, 6, 6], [6, 6, 6, 5, 5, 5])));
});

test.run();
