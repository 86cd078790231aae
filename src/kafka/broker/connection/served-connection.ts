/** Serves one client socket: handles its requests, sends the responses, and decides when to close it. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { RejectedVersion, readRequest, writeResponse, type Request } from '../../protocol/frames.ts';
import { APIS } from '../apis/handlers.ts';
import { findProduceError, isWrittenAtOnce, wantsResponse } from '../apis/produce.ts';
import { oldestInKafka } from '../apis/shared/old-versions.ts';
import type { Broker } from '../broker.ts';
import { refusesLikeKafka } from '../findings/findings.ts';
import { releaseOf } from '../../protocol/releases.ts';
import { subjectOf } from '../security/certificate-name.ts';
import { NAME_RULES, readNameRules } from '../security/name-rules.ts';
import type { SaslUsers } from '../security/sasl-users.ts';
import { brokerSetting, isForListener, MAX_INT } from '../settings/catalog.ts';
import {
  type RefusalCause,
  ClientConnection,
  ClientRefused,
  type ClientSocket,
  type HandleFrame,
} from './connection.ts';
import { dispatch, listIn, type ReceivedRequest, type Values } from './dispatch.ts';
import type { ExceptionGuard } from './exception-guard.ts';
import type { Connection, ConnectionObserver, Handle, Interceptor } from './observer.ts';
import { SaslSession, type DisturbLogin, type Refuses } from './sasl-session.ts';

/** A client that has not authenticated by then is disconnected. */
const AUTHENTICATION_TIMEOUT_MS = 10_000;
/** The number of incarnation id characters in a connection id, which makes it unique across broker restarts. */
const INSTANCE_DIGITS = 8;

/** What all connections of a broker share. */
export interface ServerContext {
  readonly broker: Broker;
  readonly guard: ExceptionGuard;
  readonly faults: Interceptor;
  readonly observers: readonly ConnectionObserver[];
  readonly flushSoon: () => void;
  /** How many resets of the cluster and how many connections there have been. */
  resets: number;
  connections: number;
}

export interface Transport extends Omit<ClientSocket, 'refuse' | 'later'>, Pick<Connection, 'host' | 'listenerInfo'> {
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
  readonly listenerInfo: Connection['listenerInfo'];
  readonly session: SaslSession | null;
  /** The user named by the client certificate. As in Kafka, it applies only on listeners without SASL. */
  certified: string | null = null;
  readonly #serving: ServerContext;
  readonly #socket: Transport;
  readonly #requests: ClientConnection;
  readonly #cancelLoginTimeout: (() => void) | null;
  readonly #resetsAtOpen: number;
  /** The reset count when the socket closed. A later reset discards the connection's pending requests. */
  #resetsAtClose = Number.POSITIVE_INFINITY;
  #isWaitingForKeys = false;
  /** A failed login was reported. Whatever the client does next in that login is only a consequence. */
  #hasReportedLogin = false;

  /** `users` null: the listener asks for no password. */
  constructor(serving: ServerContext, socket: Transport, users: SaslUsers | null) {
    const { broker } = serving;
    const { id, incarnationId, config = {} } = broker.options;
    this.id = `${id}-${incarnationId.slice(0, INSTANCE_DIGITS)}-${(serving.connections += 1)}`;
    this.#serving = serving;
    this.#resetsAtOpen = serving.resets;
    this.#socket = socket;
    this.host = socket.host;
    this.listenerInfo = socket.listenerInfo;
    const checksNonce = releaseOf(broker.options).has('checksScramNonce') && broker.options.skipsNonceCheck !== true;
    const refuses: Refuses = (header, rule, describe) =>
      (checksNonce || rule !== 'scram-nonce') && refusesLikeKafka({ broker, header }, rule, describe);
    const frames = {
      read: (frame: Uint8Array) => readOffered(broker, frame),
      handleApiVersions: this.#handleFrame,
      after: (prepared: Promise<void>, work: () => void) => {
        this.#isWaitingForKeys = true;
        void prepared.then(() => {
          this.#isWaitingForKeys = false;
          this.#run(() => this.#orRefuse(work));
        });
      },
      reportFailure: (reason: string) => {
        this.#reportRefusal(reason, ErrorCode.SASL_AUTHENTICATION_FAILED);
        this.#hasReportedLogin = true;
      },
    };
    this.session = users && new SaslSession(users, frames, refuses, this.#handleLogin);
    const effects = { ...socket, later: (work: () => void) => socket.later(this.#run, work), refuse: this.#refuse };
    this.#requests = new ClientConnection(effects, this.#handleFrame, this.session, config['socket.request.max.bytes']);
    // A timer cannot wait longer than `MAX_INT`.
    const idleMs = config['connections.max.idle.ms'] ?? 0;
    if (idleMs > 0 && idleMs <= MAX_INT)
      socket.whenIdle(idleMs, () => this.close('connections.max.idle.ms has passed'));
    const demandLogin = (): void => {
      // The client is not to blame for a slow key server.
      if (this.#isWaitingForKeys) this.#after(AUTHENTICATION_TIMEOUT_MS, demandLogin);
      else if (this.session?.user === null) this.close('the client has not authenticated in time');
    };
    this.#cancelLoginTimeout = users && this.#after(AUTHENTICATION_TIMEOUT_MS, demandLogin);
    for (const observer of serving.observers) observer.opened?.(this);
  }

  get isClosed(): boolean {
    return this.#socket.isClosed();
  }

  get isOfEarlierTest(): boolean {
    return this.#resetsAtOpen < this.#serving.resets;
  }

  get queuedApiKey(): number | null | undefined {
    return this.#requests.queuedApiKey;
  }

  onData(chunk: Uint8Array): void {
    this.#run(() => {
      this.#requests.receive(chunk);
      if (this.queuedApiKey !== undefined) for (const observer of this.#serving.observers) observer.queued?.(this);
    });
  }

  onClosed(): void {
    this.#cancelLoginTimeout?.();
    this.#resetsAtClose = this.#serving.resets;
    for (const observer of this.#serving.observers) observer.closed?.(this);
    this.#run(() => {
      if (this.#serving.broker.shareSessions.closeAllOf(this)) this.#serving.flushSoon();
    });
  }

  close(reason: string): void {
    this.#requests.abandon();
    this.#reportRefusal(reason);
    this.#socket.end([]);
  }

  readonly #refuse: ClientSocket['refuse'] = (reason, lastResponse, cause) => {
    this.#reportRefusal(reason, cause);
    // The delay slows down clients that guess passwords.
    const delayMs = brokerSetting(this.#serving.broker.options, 'connection.failed.authentication.delay.ms');
    if (this.session?.isComplete === false) this.#after(delayMs, () => this.#socket.end(lastResponse));
    else this.#socket.end(lastResponse);
  };

  #reportRefusal(reason: string, cause?: RefusalCause): void {
    if (this.#hasReportedLogin && this.session?.isComplete === false) return;
    for (const observer of this.#serving.observers) observer.refused?.(this, reason, cause);
    this.#socket.logClosed(reason);
  }

  readonly #fail = (): void => this.close('the broker could not handle a request');

  readonly #run = (work: () => void): void => {
    if (this.#serving.resets <= this.#resetsAtClose) this.#serving.guard.run(this.#fail, work);
  };

  readonly #dispatch: Handle = (request, respond) => dispatch(this.#serving.broker, request, respond, this);

  readonly #handleFrame: HandleFrame = (frame, send) => {
    const { broker, faults } = this.#serving;
    const { certificate } = this.#socket;
    if (certificate !== null && this.session === null)
      this.certified ??= userOf(broker, this.listenerInfo.listener, subjectOf(certificate));
    const request = admit(broker, frame, this);
    this.#handle(request, this.#dispatch, send);
    return isWrittenAtOnce(request) && faults.isIdle && !broker.options.strict;
  };

  readonly #handleLogin: DisturbLogin = (request, step, send) => {
    this.#handle({ ...request, isLogin: true }, (_, respond) => this.#orRefuse(() => respond(step())), send);
  };

  #orRefuse(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#requests.refuse(error);
    }
  }

  #handle(request: ReceivedRequest, handle: Handle, send: Parameters<HandleFrame>[1]): void {
    const { broker, observers, faults, guard, flushSoon } = this.#serving;
    const respond = (response: object): void => {
      for (const observer of observers) observer.responded?.(request, response, this);
      // As in Kafka, an error with acks=0 closes the connection, since the client learns of it in no other way.
      const error = wantsResponse(request) ? null : findProduceError(response);
      if (error !== null) this.close(error);
      else send(wantsResponse(request) ? writeResponse(request, response, broker.options.idShift) : []);
    };
    flushSoon();
    for (const observer of observers) observer.received?.(request, this);
    faults.receive(request, this, handle, guard.bind(respond));
  }

  /** Returns a function that cancels the work. */
  #after(delayMs: number, work: () => void): () => void {
    const { broker, flushSoon } = this.#serving;
    flushSoon();
    return broker.deadlines.add(broker.shell.now() + delayMs, work);
  }
}

/**
 * Maps a certificate to a user. Throws `ClientRefused` if no mapping rule applies, since Kafka then closes the
 * connection.
 */
function userOf({ settings }: Broker, listener: string, subject: string): string {
  const setting = settings.names.find((name) => isForListener(name, listener, NAME_RULES)) ?? NAME_RULES;
  const rules = settings.text(setting);
  const name = readNameRules(rules)(subject);
  if (name !== null) return name;
  throw new ClientRefused(`no rule of ${setting} applies to ${subject}; add one, or DEFAULT`, []);
}

function readOffered({ options }: Broker, frame: Uint8Array): Request {
  return readRequest(frame, APIS, options.idShift, releaseOf(options).newestOf);
}

/** Reads a request, and decides under which principal it is handled. Throws `MalformedMessage` and `ClientRefused`. */
function admit(broker: Broker, frame: Uint8Array, connection: ServedConnection): ReceivedRequest {
  const { host, listenerInfo, session, certified } = connection;
  const { api, header, message } = readOffered(broker, frame);
  const checked = { broker, header };
  if (message !== null && header.version < oldestInKafka(api, releaseOf(broker.options))) {
    const sent = `${api.name} in version ${header.version}`;
    const describe = (): string =>
      `sent ${sent}; Apache Kafka needs at least version ${oldestInKafka(api)}, and closes the connection`;
    if (refusesLikeKafka(checked, 'old-version', describe)) throw new RejectedVersion(`Kafka 4 has no ${sent}`);
  }
  if (api.name.endsWith('Acls') && hasUnknownCode(message as Values)) {
    const describe = (): string => `sent ${api.name} with the code UNKNOWN; Apache Kafka closes the connection`;
    if (refusesLikeKafka(checked, 'unknown-acl-code', describe))
      throw new ClientRefused('an ACL request contains an unknown enum code', []);
  }
  const client = { principal: `User:${session?.user ?? certified ?? 'ANONYMOUS'}`, host, listenerInfo };
  return {
    api,
    header,
    client,
    message: session?.user === null ? withoutExpectation(message as Values | null) : message,
  };
}

/** Removes the cluster and broker ids from an ApiVersions request, since Kafka does not check them before a login. */
function withoutExpectation(message: Values | null): Values | null {
  const namesBoth = typeof message?.['clusterId'] === 'string' && message['nodeId'] !== -1;
  return namesBoth ? { ...message, clusterId: null, nodeId: -1 } : message;
}

/** Every number in an ACL request is an enum code, and 0 stands for UNKNOWN. */
function hasUnknownCode(message: Values): boolean {
  const entries = [message, ...listIn(message, 'creations'), ...listIn(message, 'filters')];
  return entries.some((entry) => Object.values(entry).includes(0));
}
