/** Which hashes a process publishes in etcd, and when its host may send the results that wait for them. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ResultHashes } from '../../../src/consensus/engine.ts';
import { ForcedState } from '../../../src/etcd/log/forced-state.ts';
import { put, unconditional, type KvOperation } from '../../../src/etcd/log/kv.ts';
import {
  afterIndexes,
  decodeHashes,
  encodeHashes,
  hashesKey,
  keys,
  type LogBatch,
} from '../../../src/etcd/log/layout.ts';
import { UnsettledHashes } from '../../../src/etcd/log/unsettled-hashes.ts';
import { Prefix, type DrivenLog } from './driven-logs.ts';

const test = suite('publishing hashes');
const BANK = { stateMachine: 'bank' };
const PAUSE_MS = 1_500;

function start() {
  const prefix = new Prefix();
  const one = prefix.start(BANK);
  const other = prefix.start(BANK);
  one.write(['a', 'b']);
  prefix.wait();
  one.write(['c']);
  prefix.wait();
  return { prefix, one, other };
}

/** The hashes of the entries from index 2 on. */
const hashesOf = (...hashes: number[]): ResultHashes => hashes.map((hash, place) => [place + 2, hash]);
const send = (log: DrivenLog, hashes: ResultHashes, isForReads = false): void =>
  log.fromStore({ kind: 'ownHashes', hashes, isForReads });
const releasedBy = (log: DrivenLog): number => log.toHost('hashesPublished').at(-1)?.index ?? 0;
const storedIn = ({ etcd }: Prefix): ResultHashes =>
  etcd.read(keys.hashes, afterIndexes(keys.hashes)).flatMap(decodeHashes);
const write = ({ etcd }: Prefix, operation: KvOperation): unknown => etcd.perform(unconditional(operation), false);

for (const [name, failure] of Object.entries({
  'meets no failure': null,
  'loses its request': { kind: 'unavailable', isPerformed: false },
  'loses its response': { kind: 'unavailable', isPerformed: true },
  'is refused at first': { kind: 'refused', isPerformed: false },
  'finds etcd full at first': { kind: 'noSpace', isPerformed: false },
} as const)) {
  test(`a process that ${name} releases its results once running and later processes can have its hashes`, () => {
    const { prefix, one, other } = start();
    const hashes = [
      [2, 22],
      [3, 99, 'migration'],
      [3, -33],
    ] as const;
    other.failure = failure;
    send(other, hashes);
    other.tick();
    assert.is(releasedBy(other), failure === null ? 3 : 1);
    assert.is(other.log.status().problem === null, failure === null);
    prefix.wait(PAUSE_MS);
    assert.is(releasedBy(other), 3);
    for (const log of [one, prefix.start(BANK)]) {
      const received = log.toStore('resultHashes').flatMap((message) => message.hashes);
      assert.equal(new Set(received.map(String)), new Set(hashes.map(String)));
    }
  });
}

for (const isWatchLate of [false, true]) {
  test(`the first hash counts, and only a process that agrees continues the hashes, with ${isWatchLate ? 'a late' : 'its'} watch`, () => {
    for (const [own, stored, released] of [
      [hashesOf(22, 33, 44), hashesOf(22, 33, 44), 4],
      [hashesOf(22, 0, 44), hashesOf(22, 33), 2],
    ] as const) {
      const { prefix, one, other } = start();
      other.isWatchLate = isWatchLate;
      send(one, hashesOf(22, 33));
      prefix.wait(60);
      send(other, own);
      prefix.wait();
      assert.equal([storedIn(prefix), releasedBy(other)], [stored, released]);
      assert.equal(other.toStore('hashDiffers'), released === 4 ? [] : [{ kind: 'hashDiffers', index: 3 }]);
    }
  });
}

test('a migration that differs releases nothing of its entry', () => {
  const { prefix, one, other } = start();
  for (const log of [one, other])
    send(log, [
      [2, log === one ? 7 : 8, 'migration'],
      [2, 22],
    ]);
  prefix.wait();
  assert.equal([releasedBy(one), releasedBy(other)], [2, 1]);
});

test('a read leaves the hashes to their writer at first, and then publishes them', () => {
  const { prefix, other } = start();
  send(other, hashesOf(22), true);
  other.tick();
  assert.equal(storedIn(prefix), []);
  prefix.wait(60);
  assert.equal([storedIn(prefix), releasedBy(other)], [hashesOf(22), 2]);
});

test('without a snapshot, a hash that is missing below the last hashed index is not waited for, and not published', () => {
  const { prefix, one, other } = start();
  other.isWatchLate = true;
  send(one, hashesOf(22, 33));
  prefix.wait(60);
  write(prefix, { kind: 'delete', key: hashesKey(3) });
  send(other, hashesOf(0, 0, 44));
  prefix.wait();
  assert.equal([storedIn(prefix), releasedBy(other)], [[[4, 44]], 4]);
});

test('while etcd refuses writes, reads continue if they agree with its hashes, and the process stays healthy', () => {
  for (const hash of [22, 0]) {
    const { prefix, one, other } = start();
    other.isWatchLate = true;
    send(one, hashesOf(22));
    prefix.wait(60);
    prefix.etcd.isFull = true;
    send(other, hashesOf(hash, 33), true);
    prefix.wait(100);
    assert.equal(other.toHost('hashesRefused'), hash === 22 ? [{ kind: 'hashesRefused', index: 3 }] : []);
    assert.equal([releasedBy(other), other.log.status().problem], [hash === 22 ? 2 : 1, null]);
  }
});

test('the hashes of release 3.0.0 count, and leave no entry of this process without its hash', () => {
  for (const isWatchLate of [false, true])
    for (const hash of [33, 0]) {
      const { prefix, other } = start();
      other.isWatchLate = isWatchLate;
      write(prefix, put(hashesKey(3), encodeHashes([[3, 33]])));
      prefix.wait(60);
      send(other, hashesOf(22, hash, 44));
      prefix.wait();
      assert.is(releasedBy(other) === 4, hash === 33);
      if (hash === 33) assert.equal(new Set(storedIn(prefix).map(String)), new Set(hashesOf(22, 33, 44).map(String)));
    }
});

test('a value of another form in the key of the last hashed index is replaced', () => {
  const { prefix, other } = start();
  write(prefix, put(keys.lastHashed, Buffer.from('?')));
  send(other, hashesOf(22));
  prefix.wait();
  assert.is(releasedBy(other), 2);
});

test('a process that has joined an empty prefix and has appended nothing can publish', () => {
  const prefix = new Prefix();
  const one = prefix.start(BANK, 0);
  const other = prefix.start(BANK, 0);
  prefix.wait();
  one.write(['a']);
  prefix.wait();
  send(other, hashesOf(22), true);
  prefix.wait();
  assert.equal([storedIn(prefix), releasedBy(other)], [hashesOf(22), 2]);
});

test('a process whose prefix was deleted ends at its next publication', () => {
  const { prefix, one, other } = start();
  one.isPaused = true;
  write(prefix, { kind: 'delete', key: '', to: '~' });
  send(other, hashesOf(22));
  prefix.wait();
  assert.equal([storedIn(prefix), releasedBy(other), other.end], [[], 1, 'CorruptLog']);
});

test('a read of the hashes that etcd refuses is repeated only after a pause', () => {
  const { prefix, other } = start();
  send(other, hashesOf(22), true);
  let refusals = 0;
  for (let tick = 0; tick < 25; tick += 1) {
    const failure = (other.failure = { kind: 'refused', isPerformed: false } as const);
    prefix.wait(1);
    if (other.failure !== failure) refusals += 1;
  }
  other.failure = null;
  assert.is(refusals, 2);
  prefix.wait(PAUSE_MS);
  assert.is(releasedBy(other), 2);
});

test('a process whose hash has differed publishes again once its state is forced', () => {
  const { prefix, one, other } = start();
  send(one, hashesOf(22));
  prefix.wait();
  one.isPaused = true;
  send(other, hashesOf(0));
  other.step({ kind: 'takeOver' });
  prefix.wait(20_000);
  const index = (other.toStore('stateAccepted')[0]?.index ?? 0) + 1;
  send(other, [[index, 66]]);
  prefix.wait();
  assert.equal([storedIn(prefix).at(-1), releasedBy(other)], [[index, 66], index]);
});

test('the published hashes of applied entries are forgotten, and read again if a result waits for them', () => {
  for (const hash of [22, 0]) {
    const { prefix, one, other } = start();
    send(one, hashesOf(22));
    prefix.wait();
    other.fromStore({ kind: 'pull', bytes: 1, appliedIndex: 2 });
    send(other, hashesOf(hash));
    assert.is(releasedBy(other), 1);
    prefix.wait();
    assert.equal([releasedBy(other), other.toStore('hashDiffers').length], hash === 22 ? [2, 0] : [1, 1]);
  }
});

test('many hashes are published in several keys', () => {
  const { prefix, other } = start();
  const hashes = hashesOf(...Array.from({ length: 20_000 }, (_, place) => place));
  send(other, hashes);
  prefix.wait();
  assert.equal([prefix.etcd.read(keys.hashes, afterIndexes(keys.hashes)).length, releasedBy(other)], [3, 20_001]);
});

test('no hash that cannot be published is forgotten', () => {
  const unsettled = new UnsettledHashes();
  unsettled.addOwn(Array.from({ length: 2 ** 17 + 1 }, (_, place) => [place + 1, 0]));
  assert.is(unsettled.settledIndex, 0);
});

/** Saves a snapshot of the first two commands, and trims their hashes. */
function saveSnapshot(prefix: Prefix, log: DrivenLog): void {
  log.fromStore({ kind: 'snapshotDurable', index: 3 });
  prefix.wait();
  const to = { id: 0, incarnation: '' };
  log.fromStore({ kind: 'snapshotChunk', to, index: 3, offset: 0, bytes: Uint8Array.of(1), done: true });
  prefix.wait();
}

for (const [name, published] of Object.entries({ 'was trimmed': hashesOf(22, 33), 'was never published': [] })) {
  test(`a snapshot replaces a newer state if it covers an entry whose hash ${name}`, () => {
    const { prefix, one, other } = start();
    other.isWatchLate = published.length > 0;
    send(one, published);
    saveSnapshot(prefix, one);
    send(other, hashesOf(0, 0, 0));
    prefix.wait();
    assert.equal([releasedBy(other), storedIn(prefix), other.toStore('snapshotWrite').length], [1, [], 1]);
    other.fromStore({ kind: 'snapshotRestored', index: 3, ok: true });
    prefix.wait();
    assert.equal([other.toHost('hashesDropped').length, other.committed], [1, ['a', 'b', 'c', 'c']]);
    send(other, [[4, 44]]);
    prefix.wait();
    assert.equal([releasedBy(other), storedIn(prefix), other.toStore('snapshotWrite').length], [4, [[4, 44]], 1]);
  });
}

test('a later difference releases no result whose hash was trimmed', () => {
  const { prefix, one, other } = start();
  other.isWatchLate = true;
  send(one, hashesOf(22, 33));
  saveSnapshot(prefix, one);
  send(one, [[4, 44]]);
  prefix.wait();
  send(other, hashesOf(0, 0, 0));
  prefix.wait();
  assert.equal([releasedBy(other), other.toStore('hashDiffers').length], [1, 1]);
});

test('a full etcd releases no read whose hash was trimmed', () => {
  const { prefix, one, other } = start();
  other.isWatchLate = true;
  send(one, hashesOf(22, 33));
  saveSnapshot(prefix, one);
  prefix.etcd.isFull = true;
  send(other, hashesOf(0, 0), true);
  prefix.wait();
  assert.equal([other.toHost('hashesRefused'), releasedBy(other), other.toStore('snapshotWrite').length], [[], 1, 1]);
});

test('reads continue behind a write whose hash etcd refuses', () => {
  const { prefix, other } = start();
  prefix.etcd.isFull = true;
  send(other, hashesOf(22));
  prefix.wait(100);
  assert.equal([other.toHost('hashesRefused'), releasedBy(other)], [[{ kind: 'hashesRefused', index: 2 }], 1]);
});

test('a force that a start has replayed does not end the process when it is applied again', () => {
  const forced = new ForcedState({ writer: 'here', startsFromSnapshot: true });
  const batch = { isForced: true, firstIndex: 5, writer: 'other' } as LogBatch;
  forced.follow(batch);
  forced.joined();
  assert.not.throws(() => forced.follow(batch));
  assert.throws(() => forced.follow({ ...batch, firstIndex: 6 }), /no longer counts/);
});

test.run();
