/** The stores of a Raft cluster that share their hashes: who diverges, and what a diverged one no longer does. */
import { fail, rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { HashedEntry } from '../../../src/consensus/node/hashed-entries.ts';
import type { NodeStoreOptions } from '../../../src/consensus/node/node-store.ts';
import { RaftHashes } from '../../../src/consensus/node/raft-hashes.ts';
import { ResultCheck } from '../../../src/consensus/node/result-check.ts';
import { createHashMemory, KEPT_HASHES, SharedHashes } from '../../../src/consensus/node/shared-hashes.ts';
import { ResultFile } from '../../../src/consensus/storage/result-file.ts';
import { FaultyDisk } from '../../../src/simulation/disk/faulty-disk.ts';
import { sessionOf } from '../state-machine/replicated-tester.ts';
import { DrivenStore, onRaft, READ_TEXT } from './driven-store.ts';
import { TimedShell } from './timed-shell.ts';

const test = suite('stores that share their hashes');
const FOLLOWED = { answer: false };
const AT_A = { kind: 'entry', index: 2, command: 'add' };
const NO_CHANGES = '012345';

/** The result starts a store. One with a suffix has other code. */
function createCluster(slots?: number) {
  const memory = createHashMemory(slots);
  return (suffix = '', options: Partial<NodeStoreOptions> = {}) =>
    new DrivenStore({ hashes: onRaft(new SharedHashes(memory)), ...options }, suffix);
}

const kindsOf = ({ toHost }: DrivenStore) => toHost.splice(0).map(({ kind }) => kind);

function read(driven: DrivenStore, index = driven.state.appliedIndex) {
  driven.store.receiveFromNode({ kind: 'reads', index, batch: { id: 1, requests: [READ_TEXT] } });
  return kindsOf(driven);
}

function receiveSnapshot(follower: DrivenStore, leader: DrivenStore) {
  const captured = leader.state.capture();
  const write = {
    snapshot: captured.description,
    offset: 0,
    bytes: Buffer.concat([...captured.serialize()]),
    done: true,
  };
  follower.store.receiveFromNode({ kind: 'snapshotWrite', write });
}

function resend(driven: DrivenStore, letter: string) {
  const sequence = letter.charCodeAt(0);
  const writes = [{ session: sessionOf(1), sequence, fingerprint: sequence }];
  driven.store.receiveFromClient({ kind: 'resent', writes }, null);
}

test('the acknowledged run is right against any majority, and only local reads remain', () => {
  const start = createCluster();
  const leader = start('!').commit('+ab');
  for (const follower of [start(), start()]) {
    follower.commit('+ab', FOLLOWED);
    assert.equal(follower.toHost.splice(0), [{ kind: 'divergence', difference: AT_A }]);
    assert.equal(read(follower), ['readsRefused']);
    follower.store.receiveFromClient({ kind: 'query', batch: { id: 2, requests: [READ_TEXT] } }, null);
    assert.equal(kindsOf(follower), ['readAnswers']);
  }
  assert.equal(read(leader), ['answers', 'readAnswers']);
});

test("a follower that is ahead holds a linearizable read until it has its leader's hashes", () => {
  for (const suffix of ['', '!']) {
    const start = createCluster();
    const follower = start(suffix).commit('+a', FOLLOWED);
    assert.equal(read(follower), []);
    follower.store.receiveFromClient({ kind: 'query', batch: { id: 2, requests: [READ_TEXT] } }, null);
    assert.equal(kindsOf(follower), ['readAnswers'], 'a local read');
    start().commit('+a');
    // Later entries do not delay the read.
    follower.commit('b', FOLLOWED);
    assert.equal(kindsOf(follower), suffix === '' ? ['readAnswers'] : ['divergence', 'readsRefused']);
  }
});

test("a held read leaves within a millisecond of its leader's hashes", () => {
  const start = createCluster();
  const follower = start().commit('+a', FOLLOWED);
  read(follower);
  follower.shell.wait(5);
  start().commit('+a');
  follower.shell.wait(1);
  assert.equal(kindsOf(follower), ['readAnswers']);
});

test('a held read is refused if a snapshot replaces its state', () => {
  const follower = createCluster()('!').commit('+a', FOLLOWED);
  read(follower);
  receiveSnapshot(follower, createCluster()().commit('+ab'));
  assert.equal(kindsOf(follower), ['readsRefused']);
});

test('a read that waits for the differing entry is refused', () => {
  const start = createCluster();
  start().commit('+a');
  const follower = start('!');
  assert.equal(read(follower, 2), []);
  assert.equal(kindsOf(follower.commit('+a', FOLLOWED)), ['divergence', 'readsRefused']);
});

test('an idle follower finds a late hash, and still names the command', () => {
  const start = createCluster();
  const follower = start('!').commit('+a', FOLLOWED).commit('b', FOLLOWED);
  follower.shell.wait(5_000);
  start().commit('+a');
  follower.shell.wait(100);
  assert.equal(follower.toHost, [{ kind: 'divergence', difference: AT_A }]);
});

test('a new leader publishes what earlier entries lack, so the former one compares and sends nothing', () => {
  for (const suffix of ['', '!']) {
    const start = createCluster();
    start().commit('+a', FOLLOWED).commit('b');
    assert.equal(kindsOf(start(suffix).commit('+a')), [suffix === '' ? 'answers' : 'divergence']);
  }
});

test('the result of a resent write leaves only with its hash, whether it is applied already or later', () => {
  for (const isApplied of [true, false]) {
    const start = createCluster();
    const leader = start();
    if (isApplied) leader.commit('+a', FOLLOWED);
    resend(leader, 'a');
    if (!isApplied) leader.commit('+a', FOLLOWED);
    assert.equal(kindsOf(leader), ['answers']);
    assert.equal(start('!').commit('+a', FOLLOWED).store.resultDifference(), AT_A);
  }
});

test('a diverged leader responds to no write, and makes no other store diverge', () => {
  const start = createCluster();
  const sound = start().commit('+a');
  const diverged = start('!').commit('+a', FOLLOWED).commit('b');
  resend(diverged, 'a');
  assert.equal(kindsOf(diverged), ['divergence']);
  assert.is(sound.commit('b', FOLLOWED).commit('c').store.resultDifference(), null);
});

test('a late leader overwrites no newer hash', () => {
  const start = createCluster(4);
  start().commit('+abcdefg');
  const late = start('!').commit('+abc');
  assert.equal(late.commit('d', FOLLOWED).store.resultDifference(), { kind: 'entry', index: 5, command: 'add' });
  assert.is(start().commit('+abcdefg', FOLLOWED).store.resultDifference(), null);
});

test('a store whose hash is overwritten serves and saves nothing until its running sum is the acknowledged one', () => {
  const start = createCluster(4);
  start().commit('+abcdefg');
  const late = start('', { snapshotEntries: 2 }).commit('+a', FOLLOWED).commit('bc');
  assert.equal([read(late), late.snapshotsLater()], [[], []]);
  assert.equal(kindsOf(late.commit('defg', FOLLOWED)), ['answers', 'readAnswers']);
  assert.is(late.snapshotsLater()[0], 2);
});

test('a difference in an overwritten hash is found, even if all later hashes are equal', () => {
  for (const slots of [1, 2, 4]) {
    const start = createCluster(slots);
    start().commit(`+a${NO_CHANGES}`);
    // Its second entry has the hash that the later ones have put into its slot.
    const late = start().commit('+9', FOLLOWED);
    assert.equal(read(late), []);
    late.commit(NO_CHANGES, FOLLOWED);
    assert.equal(late.store.resultDifference(), { kind: 'state', index: 8, command: null });
    assert.equal(kindsOf(late), ['divergence', 'readsRefused']);
  }
});

test('a store that stays behind by more than the ring still gets its entries compared', () => {
  const start = createCluster(7);
  const leader = start().commit('+ab').commit('cde').commit('fghijk');
  const late = start().commit('+a', FOLLOWED);
  assert.equal(read(late), []);
  leader.commit('lmnopq');
  assert.equal(kindsOf(late.commit('b', FOLLOWED)), ['readAnswers']);
});

test('a store that continues from a snapshot knows its running sum', () => {
  const start = createCluster(4);
  const leader = start('', { snapshotEntries: 3 }).commit('+ab');
  leader.snapshotsLater();
  const late = start();
  const { index, bytes } = leader.store.snapshots.read({
    to: { id: 2, incarnation: 'a' },
    index: 3,
    offset: 0,
    length: 1 << 20,
  });
  const snapshot = { ...leader.state.capture().description, index };
  late.store.receiveFromNode({ kind: 'snapshotWrite', write: { snapshot, offset: 0, bytes, done: true } });
  leader.commit('cdefghijk');
  assert.equal(read(late.commit('cdefghijk', FOLLOWED)), ['readAnswers']);
});

/** A new store applies entries with these hashes, from index 1 on. */
function applyHashes(shared: SharedHashes, hashes: readonly Partial<HashedEntry>[], isOwn: boolean): ResultCheck {
  const check = new ResultCheck({ definition: undefined });
  const store = { shell: new TimedShell(), check, appliedIndex: () => hashes.length, record: () => undefined };
  const blank = { session: '', sequence: 1, hash: 0, migrationHash: null, isComplete: true };
  const entries = hashes.map((each, place) => ({ ...blank, index: place + 1, ...each }));
  new RaftHashes(store as never, shared).applied({ runs: [], entries, isOwn });
  return check;
}

test('a follower that is far ahead publishes its hashes instead of forgetting them', () => {
  const shared = new SharedHashes(createHashMemory());
  const rest = Array.from({ length: KEPT_HASHES }, () => ({}));
  const checks = [1, 1, 2].map((hash) => applyHashes(shared, [{ hash }, ...rest], false));
  assert.equal(
    checks.map(({ comparedIndex, difference }) => difference?.kind ?? comparedIndex),
    [Infinity, Infinity, 'state'],
  );
});

test('a leader that ends amid a publication of more than the ring leaves a sum for the next one', () => {
  const memory = createHashMemory(2_000);
  const hashes = Array.from({ length: 3_000 }, (_, hash) => ({ hash }));
  const ending = new SharedHashes(memory);
  const insert = ending.hashes.getOrInsert.bind(ending.hashes);
  ending.hashes.getOrInsert = (index, hash) => (index < 2_500 ? insert(index, hash) : fail('killed'));
  assert.throws(() => applyHashes(ending, hashes, true), /killed/);
  assert.is(applyHashes(new SharedHashes(memory), hashes, true).comparedIndex, Infinity);
});

test('an upgrade differs if only the result of its migrate does', () => {
  const shared = new SharedHashes(createHashMemory());
  const commands = [7, 7, 8].map((migrationHash) => applyHashes(shared, [{ migrationHash }], true).difference?.command);
  assert.equal(commands, [undefined, undefined, 'migrate']);
});

test('a follower keeps its snapshot only once its entries are compared, and drops it if they differ', () => {
  for (const suffix of ['', '!']) {
    const start = createCluster();
    const follower = start(suffix, { snapshotEntries: 2 }).commit('+a', FOLLOWED);
    follower.shell.wait(5_000);
    assert.equal(follower.toEngine('snapshotDurable'), []);
    start().commit('+a');
    assert.equal(follower.snapshotsLater(), suffix === '' ? [2] : []);
  }
});

test('a diverged store saves nothing, and tells its host when its log needs a snapshot', async () => {
  const start = createCluster();
  start().commit('+a');
  const diverged = start('!', { snapshotEntries: 4 }).commit('+ab', FOLLOWED);
  await rejects(diverged.store.snapshots.take(), /"add" at log index 2/);
  await diverged.store.snapshots.saveWrites();
  assert.equal([kindsOf(diverged), kindsOf(diverged.commit('c', FOLLOWED))], [['divergence'], ['snapshotOverdue']]);
  assert.equal(diverged.snapshotsLater(), []);
});

test('a clean stop does not wait for hashes that may never come', async () => {
  const follower = createCluster()().commit('+a', FOLLOWED);
  await follower.store.snapshots.saveWrites();
  assert.equal(follower.toEngine('snapshotDurable'), []);
});

test('a snapshot can be requested for an entry that is not applied yet', async () => {
  const leader = createCluster()('', { snapshotTarget: { kind: 'none' } }).commit('+a');
  const taken = leader.store.snapshots.take(4);
  leader.commit('b').commit('c');
  assert.is(await taken, 4);
});

test('a diverged store sends its earlier snapshot, unless its whole state was found to differ', () => {
  const chunksOf = (driven: DrivenStore) => {
    const to = { id: 2, incarnation: 'a' };
    driven.store.receiveFromNode({ kind: 'snapshotRead', read: { to, index: 0, offset: 0, length: 1_000 } });
    return driven.toEngine('snapshotChunk').length;
  };
  const start = createCluster();
  const marked = start().commit('+a');
  marked.store.markDiverged({ kind: 'state', index: 2, command: null, path: 'state.text' });
  assert.equal([chunksOf(start('!').commit('+a', FOLLOWED)), chunksOf(marked)], [1, 0]);
});

test("a sound leader's snapshot ends a divergence", () => {
  const start = createCluster();
  const leader = start().commit('+ab');
  const follower = start('!').commit('+a', FOLLOWED);
  receiveSnapshot(follower, leader);
  assert.equal(follower.toHost.splice(0).at(-1), { kind: 'divergence', difference: null });
  assert.equal(read(follower), ['readAnswers']);
});

test('a data folder gets the hashes that a new leader publishes, and not those of a late former one', () => {
  const disk = new FaultyDisk();
  disk.makeFolder('data');
  const inFolder = () => ({ resultFile: new ResultFile(disk, 'data') });
  const start = createCluster();
  start('', inFolder()).commit('+a', FOLLOWED).commit('b');
  start('!', inFolder()).commit('+a');
  const replay = (suffix: string) => createCluster()(suffix, inFolder()).commit('+a', { answer: false, replayEnd: 2 });
  assert.not.throws(() => replay(''));
  assert.throws(() => replay('!'), /"add" at log index 2/);
});

test.run();
