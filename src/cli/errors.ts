/**
 * How the command fails: its exit codes, the error that it throws, and the one line that it prints for any error. Users
 * never see a stack trace. Errors of the public API (`ClusterError`) are shown with code and message.
 */

import { ClusterError, messageOf } from '../base/errors/errors.ts';
import { oneLine } from '../base/text/printable.ts';
import { causeOf } from '../base/errors/system-errors.ts';
import type { Screen } from './output/screen.ts';
import { inCommandTerms } from './rewording.ts';

export const ExitCode = {
  ok: 0,
  failure: 1,
  usage: 2,
  unhealthy: 10,
  timeout: 124,
  notExecutable: 126,
  notFound: 127,
} as const;

/** Ends the command with this line on stderr and this exit code. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
  readonly exitCode: number;

  constructor(message: string, exitCode: number) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** The command line or the topic file is wrong. Nothing was started. */
export function usageError(message: string): CommandError {
  return new CommandError(message, ExitCode.usage);
}

export function isTimeout(error: unknown): error is ClusterError {
  return error instanceof ClusterError && error.code === 'Timeout';
}

export function exitCodeOf(error: unknown): number {
  return error instanceof CommandError ? error.exitCode : ExitCode.failure;
}

/** V8 gives these errors no code. */
const ALLOCATION_FAILURE = /allocation failed|could not allocate memory|out of memory/i;

/** Returns one line for any thrown value. */
export function describeError(error: unknown): string {
  if (error instanceof CommandError) return oneLine(error.message);
  if (error instanceof ClusterError) return oneLine(`${error.code}: ${inCommandTerms(error)}`);
  const { syscall, path } = Object(error) as NodeJS.ErrnoException;
  if (syscall !== undefined) return oneLine(`Cannot use ${path ?? 'a file or connection'}: ${causeOf(error)}.`);
  if (error instanceof RangeError && ALLOCATION_FAILURE.test(error.message))
    return oneLine(`The process is out of memory: ${error.message}. Raise its memory limits (ulimit -v, cgroup).`);
  return oneLine(`This is a bug in Conclave: ${messageOf(error)}`);
}

/** Prints a remark that is not part of the command's data, in a line of its own. */
export function remark(stderr: Pick<Screen, 'write'>, text: string): void {
  stderr.write(`conclave: ${oneLine(text)}\n`);
}
