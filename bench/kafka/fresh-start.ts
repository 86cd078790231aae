/**
 * What does each test file pay? The time and the memory from `import` to the first acknowledged message, each time in a
 * new process, in turns with as many bare threads, with another checkout of Conclave, and with kfake.
 */
import { execFile, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { builtFile } from '../../src/base/platform/built-files.ts';
import { must } from '../../src/base/errors/assert.ts';
import { withDataDir } from '../load/data-dir.ts';
import { median, type Figure } from '../report/figure.ts';
import { findProgram, notInstalled } from '../peers/availability.ts';
import type { Settings } from '../settings.ts';
import type { Started } from './fresh-process.ts';
import { buildKfake } from './kfake.ts';
import { isReference } from './contenders.ts';

const LIBRARY = 'dist/library/index.js';
const OWN_CHECKOUT = fileURLToPath(builtFile('..'));
const PROCESS = fileURLToPath(new URL('./fresh-process.ts', import.meta.url));
/** The first process stays until it has saved its compiled code for the last time. */
const FIRST_STAY_MS = 2_300;
const PROCESS_MS = 60_000;
const COMMIT_DIGITS = 7;
const MEASURES = [
  { what: 'time', unit: 'ms', of: ({ totalMs }: Started) => totalMs },
  { what: 'memory', unit: 'MB', of: ({ residentBytes }: Started) => residentBytes / 1e6 || Number.NaN },
] as const;
const SIZES = [
  { size: 3, name: 'three brokers, three nodes' },
  { size: 1, name: 'one broker, one node' },
] as const;

interface Side {
  readonly name: string;
  readonly note: string;
  /** Whether Conclave is also shown as a multiple of this side. */
  readonly hasRatio?: boolean;
  /** `stayMs`: how long the process lives after its message. */
  start(size: number, stayMs: number): Promise<Started>;
}

export async function measureFreshStart({ quick, checkout }: Settings): Promise<Figure[]> {
  return withDataDir(async (folder) => {
    const sides = [...ownSides(folder), ...(checkout === null ? [] : [otherSide(resolve(checkout), folder)])];
    const kfake = await kfakeSide(folder);
    if ('start' in kfake) sides.push(kfake);
    for (const side of sides) await side.start(SIZES[0].size, FIRST_STAY_MS);
    const figures: Figure[] = [];
    for (const { size, name } of SIZES) {
      const results = new Map(sides.map((side) => [side, [] as Started[]]));
      for (let round = 0; round < (quick ? 3 : 11); round += 1) {
        for (const [side, started] of results) started.push(await side.start(size, 0));
      }
      figures.push(...figuresOf(name, results));
    }
    return 'start' in kfake ? figures : [...figures, kfake];
  });
}

/** The first side is the one that is compared with the others. */
function figuresOf(cluster: string, results: ReadonlyMap<Side, readonly Started[]>): Figure[] {
  const [own = []] = results.values();
  return MEASURES.flatMap(({ what, unit, of }) =>
    [...results].flatMap(([{ name, note, hasRatio = false }, started]): Figure[] => {
      const work = `${cluster}: ${what} to the first message`;
      const repeats = started.map(of);
      const figure = {
        name: `${work}, ${name}`,
        value: median(repeats),
        unit,
        repeats,
        isReference: isReference(name),
        note,
      };
      if (!hasRatio) return [figure];
      const times = own.map((each, round) => of(each) / must(repeats[round], 'in turns'));
      return [figure, { name: `${work}, times ${name}`, value: median(times), unit: 'x', repeats: times, note: '' }];
    }),
  );
}

function ownSides(folder: string): Side[] {
  return [
    { name: 'Conclave', note: '', start: startIn(OWN_CHECKOUT, join(folder, 'own')) },
    {
      name: 'Conclave just installed',
      note: 'without the compiled code of an earlier run',
      start: (size) => startIn(OWN_CHECKOUT, mkdtempSync(join(folder, 'empty-')))(size, 0),
    },
    {
      name: 'bare threads',
      note: 'as many, which load no code and send no message',
      hasRatio: true,
      start: (size) => run(process.execPath, [PROCESS, 'bare', String(size)]),
    },
  ];
}

function otherSide(checkout: string, folder: string): Side {
  if (!existsSync(join(checkout, LIBRARY))) {
    throw new Error(`--checkout: ${checkout} has no ${LIBRARY}. Run npm ci and npm run build there.`);
  }
  const { status, stdout } = spawnSync('git', ['rev-parse', 'HEAD'], { cwd: checkout, encoding: 'utf8' });
  const commit = status === 0 ? stdout.slice(0, COMMIT_DIGITS) : null;
  return {
    name: commit === null ? 'the other checkout' : `commit ${commit}`,
    note: '',
    hasRatio: true,
    start: startIn(checkout, join(folder, 'other')),
  };
}

/** Returns a figure that says why, if kfake cannot be measured. */
async function kfakeSide(folder: string): Promise<Side | Figure> {
  const go = findProgram('go');
  if (go === null) return notInstalled('kfake', 'install Go 1.27');
  try {
    const program = await buildKfake(go, folder);
    const note = 'in Go; it replicates nothing, and its topic exists already';
    return { name: 'kfake', note, start: (size) => run(program, [String(size)]) };
  } catch (error) {
    const reason = String(error).trim().split('\n').at(-1) ?? '';
    return notInstalled('kfake', `it needs Go 1.27 and its modules, and the build says: ${reason}`);
  }
}

/** The compiled code has a folder of its own, so that no earlier use of the checkout changes the result. */
function startIn(checkout: string, codeCache: string): Side['start'] {
  const library = pathToFileURL(join(checkout, LIBRARY)).href;
  return (size, stayMs) =>
    run(process.execPath, [PROCESS, library, String(size), String(stayMs)], { CONCLAVE_CODE_CACHE: codeCache });
}

async function run(program: string, words: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<Started> {
  const options = { env: { ...process.env, ...variables }, timeout: PROCESS_MS };
  return JSON.parse((await promisify(execFile)(program, words, options)).stdout) as Started;
}
