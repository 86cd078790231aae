/** `simulate()` with a definition. With a given list of actions, a failure is not reduced, which saves time. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { simulate } from '../../src/simulation/testing.js';
import { defineStateMachine } from '../../src/typed/state-machine.js';
import bank from '../support/bank-machine.js';
import { warningsOf } from '../support/warnings.js';

const test = suite('a definition in the simulator');
const short = { seeds: 1, nodes: 3, only: '0-200' };

test('a correct definition passes, although some commands throw', async () => {
  const warnings = await warningsOf(() => {
    const { failure } = simulate({
      ...short,
      stateMachine: bank,
      operations: (random, calls) => (random.chance(0.5) ? calls.deposit('ann', 2) : calls.withdraw('ann', 3)),
      queries: (random, calls) => calls.balance(random.pick(['ann', 'bob'])),
      invariants: { 'no debt': ({ balances }) => [...balances.values()].every((balance) => balance >= 0) },
    });
    assert.is(failure, undefined);
  });
  assert.equal(warnings, []);
});

test('an invariant sees the state', () => {
  const { failure } = simulate({
    ...short,
    stateMachine: bank,
    operations: (_, calls) => calls.note(1),
    invariants: { few: ({ notes }) => notes.length < 3 },
  });
  assert.is(failure?.check, 'invariant: few');
  assert.match(failure?.message ?? '', /after note\(1\), in the state .*notes: \[/s);
});

test('a command that reads the real clock is found', () => {
  const stateMachine = defineStateMachine({ name: 'clock', state: () => ({}), commands: { read: () => Date.now() } });
  const { failure } = simulate({ ...short, stateMachine, operations: (_, calls) => calls.read() });
  assert.match(failure?.message ?? '', 'no clock but this.now');
});

test("the callers' time advances, and depends only on the seed", () => {
  function timesOf(from: number, seeds: number): string {
    const times: number[] = [];
    const stateMachine = defineStateMachine({
      name: 'time',
      state: () => ({}),
      commands: {
        note() {
          times.push(this.now);
        },
      },
    });
    simulate({ ...short, from, seeds, stateMachine, operations: (_, calls) => calls.note() });
    assert.ok(new Set(times).size > 3);
    return times.join();
  }
  assert.ok(timesOf(1, 2).endsWith(timesOf(2, 1)));
});

test('a command that always throws gets a warning, and an operation that is no call fails', async () => {
  const options = { ...short, stateMachine: bank };
  // @ts-expect-error -- an account is a string
  const warnings = await warningsOf(() => simulate({ ...options, operations: (_, calls) => calls.withdraw(7, 1) }));
  assert.match(
    warnings.join(),
    /^Every simulated call of withdraw\(\) has thrown.*7 has too little\n.*bank-machine.*$/,
  );
  // @ts-expect-error -- an array is no call
  const { failure } = simulate({ ...options, operations: () => ['note', 1] });
  assert.match(failure?.message ?? '', 'operations must return a call');
});

test('a TypeError in only some calls gets a warning with its line', async () => {
  const commands = { pad: (_: object, text: unknown) => (text as string).padEnd(2) };
  const stateMachine = defineStateMachine({ name: 'pad', state: () => ({}), commands });
  const warnings = await warningsOf(() =>
    simulate({ ...short, stateMachine, operations: (random, calls) => calls.pad(random.pick(['a', null])) }),
  );
  assert.match(warnings.join(), /^A simulated call of pad\(\) has thrown TypeError: .*\n.*simulate\.test/);
});

test.run();
