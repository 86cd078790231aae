/** A user's own state machine as a workload, hosted in the same way as in a cluster. */
import { isPromise } from 'node:util/types';
import { invalid, messageOf } from '../../base/errors/errors.ts';
import { createRandom, drawChance, type Random } from '../../base/random/random.ts';
import type { ApplyContext, StateMachine } from '../../consensus/state-machine/state-machine.ts';
import { checkUserMachine, hostUserMachine } from '../../consensus/state-machine/user-machine.ts';
import { digestValue } from '../digest.ts';
import { createSkewedDate, watchTimers, withReplaced } from './user-globals.ts';
import { readGenerator, readInvariants, type UserOptions } from './user-options.ts';
import { QueryComparison, runQueries, type QueryOutcome } from './user-queries.ts';
import type { Workload, WorkloadMachine } from './workload.ts';

/** The share of the applied batches that a query follows on a single node. Each costs two snapshots. */
const QUERY_RATE = 0.1;

/** What the machines of one simulated cluster share. */
interface Run {
  machines: number;
  readonly queries: QueryComparison;
}

export class UserWorkload<Machine extends StateMachine> implements Workload {
  readonly operation: (random: Random) => Uint8Array;
  readonly #drawQuery: (random: Random) => Uint8Array;
  readonly #checkInvariants: (machine: StateMachine) => void;
  readonly #options: UserOptions<Machine>;
  readonly #timers: object;
  readonly #runs = new WeakMap<object, Run>();
  readonly #warnings = new Set<string>();
  #hasApplied = false;
  /** A successful outcome if there was one, and otherwise the first. */
  #bestOutcome: QueryOutcome | undefined;

  constructor(options: UserOptions<Machine>) {
    const { operations, queries = () => new Uint8Array(0), invariants = {} } = options;
    this.#options = options;
    this.operation = readGenerator('operations', operations);
    this.#drawQuery = readGenerator('queries', queries);
    this.#checkInvariants = readInvariants(invariants);
    this.#timers = watchTimers((name) =>
      this.#warnings.add(
        `The state machine's apply() calls ${name}(), whose effect the simulator cannot check. ` +
          'A timer that changes the state makes the nodes differ, so put the time into the operations instead.',
      ),
    );
  }

  /** Describes probable mistakes, which may explain a failure, and what passing simulations have left unchecked. */
  warnings(hasFailed: boolean): string[] {
    const warnings = [...this.#warnings];
    if (hasFailed) return warnings;
    if (!this.#hasApplied)
      warnings.push('No operation was applied, so nothing was checked. Use more seeds or actions.');
    if (this.#bestOutcome !== undefined && 'error' in this.#bestOutcome) {
      const advice = 'Let the option "queries" return valid requests.';
      warnings.push(
        `Every query has failed, so no query results were compared. ${advice} Error: ${this.#bestOutcome.error}`,
      );
    }
    return warnings;
  }

  /** `plan` only identifies the run, and seeds its choices. */
  createMachine(plan: object): WorkloadMachine {
    const { stateMachine, queries, compareSnapshots = true } = this.#options;
    const run = this.#runs.getOrInsertComputed(plan, () => ({
      machines: 0,
      queries: new QueryComparison(this.#drawQuery, digestValue(plan)),
    }));
    run.machines += 1;
    const random = createRandom(run.machines);
    const globals = { ...this.#timers, Date: createSkewedDate(run.machines) };
    const machine = checked(stateMachine());
    const hasQuery = machine.query !== undefined;
    if (!hasQuery && queries !== undefined)
      this.#warnings.add('The option "queries" has no effect, since the state machine has no query method.');
    const hosted = { ...hostUserMachine(machine), ...(!compareSnapshots && { digest: () => '' }) };
    const apply = (entry: Uint8Array, context: ApplyContext): unknown => {
      const result = withReplaced(globalThis, globals, () => hosted.apply(entry, context));
      this.#hasApplied = true;
      this.#checkInvariants(machine);
      return result;
    };
    return {
      hosted: { ...hosted, apply },
      hasUnstableSnapshots: !compareSnapshots,
      check: () => {
        this.#checkInvariants(machine);
        if (hasQuery && drawChance(random, QUERY_RATE)) runQueries(hosted, [this.#drawQuery(random)]);
      },
      restored: () => this.#checkInvariants(machine),
      compareQueries: (index) => {
        const outcomes = hasQuery ? run.queries.compare(hosted, index) : [];
        this.#bestOutcome = outcomes.find((outcome) => 'value' in outcome) ?? this.#bestOutcome ?? outcomes[0];
      },
    };
  }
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
