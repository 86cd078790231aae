/** The option `stableQueries` of `simulate()`, and the queries of a kept switch. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { z } from 'zod';
import { simulate } from '../../src/simulation/testing.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { warningsOf } from '../support/warnings.ts';

const test = suite('stable queries');

type Balances = Map<string, number>;
interface State {
  balances: Balances;
}

const account = z.string().min(1);
const args = { deposit: { account, cents: z.int().positive() }, balance: { account }, all: {}, time: {} };
const previous = defineStateMachine({
  name: 'bank',
  state: (): State => ({ balances: new Map() }),
  args,
  commands: {
    deposit: ({ balances }, name: string, cents: number) => void balances.set(name, (balances.get(name) ?? 0) + cents),
  },
  queries: {
    balance({ balances }, name: string) {
      if (!balances.has(name)) throw new Error('no such account');
      return balances.get(name);
    },
    all: ({ balances }) => balances,
    time() {
      return this.now;
    },
  },
});
const bankWith = (convert: (balances: Balances) => Balances, changes: object = {}) =>
  defineStateMachine({
    ...previous,
    version: 2,
    previous,
    migrate: ({ balances }: State) => ({ balances: convert(balances) }),
    ...changes,
  });
const bank = bankWith((balances) => new Map([...balances].reverse()));
const lossyBank = bankWith((balances) => new Map([...balances].slice(0, 1)));
const quick = { fromPrevious: true, seeds: 1, nodes: 1, maxClockStepMs: 1_000 };
const SWITCH = { upgrade: { from: 1, to: 2 } };

test('a lost account fails the upgrade, and the kept calls repeat that with one query', async () => {
  const options = { stateMachine: lossyBank, ...quick, stableQueries: ['balance'] };
  const { check, message = '', calls = [] } = simulate(options).failure ?? {};
  assert.is(check, 'upgrade');
  assert.match(
    message,
    /^upgrade: The query balance\('.+'\) returns \d+ before the upgrade, but throws 'no such account' after/,
  );
  assert.equal(
    calls.map(({ command, queries }) => command ?? queries),
    ['deposit', 'deposit', [{ query: 'balance', args: calls[1]?.args?.slice(0, 1) }]],
  );
  assert.equal(simulate({ stateMachine: lossyBank, calls }).failure?.calls, calls);
  assert.is(simulate({ ...options, calls }).failure?.check, 'upgrade');
  const warnings = await warningsOf(() => {
    assert.is(simulate({ stateMachine: bank, calls, postconditions: { any: () => true } }).failure, undefined);
  });
  assert.equal(warnings, []);
});

test('equal throws, another order of keys and this.now are no difference', async () => {
  const warnings = await warningsOf(() => {
    const { failure } = simulate({ stateMachine: bank, ...quick, stableQueries: ['balance', 'all', 'time'] });
    assert.is(failure?.message, undefined);
  });
  assert.equal(warnings, []);
});

test('another error is a difference, and so is one that the message has to shorten', () => {
  const balance = () => assert.unreachable('closed');
  const closed = bankWith((balances) => balances, { queries: { ...previous.queries, balance } });
  const refused = simulate({
    stateMachine: closed,
    calls: [{ ...SWITCH, queries: [{ query: 'balance', args: ['a'] }] }],
  });
  assert.match(refused.failure?.message ?? '', "throws 'no such account' before the upgrade, but throws 'closed'");
  const deposits = Array.from({ length: 30 }, (_, at) => ({ command: 'deposit', args: [`a${at}`, 1] }));
  const stateMachine = bankWith((balances) => new Map(balances).set('a29', 2));
  const { failure } = simulate({
    stateMachine,
    calls: [...deposits, { ...SWITCH, queries: [{ query: 'all', args: [] }] }],
  });
  assert.match(failure?.message ?? '', /They differ at result.*a29/);
});

test('the calls of another failure have no queries', () => {
  const invariants = { 'no money': ({ balances }: State) => balances.size === 0 };
  const operations = (): never => {
    throw new Error('The switch fails first.');
  };
  const { failure } = simulate({ stateMachine: bank, ...quick, stableQueries: ['balance'], invariants, operations });
  assert.equal(Object.keys(failure?.calls?.at(-1) ?? {}), ['upgrade', 'index', 'now']);
});

test('a name is refused if a version lacks it, or if no arguments suit both', () => {
  const refuses = (changes: object, message: RegExp, options: object = {}) => {
    const stateMachine = bankWith((balances) => balances, changes);
    assert.throws(() => simulate({ stateMachine, ...quick, stableQueries: ['balance'], ...options }), message);
  };
  const { deposit } = args;
  const formerWith = (changes: object) => ({ previous: defineStateMachine({ ...previous, ...changes }) });
  refuses({ queries: {}, args: { deposit } }, /Unknown query "balance".*Version 2 lacks/);
  refuses(formerWith({ queries: {}, args: { deposit } }), /Unknown query "balance".*Version 1 lacks/);
  refuses(formerWith({ args: { deposit } }), /balance\(\) cannot be generated for version 1\. Declare its args/);
  refuses(formerWith({ args: { deposit, balance: { account: z.never() } } }), /No valid value/);
  refuses({ args: { deposit, balance: { account: z.int() } } }, /Version 2 refuses all arguments/);
  refuses({}, /Unknown query "deposit"/, { stableQueries: ['deposit'] });
  refuses({}, /must be an array of query names.*its type is string/, { stableQueries: 'balance' });
  refuses({}, /stableQueries\[1\] must be the name/, { stableQueries: ['all', 1] });
  refuses({}, /needs fromPrevious: true/, { fromPrevious: undefined });
  refuses({}, /stableQueries needs a stateMachine from/, { stateMachine: () => bank(), fromPrevious: undefined });
});

test('wrong queries of a kept switch are refused, also by their args', () => {
  const run = (queries: unknown) => simulate({ stateMachine: bank, calls: [{ ...SWITCH, queries }] } as never);
  assert.throws(() => run(['balance']), /calls\[0\]: queries must be an array of objects/);
  assert.throws(() => run([{ query: 'balance', args: 'a' }]), /A query needs a name and an array of args/);
  assert.throws(() => run([{ query: 'total' }]), /calls\[0\]: Unknown query "total"/);
  assert.throws(() => run([{ query: 'all', arguments: [] }]), /Unknown field "arguments"/);
  assert.throws(() => run([{ query: 'balance', args: [1] }]), /calls\[0\]: .*Correct the call/);
});

test.run();
