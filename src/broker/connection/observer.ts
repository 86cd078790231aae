/** How the parts that watch or disturb clients follow their connections. */
import type { Entrance } from '../endpoints.js';
import type { ReceivedRequest, Respond } from './dispatch.js';

export interface Connection {
  /** Unique in the cluster. */
  readonly id: string;
  readonly host: string;
  readonly entrance: Entrance;
  /** Null: the listener has no SASL. `user` is null until the client has authenticated. */
  readonly session: { readonly user: string | null } | null;
  readonly isClosed: boolean;
  /** Of the request that waits behind the present one. Null: it is not known yet. Undefined: there is none. */
  readonly queuedApiKey?: number | null | undefined;
  close(reason: string): void;
}

/** A client may leave requests behind, so `received` and `responded` can follow `closed`. */
export interface ConnectionObserver<Request = ReceivedRequest> {
  opened?(connection: Connection): void;
  received?(request: Request, connection: Connection): void;
  /** Bytes of another request have arrived, and wait for the response to the present one. */
  queued?(connection: Connection): void;
  responded?(request: Request, response: object, connection: Connection): void;
  /** The broker is about to close the connection. `loginError`: a login has failed with this code. */
  refused?(connection: Connection, reason: string, loginError?: number): void;
  closed?(connection: Connection): void;
}

/** Lets a request take effect. */
export type Handle = (request: ReceivedRequest, respond: Respond) => void;

/** Stands between each request and its handler. */
export interface Interceptor {
  /** Requests take effect at once, and nothing keeps them. */
  readonly isIdle: boolean;
  receive(request: ReceivedRequest, connection: Connection, handle: Handle, send: Respond): void;
}
