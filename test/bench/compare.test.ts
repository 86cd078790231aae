/** Two runs side by side: which figures are worse, which are better, and which only one run has. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { compareAnswers, type Answer, type Change } from '../../bench/report/compare.ts';
import { answer } from './samples.ts';

const test = suite('compare');

function verdict(before: Partial<Answer>, now: Partial<Answer>, thresholdPercent = 20): Change['verdict'] | undefined {
  const [change] = compareAnswers([answer('a', 0, before)], [answer('a', 0, now)], thresholdPercent);
  return change?.verdict;
}

test('a rate that fell, and a time that grew, by more than the threshold is worse', () => {
  assert.is(verdict({ value: 100 }, { value: 79 }), 'worse');
  assert.is(verdict({ value: 100 }, { value: 81 }), '');
  assert.is(verdict({ value: 100 }, { value: 121 }), 'better');
  const unit = 'µs' as const;
  assert.is(verdict({ value: 100, unit }, { value: 121, unit }), 'worse');
  assert.is(verdict({ value: 100, unit }, { value: 119, unit }), '');
  assert.is(verdict({ value: 100, unit }, { value: 79, unit }), 'better');
});

test('a change within the spread of the repeats is no verdict', () => {
  const before = { value: 100, repeats: [70, 100, 110] };
  assert.is(verdict(before, { value: 60, repeats: [50, 60, 75] }), '');
  assert.is(verdict(before, { value: 60, repeats: [50, 60, 65] }), 'worse');
});

test('a floor or a peer is never judged, nor is a ratio to one', () => {
  assert.is(verdict({ value: 100 }, { value: 10, isReference: true }), '');
  const ratio = { unit: 'x', goal: { atLeast: 1 } } as const;
  assert.is(verdict({ ...ratio, value: 4 }, { ...ratio, value: 2 }), '');
});

test('changes are reported in percent of the earlier value', () => {
  const [change] = compareAnswers([answer('a', 200)], [answer('a', 150)], 20);
  assert.equal(change, {
    question: 'clients',
    name: 'a',
    unit: 'ops/s',
    before: 200,
    now: 150,
    changePercent: -25,
    verdict: 'worse',
  });
});

test('figures are matched by question and name, in any order', () => {
  const before = [answer('a', 1), answer('b', 2), answer('a', 3, { question: 'nodes' })];
  const now = [answer('a', 3, { question: 'nodes' }), answer('b', 2), answer('a', 1)];
  assert.equal(
    compareAnswers(before, now, 0).map(({ changePercent }) => changePercent),
    [0, 0, 0],
  );
});

test('a figure that is missing in one run is reported but not judged', () => {
  // `JSON.parse` returns null for a value that was `NaN`.
  const unmeasured = { ...answer('c', 0), value: null as unknown as number };
  const before = [answer('a', 1), unmeasured, answer('d', 1, { question: 'not asked now' })];
  const changes = compareAnswers(before, [answer('b', 1), answer('c', Number.NaN)], 0);
  assert.equal(
    changes.map(({ name, before: was, now, verdict: of }) => [name, was, now, of]),
    [
      ['b', null, 1, ''],
      ['c', null, null, ''],
      ['a', 1, null, ''],
    ],
  );
});

test.run();
