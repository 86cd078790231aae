/** A store's shell in virtual time. */
import type { StoreShell, StoreTimer } from '../../../src/consensus/node/store-shell.ts';

export class TimedShell implements StoreShell {
  nowMs = 0;
  readonly warnings: string[] = [];
  readonly posted: Parameters<StoreShell['postNode']>[0][] = [];
  onTimer: (timer: StoreTimer) => void = () => undefined;
  readonly #deadlines = new Map<StoreTimer, number>();
  readonly #work: (() => void)[] = [];

  readonly log = (): void => undefined;

  now(): number {
    return this.nowMs;
  }

  unixMs(): number {
    return this.nowMs;
  }

  startTimer(timer: StoreTimer, delayMs: number): void {
    this.#deadlines.set(timer, this.nowMs + delayMs);
  }

  stopTimer(timer: StoreTimer): void {
    this.#deadlines.delete(timer);
  }

  afterMessages(work: () => void): void {
    this.#work.push(work);
  }

  postNode(message: Parameters<StoreShell['postNode']>[0]): void {
    this.posted.push(message);
  }

  warn(_cause: string, message: string): void {
    this.warnings.push(message);
  }

  wait(forMs: number): void {
    const untilMs = this.nowMs + forMs;
    for (;;) {
      while (this.#work.length > 0) this.#work.shift()?.();
      const [next] = [...this.#deadlines].sort(([, one], [, other]) => one - other);
      if (next === undefined || next[1] > untilMs) break;
      this.nowMs = Math.max(this.nowMs, next[1]);
      this.#deadlines.delete(next[0]);
      this.onTimer(next[0]);
    }
    this.nowMs = Math.max(this.nowMs, untilMs);
  }
}
