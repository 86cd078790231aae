/** Appends the acknowledgements of remote sessions to the log, several at once, and only while it has a leader. */
import { performance } from '../../base/time/real-time.ts';
import { sleep } from '../../base/time/sleep.ts';
import type { ServedLog } from '../../cluster/internals.ts';
import { MAX_SESSIONS } from '../../consensus/state-machine/session-table.ts';

/** Each append may take a sync of its own. */
const PAUSE_MS = 200;
const LEADER_MS = 1_000;

export class Acknowledgements {
  readonly #router: ServedLog['router'];
  readonly #stopping: AbortSignal;
  /** By session, the lowest sequence number whose result is still needed. */
  readonly #waiting = new Map<string, number>();
  #isScheduled = false;

  constructor(router: ServedLog['router'], stopping: AbortSignal) {
    this.#router = router;
    this.#stopping = stopping;
  }

  add(session: string, lowest: number): void {
    // The log has no more sessions, and a later acknowledgement makes up for a lost one.
    if (this.#waiting.size < MAX_SESSIONS)
      this.#waiting.set(session, Math.max(lowest, this.#waiting.get(session) ?? 0));
    if (!this.#isScheduled) void this.#appendSoon();
  }

  /** Never rejects. Without a leader, they wait for the next round. */
  async append(): Promise<void> {
    const limits = { deadline: performance.now() + LEADER_MS, signal: undefined };
    const index = await this.#router.currentIndex(null, limits).catch(() => null);
    if (index === null || this.#waiting.size === 0) return;
    this.#router.acknowledgeRemote(this.#waiting);
    this.#waiting.clear();
  }

  async #appendSoon(): Promise<void> {
    this.#isScheduled = true;
    do {
      await sleep(PAUSE_MS, undefined, { ref: false });
      if (this.#waiting.size > 0) await this.append();
    } while (this.#waiting.size > 0 && !this.#stopping.aborted);
    this.#isScheduled = false;
  }
}
