/** The difference between two texts. */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { compareLines, folded, type Line } from '../../src/console/state/line-difference.ts';

const test = suite('the difference of two texts');

const shown = (lines: readonly Line[]): string => lines.map(({ sign, text }) => sign + text).join('|');

test('both texts can be read from it', async () => {
  const texts = fc.array(fc.constantFrom('a', 'b', 'c'));
  await fc.assert(
    fc.property(texts, texts, (older, newer) => {
      const without = (other: string): string[] =>
        compareLines(older, newer).flatMap(({ sign, text }) => (sign === other ? [] : [text]));
      assert.equal([without('+'), without('-')], [older, newer]);
    }),
  );
});

test('it keeps what lies between two changes, and ignores a new comma', () => {
  assert.is(shown(compareLines(['a', 'b', 'c'], ['x', 'b', 'c,', 'd'])), '-a|+x| b| c,|+d');
});

test('lines far from a change are counted', () => {
  const same = Array.from({ length: 20 }, (_, index) => String(index));
  const lines = folded(compareLines(same, [...same, 'new']));
  assert.is(shown(lines), '…12 unchanged lines| 12| 13| 14| 15| 16| 17| 18| 19|+new');
});

test.run();
