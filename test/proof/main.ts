/**
 * The proof: `node test/proof/main.ts [--only NAME[,NAME]] [--quick | --long] [--resume] [-o json]`. Runs the
 * gates of this folder one after another, the shortest first, and prints one table: gate, goal, result, and the best
 * published result of an established system for the same kind of work. A gate that misses its count fails. `--resume`
 * skips the gates that have passed on the same code.
 * The last line is `N passed, N failed`. The exit code is 1 when a gate failed or none ran, and 2 for wrong usage.
 */
import { availableParallelism, cpus } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { coloursFor } from '../../src/cli/output/screen.ts';
import { table } from '../../src/cli/output/tables.ts';
import { repositoryRoot } from '../support/project/repository.ts';
import type { GateRow, Size } from './gate.ts';
import { digestOfCode, PassedGates } from './passed-gates.ts';
import { runGate, stopGates } from './run-gate.ts';

interface GatePlan {
  /** The name in its file name, `NAME-gate.ts`. */
  readonly name: string;
  /** The time that its full counts take on two shared cores of 2 GHz. */
  readonly minutes: number;
}

/** A gate that takes this many times its full time hangs, and is ended. */
const PATIENCE = { quick: 4, full: 10, long: 200 };
/** Without a terminal, progress is printed as a line at most this often. */
const PROGRESS_INTERVAL_MS = 60_000;

const GATES: readonly GatePlan[] = [
  { name: 'coverage', minutes: 12 },
  { name: 'exploration', minutes: 3.5 },
  { name: 'malformed', minutes: 6 },
  { name: 'service', minutes: 4 },
  { name: 'requests', minutes: 1.5 },
  { name: 'soak', minutes: 7 },
  { name: 'defects', minutes: 15 },
  { name: 'lives', minutes: 3 },
  { name: 'storage', minutes: 4.5 },
  { name: 'threads', minutes: 10 },
  { name: 'swarm', minutes: 30 },
  { name: 'pairs', minutes: 20 },
  { name: 'truth', minutes: 6 },
  { name: 'drills', minutes: 45 },
  { name: 'kafka-tests', minutes: 45 },
  { name: 'etcd', minutes: 5 },
  { name: 'packages', minutes: 20 },
  { name: 'previous-release', minutes: 10 },
  { name: 'marked', minutes: 45 },
  { name: 'clients', minutes: 22 },
  { name: 'windows', minutes: 10 },
].sort((one, other) => one.minutes - other.minutes);

interface Settings {
  readonly gates: readonly GatePlan[];
  readonly size: Size;
  readonly resumes: boolean;
  readonly json: boolean;
}

function readSettings(): Settings {
  const { values } = parseArgs({
    options: {
      only: { type: 'string', multiple: true },
      quick: { type: 'boolean', default: false },
      long: { type: 'boolean', default: false },
      resume: { type: 'boolean', default: false },
      output: { type: 'string', short: 'o', default: 'table' },
    },
  });
  const only = values.only?.flatMap((names) => names.split(','));
  const unknown = only?.find((each) => !GATES.some(({ name }) => name === each));
  if (unknown !== undefined) {
    throw new TypeError(`unknown gate '${unknown}': there are ${GATES.map(({ name }) => name).join(', ')}`);
  }
  if (values.output !== 'table' && values.output !== 'json') {
    throw new TypeError(`--output takes table or json, not ${values.output}`);
  }
  if (values.quick && values.long) throw new TypeError('--quick and --long cannot be combined');
  const size = (['quick', 'long'] as const).find((flag) => values[flag]) ?? 'full';
  const runs = ({ name }: GatePlan): boolean => only?.includes(name) ?? true;
  return { gates: GATES.filter(runs), size, resumes: values.resume, json: values.output === 'json' };
}

let toldAt = performance.now();

/** On a terminal, shows one line that is overwritten. */
function showProgress(text: string): void {
  if (process.stderr.isTTY) process.stderr.write(`\r\x1b[K${text.slice(0, process.stderr.columns - 1)}`);
  else if (performance.now() - toldAt > PROGRESS_INTERVAL_MS) tell(text);
}

function tell(line: string): void {
  toldAt = performance.now();
  showProgress('');
  console.error(line);
}

/** Set by a signal. It ends the process instead of resolving. */
let stopped: Promise<never> | undefined;

async function runAll({ gates, size, resumes }: Settings): Promise<GateRow[]> {
  const root = fileURLToPath(repositoryRoot);
  const kept = new PassedGates(join(root, 'node_modules/.cache/conclave-proof.json'), digestOfCode(root, size));
  const rows: GateRow[] = [];
  for (const { name, minutes } of gates) {
    const earlier = resumes ? kept.rowsOf(name) : undefined;
    if (earlier !== undefined) {
      rows.push(...earlier);
      tell(`ok     ${name} in an earlier run`);
      continue;
    }
    tell(`begins ${name}${size === 'full' ? `, which takes about ${minutes} min` : ''}`);
    const startedAt = performance.now();
    const progress = (line: string): void => showProgress(`${name}: ${line}`);
    progress('starts');
    const limitMs = 60_000 * minutes * PATIENCE[size];
    const reached = await runGate({ name, limitMs, size, progress, tell });
    await stopped;
    rows.push(...reached);
    kept.note(name, reached);
    const worst = reached.every(({ passed }) => passed) ? 'ok' : 'failed';
    tell(`${worst.padEnd(6)} ${name} in ${Math.round((performance.now() - startedAt) / 1000)} s`);
  }
  return rows;
}

const COLUMN_WIDTHS = [9, 40, 50, 8, 42];

function printTable(rows: readonly GateRow[]): void {
  const lines = rows.flatMap((row) =>
    linesOf([row.gate, row.goal, row.reached, row.passed ? 'ok' : 'failed', row.anchor].map((text) => text.split(' '))),
  );
  const headings = [['GATE'], ['GOAL'], ['REACHED'], [''], ['ELSEWHERE']] as const;
  console.log(table(headings, lines, coloursFor(process.stdout, process.env)));
}

/** The lines that the longest cell needs, wrapped between words, and an empty one after them. */
function linesOf(cells: readonly string[][]): string[][] {
  const wrapped = cells.map((words, column) => {
    const lines = [''];
    for (const word of words) {
      const longer = `${lines.at(-1)} ${word}`.trimStart();
      if (longer.length <= (COLUMN_WIDTHS[column] ?? 0)) lines[lines.length - 1] = longer;
      else lines.push(word);
    }
    return lines;
  });
  const height = Math.max(...wrapped.map((lines) => lines.length)) + 1;
  return Array.from({ length: height }, (_, line) => wrapped.map((lines) => lines[line] ?? ''));
}

function usageError(error: unknown): never {
  console.error(`proof: ${error instanceof Error ? error.message : String(error)}`);
  process.exit(2);
}

function settingsOrExit(): Settings {
  try {
    return readSettings();
  } catch (error) {
    return usageError(error);
  }
}

for (const [signal, exitCode] of [
  ['SIGINT', 130],
  ['SIGTERM', 143],
  ['SIGHUP', 129],
] as const) {
  process.once(signal, () => {
    tell('stopped; add --resume to go on with this gate');
    stopped = stopGates().then(() => process.exit(exitCode));
  });
}

const settings = settingsOrExit();
const startedAt = new Date();
const rows = await runAll(settings);
const passed = rows.filter((row) => row.passed).length;
const failed = rows.length - passed;
const run = {
  startedAt: startedAt.toISOString(),
  minutes: Number(((Date.now() - startedAt.getTime()) / 60_000).toFixed(1)),
  cpu: cpus()[0]?.model.trim() ?? 'unknown',
  cores: availableParallelism(),
  node: process.version,
  size: settings.size,
};
if (settings.json) console.log(JSON.stringify({ ...run, gates: rows }));
else {
  printTable(rows);
  console.log(
    Object.entries(run)
      .map(([name, value]) => `${name} ${String(value)}`)
      .join(' · '),
  );
  console.log(`${passed} passed, ${failed} failed`);
}
process.exitCode = failed === 0 && passed > 0 ? 0 : 1;
