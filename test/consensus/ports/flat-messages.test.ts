/** The flat forms of a write's messages come back equal after a structured clone. */
import { deepStrictEqual } from 'node:assert';
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import {
  flattenAnswers,
  flattenCommit,
  flattenProposal,
  unflattenAnswers,
  unflattenCommit,
  unflattenProposal,
} from '../../../src/consensus/ports/flat-messages.ts';

const test = suite('flat messages');

const PLAIN = { noNullPrototype: true };
const index = fc.maxSafeNat();
const payloads = { count: fc.nat(), data: fc.uint8Array() };

async function checkRoundTrip<Message, Posted>(
  messages: fc.Arbitrary<Message>,
  flatten: (message: Message) => Posted,
  unflatten: (posted: Posted) => unknown,
  isFlat: (message: Message) => boolean,
): Promise<void> {
  await fc.assert(
    fc.property(messages, (message) => {
      const posted = structuredClone(flatten(message));
      assert.is(Array.isArray(posted), isFlat(message));
      deepStrictEqual(unflatten(posted), structuredClone(message));
    }),
    { seed: 1 },
  );
}

test('a proposal is flat, and other messages for a node stay as they are', async () => {
  const proposal = fc.record({
    kind: fc.constant('propose' as const),
    admission: index,
    isDeferrable: fc.boolean(),
    payloads: fc.record(payloads, PLAIN),
  });
  const messages = fc.oneof(proposal, fc.constant({ kind: 'status' } as const));
  await checkRoundTrip(messages, flattenProposal, unflattenProposal, ({ kind }) => kind === 'propose');
});

test('a commit of one run is flat', async () => {
  const commit = fc.record({
    kind: fc.constant('committed' as const),
    runs: fc.array(fc.record({ ...payloads, firstIndex: index, term: index }, PLAIN), { maxLength: 2 }),
    answer: fc.boolean(),
    replayEnd: fc.oneof(index, fc.constant(Infinity)),
  });
  await checkRoundTrip(commit, flattenCommit, unflattenCommit, ({ runs }) => runs.length === 1);
});

test('the answers of one run are flat, whatever their results, unless they were refused', async () => {
  const run = fc.record({
    session: fc.uuid(),
    firstSequence: index,
    firstIndex: index,
    results: fc.array(fc.anything({ withTypedArray: true, maxDepth: 2 })),
    refusal: fc.constantFrom(null, null, 'forgotten' as const),
  });
  const answers = fc.record({ kind: fc.constant('answers' as const), runs: fc.array(run, { maxLength: 2 }) });
  await checkRoundTrip(
    answers,
    (message) => flattenAnswers(message),
    unflattenAnswers,
    ({ runs }) => runs.length === 1 && runs[0]?.refusal === null,
  );
});

test.run();
