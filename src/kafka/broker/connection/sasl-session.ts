/**
 * The authentication of one connection. Before it is complete, a client may only ask for the versions of the APIs, name
 * a mechanism, and exchange tokens. Anything else ends the connection, as in Kafka. A login ends with its token, or
 * after `connections.max.reauth.ms`. The client must authenticate again before then (KIP-368).
 */
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import { ByteReader, MalformedMessage } from '../../protocol/bytes.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { framed, writeResponse, type Request, type RequestHeader } from '../../protocol/frames.ts';
import { saslAuthenticate, saslHandshake } from '../../protocol/schemas/authentication.ts';
import { apiVersions } from '../../protocol/schemas/cluster.ts';
import { isValidRequest } from '../apis/api-versions.ts';
import { INVALID_TOKEN, beginExchange, type SaslResponse, type SaslExchange } from '../security/sasl-exchange.ts';
import { WrongCredentials } from '../security/wrong-credentials.ts';
import type { SaslMechanism, SaslUsers } from '../security/sasl-users.ts';
import { ClientRefused, type Authentication, type HandleFrame } from './connection.ts';
import { handlerOf, type Values } from './dispatch.ts';

const MAX_SHOWN = 40;
/** Kafka treats a sooner reauthentication attempt like one from a client whose session does not expire. */
const MIN_RENEWAL_PAUSE_MS = 1_000;
/** Kafka computes the end of a session in nanoseconds, in 64 bits. */
const MAX_LIFETIME_MS = 2 ** 63 / 1e6;

interface PendingExchange {
  readonly mechanism: SaslMechanism;
  readonly exchange: SaslExchange;
  readonly header: RequestHeader;
}

interface Login {
  readonly user: string;
  readonly mechanism: SaslMechanism;
  /** Unix ms. */
  readonly at: number;
  /** When the login expires, or null if it never does. */
  readonly expiresAt: number | null;
  readonly accessKey: SaslResponse['accessKey'];
}

/** Returns whether this broker refuses what Kafka refuses. See `refusesLikeKafka`. */
export type Refuses = (header: RequestHeader, rule: string, describe: () => string) => boolean;

/** Lets faults act on a step of the login. `step` makes its response, and throws `ClientRefused`. */
export type DisturbLogin = (request: Request, step: () => object, send: Parameters<HandleFrame>[1]) => void;

interface Frames {
  /** Throws `MalformedMessage`. */
  readonly read: (frame: Uint8Array) => Request;
  readonly handleApiVersions: HandleFrame;
  /** Handles a frame later. `work` throws what `handleFrame` does. */
  readonly after: (prepared: Promise<void>, work: () => void) => void;
  /** Reports a failed login while the connection stays open. */
  readonly reportFailure: (reason: string) => void;
}

export class SaslSession implements Authentication {
  readonly #users: SaslUsers;
  readonly #frames: Frames;
  readonly #refuses: Refuses;
  readonly #disturb: DisturbLogin;
  #knowsVersions = false;
  /** Null: no exchange is under way. */
  #begun: PendingExchange | null = null;
  #login: Login | null = null;
  #renewedAt = Number.NEGATIVE_INFINITY;

  constructor(users: SaslUsers, frames: Frames, refuses: Refuses, disturb: DisturbLogin) {
    this.#users = users;
    this.#frames = frames;
    this.#refuses = refuses;
    this.#disturb = disturb;
  }

  get isComplete(): boolean {
    return this.#login !== null && this.#begun === null;
  }

  /** Null: the client has not authenticated yet. */
  get user(): string | null {
    return this.#login?.user ?? null;
  }

  takes(frame: Uint8Array): boolean {
    if (!this.isComplete) return true;
    const { at = 0, expiresAt = null } = this.#login ?? {};
    if (expiresAt === null) return false;
    const now = this.#users.unixMs();
    if (new ByteReader(frame).int16() === saslHandshake.key && now - this.#renewedAt >= MIN_RENEWAL_PAUSE_MS) {
      this.#renewedAt = now;
      return true;
    }
    if (now + this.#users.agedSince(at) > expiresAt) throw new ClientRefused("the client's login has expired", []);
    return false;
  }

  /** Throws `ClientRefused` and `MalformedMessage`. */
  readonly handleFrame: HandleFrame = (frame, respond) => {
    const { exchange, header } = this.#begun ?? {};
    if (exchange?.prepare === undefined) {
      this.#handle(frame, respond);
      return;
    }
    // Copy the frame, since its buffer is reused.
    const kept = Uint8Array.from(frame);
    const message = header?.version === 0 ? { authBytes: kept } : this.#frames.read(kept).message;
    const { authBytes = new Uint8Array(0) } = (message ?? {}) as Partial<RequestOf<typeof saslAuthenticate>>;
    this.#frames.after(exchange.prepare(Buffer.from(authBytes).toString()), () => this.#handle(kept, respond));
  };

  readonly #handle: HandleFrame = (frame, respond) => {
    const begun = this.#begun;
    // After the first version of the handshake, which kafka-python sends, tokens are frames without a header.
    if (begun?.header.version === 0) {
      respond(framed([this.#take(begun, frame, () => []).token]));
      return;
    }
    const request = this.#frames.read(frame);
    const { key, name } = request.api;
    const unexpected = `${name} before the client has authenticated`;
    const take = (step: () => object): void => this.#disturb(request, step, respond);
    if (begun !== null && key === saslAuthenticate.key) take(() => this.#goOn(begun, request));
    else if (begun !== null) {
      const refusal = handlerOf(request).errorResponse(request.message as Values, ErrorCode.ILLEGAL_SASL_STATE);
      throw new ClientRefused(unexpected, writeResponse(request, refusal));
    } else if (key === saslHandshake.key) take(() => this.#begin(request));
    else if (key === apiVersions.key && this.#mayAskVersions(request)) this.#frames.handleApiVersions(frame, respond);
    else throw new MalformedMessage(unexpected);
  };

  #mayAskVersions({ header, message }: Request): boolean {
    const describe = (): string => 'sent ApiVersions twice before its login; Apache Kafka closes the connection';
    if (this.#knowsVersions) return !this.#refuses(header, 'repeated-api-versions', describe);
    this.#knowsVersions = message !== null && isValidRequest(message as RequestOf<typeof apiVersions>, header.version);
    return true;
  }

  #begin(request: Request): ResponseOf<typeof saslHandshake> {
    const { header } = request;
    const { mechanism: named } = request.message as RequestOf<typeof saslHandshake>;
    const { mechanisms } = this.#users;
    const mechanism = mechanisms.find((known) => known === named);
    const errorCode = mechanism === undefined ? ErrorCode.UNSUPPORTED_SASL_MECHANISM : ErrorCode.NONE;
    const response = { errorCode, mechanisms };
    if (mechanism === undefined) {
      const wanted = JSON.stringify(named.slice(0, MAX_SHOWN));
      throw new ClientRefused(
        `the client requested the mechanism ${wanted}; expected one of: ${mechanisms.join(', ')}`,
        writeResponse(request, response),
        errorCode,
      );
    }
    this.#begun = { mechanism, exchange: beginExchange(this.#users, mechanism), header };
    return response;
  }

  #goOn(begun: PendingExchange, request: Request): ResponseOf<typeof saslAuthenticate> {
    const write = (response: ResponseOf<typeof saslAuthenticate>): readonly Uint8Array[] =>
      writeResponse(request, response);
    const { authBytes } = request.message as RequestOf<typeof saslAuthenticate>;
    const now = this.#users.unixMs();
    const { token } = this.#take(begun, authBytes, (errorMessage) =>
      write({ errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED, errorMessage, authBytes: new Uint8Array(0) }),
    );
    const expiresAt = this.isComplete ? (this.#login?.expiresAt ?? null) : null;
    const most = this.#users.lifetimesMs[begun.mechanism] ?? Number.MAX_SAFE_INTEGER;
    const sessionLifetimeMs = Math.min(Math.max(0, (expiresAt ?? now) - now), most);
    return { errorCode: ErrorCode.NONE, errorMessage: '', authBytes: token, sessionLifetimeMs };
  }

  /** `refusal`: the response to wrong credentials. */
  #take(
    begun: PendingExchange,
    received: Uint8Array,
    refusal: (message: string) => readonly Uint8Array[],
  ): SaslResponse {
    const { mechanism, exchange } = begun;
    if (mechanism !== (this.#login?.mechanism ?? mechanism)) {
      throw new ClientRefused('the client tried to reauthenticate with a different mechanism', []);
    }
    try {
      const response = exchange(Buffer.from(received).toString());
      // Some clients never acknowledge the refusal, so its reason is reported now.
      if (response.refusal !== undefined) this.#frames.reportFailure(`authentication failed: ${response.refusal}`);
      if (response.user !== null) this.#complete(begun, response.user, response);
      return response;
    } catch (error) {
      if (!(error instanceof WrongCredentials)) throw error;
      throw new ClientRefused(
        `authentication failed: ${error.message}`,
        refusal(messageOf(error, mechanism)),
        ErrorCode.SASL_AUTHENTICATION_FAILED,
      );
    }
  }

  /**
   * The principal for an AWS access key. At Amazon it is the role's session, which outlives its keys. A renewal
   * therefore keeps the user.
   */
  #userOf(named: string, accessKey: SaslResponse['accessKey']): string {
    const login = this.#login;
    if (login === null || accessKey === undefined) return named;
    if (accessKey === 'unverified' && login.accessKey !== 'unverified') {
      const problem = 'a verified login cannot be renewed with an unknown access key';
      throw new WrongCredentials(problem, problem);
    }
    return login.accessKey === undefined ? named : login.user;
  }

  #complete(begun: PendingExchange, named: string, response: SaslResponse): void {
    const { mechanism, header } = begun;
    const { expiresAt, repeatsNonce = false, accessKey } = response;
    const user = this.#userOf(named, accessKey);
    const describe = (): string =>
      'repeated its part of the nonce in SCRAM, like librdkafka before 2.6.1; Apache Kafka 4 refuses the login, and kafkaVersion 3.9 admits it';
    if (repeatsNonce && this.#refuses(header, 'scram-nonce', describe)) {
      throw new WrongCredentials('the client repeats its part of the nonce', 'the nonce is wrong: update the client');
    }
    const changed = 'a client cannot change its user when it authenticates again';
    if (user !== (this.user ?? user)) throw new WrongCredentials(changed, changed);
    this.#login = {
      user,
      mechanism,
      at: this.#users.unixMs(),
      expiresAt: this.#endOfSession(begun, expiresAt),
      accessKey: this.#login?.accessKey ?? accessKey,
    };
    this.#begun = null;
  }

  /** The earlier of the token's expiry and the listener's limit, in Unix ms. Null if there is neither. */
  #endOfSession({ mechanism, header }: PendingExchange, expiresAt: SaslResponse['expiresAt']): number | null {
    const end = Math.min(
      expiresAt ?? Infinity,
      this.#users.unixMs() + (this.#users.lifetimesMs[mechanism] ?? Infinity),
    );
    if (end === Infinity) return null;
    const describeExpiry = (): string =>
      'sent a token that expires in over 292 years, probably with "exp" in milliseconds; Apache Kafka closes the connection';
    const isEndless = end - this.#users.unixMs() > MAX_LIFETIME_MS;
    if (isEndless && this.#refuses(header, 'token-expiry', describeExpiry))
      throw new ClientRefused(`authentication failed: the client ${describeExpiry()}`, []);
    return end;
  }
}

/** The message of a failed login. Wrong credentials get exactly Kafka's, which programs match. */
function messageOf({ forClient }: WrongCredentials, mechanism: string): string {
  if (forClient === INVALID_TOKEN) return forClient;
  const message =
    mechanism === 'PLAIN'
      ? 'Authentication failed: Invalid username or password'
      : `Authentication failed during authentication due to invalid credentials with SASL mechanism ${mechanism}`;
  return forClient === null ? message : `${message}; ${forClient}`;
}
