/** Gets a launcher its cluster: one in this process, or a loan of the one that `run` or `drill` gives. */

import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import type { Cluster } from '../../index.js';
import type { ErrorBody } from '../../service/error-response.js';
import { causeOf } from '../../errors/system-errors.js';
import { CommandError, ExitCode, usageError } from '../errors.js';
import type { Terminal } from '../output/terminal.js';
import { directRequest } from './direct-request.js';
import { GIVEN_VARIABLE, LAUNCH_DEFAULTS, type LaunchRequest } from './launch-command.js';
import type { Launched } from './cluster-pool.js';

export interface Acquired {
  readonly launched: Launched;
  /** Null: it is a loan. */
  readonly cluster: Cluster | null;
  /** Resolves if the pool goes away. */
  readonly lost: Promise<unknown>;
  release(): Promise<void>;
}

/** The cluster does not keep the process alive. `borrower` names the process, or the thread, that runs the tests. */
export function acquire(request: LaunchRequest, terminal: Terminal, borrower: string): Promise<Acquired> {
  const given = terminal.environment[GIVEN_VARIABLE] ?? '';
  return given === '' ? startOwn(request, terminal) : borrow(given, request, terminal, borrower);
}

async function startOwn({ cluster: options, wanted }: LaunchRequest, terminal: Terminal): Promise<Acquired> {
  const [{ startServed }, { launchedOf, tracing }] = await Promise.all([
    import('../up/up.js'),
    import('./cluster-pool.js'),
  ]);
  const { baselinesOf } = await import('../../service/baselines.js');
  const { useTestOptions } = await import('../../service/test-options.js');
  const served = await startServed(options, terminal, LAUNCH_DEFAULTS, {
    ...tracing(options, terminal),
    isUnrefed: true,
  });
  try {
    useTestOptions(served.cluster, wanted.testOptions ?? {});
    await baselinesOf(served.cluster).take();
  } catch (error) {
    await served.stop();
    throw error;
  }
  served.cluster.unref();
  return {
    launched: launchedOf(served, { cluster: options, variables: [] }, false),
    cluster: served.cluster,
    lost: new Promise(() => undefined),
    release: served.stop,
  };
}

/** The loan lasts as long as its response. `fetch` would give up on that after five minutes. */
async function borrow(url: string, request: LaunchRequest, terminal: Terminal, borrower: string): Promise<Acquired> {
  if (request.ownFlags.length > 0) {
    throw usageError(
      `conclave run or drill has started the cluster: give ${request.ownFlags.join(', ')} to that command instead`,
    );
  }
  const response = await askForLoan(url, request, borrower, terminal.interrupt);
  if (response.statusCode !== 200) throw usageError((JSON.parse(await text(response)) as ErrorBody).error.message);
  const lost = new Promise<null>((resolve) => response.on('close', () => resolve(null)));
  const lines = createInterface(response).on('error', () => undefined);
  const line = await Promise.race([new Promise<string>((resolve) => lines.once('line', resolve)), lost]);
  if (line === null) throw new CommandError(`the cluster in ${GIVEN_VARIABLE} has ended`, ExitCode.failure);
  const { socket } = response;
  socket.unref();
  return {
    launched: JSON.parse(line) as Launched,
    cluster: null,
    lost,
    async release() {
      socket.ref().destroy();
      await lost;
    },
  };
}

async function askForLoan(
  url: string,
  { wanted, cluster }: LaunchRequest,
  borrower: string,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  try {
    const headers = {
      'Content-Type': 'application/json',
      'Conclave-Borrower': borrower,
      ...(cluster.token !== null && { Authorization: `Bearer ${cluster.token}` }),
    };
    const asking = directRequest(`${url}/v1/loans`, { method: 'POST', headers, signal });
    asking.on('error', () => undefined).end(JSON.stringify(wanted));
    const [response] = (await once(asking, 'response')) as [IncomingMessage];
    return response;
  } catch (error) {
    const problem = `the cluster in ${GIVEN_VARIABLE} cannot be reached: ${causeOf(error)}`;
    throw new CommandError(`${problem}; only conclave run and drill should set that variable`, ExitCode.failure);
  }
}
