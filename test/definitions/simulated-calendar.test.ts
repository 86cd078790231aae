/** `simulate()` meets the calendar, and generates, compares and keeps Temporal values and typed arrays. */
import { deepStrictEqual } from 'node:assert/strict';
import { runInThisContext } from 'node:vm';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { z } from 'zod';
import { createRandom } from '../../src/base/random/random.ts';
import { defineStateMachine, type StandardSchema } from '../../src/definitions/state-machine.ts';
import { leafTypeOf, needsFormat5 } from '../../src/definitions/values/leaves.ts';
import { simulate } from '../../src/simulation/testing.ts';
import { ArgumentValues } from '../../src/simulation/workloads/generated/argument-values.ts';
import { ValuePool } from '../../src/simulation/workloads/generated/value-pool.ts';
import { drawStartUnixMs } from '../../src/simulation/workloads/start-times.ts';
import { toSource, type SimulatedCall } from '../../src/simulation/workloads/user-calls.ts';
import { drawsOf } from '../../src/simulation/workloads/user-options.ts';
import { exactly, newValues } from '../support/machines/agenda-machine.ts';

const test = suite('the calendar in simulate()');

function valuesOf(schema: StandardSchema, count = 10, state = {}): unknown[] {
  const random = drawsOf(createRandom(1));
  const values = new ArgumentValues('value', schema);
  return Array.from({ length: count }, () =>
    values.draw(random, new ValuePool(random, state).forCall(random, Date.UTC(2030, 0))),
  );
}

test('runs begin in the first week of 2030, or within a day before the end of a month or a change of the clocks', () => {
  const reached = new Set<string>();
  for (let seed = 0; seed < 500; seed += 1) {
    const start = Temporal.Instant.fromEpochMilliseconds(drawStartUnixMs(seed)).toZonedDateTimeISO('UTC');
    const later = start.add({ hours: 24 });
    const zone = ['Europe/Berlin', 'America/New_York'].find(
      (each) => start.withTimeZone(each).offset !== later.withTimeZone(each).offset,
    );
    assert.ok(start.year === 2030 && (zone !== undefined || later.month !== start.month || start.dayOfYear <= 7));
    reached.add(start.dayOfYear <= 7 ? 'first week' : `${zone ?? 'end'} ${start.month}`);
  }
  assert.is(reached.size, 1 + 12 + 4);
});

test('runs with operations begin on 1 January 2030', () => {
  const stateMachine = defineStateMachine({ name: 'idle', state: () => ({}), commands: { pass: () => undefined } });
  for (let from = 1; from <= 4; from += 1) {
    let earliest = Infinity;
    simulate({
      stateMachine,
      operations: (_, calls) => calls.pass(),
      postconditions: { time: ({ now }) => Boolean((earliest = Math.min(earliest, now))) },
      from,
      seeds: 1,
      nodes: 1,
    });
    assert.match(new Date(earliest).toISOString(), /^2030-01-01T00:/);
  }
});

test('some days are 29 February 2032, and a stored day is offered as its string', () => {
  for (const schema of [z.iso.date(), z.instanceof(Temporal.PlainDate)]) {
    const days = valuesOf(schema, 200, { value: Temporal.PlainDate.from('2040-05-06') }).map(String);
    assert.ok(['2032-02-29', '2040-05-06', '2030-01-02'].every((day) => days.includes(day)));
  }
});

test('each new type is generated where a schema refuses the others, and nowhere else', () => {
  for (const { constructor: Class } of newValues())
    assert.ok(
      valuesOf(z.instanceof(Class as typeof Object)).every((value) => value instanceof Class),
      Class.name,
    );
  const day = z.instanceof(Temporal.PlainDate);
  const stay = z.object({ from: day, to: day, grace: z.instanceof(Temporal.Duration).optional() });
  const stays = valuesOf(
    stay.refine(({ from, to }) => Temporal.PlainDate.compare(from, to) < 0),
    30,
  );
  assert.ok(stays.filter((each) => each === undefined).length < 3);
  assert.ok(stays.some((each) => (each as { grace?: unknown } | undefined)?.grace !== undefined));
  for (const schema of [z.unknown(), z.custom((value) => typeof value === 'object')])
    assert.not(valuesOf(schema, 100).some((value) => needsFormat5(leafTypeOf(value))));
});

test('a run forgets the types that the former one has found, so that its seed replays alone', () => {
  const values = new ArgumentValues('value', z.instanceof(Temporal.Instant));
  const drawRun = (): unknown[] => {
    const random = drawsOf(createRandom(1));
    values.beginRun();
    return [String(values.draw(random, new ValuePool(random, {}).forCall(random, 0))), random.fraction()];
  };
  assert.equal(drawRun(), drawRun());
});

test('a field that takes anything gets no new type while a rule over other fields refuses the value', () => {
  const n = z.int();
  const ascending = z
    .object({ a: n, b: n, c: n, d: n, note: z.unknown(), tags: z.array(z.custom((tag) => typeof tag === 'object')) })
    .refine(({ a, b, c, d }) => a < b && b < c && c < d);
  const values = valuesOf(z.object({ ascending }), 100) as ({ ascending: z.infer<typeof ascending> } | undefined)[];
  const places = values.flatMap((each) => (each ? [each.ascending.note, ...each.ascending.tags] : []));
  assert.ok(places.length > 50);
  assert.not(places.some((value) => needsFormat5(leafTypeOf(value))));
});

test('a command that takes each day for 24 hours fails, with calls that can be kept', () => {
  const stateMachine = defineStateMachine({
    name: 'hotel',
    state: () => ({ departure: null as Temporal.ZonedDateTime | null }),
    args: { book: { day: z.instanceof(Temporal.PlainDate) } },
    commands: {
      book(state, day: Temporal.PlainDate) {
        state.departure = day.toZonedDateTime({ timeZone: 'Europe/Berlin', plainTime: '15:00' }).add({ hours: 24 });
      },
    },
  });
  const invariants = {
    'guests leave at 15:00': ({ departure }: { departure: { hour: number } | null }) => (departure?.hour ?? 15) === 15,
  };
  const { failure } = simulate({ stateMachine, invariants, seeds: 5, nodes: 1 });
  assert.match(failure?.message ?? '', /book\(Temporal\.PlainDate 2030-(03-30|10-26)\)/);
  const calls = runInThisContext(failure?.callsSource ?? '') as SimulatedCall[];
  assert.is(simulate({ stateMachine, invariants, calls }).failure?.check, failure?.check);
});

test('the source of calls keeps each value', () => {
  const [call] = runInThisContext(
    toSource([{ command: 'keep', args: newValues(), index: 1, now: 0 }]),
  ) as SimulatedCall[];
  deepStrictEqual(exactly(call?.args), exactly(newValues()));
});

test('a stable query is compared by the content of its Temporal values', () => {
  const options = {
    name: 'shop',
    state: () => ({ opens: Temporal.PlainTime.from('09:00') }),
    args: { pass: {}, opens: {} },
    commands: { pass: () => undefined },
    queries: { opens: ({ opens }: { opens: Temporal.PlainTime }) => ({ opens }) },
  };
  const checkWith = (minutes: number) => {
    const migrate = ({ opens }: { opens: Temporal.PlainTime }) => ({ opens: opens.add({ minutes }) });
    const stateMachine = defineStateMachine({ ...options, version: 2, previous: defineStateMachine(options), migrate });
    return simulate({ stateMachine, fromPrevious: true, stableQueries: ['opens'], seeds: 1, nodes: 1 }).failure?.check;
  };
  assert.equal([checkWith(0), checkWith(1)], [undefined, 'upgrade']);
});

test.run();
