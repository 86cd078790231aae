/**
 * What a defined state machine accepts, refuses and costs, and how it opens the data of an earlier definition.
 * @alone The steps of code that another file has already run are not all counted.
 */
import { deepStrictEqual } from 'node:assert';
import { inspect } from 'node:util';
import { current, isDraft } from 'immer';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { encodeCall } from '../../src/definitions/format.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import bank from '../support/machines/bank-machine.ts';
import { assertGrowth } from '../support/runtime/work.ts';
import { everyValue } from '../support/machines/every-value.ts';
import { command, query, restoredFrom } from './replicas.ts';

const test = suite('the replica of a definition');

/** `run` is a command, and `read` is the same function as a query. */
function define<State extends object>(state: () => State, run: (state: State) => unknown = () => undefined) {
  return defineStateMachine({ name: 'test', state, commands: { run }, queries: { read: run } });
}

const sample = () => ({
  map: new Map<unknown, unknown>(),
  list: [2, 1] as unknown[],
  fields: {} as Record<string, unknown>,
});
type Sample = ReturnType<typeof sample>;

test('every supported value passes through arguments, a snapshot and a result, in its order', () => {
  const replica = bank();
  command(replica, 'note', everyValue());
  const notes = query(restoredFrom(replica.snapshot(), bank), 'notes');
  deepStrictEqual(notes, [everyValue()]);
  assert.is(inspect(notes, { depth: null }), inspect([everyValue()], { depth: null }));
});

const REFUSED: Record<string, (state: Sample) => unknown> = {
  'state.map.get("a").b[0] is a function': ({ map }) => void map.set('a', { b: [isNaN] }),
  'state.map[…] is a symbol': ({ map }) => void map.set(Symbol(), 1),
  'state.list[2] is an instance of RegExp': ({ list }) => list.push(/a/),
  'state.list[2] is an instance of Queue': ({ list }) => list.push(new (class Queue extends Map {})()),
  'state.fields["a b"] is an instance of DataView': ({ fields }) =>
    void (fields['a b'] = new DataView(new ArrayBuffer(1))),
  'state.fields.self.self is a circular reference': ({ fields }) => void (fields['self'] = fields),
  'state.fields.__proto__ cannot be a field': ({ fields }) => (fields['__proto__'] = {}),
  'state.list is an array, and cannot get the index or length -1': ({ list }) => (list[-1] = 1),
  'state.list is an array, and cannot get the index or length 1000000000': ({ list }) => (list[1e9] = 1),
  'state.list is a draft, which cannot be frozen': ({ list }) => Object.freeze(list),
  'result is an iterator': ({ map }) => map.set(1, 1).values(),
  'result is an instance of Promise': ({ list }) => Promise.reject(new Error(String(list.pop()))),
};
for (const [message, run] of Object.entries(REFUSED))
  test(`a command changes nothing if ${message}`, () => {
    const replica = define(sample, run)();
    assert.match(String(command(replica, 'run')), `threw: ${message}`);
    deepStrictEqual(replica.state(), sample());
  });

test('a state cannot grow deeper than a snapshot allows', () => {
  const definition = define(sample, (state) => void (state.list = [state.list]));
  const replica = definition();
  for (let depth = 1; depth < 200; depth += 1) assert.is(command(replica, 'run'), undefined);
  assert.match(String(command(replica, 'run')), /^threw: state.list\[0\].*… is nested more than 200 levels/);
  deepStrictEqual(restoredFrom(replica.snapshot(), definition).state(), replica.state());
});

test('an object and its parent are independent once both have moved, in either order', () => {
  for (const isChildFirst of [true, false]) {
    const replica = defineStateMachine({
      name: 'moves',
      state: () => ({ from: { list: [1] }, to: { list: [0] }, list: [0] }),
      commands: {
        move(state) {
          const { from } = state;
          const moved = isChildFirst ? { list: from.list, to: from } : { to: from, list: from.list };
          Object.assign(state, { from: { list: [] } }, moved);
        },
        add: ({ list }) => list.push(2),
      },
    })();
    command(replica, 'move');
    command(replica, 'add');
    assert.equal(replica.state(), { from: { list: [] }, to: { list: [1] }, list: [1, 2] });
  }
});

test('neither a query nor a draft that was kept can change the state', () => {
  let kept: unknown[] = [];
  const replica = define(sample, ({ list }) => (kept = list).sort())();
  assert.match(String(query(replica, 'read')), 'state.list cannot be changed by a query');
  assert.equal(command(replica, 'run'), [1, 2]);
  assert.throws(() => kept.push(3), /state.list was used after its command or query had returned/);
});

test('a draft can be printed, and works with the functions of immer', () => {
  const replica = define(sample, (state) => [
    inspect(state),
    inspect(state.list),
    isDraft(state.map),
    current(state),
  ])();
  deepStrictEqual(command(replica, 'run'), [inspect(sample()), '[ 2, 1 ]', true, sample()]);
});

test("a failed command's result has no stack", () => {
  const result = bank().apply(encodeCall('withdraw', ['ann', 1]), { index: 1, term: 1 });
  assert.equal(Object.keys(result as object), ['name', 'message', 'code', 'fields']);
});

test('commands, queries and throws without a removal cost the same in a large state', async () => {
  function callsOn(size: number): () => void {
    const entries = Array.from({ length: size }, (_, key) => [`k${key}`, { count: 0 }] as const);
    const all = { map: new Map(entries), fields: Object.fromEntries(entries), list: [...entries.keys()] };
    const replica = defineStateMachine({
      name: 'large',
      state: () => ({ all, set: new Set(entries.keys()) }),
      commands: {
        write(state, fails: boolean) {
          state.all = { ...state.all };
          state.all.map.set('k1', (state.all.fields['k1'] = { count: 0 }));
          state.set.add(state.all.list.push(0));
          if (fails) throw new Error('refused');
        },
      },
      queries: { read: (state) => state.all.map.get('k2') },
    })();
    const calls = (): void => {
      const results = [command(replica, 'write', false), command(replica, 'write', true), query(replica, 'read')];
      assert.equal(results, [undefined, 'threw: refused', { count: 0 }]);
    };
    calls();
    // Allocations are sampled, which needs many calls.
    return () => Array.from({ length: 200 }).forEach(calls);
  }
  await assertGrowth(callsOn(100), callsOn(10_000), 2);
});

test('a restore adds new fields, keeps removed ones, and does not bring back what a command has deleted', () => {
  const before = () => ({ old: 1, deleted: 2, limits: { low: 3 } });
  const replica = define(before, (state) => Reflect.deleteProperty(state, 'deleted'))();
  command(replica, 'run');
  const wider = define(() => ({ added: 4, old: 1, deleted: 2, limits: { low: 6 } }));
  const narrower = define(() => ({ added: 4, deleted: 2, limits: { low: 6 } }));
  const restored = restoredFrom(restoredFrom(replica.snapshot(), wider).snapshot(), narrower);
  assert.is(JSON.stringify(restored.state()), '{"added":4,"limits":{"low":3},"old":1}');
});

test('a restore follows a new order of the fields, and refuses a new nested field', () => {
  const snapshot = define(() => ({ a: 1, limits: { low: 3 } }))().snapshot();
  const reordered = define(() => ({ limits: { low: 3 }, a: 1 }));
  assert.is(JSON.stringify(restoredFrom(snapshot, reordered).state()), JSON.stringify(reordered().state()));
  const nested = define(() => ({ a: 1, limits: { low: 3, high: 5 } }));
  assert.throws(() => restoredFrom(snapshot, nested), /state\.limits\.high is new.*top level/);
});

test('an unknown command and a newer format are never skipped', () => {
  for (const name of ['pay', 'toString'])
    assert.throws(() => command(bank(), name), new RegExp(`The log contains the command or timer "${name}"`));
  const newer = Buffer.from('conclave/6 0\n');
  assert.throws(() => bank().apply(newer, { index: 1, term: 1 }), /has format 6.*Upgrade/);
  assert.throws(() => bank().restore(newer), /has format 6.*Upgrade/);
});

test('a wrong definition is refused with its cause', () => {
  const refuses = (options: object, message: RegExp): void =>
    assert.throws(() => defineStateMachine({ name: 'a', state: sample, commands: {}, ...options })(), message);
  refuses({ name: '' }, /name must be a string/);
  refuses({ state: {} }, /state must be a function/);
  refuses({ state: () => undefined }, /must return a plain object/);
  refuses({ state: () => ({ a: [isNaN] }) }, /state.a\[0\] is a function/);
  refuses({ querys: {} }, /Unknown option "querys"/);
  refuses({ commands: { a: async () => await Promise.resolve() } }, /commands.a must be a synchronous function/);
  refuses({ commands: { a: isNaN }, queries: { a: isNaN } }, /"a" is both a command and a query/);
  refuses({ queries: { then: isNaN } }, /look like a promise/);
});

test.run();
