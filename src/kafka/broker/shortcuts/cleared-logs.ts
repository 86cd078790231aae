/** A broker's part in `cluster.clear()`: it deletes messages, and tracks which logs have changed since. */
import { abortHanging } from '../hanging-transactions.ts';
import type { LogFolder } from '../log-folder.ts';
import type { PartitionKey } from '../log/partition-state.ts';
import type { Replica } from '../replication/replica.ts';
import type { BrokerShell } from '../shell.ts';
import { NOTHING_CLEARED, type ClearedOffsets } from './cleared-offsets.ts';

interface Host {
  readonly shell: BrokerShell;
  readonly logs: LogFolder;
  readonly replicas: Iterable<Replica>;
  readonly sharePartitions: { forgetLost(): void };
  replicaAt(key: PartitionKey): Replica | undefined;
  grew(replica: Replica, bytes: number): void;
}

export class ClearedLogs {
  offsets: ClearedOffsets = NOTHING_CLEARED;
  readonly #broker: Host;
  /** Partitions that may have changed since the last clear. */
  readonly #touched = new Set<PartitionKey>();

  constructor(broker: Host) {
    this.#broker = broker;
  }

  noteChange(key: PartitionKey): void {
    this.#touched.add(key);
  }

  forget(key: PartitionKey): void {
    this.#touched.delete(key);
  }

  /** The replicas whose logs are not as the last clear left them. */
  findChanged(): Replica[] {
    const changed: Replica[] = [];
    for (const key of this.#touched) {
      const replica = this.#broker.replicaAt(key);
      if (replica === undefined || this.#isAsCleared(replica)) this.#touched.delete(key);
      else changed.push(replica);
    }
    return changed;
  }

  #isAsCleared({ log, state }: Replica): boolean {
    return log.isEmpty && log.endOffset === (this.offsets.ends.get(state.key) ?? 0);
  }

  /** Deletes the messages before the given end offsets. Returns false on a disk failure. */
  clear(offsets: ClearedOffsets): boolean {
    const broker = this.#broker;
    if (offsets.producers.size + this.offsets.producers.size > 0)
      for (const { log } of broker.replicas) log.producers.survivors = offsets.producers;
    this.offsets = offsets;
    broker.sharePartitions.forgetLost();
    let isDone = true;
    for (const [key, end] of offsets.ends) {
      const replica = broker.replicaAt(key);
      if (replica !== undefined) isDone = this.#clearBefore(replica, end) && isDone;
    }
    // A kept topic keeps its open transactions, but the clear has removed those whose producer is gone.
    const open = this.findChanged().filter(({ log }) => log.transactions.hasOpen);
    abortHanging(broker, new Set(open), ({ log }) => log.endOffset);
    return isDone;
  }

  #clearBefore(replica: Replica, end: number): boolean {
    const { log } = replica;
    // A transaction stays open in a log that has lost its messages in another way, as by retention.
    if (log.startOffset >= end && !log.transactions.hasOpen) return true;
    const remove = (): true => {
      const { bytes } = log;
      replica.clearBefore(end);
      this.#broker.grew(replica, log.bytes - bytes);
      return true;
    };
    return this.#broker.logs.attempt(replica, remove) === true;
  }
}
