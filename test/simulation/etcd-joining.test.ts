/** A process joins the log in etcd while that is being trimmed, with a model of etcd. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { EtcdLog } from '../../src/etcd/log/etcd-log.ts';
import type { EtcdLogInput } from '../../src/etcd/log/inputs.ts';
import { put, unconditional, type KvOperation, type TxnResult } from '../../src/etcd/log/kv.ts';
import { chunkKey, encodeBatch, encodeHead, encodeSnapshotRecord, keys, logKey } from '../../src/etcd/log/layout.ts';
import { must } from '../../src/base/errors/assert.ts';
import { EtcdModel } from './detectors/etcd/etcd-model.ts';
import { packTexts } from './detectors/etcd/store-double.ts';

const test = suite('joining the log in etcd');

/** More than the first read takes. */
const BATCHES = 20;

function wholeLog(): KvOperation[] {
  const batches = Array.from({ length: BATCHES }, (_, before) => {
    const names = { batch: `b${before + 1}`, previous: before === 0 ? '' : `b${before}`, writer: 'other' };
    const batch = { ...packTexts(['entry']), ...names, firstIndex: before + 1, term: 1, changesRules: false };
    return put(logKey(batch.firstIndex), encodeBatch(batch));
  });
  const head = must(encodeHead({ index: BATCHES, term: 1, batch: `b${BATCHES}` }), 'the log has entries');
  return [...batches, put(keys.head, head)];
}

function trimming(index = BATCHES): KvOperation[] {
  const snapshot = { index, term: 1, name: `other.${index}`, chunks: 1, bytes: 1 };
  return [
    put(chunkKey(snapshot, 0), Uint8Array.of(1)),
    put(keys.snapshot, encodeSnapshotRecord(snapshot)),
    { kind: 'delete', key: keys.log, to: logKey(index + 1) },
  ];
}

test('the log is trimmed and compacted between two reads, before the store has started: the process joins once it has', () => {
  const etcd = new EtcdModel(() => undefined);
  etcd.perform(unconditional(...wholeLog()), false);
  const log = new EtcdLog(
    { writer: 'w', prefix: '/', controllerTimeoutMs: 1_000, trailingEntries: 0 },
    { random: () => 0.5, unixMs: () => 0 },
  );
  const toStore: string[] = [];
  const step = (input: EtcdLogInput): void => {
    for (const effect of log.step(input, 0)) {
      if (effect.kind === 'request') {
        const { id } = effect;
        const result = etcd.perform(effect.txn, false);
        if (log.status().head.index === 0) etcd.perform(unconditional(...trimming()), false);
        etcd.compact(etcd.revision);
        step('kind' in result ? { kind: 'failed', id, failure: result } : { kind: 'answered', id, result });
      } else if (effect.kind === 'toStore' && effect.message.kind !== 'leadership') toStore.push(effect.message.kind);
    }
  };
  step({ kind: 'wake' });
  assert.equal(toStore, []);
  // The store asks again only after it has applied much more than this log contains.
  step({ kind: 'store', message: { kind: 'pull', bytes: 1_000_000, appliedIndex: 0 } });
  assert.equal(toStore, ['committed', 'snapshotWrite']);
  step({ kind: 'store', message: { kind: 'snapshotRestored', index: BATCHES, ok: true } });
  assert.ok(log.status().joined);
});

test('a process whose watches keep failing has a problem, although it can join, until one works', () => {
  const etcd = new EtcdModel(() => undefined);
  const log = new EtcdLog(
    { writer: 'w', prefix: '/', controllerTimeoutMs: 1_000, trailingEntries: 0 },
    { random: () => 0, unixMs: () => 0 },
  );
  let watch = 0;
  const step = (input: EtcdLogInput): void => {
    for (const effect of log.step(input, 0)) {
      if (effect.kind === 'watch') watch = effect.id;
      else if (effect.kind === 'request')
        step({ kind: 'answered', id: effect.id, result: etcd.perform(effect.txn, false) as TxnResult });
    }
  };
  step({ kind: 'wake' });
  const problems = [1, 2, 3].map(() => {
    step({ kind: 'watchFailed', id: watch, failure: { kind: 'unavailable', message: 'invalid auth token' } });
    assert.ok(log.status().joined);
    return log.status().problem?.message.includes('watch delivers nothing');
  });
  assert.equal(problems, [undefined, undefined, true]);
  step({ kind: 'watched', id: watch, changes: [] });
  assert.is(log.status().problem, null);
});

test('a process that has joined once may load any number of snapshots', () => {
  const etcd = new EtcdModel(() => undefined);
  etcd.perform(unconditional(...wholeLog()), false);
  const log = new EtcdLog(
    { writer: 'w', prefix: '/', controllerTimeoutMs: 1_000, trailingEntries: 0 },
    { random: () => 0, unixMs: () => 0 },
  );
  let watch = 0;
  const loaded: number[] = [];
  const step = (input: EtcdLogInput): void => {
    for (const effect of log.step(input, 0)) {
      if (effect.kind === 'watch') watch = effect.id;
      else if (effect.kind === 'request')
        step({ kind: 'answered', id: effect.id, result: etcd.perform(effect.txn, false) as TxnResult });
      else if (effect.kind === 'toStore' && effect.message.kind === 'snapshotWrite')
        loaded.push(effect.message.write.snapshot.index);
    }
  };
  step({ kind: 'store', message: { kind: 'pull', bytes: 1_000_000, appliedIndex: 0 } });
  for (let index = 100; index <= 1_200; index += 100) {
    const head = must(encodeHead({ index, term: 1, batch: `b${index}` }), 'the log has entries');
    etcd.perform(unconditional(...trimming(index), put(keys.head, head)), false);
    step({ kind: 'watchFailed', id: watch, failure: { kind: 'compacted', message: 'compacted' } });
    assert.is(loaded.at(-1), index);
    step({ kind: 'store', message: { kind: 'snapshotRestored', index, ok: true } });
    assert.ok(log.status().joined);
  }
});

test.run();
