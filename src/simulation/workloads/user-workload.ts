/** A user's own state machine as a workload, hosted in the same way as in a cluster. */
import { must } from '../../errors/assert.js';
import { drawChance, drawFraction, drawInteger, type Random } from '../../random/random.js';
import type { StateMachine } from '../../consensus/state-machine/state-machine.js';
import { hostUserMachine } from '../../consensus/state-machine/user-machine.js';
import { Violation } from '../checks/violation.js';
import type { Workload } from './workload.js';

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

export interface UserWorkload<Machine extends StateMachine> {
  readonly stateMachine: () => Machine;
  readonly operations: (random: Draw) => Uint8Array;
  readonly invariants?: Readonly<Record<string, (machine: Machine) => boolean>>;
}

export function hostUserWorkload<Machine extends StateMachine>({
  stateMachine,
  operations,
  invariants = {},
}: UserWorkload<Machine>): Workload {
  const named = Object.entries(invariants);
  return {
    createMachine() {
      const machine = stateMachine();
      const check = (): void => {
        for (const [name, holds] of named) {
          if (!holds(machine)) throw new Violation(`invariant: ${name}`, 'does not hold');
        }
      };
      return { hosted: hostUserMachine(machine), check, restored: check };
    },
    operation: (random) => operations(drawsOf(random)),
  };
}

function drawsOf(random: Random): Draw {
  return {
    fraction: () => drawFraction(random),
    integer: (from, to) => drawInteger(random, from, to),
    chance: (rate) => drawChance(random, rate),
    pick: (values) => must(values[drawInteger(random, 0, values.length)], 'a value to pick'),
  };
}
