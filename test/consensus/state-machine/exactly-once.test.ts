/**
 * Each write is executed exactly once, however often it is sent and however few sessions and answers are kept. Clients
 * send any part of their writes, in order and any number of times, between the entries of others, and the state passes
 * through snapshots.
 * @long It tries many generated cases.
 */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { joinBytes } from '../../../src/consensus/state-machine/canonical-json.ts';
import type { Result } from '../../../src/consensus/state-machine/envelope.ts';
import { generatedRequestId } from '../../../src/consensus/state-machine/request-id.ts';
import { runsOf } from '../../support/in-full.ts';
import { createReplicatedTester, opening, seal, sessionOf, type ReplicatedTester } from './replicated-tester.ts';

const test = suite('state machine: exactly once');
const MAX_SESSIONS = 2;

type Step =
  /** The session is opened by a client that last saw the log this many entries ago. */
  | { readonly kind: 'session'; readonly behind: number }
  /** Some writes of a session, after its opening or without it. */
  | {
      readonly kind: 'send';
      readonly session: number;
      readonly opening: boolean;
      readonly sequences: readonly number[];
    }
  /** A session asks for another session's write by its id. */
  | { readonly kind: 'ask'; readonly session: number; readonly of: number; readonly sequence: number }
  | { readonly kind: 'snapshot' };

const steps: fc.Arbitrary<Step> = fc.oneof(
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('session' as const), behind: fc.nat(6) }) },
  {
    weight: 8,
    arbitrary: fc.record({
      kind: fc.constant('send' as const),
      session: fc.nat(5),
      opening: fc.boolean(),
      sequences: fc.subarray([1, 2, 3]),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant('ask' as const),
      session: fc.nat(7),
      of: fc.nat(7),
      sequence: fc.integer({ min: 1, max: 3 }),
    }),
  },
  { weight: 1, arbitrary: fc.constant({ kind: 'snapshot' as const }) },
);

function carriedOver(tester: ReplicatedTester, maxAnswers: number): ReplicatedTester {
  const captured = tester.state.capture();
  const restored = createReplicatedTester(MAX_SESSIONS, maxAnswers);
  assert.ok(restored.state.restore(joinBytes(captured.serialize()), captured.description));
  assert.is(restored.state.digest(), tester.state.digest());
  return restored;
}

test('no write is executed twice, and all answers to one are the same', async () => {
  await fc.assert(
    fc.property(fc.array(steps, { minLength: 20, maxLength: 80, size: 'max' }), fc.nat(10), (plan, maxAnswers) => {
      let tester = createReplicatedTester(MAX_SESSIONS, maxAnswers);
      const openings: Uint8Array[] = [];
      /** The answers by the id of the requested write. */
      const answers = new Map<string, Result>();
      let asked = 100;
      const take = (write: string, answer: Result): void => {
        if (answer.refusal !== undefined) return;
        const { index, result } = answers.get(write) ?? answer;
        assert.equal([answer.index, answer.result], [index, result], write);
        answers.set(write, answer);
      };
      for (const step of plan) {
        if (step.kind === 'session') {
          openings.push(opening(openings.length + 1, Math.max(0, tester.state.appliedIndex - step.behind)));
        } else if (step.kind === 'snapshot') {
          tester = carriedOver(tester, maxAnswers);
        } else if (openings.length > 0) {
          const session = (step.session % openings.length) + 1;
          if (step.kind === 'send') {
            if (step.opening) tester.applyAll([must(openings[session - 1], 'made above')]);
            for (const sequence of step.sequences) {
              const command = `${session}:${sequence}`;
              take(command, tester.write({ session, sequence, command }));
            }
          } else {
            const of = (step.of % openings.length) + 1;
            const requestId = generatedRequestId({ session: sessionOf(of), sequence: step.sequence });
            const command = `${of}:${step.sequence}`;
            asked += 1;
            take(command, tester.write({ session, sequence: asked, command, requestId }));
          }
        }
        const { executed } = tester.machine;
        assert.is(new Set(executed).size, executed.length, executed.join());
      }
    }),
    { numRuns: runsOf(2_000) },
  );
});

test('an opening that is sent again after its session was evicted does not open it again', () => {
  const tester = createReplicatedTester(MAX_SESSIONS);
  const first = opening(1);
  tester.applyAll([first, seal({ session: 1, sequence: 1, command: 'a' })]);
  tester.open(2, 3, 4);
  const again = tester.applyAll([first, seal({ session: 1, sequence: 1, command: 'a' })]);
  assert.equal(
    again.map(({ refusal }) => refusal),
    ['unknownSession', 'unknownSession'],
  );
  assert.equal(tester.machine.executed, ['a']);
});

test('a client with recent knowledge of the log can open a session, and others must catch up first', () => {
  const tester = createReplicatedTester(MAX_SESSIONS);
  tester.open(1, 2, 3, 4, 5);
  const [refused] = tester.applyAll([opening(9)]);
  assert.is(refused?.refusal, 'unknownSession');
  const [opened] = tester.applyAll([opening(10, refused?.index)]);
  assert.is(opened?.refusal, undefined);
});

test.run();
