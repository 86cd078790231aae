/**
 * One attempt to write a snapshot of the store here to etcd. It claims `upload-claim`, puts the chunks, and publishes
 * them with a transaction that also trims the log and deletes the claim.
 *
 * Each step compares the claim, and each put counts its chunk there. So an attempt has no further effect once its claim
 * was taken over, its prefix deleted, or etcd restored to a moment at which a chunk was missing.
 *
 * The claim compares only that `head` still belongs to the same log, since a process that does not write would never
 * know the value of a busy log's `head`. It also reads that value, and no chunk is put before this process has followed
 * the log up to it.
 */
import type { StoreToEngine } from '../../consensus/engine.ts';
import { assert } from '../../base/errors/assert.ts';
import type { EtcdLogConfig } from './inputs.ts';
import { get, put, type Comparison, type KvFailure, type KvOperation, type Txn, type TxnResult } from './kv.ts';
import type { Head, SnapshotRecord, UploadClaim } from './layout.ts';
import {
  afterAll,
  chunkKey,
  chunksFrom,
  chunksOf,
  decodeHead,
  decodeSnapshotRecord,
  encodeJson,
  encodeSnapshotRecord,
  encodeUploadClaim,
  hashesKey,
  keys,
  logKey,
} from './layout.ts';
import type { LogTail } from './log-tail.ts';
import type { Maintenance } from './maintenance.ts';
import type { Outbox } from './outbox.ts';
import { deleteOwnKeys } from './own-keys.ts';

const CHUNK_BYTES = 512 * 1024;
/** A placeholder member, since the store expects snapshot reads to name one. */
const READER = { id: 0, incarnation: '' };

export type SnapshotChunk = Extract<StoreToEngine, { readonly kind: 'snapshotChunk' }>;

export interface SnapshotUploadOptions extends Pick<EtcdLogConfig, 'stateMachine'> {
  readonly outbox: Outbox;
  readonly tail: LogTail;
  readonly maintenance: Maintenance;
  /** The newest snapshot in etcd. */
  readonly published: () => SnapshotRecord | null;
  readonly learn: (record: SnapshotRecord | null) => void;
  /** The first entry that stays with a snapshot, and the size of the entries from there to the snapshot. */
  readonly cut: (index: number) => { firstKept: number; bytes: number };
  /** Called if this attempt ends without a snapshot. `failure` is null if another process was in the way. */
  readonly ended: (failure: KvFailure | null) => void;
}

export class SnapshotUpload {
  /** Unique for each attempt. */
  readonly name: string;
  /** The first chunk may raise it, since the store begins with its newest snapshot. */
  index: number;
  readonly #options: SnapshotUploadOptions;
  #term = 0;
  #chunks = 0;
  #bytes = 0;
  #isReading = false;
  #isAbandoned = false;
  /** The batches that have ended this process's log since the claim was sent. Null before that, and once confirmed. */
  #followed: Set<string> | null = null;
  /** The head that the claim has read, and the next step once it is known to be one of `#followed`. */
  #unconfirmed: { readonly head: Head; readonly next: () => void } | null = null;

  constructor(options: SnapshotUploadOptions, name: string, index: number) {
    this.#options = options;
    this.name = name;
    this.index = index;
    this.#readNext();
  }

  /** Responses no longer count. The claim may remain in etcd. */
  abandon(): void {
    this.#isAbandoned = true;
  }

  /** The transactions that release the claim, whether or not a put is still on its way. */
  releases(): Txn[] {
    const claims = [this.#claim(), { ...this.#claim(), chunks: this.#chunks + 1 }];
    return claims.map((claim) => releaseClaim(encodeUploadClaim(claim), claim));
  }

  takeChunk(chunk: SnapshotChunk): void {
    // Other chunks were read for an earlier attempt.
    if (!this.#isReading || chunk.index < this.index) return;
    const { tail, ended } = this.#options;
    if (this.#chunks === 0 && chunk.offset === 0) {
      this.#isReading = false;
      this.index = chunk.index;
      this.#term = tail.termAt(chunk.index);
      assert(this.#term > 0, 'the term of a snapshot is known');
      this.#sendClaim(chunk);
    } else if (chunk.index > this.index) ended(null);
    else if (chunk.offset === this.#bytes) {
      this.#isReading = false;
      this.#put(chunk);
    }
  }

  /** Called for each batch that this process accepts. */
  follow(batch: string): void {
    this.#followed?.add(batch);
  }

  /** Continues if this process has reached the head that the claim has read. */
  confirmLog(): void {
    const { tail, ended } = this.#options;
    if (this.#unconfirmed === null || tail.head.index < this.#unconfirmed.head.index) return;
    const { head, next } = this.#unconfirmed;
    const isFollowed = this.#followed?.has(head.batch) === true;
    this.#unconfirmed = null;
    this.#followed = null;
    if (isFollowed) next();
    else ended({ kind: 'compacted', message: 'etcd no longer has the log that this process follows' });
  }

  #claim(): UploadClaim {
    return { index: this.index, name: this.name, chunks: this.#chunks };
  }

  #isClaimed(): Comparison {
    return { key: keys.upload, value: encodeUploadClaim(this.#claim()) };
  }

  #readNext(): void {
    this.#isReading = true;
    const read = { to: READER, index: this.index, offset: this.#bytes, length: CHUNK_BYTES };
    this.#options.outbox.toStore({ kind: 'snapshotRead', read });
  }

  #sendClaim(first: SnapshotChunk): void {
    const { tail, maintenance, published, ended, stateMachine } = this.#options;
    this.#followed = new Set([tail.head.batch]);
    const txn = {
      compare: [tail.sameLog, { key: keys.upload, value: null }, isPublished(published())],
      then: [put(keys.upload, encodeUploadClaim(this.#claim())), get(keys.head)],
      else: [get(keys.head)],
    };
    this.#request(txn, ({ succeeded, found, revision }) => {
      const head = decodeHead(found[0], stateMachine);
      const next = (): void => {
        tail.existsAt(revision);
        if (succeeded) this.#put(first);
        else ended(null);
      };
      this.#unconfirmed = { head, next };
      maintenance.sawHead(head.index, tail.head);
      this.confirmLog();
    });
  }

  #put({ bytes, done }: SnapshotChunk): void {
    const { maintenance, ended } = this.#options;
    const counted = encodeUploadClaim({ ...this.#claim(), chunks: this.#chunks + 1 });
    const then = [put(chunkKey(this, this.#chunks), bytes), put(keys.upload, counted)];
    maintenance.grew(bytes.length);
    this.#request({ compare: [this.#isClaimed()], then, else: [] }, ({ succeeded }) => {
      if (!succeeded) {
        ended(null);
        return;
      }
      this.#chunks += 1;
      this.#bytes += bytes.length;
      if (done) this.#publish();
      else this.#readNext();
    });
  }

  #publish(): void {
    const { outbox, learn, cut, ended, stateMachine } = this.#options;
    const { index, name } = this;
    const record = { index, term: this.#term, name, chunks: this.#chunks, bytes: this.#bytes };
    const { firstKept, bytes: trailingBytes } = cut(index);
    const then: KvOperation[] = [
      put(keys.snapshot, encodeSnapshotRecord(record)),
      put(keys.trailingBytes, encodeJson({ bytes: trailingBytes })),
      { kind: 'delete', key: keys.upload },
      { kind: 'delete', key: chunksFrom(0), to: chunksFrom(index) },
      { kind: 'delete', key: logKey(0), to: logKey(firstKept) },
      { kind: 'delete', key: hashesKey(0), to: hashesKey(firstKept) },
    ];
    outbox.request(
      { compare: [this.#isClaimed()], then, else: [get(keys.snapshot)] },
      {
        // The watch may have reported this very snapshot, which has ended the attempt.
        answered: ({ succeeded, found }) => {
          learn(succeeded ? record : decodeSnapshotRecord(found[0]));
          if (succeeded && stateMachine === undefined) deleteOwnKeys(outbox, keys.answers);
          if (!this.#isAbandoned) ended(null);
        },
        failed: (failure) => this.#isAbandoned || ended(failure),
      },
    );
  }

  #request(txn: Txn, answered: (result: TxnResult) => void): void {
    const { outbox, ended } = this.#options;
    outbox.request(txn, {
      answered: (result) => this.#isAbandoned || answered(result),
      failed: (failure) => this.#isAbandoned || ended(failure),
    });
  }
}

/** Deletes a claim that still has this value, with its chunks. It puts nothing, so a full etcd performs it too. */
export function releaseClaim(value: Uint8Array, claim: UploadClaim | null): Txn {
  const then: KvOperation[] = [{ kind: 'delete', key: keys.upload }];
  if (claim !== null) then.push({ kind: 'delete', key: chunksOf(claim), to: afterAll(chunksOf(claim)) });
  return { compare: [{ key: keys.upload, value }], then, else: [] };
}

function isPublished(record: SnapshotRecord | null): Comparison {
  return { key: keys.snapshot, value: record === null ? null : encodeSnapshotRecord(record) };
}
