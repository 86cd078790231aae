/** Mutation testing of one part: it draws and tries mutants, and compares the survivors with the explained ones. */
import { hash } from 'node:crypto';
import { readProjectFile } from '../support/project/repository.ts';
import { listMutants, writeMutatedCopy, type Mutant } from './mutants.ts';
import { listSources, listTests, type Part } from './parts.ts';
import { MutantTrials } from './try-mutants.ts';

export interface MutationOptions {
  /** The number of mutants; Infinity for all. */
  readonly sample: number;
  readonly seed: number;
  /** By default, all files of the part. */
  readonly sources?: readonly string[];
  /** Only those drawn mutants are tried whose names contain this text. */
  readonly name?: string;
  readonly progress: (line: string) => void;
  /** `test` has noticed the mutant. Null for a survivor. */
  readonly onTried?: (mutant: string, test: string | null) => void;
}

export interface MutationReport {
  readonly tried: number;
  readonly killed: number;
  /** Percent. */
  readonly score: number;
  readonly of: number;
  readonly explained: readonly string[];
  /** Survivors that are listed, and lack a test. */
  readonly open: readonly string[];
  readonly unexplained: readonly string[];
  /** Listed survivors that are now noticed, or no longer exist. */
  readonly outdated: readonly string[];
}

export async function runMutation(part: Part, options: MutationOptions): Promise<MutationReport> {
  const { sources = listSources(part) } = options;
  const all = await listMutants(sources);
  const drawn = draw(all, options).filter(({ name }) => name.includes(options.name ?? ''));
  const survivors = drawn.length === 0 ? [] : await findSurvivors(part, drawn, options);
  const known = readExplanations(readProjectFile('test/mutation/survivors.txt') ?? '');
  const untried = all.filter((mutant) => !drawn.includes(mutant)).map(({ name }) => name);
  const killed = drawn.length - survivors.length;
  const isOpen = (name: string): boolean => known.get(name)?.startsWith(OPEN) === true;
  return {
    tried: drawn.length,
    killed,
    score: (100 * killed) / drawn.length,
    of: all.length,
    explained: survivors.filter((name) => known.has(name) && !isOpen(name)),
    open: survivors.filter(isOpen),
    unexplained: survivors.filter((name) => !known.has(name)),
    outdated: [...known.keys()]
      .filter((name) => sources.some((source) => name.startsWith(`${source} `)))
      .filter((name) => !survivors.includes(name) && !untried.includes(name)),
  };
}

/** Draws by a hash of each name, so that a change elsewhere in the code leaves most of a sample as it was. */
function draw(mutants: readonly Mutant[], { sample, seed }: MutationOptions): Mutant[] {
  const lotOf = ({ name }: Mutant): string => hash('sha1', `${seed} ${name}`);
  const drawn = new Set(mutants.map(lotOf).sort().slice(0, sample));
  return mutants.filter((mutant) => drawn.has(lotOf(mutant)));
}

async function findSurvivors(
  part: Part,
  mutants: readonly Mutant[],
  { progress, onTried }: MutationOptions,
): Promise<string[]> {
  const copy = await writeMutatedCopy(mutants, listTests(part));
  const trials = new MutantTrials(copy);
  const survivors: string[] = [];
  try {
    await trials.measure((line) => progress(`${part.folder}: ${line}`));
    for (const [count, { id, name }] of copy.mutants.entries()) {
      progress(`${part.folder}: ${count} of ${mutants.length} mutants tried`);
      const test = await trials.findNoticingTest(id);
      if (test === null) survivors.push(name);
      onTried?.(name, test);
    }
  } finally {
    await trials.end();
  }
  return survivors;
}

/** Begins the note on a survivor that a test could notice. */
const OPEN = 'open:';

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
