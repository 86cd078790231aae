/**
 * Snapshots and digests of the replicated state: a snapshot never changes, and equal states have equal ones, whatever
 * led to them.
 * @long It tries many generated cases.
 */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { packPayloads } from '../../../src/consensus/raft/entries.ts';
import type { Result } from '../../../src/consensus/state-machine/envelope.ts';
import { createReplicatedState, type ReplicatedState } from '../../../src/consensus/state-machine/exactly-once.ts';
import { hostUserMachine } from '../../../src/consensus/state-machine/user-machine.ts';
import { joinBytes } from '../../../src/consensus/state-machine/canonical-json.ts';
import { runsOf } from '../../support/in-full.ts';
import {
  BOOTSTRAP,
  createReplicatedTester,
  NO_OP,
  opening,
  seal,
  uuidOf,
  type ReplicatedTester,
} from './replicated-tester.ts';

const test = suite('state machine: snapshots');

const write = fc
  .record({
    session: fc.integer({ min: 1, max: 4 }),
    sequence: fc.integer({ min: 0, max: 12 }),
    lowestUnanswered: fc.oneof({ weight: 4, arbitrary: fc.constant(0) }, fc.integer({ min: 0, max: 12 })),
    command: fc.constantFrom('a', 'b', 'bad'),
    id: fc.option(fc.constantFrom('p', 'q', 'r', `${uuidOf(1)}:3`, `${uuidOf(2)}:4`, `${uuidOf(9)}:1`)),
  })
  .map(({ id, ...rest }) => {
    if (rest.sequence === 0) return opening(rest.session);
    return seal(id === null ? rest : { ...rest, requestId: id });
  });
const payloads = fc.array(fc.oneof({ weight: 9, arbitrary: write }, fc.constant(NO_OP)), {
  size: 'max',
  maxLength: 80,
});
const bytesOf = ({ state }: ReplicatedTester) => joinBytes(state.capture().serialize());
const opened = [1, 2, 3].map((session) => opening(session));

test('other batches, and a restored snapshot between any two, give the same answers, digest and bytes', async () => {
  await fc.assert(
    fc.property(payloads, fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 1 }), (tail, sizes) => {
      const entries = [...opened, ...tail];
      const whole = createReplicatedTester();
      const expected = whole.applyAll(entries);

      let cut = createReplicatedTester();
      const answers: Result[] = [];
      for (let start = 0, batch = 0; start < entries.length; batch += 1) {
        const size = sizes[batch % sizes.length] ?? 1;
        answers.push(...cut.applyAll(entries.slice(start, start + size)));
        start += size;
        if (batch % 2 === 1) {
          const captured = cut.state.capture();
          const restored = createReplicatedTester();
          assert.ok(restored.state.restore(joinBytes(captured.serialize()), captured.description));
          assert.is(restored.state.digest(), cut.state.digest());
          cut = restored;
        }
      }
      assert.equal(answers, expected);
      assert.is(cut.state.digest(), whole.state.digest());
      assert.equal(bytesOf(cut), bytesOf(whole));
    }),
    { numRuns: runsOf(80), seed: 4 },
  );
});

test('a capture does not change with what is applied after it', async () => {
  await fc.assert(
    fc.property(payloads, payloads, (before, after) => {
      const tester = createReplicatedTester();
      tester.applyAll([...opened, ...before]);
      const bytes = bytesOf(tester);
      const captured = tester.state.capture();
      for (const payload of after) tester.applyAll([payload]);
      assert.equal(joinBytes(captured.serialize()), bytes);
    }),
    { numRuns: runsOf(60), seed: 5 },
  );
});

test('a capture contains the configuration in force, even a restored one', () => {
  const tester = createReplicatedTester();
  assert.equal(tester.state.capture().description, { index: 0, term: 0, configuration: BOOTSTRAP });
  const configuration = { voters: BOOTSTRAP.voters, learners: [{ id: 2, incarnation: 'b' }] };
  const entry = new TextEncoder().encode(`\u0001${JSON.stringify(configuration)}`);
  tester.applyAll([NO_OP, entry, NO_OP], 4);
  const captured = tester.state.capture();
  assert.equal(captured.description, { index: 3, term: 4, configuration });
  const restored = createReplicatedTester();
  assert.ok(restored.state.restore(joinBytes(captured.serialize()), captured.description));
  restored.applyAll([NO_OP], 4);
  assert.equal(restored.state.capture().description, { index: 4, term: 4, configuration });
});

test('the digest covers the machine, the sessions and the request ids', () => {
  const digestAfter = (...entries: Uint8Array[]): string => {
    const tester = createReplicatedTester();
    tester.applyAll([...opened, ...entries]);
    return tester.state.digest();
  };
  const digests = [
    digestAfter(),
    digestAfter(seal({ session: 1, sequence: 1, command: 'a' })),
    digestAfter(seal({ session: 1, sequence: 1, command: 'b' })),
    digestAfter(seal({ session: 2, sequence: 1, command: 'a' })),
    digestAfter(seal({ session: 1, sequence: 2, command: 'a' })),
    digestAfter(seal({ session: 1, sequence: 1, command: 'bad' })),
    digestAfter(seal({ session: 1, sequence: 1, command: 'a', requestId: 'p' })),
    digestAfter(seal({ session: 1, sequence: 1, command: 'a', requestId: 'q' })),
    digestAfter(seal({ session: 1, sequence: 2, command: 'a', lowestUnanswered: 2 })),
  ];
  assert.is(new Set(digests).size, digests.length);
});

test('the digest is the same however errors are worded, whether they were replayed or restored', () => {
  const refuse = (message: string, code = 'TopicExists', details = { limit: 3 }): unknown => {
    return { error: { code, message, details } };
  };
  const answering = (answer: unknown): ReplicatedState => {
    const machine = { apply: () => answer, snapshot: () => new Uint8Array(), restore: () => undefined };
    const state = createReplicatedState(hostUserMachine(machine), BOOTSTRAP);
    const entries = [opening(1), seal({ session: 1, sequence: 1 }), seal({ session: 1, sequence: 2, requestId: 'p' })];
    state.applyRuns([{ firstIndex: 1, term: 1, ...packPayloads(entries) }]);
    return state;
  };
  const old = answering(refuse('it exists already'));
  const reworded = answering(refuse('choose another name'));
  assert.is(reworded.digest(), old.digest());

  const captured = old.capture();
  assert.ok(reworded.restore(joinBytes(captured.serialize()), captured.description));
  assert.is(reworded.digest(), old.digest());

  const listed = (message: string): unknown => ({ value: [{ name: 'a', ...(refuse(message) as object) }] });
  assert.is(answering(listed('old')).digest(), answering(listed('new')).digest());

  for (const other of [refuse('', 'TopicNotFound'), refuse('', 'TopicExists', { limit: 4 }), { value: 'old' }]) {
    assert.is.not(answering(other).digest(), old.digest());
  }
  assert.is.not(answering({ value: { message: 'old' } }).digest(), answering({ value: { message: 'new' } }).digest());
});

test('request ids beyond a segment and beyond their limit are the same after a snapshot', () => {
  const tester = createReplicatedTester();
  tester.open(1);
  const at = (place: number): Uint8Array =>
    seal({ session: 1, sequence: place, lowestUnanswered: place, command: 'bad', requestId: `id-${place}` });
  tester.applyAll(Array.from({ length: 101_500 }, (_, place) => at(place + 1)));
  const captured = tester.state.capture();
  const restored = createReplicatedTester();
  assert.ok(restored.state.restore(joinBytes(captured.serialize()), captured.description));
  assert.is(restored.state.digest(), tester.state.digest());
  for (const one of [tester, restored]) one.applyAll(Array.from({ length: 700 }, (_, place) => at(200_000 + place)));
  assert.is(restored.state.digest(), tester.state.digest());
});

test('bytes that are not the snapshot of that index are refused, and the state stays unchanged', () => {
  const tester = createReplicatedTester();
  tester.open(1);
  tester.write({ session: 1, sequence: 1, command: 'a', requestId: 'p' });
  const digest = tester.state.digest();
  const good = createReplicatedTester();
  good.open(1, 2, 3);
  const bytes = bytesOf(good);
  const refused: [Uint8Array, number, number][] = [
    [bytes, 4, 1],
    [bytes, 3, 2],
    [bytes.subarray(0, bytes.length - 1), 3, 1],
    [new Uint8Array(), 3, 1],
    [new TextEncoder().encode(new TextDecoder().decode(bytes).replace('[]', 'x]')), 3, 1],
  ];
  const described = (index: number, term: number) => ({ index, term, configuration: BOOTSTRAP });
  for (const [given, index, term] of refused) assert.not(tester.state.restore(given, described(index, term)));
  assert.is(tester.state.digest(), digest);
  assert.is(tester.state.appliedIndex, 2);
  assert.ok(tester.state.restore(bytes, described(3, 1)));
  assert.equal(tester.state.capture().description, described(3, 1));
});

test.run();
