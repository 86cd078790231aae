/**
 * The routes as a list that needs no web framework. `http-app.ts` serves it over HTTP, and `direct-calls.ts` to a
 * launcher in the same process.
 */
import type { ContentfulStatusCode } from 'hono/utils/http-status';

/** A body with this property is sent as these bytes of JSON, so that many responses can share one encoding. */
export const ENCODED = Symbol('encoded JSON');

export interface Encoded {
  readonly [ENCODED]: Uint8Array;
}

/** A request, and the ways to respond to it. The names are Hono's. */
export interface Context<Answer = unknown> {
  readonly req: {
    readonly url: string;
    param(name: string): string;
    query(name: string): string | undefined;
    query(): Record<string, string | undefined>;
    header(name: string): string | undefined;
  };
  readonly var: {
    /** `{}` if the request has none. */
    readonly body: Readonly<Record<string, unknown>>;
    /** The service has a token, and the caller has not sent it, so it must not learn the cause of a failure. */
    readonly isRestricted?: boolean | undefined;
  };
  /** It aborts when the caller goes away. */
  signal(): AbortSignal;
  header(name: string, value: string): void;
  json(value: object, status?: 201 | 503): Answer;
  /** For a response that grows with the cluster. `read` is called when it may begin. */
  longJson(read: () => Promise<object>): Promise<Answer>;
  text(text: string, status?: ContentfulStatusCode, headers?: Record<string, string>): Answer;
  noContent(): Answer;
}

type Handler = <Answer>(context: Context<Answer>) => Answer | Promise<Answer>;

export interface Route {
  readonly method: string;
  /** `:name` stands for one segment. */
  readonly path: string;
  readonly handle: Handler;
}

export class RouteTable {
  readonly routes: Route[] = [];
  readonly get = this.#adder('GET');
  readonly post = this.#adder('POST');
  readonly patch = this.#adder('PATCH');
  readonly delete = this.#adder('DELETE');
  /** Only over HTTP. Its path may end in `*`. */
  readonly all = this.#adder('ALL');

  #adder(method: string): (path: string, handle: Handler) => void {
    return (path, handle) => void this.routes.push({ method, path, handle });
  }
}
