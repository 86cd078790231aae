/**
 * Pairs of tests on threads, with kafkajs.
 *
 * @long It starts clusters, and its clients wait for real.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { judgeReal } from './reports.js';

const test = suite('pairs of tests with real clients');

test('the second test gets the results that it gets alone', async () => {
  // No seed here kills a broker under kafkajs's group, or resets around it. It then may join a second time.
  assert.is((await judgeReal(49, 2)).join('\n'), '');
});

test.run();
