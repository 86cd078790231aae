/** How long a process waits before it replaces a silent controller. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Prefix, type DrivenLog } from './driven-logs.ts';

const test = suite('replacing the controller');
const HOUR_MS = 3_600_000;
/** Below the controller's timeout of 5 s, and above it with its jitter. */
const TOO_EARLY_MS = 4_000;
const IN_TIME_MS = 8_000;

function assertReplacesInTime(prefix: Prefix, { log }: DrivenLog): void {
  prefix.wait(TOO_EARLY_MS);
  assert.is.not(log.status().controller, log.status().writer);
  prefix.wait(IN_TIME_MS - TOO_EARLY_MS);
  assert.is(log.status().controller, log.status().writer);
}

test('a process of any age replaces a dead controller one timeout after it has joined', () => {
  for (const ageMs of [0, HOUR_MS]) {
    const prefix = new Prefix();
    prefix.start().isPaused = true;
    prefix.nowMs += ageMs;
    assertReplacesInTime(prefix, prefix.start());
  }
});

test('a stall before the last heartbeat does not prolong the wait', () => {
  const prefix = new Prefix();
  const controller = prefix.start();
  const stalled = prefix.start();
  stalled.isPaused = true;
  prefix.nowMs += 20_000;
  prefix.wait(100);
  controller.isPaused = true;
  stalled.isPaused = false;
  assertReplacesInTime(prefix, stalled);
});

test.run();
