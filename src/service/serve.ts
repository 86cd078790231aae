/** `conclave/serve`: the HTTP service of `conclave up`, for a cluster that a program has started itself. */
/// <reference types="node" preserve="true" />
import { ClusterError, invalid } from '../base/errors/errors.ts';
import { causeOf, codeOf } from '../base/errors/system-errors.ts';
import { refuseUnknown } from '../base/input/known-names.ts';
import { isObject } from '../base/input/objects.ts';
import { isToken } from '../base/input/token.ts';
import { packageVersion } from '../base/versions/package-version.ts';
import { CHECK_SERVICE_START, DESCRIBE_MACHINE } from '../cluster/internals.ts';
import { isEtcd } from '../etcd/is-etcd.ts';
import type { Cluster, ConnectedStateMachine, ConnectedStore } from '../index.ts';
import { clientLimits } from '../consensus/client/limits.ts';
import { findAccessProblem, parseAllowedHost, type OptionNames } from './access.ts';
import type { ServiceOptions } from './parts.ts';
import type { LoadedMachine, Servable } from './served.ts';
import { startService } from './service.ts';

export interface ServeOptions {
  /** An address that other machines can reach needs a `token`. Default: '127.0.0.1'. */
  host?: string | undefined;
  /** Default: 0, which selects a free port. */
  port?: number | undefined;
  /** Callers must send it as a bearer token. */
  token?: string | undefined;
  /** A second token, which opens only `/v1/calls`. */
  callToken?: string | undefined;
  /** Further names for the Host and Origin headers. */
  allowedHosts?: readonly string[] | undefined;
  /** Refuses every change. Default: false. */
  readOnly?: boolean | undefined;
  /** Refuses a call of your definition with a larger body. Up to 1,048,576. */
  maxCallBytes?: number | undefined;
}

export interface RunningService extends AsyncDisposable {
  readonly url: string;
  /** Finishes the calls under way, and stops listening. The cluster continues. May be called more than once. */
  close(): Promise<void>;
}

const NAMES: OptionNames = { host: 'host', token: 'token', callToken: 'callToken', allowedHosts: 'allowedHosts' };
const MAX_PORT = 65_535;

const isIntegerIn = (value: unknown, least: number, most: number): boolean =>
  Number.isInteger(value) && Number(value) >= least && Number(value) <= most;
const TOKEN = [
  'a string of visible ASCII characters',
  (value: unknown) => typeof value === 'string' && isToken(value),
] as const;

const FORMS: Readonly<Record<keyof ServeOptions, readonly [form: string, fits: (value: unknown) => boolean]>> = {
  host: ['a name or an address', (value) => typeof value === 'string' && value !== ''],
  port: [`an integer from 0 to ${MAX_PORT}`, (value) => isIntegerIn(value, 0, MAX_PORT)],
  token: TOKEN,
  callToken: TOKEN,
  allowedHosts: [
    'an array of names',
    (value) => Array.isArray(value) && value.every((name) => typeof name === 'string'),
  ],
  readOnly: ['true or false', (value) => typeof value === 'boolean'],
  maxCallBytes: [
    `an integer from 1 to ${clientLimits.maxOperationBytes}`,
    (value) => isIntegerIn(value, 1, clientLimits.maxOperationBytes),
  ],
};

/**
 * Serves the console, the probes, the metrics and the calls of a cluster or of a process on etcd, until `close()` or
 * its end. The `conclave` command reaches it with `--url`. Rejects with `InvalidArgument` for a wrong option, and for
 * an address on which it cannot listen, and with `Stopped` if the cluster has stopped.
 */
export async function serve(
  cluster: Cluster | ConnectedStore | ConnectedStateMachine,
  options: ServeOptions = {},
): Promise<RunningService> {
  const resolved = resolveOptions(options);
  if (!isObject(cluster) || typeof cluster.status !== 'function')
    throw invalid('serve() takes the awaited result of startCluster(), connectStore() or connectStateMachine().');
  // A test's cluster starts with this call.
  const engine = isEtcd(await cluster.status()) ? 'etcd' : 'embedded';
  (Reflect.get(cluster, CHECK_SERVICE_START) as (() => void) | undefined)?.();
  const describe = Reflect.get(cluster, DESCRIBE_MACHINE) as (() => Promise<LoadedMachine | undefined>) | undefined;
  const machine = await describe?.call(cluster);
  if (machine === undefined && options.maxCallBytes !== undefined)
    throw invalid('maxCallBytes requires a cluster with a stateMachine.');
  const service = await startService({ engine, handle: cluster, machine } as Servable, resolved).catch(
    (cause: unknown) => {
      if (cause instanceof ClusterError || codeOf(cause) === undefined) throw cause;
      throw invalid(
        `Cannot listen on ${resolved.host}:${resolved.port}: ${causeOf(cause)}. Choose another host or port.`,
      );
    },
  );
  const close = (): Promise<void> => service.close();
  // Whoever calls `close()` gets its error.
  cluster.ended.then(close).catch(() => undefined);
  return { url: service.url, close, [Symbol.asyncDispose]: close };
}

function resolveOptions(given: ServeOptions): ServiceOptions {
  if (!isObject(given)) throw invalid('The options of serve() must be an object, such as { port: 7400 }.');
  refuseUnknown(given, Object.keys(FORMS), 'option');
  for (const [name, [form, fits]] of Object.entries(FORMS))
    if (given[name] !== undefined && !fits(given[name])) throw invalid(`${name} must be ${form}.`);
  const {
    host = '127.0.0.1',
    port = 0,
    readOnly = false,
    token,
    callToken,
    maxCallBytes,
    ...rest
  }: ServeOptions = given;
  const allowedHosts = rest.allowedHosts?.map((name) => parseAllowedHost(name, NAMES.allowedHosts, invalid));
  const problem = findAccessProblem({ host, token, callToken, allowedHosts }, NAMES);
  if (problem !== null) throw invalid(problem);
  return {
    host,
    port,
    readOnly,
    token: token ?? null,
    callToken,
    allowedHosts,
    maxCallBytes,
    version: packageVersion(),
    isInProgram: true,
  };
}
