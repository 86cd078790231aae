/** Decides what happens on one client's socket: how its requests are handled and answered, and when it is closed. */
import { writeResponse } from '../../kafka/protocol/frames.js';
import { findProduceError, isWrittenAtOnce, wantsResponse } from '../apis/produce.js';
import type { Broker } from '../broker.js';
import { refusesLikeKafka } from '../findings.js';
import { subjectOf } from '../security/certificate-name.js';
import type { SaslUsers } from '../security/sasl-users.js';
import { MAX_INT } from '../settings/catalog.js';
import { admit } from './admission.js';
import { ClientConnection, type ClientSocket, type HandleFrame } from './connection.js';
import { dispatch, type ReceivedRequest } from './dispatch.js';
import type { DisturbedClients, Handle } from './disturbance.js';
import type { ExceptionGuard } from './exception-guard.js';
import type { Connection, ConnectionObserver } from './observer.js';
import { SaslSession, type DisturbLogin, type Refuses } from './sasl-session.js';

/** A client that has not authenticated by then is disconnected. */
const AUTHENTICATION_TIMEOUT_MS = 10_000;
/** Kafka's default of `connection.failed.authentication.delay.ms`. It slows down clients that guess passwords. */
const REFUSAL_DELAY_MS = 100;
/** This much of its incarnation id distinguishes the connections of a broker's lives. */
const LIFE_DIGITS = 8;

/** What all connections of a broker share. */
export interface Serving {
  readonly broker: Broker;
  readonly guard: ExceptionGuard;
  readonly faults: DisturbedClients;
  readonly observers: readonly ConnectionObserver[];
  readonly flushSoon: () => void;
  /** How many resets of the cluster and how many connections there have been. */
  resets: number;
  connections: number;
}

export interface Transport extends Omit<ClientSocket, 'refuse' | 'later'>, Pick<Connection, 'host' | 'entrance'> {
  readonly certificate: Buffer | null;
  isClosed(): boolean;
  /** Calls `run(work)` in a later turn. */
  later(run: (work: () => void) => void, work: () => void): void;
  whenIdle(idleMs: number, work: () => void): void;
  end(lastResponse: readonly Uint8Array[]): void;
  logClosed(reason: string): void;
}

export class ServedConnection implements Connection {
  readonly id: string;
  readonly host: string;
  readonly entrance: Connection['entrance'];
  readonly session: SaslSession | null;
  subject: string | null = null;
  readonly #serving: Serving;
  readonly #socket: Transport;
  readonly #requests: ClientConnection;
  readonly #cancelLoginTimeout: (() => void) | null;
  /** The number of resets before the socket closed. Later ones discard the requests that it has left. */
  #resetsAtClose = Number.POSITIVE_INFINITY;

  /** `users` null: the listener asks for no password. */
  constructor(serving: Serving, socket: Transport, users: SaslUsers | null) {
    const { broker } = serving;
    const { id, incarnationId, config = {} } = broker.options;
    this.id = `${id}-${incarnationId.slice(0, LIFE_DIGITS)}-${(serving.connections += 1)}`;
    [this.#serving, this.#socket, this.host, this.entrance] = [serving, socket, socket.host, socket.entrance];
    const refuses: Refuses = (header, ...rule) => refusesLikeKafka({ broker, header }, ...rule);
    this.session = users && new SaslSession(users, this.#handleFrame, refuses, this.#handleLogin);
    const effects = { ...socket, later: (work: () => void) => socket.later(this.#run, work), refuse: this.#refuse };
    this.#requests = new ClientConnection(effects, this.#handleFrame, this.session, config['socket.request.max.bytes']);
    // A timer cannot wait longer than `MAX_INT`.
    const idleMs = config['connections.max.idle.ms'] ?? 0;
    if (idleMs > 0 && idleMs <= MAX_INT)
      socket.whenIdle(idleMs, () => this.close('connections.max.idle.ms has passed'));
    const demandLogin = (): void => {
      if (this.session?.user === null) this.close('the client has not authenticated in time');
    };
    this.#cancelLoginTimeout = users && this.#after(AUTHENTICATION_TIMEOUT_MS, demandLogin);
    for (const observer of serving.observers) observer.opened?.(this);
  }

  get isClosed(): boolean {
    return this.#socket.isClosed();
  }

  onData(chunk: Uint8Array): void {
    this.#run(() => this.#requests.receive(chunk));
  }

  onClosed(): void {
    this.#cancelLoginTimeout?.();
    this.#resetsAtClose = this.#serving.resets;
    for (const observer of this.#serving.observers) observer.closed?.(this);
  }

  close(reason: string): void {
    this.#requests.abandon();
    this.#reportRefusal(reason);
    this.#socket.end([]);
  }

  readonly #refuse: ClientSocket['refuse'] = (reason, lastResponse, loginError) => {
    this.#reportRefusal(reason, loginError);
    if (this.session?.isComplete === false) this.#after(REFUSAL_DELAY_MS, () => this.#socket.end(lastResponse));
    else this.#socket.end(lastResponse);
  };

  #reportRefusal(reason: string, loginError?: number): void {
    for (const observer of this.#serving.observers) observer.refused?.(this, reason, loginError);
    this.#socket.logClosed(reason);
  }

  readonly #fail = (): void => this.close('the broker could not handle a request');

  readonly #run = (work: () => void): void => {
    if (this.#serving.resets <= this.#resetsAtClose) this.#serving.guard.run(this.#fail, work);
  };

  readonly #dispatch: Handle = (request, respond) => dispatch(this.#serving.broker, request, respond);

  readonly #handleFrame: HandleFrame = (frame, send) => {
    const { broker, faults } = this.#serving;
    const { certificate } = this.#socket;
    if (certificate !== null && this.session === null) this.subject ??= subjectOf(certificate);
    const request = admit(broker, frame, this);
    this.#handle(request, this.#dispatch, send);
    return isWrittenAtOnce(request) && faults.isIdle && !broker.options.strict;
  };

  readonly #handleLogin: DisturbLogin = (request, step, send) => {
    const handle: Handle = (_, respond) => {
      try {
        respond(step());
      } catch (error) {
        this.#requests.refuse(error);
      }
    };
    this.#handle({ ...request, isLogin: true }, handle, send);
  };

  #handle(request: ReceivedRequest, handle: Handle, send: Parameters<HandleFrame>[1]): void {
    const { observers, faults, guard, flushSoon } = this.#serving;
    const respond = (response: object): void => {
      for (const observer of observers) observer.responded(request, response, this);
      // As in Kafka, an error with acks=0 closes the connection, since the client learns of it in no other way.
      const error = wantsResponse(request) ? null : findProduceError(response);
      if (error !== null) this.close(error);
      else send(wantsResponse(request) ? writeResponse(request, response) : []);
    };
    flushSoon();
    for (const observer of observers) observer.received(request, this);
    faults.receive(request, this, handle, guard.bind(respond));
  }

  /** Returns a function that cancels the work. */
  #after(delayMs: number, work: () => void): () => void {
    const { broker, flushSoon } = this.#serving;
    flushSoon();
    return broker.deadlines.add(broker.shell.now() + delayMs, work);
  }
}
