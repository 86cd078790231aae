/** The `--timeout` of a command that starts a cluster. Time in which the process could not run does not count. */
import { ClusterError } from '../base/errors/errors.ts';
import { Allowance } from '../base/time/allowance.ts';
import { CommandError, ExitCode, isTimeout } from './errors.ts';
import { MAX_TIMEOUT_MS } from './options.ts';
import { formatDuration } from './output/tables.ts';
import { inCommandTerms } from './rewording.ts';
import { asSentence } from '../base/text/words.ts';

export class TimeLimit {
  /** The wait options for each call of the command. The signal ends the call, so it needs no limit of its own. */
  readonly wait: { readonly timeoutMs: number; readonly signal: AbortSignal };
  readonly #limitMs: number;
  readonly #allowance: Allowance;

  constructor(limitMs: number, interrupt: AbortSignal) {
    this.#limitMs = limitMs;
    this.#allowance = new Allowance(limitMs);
    this.wait = { timeoutMs: MAX_TIMEOUT_MS, signal: AbortSignal.any([this.#allowance.signal, interrupt]) };
  }

  /** Whether the error is due to this limit, or to a step's own limit. */
  hasTimedOut(error: unknown): boolean {
    return !(error instanceof CommandError) && (this.#allowance.signal.aborted || isTimeout(error));
  }

  /** `step`: what the command was doing. Advises `--timeout` only if that limit has passed, and may help. */
  error(step: string, cause: unknown): CommandError {
    const areSyncsSlow = cause instanceof ClusterError && cause.details['reason'] === 'slowSyncs';
    if (areSyncsSlow || (isTimeout(cause) && !this.#allowance.signal.aborted))
      return new CommandError(`Timed out: ${asSentence(step)} ${inCommandTerms(cause)}`, ExitCode.timeout);
    const message = `Timed out after ${formatDuration(this.#limitMs)}: ${asSentence(step)} Raise --timeout to allow more time.`;
    return new CommandError(message, ExitCode.timeout);
  }

  pauseDuring<Result>(work: Promise<Result>): Promise<Result> {
    return this.#allowance.pauseDuring(work);
  }

  end(): void {
    this.#allowance.end();
  }
}
