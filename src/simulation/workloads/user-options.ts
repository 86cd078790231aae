/**
 * The user's options for a simulated state machine. A slip in one of them must never make a check pass without having
 * run, so it either works as it was meant, or is reported.
 */
import { inspect } from 'node:util';
import { isMap, isPromise } from 'node:util/types';
import type { StateMachine } from '../../consensus/state-machine/state-machine.ts';
import { toBytes } from '../../consensus/state-machine/user-machine.ts';
import { invalid } from '../../base/errors/errors.ts';
import { drawChance, drawFraction, drawInteger, type Random } from '../../base/random/random.ts';
import { Violation } from '../checks/violation.ts';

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

/** Calls `operations` or `queries`. A string is sent as UTF-8, and any other wrong value throws. */
export function readGenerator(option: string, generate: (random: Draw) => unknown): (random: Random) => Uint8Array {
  return (random) => {
    const value = generate(drawsOf(random));
    try {
      return typeof value === 'string' ? new TextEncoder().encode(value) : toBytes(value);
    } catch {
      throw invalid(
        `The function "${option}" has returned a value that is not bytes. Return a Uint8Array, and not a promise.`,
      );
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
export function readInvariants(given: unknown): (machine: StateMachine) => void {
  const invariants = listConditions('invariants', given);
  return (machine) => {
    for (const [name, invariant] of invariants) {
      const problem = problemOf(invariant(machine));
      if (problem !== null) throw new Violation(`invariant: ${name}`, problem);
    }
  };
}

/** Throws `InvalidArgument` for a value in which a condition could be overlooked, such as a Set. */
export function listConditions<Subject>(
  option: string,
  given: unknown = {},
): [name: string, holds: Invariant<Subject>][] {
  if (typeof given === 'function') return [[given.name, given as Invariant<Subject>]];
  const entries = isMap(given) ? [...given] : Object.entries(given ?? {});
  const isComplete = isMap(given) || Array.isArray(given) || inspect(given ?? {}) === '{}' || entries.length > 0;
  if (!isComplete || entries.some(([, holds]) => typeof holds !== 'function'))
    throw invalid(`${option} must be an object of functions, by name.`);
  return entries as [string, Invariant<Subject>][];
}

/** Null if a user's condition holds. Only `true` counts, since a list of offenders is truthy too. */
export function problemOf(result: unknown): string | null {
  if (typeof result === 'boolean') return result ? null : 'does not hold';
  if (isPromise(result)) {
    result.catch(() => undefined);
    return 'does not hold: it returned a promise, but must be synchronous and return true';
  }
  const shown = result === undefined ? 'nothing' : inspect(result, { breakLength: Infinity, maxArrayLength: 20 });
  return `does not hold: it returned ${shown}, but must return true`;
}
