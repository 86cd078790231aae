/** When the history of keys in etcd is compacted, in virtual time and without etcd. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { EtcdLogInput } from '../../src/etcd/log/inputs.ts';
import { EtcdLog } from '../../src/etcd/log/etcd-log.ts';
import { get, unconditional, type TxnResult } from '../../src/etcd/log/kv.ts';
import { decodeCompactionRecord, keys } from '../../src/etcd/log/layout.ts';
import { Maintenance } from '../../src/etcd/log/maintenance.ts';
import { Outbox, type EtcdLogEffect } from '../../src/etcd/log/outbox.ts';
import { EntryKind, packPayloads } from '../../src/consensus/raft/entries.ts';
import { EtcdModel } from './detectors/etcd/etcd-model.ts';

const test = suite('compaction of the history in etcd');

const MIB = 1024 * 1024;
const QUOTA_BYTES = 2048 * MIB;
const MINUTE_MS = 60_000;

/** One log over an etcd on which all transactions succeed. It records how much had been written at each revision. */
class History {
  readonly #log = new EtcdLog(
    { writer: 'w', prefix: '/', controllerTimeoutMs: 1_000, trailingEntries: 0 },
    { random: () => 0.5, unixMs: () => 0 },
  );
  readonly #putBytes = [0, 0];
  #admission = 0;
  #nowMs = 0;
  readonly compactions: { readonly atMs: number; readonly freedBytes: number; readonly keptBytes: number }[] = [];

  constructor() {
    this.#step({ kind: 'store', message: { kind: 'pull', bytes: Number.MAX_SAFE_INTEGER, appliedIndex: 0 } });
  }

  get keptBytes(): number {
    return this.#allBytes - (this.compactions.at(-1)?.freedBytes ?? 0);
  }

  write(bytes: number): void {
    const payload = new Uint8Array(bytes);
    payload[0] = EntryKind.application;
    const message = { kind: 'propose', admission: this.#admission, payloads: packPayloads([payload]) } as const;
    this.#step({ kind: 'host', message });
  }

  wait(forMs: number): void {
    const untilMs = this.#nowMs + forMs;
    for (; this.#nowMs < untilMs; this.#nowMs += 250) this.#step({ kind: 'wake' });
  }

  get #allBytes(): number {
    return this.#putBytes.at(-1) ?? 0;
  }

  #step(input: EtcdLogInput): void {
    for (const effect of this.#log.step(input, this.#nowMs)) this.#perform(effect);
  }

  #perform(effect: EtcdLogEffect): void {
    if (effect.kind === 'request') {
      const puts = effect.txn.then.flatMap((each) => (each.kind === 'put' ? [each.value.length] : []));
      if (puts.length > 0) this.#putBytes.push(puts.reduce((sum, bytes) => sum + bytes, this.#allBytes));
      const result: TxnResult = { succeeded: true, revision: this.#putBytes.length - 1, found: [] };
      this.#step({ kind: 'answered', id: effect.id, result });
    } else if (effect.kind === 'compact') {
      const freedBytes = this.#putBytes[effect.revision] ?? Number.NaN;
      this.compactions.push({ atMs: this.#nowMs, freedBytes, keptBytes: this.#allBytes - freedBytes });
    } else if (effect.kind === 'toHost' && effect.message.kind === 'leadership') {
      this.#admission = effect.message.leadership.admission ?? this.#admission;
    }
  }
}

test('at full speed the history stays far below the quota of etcd, and slow watches keep a part of it', () => {
  const history = new History();
  let mostBytes = 0;
  for (let written = 0; written < QUOTA_BYTES; written += MIB) {
    history.write(MIB - 1024);
    mostBytes = Math.max(mostBytes, history.keptBytes);
  }
  assert.ok(mostBytes < QUOTA_BYTES / 8, `${mostBytes / MIB} MiB of history`);
  for (const { keptBytes } of history.compactions.slice(2)) assert.ok(keptBytes > 32 * MIB);
});

test('a quiet log is compacted every five minutes, up to its end five minutes earlier', () => {
  const history = new History();
  for (let minute = 0; minute < 16; minute += 1) {
    history.write(1_000);
    history.wait(MINUTE_MS);
  }
  const minutes = history.compactions.map(({ atMs }) => Math.round(atMs / MINUTE_MS));
  assert.equal(minutes, [0, 5, 10, 15]);
  assert.ok(history.keptBytes > 5_000);
});

test('processes that each live for less than an interval continue it, by its growth and by its time', () => {
  const etcd = new EtcdModel(() => undefined);
  const compacted: number[] = [];
  const live = (unixMs: number, bytes: number): void => {
    const outbox = new Outbox();
    const maintenance = new Maintenance({ outbox, now: () => 0, unixMs: () => unixMs });
    const { found, revision } = etcd.perform(unconditional(get(keys.compaction)), false) as TxnResult;
    maintenance.sawRevision(revision);
    maintenance.joined(decodeCompactionRecord(found[0]?.[0]));
    maintenance.compactIfDue();
    maintenance.grew(bytes);
    maintenance.compactIfDue();
    maintenance.resign();
    for (const effect of outbox.take()) {
      if (effect.kind === 'request') etcd.perform(effect.txn, false);
      else if (effect.kind === 'compact' && effect.revision > 1) compacted.push(unixMs / MINUTE_MS);
    }
  };
  for (let run = 0; run < 12; run += 1) live(0, 16 * MIB);
  for (let minute = 1; minute < 12; minute += 1) live(minute * MINUTE_MS, 0);
  assert.equal(compacted, [0, 0, 5, 10]);
});

test('the upload of a large snapshot causes a compaction, although the log is quiet', () => {
  const etcd = new EtcdModel(() => undefined);
  const log = new EtcdLog(
    { writer: 'w', prefix: '/', controllerTimeoutMs: 1_000, trailingEntries: 0 },
    { random: () => 0, unixMs: () => 0 },
  );
  const bytes = new Uint8Array(MIB / 2);
  let compactions = 0;
  const step = (input: EtcdLogInput): void => {
    for (const effect of log.step(input, 0)) {
      if (effect.kind === 'compact') compactions += 1;
      else if (effect.kind === 'request')
        step({ kind: 'answered', id: effect.id, result: etcd.perform(effect.txn, false) as TxnResult });
      else if (effect.kind === 'toStore' && effect.message.kind === 'snapshotRead') {
        const { to, index, offset } = effect.message.read;
        step({ kind: 'store', message: { kind: 'snapshotChunk', to, index, offset, bytes, done: offset >= 70 * MIB } });
      }
    }
  };
  step({ kind: 'store', message: { kind: 'pull', bytes: MIB, appliedIndex: 0 } });
  const before = compactions;
  step({ kind: 'store', message: { kind: 'snapshotDurable', index: 1 } });
  step({ kind: 'store', message: { kind: 'saveSnapshot', index: 1 } });
  assert.equal([log.status().snapshotIndex, compactions - before], [1, 1]);
});

test.run();
