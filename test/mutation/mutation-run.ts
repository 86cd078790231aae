/** One run of mutation testing: it draws and tries mutants, and compares the survivors with the explained ones. */
import { drawInteger, type Random } from '../../src/random/random.js';
import { readProjectFile } from '../support/project/repository.js';
import { createMutants } from './mutants.js';
import { findSurvivors } from './try-mutants.js';

export interface MutationOptions {
  /** The number of mutants, evenly spread over all files; Infinity for all. */
  readonly sample: number;
  readonly random: Random;
  /** Only mutants in files whose names contain this text are tried. */
  readonly files?: string;
}

export interface MutationReport {
  readonly tried: number;
  readonly killed: number;
  /** Percent. */
  readonly score: number;
  readonly of: number;
  readonly leftOut: number;
  readonly explained: readonly string[];
  /** Survivors that are listed but not examined yet. A test may be missing. */
  readonly open: readonly string[];
  readonly unexplained: readonly string[];
  /** Explained survivors that are now noticed, or no longer exist. Only known after a run of all mutants. */
  readonly outdated: readonly string[];
}

export async function runMutation(
  { sample, random, files = '' }: MutationOptions,
  progress: (line: string) => void,
): Promise<MutationReport> {
  const core = await createMutants();
  const candidates = core.mutants.filter(({ name }) => name.includes(files));
  const drawn = sample >= candidates.length ? candidates : shuffled(candidates, random).slice(0, sample);
  const survivors = await findSurvivors(core, drawn, (count) => {
    progress(`${count} of ${drawn.length} mutants tried`);
  });
  const known = readExplanations(readProjectFile('test/mutation/survivors.txt') ?? '');
  const names = survivors.map(({ name }) => name);
  const killed = drawn.length - names.length;
  return {
    tried: drawn.length,
    killed,
    score: (100 * killed) / drawn.length,
    of: core.mutants.length,
    leftOut: core.leftOut,
    explained: names.filter((name) => known.has(name) && known.get(name) !== OPEN),
    open: names.filter((name) => known.get(name) === OPEN),
    unexplained: names.filter((name) => !known.has(name)),
    outdated: drawn.length < core.mutants.length ? [] : [...known.keys()].filter((name) => !names.includes(name)),
  };
}

/** Stands in the place of an explanation. */
const OPEN = 'open';

/**
 * Each entry has a name, and indented below it the reason why nothing can notice that mutant. Without a reason, it does
 * not count as explained.
 */
function readExplanations(text: string): Map<string, string> {
  const explanations = new Map<string, string>();
  let name = '';
  for (const line of text.split('\n')) {
    if (line === '' || line.startsWith('#')) continue;
    if (line.startsWith('  ')) explanations.set(name, `${explanations.get(name) ?? ''} ${line.trim()}`.trim());
    else name = line;
  }
  return explanations;
}

function shuffled<T>(items: readonly T[], random: Random): T[] {
  const list = [...items];
  for (let last = list.length - 1; last > 0; last -= 1) {
    const other = drawInteger(random, 0, last + 1);
    [list[last], list[other]] = [list[other] as T, list[last] as T];
  }
  return list;
}
