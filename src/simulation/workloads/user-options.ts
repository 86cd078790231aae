/**
 * The user's options for a simulated state machine. A slip in one of them must never make a check pass without having
 * run, so it either works as it was meant, or is reported.
 */
import { inspect } from 'node:util';
import { isMap, isPromise } from 'node:util/types';
import type { StateMachine } from '../../consensus/state-machine/state-machine.js';
import { toBytes } from '../../consensus/state-machine/user-machine.js';
import { invalid } from '../../base/errors/errors.js';
import { drawChance, drawFraction, drawInteger, type Random } from '../../base/random/random.js';
import { Violation } from '../checks/violation.js';

/** Random choices that depend only on the seed, and so are the same in every run. */
export interface Draw {
  /** Returns a number in [0, 1). */
  fraction(): number;
  /** Returns an integer in [from, to). */
  integer(from: number, to: number): number;
  /** True with this probability, 0 to 1. */
  chance(rate: number): boolean;
  pick<Value>(values: readonly Value[]): Value;
}

export interface UserOptions<Machine extends StateMachine> {
  /**
   * Creates an empty state machine. Called for each start of each node. Data that the machines share is not replicated.
   */
  readonly stateMachine: () => Machine;
  /** Returns the next operation of a client, as the bytes that `apply` receives. */
  readonly operations: (random: Draw) => Uint8Array;
  /**
   * Returns the next request for `query`. It must not change the state, and must have the same result on all nodes and
   * after a restore. Default: no bytes.
   */
  readonly queries?: (random: Draw) => Uint8Array;
  /** Conditions that must always hold, by name. Checked after each operation and after a snapshot is restored. */
  readonly invariants?: Readonly<Record<string, (machine: Machine) => boolean>>;
  /**
   * Set it to false if equal states can have different snapshot bytes, as with `v8.serialize()` or SQLite. Only the
   * results of `apply` and `query` are then compared. Default: true.
   */
  readonly compareSnapshots?: boolean;
}

export type Warn = (message: string) => void;

/** Calls `operations` or `queries`. A string is sent as UTF-8, and any other wrong value gets a warning. */
export function readGenerator(
  option: string,
  generate: (random: Draw) => unknown,
  warn: Warn,
): (random: Random) => Uint8Array {
  return (random) => {
    const value = generate(drawsOf(random));
    try {
      return typeof value === 'string' ? new TextEncoder().encode(value) : toBytes(value);
    } catch {
      warn(`The function "${option}" has returned a value that is not bytes. Return a Uint8Array, and not a promise.`);
      return value as Uint8Array;
    }
  };
}

export function drawsOf(random: Random): Draw {
  return {
    fraction: () => drawFraction(random),
    integer: (from, to) => drawInteger(random, from, to),
    chance: (rate) => drawChance(random, rate),
    pick<Value>(values: readonly Value[]) {
      if (values.length === 0) throw invalid('random.pick() got an empty list. Check its length first.');
      return values[drawInteger(random, 0, values.length)] as Value;
    },
  };
}

type Invariant<Subject = StateMachine> = (subject: Subject) => unknown;

/** Returns a function that throws a `Violation` for the first invariant that does not hold. */
export function readInvariants(given: unknown, warn: Warn): (machine: StateMachine) => void {
  const invariants = listInvariants(given);
  if (invariants.length === 0 && inspect(given) !== '{}')
    warn('The option "invariants" contains no invariant. Pass an object of functions, by name.');
  return (machine) => {
    for (const [name, invariant] of invariants) {
      const problem = problemOf(`invariant "${name}"`, invariant(machine), warn);
      if (problem !== null) throw new Violation(`invariant: ${name}`, problem);
    }
  };
}

export function listInvariants<Subject>(given: unknown): [name: string, invariant: Invariant<Subject>][] {
  if (typeof given === 'function') return [[given.name, given as Invariant<Subject>]];
  return (isMap(given) ? [...given] : Object.entries(given as object)) as [string, Invariant<Subject>][];
}

/** Null if the result of a user's condition means that it holds. */
export function problemOf(condition: string, result: unknown, warn: Warn): string | null {
  if (Array.isArray(result) || (typeof result === 'string' && result !== ''))
    warn(
      `The ${condition} has returned ${Array.isArray(result) ? 'an array' : 'a string'}, which counts as true. ` +
        'Return true if it holds, and false otherwise.',
    );
  if (result === undefined) return 'does not hold: it returned nothing, but must return true';
  if (!isPromise(result)) return result ? null : 'does not hold';
  result.catch(() => undefined);
  // An async function that awaits nothing has settled when it returns. Only `inspect` shows that without waiting.
  const isTrue = /^Promise \{\s+true\b/.test(inspect(result, { colors: false }));
  return isTrue ? null : 'does not hold, or awaits something, which the simulator cannot wait for';
}
