/** The comparison of results between the processes of a shared log. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ResultHashes } from '../../../src/consensus/engine.ts';
import { packPayloads } from '../../../src/consensus/raft/entries.ts';
import { sealEnvelope } from '../../../src/consensus/state-machine/envelope.ts';
import type { DefinedMachine } from '../../../src/consensus/state-machine/state-machine.ts';
import { decodeHashes, encodeHashes, hashesKey, migrationKey } from '../../../src/etcd/log/layout.ts';
import { hashEntries } from '../../../src/consensus/node/hashed-entries.ts';
import { PublishedHashes } from '../../../src/consensus/node/published-hashes.ts';
import { ResultCheck } from '../../../src/consensus/node/result-check.ts';
import { StoreChecks } from '../../../src/consensus/node/store-checks.ts';
import { onEtcd } from './driven-store.ts';
import { TimedShell } from './timed-shell.ts';

const test = suite('results in a shared log');
const session = 's'.repeat(16);
const MANY = 2 ** 17 + 1;
const commandIn = (entry: Uint8Array): string => Buffer.from(entry).toString();

/** Applies the entries from index 1 on. Returns what the process publishes, and the difference that it finds. */
function run(
  results: readonly unknown[],
  hashes?: { readonly before?: ResultHashes; readonly after?: ResultHashes },
  migration: { index: number; hash: number } | null = null,
) {
  const definition = {
    commandIn,
    migrationHashAt: (index: number) => (index === migration?.index ? migration.hash : null),
    writeHashAt: () => null,
  } as unknown as DefinedMachine;
  const shell = new TimedShell();
  let appliedIndex = 0;
  const check = new StoreChecks(shell, {
    definition,
    appliedIndex: () => appliedIndex,
    hashes: onEtcd,
    resultFile: undefined,
    setDivergence: () => undefined,
    postHost: () => undefined,
  });
  const envelope = { session, sequence: 1, lowestUnanswered: 1, fingerprint: 0 };
  const payloads = packPayloads(results.map((_, place) => sealEnvelope(envelope, Buffer.from(`command ${place + 1}`))));
  const applied = results.map((result, place) => ({ session, sequence: 1, index: place + 1, result }));
  check.receive({ kind: 'resultHashes', hashes: hashes?.before ?? [] });
  appliedIndex = results.length;
  check.applied([{ firstIndex: 1, term: 1, ...payloads }], applied, hashes === undefined, 0);
  check.receive({ kind: 'resultHashes', hashes: hashes?.after ?? [] });
  check.publish();
  const published = shell.posted.flatMap((each) => (each.kind === 'ownHashes' ? each.hashes : []));
  return { published, difference: check.difference };
}

test('the first difference is found, whether the hashes or the entries come first', () => {
  const { published } = run(['a', 'b', 'c']);
  for (const hashes of [{ before: published }, { after: published }]) {
    assert.is(run(['a', 'b', 'c'], hashes).difference, null);
    assert.equal(run(['a', 'x', 'y'], hashes).difference, { kind: 'entry', index: 2, command: 'command 2' });
  }
});

test('of two hashes of an entry, the first counts', () => {
  const both = [...run(['a']).published, ...run(['b']).published];
  for (const when of ['before', 'after']) {
    assert.is(run(['a'], { [when]: both }).difference, null);
    assert.is(run(['b'], { [when]: both }).difference?.index, 1);
  }
});

test('the message of an error does not count, but its code does', () => {
  const failure = { name: 'Error', message: 'one', code: 'A' };
  const before = run([failure]).published;
  assert.is(run([{ ...failure, message: 'other' }], { before }).difference, null);
  assert.is(run([{ ...failure, code: 'B' }], { before }).difference?.index, 1);
});

test('stored hashes keep their values and their form', () => {
  const { published } = run(['1', 'a'.repeat(200), { name: 'Error', message: '', code: 7 }]);
  const value = Buffer.from('020000002d08627e01000000555806bc000000007805b4f2', 'hex');
  assert.is(Buffer.from(encodeHashes(published)).toString('hex'), value.toString('hex'));
  assert.equal(decodeHashes({ key: hashesKey(3), value }), published);
});

test("a migration is compared with the upgrader's, unless that has published none", () => {
  const { published } = run(['a', '2'], undefined, { index: 2, hash: 7 });
  for (const hashes of [{ before: published }, { after: published }]) {
    assert.is(run(['a', '2'], hashes, { index: 2, hash: 7 }).difference, null);
    assert.equal(run(['a', '2'], hashes, { index: 2, hash: 8 }).difference, {
      kind: 'entry',
      index: 2,
      command: 'migrate',
    });
  }
  assert.is(run(['a', '2'], { before: run(['a', '2']).published }, { index: 2, hash: 8 }).difference, null);
});

test('the stored hash of a migration keeps its key and its form', () => {
  const stored = { key: 'result-hashes/0000000000000012-migration', value: Buffer.from('00000000f9ffffff', 'hex') };
  assert.is(migrationKey(12), stored.key);
  assert.equal(encodeHashes([[12, -7, 'migration']]), stored.value);
  assert.equal(decodeHashes(stored), [[12, -7, 'migration']]);
});

function applyBytes(count: number): ResultCheck {
  const check = new ResultCheck({ definition: undefined });
  const results = Array.from({ length: count }, (_, place) => ({
    session,
    sequence: 1,
    index: place + 1,
    result: 'a',
  }));
  check.applied([], hashEntries([], results, undefined), () => null);
  return check;
}

test('a state awaits the hashes of its own results only, and an overdue one is still compared', () => {
  const check = applyBytes(3);
  new PublishedHashes(check).add(run(['a']).published, 3);
  assert.is(check.comparedIndex, 1);
  check.stopAwaiting(2);
  assert.is(check.comparedIndex, 2);
  check.compareAt(2, 0);
  assert.equal(check.difference, { kind: 'entry', index: 2, command: null });
});

test('the entries of a writer without hashes are forgotten only once they are settled', () => {
  const check = applyBytes(MANY);
  assert.is(check.comparedIndex, 0);
  check.stopAwaiting(2 ** 16);
  check.applied([], [], () => null);
  assert.equal([check.isUncompared(2 ** 16), check.comparedIndex, check.isConfirmed], [false, 2 ** 16, false]);
});

/** A store on etcd applies more entries than it keeps, and gets no hashes. Returns its messages to the engine. */
function applyMany(check: ResultCheck) {
  const shell = new TimedShell();
  const results = Array.from({ length: MANY }, (_, place) => ({ session, sequence: 1, index: place + 1, result: 'a' }));
  onEtcd({ shell, check } as never).applied({ runs: [], entries: hashEntries([], results, undefined), isOwn: false });
  return shell.posted.map((each) => each.kind === 'ownHashes' && [each.hashes.length, each.isForReads]);
}

test('the engine gets the hashes of many uncompared entries, although no result waits for them', () => {
  assert.equal(applyMany(new ResultCheck({ definition: undefined })), [[MANY, true]]);
});

test('a diverged store neither publishes nor keeps the hashes of many uncompared entries', () => {
  const check = new ResultCheck({ definition: undefined });
  check.report({ kind: 'entry', index: 1, command: null });
  assert.equal([applyMany(check), check.listUncompared().length, check.comparedIndex], [[], 0, 0]);
});

test.run();
