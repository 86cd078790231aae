/** Hashes and texts that are stored, or compared between nodes. A false difference would stop a process's snapshots. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readLines } from '../../../src/consensus/state-machine/canonical-json.ts';
import { hashResult } from '../../../src/consensus/state-machine/result-hash.ts';
import { checkUserMachine } from '../../../src/consensus/state-machine/user-machine.ts';
import { createListMachine, createReplicatedTester } from './replicated-tester.ts';

const test = suite('state machine: stored forms');

test('results have the hashes that version 1.1.0 has stored for them', () => {
  const stored: [result: unknown, hash: number][] = [
    [null, -404307505],
    [undefined, 1819098734],
    [true, 741522406],
    [false, -1912966620],
    [-0, -1384561588],
    [1.5, 328602272],
    [NaN, 2115448943],
    ['a'.repeat(127), -306798463],
    ['a'.repeat(128), 1956063808],
    [new Uint8Array(127).fill(1), 324089093],
    [new Uint8Array(128).fill(1), 1475286077],
    [[1, ['b']], 591548062],
    [{ a: 1, b: {}, c: undefined }, -966359096],
  ];
  assert.equal(
    stored.map(([result]) => [result, hashResult(result)]),
    stored,
  );
});

test('the lines of a snapshot are read exactly, or not at all', () => {
  assert.equal([...readLines(Buffer.from('\ufeffa\n\nb'))], ['\ufeffa', '', 'b']);
  assert.throws(() => [...readLines(Uint8Array.of(0x61, 0xff))]);
});

test("a state's digest does not depend on when it was asked for before", () => {
  const [asked, unasked] = [true, false].map((isAsked) => {
    const tester = createReplicatedTester();
    tester.open(1);
    for (let sequence = 1; sequence <= 1_100; sequence += 1) {
      tester.write({ session: 1, sequence, requestId: `id-${sequence}` });
      if (isAsked && sequence % 350 === 0) tester.state.digest();
    }
    return tester.state.digest();
  });
  assert.is(asked, unasked);
});

test('a state machine that could not save or restore its state is refused before its first write', () => {
  checkUserMachine(createListMachine());
  for (const method of ['apply', 'snapshot', 'restore'])
    assert.throws(() => checkUserMachine({ ...createListMachine(), [method]: undefined }), new RegExp(method));
});

test.run();
