/**
 * The authentication of one connection. Before it is complete, a client may only ask for the versions of the APIs, name
 * a mechanism, and exchange tokens. Anything else ends the connection, as in Kafka.
 */
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.js';
import { MalformedMessage } from '../../kafka/protocol/bytes.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { framed, readRequest, writeResponse, type Request } from '../../kafka/protocol/frames.js';
import { saslAuthenticate, saslHandshake } from '../../kafka/protocol/schemas/authentication.js';
import { apiVersions } from '../../kafka/protocol/schemas/cluster.js';
import { APIS } from '../apis/handlers.js';
import { beginExchange, WrongCredentials, type SaslExchange } from '../security/sasl-exchange.js';
import type { SaslMechanism, SaslUsers } from '../security/sasl-users.js';
import { ClientRefused, type Authentication, type HandleFrame } from './connection.js';

const MAX_SHOWN = 40;

interface Begun {
  readonly mechanism: SaslMechanism;
  readonly exchange: SaslExchange;
  /** Tokens are frames of their own, without the header of a request. Older clients, such as kafka-python, do this. */
  readonly isBare: boolean;
}

export class SaslSession implements Authentication {
  readonly #users: SaslUsers;
  readonly #handleApiVersions: HandleFrame;
  #begun: Begun | null = null;
  #user: string | null = null;

  /** `handleApiVersions`: handles a request for the versions of the APIs. */
  constructor(users: SaslUsers, handleApiVersions: HandleFrame) {
    this.#users = users;
    this.#handleApiVersions = handleApiVersions;
  }

  get isComplete(): boolean {
    return this.#user !== null;
  }

  /** Null: the client has not authenticated yet. */
  get user(): string | null {
    return this.#user;
  }

  /** Throws `ClientRefused` and `MalformedMessage`. */
  readonly handleFrame: HandleFrame = (frame, respond) => {
    if (this.#begun?.isBare === true) {
      respond(framed([this.#take(this.#begun, frame, () => [])]));
      return;
    }
    const request = readRequest(frame, APIS);
    if (request.api.key === apiVersions.key && this.#begun === null) this.#handleApiVersions(frame, respond);
    else if (request.api.key === saslHandshake.key && this.#begun === null) respond(this.#begin(request));
    else if (request.api.key === saslAuthenticate.key && this.#begun !== null)
      respond(this.#goOn(this.#begun, request));
    else throw new MalformedMessage(`${request.api.name} before the client has authenticated`);
  };

  #begin(request: Request): readonly Uint8Array[] {
    const { mechanism: named } = request.message as RequestOf<typeof saslHandshake>;
    const { mechanisms } = this.#users;
    const mechanism = mechanisms.find((known) => known === named);
    const errorCode = mechanism === undefined ? ErrorCode.UNSUPPORTED_SASL_MECHANISM : ErrorCode.NONE;
    const response = writeResponse(request, { errorCode, mechanisms } satisfies ResponseOf<typeof saslHandshake>);
    if (mechanism === undefined) {
      const wanted = JSON.stringify(named.slice(0, MAX_SHOWN));
      throw new ClientRefused(`the client asks for ${wanted}; known are ${mechanisms.join(', ')}`, response);
    }
    const exchange = beginExchange(this.#users, mechanism);
    this.#begun = { mechanism, exchange, isBare: request.header.version === 0 };
    return response;
  }

  #goOn(begun: Begun, request: Request): readonly Uint8Array[] {
    const write = (response: ResponseOf<typeof saslAuthenticate>): readonly Uint8Array[] =>
      writeResponse(request, response);
    const { authBytes } = request.message as RequestOf<typeof saslAuthenticate>;
    const token = this.#take(begun, authBytes, () =>
      write({
        errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED,
        errorMessage: `wrong user name or password (${begun.mechanism})`,
        authBytes: new Uint8Array(0),
      }),
    );
    return write({ errorCode: ErrorCode.NONE, errorMessage: null, authBytes: token });
  }

  /** `refusal`: the response to wrong credentials. */
  #take(begun: Begun, received: Uint8Array, refusal: () => readonly Uint8Array[]): Uint8Array {
    try {
      const { token, user } = begun.exchange(Buffer.from(received).toString());
      this.#user = user;
      return token;
    } catch (error) {
      if (!(error instanceof WrongCredentials)) throw error;
      throw new ClientRefused(`authentication failed: ${error.message}`, refusal());
    }
  }
}
