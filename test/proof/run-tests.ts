/** Runs tests of the suite for a gate. As in CI, a test that lacks a program is a failure. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { GateOptions, GateRow } from './gate.js';

export interface TestRun extends Pick<GateRow, 'gate' | 'goal'> {
  /** Relative to this folder. */
  readonly runner: string;
  readonly words: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
}

export function runTests({ gate, goal, runner, words, variables }: TestRun, { progress, tell }: GateOptions): GateRow {
  progress(goal);
  const script = fileURLToPath(new URL(runner, import.meta.url));
  const { status, stdout, stderr } = spawnSync(process.execPath, [script, ...words], {
    env: { ...process.env, CI: 'true', ...variables },
    encoding: 'utf8',
  });
  if (status !== 0) tell(stdout + stderr);
  return { gate, goal, reached: stdout.trim().split('\n').at(-1) ?? '', anchor: '', passed: status === 0 };
}
