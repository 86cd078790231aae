/**
 * Decides when this process uploads a snapshot (`snapshot-upload.ts`). The controller saves every snapshot of its
 * store, and the other processes those that their store demands. One process uploads at a time, and the others check
 * its claim until a snapshot covers theirs, or until the claim is gone or has stalled.
 *
 * A diverged process uploads nothing. It writes nothing either, so the log grows only while a process can trim it.
 */
import { assert } from '../../base/errors/assert.ts';
import { toErrorValue } from '../../base/errors/errors.ts';
import type { ControllerTerm } from './controller-term.ts';
import { errorOf } from './failure-tracker.ts';
import type { ForcedState } from './forced-state.ts';
import type { EtcdLogConfig } from './inputs.ts';
import { get, unconditional, type KeyValue, type KvFailure, type Txn, type TxnResult } from './kv.ts';
import { decodeSnapshotRecord, decodeUploadClaim, isSavedBy, keys, type SnapshotRecord } from './layout.ts';
import type { LogTail } from './log-tail.ts';
import type { Maintenance } from './maintenance.ts';
import type { Outbox } from './outbox.ts';
import { releaseClaim, SnapshotUpload, type SnapshotChunk } from './snapshot-upload.ts';
import type { TrailingLog } from './trailing-log.ts';
import { UploadTiming } from './upload-timing.ts';

const NO_SNAPSHOT = { index: 0, bytes: 0, name: '' };

/** No request is open. `abandoned`: an attempt that has ended may have left its claim and its chunks. */
type WaitingPhase = { readonly name: 'idle' } | { readonly name: 'abandoned' };

type Phase =
  | WaitingPhase
  /** A request reads the claim, or deletes it. The phase `before` returns when the request ends. */
  | { readonly name: 'checking' | 'releasing'; readonly before: WaitingPhase }
  | { readonly name: 'uploading'; readonly upload: SnapshotUpload };

const IDLE = { name: 'idle' } as const;
const ABANDONED = { name: 'abandoned' } as const;

/** An upload begins only after a check has found no claim, so it never overlaps a request or an earlier attempt. */
const NEXT_PHASES: Readonly<Record<Phase['name'], readonly Phase['name'][]>> = {
  idle: ['checking'],
  abandoned: ['checking'],
  checking: ['idle', 'abandoned', 'releasing', 'uploading'],
  releasing: ['idle', 'abandoned'],
  uploading: ['idle', 'abandoned'],
};

/** The log indexes that the store here has reported. */
interface StoreIndexes {
  /** Its last snapshot. */
  durable: number;
  /** What a snapshot in etcd must cover to make that one needless. */
  needed: number;
  /** What it has demanded, although this process may not lead. */
  demanded: number;
  /** The first snapshot from this index on keeps no entry, since a replay would diverge again. */
  accepted: number;
}

export interface SnapshotSavingOptions extends Pick<EtcdLogConfig, 'writer' | 'stateMachine'> {
  readonly outbox: Outbox;
  readonly trailing: TrailingLog;
  readonly tail: LogTail;
  readonly controller: ControllerTerm;
  readonly forced: ForcedState;
  readonly maintenance: Maintenance;
  readonly now: () => number;
  readonly failed: (failure: KvFailure) => void;
}

export class SnapshotSaving {
  readonly #options: SnapshotSavingOptions;
  readonly #timing = new UploadTiming();
  readonly #indexes: StoreIndexes = { durable: 0, needed: 0, demanded: 0, accepted: 0 };
  #phase: Phase = IDLE;
  /** The newest snapshot in etcd. */
  #record: SnapshotRecord | null = null;
  #attempts = 0;

  constructor(options: SnapshotSavingOptions) {
    this.#options = options;
  }

  get record(): SnapshotRecord | null {
    return this.#record;
  }

  /** Whether the store here has a snapshot that etcd needs. */
  get isAhead(): boolean {
    return this.#indexes.needed > this.#savedIndex;
  }

  /** Called with any snapshot that is or was in etcd. */
  learn(record: SnapshotRecord | null): void {
    if (record !== null && record.index > this.#savedIndex) this.replace(record);
  }

  /** Called with the snapshot that is in etcd now. After a restore of etcd, that can be an older one than before. */
  replace(record: SnapshotRecord | null): void {
    const { outbox, trailing, maintenance, forced } = this.#options;
    const { index, bytes, name } = record ?? NO_SNAPSHOT;
    const known = this.#record ?? NO_SNAPSHOT;
    if (index === known.index && name === known.name) return;
    if (record !== null) forced.saved(record);
    const upload = this.#upload;
    this.#record = record;
    if (upload !== null && upload.index <= index) this.#endUpload(name === upload.name ? IDLE : ABANDONED);
    this.#timing.resetBackOff();
    trailing.forgetBefore(index);
    if (!this.#isOwn(name)) maintenance.grew(bytes);
    outbox.toStore({ kind: 'snapshotSaved', index, bytes });
  }

  /** Called when all open requests are forgotten. */
  interrupt(): void {
    const phase = this.#phase;
    if (phase.name === 'checking' || phase.name === 'releasing') this.#enter(phase.before);
    else this.#endUpload(ABANDONED);
  }

  /** Called when this process ends, so that the others need not wait for its claim to stall. */
  resign(): void {
    const ignore = (): void => undefined;
    for (const txn of this.#upload?.releases() ?? [])
      this.#options.outbox.request(txn, { answered: ignore, failed: ignore });
    this.#endUpload(ABANDONED);
    this.#indexes.needed = 0;
    this.#indexes.demanded = 0;
  }

  /** Called when the local store has taken or restored a snapshot at `index`. Later attempts begin there. */
  offer(index: number): void {
    this.#indexes.durable = index;
    this.#indexes.needed = index;
    if (this.#upload === null) this.#options.tail.forgetTermsBefore(index);
  }

  /** The entries after `index` have changed nothing. A caller may wait, so the pause after a failure ends. */
  demand(index: number): void {
    this.#indexes.demanded = index;
    this.#indexes.needed = index;
    this.#timing.retryAt = 0;
  }

  /** Called when this process finds that it has diverged. */
  withdraw(): void {
    this.#endUpload(ABANDONED);
    this.#indexes.demanded = 0;
  }

  /** Called when the user has made this process's state at `index` the log's own. */
  accept(index: number): void {
    this.#indexes.accepted = index;
  }

  takeChunk(chunk: SnapshotChunk): void {
    this.#upload?.takeChunk(chunk);
  }

  /** Called for each batch that this process accepts. */
  follow(batch: string): void {
    this.#upload?.follow(batch);
  }

  nextDueAt(): number {
    const { checkAt, retryAt } = this.#timing;
    if (this.#phase.name === 'abandoned') return checkAt;
    return this.#phase.name === 'idle' && this.#isWanted ? Math.max(checkAt, retryAt) : Number.POSITIVE_INFINITY;
  }

  flush(): void {
    const { controller, tail, now } = this.#options;
    if (controller.isDiverged && this.isAhead && controller.leads(tail.head)) controller.giveWayAgain();
    if (now() >= this.nextDueAt()) this.#check();
    this.#upload?.confirmLog();
  }

  #enter(next: Phase): void {
    const { name } = this.#phase;
    assert(NEXT_PHASES[name].includes(next.name), `the phase ${next.name} of saving a snapshot may follow ${name}`);
    this.#phase = next;
  }

  get #upload(): SnapshotUpload | null {
    return this.#phase.name === 'uploading' ? this.#phase.upload : null;
  }

  get #savedIndex(): number {
    return this.#record?.index ?? 0;
  }

  /** Includes snapshots from before this process led, and interrupted ones. */
  get #isWanted(): boolean {
    const { controller, tail } = this.#options;
    if (controller.isDiverged) return false;
    return this.isAhead && (controller.leads(tail.head) || this.#indexes.demanded > this.#savedIndex);
  }

  #isOwn(name: string): boolean {
    return isSavedBy(name, this.#options.writer);
  }

  #check(): void {
    const before = this.#record;
    this.#enter({ name: 'checking', before: this.#phase.name === 'abandoned' ? ABANDONED : IDLE });
    this.#request(unconditional(get(keys.snapshot), get(keys.upload)), ({ found: [snapshots, claims] }) => {
      const claim = claims?.[0];
      const record = decodeSnapshotRecord(snapshots);
      if (this.#record === before) this.replace(record);
      else this.learn(record);
      if (claim !== undefined) this.#awaitClaim(claim);
      else if (this.#isWanted && this.#options.now() >= this.#timing.retryAt) this.#begin();
      else this.#enter(IDLE);
    });
  }

  /** Releases the claim if no upload can complete it any more, or if it has stalled. */
  #awaitClaim(stored: KeyValue): void {
    const now = this.#options.now();
    const { value } = stored;
    const claim = decodeUploadClaim(stored);
    this.#timing.sawClaim(value, now);
    const isOwn = claim !== null && this.#isOwn(claim.name);
    if (claim !== null && !isOwn && claim.index > this.#savedIndex && this.#timing.waitForClaim(now)) {
      this.#enter(IDLE);
      return;
    }
    const before = isOwn ? ABANDONED : IDLE;
    this.#enter({ name: 'releasing', before });
    this.#request(releaseClaim(value, claim), () => this.#enter(before));
  }

  #begin(): void {
    const { writer, trailing } = this.#options;
    this.#attempts += 1;
    const upload = new SnapshotUpload(
      {
        ...this.#options,
        published: () => this.#record,
        learn: (record) => this.learn(record),
        cut: (index) =>
          this.#savedIndex < this.#indexes.accepted && this.#indexes.accepted <= index
            ? { firstKept: index + 1, bytes: 0 }
            : trailing.cut(index),
        ended: (failure) => this.#retryLater(failure),
      },
      `${writer}.${this.#attempts}`,
      this.#indexes.durable,
    );
    this.#enter({ name: 'uploading', upload });
  }

  #request(txn: Txn, answered: (result: TxnResult) => void): void {
    const phase = this.#phase;
    this.#options.outbox.request(txn, {
      answered: (result) => {
        assert(this.#phase === phase, 'a response arrives in the phase of its request');
        answered(result);
      },
      failed: (failure) => {
        assert(this.#phase === phase, 'a request fails in its own phase');
        this.interrupt();
        this.#retryLater(failure);
        this.#timing.checkAt = this.#timing.retryAt;
      },
    });
  }

  /** A refusal does not pause the writes, which etcd may still accept. */
  #retryLater(failure: KvFailure | null): void {
    const { outbox, now, failed } = this.#options;
    const wasUploading = this.#upload !== null;
    const index = this.#upload?.index ?? this.#indexes.durable;
    this.#endUpload(ABANDONED);
    if (failure === null) {
      this.#timing.retrySoon(now());
      return;
    }
    this.#timing.backOff(now());
    const isRefused = failure.kind === 'noSpace' || failure.kind === 'refused';
    if (isRefused || (wasUploading && failure.kind === 'unavailable')) {
      outbox.add({ kind: 'log', level: 'warn', text: 'snapshot failed', fields: { reason: failure.message } });
      outbox.toStore({ kind: 'snapshotFailed', index, error: toErrorValue(errorOf(failure)) });
    }
    if (!isRefused) failed(failure);
  }

  #endUpload(next: WaitingPhase): void {
    if (this.#phase.name !== 'uploading') return;
    this.#phase.upload.abandon();
    this.#enter(next);
  }
}
