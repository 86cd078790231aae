/** The command line of mutation testing, `npm run mutate`. */
import { Command, InvalidArgumentError } from 'commander';
import { runMutation } from './mutation-run.ts';
import { listSources, PARTS, RAFT_CORE } from './parts.ts';

const FOLDERS = PARTS.map(({ folder }) => folder).join(', ');

function parseCount(text: string): number {
  if (/^\d+$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Expected an integer.');
}

const parseSample = (text: string): number => (text === 'all' ? Infinity : parseCount(text));

const command = new Command('npm run mutate --')
  .description('Prints the mutants that no test notices. Fails if test/mutation/survivors.txt does not list one.')
  .argument('[paths...]', `files or folders, with or without src/, among ${FOLDERS}`, [RAFT_CORE.folder])
  .option('--sample <count>', 'try only so many mutants of each part', parseSample)
  .option('--seed <seed>', 'chooses the sample', parseCount, 1)
  .option('--files, --name <text>', 'try only the mutants whose names contain this text')
  .option('--verbose', 'print each mutant, with the test that notices it')
  .parse();
const { verbose, ...options } = command.opts<{ sample?: number; seed: number; name?: string; verbose?: true }>();
const [paths] = command.processedArgs as [string[]];

const isIn = (path: string, source: string): boolean =>
  `/${source}/`.includes(`/${path.replaceAll('\\', '/').replace(/^\.\/|\/$/g, '')}/`);
const unknown = paths.find((path) => !PARTS.flatMap(listSources).some((source) => isIn(path, source)));
if (unknown !== undefined)
  command.error(`${unknown} has no mutation tests. test/mutation/parts.ts lists the files that do, in ${FOLDERS}.`);

function progress(line: string): void {
  if (process.stdout.isTTY) process.stdout.write(`\r\u001b[K${line}`);
}

function print(line: string): void {
  progress('');
  console.log(line);
}

function onTried(mutant: string, test: string | null): void {
  if (verbose) print(`${mutant}\n  ${test === null ? 'not noticed' : `noticed by ${test}`}`);
}

// An exit removes the mutated copies.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(130));

let tried = 0;
for (const part of PARTS) {
  const sources = listSources(part).filter((source) => paths.some((path) => isIn(path, source)));
  if (sources.length === 0) continue;
  const report = await runMutation(part, { sample: Infinity, ...options, sources, progress, onTried });
  tried += report.tried;
  print(`${part.folder}: ${report.killed} of ${report.tried} mutants noticed, drawn from ${report.of}`);
  for (const name of report.explained) print(`explained  ${name}`);
  for (const name of report.open) print(`open       ${name}`);
  for (const name of report.unexplained) print(`SURVIVED   ${name}`);
  for (const name of report.outdated) print(`outdated   ${name}: take it out of survivors.txt`);
  if (report.unexplained.length > 0) process.exitCode = 1;
}
if (tried === 0) command.error('No mutant was tried. Check --name and --sample.');
