/**
 * The duration of each named timer: ranges from the lowest and the highest random number (paper 5.2; thesis 6.2, 9.6).
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { TimerName } from '../../../src/consensus/raft/messages.ts';
import { timerDelayMs } from '../../../src/consensus/raft/timers.ts';
import { createRandom, type Random } from '../../../src/base/random/random.ts';

const test = suite('timers');

const durations = { electionTimeoutMs: 1_000, heartbeatIntervalMs: 100 };

function delays(timer: TimerName, attempt = 0): { least: number; most: number } {
  const random: Random = createRandom(1);
  const drawn = Array.from({ length: 500 }, () => timerDelayMs({ action: 'start', timer, attempt }, durations, random));
  return { least: Math.min(...drawn), most: Math.max(...drawn) };
}

/** Within the range, and close to both its ends. */
function assertRange({ least, most }: { least: number; most: number }, from: number, to: number): void {
  assert.ok(least >= from && most < to, `${least} to ${most} is within ${from} to ${to}`);
  const margin = (to - from) / 20;
  assert.ok(least < from + margin && most > to - margin, `${least} to ${most} fills ${from} to ${to}`);
}

test('an election time-out is drawn from once to twice the configured one (5.2)', () => {
  assertRange(delays('election'), 1_000, 2_000);
});

test('an early election comes within a twelfth of the time-out, and the range doubles at each refusal', () => {
  assertRange(delays('electionSoon', 0), 0, 1_000 / 12);
  assertRange(delays('electionSoon', 1), 0, 1_000 / 6);
  assertRange(delays('electionSoon', 3), 0, 2_000 / 3);
  assertRange(delays('electionSoon', 10), 0, 2_000);
});

test('all other timers have fixed durations', () => {
  const fixed = (timer: TimerName): number[] => Object.values(delays(timer));
  assert.equal(fixed('heartbeat'), [100, 100]);
  for (const timer of ['leaderLease', 'checkQuorum', 'transfer'] as const) assert.equal(fixed(timer), [1_000, 1_000]);
});

test('a timer that the types rule out is a bug', () => {
  assert.throws(() => delays('nap' as TimerName), /unreachable/);
});

test.run();
