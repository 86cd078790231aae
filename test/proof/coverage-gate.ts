/**
 * G17: the code that the tests execute, and the mutations that they notice. It measures the core's
 * coverage and a sample of each part's mutants. The long run covers every folder, with the threads, and tries every
 * mutant of the core.
 */
import { measureCoverage, type FolderCoverage } from '../coverage/measure.ts';
import { runMutation } from '../mutation/mutation-run.ts';
import { PARTS, RAFT_CORE, type Part } from '../mutation/parts.ts';
import type { Gate, GateOptions, GateRow } from './gate.ts';

const SAMPLES = { quick: 10, full: 60, long: Infinity };
const PART_SAMPLES = { quick: 3, full: 30, long: 30 };
const SEED = 1;
const MIN_SCORE = 90;

export const gate: Gate = async (options) => {
  const rows = [coverageRow(options), await mutationRow(options)];
  for (const part of PARTS) if (part !== RAFT_CORE) rows.push(await partRow(part, options));
  return rows;
};

function coverageRow({ size, progress, tell }: GateOptions): GateRow {
  const long = size === 'long';
  progress(long ? 'all tests under coverage' : 'the tests of the core under coverage');
  const { testsPassed, tests, folders } = measureCoverage({ core: !long });
  if (!testsPassed) tell(`under coverage: ${tests}`);
  for (const { folder, lines, branches, passed } of folders) {
    if (!passed) tell(`${folder}: ${lines.toFixed(1)} % of lines, ${branches.toFixed(1)} % of branches`);
  }
  return {
    gate: 'G17',
    goal: `core: 100 % of lines, 98 % of branches${long ? '; elsewhere 90 % of lines' : ''}`,
    reached: reachedText(folders),
    anchor: 'openraft: 92 % of lines',
    passed: testsPassed && folders.every(({ passed }) => passed),
  };
}

function reachedText(folders: readonly FolderCoverage[]): string {
  const texts = folders
    .filter(({ folder }) => folder === 'src/consensus/raft')
    .map(({ lines, branches }) => `core: ${lines.toFixed(1)} % of lines, ${branches.toFixed(1)} % of branches`);
  const elsewhere = folders.filter(({ folder }) => folder !== 'src/consensus/raft').map(({ lines }) => lines);
  if (elsewhere.length > 0) texts.push(`elsewhere at least ${Math.min(...elsewhere).toFixed(1)} % of lines`);
  return texts.join('; ');
}

async function mutationRow({ size, progress, tell }: GateOptions): Promise<GateRow> {
  const long = size === 'long';
  const sample = SAMPLES[size];
  const report = await runMutation(RAFT_CORE, { sample, seed: SEED, progress });
  for (const name of report.unexplained) tell(`survived: ${name}`);
  const isSound = report.score >= MIN_SCORE && report.unexplained.length + (long ? report.open.length : 0) === 0;
  return {
    gate: 'G17',
    goal: long
      ? `${MIN_SCORE} % of all mutants of the core noticed, each other one explained`
      : `${MIN_SCORE} % of a sample of ${sample} mutants of the core noticed, each other one listed`,
    reached:
      `${report.killed} of ${report.tried}: ${report.score.toFixed(1)} %, ` +
      `${report.unexplained.length} not listed, ${report.open.length} not explained yet`,
    anchor: 'none states a mutation score',
    passed: isSound && (long || report.tried >= sample),
  };
}

async function partRow(part: Part, { size, progress, tell }: GateOptions): Promise<GateRow> {
  const sample = PART_SAMPLES[size];
  const { tried, killed, explained, open, unexplained } = await runMutation(part, { sample, seed: SEED, progress });
  for (const name of unexplained) tell(`survived: ${name}`);
  return {
    gate: 'G17',
    goal: `${part.folder}: each of ${sample} mutants noticed or listed`,
    reached: `${killed} of ${tried}, ${explained.length} harmless, ${open.length} open, ${unexplained.length} not listed`,
    anchor: 'none states a mutation score',
    passed: unexplained.length === 0 && tried >= sample,
  };
}
