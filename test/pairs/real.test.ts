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
  // No seed here kills a broker under the group: on a slow machine, kafkajs would then join as a new member.
  assert.is((await judgeReal(20, 4)).join('\n'), '');
});

test.run();
