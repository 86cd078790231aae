/** The order of the faults of `chaos()`, and the nodes that they strike. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createRandom } from '../../../src/base/random/random.ts';
import { drawStep } from '../../../src/cluster/faults/chaos-plan.ts';

const test = suite('the plan of a chaos');

const FAULTS = ['kill', 'pause', 'partition', 'delay'] as const;

test('the plan strikes a minority, mostly with the leader, in an order that depends only on the seed', () => {
  const plan = (leader: number, followers: number[]) => {
    const random = createRandom(3);
    return Array.from({ length: 200 }, () => drawStep(random, FAULTS, { leader, followers }));
  };
  const ofFour = plan(1, [2, 3, 4]);
  const ofFive = plan(5, [1, 2, 3, 4]);
  assert.equal(
    ofFour.map(({ fault }) => fault),
    ofFive.map(({ fault }) => fault),
  );
  assert.equal([...new Set(ofFour.map(({ nodes }) => nodes.length))], [1]);
  assert.equal(
    [...new Set(ofFive.map(({ nodes }) => new Set(nodes).size))].sort((a, b) => a - b),
    [1, 2],
  );
  assert.ok(ofFive.filter(({ nodes }) => nodes.includes(5)).length > 120);
});

test.run();
