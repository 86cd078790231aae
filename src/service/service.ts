/**
 * The service of a running cluster or of a store in etcd: starts and stops it. It listens at once, but a test that only
 * makes direct calls never loads the code for HTTP. `routes.ts` contains the routes.
 */
import { createServer, type Server } from 'node:http';
import { warn } from '../base/errors/warn.ts';
import { listen, type Listening } from '../base/platform/listen.ts';
import { clearTimeout, performance, setTimeout, withRealTicks } from '../base/time/real-time.ts';
import { versionsOf } from '../definitions/calls/methods.ts';
import { bracketed } from './http/bracketed.ts';
import { directCalls, type SendToService } from './direct-calls.ts';
import { errorBody } from './requests/error-response.ts';
import type { HttpApp } from './http/http-app.ts';
import { serviceLimits, type ServiceLimits } from './limits.ts';
import type { CommonParts, ServiceOptions } from './parts.ts';
import { CallMetrics } from './results/call-metrics.ts';
import { routesOf } from './routes/routes.ts';
import { servedOf, type Servable } from './served.ts';
import { Drain } from './http/drain.ts';

export interface Service {
  readonly url: string;
  /** Calls a route from this process, bypassing the guards. */
  readonly send: SendToService;
  /** Whether a request has ever come over HTTP. */
  readonly hasServedHttp: () => boolean;
  /** Finishes the calls under way, and ends all other work. The served cluster continues. */
  close(): Promise<void>;
}

/** Rejects with the system's error if it cannot listen at this address. */
export async function startService(
  given: Servable,
  options: ServiceOptions,
  defaults: ServiceLimits = serviceLimits,
): Promise<Service> {
  const served = servedOf(given);
  const definition = served.machine?.definition;
  const limits: ServiceLimits = {
    ...defaults,
    callBodyBytes: options.maxCallBytes ?? defaults.callBodyBytes,
    checkedCallBodyBytes: options.maxCallBytes ?? defaults.checkedCallBodyBytes,
    ...(options.isInProgram === true && { callBodySetting: 'The option maxCallBytes of serve()' }),
    checkedCalls: new Set((definition ? versionsOf(definition) : []).flatMap(({ args = {} }) => Object.keys(args))),
  };
  const stopping = new AbortController();
  const parts: CommonParts = {
    served,
    options,
    limits,
    startedAtMs: performance.now(),
    stopping: stopping.signal,
    ...(definition && { callMetrics: new CallMetrics(definition) }),
  };
  const routes = routesOf(parts);
  const drain = new Drain();
  let loading: Promise<HttpApp> | undefined;
  const load = (): Promise<HttpApp> =>
    (loading ??= import('./http/http-app.ts').then(({ createHttpApp }) => createHttpApp(parts, routes, drain)));
  const server = createHttpServer(load, parts, drain);
  const listening = await withRealTicks(() => listen(server, options));
  if (options.isUnrefed === true) listening.unref();
  let closed: Promise<void> | undefined;
  return {
    url: `http://${bracketed(options.host)}:${listening.port}`,
    send: directCalls(routes, limits, () => closed !== undefined),
    hasServedHttp: () => loading !== undefined,
    close() {
      closed ??= withRealTicks(async () => {
        stopping.abort();
        await drain.finishCalls(limits);
        await closeAll(server, listening, loading, limits);
      }).then(() => served.close());
      return closed;
    },
  };
}

function createHttpServer(load: () => Promise<HttpApp>, { options, limits }: CommonParts, drain: Drain): Server {
  const timeouts = {
    headersTimeout: limits.headersMs,
    requestTimeout: limits.requestMs,
    keepAliveTimeout: limits.idleMs,
    connectionsCheckingInterval: limits.headersMs / 10,
  };
  // The guards refuse a request without `Host`, unless it is a probe.
  const server = createServer({ ...timeouts, requireHostHeader: false }, (incoming, outgoing) => {
    outgoing.setHeader('Conclave-Version', options.version);
    outgoing.setHeader('Cache-Control', 'no-store');
    outgoing.setHeader('X-Content-Type-Options', 'nosniff');
    if (drain.hasBegun) outgoing.setHeader('Connection', 'close');
    void load().then(
      ({ answer }) => (outgoing.destroyed ? undefined : answer(incoming, outgoing)),
      (error: unknown) =>
        outgoing.writeHead(500, { 'Content-Type': 'application/json' }).end(JSON.stringify(errorBody(error))),
    );
  });
  server.maxConnections = limits.connections;
  server.once('drop', () =>
    warn(
      `The HTTP service refuses new connections, including those of health checks, while ${limits.connections} are open. ` +
        "Make the callers' connection pools smaller, or put a proxy in front of the service.",
    ),
  );
  return server;
}

async function closeAll(
  server: Server,
  listening: Listening,
  loading: Promise<HttpApp> | undefined,
  { closeMs }: ServiceLimits,
): Promise<void> {
  const gone = listening.close();
  await (await loading?.catch(() => undefined))?.streams.close();
  const patience = setTimeout(() => server.closeAllConnections(), closeMs);
  await gone;
  clearTimeout(patience);
}
