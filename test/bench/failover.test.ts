/** The measurement of failovers, when a round fails. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { leaderKilled, loseLeaders } from '../../bench/failover.ts';

const test = suite('bench: failover');

test('the error of a round ends the writers, and reaches the caller', async () => {
  const loss = { ...leaderKilled, lose: () => Promise.reject(new Error('no loss')) };
  assert.is(await loseLeaders(loss, 1, { writers: 1 }).catch(String), 'Error: no loss');
});

test.run();
