/**
 * All pending reads of a host. A linearizable read goes to a raft-node, which confirms that it is up to date. A local
 * read goes directly to a metadata-store. Reads have no effect, so they are repeated until there is an answer or the
 * deadline passes: if a node refuses, ends, or is no longer the right one. A read that has crashed its node fails.
 */
import { must } from '../../base/errors/assert.js';
import {
  nameOfParked,
  type AnsweredReads,
  type ParkedResults,
  type ParkedRead,
  type PostedPiece,
  type ReadResults,
  type ReadBatch,
} from '../engine.js';
import { ClusterError, toClusterError } from '../../base/errors/errors.js';
import { clearTimeout, setImmediate, setTimeout } from '../../base/time/real-time.js';
import { BatchPacer, type PacerHost } from './batch-pacer.js';
import type { AbortWatch, ResultForm, Call, Interruption, TimedCall } from './call.js';
import type { Caller } from './call-sites.js';
import { ResultMeter } from './client-metrics.js';
import { clientLimits } from './limits.js';
import { notLeader, overloaded } from './outcomes.js';

/** One incarnation of a node, as reads see it. */
export interface ReadLink {
  /** Reads that this node will answer once something has changed. */
  readonly parked: Map<string, Read>;
  /** Open batches by id: the credit of this node. */
  readonly reads: Readonly<Record<'linearizable' | 'local', Map<number, readonly Read[]>>>;
  postReads(batch: ReadBatch, lane: Pick<ReadLane, 'local' | 'toController'>): void;
  forgetReads(reads: readonly ParkedRead[]): void;
  /** Requests the next chunk of the result. */
  askForMore(read: ParkedRead): void;
}

/** Joins the pieces of one large result. */
export interface ResultCollector {
  take(piece: unknown): void;
  /** `last`: the last piece taken. */
  finish(last: unknown): unknown;
}

export interface ReadsHost extends PacerHost {
  readonly aborts: AbortWatch;
  leaderId(): number | null;
  neverSent(cause: Interruption, call: TimedCall): ClusterError;
  collectResult(): ResultCollector;
  /** The node that can answer reads of this lane now. Null: none. */
  route(lane: ReadLane): ReadLink | null;
}

/** Reads that the same node may answer. */
export interface ReadLane {
  /** Null: the current leader. */
  readonly nodeId: number | null;
  readonly local: boolean;
  /** Separate, since the controller may be in another process than the state. */
  readonly toController: boolean;
  readonly waiting: Set<Read>;
  readonly pacer: BatchPacer;
}

export interface PendingReadOptions extends TimedCall {
  readonly caller: Caller;
  readonly form: ResultForm<Read>;
}

export interface Read extends Call, TimedCall {
  readonly request: unknown;
  readonly lane: ReadLane;
  readonly form: ResultForm<Read>;
  /** The node that was asked. Null while the read waits. */
  link: ReadLink | null;
  /** The batch in which it was last sent. */
  batch: readonly Read[] | null;
  /** The read's identifier at the node while it is parked there. */
  parked: ParkedRead | null;
  /** The chunks of the result that have arrived. Null if there are none. */
  collected: ResultCollector | null;
}

/** A `ResultForm` returns this to have its read repeated after a pause. */
export const REPEAT_READ = Symbol('repeat the read');

export class Reads {
  readonly answers = new ResultMeter();
  readonly #host: ReadsHost;
  readonly #pending = new Set<Read>();
  readonly #lanes = new Map<string, ReadLane>();
  /** Refused reads that were not repeated yet. */
  readonly #refusedReads = new Set<Read>();
  /** The batches with a read whose caller has given up. */
  readonly #expiredBatches = new WeakSet<readonly Read[]>();
  #retryTimer: NodeJS.Timeout | undefined;
  #lastBatch = 0;

  constructor(host: ReadsHost) {
    this.#host = host;
  }

  get pending(): number {
    return this.#pending.size;
  }

  laneOf({ nodeId, local, toController }: Omit<ReadLane, 'waiting' | 'pacer'>): ReadLane {
    const key = `${nodeId ?? 'leader'}:${local}:${toController}`;
    const known = this.#lanes.get(key);
    if (known !== undefined) return known;
    const lane = { nodeId, local, toController, waiting: new Set<Read>(), pacer: new BatchPacer(this.#host) };
    this.#lanes.set(key, lane);
    return lane;
  }

  submit(lane: ReadLane, request: unknown, options: PendingReadOptions): void {
    const { calledAtMs, method, deadline, signal, form, caller } = options;
    if (this.#pending.size >= clientLimits.maxPendingReads) {
      caller.reject(overloaded('reads'));
      return;
    }
    const interrupt = (cause: Interruption): void => {
      if (read.batch !== null) this.#expiredBatches.add(read.batch);
      this.#fail(read, this.#host.neverSent(cause, read));
    };
    const read: Read = {
      request,
      lane,
      calledAtMs,
      method,
      deadline,
      signal,
      form,
      link: null,
      batch: null,
      parked: null,
      collected: null,
      caller,
      interrupt,
    };
    this.#pending.add(read);
    lane.waiting.add(read);
    if (signal !== undefined) this.#host.aborts.add(signal, read);
    this.#host.scheduleFlush();
  }

  /** Sends waiting reads, as far as each node's credit and each lane's pacer allow. */
  flush(): void {
    for (const lane of this.#lanes.values()) {
      const link = lane.waiting.size === 0 ? null : this.#host.route(lane);
      if (link === null) continue;
      const inFlight = lane.local ? link.reads.local : link.reads.linearizable;
      let credit: number = clientLimits.maxInFlightReads;
      let hasExpiredRead = false;
      for (const batch of inFlight.values()) {
        credit -= batch.length;
        hasExpiredRead ||= this.#expiredBatches.has(batch);
      }
      while (lane.waiting.size > 0 && credit > 0 && lane.pacer.admit(inFlight.size, hasExpiredRead)) {
        const reads = takeSome(lane, Math.min(credit, clientLimits.maxReadBatch));
        credit -= reads.length;
        const requests: unknown[] = []; // a list made by `map` takes three times as long to clone
        for (const read of reads) {
          read.link = link;
          read.batch = reads;
          requests.push(read.request);
        }
        this.#lastBatch += 1;
        inFlight.set(this.#lastBatch, reads);
        link.postReads({ id: this.#lastBatch, requests }, lane);
      }
    }
  }

  received(link: ReadLink, message: AnsweredReads): void {
    if (message.kind === 'readAnswers') this.#answered(link, message);
    else this.#parkedAnswered(link, message);
  }

  #answered(link: ReadLink, { batch, index, values, errors, parked }: ReadResults): void {
    const reads = takeBatch(link, batch);
    const sampled = reads.length === 0 ? undefined : reads[this.answers.answer(reads.length)];
    if (sampled !== undefined && this.#pending.has(sampled)) this.answers.sample(sampled.calledAtMs);
    for (const { position, error } of errors) this.#fail(must(reads[position], 'a read'), toClusterError(error));
    const parkedReads = new Set<Read>();
    for (const position of parked) {
      const read = must(reads[position], 'a read');
      parkedReads.add(read);
      this.#park(link, read, { batch, position });
    }
    reads.forEach((read, position) => {
      if (!parkedReads.has(read)) this.#resolve(link, read, index, values[position]);
    });
    this.#host.scheduleFlush();
  }

  #parkedAnswered(link: ReadLink, { index, answers }: ParkedResults): void {
    for (const result of answers) {
      const read = link.parked.get(nameOfParked(result));
      if (read === undefined) continue;
      link.parked.delete(nameOfParked(result));
      read.parked = null;
      if ('error' in result) this.#fail(read, toClusterError(result.error));
      else this.#resolve(link, read, index, result.value);
    }
  }

  /**
   * Handles one chunk per turn. A port delivers whatever arrives while it is being read, so everything else would wait.
   */
  receivedPiece(link: ReadLink, piece: PostedPiece): void {
    setImmediate(() => this.#takePiece(link, piece));
  }

  #takePiece(link: ReadLink, { batch, position, index, piece, last }: PostedPiece): void {
    const name = nameOfParked({ batch, position });
    const read = link.parked.get(name);
    if (read === undefined) return;
    // Requested first, so that the next piece is made while this one is read.
    if (!last) link.askForMore({ batch, position });
    read.collected ??= this.#host.collectResult();
    read.collected.take(piece);
    if (!last) return;
    link.parked.delete(name);
    read.parked = null;
    this.#resolve(link, read, index, read.collected.finish(piece));
  }

  refused(link: ReadLink, batches: readonly number[]): void {
    for (const read of batches.flatMap((batch) => takeBatch(link, batch))) this.#askLater(link, read);
    // The credit is free again, even if none of the refused reads is still pending.
    this.#host.scheduleFlush();
  }

  /** The leader has changed. Reads that wait for a leader, or were sent to another node, now go to the new one. */
  leaderChanged(): void {
    for (const read of this.#pending) {
      if (read.link === null || read.lane.local || read.lane.nodeId !== null) continue;
      const link = this.#host.route(read.lane);
      if (link !== null && link !== read.link) this.#wait(read);
    }
    this.#retry();
  }

  /** One read of a batch that has no response. Undefined once its caller has gone. */
  findSent(link: ReadLink, { batch, position }: ParkedRead): Read | undefined {
    const read = (link.reads.linearizable.get(batch) ?? link.reads.local.get(batch))?.[position];
    return read !== undefined && this.#pending.has(read) ? read : undefined;
  }

  /** Ends one read of a batch that has no response. */
  failSent(link: ReadLink, sent: ParkedRead, errorOf: (read: Read) => ClusterError): void {
    const read = this.findSent(link, sent);
    if (read !== undefined) this.#fail(read, errorOf(read));
  }

  /** The threads behind this link have ended. */
  linkEnded(link: ReadLink): void {
    for (const read of this.#pending) if (read.link === link) this.#wait(read);
    this.#retry();
  }

  endDue(now: number): number {
    let earliest = Number.POSITIVE_INFINITY;
    for (const read of this.#pending) {
      if (read.deadline <= now) read.interrupt('Timeout');
      else if (read.deadline < earliest) earliest = read.deadline;
    }
    return earliest;
  }

  /** `local`: also ends local reads. */
  endAll(error: () => ClusterError, local: boolean): void {
    for (const read of this.#pending) if (local || !read.lane.local) this.#fail(read, error());
  }

  close(): void {
    for (const { pacer } of this.#lanes.values()) pacer.close();
    clearTimeout(this.#retryTimer);
  }

  readonly #retry = (): void => {
    clearTimeout(this.#retryTimer);
    this.#retryTimer = undefined;
    for (const read of this.#refusedReads) read.lane.waiting.add(read);
    this.#refusedReads.clear();
    this.#host.scheduleFlush();
  };

  /** Parks a read at a node. Does nothing if the caller no longer waits, or the read was repeated in the meantime. */
  #park(link: ReadLink, read: Read, name: ParkedRead): void {
    if (read.link !== link || read.parked !== null || !this.#pending.has(read)) {
      link.forgetReads([name]);
      return;
    }
    read.parked = name;
    // A read can be parked for long, and must not keep the others of its batch in memory.
    read.batch = null;
    link.parked.set(nameOfParked(name), read);
  }

  #unpark(read: Read): void {
    if (read.parked === null || read.link === null) return;
    read.link.parked.delete(nameOfParked(read.parked));
    read.link.forgetReads([read.parked]);
    read.parked = null;
    read.collected = null;
  }

  #resolve(link: ReadLink, read: Read, index: number, posted: unknown): void {
    if (!this.#pending.has(read)) return;
    const value = read.form(index, posted, read);
    if (value === REPEAT_READ) {
      this.#askLater(link, read);
      return;
    }
    if (value instanceof ClusterError && value.code === 'NotLeader') {
      const { nodeId } = read.lane;
      if (nodeId === null) this.#askLater(link, read);
      else this.#fail(read, notLeader(nodeId, this.#host.leaderId()));
      return;
    }
    this.#settle(read);
    read.caller.settle(value);
  }

  /**
   * Repeats a read after a pause, because the node no longer leads, cannot confirm that it does, or has deferred the
   * read. Without the pause, it would be asked in a loop.
   */
  #askLater(link: ReadLink, read: Read): void {
    if (read.link !== link || !this.#pending.has(read)) return;
    read.link = null;
    this.#refusedReads.add(read);
    this.#retryTimer ??= setTimeout(this.#retry, clientLimits.readRetryMs);
  }

  #wait(read: Read): void {
    this.#unpark(read);
    read.link = null;
    read.lane.waiting.add(read);
  }

  #fail(read: Read, error: ClusterError): void {
    if (!this.#settle(read)) return;
    read.caller.reject(error);
  }

  #settle(read: Read): boolean {
    if (!this.#pending.delete(read)) return false;
    this.#unpark(read);
    read.lane.waiting.delete(read);
    this.#refusedReads.delete(read);
    if (read.signal !== undefined) this.#host.aborts.remove(read.signal, read);
    return true;
  }
}

function takeSome({ waiting }: ReadLane, count: number): Read[] {
  const reads: Read[] = [];
  for (const read of waiting) {
    if (reads.length === count) break;
    waiting.delete(read);
    reads.push(read);
  }
  return reads;
}

/** Removes and returns a batch when its response or refusal arrives. */
function takeBatch({ reads }: ReadLink, id: number): readonly Read[] {
  const batch = reads.linearizable.get(id) ?? reads.local.get(id);
  reads.linearizable.delete(id);
  reads.local.delete(id);
  return must(batch, `batch ${id} was asked and is answered once`);
}
