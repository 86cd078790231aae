/**
 * `simulate()` with a definition. With a given list of actions, a failure is not reduced, which saves time.
 * @long It simulates many clusters.
 */
import { ok } from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { mock } from 'node:test';
import { isProxy } from 'node:util/types';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { z } from 'zod';
import { simulate, type SimulateDefinitionOptions } from '../../src/simulation/testing.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import bank from '../support/machines/bank-machine.ts';
import { warningsOf } from '../support/warnings.ts';
import { must } from '../../src/base/errors/assert.ts';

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
  assert.match(
    failure?.message ?? '',
    /^.*\nIt happened with seed 1\..*\n( {2}index.*\n){3}The state after note\(1\) is [^]*notes: \[/,
  );
});

test('commands get the clock and the random numbers of their entry, and the test keeps its own', () => {
  const globals = () => [Date, Date.now, Math.random, Date.prototype.constructor, randomUUID];
  const before = globals();
  const stateMachine = defineStateMachine({
    name: 'clock',
    state: () => ({ stamps: [] as number[][] }),
    commands: {
      stamp({ stamps }) {
        stamps.push([Date.now() - this.now, new Date().getTime() - this.now, Math.random()]);
      },
      identify: () => randomUUID(),
    },
  });
  const { failure, commands } = simulate({
    ...short,
    stateMachine,
    operations: (random, calls) => (random.integer(0, 1) === 0 ? calls.stamp() : calls.identify()),
    invariants: { 'the clock is this.now': ({ stamps }) => stamps.every(([one, other]) => one === 0 && other === 0) },
  });
  assert.is(failure?.message, undefined);
  assert.equal([commands?.['stamp']?.throws, commands?.['identify']?.successes], [0, 0]);
  assert.ok(globals().every((each, position) => each === before[position]));
});

test('references to Math.random() and Date.now() that were taken after the import pass, in commands and queries', () => {
  const { random } = Math;
  const { now } = Date;
  const roll = () => [random(), now(), Date.now()];
  const stateMachine = defineStateMachine({
    name: 'dice',
    state: () => ({}),
    commands: { roll },
    queries: { peek: roll },
  });
  const { failure } = simulate({
    ...short,
    stateMachine,
    operations: (_, calls) => calls.roll(),
    queries: (_, calls) => calls.peek(),
  });
  assert.is(failure?.message, undefined);
  assert.is.not(random(), random());
});

test('a command draws from this.random() under fake timers, which keep working', () => {
  assert.not.ok(isProxy(Date), 'fake timers would put back the class that they found at their own load');
  const stateMachine = defineStateMachine({
    name: 'dice',
    state: () => ({ rolls: [] as number[][] }),
    commands: {
      roll({ rolls }) {
        rolls.push([this.random(), Date.now() - Math.trunc(this.now), new Date().getTime() - Math.trunc(this.now)]);
      },
    },
  });
  let rolled = 0;
  const invariants = {
    "the entry's clock": ({ rolls }: { rolls: number[][] }) => {
      rolled = Math.max(rolled, rolls.length);
      return rolls.every(([, byFunction, byClass]) => byFunction === 0 && byClass === 0);
    },
  };
  mock.timers.enable({ apis: ['Date'], now: 1_000 });
  try {
    const { failure } = simulate({ ...short, stateMachine, invariants, operations: (_, calls) => calls.roll() });
    mock.timers.tick(5);
    assert.equal([failure?.message, rolled > 0, Date.now(), new Date().getTime()], [undefined, true, 1_005, 1_005]);
  } finally {
    mock.timers.reset();
  }
  assert.ok(Date.now() > 1e12);
});

test('a random source that simulate() cannot replace is found, with advice on kept references', () => {
  const roll = () => String(crypto.getRandomValues(new Uint32Array(1)));
  const stateMachine = defineStateMachine({ name: 'dice', state: () => ({}), commands: { roll } });
  const { failure } = simulate({ ...short, stateMachine, operations: (_, calls) => calls.roll() });
  assert.match(failure?.message ?? '', 'import conclave/testing before that module');
  assert.match(failure?.message ?? '', /roll\(\) returns \S+ on one replica, and returns \S+ on another/);
});

test('a state that depends on the real clock is reported with its call and its path', () => {
  const commands = { stamp: (state: { at: number }) => void (state.at = Date.now()) };
  const stateMachine = defineStateMachine({
    name: 'clock',
    state: () => ({ at: 0 }),
    commands,
    checkDeterminism: false,
  });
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

test('a TypeError in only some calls fails with its line, its calls and the way to refuse a call', () => {
  const commands = { pad: (_: object, text: unknown) => (text as string).padEnd(2) };
  const stateMachine = defineStateMachine({ name: 'pad', state: () => ({}), commands });
  const { failure } = simulate({
    ...short,
    stateMachine,
    operations: (random, calls) => calls.pad(random.pick(['a', null])),
  });
  assert.is(failure?.check, 'unexpected error');
  assert.match(failure?.message ?? '', /pad\(null\) has thrown TypeError: .*\n.*simulate\.test[^]*ordinary Error/);
  assert.equal(
    failure?.calls?.map(({ args }) => args),
    [[null]],
  );
});

test('a bug in a query fails with the commands that lead to it, and these calls fail again', () => {
  const stateMachine = defineStateMachine({
    name: 'shelf',
    state: () => ({ titles: ['a', 'b'] }),
    args: { take: {}, look: {}, first: {} },
    commands: { take: ({ titles }) => titles.pop(), look: ({ titles }) => titles.length },
    queries: { first: ({ titles }) => (titles[0] as string).length },
  });
  const { failure } = simulate({ stateMachine, seeds: 3 });
  const calls = failure?.calls ?? [];
  assert.equal(
    calls.map(({ command, query }) => command ?? query),
    ['take', 'take', 'first'],
  );
  assert.is(simulate({ stateMachine, calls }).failure?.message.split('\n')[0], failure?.message.split('\n')[0]);
  assert.is(simulate({ stateMachine, calls: calls.slice(1) }).failure, undefined);
});

test('a bug of the previous version, which cannot be changed, fails nothing', () => {
  const common = { name: 'sum', state: () => ({ sum: 0 }), args: { add: { amount: z.int() } } };
  const previous = defineStateMachine({ ...common, commands: { add: (_, amount: number) => amount.toFixed(101) } });
  const stateMachine = defineStateMachine({
    ...common,
    version: 2,
    previous,
    commands: { add: (state, amount: number) => (state.sum += amount) },
  });
  assert.is(simulate({ stateMachine, fromPrevious: true, seeds: 1, nodes: 1 }).failure, undefined);
});

test('the errors of JavaScript, Node, Conclave and assertions fail, and those that the user constructs do not', async () => {
  class WrongAmount extends TypeError {}
  const constant = new RangeError('too much');
  const raise = (error: Error): never => {
    throw error;
  };
  const early = { range: RangeError, type: TypeError };
  const recurse = (): number => recurse() + 1;
  const throwers = {
    date: () => new Date(Number.NaN).toISOString(),
    digits: () => (1).toFixed(101),
    bigint: () => BigInt(0.5),
    bytes: () => Buffer.alloc(1).readUInt32BE(),
    length: () => Array<number>(-1),
    divide: () => 1n / 0n,
    power: () => 2n ** -1n,
    recurse,
    url: () => new URL('nowhere').href,
    unreplicable: () => () => 1,
    misspelt: () => raise(new ReferenceError('liters is not defined')),
    uvu: () => assert.is(1, 2),
    jest: () => raise(Object.assign(new Error('expected 1'), { matcherResult: {} })),
  };
  const refusers = {
    plain: () => raise(new Error('refused')),
    type: () => raise(new TypeError("Cannot read properties of undefined (reading 'a')")),
    range: () => raise(new RangeError('Invalid amount')),
    withoutNew: () => raise(TypeError('refused')),
    subclass: () => raise(new WrongAmount('refused')),
    constant: () => raise(constant),
    earlyReference: () => raise(new early.range('Division by zero')),
    earlyWithoutNew: () => raise(early.type('refused')),
  };
  const commands = { ...throwers, ...refusers };
  const stateMachine = defineStateMachine({ name: 'errors', state: () => ({}), commands });
  const isFailed = (command: string): boolean =>
    simulate({ stateMachine, calls: [{ command }] }).failure?.check === 'unexpected error';
  await warningsOf(() => assert.equal(Object.keys(commands).filter(isFailed), Object.keys(throwers)));
});

test("a user's own RangeError passes, even with the words of the engine", async () => {
  const refuse = (_: object, message: string): void => {
    if (message !== 'valid') throw new RangeError(message);
  };
  const message = z.enum(['valid', 'amount must be positive', 'Division by zero', 'Invalid array length']);
  const stateMachine = defineStateMachine({
    name: 'ranges',
    state: () => ({ count: 0 }),
    args: { add: { message }, read: { message } },
    commands: {
      add(state, text: string) {
        refuse(state, text);
        state.count += 1;
      },
    },
    queries: { read: refuse },
  });
  const warnings = await warningsOf(() => {
    const { commands, failure } = simulate({ stateMachine, seeds: 1, nodes: 1 });
    assert.is(failure, undefined);
    assert.ok((commands?.['add']?.throws ?? 0) > 0);
  });
  assert.equal(warnings, []);
});

test('only true satisfies a condition', () => {
  const calls = [{ command: 'note', args: [1] }];
  const bytes = { ...short, stateMachine: () => bank(), operations: () => Uint8Array.of(1, 2) };
  for (const result of ['overdrawn', [], ['ann'], 1, {}, Promise.resolve(true)]) {
    const conditions = { wrong: () => result } as never;
    const reports = [
      simulate({ stateMachine: bank, calls, invariants: conditions }),
      simulate({ stateMachine: bank, calls, postconditions: conditions }),
      simulate({ ...bytes, invariants: conditions }),
    ];
    for (const { failure } of reports)
      assert.match(failure?.message ?? '', /wrong: does not hold: it returned .*return true/);
  }
});

test('conditions in which one could be overlooked are refused', () => {
  for (const option of ['invariants', 'postconditions']) {
    for (const given of [new Set([() => false]), true, { holds: true }])
      assert.throws(
        () => simulate({ stateMachine: bank, calls: [], [option]: given }),
        /must be an object of functions/,
      );
  }
});

test("a result whose JSON does not match the definition's results fails", () => {
  const stateMachine = defineStateMachine({
    name: 'clock',
    state: () => ({}),
    results: { right: z.iso.datetime(), wrong: z.date(), missing: z.number() },
    commands: { right: () => new Date(0), wrong: () => new Date(0) },
    queries: { missing: () => undefined },
  });
  const options = { ...short, stateMachine };
  const ofCommand = simulate({
    ...options,
    operations: (random, calls) => calls[random.pick(['right', 'wrong'] as const)](),
  }).failure;
  const ofQuery = simulate({
    ...options,
    operations: (_, calls) => calls.right(),
    queries: (_, calls) => calls.missing(),
  }).failure;
  assert.equal([ofCommand?.check, ofQuery?.check], ['declared result', 'declared result']);
  assert.match(ofCommand?.message ?? '', /wrong\(\) returns 1970.*results\.wrong: /);
  assert.match(ofQuery?.message ?? '', /missing\(\) returns undefined, .*results\.missing: .*null/);
  assert.equal([ofCommand?.calls?.length, ofQuery?.calls?.length], [1, 1]);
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

test('with clockTickMs, a call lands exactly on a deadline', () => {
  const options: typeof ofTickets = {
    ...ofTickets,
    seeds: 3,
    maxClockStepMs: 120_000,
    postconditions: { 'not after a minute': ({ before, now }) => ![...before.open.values()].includes(now - 60_000) },
  };
  assert.is(simulate(options).failure, undefined);
  assert.is(simulate({ ...options, clockTickMs: 10_000 }).failure?.check, 'postcondition: not after a minute');
  assert.throws(() => simulate({ ...options, clockTickMs: 0 }), /clockTickMs must be an integer from 1/);
});

test('this.now is a multiple of any tick, and advances although each step is smaller', () => {
  const times = new Set<number>();
  simulate({
    ...ofTickets,
    maxClockStepMs: 900,
    clockTickMs: 1_009,
    postconditions: { noted: ({ now }) => times.add(now).size > 0 },
  });
  assert.ok(times.size > 2 && [...times].every((now) => now % 1_009 === 0), [...times].join());
});

test('leases expire with maxClockStepMs, and without it a warning says how much time was covered', async () => {
  const options = { ...ofTickets, invariants: { 'none expires': ({ expired }: { expired: number }) => expired === 0 } };
  const warnings = await warningsOf(() => assert.is(simulate(options).failure, undefined));
  assert.match(warnings.join(), /^The definition reads this\.now, .* more than \d+ seconds.*maxClockStepMs[^,]*$/);
  assert.is(simulate({ ...options, seeds: 5, maxClockStepMs: 86_400_000 }).failure?.check, 'invariant: none expires');
  assert.throws(() => simulate({ ...options, maxClockStepMs: -1 }), /maxClockStepMs must be an integer/);
});

test('a failed assertion in a command fails with its line', () => {
  const operations: typeof ofTickets.operations = (random, calls, state) =>
    random.chance(0.3) ? calls.check() : must(ofTickets.operations, 'the commands')(random, calls, state);
  const { failure } = simulate({ ...ofTickets, operations, maxClockStepMs: 0 });
  assert.match(failure?.message ?? '', /check\(\) has thrown AssertionError: a ticket was closed\n.*simulate\.test/);
});

test('a failed invariant shows only the calls that break it, also if it throws', () => {
  const expected =
    /No fault is needed.*\n {2}index (\d+), now \d+ \(\+0 s\): open\(\) returns undefined\n.*close\(\d+\) returns undefined\n(?! {2}index)[^]*The state/;
  const returns = ({ closed }: { closed: number }) => closed === 0;
  const throws = ({ closed }: { closed: number }) => {
    ok(closed === 0);
    return true;
  };
  for (const holds of [returns, throws]) {
    const message = simulate({ ...ofTickets, invariants: { holds } }).failure?.message ?? '';
    assert.match(message, expected);
    assert.match(message, /^.*holds/);
    assert.match(message, `close(${Number(expected.exec(message)?.[1]) * 1_009})`);
  }
});

test('a program may call its own operations without the state', () => {
  const base: typeof ofTickets = { ...ofTickets, maxClockStepMs: 0, operations: (_, calls) => calls.open() };
  const { commands } = simulate({ ...base, operations: must(base.operations, 'the commands') });
  assert.ok(commands?.['open']?.successes);
});

const queue = defineStateMachine({
  name: 'queue',
  state: () => ({ waiting: [] as string[] }),
  commands: {
    join: ({ waiting }, name: string) => (waiting.includes(name) ? 0 : waiting.push(name)),
    // The bug: a stranger removes the last person.
    leave: ({ waiting }, name: string) => void waiting.splice(waiting.indexOf(name), 1),
    refuse(_, code: number) {
      throw Object.assign(new RangeError('refused'), { code, retry: true });
    },
    checkAlone: ({ waiting }, name: string) => ok(waiting.length < 2, `${name} is one of ${waiting.length}`),
  },
});
const ofQueue: SimulateDefinitionOptions<ReturnType<typeof queue.state>, typeof queue.commands> = {
  ...short,
  stateMachine: queue,
  operations: (random, calls) => calls[random.pick(['join', 'leave'] as const)](random.pick(['ann', 'bob', 'cem'])),
};
const callsIn = (message = ''): string[] => message.match(/(?<=^ {2}index .*: )\w+/gm) ?? [];

test('a postcondition finds what no invariant sees, and shows the fewest calls', () => {
  const { failure } = simulate({
    ...ofQueue,
    postconditions: {
      'only the leaver leaves': ({ before, after, command, args }) =>
        command !== 'leave' || before.waiting.every((name) => name === args[0] || after.waiting.includes(name)),
    },
  });
  assert.is(failure?.check, 'postcondition: only the leaver leaves');
  assert.match(
    failure?.message ?? '',
    /does not hold\nIt happened with seed 1\..*\n( {2}index.*\n){2}The call leave\('\w+'\) returns undefined.*\nBefore: .*\nAfter: /,
  );
  assert.equal(callsIn(failure?.message), ['join', 'leave']);
});

test('each postcondition sees each committed call once, with its outcome and its own copies', () => {
  const indexes: number[] = [];
  const { failure, commands = {} } = simulate({
    ...ofQueue,
    operations: (random, calls) => (random.chance(0.5) ? calls.refuse(7) : calls.join(`${random.fraction()}`)),
    postconditions: {
      empties: ({ before, after, args }) =>
        [before.waiting, after.waiting, args].every((list) => list.splice(0).length >= list.length),
      outcome({ command, args, result, error, before, after, now, index }) {
        indexes.push(index);
        ok(now >= Date.UTC(2030, 0, 1));
        if (command === 'refuse')
          return (
            error instanceof Error &&
            error.name === 'RangeError' &&
            error.code === (args[0] satisfies number) &&
            error['retry'] === true
          );
        if (command !== 'join' || error !== undefined) return false;
        return (
          (result satisfies number) === before.waiting.length + 1 && after.waiting.at(-1) === (args[0] satisfies string)
        );
      },
    },
  });
  assert.is(failure?.message, undefined);
  assert.is(new Set(indexes).size, indexes.length);
  assert.is(indexes.length, (commands['join']?.successes ?? 0) + (commands['refuse']?.throws ?? 0));
});

test('a postcondition that throws, returns nothing or is no function does not pass', () => {
  const messageOf = (holds: () => unknown): string =>
    simulate({ ...ofQueue, postconditions: { holds: holds as () => boolean } }).failure?.message ?? '';
  assert.match(
    messageOf(() => ok(false, 'on purpose')),
    /^postcondition: holds: has thrown .*on purpose[^]*This call breaks it/,
  );
  assert.match(
    messageOf(() => undefined),
    'it returned nothing',
  );
  assert.match(
    messageOf(() => Promise.resolve(false)),
    'does not hold',
  );
  for (const postconditions of [{ holds: true }, 7] as never[])
    assert.throws(() => simulate({ ...ofQueue, postconditions }), /must be an object of functions/);
  const ofBytes = { stateMachine: () => queue(), operations: () => Uint8Array.of(1), postconditions: {} };
  assert.throws(() => simulate(ofBytes as never), /postconditions need a stateMachine from defineStateMachine/);
});

test('a failed assertion has its seed and the fewest calls', () => {
  const operations: typeof ofQueue.operations = (random, calls, state) =>
    random.chance(0.2) ? calls.checkAlone('dee') : must(ofQueue.operations, 'the commands')(random, calls, state);
  const message = simulate({ ...ofQueue, operations, from: 3 }).failure?.message ?? '';
  assert.match(message, /\nIt happened with seed 3\. [^]*checkAlone\('dee'\) throws 'dee is one of 2'/);
  assert.equal(callsIn(message), ['join', 'join', 'checkAlone']);
});

test('a simulation gives the warnings that a cluster would give, once each', async () => {
  const stateMachine = defineStateMachine({
    name: 'scores',
    state: () => ({ scores: new Map<string, number>() }),
    commands: { reset: (state) => void (state.scores = Object.assign({}, { [Symbol.for('ann')]: 1 }) as never) },
  });
  const warnings = await warningsOf(() => simulate({ stateMachine, operations: (_, { reset }) => reset(), seeds: 2 }));
  assert.is(warnings.length, 1);
  assert.match(
    warnings[0] ?? '',
    /^In the command reset\(\) at log index \d+: state.scores has a field that is not stored/,
  );
});

test.run();
