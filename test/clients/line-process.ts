/** A client as a program that reads and prints lines, and is killed at a deadline. */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { eventually, withDeadline } from '../support/deadline.ts';

const DEADLINE_MS = 180_000;

export type Words = readonly [program: string, ...words: string[]];

export interface LineProcess {
  readonly lines: readonly string[];
  write(...lines: string[]): void;
  /** Resolves once this many lines have been printed. Rejects if the program ends before that. */
  haveCome(count: number): Promise<void>;
  /** Closes the program's input. Resolves with all lines that it printed; rejects unless it exits with 0. */
  end(): Promise<readonly string[]>;
  /** Asks the program to end, as Ctrl-C does. Resolves with all lines that it printed. */
  terminate(): Promise<readonly string[]>;
}

/** How a Java program ends when it was asked to. */
const TERMINATED = 143;

const running = new Set<() => void>();

/** Ends all programs that a failed test has left running. */
export function endAll(): void {
  for (const kill of running) kill();
}

export function startLines([program, ...words]: Words): LineProcess {
  const child = spawn(program, words, { stdio: ['pipe', 'pipe', 'pipe'] });
  const lines: string[] = [];
  let complaints = '';
  createInterface({ input: child.stdout }).on('line', (line) => lines.push(line));
  child.stderr.setEncoding('utf8').on('data', (text: string) => (complaints += text));
  child.stdin.on('error', () => undefined); // its end follows
  const kill = (): void => void child.kill('SIGKILL');
  running.add(kill);
  let hasEnded = false;
  let isAsked = false;
  const what = `${program} ${words.join(' ')}`;
  const report = (how: string): Error => new Error(`${what}: ${how}\n${lines.join('\n')}\n${complaints.slice(-4_000)}`);
  const ended = new Promise<readonly string[]>((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (exitCode, signal) => {
      hasEnded = true;
      running.delete(kill);
      if (exitCode === 0 || (isAsked && exitCode === TERMINATED)) resolve(lines);
      else reject(report(`ended with ${exitCode ?? signal ?? ''}`));
    });
  });
  ended.catch(() => undefined); // reported where it is awaited
  const explained = (error: unknown): never => {
    throw report(error instanceof Error ? error.message : '');
  };
  const awaitEnd = (): Promise<readonly string[]> => withDeadline('its end', DEADLINE_MS, ended).catch(explained);
  return {
    lines,
    write: (...given) => void child.stdin.write(given.map((line) => `${line}\n`).join('')),
    async haveCome(count) {
      await eventually(() => lines.length >= count || hasEnded, `${count} lines`, DEADLINE_MS).catch(explained);
      if (lines.length < count) throw report(`ended before ${count} lines`);
    },
    end() {
      child.stdin.end();
      return awaitEnd();
    },
    terminate() {
      isAsked = true;
      child.kill('SIGTERM');
      return awaitEnd();
    },
  };
}
