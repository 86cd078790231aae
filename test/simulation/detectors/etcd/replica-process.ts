/** One simulated process with the shipped log, store and holding of results. Its state is a digest of its entries. */
import type { PendingCalls } from '../../../../src/consensus/client/router-extension.ts';
import type { EngineToStore } from '../../../../src/consensus/engine.ts';
import { SharedLogHashes } from '../../../../src/consensus/node/shared-log-hashes.ts';
import type { NodeToHost, StoreToHost } from '../../../../src/consensus/ports/messages.ts';
import type { ResultDifference } from '../../../../src/consensus/state-machine/result-difference.ts';
import { SharedLogClient } from '../../../../src/etcd/shared-log-client.ts';
import type { Txn } from '../../../../src/etcd/log/kv.ts';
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
const READ_RETRY_MS = 50;
export const CONTROLLER_TIMEOUT_MS = 1_000;
/** Stands for a command that repeats a request id: it changes nothing, and its result comes from earlier entries. */
const RETRY = 'retry';

/** The hash of a result covers its `name`, and not its `fields`. */
interface Outcome {
  readonly name: string;
  readonly fields: { readonly text: string; readonly state: string };
}

export interface ReplicaOptions {
  readonly writer: string;
  readonly time: VirtualTime;
  readonly etcd: EtcdModel;
  readonly faults: NetworkFaults;
  readonly snapshotEntries: number;
  readonly trailingEntries: number;
  readonly checksResults?: boolean;
  /** How long the process has run before it connects. */
  readonly ageMs?: number;
  /** Computes the state after a command. Processes whose `variant` differs there get different hashes. */
  readonly run?: (state: string, index: number) => { readonly state: string; readonly variant: number };
  readonly acknowledged: (text: string, index: number, state: string) => void;
  /** `isCompared`: false if the read was served while etcd refused the hashes of its entries. */
  readonly read?: (state: string, isCompared: boolean) => void;
  readonly diverged?: (difference: ResultDifference) => void;
  readonly requested?: (txn: Txn) => void;
  readonly ended: (error: ErrorValue) => void;
}

export class ReplicaProcess {
  readonly connection: Connection;
  readonly log: EtcdLog;
  state = '';
  isGone = false;
  isDiverged = false;
  /** How many snapshots it has loaded that were not newer than its state. */
  reloads = 0;
  readonly #options: ReplicaOptions;
  readonly #store: NodeStore;
  readonly #client = new SharedLogClient();
  readonly #toStore: Lane;
  readonly #logToHost: Lane;
  readonly #storeToHost: Lane;
  readonly #timers = new Map<string, () => void>();
  readonly #applied = { appliedIndex: 0, appliedTerm: 0 };
  /** The reads without a result, by their batch: the last entry for whose hash each has waited. */
  readonly #reads = new Map<number, number>();
  /** The last entries whose hashes etcd has taken, and refused. */
  readonly #hashed = { hashesPublished: 0, hashesRefused: 0 };
  /** The process's own clock minus the virtual time. */
  readonly #clockOffsetMs: number;
  #admission: number | null = null;
  #calls = 0;
  #clockMs = 0;

  constructor(options: ReplicaOptions) {
    const { time, writer, trailingEntries, snapshotEntries, checksResults = false } = options;
    const random = (): number => drawFraction(time.random);
    this.#options = options;
    this.#clockOffsetMs = options.ageMs === undefined ? 0 : options.ageMs - Math.floor(time.now);
    this.#toStore = new Lane(time, () => PORT_DELAY_MS);
    this.#logToHost = new Lane(time, () => PORT_DELAY_MS);
    this.#storeToHost = new Lane(time, () => PORT_DELAY_MS);
    this.connection = new Connection({ ...options, deliver: (input) => this.#step(input) });
    this.log = new EtcdLog(
      {
        writer,
        prefix: '/',
        controllerTimeoutMs: CONTROLLER_TIMEOUT_MS,
        trailingEntries,
        checksResults,
        startsFromSnapshot: true,
      },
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
      machine: { definition, query: () => this.state } as never,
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
      postHost: (message) => this.#storeToHost.send(() => this.#receiveInHost(message)),
      hashes: checksResults ? (store) => new SharedLogHashes(store) : undefined,
      isTracing: false,
    });
  }

  get appliedIndex(): number {
    return this.#applied.appliedIndex;
  }

  get pendingReads(): number {
    return this.#reads.size;
  }

  write(): void {
    this.#propose(`${this.#options.writer}/${(this.#calls += 1)}`);
  }

  retry(): void {
    this.#propose(RETRY);
  }

  /** A linearizable read of the state. As in the router, a refused one is repeated. */
  read(): void {
    const batch = { id: (this.#calls += 1), requests: [new Uint8Array()] };
    if (this.isDiverged) return;
    this.#reads.set(batch.id, 0);
    this.#step({ kind: 'host', message: { kind: 'read', batch, toController: false } });
  }

  /** Until then, the store's thread is busy with a slow query. */
  stallStore(untilMs: number): void {
    this.#toStore.stallUntil(untilMs);
  }

  /** Until then, the host gets nothing from one of its two ports, so that the other overtakes it. */
  stallPort(port: 'log' | 'store', untilMs: number): void {
    (port === 'log' ? this.#logToHost : this.#storeToHost).stallUntil(untilMs);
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
    this.#store.saveConfirmedReplay();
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

  #propose(text: string): void {
    if (this.#admission === null || this.isDiverged) return;
    const payloads = packTexts([text]);
    this.#step({ kind: 'host', message: { kind: 'propose', admission: this.#admission, payloads } });
  }

  #receiveInHost(message: NodeToHost | StoreToHost): void {
    if (this.isGone) return;
    if (message.kind === 'divergence') {
      this.isDiverged = message.difference !== null;
      if (message.difference !== null) this.#options.diverged?.(message.difference);
    }
    if (message.kind === 'hashesPublished' || message.kind === 'hashesRefused')
      this.#hashed[message.kind] = message.index;
    if (message.kind === 'hashesDropped') this.#hashed.hashesRefused = 0;
    if (message.kind === 'uncomparedReads' && 'batch' in message.results)
      this.#reads.set(message.results.batch, message.index);
    if (message.kind === 'readAnswers') this.#pendingCalls.readsAnswered(message);
    else if (message.kind === 'readsRefused') this.#pendingCalls.readsRefused(message.batches);
    else this.#client.received(message as never, this.#pendingCalls);
  }

  readonly #pendingCalls: PendingCalls = {
    writes: {
      answered: (runs) => {
        for (const { results, firstIndex } of runs) {
          const { text, state } = (results[0] as Outcome).fields;
          this.#options.acknowledged(text, firstIndex, state);
        }
      },
      refused: () => undefined,
    },
    readsAnswered: (results) => {
      if (!('values' in results)) return;
      const awaited = this.#reads.get(results.batch) ?? 0;
      const { hashesPublished, hashesRefused } = this.#hashed;
      this.#reads.delete(results.batch);
      this.#options.read?.(String(results.values[0]), awaited <= hashesPublished || awaited > hashesRefused);
    },
    readsRefused: (batches) => {
      for (const batch of batches)
        this.#options.time.after(READ_RETRY_MS, () => this.#reads.delete(batch) && this.read());
    },
  };

  #applyEntry(text: string, index: number): Result[] {
    const isCommand = text !== '' && text !== RETRY;
    const { run } = this.#options;
    const unchanged = { state: run === undefined ? nextState(this.state, text) : this.state, variant: 0 };
    const { state, variant } = (isCommand ? run?.(this.state, index) : undefined) ?? unchanged;
    const result: Outcome = { name: `${text} ${variant}`, fields: { text, state } };
    this.state = state;
    return text === '' ? [] : [{ session: `${index}`, sequence: 1, index: isCommand ? index : 0, result }];
  }

  #createState(): NodeStoreOptions['state'] {
    const applied = this.#applied;
    const applyRun = (run: EntryRun): Result[] => {
      Object.assign(applied, { appliedIndex: lastIndexOf(run), appliedTerm: run.term });
      return unpackTexts(run).flatMap((text, place) => this.#applyEntry(text, run.firstIndex + place));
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
        if (index <= applied.appliedIndex) this.reloads += 1;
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

  #step(input: EtcdLogInput, dueAtMs = 0): void {
    if (this.isGone) return;
    // A timer must not fire before its time because of a rounding error.
    this.#clockMs = Math.max(this.#clockMs, this.#options.time.now + this.#clockOffsetMs, dueAtMs);
    for (const effect of this.log.step(input, this.#clockMs)) this.#perform(effect);
    const wakeUpAtMs = this.log.nextWakeUp();
    this.#setTimer('wake', wakeUpAtMs - this.#clockOffsetMs, () => this.#step({ kind: 'wake' }, wakeUpAtMs));
  }

  #perform(effect: EtcdLogEffect): void {
    if (effect.kind === 'request') {
      this.#options.requested?.(effect.txn);
      this.connection.request(effect.id, effect.txn);
    } else if (effect.kind === 'watch') this.connection.watch(effect.id, effect.fromRevision);
    else if (effect.kind === 'unwatch') this.connection.unwatch();
    else if (effect.kind === 'toStore') this.#toStore.send(() => this.#deliver(effect.message));
    else if (effect.kind === 'toHost' && effect.message.kind === 'leadership')
      this.#admission = effect.message.leadership.admission;
    else if (effect.kind === 'toHost') this.#logToHost.send(() => this.#receiveInHost(effect.message));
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
