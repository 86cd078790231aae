/** Turns the options for a defined state machine into those of the byte interface. */
import { inspect } from 'node:util';
import { isUint8Array } from 'node:util/types';
import { invalid } from '../../errors/errors.js';
import { userFramesOf } from '../../errors/user-frames.js';
import type { ArgumentsOf, Replica, StateMachineDefinition } from '../../typed/definition.js';
import { BuiltInQuery, decodeRecord, encodeCall, encodeFirstEntry, type Outcome } from '../../typed/format.js';
import { createMethods } from '../../typed/methods.js';
import { Violation } from '../checks/violation.js';
import type { Plan } from '../plan.js';
import { FIRST_UNIX_MS } from './user-globals.js';
import { listInvariants, type Draw, type UserOptions } from './user-options.js';
import { UserWorkload } from './user-workload.js';
import type { Workload, WorkloadMachine } from './workload.js';

/** Each method describes a call, which the simulator makes later. */
type Calls<All> = { readonly [Name in keyof All]: (...args: ArgumentsOf<All[Name]>) => Uint8Array };

export interface DefinitionWorkloadOptions<State, Commands, Queries> {
  /** The result of `defineStateMachine()`. */
  readonly stateMachine: StateMachineDefinition<State, Commands, Queries>;
  /** Returns a client's next command, as in `(random, bank) => bank.deposit('ann', random.integer(1, 9))`. */
  readonly operations: (random: Draw, commands: Calls<Commands>) => Uint8Array;
  /** Returns the next query, which must have the same result on all nodes and after a restore. */
  readonly queries?: (random: Draw, queries: Calls<Queries>) => Uint8Array;
  /** Conditions that must always hold, by name. Checked after each command and after a snapshot is restored. */
  readonly invariants?: Readonly<Record<string, (state: State) => boolean>>;
}

/** The callers' clock advances by up to this much for each command. */
const MAX_STEP_MS = 1_000;
/** These errors are rarely thrown on purpose. */
const BUG_NAMES = new Set(['TypeError', 'ReferenceError']);
const BRIEFLY = { depth: 4, maxArrayLength: 20, maxStringLength: 100 };

export class DefinitionWorkload implements Workload {
  readonly operation: Workload['operation'];
  readonly #workload: UserWorkload<Replica<object>>;
  /** By command or query: its first error, or null once it has succeeded. */
  readonly #errors = new Map<string, string | null>();
  /** By command or query: its first error of those in `BUG_NAMES`. */
  readonly #bugs = new Map<string, string>();
  /** The last command of each replica, unless a restore has followed it. */
  readonly #lastCalls = new WeakMap<object, Uint8Array>();
  #plan: Plan | null = null;
  #now = FIRST_UNIX_MS;

  constructor(options: DefinitionWorkloadOptions<object, object, object>) {
    this.#workload = new UserWorkload(this.#withBytes(options));
    this.operation = this.#workload.operation;
  }

  createMachine(plan: Plan): WorkloadMachine {
    // Each run starts at the same time, so that a seed can be replayed alone.
    if (plan !== this.#plan) this.#now = FIRST_UNIX_MS;
    this.#plan = plan;
    return this.#workload.createMachine(plan);
  }

  /** A throw is a regular result here, so a command that cannot work would otherwise pass unnoticed. */
  warnings(hasFailed: boolean): string[] {
    const neverWorked = [...this.#errors].flatMap(([name, error]) =>
      error === null || hasFailed || this.#bugs.has(name)
        ? []
        : `Every simulated call of ${name}() has thrown. The first error: ${error}`,
    );
    const bugs = [...this.#bugs].map(([name, error]) => `A simulated call of ${name}() has thrown ${error}`);
    return [...this.#workload.warnings(hasFailed), ...neverWorked, ...bugs];
  }

  #withBytes(options: DefinitionWorkloadOptions<object, object, object>): UserOptions<Replica<object>> {
    const { stateMachine, operations, queries = () => encodeCall(BuiltInQuery.describe, []) } = options;
    const encode = (name: string, args: unknown[]): Uint8Array => encodeCall(name, args, this.#now);
    const commandCalls = createMethods(stateMachine.commands, encode);
    const queryCalls = createMethods(stateMachine.queries, encode);
    const invariants = listInvariants<object>(options.invariants ?? {}).map(
      ([name, holds]) => [name, (replica: Replica<object>) => this.#check(name, holds, replica)] as const,
    );
    return {
      ...options,
      stateMachine: () => this.#watch(startAtItsVersion(stateMachine)),
      operations: (random) => {
        this.#now += random.integer(0, MAX_STEP_MS);
        return checkCall('operations', operations(random, commandCalls));
      },
      queries: (random) => checkCall('queries', queries(random, queryCalls)),
      ...(invariants.length > 0 && { invariants: Object.fromEntries(invariants) }),
    };
  }

  /** Adds the call and the state to a failure, since the simulator's log shows neither. */
  #check(name: string, holds: (state: object) => unknown, replica: Replica<object>): boolean {
    const result = holds(replica.state());
    if (result !== false) return result as boolean;
    const call = this.#lastCalls.get(replica);
    const when = call === undefined ? '' : ` after ${describeCall(call)}`;
    throw new Violation(
      `invariant: ${name}`,
      `does not hold${when}, in the state ${inspect(replica.state(), BRIEFLY)}`,
    );
  }

  #note(call: Uint8Array, outcome: Outcome, fetchFrames?: () => string): Outcome {
    const [name] = decodeRecord(call).values;
    if (typeof name !== 'string') return outcome;
    if (typeof outcome === 'string') {
      this.#errors.set(name, null);
      return outcome;
    }
    const errors = BUG_NAMES.has(outcome.name) ? this.#bugs : this.#errors;
    if (errors.has(name)) return outcome;
    const error = Object.assign(new Error(), { stack: `\n${outcome.frames ?? fetchFrames?.() ?? ''}` });
    errors.set(name, [`${outcome.name}: ${outcome.message}`, ...userFramesOf(error)].join('\n'));
    return outcome;
  }

  #watch(replica: Replica<object>): Replica<object> {
    const watched: Replica<object> = {
      apply: (entry, context) => {
        this.#lastCalls.set(watched, entry);
        const frames = (): string => replica.query(encodeCall(BuiltInQuery.framesAt, [context.index])) as string;
        return this.#note(entry, replica.apply(entry, context) as Outcome, frames);
      },
      query: (request) => withoutFrames(this.#note(request, replica.query(request) as Outcome)),
      snapshot: () => replica.snapshot(),
      restore: (bytes) => {
        this.#lastCalls.delete(watched);
        replica.restore(bytes);
      },
      state: () => replica.state(),
    };
    return watched;
  }
}

/** A simulated log has no entry before the first command, so each replica applies that entry by itself. */
function startAtItsVersion(definition: StateMachineDefinition): Replica<object> {
  const replica = definition();
  replica.apply(encodeFirstEntry(definition), { index: 0, term: 0 });
  return replica;
}

function describeCall(call: Uint8Array): string {
  const [name, ...args] = decodeRecord(call).values;
  return `${String(name)}(${args.map((each) => inspect(each, BRIEFLY)).join(', ')})`;
}

/** Query results are compared, and stacks may differ. */
function withoutFrames(outcome: Outcome): Outcome {
  return typeof outcome === 'string' ? outcome : { ...outcome, frames: '' };
}

function checkCall(option: string, call: unknown): Uint8Array {
  if (isUint8Array(call)) return call;
  throw invalid(`${option} must return a call on its second argument, as in: (random, calls) => calls.someName(1)`);
}
