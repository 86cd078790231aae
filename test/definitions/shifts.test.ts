/** Where an element of an array was before a command's splices. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createRandom, drawInteger } from '../../src/base/random/random.ts';
import { addShift, formerIndexOf, type Shift } from '../../src/definitions/drafts/shifts.ts';

const test = suite('shifts');

test('every element that random splices have left is traced to its former index', () => {
  for (let seed = 1; seed <= 3_000; seed += 1) {
    const random = createRandom(seed);
    const elements: (number | null)[] = Array.from({ length: 20 }, (_, index) => index);
    let last: Shift | null = null;
    for (let step = 0; step < 8; step += 1) {
      const start = drawInteger(random, 0, elements.length);
      const added = Array.from({ length: drawInteger(random, 0, 3) }, () => null);
      const removed = elements.splice(start, drawInteger(random, 0, 3), ...added);
      last = addShift(last, start, removed.length - added.length);
      for (const [index, former] of elements.entries())
        if (former !== null) assert.is(formerIndexOf(last, index), former, `seed ${seed}`);
    }
  }
});

test('a loop that splices in either direction looks at no earlier splice', () => {
  const cutOff = (shift: Shift): Shift => ({
    ...shift,
    get previous(): never {
      throw new Error('It has read an earlier splice.');
    },
  });
  const after = (starts: number[]) =>
    starts.reduce<Shift | null>((last, start) => addShift(last, start, 1), null) as Shift;
  assert.is(formerIndexOf(cutOff(after([8, 6, 4])), 3), 3);
  assert.is(formerIndexOf(cutOff(after([1, 2, 3])), 4), 7);
});

test.run();
