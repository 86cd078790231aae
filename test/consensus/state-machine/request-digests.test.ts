/** Request ids whose results are dropped keep a digest for ten minutes, by the clocks of the callers. */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { sealRules } from '../../../src/consensus/state-machine/envelope.ts';
import { RULES_WITH_TIMES } from '../../../src/base/versions/envelope-rules.ts';
import { RequestDigests } from '../../../src/consensus/state-machine/request-digests.ts';
import { MAX_REQUEST_IDS } from '../../../src/consensus/state-machine/request-id-table.ts';
import { createReplicatedTester, seal, type ReplicatedTester } from './replicated-tester.ts';

const test = suite('state machine: digests of request ids');

const NOON = 1_800_000_000;
const LIMITS = { outcomes: 3, digests: 6 };

const bytesOf = ({ state }: ReplicatedTester) => Buffer.concat([...state.capture().serialize()]);

/** One session. Each write says what became of it. */
function createCaller(limits = LIMITS) {
  const create = () => createReplicatedTester(undefined, undefined, limits);
  let sequence = 0;
  const next = (requestId: string, unixSeconds?: number) => {
    sequence += 1;
    return { session: 1, sequence, lowestUnanswered: sequence, requestId, unixSeconds };
  };
  const caller = {
    tester: create(),
    write(requestId: string, unixSeconds?: number) {
      const { index, refusal } = caller.tester.write(next(requestId, unixSeconds));
      return refusal ?? (index === caller.tester.state.appliedIndex ? 'ran' : 'first result');
    },
    fill(count: number, timeOf: (position: number) => number | undefined) {
      const writes = Array.from({ length: count }, (_, position) => next(`other-${sequence}`, timeOf(position)));
      caller.tester.applyAll(writes.map(seal));
    },
    restart() {
      const bytes = bytesOf(caller.tester);
      const { description } = caller.tester.state.capture();
      caller.tester = create();
      assert.ok(caller.tester.state.restore(bytes, description));
    },
  };
  caller.tester.open(1);
  return caller;
}

/** Every id that ran, with its time. Nothing is ever removed but by age. */
function createModel() {
  const ran: { id: string; seconds: number | null }[] = [];
  let latest: number | null = null;
  let behind: number[] = [];
  const setTimes = (seconds: number, isMeant: (old: number | null) => boolean) => {
    for (const each of ran.slice(latest === null ? -LIMITS.outcomes : 0))
      if (isMeant(each.seconds)) each.seconds = seconds;
    latest = seconds;
    behind = [];
  };
  const advance = (seconds: number) => {
    if (latest === null || seconds >= latest) setTimes(seconds, () => latest === null);
    else if (seconds - Math.min(...behind) > 600) setTimes(seconds, (old) => old !== null);
    else behind.push(seconds);
    for (const each of ran) if ((latest ?? 0) - (each.seconds ?? 0) > 600) each.seconds = null;
  };
  return (id: string, seconds?: number) => {
    if (seconds !== undefined) advance(seconds);
    const position = ran.findLastIndex((each) => each.id === id);
    const later = position === -1 ? Infinity : ran.length - 1 - position;
    if (later < LIMITS.outcomes) return 'first result';
    if (later < LIMITS.outcomes + LIMITS.digests && ran[position]?.seconds !== null) return 'alreadyProcessed';
    ran.push({ id, seconds: latest });
    return 'ran';
  };
}

const stepOf = (move: fc.Arbitrary<number>) =>
  fc.record({ id: fc.nat(14), move, hasTime: fc.nat(9).map(Boolean), restarts: fc.nat(4).map((n) => n === 0) });

test('ids behave as in a plain model, across snapshots, restarts and clocks that jump', async () => {
  const move = fc.oneof(
    { weight: 6, arbitrary: fc.constantFrom(0, 1, 7, 100, 300) },
    fc.constantFrom(599, 600, 601, -1, -30, -601, -3_600, 86_400, -86_400),
  );
  const seen = new Set<string>();
  const property = fc.property(fc.nat(8), fc.array(stepOf(move), { minLength: 40, maxLength: 80 }), (old, steps) => {
    const model = createModel();
    const running = createCaller();
    const restarted = createCaller();
    let clock = NOON;
    for (const [position, step] of steps.entries()) {
      clock += step.move;
      const write = [`id-${step.id}`, step.hasTime && position >= old ? clock : undefined] as const;
      const expected = model(...write);
      seen.add(expected);
      assert.equal([running.write(...write), restarted.write(...write)], [expected, expected]);
      if (step.restarts) restarted.restart();
    }
    assert.ok(bytesOf(running.tester).equals(bytesOf(restarted.tester)));
    assert.is(running.tester.state.digest(), restarted.tester.state.digest());
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
  assert.is(seen.size, 3);
});

test('with a right clock no id runs twice within ten minutes, although other envelopes have waited for long', async () => {
  const steps = fc.array(fc.tuple(stepOf(fc.nat(200)), fc.constantFrom(0, 0, 0, 5, 900, 7_200)), { minLength: 60 });
  const property = fc.property(steps, (given) => {
    const caller = createCaller({ outcomes: 2, digests: 1_000 });
    const ranAt = new Map<number, number>();
    let clock = NOON;
    for (const [{ id, move, restarts }, waited] of given) {
      clock += move;
      if (waited > 0) caller.fill(1, () => clock - waited);
      if (caller.write(`id-${id}`, clock) === 'ran') {
        assert.ok(clock - (ranAt.get(id) ?? 0) > 600);
        ranAt.set(id, clock);
      }
      if (restarts) caller.restart();
    }
  });
  await fc.assert(property, { seed: 2, numRuns: 100 });
});

test('a write from a far future does not keep later digests for ever', () => {
  const caller = createCaller({ outcomes: 1, digests: 1_000 });
  caller.write('future', NOON + 10 ** 9);
  caller.write('mine', NOON);
  caller.fill(3, (position) => NOON + 301 * (position + 1));
  assert.is(caller.write('mine', NOON + 903), 'alreadyProcessed');
  assert.is(caller.write('mine', NOON + 1_300), 'ran');
});

test('no clock stops a write', () => {
  const caller = createCaller();
  for (const seconds of [0, -5, 2 ** 32, 8.64e12, Number.NaN, NOON]) {
    assert.is(caller.write(`at ${seconds}`, seconds), 'ran');
    caller.restart();
  }
});

test('entries without a time keep their results, also an id that ran twice, and their snapshots keep format 3', () => {
  const caller = createCaller();
  caller.write('twice');
  caller.fill(3, () => undefined);
  assert.is(caller.write('twice'), 'ran');
  assert.match(bytesOf(caller.tester).toString(), /^\{"format":3,/);
  caller.tester.applyAll([sealRules(RULES_WITH_TIMES - 1)]);
  assert.not.ok(caller.tester.state.takesTimes);
  caller.tester.applyAll([sealRules(RULES_WITH_TIMES)]);
  caller.restart();
  assert.ok(caller.tester.state.takesTimes);
  caller.fill(3, () => NOON);
  assert.is(caller.write('twice', NOON), 'alreadyProcessed');
});

test('below 100,000 ids in ten minutes, a snapshot grows by less than a byte an id', () => {
  const sizeWith = (timeOf: (position: number) => number | undefined) => {
    const caller = createCaller({ outcomes: MAX_REQUEST_IDS, digests: 8_000_000 });
    caller.fill(MAX_REQUEST_IDS + 5_000, timeOf);
    return bytesOf(caller.tester).length;
  };
  const growth = sizeWith((position) => NOON + Math.floor(position / 166)) - sizeWith(() => undefined);
  assert.ok(growth > 0 && growth < 5_000, `${growth} bytes`);
});

test('a set of many chunks has exactly its newest ids, also after a capture from which it has moved on', () => {
  const digests = new RequestDigests();
  const add = (from: number, to: number) => {
    for (let number = from; number < to; number += 1) {
      digests.add(`id-${number}`);
      digests.keepNewest(20_000);
    }
  };
  const kept = (set: RequestDigests) =>
    Array.from({ length: 70_000 }, (_, number) => number).filter((number) => set.has(`id-${number}`));
  const ends = (numbers: number[]) => [numbers.length, numbers[0], numbers.at(-1)];
  add(0, 30_000);
  const slices = digests.capture();
  add(30_000, 60_000);
  assert.equal(ends(kept(digests)), [20_000, 40_000, 59_999]);
  digests.keepNewest(0);
  add(60_000, 60_002);
  assert.equal(kept(digests), [60_000, 60_001]);
  assert.equal(ends(kept(new RequestDigests(Buffer.concat([...slices()])))), [20_000, 10_000, 29_999]);
});

test.run();
