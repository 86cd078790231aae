/**
 * Pairs of tests on threads, with kafkajs.
 *
 * @proof It starts clusters, and its clients wait for real.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { drawPlan } from './plan.ts';
import { checkReal } from './reports.ts';

const test = suite('pairs of tests with real clients');

test('the second test gets the results that it gets alone', async () => {
  // The first resets three brokers around kafkajs's group, whose fetchers may then each join.
  const { between, brokers, readers } = drawPlan(21);
  assert.equal([between, brokers, readers.some(({ name }) => name === 'copier')], ['reset', 3, true]);
  assert.is((await checkReal(21, 2)).join('\n'), '');
});

test.run();
