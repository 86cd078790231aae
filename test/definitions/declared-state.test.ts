/** What `state()` declares must be the same everywhere, and no start or upgrade may empty a field in silence. */
import { rejects } from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { DEFINED, type DefinedMachine } from '../../src/consensus/state-machine/state-machine.ts';
import type { Replica } from '../../src/definitions/definition.ts';
import { wrapGlobals } from '../../src/definitions/entry-globals.ts';
import { encodeCall, encodeFirstEntry } from '../../src/definitions/format.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { startTestCluster, withCluster } from '../support/clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { command, restoredFrom } from './replicas.ts';

const test = suite('the fields of state()');
let unwrap: () => void;
test.before(() => void (unwrap = wrapGlobals()));
test.after(() => unwrap());

type State = Record<string, unknown>;
type Migrate = (state: State) => State;
const AT = { index: 9, term: 1 };
const definedOf = (replica: object) => Reflect.get(replica, DEFINED) as DefinedMachine;
const commands = { assign: (state: State, fields: State) => void Object.assign(state, fields) };
const define = (state: () => State, more = {}) => defineStateMachine({ name: 'fields', state, commands, ...more });

function snapshotOf(state: State, assigned: State = {}, format: 3 | 4 = 4): Uint8Array {
  const replica = define(() => state)();
  replica.apply(encodeCall('assign', [assigned], 0, format), { index: 1, term: 1 });
  return replica.snapshot();
}

function toUpgrade(former: State, state: () => State, migrate?: Migrate, assigned?: State): Replica<State> {
  const definition = define(state, { version: 2, previous: define(() => former), migrate });
  return restoredFrom(snapshotOf(former, assigned), definition);
}

function upgraded(...given: Parameters<typeof toUpgrade>): State {
  const replica = toUpgrade(...given);
  replica.apply(must(definedOf(replica).prepareUpgrade(false, 0), 'the upgrade'), AT);
  return replica.state();
}

const UNSTABLE: Record<string, () => State> = {
  'a random id': () => ({ key: randomUUID() }),
  'the time': () => ({ key: new Date() }),
  'the year': () => ({ key: new Date().getUTCFullYear() }),
  'the day of the week': () => ({ key: new Intl.DateTimeFormat('en', { weekday: 'long', timeZone: 'UTC' }).format() }),
  'a coin toss': () => ({ key: Math.random() < 0.5 }),
  'a getter': () => ({
    get key() {
      return 0;
    },
  }),
};
const REFUSAL = /state\.key (differs between two calls|is a getter).*Write a constant.*set the field in a command/;

for (const [name, state] of Object.entries(UNSTABLE)) {
  test(`${name} is refused wherever its initial value would be used`, () => {
    const withCount = () => Object.assign(state(), { count: 0 });
    const versioned = define(state, { version: 3 });
    assert.throws(() => definedOf(define(state)()).prepareUpgrade(false, 0), REFUSAL);
    assert.throws(() => versioned().apply(encodeFirstEntry(versioned), AT), REFUSAL);
    assert.throws(() => command(define(state)(), 'assign', {}), REFUSAL);
    assert.throws(() => restoredFrom(snapshotOf({ count: 0 }), define(withCount)), REFUSAL);
    assert.throws(() => upgraded({ count: 0 }, withCount), REFUSAL);
    assert.throws(() => upgraded({ count: 0 }, withCount, (former) => former), REFUSAL);
  });

  test(`${name} is not refused if the snapshot has the field, or migrate returns it`, () => {
    const previous = define(state);
    const snapshot = snapshotOf({ key: 'stored' });
    assert.is(command(restoredFrom(snapshot, previous), 'assign', {}), undefined);
    const next = restoredFrom(snapshot, define(state, { version: 2, previous }));
    next.apply(must(definedOf(next).prepareUpgrade(false, 0), 'the upgrade'), AT);
    assert.equal(next.state(), { key: 'stored' });
    assert.equal(
      upgraded({}, state, () => ({ key: 'returned' })),
      { key: 'returned' },
    );
    const fresh = define(() => ({ key: null }), { version: 2, previous })();
    fresh.apply(must(definedOf(fresh).prepareUpgrade(false, 0), 'the first entry'), AT);
    assert.is(command(fresh, 'assign', {}), undefined);
  });
}

test('the refusal has the whole path, and a fixed date or an unused draw is none', () => {
  assert.throws(
    () => command(define(() => ({ a: [{ at: Date.now() }] }))(), 'assign', {}),
    /state\.a\[0\]\.at differs/,
  );
  assert.is(command(define(() => ({ at: new Date(5), zero: Math.floor(Math.random()) }))(), 'assign', {}), undefined);
});

test('state() may read its definition from this', () => {
  function state(this: { name: string }): State {
    return { title: this.name };
  }
  const replica = define(state)();
  command(replica, 'assign', {});
  assert.equal(replica.state(), { title: 'fields' });
});

test('a cluster refuses such a start, and the corrected definition opens the folder', () =>
  withDataDir(async (folder) => {
    const optionsFor = (name: string, value: string) => {
      const library = new URL('../../src/definitions/state-machine.ts', import.meta.url).href;
      const definition = `{ name: 'fields', state: () => ({ key: ${value} }), commands: {} }`;
      const file = join(folder, `${name}.mjs`);
      writeFileSync(
        file,
        `import { defineStateMachine } from '${library}'; export default defineStateMachine(${definition});`,
      );
      return { nodes: 1, dataDir: join(folder, 'data'), stateMachine: pathToFileURL(file) };
    };
    await rejects(startTestCluster(optionsFor('wrong', 'Date.now()')), { code: 'InvalidArgument', message: REFUSAL });
    await withCluster('corrected', optionsFor('right', 'null'), (cluster) => cluster.waitForHealthy());
  }));

test('the trial refuses a result of migrate that would leave a field empty', () => {
  const former = { seats: new Map([['A1', 'ann']]) };
  const refuses = (initial: State, migrate: Migrate, message: RegExp) =>
    assert.throws(() => upgraded(former, () => initial, migrate), message);
  const renamed = { bookings: new Map(), sold: 0 };
  refuses(
    renamed,
    (state) => ({ ...state, sold: 1 }),
    /has state\.seats.*Return state\.bookings, even if it should start empty/,
  );
  refuses(renamed, () => ({ sold: 1 }), /former field state\.seats\. Return state\.bookings, even if/);
  refuses(renamed, (state) => (delete state['seats'], state), /former field state\.seats/);
  refuses(renamed, (state) => ({ bookings: state['seat'], sold: 1 }), /undefined for state\.bookings.*even if/);
  refuses({ hall: { seats: new Map() } }, () => ({ hall: { seats: undefined } }), /undefined for state\.hall\.seats/);
  refuses({ ...former, sold: 0 }, (state) => ({ ...state, solt: 1 }), /has state\.solt.*Return state\.sold/);
  refuses({ sold: 0 }, (state) => state, /has state\.seats.*Return state\.sold/);
});

test('the trial refuses a declared field that is undefined, absent or NaN, at any depth', () => {
  const former = { takings: 5, rates: { vat: 19 } };
  const refuses = (initial: State, migrate: Migrate, message: RegExp) =>
    assert.throws(() => upgraded(former, () => initial, migrate), message);
  refuses({ revenue: 0 }, (state) => ({ revenue: state['taking'] }), /undefined for state\.revenue.*Version 1 stays/);
  refuses({ revenue: null }, (state) => ({ revenue: state['taking'] }), /undefined for state\.revenue/);
  refuses({ cents: 0 }, (state) => ({ cents: Number(state['taking']) * 100 }), /NaN for state\.cents/);
  refuses({ cents: undefined }, () => ({ cents: Number.NaN }), /NaN for state\.cents/);
  refuses({ takings: 0, rates: { tax: 0 } }, (state) => state, /lacks state\.rates\.tax/);
  refuses({ a: { b: { constructor: 1 } } }, () => ({ a: { b: {} } }), /lacks state\.a\.b\.constructor/);
});

test('the trial accepts what state() declares as unset, and a name that was unset before', () => {
  const accepts = (former: State, assigned: State, initial: State, result: State) =>
    assert.equal(
      upgraded(
        former,
        () => initial,
        () => result,
        assigned,
      ),
      result,
    );
  accepts({}, {}, { a: undefined, b: Number.NaN, c: { d: undefined } }, { a: undefined, b: Number.NaN, c: {} });
  accepts({ users: { admin: { level: 9 } } }, { users: {} }, { members: { admin: { level: 9 } } }, { members: {} });
  accepts({ mean: 0 }, { mean: Number.NaN }, { prices: { mean: 0 } }, { prices: { mean: Number.NaN } });
  accepts({ job: { id: 0 } }, { job: null }, { job: { id: 0 } }, { job: null });
  accepts({ job: { id: 0 } }, { job: null }, { id: 0 }, { id: undefined });
  accepts({ job: null }, { job: { note: undefined } }, { job: { note: '' } }, { job: { note: undefined } });
});

test('the trial accepts added and dropped fields, and what commands have stored', () => {
  const keep: Migrate = (state) => state;
  assert.equal(
    upgraded({ a: [1] }, () => ({ a: [], b: [] }), keep),
    { a: [1], b: [] },
  );
  assert.equal(
    upgraded(
      { a: [1] },
      () => ({ count: 0 }),
      () => ({}),
    ),
    { count: 0 },
  );
  assert.equal(
    upgraded(
      { a: [1] },
      () => ({ b: [] }),
      () => ({ b: [] }),
    ),
    { b: [] },
  );
  assert.equal(
    upgraded({ a: [1] }, () => ({ a: [], b: [] }), keep, { added: 1 }),
    { a: [1], b: [], added: 1 },
  );
  assert.equal(
    upgraded({ a: [1] }, () => ({ a: [] }), keep, { a: undefined }),
    { a: undefined },
  );
});

test('an upgrade that is in the log replays, although the trial would refuse it', () => {
  const replica = toUpgrade(
    { a: [1] },
    () => ({ b: [] }),
    () => ({}),
  );
  replica.apply(encodeCall(0, [{ from: 1, through: [], to: 2, commands: ['assign'] }], 0, 3), AT);
  assert.equal(replica.state(), { b: [] });
});

test('a start refuses a collection whose declared type has changed, as far as its snapshot shows that', () => {
  const values = { Object: {}, Array: [], Map: new Map(), Set: new Set() };
  for (const format of [3, 4] as const)
    for (const [from, former] of Object.entries(values))
      for (const [to, users] of Object.entries(values)) {
        const start = () =>
          restoredFrom(
            snapshotOf({ users: former }, {}, format),
            define(() => ({ users })),
          );
        if (from !== to && (format === 4 || [from, to].includes('Object')))
          assert.throws(start, new RegExp(`state\\.users with the type ${from}.* declares ${to}\\..*new version`));
        else assert.not.throws(start);
      }
  assert.throws(
    () =>
      restoredFrom(
        snapshotOf({ users: [] }),
        define(() => ({ users: 0 })),
      ),
    /declares primitive/,
  );
});

test('a field whose type a command has changed still starts, and a running replica follows any snapshot', () => {
  const start = (snapshot: Uint8Array, users: unknown) =>
    restoredFrom(
      snapshot,
      define(() => ({ users })),
    ).state();
  for (const format of [3, 4] as const) {
    assert.equal(start(snapshotOf({ users: [] }, { users: { a: 1 } }, format), []), { users: { a: 1 } });
    assert.equal(start(snapshotOf({ users: [] }, { users: { a: 1 } }, format), {}), { users: { a: 1 } });
    assert.equal(start(snapshotOf({ users: {} }, { users: [1] }, format), {}), { users: [1] });
    assert.equal(start(snapshotOf({ users: null }, { users: [1] }, format), []), { users: [1] });
    assert.equal(start(snapshotOf({ users: [1] }, {}, format), null), { users: [1] });
  }
  const running = define(() => ({ users: {} }))();
  command(running, 'assign', {});
  running.restore(snapshotOf({ users: [1] }));
  assert.equal(running.state(), { users: [1] });
});

test.run();
