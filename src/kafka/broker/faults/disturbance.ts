/**
 * Disturbs the requests of clients on purpose, for tests. A request that a fault selects waits, gets an error or loses
 * its connection, before or after it takes effect. The callbacks of a fault run in the host's thread. Everything else
 * works while that thread is blocked.
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { partitionId } from '../../../metadata/model.ts';
import { withoutSession } from '../apis/fetch.ts';
import type { Broker } from '../broker.ts';
import type { CaughtPartition, Disturbance, FaultNotice, FaultReply } from './fault-messages.ts';
import type { ClientRequest } from './recorded-requests.ts';
import { handlerOf, withRefusals, type ReceivedRequest, type Respond, type Values } from '../connection/dispatch.ts';
import { leftOf, takeHit } from '../../../base/collections/fault-counts.ts';
import { isMeantFor, selectPartitions, selectsPartitions } from './fault-selection.ts';
import { endFetch, hasRecords } from './fetch-ends.ts';
import { changeEntries, entriesIn, findErrorIn, requestPath, responsePath } from './partition-entries.ts';
import { isShareRequest, withFailed, withSessionPartitions } from './share-requests.ts';
import { describeArrival, RequestLog, type Call } from './request-record.ts';
import type { Handle, Interceptor } from '../connection/observer.ts';

/** Kafka responds to a Produce with these only if the batch is in the leader's log. */
const MEAN_WRITTEN: readonly (number | null)[] = [
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.DUPLICATE_SEQUENCE_NUMBER,
];
/** A fetch that a fault has emptied waits this long, so that its consumer does not spin. */
const EMPTY_FETCH_WAIT_MS = 100;

interface DisturbedCall extends Call {
  request: ReceivedRequest;
  readonly handle: Handle;
  readonly send: Respond;
  /** The ids of the faults whose first hit was this call. */
  readonly firstOf: number[];
}

interface FaultHit {
  readonly call: DisturbedCall;
  readonly fault: Disturbance;
  readonly partitions: readonly CaughtPartition[];
}

export class DisturbedClients implements Interceptor {
  readonly #broker: Broker;
  readonly #sendToHost: (notice: FaultNotice) => void;
  /** Sorted by id. */
  #faults: readonly Disturbance[] = [];
  /** Null while requests are not being recorded. */
  #log: RequestLog | null = null;
  /** Continuations of the requests that wait for the host or for a delay, by ticket. */
  readonly #waiting = new Map<number, (isWanted: boolean) => void>();
  #lastTicket = 0;

  constructor(broker: Broker, sendToHost: (notice: FaultNotice) => void) {
    this.#broker = broker;
    this.#sendToHost = sendToHost;
  }

  disturb(faults: readonly Disturbance[], isRecording: boolean): void {
    this.#faults = faults;
    this.#log = isRecording ? (this.#log ?? new RequestLog(this.#broker)) : null;
  }

  get isIdle(): boolean {
    return this.#faults.length === 0 && this.#log === null;
  }

  /** See `RequestLog.take`. */
  takeRecord(isLast: boolean): readonly ClientRequest[] {
    return this.#log?.take(isLast) ?? [];
  }

  onHostReply({ ticket, isWanted }: FaultReply): void {
    this.#waiting.get(ticket)?.(isWanted);
  }

  /** Continues all waiting requests now. */
  releaseAll(): void {
    for (const release of this.#waiting.values()) release(false);
  }

  /** Calls `handle`, unless the request is to be disturbed. */
  receive(request: ReceivedRequest, connection: Call['connection'], handle: Handle, send: Respond): void {
    // A Fetch may still be waiting for messages when a fault begins.
    if (this.isIdle && request.api.name !== 'Fetch') {
      handle(request, send);
      return;
    }
    const at = this.#broker.shell.unixMs();
    const call: DisturbedCall = { request, at, connection, handle, send, fault: null, outcome: null, firstOf: [] };
    if (request.isLogin !== true) this.#log?.received(call);
    this.#examine(call, 0);
  }

  /** Finds the oldest fault after `afterId` that may match the call. */
  #nextFault({ request }: Call, afterId: number, endsFetches: boolean): Disturbance | undefined {
    if (this.#faults.length === 0) return undefined;
    const unixMs = this.#broker.shell.unixMs();
    this.#faults = this.#faults.filter(({ counts }) => leftOf(counts, unixMs) > 0);
    return this.#faults.find(
      (fault) => fault.id > afterId && (fault.endFetchAt !== null) === endsFetches && isMeantFor(fault, request),
    );
  }

  #examine(call: DisturbedCall, afterId: number): void {
    const fault = this.#nextFault(call, afterId, false);
    if (fault === undefined) {
      this.#run(call, call.request, (response) => this.#respond(call, response));
      return;
    }
    // A fault can select and refuse only the partitions that a request names.
    call.request = withSessionPartitions(this.#broker, withoutSession(this.#broker, call.request));
    const partitions = selectPartitions(this.#broker, fault, call.request);
    const pass = (): void => this.#examine(call, fault.id);
    if (partitions === null) {
      pass();
      return;
    }
    const caught = { call, fault, partitions };
    const isAfter =
      fault.afterEffect ?? (call.request.api.name === 'Produce' && MEAN_WRITTEN.includes(fault.errorCode));
    const disturb = (): void => {
      if (isAfter) this.#disturbAfterEffect(caught);
      else this.#fire(caught, () => this.#disturbBeforeEffect(caught), pass);
    };
    this.#ask(caught, disturb, pass);
  }

  #disturbBeforeEffect(caught: FaultHit): void {
    const { call, fault } = caught;
    if (fault.disconnects) this.#disconnect(call);
    else if (fault.errorCode === null) this.#run(call, call.request, (response) => this.#respond(call, response));
    else if (isOfSharedPartitions(caught)) {
      const refused = { ids: idsOf(caught), errorCode: fault.errorCode };
      this.#run(call, { ...call.request, refused }, (response) => this.#respond(call, response));
    } else {
      const refusal = this.#refusalOf(caught, fault.errorCode);
      const path = requestPath(call.request);
      const rest = this.#part(caught, call.request.message ?? {}, path, false);
      if (!selectsPartitions(fault) || entriesIn(this.#broker, rest, path).length === 0) this.#respond(call, refusal);
      else {
        const respond: Respond = (response) => this.#respond(call, withRefusals(response, [refusal]));
        this.#run(call, { ...call.request, message: rest }, respond);
      }
    }
  }

  #disturbAfterEffect(caught: FaultHit): void {
    const { call, fault } = caught;
    const path = responsePath(call.request);
    this.#run(call, call.request, (response) => {
      const pass = (): void => this.#respond(call, response);
      const disturb = (): void => {
        if (fault.disconnects) this.#disconnect(call);
        else if (fault.errorCode === null) pass();
        else if (isOfSharedPartitions(caught)) {
          const refused = { ids: idsOf(caught), errorCode: fault.errorCode };
          this.#respond(call, withFailed(this.#broker, { request: call.request, response }, refused));
        } else {
          const refusal = this.#refusalOf(caught, fault.errorCode);
          const rest = selectsPartitions(fault) ? this.#part(caught, response, path, false) : null;
          this.#respond(call, rest === null ? refusal : withRefusals(rest, [refusal]));
        }
      };
      // A request that has failed by itself has had no effect.
      const selected = selectsPartitions(fault) ? this.#part(caught, response, path, true) : response;
      if (findErrorIn(selected) === null) this.#fire(caught, disturb, pass);
      else pass();
    });
  }

  #refusalOf(caught: FaultHit, errorCode: number): object {
    const { request } = caught.call;
    const message = (request.message ?? {}) as Values;
    const selected = selectsPartitions(caught.fault)
      ? this.#part(caught, message, requestPath(request), true)
      : message;
    return handlerOf(request).errorResponse(selected, errorCode, request.header.version);
  }

  /** Copies a message with only the partitions that the fault has selected, or with only the others. */
  #part(caught: FaultHit, message: object, path: ReturnType<typeof requestPath>, isSelected: boolean): Values {
    const ids = idsOf(caught);
    return changeEntries(this.#broker, message, path, ({ id, fields }) => (ids.has(id) === isSelected ? fields : null));
  }

  /** Passes `request` to its handler. `request` omits the call's partitions that a fault has refused. */
  #run(call: DisturbedCall, request: ReceivedRequest, done: Respond): void {
    call.handle(request, (response) => {
      call.outcome = response;
      this.#endFetch(call, response, 0, done);
    });
  }

  #endFetch(call: DisturbedCall, response: object, afterId: number, done: Respond): void {
    const fault = this.#nextFault(call, afterId, true);
    if (fault === undefined) {
      done(response);
      return;
    }
    const { request } = call;
    const pass = (): void => this.#endFetch(call, response, fault.id, done);
    const ended = endFetch(this.#broker, fault, request, response);
    if (ended === null) {
      pass();
      return;
    }
    const caught = { call, fault, partitions: ended.partitions };
    const { maxWaitMs } = request.message as { readonly maxWaitMs: number };
    const waitMs = hasRecords(this.#broker, request, ended.response) ? 0 : Math.min(maxWaitMs, EMPTY_FETCH_WAIT_MS);
    const disturb = (): void => this.#delay(waitMs, () => this.#endFetch(call, ended.response, fault.id, done));
    this.#ask(caught, () => this.#fire(caught, disturb, pass), pass);
  }

  /** Asks the host to evaluate the fault's `when` callback. */
  #ask(caught: FaultHit, disturb: () => void, pass: () => void): void {
    if (!caught.fault.asks) {
      disturb();
      return;
    }
    const ticket = this.#wait((isWanted) => (isWanted ? disturb() : pass()));
    this.#report('asked', caught, ticket);
  }

  /** Counts the hit, and calls `disturb` after the fault's hold and delay. Calls `pass` if the fault has ended. */
  #fire(caught: FaultHit, disturb: () => void, pass: () => void): void {
    const { call, fault } = caught;
    const hit = takeHit(fault.counts, this.#broker.shell.unixMs(), fault.durationMs);
    if (hit === null) {
      pass();
      return;
    }
    call.fault ??= fault.id;
    if (hit === 1) call.firstOf.push(fault.id);
    const goOn = (): void => this.#delay(fault.delayMs, disturb);
    const ticket = fault.holds ? this.#wait(goOn) : null;
    if (hit === 1 || ticket !== null) this.#report(hit === 1 ? 'firedFirst' : 'fired', caught, ticket);
    if (ticket === null) goOn();
  }

  #report(kind: 'asked' | 'firedFirst' | 'fired', { call, fault, partitions }: FaultHit, ticket: number | null): void {
    this.#sendToHost({
      kind,
      fault: fault.id,
      ticket,
      request: { ...describeArrival(this.#broker, call), partitions },
    });
  }

  /** Returns the ticket that continues the request. */
  #wait(goOn: (isWanted: boolean) => void): number {
    const ticket = (this.#lastTicket += 1);
    let verdict = false;
    const guarded = this.#broker.deadlines.guard(() => goOn(verdict));
    this.#waiting.set(ticket, (isWanted) => {
      this.#waiting.delete(ticket);
      verdict = isWanted;
      guarded();
    });
    return ticket;
  }

  #delay(delayMs: number, goOn: () => void): void {
    if (delayMs <= 0) {
      goOn();
      return;
    }
    const { deadlines, shell } = this.#broker;
    const ticket = this.#wait(() => {
      cancel();
      goOn();
    });
    const cancel = deadlines.add(shell.now() + delayMs, () => this.#waiting.get(ticket)?.(true));
  }

  #respond(call: DisturbedCall, response: object): void {
    this.#log?.responded(call, response);
    call.send(response);
    this.#reportAnswered(call);
  }

  #disconnect(call: DisturbedCall): void {
    this.#log?.dropped(call);
    call.connection.close('a fault has closed it');
    this.#reportAnswered(call);
  }

  #reportAnswered({ firstOf }: DisturbedCall): void {
    for (const fault of firstOf) this.#sendToHost({ kind: 'answered', fault });
  }
}

function idsOf({ partitions }: FaultHit): ReadonlySet<string> {
  return new Set(partitions.map(({ topic, partition }) => partitionId(topic, partition)));
}

function isOfSharedPartitions({ call, fault }: FaultHit): boolean {
  return isShareRequest(call.request) && selectsPartitions(fault);
}
