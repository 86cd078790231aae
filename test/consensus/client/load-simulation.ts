/** Real clients in front of one replica with slow handlers, on a simulated clock. */
import { must } from '../../../src/base/errors/assert.ts';
import type { ClusterError } from '../../../src/base/errors/errors.ts';
import type { Clock } from '../../../src/base/time/clock.ts';
import type { Target } from '../../../src/consensus/client/attached-node.ts';
import { Caller } from '../../../src/consensus/client/call-sites.ts';
import { AbortWatch } from '../../../src/consensus/client/call.ts';
import { LoadGate } from '../../../src/consensus/client/load-gate.ts';
import { neverSent } from '../../../src/consensus/client/outcomes.ts';
import { OverloadReport } from '../../../src/consensus/client/overload-report.ts';
import { UnknownOutcomes } from '../../../src/consensus/client/unknown-outcomes.ts';
import { Proposals } from '../../../src/consensus/client/proposals.ts';
import { Reads, type ReadLink, type ReadsHost } from '../../../src/consensus/client/reads.ts';
import type { Writer } from '../../../src/consensus/client/write.ts';
import { payloadAt } from '../../../src/consensus/raft/entries.ts';
import { AbandonedReads } from '../../../src/consensus/state-machine/abandoned-reads.ts';
import { openEnvelope } from '../../../src/consensus/state-machine/envelope.ts';
import { HandlerTimes, type CallKind } from '../../../src/consensus/state-machine/handler-times.ts';
import { toResultRuns } from '../../../src/consensus/state-machine/result-runs.ts';

class SimulatedClock implements Clock {
  /** The next one is last. */
  readonly #timers: { readonly atMs: number; work: (() => void) | null }[] = [];
  #nowMs = 0;

  readonly now = (): number => this.#nowMs;
  readonly unixMs = this.now;

  after(ms: number, work: () => void): () => void {
    const timer = { atMs: this.#nowMs + ms, work: work as (() => void) | null };
    let low = 0;
    let high = this.#timers.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (must(this.#timers[middle], 'a timer').atMs > timer.atMs) low = middle + 1;
      else high = middle;
    }
    this.#timers.splice(low, 0, timer);
    return () => (timer.work = null);
  }

  run(forMs: number): void {
    const endsAtMs = this.#nowMs + forMs;
    while ((this.#timers.at(-1)?.atMs ?? Infinity) <= endsAtMs) {
      const { atMs, work } = must(this.#timers.pop(), 'a timer');
      this.#nowMs = atMs;
      work?.();
    }
    this.#nowMs = endsAtMs;
  }
}

export interface CallPlan {
  readonly kind: CallKind;
  readonly costMs: number;
  readonly timeoutMs: number;
  readonly abortAfterMs?: number;
  readonly name?: string;
  readonly isCounted?: boolean;
  readonly local?: boolean;
}

export interface SimulatedCall extends CallPlan {
  readonly id: number;
  readonly calledAtMs: number;
  sentAtMs?: number;
  endedAtMs?: number;
  /** 'ok', or the code of the error. */
  outcome?: string;
  message?: string;
}

export class SimulatedReplica {
  readonly clock = new SimulatedClock();
  readonly times = new HandlerTimes(this.clock.now);
  readonly calls: SimulatedCall[] = [];
  readonly ran: SimulatedCall[] = [];
  readonly #queue: ((next: () => void) => void)[] = [];
  #isBusy = false;

  /** `done` follows the earlier work. */
  enqueue(call: SimulatedCall | undefined, done: () => void, isSkipped = (): boolean => false): void {
    this.#queue.push((next) => {
      const finish = (): void => {
        this.times.end();
        done();
        next();
      };
      if (call === undefined || isSkipped()) return void this.clock.after(0, finish);
      this.ran.push(call);
      this.times.begin(call.kind);
      if (call.isCounted !== false) this.times.name(call.name ?? '');
      this.clock.after(call.costMs, finish);
    });
    if (!this.#isBusy) this.#next();
  }

  #next(): void {
    const work = this.#queue.shift();
    this.#isBusy = work !== undefined;
    work?.(() => this.#next());
  }
}

export interface ClientOptions {
  readonly roundTripMs?: number;
  readonly maxPendingCalls?: number;
  /** False: the client cannot see the replica's times, so it never notices an overload. */
  readonly seesTimes?: boolean;
}

export class SimulatedClient {
  readonly warnings: string[] = [];
  readonly proposals: Proposals;
  readonly reads: Reads;
  readonly #replica: SimulatedReplica;
  readonly #options: ClientOptions;
  readonly #host: ReadsHost;
  readonly #writer: Writer = { nodeId: null, session: null };
  #link: ReadLink | null = null;
  #isFlushScheduled = false;

  constructor(replica: SimulatedReplica, options: ClientOptions = {}) {
    const { clock } = replica;
    const report = new OverloadReport({
      clock,
      backlogOf: (kind) => (kind === 'command' ? this.proposals : this.reads).backlog.size,
      warn: (message) => this.warnings.push(message),
    });
    this.#replica = replica;
    this.#options = options;
    this.#host = {
      clock,
      aborts: new AbortWatch(),
      maxPendingCalls: options.maxPendingCalls,
      roundTripMs: () => options.roundTripMs ?? 0,
      leaderId: () => 1,
      neverSent: (cause) => neverSent(cause, 1, null),
      explain: (error, cause, _call, overload) => ({
        ...error,
        message: overload === null ? '' : report.add(overload, cause),
      }),
      findUnknownOutcome: () => null,
      collectResult: () => must<never>(null, 'no result in pieces'),
      route: () => this.#link,
      scheduleFlush: () => this.#scheduleFlush(),
    };
    this.proposals = new Proposals({ ...this.#host, unknownOutcomes: new UnknownOutcomes() });
    this.reads = new Reads(this.#host);
    this.changeLeader();
  }

  /** The former leader responds no more. */
  loseLeader(): void {
    this.#link = null;
    this.reads.leaderChanged();
    this.proposals.retarget(null);
  }

  endNode(): void {
    const link = must(this.#link, 'a node');
    this.loseLeader();
    this.reads.linkEnded(link);
  }

  changeLeader(): void {
    const abandonedReads = new AbandonedReads();
    const replica = this.#options.seesTimes === false ? undefined : { times: this.#replica.times, abandonedReads };
    const link: ReadLink = {
      replica,
      queryGate: new LoadGate('query', this.#host),
      parked: new Map(),
      reads: { linearizable: new Map(), local: new Map() },
      forgetReads: () => undefined,
      askForMore: () => undefined,
      postReads: ({ id: batch, requests }) => {
        for (const [position, id] of requests.entries()) {
          const respond = (): void => {
            if (!abandonedReads.has({ batch, position }))
              this.reads.received(link, { kind: 'parkedAnswers', index: 1, answers: [{ batch, position, value: id }] });
            if (position < requests.length - 1) return;
            this.reads.received(link, { kind: 'readAnswers', batch, index: 1, values: [], errors: [], parked: [] });
          };
          this.#send(link, Number(id), respond, () => abandonedReads.has({ batch, position }));
        }
      },
    };
    const post: Target['post'] = (message) => {
      if (message.kind !== 'propose') return;
      for (let position = 0; position < message.payloads.count; position += 1) {
        const { session, sequence, fingerprint } = must(openEnvelope(payloadAt(message.payloads, position)), 'sealed');
        const respond = (): void => this.proposals.answered(toResultRuns([{ session, sequence, index: 1, result: 0 }]));
        this.#send(link, sequence === 0 ? -1 : fingerprint, respond);
      }
    };
    this.#link = link;
    this.reads.leaderChanged();
    this.proposals.retarget({ nodeId: 1, admission: 1, replica, post });
  }

  call(plan: CallPlan): SimulatedCall {
    const { clock, calls } = this.#replica;
    const { kind, timeoutMs, abortAfterMs, isCounted = true, local = false } = plan;
    const call: SimulatedCall = { ...plan, id: calls.length, calledAtMs: clock.now() };
    calls.push(call);
    const abort = abortAfterMs === undefined ? undefined : new AbortController();
    const caller = new Caller();
    caller.settle = () => Object.assign(call, { outcome: 'ok', endedAtMs: clock.now() });
    caller.fail = ({ code, message }: ClusterError) =>
      Object.assign(call, { outcome: code, message, endedAtMs: clock.now() });
    const options = {
      calledAtMs: call.calledAtMs,
      deadline: call.calledAtMs + timeoutMs,
      signal: abort?.signal,
      isCounted,
    };
    const settlement = { caller, form: () => undefined };
    if (kind === 'command') {
      const command = { bytes: Uint8Array.of(1), fingerprint: call.id };
      this.proposals.submit(this.#writer, command, { ...options, requestId: undefined }, settlement);
    } else {
      const lane = this.reads.laneOf({ nodeId: null, local, toController: false, isCounted });
      this.reads.submit(lane, call.id, { ...options, ...settlement });
    }
    clock.after(timeoutMs, () => {
      if (call.outcome === undefined) (kind === 'command' ? this.proposals : this.reads).endDue(clock.now());
    });
    if (abortAfterMs !== undefined) clock.after(abortAfterMs, () => abort?.abort());
    return call;
  }

  /** Calls at a fixed rate, whatever the outcomes are. The list fills as the clock runs. */
  offer(perSecond: number, forMs: number, plan: (position: number) => CallPlan): SimulatedCall[] {
    const calls: SimulatedCall[] = [];
    for (let position = 0; position < (perSecond * forMs) / 1_000; position += 1)
      this.#replica.clock.after((position * 1_000) / perSecond, () => calls.push(this.call(plan(position))));
    return calls;
  }

  #send(link: ReadLink, id: number, respond: () => void, isSkipped?: () => boolean): void {
    const { clock, calls } = this.#replica;
    const call = calls[id];
    if (call !== undefined) call.sentAtMs ??= clock.now();
    const delayMs = (this.#options.roundTripMs ?? 0) / 2;
    const done = (): void => void clock.after(delayMs, () => this.#link === link && respond());
    clock.after(delayMs, () => this.#replica.enqueue(call, done, isSkipped));
  }

  #scheduleFlush(): void {
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    this.#replica.clock.after(0, () => {
      this.#isFlushScheduled = false;
      this.proposals.flush();
      this.reads.flush();
    });
  }
}
