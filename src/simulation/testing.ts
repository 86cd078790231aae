/**
 * `conclave/testing`: runs a user's own state machine in simulated clusters. They consist of the released code and
 * suffer all faults that the simulator knows. The nodes' results and states are compared. A run is deterministic: a
 * seed that fails will fail again.
 */
/// <reference types="node" preserve="true" />
import { ClusterError, invalid } from '../base/errors/errors.ts';
import { warn } from '../base/errors/warn.ts';
import { refuseUnknown } from '../base/input/known-names.ts';
import type { StateMachine } from '../consensus/state-machine/state-machine.ts';
import { wrapFunctions, wrapGlobals } from '../definitions/entry-globals.ts';
import { isDefinition } from '../definitions/calls/methods.ts';
import type { StateMachineDefinition } from '../definitions/definition.ts';
import type { SimulationFailure } from './checks/violation.ts';
import { formatNumbers, parseNumbers, shrink, type Shrunk } from './shrink.ts';
import { simulate as simulateOne, type SimulationOptions, type SimulationResult } from './simulation.ts';
import { addResult, checksRun, createTotals, type Totals } from './totals.ts';
import type { CommandCounts } from './workloads/call-outcomes.ts';
import { explainCalls, explainFailure, type ExplainedFailure } from './workloads/definition-failures.ts';
import type { DefinitionWorkloadOptions } from './workloads/definition-options.ts';
import { describeWeakCalls, readCalls } from './workloads/given-calls.ts';
import { runCalls, searchOneReplica } from './workloads/one-replica.ts';
import type { SimulatedCall } from './workloads/user-calls.ts';
import { DefinitionWorkload } from './workloads/user-definition.ts';
import type { Draw, UserOptions } from './workloads/user-options.ts';
import type { CommittedCall } from './workloads/user-postconditions.ts';
import { UserWorkload } from './workloads/user-workload.ts';
import type { Workload } from './workloads/workload.ts';

export type { CommandCounts, CommittedCall, DefinitionWorkloadOptions, Draw, SimulatedCall, StateMachine };

export interface SimulateOptions<Machine extends StateMachine = StateMachine>
  extends UserOptions<Machine>, RunOptions {}

export interface SimulateDefinitionOptions<State = object, Commands = object, Queries = object, Timers = object>
  extends DefinitionWorkloadOptions<State, Commands, Queries, Timers>, RunOptions {}

type OptionsFor<Given> = [Given] extends [
  StateMachineDefinition<infer State, infer Commands, infer Queries, infer Timers>,
]
  ? SimulateDefinitionOptions<State, Commands, Queries, Timers>
  : SimulateOptions<Given extends (() => infer Machine extends StateMachine) ? Machine : StateMachine>;

export interface RunOptions {
  /** The number of seeds. Default: 100. The run stops at the first failure. */
  readonly seeds?: number;
  /** The first seed. Default: 1. */
  readonly from?: number;
  /** The number of nodes, 1 to 7. Default: random. */
  readonly nodes?: number;
  /** For a replay: only the actions with these numbers happen. */
  readonly only?: string;
  /** Receives one line for each event. */
  readonly log?: (line: string) => void;
}

export interface SimulateReport {
  readonly seeds: number;
  /** The number of simulated events: deliveries, timers, completed writes and actions from outside. */
  readonly events: number;
  /** The number of committed entries. */
  readonly commits: number;
  /** By kind of fault: the number of seeds in which it occurred. */
  readonly faults: Readonly<Record<string, number>>;
  /** How often the built-in checks ran. */
  readonly checks: number;
  /** For a definition, by command and timer: how many committed calls have returned, and how many have thrown. */
  readonly commands?: Readonly<Record<string, CommandCounts>>;
  readonly failure?: SimulateFailure;
}

export interface SimulateFailure {
  readonly seed: number;
  /** The failed check: `invariant: <name>`, `postcondition: <name>`, `equal states`, `equal answers` and others. */
  readonly check: string;
  readonly message: string;
  /** The actions that reproduce the failure, as few as a limited search has found. */
  readonly steps: readonly string[];
  /** `simulate({ ...options, ...replay })` reproduces the failure, as long as the release and the definition stay. */
  readonly replay: { readonly from: number; readonly seeds: 1; readonly only?: string };
  /** If one replica of a definition shows the failure: the fewest calls that do, for the option `calls`. */
  readonly calls?: readonly SimulatedCall[];
  /** Those calls as a JavaScript expression, to paste into a test. */
  readonly callsSource?: string;
}

const DEFAULT_SEEDS = 100;
const NAMES = Object.keys({
  stateMachine: true,
  operations: true,
  queries: true,
  invariants: true,
  postconditions: true,
  compareSnapshots: true,
  seeds: true,
  from: true,
  nodes: true,
  only: true,
  log: true,
  maxClockStepMs: true,
  clockTickMs: true,
  fromPrevious: true,
  stableQueries: true,
  calls: true,
} satisfies Record<keyof SimulateOptions | keyof SimulateDefinitionOptions, true>);
const MAXIMUM_NODES = 7;
/** Ten years. Even thousands of such steps leave a valid date. */
const MAX_CLOCK_STEP_MS = 3_650 * 86_400_000;
/** Shrinking stops after this many simulated events. A limit on its time would make the report differ between runs. */
const SHRINKING_EVENTS = 150_000;
const HINTS: Readonly<Record<string, string>> = {
  'equal answers':
    'Check that apply() uses no clock and no random numbers, and that snapshot() and restore() cover the whole state.',
  'equal states':
    'This check compares the bytes of snapshot(). If equal states can have different bytes, as with v8.serialize() or ' +
    'SQLite, pass compareSnapshots: false, and queries that read the whole state.',
};

// A library that is loaded after this module may keep a reference, as in `const { random } = Math`.
wrapFunctions();

export function simulate<State, Commands, Queries, Timers = object>(
  options: SimulateDefinitionOptions<State, Commands, Queries, Timers>,
): SimulateReport;
export function simulate<Machine extends StateMachine>(options: SimulateOptions<Machine>): SimulateReport;
/** The compiler explains only why the last overload fails. This one takes the options that fit `stateMachine`. */
export function simulate<Given>(options: { readonly stateMachine: Given } & NoInfer<OptionsFor<Given>>): SimulateReport;
export function simulate(given: object): SimulateReport {
  const options = given as SimulateOptions | SimulateDefinitionOptions;
  checkOptions(options);
  if (!hasDefinition(options)) return simulateSeeds(options);
  const unwrapGlobals = wrapGlobals();
  try {
    return options.calls === undefined ? simulateSeeds(options) : simulateCalls(options);
  } finally {
    unwrapGlobals();
  }
}

function simulateSeeds(options: SimulateOptions | SimulateDefinitionOptions): SimulateReport {
  const { seeds = DEFAULT_SEEDS, from = 1, log } = options;
  const workload = hasDefinition(options) ? new DefinitionWorkload(options) : new UserWorkload(options);
  const common = { workload, checksProgress: false, ...runOptionsOf(options) };
  const totals = createTotals();
  let explainLast: (() => SimulateFailure) | undefined;
  for (let seed = from; seed < from + seeds && explainLast === undefined; seed += 1)
    explainLast = runSeed({ ...common, seed }, totals, log);
  return finish(workload, totals, explainLast);
}

function simulateCalls(options: SimulateDefinitionOptions): SimulateReport {
  const { stateMachine, from: seed = 1, log } = options;
  const workload = new DefinitionWorkload(options);
  const calls = readCalls(options.calls, stateMachine);
  const found = runCalls(workload, calls, { log });
  if (found === undefined) describeWeakCalls(calls, workload.outcomesOfRun, options).forEach((text) => warn(text));
  return finish(workload, createTotals(), found && (() => onOneReplica(seed, found, explainCalls(workload, found))));
}

function finish(
  workload: DefinitionWorkload | UserWorkload<StateMachine>,
  totals: Totals,
  explainLast: (() => SimulateFailure) | undefined,
): SimulateReport {
  // Read first, since the runs that shrink a failure must not count.
  const report = reportOf(totals, workload);
  const failure = explainLast?.();
  workload.warnings(failure !== undefined).forEach((message) => warn(message));
  return failure === undefined ? report : { ...report, failure };
}

/** Adds to `totals`. For a failure, it returns the function that shrinks and describes it. */
function runSeed(
  options: SimulationOptions,
  totals: Totals,
  log: RunOptions['log'],
): (() => SimulateFailure) | undefined {
  const { workload, seed, only } = options;
  if (workload instanceof DefinitionWorkload) {
    workload.seed = seed;
    const found = only === undefined ? searchOneReplica(workload, seed, log) : undefined;
    if (found !== undefined) {
      totals.seeds += 1;
      return () => onOneReplica(seed, found, explainFailure(workload, found));
    }
  }
  const result = simulateOne({ ...options, ...(log === undefined ? {} : { log }) });
  addResult(totals, result);
  const { failure } = result;
  return failure && (() => explain(options, failure));
}

function onOneReplica(seed: number, { check }: SimulationFailure, explained: ExplainedFailure): SimulateFailure {
  return { seed, check, steps: [], replay: { from: seed, seeds: 1 }, ...explained };
}

function runOptionsOf({ nodes, only }: RunOptions): Pick<SimulationOptions, 'nodes' | 'only'> {
  return { ...(nodes !== undefined && { nodes }), ...(only !== undefined && { only: parseOnly(only) }) };
}

function reportOf(totals: Totals, workload: Workload): SimulateReport {
  const { seeds, events, commits, faults } = totals;
  const commands = workload instanceof DefinitionWorkload && { commands: workload.outcomes.counts() };
  return { seeds, events, commits, faults, checks: checksRun(totals), ...commands };
}

function hasDefinition(options: SimulateOptions | SimulateDefinitionOptions): options is SimulateDefinitionOptions {
  return isDefinition(options.stateMachine);
}

function checkOptions(options: SimulateOptions | SimulateDefinitionOptions): void {
  refuseUnknown(options, NAMES, 'option');
  const { seeds, from, nodes, compareSnapshots = true } = options as SimulateOptions;
  if ((options.stateMachine as unknown) instanceof URL)
    throw invalid(
      "simulate() runs in this thread, so pass the module's default export as stateMachine, and not its URL.",
    );
  checkFunction('stateMachine', options.stateMachine, "creates a state machine, such as its module's default export");
  checkDefinitionOptions(options as SimulateDefinitionOptions);
  checkStableQueries(options as SimulateDefinitionOptions);
  if (!hasDefinition(options) || (options.operations as unknown) !== undefined)
    checkFunction('operations', options.operations, 'returns the bytes of the next operation');
  if (seeds !== undefined) checkNumber('seeds', seeds, 1);
  if (from !== undefined) checkNumber('from', from, 0);
  if (nodes !== undefined) checkNumber('nodes', nodes, 1, MAXIMUM_NODES);
  if ('maxClockStepMs' in options) checkClockOption(options, 'maxClockStepMs', 0);
  if ('clockTickMs' in options) checkClockOption(options, 'clockTickMs', 1);
  if (typeof compareSnapshots !== 'boolean')
    throw new ClusterError(
      'InvalidArgument',
      `compareSnapshots must be a boolean, but its type is ${typeof compareSnapshots}.`,
    );
}

function checkClockOption(
  options: SimulateDefinitionOptions,
  name: 'maxClockStepMs' | 'clockTickMs',
  minimum: number,
): void {
  const value = options[name];
  if (value === undefined) return;
  if (!isDefinition(options.stateMachine)) throw invalid(`${name} needs a stateMachine from defineStateMachine().`);
  checkNumber(name, value, minimum, MAX_CLOCK_STEP_MS);
}

function checkDefinitionOptions(options: SimulateDefinitionOptions): void {
  const { stateMachine, postconditions, fromPrevious = false } = options;
  if (typeof fromPrevious !== 'boolean')
    throw invalid(`fromPrevious must be a boolean, but its type is ${typeof fromPrevious}.`);
  if (isDefinition(stateMachine)) return;
  if (postconditions !== undefined)
    throw invalid('postconditions need a stateMachine from defineStateMachine(). Use invariants instead.');
  const misplaced = (['fromPrevious', 'stableQueries', 'calls'] as const).find((name) => options[name] !== undefined);
  if (misplaced !== undefined) throw invalid(`The option ${misplaced} needs a stateMachine from defineStateMachine().`);
}

function checkStableQueries({ stableQueries, fromPrevious, calls }: SimulateDefinitionOptions): void {
  if (stableQueries === undefined) return;
  if (!Array.isArray(stableQueries))
    throw invalid(
      `stableQueries must be an array of query names, as in ['balance'], but its type is ${typeof stableQueries}.`,
    );
  const position = stableQueries.findIndex((name) => typeof name !== 'string');
  if (position !== -1)
    throw invalid(
      `stableQueries[${position}] must be the name of a query, but its type is ${typeof stableQueries[position]}.`,
    );
  if (fromPrevious !== true && calls === undefined)
    throw invalid('stableQueries compares results across an upgrade, so it needs fromPrevious: true.');
}

function explain(options: SimulationOptions, failure: SimulationFailure): SimulateFailure {
  const { seed, workload } = options;
  const { check } = failure;
  const shrunk = options.only === undefined ? shrinkWithinLimit(options) : null;
  const kept = shrunk?.only ?? (options.only === undefined ? null : [...options.only]);
  const replay = { from: seed, seeds: 1 as const, ...(kept === null ? {} : { only: formatNumbers(kept) }) };
  const steps = shrunk?.steps ?? [];
  const { message } = shrunk?.result.failure ?? failure;
  if (workload instanceof DefinitionWorkload)
    return { seed, check, ...explainFailure(workload, { check, message }), steps, replay };
  const hint = HINTS[check] === undefined ? '' : `. ${HINTS[check]}`;
  return { seed, check, message: `${message}${hint}\nIt happened with seed ${seed}.`, steps, replay };
}

function shrinkWithinLimit(options: SimulationOptions): Shrunk | null {
  let events = 0;
  const run = (attempt: SimulationOptions): SimulationResult => {
    const result = simulateOne(attempt);
    events += result.events;
    return result;
  };
  return shrink(run, options, () => events < SHRINKING_EVENTS);
}

function parseOnly(text: string): ReadonlySet<number> {
  const numbers = parseNumbers(text);
  if (numbers === undefined)
    throw new ClusterError('InvalidArgument', `only must be numbers such as 3,7-9, but got "${text}".`);
  return numbers;
}

function checkFunction(name: string, value: unknown, purpose: string): void {
  if (typeof value === 'function') return;
  throw new ClusterError(
    'InvalidArgument',
    `${name} must be a function that ${purpose}, but its type is ${typeof value}.`,
  );
}

function checkNumber(name: string, value: number, minimum: number, maximum = 0xffff_ffff): void {
  if (Number.isInteger(value) && value >= minimum && value <= maximum) return;
  throw new ClusterError(
    'InvalidArgument',
    `${name} must be an integer from ${minimum} to ${maximum}, but got ${value}.`,
  );
}
