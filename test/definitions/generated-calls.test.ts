/**
 * `simulate()` without `operations`.
 * @long Each seed runs 1,200 calls, and a cluster.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import * as v from 'valibot';
import { z } from 'zod';
import { z as z3 } from 'zod/v3';
import { simulate } from '../../src/simulation/testing.ts';
import { CallCoverage } from '../../src/simulation/workloads/generated/call-coverage.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { warningsOf } from '../support/warnings.ts';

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
  assert.is(run({ calls: failure?.calls }).failure?.check, failure?.check);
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
  assert.equal([countCalls(alone), countCalls(linesOf({ only: '1-5' }))], [1_200, 0]);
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
    /rest\(\) has changed the state.*make it a query/,
    /add\(\) has stored NaN/,
  ];
  assert.is(warnings.length, expected.length, warnings.join('\n'));
  for (const [at, pattern] of expected.entries()) assert.match(warnings[at] ?? '', pattern);
  assert.equal(
    await warningsOf(() => simulate({ ...options, operations: (_, calls) => calls.add(undefined as never) })),
    [],
  );
});

test('a pass names a list that was always empty, but not the end of a recursion', async () => {
  const tree: z.ZodType = z.object({ children: z.array(z.lazy(() => tree)).max(1) });
  const stateMachine = defineStateMachine({
    name: 'lists',
    state: () => ({ calls: 0 }),
    args: {
      order: { items: z3.array(z3.object({ sku: z3.string() })), tree },
      tag: { post: z.object({ tags: z.array(z.string().refine(() => false)) }) },
    },
    commands: { order: (state) => (state.calls += 1), tag: (state) => (state.calls += 1) },
  });
  const warnings = await warningsOf(() => simulate({ stateMachine, seeds: 1, nodes: 1 }));
  assert.match(warnings.join('\n'), /^The list "items" .* order\(\).*zod 4.*\nThe list "tags" .* tag\(\).*examples.*$/);
});

test('a long string is not varied or reused in a way that makes a pattern backtrack without end', () => {
  const slug = z
    .string()
    .max(64)
    .regex(/^([a-z0-9]+-?)*[a-z0-9]$/);
  const stateMachine = defineStateMachine({
    name: 'slugs',
    state: () => ({ paths: [] as string[] }),
    args: { add: { slug, hash: z.hex().length(64) }, find: { hash: z.hex().length(64) } },
    commands: {
      add: ({ paths }, name: string, hash: string) => paths.push(`${name}/`, hash),
      find: ({ paths }, hash: string) => paths.includes(hash),
    },
  });
  const seen = new Set<unknown>();
  const noted = ({ args }: { args: unknown[] }) => seen.add(String(args[0]).length === 64).size > 0;
  simulate({ stateMachine, postconditions: { noted }, seeds: 1, nodes: 1 });
  assert.is(seen.size, 2);
});

test('this.now and generated times reach every hour of the day', () => {
  const stateMachine = defineStateMachine({ ...shop, args: { refund: { at: z.iso.datetime() } } });
  const hours = { now: new Set<number>(), given: new Set<number>() };
  const noted = ({ now, args }: { now: number; args: unknown[] }) => {
    hours.now.add(new Date(now).getUTCHours());
    return hours.given.add(new Date(args[0] as string).getUTCHours()).size > 0;
  };
  simulate({ stateMachine, postconditions: { noted }, seeds: 2, nodes: 1 });
  assert.ok(hours.now.size > 12 && hours.given.size === 24, `${hours.now.size}, ${hours.given.size}`);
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

test('a pass warns of a command that changed the state in under 1 % of at least 300 calls', () => {
  const warningsFor = (changes: number, successes: number, throws: number): string[] => {
    const coverage = new CallCoverage(['ship'], new Map([['ship', []]]));
    for (let index = 1; index <= changes; index += 1)
      coverage.noteChange({ command: 'ship', args: [], index, now: 0 }, {}, {}, 1);
    return coverage.warnings(false, { ship: { successes, throws } });
  };
  for (const warnings of [warningsFor(2, 2, 298), warningsFor(2, 300, 0)])
    assert.match(String(warnings), /^Only 2 of 300 simulated calls of ship\(\) changed the state.*option operations/);
  assert.equal([warningsFor(3, 3, 297), warningsFor(1, 1, 298)], [[], []]);
});

test.run();
