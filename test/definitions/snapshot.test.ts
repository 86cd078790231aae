/**
 * A definition's snapshot is captured at no cost, and encoded in slices that all show the state at one index.
 * @alone The steps of code that another file has already run are not all counted.
 */
import { deepStrictEqual } from 'node:assert';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { hostUserMachine } from '../../src/consensus/state-machine/user-machine.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { everyValue } from '../support/machines/every-value.ts';
import { assertGrowth } from '../support/runtime/work.ts';
import { command, restoredFrom } from './replicas.ts';

const test = suite('the snapshot of a definition');

/** Each field is too large for one slice. */
function largeState(size: number) {
  const ids = Array.from({ length: size }, (_, id) => id);
  const text = '\u{1F600}\n"'.repeat(size * 10);
  return {
    map: new Map(ids.map((id) => [id, { id, tags: [id] }])),
    list: ids.map((id) => ({ id, at: id === size - 1 ? everyValue() : null })),
    set: new Set<unknown>([...ids, { ids: [...ids] }]),
    fields: Object.assign(Object.create(null) as object, Object.fromEntries(ids.map((id) => [`k${id}`, id]))),
    leaves: [text, `x${text}`, Buffer.from(Buffer.from(text)), new Uint8Array(size * 40).fill(7)],
  };
}

function define(size: number) {
  return defineStateMachine({
    name: 'large',
    state: () => largeState(size),
    commands: {
      start: () => undefined,
      change({ map, list, fields }, step: number) {
        const id = size - 1 - step;
        map.get(id)?.tags.push(step);
        map.delete(step);
        map.set(step, { id: -1, tags: [] });
        list.push(...list.splice(0, 1).map((moved) => Object.assign(moved, { id: -1 })));
        Reflect.deleteProperty(fields, `k${id}`);
      },
    },
  });
}

test('slices are small, and show the captured state whatever commands and captures come between them', () => {
  const definition = define(17_000);
  const replica = definition();
  const hosted = hostUserMachine(replica);
  command(replica, 'start');
  const expected = replica.snapshot();
  const captured = hosted.capture();
  const slices: Uint8Array[] = [];
  for (const slice of captured.serialize()) {
    assert.is(command(replica, 'change', slices.push(slice)), undefined);
    if (slices.length % 16 === 0) hosted.capture();
  }
  assert.ok(slices.every(({ length }) => length < 1_000_000));
  assert.ok(Buffer.concat(slices).equals(expected));
  assert.ok(Buffer.concat([...captured.serialize()]).equals(expected), 'a second time');
  deepStrictEqual(restoredFrom(expected, define(0)).state().leaves, largeState(17_000).leaves);
  assert.ok(Buffer.from(restoredFrom(expected, definition).snapshot()).equals(expected));
});

test('a capture and a restore cost nothing for the state that a replica has', async () => {
  const snapshot = define(0)().snapshot();
  function workOn(size: number): () => void {
    const replica = define(0)();
    replica.restore(define(size)().snapshot());
    const hosted = hostUserMachine(replica);
    return () => {
      for (let round = 0; round < 1_000; round += 1) hosted.capture();
      hosted.restore(snapshot);
    };
  }
  await assertGrowth(workOn(10), workOn(2_000), 2);
});

test('a snapshot that is cut off is refused, and leaves the state alone', () => {
  const replica = define(3)();
  command(replica, 'start');
  const snapshot = Buffer.from(replica.snapshot());
  const header = snapshot.subarray(0, snapshot.indexOf('\n') + 1).toString();
  for (const bytes of [snapshot.subarray(0, -1), ...['', '(Map\n', ')\n'].map((rest) => Buffer.from(header + rest))])
    assert.throws(() => hostUserMachine(replica).restore(bytes), /The snapshot (ends|has|closes)/);
  assert.ok(snapshot.equals(replica.snapshot()));
});

test.run();
