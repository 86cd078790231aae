/** The threads whose actors have stopped cleanly, kept for later actors of the same kind. */
import { clearTimeout, setTimeout } from '../base/time/real-time.ts';

/** Enough for the largest cluster: nine nodes with their links, nine brokers and a schema registry. */
export const MAX_IDLE_THREADS = 64;
const IDLE_TIMEOUT_MS = 3_000;

export class IdleThreads<Thread extends { end(): Promise<void> }> {
  /** The oldest first. */
  readonly #idle = new Map<Thread, { readonly key: string; readonly timer: NodeJS.Timeout }>();

  /** `key`: equal for threads that can replace each other. */
  add(key: string, thread: Thread): void {
    const [oldest] = this.#idle.keys();
    if (oldest !== undefined && this.#idle.size >= MAX_IDLE_THREADS) this.#end(oldest);
    this.#idle.set(thread, { key, timer: setTimeout(() => this.#end(thread), IDLE_TIMEOUT_MS).unref() });
  }

  /** Takes the newest thread, so that surplus ones reach their timeout. */
  take(key: string): Thread | undefined {
    const [thread] = [...this.#idle].findLast(([, idle]) => idle.key === key) ?? [];
    if (thread !== undefined) this.remove(thread);
    return thread;
  }

  remove(thread: Thread): void {
    clearTimeout(this.#idle.get(thread)?.timer);
    this.#idle.delete(thread);
  }

  #end(thread: Thread): void {
    this.remove(thread);
    void thread.end();
  }
}
