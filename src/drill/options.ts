/** Checks the options of a drill, and fills in the defaults. */
import { invalid } from '../base/errors/errors.ts';
import { readFlag } from '../consensus/client/options.ts';
import { integer, timeoutOption, signalOption } from '../consensus/client/start-options.ts';
import { FAULTS } from './faults/list.ts';
import { fits } from '../base/text/wildcards.ts';
import { readChoice } from './places/places.ts';
import type { Selection } from './plan/plan.ts';
import type { CommonDrillOptions, DrillProgress } from './report.ts';

export interface Options {
  readonly selection: Selection;
  readonly timeoutMs: number | null;
  readonly outageMs: number;
  readonly isPlan: boolean;
  readonly budgetMs: number | null;
  readonly jobs: number;
  /** Counts from 1. */
  readonly shard: { readonly index: number; readonly count: number };
  readonly failOn: 'any' | 'harm';
  readonly known: readonly string[];
  readonly signal: AbortSignal;
  readonly onProgress: (progress: DrillProgress) => void;
}

export const OPTION_NAMES: readonly (keyof CommonDrillOptions)[] = [
  'client',
  'only',
  'skip',
  'all',
  'timeoutMs',
  'outageMs',
  'plan',
  'budgetMs',
  'jobs',
  'shard',
  'failOn',
  'known',
  'signal',
  'onProgress',
];
export const QUIET_TIMEOUT_MS = 600_000;
const OUTAGE_MS = 4_000;
const MAX_JOBS = 32;

/**
 * The options of the library and the command. Only the command can tell tests apart, since the library drills one
 * function.
 */
export interface GivenOptions extends CommonDrillOptions {
  eachTest?: boolean;
}

/** Throws `InvalidArgument`. */
export function readOptions(given: GivenOptions, owns?: Selection['owns']): Options {
  const { onProgress = () => undefined, failOn = 'any' } = given;
  if (typeof onProgress !== 'function') throw invalid('onProgress must be a function.');
  if (!['any', 'harm'].includes(failOn)) throw invalid("failOn must be 'any' or 'harm'.");
  const names = FAULTS.map(({ name }) => name);
  const choices = (option: 'only' | 'skip'): Selection['only'] =>
    textsIn(given[option], option).flatMap((text) => text.split(',').map((each) => readChoice(each, names)));
  const time = (option: 'timeoutMs' | 'budgetMs'): number | null =>
    given[option] === undefined ? null : timeoutOption(given[option], option, 0);
  const clients = textsIn(given.client, 'client');
  const isAll = readFlag(given, 'all');
  const ofService = choices('only').find(({ fault }) =>
    FAULTS.every((each) => each.needsService ?? !fits(fault, each.name)),
  );
  if (ofService !== undefined && owns === undefined)
    throw invalid(
      `${ofService.text} needs the command that starts the service, for example: conclave drill --service COMMAND`,
    );
  return {
    selection: {
      clients,
      only: choices('only'),
      skip: choices('skip'),
      isAll,
      isEachTest: given.eachTest === true,
      owns,
    },
    timeoutMs: time('timeoutMs'),
    outageMs: integer(given.outageMs, 'outageMs', OUTAGE_MS, [1, QUIET_TIMEOUT_MS]),
    isPlan: readFlag(given, 'plan'),
    budgetMs: time('budgetMs'),
    jobs: integer(given.jobs, 'jobs', 1, [1, MAX_JOBS]),
    shard: readShard(given.shard),
    known: textsIn(given.known, 'known'),
    signal: signalOption(given.signal) ?? new AbortController().signal,
    failOn,
    onProgress,
  };
}

function textsIn(given: unknown = [], option: string): string[] {
  const list: unknown[] = Array.isArray(given) ? given : [given];
  if (list.every((each) => typeof each === 'string')) return list;
  throw invalid(`${option} must be a string or an array of strings.`);
}

function readShard(text: unknown = '1/1'): Options['shard'] {
  const [index = 0, count = 0] =
    typeof text === 'string' && /^\d{1,4}\/\d{1,4}$/.test(text) ? text.split('/').map(Number) : [];
  if (index < 1 || index > count) throw invalid('shard must be like 2/4, for the second of four shards.');
  return { index, count };
}
