/** One simulated process with the shipped log and the shipped store, whose state is a digest of its entries. */
import type { EngineToStore } from '../../../../src/consensus/engine.ts';
import { lastIndexOf, type EntryRun } from '../../../../src/consensus/raft/entries.ts';
import type { Result } from '../../../../src/consensus/state-machine/envelope.ts';
import { createVolatileSnapshots } from '../../../../src/consensus/storage/volatile-snapshots.ts';
import type { ErrorValue } from '../../../../src/base/errors/errors.ts';
import { EtcdLog } from '../../../../src/etcd/log/etcd-log.ts';
import type { EtcdLogInput } from '../../../../src/etcd/log/inputs.ts';
import { noMembers } from '../../../../src/etcd/log/layout.ts';
import type { EtcdLogEffect } from '../../../../src/etcd/log/outbox.ts';
import { NodeStore, PULL_WINDOW_BYTES, type NodeStoreOptions } from '../../../../src/consensus/node/node-store.ts';
import type { StoreShell } from '../../../../src/consensus/node/store-shell.ts';
import { drawFraction } from '../../../../src/base/random/random.ts';
import { Connection, type NetworkFaults } from './connection.ts';
import type { EtcdModel } from './etcd-model.ts';
import { contentOf, nextState } from './snapshot-witness.ts';
import { packTexts, unpackTexts } from './store-double.ts';
import { Lane, type VirtualTime } from './virtual-time.ts';

/** So that a snapshot has several chunks. */
const CHUNK_BYTES = 24;
const PORT_DELAY_MS = 2;

export interface ReplicaOptions {
  readonly writer: string;
  readonly time: VirtualTime;
  readonly etcd: EtcdModel;
  readonly faults: NetworkFaults;
  readonly snapshotEntries: number;
  readonly trailingEntries: number;
  /** Without it no hash arrives, as beside a release that publishes none. */
  readonly checksResults?: boolean;
  readonly acknowledged: (text: string, index: number) => void;
  readonly ended: (error: ErrorValue) => void;
}

export class ReplicaProcess {
  readonly connection: Connection;
  readonly log: EtcdLog;
  state = '';
  isGone = false;
  readonly #options: ReplicaOptions;
  readonly #store: NodeStore;
  readonly #toStore: Lane;
  readonly #timers = new Map<string, () => void>();
  readonly #applied = { appliedIndex: 0, appliedTerm: 0 };
  #admission: number | null = null;
  #writes = 0;

  constructor(options: ReplicaOptions) {
    const { time, writer, trailingEntries, snapshotEntries, acknowledged, checksResults = false } = options;
    const random = (): number => drawFraction(time.random);
    this.#options = options;
    this.#toStore = new Lane(time, () => PORT_DELAY_MS);
    this.connection = new Connection({ ...options, deliver: (input) => this.#step(input) });
    this.log = new EtcdLog(
      { writer, prefix: '/', controllerTimeoutMs: 1_000, trailingEntries, checksResults, startsFromSnapshot: true },
      { random, unixMs: () => Math.floor(time.now) },
    );
    const state = this.#createState();
    const definition = {
      lastWriteIndex: () => state.appliedIndex,
      migrationHashAt: () => null,
      writeHashAt: () => 0,
      withFrames: (result: unknown) => result,
      commandIn: () => null,
    };
    this.#store = new NodeStore(this.#createShell(), {
      machine: { definition } as never,
      controller: null,
      pendingRules: () => null,
      publish: () => null,
      maxUnsplitEntries: Infinity,
      state,
      snapshotStore: createVolatileSnapshots(state.capture()),
      snapshotTarget: { kind: 'sharedLog', jitter: random() },
      snapshotEntries,
      callTimeoutMs: Infinity,
      pullWindowBytes: PULL_WINDOW_BYTES,
      postHost(message) {
        if (message.kind !== 'answers') return;
        for (const { results, firstIndex } of message.runs) acknowledged(String(results[0]), firstIndex);
      },
      hashes: 'sharedLog',
      isTracing: false,
    });
  }

  get appliedIndex(): number {
    return this.#applied.appliedIndex;
  }

  write(): void {
    if (this.#admission === null) return;
    const payloads = packTexts([`${this.#options.writer}/${(this.#writes += 1)}`]);
    this.#step({ kind: 'host', message: { kind: 'propose', admission: this.#admission, payloads } });
  }

  takeSnapshot(): void {
    this.#store.snapshots.take().catch(() => undefined);
  }

  /** The first step of `takeSnapshot({ force: true })`. */
  takeOver(): void {
    this.#step({ kind: 'takeOver' });
  }

  /** Saves a last snapshot for at most this long, as `close()` does. */
  close(forMs: number): void {
    this.#store.snapshots.saveWrites().catch(() => undefined);
    this.#options.time.after(forMs, () => {
      this.#step({ kind: 'resign' });
      this.kill();
    });
  }

  /** Requests that it has sent are still performed. */
  kill(): void {
    this.isGone = true;
    this.connection.unwatch();
  }

  #createState(): NodeStoreOptions['state'] {
    const applied = this.#applied;
    const applyRun = (run: EntryRun): Result[] => {
      Object.assign(applied, { appliedIndex: lastIndexOf(run), appliedTerm: run.term });
      return unpackTexts(run).flatMap((text, place) => {
        this.state = nextState(this.state, text);
        return text === '' ? [] : [{ session: text, sequence: 1, index: run.firstIndex + place, result: text }];
      });
    };
    return Object.assign(applied, {
      applyRuns: (runs: readonly EntryRun[]) => runs.flatMap(applyRun),
      keptResult: () => undefined,
      capture: () => {
        const content = contentOf(this.state);
        const description = { index: applied.appliedIndex, term: applied.appliedTerm, configuration: noMembers };
        return { description, serialize: () => [content] };
      },
      restore: (bytes: Uint8Array, { index, term }: { index: number; term: number }) => {
        this.state = Buffer.from(bytes).toString().trimEnd();
        Object.assign(applied, { appliedIndex: index, appliedTerm: term });
        return true;
      },
    });
  }

  #createShell(): StoreShell {
    const { time } = this.#options;
    const toLog = new Lane(time, () => PORT_DELAY_MS);
    return {
      now: () => time.now,
      unixMs: () => time.now,
      startTimer: (timer, delayMs) => this.#setTimer(timer, time.now + delayMs, () => this.#store.timerFired(timer)),
      stopTimer: (timer) => void this.#timers.delete(timer),
      afterMessages: (work) => time.after(0, work),
      postNode: (message) => toLog.send(() => this.#step({ kind: 'store', message })),
      log: () => undefined,
      warn: () => undefined,
    };
  }

  #setTimer(name: string, atMs: number, fire: () => void): void {
    this.#timers.set(name, fire);
    if (atMs < Infinity) this.#options.time.at(atMs, () => !this.isGone && this.#timers.get(name) === fire && fire());
  }

  #step(input: EtcdLogInput): void {
    if (this.isGone) return;
    for (const effect of this.log.step(input, this.#options.time.now)) this.#perform(effect);
    this.#setTimer('wake', this.log.nextWakeUp(), () => this.#step({ kind: 'wake' }));
  }

  #perform(effect: EtcdLogEffect): void {
    if (effect.kind === 'request') this.connection.request(effect.id, effect.txn);
    else if (effect.kind === 'watch') this.connection.watch(effect.id, effect.fromRevision);
    else if (effect.kind === 'unwatch') this.connection.unwatch();
    else if (effect.kind === 'toStore') this.#toStore.send(() => this.#deliver(effect.message));
    else if (effect.kind === 'toHost' && effect.message.kind === 'leadership')
      this.#admission = effect.message.leadership.admission;
    else if (effect.kind === 'end') {
      this.kill();
      this.#options.ended(effect.error);
    }
  }

  #deliver(message: EngineToStore): void {
    if (this.isGone) return;
    const isRead = message.kind === 'snapshotRead';
    this.#store.receiveFromNode(isRead ? { ...message, read: { ...message.read, length: CHUNK_BYTES } } : message);
  }
}
