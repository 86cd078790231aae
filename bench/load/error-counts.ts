/** Counts the errors of failed operations by their code. */
import { messageOf } from '../../src/base/errors/errors.ts';

export interface ErrorCount {
  /** The error's `code`, or else its `name`. */
  readonly code: string;
  readonly count: number;
  /** The message of the first error with this code. */
  readonly message: string;
}

export class ErrorCounter {
  readonly #counts = new Map<string, { code: string; count: number; message: string }>();

  /** In the order in which the codes first occurred. */
  get counts(): ErrorCount[] {
    return [...this.#counts.values()];
  }

  add(error: unknown): void {
    const { code, name = 'Error' } = Object(error) as { code?: string | number; name?: string };
    const key = String(code ?? name);
    const known = this.#counts.get(key);
    if (known === undefined) this.#counts.set(key, { code: key, count: 1, message: messageOf(error) });
    else known.count += 1;
  }
}
