/** The clock and the random numbers of commands and migrations. Stored logs depend on the values here. */
import { execFileSync } from 'node:child_process';
import crypto, { randomFillSync, randomUUID } from 'node:crypto';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { DEFINED, type DefinedMachine } from '../../src/consensus/state-machine/state-machine.ts';
import type { CommandContext, MigrationContext, Replica } from '../../src/definitions/definition.ts';
import { wrapGlobals } from '../../src/definitions/entry-globals.ts';
import { decodeRecord, decodeValue, encodeCall, type Outcome } from '../../src/definitions/format.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { query } from './replicas.ts';

const test = suite("an entry's clock and random numbers");
let unwrap: () => void;
test.before(() => void (unwrap = wrapGlobals()));
test.after(() => unwrap());

const definedOf = (replica: object) => Reflect.get(replica, DEFINED) as DefinedMachine;

function apply(replica: Replica<object>, { now = 5_000, index = 7, format = 4 } = {}): unknown {
  const outcome = replica.apply(encodeCall('run', [], now, format as 3), { index, term: 1 }) as Outcome;
  return typeof outcome === 'string' ? decodeValue(outcome) : outcome.message;
}

const replicaOf = (run: (this: CommandContext) => unknown, checkDeterminism = true) =>
  defineStateMachine({ name: 'inputs', state: () => ({}), commands: { run }, checkDeterminism })();

test('in format 3, the clock begins at this.now in each command, and advances by 1 ms for every 1,000 reads', () => {
  const replica = replicaOf(() => {
    const times = Array.from({ length: 2_001 }, (_, read) => (read % 2 === 0 ? Date.now() : new Date().getTime()));
    return [0, 999, 1_000, 1_999, 2_000].map((read) => times[read]);
  });
  for (const now of [5_000, 5_000.75])
    assert.equal(apply(replica, { now, format: 3 }), [5_000, 5_000, 5_001, 5_001, 5_002]);
  assert.ok(Date.now() > 1e12, 'other code has the real clock');
});

test('the clock stands still for a million reads, and then advances, so that a loop ends', () => {
  const replica = replicaOf(() => {
    const readsUntil = (time: number): number => {
      let reads = 1;
      while (Date.now() < time) reads += 1;
      return reads;
    };
    return [readsUntil(5_001), readsUntil(5_002)];
  });
  assert.equal(apply(replica), [1_000_001, 1_000]);
});

test('Intl reads that clock if it gets no date, from format 4 on', () => {
  const formatter = new Intl.DateTimeFormat('en-GB', { timeZone: 'UTC', year: 'numeric' });
  const format = Reflect.get(formatter, 'format');
  const replica = () =>
    replicaOf(() => [formatter.format(), format(undefined), formatter.formatToParts()[0]?.value, format(1e12)]);
  const year = String(new Date().getUTCFullYear());
  assert.equal(apply(replica()), ['1970', '1970', '1970', '2001']);
  assert.equal(apply(replica(), { format: 3 }), [year, year, year, '2001']);
  assert.equal([format(), Reflect.get(formatter, 'format') === format], [year, true]);
});

test('Temporal.Now reads that clock, in any time zone', () => {
  const moduleUrl = (name: string): string => new URL(`../../src/definitions/${name}.ts`, import.meta.url).href;
  const program = `import { runWithInputs, wrapGlobals } from '${moduleUrl('entry-globals')}';
    import { repeatableInputs } from '${moduleUrl('entry-inputs')}';
    wrapGlobals();
    const { Now } = Temporal;
    const read = () => [Now.instant(), Now.zonedDateTimeISO().epochMilliseconds, Now.plainDateTimeISO('Asia/Tokyo'),
      Now.plainDateISO('America/Lima'), Now.plainTimeISO('UTC')];
    console.log(runWithInputs(repeatableInputs(5_000), read).join(' '), Now.instant().epochMilliseconds > 1e12);`;
  const flags = 'Temporal' in globalThis ? [] : ['--harmony-temporal'];
  assert.is(
    execFileSync(process.execPath, [...flags, '--input-type=module', '--eval', program], { encoding: 'utf8' }),
    '1970-01-01T00:00:05Z 5000 1970-01-01T09:00:05 1969-12-31 00:00:05 true\n',
  );
});

test("a query's clock begins at this.now and runs on, and its random values are real", () => {
  const run = () => {
    const first = Date.now();
    for (const end = performance.now() + 20; performance.now() < end;);
    return [first, new Date().getTime(), Math.random(), randomUUID()];
  };
  const ask = (checkDeterminism: boolean) => {
    const definition = { name: 'inputs', state: () => ({}), commands: {}, queries: { run }, checkDeterminism };
    return query(defineStateMachine(definition)(), 'run') as [number, number, number, string];
  };
  const [first, last, drawn] = ask(true);
  assert.ok(first >= 1_000 && last >= first + 19 && last < 61_000, `${first} and ${last}`);
  assert.is.not(ask(true)[2], drawn);
  assert.ok(ask(false)[0] > 1e12);
});

test('this.random() keeps its values in every format, whatever else draws numbers, and is not enumerable', () => {
  for (const format of [1, 2, 3, 4])
    for (const checkDeterminism of [true, false]) {
      const replica = replicaOf(function () {
        const { random } = this;
        for (let count = 0; count < format; count += 1) Math.random();
        return [random(), this.random(), { ...this }];
      }, checkDeterminism);
      assert.equal(apply(replica, { format }), [0.6446229426877973, 0.6650920926893391, { now: 5_000, index: 7 }]);
    }
  const replica = replicaOf(function () {
    return [this.random(), Math.random()];
  });
  assert.is(new Set([{}, { index: 8 }, { now: 5_001 }].flatMap((entry) => apply(replica, entry))).size, 6);
});

test('randomUUIDv7() fails its command from format 4 on', () => {
  const name = 'randomUUIDv7';
  const hasIt = name in crypto;
  if (!hasIt) Reflect.set(crypto, name, () => 'an id');
  const unwrapAgain = wrapGlobals();
  try {
    const run = () => typeof (Reflect.get(crypto, name) as () => string)();
    assert.match(String(apply(replicaOf(run))), /^crypto\.randomUUIDv7\(\) would give each replica/);
    assert.is(apply(replicaOf(run), { format: 3 }), 'string');
  } finally {
    unwrapAgain();
    if (!hasIt) Reflect.deleteProperty(crypto, name);
  }
});

test('a random id in migrate is refused with advice that migrate can follow', () => {
  const previous = defineStateMachine({ name: 'inputs', state: () => ({ id: '' }), commands: {}, queries: {} });
  const upgraded = (migrate: (this: MigrationContext) => { id: string }) => {
    const replica = defineStateMachine({ ...previous, version: 2, previous, migrate })();
    replica.apply(must(definedOf(replica).prepareUpgrade(true, 9_000), 'the upgrade'), { index: 7, term: 1 });
    return replica.state().id;
  };
  assert.throws(
    () => upgraded(() => ({ id: randomUUID() })),
    ({ message }: Error) => message.includes('from this.random()') && !/this\.index|as an argument/.test(message),
  );
  const id = upgraded(function () {
    return { id: `${this.now} ${this.random()}` };
  });
  assert.is(id, '9000 0.036102486700125724');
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

test('an entry of format 2 keeps the real values, with one warning each, until a newer one is in force', () => {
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
