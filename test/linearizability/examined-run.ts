/** One seed with all its checks. The gate runs many of them, and a test runs a few. */
import { must } from '../../src/base/errors/assert.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { examine, type Examination } from './examine.ts';
import { metadataModel } from './metadata-model.ts';
import { recordRun, type RecordedRun, type RunOptions } from './run.ts';

export interface ExaminedRun {
  readonly run: RecordedRun;
  readonly examination: Examination<string>;
  /** One line for each problem; empty for a correct run. */
  readonly problems: readonly string[];
}

/** The seed chooses size and kind of the cluster: a third of the runs for each size, and a quarter of each on files. */
const SIZES = [3, 5, 7];
const FILES_EVERY = 4;

type SeedOptions = Pick<RunOptions, 'seed' | 'operations' | 'log'>;

export function nodesOf(seed: number): number {
  return SIZES[seed % SIZES.length] ?? 3;
}

export async function examineSeed(options: SeedOptions): Promise<ExaminedRun> {
  const nodes = nodesOf(options.seed);
  if (options.seed % FILES_EVERY !== 0) return examineRun(await recordRun({ ...options, nodes, dataDir: null }));
  const results: ExaminedRun[] = [];
  await withDataDir(async (dataDir) => {
    results.push(examineRun(await recordRun({ ...options, nodes, dataDir })));
  });
  return must(results[0], 'the body has run');
}

function examineRun(run: RecordedRun): ExaminedRun {
  const examination = examine(run.history, metadataModel);
  const problems = [...examination.objections, ...run.violations, ...examination.missed];
  return { run, examination, problems };
}
