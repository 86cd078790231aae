/**
 * Runs the table of idioms under this process's `NODE_ENV`, and prints what went wrong as JSON. Usage:
 * `node run-table.js LIBRARIES module|commonjs SIZES [BUILT_RELEASE]`. The folder LIBRARIES contains `load.mjs`.
 */
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import util from 'node:util';
import { runInThisContext } from 'node:vm';
import { DEFINED, type DefinedMachine } from '../../../src/consensus/state-machine/state-machine.ts';
import { decodeValue, encodeCall, type FormatVersion, type Outcome } from '../../../src/definitions/format.ts';
import { runWithInputs, wrapGlobals } from '../../../src/definitions/entry-globals.ts';
import { inputsFor, withRandom } from '../../../src/definitions/entry-inputs.ts';
import { FORMAT_RULES, NEWEST_FORMAT } from '../../../src/definitions/format-rules.ts';
import type * as Conclave from '../../../src/definitions/state-machine.ts';
import { repositoryRoot } from '../../support/project/repository.ts';
import { show } from '../random-commands.ts';

type Module = Record<string, unknown>;
type Run = (this: Conclave.CommandContext, state: object, libraries: Module, names: string[]) => unknown;

interface Conditions {
  readonly format: FormatVersion;
  readonly size: number;
  readonly isSloppy: boolean;
  /** Whether immer has shortened the names of its fields. */
  readonly isMinified: boolean;
  /** The package that the row gets as `immer`. */
  readonly immer: string;
}

interface Expectation {
  readonly error?: string | RegExp;
  readonly warning?: string;
  readonly like?: Run;
}

interface Row {
  readonly run: Run;
  readonly expects?: (conditions: Conditions) => Expectation;
  readonly immer?: Conditions['immer'];
  readonly fromFormat?: FormatVersion;
  readonly isOnlyForCommands?: boolean;
}

export interface TableReport {
  readonly cells: number;
  /** How many queries have run to their end, and were compared with plain JavaScript. */
  readonly completeQueries: number;
  readonly problems: readonly string[];
}

const [folder = '', system = '', sizes = '', build = fileURLToPath(repositoryRoot)] = process.argv.slice(2);
const ENTRY = { now: Date.UTC(2030, 0, 1), index: 7 };
const isSloppy = system === 'commonjs';
const { ROWS, initialState } = (await import(new URL('test/definitions/idioms/rows.js', repositoryRoot).href)) as {
  ROWS: Record<string, Row>;
  initialState: (size: number) => object;
};

async function load(name: string): Promise<Module> {
  if (isSloppy) return createRequire(resolve(folder, 'load.mjs'))(name) as Module;
  const loader = (await import(pathToFileURL(resolve(folder, 'load.mjs')).href)) as { load: typeof load };
  return loader.load(name);
}

async function loadDefault(name: string): Promise<unknown> {
  const module = await load(name);
  return module['default'] ?? module;
}

async function loadImmer(name: string): Promise<Module> {
  const immer = (await load(name)) as { enableMapSet: () => void; enablePatches: () => void };
  immer.enableMapSet();
  immer.enablePatches();
  return immer;
}

// As in a store's thread, the wrappers of the clock come first.
wrapGlobals();
const entry = resolve(build, isSloppy ? 'dist/commonjs/state-machine.cjs' : 'dist/library/state-machine.js');
const { defineStateMachine, copy } = (await load(isSloppy ? entry : pathToFileURL(entry).href)) as typeof Conclave;
const immers: Module = {};
for (const name of ['immer', 'immer-pinned', 'immer-10']) immers[name] = await loadImmer(name);
const libraries = {
  util,
  copy,
  classes: new Map([[Date, 'a date']]),
  toolkit: await load('@reduxjs/toolkit'),
  lodash: await loadDefault('lodash'),
  rfdc: await loadDefault('rfdc'),
  klona: (await load('klona'))['klona'],
  klonaFull: (await load('klona/full'))['klona'],
  mutative: await load('mutative'),
  cbor2: await load('cbor2'),
  zod: await load('zod'),
  Decimal: await loadDefault('decimal.js'),
  xstate: await load('xstate'),
  cronParser: await load('cron-parser'),
  luxon: await load('luxon'),
  nanoid: await load('nanoid'),
  insecureNanoid: await load('nanoid/non-secure'),
  uuid: await load('uuid'),
};

/** The result or the error's message, and the state afterwards. */
interface Effect {
  readonly result: unknown;
  readonly error: string | RegExp | null;
  readonly state: object;
}

function compile(run: Run): Run {
  if (!isSloppy) return run;
  const source = String(run);
  return runInThisContext(/^\w+\(/.test(source) ? `(function ${source})` : source) as Run;
}

/** It has the clock and the random numbers of the entry too. */
function plainEffect(run: Run, used: Module, { format, size }: Conditions): Effect {
  const state = initialState(size);
  try {
    const inputs = inputsFor({} as never, {
      code: 'command',
      rules: FORMAT_RULES[format],
      seed: ENTRY,
      warn: () => undefined,
    });
    const result = runWithInputs(inputs, () =>
      run.call(withRandom({ ...ENTRY }, ENTRY), state, { ...used, copy: structuredClone }, ['ann', 'bob']),
    );
    return { result, error: null, state };
  } catch (error) {
    // A row that fails by mistake would test nothing.
    if ((error as Error).message !== 'refused') throw error;
    return { result: undefined, error: 'refused', state: initialState(size) };
  }
}

function replicatedEffect(run: Run, used: Module, { format, size }: Conditions, warnings: string[]): Effect {
  const commands = {
    run(this: Conclave.CommandContext, state: object, names: string[]) {
      return run.call(this, state, used, names);
    },
  };
  const replica = defineStateMachine({ name: 'idioms', state: () => initialState(size), commands })();
  const definition = Reflect.get(replica, DEFINED) as DefinedMachine | undefined;
  definition?.warnWith((_, message) => warnings.push(message));
  const outcome = replica.apply(encodeCall('run', [['ann', 'bob']], ENTRY.now, format), {
    index: ENTRY.index,
    term: 1,
  }) as Outcome;
  if (typeof outcome === 'string') return { result: decodeValue(outcome), error: null, state: replica.state() };
  return { result: undefined, error: outcome.message, state: replica.state() };
}

/** A query may not write. So the row gets a plain top level and a plain archive, which count as its state. */
function queryEffect(run: Run, used: Module, { size }: Conditions): Effect {
  const queries = {
    run(this: Conclave.QueryContext, state: object, names: string[]) {
      const top = { ...state, archive: [] };
      return { result: run.call(this as never, top, used, names), state: top };
    },
  };
  const replica = defineStateMachine({ name: 'idioms', state: () => initialState(size), commands: {}, queries })();
  const outcome = replica.query(encodeCall('run', [['ann', 'bob']], ENTRY.now)) as Outcome;
  const changed = difference('stored state', replica.state(), initialState(size));
  if (typeof outcome === 'string') return { ...(decodeValue(outcome) as Effect), error: changed };
  return { result: undefined, error: changed ?? outcome.message, state: replica.state() };
}

/** A row that fails as a command, or that writes below the top level, must only leave the state as it is. */
function findQueryProblem(row: Row, conditions: Conditions): string | null {
  const used = { ...libraries, immer: immers[conditions.immer] };
  const run = compile(row.run);
  const { error, like = run } = row.expects?.(conditions) ?? {};
  const actual = queryEffect(run, used, conditions);
  if (String(actual.error).startsWith('stored state')) return String(actual.error);
  if (error !== undefined || String(actual.error).includes('cannot be changed by a query')) return null;
  completeQueries += 1;
  const expected = plainEffect(like, used, conditions);
  return (
    difference('error', actual.error, expected.error) ??
    difference('result', actual.result, expected.result) ??
    difference('state', actual.state, expected.state)
  );
}

function findProblem(row: Row, conditions: Conditions): string | null {
  const used = { ...libraries, immer: immers[conditions.immer] };
  const run = compile(row.run);
  const { error, warning, like = run } = row.expects?.(conditions) ?? {};
  const { size } = conditions;
  const expected =
    error === undefined ? plainEffect(like, used, conditions) : { result: undefined, error, state: initialState(size) };
  const warnings: string[] = [];
  const actual = replicatedEffect(run, used, conditions, warnings);
  const isMatch = expected.error instanceof RegExp && expected.error.test(String(actual.error));
  return (
    (isMatch ? null : difference('error', actual.error, expected.error)) ??
    difference('result', actual.result, expected.result) ??
    difference('state', actual.state, expected.state) ??
    difference('warnings', warnings, warning === undefined ? [] : [`In the command run() at log index 7: ${warning}`])
  );
}

function difference(what: string, actual: unknown, expected: unknown): string | null {
  const one = show(actual);
  const other = show(expected);
  if (one === other) return null;
  let start = 0;
  while (one[start] === other[start]) start += 1;
  const excerpt = (text: string): string => text.slice(Math.max(start - 40, 0), start + 160);
  return `${what}: ${excerpt(one)} instead of ${excerpt(other)}`;
}

const isMinified = isSloppy && process.env['NODE_ENV'] === 'production';
const problems: string[] = [];
let cells = 0;
let completeQueries = 0;
for (const size of sizes.split(',').map(Number))
  for (const kind of [1, 2, 3, 4, 'query'] as const)
    for (const [name, row] of Object.entries(ROWS)) {
      const format: FormatVersion = kind === 'query' ? NEWEST_FORMAT : kind;
      const find = kind === 'query' ? findQueryProblem : findProblem;
      if (format < (row.fromFormat ?? 1) || (kind === 'query' && row.isOnlyForCommands === true)) continue;
      cells += 1;
      let problem: string | null;
      try {
        problem = find(row, { format, size, isSloppy, isMinified, immer: row.immer ?? 'immer' });
      } catch (error) {
        problem = `uncaught ${String(error)}`;
      }
      if (problem !== null) problems.push(`${name}, format ${kind}, size ${size}: ${problem}`);
    }
process.stdout.write(JSON.stringify({ cells, completeQueries, problems } satisfies TableReport));
