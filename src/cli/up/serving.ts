/** Starts the HTTP service for `up`: its address, its access rules, and the messages about it. */
import { get } from 'node:http';
import { createServer } from 'node:net';
import { ClusterError } from '../../base/errors/errors.ts';
import { isPortTaken, listen as listenAt } from '../../base/platform/listen.ts';
import { findAccessProblem, type OptionNames } from '../../service/access.ts';
import type { ApplicationOptions, Lending } from '../../service/parts.ts';
import type { Servable } from '../../service/served.ts';
import type { Service } from '../../service/service.ts';
import { causeOf, codeOf } from '../../base/errors/system-errors.ts';
import { CommandError, ExitCode, usageError } from '../errors.ts';
import type { ListenAddress } from '../options.ts';
import type { Screen } from '../output/screen.ts';

const DEFAULT_ADDRESS: ListenAddress = { host: '127.0.0.1', port: 7400 };
/** How long the program on the default port may take to show that it is Conclave. */
const PROBE_MS = 2_000;

const FLAGS: OptionNames = {
  host: '--listen',
  token: '--token',
  callToken: '--call-token',
  allowedHosts: '--allow-host',
};

interface Serving extends ApplicationOptions {
  /** Null: the default address, or any free port if another program has taken it. */
  listen: ListenAddress | null;
  token: string | null;
  readOnly: boolean;
  version: string;
  lending?: Lending | undefined;
}

/** Checks the options. Throws a usage `CommandError`. */
export function checkServing(options: {
  check?: boolean;
  listen?: ListenAddress;
  token?: string;
  callToken?: string;
  allowHost?: string[];
  readOnly?: boolean;
}): void {
  const { check = false, listen = DEFAULT_ADDRESS, token, callToken, allowHost, readOnly } = options;
  if (check && (options.listen !== undefined || readOnly === true)) {
    throw usageError('--check does not serve HTTP. Remove --listen and --read-only.');
  }
  const problem = findAccessProblem(
    { host: listen.host, token, callToken, allowedHosts: check ? [] : allowHost },
    FLAGS,
  );
  if (problem !== null) throw usageError(problem);
}

/** Checks the address before the cluster starts, and throws the same error as `serve`. */
export async function checkAddress(listen: ListenAddress | null, usual = DEFAULT_ADDRESS): Promise<void> {
  const listening = await listenAt(createServer(), listen ?? usual).catch((error: unknown) =>
    checkMayMove(listen, usual, error),
  );
  await listening?.close();
}

/** Throws unless another program has the default port. Beside a Conclave, later commands would reach the wrong one. */
async function checkMayMove(listen: ListenAddress | null, usual: ListenAddress, error: unknown): Promise<undefined> {
  if (listen !== null || !isPortTaken(codeOf(error))) throw cannotServe(listen ?? usual, error);
  if (!(await isConclaveAt(usual))) return;
  throw new CommandError(
    `Another Conclave serves at ${usual.host}:${usual.port}, where commands go by default. Stop it, or start this one with --listen 127.0.0.1:0 and pass its --url to each command.`,
    ExitCode.failure,
  );
}

function isConclaveAt({ host, port }: ListenAddress): Promise<boolean> {
  return new Promise((resolve) => {
    get({ host, port, path: '/livez', agent: false, signal: AbortSignal.timeout(PROBE_MS) }, (response) => {
      resolve(response.headers['conclave-version'] !== undefined);
      response.destroy();
    }).on('error', () => resolve(false));
  });
}

/** Starts the service and prints its address. */
export async function serve(served: Servable, serving: Serving, stderr: Screen): Promise<Service> {
  const { listen, token, readOnly, version, lending, callToken, allowedHosts, maxCallBytes } = serving;
  const address = listen ?? DEFAULT_ADDRESS;
  const forApplications = { callToken, allowedHosts, maxCallBytes };
  const options = { ...address, token, readOnly, version, ...forApplications, ...lending };
  // Loaded only now, since no other work of the command needs HTTP.
  const { startService } = await import('../../service/service.ts');
  try {
    const service = await startService(served, options);
    stderr.write(`Serving ${service.url}\n`);
    return service;
  } catch (error) {
    await checkMayMove(listen, DEFAULT_ADDRESS, error);
    const service = await startService(served, { ...options, port: 0 });
    stderr.write(`Serving ${service.url} (${address.host}:${address.port} is in use)\n`);
    stderr.write(`Commands go to port ${address.port} by default. For this cluster, pass --url ${service.url}\n`);
    return service;
  }
}

function cannotServe({ host, port }: ListenAddress, error: unknown): unknown {
  if (error instanceof ClusterError || codeOf(error) === undefined) return error;
  const reason = `${causeOf(error)}${isPortTaken(codeOf(error)) ? '. Use --listen 127.0.0.1:0 to select a free port' : ''}`;
  return new CommandError(`Cannot listen on ${host}:${port}: ${reason}.`, ExitCode.failure);
}
