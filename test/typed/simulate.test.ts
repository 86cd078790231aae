/** `simulate()` with a definition. With a given list of actions, a failure is not reduced, which saves time. */
import { ok } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { simulate, type SimulateDefinitionOptions } from '../../src/simulation/testing.js';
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
  assert.match(failure?.message ?? '', /read\(\) returns \d+ on one replica, and returns \d+ on another/);
});

test('a state that depends on the real clock is reported with its call and its path', () => {
  const commands = { stamp: (state: { at: number }) => void (state.at = Date.now()) };
  const stateMachine = defineStateMachine({ name: 'clock', state: () => ({ at: 0 }), commands });
  const { failure } = simulate({ ...short, stateMachine, operations: (_, calls) => calls.stamp() });
  assert.match(failure?.message ?? '', 'After stamp(), two replicas differ at state.at.');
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

const tickets = defineStateMachine({
  name: 'tickets',
  state: () => ({ open: new Map<number, number>(), closed: 0, expired: 0 }),
  commands: {
    open({ open }) {
      open.set(this.index * 1_009, this.now);
    },
    close(state, token: number) {
      const openedAt = state.open.get(token);
      if (openedAt === undefined) throw new Error('no such ticket');
      state.open.delete(token);
      state[this.now - openedAt > 3_600_000 ? 'expired' : 'closed'] += 1;
    },
    check: ({ closed }) => ok(closed === 0, 'a ticket was closed'),
  },
  queries: { isOpen: ({ open }, token: number) => open.has(token) },
});
const ofTickets: SimulateDefinitionOptions<ReturnType<typeof tickets.state>, typeof tickets.commands> = {
  ...short,
  stateMachine: tickets,
  operations: (random, calls, { open }) =>
    open.size > 0 && random.chance(0.5) ? calls.close(random.pick([...open.keys()])) : calls.open(),
};

test('calls can use a recent, read-only state, and each committed command is counted once', () => {
  const { commands, commits } = simulate({ ...ofTickets, maxClockStepMs: 0 });
  const { open, close, check } = commands ?? {};
  assert.ok(open && close && close.successes > 3 && open.successes >= close.successes && open.throws === 0);
  assert.ok(open.successes + close.successes + close.throws < commits);
  assert.equal(check, { successes: 0, throws: 0 });
  const { failure } = simulate({
    ...ofTickets,
    operations(_, calls, state) {
      state.open.clear();
      return calls.open();
    },
  });
  assert.match(failure?.message ?? '', /frozen|21/);
});

test('leases expire with maxClockStepMs, and without it a warning says how much time was covered', async () => {
  const options = { ...ofTickets, invariants: { 'none expires': ({ expired }: { expired: number }) => expired === 0 } };
  const warnings = await warningsOf(() => assert.is(simulate(options).failure, undefined));
  assert.match(warnings.join(), /^The definition reads this\.now, .* more than \d+ seconds.*maxClockStepMs[^,]*$/);
  assert.is(simulate({ ...options, seeds: 5, maxClockStepMs: 86_400_000 }).failure?.check, 'invariant: none expires');
  assert.throws(() => simulate({ ...options, maxClockStepMs: -1 }), /maxClockStepMs must be an integer/);
});

test('a failed assertion in a command gets a warning with its line', async () => {
  const operations: typeof ofTickets.operations = (random, calls, state) =>
    random.chance(0.3) ? calls.check() : ofTickets.operations(random, calls, state);
  const warnings = await warningsOf(() => simulate({ ...ofTickets, operations, maxClockStepMs: 0 }));
  assert.match(warnings.join(), /call of check\(\) has thrown AssertionError: a ticket was closed\n.*simulate\.test/);
});

test('a failed invariant shows only the calls that break it, also if it throws', () => {
  const expected =
    /No fault is needed.*\n {2}index (\d+), now \d+ \(\+0 s\): open\(\) returns undefined\n.*close\(\d+\) returns undefined\nThe state/;
  const returns = ({ closed }: { closed: number }) => closed === 0;
  const throws = ({ closed }: { closed: number }) => {
    ok(closed === 0);
    return true;
  };
  for (const holds of [returns, throws]) {
    const message = simulate({ ...ofTickets, invariants: { holds } }).failure?.message ?? '';
    assert.match(message, expected);
    assert.match(message, `close(${Number(expected.exec(message)?.[1]) * 1_009})`);
  }
});

test.run();
