/**
 * `conclave launch`: gives the tests of the parent process a cluster, for as long as that process lives. The
 * launchers of other languages run it, so that their contract has one implementation.
 */

import { once } from 'node:events';
import { printableJson } from '../../printable.js';
import { ExitCode } from '../errors.js';
import type { Terminal } from '../output/terminal.js';
import { acquire } from './acquire.js';
import type { LaunchRequest } from './launch-command.js';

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
  try {
    const acquired = await acquire(request, { ...terminal, interrupt });
    terminal.stdout.write(`${printableJson(acquired.launched)}\n`);
    if (!interrupt.aborted) await Promise.race([once(interrupt, 'abort'), acquired.lost]);
    await acquired.release();
  } catch (error) {
    if (!left.signal.aborted) throw error;
  } finally {
    clearInterval(timer);
    process.stdin.destroy();
  }
  return ExitCode.ok;
}
