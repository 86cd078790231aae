/**
 * The HTTP service of a running cluster or of a store in etcd: starts and stops it, and puts the guards before the
 * routes. `routes.ts` contains the routes.
 */
import { createServer, type Server } from 'node:http';
import { getRequestListener, RequestError } from '@hono/node-server';
import { Hono } from 'hono';
import { methodNotAllowed } from 'hono/method-not-allowed';
import type { Cluster, ConnectedStore } from '../index.js';
import { listen, type Listening } from '../platform/listen.js';
import { clearTimeout, performance, setTimeout } from '../time/real-time.js';
import { errorBody, errorResponse, invalid, Refusal } from './error-response.js';
import { EventStreams } from './event-streams.js';
import { addGuards, bracketed } from './guards.js';
import { serviceLimits, type ServiceLimits } from './limits.js';
import { LongAnswers } from './long-answers.js';
import { addParameters } from './parameters.js';
import { PictureMaker } from './picture-maker.js';
import type { Parts, ServiceOptions } from './parts.js';
import { addRoutes } from './routes.js';
import { servedOf } from './served.js';
import type { App } from './web.js';

export interface Service {
  readonly url: string;
  /** Ends every event stream and all other work. The served cluster continues. */
  close(): Promise<void>;
}

/** Rejects with the system's error if it cannot listen at this address. */
export async function startService(
  given: Cluster | ConnectedStore,
  options: ServiceOptions,
  limits: ServiceLimits = serviceLimits,
): Promise<Service> {
  const served = servedOf(given);
  const { store } = served;
  const startedAtMs = performance.now();
  const pictures = new PictureMaker({ served, options, limits, startedAtMs });
  const streams = new EventStreams({ served, limits, pictures });
  const longAnswers = new LongAnswers(limits);
  const app = createApp({ served, store, options, limits, streams, longAnswers, startedAtMs });
  const server = createHttpServer(app, options.version, limits);
  const listening = await listen(server, options);
  if (options.isUnrefed === true) listening.unref();
  let closed: Promise<void> | undefined;
  return {
    url: `http://${bracketed(options.host)}:${listening.port}`,
    close() {
      closed ??= closeAll(server, listening, streams, limits).then(() => served.close());
      return closed;
    },
  };
}

function createApp(parts: Parts): App {
  const app: App = new Hono();
  app.onError((error, context) => errorResponse(context, error));
  app.notFound((context) => errorResponse(context, new Refusal('NotFound', 'this path does not exist')));
  addGuards(app, parts);
  app.use(
    methodNotAllowed({
      app,
      onMethodNotAllowed: (context, methods) => {
        const Allow = methods.join(', ');
        return errorResponse(
          context,
          new Refusal('MethodNotAllowed', `this path allows only ${Allow}`, { headers: { Allow } }),
        );
      },
    }),
  );
  addParameters(app, parts.limits);
  addRoutes(app, parts);
  return app;
}

function createHttpServer(app: App, version: string, limits: ServiceLimits): Server {
  const answer = getRequestListener((request, bindings) => app.fetch(request, bindings), {
    // The service must not replace global types of the whole process.
    overrideGlobalObjects: false,
    errorHandler: (error) => {
      const isMalformed = error instanceof RequestError;
      const reported = isMalformed ? invalid('the request is malformed') : error;
      return Response.json(errorBody(reported), { status: isMalformed ? 400 : 500 });
    },
  });
  const timeouts = {
    headersTimeout: limits.headersMs,
    requestTimeout: limits.requestMs,
    keepAliveTimeout: limits.idleMs,
    connectionsCheckingInterval: limits.headersMs / 10,
  };
  const server = createServer(timeouts, (incoming, outgoing) => {
    outgoing.setHeader('Conclave-Version', version);
    outgoing.setHeader('Cache-Control', 'no-store');
    outgoing.setHeader('X-Content-Type-Options', 'nosniff');
    void answer(incoming, outgoing);
  });
  server.maxConnections = limits.connections;
  return server;
}

async function closeAll(
  server: Server,
  listening: Listening,
  streams: EventStreams,
  { closeMs }: ServiceLimits,
): Promise<void> {
  const gone = listening.close();
  await streams.close();
  const patience = setTimeout(() => server.closeAllConnections(), closeMs);
  await gone;
  clearTimeout(patience);
}
