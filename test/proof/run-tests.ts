/** Runs tests of the suite for a gate, in full. As in CI, a test that lacks a program is a failure. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { IN_FULL } from '../support/in-full.js';
import { findTestFiles } from '../test-files.js';
import type { GateOptions, GateRow } from './gate.js';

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

/** The files with `@proof` or with a full form that this gate runs. */
export function markedFiles(gate: keyof typeof MARKED): string[] {
  const gateOf = (path: string): string | undefined =>
    Object.entries(MARKED).find(([, pattern]) => pattern.test(path))?.[0];
  return findTestFiles().flatMap(({ path, isProof, hasFullForm }) =>
    (isProof || hasFullForm) && gateOf(path) === gate ? [path] : [],
  );
}

export function runTests({ gate, goal, runner, words, variables }: TestRun, { progress, tell }: GateOptions): GateRow {
  progress(goal);
  const script = fileURLToPath(new URL(runner, import.meta.url));
  const { status, stdout, stderr } = spawnSync(process.execPath, [script, ...words], {
    env: { ...process.env, CI: 'true', [IN_FULL]: 'true', ...variables },
    encoding: 'utf8',
  });
  if (status !== 0) tell(stdout + stderr);
  return { gate, goal, reached: stdout.trim().split('\n').at(-1) ?? '', anchor: '', passed: status === 0 };
}
