/**
 * Disturbs the requests of clients on purpose, for tests: the next ones of an API, a topic or a partition are answered
 * with an error, or late. Also keeps a record of all requests and answers while a test wants one.
 */
import type { Broker } from '../broker.js';
import type { ClientRequest, Disturbance } from '../host-messages.js';
import { answerClient, type ReceivedRequest } from './dispatch.js';
import { wantsResponse } from '../apis/produce.js';
import { listsPartition, refuse, type IsChosen } from '../apis/refuse.js';
import { findTopic } from '../apis/topics.js';

/** Older requests are forgotten. */
const MAX_REQUESTS = 10_000;

export class DisturbedClients {
  #disturbances: readonly Disturbance[] = [];
  /** Null: nobody wants a record. */
  #record: ClientRequest[] | null = null;
  /** Each begins a request that is being delayed. */
  readonly #delayed = new Set<() => void>();

  disturb(disturbances: readonly Disturbance[], isRecording: boolean): void {
    this.#disturbances = disturbances;
    this.#record = isRecording ? (this.#record ?? []) : null;
  }

  /** Returns what was recorded since the last call. */
  takeRecord(): readonly ClientRequest[] {
    return this.#record?.splice(0) ?? [];
  }

  /** Does the same as `answerClient` unless the request is to be disturbed. */
  answer(broker: Broker, request: ReceivedRequest, answer: (answer: object | null) => void): boolean {
    const respond = this.#record === null ? answer : this.#recorded(broker, request, answer);
    const found = this.#disturbances.find((each) => isMeant(broker, request, each) && takeOne(each.left));
    if (found === undefined) return answerClient(broker, request, respond);
    const begin = (): boolean => answerDisturbed(broker, request, found, respond);
    if (found.delayMs === 0) return begin();
    const release = broker.deadlines.guard(() => {
      cancel();
      this.#delayed.delete(release);
      begin();
    });
    const cancel = broker.deadlines.add(broker.shell.now() + found.delayMs, release);
    this.#delayed.add(release);
    return true;
  }

  /** Begins all delayed requests now. */
  endDelays(): void {
    for (const release of this.#delayed) release();
  }

  #recorded(
    broker: Broker,
    received: ReceivedRequest,
    answer: (answer: object | null) => void,
  ): (answer: object | null) => void {
    const {
      header: { version, clientId },
      api,
      message,
    } = received;
    const asked = { at: broker.shell.unixMs(), broker: broker.options.id, api: api.name, version, clientId };
    return (answered) => {
      const sent = wantsResponse(received) ? answered : null;
      const { request, answer: response } = plain({ request: message, answer: sent }) as Exchanged;
      this.#record?.push({ ...asked, request, answer: response });
      if ((this.#record?.length ?? 0) > MAX_REQUESTS) this.#record?.shift();
      answer(answered);
    };
  }
}

type Exchanged = Pick<ClientRequest, 'request' | 'answer'>;

function chosenBy(broker: Broker, { topic, partition }: Disturbance): IsChosen {
  return (named, number) =>
    (partition === null || partition === number) &&
    (topic === null || topic === (findTopic(broker, named)?.info.name ?? named.name));
}

function isMeant(broker: Broker, { api, message }: ReceivedRequest, disturbance: Disturbance): boolean {
  if (disturbance.api !== null && disturbance.api !== api.name) return false;
  if (disturbance.topic === null && disturbance.partition === null) return true;
  return listsPartition(api, message ?? {}, chosenBy(broker, disturbance));
}

function takeOne(left: Int32Array): boolean {
  for (;;) {
    const count = Atomics.load(left, 0);
    if (count <= 0) return false;
    if (Atomics.compareExchange(left, 0, count, count - 1) === count) return true;
  }
}

function answerDisturbed(
  broker: Broker,
  request: ReceivedRequest,
  disturbance: Disturbance,
  answer: (answer: object | null) => void,
): boolean {
  const { errorCode } = disturbance;
  if (errorCode === null) return answerClient(broker, request, answer);
  const asked = request.message ?? {};
  const { rest, complete } = refuse(request.api, asked, errorCode, chosenBy(broker, disturbance));
  const respond = (answered: object | null): void => {
    answer(complete(answered));
  };
  if (rest !== null) return answerClient(broker, { ...request, message: rest }, respond);
  respond(null);
  return true;
}

/** Copies a message for another thread. Records can be large, so only the size of bytes is kept. */
function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return value.length;
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, plain(each)]));
}
