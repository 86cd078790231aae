/**
 * `conclave/testing`: runs a user's own state machine in simulated clusters. They consist of the released code and
 * suffer all faults that the simulator knows. The states of the nodes are compared. A run is deterministic: a seed that
 * fails will fail again.
 */
/// <reference types="node" preserve="true" />
import { ClusterError } from '../errors/errors.js';
import { refuseUnknown } from '../input/known-names.js';
import type { StateMachine } from '../consensus/state-machine/state-machine.js';
import { formatNumbers, parseNumbers, shrink } from './shrink.js';
import { simulate as simulateOne, type SimulationOptions } from './simulation.js';
import { addResult, checksRun, createTotals } from './totals.js';
import { hostUserWorkload, type Draw, type UserWorkload } from './workloads/user-workload.js';

export type { Draw, StateMachine };

export interface SimulateOptions<Machine extends StateMachine = StateMachine> extends UserWorkload<Machine> {
  /**
   * Creates an empty state machine. Called for each start of each node. Data that the machines share is not replicated.
   */
  readonly stateMachine: () => Machine;
  /** Returns the next operation of a client, as the bytes that `apply` receives. */
  readonly operations: (random: Draw) => Uint8Array;
  /** Returns the next request for `query`, which must not change the state. Default: no bytes. */
  readonly queries?: (random: Draw) => Uint8Array;
  /**
   * Conditions that must always hold, by name. Checked after operations are applied and after a snapshot is restored.
   */
  readonly invariants?: Readonly<Record<string, (machine: Machine) => boolean>>;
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
  readonly failure?: SimulateFailure;
}

export interface SimulateFailure {
  readonly seed: number;
  /** The failed check: `equal states`, `equal answers`, `exactly once`, `invariant: <name>` and others. */
  readonly check: string;
  readonly message: string;
  /** The actions that are needed to reproduce the failure. */
  readonly steps: readonly string[];
  /** `simulate({ ...options, ...replay })` reproduces the failure. */
  readonly replay: { readonly from: number; readonly seeds: 1; readonly only?: string };
}

const DEFAULT_SEEDS = 100;
const NAMES = Object.keys({
  stateMachine: true,
  operations: true,
  queries: true,
  invariants: true,
  seeds: true,
  from: true,
  nodes: true,
  only: true,
  log: true,
} satisfies Record<keyof SimulateOptions, true>);
const MAXIMUM_NODES = 7;

export function simulate<Machine extends StateMachine>(options: SimulateOptions<Machine>): SimulateReport {
  refuseUnknown(options, NAMES, 'option');
  const { seeds = DEFAULT_SEEDS, from = 1, nodes, log } = options;
  checkNumber('seeds', seeds, 1);
  checkNumber('from', from, 0);
  if (nodes !== undefined) checkNumber('nodes', nodes, 1, MAXIMUM_NODES);
  const only = options.only === undefined ? undefined : parseOnly(options.only);
  const common = {
    workload: hostUserWorkload(options),
    ...(nodes === undefined ? {} : { nodes }),
    ...(only === undefined ? {} : { only }),
  };
  const totals = createTotals();
  let failure: SimulateFailure | undefined;
  for (let seed = from; seed < from + seeds && failure === undefined; seed += 1) {
    const result = simulateOne({ ...common, seed, ...(log === undefined ? {} : { log }) });
    addResult(totals, result);
    if (result.failure !== undefined) failure = explain({ ...common, seed }, result.failure);
  }
  return {
    seeds: totals.seeds,
    events: totals.events,
    commits: totals.commits,
    faults: totals.faults,
    checks: checksRun(totals),
    ...(failure === undefined ? {} : { failure }),
  };
}

function explain(options: SimulationOptions, { check, message }: { check: string; message: string }): SimulateFailure {
  const { seed } = options;
  const shrunk = options.only === undefined ? shrink(simulateOne, options) : null;
  const kept = shrunk?.only ?? (options.only === undefined ? null : [...options.only]);
  const replay = { from: seed, seeds: 1 as const, ...(kept === null ? {} : { only: formatNumbers(kept) }) };
  const steps = shrunk?.steps ?? [];
  return { seed, check, message: shrunk?.result.failure?.message ?? message, steps, replay };
}

function parseOnly(text: string): ReadonlySet<number> {
  const numbers = parseNumbers(text);
  if (numbers === undefined)
    throw new ClusterError('InvalidArgument', `only must be numbers such as 3,7-9, but got "${text}".`);
  return numbers;
}

function checkNumber(name: string, value: number, minimum: number, maximum = 0xffff_ffff): void {
  if (Number.isInteger(value) && value >= minimum && value <= maximum) return;
  throw new ClusterError(
    'InvalidArgument',
    `${name} must be an integer from ${minimum} to ${maximum}, but got ${value}.`,
  );
}
