/** Single situations of processes that share a log, which the simulations reach rarely or do not judge. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { packTexts, unpackTexts } from '../../simulation/detectors/etcd/store-double.ts';
import { Prefix } from './driven-logs.ts';

const test = suite('a shared log');
const PAUSE_MS = 1_500;
const TAKEOVER_MS = 15_000;
const BANK = { stateMachine: 'bank' };

function start(config = {}) {
  const prefix = new Prefix();
  return { prefix, controller: prefix.start(config), other: prefix.start(config) };
}

for (const [kind, isPerformed, refused] of [
  ['refused', false, ['a']],
  ['noSpace', false, ['a']],
  ['noSpace', true, []],
  ['unavailable', false, []],
  ['unavailable', true, []],
] as const) {
  test(`an append fails as ${kind}, ${isPerformed ? 'with' : 'without'} effect: its caller learns only what is certain`, () => {
    const { prefix, controller, other } = start();
    const { admission } = other;
    other.failure = { kind, isPerformed };
    other.write(['a']);
    prefix.wait(PAUSE_MS);
    assert.equal(
      other.toHost('proposalsRefused').flatMap(({ payloads }) => unpackTexts(payloads)),
      refused,
    );
    other.write(['would overtake the retry of a'], admission);
    other.write(['b']);
    prefix.wait();
    for (const { committed } of [controller, other]) assert.equal(committed, isPerformed ? ['a', 'b'] : ['b']);
  });
}

test('writes beyond the limits of a transaction are split, and keep their order', () => {
  const { prefix, controller, other } = start();
  const texts = [...Array.from({ length: 1_001 }, (_, n) => `${n}`), 'a'.repeat(1_100_000), 'b'.repeat(600_000), 'c'];
  other.write(texts);
  prefix.wait();
  assert.ok(controller.committed.join() === texts.join());
  assert.equal(
    controller.toStore('committed').flatMap(({ runs }) => runs.map(({ count }) => count)),
    [1, 1_000, 1, 1, 2],
  );
});

test("a deposed controller's proposal leaves no trace in the log", () => {
  const { prefix, controller, other } = start();
  const admission = controller.toStore('leadership').at(-1)?.leadership.admission ?? -1;
  controller.fromStore({ kind: 'propose', admission, payloads: packTexts(['in time']) });
  prefix.wait();
  controller.fromStore({ kind: 'propose', admission, payloads: packTexts(['late']) });
  controller.isPaused = true;
  prefix.wait(TAKEOVER_MS);
  controller.isPaused = false;
  prefix.wait();
  controller.write(['a']);
  prefix.wait();
  for (const { committed, end } of [controller, other, prefix.start()])
    assert.equal([committed, end], [['in time', 'a'], null]);
});

test('a read runs in its own process unless it is for the controller, whose result only the caller gets', () => {
  const { prefix, controller, other } = start();
  const third = prefix.start();
  third.write(['a']);
  prefix.wait();
  controller.read(6, true);
  other.read(7, false);
  other.read(8, true);
  prefix.wait();
  const forwarded = controller.toStore('forwardedReads');
  assert.equal(
    [controller.toStore('reads'), other.toStore('reads'), forwarded, third.toStore('forwardedReads')].map((reads) =>
      reads.map(({ batch, index }) => `${batch.requests.join()} at ${index}`),
    ),
    [['request 6 at 2'], ['request 7 at 2'], ['request 8 at 2'], []],
  );
  const results = { kind: 'readAnswers', index: 2, values: ['result'], errors: [], parked: [] } as const;
  controller.fromStore({ ...results, batch: forwarded[0]?.batch.id ?? 0 });
  prefix.wait();
  assert.equal([other.toHost('readAnswers'), third.toHost('readAnswers')], [[{ ...results, batch: 8 }], []]);
});

test('a parked read gets its later result, and all open reads end with their controller', () => {
  const { prefix, controller, other } = start();
  for (const id of [7, 8]) other.read(id, true);
  prefix.wait();
  const batch = controller.toStore('forwardedReads')[0]?.batch.id ?? 0;
  controller.fromStore({ kind: 'readAnswers', batch, index: 1, values: [], errors: [], parked: [0, 1] });
  controller.fromStore({ kind: 'parkedAnswers', index: 1, answers: [{ batch, position: 0, value: 'later' }] });
  prefix.wait();
  controller.isPaused = true;
  prefix.wait(TAKEOVER_MS);
  const [first, ...ended] = other.toHost('parkedAnswers').flatMap(({ answers }) => answers);
  assert.equal(first, { batch: 7, position: 0, value: 'later' });
  assert.match(JSON.stringify(ended), /^\[\{"batch":7,"position":1,.*NotLeader/);
  assert.equal(other.toHost('readsRefused'), [{ kind: 'readsRefused', batches: [8] }]);
});

test('a deposed controller that does not know it yet runs no read as the controller', () => {
  const { prefix, controller } = start();
  controller.isPaused = true;
  prefix.wait(TAKEOVER_MS);
  controller.read(1, true);
  controller.tick();
  assert.equal(controller.toStore('reads'), []);
});

test('a process that cannot read the log says why, confirms no read, and joins once it can', () => {
  const { prefix, other } = start();
  for (const kind of ['unavailable', 'refused'] as const) {
    other.failure = { kind, isPerformed: false };
    other.read(1, false);
    while (other.failure as unknown) prefix.wait(1);
  }
  assert.equal([other.log.status().problem?.code, other.toStore('reads')], ['InvalidArgument', []]);
  assert.is(other.toHost('readsRefused').length, 2);
  prefix.wait();
  assert.equal([other.log.status().problem, other.log.status().joined], [null, true]);
});

test('a diverged process uploads no snapshot, even if no other process leads', () => {
  const { prefix, controller: diverged, other } = start(BANK);
  diverged.write(['a']);
  prefix.wait();
  diverged.fromStore({ kind: 'divergence', isDiverged: true });
  diverged.fromStore({ kind: 'snapshotDurable', index: 2 });
  prefix.wait(4 * TAKEOVER_MS);
  assert.equal([diverged.toStore('snapshotRead'), diverged.log.status().controller], [[], other.log.status().writer]);
  other.isPaused = true;
  prefix.wait(4 * TAKEOVER_MS);
  assert.equal([diverged.toStore('snapshotRead'), diverged.log.status().head.term > 2], [[], true]);
});

test('only the controller uploads a snapshot unasked, and a store that has asked learns of a refusal', () => {
  const { prefix, other } = start(BANK);
  other.fromStore({ kind: 'snapshotDurable', index: 1 });
  prefix.wait(PAUSE_MS);
  assert.equal(other.toStore('snapshotRead'), []);
  other.failure = { kind: 'noSpace', isPerformed: false };
  other.fromStore({ kind: 'saveSnapshot', index: 1 });
  prefix.wait(TAKEOVER_MS);
  assert.equal(
    other.toStore('snapshotFailed').map(({ error }) => error.code),
    ['StorageFailed'],
  );
  assert.is(other.toStore('snapshotRead').length, 1, 'it tries again');
});

test('only the entries from before its start are a replay, even after a process has joined again', () => {
  const { prefix, controller } = start();
  controller.write(['old']);
  prefix.wait();
  const late = prefix.start();
  late.failure = { kind: 'unavailable', isPerformed: true };
  for (const text of ['new', 'newer']) {
    late.write([text]);
    prefix.wait();
  }
  const replayed = late
    .toStore('committed')
    .flatMap(({ runs, replayEnd }) => runs.filter(({ firstIndex }) => firstIndex <= replayEnd));
  assert.equal([replayed.flatMap(unpackTexts).join(''), late.committed], ['old', ['old', 'new', 'newer']]);
});

test('a process ends before it reads or writes among the keys of another state machine', () => {
  for (const [owner, stranger] of [
    ['bank', 'shop'],
    ['bank', undefined],
    [undefined, 'bank'],
  ]) {
    const prefix = new Prefix();
    const first = prefix.start({ stateMachine: owner });
    first.write(['a']);
    prefix.wait();
    first.isPaused = true;
    const { revision } = prefix.etcd;
    const { end, committed } = prefix.start({ stateMachine: stranger });
    assert.equal([end, committed, prefix.etcd.revision], ['InvalidArgument', [], revision]);
  }
});

test.run();
