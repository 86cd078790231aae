/**
 * Pairs of tests in the simulator, and the judge itself.
 *
 * @long It runs each seed twice.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { runAfterFirst } from './pair.js';
import { drawPlan } from './plan.js';
import { judgeSimulated } from './reports.js';
import { judgeSafely, shrink } from './search.js';
import { onSimulatedStage } from './simulated/stage.js';
import type { OnStage } from './stage.js';

const test = suite('simulated pairs of tests');

test('the second test gets the results that it gets alone', async () => {
  assert.is((await judgeSimulated(1, 60)).join('\n'), '');
});

test('a seed gives the same run, to the millisecond', async () => {
  const runOf = async (seed: number) => {
    let endedAt = 0;
    const timed: OnStage = (plan, work) =>
      onSimulatedStage(plan, (stage) => work(stage).finally(() => (endedAt = stage.network.unixMs())));
    const { results } = await runAfterFirst(timed, drawPlan(seed));
    return JSON.stringify([endedAt, ...results]);
  };
  for (const seed of [2, 3, 4, 5]) assert.is(await runOf(seed), await runOf(seed));
});

test('a clear that does nothing is found, and shrunk to one step', async () => {
  const withoutClear: OnStage = (plan, work) =>
    onSimulatedStage(plan, (stage) =>
      work({ ...stage, cluster: { ...stage.cluster, clear: () => Promise.resolve({ busy: [] }) } }),
    );
  const whole = { ...drawPlan(2), between: 'clear' } as const;
  const difference = await judgeSafely(withoutClear, whole);
  assert.ok(difference);
  const { plan } = await shrink(withoutClear, whole, difference);
  assert.equal([plan.first.length, plan.second.length], [1, 0]);
});

test.run();
