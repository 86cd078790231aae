/**
 * `conclave launch`: gives the tests of the parent process a cluster, for as long as that process lives. The
 * launchers of other languages run it, so that their contract has one implementation.
 */

import { once } from 'node:events';
import { printableJson } from '../../base/text/printable.ts';
import { parseCommandLine } from '../command-line.ts';
import { ExitCode, usageError } from '../errors.ts';
import type { Terminal } from '../output/terminal.ts';
import { acquire } from './acquire.ts';
import { answer, readOrder, type LauncherInput } from './channel.ts';
import { flagsOf, type LaunchRequest } from './launch-command.ts';

const PARENT_CHECK_MS = 500;

export async function launch(request: LaunchRequest, terminal: Terminal): Promise<number> {
  // Ctrl-C reaches the whole process group, but the tests still need the cluster to clean up, or in a debugger.
  process.removeAllListeners('SIGINT').on('SIGINT', () => undefined);
  const left = new AbortController();
  const leave = (): void => left.abort();
  process.stdin.on('close', leave).on('error', leave).resume();
  // Also watch the parent's pid, since a process that the parent has forked keeps stdin open.
  const parent = process.ppid;
  const timer = setInterval(() => {
    if (process.ppid !== parent) leave();
  }, PARENT_CHECK_MS);
  const interrupt = AbortSignal.any([terminal.interrupt, left.signal]);
  try {
    const order = request.isFromStdin ? await readOrder(process.stdin, interrupt) : null;
    await serve(order === null ? request : requestOf(order), order, { ...terminal, interrupt });
  } catch (error) {
    if (!left.signal.aborted) throw error;
  } finally {
    clearInterval(timer);
    process.stdin.destroy();
  }
  return ExitCode.ok;
}

function requestOf({ options }: LauncherInput): LaunchRequest {
  const words = ['launch', ...flagsOf(options)];
  const request = parseCommandLine(words, { stdout: () => undefined, columns: 80 });
  if (request?.command !== 'launch') throw usageError("A launcher's arguments must be cluster flags.");
  return request;
}

async function serve(request: LaunchRequest, order: LauncherInput | null, terminal: Terminal): Promise<void> {
  const { stdout, interrupt } = terminal;
  const acquired = await acquire(request, terminal, String(process.ppid));
  try {
    if (order === null) stdout.write(`${printableJson(acquired.launched)}\n`);
    else await answer(order, acquired.launched, interrupt);
    if (!interrupt.aborted) await Promise.race([once(interrupt, 'abort'), acquired.lost]);
  } finally {
    await acquired.release();
  }
}
