/** A user's own state machine as a workload, hosted in the same way as in a cluster. */
import { isPromise } from 'node:util/types';
import { must } from '../../errors/assert.js';
import { invalid, messageOf } from '../../errors/errors.js';
import { createRandom, drawChance, drawFraction, drawInteger, type Random } from '../../random/random.js';
import type { HostedStateMachine, StateMachine } from '../../consensus/state-machine/state-machine.js';
import { checkUserMachine, hostUserMachine } from '../../consensus/state-machine/user-machine.js';
import { Violation } from '../checks/violation.js';
import type { Plan } from '../plan.js';
import { createSkewedDate } from './skewed-date.js';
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
  readonly queries?: (random: Draw) => Uint8Array;
  readonly invariants?: Readonly<Record<string, (machine: Machine) => boolean>>;
}

/** The share of the applied batches that a query follows. Each costs two snapshots. */
const QUERY_RATE = 0.1;

export function hostUserWorkload<Machine extends StateMachine>({
  stateMachine,
  operations,
  queries = () => new Uint8Array(0),
  invariants = {},
}: UserWorkload<Machine>): Workload {
  const named = Object.entries(invariants);
  /** For each run, how many machines it has created. */
  const created = new WeakMap<Plan, number>();
  return {
    createMachine(plan) {
      const number = (created.get(plan) ?? 0) + 1;
      created.set(plan, number);
      const random = createRandom(number);
      const withOwnDate = createSkewedDate(number);
      const machine = checked(stateMachine());
      const hosted = hostUserMachine(machine);
      const checkInvariants = (): void => {
        for (const [name, holds] of named) {
          if (!holds(machine)) throw new Violation(`invariant: ${name}`, 'does not hold');
        }
      };
      return {
        hosted: { ...hosted, apply: (entry, context) => withOwnDate(() => hosted.apply(entry, context)) },
        check() {
          if (machine.query !== undefined && drawChance(random, QUERY_RATE))
            checkQuery(hosted, queries(drawsOf(random)));
          checkInvariants();
        },
        restored: checkInvariants,
      };
    },
    operation: (random) => operations(drawsOf(random)),
  };
}

function checked<Machine extends StateMachine>(machine: Machine): Machine {
  try {
    if (isPromise(machine)) throw new TypeError('it returned a promise, which the simulator cannot await');
    checkUserMachine(machine);
    return machine;
  } catch (error) {
    throw invalid(`The function stateMachine does not provide a state machine: ${messageOf(error)}.`);
  }
}

/** A query runs on only one node, so whatever it changes makes that node differ. */
function checkQuery(hosted: HostedStateMachine, request: Uint8Array): void {
  const before = hosted.digest();
  try {
    hosted.query(request);
  } catch {
    // As in a cluster, only this query fails.
  }
  if (hosted.digest() !== before)
    throw new Violation('equal states', 'query() has changed the state, or snapshot() differs between two calls');
}

function drawsOf(random: Random): Draw {
  return {
    fraction: () => drawFraction(random),
    integer: (from, to) => drawInteger(random, from, to),
    chance: (rate) => drawChance(random, rate),
    pick: (values) => must(values[drawInteger(random, 0, values.length)], 'a value to pick'),
  };
}
