/** A port's messages keep their order, and leave room for the thread's other work. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Turns } from '../../src/runtime/turns.ts';

test('work beyond a turn waits for the next one, in order, until it is cleared', () => {
  let nowMs = 0;
  const later: (() => void)[] = [];
  const done: number[] = [];
  const turns = new Turns({ turnMs: 20, now: () => nowMs, afterMessages: (work) => later.push(work) });
  const run = (...costs: number[]): void => {
    for (const ms of costs) turns.run(() => done.push(ms) && (nowMs += ms));
  };
  run(5, 15, 100, 1, 2);
  assert.equal([done, later.length], [[5, 15], 1]);
  later.shift()?.();
  run(3);
  assert.equal([done, later.length], [[5, 15, 100], 1]);
  later.shift()?.();
  run(30, 4);
  turns.clear();
  later.shift()?.();
  assert.equal([done, later.length], [[5, 15, 100, 1, 2, 3, 30], 0]);
});

test.run();
