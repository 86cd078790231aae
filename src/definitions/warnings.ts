/** The warnings of one replica. Each is sent once, however many calls repeat its cause. */
import type { Warn } from '../consensus/state-machine/state-machine.ts';

export class Warnings {
  /** The first warning of each cause. */
  readonly #warnings = new Map<string, string>();
  #send: Warn | null = null;
  #collected: Map<string, string> | null = null;

  /** `send` also gets the warnings so far, such as those about `state()`. */
  sendTo(send: Warn): void {
    this.#send = send;
    for (const [cause, message] of this.#warnings) send(cause, message);
  }

  warn(cause: string, message: string): void {
    this.#collected?.getOrInsert(cause, message);
    if (this.#warnings.has(cause)) return;
    this.#warnings.set(cause, message);
    this.#send?.(cause, message);
  }

  /** Adds the warnings of `work` to `messages` by their causes, even those that were sent before. */
  collect<Result>(messages: Map<string, string>, work: () => Result): Result {
    this.#collected = messages;
    try {
      return work();
    } finally {
      this.#collected = null;
    }
  }

  /** Returns a function whose warnings name the user's function, and the log index of a command. */
  about(source: string, index?: number): Warn {
    return (cause, message) =>
      this.warn(
        `${cause} in ${source}`,
        `In ${source}${index === undefined ? '' : ` at log index ${index}`}: ${message}`,
      );
  }
}
