/**
 * Pairs of tests in the simulator, and the judge itself.
 *
 * @long It runs each seed twice.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { isInFull } from '../support/in-full.ts';
import { runAfterFirst } from './pair.ts';
import { drawPlan, keepOnly } from './plan.ts';
import { checkSimulated } from './reports.ts';
import { checkSafely, shrink } from './search.ts';
import { onSimulatedStage } from './simulated/stage.ts';
import type { OnStage } from './stage.ts';

const test = suite('simulated pairs of tests');

test('the second test gets the results that it gets alone', async () => {
  assert.is((await checkSimulated(1, isInFull ? 60 : 5)).join('\n'), '');
});

/** Shrunk pairs that have had a difference: the seed, and the numbers of its parts. They change with `drawPlan`. */
const FOUND: readonly (readonly [string, number, number[]])[] = [
  ['an open transaction writes again', 29, [3, 11]],
  ['a topic that was created again gets the partitions of the baseline', 2, [3, 12, 14]],
  ['an offset beyond the end moves back', 22, [3, 4, 8, 14]],
  ['a topic outside the baseline gets its settings back', 30, [3, 11, 13]],
  ['an idle producer that was cut off keeps its transactional id', 114, [3, 10, 12, 17]],
  ['a transactional producer goes on in a topic that was restored', 442, [3, 10, 12, 13]],
  ['a share group has no lag', 1423, [3, 5, 7, 8]],
  ['a reset waits for a group that was cut off', 219, [3, 4, 8]],
  ['a reset waits for a share group that was cut off', 407, [5, 12, 13]],
  ['a reset waits for a member that was cut off and evicted', 18, [4, 11, 15]],
  ['a reset waits for a share group that has lost its coordinator', 313, [2, 3, 5, 6, 7, 8, 9, 10, 11, 12]],
  ['a reset waits for a group whose topic was deleted', 1131, [4, 9, 10]],
  ['a reset waits for a cut-off member whose group has expired', 501326, [4, 9, 10, 14]],
  ['a consumer without a group skips nothing after two resets', 801130, [3, 6, 7, 8]],
  ['a paused member is busy beside a lone consumer with its client id', 970011, [3, 4, 6, 10, 12, 14]],
  ['a reset waits for a cut-off member whose group has only a vanished one', 980739, [4, 14, 15, 16]],
  ['a clear waits for a member that was cut off and evicted', 980805, [2, 4, 7, 9, 11, 12]],
  ['a topic gets its settings back although its broker died at once', 1101935, [2, 9, 10, 11]],
  ['a consumer skips nothing if its topic was replaced just before a reset', 1102945, [3, 6, 9, 11]],
  ['a reset waits for a cut-off member although a namesake has visited its group', 1202320, [4, 9, 12, 13, 15]],
  ['a producer is busy while it waits for the topic that it has created', 1203502, [4, 10, 12, 16]],
  ['a clear ends the transaction of a producer that has disconnected', 38, [2, 3, 7, 8, 9, 10, 11, 13, 14, 16]],
  ['a clear deletes the group of a member that has vanished right after a closed connection', 2671, [9, 11]],
  [
    'a share group moves back although a broker was claiming its state',
    1301257,
    [1, 2, 3, 5, 7, 8, 9, 10, 11, 12, 13, 14],
  ],
];

for (const [name, seed, numbers] of FOUND) {
  test(name, async () => {
    assert.equal(await checkSafely(onSimulatedStage, keepOnly(drawPlan(seed), new Set(numbers))), null);
  });
}

if (isInFull)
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

if (isInFull)
  test('a clear that does nothing is found, and shrunk to one step', async () => {
    const withoutClear: OnStage = (plan, work) =>
      onSimulatedStage(plan, (stage) =>
        work({ ...stage, cluster: { ...stage.cluster, clear: () => Promise.resolve({ busy: [] }) } }),
      );
    const whole = { ...drawPlan(2), between: 'clear' } as const;
    const difference = await checkSafely(withoutClear, whole);
    assert.ok(difference);
    const { plan } = await shrink(withoutClear, whole, difference);
    assert.equal([plan.first.length, plan.second.length], [1, 0]);
  });

test.run();
