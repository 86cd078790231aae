/** The path at which two snapshots differ is the same for values of one line and of many. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Moment } from '../../src/definitions/snapshots/history.ts';
import { compareSnapshots, encodeSnapshot } from '../../src/definitions/snapshots/snapshot.ts';

const test = suite('differences of snapshots');

function stateOf(length: number) {
  const texts = Array.from({ length }, (_, position) => String(position).padEnd(40_000));
  return {
    list: texts.map((text) => ({ text })),
    nested: { map: new Map(texts.entries()), set: new Set(texts) },
    text: texts.join(),
    last: 1,
  };
}

function snapshotOf(state: object, commands: string[] = []): Uint8Array {
  const snapshot = { inForce: { format: 2, version: 1, commands }, declared: null, types: null, state } as const;
  return Buffer.concat([...encodeSnapshot(snapshot, new Moment())]);
}

for (const length of [2, 15]) {
  const last = length - 1;
  const changes: [string, (state: ReturnType<typeof stateOf>) => unknown][] = [
    [`state.list[${last}].text`, ({ list }) => (list[last] = { text: '' })],
    ['state.list', ({ list }) => list.pop()],
    [`state.nested.map.get(${last})`, ({ nested }) => nested.map.set(last, '')],
    ['state.nested.map', ({ nested }) => nested.map.set(-1, '')],
    ['state.nested.set', ({ nested }) => nested.set.add('')],
    ['state.text', (state) => (state.text += '.')],
    ['state.text', (state) => (state.text = '')],
    ['state.last', (state) => (state.last = 2)],
  ];
  test(`with ${length} items`, () => {
    const original = snapshotOf(stateOf(length));
    assert.is(compareSnapshots(original, snapshotOf(stateOf(length), ['other'])), null);
    for (const [path, change] of changes) {
      const state = stateOf(length);
      change(state);
      const changed = snapshotOf(state);
      assert.equal([compareSnapshots(original, changed), compareSnapshots(changed, original)], [path, path]);
    }
  });
}

test.run();
