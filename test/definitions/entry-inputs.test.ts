/** The clock and the random numbers of commands and migrations. Stored logs depend on the values here. */
import { randomFillSync, randomUUID } from 'node:crypto';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.js';
import { DEFINED, type DefinedMachine } from '../../src/consensus/state-machine/state-machine.js';
import type { Replica } from '../../src/definitions/definition.js';
import { wrapGlobals } from '../../src/definitions/entry-globals.js';
import { decodeRecord, decodeValue, encodeCall, type Outcome } from '../../src/definitions/format.js';
import { defineStateMachine } from '../../src/definitions/state-machine.js';

const test = suite("an entry's clock and random numbers");
let unwrap: () => void;
test.before(() => void (unwrap = wrapGlobals()));
test.after(() => unwrap());

const definedOf = (replica: object) => Reflect.get(replica, DEFINED) as DefinedMachine;

function apply(replica: Replica<object>, { now = 5_000, index = 7, format = 3 } = {}): unknown {
  const outcome = replica.apply(encodeCall('run', [], now, format as 3), { index, term: 1 }) as Outcome;
  return typeof outcome === 'string' ? decodeValue(outcome) : outcome.message;
}

const replicaOf = (run: () => unknown, checkDeterminism = true) =>
  defineStateMachine({ name: 'inputs', state: () => ({}), commands: { run }, checkDeterminism })();

test('the clock begins at this.now in each command, and advances by 1 ms for every 1,000 reads', () => {
  const replica = replicaOf(() => {
    const times = Array.from({ length: 2_001 }, (_, read) => (read % 2 === 0 ? Date.now() : new Date().getTime()));
    return [0, 999, 1_000, 1_999, 2_000].map((read) => times[read]);
  });
  for (const now of [5_000, 5_000.75]) assert.equal(apply(replica, { now }), [5_000, 5_000, 5_001, 5_001, 5_002]);
  assert.ok(Date.now() > 1e12, 'other code has the real clock');
});

test('the random numbers keep their values, and depend on the index and the time', () => {
  const draw = (entry = {}) =>
    apply(
      replicaOf(() => [Math.random(), Math.random()]),
      entry,
    ) as number[];
  assert.equal(draw(), [0.06572329528165954, 0.30782953778795163]);
  assert.is(new Set([draw(), draw({ index: 8 }), draw({ now: 5_001 })].flat()).size, 6);
  const many = apply(replicaOf(() => Array.from({ length: 10_000 }, Math.random))) as number[];
  assert.ok(many.every((each) => each >= 0 && each < 1));
  assert.ok(Math.abs(many.reduce((sum, each) => sum + each) / many.length - 0.5) < 0.01);
});

test('a random id fails its command, while a pool can still be filled', () => {
  assert.match(String(apply(replicaOf(() => randomUUID()))), /^crypto\.randomUUID\(\) would give each replica/);
  assert.is(apply(replicaOf(() => randomFillSync(Buffer.alloc(4)).length)), 4);
  assert.is(apply(replicaOf(() => randomUUID().length, false)), 36);
  assert.is(randomUUID().length, 36, 'a failed command leaves the functions real');
});

test('an entry of format 2 keeps the real values, with one warning each, until format 3 is in force', () => {
  const replica = replicaOf(() => [Date.now() > 1e12, Date.now() > 1e12 && randomUUID().length]);
  const warnings: string[] = [];
  definedOf(replica).warnWith((_, message) => warnings.push(message));
  for (const index of [7, 8]) assert.equal(apply(replica, { format: 2, index }), [true, 36]);
  assert.match(
    warnings.join('|'),
    /^In the command run\(\) at log index 7: Date has its real value[^|]*upgrade\(\)\.\|[^|]*randomUUID[^|]*will fail its command[^|]*checkDeterminism: false[^|]*$/,
  );
  replica.apply(must(definedOf(replica).prepareUpgrade(true, 0), 'the upgrade'), { index: 9, term: 1 });
  assert.equal(apply(replica, { format: 2, index: 10 }), [false, false]);
});

test("the trials of an upgrade and its entry share one time and one seed, and each version's setting applies", () => {
  const seen: number[][] = [];
  const next = (previous: object, version: number, checkDeterminism = true) =>
    defineStateMachine({
      name: 'inputs',
      state: () => ({}),
      commands: {},
      version,
      previous: previous as never,
      checkDeterminism,
      migrate(state: object) {
        seen.push([Date.now(), Math.random()]);
        return state;
      },
    });
  const first = defineStateMachine({ name: 'inputs', state: () => ({}), commands: {} });
  const replica = next(next(next(first, 2), 3), 4, false)();
  const entry = must(definedOf(replica).prepareUpgrade(true, 9_000), 'the upgrade');
  replica.apply(entry, { index: 7, term: 1 });
  const [second, third, fourth] = seen;
  assert.equal([decodeRecord(entry).now, second?.[0], third?.[0]], [9_000, 9_000, 9_000]);
  assert.equal([seen[3], seen[4], seen[6], seen[7]], [second, third, second, third]);
  assert.is.not(second?.[1], third?.[1]);
  assert.ok(Number(fourth?.[0]) > 1e12);
});

test.run();
