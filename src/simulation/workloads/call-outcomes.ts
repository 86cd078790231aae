/** Counts the outcomes of a definition's simulated calls. A call that always throws leaves its code untested. */
import type { Outcome } from '../../definitions/format.ts';
import { describeError } from './user-calls.ts';

export interface CommandCounts {
  readonly successes: number;
  readonly throws: number;
}

export class CallOutcomes {
  readonly #counts: Map<string, { successes: number; throws: number }>;
  /** By command or query: its first error, or null once it has succeeded. */
  readonly #errors = new Map<string, string | null>();

  constructor(commands: readonly string[]) {
    this.#counts = new Map(commands.map((name) => [name, { successes: 0, throws: 0 }]));
  }

  /** Call it once for each committed command. */
  count(command: string, outcome: Outcome): void {
    const counts = this.#counts.get(command);
    if (counts !== undefined) counts[typeof outcome === 'string' ? 'successes' : 'throws'] += 1;
  }

  note(name: string, outcome: Outcome): void {
    if (typeof outcome === 'string') this.#errors.set(name, null);
    else if (!this.#errors.has(name)) this.#errors.set(name, describeError(outcome));
  }

  counts(): Record<string, CommandCounts> {
    return Object.fromEntries(Array.from(this.#counts, ([name, counts]) => [name, { ...counts }]));
  }

  /** Names the calls that have never succeeded, each followed by `advice`. */
  warnings(advice: string): string[] {
    return [...this.#errors].flatMap(([name, error]) =>
      error === null ? [] : `Every simulated call of ${name}() has thrown. The first error: ${error}${advice}`,
    );
  }
}
