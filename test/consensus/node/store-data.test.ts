/** What a store does with data: which state it reads, captures, saves and restores, and who gets the results. */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { EntryKind, packPayloads } from '../../../src/consensus/raft/entries.ts';
import { AgreedIndex } from '../../../src/consensus/state-machine/agreed-index.ts';
import { hashResult } from '../../../src/consensus/state-machine/result-hash.ts';
import { diskFailure } from '../../../src/consensus/storage/disk.ts';
import { ResultFile } from '../../../src/consensus/storage/result-file.ts';
import { createVolatileSnapshots } from '../../../src/consensus/storage/volatile-snapshots.ts';
import { hashEntries } from '../../../src/consensus/node/hashed-entries.ts';
import { PublishedHashes } from '../../../src/consensus/node/published-hashes.ts';
import { ResultCheck } from '../../../src/consensus/node/result-check.ts';
import type { StoreToHost } from '../../../src/consensus/ports/messages.ts';
import { FaultyDisk } from '../../../src/simulation/disk/faulty-disk.ts';
import { BuiltInQuery, decodeValue, encodeCall } from '../../../src/definitions/format.ts';
import { INDEX_REQUEST } from '../../../src/consensus/engine.ts';
import { packReads } from '../../../src/consensus/state-machine/packed-reads.ts';
import { sessionOf } from '../state-machine/replicated-tester.ts';
import { query, restoredFrom } from '../../definitions/replicas.ts';
import { defineText, DrivenStore, onEtcd, onRaft, READ_TEXT, textOf } from './driven-store.ts';

const test = suite('the data of a store');

const batch = { id: 1, requests: [READ_TEXT] };
const SHARED = { hashes: onEtcd, snapshotTarget: { kind: 'sharedLog', jitter: 0 } } as const;
const FIRST_CHUNK = { to: { id: 2, incarnation: 'a' }, index: 3, offset: 0, length: 1 << 20 };

const readsIn = (messages: readonly StoreToHost[]): unknown[] =>
  messages.flatMap((each) => (each.kind === 'readAnswers' ? [decodeValue(each.values[0] as string)] : []));
const sessionsIn = (messages: readonly StoreToHost[]): Set<string> =>
  new Set(messages.flatMap((each) => (each.kind === 'answers' ? each.runs.map(({ session }) => session) : [])));

/** Sends the first chunk of the state after `letters`, and returns a function that sends the second and last. */
function beginTransfer({ store }: DrivenStore, letters: string): (isCut?: boolean) => void {
  const captured = new DrivenStore().commit(letters).state.capture();
  const whole = Buffer.concat([...captured.serialize()]);
  const send = (offset: number, end: number): void => {
    const write = { snapshot: captured.description, offset, bytes: whole.subarray(offset, end), done: offset > 0 };
    store.receiveFromNode({ kind: 'snapshotWrite', write });
  };
  send(0, 10);
  return (isCut = false) => send(10, isCut ? 20 : whole.length);
}

for (const [index, text] of [
  [2, 'a'],
  [3, 'ab'],
  [4, 'abc'],
] as const) {
  test(`the state at the agreed index ${index} is captured, although a batch goes past it`, () => {
    const driven = new DrivenStore().commit('+a');
    const { captures } = driven.store;
    const agreed = new AgreedIndex();
    captures.plan('one', agreed.memory);
    agreed.raise(index);
    agreed.fix();
    driven.commit('bcd');
    assert.equal(captures.progress('one'), { appliedIndex: 5, isCaptured: true });
    const slices: Uint8Array[] = [];
    for (let slice; (slice = captures.nextSlice('one', 'bytes')) !== null;) slices.push(slice);
    assert.is(query(restoredFrom(Buffer.concat(slices), defineText()), 'text'), text);
  });
}

test('the confirmed reads of the host, a broker and another process wait for their index', () => {
  const driven = new DrivenStore().commit('+a');
  const toBroker: StoreToHost[] = [];
  driven.store.attachClient(7, (message) => toBroker.push(message));
  driven.store.receiveFromNode({ kind: 'reads', index: 3, batch });
  driven.store.receiveFromNode({ kind: 'clientReads', client: 7, index: 4, batch });
  driven.store.receiveFromNode({ kind: 'forwardedReads', index: 5, batch });
  driven.store.receiveFromClient({ kind: 'query', batch }, 7);
  driven.commit('b').commit('c').commit('d');
  assert.equal([driven.toHost, toBroker, driven.toEngine('readAnswers')].map(readsIn), [
    ['ab'],
    ['a', 'abc'],
    ['abcd'],
  ]);
});

test('a large result leaves piece by piece, for as long as its caller asks', () => {
  const machine = { queryInPieces: () => ['a', 'b', 'c'].values() };
  const { store, toHost } = new DrivenStore({ machine: machine as never });
  const read = { batch: batch.id, position: 0 };
  store.receiveFromClient({ kind: 'query', batch }, null);
  store.receiveFromClient({ kind: 'more', read }, null);
  store.receiveFromClient({ kind: 'forget', reads: [read] }, null);
  store.receiveFromClient({ kind: 'more', read }, null);
  assert.equal(
    toHost.flatMap((each) => (each.kind === 'answerPiece' ? [each.piece] : [])),
    ['a', 'b'],
  );
});

test('results go to the owner of their session, and nothing goes to a broker that has ended', () => {
  const driven = new DrivenStore();
  const ending: StoreToHost[] = [];
  const staying: StoreToHost[] = [];
  for (const [client, messages] of [
    [2, ending],
    [3, staying],
  ] as const) {
    driven.store.attachClient(client, (message) => messages.push(message));
    driven.store.receiveFromNode({ kind: 'clientSession', client, session: sessionOf(client) });
  }
  driven.commit('+a').commit('+b', { session: 2 });
  assert.equal([driven.toHost, ending.splice(0)].map(sessionsIn), [new Set([sessionOf(1)]), new Set([sessionOf(2)])]);
  driven.store.receiveFromNode({ kind: 'clientReads', client: 2, index: 5, batch });
  driven.store.receiveFromNode({ kind: 'detachClient', client: 2 });
  driven.store.receiveFromClient({ kind: 'query', batch }, 2);
  driven.store.receiveFromNode({ kind: 'clientReads', client: 2, index: 1, batch });
  driven.commit('c', { session: 2 }).commit('+d', { session: 3 });
  assert.equal([ending, sessionsIn(staying)], [[], new Set([sessionOf(3)])]);
});

test('views learn of entries before their results leave, and of a received snapshot', () => {
  const steps: string[] = [];
  const note = (step: string) => (index: number) => steps.push(`${step} ${index}`);
  const publisher = { applied: note('applied'), restored: note('restored') };
  const driven = new DrivenStore({ publish: () => publisher as never, postHost: ({ kind }) => steps.push(kind) });
  beginTransfer(driven.commit('+a'), '+abc')();
  assert.equal(steps, ['applied 2', 'answers', 'restored 4']);
});

test('a received snapshot takes effect only when it is whole, answers waiting reads, and brings the sessions', () => {
  const driven = new DrivenStore().commit('+a');
  driven.store.receiveFromNode({ kind: 'reads', index: 3, batch });
  beginTransfer(driven, '+ab')(true);
  beginTransfer(driven, '+ab');
  const finish = beginTransfer(driven, '+abc');
  assert.is(textOf(driven.state), 'a');
  finish();
  assert.equal(
    driven.toEngine('snapshotRestored').map(({ ok }) => ok),
    [false, true],
  );
  assert.equal(readsIn(driven.toHost), ['abc']);
  assert.is(driven.store.snapshots.read(FIRST_CHUNK).index, 4, 'it is kept');
  assert.is(textOf(driven.commit('cd').state), 'abcd');
});

test('a late snapshot does not take the state back', () => {
  const driven = new DrivenStore().commit('+abc');
  beginTransfer(driven, '+a')();
  assert.is(textOf(driven.state), 'abc');
  assert.equal(driven.toEngine('snapshotRestored'), [{ kind: 'snapshotRestored', index: 2, ok: true }]);
});

test('a write is saved in a snapshot, but a replay is not', () => {
  const driven = new DrivenStore().commit('+ab', { answer: false, replayEnd: 3 });
  assert.equal(driven.snapshotsLater(), []);
  assert.equal(driven.commit('c', { replayEnd: 3 }).snapshotsLater(), [4]);
});

test('a stopped store begins no snapshot, since its folder may have a new owner', () => {
  const driven = new DrivenStore().commit('+a');
  driven.store.stop();
  assert.equal(driven.snapshotsLater(), []);
});

test("a caller's snapshot may use the room that the others leave for the log", async () => {
  const snapshotStore = createVolatileSnapshots(new DrivenStore().state.capture());
  const keep = snapshotStore.keep.bind(snapshotStore);
  snapshotStore.keep = function* keepOnFullDisk(snapshot) {
    if (snapshot.isOptional === true) throw diskFailure('write', 'snapshot', 'ENOSPC');
    yield* keep(snapshot);
  };
  const driven = new DrivenStore({ snapshotStore }).commit('+a');
  assert.equal(driven.snapshotsLater(), []);
  assert.is(await driven.store.snapshots.take(), 2);
});

test('every field of a result counts in the comparison of a state machine with bytes', () => {
  const differences: number[] = [];
  const check = new ResultCheck({
    definition: undefined,
    found: ({ index }) => differences.push(index),
  });
  const results = [1, 2].map((index) => ({ session: 'one', sequence: index, index, result: { message: 'a' } }));
  const published = new PublishedHashes(check);
  published.applied([], hashEntries([], results, undefined));
  published.add(
    ['a', 'b'].map((message, position) => [position + 1, hashResult({ message })]),
    2,
  );
  assert.equal(differences, [2]);
});

function startOn(disk: FaultyDisk, suffix = '', format?: 2): DrivenStore {
  if (!disk.list('.').includes('data')) disk.makeFolder('data');
  const hashes = onRaft();
  // As the leader of the start does.
  new DrivenStore({ hashes }, suffix).commit('+ab', { format });
  return new DrivenStore({ resultFile: new ResultFile(disk, 'data'), hashes }, suffix);
}
const REPLAY = { answer: false, replayEnd: 3 };

test('a replay with changed code ends the store before it has saved a state or a hash', () => {
  const disk = new FaultyDisk();
  startOn(disk).commit('+ab');
  const changed = startOn(disk, '!');
  assert.throws(() => changed.commit('+ab', REPLAY), /"add" at log index 2 has another result/);
  assert.equal([changed.snapshotsLater(), changed.toHost], [[], []]);
  assert.not.throws(() => startOn(disk).commit('+ab', REPLAY));
});

test('a start saves its replay only if each command has had an equal hash of its writes', () => {
  const savedAfter = (acknowledged: string, format?: 2): number[] => {
    const disk = new FaultyDisk();
    startOn(disk, '', format).commit(acknowledged, { format });
    const restarted = startOn(disk, '', format).commit('+ab', { ...REPLAY, format });
    assert.equal(restarted.snapshotsLater(), [], 'the start has not passed yet');
    restarted.store.saveConfirmedReplay();
    return restarted.snapshotsLater();
  };
  assert.equal([savedAfter('+ab'), savedAfter('+a'), savedAfter('+ab', 2)], [[3], [], []]);
});

test('a retry acknowledges a replayed command that had no hash, so it is recorded and saved', () => {
  const disk = new FaultyDisk();
  const retried = startOn(disk).commit('+ab', REPLAY);
  const replayOtherwise = () => startOn(disk, '!').commit('+ab', REPLAY);
  assert.not.throws(replayOtherwise);
  retried.commit('b', { replayEnd: REPLAY.replayEnd });
  assert.throws(replayOtherwise, /"add" at log index 2 has another result/);
  assert.equal(retried.snapshotsLater(), [4]);
});

const READS = [
  { name: "a user's query", request: READ_TEXT, isUsers: true },
  { name: 'a watch', request: { watch: 'query', request: READ_TEXT }, isUsers: true },
  { name: 'the read of the version in force', request: encodeCall(BuiltInQuery.describe, [], 0), isUsers: false },
  { name: 'the read of the log index', request: INDEX_REQUEST, isUsers: false },
];
for (const { name, request, isUsers } of READS) {
  test(`${name} ${isUsers ? 'acknowledges a' : 'acknowledges no'} replayed command that had no hash`, () => {
    const reads = { kind: 'reads', index: 3, batch: packReads({ id: 1, requests: [request] }) } as const;
    const disk = new FaultyDisk();
    const inFolder = startOn(disk);
    inFolder.store.receiveFromNode(reads);
    inFolder.commit('+ab', REPLAY);
    assert[isUsers ? 'ok' : 'not'](isReplayRefused(disk));
    const onSharedLog = new DrivenStore(SHARED).commit('+ab', { answer: false, replayEnd: Infinity });
    onSharedLog.store.receiveFromNode(reads);
    for (const driven of [inFolder, onSharedLog]) assert.equal(driven.snapshotsLater(), isUsers ? [3] : []);
  });
}

function isReplayRefused(disk: FaultyDisk): boolean {
  try {
    startOn(disk, '!').commit('+ab', REPLAY);
    return false;
  } catch (error) {
    assert.match(String(error), /its replay of the log differs/);
    return true;
  }
}

test('a local read acknowledges no replay, and neither does one that its follower refuses', () => {
  const disk = new FaultyDisk();
  const local = startOn(disk).commit('+ab', REPLAY);
  local.store.receiveFromClient({ kind: 'query', batch }, null);
  const hashes = onRaft();
  const follower = new DrivenStore({ resultFile: new ResultFile(disk, 'data'), hashes }).commit('+ab', REPLAY);
  follower.store.receiveFromNode({ kind: 'reads', index: 3, batch });
  new DrivenStore({ hashes }, '!').commit('+ab');
  assert.equal([local.snapshotsLater(), follower.snapshotsLater(), isReplayRefused(disk)], [[], [], false]);
});

test('on etcd too, a start saves its replay only if each command has had an equal hash of its writes', () => {
  const isSavedAfter = (acknowledged: string, format?: 2): boolean => {
    const hashes = new DrivenStore(SHARED).commit(acknowledged, { format }).published;
    const restarted = new DrivenStore(SHARED);
    restarted.store.receiveFromNode(hashes);
    restarted.commit('+ab', { answer: false, replayEnd: Infinity, format }).store.saveConfirmedReplay();
    return restarted.snapshotsLater().length > 0;
  };
  assert.equal([isSavedAfter('+ab'), isSavedAfter('+a'), isSavedAfter('+ab', 2)], [true, false, false]);
});

test('on etcd, the host learns before each result which hashes it must wait for', () => {
  const driven = new DrivenStore(SHARED).commit('+a').commit('b');
  const [first, second] = driven.toEngine('ownHashes').map(({ hashes }) => hashes.at(-1)?.[0]);
  assert.equal(
    driven.toHost.flatMap((each) => (each.kind === 'timesAllowed' ? [] : 'index' in each ? each.index : each.kind)),
    [first, 'answers', second, 'answers'],
  );
});

test('a store that has diverged tells its host, and sends no later result or hash', () => {
  const hashes = new DrivenStore(SHARED).commit('+a').published;
  const driven = new DrivenStore(SHARED, '!').commit('+a', { answer: false });
  driven.store.receiveFromNode(hashes);
  driven.commit('b');
  assert.equal(
    [driven.toHost.map(({ kind }) => kind), driven.toEngine('ownHashes')],
    [['timesAllowed', 'divergence'], []],
  );
});

for (const isEarly of [true, false]) {
  test(`a state that differs from hashes which come ${isEarly ? 'early' : 'late'} is shared only once accepted`, async () => {
    const hashes = new DrivenStore(SHARED).commit('+ab').published;
    const driven = new DrivenStore(SHARED, '!');
    if (isEarly) driven.store.receiveFromNode(hashes);
    driven.commit('+ab', { answer: false });
    if (!isEarly) driven.store.receiveFromNode(hashes);
    assert.equal(driven.store.resultDifference(), { kind: 'entry', index: 2, command: 'add' });
    driven.snapshotsLater();
    await driven.store.snapshots.saveWrites();
    await rejects(driven.store.snapshots.take());
    assert.equal(driven.toEngine('saveSnapshot'), []);
    driven.store.receiveFromNode({ kind: 'stateAccepted', index: 3 });
    driven.store.receiveFromNode(hashes);
    const taken = driven.store.snapshots.take();
    driven.store.receiveFromNode({ kind: 'snapshotSaved', index: 3, bytes: 1 });
    assert.equal([await taken, driven.store.resultDifference()], [3, null]);
    assert.equal(
      driven.toEngine('divergence').map(({ isDiverged }) => isDiverged),
      [true, false],
    );
  });
}

test('the rules are in force unless a controller has some to activate', () => {
  const areInForce = (controller: unknown, pending: number | null): boolean =>
    new DrivenStore({ controller: controller as never, pendingRules: () => pending }).store.areRulesInForce();
  assert.equal([areInForce(null, null), areInForce({}, null), areInForce({}, 17)], [true, true, false]);
});

test("an upload publishes the hashes of another process's writes, and leaves only once they are settled", () => {
  const hashes = new DrivenStore(SHARED).commit('+ab').published;
  const arrivals = [
    [hashes, 1],
    [{ kind: 'hashesSettled', index: 3 }, 1],
    [{ kind: 'hashesSettled', index: 2 }, 0],
    [{ kind: 'hashDiffers', index: 3 }, 0],
    [new DrivenStore(SHARED, '!').commit('+ab').published, 0],
  ] as const;
  for (const [arriving, chunks] of arrivals) {
    const driven = new DrivenStore({ ...SHARED, snapshotEntries: 1 }).commit('+ab', { answer: false });
    assert.equal(driven.toEngine('ownHashes'), [], 'nothing waits yet');
    driven.store.receiveFromNode({ kind: 'snapshotRead', read: FIRST_CHUNK });
    driven.shell.wait(60_000);
    assert.equal([driven.published, driven.toEngine('snapshotChunk')], [hashes, []]);
    driven.store.receiveFromNode(arriving);
    assert.is(driven.toEngine('snapshotChunk').length, chunks);
  }
});

test('on etcd, only a linearizable read of uncompared entries waits in the host', () => {
  const driven = new DrivenStore(SHARED).commit('+a', { answer: false });
  const kindOfRead = (): string | undefined => {
    driven.store.receiveFromNode({ kind: 'reads', index: 2, batch });
    return driven.toHost.at(-1)?.kind;
  };
  driven.store.receiveFromClient({ kind: 'query', batch }, null);
  assert.equal([driven.toHost.at(-1)?.kind, driven.toEngine('ownHashes')], ['readAnswers', []]);
  assert.equal([kindOfRead(), kindOfRead()], ['uncomparedReads', 'uncomparedReads']);
  driven.store.receiveFromNode({ kind: 'hashesSettled', index: 2 });
  assert.is(kindOfRead(), 'readAnswers');
  assert.equal(
    driven.toEngine('ownHashes').map(({ isForReads }) => isForReads),
    [true],
  );
});

test("on etcd, a controller's first entry publishes nothing, since no response waits", () => {
  const driven = new DrivenStore(SHARED).commit('+a', { answer: false });
  const runs = [{ firstIndex: 3, term: 1, ...packPayloads([Uint8Array.of(EntryKind.noOp)]) }];
  driven.store.receiveFromNode({ kind: 'committed', runs, answer: true, replayEnd: 2 });
  assert.equal(driven.toEngine('ownHashes'), []);
});

test.run();
