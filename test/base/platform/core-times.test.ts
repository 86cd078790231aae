/** The wait for a core, as it is estimated on systems that do not report it. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { estimateCoreTimes } from '../../../src/base/platform/core-times.ts';

const test = suite('the estimated wait for a core');
const before = { ownMs: 1_000, idleMs: 5_000, busyMs: 7_000 };

test('a process that works on a full machine has waited, and one that idles has not', () => {
  assert.equal(estimateCoreTimes(before, { ownMs: 1_040, idleMs: 5_010, busyMs: 7_990 }), { ranMs: 40, waitedMs: 360 });
  assert.equal(estimateCoreTimes(before, { ownMs: 1_000, idleMs: 5_010, busyMs: 7_990 }), { ranMs: 0, waitedMs: 0 });
});

test('nobody waits on a machine that has a core to spare, or shows no cores', () => {
  assert.is(estimateCoreTimes(before, { ownMs: 1_040, idleMs: 5_400, busyMs: 7_600 }).waitedMs, 0);
  assert.is(estimateCoreTimes(before, { ...before, ownMs: 1_040 }).waitedMs, 0);
});

test.run();
