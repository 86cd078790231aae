/** The hash of a command's writes: it shows each change, and nothing else. Stored hashes depend on the values here. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { DEFINED, type DefinedMachine } from '../../src/consensus/state-machine/state-machine.ts';
import type { Replica } from '../../src/definitions/definition.ts';
import { encodeCall, type FormatVersion } from '../../src/definitions/format.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { runsOf } from '../support/in-full.ts';
import { change, initial, show } from './random-commands.ts';
import { command, restoredFrom } from './replicas.ts';

const test = suite("the hash of a command's writes");

const createState = () => ({
  count: 1 as unknown,
  since: new Date(5),
  bytes: Buffer.of(1, 2),
  byObject: new Map([[{ id: 1 }, 'one']]),
  tags: new Set(['a', 'b']),
  jobs: new Map<string, { at?: Date; done?: boolean; steps?: unknown; tookMs?: number }>([
    ['a', { at: new Date(1), done: false }],
    ['b', { at: new Date(2), done: false }],
  ]),
  queue: [0, 1, 2, 3].map((id) => ({ id, done: false })),
});
type State = ReturnType<typeof createState> & { other?: unknown; last?: unknown };
type Run = (state: State) => unknown;

const lastHashOf = (replica: Replica<object>) => (Reflect.get(replica, DEFINED) as DefinedMachine).writeHashAt(7);

function hashOf(run: Run, format: FormatVersion = 5): number | null {
  const commands = { run: (state: State) => void run(state) };
  const replica = defineStateMachine({ name: 'writes', state: createState, commands })();
  replica.apply(encodeCall('run', [], 0, format), { index: 7, term: 1 });
  return lastHashOf(replica);
}

const CHANGES: Record<string, Run> = {
  'a number': (state) => (state.count = 2),
  'another number': (state) => (state.count = 3),
  'that number as a string': (state) => (state.count = '2'),
  'that number as a bigint': (state) => (state.count = 2n),
  'another field': (state) => (state.other = 2),
  'a new field without a value': (state) => (state.other = undefined),
  'a removed field': (state) => Reflect.deleteProperty(state, 'count'),
  'a changed date': ({ since }) => since.setTime(6),
  'changed bytes': ({ bytes }) => bytes.reverse(),
  'other bytes of the same content': (state) => (state.bytes = Uint8Array.of(1, 2) as never),
  'a Map with objects as keys': ({ byObject }) => byObject.set({ id: 2 }, 'two'),
  'an object as a new key': ({ jobs }) => jobs.set({ id: 2 } as never, {}),
  'an added element': ({ tags }) => tags.add('c'),
  'two added elements': ({ tags }) => tags.add('c').add('d'),
  'those in the other order': ({ tags }) => tags.add('d').add('c'),
  'a removed element': ({ tags }) => tags.delete('a'),
  'a cleared Set': ({ tags }) => tags.clear(),
  'a removed entry': ({ jobs }) => jobs.delete('a'),
  'another removed entry': ({ jobs }) => jobs.delete('b'),
  'a nested field': ({ jobs }) => (must(jobs.get('a'), 'the part').done = true),
  'that field of another entry': ({ jobs }) => (must(jobs.get('b'), 'the part').done = true),
  'a deep value of a new entry': ({ jobs }) => jobs.set('c', { steps: [{ at: new Date(1) }] }),
  'another deep value': ({ jobs }) => jobs.set('c', { steps: [{ at: new Date(2) }] }),
  'a moved entry': (state) => ((state.last = state.jobs.get('a')), state.jobs.delete('a')),
  'a change within that moved entry': (state) => {
    state.last = Object.assign(must(state.jobs.get('a'), 'the part'), { done: true });
    state.jobs.delete('a');
  },
  'a shift': ({ queue }) => queue.shift(),
  'a pop': ({ queue }) => queue.pop(),
  'a splice': ({ queue }) => queue.splice(1, 1),
  'a reversal': ({ queue }) => queue.reverse(),
  'one filter': (state) => (state.queue = state.queue.filter(({ id }) => id !== 1)),
  'another filter': (state) => (state.queue = state.queue.filter(({ id }) => id !== 2)),
  'the first element after a shift': ({ queue }) => (queue.shift(), (must(queue[0], 'the part').done = true)),
  'the second element after a shift': ({ queue }) => (queue.shift(), (must(queue[1], 'the part').done = true)),
  'an element after two splices': ({ queue }) => (
    queue.splice(1, 1),
    queue.unshift({ id: 9, done: false }),
    (must(queue[2], 'the part').done = true)
  ),
};

test('different changes have different hashes, whatever the command has read before', () => {
  const hashes = Object.entries(CHANGES).map(([name, run]) => {
    const hash = hashOf(run);
    assert.is(
      hashOf((state) => (show(state), run(state), show(state))),
      hash,
      name,
    );
    return hash;
  });
  assert.is(new Set([0, ...hashes]).size, hashes.length + 1);
});

test('a command that changes nothing has the hash 0', () => {
  const unchanged: Record<string, Run> = {
    'a read of all values': show,
    'the same number': (state) => (state.count = 1),
    'a number that is put back': (state) => ((state.count = 2), (state.count = 1)),
    'an equal date': (state) => (state.since = new Date(5)),
    'the same entry': ({ jobs }) => jobs.set('a', must(jobs.get('a'), 'the part')),
    'an element that is there': ({ tags }) => tags.add('a'),
    'a missing key': ({ jobs }) => jobs.delete('c'),
    'a key that is added and removed': ({ jobs }) => jobs.set('c', {}).delete('c'),
    'a sorted array': ({ queue }) => queue.sort((one, other) => one.id - other.id),
    'a throw': (state) => ((state.count = 2), void JSON.parse('')),
  };
  for (const [name, run] of Object.entries(unchanged)) assert.is(hashOf(run), 0, name);
});

test('neither the order of writes counts, nor a write to a part that has left the state', () => {
  assert.is(
    hashOf((state) => ((state.count = 2), state.tags.delete('a'))),
    hashOf((state) => (state.tags.delete('a'), (state.count = 2))),
  );
  assert.is(
    hashOf(({ jobs }) => ((must(jobs.get('a'), 'the part').tookMs = performance.now()), jobs.delete('a'))),
    hashOf(({ jobs }) => jobs.delete('a')),
  );
});

const SWAPPED_SPLICES: Run[] = [
  ({ queue }) => (queue.unshift({ id: 9, done: false }), queue.splice(1, 1)),
  ({ queue }) => (queue.splice(1, 1), queue.unshift({ id: 9, done: false })),
];

test('the order of two splices counts from format 4 on', () => {
  const hashesIn = (format: 3 | 4) => new Set(SWAPPED_SPLICES.map((run) => hashOf(run, format))).size;
  assert.equal([hashesIn(3), hashesIn(4)], [1, 2]);
});

test('an element that a splice replaces and the command then deletes counts from format 5 on', () => {
  const run: Run = ({ queue }) => (queue.splice(1, 1, { id: 9, done: false }), Reflect.deleteProperty(queue, 1));
  assert.equal([hashOf(run, 4), hashOf(run, 5) === 0], [0, false]);
});

test('all sequences of three changes that leave different arrays have different hashes', () => {
  const steps: ((list: unknown[]) => unknown)[] = [
    (list) => list.unshift('x'),
    (list) => list.push('x'),
    (list) => list.shift(),
    (list) => list.pop(),
    (list) => list.reverse(),
    (list) => list.push(list.shift()),
    (list) => (list.length = Math.min(list.length, 2)),
    (list) => (list[0] = 'y'),
    (list) => list.splice(1, 1),
    (list) => list.splice(2, 1),
    (list) => list.splice(1, 0, 'x'),
    (list) => list.splice(1, 1, undefined),
    (list) => list.splice(1, 2, 'y'),
    (list) => list.splice(1, 1, 'y'),
    (list) => (list[1] = undefined),
    (list) => list.splice(2, 0, ...list.splice(0, 1)),
  ];
  const lists = new Map<number | null, string>();
  for (const sequence of steps.flatMap((one) => steps.flatMap((two) => steps.map((three) => [one, two, three])))) {
    const run: Run = ({ queue }) => sequence.forEach((step) => step(queue));
    const state = createState();
    run(state);
    const hash = hashOf(run);
    assert.is(lists.get(hash) ?? show(state.queue), show(state.queue), sequence.join('; '));
    lists.set(hash, show(state.queue));
  }
});

test('the hashes keep their values, and format 2 has none', () => {
  const sumOf = (runs: Run[], format: 3 | 4) => runs.reduce((sum, run) => sum + (hashOf(run, format) ?? NaN), 0);
  assert.is(sumOf(Object.values(CHANGES), 3), -10_483_264_784);
  assert.is(sumOf([...Object.values(CHANGES), ...SWAPPED_SPLICES], 4), -2_948_422_955);
  assert.is(
    hashOf((state) => (state.count = 2), 2),
    null,
  );
});

test('random commands hash alike after a snapshot and after a read of the state, and no change is missed', () => {
  const define = (before: (state: object) => unknown) =>
    defineStateMachine({
      name: 'random',
      state: initial,
      commands: { change: (state, seed: number) => (before(state), void change(state, seed)) },
    });
  const quiet = define(() => undefined);
  const verbose = define(show);
  let changes = 0;
  for (let run = 1; run <= runsOf(300); run += 1) {
    const replayed = quiet();
    for (let seed = run * 100; seed < run * 100 + 20; seed += 1) {
      const before = replayed.snapshot();
      const others = [restoredFrom(before, quiet), restoredFrom(before, verbose)];
      const stateBefore = show(replayed.state());
      for (const replica of [replayed, ...others]) command(replica, 'change', seed);
      const hash = lastHashOf(replayed);
      assert.equal(others.map(lastHashOf), [hash, hash], `seed ${seed}`);
      if (show(replayed.state()) === stateBefore) continue;
      changes += 1;
      assert.is.not(hash, 0, `seed ${seed}`);
    }
  }
  assert.ok(changes > 500);
});

test.run();
