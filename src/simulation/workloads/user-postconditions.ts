/** A definition's postconditions: conditions on one committed call, with the states before and after it. */
import type { ArgumentsOf, Replica } from '../../definitions/definition.ts';
import { decodeValue, type Failure, type Outcome } from '../../definitions/format.ts';
import { describeFailure, Violation } from '../checks/violation.ts';
import { decodeCall, describeCall, describeOutcome, describeState } from './user-calls.ts';
import { listConditions, problemOf } from './user-options.ts';

/** What a command has thrown, as an `Error` with its name, message, code and other fields. */
type CommandError = Error & { readonly code?: string | number; readonly [field: string]: unknown };

interface CallOf<State, Name, Handler> {
  readonly command: Name;
  readonly args: ArgumentsOf<Handler>;
  /** A copy of the state before the call. */
  readonly before: State;
  /** A copy of the state after the call. It equals `before` if the command has thrown. */
  readonly after: State;
  /** The command's `this.now`. */
  readonly now: number;
  /** The command's `this.index`. */
  readonly index: number;
}

type OutcomeOf<Handler> =
  | { readonly result: Handler extends (...args: never) => infer Result ? Result : never; readonly error: undefined }
  | { readonly result: undefined; readonly error: CommandError };

/** What a postcondition gets. `command` narrows `args` and `result`, and so does `error === undefined`. */
export type CommittedCall<State, Commands> = {
  [Name in keyof Commands]: CallOf<State, Name, Commands[Name]> & OutcomeOf<Commands[Name]>;
}[keyof Commands];

/** Takes the outcome of the watched call, and returns the violation of the first postcondition that does not hold. */
type Verdict = (outcome: Outcome) => Violation | null;

export class Postconditions {
  readonly #conditions: readonly (readonly [name: string, holds: (call: object) => unknown])[];

  /** Throws `InvalidArgument`. */
  constructor(given: unknown) {
    this.#conditions = listConditions<object>('postconditions', given);
  }

  /** Call it before the replica applies the call. Each postcondition gets copies of its own, which it may change. */
  watch(replica: Replica<object>, entry: Uint8Array, index: number): Verdict {
    if (this.#conditions.length === 0) return () => null;
    const unchanged = replica.state();
    const checks = this.#conditions.map(([name, holds]) => ({ name, holds, before: replica.state() }));
    return (outcome) => {
      for (const { name, holds, before } of checks) {
        const call = { ...decodeCall(entry, index), before, after: replica.state(), ...decodeOutcome(outcome) };
        const problem = problemOfCall(() => holds(call));
        if (problem === null) continue;
        const facts = [
          `The call ${describeCall(decodeCall(entry, index))} ${describeOutcome(outcome)}, at now ${call.now}.`,
          `Before: ${describeState(unchanged)}`,
          `After: ${describeState(replica.state())}`,
        ];
        return new Violation(`postcondition: ${name}`, [problem, ...facts].join('\n'));
      }
      return null;
    };
  }
}

function problemOfCall(holds: () => unknown): string | null {
  try {
    return problemOf(holds());
  } catch (error) {
    return `has thrown ${describeFailure(error).message}`;
  }
}

function decodeOutcome(outcome: Outcome): { result: unknown; error: Error | undefined } {
  if (typeof outcome === 'string') return { result: decodeValue(outcome), error: undefined };
  return { result: undefined, error: toError(outcome) };
}

function toError({ fields, ...failure }: Failure): Error {
  return Object.assign(new Error(failure.message), fields === undefined ? {} : decodeValue(fields), failure);
}
