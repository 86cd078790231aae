/** The options of `simulate()` for a defined state machine. Types only. */
import type { ArgumentsOf, StateMachineDefinition } from '../../definitions/definition.ts';
import type { SimulatedCall } from './user-calls.ts';
import type { Draw } from './user-options.ts';
import type { CommittedCall } from './user-postconditions.ts';

/** Each method describes a call, which the simulator makes later. */
type Calls<All> = { readonly [Name in keyof All]: (...args: ArgumentsOf<All[Name]>) => Uint8Array };

/** To a postcondition, the run of a timer is a command without arguments and without a result. */
type Runs<Timers> = Record<keyof Timers, (state: never) => undefined>;

export interface DefinitionWorkloadOptions<State, Commands, Queries, Timers = object> {
  /** The result of `defineStateMachine()`. */
  readonly stateMachine: StateMachineDefinition<State, Commands, Queries, Timers>;
  /**
   * Returns a client's next command, as in `(random, bank) => bank.deposit('ann', random.integer(1, 9))`. `state` is
   * recent and read-only, so that the command can name a valid id or token. Without it, the calls are generated from
   * the definition's `args`.
   */
  readonly operations?: (random: Draw, commands: Calls<Commands>, state: Readonly<State>) => Uint8Array;
  /** Returns the next query, which must have the same result on all nodes and after a restore. */
  readonly queries?: (random: Draw, queries: Calls<Queries>, state: Readonly<State>) => Uint8Array;
  /** Conditions that must always hold, by name. Checked after each command and after a snapshot is restored. */
  readonly invariants?: Readonly<Record<string, (state: State) => boolean>>;
  /** Conditions that must hold for each committed call of a command and each run of a timer, by name. */
  readonly postconditions?: Readonly<Record<string, (call: CommittedCall<State, Commands & Runs<Timers>>) => boolean>>;
  /** The largest step of `this.now` between two commands. Set it above your longest lease. Default: under a second. */
  readonly maxClockStepMs?: number;
  /** `this.now` is a multiple of this. With a divisor of your leases, calls land exactly on deadlines. Default: 1. */
  readonly clockTickMs?: number;
  /**
   * True: some sequences begin with generated calls of `previous`, and go on after the real upgrade. False: the upgrade
   * is not tested, and a pass does not warn of that.
   */
  readonly fromPrevious?: boolean | undefined;
  /** With `fromPrevious`: the queries that must have equal results just before and after the switch. */
  readonly stableQueries?: readonly string[] | undefined;
  /** Runs only these calls, on one replica. Take them from a failure, to keep it as a regression test. */
  readonly calls?: readonly Partial<SimulatedCall>[] | undefined;
}
