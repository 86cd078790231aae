/** No upgrade and no start keeps a field's former type in silence. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFINED, type DefinedMachine } from '../../src/consensus/state-machine/state-machine.ts';
import { encodeCall } from '../../src/definitions/format.ts';
import { Moment } from '../../src/definitions/snapshots/history.ts';
import { decodeSnapshot, encodeSnapshot } from '../../src/definitions/snapshots/snapshot.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { assertShort } from '../support/short-errors.ts';
import { readProjectFile } from '../support/project/repository.ts';

const test = suite('a field whose declared type changes');

type State = Record<string, unknown>;
const commands = { assign: (state: State, fields: State) => void Object.assign(state, fields) };
const define = (state: State, more = {}) =>
  defineStateMachine({ name: 'types', state: () => state, commands, ...more });
const keep = (state: State) => state;

const OBJECTS = {
  Object: {},
  Array: [],
  Map: new Map(),
  Set: new Set(),
  Date: new Date(0),
  Instant: new Temporal.Instant(0n),
  PlainDate: new Temporal.PlainDate(2030, 1, 1),
  Buffer: Buffer.of(1),
  Uint8Array: Uint8Array.of(1),
  Uint32Array: Uint32Array.of(1),
};
const { Date: date, Instant: instant, Uint8Array: narrow, Uint32Array: wide } = OBJECTS;
const PAIRS = Object.entries(OBJECTS).flatMap(([from, former]) =>
  Object.entries(OBJECTS).map(([to, present]) => {
    const fits = from === to || (from === 'Buffer' && to === 'Uint8Array');
    return { from, former, to, present, fits };
  }),
);

function snapshotOf(state: State, assigned: State = {}, format: 3 | 5 = 5): Uint8Array {
  const replica = define(state)();
  replica.apply(encodeCall('assign', [assigned], 0, format), { index: 1, term: 1 });
  return replica.snapshot();
}

/** Starts from the snapshot, and tries the upgrade if there is one. Returns the refusal or the warnings. */
function outcomeOf(snapshot: Uint8Array, definition: ReturnType<typeof define>): string {
  const replica = definition();
  const defined = Reflect.get(replica, DEFINED) as DefinedMachine;
  const warnings: string[] = [];
  defined.warnWith((_, message) => warnings.push(`warned: ${message}`));
  try {
    replica.restore(snapshot);
    defined.prepareUpgrade(false, 0);
    return warnings.join('\n');
  } catch (error) {
    assertShort((error as Error).message);
    return `refused: ${(error as Error).message}`;
  }
}

const upgrade = (former: State, present: State, more = {}, assigned?: State) =>
  outcomeOf(snapshotOf(former, assigned), define(present, { version: 2, previous: define(former), ...more }));
const restart = (former: State, present: State, assigned?: State) =>
  outcomeOf(snapshotOf(former, assigned), define(present));

test('an upgrade is refused, with or without migrate or previous, and so is a start without a new version', () => {
  for (const { from, former: a, to, present, fits } of PAIRS) {
    const expected = fits ? /^$/ : new RegExp(`^refused: .*state\\.a .*the type ${from},.* declares ${to}\\..*migrate`);
    for (const more of [{}, { migrate: keep }, { previous: undefined }])
      assert.match(upgrade({ a }, { a: present }, more), expected);
    assert.match(restart({ a }, { a: present }), expected);
    assert.is(upgrade({ a }, { a: present }, { migrate: () => ({ a: present }) }), '');
  }
});

test('that holds at any depth, where arrays and objects are exchangeable', () => {
  for (const { from, former, to, present, fits } of PAIRS) {
    const isJson = [from, to].every((type) => type === 'Object' || type === 'Array');
    const expected = fits || isJson ? /^$/ : new RegExp(`^refused: .*state\\.a\\.b\\.c would have the type ${from},`);
    assert.match(upgrade({ a: { b: { c: former } } }, { a: { b: { c: present } } }), expected);
  }
  assert.match(upgrade({ a: { b: [] } }, { a: { b: date } }, {}, { a: { b: {} } }), /^refused/);
});

test('a Buffer and a Uint8Array both count as the former bytes', () => {
  assert.match(upgrade({ a: narrow }, { a: wide }, {}, { a: OBJECTS.Buffer }), /^refused/);
  assert.match(restart({ a: OBJECTS.Buffer }, { a: wide }, { a: narrow }), /^refused/);
  assert.is(upgrade({ a: OBJECTS.Buffer }, { a: OBJECTS.Buffer }, {}, { a: narrow }), '');
});

test('the type of a skipped version counts too', () => {
  const second = define({ a: narrow }, { version: 2, previous: define({}) });
  assert.match(outcomeOf(snapshotOf({}), define({ a: wide }, { version: 3, previous: second })), /^refused.*state\.a/);
});

test('a value that a command has given another type needs no conversion', () => {
  for (const change of [upgrade, (former: State, now: State, _: object, set: State) => restart(former, now, set)])
    for (const a of ['never', null, OBJECTS.PlainDate]) {
      assert.is(change({ a: instant }, { a: instant }, {}, { a }), '');
      assert.is(change({ a: date }, { a: instant }, {}, { a }), '');
    }
});

test('a field that may hold either type gets a warning', () => {
  for (const change of [upgrade, restart]) {
    assert.match(change({ a: date }, { a: 'never' }), /^warned: .*state\.a keeps the type Date.*primitive.*migrate/);
    assert.match(change({ a: 0 }, { a: instant }), /^warned: .*keeps the type primitive.*Instant/);
    assert.match(change({ a: null }, { a: new Map() }), /^warned: .*keeps the type null.*Map/);
    for (const a of ['', null]) assert.is(change({ a: 0 }, { a }), '');
  }
});

test('an older snapshot lacks the declaration, so it gets only a warning', () => {
  const asOf400 = (state: State) => {
    const snapshot = { ...decodeSnapshot(snapshotOf(state)), types: new Map([['a', 'single value']]) };
    return Buffer.concat([...encodeSnapshot(snapshot, new Moment())]);
  };
  for (const snapshot of [asOf400({ a: narrow }), snapshotOf({ a: narrow }, {}, 3)]) {
    assert.match(outcomeOf(snapshot, define({ a: wide })), /^warned: .*state\.a keeps the type Uint8Array/);
    for (const a of [narrow, null]) assert.is(outcomeOf(snapshot, define({ a })), '');
  }
  assert.is(outcomeOf(asOf400({ a: new Map() }), define({ a: 0 })), '', 'a command has stored the collection');
  assert.match(outcomeOf(asOf400({ a: narrow }), define({ a: new Map() })), /^refused/);
});

test('a stored snapshot keeps the names of its types', () => {
  const { snapshot } = JSON.parse(readProjectFile('test/definitions/declared-types.json') ?? '') as {
    snapshot: string;
  };
  const state = { ...OBJECTS, count: 0, nothing: null };
  assert.is(outcomeOf(Buffer.from(snapshot), define(state)), '');
  assert.match(outcomeOf(Buffer.from(snapshot), define({ ...state, Uint8Array: wide })), /^refused/);
  assert.equal(
    [...(decodeSnapshot(snapshotOf(state)).types ?? [])],
    [...(decodeSnapshot(Buffer.from(snapshot)).types ?? [])],
  );
});

test.run();
