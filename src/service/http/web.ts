/** The types of Hono that this program uses. Types only. */
import type { HttpBindings } from '@hono/node-server';
import type { Context as HonoContext, Hono } from 'hono';

interface Environment {
  Bindings: HttpBindings;
  Variables: {
    /** For routes below `/v1/`. `{}` if the request has no body. */
    body: Readonly<Record<string, unknown>>;
    /** As in the context of a route. */
    isRestricted: boolean | undefined;
  };
}

export type App = Hono<Environment>;
export type Context = HonoContext<Environment>;
