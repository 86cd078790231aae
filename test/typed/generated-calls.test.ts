/** `simulate()` without `operations`. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import * as v from 'valibot';
import { z } from 'zod';
import { simulate } from '../../src/simulation/testing.js';
import { defineStateMachine } from '../../src/typed/state-machine.js';
import { warningsOf } from '../support/warnings.js';

const test = suite('generated calls');

/** Its receipts are only in results, and it pays each of them back any number of times. */
const shop = defineStateMachine({
  name: 'shop',
  state: () => ({ cash: 0 }),
  args: { buy: {}, refund: { receipt: z.string() }, covers: { price: z.int() } },
  commands: {
    buy(state) {
      state.cash += 1;
      return `receipt-${this.index}`;
    },
    refund(state, receipt: string) {
      if (!receipt.startsWith('receipt-')) throw new Error('no such receipt');
      state.cash -= 1;
    },
  },
  queries: { covers: ({ cash }, price: number) => cash >= price },
});

test('one replica finds a bug that needs an earlier result, and the replay has no only', () => {
  const run = (more: object) =>
    simulate({ stateMachine: shop, invariants: { 'no debts': ({ cash }) => cash >= 0 }, ...more });
  const { failure, seeds, events } = run({ from: 7 });
  assert.equal(
    [failure?.check, failure?.replay, failure?.steps, seeds, events],
    ['invariant: no debts', { from: 7, seeds: 1 }, [], 1, 0],
  );
  assert.match(failure?.message ?? '', /This call breaks it on one replica:\n.*refund\('receipt-/);
  assert.equal(run({ ...failure?.replay }).failure, failure);
});

test('a postcondition is checked on one replica too', () => {
  const { failure, events } = simulate({
    stateMachine: shop,
    postconditions: { grows: ({ before, after }) => after.cash >= before.cash },
  });
  assert.equal([failure?.check, events], ['postcondition: grows', 0]);
});

test('a seed does not depend on earlier ones, and only skips the calls on one replica', () => {
  const linesOf = (options: object): string[] => {
    const lines: string[] = [];
    const postconditions = { noted: ({ args }: { args: unknown[] }) => lines.push(args.join()) > 0 };
    simulate({ stateMachine: shop, nodes: 1, seeds: 1, postconditions, log: (line) => lines.push(line), ...options });
    return lines;
  };
  const countCalls = (lines: string[]) => lines.filter((line) => line.startsWith('one replica')).length;
  const alone = linesOf({ from: 2 });
  assert.ok(linesOf({ seeds: 2 }).join().endsWith(alone.join()));
  assert.equal([countCalls(alone), countCalls(linesOf({ only: '1-5' }))], [300, 0]);
});

test('queries are generated unless they are given, and a failure in a cluster replays', () => {
  let calls = 0;
  const stateMachine = defineStateMachine({
    ...shop,
    queries: { covers: (_, price: number) => price + (calls += 1), fine: () => 1 },
  });
  const options = { stateMachine, nodes: 3, seeds: 1 };
  assert.is(simulate({ ...options, queries: (_, queries) => queries.fine() }).failure, undefined);
  const { failure } = simulate(options);
  assert.is(failure?.check, 'equal query results');
  assert.is(simulate({ ...options, ...failure?.replay }).failure?.check, failure?.check);
});

test('a pass names each untested command and a stored NaN, but only without operations', async () => {
  const stateMachine = defineStateMachine({
    name: 'gaps',
    state: () => ({ total: 0 }),
    args: { add: { amount: z.int().optional() }, pay: { iban: z.string().refine(() => false) }, close: {}, rest: {} },
    commands: {
      add: (state, amount: number) => void (state.total += amount),
      pay: () => undefined,
      undeclared: () => undefined,
      rest: () => undefined,
      close() {
        throw new Error('never');
      },
    },
  });
  const options = { stateMachine, seeds: 1, nodes: 1 };
  const warnings = await warningsOf(() => simulate(options));
  const expected = [
    /close\(\) has thrown.*Add examples/s,
    /"iban" of pay\(\).*Add examples/,
    /undeclared\(\) .* no args/,
    /add\(\) has stored NaN/,
  ];
  assert.is(warnings.length, expected.length, warnings.join('\n'));
  for (const [at, pattern] of expected.entries()) assert.match(warnings[at] ?? '', pattern);
  assert.equal(
    await warningsOf(() => simulate({ ...options, operations: (_, calls) => calls.add(undefined as never) })),
    [],
  );
});

test('with operations, a version that drops its args gets no warning', async () => {
  const stateMachine = defineStateMachine({ ...shop, version: 2, previous: shop, args: {} });
  const run = () => simulate({ stateMachine, operations: (_, calls) => calls.buy(), nodes: 1, seeds: 1 });
  assert.equal(await warningsOf(run), []);
});

test('it refuses if no command can be generated', () => {
  for (const args of [{}, { refund: { receipt: z.never() } }])
    assert.throws(
      () => simulate({ stateMachine: defineStateMachine({ ...shop, args }) }),
      /can generate no command.*\n.*buy\(\)/,
    );
});

test('a schema without JSON Schema gets the advice to convert it', () => {
  const stateMachine = defineStateMachine({ ...shop, args: { refund: { receipt: v.pipe(v.string(), v.uuid()) } } });
  assert.throws(() => simulate({ stateMachine }), /"receipt" of refund\(\).*toStandardJsonSchema/);
});

test.run();
