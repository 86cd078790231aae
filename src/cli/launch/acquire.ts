/** Gets a cluster for a launcher: a new one in this process, or a loan of the one that `run` or `drill` provides. */

import type { Cluster } from '../../index.ts';
import type { ErrorBody } from '../../service/requests/error-response.ts';
import { messageOf } from '../../base/errors/errors.ts';
import type { SendToService, ServiceResponse } from '../../service/direct-calls.ts';
import { CommandError, ExitCode, usageError } from '../errors.ts';
import type { Terminal } from '../output/terminal.ts';
import { demandSameMajor } from '../same-major.ts';
import { packageVersion } from '../../base/versions/package-version.ts';
import { GIVEN_VARIABLE, LAUNCH_DEFAULTS, type LaunchRequest } from './launch-command.ts';
import type { Launched } from './cluster-pool.ts';
import { asSentence } from '../../base/text/words.ts';

export interface Acquired {
  readonly launched: Launched;
  /** Null if the cluster is borrowed from another process. */
  readonly cluster: Cluster | null;
  /** Resolves if the pool goes away. */
  readonly lost: Promise<unknown>;
  /** Sends a request to the cluster's service. Rejects if there is no response. */
  readonly send: SendToService;
  /** False if no Kafka, HTTP or schema registry client has reached the cluster since its start. */
  mayHaveClients(): boolean;
  release(): Promise<void>;
}

/** The cluster does not keep the process alive. `borrower` names the process, or the thread, that runs the tests. */
export function acquire(request: LaunchRequest, terminal: Terminal, borrower: string): Promise<Acquired> {
  const given = terminal.environment[GIVEN_VARIABLE] ?? '';
  return given === '' ? startOwn(request, terminal) : borrow(given, request, terminal, borrower);
}

async function startOwn({ cluster: options, wanted }: LaunchRequest, terminal: Terminal): Promise<Acquired> {
  const [{ startServed }, { launchedOf, tracing }] = await Promise.all([
    import('../up/up.ts'),
    import('./cluster-pool.ts'),
  ]);
  const { baselinesOf } = await import('../../service/isolation/baselines.ts');
  const { useTestOptions } = await import('../../service/isolation/test-options.ts');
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
    send: served.service.send,
    mayHaveClients: () =>
      served.cluster.hasHadClients() ||
      served.service.hasServedHttp() ||
      served.cluster.schemaRegistryUrl !== undefined,
    release: served.stop,
  };
}

/** Borrows a cluster. The loan lasts as long as the HTTP response stays open. */
async function borrow(url: string, request: LaunchRequest, terminal: Terminal, borrower: string): Promise<Acquired> {
  if (request.ownFlags.length > 0) {
    throw usageError(
      `The cluster was started by conclave run or drill. Pass ${request.ownFlags.join(', ')} to that command instead.`,
    );
  }
  const { Requester } = await import('./requester.ts');
  const requester = new Requester();
  try {
    const headers = headersWith(request.cluster.token, { 'conclave-borrower': borrower });
    const send = (method: string, path: string, body: string): ReturnType<typeof requester.send> =>
      requester.send(url, { method, path, headers, body }, terminal.interrupt).catch(throwUnreachable);
    const { version } = await send('GET', '/livez', '');
    if (version !== undefined) demandSameMajor(url, version, packageVersion(), 'launcher');
    const response = await send('POST', '/v1/loans', JSON.stringify(request.wanted));
    if (response.status !== 200) throw usageError(refusalOf(response));
    const launched = JSON.parse(response.text) as Launched;
    return {
      launched,
      cluster: null,
      lost: response.closed,
      mayHaveClients: () => true,
      send: (sent, signal) =>
        requester.send(launched.url, { ...sent, headers: headersWith(launched.token, sent.headers) }, signal),
      release: () => requester.end(),
    };
  } catch (error) {
    await requester.end();
    throw error;
  }
}

function throwUnreachable(error: unknown): never {
  const problem = `The cluster in ${GIVEN_VARIABLE} cannot be reached: ${messageOf(error)}`;
  throw new CommandError(
    `${asSentence(problem)} Only conclave run and drill should set that variable.`,
    ExitCode.failure,
  );
}

function headersWith(token: string | null, others: Readonly<Record<string, string>>): Record<string, string> {
  return { 'content-type': 'application/json', ...(token !== null && { authorization: `Bearer ${token}` }), ...others };
}

function refusalOf({ status, text, isJson }: ServiceResponse): string {
  if (!isJson) return `${GIVEN_VARIABLE} names a server that is not Conclave: it responds with status ${status}.`;
  return (JSON.parse(text) as ErrorBody).error.message;
}
