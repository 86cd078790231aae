/** The versions of a definition, on replicas in this thread and in the simulator. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFINED, type DefinedMachine } from '../../src/consensus/state-machine/state-machine.ts';
import { simulate as simulateSeed } from '../../src/simulation/simulation.ts';
import { simulate } from '../../src/simulation/testing.ts';
import type { Replica } from '../../src/definitions/definition.ts';
import { BuiltInCommand, encodeCall } from '../../src/definitions/format.ts';
import { decodeSnapshot } from '../../src/definitions/snapshots/snapshot.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { createUpgradeWorkload } from '../simulation/detectors/upgrades.ts';
import { v1, v2, v2Alone, v3 } from '../support/machines/till.ts';
import { isShortError } from '../support/short-errors.ts';
import { command, query, restoredFrom } from './replicas.ts';

const test = suite('the versions of a definition');
const AT = { index: 9, term: 1 };

const definedOf = (replica: Replica<object>) => Reflect.get(replica, DEFINED) as DefinedMachine;
const headerOf = (bytes: Uint8Array) => Buffer.from(bytes).toString().slice(0, 10);

function upgrade(replica: Replica<object>, isShared = true): Uint8Array {
  const entry = definedOf(replica).prepareUpgrade(isShared, 0);
  assert.ok(entry);
  replica.apply(entry, AT);
  return entry;
}

function snapshotWith(euros: number): Uint8Array {
  const replica = v1();
  command(replica, 'pay', euros);
  return replica.snapshot();
}

test('previous runs until the upgrade, which needs no second entry', () => {
  const replica = v2();
  assert.is(command(replica, 'pay', 70), 70);
  assert.throws(() => query(replica, 'cents'), /Version 1 .* no query "cents".*upgrade\(\)/);
  upgrade(replica);
  assert.equal([query(replica, 'cents'), command(replica, 'pay', 70)], [7_000, 'threw: over the limit']);
  assert.is(definedOf(replica).prepareUpgrade(true, 0), null);
});

test('an upgrade that keeps the version does not try its migration again', () => {
  const replica = v2();
  command(replica, 'pay', 70);
  // Without the names of the commands, which a further upgrade has to record.
  replica.apply(encodeCall(BuiltInCommand.upgrade, [{ from: 1, to: 2, through: [], commands: null }], 0), AT);
  const migrated: object[] = [];
  const migrate = (state: object) => ({ cents: migrated.push(state) });
  const restored = restoredFrom(replica.snapshot(), defineStateMachine({ ...v2, migrate }));
  upgrade(restored);
  assert.equal([migrated, restored.state()], [[], { cents: 7_000 }]);
});

test('a snapshot needs no previous to be migrated, but a replayed entry does', () => {
  const replica = restoredFrom(snapshotWith(70), v2Alone);
  assert.throws(() => command(replica, 'pay', 1), /still needs version 1.*has version 2.*previous/);
  upgrade(replica);
  assert.equal(restoredFrom(replica.snapshot(), v2Alone).state(), { cents: 7_000 });
});

test("a new log starts with its version's own state, unless other processes may write to it", () => {
  const withFloat = defineStateMachine({ ...v2, state: () => ({ cents: 500 }) });
  const own = withFloat();
  const shared = withFloat();
  const first = upgrade(own, false);
  upgrade(shared);
  assert.equal([own.state(), shared.state()], [{ cents: 500 }, { cents: 0 }]);
  assert.throws(() => shared.apply(first, AT), /starts a new log/);
});

test('a migration whose two trials differ is refused, but replays if it is in the log', () => {
  let runs = 0;
  const replicaWith = (migrate: () => { cents: number }) => defineStateMachine({ ...v2, migrate })();
  const unstable = replicaWith(() => ({ cents: (runs += 1) }));
  assert.throws(() => upgrade(unstable), /migrate\(\) twice.*differ at state\.cents.*Version 1 stays/);
  const throwsLater = () => ({ cents: (runs += 1) === 3 ? 0 : Number(BigInt(0.5)) });
  assert.throws(() => upgrade(replicaWith(throwsLater)), /only the second run threw/);
  unstable.apply(upgrade(v2()), AT);
  assert.is(definedOf(unstable).version(), 2);
});

test('an upgrade that keeps a call without its args is refused, but such a version starts once it is in force', () => {
  const first = defineStateMachine({ ...v1, args: { tip: {} } });
  const second = defineStateMachine({ ...v1, version: 2, previous: first });
  assert.throws(() => upgrade(second()), /refused.*has no args for tip\(\).*Version 1 stays/);
  const upgraded = defineStateMachine({ ...second, args: first.args })();
  upgrade(upgraded);
  assert.is(definedOf(restoredFrom(upgraded.snapshot(), second)).prepareUpgrade(true, 0), null);
});

test('the hash of a migration covers what migrate returns, and the fields that state() adds', () => {
  function hashOf(returned: unknown, added = {}): unknown {
    const state = () => ({ cents: 0, returned: null as unknown, ...added });
    const replica = defineStateMachine({ ...v2, state, migrate: () => ({ cents: 0, returned }) })();
    upgrade(replica);
    return definedOf(replica).migrationHashAt(AT.index);
  }
  const stored = () => new Map<unknown, unknown>([[1n, { at: new Date(1), tags: new Set([Buffer.of(1), null]) }]]);
  // Processes of different releases compare it.
  assert.equal(hashOf(stored()), 192_049_351);
  assert.is.not(hashOf(stored(), { later: 1 }), hashOf(stored(), { later: 2 }));
  const values = [new Date(1), new Date(2), [1], new Set([1]), new Map([[1, 1]]), new Map([[1, 2]]), {}, { a: 1 }];
  assert.is(new Set(values.map((value) => JSON.stringify(hashOf(value)))).size, values.length);
});

test('older code refuses the upgrade and later snapshots, and names both versions', () => {
  const replica = v3();
  const entry = upgrade(replica);
  const message = /upgraded to version 3, but this definition has version 2/;
  assert.throws(() => v2().apply(entry, AT), message);
  assert.throws(() => v2().restore(replica.snapshot()), message);
});

test('each migrate gets a state of the version that it was written for', () => {
  const replica = restoredFrom(snapshotWith(70), v3);
  upgrade(replica);
  assert.equal(replica.state(), { account: { cents: 7_000 } });
  const alone = restoredFrom(snapshotWith(70), defineStateMachine({ ...v3, previous: undefined }));
  assert.throws(() => upgrade(alone), /is at version 1, but version 3 follows version 2/);
});

test('a trial of migrate changes nothing, and a logged upgrade that fails is not skipped', () => {
  const spoils = defineStateMachine({
    ...v2,
    previous: v1,
    migrate: (state) => {
      state.euros = 0;
      throw new Error('halfway');
    },
  });
  const replica = restoredFrom(snapshotWith(70), spoils);
  assert.throws(() => upgrade(replica), /migrate\(\) of version 2 of "till" failed: halfway\. Version 1 stays/);
  assert.is(query(replica, 'euros'), 70);
  const entry = upgrade(v2());
  assert.throws(() => replica.apply(entry, AT), /halfway\. The upgrade is in the log/);
});

test('migrate must return a whole state that can be replicated', () => {
  const upgraded = (migrate: ((state: object) => never) | undefined) => {
    const state = () => ({ euros: 0, tips: 3 });
    const replica = restoredFrom(snapshotWith(70), defineStateMachine({ ...v1, version: 2, state, migrate }));
    upgrade(replica);
    return replica.state();
  };
  const returning = (value: unknown) => () => value as never;
  assert.equal(upgraded(undefined), { euros: 70, tips: 3 });
  assert.equal(upgraded(returning({ euros: 1 })), { euros: 1, tips: 3 });
  assert.throws(() => upgraded(returning({ tips: 1 })), /lacks state\.euros/);
  assert.throws(() => upgraded(returning(undefined)), /must return the new state/);
  assert.throws(() => upgraded(returning({ euros: isNaN })), /state\.euros is a function/);
});

test('a new version that drops a stored field needs migrate', () => {
  const replica = restoredFrom(snapshotWith(70), defineStateMachine({ ...v2, migrate: undefined }));
  assert.throws(() => upgrade(replica), /lacks the stored field state\.euros\. Add migrate.*Version 1 stays/);
});

test('an upgrade is refused if a collection would not have its declared type', () => {
  const refusalOf = (stored: unknown, polls: unknown, migrate?: (state: { polls: unknown }) => { polls: unknown }) => {
    const first = defineStateMachine({ name: 'polls', state: () => ({ polls: stored }), commands: {}, queries: {} });
    const second = defineStateMachine({ ...first, version: 2, previous: first, state: () => ({ polls }), migrate });
    try {
      upgrade(restoredFrom(first().snapshot(), second));
      return '';
    } catch (error) {
      return String(error);
    }
  };
  assert.match(refusalOf({}, new Map()), /state\.polls would have the type Object.*declares Map.*migrate/);
  assert.match(
    refusalOf({}, [], (state) => state),
    'declares Array',
  );
  assert.match(refusalOf({ open: new Set() }, { open: [] }), /state\.polls\.open would have the type Set/);
  for (const polls of [new Map(), null])
    assert.is(
      refusalOf({}, new Map(), () => ({ polls })),
      '',
    );
  for (const polls of [{}, null]) assert.is(refusalOf({}, polls), '');
  assert.is(refusalOf({ json: {} }, { json: [] }), '');
});

test('a renamed field refuses a start, but not a replica that runs', () => {
  const renamed = defineStateMachine({ ...v2, version: 1, previous: undefined, migrate: undefined });
  const refusal = isShortError(/state\.euros, but .* state\.cents instead.*migrate\(\).*"Write the new version"/);
  assert.throws(() => restoredFrom(snapshotWith(70), renamed), refusal);
  assert.throws(() => restoredFrom(snapshotWith(70), defineStateMachine({ ...v2, previous: renamed })), refusal);
  const running = renamed();
  command(running, 'pay', 1);
  running.restore(snapshotWith(70));
  assert.equal(running.state(), { cents: 0, euros: 70 });
});

test('a stored field that the same version has dropped is kept, with a warning', () => {
  const warningsOf = (definition: () => Replica<object>) => {
    const warnings: string[] = [];
    const replica = definition();
    definedOf(replica).warnWith((_, message) => warnings.push(message));
    replica.restore(snapshotWith(70));
    assert.is(Reflect.get(replica.state(), 'euros'), 70);
    return warnings.join();
  };
  assert.match(warningsOf(defineStateMachine({ name: 'till', state: () => ({}), commands: {} })), 'euros');
  assert.equal([warningsOf(v1), warningsOf(v2), warningsOf(v2Alone)], ['', '', '']);
});

test('the names of a version are recorded once, and any other command is refused alike by all replicas', () => {
  const first = defineStateMachine({ ...v1, version: 1 });
  const forgetful = defineStateMachine({ ...first, commands: { ...v1.commands, reset: () => 0 } });
  const older = first();
  upgrade(older);
  const newer = restoredFrom(older.snapshot(), forgetful);
  assert.is(definedOf(newer).prepareUpgrade(true, 0), null);
  assert.match(String(command(newer, 'reset')), /Version 1 .* has no command "reset".*upgrade\(\)/);
  assert.is(command(older, 'reset'), command(newer, 'reset'));
});

test('format 1 stays in force until an upgrade, which needs no new version', () => {
  const replica = v2();
  replica.apply(encodeCall('pay', [5], 0, 1), AT);
  assert.is(decodeSnapshot(replica.snapshot()).inForce.format, 1);
  const same = restoredFrom(replica.snapshot(), v1);
  assert.is(headerOf(upgrade(same)), 'conclave/5');
  assert.equal([headerOf(same.snapshot()), definedOf(same).version(), query(same, 'euros')], ['conclave/5', 1, 5]);
});

test('wrong options of versions are refused with the reason', () => {
  const refuses = (options: object, message: RegExp) =>
    assert.throws(() => defineStateMachine({ ...v1, ...options }), message);
  for (const version of [0, 1.5, '2', null]) refuses({ version }, /version must be an integer/);
  refuses({ previous: v1 }, /need a version of 2 or more/);
  refuses({ version: 2, previous: { ...v1 } }, /must be the result of defineStateMachine/);
  refuses({ version: 2, previous: v2 }, /previous has version 2/);
  refuses({ version: 2, previous: v1, name: 'shop' }, /previous is named "till"/);
  refuses({ version: 2, migrate: async () => Promise.resolve({}) }, /synchronous/);
  refuses({ ...v2, version: 3, previous: v2 }, /would run twice/);
  refuses({ checkDeterminism: 'no' }, /must be a boolean/);
});

test('the types of migrate are inferred', () => {
  const options = { name: 'till', version: 2, previous: v1, state: () => ({ cents: 0 }), commands: {} };
  // @ts-expect-error -- version 1 has no such field
  defineStateMachine({ ...options, migrate: ({ dollars }) => ({ cents: Number(dollars) }) });
  // @ts-expect-error -- the result lacks a field
  defineStateMachine({ ...options, migrate: ({ euros }) => ({ euros }) });
  const definition = defineStateMachine({ ...options, migrate: ({ euros }) => ({ cents: euros }) });
  assert.is(definition.state().cents satisfies number, 0);
});

test('simulate() runs the newest version', () => {
  const { failure } = simulate({
    stateMachine: v2Alone,
    operations: (_, commands) => commands.refund(),
    invariants: { 'cents are whole euros': ({ cents }) => cents % 100 === 0 },
    seeds: 1,
  });
  assert.is(failure, undefined);
});

test('simulated upgrades under crashes lose nothing', () => {
  const versions = [1, 2, 3, 4, 5, 6].map((seed) => {
    const workload = createUpgradeWorkload();
    assert.is(simulateSeed({ seed, workload }).failure, undefined);
    return workload.model.version;
  });
  assert.ok(versions.includes(3));
});

test.run();
