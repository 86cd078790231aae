/** The stored formats of a user's state machine stay readable. `etcd/state-machine` opens the prefix on a real etcd. */
import { readFileSync } from 'node:fs';
import { deepStrictEqual } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { decodeBatch, decodeHead, encodeBatch, encodeHead, keys } from '../../src/etcd/log/layout.ts';
import { encodeCall, type Failure } from '../../src/definitions/format.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { withCluster } from '../support/clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { restoreFiles } from '../upgrade/fixture.ts';
import { checkStoredBank, storedFiles, storedKeys } from '../support/machines/stored-bank.ts';
import { digestOfLog, RECORDED } from './released-logs.ts';
import bank from '../support/machines/bank-machine.ts';
import { everyValue } from '../support/machines/every-value.ts';
import { v2 } from '../support/machines/till.ts';
import { command, restoredFrom } from './replicas.ts';
import { readProjectFile } from '../support/project/repository.ts';

const test = suite('the stored formats of a definition');
const stateMachine = new URL('../support/machines/bank-machine.ts', import.meta.url);

test('a data folder in the first format opens whole', () =>
  withDataDir((dataDir) => {
    restoreFiles(storedFiles, dataDir);
    return withCluster('format 1', { stateMachine, dataDir }, checkStoredBank);
  }));

for (const format of [1, 2, 3, 4, 5] as const)
  test(`generated logs of format ${format} give the results and the snapshot that they gave in its first release`, () => {
    const digests = (JSON.parse(readFileSync(RECORDED, 'utf8')) as Record<typeof format, string[]>)[format];
    assert.ok(digests.length > 0);
    for (const [position, digest] of digests.entries())
      assert.is(digestOfLog(defineStateMachine, format, position + 1), digest, `log ${position + 1}`);
  });

test('an upgrade entry and snapshots of format 2 stay readable', () => {
  const stored = JSON.parse(readProjectFile('test/definitions/format-2.json') ?? '') as {
    tillLog: string[];
    tillSnapshot: string;
    bankSnapshot: string;
  };
  const replayed = v2();
  for (const [index, entry] of stored.tillLog.entries())
    replayed.apply(Buffer.from(entry), { index: index + 1, term: 1 });
  for (const till of [replayed, restoredFrom(Buffer.from(stored.tillSnapshot), v2)]) {
    assert.equal(till.state(), { cents: 6_900 });
    assert.match(String(command(till, 'tip')), /Version 2 .* has no command "tip"/);
  }
  deepStrictEqual(restoredFrom(Buffer.from(stored.bankSnapshot), bank).state().notes, [everyValue()]);
});

test('in etcd, the head and each batch are refused for any other state machine', () => {
  const name = 'bank (typed)';
  const heads = storedKeys.filter(({ key }) => key === keys.head);
  const batch = storedKeys.findLast(({ key }) => key.startsWith(keys.log));
  assert.ok(batch);
  assert.equal(encodeHead(decodeHead(heads, name), name), heads[0]?.value);
  assert.is(decodeBatch(batch, name).batch, decodeHead(heads, name).batch);
  for (const other of ['bank', undefined]) {
    assert.throws(() => decodeHead(heads, other), /holds the state machine "bank \(typed\)"/);
    assert.throws(() => decodeBatch(batch, other), /holds the state machine "bank \(typed\)"/);
  }
});

test('in etcd, the batch of a forced snapshot stays readable', () => {
  const line = '{"firstIndex":9,"term":3,"count":1,"batch":"b.2","previous":"a.7","writer":"b","isForced":true}';
  const value = Buffer.from(`{"stateMachine":"bank (typed)","line":${line}}\n\u0001\0\0\0\0`);
  const stored = storedKeys.findLast(({ key }) => key.startsWith(keys.log));
  assert.ok(stored);
  const batch = decodeBatch({ ...stored, value }, 'bank (typed)');
  assert.is(batch.isForced, true);
  assert.ok(value.equals(encodeBatch(batch, 'bank (typed)')));
});

test('the fields of an error stay plain JSON at the greatest depth, as earlier releases have stored them', () => {
  const deep = `${'['.repeat(201)}${']'.repeat(201)}`;
  const fail = () => {
    throw Object.assign(new Error('Deep.'), { deep: JSON.parse(deep) as unknown });
  };
  const replica = defineStateMachine({ name: 'deep', state: () => ({}), commands: { fail } })();
  const { fields } = replica.apply(encodeCall('fail', [], 0, 4), { index: 1, term: 1 }) as Failure;
  assert.is(fields, `={"deep":${deep}}`);
});

test.run();
