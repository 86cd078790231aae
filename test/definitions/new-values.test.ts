/** Temporal values and typed arrays: in calls, hashes, snapshots and replays, and in the formats that refuse them. */
import { deepStrictEqual, rejects } from 'node:assert/strict';
import { inspect, isDeepStrictEqual } from 'node:util';
import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFINED } from '../../src/consensus/state-machine/state-machine.ts';
import { callText } from '../../src/definitions/calls/call-text.ts';
import { formatOfCall, UnreadableData } from '../../src/definitions/format-rules.ts';
import {
  BuiltInCommand,
  decodeValue,
  encodeCall,
  type Failure,
  type FormatVersion,
} from '../../src/definitions/format.ts';
import { DefinedReplica } from '../../src/definitions/replica.ts';
import { compareSnapshots } from '../../src/definitions/snapshots/snapshot.ts';
import { readStatePage } from '../../src/definitions/state-pages.ts';
import { copy, defineStateMachine } from '../../src/definitions/state-machine.ts';
import { hashValue } from '../../src/definitions/values/hash-value.ts';
import { toJsonValue } from '../../src/definitions/values/json-value.ts';
import { LEAF_TYPES, leafTypeOf, needsFormat5 } from '../../src/definitions/values/leaves.ts';
import type { ClusterError } from '../../src/index.ts';
import { withCluster } from '../support/clusters.ts';
import { runsOf } from '../support/in-full.ts';
import agenda, { agendaAt, exactly, newValues } from '../support/machines/agenda-machine.ts';
import { command, query, restoredFrom } from './replicas.ts';

const test = suite('Temporal values and typed arrays');
const AT = { index: 7, term: 1 };
const day = Temporal.PlainDate.from('2030-03-31');

/** Runs one command on the state `{ value }`. */
function run(handler: (state: { value: never }) => unknown, value: unknown = null, format: FormatVersion = 5) {
  const state = () => ({ value: value as never });
  const replica = new DefinedReplica(defineStateMachine({ name: 'one', state, commands: { handler } }));
  const outcome = replica.apply(encodeCall('handler', [], 0, format), AT);
  const { message } = outcome as Partial<Failure>;
  return { replica, outcome, message: message ?? '', hash: replica[DEFINED].writeHashAt(AT.index) };
}

const store = (value: unknown, format?: FormatVersion) =>
  run((state) => void (state.value = value as never), null, format);

const nanoseconds = fc.oneof(fc.bigInt(-2n, 2n), fc.bigInt(-(10n ** 19n), 10n ** 19n));
const zones = fc.constantFrom('UTC', '+00:00', '-03:30', 'Europe/Berlin', 'Africa/Monrovia', 'Asia/Calcutta');
const calendars = fc.constantFrom('iso8601', 'gregory', 'hebrew', 'japanese');
const zoned = fc.tuple(nanoseconds, zones, calendars).map((parts) => new Temporal.ZonedDateTime(...parts));
const durations = fc
  .tuple(fc.constantFrom(1, -1), fc.array(fc.constantFrom(0, 0, 1, 60, 1_500), { maxLength: 10 }))
  .map(([sign, units]) => new Temporal.Duration(...units.map((each) => sign * each)));
const numbers = fc.array(fc.oneof(fc.nat(2), fc.double()), { maxLength: 4 });
const ARBITRARIES: Record<string, fc.Arbitrary<object>> = {
  Instant: zoned.map((each) => each.toInstant()),
  ZonedDateTime: zoned,
  PlainDate: zoned.map((each) => each.toPlainDate()),
  PlainTime: zoned.map((each) => each.toPlainTime()),
  PlainDateTime: zoned.map((each) => each.toPlainDateTime()),
  PlainYearMonth: zoned.map((each) => each.toPlainDate().toPlainYearMonth()),
  PlainMonthDay: zoned.map((each) => each.toPlainDate().toPlainMonthDay()),
  Duration: durations,
};
for (const { constructor: Class } of newValues().filter((each) => ArrayBuffer.isView(each))) {
  const elements: fc.Arbitrary<unknown[]> = Class.name.startsWith('Big')
    ? fc.array(fc.bigInt(), { maxLength: 4 })
    : numbers;
  ARBITRARIES[Class.name] = elements.map((each) => (Reflect.construct(Class, [each]) as Int8Array).subarray(1));
}

/** The bits of a NaN do not count. */
const contentOf = (value: object): unknown =>
  ArrayBuffer.isView(value) ? [value.constructor, [...(value as Int8Array)]] : exactly(value);

test('the generators and the fixture have every type', () => {
  const names = LEAF_TYPES.filter(needsFormat5).map(({ name }) => name);
  assert.equal([Object.keys(ARBITRARIES), newValues().map((each) => leafTypeOf(each)?.name)], [names, names]);
});

test('each value survives a call, an error, a snapshot and a replay, and only equal values have equal hashes', async () => {
  const seen = new Map<number | null, unknown>();
  for (const values of Object.values(ARBITRARIES)) {
    const property = fc.property(values, (value) => {
      const one = new DefinedReplica(agenda);
      const replayed = new DefinedReplica(agenda);
      const result = command(one, 'keep', value) as object;
      const hash = one[DEFINED].writeHashAt(AT.index);
      command(replayed, 'keep', result);
      assert.equal([replayed[DEFINED].writeHashAt(AT.index), replayed.snapshot()], [hash, one.snapshot()]);
      const [restored] = query(restoredFrom(one.snapshot(), agenda), 'values') as [object];
      const { fields = '' } = one.apply(encodeCall('refuse', [value]), AT) as Failure;
      for (const each of [result, restored, (decodeValue(fields) as { value: object }).value])
        deepStrictEqual(contentOf(each), contentOf(value));
      assert.ok(isDeepStrictEqual(seen.getOrInsert(hash, contentOf(value)), contentOf(value)), 'a collision');
    });
    await fc.assert(property, { seed: 5, numRuns: runsOf(200) });
  }
});

test('a large typed array is stored in pieces, and all NaNs get the same bits', () => {
  const large = Float64Array.from({ length: 200_001 }, (_, at) => at / 3);
  const { replica } = store(large);
  assert.match(Buffer.from(replica.snapshot()).toString(), '\n(Float64Array\n');
  const restored = store(null).replica;
  restored.restore(replica.snapshot());
  deepStrictEqual(restored.state(), { value: large });
  const nans = [0x7ff8n << 48n, 0xfff8n << 48n, (0x7ffcn << 48n) + 1n].map((bits) =>
    store(new Float64Array(BigUint64Array.of(bits).buffer)),
  );
  assert.is(new Set(nans.map((each) => `${each.hash} ${each.replica.snapshot().join()}`)).size, 1);
});

test('a read changes no hash, a change in place counts and is undone, and a difference has its path', () => {
  for (const value of newValues()) assert.is(run((state) => void (state.value = copy(state.value)), value).hash, 0);
  assert.is.not(run((state) => ((state.value as Int32Array)[0] = 2), Int32Array.of(1)).hash, 0);
  assert.is.not(run((state) => void (state.value = Uint32Array.of(1) as never), Int32Array.of(1)).hash, 0);
  const undone = run((state) => (((state.value as Int32Array)[0] = 2), JSON.parse('') as unknown), Int32Array.of(1));
  deepStrictEqual(undone.replica.state(), { value: Int32Array.of(1) });
  const snapshots = [day, day.add({ days: 1 })].map((each) => store({ day: each }).replica.snapshot()) as [
    Uint8Array,
    Uint8Array,
  ];
  assert.is(compareSnapshots(...snapshots), 'state.value.day');
  assert.throws(() => hashValue(new WeakSet()), /a known type/);
});

test('a query changes only its own copy of a typed array', () => {
  const state = () => ({ scores: Int32Array.of(2, 1) });
  const queries = { sorted: ({ scores }: { scores: Int32Array }) => scores.sort() };
  const replica = defineStateMachine({ name: 'scores', state, commands: {}, queries })();
  deepStrictEqual([query(replica, 'sorted'), replica.state()], [Int32Array.of(1, 2), state()]);
});

test('the values of another realm are taken, but no polyfill, subclass, key or further field', () => {
  for (const source of ['Temporal.PlainDate.from("2030-03-31")', 'Int16Array.of(1)']) {
    const { value } = store(runInNewContext(source)).replica.state() as { value: unknown };
    assert.ok(value instanceof Temporal.PlainDate || value instanceof Int16Array);
  }
  class PlainDate {
    readonly [Symbol.toStringTag] = 'Temporal.PlainDate';
    readonly calendarId = 'iso8601';
  }
  assert.match(store(new PlainDate()).message, /state\.value is an instance of PlainDate.*global Temporal/);
  class Vector extends Float32Array {}
  for (const wrong of [new Vector(1), new DataView(new ArrayBuffer(1)), new ArrayBuffer(1)])
    assert.match(store(wrong).message, /cannot be replicated.*typed arrays/);
  const asKey = /state\.value has a Temporal\.PlainDate as a key or an element.*Use its string/;
  for (const keyed of [new Map([[day, 1]]), new Set([day])]) assert.match(store(keyed).message, asKey);
  assert.match(run((state) => void (state.value as Set<unknown>).add(day), new Set()).message, asKey);
  assert.match(run((state) => void (state.value as Map<unknown, 1>).set(day, 1), new Map()).message, asKey);
  assert.match(store(Object.assign(day.add({ days: 1 }), { note: 1 })).message, /state\.value\.note is not stored/);
});

test('a value that no format stores gets no advice to upgrade', () => {
  for (const value of [new URL('http://localhost/'), new DataView(new ArrayBuffer(1)), isNaN]) {
    const { replica, outcome, message } = store(value, 4);
    assert.match(message, 'cannot be replicated');
    assert.is((replica[DEFINED].withFrames(outcome, AT.index) as Failure).message, message);
  }
});

test('an earlier format refuses them in its own words, and only the caller learns of the upgrade', () => {
  const former =
    'which cannot be replicated. Use primitives, plain objects, arrays, Map, Set, Date, Uint8Array or Buffer.';
  for (const format of [1, 2, 3, 4] as const)
    for (const value of [Object.assign(day.add({ days: 1 }), { note: 1 }), Int16Array.of(1)]) {
      const uses = {
        'state.value': store(value, format),
        result: run(() => value, null, format),
        value: run(() => void copy(value), null, format),
      };
      for (const [path, { replica, outcome, message }] of Object.entries(uses)) {
        assert.is(message, `${path} is an instance of ${value.constructor.name}, ${former}`);
        assert.match((replica[DEFINED].withFrames(outcome, AT.index) as Failure).message, 'run conclave upgrade');
      }
    }
  const { replica, outcome } = run(
    () => {
      throw Object.assign(new Error('Mine.'), { day });
    },
    null,
    4,
  );
  assert.equal(
    [outcome, (replica[DEFINED].withFrames(outcome, AT.index) as Failure).message],
    [{ name: 'Error', message: 'Mine.' }, 'Mine.'],
  );
  assert.equal(
    [[day], ['["Leaf",']].map((args) => formatOfCall(encodeCall('keep', args, 0, 2))),
    [5, 2],
  );
});

test('the migration of an earlier format keeps its refusal too', () => {
  const options = { name: 'one', state: () => ({ isCopied: false }), commands: {} };
  const migrate = () => {
    try {
      return { isCopied: copy(day).equals(day) };
    } catch {
      return { isCopied: false };
    }
  };
  const second = defineStateMachine({ ...options, version: 2, previous: defineStateMachine(options), migrate });
  for (const format of [4, 5] as const) {
    const replica = second();
    replica.apply(encodeCall(BuiltInCommand.upgrade, [{ from: 1, through: [], to: 2, commands: [] }], 0, format), AT);
    assert.equal(replica.state(), { isCopied: format === 5 });
  }
});

test('proposed bytes of an earlier format cannot bring them in', () => {
  const entry = Buffer.from(encodeCall('keep', [day])).toString();
  const outcome = agenda().apply(Buffer.from(entry.replace('conclave/5', 'conclave/4')), AT);
  assert.is((outcome as Failure).message, 'Unknown type Leaf');
});

test('a time zone that this Node lacks ends the replica, instead of failing the command', () => {
  const entry = Buffer.from(encodeCall('keep', [day.toZonedDateTime('Europe/Berlin')])).toString();
  assert.throws(
    () => agenda().apply(Buffer.from(entry.replace('Berlin', 'Atlantis')), AT),
    (error: Error) => error instanceof UnreadableData && error.message.includes('Europe/Atlantis'),
  );
});

test('JSON, the log, the console and Node show them', () => {
  const values = [day, Float32Array.of(0.5, Number.NaN), BigInt64Array.of(-1n), Uint8Array.of(1)];
  assert.equal(toJsonValue(values), ['2030-03-31', [0.5, 'NaN'], ['-1'], 'AQ==']);
  assert.is(
    callText(encodeCall('keep', values.slice(0, 2))),
    'keep(Temporal.PlainDate 2030-03-31, Float32Array(2) [ 0.5, NaN ])',
  );
  const state = store(day).replica.state();
  const [row] = readStatePage(state, { path: [], offset: 0, limit: 1 }).rows;
  assert.equal(
    [row?.text, row?.kind, inspect(state)],
    ['Temporal.PlainDate 2030-03-31', 'value', '{ value: Temporal.PlainDate 2030-03-31 }'],
  );
});

test('a client sends and gets them, also in a watch, an error and a dump, and its clock takes an Instant', () =>
  withCluster('values', { stateMachine: agendaAt() }, async (cluster) => {
    const client = cluster.client(agenda);
    deepStrictEqual(exactly(await client.keep(day)), exactly(day));
    await rejects(client.refuse(day), ({ cause }: ClusterError) => day.equals((cause as { value: typeof day }).value));
    for await (const values of cluster.watch(agenda).values()) {
      deepStrictEqual(exactly(values), exactly([day]));
      break;
    }
    await cluster.client(agenda, { node: 1 }).values();
    assert.match(inspect((await cluster.node(1).dump()).value), 'values: [ Temporal.PlainDate 2030-03-31 ]');
    const instant = new Temporal.Instant(5_900_000n);
    for (const now of [instant, () => instant]) assert.is(await cluster.client(agenda, { now }).now(), 5);
  }));

test.run();
