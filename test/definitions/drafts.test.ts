/**
 * Ordinary code gives the results of plain JavaScript on drafts, and costs what it touches.
 * @alone The steps of code that another file has already run are not all counted.
 */
import { deepStrictEqual } from 'node:assert';
import { isDeepStrictEqual } from 'node:util';
import { serialize } from 'node:v8';
import { current, isDraft, produce } from 'immer';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFINED, type DefinedMachine } from '../../src/consensus/state-machine/state-machine.ts';
import type { Replica } from '../../src/definitions/definition.ts';
import { decodeValue, encodeCall, type Failure } from '../../src/definitions/format.ts';
import { copy, defineStateMachine, type StateMachineClient } from '../../src/definitions/state-machine.ts';
import { assertGrowth } from '../support/runtime/work.ts';
import { command, query, restoredFrom } from './replicas.ts';

const test = suite('the drafts of a definition');

const sample = (size = 3) => {
  const ids = Array.from({ length: size }, (_, id) => id);
  return {
    map: new Map(ids.map((id) => [id, { id }])),
    set: new Set(ids),
    list: ids.map((id) => ({ id })),
    fields: Object.fromEntries(ids.map((id) => [`k${id}`, { id }])),
  };
};
type Sample = ReturnType<typeof sample>;

function replicaOf(run: (state: Sample) => unknown, size?: number): Replica<Sample> {
  return defineStateMachine({ name: 'test', state: () => sample(size), commands: { run }, queries: { read: run } })();
}

const applyIn = (format: 1 | 2, replica: Replica<object>): unknown =>
  replica.apply(encodeCall('run', [], 0, format), { index: 1, term: 1 });

test('a command may copy a part of the state with dates, bytes and object keys that it has not read', () => {
  const order = () => ({ lines: [{ at: new Date(5), bytes: Buffer.of(1), tags: new Set([{ id: 1 }]) }] });
  const definition = defineStateMachine({
    name: 'orders',
    state: () => ({ current: order(), history: [] as ReturnType<typeof order>[] }),
    commands: { run: (state) => state.history.push(state.current) },
  });
  for (const format of [1, 2] as const) {
    const replica = definition();
    applyIn(format, replica);
    deepStrictEqual(restoredFrom(replica.snapshot(), definition).state(), { current: order(), history: [order()] });
  }
});

test('collections are deeply equal only to those with the same entries, also in a query under format 1', () => {
  const replica = replicaOf(({ map, set }) => [
    isDeepStrictEqual(set, sample().set) && isDeepStrictEqual(sample().map, map),
    isDeepStrictEqual(set, new Set()) || isDeepStrictEqual(map, sample(2).map),
  ]);
  assert.equal(query(replica, 'read'), [true, false]);
  assert.equal(command(replica, 'run'), [true, false]);
});

test('a Map of 100,000 entries is deeply equal to a plain one, and current() copies it', () => {
  const state = () => ({ map: new Map(Array.from({ length: 100_000 }, (_, id) => [id, id])) });
  const run = ({ map }: ReturnType<typeof state>) => [isDeepStrictEqual(map, state().map), current(map) === map];
  assert.equal(command(defineStateMachine({ name: 'large', state, commands: { run } })(), 'run'), [true, false]);
});

test('isDraft() does not throw for a draft whose call has returned, but copy() does', () => {
  const kept: object[] = [];
  command(
    replicaOf((state) => void kept.push(state, state.map, state.list)),
    'run',
  );
  assert.equal(kept.map(isDraft), [true, true, true]);
  for (const draft of kept) assert.throws(() => copy(draft), /^state.* was used after its command/);
});

test('a query may change a copy(), which refuses what a state cannot contain', () => {
  const replica = replicaOf(({ list }) => copy(list).reverse());
  assert.equal(query(replica, 'read'), sample().list.reverse());
  assert.throws(() => copy({ run: isNaN }), /^value.run is a function/);
});

test('a getter in state() or in the result of migrate() gets a warning with its path', () => {
  const withGetter = () => ({
    room: {
      get isFull() {
        return false;
      },
    },
  });
  const previous = defineStateMachine({ name: 'rooms', state: () => ({}), commands: {} });
  const migrate = () => Object.defineProperty(withGetter(), 'size', { get: () => 1, enumerable: true });
  const replica = defineStateMachine({
    name: 'rooms',
    version: 2,
    previous,
    state: withGetter,
    migrate,
    commands: {},
  })();
  const definition = Reflect.get(replica, DEFINED) as DefinedMachine;
  const warnings: string[] = [];
  definition.warnWith((_, message) => warnings.push(message.replace(/ is a getter.*/, '')));
  definition.prepareUpgrade(true, 0);
  assert.equal(warnings, ['In state(): state.room.isFull', 'In migrate(): state.size']);
});

test('a throw undoes splices of more elements than one spread may have', () => {
  const replica = replicaOf(({ list }) => {
    list.splice(1, 4_500, ...sample(4_200).list);
    throw new Error('refused');
  }, 5_000);
  assert.is(command(replica, 'run'), 'threw: refused');
  deepStrictEqual(replica.state().list, sample(5_000).list);
});

test('native code that cannot see the entries of a draft throws, and a field on a Map is refused', () => {
  assert.match(
    String(
      command(
        replicaOf(({ map }) => serialize(map)),
        'run',
      ),
    ),
    /^threw: .*draft.*could not be cloned/,
  );
  assert.match(
    String(
      command(
        replicaOf(({ map }) => Object.assign(map, { a: 1 })),
        'run',
      ),
    ),
    /^threw: state\.map\.a is not stored/,
  );
});

test('structuredClone() copies drafts only from format 2 on, and is the built-in one outside a call', () => {
  const builtIn = structuredClone;
  const replica = replicaOf((state) => structuredClone(state));
  assert.is((applyIn(1, replica) as Failure).name, 'DataCloneError');
  deepStrictEqual(command(replica, 'run'), sample());
  assert.is(structuredClone, builtIn);
});

test('produce() leaves its base alone, also where it freezes its result', () => {
  const replica = replicaOf((state) => {
    state.list = produce(state.list, (list) => list.forEach((item) => (item.id += item.id)));
    return produce(state.fields, (fields) => void Object.assign(fields['k1'] ?? {}, { id: 7 }))['k1'];
  });
  assert.equal(command(replica, 'run'), { id: 7 });
  deepStrictEqual(replica.state(), { ...sample(), list: [{ id: 0 }, { id: 2 }, { id: 4 }] });
});

test('a failed assertion shows the values of its drafts', () => {
  const failOn = (state: Sample): void => deepStrictEqual(state, sample(2));
  assert.throws(
    () => failOn(sample()),
    ({ message }: Error) => command(replicaOf(failOn), 'run') === `threw: ${message}`,
  );
});

test('a failure has the fields of its error that can be replicated, as they were before the undo', () => {
  const replica = replicaOf(({ list }) => {
    list.length = 1;
    throw Object.assign(new Error('full'), { list, at: new Date(1), retry: isNaN, body: 'x'.repeat(20_000) });
  });
  assert.equal(applyIn(1, replica), { name: 'Error', message: 'full' });
  deepStrictEqual(decodeValue((applyIn(2, replica) as Failure).fields ?? ''), { list: [{ id: 0 }], at: new Date(1) });
});

test('the dates of fake timers are dates, and other subclasses are refused', () => {
  const replica = replicaOf(() => new (class ClockDate extends Date {})(5));
  deepStrictEqual(command(replica, 'run'), new Date(5));
  assert.throws(() => encodeCall('run', [new (class Birthday extends Date {})()]), /an instance of Birthday/);
});

test('a call keeps the escapes of devalue unless they make it too large', () => {
  const echo = defineStateMachine({ name: 'echo', state: sample, commands: { echo: (_, text: string) => text } })();
  assert.match(Buffer.from(encodeCall('echo', ['<'])).toString(), '"\\u003C"');
  const page = `${'<'.repeat(200_000)}\\u003C\\<`;
  assert.ok(encodeCall('echo', [page]).length < 201_000);
  assert.ok(command(echo, 'echo', page) === page);
});

test('the default of a destructured parameter gives its type', () => {
  const definition = defineStateMachine({
    name: 'pages',
    state: sample,
    commands: { first: ({ list }, { limit = 2 } = {}) => list.slice(0, limit) },
  });
  // @ts-expect-error The limit is a number.
  const _wrong: Parameters<StateMachineClient<typeof definition>['first']> = [{ limit: '1' }];
  assert.equal(command(definition(), 'first'), [{ id: 0 }, { id: 1 }]);
});

const CONSTANT: Record<string, (state: Sample) => unknown> = {
  'a throw after removals': ({ map, set, list, fields }) => {
    throw new Error(String([map.delete(1), set.delete(1), list.pop()?.id, delete fields['k1']]));
  },
  'push() and shift()': ({ list }) => list.push(list.shift() ?? { id: 0 }),
  'isSupersetOf(), where Node has it': ({ set }) =>
    (set as { isSupersetOf?: (other: unknown) => boolean }).isSupersetOf?.(new Set([1])),
  'isDraft()': (state) => [state, state.map, state.list].every(isDraft),
};
for (const [name, run] of Object.entries(CONSTANT))
  test(`${name} costs the same in a large state`, async () => {
    function callsOn(size: number): () => void {
      const replica = replicaOf(run, size);
      command(replica, 'run');
      return () => Array.from({ length: 200 }).forEach(() => command(replica, 'run'));
    }
    await assertGrowth(callsOn(50), callsOn(5_000), 2);
  });

test('an error whose fields are large parts of the state costs no copy of them', async () => {
  function callOn(size: number): () => void {
    const replica = replicaOf(({ map, set, list }) => {
      throw Object.assign(new Error('refused'), { map, set, list });
    }, size);
    command(replica, 'run');
    return () => void command(replica, 'run');
  }
  await assertGrowth(callOn(20), callOn(17_000), 2);
});

test('a field of an error is kept up to 16,384 characters, however many items it has', () => {
  function fieldsWith(length: number): unknown {
    const replica = replicaOf(() => {
      throw Object.assign(new Error('refused'), { zeros: Array.from({ length }, () => 0) });
    });
    const { fields } = applyIn(2, replica) as Failure;
    return fields === undefined ? undefined : decodeValue(fields);
  }
  assert.equal(fieldsWith(8_000), { zeros: Array.from({ length: 8_000 }, () => 0) });
  assert.is(fieldsWith(8_200), undefined);
});

test('a command that drains collections from their start takes linear time, and can still be undone', async () => {
  const drain = ({ map, list }: Sample): never => {
    for (const _ of Array.from({ length: map.size })) {
      const [oldest = 0] = map.keys();
      map.delete(oldest);
      map.set(oldest, list.shift() ?? { id: -1 });
    }
    throw new Error('refused');
  };
  const large = replicaOf(drain, 4_000);
  const small = replicaOf(drain, 400);
  await assertGrowth(
    () => command(small, 'run'),
    () => command(large, 'run'),
    20,
  );
  deepStrictEqual([...large.state().map], [...sample(4_000).map]);
  deepStrictEqual(large.state().list, sample(4_000).list);
});

test('a throw runs no earlier command again', () => {
  let runs = 0;
  const replica = replicaOf(({ map }) => {
    runs += 1;
    if (map.delete(runs) && runs === 2) throw new Error('refused');
  });
  assert.equal([command(replica, 'run'), command(replica, 'run'), runs], [undefined, 'threw: refused', 2]);
  assert.equal([...replica.state().map.keys()], [0, 2]);
});

test.run();
