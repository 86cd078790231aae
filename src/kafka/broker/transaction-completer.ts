/**
 * Completes transactions. The metadata decides the outcome. A broker then has the leaders of all partitions write the
 * markers, and reports when they have. Any broker can do this, even several at once, since a log accepts each marker
 * only once. So other brokers finish the transactions of a broker that has stopped.
 */
import { partitionId } from '../../metadata/model.ts';
import type { EndingTransaction } from '../../metadata/transactions/ending.ts';
import type { DescribedTransaction } from '../../metadata/transactions/queries.ts';
import type { TransactionPartition } from '../../metadata/transactions/transaction.ts';
import type { ViewImage } from '../../metadata/watching/view-image.ts';
import type { Deadlines } from './deadlines.ts';
import type { PeerEnded, PeerEndTransaction, CorrelationId } from './replication/peer-messages.ts';
import type { CallStore } from '../../metadata/store/broker-calls.ts';
import { agedSince } from '../../metadata/ages.ts';

/**
 * Marker requests are retried, since leaders change and messages get lost. A log that already has the marker only
 * confirms it.
 */
const REPEAT_EVERY_MS = 100;
/** The retry delay after the metadata store failed to respond. */
const ASK_STORE_AGAIN_MS = 1_000;
/** How long a response waits for markers. The metadata may still list a paused or cut-off broker as in sync. */
const MAX_RESPONSE_DELAY_MS = 2_000;
/** Kafka first looks for timed-out transactions this long after a broker's start, so a producer can still commit. */
const FIRST_TIMEOUT_CHECK_MS = 10_000;

export interface TransactionCompleterHost {
  readonly deadlines: Deadlines;
  readonly image: ViewImage;
  readonly shell: { now(): number; unixMs(): number; readonly callStore: CallStore };
  nextCorrelationId(): CorrelationId;
  /** Whether the partition exists, but has no leader or fewer in-sync replicas than `min.insync.replicas`. */
  isUnwritable(partition: TransactionPartition): boolean;
  /** `id`: may be this broker itself. */
  askLeader(id: number, message: PeerEndTransaction): void;
}

interface Ending {
  readonly transactionalId: string;
  readonly correlationId: CorrelationId;
  readonly number: number;
  /** After a reset of the cluster, another producer uses the same transactional id and numbers. */
  readonly producerId: number;
  readonly producerEpoch: number;
  /** Partitions whose log may lack the outcome, by `partitionId`. */
  readonly open: Map<string, TransactionPartition>;
  isCompleting: boolean;
  /** Requests no longer wait for the remaining markers. */
  isStalled: boolean;
  readonly respondBy: number;
  readonly done: (() => void)[];
}

interface Found {
  readonly transaction: DescribedTransaction | undefined;
}

export class TransactionCompleter {
  readonly #host: TransactionCompleterHost;
  /** By transactional id. */
  readonly #endings = new Map<string, Ending>();
  /** By transactional id: when this broker checks it again. */
  readonly #watched = new Map<string, number>();
  /** The transaction whose completion this broker has proposed last. */
  #lastCompleted: Ending | null = null;

  constructor(host: TransactionCompleterHost) {
    this.#host = host;
  }

  /**
   * Calls back when all partitions have the outcome, or when the others cannot take it now. Their markers are written
   * once they can.
   */
  finish(transactionalId: string, ending: EndingTransaction, done: () => void): void {
    if (!ending.isOpen) {
      done();
      return;
    }
    const known = this.#endings.get(transactionalId);
    if (known !== undefined && isSame(known, ending)) {
      if (known.isStalled) done();
      else known.done.push(done);
      return;
    }
    const { number, producerId, producerEpoch, partitions } = ending;
    const open = new Map(partitions.map((each) => [partitionId(each.topic, each.partition), each]));
    // The earlier transaction is over, but its requests still need their responses.
    const waiting = [...(known?.done.splice(0) ?? []), done];
    const next = {
      transactionalId,
      correlationId: this.#host.nextCorrelationId(),
      number,
      producerId,
      producerEpoch,
      open,
      isCompleting: false,
      isStalled: false,
      respondBy: this.#host.shell.now() + MAX_RESPONSE_DELAY_MS,
      done: waiting,
    };
    this.#endings.set(transactionalId, next);
    this.#ask(next, ending);
  }

  /** Calls back once the metadata shows the completions that this broker has proposed. */
  afterCompletions(done: () => void): void {
    if (this.#lastCompleted?.isCompleting === true) this.#lastCompleted.done.push(done);
    else done();
  }

  /** The producer epoch of a transaction whose outcome is decided, if requests have stopped waiting for its markers. */
  stalledEpoch(transactionalId: string): number | undefined {
    const ending = this.#endings.get(transactionalId);
    return ending?.isStalled === true ? ending.producerEpoch : undefined;
  }

  /** The transaction's partitions, without those that are known to have its marker. */
  pendingPartitions({ transactionalId, ending, partitions }: DescribedTransaction): readonly TransactionPartition[] {
    const known = this.#endings.get(transactionalId);
    if (known === undefined || ending === undefined || !isSame(known, ending)) return partitions;
    return [...known.open.values()];
  }

  onEnded({ correlationId, partitions }: PeerEnded): void {
    for (const ending of this.#endings.values()) {
      if (ending.correlationId !== correlationId) continue;
      for (const { topic, partition } of partitions) ending.open.delete(partitionId(topic, partition));
      this.#completeIfDone(ending);
      if (this.#isBlocked(ending)) this.#stall(ending);
    }
  }

  /** Checks after this time whether the transaction is still open, and aborts it if it has taken too long. */
  watch(transactionalId: string, timeoutMs: number): void {
    const dueAt = this.#host.shell.now() + timeoutMs;
    if (dueAt >= (this.#watched.get(transactionalId) ?? Number.POSITIVE_INFINITY)) return;
    this.#watched.set(transactionalId, dueAt);
    this.#host.deadlines.add(dueAt, () => {
      if (this.#watched.get(transactionalId) !== dueAt) return;
      this.#watched.delete(transactionalId);
      this.take(transactionalId);
    });
  }

  /** Like `watch`, when the timeout is unknown. Does nothing if the transaction is already watched. */
  watchOnce(transactionalId: string): void {
    if (!this.#watched.has(transactionalId)) this.take(transactionalId);
  }

  /**
   * Completes this transaction if its outcome is decided, and otherwise when it times out. `ended` is called as by
   * `finish`, or at once if no outcome is decided, unless the metadata store fails.
   */
  take(transactionalId: string, ended = (): void => undefined): void {
    this.#read(transactionalId, (found) => {
      if (found === null) this.watch(transactionalId, ASK_STORE_AGAIN_MS);
      else this.#take(found.transaction, ended);
    });
  }

  /** Takes over the transactions that were unfinished when this broker started. */
  resumeAfterStart(abortDelayMs = FIRST_TIMEOUT_CHECK_MS): void {
    this.resumeAll(abortDelayMs);
  }

  /** Takes over the transactions that another broker may have left unfinished. Aborts none within `graceMs`. */
  resumeAll(graceMs = 0): void {
    this.#host.shell.callStore('query', [{ type: 'list_transactions' }], (response) => {
      if (!('error' in response)) {
        for (const transaction of response.value.value as DescribedTransaction[]) {
          if (graceMs > 0 && transaction.state === 'Ongoing') this.watch(transaction.transactionalId, graceMs);
          else this.#take(transaction);
        }
        return;
      }
      this.#host.deadlines.add(this.#host.shell.now() + ASK_STORE_AGAIN_MS, () => this.resumeAll(graceMs));
    });
  }

  #take(transaction: DescribedTransaction | undefined, ended = (): void => undefined): void {
    if (transaction?.ending === undefined) ended();
    if (transaction === undefined) return;
    const { transactionalId, number, timeoutMs, startedAt, state, ending } = transaction;
    if (ending !== undefined) this.finish(transactionalId, ending, ended);
    if (state !== 'Ongoing') return;
    const { image, shell } = this.#host;
    const leftMs = startedAt + timeoutMs - shell.unixMs() - agedSince(image, startedAt);
    if (leftMs > 0) this.watch(transactionalId, leftMs);
    else {
      const abort = { type: 'abort_late_transaction', data: { transactionalId, number } };
      this.#host.shell.callStore('propose', [abort], (response) => {
        this.watch(transactionalId, 'error' in response ? ASK_STORE_AGAIN_MS : 0);
      });
    }
  }

  /** `done` is called with null if the metadata store did not respond. */
  #read(transactionalId: string, done: (found: Found | null) => void): void {
    this.#host.shell.callStore('query', [{ type: 'get_transaction', transactionalId }], (response) => {
      done('error' in response ? null : { transaction: response.value.value as Found['transaction'] });
    });
  }

  #ask(ending: Ending, { commits, number, writer }: EndingTransaction): void {
    const byLeader = new Map<number, TransactionPartition[]>();
    for (const named of ending.open.values()) {
      // This broker may not know the partition yet.
      const leader = this.#host.image.findPartition(named.topic, named.partition)?.leader ?? 0;
      byLeader.getOrInsert(leader, []).push(named);
    }
    byLeader.delete(0);
    const { correlationId } = ending;
    for (const [leader, partitions] of byLeader) {
      this.#host.askLeader(leader, { kind: 'endTransaction', correlationId, partitions, commits, number, writer });
    }
    this.#completeIfDone(ending);
    if (this.#isBlocked(ending)) this.#stall(ending);
    if (ending.open.size > 0) this.#askLater(ending);
  }

  /** Whether markers are missing, and none of them can be written until the metadata changes. */
  #isBlocked({ open }: Ending): boolean {
    return open.size > 0 && open.values().every((partition) => this.#host.isUnwritable(partition));
  }

  #stall(ending: Ending): void {
    ending.isStalled = true;
    release(ending);
  }

  #askLater(ending: Ending): void {
    this.#host.deadlines.add(this.#host.shell.now() + REPEAT_EVERY_MS, () => {
      if (this.#endings.get(ending.transactionalId) !== ending || ending.isCompleting) return;
      const isBlocked = this.#isBlocked(ending);
      if (isBlocked || this.#host.shell.now() >= ending.respondBy) this.#stall(ending);
      if (isBlocked) this.#askLater(ending);
      else this.#askAgain(ending);
    });
  }

  /** Rereads the transaction, since another broker may have finished it and partitions may have been deleted. */
  #askAgain(ending: Ending): void {
    this.#read(ending.transactionalId, (found) => {
      if (this.#endings.get(ending.transactionalId) !== ending) return;
      const { transaction } = found ?? {};
      if (found === null) this.#askLater(ending);
      else if (transaction?.ending === undefined || !isSame(ending, transaction.ending)) this.#finished(ending);
      else {
        const exists = new Set(
          transaction.ending.partitions.map(({ topic, partition }) => partitionId(topic, partition)),
        );
        for (const id of ending.open.keys()) if (!exists.has(id)) ending.open.delete(id);
        this.#ask(ending, transaction.ending);
      }
    });
  }

  #completeIfDone(ending: Ending): void {
    const { transactionalId, number, open } = ending;
    if (open.size > 0 || ending.isCompleting) return;
    ending.isCompleting = true;
    const complete = { type: 'complete_transaction', data: { transactionalId, number } };
    this.#host.shell.callStore('propose', [complete], (response) => {
      ending.isCompleting = false;
      if ('error' in response) this.#askLater(ending);
      else this.#finished(ending);
    });
    this.#lastCompleted = ending;
    // The outcome is committed and in all logs, so no request waits for this write.
    // This broker's later writes are applied after it.
    release(ending);
  }

  #finished(ending: Ending): void {
    if (this.#endings.get(ending.transactionalId) === ending) this.#endings.delete(ending.transactionalId);
    release(ending);
  }
}

function release({ done }: Ending): void {
  for (const each of done.splice(0)) each();
}

function isSame(known: Ending, { number, producerId }: EndingTransaction): boolean {
  return known.number === number && known.producerId === producerId;
}
