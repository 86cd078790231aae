/** The table of sessions. It finds the session used last without a look-up, which must never be one that is gone. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { KeptResults } from '../../../src/consensus/state-machine/kept-results.ts';
import { createRandom, drawInteger } from '../../../src/base/random/random.ts';
import { SessionTable } from '../../../src/consensus/state-machine/session-table.ts';
import { digestOf } from '../../../src/consensus/state-machine/digest.ts';
import { createReplicatedTester, seal } from './replicated-tester.ts';

const outcome = (index: number): { fingerprint: number; index: number; result: string } => {
  return { fingerprint: index, index, result: `answer ${index}` };
};

test('a restored session is found, even if it was the one used last', () => {
  const source = new SessionTable(10, 10);
  source.open('a', 1, 0);
  source.remember('a', 1, outcome(2));
  const captured = source.capture();
  source.use('a', 3, 1);
  source.remember('a', 2, outcome(3));

  source.replaceAll(captured);
  assert.is(source.use('a', 4, 1)?.answers.size, 1);
  source.remember('a', 2, outcome(4));
  assert.equal(source.find('a')?.answers.get(2), outcome(4));
});

test('answers remembered after a capture are kept, and are not in the capture', () => {
  const table = new SessionTable(10, 10);
  table.open('a', 1, 0);
  const captured = table.capture();
  table.remember('a', 1, outcome(2));
  table.remember('a', 2, outcome(3));
  assert.is(table.find('a')?.answers.size, 2);
  assert.is(captured.sessions[0]?.answers.size, 0);
});

test('kept answers are a sorted map, in whatever order they arrive', () => {
  const random = createRandom(1);
  const kept = new KeptResults();
  const model = new Map<number, ReturnType<typeof outcome>>();
  for (let step = 1; step <= 500; step += 1) {
    const sequence = step + drawInteger(random, 0, 20);
    kept.set(sequence, outcome(step));
    model.set(sequence, outcome(step));
    const lowest = step - drawInteger(random, -20, 200);
    kept.dropBelow(lowest);
    for (const each of model.keys()) if (each < lowest) model.delete(each);
    assert.equal(
      [...kept],
      [...model].sort(([one], [other]) => one - other),
    );
    assert.equal([kept.size, kept.get(step)], [model.size, model.get(step)]);
  }
});

test("a burst's results are encoded in short slices, with the bytes and the hash of 1.3.0", () => {
  const tester = createReplicatedTester();
  tester.open(1, 2);
  tester.applyAll(Array.from({ length: 10_000 }, (_, position) => seal({ session: 1, sequence: position + 1 })));
  const slices = [...tester.state.capture().serialize()];
  assert.ok(slices.every(({ length }) => length < 70_000));
  assert.is(digestOf(slices), 'e86625242eb6866ebb02a464a2b3da843dc624aec0151a9cc6b7549d4b9a0653');
  assert.is(tester.state.digest(), '1326713768adc076651ecea7609f0c44269f85ab557694c74b5c0ee8fac2bc5a');
});

test.run();
