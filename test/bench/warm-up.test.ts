/** When the default warm-up ends, on a recorded series and on a simulated clock. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { storeLoads } from '../../bench/index.ts';
import { runClosedLoop } from '../../bench/load/closed-loop.ts';
import { isLevel } from '../../bench/load/level.ts';
import { WarmUp } from '../../bench/load/warm-up.ts';
import { median } from '../../bench/report/figure.ts';
import { createStepProgress } from '../../bench/report/progress.ts';
import { coldMix } from './cold-mix.ts';
import { assertNear, measureServices, simulate, tableOf, type Service } from './simulated-load.ts';

const test = suite('warm-up');

const warmingForTenSeconds: Service = (nowMs) => Math.max(10, 40 - nowMs * 0.003);
const everSlower = (nowMs: number): number => 5 + nowMs / 200;

test('the plateau while V8 compiles is not level, and the noisy end is', () => {
  const end = coldMix.findIndex((_, count) => isLevel(coldMix.slice(0, count)));
  assert.ok(end > 0);
  const costsUs = coldMix.slice(end, end + 9).map(({ cpuMs, operations }) => (1000 * cpuMs) / operations);
  assert.ok(median(costsUs) < 110, `after ${end} runs: ${costsUs.join()}`);
});

test('earlier rows on the same cluster count towards the compiled code', () => {
  const steady = Array.from({ length: 12 }, () => ({ operations: 1000, cpuMs: 400, tookMs: 250 }));
  assert.not.ok(isLevel(steady));
  assert.ok(isLevel(steady, coldMix));
});

test("a cluster's first busy row continues for 20 seconds or 350,000 operations, although it looks level", async () => {
  const secondsOfRows = (count: number) =>
    simulate(async (clock) => {
      const warmUp = new WarmUp(2, clock);
      const run = async (tookMs: number) => {
        await clock.waitUntil(clock.now() + tookMs);
        return { latencyNs: { count }, tookMs, cpuUs: 100 } as never;
      };
      const ends: number[] = [];
      while (ends.length < 2) {
        assert.equal(await warmUp.untilLevel([run]), [true]);
        ends.push(Math.round(clock.now() / 1000));
      }
      return ends;
    });
  assert.equal(await secondsOfRows(3_000), [20, 23]);
  assert.equal(await secondsOfRows(17_500), [5, 8]);
});

test('a slow start is not measured', async () => {
  for (const scenario of [{}, { rate: 40 }, { load: { maxOperations: 20, isRepeatable: true } }]) {
    const row = await measureServices([warmingForTenSeconds], { clients: 2, ...scenario });
    assertNear(row.latency?.p99Us, 10_000);
    assert.is(row.isLevel, true);
  }
});

test('a level load ends early, and one that is not is marked at the limit', async () => {
  let shown = '';
  const { showWarmUp: onWarmUp } = createStepProgress({ write: (text) => (shown += text) });
  assert.not.match(tableOf(await measureServices([() => 10], { clients: 1, onWarmUp })), '~');
  assert.is(shown, '  warmed up for 3 s\n');
  assert.match(tableOf(await measureServices([everSlower], { clients: 1, onWarmUp })), / ~\d.*not yet level/s);
  assert.match(shown, /5 s of at most 30 s.*warmed up for 30 s/s);
});

test('the warm-up ends early if the state keeps growing, but not for garbage', async () => {
  let shown = '';
  const { showWarmUp: onWarmUp } = createStepProgress({ write: (text) => (shown += text) });
  const fails = (sequence: number) => sequence % 2 === 0;
  const row = await measureServices([everSlower], { clients: 1, onWarmUp, fails, bytesAt: (nowMs) => nowMs * 60_000 });
  assert.is(shown, '  warmed up for 3 s\n');
  assert.match(tableOf(row), /ended early, since the state keeps growing/);
  assert.not.match(tableOf(row), /longer|shorten/);
  const collected = await measureServices([everSlower], {
    clients: 1,
    fails,
    bytesAt: (nowMs) => (nowMs % 2_000) * 80_000,
  });
  assert.is(collected.isGrowing, undefined);
  assert.not.match(tableOf(collected), /longer/);
});

test('an explicit warm-up is neither extended nor judged', async () => {
  const row = await measureServices([warmingForTenSeconds], { clients: 1, warmUpMs: 1000 });
  assertNear(row.latency?.longestUs, 37_000);
  assert.is(row.isLevel, undefined);
});

test('with maxOperations, the default warm-up is one run', async () => {
  const scenario = { clients: 2, load: { maxOperations: 20 }, fails: (sequence: number) => sequence >= 80 };
  const row = await measureServices([() => 10], scenario);
  assert.is(row.failed, 0);
  assert.match(tableOf(row), 'isRepeatable');
  assert.match(tableOf(await measureServices([() => 10], { ...scenario, warmUpMs: 1000 })), 'beforeRun');
});

test('the report suggests a shorter warm-up if operations fail after the default one', async () => {
  const row = await measureServices([() => 10], { clients: 1, fails: (sequence) => sequence >= 350 });
  assert.match(tableOf(row), '--warm-up-ms 1000');
});

test('the rows of "bench ops" share 88 seconds, even if none becomes level', async () => {
  const totalMs = await simulate(async (clock) => {
    const warmUp = new WarmUp(storeLoads.length, clock);
    for (const { name } of storeLoads) {
      const startedAt = clock.now();
      const call = (): Promise<void> => clock.waitUntil(clock.now() + everSlower(clock.now() - startedAt));
      await warmUp.untilLevel([(durationMs) => runClosedLoop(1, durationMs, call, { clock })]);
      assert.ok(clock.now() - startedAt >= 4000, name);
    }
    return clock.now();
  });
  assertNear(totalMs, 88_000);
});

test.run();
