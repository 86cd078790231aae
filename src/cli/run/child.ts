/** Runs a command of the user as a child process, and leaves nothing of it behind. It knows nothing of clusters. */

import { spawn, type ChildProcess, type StdioOptions } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { spawn as spawnCommand } from 'cross-spawn';
import { startGuard } from '../../base/platform/command-guard.ts';
import { SHELL_EXAMPLE } from '../../base/platform/shell.ts';
import { causeOf } from '../../base/errors/system-errors.ts';
import { CommandError, ExitCode } from '../errors.ts';
import { withKeptVariables } from '../launch/kept-variables.ts';

interface ChildOptions {
  environment: NodeJS.ProcessEnv;
  stdio: StdioOptions;
  /**
   * In a process group of its own, the command has no terminal. Signals then reach the whole group, and all
   * processes that the command has started end with it.
   */
  hasOwnGroup: boolean;
}

export interface ChildEnd {
  /** As in a shell, 128 plus the number of the signal if one ended it. */
  exitCode: number;
  signal: NodeJS.Signals | null;
}

export interface Child {
  readonly process: ChildProcess;
  readonly ended: Promise<ChildEnd>;
  kill(signal: NodeJS.Signals): void;
  /**
   * With `hasOwnGroup`, sends SIGTERM once to all its processes, which get `graceMs` even if the first exits at once.
   */
  endAll(graceMs: number): void;
}

/** Takes the text of one stream. Null ends it. */
export type TextSink = (text: string | null) => void;

/** The time between SIGTERM and SIGKILL. */
export const GRACE_MS = 2_000;
/** How long to wait for the last output, since a process that has left the command's group may keep the pipes open. */
const LAST_OUTPUT_MS = 200;

/**
 * A string is run by the system's shell. A command that cannot be started causes a `CommandError`, here or in `ended`.
 */
export function startChild(command: string | readonly [string, ...string[]], options: ChildOptions): Child {
  const { stdio, hasOwnGroup } = options;
  const environment = withKeptVariables(options.environment);
  const shell = typeof command === 'string';
  const [program, ...words] = shell ? [command] : command;
  const guard = startGuard({ environment, hasOwnGroup, sharesOutput: stdio === 'inherit' });
  let child: ChildProcess;
  try {
    // On Windows, Node itself neither finds nor starts .cmd and .bat files, such as npm and mvn.
    child = (shell ? spawn : spawnCommand)(program, words, { ...guard.spawnOptions, stdio, shell });
  } catch (error) {
    guard.dismiss();
    throw cannotRun(program, error as NodeJS.ErrnoException);
  }
  guard.watch(child);
  let hasEnded = false;
  const waitForEnd = async (): Promise<ChildEnd> => {
    try {
      const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals | null];
      await guard.endAll(GRACE_MS);
      return { exitCode: code ?? 128 + (signal === null ? 0 : constants.signals[signal]), signal };
    } catch (error) {
      throw cannotRun(program, error as NodeJS.ErrnoException);
    } finally {
      hasEnded = true;
      guard.dismiss();
    }
  };
  return {
    process: child,
    ended: waitForEnd(),
    kill(signal) {
      if (!hasEnded) guard.signal(signal);
    },
    endAll: (graceMs) => void guard.endAll(graceMs),
  };
}

/** Like `ended`, but first passes all output of a child with pipes on. Each of its streams gets a sink of its own. */
export async function followOutput({ process, ended }: Child, createSink: () => TextSink): Promise<ChildEnd> {
  const streams = [process.stdout, process.stderr].filter((stream) => stream !== null);
  const sinks = streams.map((stream) => {
    const sink = createSink();
    stream.setEncoding('utf8').on('data', sink);
    return sink;
  });
  const closed = once(process, 'close').catch(() => undefined);
  try {
    const end = await ended;
    await Promise.race([closed, delay(LAST_OUTPUT_MS, undefined, { ref: false })]);
    for (const sink of sinks) sink(null);
    return end;
  } finally {
    for (const stream of streams) stream.destroy();
  }
}

function cannotRun(program: string, { code, message }: NodeJS.ErrnoException): CommandError {
  if (code === 'ERR_INVALID_ARG_VALUE')
    return new CommandError(`Cannot run ${program}: ${message}.`, ExitCode.notExecutable);
  if (code !== 'ENOENT' && code !== 'ENOTDIR') {
    const reason = code === 'EACCES' ? 'it is not executable' : causeOf(code);
    return new CommandError(`Cannot run ${program}: ${reason}.`, ExitCode.notExecutable);
  }
  const advice = /[\s=]/.test(program) ? `. For shell syntax, write: -- ${SHELL_EXAMPLE}` : '';
  return new CommandError(`Command not found: ${program}${advice}`, ExitCode.notFound);
}
