/**
 * Decides when this process uploads a snapshot (`snapshot-upload.ts`). The controller saves every snapshot of its
 * store, and the other processes those that their store demands. One process uploads at a time, and the others check
 * its claim until a snapshot covers theirs, or until the claim is gone or has stalled.
 *
 * A diverged process uploads only as the last resort: once, in a term that nobody else wanted while a snapshot was due.
 */
import { toErrorValue } from '../../errors/errors.js';
import type { ControllerTerm } from './controller-term.js';
import { errorOf } from './failure-tracker.js';
import type { ForcedState } from './forced-state.js';
import type { EtcdLogConfig } from './inputs.js';
import { get, unconditional, type KeyValue, type KvFailure, type Txn, type TxnResult } from './kv.js';
import { decodeSnapshotRecord, decodeUploadClaim, isSavedBy, keys, type SnapshotRecord } from './layout.js';
import type { LogTail } from './log-tail.js';
import type { Maintenance } from './maintenance.js';
import type { Outbox } from './outbox.js';
import { releaseClaim, SnapshotUpload, type SnapshotChunk } from './snapshot-upload.js';
import type { TrailingLog } from './trailing-log.js';

const NO_SNAPSHOT = { index: 0, bytes: 0, name: '' };
const CHECK_INTERVAL_MS = 100;
/**
 * A claim that has not changed for this long is taken over. The time doubles with each takeover until a snapshot is
 * published, so that processes on slow links do not interrupt each other for ever.
 */
const STALLED_AFTER_MS = 3_000;
const LONGEST_STALL_MS = 24_000;
/** The pause doubles with each failed attempt, since each adds to etcd's history. */
const FIRST_RETRY_MS = 50;
const LONGEST_RETRY_MS = 20_000;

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
  /** The newest snapshot in etcd. */
  #record: SnapshotRecord | null = null;
  #upload: SnapshotUpload | null = null;
  #attempts = 0;
  /** The index of the last snapshot that the store here has taken. */
  #durable = 0;
  /** What a snapshot in etcd must cover to make that one needless, and what the store has demanded. */
  #needed = 0;
  #demanded = 0;
  /** The term in which this process may upload although it has diverged. */
  #lastResortTerm = 0;
  /** The first snapshot from this index on keeps no entry, since a replay would diverge again. */
  #acceptedIndex = 0;
  /** Whether an attempt that has ended may have left its claim and its chunks. */
  #mayHoldClaim = false;
  #isChecking = false;
  /** The earliest times of the next check of the claim, and of the next attempt. */
  #checkAt = 0;
  #retryAt = 0;
  #retryMs = FIRST_RETRY_MS;
  /** The claim of another process, and since when it has had this value. */
  #otherClaim: { readonly value: Uint8Array; readonly since: number } | null = null;
  #stalledAfterMs = STALLED_AFTER_MS;

  constructor(options: SnapshotSavingOptions) {
    this.#options = options;
  }

  get record(): SnapshotRecord | null {
    return this.#record;
  }

  /** Whether the store here has a snapshot that etcd needs. */
  get isAhead(): boolean {
    return this.#needed > this.#savedIndex;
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
    if (upload !== null && upload.index <= index) {
      this.#abandon();
      this.#mayHoldClaim = name !== upload.name;
    }
    this.#stalledAfterMs = STALLED_AFTER_MS;
    this.#retryMs = FIRST_RETRY_MS;
    this.#lastResortTerm = 0;
    trailing.forgetBefore(index);
    if (!this.#isOwn(name)) maintenance.grew(bytes);
    outbox.toStore({ kind: 'snapshotSaved', index, bytes, isOwn: this.#isOwn(name) });
  }

  /** Called when all open requests are forgotten. */
  interrupt(): void {
    this.#abandon();
    this.#isChecking = false;
  }

  /** Called when this process ends, so that the others need not wait for its claim to stall. */
  resign(): void {
    const ignore = (): void => undefined;
    for (const txn of this.#upload?.releases() ?? [])
      this.#options.outbox.request(txn, { answered: ignore, failed: ignore });
    this.#abandon();
    this.#needed = 0;
    this.#demanded = 0;
  }

  /** Called when the local store has taken or restored a snapshot at `index`. Later attempts begin there. */
  offer(index: number): void {
    this.#durable = index;
    this.#needed = index;
    if (this.#upload === null) this.#options.tail.forgetTermsBefore(index);
  }

  /** The entries after `index` have changed nothing. A caller may wait, so the pause after a failure ends. */
  demand(index: number): void {
    this.#demanded = index;
    this.#needed = index;
    this.#retryAt = 0;
  }

  /** Called when this process finds that it has diverged. */
  withdraw(): void {
    this.#abandon();
    this.#demanded = 0;
  }

  /** Called when this process claims a term. */
  claimsTerm(term: number): void {
    this.#lastResortTerm = this.#options.controller.isDiverged && this.isAhead ? term : 0;
  }

  /** Called when the user has made this process's state at `index` the log's own. */
  accept(index: number): void {
    this.#acceptedIndex = index;
  }

  takeChunk(chunk: SnapshotChunk): void {
    this.#upload?.takeChunk(chunk);
  }

  /** Called for each batch that this process accepts. */
  follow(batch: string): void {
    this.#upload?.follow(batch);
  }

  nextDueAt(): number {
    if (this.#upload !== null || this.#isChecking) return Number.POSITIVE_INFINITY;
    if (this.#mayHoldClaim) return this.#checkAt;
    return this.#isWanted ? Math.max(this.#checkAt, this.#retryAt) : Number.POSITIVE_INFINITY;
  }

  flush(): void {
    const { controller, tail, now } = this.#options;
    const isHeldBack = controller.isDiverged && this.isAhead && this.#upload === null && !this.#isWanted;
    if (isHeldBack && controller.leads(tail.head)) controller.giveWayAgain();
    if (now() >= this.nextDueAt()) this.#check();
    this.#upload?.confirmLog();
  }

  get #savedIndex(): number {
    return this.#record?.index ?? 0;
  }

  /** Includes snapshots from before this process led, and interrupted ones. */
  get #isWanted(): boolean {
    const { controller, tail } = this.#options;
    const leads = controller.leads(tail.head);
    if (controller.isDiverged) return this.isAhead && leads && tail.head.term === this.#lastResortTerm;
    return this.isAhead && (leads || this.#demanded > this.#savedIndex);
  }

  #isOwn(name: string): boolean {
    return isSavedBy(name, this.#options.writer);
  }

  #check(): void {
    const before = this.#record;
    this.#request(unconditional(get(keys.snapshot), get(keys.upload)), ({ found: [snapshots, claims] }) => {
      const claim = claims?.[0];
      const record = decodeSnapshotRecord(snapshots);
      if (this.#record === before) this.replace(record);
      else this.learn(record);
      this.#mayHoldClaim = false;
      if (claim !== undefined) this.#awaitClaim(claim);
      else if (this.#isWanted && this.#options.now() >= this.#retryAt) this.#begin();
    });
  }

  /** Releases the claim if no upload can complete it any more, or if it has stalled. */
  #awaitClaim(stored: KeyValue): void {
    const now = this.#options.now();
    const { value } = stored;
    const claim = decodeUploadClaim(stored);
    if (this.#otherClaim === null || Buffer.compare(this.#otherClaim.value, value) !== 0)
      this.#otherClaim = { value, since: now };
    this.#mayHoldClaim = claim !== null && this.#isOwn(claim.name);
    if (claim !== null && !this.#mayHoldClaim && claim.index > this.#savedIndex) {
      this.#checkAt = now + CHECK_INTERVAL_MS;
      if (now < this.#otherClaim.since + this.#stalledAfterMs) return;
      this.#stalledAfterMs = Math.min(2 * this.#stalledAfterMs, LONGEST_STALL_MS);
    }
    this.#request(releaseClaim(value, claim), () => undefined);
  }

  #begin(): void {
    const { writer, trailing } = this.#options;
    this.#attempts += 1;
    this.#lastResortTerm = 0;
    this.#upload = new SnapshotUpload(
      {
        ...this.#options,
        published: () => this.#record,
        learn: (record) => this.learn(record),
        cut: (index) =>
          this.#savedIndex < this.#acceptedIndex && this.#acceptedIndex <= index
            ? { firstKept: index + 1, bytes: 0 }
            : trailing.cut(index),
        ended: (failure) => this.#retryLater(failure),
      },
      `${writer}.${this.#attempts}`,
      this.#durable,
    );
  }

  #request(txn: Txn, answered: (result: TxnResult) => void): void {
    this.#isChecking = true;
    this.#options.outbox.request(txn, {
      answered: (result) => {
        this.#isChecking = false;
        answered(result);
      },
      failed: (failure) => {
        this.#isChecking = false;
        this.#retryLater(failure);
        this.#checkAt = this.#retryAt;
      },
    });
  }

  /** A refusal does not pause the writes, which etcd may still accept. */
  #retryLater(failure: KvFailure | null): void {
    const { outbox, now, failed } = this.#options;
    const wasUploading = this.#upload !== null;
    this.#abandon();
    this.#retryAt = now() + (failure === null ? FIRST_RETRY_MS : this.#retryMs);
    if (failure === null) return;
    this.#retryMs = Math.min(2 * this.#retryMs, LONGEST_RETRY_MS);
    const isRefused = failure.kind === 'noSpace' || failure.kind === 'refused';
    if (isRefused || (wasUploading && failure.kind === 'unavailable')) {
      outbox.add({ kind: 'log', level: 'warn', text: 'snapshot failed', fields: { reason: failure.message } });
      outbox.toStore({ kind: 'snapshotFailed', error: toErrorValue(errorOf(failure)) });
    }
    if (!isRefused) failed(failure);
  }

  #abandon(): void {
    if (this.#upload === null) return;
    this.#upload.abandon();
    this.#upload = null;
    this.#mayHoldClaim = true;
  }
}
