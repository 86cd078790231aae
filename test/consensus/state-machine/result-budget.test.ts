/** The results that request ids keep: their budget, and the order of their fields. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { packPayloads } from '../../../src/consensus/raft/entries.ts';
import { joinBytes } from '../../../src/consensus/state-machine/canonical-json.ts';
import { createReplicatedState } from '../../../src/consensus/state-machine/exactly-once.ts';
import { generatedRequestId } from '../../../src/consensus/state-machine/request-id.ts';
import { sizeOfDefinedResult, sizeOfPlainResult } from '../../../src/consensus/state-machine/result-size.ts';
import { DEFINED } from '../../../src/consensus/state-machine/state-machine.ts';
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';
import { hostUserMachine } from '../../../src/consensus/state-machine/user-machine.ts';
import { createMetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { simulate } from '../../../src/simulation/testing.ts';
import { BOOTSTRAP, opening, seal, sessionOf } from './replicated-tester.ts';

const test = suite('state machine: kept results');
const MIB = 2 ** 20;

/** A command is a number of MiB, which its result has, a few bytes less. Without a budget, it acts like 2.0.0. */
function createTester({
  hasBudget = true,
  outcomes = 100_000,
  resultOf = (mib: number): unknown => 'x'.repeat(mib * MIB - 64),
  isDefinition = false,
} = {}) {
  const { sizeOfResult, ...machine } = hostUserMachine({
    apply: (entry) => resultOf(Number(Buffer.from(entry))),
    snapshot: () => new Uint8Array(),
    restore: () => undefined,
    ...(isDefinition && {
      [DEFINED]: defineStateMachine({ name: 'any', state: () => ({}), commands: {} })()[DEFINED as never],
    }),
  });
  const state = createReplicatedState({ ...machine, ...(hasBudget && sizeOfResult && { sizeOfResult }) }, BOOTSTRAP, {
    requestIds: { outcomes, digests: 10 },
  });
  const apply = (payload: Uint8Array) =>
    state.applyRuns([{ firstIndex: state.appliedIndex + 1, term: 1, ...packPayloads([payload]) }])[0];
  apply(opening(1));
  const write = (requestId: string | undefined, mib: number) => {
    const sequence = state.appliedIndex;
    return apply(seal({ session: 1, sequence, lowestUnanswered: sequence, command: String(mib), requestId }));
  };
  const restore = (from: Pick<typeof state, 'capture'>): void => {
    const captured = from.capture();
    assert.ok(state.restore(joinBytes(captured.serialize()), captured.description));
  };
  return { state, apply, write, restore };
}

test('beyond 32 MiB the oldest ids lose their results, and still do not run again', () => {
  const { write } = createTester();
  const first = write('id-0', 4);
  for (let id = 1; id < 8; id += 1) write(`id-${id}`, 4);
  assert.is(write('id-0', 4)?.result, first?.result);
  write('id-8', 5);
  assert.equal(
    [0, 1, 2].map((id) => write(`id-${id}`, 4)?.refusal),
    ['alreadyProcessed', 'alreadyProcessed', undefined],
  );
  assert.is(write('id-0', 3)?.refusal, 'differentOperation');
});

test('a result above the whole budget reaches its caller, and pushes out no other', () => {
  const { write } = createTester();
  write('small', 1);
  assert.type(write('large', 33)?.result, 'string');
  assert.equal([write('large', 33)?.refusal, write('small', 1)?.refusal], ['alreadyProcessed', undefined]);
});

test('forgotten ids return their bytes to the budget, across segments', () => {
  const { write } = createTester({ outcomes: 1_500 });
  for (let id = 0; id < 4_000; id += 1) write(`id-${id}`, 1 / 64);
  assert.equal([write('id-2500', 1 / 64)?.index, write('id-2500', 1 / 64)?.refusal], [2_502, undefined]);
  write('large', 31);
  assert.equal(
    [3_935, 3_936].map((id) => write(`id-${id}`, 1 / 64)?.refusal),
    ['alreadyProcessed', undefined],
  );
});

test('a replay, an untrimmed snapshot and a trimmed one give the same state, and a capture keeps its results', () => {
  const replayed = createTester();
  const untrimmed = createTester({ hasBudget: false });
  const writeBoth = (sizes: number[]) => {
    for (const mib of sizes)
      for (const { write, state } of [replayed, untrimmed]) write(`id-${state.appliedIndex}`, mib);
  };
  writeBoth([1, 2]);
  const captured = replayed.state.capture();
  const before = joinBytes(captured.serialize());
  writeBoth([20, 33, 10, 1]);
  assert.is(Buffer.compare(joinBytes(captured.serialize()), before), 0);
  assert.is.not(untrimmed.state.digest(), replayed.state.digest());
  for (const { state } of [untrimmed, replayed]) {
    const restored = createTester();
    restored.restore(state);
    assert.is(restored.state.digest(), replayed.state.digest());
  }
});

test("a size leaves out an error's message and fields, only for a definition, and the metadata has none", () => {
  const long = 'x'.repeat(1_000);
  const failure = (text: string) => ({ name: 'Error', message: text, fields: text });
  assert.is(sizeOfDefinedResult(failure(long)), sizeOfDefinedResult({ name: 'Error', message: '' }));
  for (const result of [
    failure(long),
    [{ error: { message: long } }],
    [new Uint8Array(1_000)],
    { [long]: 1 },
    256n ** 1_000n,
  ])
    assert.ok(sizeOfPlainResult(result) > 1_000);
  assert.is(createMetadataMachine().sizeOfResult, undefined);
});

const failingWith = (text: 'message' | 'fields', share = 1) =>
  createTester({
    isDefinition: true,
    resultOf: (mib) => ({ name: 'Stale', message: 'short', code: 7, [text]: 'x'.repeat(mib * share * MIB) || 'short' }),
  });

for (const text of ['message', 'fields'] as const)
  test(`beyond 8 MiB of ${text}, a definition's oldest long errors keep only their name and code`, () => {
    const tester = failingWith(text);
    const sizes = [0, 3, 3, 9, 3];
    const lengths = ({ write }: typeof tester) =>
      sizes.map((mib, id) => Math.floor(JSON.stringify(write(`id-${id}`, mib)?.result).length / MIB));
    assert.equal(lengths(tester), sizes);
    const restored = failingWith(text);
    restored.restore(tester.state);
    for (const each of [tester, restored]) {
      assert.equal(lengths(each), [0, 0, 3, 0, 3]);
      assert.match(JSON.stringify(each.write('id-0', 0)?.result), '"message":"short"');
      assert.match(
        JSON.stringify(each.write('id-1', 3)?.result),
        /^{"name":"Stale","code":7,"message":"[^"]*no longer kept."}$/,
      );
    }
  });

test('replicas whose errors differ in length have one digest, and forgotten ids return their bytes', () => {
  const testers = [failingWith('fields'), failingWith('fields', 1 / 4)];
  for (const { write } of testers) for (let id = 0; id < 5; id += 1) write(`id-${id}`, 3);
  assert.is(new Set(testers.map(({ state }) => state.digest())).size, 1);
  const { write } = createTester({
    isDefinition: true,
    outcomes: 2,
    resultOf: () => ({ message: 'x'.repeat(3 * MIB) }),
  });
  for (let id = 0; id < 9; id += 1) write(`id-${id}`, 3);
  assert.ok(JSON.stringify(write('id-7', 3)?.result).length > MIB);
});

test('a result keeps the order of its fields in a snapshot, while the digest ignores that order', () => {
  const result = { b: [{ z: 1, y: undefined }], a: { $: 1, '#': 2 } };
  const tester = createTester({ resultOf: () => result });
  const reordered = createTester({ resultOf: () => ({ a: result.a, b: result.b }) });
  for (const { write } of [tester, reordered]) write('mine', 1);
  assert.is(tester.state.digest(), reordered.state.digest());
  const restored = createTester();
  restored.restore(tester.state);
  for (const [offset, requestId] of ['mine', generatedRequestId({ session: sessionOf(1), sequence: 1 })].entries()) {
    const retry = restored.apply(seal({ session: 1, sequence: 2 + offset, command: '1', requestId }));
    assert.is(JSON.stringify(retry?.result), JSON.stringify(result));
  }
});

test('simulate() passes a state machine whose results have another order of fields after a restore', () => {
  const stateMachine = () => {
    let result: object = { b: 1, a: 2 };
    return { apply: () => result, snapshot: () => new Uint8Array(), restore: () => void (result = { a: 2, b: 1 }) };
  };
  assert.is(simulate({ stateMachine, operations: () => Uint8Array.of(1), seeds: 3 }).failure?.message, undefined);
});

test.run();
