/** A running service, which a test can freeze. What it writes to stderr is kept for the report of a failure. */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { eventually } from '../../support/deadline.ts';
import { runProgram } from '../../support/project/installed-package.ts';
import type { Words } from '../line-process.ts';

export interface ServiceProcess {
  /** The lines that it has printed since the last call. */
  takeLines(): string[];
  /** The end of its log. */
  log(): string;
  /** Resolves once it has stopped running. */
  freeze(): Promise<void>;
  thaw(): void;
  kill(): void;
}

export function startService([program, ...words]: Words): ServiceProcess {
  const child = spawn(program, words, { stdio: ['ignore', 'pipe', 'pipe'] });
  const lines: string[] = [];
  let log = '';
  createInterface({ input: child.stdout }).on('line', (line) => lines.push(line));
  child.stderr.setEncoding('utf8').on('data', (text: string) => (log = (log + text).slice(-4_000)));
  child.on('close', (exitCode, signal) => lines.push(`ended with ${exitCode ?? signal ?? ''}`));
  const isFrozen = async (): Promise<boolean> => {
    const { stdout } = await runProgram('.', 'ps', ['-o', 'stat=', '-p', String(child.pid)]);
    return stdout.includes('T');
  };
  return {
    takeLines: () => lines.splice(0),
    log: () => log,
    async freeze() {
      child.kill('SIGSTOP');
      await eventually(isFrozen, 'the service to freeze');
    },
    thaw: () => void child.kill('SIGCONT'),
    kill: () => void child.kill('SIGKILL'),
  };
}
