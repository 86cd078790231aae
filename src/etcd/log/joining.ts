/**
 * Catches up with the log: reads the missing entries from etcd until there are none, or first loads the newest snapshot
 * if they were trimmed. This runs again after every interruption, so it always finds what happened in between. Each
 * read is one transaction, so that head, log and snapshot match.
 */
import type { SnapshotWrite } from '../../consensus/raft/messages.js';
import type { EtcdLogConfig } from './inputs.js';
import type { KeyValue, KvFailure, TxnResult } from './kv.js';
import { get, unconditional } from './kv.js';
import type { SnapshotRecord } from './layout.js';
import {
  afterAll,
  afterIndexes,
  afterKey,
  chunkKey,
  decodeBatch,
  decodeHead,
  decodeSnapshotRecord,
  hashesKey,
  keys,
  logKey,
  noMembers,
  UnreadableLog,
} from './layout.js';
import type { LogTail } from './log-tail.js';
import type { Outbox } from './outbox.js';

/** The number of batches in one read is chosen to give about this many bytes, judging by the previous read. */
const BYTES_PER_READ = 4 * 1024 * 1024;
const MAX_BATCHES_PER_READ = 1_024;
const FIRST_BATCHES_PER_READ = 8;
/** The limit on forwarded calls in one read. Further calls wait until their senders repeat them. */
const CALLS_PER_READ = 256;
/** Hashes follow their entries, so an interruption may have lost those of this many accepted entries. */
const REREAD_HASHES = 1_000;

/** What the last read found when nothing was missing any more. */
export interface JoinedLog {
  /** Later changes arrive in a watch that begins with the next revision. */
  readonly revision: number;
  readonly controller: KeyValue | undefined;
  readonly snapshot: SnapshotRecord | null;
  readonly calls: readonly KeyValue[];
}

export interface JoiningOptions extends Pick<EtcdLogConfig, 'stateMachine' | 'startsFromSnapshot' | 'checksResults'> {
  readonly outbox: Outbox;
  readonly tail: LogTail;
  /**
   * Entries that were read and that the store has not taken yet: whether there is space for more, and whether there are
   * none.
   */
  readonly backlog: { readonly hasRoom: boolean; readonly empty: boolean };
  readonly readHashes: (stored: readonly KeyValue[]) => void;
  readonly joined: (log: JoinedLog) => void;
  readonly failed: (failure: KvFailure) => void;
}

export class Joining {
  readonly #options: JoiningOptions;
  #batches = FIRST_BATCHES_PER_READ;
  /** The first key of the hashes that were not read yet. */
  #hashesFrom = '';
  #isReading = false;
  /** Whether the next read is due as soon as the backlog has space. */
  #due = false;
  /** A snapshot must be loaded, after the store has taken all earlier entries. */
  #needsSnapshot = false;
  /** The snapshot that the store is restoring. */
  #restoring: SnapshotRecord | null = null;

  constructor(options: JoiningOptions) {
    this.#options = options;
  }

  begin(): void {
    this.#isReading = false;
    this.#due = this.#restoring === null;
    this.#hashesFrom = hashesKey(Math.max(0, this.#options.tail.head.index - REREAD_HASHES));
  }

  stop(): void {
    this.#isReading = false;
    this.#due = false;
  }

  flush(): void {
    const { outbox, tail, backlog, failed, checksResults } = this.#options;
    if (!this.#due || this.#isReading || !(this.#needsSnapshot ? backlog.empty : backlog.hasRoom)) return;
    this.#due = false;
    this.#isReading = true;
    const log = get(logKey(tail.head.index + 1), { to: afterAll(keys.log), limit: this.#batches });
    const calls = get(keys.calls, { to: afterAll(keys.calls), limit: CALLS_PER_READ });
    const hashes = get(this.#hashesFrom, { to: afterIndexes(keys.hashes), limit: this.#batches });
    const reads = [get(keys.head), log, get(keys.snapshot), get(keys.controller), calls];
    outbox.request(unconditional(...reads, ...(checksResults === true ? [hashes] : [])), {
      answered: (result) => {
        this.#isReading = false;
        this.#onRead(result);
      },
      failed,
    });
  }

  #onRead({ found, revision }: TxnResult): void {
    const [heads, log = [], snapshots, controllers = [], calls = [], hashes = []] = found;
    const { tail, joined, stateMachine } = this.#options;
    const head = decodeHead(heads, stateMachine);
    const snapshot = decodeSnapshotRecord(snapshots);
    if (head.index < tail.head.index) {
      throw new UnreadableLog(
        `the log ends at ${head.index} but previously ended at ${tail.head.index}, so it was replaced`,
      );
    }
    const before = tail.head.index;
    if (this.#startsFrom(snapshot)) {
      this.#load(snapshot);
      return;
    }
    const hasMoreHashes = this.#takeHashes(hashes);
    this.#takeBatches(log, hashes);
    const isAtEnd = tail.head.index === head.index;
    if (isAtEnd && !hasMoreHashes) {
      tail.confirmEnd(head);
      joined({ revision, controller: controllers[0], snapshot, calls });
    } else if (isAtEnd || tail.head.index > before) {
      this.#due = true;
    } else {
      this.#load(snapshot);
    }
  }

  #startsFrom(snapshot: SnapshotRecord | null): boolean {
    const { tail, startsFromSnapshot } = this.#options;
    return startsFromSnapshot === true && tail.head.index === 0 && snapshot !== null;
  }

  /** Returns true if more may follow. */
  #takeHashes(hashes: readonly KeyValue[]): boolean {
    const last = hashes.at(-1);
    if (last !== undefined) this.#hashesFrom = afterKey(last.key);
    this.#options.readHashes(hashes);
    return hashes.length === this.#batches;
  }

  #takeBatches(log: readonly KeyValue[], hashes: readonly KeyValue[]): void {
    const { tail, stateMachine } = this.#options;
    for (const stored of log) tail.accept(decodeBatch(stored, stateMachine));
    tail.forgetAhead();
    const bytes = [...log, ...hashes].reduce((sum, { value }) => sum + value.length, 1);
    const wanted = Math.floor((log.length * BYTES_PER_READ) / bytes);
    if (log.length > 0) this.#batches = Math.min(Math.max(wanted, 1), MAX_BATCHES_PER_READ);
  }

  /** Loads the snapshot in place of the missing entries. */
  #load(snapshot: SnapshotRecord | null): void {
    const next = this.#options.tail.head.index + 1;
    if (snapshot === null || snapshot.index < next) throw new UnreadableLog(`entry ${next} is missing from the log`);
    if (!this.#options.backlog.empty) {
      this.#needsSnapshot = true;
      this.#due = true;
      return;
    }
    this.#needsSnapshot = false;
    this.#loadChunk(snapshot, 0, 0);
  }

  #loadChunk(snapshot: SnapshotRecord, chunk: number, offset: number): void {
    const { outbox, failed } = this.#options;
    outbox.request(unconditional(get(chunkKey(snapshot, chunk))), {
      answered: ({ found }) => {
        const bytes = found[0]?.[0]?.value;
        // The chunk is gone because a newer snapshot has replaced this one, so read again.
        if (bytes === undefined) this.#due = true;
        else this.#takeChunk(snapshot, chunk, { offset, bytes });
      },
      failed,
    });
  }

  #takeChunk(snapshot: SnapshotRecord, chunk: number, { offset, bytes }: { offset: number; bytes: Uint8Array }): void {
    const done = chunk + 1 === snapshot.chunks;
    const end = offset + bytes.length;
    if (done && end !== snapshot.bytes) {
      throw new UnreadableLog(`the snapshot at ${snapshot.index} has ${end} bytes, not ${snapshot.bytes}`);
    }
    const { index, term } = snapshot;
    const write: SnapshotWrite = {
      snapshot: { index, term, configuration: noMembers },
      offset,
      bytes: new Uint8Array(bytes),
      done,
    };
    this.#options.outbox.toStore({ kind: 'snapshotWrite', write });
    if (done) this.#restoring = snapshot;
    else this.#loadChunk(snapshot, chunk + 1, end);
  }

  /** Called when the store has restored the snapshot, or has failed to. */
  restored(index: number, ok: boolean): void {
    const snapshot = this.#restoring;
    if (snapshot?.index !== index) return;
    this.#restoring = null;
    if (!ok) throw new UnreadableLog(`this state machine cannot restore the snapshot at ${index}`);
    this.#options.tail.restored(snapshot);
    this.#hashesFrom = hashesKey(index + 1);
    this.#due = true;
  }
}
