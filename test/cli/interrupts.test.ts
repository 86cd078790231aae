/** Ctrl-C pressed once, pressed twice, and received twice for one press. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createInterrupts, type Interruption, type Interrupts } from '../../src/cli/interrupts.ts';

const test = suite('interrupts');

function pressed(): { interrupts: Interrupts; clock: { nowMs: number }; ended: Interruption[] } {
  const clock = { nowMs: 5_000 };
  const ended: Interruption[] = [];
  const interrupts = createInterrupts(
    () => clock.nowMs,
    (name) => ended.push(name),
  );
  return { interrupts, clock, ended };
}

test('the first one ends the work in an orderly way, and the process then ends by that signal', () => {
  const { interrupts, clock, ended } = pressed();
  assert.equal([interrupts.signal.aborted, interrupts.received], [false, undefined]);
  interrupts.receive('SIGTERM');
  assert.equal([interrupts.signal.aborted, interrupts.received, ended], [true, 'SIGTERM', []]);
  clock.nowMs += 1_000;
  interrupts.receive('SIGINT');
  assert.equal([interrupts.received, ended], ['SIGTERM', ['SIGTERM']]);
});

test('a second Ctrl-C ends the process at once, unless it repeats the first', () => {
  const { interrupts, clock, ended } = pressed();
  interrupts.receive('SIGINT');
  clock.nowMs += 5;
  interrupts.receive('SIGINT');
  assert.equal([interrupts.received, ended], ['SIGINT', []]);
  clock.nowMs += 400;
  interrupts.receive('SIGINT');
  assert.equal(ended, ['SIGINT']);
});

test.run();
