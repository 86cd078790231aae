/** The outcomes of a definition's simulated calls. A throw is a regular result, so a mistake could pass unnoticed. */
import { userFramesOf } from '../../base/errors/user-frames.js';
import type { Failure, Outcome } from '../../definitions/format.js';
import { constructsRangeError } from './user-globals.js';

export interface CommandCounts {
  readonly successes: number;
  readonly throws: number;
}

/** These errors are rarely thrown on purpose. The assertions are those of Node, Chai and Vitest, and of uvu. */
const BUG_NAMES = new Set(['TypeError', 'ReferenceError', 'AssertionError', 'Assertion']);
/** A user throws a `RangeError` on purpose too. These come from V8's operators, which have no stack frame. */
const OPERATOR_RANGE_ERROR =
  /^(Invalid (array|string) length|Maximum (call stack|BigInt) size exceeded|Division by zero|(Exponent|undefined) must be (positive|non-negative))$/;
/** The first frame is a built-in function of V8 or of Node. */
const THROWN_BY_BUILT_IN = /^.*\((<anonymous>|node:.*)\)(\n|$)/;

/** Where a failed call has come from. */
interface Origin {
  /** Its stack frames, which a command's outcome lacks. */
  readonly frames: string;
  /** Says how to repeat the failure. It may take long. */
  readonly explain: () => string;
  /** Makes the call again, without an effect on the run. Absent if no handler has run. */
  readonly repeat?: () => void;
}

export class CallOutcomes {
  readonly #counts: Map<string, { successes: number; throws: number }>;
  /** By command or query: its first error, or null once it has succeeded. */
  readonly #errors = new Map<string, string | null>();
  /** By command or query: describes its first error that looks like a bug. */
  readonly #bugs = new Map<string, () => string>();
  /** By message and frames: whether a `RangeError` with a message of V8 is the user's own. */
  readonly #isOwn = new Map<string, boolean>();

  constructor(commands: readonly string[]) {
    this.#counts = new Map(commands.map((name) => [name, { successes: 0, throws: 0 }]));
  }

  /** Call it once for each committed command. */
  count(command: string, outcome: Outcome): void {
    const counts = this.#counts.get(command);
    if (counts !== undefined) counts[typeof outcome === 'string' ? 'successes' : 'throws'] += 1;
  }

  note(name: string, outcome: Outcome, originOf: (failure: Failure) => Origin): void {
    if (typeof outcome === 'string') {
      this.#errors.set(name, null);
      return;
    }
    const mayBeBug = BUG_NAMES.has(outcome.name) || outcome.name === 'RangeError';
    if ((mayBeBug ? this.#bugs : this.#errors).has(name)) return;
    const origin = originOf(outcome);
    const { frames, explain } = origin;
    const error = Object.assign(new Error(), { stack: `\n${frames}` });
    const description = [`${outcome.name}: ${outcome.message}`, ...userFramesOf(error)].join('\n');
    if (this.#isBug(outcome, origin)) this.#bugs.set(name, () => `${description}\n${explain()}`);
    else if (!this.#errors.has(name)) this.#errors.set(name, description);
  }

  counts(): Record<string, CommandCounts> {
    return Object.fromEntries(Array.from(this.#counts, ([name, counts]) => [name, { ...counts }]));
  }

  /** `advice` follows the warning of a call that has never succeeded. */
  warnings(hasFailed: boolean, advice = ''): string[] {
    const neverWorked = [...this.#errors].flatMap(([name, error]) =>
      error === null || hasFailed || this.#bugs.has(name)
        ? []
        : `Every simulated call of ${name}() has thrown. The first error: ${error}${advice}`,
    );
    const bugs = [...this.#bugs].map(([name, describe]) => `A simulated call of ${name}() has thrown ${describe()}`);
    return [...neverWorked, ...bugs];
  }

  #isBug({ name, message }: Failure, { frames, repeat }: Origin): boolean {
    if (name !== 'RangeError') return BUG_NAMES.has(name);
    if (THROWN_BY_BUILT_IN.test(frames)) return true;
    if (repeat === undefined || !OPERATOR_RANGE_ERROR.test(message)) return false;
    // A user may choose the words of V8, such as "Division by zero".
    const isOwn = this.#isOwn.get(message + frames) ?? constructsRangeError(message, repeat);
    this.#isOwn.set(message + frames, isOwn);
    return !isOwn;
  }
}
