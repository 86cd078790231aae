/** The logs of one broker on its disk: their names, their checkpoints, the space that they take, and their failures. */
import { closingOnFailure, type Disk } from '../../consensus/storage/disk.ts';
import { ClusterError } from '../../base/errors/errors.ts';
import { ErrorCode, type ErrorNumber } from '../protocol/error-codes.ts';
import { Checkpoints, type Checkpoint } from './log/checkpoints.ts';
import { SyncFailed } from './log/flushing.ts';
import { limitOpenFiles } from './log/open-files.ts';
import { PartitionLog } from './log/partition-log.ts';
import type { PartitionKey, PartitionState } from './log/partition-state.ts';
import { expire, type RetentionTurn } from './log/retention.ts';
import type { Replica } from './replication/replica.ts';
import type { BrokerOptions, BrokerShell } from './shell.ts';

const LOGS_NAME = /^logs\.(.+)$/;
const MAX_FILE_NAME = 255;
const MAX_SHOWN_PROBLEMS = 10;
const NO_SPACE: readonly unknown[] = ['ENOSPC', 'EDQUOT', 'EFBIG'];
/** A failure of the disk counts as over after this time, or when its partition is written again or deleted. */
const FAILURE_LASTS_MS = 60_000;

interface Failure {
  /** Null: it concerns no single partition. */
  readonly key: PartitionKey | null;
  readonly message: string;
  readonly at: number;
}

export class LogFolder {
  /** The partitions whose logs must be reopened, since their files no longer match the broker's in-memory state. */
  readonly broken = new Set<PartitionKey>();
  readonly #options: BrokerOptions;
  readonly #shell: BrokerShell;
  readonly #disk: Disk;
  readonly #checkpoints: Checkpoints;
  readonly #damages = new Map<PartitionKey, string>();
  readonly #losses = new Map<PartitionKey, string>();
  /** The paths found in the folder at startup, keyed by their lower-case form. */
  readonly #found = new Map<string, string>();
  #failure: Failure | null = null;
  /** The size of all logs, counted again at each check of retention. */
  #bytes = 0;
  /** A write has found no space, and none was freed since. */
  #isFull = false;

  constructor(options: BrokerOptions, disk: Disk, shell: BrokerShell) {
    this.#options = options;
    this.#shell = shell;
    this.#disk = limitOpenFiles(disk);
    this.#checkpoints = new Checkpoints(disk, options.folder, (id = options.incarnationId) => {
      const names = disk.list(options.folder);
      for (const path of names.map((name) => `${options.folder}/${name}`)) this.#found.set(path.toLowerCase(), path);
      return nameLogs(disk, options.folder, names, id);
    });
  }

  /** Distinguishes these logs from earlier ones of the same broker. */
  get id(): string {
    return this.#checkpoints.logsId;
  }

  get problems(): readonly string[] {
    const all = [
      ...(this.#failure === null ? [] : [this.#failure.message]),
      ...this.#damages.values(),
      ...this.#losses.values(),
    ];
    const more = all.length - MAX_SHOWN_PROBLEMS;
    return more > 0 ? [...all.slice(0, MAX_SHOWN_PROBLEMS), `its log names ${more} more partitions`] : all;
  }

  /** Logs damage and shows it in the status. A null `damage` clears it. */
  report(state: PartitionState, damage: string | null): void {
    if (damage === null) this.#damages.delete(state.key);
    else this.#record(this.#damages, state, damage);
  }

  /** The status shows a loss until the partition is deleted or the broker restarts. */
  reportLoss(state: PartitionState, loss: string): void {
    this.#record(this.#losses, state, loss);
  }

  #record(known: Map<PartitionKey, string>, { key, topic, partition }: PartitionState, problem: string): void {
    const message = `partition ${topic}-${partition} ${problem}`;
    if (known.get(key) !== message) this.#shell.log('error', message, { topic, partition });
    known.set(key, message);
  }

  /** Runs a disk operation. Returns undefined if the disk has failed or the log is damaged. Throws `SyncFailed`. */
  attempt<Result>(
    owner: (Pick<Replica, 'state'> & Partial<Pick<Replica, 'log'>>) | null,
    use: () => Result,
  ): Result | undefined {
    const key = owner === null ? null : owner.state.key;
    const log = owner?.log;
    if (key !== null && log !== undefined && this.broken.has(key)) return undefined;
    try {
      return use();
    } catch (error) {
      this.#handle(error, key, log?.isHalfChanged === true);
      return undefined;
    }
  }

  /** The error code for a failed read. After corruption, clients must find the replica that takes over. */
  errorOf({ state }: Replica): ErrorNumber {
    return this.broken.has(state.key) ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.KAFKA_STORAGE_ERROR;
  }

  #handle(error: unknown, key: PartitionKey | null, isHalfChanged: boolean): void {
    if (!(error instanceof ClusterError && ['StorageFailed', 'CorruptLog'].includes(error.code))) throw error;
    if (error instanceof SyncFailed) throw error;
    const cause = error.details['cause'];
    if (key !== null && (isHalfChanged || error.code === 'CorruptLog' || cause === 'ENOENT')) this.broken.add(key);
    this.#isFull ||= NO_SPACE.includes(cause);
    this.#fail(key, `${error.code}: ${error.message}`);
  }

  #fail(key: PartitionKey | null, message: string): void {
    if (this.#failure === null) this.#shell.log('error', message, {});
    this.#failure = { key, message, at: this.#shell.now() };
  }

  #recover(key: PartitionKey): void {
    if (this.#failure?.key === key || this.#failure?.key === null) this.#failure = null;
  }

  // ------------------------------------------------------------ logs

  open(state: PartitionState, willShrink: () => void): { readonly log: PartitionLog; readonly checkpoint: Checkpoint } {
    this.#removeNamesake(this.#pathOf(state));
    const checkpoint = this.#checkpoints.get(state.key);
    const options = { expected: checkpoint.bounds, isCompacted: state.compaction !== null, willShrink };
    const open = (verifiesAll: boolean): PartitionLog =>
      new PartitionLog(this.#disk, this.#pathOf(state), { ...options, verifiesAll });
    let log = open(this.broken.has(state.key));
    if (log.damage !== null && !this.broken.has(state.key)) {
      log.close();
      log = open(true);
    }
    closingOnFailure(log, () => log.syncFrom(checkpoint.highWatermark, state));
    if (this.broken.delete(state.key)) this.#recover(state.key);
    if (log.damage !== null) this.report(state, `is damaged or incomplete in ${this.#pathOf(state)}`);
    return { log, checkpoint };
  }

  remove(state: PartitionState): void {
    for (const known of [this.#checkpoints, this.#damages, this.#losses, this.broken]) known.delete(state.key);
    this.#recover(state.key);
    this.attempt(null, () => this.#disk.remove(this.#pathOf(state)));
  }

  /** Deletes the logs of topics that were deleted or moved away while this broker was down. */
  keepOnly(states: readonly PartitionState[]): void {
    const { folder } = this.#options;
    const known = new Set(states.flatMap((state) => [state.key, this.#pathOf(state)]));
    for (const key of this.#checkpoints.keys()) if (!known.has(key)) this.#checkpoints.delete(key);
    this.attempt(null, () => {
      for (const name of this.#disk.list(folder)) {
        if (!known.has(`${folder}/${name}`) && !LOGS_NAME.test(name)) this.#disk.remove(`${folder}/${name}`);
      }
    });
  }

  /**
   * Updates a replica's checkpoint. A damaged replica keeps its old one, so that the damage is still known after a
   * restart.
   */
  note({ state, log, highWatermark, isDamaged }: Replica, isShrinking = false): void {
    if (isDamaged || this.broken.has(state.key)) return;
    this.#checkpoints.set(state.key, { highWatermark, bounds: isShrinking ? null : log });
    if (isShrinking) this.writeCheckpoints();
  }

  writeCheckpoints(): void {
    this.attempt(null, () => this.#checkpoints.write());
  }

  close(): void {
    this.#checkpoints.close();
  }

  /**
   * Removes a deleted topic's log whose path differs from this one only in case. Windows and macOS would otherwise open
   * the old log.
   */
  #removeNamesake(path: string): void {
    const found = this.#found.get(path.toLowerCase());
    if (found !== undefined && found !== path) this.#disk.remove(found);
    this.#found.delete(path.toLowerCase());
  }

  /** The log's path. It contains the topic id, so a later topic of the same name gets a new log. */
  #pathOf({ topic, partition, topicId }: PartitionState): string {
    const ending = `-${partition}.${topicId}`;
    return `${this.#options.folder}/${topic.slice(0, MAX_FILE_NAME - ending.length)}${ending}`;
  }

  // ------------------------------------------------------------ space

  /** The size of the disk, or of the memory for logs, and how much of it is free. -1: that is unknown. */
  get space(): { readonly totalBytes: number; readonly usableBytes: number } {
    const { maxLogBytes } = this.#options;
    if (maxLogBytes < Infinity) return { totalBytes: maxLogBytes, usableBytes: Math.max(0, maxLogBytes - this.#bytes) };
    return this.#shell.diskSpace?.() ?? { totalBytes: -1, usableBytes: -1 };
  }

  /** Whether the logs may grow by this many bytes. Only retention deletes acknowledged messages to make space. */
  hasRoom(bytes: number): boolean {
    const { maxLogBytes } = this.#options;
    if (this.#bytes + bytes <= maxLogBytes) return true;
    this.#isFull = true;
    this.#fail(null, `StorageFailed: its ${maxLogBytes} bytes of memory are full; delete messages, or use a dataDir`);
    return false;
  }

  grew({ key }: PartitionState, bytes: number): void {
    this.#bytes += bytes;
    if (bytes < 0) this.#isFull = false;
    if (bytes !== 0) this.#recover(key);
  }

  expire(replicas: Iterable<Replica>, turn: RetentionTurn = 'frequent'): void {
    const unixMs = this.#shell.unixMs();
    const isFull = this.#isFull;
    const before = this.#bytes;
    if (this.#failure !== null && this.#shell.now() - this.#failure.at > FAILURE_LASTS_MS) this.#failure = null;
    this.#bytes = 0;
    for (const replica of replicas) {
      const { log, state, highWatermark, isWhole } = replica;
      const tick = (): void => {
        log.tick(unixMs, state);
        if (isWhole) expire(log, state, { unixMs, highWatermark, isFull, turn });
      };
      if (log.bytes > 0) this.attempt(replica, tick);
      this.#bytes += log.bytes;
    }
    if (this.#bytes < before || this.#failure === null) this.#isFull = false;
  }
}

/** The id of the logs is stored as the name of an empty file in their folder, which makes writing it atomic. */
function nameLogs(disk: Disk, folder: string, names: readonly string[], id: string): string {
  for (const name of names) {
    const [, known] = LOGS_NAME.exec(name) ?? [];
    if (known !== undefined) return known;
  }
  disk.makeFolder(folder);
  disk.open(`${folder}/logs.${id}`, 'create').close();
  disk.syncFolder(folder);
  return id;
}
