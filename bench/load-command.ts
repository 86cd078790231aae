/** `conclave bench ops` and `conclave bench ./load.mjs`: their flags, and what they print and write. */
import { existsSync, writeFileSync } from 'node:fs';
import { basename, extname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Command, InvalidArgumentError } from 'commander';
import { coloursFor } from '../src/cli/output/screen.js';
import { editDistance } from '../src/input/known-names.js';
import { benchmark, nameOf } from './harness/benchmark.js';
import { CHECKOUT_DEFAULTS, DEFAULTS, LOAD_FIELDS } from './harness/options.js';
import { formatProfile } from './harness/profile.js';
import { compareWithCheckout, describeFailures, drawChart, formatTable } from './harness/report.js';
import { storeLoads } from './harness/store-loads.js';
import type { BenchmarkOptions, BenchmarkResult, Load, Measurement } from './harness/types.js';
import { compareAnswers, type Answer } from './report/compare.js';
import { openFiles, writeJson } from './report/files.js';
import { describeMachine } from './report/machine.js';
import { createStepProgress } from './report/progress.js';
import { changeTable } from './report/tables.js';
import { ExitCode, listOf, parseCommand, parsePercent, UsageError } from './settings.js';

interface Flags extends Omit<BenchmarkOptions, 'onProgress'> {
  readonly only?: string[];
  readonly json?: string;
  readonly charts?: string;
  readonly compare?: string;
  readonly threshold?: number;
}

/** Runs in turns differ less than runs at different times. */
const THRESHOLD_PERCENT = { checkout: 15, compare: 20 };
const STORE_LOADS = storeLoads.map(({ name }) => name);

const HELP = `
Examples:
  $ conclave bench ops                                every operation of the store, in under a minute
  $ conclave bench ops --only mix --nodes 3,5,7 --clients 1,256 --durability memory,fsync
  $ conclave bench ops --only createTopic --profile   where the time goes
  $ conclave bench ops --checkout ../before           this build beside another, in turns
  $ conclave bench ./load.mjs --charts charts         your own load, with charts/throughput.svg

A load is a module that exports operation(), and optionally setup() and stateMachine:
  export const setup = ({ store }) => store.registerBroker({ id: 1, addr: 'broker-1:9092' });
  export const operation = ({ store }, sequence) => store.updateBroker(1, { rack: \`r\${sequence}\` });

Exit codes:
  0    done
  1    an operation or the set-up failed, or a comparison found a regression
  2    wrong command line or load, or a file that cannot be read or written`;

/** Whether the first word names a load, rather than a flag of the suite. */
export function isLoad(word = ''): boolean {
  return word === 'ops' || (!word.startsWith('-') && /[./\\]/.test(word));
}

export async function runLoadCommand(target: string, words: readonly string[]): Promise<number> {
  const flags = parseFlags(target, words);
  if (flags === undefined) return ExitCode.ok;
  const { only, json, charts, compare, threshold: _, ...options } = flags;
  const loads = await loadsOf(target, only);
  const before = openFiles({ json: json ?? null, charts: charts ?? null, compare: compare ?? null });
  if (before !== null) checkComparable(before.figures, loads, flags);
  const machine = describeMachine();
  const progress = createStepProgress(process.stderr);
  const result = await benchmark(loads, { ...options, onProgress: progress.show }).finally(progress.end);
  const figures = result.measurements.map(figureOf);
  if (json !== undefined) writeJson(json, { ...machine, configuration: { ...options }, ...result, figures });
  if (charts !== undefined) writeFileSync(join(charts, 'throughput.svg'), drawChart(result));
  const { cpu, cores, node } = machine.machine;
  console.log(`${cpu}, ${cores} cores, Node ${node}\n\n${formatTable(result)}`);
  if (result.profile !== undefined) console.log(`\n${formatProfile(result.profile)}`);
  const isWorse = printChanges(result, before?.figures, flags);
  return isWorse || result.measurements.flatMap(describeFailures).length > 0 ? ExitCode.worse : ExitCode.ok;
}

async function loadsOf(target: string, only: readonly string[] = STORE_LOADS): Promise<Load[]> {
  return target === 'ops' ? storeLoads.filter(({ name }) => only.includes(name)) : [await importLoad(target)];
}

function parseFlags(target: string, words: readonly string[]): Flags | undefined {
  const command = new Command(`conclave bench ${target === 'ops' ? 'ops' : './load.mjs'}`)
    .description('Measures operations a second, for every combination of nodes, clients and durability.')
    .option('--nodes <counts>', `Raft nodes, comma-separated (default: ${DEFAULTS.nodes.join()})`, parseIntegers)
    .option('--clients <counts>', `operations in flight (default: ${DEFAULTS.clients.join()})`, parseIntegers)
    .option('--durability <modes>', 'memory, os or fsync (default: memory)', (text) => text.split(','))
    .option('--warm-up-ms <ms>', `unmeasured time before the runs (default: ${DEFAULTS.warmUpMs})`, parseInteger)
    .option(
      '--run-ms <ms>',
      `length of a run (default: ${DEFAULTS.runMs}, or ${CHECKOUT_DEFAULTS.runMs} with --checkout)`,
      parseInteger,
    )
    .option(
      '--repeats <count>',
      `runs (default: ${DEFAULTS.repeats}, or ${CHECKOUT_DEFAULTS.repeats} with --checkout)`,
      parseInteger,
    )
    .option('--profile', 'also sum CPU profiles by actor and function')
    .option('--json <file>', 'write all measurements, with the machine, to this file')
    .option('--charts <folder>', 'draw throughput.svg into this folder')
    .option('--checkout <folder>', 'compare with another built Conclave, in alternating runs')
    .option('--compare <file>', 'compare with the run that wrote this file')
    .option(
      '--threshold <percent>',
      `the least change that counts (default: ${THRESHOLD_PERCENT.compare}, or ${THRESHOLD_PERCENT.checkout} with --checkout)`,
      parsePercent,
    )
    .addHelpText(
      'after',
      target === 'ops'
        ? `\nOperations:\n${STORE_LOADS.join(', ').replace(/(.{1,90})(?: |$)/g, '  $1\n')}${HELP}`
        : HELP,
    );
  if (target === 'ops')
    command.option('--only <operations>', 'these operations, comma-separated', listOf(STORE_LOADS, 'an operation'));
  const flags = parseCommand(command, words, (text) => process.stdout.write(text))?.opts<Flags>();
  const comparisons = [flags?.checkout, flags?.compare].filter((each) => each !== undefined).length;
  if (comparisons === 2) throw new UsageError('Use either --checkout or --compare.');
  if (comparisons === 0 && flags?.threshold !== undefined)
    throw new UsageError('--threshold has no effect without --checkout or --compare.');
  return flags;
}

function parseInteger(text: string): number {
  if (/^\d+$/.test(text)) return Number(text);
  throw new InvalidArgumentError('It must be an integer.');
}

function parseIntegers(text: string): number[] {
  if (/^\d+(,\d+)*$/.test(text)) return text.split(',').map(Number);
  throw new InvalidArgumentError('It must be integers with commas between them, such as 1,256.');
}

/** The module may export more, such as its state machine. But an export that is almost a field of a load is a typo. */
async function importLoad(path: string): Promise<Load> {
  if (!existsSync(path)) throw new UsageError(`The load ${path} does not exist.`);
  const module = (await import(pathToFileURL(resolve(path)).href).catch((error: unknown) => {
    throw new UsageError(`Cannot import ${path}: ${String(error)}`);
  })) as Record<string, unknown>;
  // Node cannot name every export of a CommonJS module, and an ES module may export the load as one object.
  const exported =
    'operation' in module ? module : { ...module, ...(typeof module['default'] === 'object' && module['default']) };
  for (const name of Object.keys(exported)) {
    const meant = LOAD_FIELDS.find(
      (field) => field !== name && editDistance(name.toLowerCase(), field.toLowerCase()) <= (field.length > 4 ? 1 : 0),
    );
    if (meant !== undefined && !(meant in exported))
      throw new UsageError(`${path} exports "${name}". Did you mean "${meant}"?`);
  }
  if (!('operation' in exported)) throw new UsageError(`${path} must export a function named operation.`);
  const fields = LOAD_FIELDS.filter((name) => name in exported).map((name) => [name, exported[name]] as const);
  return { name: basename(path, extname(path)), ...Object.fromEntries(fields) } as Load;
}

function figureOf(measurement: Measurement): Answer {
  const { operationsPerSecond: value, repeats } = measurement;
  return { question: '', name: nameOf(measurement), value, unit: 'ops/s', repeats, note: '' };
}

function checkComparable(earlier: readonly Answer[], loads: readonly Load[], flags: Flags): void {
  const { nodes: sizes, clients: counts, durability: modes } = { ...DEFAULTS, ...flags };
  const names = loads.flatMap(({ name: load }) =>
    sizes.flatMap((nodes) =>
      counts.flatMap((clients) => modes.map((durability) => nameOf({ load, nodes, clients, durability }))),
    ),
  );
  if (!earlier.some(({ name }) => names.includes(name)))
    throw new UsageError(
      `${flags.compare ?? ''} has none of the measurements of this run, so --compare would have no effect.`,
    );
}

/** Returns whether there is a regression. `earlier`: the figures of the file of `--compare`. */
function printChanges(
  { measurements }: BenchmarkResult,
  earlier: readonly Answer[] | undefined,
  { checkout, threshold }: Flags,
): boolean {
  const sinceFile =
    earlier && compareAnswers(earlier, measurements.map(figureOf), threshold ?? THRESHOLD_PERCENT.compare);
  const changes =
    checkout === undefined
      ? sinceFile?.filter(({ now }) => now !== null)
      : measurements.map((each) => compareWithCheckout(each, threshold ?? THRESHOLD_PERCENT.checkout));
  if (changes === undefined) return false;
  const worse = changes.filter(({ verdict }) => verdict === 'worse').length;
  console.log(`\n${changeTable(changes, coloursFor(process.stdout, process.env))}`);
  console.log(`\n${worse} of ${changes.length} worse, beyond the threshold and the spread of the runs`);
  return worse > 0;
}
