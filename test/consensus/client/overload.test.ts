/** An overload ends by itself, has a name, and changes nothing before it begins. All on a simulated clock. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createRandom, drawChance, drawInteger } from '../../../src/base/random/random.ts';
import {
  SimulatedClient,
  SimulatedReplica,
  type CallPlan,
  type ClientOptions,
  type SimulatedCall,
} from './load-simulation.ts';

const test = suite('overload');
const KINDS = ['command', 'query'] as const;
const timeoutMs = 3_000;

function start(options?: ClientOptions) {
  const replica = new SimulatedReplica();
  return { replica, clock: replica.clock, client: new SimulatedClient(replica, options) };
}

/** The share of the replica's time that went into calls which succeeded between these moments. */
function goodput(calls: readonly SimulatedCall[], fromMs: number, toMs: number): number {
  const good = calls.filter(
    ({ outcome, endedAtMs = 0 }) => outcome === 'ok' && endedAtMs > fromMs && endedAtMs <= toMs,
  );
  return good.reduce((sum, { costMs }) => sum + costMs, 0) / (toMs - fromMs);
}

function assertAtLeast(actual: number, least: number, what: string): void {
  assert.ok(actual >= least, `${what}: ${actual.toFixed(2)} is below ${least}`);
}

const outcomesOf = (calls: readonly SimulatedCall[]) => calls.map(({ outcome }) => outcome);
const repeat = <Item>(length: number, create: () => Item): Item[] => Array.from({ length }, create);

test('a run in which no call expires is the same with and without the rule', () => {
  const run = (seed: number, seesTimes: boolean): SimulatedCall[] => {
    const random = createRandom(seed);
    const { replica, clock, client } = start({ seesTimes, roundTripMs: drawInteger(random, 0, 4) ** 4 * 5 });
    const slowMs = drawInteger(random, 1, 400);
    for (let burst = 0; burst < 12; burst += 1) {
      const kind = drawChance(random, 0.5) ? 'command' : 'query';
      const limitMs = drawInteger(random, 1_000, 12_000);
      const slowShare = drawInteger(random, 0, 3) ** 2 / 8;
      for (let count = drawInteger(random, 1, 7) ** 2; count > 0; count -= 1)
        client.call({ kind, costMs: drawChance(random, slowShare) ? slowMs : 0.1, timeoutMs: limitMs });
      clock.run(drawInteger(random, 0, 30) ** 2);
    }
    clock.run(12_000);
    return replica.calls;
  };
  let compared = 0;
  let nearLimit = 0;
  for (let seed = 1; seed <= 150; seed += 1) {
    const without = run(seed, false);
    if (without.some(({ outcome }) => outcome !== 'ok')) continue;
    assert.equal(run(seed, true), without, `seed ${seed}`);
    compared += 1;
    if (without.some((call) => (call.endedAtMs ?? 0) - call.calledAtMs > call.timeoutMs / 2)) nearLimit += 1;
  }
  assert.ok(compared >= 50 && nearLimit >= 15, `${compared} runs, of which ${nearLimit} came near a timeout`);
});

for (const kind of KINDS) {
  test(`${kind}: a lasting overload still serves the capacity, and the calls keep their order`, () => {
    const loads = [
      { costMs: 200, times: 1.2, roundTripMs: 0 },
      { costMs: 200, times: 10, roundTripMs: 0 },
      { costMs: 20, times: 2, roundTripMs: 0 },
      { costMs: 1_000, times: 3, roundTripMs: 0 },
      { costMs: 200, times: 3, roundTripMs: 500 },
      { costMs: 100, times: 3, roundTripMs: 1_000 },
    ];
    for (const { costMs, times, roundTripMs } of loads) {
      const { replica, clock, client } = start({ roundTripMs });
      const calls = client.offer((times * 1_000) / costMs, 60_000, () => ({ kind, costMs, timeoutMs }));
      clock.run(60_000);
      assertAtLeast(goodput(calls, 40_000, 60_000), 0.95, JSON.stringify({ costMs, times, roundTripMs }));
      assert.ok(replica.ran.every(({ id }, position) => id > (replica.ran[position - 1]?.id ?? -1)));
      for (const call of calls.filter(({ sentAtMs, outcome }) => sentAtMs === undefined && outcome !== undefined)) {
        assert.is(call.outcome, 'Timeout');
        assertAtLeast((call.endedAtMs ?? 0) - call.calledAtMs, timeoutMs / 2, 'the wait of an unsent call');
      }
    }
  });

  test(`${kind}: the cost follows a mix of cheap and slow calls, and a handler that becomes slow`, () => {
    const { clock, client } = start();
    const costAt = (position: number): number => (position > 2_000 && position % 10 === 0 ? 200 : 0.1);
    const calls = client.offer(100, 60_000, (position) => ({ kind, costMs: costAt(position), timeoutMs }));
    clock.run(60_000);
    assertAtLeast(goodput(calls, 35_000, 60_000), 0.9, 'goodput');
  });

  test(`${kind}: after one stall at 70 % load with retries, service returns, and the overload ends`, () => {
    const { clock, client } = start();
    const plan = { kind, costMs: 100, timeoutMs };
    const attempt = (left: number): void => {
      const call = client.call(plan);
      clock.after(timeoutMs + 1, () => call.outcome !== 'ok' && left > 0 && attempt(left - 1));
    };
    for (let position = 0; position < 7 * 60; position += 1) clock.after((position * 1_000) / 7, () => attempt(3));
    clock.after(2_000, () => client.call({ ...plan, costMs: 4_000 }));
    clock.run(70_000);
    const burst = repeat(28, () => client.call(plan));
    clock.run(timeoutMs);
    assert.ok(burst.every(({ outcome, sentAtMs }) => outcome === 'ok' && sentAtMs === 70_000));
  });

  test(`${kind}: an overload keeps a quarter of the timeout in flight, plus a round trip`, () => {
    const { clock, client } = start({ roundTripMs: 200 });
    repeat(41, () => client.call({ kind, costMs: 100, timeoutMs: 4_050 }));
    clock.run(4_051);
    const later = repeat(50, () => client.call({ kind, costMs: 100, timeoutMs: 4_000 }));
    clock.run(0);
    assert.is(later.filter(({ sentAtMs }) => sentAtMs !== undefined).length + 3, 12, 'three are still unanswered');
    clock.run(4_000);
    assertAtLeast(later.filter(({ outcome }) => outcome === 'ok').length, 34, 'answered calls');
  });

  test(`${kind}: a call that can finish is not ended early`, () => {
    const { clock, client } = start();
    client.offer(20, 9_000, () => ({ kind, costMs: 100, timeoutMs }));
    clock.run(9_000);
    while (client.proposals.backlog.size + client.reads.backlog.size > 2) clock.run(10);
    const calls = repeat(27, () => client.call({ kind, costMs: 100, timeoutMs }));
    clock.run(timeoutMs);
    const { sentAtMs = 0, calledAtMs = 0 } = calls.at(-1) ?? {};
    assertAtLeast(sentAtMs - calledAtMs, timeoutMs / 2, 'the last call was held back');
    assert.equal(outcomesOf(calls), Array(27).fill('ok'));
  });

  test(`${kind}: a running call costs its time so far, so aborted calls do not pile up behind it`, () => {
    const { replica, clock, client } = start();
    client.call({ kind, costMs: 10_000, timeoutMs: 30_000 });
    const calls = client.offer(20, 3_000, () => ({ kind, costMs: 1, timeoutMs: 30_000, abortAfterMs: 49 }));
    clock.run(20_000);
    assert.ok(calls.filter((call) => replica.ran.includes(call)).length <= 15);
  });

  test(`${kind}: one slow call and one impatient caller fail no cheap call`, () => {
    for (const impatient of [{ timeoutMs: 200 }, { timeoutMs: 5_000, abortAfterMs: 200 }])
      for (const roundTripMs of [0, 100]) {
        const { clock, client } = start({ roundTripMs });
        const cheap = { kind, costMs: 0.1, timeoutMs: 5_000 };
        client.call({ ...cheap, costMs: 3_500 });
        client.call({ ...cheap, ...impatient });
        clock.run(250);
        const calls = repeat(500, () => client.call(cheap));
        clock.run(5_000);
        assert.equal(new Set(outcomesOf(calls)), new Set(['ok']));
        const caveats = client.warnings.map((warning) => warning.includes('That time comes from a single call'));
        assert.equal(caveats, 'abortAfterMs' in impatient ? [] : [true]);
      }
  });

  test(`${kind}: an impatient caller delays no burst of patient calls, whatever their costs are`, () => {
    for (const impatient of [{ timeoutMs: 200 }, { timeoutMs, abortAfterMs: 200 }])
      for (const roundTripMs of [0, 140]) {
        const { clock, client } = start({ roundTripMs });
        client.call({ kind, costMs: 400, ...impatient });
        clock.run(250);
        const slow = repeat(6, () => client.call({ kind, costMs: 400, timeoutMs }));
        const cheap = repeat(200, () => client.call({ kind, costMs: 0.1, timeoutMs }));
        clock.run(timeoutMs);
        assert.equal(new Set(outcomesOf([...slow, ...cheap])), new Set(['ok']));
        assert.ok(cheap.every(({ sentAtMs = Infinity }) => sentAtMs < 270));
      }
  });

  test(`${kind}: cheap calls after slow ones that have timed out are served`, () => {
    const phases = [
      { count: 5, costMs: 1_000, cheapCalls: 300 },
      { count: 18, costMs: 200, cheapCalls: 2_000 },
      { count: 56, costMs: 100, cheapCalls: 300 },
    ];
    for (const { count, costMs, cheapCalls } of phases)
      for (const roundTripMs of [0, 140]) {
        const { clock, client } = start({ roundTripMs });
        repeat(count, () => client.call({ kind, costMs, timeoutMs }));
        clock.run(timeoutMs + 1);
        const burst = repeat(cheapCalls, () => client.call({ kind, costMs: 0.1, timeoutMs }));
        const stream = client.offer(100, 3_000, () => ({ kind, costMs: 0.1, timeoutMs }));
        clock.run(2 * timeoutMs);
        const what = JSON.stringify({ count, roundTripMs });
        assert.equal(new Set(outcomesOf([...burst, ...stream])), new Set(['ok']), what);
      }
  });

  test(`${kind}: cheap calls behind a long backlog are not ended for its cost`, () => {
    const { clock, client } = start({ roundTripMs: 140 });
    client.offer(20, 5_500, () => ({ kind, costMs: 100, timeoutMs }));
    clock.run(5_500);
    const cheap = client.offer(20, 8_000, () => ({ kind, costMs: 0.1, timeoutMs }));
    clock.run(12_000);
    // The slow commands run until 11 s. The replica skips the slow queries, which have all expired at 8.5 s.
    const drainedAtMs = kind === 'command' ? 11_000 : 8_500;
    const inTime = cheap.filter(({ calledAtMs }) => calledAtMs + timeoutMs > drainedAtMs + 800);
    assert.equal(new Set(outcomesOf(inTime)), new Set(['ok']));
  });

  test(`${kind}: an overload ends with a short backlog, so a mixed burst behind it is served`, () => {
    for (const roundTripMs of [0, 140]) {
      const { clock, client } = start({ roundTripMs });
      const callAll = (count: number, costMs: number) => repeat(count, () => client.call({ kind, costMs, timeoutMs }));
      // A short overload precedes it. For queries, only one with the same timeout would make this one a relapse.
      const earlierMs = kind === 'query' ? 800 : timeoutMs;
      client.call({ kind, costMs: earlierMs, timeoutMs: earlierMs - 1 });
      clock.run(earlierMs - 1);
      client.offer(100, 500, () => ({ kind, costMs: 20, timeoutMs }));
      clock.run(3_000);
      callAll(4, 900);
      clock.run(timeoutMs + 1);
      const burst = [...callAll(5, 300), ...callAll(200, 0.1)];
      clock.run(timeoutMs);
      assert.equal(new Set(outcomesOf(burst)), new Set(['ok']));
    }
  });

  test(`${kind}: an overload extends to patient calls once one of them has timed out`, () => {
    const { clock, client } = start();
    client.offer(5, 60_000, () => ({ kind, costMs: 1, timeoutMs: 200 }));
    const calls = client.offer(20, 60_000, () => ({ kind, costMs: 100, timeoutMs }));
    clock.run(60_000);
    assertAtLeast(goodput(calls, 20_000, 60_000), 0.95, 'goodput');
  });

  test(`${kind}: impatient cheap calls are served between patient slow ones, while the replica has time to spare`, () => {
    for (const count of [1, 4]) {
      const { clock, client } = start({ roundTripMs: 140 });
      const cheap = client.offer(20, 20_000, () => ({ kind, costMs: 0.1, timeoutMs: 500 }));
      for (let atMs = 1_013; atMs < 20_000; atMs += 500)
        clock.after(atMs, () => repeat(count, () => client.call({ kind, costMs: 400 / count, timeoutMs })));
      clock.run(20_000 + timeoutMs);
      assertAtLeast(cheap.filter(({ outcome }) => outcome === 'ok').length / cheap.length, 0.85, 'the served share');
    }
  });

  test(`${kind}: after idle time between patient calls, impatient ones do not pile up behind a long call`, () => {
    const { replica, clock, client } = start({ roundTripMs: 140 });
    const cheap = client.offer(20, 20_000, () => ({ kind, costMs: 0.1, timeoutMs: 500 }));
    client.offer(2, 10_000, () => ({ kind, costMs: 400, timeoutMs }));
    clock.run(10_000);
    client.call({ kind, costMs: 10_000, timeoutMs: 30_000 });
    clock.run(9_000);
    assert.is(replica.ran.at(-1)?.costMs, 10_000);
    assert.ok(cheap.every(({ sentAtMs = 0 }) => sentAtMs < 11_500));
  });

  test(`${kind}: an overload ends with the load, although cheap calls are always in flight on a slow link`, () => {
    const { clock, client } = start({ roundTripMs: 140 });
    client.offer(20, 40_000, () => ({ kind, costMs: 0.1, timeoutMs }));
    client.offer(20, 10_000, () => ({ kind, costMs: 100, timeoutMs }));
    clock.run(30_000);
    const slow = repeat(7, () => client.call({ kind, costMs: 400, timeoutMs }));
    clock.run(1_000);
    const cheap = repeat(200, () => client.call({ kind, costMs: 0.1, timeoutMs }));
    clock.run(timeoutMs);
    assert.equal(new Set(outcomesOf([...slow, ...cheap])), new Set(['ok']));
    assert.ok(cheap.every(({ sentAtMs = Infinity }) => sentAtMs < 31_020));
  });

  test(`${kind}: rare slow calls are an overload too`, () => {
    const { clock, client } = start();
    const costAt = (position: number): number => (position % 50 === 0 ? 500 : 1);
    const calls = client.offer(250, 40_000, (position) => ({ kind, costMs: costAt(position), timeoutMs }));
    clock.run(40_000);
    assertAtLeast(goodput(calls, 20_000, 40_000), 0.8, 'goodput');
  });

  test(`${kind}: timeouts and aborts behind a slow link begin no overload`, () => {
    const { clock, client } = start({ roundTripMs: 2_000 });
    const plan = (position: number): CallPlan =>
      position % 2 === 0 ? { kind, costMs: 15, timeoutMs: 500 } : { kind, costMs: 15, timeoutMs, abortAfterMs: 300 };
    const calls = client.offer(20, 10_000, plan);
    clock.run(15_000);
    assert.ok(calls.every(({ sentAtMs, calledAtMs, message }) => sentAtMs === calledAtMs && message === ''));
    assert.equal(client.warnings, []);
  });

  test(`${kind}: a wait for a leader does not count as an overload`, () => {
    const { clock, client } = start();
    client.loseLeader();
    const calls = repeat(5, () => client.call({ kind, costMs: 100, timeoutMs }));
    clock.run(timeoutMs - 150);
    client.changeLeader();
    clock.run(1_000);
    assert.equal(
      calls.map(({ message }) => message),
      [undefined, '', '', '', ''],
    );
  });

  test(`${kind}: Conclave's own calls are never refused, and do not count`, () => {
    const { clock, client } = start({ maxPendingCalls: 2 });
    const own = { kind, costMs: 0, timeoutMs, isCounted: false };
    const plan = { kind, costMs: 100, timeoutMs };
    const calls = [own, own, own, plan, plan, plan, own].map((each) => client.call(each));
    clock.run(timeoutMs);
    assert.equal(outcomesOf(calls), ['ok', 'ok', 'ok', 'ok', 'ok', 'Overloaded', 'ok']);
  });

  test(`${kind}: maxPendingCalls counts a sent call until it is answered, or its node ends or stops leading`, () => {
    const ends: Record<string, (parts: ReturnType<typeof start>) => void> = {
      answered: ({ clock }) => clock.run(20_000),
      ended: ({ client }) => client.endNode(),
      deposed: ({ client }) => client.loseLeader(),
      replaced: ({ client }) => client.changeLeader(),
    };
    for (const [name, end] of Object.entries(ends)) {
      const parts = start({ maxPendingCalls: 3 });
      const call = () => parts.client.call({ kind, costMs: 5_000, timeoutMs: 100 });
      repeat(3, call);
      parts.clock.run(200);
      assert.is(call().outcome, 'Overloaded', name);
      const other = parts.client.call({ kind: kind === 'query' ? 'command' : 'query', costMs: 1, timeoutMs });
      assert.is(other.outcome, undefined, 'the other kind is counted apart');
      end(parts);
      assert.equal(outcomesOf(repeat(4, call)), [undefined, undefined, undefined, 'Overloaded'], name);
    }
  });

  test(`${kind}: a call that expires after its node has stopped leading does not count`, () => {
    const { clock, client } = start({ maxPendingCalls: 1 });
    client.call({ kind, costMs: 5_000, timeoutMs: 100 });
    clock.run(50);
    client.loseLeader();
    clock.run(100);
    assert.is(client.call({ kind, costMs: 1, timeoutMs }).outcome, undefined);
  });

  test(`${kind}: errors give the cost and the backlog, and the warning's limit prevents the outage`, () => {
    const plan = (position: number): CallPlan =>
      position % 2 === 0
        ? { kind, name: 'place', costMs: 190, timeoutMs }
        : { kind, name: 'ping', costMs: 10, timeoutMs };
    const { clock, client } = start();
    const calls = client.offer(30, 70_000, plan);
    clock.run(70_000);
    const failed = calls.filter(({ outcome }) => outcome !== undefined && outcome !== 'ok');
    const pattern = new RegExp(
      `overloaded: a ${kind} takes about \\d+ ms, and this process has a backlog of \\d+ calls`,
    );
    assert.ok(failed.length > 1_000 && failed.every(({ message = '' }) => pattern.test(message)));
    assert.is(client.warnings.length, 2, 'one a minute');
    const [warning = ''] = client.warnings;
    assert.match(warning, /takes about (9\d|1[01]0) ms.* The costliest call is place\(\)\./);

    const limited = start({ maxPendingCalls: Number(/set maxPendingCalls to (\d+)\./.exec(warning)?.[1]) });
    const again = limited.client.offer(30, 20_000, plan);
    limited.clock.run(25_000);
    assert.equal(new Set(outcomesOf(again)), new Set(['ok', 'Overloaded']));
    assertAtLeast(goodput(again, 0, 20_000), 0.95, 'goodput');
  });
}

test('cheap commands and uncounted reads pass an overload of queries', () => {
  const { clock, client } = start();
  client.offer(50, 30_000, () => ({ kind: 'query', costMs: 200, timeoutMs }));
  const others = [
    client.offer(200, 30_000, () => ({ kind: 'command', costMs: 0.05, timeoutMs })),
    client.offer(10, 30_000, () => ({ kind: 'query', costMs: 0, timeoutMs, isCounted: false })),
  ];
  clock.run(35_000);
  for (const calls of others)
    assert.ok(calls.every(({ calledAtMs, outcome }) => calledAtMs < 8_000 || outcome === 'ok'));
});

test('overloads that share a replica all get a part of it', () => {
  const sharing: Record<string, readonly (Partial<CallPlan> & { process?: number })[]> = {
    'commands and queries': [{}, { kind: 'query' }],
    'two lanes of queries': [{ kind: 'query' }, { kind: 'query', local: true }],
    'three processes on etcd': [{}, { process: 1 }, { process: 2 }],
  };
  for (const [name, sources] of Object.entries(sharing)) {
    const replica = new SimulatedReplica();
    const clients = repeat(3, () => new SimulatedClient(replica, { roundTripMs: 2 }));
    const offered = sources.map(({ process = 0, ...plan }, position) =>
      clients[process]?.offer(45 + position, 50_000, () => ({ kind: 'command', costMs: 25, timeoutMs, ...plan })),
    );
    replica.clock.run(50_000);
    assertAtLeast(goodput(replica.calls, 30_000, 50_000), 0.95, name);
    for (const calls of offered) assertAtLeast(goodput(calls ?? [], 30_000, 50_000), 0.2, `a part of ${name}`);
  }
});

test('commands with a signal are held back only until the calls from before the last abort are answered', () => {
  const { clock, client } = start({ roundTripMs: 140 });
  const plan = { kind: 'command', costMs: 300, timeoutMs, abortAfterMs: 60_000 } as const;
  client.call({ ...plan, abortAfterMs: 200 });
  clock.run(201);
  const burst = [...repeat(7, () => client.call(plan)), ...repeat(200, () => client.call({ ...plan, costMs: 0.1 }))];
  clock.run(timeoutMs);
  assert.equal(new Set(outcomesOf(burst)), new Set(['ok']));
});

test("a patient burst is not held back behind another process's calls", () => {
  const { replica, clock, client } = start();
  const plan = { kind: 'command', costMs: 100, timeoutMs } as const;
  const others = new SimulatedClient(replica).offer(8, 4_000, () => plan);
  clock.run(300);
  client.call({ ...plan, costMs: 300, abortAfterMs: 100 });
  clock.run(101);
  const burst = repeat(18, () => client.call(plan));
  clock.run(10_000);
  assert.equal(new Set(outcomesOf([...burst, ...others])), new Set(['ok']));
});

test('bursts of queries are a lasting overload, although each backlog is short', () => {
  const { replica, clock, client } = start({ roundTripMs: 200 });
  const plan = { kind: 'query', costMs: 200, timeoutMs: 2_000 } as const;
  for (let position = 0; position < 8; position += 1) client.offer(7.5 / 8, 70_000, () => plan);
  clock.run(70_000);
  assertAtLeast(goodput(replica.calls, 40_000, 70_000), 0.95, 'goodput');
});

test('an overload of commands outlasts a change of leader', () => {
  const { clock, client } = start();
  const calls = client.offer(50, 50_000, () => ({ kind: 'command', costMs: 200, timeoutMs }));
  clock.run(40_000);
  client.changeLeader();
  clock.run(10_000);
  assertAtLeast(goodput(calls, 43_000, 50_000), 0.9, 'goodput');
});

test('an overload of impatient callers ends no patient command that has waited for a leader', () => {
  const { clock, client } = start();
  client.offer(20, 10_000, () => ({ kind: 'command', costMs: 200, timeoutMs: 1_000 }));
  clock.run(10_000);
  client.loseLeader();
  const patient = repeat(50, () => client.call({ kind: 'command', costMs: 0.1, timeoutMs }));
  clock.run(2_000);
  client.changeLeader();
  clock.run(1_000);
  assert.equal(new Set(outcomesOf(patient)), new Set(['ok']));
});

test('a command that a former leader has received is never ended early', () => {
  const { clock, client } = start();
  const calls = client.offer(50, 3_100, () => ({ kind: 'command', costMs: 200, timeoutMs }));
  clock.run(3_400);
  client.changeLeader();
  clock.run(5_000);
  const unknown = calls.filter(({ outcome }) => outcome === 'OutcomeUnknown');
  assert.ok(unknown.length > 100 && unknown.every((call) => (call.endedAtMs ?? 0) >= call.calledAtMs + timeoutMs));
});

test('neither is one that waits for the next leader in a lasting overload', () => {
  for (let gapMs = 0; gapMs < timeoutMs; gapMs += 250) {
    const { clock, client } = start();
    const calls = client.offer(20, 25_000, () => ({ kind: 'command', costMs: 200, timeoutMs }));
    clock.run(20_000);
    client.loseLeader();
    clock.run(gapMs);
    client.changeLeader();
    clock.run(5_000);
    const failed = calls.filter(({ sentAtMs, outcome = 'ok' }) => sentAtMs !== undefined && outcome !== 'ok');
    assert.ok(
      failed.length > 0 && failed.every((call) => (call.endedAtMs ?? 0) >= call.calledAtMs + timeoutMs),
      `${gapMs}`,
    );
  }
});

test('the advised limit suits the most patient callers', () => {
  const { clock, client } = start();
  repeat(100, () => client.call({ kind: 'command', costMs: 100, timeoutMs: 20_000 }));
  client.call({ kind: 'command', costMs: 100, timeoutMs: 500 });
  clock.run(20_000);
  assert.match(client.warnings.join(), /set maxPendingCalls to (49|50)\./);
});

test('a single slow call, and an abort behind fast calls, get no warning', () => {
  const { clock, client } = start();
  const slow = client.call({ kind: 'query', costMs: 5_000, timeoutMs });
  clock.run(10_000);
  const fast = repeat(5, () => client.call({ kind: 'command', costMs: 2, timeoutMs, abortAfterMs: 3 }));
  clock.run(100);
  assert.equal([slow.outcome, fast[4]?.outcome, client.warnings], ['Timeout', 'OutcomeUnknown', []]);
});

test('the warning names a call that is still running', () => {
  const { clock, client } = start();
  client.call({ kind: 'command', name: 'ping', costMs: 1, timeoutMs });
  client.call({ kind: 'command', name: 'import', costMs: 9_000, timeoutMs });
  client.call({ kind: 'command', name: 'ping', costMs: 1, timeoutMs });
  clock.run(timeoutMs);
  assert.match(client.warnings.join(), 'The costliest call is import().');
});

test('a suspended overload does not end cheap commands that have waited for a leader', () => {
  const kind = 'command';
  const { clock, client } = start({ roundTripMs: 140 });
  const cheap = { kind, costMs: 0.1, timeoutMs: 500 } as const;
  client.offer(20, 12_000, () => cheap);
  for (let atMs = 1_013; atMs < 10_000; atMs += 500)
    clock.after(atMs, () => client.call({ kind, costMs: 400, timeoutMs }));
  clock.run(10_200);
  client.loseLeader();
  const waiting = repeat(50, () => client.call(cheap));
  clock.run(260);
  client.changeLeader();
  clock.run(timeoutMs);
  assert.equal(new Set(outcomesOf(waiting)), new Set(['ok']));
});

test.run();
