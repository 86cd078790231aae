/**
 * Ends a process whose state is not the prefix's own after `takeSnapshot({ force: true })`. The force cannot tell a
 * paused process from a stopped one, so it marks the batch that claims its term. No process appends or uploads before
 * it has followed the log, so each one either sees that batch first, or loads a later snapshot in its place.
 */
import { ClusterError } from '../../base/errors/errors.ts';
import type { EtcdLogConfig } from './inputs.ts';
import { isSavedBy, UnreadableLog, type LogBatch, type SnapshotRecord } from './layout.ts';
import { ADVICE } from '../../base/errors/advice.ts';

class ReplacedState extends UnreadableLog {
  override toClusterError(): ClusterError {
    return new ClusterError('Stopped', `${this.message} Restart this process, so that it loads the state from etcd.`, {
      reason: 'forcedSnapshot',
    });
  }
}

const FORCED_BY_OTHER = `Another process has called ${ADVICE.forceMethod}, so this process's state no longer counts.`;
const SAVED_BY_OTHER = `Another process has saved its state before ${ADVICE.forceMethod} in this one could. Stop all others first.`;

export class ForcedState {
  readonly #config: Pick<EtcdLogConfig, 'writer' | 'startsFromSnapshot'>;
  #hasJoined = false;
  /** A process that has loaded an older snapshot meets the same batches again. */
  #lastForceIndex = 0;
  /** The last force whose snapshot is not known to be saved. One that a start has replayed may have failed long ago. */
  #pending: { readonly index: number; readonly writer: string } | null = null;

  constructor(config: Pick<EtcdLogConfig, 'writer' | 'startsFromSnapshot'>) {
    this.#config = config;
  }

  joined(): void {
    this.#hasJoined = true;
  }

  /** Called for each batch, before the store gets it. */
  follow({ isForced, firstIndex: index, writer }: LogBatch): void {
    if (isForced !== true || writer === this.#config.writer || index <= this.#lastForceIndex) return;
    this.#lastForceIndex = index;
    if (this.#hasJoined) throw new ReplacedState(FORCED_BY_OTHER);
    this.#pending = { index, writer };
  }

  /** Called when the user has made this process's state at `index` the log's own. */
  accept(index: number): void {
    this.#pending = { index, writer: this.#config.writer };
  }

  /** Called when a snapshot from etcd has replaced the state here. */
  restored(index: number): void {
    if (this.#pending !== null && this.#pending.index <= index) this.#pending = null;
  }

  /** Called with each new snapshot in etcd. The first one after a force decides whose state counts. */
  saved(record: SnapshotRecord): void {
    const pending = this.#pending;
    if (pending === null || record.index < pending.index) return;
    this.#pending = null;
    const { writer, startsFromSnapshot } = this.#config;
    const isForced = isSavedBy(record.name, pending.writer);
    // A start that prefers entries to a snapshot would find both again after each restart.
    const isNew = this.#hasJoined || startsFromSnapshot === true;
    if (pending.writer === writer && !isForced) throw new ReplacedState(SAVED_BY_OTHER);
    if (pending.writer !== writer && isForced && isNew) throw new ReplacedState(FORCED_BY_OTHER);
  }
}
