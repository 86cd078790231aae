/** Appends the acknowledgements of remote sessions to the log, several at once, and only while it has a leader. */
import { performance } from '../../base/time/real-time.ts';
import { sleep } from '../../base/time/sleep.ts';
import type { ServedLog } from '../../cluster/internals.ts';
import { MAX_SESSIONS } from '../../consensus/state-machine/session-table.ts';

/** Each append may take a sync of its own. */
const PAUSE_MS = 50;
const LEADER_MS = 5_000;

export class Acknowledgements {
  readonly #router: ServedLog['router'];
  readonly #stopping: AbortSignal;
  /** By session, the lowest sequence number whose result is still needed. */
  readonly #waiting = new Map<string, number>();
  #isAppending = false;

  constructor(router: ServedLog['router'], stopping: AbortSignal) {
    this.#router = router;
    this.#stopping = stopping;
  }

  add(session: string, lowest: number): void {
    // The log has no more sessions, and a later acknowledgement makes up for a lost one.
    if (this.#waiting.size < MAX_SESSIONS)
      this.#waiting.set(session, Math.max(lowest, this.#waiting.get(session) ?? 0));
    if (!this.#isAppending) void this.#append();
  }

  async #append(): Promise<void> {
    this.#isAppending = true;
    do {
      try {
        await this.#router.currentIndex(null, { deadline: performance.now() + LEADER_MS, signal: undefined });
        this.#router.acknowledgeRemote(this.#waiting);
        this.#waiting.clear();
      } catch {
        // They wait for the next round.
      }
      await sleep(PAUSE_MS, undefined, { ref: false });
    } while (this.#waiting.size > 0 && !this.#stopping.aborted);
    this.#isAppending = false;
  }
}
