/** A write below an inherited key fails its command, and leaves JavaScript's own objects as they were. */
import { runInThisContext } from 'node:vm';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { command, query } from './replicas.ts';

const test = suite('writes to inherited functions');

/** The body is compiled in sloppy mode, as in CommonJS. */
function run(body: string): [unknown, number] {
  const handler = runInThisContext(
    `(function (state) { const { words, list } = state; state.count++; ${body} })`,
  ) as () => unknown;
  const state = () => ({ words: {}, list: [1], count: 0 });
  const replica = defineStateMachine({ name: 'words', state, commands: { run: handler } })();
  return [command(replica, 'run'), replica.state().count];
}

const builtIns = () =>
  [
    Object,
    Object.prototype,
    Object.keys,
    Reflect.get({}, 'valueOf') as object,
    Array,
    Array.prototype,
    Function.prototype,
  ].map((each) =>
    Object.getOwnPropertyNames(each).map((name) => Reflect.getOwnPropertyDescriptor(each, name)?.value as unknown),
  );

for (const [write, error] of [
  ['words.constructor.text = 1', 'state.words.constructor is a function'],
  ['words.valueOf.text = 1', 'state.words.valueOf is a function'],
  ['words.constructor.values = []', 'state.words.constructor is a function'],
  ['words.constructor.prototype.text = 1', 'state.words.constructor is a function'],
  ['words.constructor.prototype.valueOf = 1', 'state.words.constructor is a function'],
  ['words.constructor.keys.text = 1', 'state.words.constructor is a function'],
  ['list.constructor.prototype.text = 1', 'state.list.constructor is a function'],
  ['words.constructor.name = "ann"', 'Cannot set the field name of the function Object'],
  [
    '((words.en ??= {}).constructor ??= {}).text = 1',
    'The command has written the field "text" below the key "constructor"',
  ],
  ['const all = {}; (all.valueOf ??= {}).text = 1; words.en = all', 'The command has written the field "text" below'],
  ['words.en = {}; words.en.__proto__.text = 1', 'The command has written the field "text" below the key "__proto__"'],
  ['({}).constructor.text = 1; throw new Error("refused")', 'refused'],
  ['words.constructor.text = 1; throw new Error("refused")', 'refused'],
] as const) {
  test(`${write} fails, each time`, () => {
    run('words.constructor; words.valueOf');
    const before = builtIns();
    for (let round = 0; round < 2; round += 1) {
      const [result, count] = run(write);
      assert.match(`${count} ${String(result)}`, `0 threw: ${error}`);
      assert.ok(
        builtIns().every(
          (values, place) =>
            values.length === before[place]?.length &&
            values.every((value, position) => value === before[place]?.[position]),
        ),
      );
    }
  });
}

test('inherited functions can be read and called, also after a polyfill has changed them', () => {
  const reads =
    'list.push(...list.map(Number)); return [words.constructor === Object, words.constructor.name, words.hasOwnProperty("a")]';
  assert.equal(run(reads), [[true, 'Object', false], 1]);
  Reflect.set(Object, 'polyfill', 1);
  try {
    assert.equal([run(reads), Reflect.get(Object, 'polyfill')], [[[true, 'Object', false], 1], 1]);
  } finally {
    Reflect.deleteProperty(Object, 'polyfill');
  }
});

test('a command may install a polyfill', () => {
  try {
    assert.equal(run('Object.polyfill ??= () => 7; return Object.polyfill()'), [7, 1]);
  } finally {
    Reflect.deleteProperty(Object, 'polyfill');
  }
});

test('a query leaves no field behind, which would spare a command on one replica', () => {
  const group = runInThisContext('(function () { ({}).constructor.text = 1; })') as () => void;
  const replica = defineStateMachine({
    name: 'words',
    state: () => ({}),
    commands: { group },
    queries: { list: group },
  })();
  command(replica, 'group');
  query(replica, 'list');
  assert.match(String(command(replica, 'group')), 'threw: The command has written the field "text"');
});

test.run();
