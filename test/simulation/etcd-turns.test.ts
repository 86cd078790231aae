/** Processes compete to append to one log in etcd, in virtual time. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { EtcdLog } from '../../src/etcd/log/etcd-log.ts';
import type { EtcdLogInput } from '../../src/etcd/log/inputs.ts';
import type { KeyChange, TxnResult } from '../../src/etcd/log/kv.ts';
import type { EtcdLogEffect } from '../../src/etcd/log/outbox.ts';
import { createRandom, drawFraction } from '../../src/base/random/random.ts';
import { EtcdModel } from './detectors/etcd/etcd-model.ts';
import { writerOf } from './detectors/etcd/log-process.ts';
import { packTexts } from './detectors/etcd/store-double.ts';
import { Lane, VirtualTime } from './detectors/etcd/virtual-time.ts';

const test = suite('turns to append in etcd');

interface Link {
  readonly delayMs: number;
  /** How much longer an append takes to reach etcd. */
  readonly uploadMs?: number;
}

/** A process whose one client sends its next command as soon as the last one is committed. */
class Writer {
  appends = 0;
  transactions = 0;
  longestMs = 0;
  isGone = false;
  readonly #time: VirtualTime;
  readonly #etcd: EtcdModel;
  readonly #link: Link;
  readonly #log: EtcdLog;
  readonly #fromEtcd: Lane;
  #watch = 0;
  #admission = 0;
  #calledAt = 0;
  #wakeUpAt = Infinity;

  constructor(time: VirtualTime, etcd: EtcdModel, link: Link, number: number) {
    const config = { writer: writerOf(number), prefix: '/', controllerTimeoutMs: 60_000, trailingEntries: 0 };
    this.#time = time;
    this.#etcd = etcd;
    this.#link = link;
    this.#fromEtcd = new Lane(time, () => this.#delayMs());
    this.#log = new EtcdLog(config, { random: () => 0.5, unixMs: () => 0 });
    this.#step({ kind: 'store', message: { kind: 'pull', bytes: Number.MAX_SAFE_INTEGER, appliedIndex: 0 } });
  }

  watched(changes: readonly KeyChange[]): void {
    const id = this.#watch;
    this.#fromEtcd.send(() => this.#step({ kind: 'watched', id, changes }));
  }

  #delayMs(): number {
    return this.#link.delayMs * (1 + drawFraction(this.#time.random) / 10);
  }

  #step(input: EtcdLogInput): void {
    if (this.isGone) return;
    for (const effect of this.#log.step(input, this.#time.now)) this.#perform(effect);
    const wakeUpAt = this.#log.nextWakeUp();
    if (wakeUpAt >= this.#wakeUpAt) return;
    this.#wakeUpAt = wakeUpAt;
    this.#time.at(wakeUpAt, () => {
      if (this.#wakeUpAt !== wakeUpAt) return;
      this.#wakeUpAt = Infinity;
      this.#step({ kind: 'wake' });
    });
  }

  #perform(effect: EtcdLogEffect): void {
    if (effect.kind === 'request') this.#request(effect);
    else if (effect.kind === 'watch') {
      this.#watch = effect.id;
      for (const { changes } of this.#etcd.changesFrom(effect.fromRevision) ?? []) this.watched(changes);
    } else if ('message' in effect) this.#receive(effect);
  }

  #receive({ kind, message }: Extract<EtcdLogEffect, { message: unknown }>): void {
    if (kind === 'toHost' && message.kind === 'leadership') {
      this.#admission = message.leadership.admission ?? 0;
      if (this.#admission > 0) this.#call();
    } else if (message.kind === 'committed' && message.answer) {
      const isClaim = message.runs[0]?.firstIndex === 1;
      if (!isClaim) this.#acknowledge();
    }
  }

  #request({ id, txn }: Extract<EtcdLogEffect, { kind: 'request' }>): void {
    const uploadMs = txn.compare.length > 0 ? (this.#link.uploadMs ?? 0) : 0;
    this.transactions += 1;
    this.#time.after(this.#delayMs() + uploadMs, () => {
      const result = this.#etcd.perform(txn, false) as TxnResult;
      this.#fromEtcd.send(() => this.#step({ kind: 'answered', id, result }));
    });
  }

  #acknowledge(): void {
    this.appends += 1;
    this.longestMs = Math.max(this.longestMs, this.#time.now - this.#calledAt);
    this.#call();
  }

  #call(): void {
    const message = { kind: 'propose', admission: this.#admission, payloads: packTexts(['command']) } as const;
    this.#calledAt = this.#time.now;
    this.#time.after(0.1, () => this.#step({ kind: 'host', message }));
  }
}

function compete(links: readonly Link[]): { writers: Writer[]; run: (forMs: number) => void } {
  const time = new VirtualTime(createRandom(1));
  const writers: Writer[] = [];
  const etcd = new EtcdModel((changes) => {
    for (const writer of writers) writer.watched(changes);
  });
  for (const link of links) writers.push(new Writer(time, etcd, link, writers.length));
  return { writers, run: (forMs) => time.runUntil(time.now + forMs) };
}

function transactionsPerAppend(writers: readonly Writer[]): number {
  const sum = (of: 'appends' | 'transactions'): number => writers.reduce((total, writer) => total + writer[of], 0);
  return sum('transactions') / sum('appends');
}

const NEAR = { delayMs: 1 };

test('a lone writer needs one transaction for each append', () => {
  const { writers, run } = compete([NEAR]);
  run(2_000);
  assert.ok(transactionsPerAppend(writers) < 1.01);
});

test('eight equal writers have equal rates, with two transactions for each append', () => {
  const { writers, run } = compete(Array.from({ length: 8 }, () => NEAR));
  run(2_000);
  const appends = writers.map((writer) => writer.appends);
  assert.ok(Math.min(...appends) > 0.9 * Math.max(...appends), appends.join());
  assert.ok(transactionsPerAppend(writers) < 2.1, String(transactionsPerAppend(writers)));
});

for (const [what, link] of [
  ['100 ms more round trip', { delayMs: 51 }],
  ['large commands', { delayMs: 1, uploadMs: 200 }],
] as const)
  test(`a writer with ${what} gets its turns beside a busy one`, () => {
    const { writers, run } = compete([NEAR, link]);
    run(10_000);
    for (const { appends, longestMs } of writers)
      assert.ok(appends > 10 && longestMs < 1_500, `${appends} ${longestMs}`);
  });

test('the turn of a process that has ended passes on', () => {
  const { writers, run } = compete([NEAR, NEAR, NEAR]);
  const [left, ...gone] = writers;
  run(100);
  for (const writer of gone) writer.isGone = true;
  run(1_000);
  assert.ok(left !== undefined && left.appends > 100 && left.longestMs > 250, JSON.stringify(left));
});

test.run();
