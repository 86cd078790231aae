/** The hooks through which recorders and fault injection observe client connections. */
import type { ListenerInfo } from '../endpoints.ts';
import type { ReceivedRequest, Respond } from './dispatch.ts';
import type { RefusalCause } from './connection.ts';

export interface Connection {
  /** Unique in the cluster. */
  readonly id: string;
  readonly host: string;
  readonly listenerInfo: ListenerInfo;
  /** Null: the listener has no SASL. `user` is null until the client has authenticated. */
  readonly session: { readonly user: string | null } | null;
  readonly isClosed: boolean;
  /** The API key of the request queued behind the current one. Null: not known yet. Undefined: nothing is queued. */
  readonly queuedApiKey?: number | null | undefined;
  close(reason: string): void;
}

/** Requests can outlive their connection, so `received` and `responded` may be called after `closed`. */
export interface ConnectionObserver<Request = ReceivedRequest> {
  opened?(connection: Connection): void;
  received?(request: Request, connection: Connection): void;
  /** Bytes of another request have arrived, and wait for the response to the current one. */
  queued?(connection: Connection): void;
  responded?(request: Request, response: object, connection: Connection): void;
  /** The broker is about to close the connection. */
  refused?(connection: Connection, reason: string, cause?: RefusalCause): void;
  closed?(connection: Connection): void;
}

/** Executes a request. */
export type Handle = (request: ReceivedRequest, respond: Respond) => void;

/** Intercepts each request before its handler. */
export interface Interceptor {
  /** True if requests are executed immediately and not retained. */
  readonly isIdle: boolean;
  receive(request: ReceivedRequest, connection: Connection, handle: Handle, send: Respond): void;
}
