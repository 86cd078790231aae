/** A node that is cut off in one or both directions changes neither leader nor term, even when it is reconnected. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { endureIsolation, STABILITY_CASES } from './leader-stability.ts';

const test = suite('leader stability');

for (const scenario of STABILITY_CASES) {
  const { nodes, isolation, fromLeaderOnly } = scenario;
  test(`${nodes} nodes, one ${isolation} towards ${fromLeaderOnly ? 'the leader' : 'all'} for 100 time-outs`, () => {
    assert.equal(endureIsolation(scenario, 100), { leaderChanges: 0, termGrowth: 0 });
  });
}

test.run();
