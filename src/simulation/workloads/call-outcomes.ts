/** The outcomes of a definition's simulated calls. A throw is a regular result, so a mistake could pass unnoticed. */
import { userFramesOf } from '../../errors/user-frames.js';
import type { Failure, Outcome } from '../../typed/format.js';

export interface CommandCounts {
  readonly successes: number;
  readonly throws: number;
}

/** These errors are rarely thrown on purpose. The assertions are those of Node, Chai and Vitest, and of uvu. */
const BUG_NAMES = new Set(['TypeError', 'ReferenceError', 'AssertionError', 'Assertion']);

export class CallOutcomes {
  readonly #counts: Map<string, { successes: number; throws: number }>;
  /** By command or query: its first error, or null once it has succeeded. */
  readonly #errors = new Map<string, string | null>();
  /** By command or query: its first error of those in `BUG_NAMES`. */
  readonly #bugs = new Map<string, string>();

  constructor(commands: readonly string[]) {
    this.#counts = new Map(commands.map((name) => [name, { successes: 0, throws: 0 }]));
  }

  /** Call it once for each committed command. */
  count(command: string, outcome: Outcome): void {
    const counts = this.#counts.get(command);
    if (counts !== undefined) counts[typeof outcome === 'string' ? 'successes' : 'throws'] += 1;
  }

  /** `framesOf`: the stack frames of a failure, which a command's outcome lacks. */
  note(name: string, outcome: Outcome, framesOf: (failure: Failure) => string | undefined): void {
    if (typeof outcome === 'string') {
      this.#errors.set(name, null);
      return;
    }
    const errors = BUG_NAMES.has(outcome.name) ? this.#bugs : this.#errors;
    if (errors.has(name)) return;
    const error = Object.assign(new Error(), { stack: `\n${framesOf(outcome) ?? ''}` });
    errors.set(name, [`${outcome.name}: ${outcome.message}`, ...userFramesOf(error)].join('\n'));
  }

  counts(): Record<string, CommandCounts> {
    return Object.fromEntries(Array.from(this.#counts, ([name, counts]) => [name, { ...counts }]));
  }

  warnings(hasFailed: boolean): string[] {
    const neverWorked = [...this.#errors].flatMap(([name, error]) =>
      error === null || hasFailed || this.#bugs.has(name)
        ? []
        : `Every simulated call of ${name}() has thrown. The first error: ${error}`,
    );
    const bugs = [...this.#bugs].map(([name, error]) => `A simulated call of ${name}() has thrown ${error}`);
    return [...neverWorked, ...bugs];
  }
}
