/** The outcomes of a definition's simulated calls. A throw is a regular result, so a mistake could pass unnoticed. */
import { userFramesOf } from '../../errors/user-frames.js';
import type { Failure, Outcome } from '../../typed/format.js';

export interface CommandCounts {
  readonly successes: number;
  readonly throws: number;
}

/** These errors are rarely thrown on purpose. The assertions are those of Node, Chai and Vitest, and of uvu. */
const BUG_NAMES = new Set(['TypeError', 'ReferenceError', 'AssertionError', 'Assertion']);

/** Where a failed call has come from. */
interface Origin {
  /** Its stack frames, which a command's outcome lacks. */
  readonly frames: string;
  /** Says how to repeat the failure. It may take long. */
  readonly explain: () => string;
}

export class CallOutcomes {
  readonly #counts: Map<string, { successes: number; throws: number }>;
  /** By command or query: its first error, or null once it has succeeded. */
  readonly #errors = new Map<string, string | null>();
  /** By command or query: describes its first error of those in `BUG_NAMES`. */
  readonly #bugs = new Map<string, () => string>();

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
    const isBug = BUG_NAMES.has(outcome.name);
    if ((isBug ? this.#bugs : this.#errors).has(name)) return;
    const { frames, explain } = originOf(outcome);
    const error = Object.assign(new Error(), { stack: `\n${frames}` });
    const description = [`${outcome.name}: ${outcome.message}`, ...userFramesOf(error)].join('\n');
    if (isBug) this.#bugs.set(name, () => `${description}\n${explain()}`);
    else this.#errors.set(name, description);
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
}
