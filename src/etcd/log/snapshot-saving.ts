/**
 * Writes snapshots of the store here to etcd, chunk by chunk, and trims the log before them. The controller saves
 * every snapshot of its store, and the other processes those that their store demands. A snapshot exists once a
 * transaction names it. Chunks of an interrupted attempt are deleted with the next one.
 */
import type { StoreToEngine } from '../../consensus/engine.js';
import type { KvFailure } from './kv.js';
import { get, put, unconditional } from './kv.js';
import type { SnapshotRecord } from './layout.js';
import {
  chunkKey,
  chunksFrom,
  decodeSnapshotRecord,
  encodeJson,
  encodeSnapshotRecord,
  hashesKey,
  keys,
  logKey,
} from './layout.js';
import type { LogTail } from './log-tail.js';
import type { Outbox } from './outbox.js';
import type { EtcdLogConfig } from './inputs.js';
import { deleteOwnKeys } from './own-keys.js';
import type { TrailingLog } from './trailing-log.js';
import type { Maintenance } from './maintenance.js';

const CHUNK_BYTES = 512 * 1024;
/** A placeholder member, since the store expects snapshot reads to name one. */
const READER = { id: 0, incarnation: '' };

type SnapshotChunk = Extract<StoreToEngine, { readonly kind: 'snapshotChunk' }>;

/** `name`: unique for each attempt. */
interface Saving {
  readonly index: number;
  readonly name: string;
  chunks: number;
  bytes: number;
}

export interface SnapshotSavingOptions extends Pick<EtcdLogConfig, 'writer' | 'stateMachine'> {
  readonly outbox: Outbox;
  readonly trailing: TrailingLog;
  readonly tail: LogTail;
  readonly maintenance: Maintenance;
  readonly failed: (failure: KvFailure) => void;
}

export class SnapshotSaving {
  readonly #options: SnapshotSavingOptions;
  /** The newest snapshot in etcd. */
  #record: SnapshotRecord | null = null;
  /** The snapshot being saved: its index, and how much of it is in etcd. */
  #saving: Saving | null = null;
  #attempts = 0;
  /** The index of the last snapshot that the store here has taken. */
  #durable = 0;
  #demanded = 0;

  constructor(options: SnapshotSavingOptions) {
    this.#options = options;
  }

  get record(): SnapshotRecord | null {
    return this.#record;
  }

  /** Whether the store here has a newer snapshot than etcd. */
  get isAhead(): boolean {
    return this.#durable > this.#savedIndex;
  }

  /** Called with any snapshot that is or was in etcd. */
  learn(record: SnapshotRecord | null): void {
    if (record === null || record.index <= this.#savedIndex) return;
    const { outbox, tail, trailing, maintenance } = this.#options;
    const { index, bytes } = record;
    this.#record = record;
    if (this.#saving !== null && this.#saving.index <= index) this.abandon();
    tail.forgetTermsBefore(index);
    trailing.forgetBefore(index);
    maintenance.grew(bytes);
    outbox.toStore({ kind: 'snapshotSaved', index, bytes });
  }

  abandon(): void {
    this.#saving = null;
  }

  /** Called when the local store has taken a snapshot at `index`. */
  offer(index: number): void {
    this.#durable = index;
  }

  demand(index: number): void {
    this.#demanded = index;
  }

  /** Also saves snapshots from before this process led, and interrupted ones. */
  saveIfDue(leads: boolean): void {
    if (this.#saving !== null || (leads ? this.#durable : this.#demanded) <= this.#savedIndex) return;
    this.#readNext(this.#begin(this.#durable));
  }

  get #savedIndex(): number {
    return this.#record?.index ?? 0;
  }

  /** The store may have a newer snapshot by now, and then begins with that. */
  takeChunk({ index, offset, bytes, done }: SnapshotChunk): void {
    // The chunk belongs to an earlier attempt that was abandoned.
    if (this.#saving === null || index < this.#saving.index) return;
    const isLater = index > this.#saving.index;
    // Begin a new attempt, so that responses about the previous one do not count.
    const saving = isLater ? this.#begin(index) : this.#saving;
    if (offset !== saving.bytes) {
      if (isLater) this.#readNext(saving);
      return;
    }
    const { outbox, failed } = this.#options;
    const chunk = put(chunkKey(saving, saving.chunks), bytes);
    saving.chunks += 1;
    saving.bytes += bytes.length;
    outbox.request(unconditional(chunk), {
      answered: () => {
        if (this.#saving !== saving) return;
        if (done) this.#finish(saving);
        else this.#readNext(saving);
      },
      failed,
    });
  }

  #begin(index: number): Saving {
    this.#attempts += 1;
    const saving = { index, name: `${this.#options.writer}.${this.#attempts}`, chunks: 0, bytes: 0 };
    this.#saving = saving;
    return saving;
  }

  #readNext({ index, bytes }: Saving): void {
    const read = { to: READER, index, offset: bytes, length: CHUNK_BYTES };
    this.#options.outbox.toStore({ kind: 'snapshotRead', read });
  }

  /** Has no effect if another process has saved a snapshot meanwhile, and is repeated if that one is older. */
  #finish(saving: Saving): void {
    const { index, name, chunks, bytes } = saving;
    const { outbox, trailing, tail, failed, stateMachine } = this.#options;
    const record = { index, term: tail.termAt(index), name, chunks, bytes };
    const before = this.#record;
    const { firstKept, bytes: trailingBytes } = trailing.cut(index);
    outbox.request(
      {
        compare: [{ key: keys.snapshot, value: before === null ? null : encodeSnapshotRecord(before) }],
        then: [
          put(keys.snapshot, encodeSnapshotRecord(record)),
          put(keys.trailingBytes, encodeJson({ bytes: trailingBytes })),
          { kind: 'delete', key: chunksFrom(0), to: chunksFrom(index) },
          { kind: 'delete', key: logKey(0), to: logKey(firstKept) },
          { kind: 'delete', key: hashesKey(0), to: hashesKey(firstKept) },
        ],
        else: [get(keys.snapshot)],
      },
      {
        answered: ({ succeeded, found }) => {
          this.learn(succeeded ? record : decodeSnapshotRecord(found[0]));
          if (succeeded && stateMachine === undefined) deleteOwnKeys(outbox, keys.answers);
          if (this.#saving !== saving) return;
          if (this.#record === before) failed({ kind: 'compacted', message: 'the newest snapshot is gone' });
          else this.#finish(saving);
        },
        failed,
      },
    );
  }
}
