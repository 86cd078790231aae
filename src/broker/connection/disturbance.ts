/**
 * Disturbs the requests of clients on purpose, for tests: the next ones of an API, a topic or a partition are answered
 * with an error, or late. Also keeps a record of all requests and responses while a test wants one.
 */
import { withoutSession } from '../apis/fetch.js';
import { wantsResponse } from '../apis/produce.js';
import type { Broker } from '../broker.js';
import type { ClientRequest, Disturbance } from '../host-messages.js';
import {
  dispatch,
  handlerOf,
  listIn,
  withRefusals,
  type ReceivedRequest,
  type Respond,
  type Values,
} from './dispatch.js';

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

  /** Does the same as the function `dispatch`, unless the request is to be disturbed. */
  dispatch(broker: Broker, received: ReceivedRequest, send: Respond): void {
    const respond = this.#record === null ? send : this.#recorded(broker, received, send);
    // A fault can select and refuse only the partitions that a request names.
    const isAtRisk = this.#disturbances.some(
      ({ api, left }) => (api ?? 'Fetch') === 'Fetch' && Atomics.load(left, 0) > 0,
    );
    const request = isAtRisk ? withoutSession(broker, received) : received;
    const found = this.#disturbances.find((each) => isMeant(broker, request, each) && takeOne(each.left));
    if (found === undefined) dispatch(broker, request, respond);
    else if (found.delayMs === 0) dispatchDisturbed(broker, request, found, respond);
    else this.#delay(broker, found.delayMs, () => dispatchDisturbed(broker, request, found, respond));
  }

  #delay(broker: Broker, delayMs: number, begin: () => void): void {
    const release = broker.deadlines.guard(() => {
      cancel();
      this.#delayed.delete(release);
      begin();
    });
    const cancel = broker.deadlines.add(broker.shell.now() + delayMs, release);
    this.#delayed.add(release);
  }

  /** Begins all delayed requests now. */
  endDelays(): void {
    for (const release of this.#delayed) release();
  }

  #recorded(broker: Broker, received: ReceivedRequest, respond: Respond): Respond {
    const { version, clientId } = received.header;
    const arrival = { at: broker.shell.unixMs(), broker: broker.options.id, api: received.api.name, version, clientId };
    return (response) => {
      const messages = plain({ request: received.message, answer: wantsResponse(received) ? response : null });
      this.#record?.push({ ...arrival, ...(messages as Pick<ClientRequest, 'request' | 'answer'>) });
      if ((this.#record?.length ?? 0) > MAX_REQUESTS) this.#record?.shift();
      respond(response);
    };
  }
}

function isMeant(broker: Broker, request: ReceivedRequest, disturbance: Disturbance): boolean {
  const isApi = disturbance.api === null || disturbance.api === request.api.name;
  return isApi && split(broker, request, disturbance).selected !== null;
}

/** Divides a request into the partitions that the disturbance selects, and the rest. Null: the part is empty. */
function split(
  broker: Broker,
  request: ReceivedRequest,
  { topic, partition }: Disturbance,
): Record<'selected' | 'rest', Values | null> {
  const message = (request.message ?? {}) as Values;
  if (topic === null && partition === null) return { selected: message, rest: null };
  const path = handlerOf(request).partitions;
  if (path === undefined) return { selected: null, rest: message };
  const [topics, partitions, index] = path;
  const part = (isSelected: boolean): Values | null => {
    const kept = listIn(message, topics).flatMap((entry) => {
      // Fetch calls the name `topic`. Newer versions contain the id instead.
      const name = broker.findTopicById(entry['topicId'] as string)?.info.name ?? entry['name'] ?? entry['topic'];
      const matches = (each: Values): boolean => (topic ?? name) === name && (partition ?? each[index]) === each[index];
      const own = listIn(entry, partitions).filter((each) => matches(each) === isSelected);
      return own.length === 0 ? [] : [{ ...entry, [partitions]: own }];
    });
    return kept.length === 0 ? null : { ...message, [topics]: kept };
  };
  return { selected: part(true), rest: part(false) };
}

function takeOne(left: Int32Array): boolean {
  for (;;) {
    const count = Atomics.load(left, 0);
    if (count <= 0) return false;
    if (Atomics.compareExchange(left, 0, count, count - 1) === count) return true;
  }
}

function dispatchDisturbed(broker: Broker, request: ReceivedRequest, disturbance: Disturbance, respond: Respond): void {
  const { selected, rest } = split(broker, request, disturbance);
  if (disturbance.errorCode === null || selected === null) {
    dispatch(broker, request, respond);
    return;
  }
  const refusal = handlerOf(request).errorResponse(selected, disturbance.errorCode);
  if (rest === null) respond(refusal);
  else dispatch(broker, { ...request, message: rest }, (response) => respond(withRefusals(response, [refusal])));
}

/** Copies a message for another thread. Records can be large, so only the size of bytes is kept. */
function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return value.length;
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, plain(each)]));
}
