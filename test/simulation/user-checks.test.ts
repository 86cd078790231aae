/**
 * The simulator compares the behaviour of a user's state machines, and no option is silently without effect.
 * @long It simulates many clusters.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { simulate, type Draw } from '../../src/simulation/testing.ts';
import { createMistaken, type Mistake } from '../support/machines/mistaken-machine.ts';
import { warningsOf } from '../support/warnings.ts';

const test = suite("the simulator's checks of a user's state machine");

/** Only `query` shows the total. */
function createTotal(changes: (state: { total: number }) => object = () => ({})) {
  const state = { total: 0 };
  return {
    state,
    apply: ([value = 0]: Uint8Array) => void (state.total += value),
    query: (): unknown => new Map([['total', state.total]]),
    snapshot: () => Buffer.from(String(state.total)),
    restore: (bytes: Uint8Array) => void (state.total = Number(Buffer.from(bytes))),
    ...changes(state),
  };
}
type Total = ReturnType<typeof createTotal>;

/** With a given list of actions, a failure is not reduced, which would take most of the time. */
function failureWith(options: object, changes?: Parameters<typeof createTotal>[0]) {
  const usual = { stateMachine: () => createTotal(changes), operations: () => Uint8Array.of(1), only: '0-9999' };
  return simulate({ ...usual, seeds: 3, ...options }).failure;
}

test('state that only a query reads must be in the snapshot, even on one node', () => {
  for (const options of [{}, { nodes: 1 }, { compareSnapshots: false }]) {
    const failure = failureWith({ seeds: 20, ...options }, () => ({ snapshot: () => Buffer.from('0') }));
    assert.is(failure?.check, 'equal query results');
    assert.match(failure?.message ?? '', /'total' => 0 .* but gave .*'total' => [1-9]/);
  }
});

test('a restore that changes the order of keys is named as the cause, and the remedy works', () => {
  const failureOf = (show: (keys: number[]) => unknown) => {
    const stateMachine = () => {
      let keys = new Set<number>();
      return {
        apply: ([key = 0]: Uint8Array) => keys.add(key).size,
        query: () => show([...keys]),
        snapshot: () => Uint8Array.from(keys).sort(),
        restore: (bytes: Uint8Array) => void (keys = new Set(bytes)),
      };
    };
    return failureWith({ stateMachine, operations: (random: Draw) => Uint8Array.of(random.integer(0, 50)) });
  };
  for (const show of [Array.from, String, (keys: number[]) => Buffer.from(keys.join())])
    assert.match(failureOf(show)?.message ?? '', /same contents in another order.*Sort them in query\(\)/);
  assert.not(failureOf((keys) => keys.sort((a, b) => a - b)));
});

test("the failure for a throw shows the user's line first", () => {
  const fail = (): never => {
    throw new Error('planted');
  };
  const inMethods = ['apply', 'snapshot', 'restore'].map((method) => failureWith({}, () => ({ [method]: fail })));
  for (const failure of [...inMethods, failureWith({ invariants: { fail } })])
    assert.match(failure?.message ?? '', /planted.*\n.*user-checks\.test/);
});

test('a query may read the clock, draw random numbers and overwrite its request', () => {
  const query = (request: Uint8Array) => [Date.now(), Math.random(), request[0], request.fill(0)];
  assert.is(
    failureWith({ queries: () => Buffer.of(7) }, () => ({ query })),
    undefined,
  );
});

test('unstable snapshot bytes pass with the option that the failure names', () => {
  let snapshots = 0;
  const padded = (state: Total['state']) => ({
    snapshot: () => Buffer.from(String(state.total).padEnd((snapshots += 1) % 20)),
  });
  assert.match(failureWith({}, padded)?.message ?? '', 'compareSnapshots: false');
  assert.is(failureWith({ compareSnapshots: false }, padded), undefined);
  assert.throws(() => failureWith({ compareSnapshots: 'false' }), /compareSnapshots must be a boolean/);
});

for (const mistake of [
  'query changes the state',
  'snapshot is incomplete',
  'apply reads the clock',
] satisfies Mistake[])
  test(`without snapshot bytes, it is still found that ${mistake}`, () => {
    const failure = failureWith({ stateMachine: () => createMistaken(mistake), compareSnapshots: false, seeds: 20 });
    assert.match(failure?.check ?? '', /^equal (answers|query results)$/);
  });

test('the error for an option that is no function names the option', () => {
  for (const stateMachine of [createTotal(), undefined])
    assert.throws(() => failureWith({ stateMachine }), /stateMachine must be a function that/);
  assert.throws(() => failureWith({ stateMachine: new URL(import.meta.url) }), /default export.*not its URL/);
  assert.throws(() => failureWith({ operations: undefined }), /operations must be a function that/);
});

test('the error for different results names the usual causes', () => {
  const failure = failureWith({}, () => ({ apply: () => Date.now() }));
  assert.match(failure?.message ?? '', /^equal answers: .*log index \d+.*clock.*random numbers.*snapshot/);
});

test('the work of shrinking is bounded, even if every attempt passes', () => {
  const options = { seeds: 1, only: undefined, compareSnapshots: false };
  let applied = 0;
  failureWith(options, () => ({ apply: () => void (applied += 1) }));
  const perRun = applied;
  applied = 0;
  // Fails at the end of the first run and of its repetition, and never again.
  const apply = () => assert.not([perRun, 2 * perRun].includes((applied += 1)));
  assert.ok(failureWith(options, () => ({ apply, query: undefined }))?.steps.length);
  assert.ok(applied < 50 * perRun, `the work of ${applied / perRun} runs`);
});

const isEmpty = ({ state }: Total) => state.total === 0;
const BROKEN = {
  'operations that are strings': { operations: () => 'a', invariants: { isEmpty } },
  'one function': { invariants: isEmpty },
  'a Map': { invariants: new Map([['isEmpty', isEmpty]]) },
  'a promise of false': { invariants: { isEmpty: (machine: Total) => Promise.resolve(isEmpty(machine)) } },
  'a pending promise': { invariants: { isEmpty: (machine: Total) => Promise.resolve(machine).then(isEmpty) } },
};
for (const [slip, options] of Object.entries(BROKEN))
  test(`a broken invariant is found with ${slip}`, () => assert.is(failureWith(options)?.check, 'invariant: isEmpty'));

test('an invariant sees the state after each operation of a batch', () => {
  const seen = new Set<number>();
  assert.is(
    failureWith({ seeds: 1, nodes: 1, invariants: { notes: ({ state }: Total) => seen.add(state.total).size > 0 } }),
    undefined,
  );
  assert.is(seen.add(0).size, Math.max(...seen) + 1);
});

test('a correct machine passes without a warning', async () => {
  const invariants = { holds: () => true };
  assert.equal(await warningsOf(() => assert.is(failureWith({ invariants }), undefined)), []);
});

test('an operation that is not bytes fails', () => {
  for (const operation of [undefined, ['add', 1], Promise.resolve(Uint8Array.of(1))])
    assert.match(
      failureWith({ operations: () => operation })?.message ?? '',
      '"operations" has returned a value that is not bytes',
    );
});

const WITHOUT_EFFECT: [warning: string, options: object, changes?: object][] = [
  ['"queries" has no effect', { queries: () => Buffer.of(1) }, { query: undefined }],
  ['Every query has failed', {}, { query: (): unknown => JSON.parse('') }],
  ['apply() calls setImmediate()', {}, { apply: () => clearImmediate(setImmediate(() => undefined)) }],
];
for (const [warning, options, changes = {}] of WITHOUT_EFFECT)
  test(`one warning says: ${warning}`, async () => {
    const warnings = await warningsOf(() =>
      assert.is(
        failureWith({ seeds: 1, ...options }, () => changes),
        undefined,
      ),
    );
    assert.is(warnings.length, 1);
    assert.match(warnings.join(), warning);
  });

test.run();
