/** Logs on one model of etcd, without delays. The test plays their hosts and stores, and decides what fails. */
import type { EngineToHost, EngineToStore } from '../../../src/consensus/engine.ts';
import { EtcdLog } from '../../../src/etcd/log/etcd-log.ts';
import type { EtcdLogConfig, EtcdLogInput } from '../../../src/etcd/log/inputs.ts';
import type { KvFailure } from '../../../src/etcd/log/kv.ts';
import type { EtcdLogEffect } from '../../../src/etcd/log/outbox.ts';
import { EtcdModel } from '../../simulation/detectors/etcd/etcd-model.ts';
import { writerOf } from '../../simulation/detectors/etcd/log-process.ts';
import { packTexts, unpackTexts } from '../../simulation/detectors/etcd/store-double.ts';

const TICK_MS = 20;

export class Prefix {
  readonly etcd = new EtcdModel(() => undefined);
  readonly #logs: DrivenLog[] = [];
  nowMs = 0;

  /** The first process becomes the controller. */
  start(config: Partial<EtcdLogConfig> = {}, waitMs?: number): DrivenLog {
    const log = new DrivenLog(this, { writer: writerOf(this.#logs.length + 1), ...config });
    this.#logs.push(log);
    this.wait(waitMs);
    return log;
  }

  wait(forMs = 300): void {
    for (const untilMs = this.nowMs + forMs; this.nowMs < untilMs; this.nowMs += TICK_MS)
      for (const log of this.#logs) if (!log.isPaused) log.tick();
  }
}

export class DrivenLog {
  readonly log: EtcdLog;
  /** Its requests stay on their way, and it hears nothing. */
  isPaused = false;
  /** Its requests are answered, but its watch delivers nothing. */
  isWatchLate = false;
  /** How its next request fails. */
  failure: { readonly kind: KvFailure['kind']; readonly isPerformed: boolean } | null = null;
  /** The code of the error that has ended it. */
  end: string | null = null;
  readonly #prefix: Prefix;
  readonly #toHost: EngineToHost[] = [];
  readonly #toStore: EngineToStore[] = [];
  readonly #requests: Extract<EtcdLogEffect, { kind: 'request' }>[] = [];
  #watch: { id: number; fromRevision: number } | null = null;

  constructor(prefix: Prefix, config: Partial<EtcdLogConfig> & { writer: string }) {
    this.#prefix = prefix;
    this.log = new EtcdLog(
      { prefix: '/', controllerTimeoutMs: 5_000, trailingEntries: 0, checksResults: true, ...config },
      { random: () => 0.5, unixMs: () => prefix.nowMs },
    );
    this.fromStore({ kind: 'pull', bytes: 2 ** 30, appliedIndex: 0 });
  }

  toHost<Kind extends EngineToHost['kind']>(kind: Kind) {
    return this.#toHost.filter((each): each is Extract<EngineToHost, { kind: Kind }> => each.kind === kind);
  }

  toStore<Kind extends EngineToStore['kind']>(kind: Kind) {
    return this.#toStore.filter((each): each is Extract<EngineToStore, { kind: Kind }> => each.kind === kind);
  }

  get kindsToStore(): string[] {
    return this.#toStore.map(({ kind }) => kind);
  }

  /** The texts that the store has got, in order. */
  get committed(): string[] {
    return this.toStore('committed')
      .flatMap(({ runs }) => runs.flatMap(unpackTexts))
      .filter((text) => text !== '');
  }

  get admission(): number {
    return this.toHost('leadership').at(-1)?.leadership.admission ?? -1;
  }

  write(texts: readonly string[], admission = this.admission): void {
    this.step({ kind: 'host', message: { kind: 'propose', admission, payloads: packTexts(texts) } });
  }

  read(id: number, toController: boolean): void {
    this.step({ kind: 'host', message: { kind: 'read', batch: { id, requests: [`request ${id}`] }, toController } });
  }

  fromStore(message: Extract<EtcdLogInput, { kind: 'store' }>['message']): void {
    this.step({ kind: 'store', message });
  }

  step(input: EtcdLogInput): void {
    if (this.end !== null) return;
    for (const effect of this.log.step(input, this.#prefix.nowMs)) {
      if (effect.kind === 'request') this.#requests.push(effect);
      else if (effect.kind === 'watch') this.#watch = effect;
      else if (effect.kind === 'unwatch') this.#watch = null;
      else if (effect.kind === 'toHost') this.#toHost.push(effect.message);
      else if (effect.kind === 'toStore') this.#toStore.push(effect.message);
      else if (effect.kind === 'end') this.end = effect.error.code;
    }
  }

  tick(): void {
    const { etcd, nowMs } = this.#prefix;
    for (const { id, txn } of this.#requests.splice(0)) {
      const { failure } = this;
      this.failure = null;
      if (failure?.isPerformed === true) etcd.perform(txn, false);
      const result = failure === null ? etcd.perform(txn, false) : { kind: failure.kind, message: 'planted' };
      this.step('succeeded' in result ? { kind: 'answered', id, result } : { kind: 'failed', id, failure: result });
    }
    if (this.#watch !== null && !this.isWatchLate) {
      const { id, fromRevision } = this.#watch;
      this.#watch = { id, fromRevision: etcd.revision + 1 };
      for (const { changes } of etcd.changesFrom(fromRevision) ?? []) this.step({ kind: 'watched', id, changes });
    }
    if (this.log.nextWakeUp() <= nowMs) this.step({ kind: 'wake' });
  }
}
