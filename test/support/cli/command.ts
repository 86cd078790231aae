/** Runs the compiled `conclave` command as a process of its own, under a deadline. */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { constants } from 'node:os';
import { fileURLToPath } from 'node:url';
import * as assert from 'uvu/assert';
import { builtFile } from '../../../src/base/platform/built-files.ts';
import { eventually, withDeadline } from '../deadline.ts';

export const mainFile = fileURLToPath(builtFile('src/cli/main.js'));

export interface CommandResult {
  /** As in a shell, 128 plus the number of the signal if one ended it. */
  exitCode: number;
  signal: NodeJS.Signals | null;
  stdout: string;
  stderr: string;
}

export interface RunningCommand {
  child: ChildProcess;
  /** Waits until the output on stdout and stderr so far satisfies the condition. */
  waitForOutput(what: string, condition: (stdout: string, stderr: string) => boolean): Promise<void>;
  /** Rejects, and kills the process, if it has not ended by the deadline. */
  ended: Promise<CommandResult>;
}

export function startCommand(
  words: readonly string[],
  environment: Readonly<Record<string, string>> = {},
  deadlineMs?: number,
): RunningCommand {
  return startProgram(mainFile, words, environment, deadlineMs);
}

/** As `startCommand`, for one of the `programs` to which the command passes its words. */
export function startProgram(
  file: string,
  words: readonly string[],
  environment: Readonly<Record<string, string>> = {},
  deadlineMs = 120_000,
): RunningCommand {
  const { FORCE_COLOR: _force, NO_COLOR: _no, ...inherited } = process.env;
  const child = spawn(process.execPath, [file, ...words], {
    env: { ...inherited, ...environment },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
  child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
  const closed = new Promise<CommandResult>((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (exitCode, signal) => {
      const bySignal = 128 + (signal === null ? 0 : constants.signals[signal]);
      resolve({ exitCode: exitCode ?? bySignal, signal, stdout, stderr });
    });
  });
  const ended = withDeadline(`conclave ${words.join(' ')}`, deadlineMs, closed).finally(() => child.kill('SIGKILL'));
  ended.catch(() => undefined); // reported where it is awaited
  return {
    child,
    async waitForOutput(what, condition) {
      await eventually(
        () => condition(stdout, stderr) || (child.exitCode ?? child.signalCode) !== null,
        what,
        deadlineMs,
      );
      if (!condition(stdout, stderr)) throw new Error(`ended before ${what}: ${stdout}${stderr}`);
    },
    ended,
  };
}

export function runCommand(
  words: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<CommandResult> {
  return startCommand(words, environment).ended;
}

/** The stdout of a command that must succeed and print nothing on stderr. */
export async function printed(...words: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await runCommand(words);
  assert.equal([exitCode, stderr], [0, ''], words.join(' '));
  return stdout;
}

/** Starts `conclave up` on a free port, and resolves once it serves. */
export async function startUp(...flags: string[]): Promise<RunningCommand & { url: string }> {
  const command = startCommand(['up', '--listen=127.0.0.1:0', ...flags]);
  let url = '';
  await command.waitForOutput('its address', (stdout, stderr) => {
    url = /^Serving (\S+)$/m.exec(stderr)?.[1] ?? '';
    return url !== '' && stdout !== '';
  });
  return { ...command, url };
}
