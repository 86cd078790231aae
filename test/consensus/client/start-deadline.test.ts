/** How long a start may take: progress extends the default deadline, but not a limit that the caller sets. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { endsBy, stepTimeoutMs, StartDeadline } from '../../../src/consensus/client/waiting.ts';
import { codeOf } from '../../support/clusters.ts';
import { eventually, withDeadline } from '../../support/deadline.ts';
import { pause } from '../../support/runtime/pause.ts';

const test = suite('deadline of a start');
const STEP_MS = 100;
const never = new Promise<never>(() => undefined);

test('without a limit, a start continues as long as it makes progress', async () => {
  const deadline = new StartDeadline(null, STEP_MS, null, 'leader');
  const waiting = codeOf(endsBy(never, deadline));
  const firstEnd = deadline.at;
  while (deadline.at < firstEnd + 4 * STEP_MS) deadline.advance();
  assert.is(await withDeadline('its end', 60_000, waiting), 'Timeout');
  assert.ok(performance.now() > firstEnd + 3.5 * STEP_MS, 'it has lasted a step longer than its progress');
});

test('progress extends the deadline while a step does not respond', async () => {
  const deadline = new StartDeadline(null, 60_000, null, 'leader');
  const { at } = deadline;
  let applied = 0;
  const work = eventually(() => (applied += 1) > 0 && deadline.at > at, 'an extension', 10_000);
  assert.ok(await deadline.follow(work, () => applied));
  deadline.end();
});

test('a limit is not extended', async () => {
  const deadline = new StartDeadline(STEP_MS, 60_000, null, 'leader');
  const { at } = deadline;
  deadline.advance();
  assert.is(deadline.at, at);
  assert.is(await withDeadline('its end', 10_000, codeOf(endsBy(never, deadline))), 'Timeout');
});

test('a step has ten seconds, and more while a large snapshot is read', () => {
  assert.is(stepTimeoutMs(0), 10_000);
  assert.is(stepTimeoutMs(20_000_000), 10_000);
  assert.ok(stepTimeoutMs(600_000_000) > 100_000);
});

test('a pause does not count, and the limit applies again after it', async () => {
  const deadline = new StartDeadline(10 * STEP_MS, STEP_MS, null, 'leader');
  const waiting = codeOf(endsBy(never, deadline));
  const paused = deadline.pauseDuring(pause(12 * STEP_MS).then(() => 'paused'));
  assert.is(await Promise.race([waiting, paused]), 'paused');
  assert.ok(deadline.at > performance.now());
  assert.is(await withDeadline('its end', 60_000, waiting), 'Timeout');
});

test.run();
