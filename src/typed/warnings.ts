/** The warnings of one replica. Each is sent once, however many calls repeat its cause. */
import type { Warn } from '../consensus/state-machine/state-machine.js';

export class Warnings {
  /** The first message of each cause. */
  readonly #messages = new Map<string, string>();
  #send: Warn | null = null;

  /** `send` also gets the warnings so far, such as those about `state()`. */
  sendTo(send: Warn): void {
    this.#send = send;
    for (const [cause, message] of this.#messages) send(cause, message);
  }

  warn(cause: string, message: string): void {
    if (this.#messages.has(cause)) return;
    this.#messages.set(cause, message);
    this.#send?.(cause, message);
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
