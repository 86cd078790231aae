/** A store with slow handlers sends results in slices, skips abandoned reads, and records the handlers' times. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ListedResults } from '../../../src/consensus/ports/messages.ts';
import { AbandonedReads } from '../../../src/consensus/state-machine/abandoned-reads.ts';
import { HandlerTimes } from '../../../src/consensus/state-machine/handler-times.ts';
import { hostUserMachine } from '../../../src/consensus/state-machine/user-machine.ts';
import { BuiltInQuery, encodeCall } from '../../../src/definitions/format.ts';
import { createListMachine, sessionOf } from '../state-machine/replicated-tester.ts';
import { defineText, DrivenStore, READ_TEXT, textOf } from './driven-store.ts';
import { MachineRecord } from '../../../src/consensus/state-machine/machine-record.ts';
import { observeMachine } from '../../../src/consensus/state-machine/observed-machine.ts';

const test = suite('slices of work');

/** Each entry or query takes 8 ms, since the clock is read after each one. */
function slowStore(options: ConstructorParameters<typeof DrivenStore>[0] = {}): DrivenStore {
  let nowMs = 0;
  const times = new HandlerTimes(() => (nowMs += 8));
  const beginSlice = (): (() => boolean) => {
    const isOver = times.beginSlice(20);
    return () => {
      times.end();
      return isOver();
    };
  };
  return new DrivenStore({ beginSlice, ...options });
}

test('results leave in slices, and a snapshot begins only after the batch', () => {
  const driven = slowStore({ snapshotEntries: 2 }).commit('+abcdefg');
  const slices = (driven.toHost as Extract<ListedResults, { kind: 'answers' }>[]).map(({ runs }) =>
    runs.reduce((sum, { results }) => sum + results.length, 0),
  );
  assert.equal([slices, textOf(driven.state)], [[3, 3, 2], 'abcdefg']);
  assert.equal(driven.snapshotsLater(), [8]);
});

test('a slow batch of reads sends each result once, and keeps those of watches for its end', () => {
  const driven = slowStore();
  const requests = [READ_TEXT, { watch: 'query', request: READ_TEXT }, ...Array<unknown>(4).fill(READ_TEXT)];
  driven.store.receiveFromClient({ kind: 'query', batch: { id: 1, requests } }, null);
  const early = driven.toHost.flatMap((sent) => (sent.kind === 'parkedAnswers' ? sent.answers : []));
  const last = driven.toHost.at(-1) as Extract<ListedResults, { kind: 'readAnswers' }>;
  const late = last.values.flatMap((value, position) => (value === undefined ? [] : [position]));
  assert.equal(
    [early.map(({ position }) => position), late],
    [
      [0, 2],
      [1, 3, 4, 5],
    ],
  );
});

test('only abandoned reads are skipped', () => {
  const abandonedReads = new AbandonedReads();
  const driven = new DrivenStore({ abandonedReads });
  abandonedReads.add(8);
  abandonedReads.add(9 + 2 ** 16);
  driven.store.receiveFromClient({ kind: 'query', batch: { id: 7, requests: Array(3).fill(READ_TEXT) } }, null);
  const [{ values }] = driven.toHost as [Extract<ListedResults, { kind: 'readAnswers' }>];
  assert.equal(
    values.map((value) => value !== undefined),
    [true, false, true],
  );
});

test("the user's calls are timed, but neither watches nor Conclave's own count as queries", () => {
  let nowMs = 0;
  const times = new HandlerTimes(() => (nowMs += 1));
  const machine = observeMachine(hostUserMachine(defineText()()), new MachineRecord(), times);
  machine.query(encodeCall(BuiltInQuery.describe, []));
  assert.is(times.read().ms, 0);
  machine.query(READ_TEXT, true);
  assert.equal([times.read().query.calls, times.costliest()], [0, 'text']);
  machine.query(READ_TEXT);
  machine.begin();
  machine.apply(encodeCall('add', ['a']), { index: 1, term: 1 });
  const { command, query, ms, running } = times.read();
  assert.equal([command.calls, query.calls, running], [1, 1, null]);
  assert.ok(ms > command.ms + query.ms);

  const ofBytes = new HandlerTimes(() => 0);
  observeMachine(hostUserMachine(createListMachine()), new MachineRecord(), ofBytes).apply(Uint8Array.of(1), {
    index: 1,
    term: 1,
  });
  assert.equal([ofBytes.read().command.calls, ofBytes.costliest()], [1, '']);
});

test('an observed machine has the digest and the dump of its own machine', () => {
  const own = hostUserMachine(createListMachine());
  const machine = observeMachine(own, new MachineRecord(), new HandlerTimes(() => 0));
  machine.apply(Uint8Array.of(1), { index: 1, term: 1 });
  assert.equal([machine.digest(), machine.dump()], [own.digest(), own.dump()]);
});

function resend({ store }: DrivenStore, letters: string, wrongLetters = ''): void {
  const writes = Array.from(letters, (letter) => {
    const sequence = letter.charCodeAt(0);
    return { session: sessionOf(1), sequence, fingerprint: wrongLetters.includes(letter) ? 0 : sequence };
  });
  store.receiveFromClient({ kind: 'resent', writes }, null);
}

/** Each message's results, as their letters and log indexes. */
function takeAnswers({ toHost }: DrivenStore): string[] {
  return (toHost.splice(0) as Extract<ListedResults, { kind: 'answers' }>[]).map(({ runs }) =>
    runs
      .flatMap(({ firstSequence, firstIndex, results }) =>
        results.map((_, place) => `${String.fromCharCode(firstSequence + place)}${firstIndex + place}`),
      )
      .join(' '),
  );
}

test("a new leader answers resent writes from a former leader's entries, without a wait for its backlog", () => {
  const driven = slowStore().commit('+abc', { answer: false });
  assert.equal(takeAnswers(driven), []);
  resend(driven, 'bcdefg');
  assert.equal(takeAnswers(driven), ['b3 c4']);
  driven.commit('defgh', { answer: false }).commit('+d', { answer: false, session: 2 });
  assert.equal([takeAnswers(driven), textOf(driven.state)], [['d5 e6 f7', 'g8'], 'abcdefghd']);
  driven.commit('g').commit('g', { answer: false });
  assert.equal(takeAnswers(driven), ['g8'], 'its own term ends the wait');
});

test('a resent write does not get the kept result of another operation', () => {
  const driven = slowStore().commit('+ab', { answer: false });
  resend(driven, 'ab', 'b');
  assert.equal(takeAnswers(driven), ['a2']);
});

test('resent writes of several sessions are all answered from their first entries', () => {
  const driven = slowStore();
  const sequence = 'a'.charCodeAt(0);
  const writes = [1, 2].map((session) => ({ session: sessionOf(session), sequence, fingerprint: sequence }));
  driven.store.receiveFromClient({ kind: 'resent', writes }, null);
  for (const session of [1, 2]) driven.commit('+a', { answer: false, session });
  assert.match(takeAnswers(driven).join(' '), /a2 .*a4$/);
});

test.run();
