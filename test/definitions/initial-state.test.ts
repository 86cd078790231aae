/** The values from `state()` are in the hash of a log's first command, or of the upgrade that adds them. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { DEFINED } from '../../src/consensus/state-machine/state-machine.ts';
import type { AnyDefinition } from '../../src/definitions/definition.ts';
import { BuiltInCommand, encodeCall, encodeFirstEntry } from '../../src/definitions/format.ts';
import { DefinedReplica } from '../../src/definitions/replica.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';

const test = suite('the hash of the initial state');
const commands = { pass: () => undefined, fail: () => JSON.parse('') as unknown };
const define = (state: object, more = {}) =>
  defineStateMachine({ name: 'shop', state: () => state, commands, ...more });
const PASS = encodeCall('pass', []);
const berlin = define({ zone: 'Berlin' });
const lima = define({ zone: 'Lima' });

function replicaOf(definition: AnyDefinition, log: Uint8Array[], snapshot?: Uint8Array) {
  const replica = new DefinedReplica(definition);
  if (snapshot !== undefined) replica.restore(snapshot);
  const hashes = log.map((entry, position) => {
    const index = position + 1;
    replica.apply(entry, { index, term: 1 });
    return replica[DEFINED].migrationHashAt(index) ?? replica[DEFINED].writeHashAt(index);
  });
  return { replica, hashes, prepare: (isShared = false) => replica[DEFINED].prepareUpgrade(isShared, 0) };
}

/** For each entry, whether its hashes are equal. */
function compare(one: AnyDefinition, other: AnyDefinition, log: Uint8Array[]): boolean[] {
  const { hashes } = replicaOf(other, log);
  return replicaOf(one, log).hashes.map((hash, position) => hash === hashes[position]);
}

test('the first command covers the fields that the log names, also if it throws', () => {
  const first = must(replicaOf(berlin, []).prepare(), 'a first entry');
  for (const call of [PASS, encodeCall('fail', [])])
    assert.equal(compare(berlin, lima, [first, call, call]), [true, false, true]);
  assert.equal(compare(berlin, define({ added: 1, zone: 'Berlin' }), [first, PASS]), [true, true]);
});

test('the error of a wrong state() is left to the replica', () => {
  const wrong = defineStateMachine({ name: 'shop', state: () => JSON.parse('') as object, commands });
  assert.not.throws(() => encodeFirstEntry(wrong));
  assert.throws(wrong, /JSON/);
});

test('a log that an earlier format has begun keeps its hashes, also after an upgrade', () => {
  const first = encodeCall(BuiltInCommand.upgrade, [{ from: null, through: [], to: 1, commands: null }], 0, 4);
  const upgrade = must(replicaOf(berlin, [first]).prepare(true), 'an upgrade');
  assert.equal(replicaOf(berlin, [first, upgrade, PASS]).hashes, [0, 0, 0]);
});

test('a snapshot tells whether the first command has run, and until then a changed state() applies', () => {
  const log = [encodeFirstEntry(berlin)];
  const before = replicaOf(berlin, log).replica.snapshot();
  for (const definition of [berlin, lima, define({ renamed: new Map() })]) {
    const restored = replicaOf(definition, [PASS], before);
    assert.equal(restored.replica.state(), definition.state());
    assert.is(restored.hashes[0], replicaOf(definition, [...log, PASS]).hashes[1]);
  }
  const after = replicaOf(lima, [PASS], replicaOf(berlin, [...log, PASS]).replica.snapshot());
  assert.equal([after.hashes, after.replica.state()], [[0], { zone: 'Berlin' }]);
});

test("a cluster's log without commands begins again for other fields, and for a first version", () => {
  const first = encodeFirstEntry(berlin);
  assert.is(replicaOf(lima, [first]).prepare(), null);
  for (const more of [{}, { version: 1 }, { version: 3 }]) {
    const one = define({ tax: 7 }, more);
    const other = define({ tax: 19 }, more);
    for (const started of [
      replicaOf(one, [first]),
      replicaOf(one, [], replicaOf(berlin, [first]).replica.snapshot()),
    ]) {
      const again = must(started.prepare(), 'another first entry');
      assert.equal(compare(one, other, [first, again, PASS]), [true, true, false]);
    }
  }
  assert.is(replicaOf(define({ zone: 'Berlin', tax: 7 }), [first, PASS]).prepare(), null);
});

for (const [name, migrate] of Object.entries({ with: (state: object) => state, without: undefined })) {
  test(`an upgrade ${name} migrate covers the fields that it adds, also on the way, but no later ones`, () => {
    const second = (added: object) => define({ zone: '', ...added }, { version: 2, previous: berlin, migrate });
    const third = (added: object) => define({ zone: '', ...added }, { version: 3, previous: second(added) });
    for (const next of [second, third]) {
      const log = [encodeFirstEntry(berlin), PASS];
      log.push(must(replicaOf(next({ tax: 7 }), log).prepare(), 'an upgrade'));
      assert.equal(compare(next({ tax: 7 }), next({ tax: 19 }), log), [true, true, false]);
      assert.equal(compare(next({ tax: 7 }), next({ later: 1, tax: 7 }), log), [true, true, true]);
    }
  });

  test(`an upgrade ${name} migrate before the first command covers the initial state`, () => {
    const after = (previous: AnyDefinition) => define({ zone: '' }, { version: 2, previous, migrate });
    const log = [encodeFirstEntry(berlin)];
    log.push(must(replicaOf(after(berlin), log).prepare(true), 'an upgrade'), PASS);
    assert.equal(compare(after(berlin), after(lima), log), [true, false, true]);
  });
}

test.run();
