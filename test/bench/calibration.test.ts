/** The harness on a simulated clock, with loads whose true rate and latency are known. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { drawLatencyChart, type Measurement } from '../../bench/index.ts';
import { assertNear, measureServices, tableOf, type Scenario, type Service } from './simulated-load.ts';

const test = suite('calibration of the harness');

const measured = (service: Service, scenario: Scenario): Promise<Measurement> =>
  measureServices([service], { warmUpMs: 1000, runMs: 400, ...scenario });
const longTail: Service = (_, sequence) => (sequence % 300 === 0 ? 2000 : 50);
const stallingForASecond: Service = (nowMs) => 10 + (nowMs >= 1500 && nowMs < 2500 ? 2500 - nowMs : 0);

/** Serves 100 calls a second, one after the other. */
function singleQueue(): Service {
  let freeAt = 0;
  return (nowMs) => (freeAt = Math.max(freeAt, nowMs) + 10) - nowMs;
}

test('fixed delays, even longer ones than a run', async () => {
  for (const delayMs of [7, 300, 2500]) {
    const row = await measured(() => delayMs, { clients: 4 });
    assertNear(row.operationsPerSecond, 4000 / delayMs);
    assertNear(row.latency?.p50Us, delayMs * 1000);
    assertNear(row.latency?.p99Us, delayMs * 1000);
  }
  assert.match(tableOf(await measured(() => 2500, { clients: 1, repeats: 1 })), / 0\.4 .* -$/);
});

test('a long tail does not deflate the rate', async () => {
  const row = await measured(longTail, { clients: 64, repeats: 5 });
  assertNear(row.operationsPerSecond, 64_000 / (50 + 1950 / 300));
  assertNear(row.latency?.p99Us, 50_000);
  assertNear(row.latency?.p999Us, 2_000_000);
});

test('a queue in the server does not inflate the rate', async () => {
  for (const scenario of [{ clients: 16 }, { clients: 256 }, { clients: 256, load: { maxOperations: 20 } }])
    assertNear((await measured(singleQueue(), scenario)).operationsPerSecond, 100);
});

test('a stall shows as the maximum and in the overall rate', async () => {
  const row = await measured(stallingForASecond, { clients: 2, runMs: 2000 });
  assertNear(row.overallPerSecond, (200 * 5) / 6);
  assert.match(tableOf(row), / 1\.01 s .*uneven/s);
});

test('failures do not count, and those of the warm-up are reported', async () => {
  const row = await measured(() => 10, { clients: 4, fails: (sequence) => sequence % 4 === 0 });
  assertNear(row.operationsPerSecond, 300);
  assert.match(tableOf(row), /120 failed, and .*100 failed in the warm-up/s);
});

test('a slow start stays in the warm-up, even with maxOperations', async () => {
  const row = await measured((nowMs) => (nowMs < 4000 ? 100 : 10), {
    clients: 4,
    load: { maxOperations: 8 },
    warmUpMs: 4000,
  });
  assertNear(row.operationsPerSecond, 400);
  assertNear(row.latency?.longestUs, 10_000);
});

test('at a fixed rate, every call that was due during a stall sees it', async () => {
  const row = await measured(stallingForASecond, { clients: 64, rate: 200, runMs: 4000, repeats: 1 });
  assertNear(row.operationsPerSecond, 200);
  assertNear(row.latency?.p50Us, 10_000);
  assertNear(row.latency?.p90Us, 610_000);
  assertNear(row.latency?.p99Us, 970_000);
});

test('a fixed rate is reached despite a high latency or a long tail', async () => {
  for (const service of [() => 900, longTail]) {
    const row = await measured(service, { clients: 256, rate: 200 });
    assertNear(row.operationsPerSecond, 200);
    assert.ok(row.schedule?.isReached);
  }
});

test('a rate beyond the capacity is marked, and its backlog is bounded', async () => {
  for (const rate of [120, 1_000_000]) {
    const row = await measured(singleQueue(), { clients: 256, rate, runMs: 2000, repeats: 1 });
    assertNear(row.operationsPerSecond, 100);
    assert.is(row.schedule?.dropped === 0, rate === 120);
    assert.match(tableOf(row), / \*1.*the rate was not reached/s);
    assert.match(drawLatencyChart({ measurements: [row] }) ?? '', /<circle [^>]*class="back"/);
  }
});

test('a rate that the clients limit names their flag', async () => {
  assert.match(tableOf(await measured(() => 100, { clients: 2, rate: 100 })), '--clients');
  assert.not.match(tableOf(await measured(singleQueue(), { clients: 256, rate: 150 })), '--clients');
});

test.run();
