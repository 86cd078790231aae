/** How the host paces its readings of the timers, and its entries. */
import { mock } from 'node:test';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { TimerCalls } from '../../../src/definitions/client/timers/timer-calls.ts';
import { TimerLoop } from '../../../src/definitions/client/timers/timer-loop.ts';
import { eventually } from '../../support/deadline.ts';

const test = suite('the loop of the timers');
const DAY_MS = 86_400_000;

/** The time between the first two readings of an overdue timer, each of which has taken 25 ms of CPU time. */
async function pauseBetweenReadings(calls: Pick<TimerCalls, 'propose' | 'awaitEntry'>): Promise<number> {
  const readAt: number[] = [];
  const read: TimerCalls['read'] = () => {
    readAt.push(performance.now());
    return Promise.resolve({ index: 1, timers: [{ name: 'scan', dueAt: 0, runs: 0, pauseMs: 0, cpuMs: 25 }] });
  };
  const loop = new TimerLoop({
    calls: { ...calls, read, abortReads: () => undefined },
    mayPropose: () => Promise.resolve(true),
    onReading: () => undefined,
  });
  await eventually(() => readAt.length > 1, 'a second reading').finally(() => loop.stop());
  return (readAt[1] ?? 0) - (readAt[0] ?? 0);
}

test('readings take a twentieth of the time while the log grows', async () => {
  const pauseMs = await pauseBetweenReadings({
    propose: () => Promise.resolve(true),
    awaitEntry: () => Promise.resolve(2),
  });
  assert.ok(pauseMs >= 19 * 25, `${pauseMs} ms`);
});

test('and also while the entries are refused', async () => {
  const pauseMs = await pauseBetweenReadings({
    propose: () => Promise.reject(new Error('etcd is full')),
    awaitEntry: () => new Promise(() => undefined),
  });
  // Node's timers can fire a little early.
  assert.ok(pauseMs >= 18 * 25, `${pauseMs} ms`);
});

test('a timer runs once the clock has jumped beyond its time', async () => {
  const dueAt = Date.now() + DAY_MS;
  const propose = mock.fn(() => Promise.resolve(true));
  const onReading = mock.fn();
  const loop = new TimerLoop({
    calls: {
      read: () => Promise.resolve({ index: 1, timers: [{ name: 'daily', dueAt, runs: 0, pauseMs: 0, cpuMs: 0 }] }),
      awaitEntry: () => new Promise(() => undefined),
      abortReads: () => undefined,
      propose,
    },
    mayPropose: () => Promise.resolve(true),
    onReading,
  });
  try {
    await eventually(() => onReading.mock.callCount() > 0, 'a reading');
    assert.is(propose.mock.callCount(), 0);
    const realNow = Date.now;
    mock.method(Date, 'now', () => realNow() + DAY_MS);
    await eventually(() => propose.mock.callCount() > 0, 'an entry');
  } finally {
    mock.restoreAll();
    await loop.stop();
  }
});

test.run();
