/**
 * Catches up with the log: reads the missing entries from etcd until there are none, or first loads the newest snapshot
 * if they were trimmed. This runs again after every interruption, so it always finds what happened in between. Each
 * read is one transaction, so that head, log and snapshot match.
 */
import type { SnapshotWrite } from '../../consensus/raft/messages.js';
import { batchFrom, listBatchesUpTo } from './containing-batch.js';
import type { EtcdLogConfig } from './inputs.js';
import type { KeyValue, KvFailure, KvOperation, TxnResult } from './kv.js';
import { get, unconditional } from './kv.js';
import type { CompactionRecord, Head, SnapshotRecord } from './layout.js';
import {
  afterAll,
  afterIndexes,
  afterKey,
  chunkKey,
  decodeBatch,
  decodeCompactionRecord,
  decodeHead,
  decodeSnapshotRecord,
  decodeTrailingBytes,
  ForeignLog,
  hashesKey,
  keys,
  logKey,
  noMembers,
  UnreadableLog,
} from './layout.js';
import type { LogTail } from './log-tail.js';
import type { Outbox } from './outbox.js';
import { isOwnKey, overlapChecks, type OverlapCheck } from './own-keys.js';
import type { TrailingLog } from './trailing-log.js';

/** The number of batches in one read is chosen to give about this many bytes, judging by the previous read. */
const BYTES_PER_READ = 4 * 1024 * 1024;
const MAX_BATCHES_PER_READ = 1_024;
const FIRST_BATCHES_PER_READ = 2;
/** The number of batches grows by at most this factor, and shrinks by it after a read that failed. */
const READ_FACTOR = 8;
/** etcd limits a range only by its number of keys, so a larger response is abandoned when it begins. */
const MAX_BYTES_PER_READ = 2 * BYTES_PER_READ;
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
  readonly compaction: CompactionRecord | null;
  readonly calls: readonly KeyValue[];
}

interface Read extends JoinedLog {
  readonly head: Head;
  readonly log: readonly KeyValue[];
  readonly hashes: readonly KeyValue[];
  readonly trailingBytes: number;
}

export interface JoiningOptions extends Pick<
  EtcdLogConfig,
  'prefix' | 'stateMachine' | 'startsFromSnapshot' | 'checksResults'
> {
  readonly outbox: Outbox;
  readonly tail: LogTail;
  readonly trailing: TrailingLog;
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
  #trailingBytes = 0;
  /** What must still be checked if the prefix has no log. */
  readonly #overlapChecks: OverlapCheck[];

  constructor(options: JoiningOptions) {
    this.#options = options;
    this.#overlapChecks = overlapChecks(options.prefix);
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
    const { outbox, backlog, failed } = this.#options;
    if (!this.#due || this.#isReading || !(this.#needsSnapshot ? backlog.empty : backlog.hasRoom)) return;
    this.#due = false;
    this.#isReading = true;
    const limit = this.#batches > 1 ? { maxResponseBytes: MAX_BYTES_PER_READ } : {};
    outbox.request(
      { ...unconditional(...this.#reads()), ...limit },
      {
        answered: (result) => {
          this.#isReading = false;
          this.#onRead(toRead(result, this.#options.stateMachine));
        },
        failed: (failure) => {
          this.#batches = Math.ceil(this.#batches / READ_FACTOR);
          this.#isReading = false;
          if (failure.kind === 'tooLarge') this.#due = true;
          else failed(failure);
        },
      },
    );
  }

  /** In the order of `toRead`. Only the metadata has calls, and only a user's state machine has hashes. */
  #reads(): KvOperation[] {
    const { tail, stateMachine, checksResults } = this.#options;
    const limit = this.#batches;
    const reads = [keys.head, keys.snapshot, keys.controller, keys.compaction, keys.trailingBytes].map((key) =>
      get(key),
    );
    reads.push(get(logKey(tail.head.index + 1), { to: afterIndexes(keys.log), limit }));
    if (stateMachine === undefined) reads.push(get(keys.calls, { to: afterAll(keys.calls), limit: CALLS_PER_READ }));
    else if (checksResults === true) reads.push(get(this.#hashesFrom, { to: afterIndexes(keys.hashes), limit }));
    return reads;
  }

  #onRead(read: Read): void {
    const { tail, startsFromSnapshot } = this.#options;
    const { head, snapshot } = read;
    if (head.index < tail.head.index) {
      throw new UnreadableLog(
        `the log ends at ${head.index} but previously ended at ${tail.head.index}, so it was replaced`,
      );
    }
    this.#trailingBytes = read.trailingBytes;
    const [check] = this.#overlapChecks;
    if (head.index === 0 && check !== undefined) this.#checkOverlap(check);
    else if (startsFromSnapshot === true && tail.head.index === 0 && snapshot !== null) this.#load(snapshot);
    else this.#take(read);
  }

  #checkOverlap({ txn, refusal }: OverlapCheck): void {
    const { outbox, failed } = this.#options;
    const pass = (): void => {
      this.#overlapChecks.shift();
      this.#due = true;
    };
    outbox.request(txn, {
      answered: (result) => {
        const reason = refusal(result);
        if (reason !== null) throw new ForeignLog(reason);
        pass();
      },
      failed: (failure) => (failure.kind === 'refused' ? pass() : failed(failure)),
    });
  }

  #take(read: Read): void {
    const { tail, joined } = this.#options;
    const { head, snapshot, log, hashes } = read;
    const before = tail.head.index;
    const hasMoreHashes = this.#takeHashes(hashes);
    this.#takeBatches(log, hashes);
    const isAtEnd = tail.head.index === head.index;
    if (isAtEnd && !hasMoreHashes) {
      tail.confirmEnd(head);
      joined(read);
    } else if (isAtEnd || tail.head.index > before) {
      this.#due = true;
    } else if (snapshot?.index === before) {
      this.#takeRestOfBatch(before + 1);
    } else {
      this.#load(snapshot);
    }
  }

  /** For a snapshot within a batch. If a later snapshot replaces it meanwhile, the next read finds that. */
  #takeRestOfBatch(index: number): void {
    const { outbox, tail, stateMachine, failed } = this.#options;
    const take = ({ found }: TxnResult): void => {
      const stored = found[0]?.[0];
      if (stored !== undefined) {
        const rest = batchFrom(decodeBatch(stored, stateMachine), index);
        if (rest === null) throw missingEntry(index);
        tail.accept(rest);
      }
      this.#due = true;
    };
    outbox.request(unconditional(listBatchesUpTo(index), get(keys.snapshot)), {
      answered: ({ found: [batches, snapshots] }) => {
        const key = batches?.at(-1)?.key;
        if (decodeSnapshotRecord(snapshots)?.index !== index - 1) this.#due = true;
        else if (key === undefined) throw missingEntry(index);
        else outbox.request(unconditional(get(key)), { answered: take, failed });
      },
      failed,
    });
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
    const count = Math.max(log.length, hashes.length);
    const wanted = Math.min(Math.floor((count * BYTES_PER_READ) / bytes), READ_FACTOR * this.#batches);
    if (count > 0) this.#batches = Math.min(Math.max(wanted, 1), MAX_BATCHES_PER_READ);
  }

  /** Loads the snapshot in place of the missing entries. */
  #load(snapshot: SnapshotRecord | null): void {
    const next = this.#options.tail.head.index + 1;
    if (snapshot === null || snapshot.index < next) throw missingEntry(next);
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
    this.#options.trailing.restored({ lastIndex: index, bytes: this.#trailingBytes });
    this.#hashesFrom = hashesKey(index + 1);
    this.#due = true;
  }
}

function missingEntry(index: number): UnreadableLog {
  return new UnreadableLog(`entry ${index} is missing from the log`);
}

function toRead({ found, revision }: TxnResult, stateMachine: string | undefined): Read {
  const [heads, snapshots, controllers, compactions, trailings, log = [], last = []] = found;
  return {
    revision,
    head: decodeHead(heads, stateMachine),
    snapshot: decodeSnapshotRecord(snapshots),
    controller: controllers?.[0],
    compaction: decodeCompactionRecord(compactions?.[0]),
    trailingBytes: decodeTrailingBytes(trailings?.[0]),
    log: log.filter(isOwnKey),
    calls: stateMachine === undefined ? last : [],
    hashes: stateMachine === undefined ? [] : last,
  };
}
