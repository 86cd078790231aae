/** The options `fromPrevious` and `calls` of `simulate()`. */
import { deepStrictEqual } from 'node:assert';
import { runInThisContext } from 'node:vm';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { z } from 'zod';
import { simulate, type SimulatedCall } from '../../src/simulation/testing.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { warningsOf } from '../support/warnings.ts';

const test = suite('simulated upgrades, and kept calls');

interface Cents {
  cents: number[];
  total: number;
}

const euros = defineStateMachine({
  name: 'till',
  state: () => ({ euros: [] as number[], total: 0 }),
  args: { pay: { amount: z.int().min(1).max(9) } },
  commands: {
    pay(state, amount: number) {
      state.euros.push(amount);
      state.total += amount;
    },
    undeclared: () => undefined,
  },
});
type Euros = ReturnType<typeof euros.state>;
const convert = (state: Euros): Cents => ({ cents: state.euros.map((each) => each * 100), total: state.total * 100 });
const tillWith = (migrate: (state: Euros) => Cents) =>
  defineStateMachine({
    name: 'till',
    version: 2,
    previous: euros,
    migrate,
    state: (): Cents => ({ cents: [], total: 0 }),
    args: { tip: { amount: z.int().min(1) } },
    commands: {
      tip(state, amount: number) {
        state.cents.push(amount);
        state.total += amount;
      },
    },
  });
const till = tillWith(convert);
/** It keeps only the last two payments. */
const lossyTill = tillWith((state) => ({ ...convert(state), cents: convert(state).cents.slice(-2) }));
const invariants = { 'adds up': ({ cents, total }: Cents) => cents.reduce((sum, each) => sum + each, 0) === total };
const quick = { invariants, seeds: 1, nodes: 1 };
const namesOf = (calls: readonly SimulatedCall[] = []) => calls.map(({ command }) => command ?? 'upgrade');
const SWITCH = { upgrade: { from: 1, to: 2 } };

test('a wrong migrate fails at the switch, and its calls fail until it is corrected', () => {
  const { failure } = simulate({ stateMachine: lossyTill, ...quick, fromPrevious: true });
  const calls = structuredClone(failure?.calls);
  assert.equal([failure?.check, namesOf(calls)], ['invariant: adds up', ['pay', 'pay', 'pay', 'upgrade']]);
  assert.equal(calls?.at(-1)?.upgrade, SWITCH.upgrade);
  assert.match(
    failure?.message ?? '',
    /^.*does not hold\nIt happened with seed 1\. .*\n( {2}index .*pay.*\n){3} {2}index .*the upgrade from version 1 to 2\nThe state/,
  );
  const again = simulate({ stateMachine: lossyTill, invariants, calls });
  assert.equal([again.failure?.check, again.failure?.calls, again.events], [failure?.check, calls, 0]);
  assert.is(simulate({ stateMachine: till, invariants, calls }).failure, undefined);
});

test('the conditions apply from the switch, and the time and the index go on', async () => {
  const seen: { index: number; now: number; earlier: number }[] = [];
  const lines: string[] = [];
  const warnings = await warningsOf(() => {
    const { failure } = simulate({
      stateMachine: till,
      ...quick,
      fromPrevious: true,
      operations: (_, calls) => calls.tip(1),
      postconditions: {
        noted: ({ index, now, before }) => seen.push({ index, now, earlier: before.cents.length }) > 0,
      },
      log: (line) => lines.push(line),
    });
    assert.is(failure?.message, undefined);
  });
  assert.equal([seen[0]?.index, seen[0]?.earlier], [32, 30]);
  assert.ok((seen[0]?.now ?? 0) > Date.UTC(2030, 0, 1, 1));
  assert.is(lines[30], 'one replica, index 31: the upgrade from version 1 to 2');
  assert.match(
    warnings.join('\n'),
    /^The upgrade from version 1 to 2 is not tested with the effects of undeclared\(\)/,
  );
});

test('a migrate that throws, or that its trial refuses, fails the check "upgrade"', () => {
  const throwing = tillWith((state) => ({
    ...convert(state),
    total: (state.euros[9] as number).valueOf(),
  }));
  const { failure } = simulate({
    stateMachine: throwing,
    ...quick,
    invariants: {},
    calls: [{ command: 'pay', args: [1] }, SWITCH],
  });
  assert.is(failure?.check, 'upgrade');
  assert.match(
    failure?.message ?? '',
    /migrate\(\) of version 2 .*\nNo fault[^]*simulated-upgrades[^]*before the upgrade is .*euros/,
  );
  const third = defineStateMachine({ ...till, queries: {}, version: 3, previous: throwing, migrate: undefined });
  const later = simulate({ stateMachine: third, calls: [SWITCH, { upgrade: { from: 2, to: 3 } }] }).failure;
  assert.match(later?.message ?? '', /This call breaks it.*\n.*from version 1 to 2\n/);
  const forgetful = tillWith(() => ({ cents: [] }) as never);
  const refused = simulate({ stateMachine: forgetful, ...quick, fromPrevious: true }).failure;
  assert.equal([refused?.check, namesOf(refused?.calls)], ['upgrade', ['upgrade']]);
  assert.match(refused?.message ?? '', 'lacks state.total');
  const misspelt = tillWith(() => ({ total: 0, cnets: [] }) as never);
  const typo = simulate({ stateMachine: misspelt, ...quick, fromPrevious: true }).failure;
  assert.match(typo?.message ?? '', 'has state.cnets, which state() lacks, but not state.cents');
});

test('a bug of the newest version alone is shown without the switch', () => {
  const { failure } = simulate({
    stateMachine: till,
    fromPrevious: true,
    operations: (_, calls) => calls.tip(7),
    invariants: { 'whole euros': ({ total }) => total % 100 === 0 },
  });
  assert.equal(namesOf(failure?.calls), ['tip']);
});

test('a pass with generated calls warns of an untested upgrade, unless the option is false', async () => {
  const run = (more: object) => warningsOf(() => simulate({ stateMachine: till, ...quick, ...more }));
  assert.match(String(await run({})), /^The upgrade from version 1 to 2 is not tested\. Pass fromPrevious/);
  assert.equal(await run({ fromPrevious: false }), []);
});

test('fromPrevious is refused if it can generate nothing', () => {
  const refuses = (stateMachine: object, message: RegExp, fromPrevious: unknown = true) =>
    assert.throws(() => simulate({ stateMachine, fromPrevious } as never), message);
  refuses(euros, /needs a definition with previous/);
  refuses(
    defineStateMachine({ ...till, queries: {}, previous: defineStateMachine({ ...euros, queries: {}, args: {} }) }),
    /no command of version 1.*\n.*pay/,
  );
  refuses(till, /must be a boolean/, 'yes');
  refuses(() => till(), /needs a stateMachine from defineStateMachine/);
});

test('given calls run alone with their index and time, and need no args', async () => {
  const stateMachine = defineStateMachine({
    name: 'stamps',
    state: () => ({}),
    commands: {
      stamp(_, value?: unknown) {
        return [this.index, this.now, value];
      },
      unused: () => undefined,
    },
  });
  const results: unknown[] = [];
  const calls = [{ command: 'stamp', args: [1n], index: 7, now: 5 }, { command: 'stamp' }];
  const warnings = await warningsOf(() => {
    const postconditions = { noted: ({ result }: { result: unknown }) => results.push(result) > 0 };
    assert.equal(simulate({ stateMachine, postconditions, calls }).commands?.['stamp'], { successes: 2, throws: 0 });
  });
  assert.equal(
    [results, warnings],
    [
      [
        [7, 5, 1n],
        [8, 5, undefined],
      ],
      [],
    ],
  );
});

test('a given call that its args refuse throws', () => {
  const calls = [{ command: 'tip', args: [-1] }];
  const run = () => simulate({ stateMachine: till, invariants: { positive: ({ total }) => total >= 0 }, calls });
  assert.throws(run, /calls\[0\]: .*amount is invalid.*callsSource/);
});

test('given calls that check nothing, or that throw before their last one, get a warning', async () => {
  const strict = defineStateMachine({
    ...euros,
    queries: {},
    commands: { ...euros.commands, undeclared: () => assert.unreachable('closed') },
  });
  const stateMachine = defineStateMachine({ ...till, queries: {}, previous: strict });
  const tip = { command: 'tip', args: [1] };
  const postconditions = { any: () => true };
  const warningsFor = async (options: object) => String(await warningsOf(() => simulate({ stateMachine, ...options })));
  for (const options of [{ calls: [tip] }, { calls: [], postconditions }, { calls: [SWITCH], postconditions }])
    assert.match(await warningsFor(options), /^No invariant or postcondition has checked/);
  for (const options of [{ calls: [SWITCH] }, { calls: [], invariants }, { calls: [SWITCH, tip], postconditions }])
    assert.is(await warningsFor(options), '');
  const calls = [{ command: 'undeclared' }, SWITCH];
  assert.match(await warningsFor({ calls, invariants }), /^The given call undeclared\(\) throws 'closed'/);
  assert.not.match(await warningsFor({ stateMachine: strict, calls: calls.slice(0, 1), postconditions }), 'given call');
});

test('given calls may pass through several versions, but must reach the newest', () => {
  const third = defineStateMachine({ ...till, queries: {}, version: 3, previous: lossyTill, migrate: undefined });
  const payments = [1, 2, 3].map((amount) => ({ command: 'pay', args: [amount] }));
  const run = (...calls: object[]) => simulate({ stateMachine: third, invariants, calls }).failure?.check;
  assert.is(
    run(...payments, SWITCH, { command: 'tip', args: [1] }, { upgrade: { from: 2, to: 3 } }),
    'invariant: adds up',
  );
  assert.is(run(...payments, { upgrade: { from: 1, to: 3 } }), 'invariant: adds up');
  assert.throws(() => run(...payments, SWITCH), /calls end in version 2.* from: 2, to: 3/);
});

test('wrong calls are refused with their position', () => {
  const refusals: [unknown, RegExp][] = [
    ['tip', /must be an array of objects/],
    [[{ command: 'pay', args: [1] }], /calls\[0\]: Unknown command "pay".*Version 2/],
    [[{ command: 'tip', args: [1] }, SWITCH], /calls\[0\]: Unknown command "tip".*Version 1/],
    [[{ command: 'toString' }], /Unknown command/],
    [[{ upgrade: { from: 1, to: 3 } }], /unknown version 3.* 1, 2/],
    [[{ upgrade: { to: 2 } }], /unknown version undefined/],
    [[{ upgrade: { from: 2, to: 1 } }], /a later version/],
    [[SWITCH, SWITCH], /calls\[1\]: upgrade.from must be 2/],
    [[{ command: 'tip', arguments: [1] }], /Unknown field "arguments"/],
    [[{ command: 'tip', args: 1 }], /an array of args/],
    [[{ command: 'tip', args: [() => 1] }], /calls\[0\]: arguments\[0\]/],
    [[{ command: 'tip', args: [1], index: 0 }], /index must be an integer of at least 1/],
    [[{ command: 'tip', args: [1], now: '2030' }], /now must be a number/],
  ];
  for (const [calls, message] of refusals)
    assert.throws(() => simulate({ stateMachine: till, calls } as never), message);
});

test('the source of the calls gives the same calls, also with values that JSON lacks', () => {
  const stateMachine = defineStateMachine({
    name: 'notes',
    state: () => ({ count: 0 }),
    commands: { note: (state, ..._values: unknown[]) => void (state.count += 1) },
  });
  const args = [new Date(5), new Map([[1n, new Set(['</a>\n'])]]), undefined, Uint8Array.of(1), Buffer.from('ab'), -0];
  const { failure } = simulate({
    stateMachine,
    operations: (_, calls) => calls.note(...args),
    invariants: { 'at most one': ({ count }) => count < 2 },
  });
  deepStrictEqual(
    failure?.calls?.map((call) => call.args),
    [args, args],
  );
  deepStrictEqual(runInThisContext(String(failure.callsSource)), failure.calls);
});

test.run();
