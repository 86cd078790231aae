/** The open and the closed loop: what they count, and from which moment. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { runArrivals } from '../../bench/load/arrivals.ts';
import { runClosedLoop } from '../../bench/load/closed-loop.ts';
import { ErrorCounter } from '../../bench/load/error-counts.ts';
import { percentilesOf } from '../../bench/load/latency.ts';
import { ClusterError } from '../../src/base/errors/errors.ts';

const test = suite('loops');

const stallMs = 40;

/** The first call blocks the thread; the others answer at once. */
function stallingOnce(): () => Promise<void> {
  let calls = 0;
  return () => {
    calls += 1;
    const until = performance.now() + (calls === 1 ? stallMs : 0);
    while (performance.now() < until);
    return Promise.resolve();
  };
}

test('open loop: requests due during a stall count the time that they waited', async () => {
  const errors = new ErrorCounter();
  const { latencyNs } = await runArrivals(8, stallMs, stallingOnce(), { rate: 1000, drainMs: 60_000, errors });
  assert.is(latencyNs.count, 40);
  assert.equal(errors.counts, []);
  // Counted from the time of issue, 39 of 40 calls would have taken no time.
  assert.ok(percentilesOf([latencyNs]).p50Us > (stallMs * 1000) / 4);
});

test('closed loop: never more calls on their way than clients', async () => {
  let onTheirWay = 0;
  let most = 0;
  const { latencyNs } = await runClosedLoop(3, 200, async () => {
    onTheirWay += 1;
    most = Math.max(most, onTheirWay);
    await new Promise((resolve) => setImmediate(resolve));
    onTheirWay -= 1;
  });
  assert.is(most, 3);
  assert.ok(latencyNs.count >= 3);
});

test('closed loop: there are never more calls in flight than clients', async () => {
  const refusal = new ClusterError('StaleEpoch', 'no');
  const error = await runClosedLoop(2, 1000, () => Promise.reject(refusal)).catch((thrown: unknown) => thrown);
  assert.is(error, refusal);
});

test.run();
