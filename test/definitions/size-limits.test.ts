/**
 * States and results beyond V8's longest string, and the number of writes that format 1 refuses.
 * @proof It needs 4 GB of memory.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { encodeCall } from '../../src/definitions/format.ts';
import { decodeSnapshot } from '../../src/definitions/snapshots/snapshot.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { command, query, restoredFrom } from './replicas.ts';

const test = suite('the size limits of a definition');

const definition = defineStateMachine({
  name: 'files',
  state: () => ({ files: [] as Uint8Array[], count: 0 }),
  commands: {
    create: ({ files }, size: number) => files.push(new Uint8Array(size).fill(files.length)),
    quotes(state, count: number) {
      state.count = count;
      return '"'.repeat(count);
    },
    count(state, writes: number) {
      for (let count = 1; count <= writes; count += 1) state.count = count;
    },
  },
  queries: { last: ({ files, count }) => [files.length, files.at(-1)?.at(-1), count] },
});
const CONTEXT = { index: 1, term: 1 };

test('a state of format 1 that is too large for one string gets a snapshot, which leaves format 1 in force', () => {
  const replica = definition();
  for (let file = 0; file < 42; file += 1) replica.apply(encodeCall('create', [10_000_000], 0, 1), CONTEXT);
  const snapshot = replica.snapshot();
  assert.is(decodeSnapshot(snapshot).inForce.format, 1);
  assert.equal(query(restoredFrom(snapshot, definition), 'last'), [42, 41, 0]);
});

test('a result that no snapshot could hold is refused, and changes nothing', () => {
  const replica = definition();
  for (const count of [140_000_000, 300_000_000])
    assert.match(String(command(replica, 'quotes', count)).slice(0, 100), 'threw: The result has more than 500 MiB');
  assert.is(replica.state().count, 0);
});

test('a command with more writes than a Map has entries stays refused in format 1', () => {
  const apply = (writes: number, format: 1 | 2): unknown =>
    definition().apply(encodeCall('count', [writes], 0, format), CONTEXT);
  assert.equal(apply(2 ** 24 + 1, 1), { name: 'RangeError', message: 'Map maximum size exceeded' });
  assert.equal([apply(2 ** 24, 1), apply(2 ** 24 + 1, 2)], ['-1', '-1']);
});

test("a text that a query's result repeats beside a date counts once towards the limit", () => {
  const replica = defineStateMachine({
    name: 'orders',
    state: () => ({ terms: 'x'.repeat(2 ** 20) }),
    commands: { reset() {} },
    queries: { list: ({ terms }) => Array.from({ length: 520 }, (_, time) => ({ at: new Date(time), terms })) },
  })();
  const orders = query(replica, 'list') as { at: Date; terms: string }[];
  assert.is(orders.length, 520);
  assert.is(orders[519]?.at.getTime(), 519);
  assert.is(orders[519]?.terms.length, 2 ** 20);
});

test.run();
