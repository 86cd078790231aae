/**
 * `conclave launch`: gives the tests of the parent process a cluster, for as long as that process lives. All launchers
 * run it, so that their contract has one implementation.
 */

import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { printableJson } from '../../printable.js';
import type { ErrorBody } from '../../service/error-response.js';
import { causeOf } from '../../system-errors.js';
import { CommandError, ExitCode, usageError } from '../errors.js';
import type { Terminal } from '../output/terminal.js';
import { GIVEN_VARIABLE, LAUNCH_DEFAULTS, type LaunchRequest } from './launch-command.js';

const PARENT_CHECK_MS = 500;

export async function launch(request: LaunchRequest, terminal: Terminal): Promise<number> {
  // Ctrl-C reaches the whole process group, but the tests still need the cluster to clean up, or in a debugger.
  process.removeAllListeners('SIGINT').on('SIGINT', () => undefined);
  const left = new AbortController();
  const leave = (): void => left.abort();
  process.stdin.on('close', leave).on('error', leave).resume();
  // A child that the parent has forked keeps stdin open.
  const parent = process.ppid;
  const timer = setInterval(() => {
    if (process.ppid !== parent) leave();
  }, PARENT_CHECK_MS);
  const interrupt = AbortSignal.any([terminal.interrupt, left.signal]);
  const given = terminal.environment[GIVEN_VARIABLE] ?? '';
  try {
    const own = { ...terminal, interrupt };
    await (given === '' ? startOwn(request, own) : borrow(given, request, own));
  } catch (error) {
    if (!left.signal.aborted) throw error;
  } finally {
    clearInterval(timer);
    process.stdin.destroy();
  }
  return ExitCode.ok;
}

async function startOwn({ cluster: options }: LaunchRequest, terminal: Terminal): Promise<void> {
  const [{ startServed }, { launchedOf, tracing }] = await Promise.all([import('../up/up.js'), import('./lender.js')]);
  const { baselinesOf } = await import('../../service/baselines.js');
  const served = await startServed(options, terminal, LAUNCH_DEFAULTS, tracing(options, terminal));
  try {
    await baselinesOf(served.cluster).take();
    terminal.stdout.write(`${printableJson(launchedOf(served, { cluster: options, variables: [] }, false))}\n`);
    if (!terminal.interrupt.aborted) await once(terminal.interrupt, 'abort');
  } finally {
    await served.stop();
  }
}

/** The loan lasts as long as its response. `fetch` would give up on that after five minutes. */
async function borrow(url: string, { wanted, ownFlags, cluster }: LaunchRequest, terminal: Terminal): Promise<void> {
  if (ownFlags.length > 0) {
    throw usageError(
      `conclave run or drill has started the cluster: give ${ownFlags.join(', ')} to that command instead`,
    );
  }
  let response: IncomingMessage;
  try {
    const headers = {
      'Content-Type': 'application/json',
      ...(cluster.token !== null && { Authorization: `Bearer ${cluster.token}` }),
    };
    const asking = httpRequest(`${url}/v1/loans`, {
      method: 'POST',
      headers,
      agent: false,
      signal: terminal.interrupt,
    });
    asking.on('error', () => undefined).end(JSON.stringify(wanted));
    [response] = (await once(asking, 'response')) as [IncomingMessage];
  } catch (error) {
    const problem = `the cluster in ${GIVEN_VARIABLE} cannot be reached: ${causeOf(error)}`;
    throw new CommandError(`${problem}; only conclave run and drill should set that variable`, ExitCode.failure);
  }
  if (response.statusCode !== 200) throw usageError((JSON.parse(await text(response)) as ErrorBody).error.message);
  const lines = createInterface(response).on('error', () => undefined);
  lines.on('line', (line) => terminal.stdout.write(`${line}\n`));
  await new Promise((resolve) => response.on('close', resolve));
}
