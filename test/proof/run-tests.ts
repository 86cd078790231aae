/**
 * Runs tests of the suite for a gate, in full unless the proof is quick. As in CI, a test that lacks a program is a
 * failure.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { IN_FULL } from '../support/in-full.ts';
import { findTestFiles } from '../test-files.ts';
import type { GateOptions, GateRow, Size } from './gate.ts';

export interface TestRun extends Pick<GateRow, 'gate' | 'goal'> {
  /** Relative to this folder. */
  readonly runner: string;
  readonly words: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
}

/** The first pattern that fits the path of a marked file gives its gate. */
const MARKED = {
  windows: /^windows\//,
  clients: /^clients\//,
  packages: /^(project|launchers)\//,
  etcd: /^(?!simulation).*etcd/,
  marked: /./,
};

/** The files with `@proof` or with a full form that this gate runs. A quick proof takes only those with `@quick`. */
export function markedFiles(gate: keyof typeof MARKED, size: Size): string[] {
  const gateOf = (path: string): string | undefined =>
    Object.entries(MARKED).find(([, pattern]) => pattern.test(path))?.[0];
  return findTestFiles().flatMap(({ path, isProof, isQuick, hasFullForm }) =>
    (size === 'quick' ? isQuick : isProof || hasFullForm) && gateOf(path) === gate ? [path] : [],
  );
}

/** Passes on the runner's output as it arrives, which has a line for each finished file. */
export async function runTests(run: TestRun, { size, progress, tell }: GateOptions): Promise<GateRow> {
  const { gate, goal, runner, words, variables } = run;
  progress(goal);
  const child = spawn(process.execPath, [fileURLToPath(new URL(runner, import.meta.url)), ...words], {
    env: { ...process.env, CI: 'true', [IN_FULL]: String(size !== 'quick'), ...variables },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const totals: string[] = [];
  createInterface(child.stdout).on('line', (line) => {
    if (/^\d+ passed, \d+ failed$/.test(line)) totals.push(line);
    else tell(`  ${line}`);
  });
  const [exitCode] = (await once(child, 'close')) as [number | null];
  return { gate, goal, reached: totals.join('; '), anchor: '', passed: exitCode === 0 };
}
