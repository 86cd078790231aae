/** A store on etcd whose state cannot be compared any more, and is replaced by an older snapshot. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { DrivenStore, onEtcd, textOf } from './driven-store.ts';

const test = suite('loading an older snapshot');
const SHARED = { hashes: onEtcd, snapshotTarget: { kind: 'sharedLog', jitter: 0 } } as const;
const READ = { to: { id: 0, incarnation: '' }, index: 4, offset: 0, length: 1 << 20 };

const runPromises = () => new Promise((resolve) => setImmediate(resolve));
const bytesOf = ({ state }: DrivenStore) => Buffer.concat([...state.capture().serialize()]);

/** The state after `+a`, at index 2. */
function loadOlder({ store }: DrivenStore): void {
  const other = new DrivenStore().commit('+a');
  const write = { snapshot: other.state.capture().description, offset: 0, bytes: bytesOf(other), done: true };
  store.receiveFromNode({ kind: 'snapshotWrite', write });
  store.receiveFromNode({ kind: 'snapshotSaved', index: 2, bytes: 0 });
}

test('the host drops the results of the former state, and those of the new one wait for its own hashes', () => {
  const driven = new DrivenStore(SHARED).commit('+xbc');
  driven.toHost.length = 0;
  loadOlder(driven);
  assert.equal([textOf(driven.state), driven.toHost.splice(0)], ['a', [{ kind: 'stateReplaced' }]]);
  driven.commit('bc');
  assert.equal(driven.toHost[0], { kind: 'awaitHashes', index: 4 });
  assert.equal(
    driven.toEngine('ownHashes').at(-1)?.hashes,
    new DrivenStore(SHARED).commit('+abc').published.hashes.slice(1),
  );
});

test('no hash of the former state is published later', () => {
  const driven = new DrivenStore(SHARED).commit('+xbc', { answer: false });
  loadOlder(driven);
  assert.equal(driven.commit('bc').published.hashes, new DrivenStore(SHARED).commit('+abc').published.hashes.slice(1));
});

test('a requested snapshot is taken again, and nothing of the former one is uploaded', async () => {
  const driven = new DrivenStore(SHARED).commit('+xbc');
  const { store } = driven;
  const taken = store.snapshots.take();
  await runPromises();
  store.receiveFromNode({ kind: 'snapshotRead', read: READ });
  loadOlder(driven);
  await runPromises();
  driven.commit('bc');
  await runPromises();
  store.receiveFromNode({ kind: 'hashesSettled', index: 4 });
  assert.equal([driven.toEngine('snapshotChunk'), driven.toEngine('saveSnapshot').length], [[], 2]);
  store.receiveFromNode({ kind: 'snapshotRead', read: READ });
  assert.equal(driven.toEngine('snapshotChunk')[0]?.bytes, new Uint8Array(bytesOf(driven)));
  store.receiveFromNode({ kind: 'snapshotSaved', index: 4, bytes: 0 });
  assert.is(await taken, 4);
});

test('the unsaved writes get their snapshot once they are applied again', () => {
  const driven = new DrivenStore(SHARED).commit('+xbc');
  loadOlder(driven);
  assert.equal(driven.snapshotsLater(), []);
  assert.equal(driven.commit('bc').snapshotsLater(), [4]);
});

test.run();
