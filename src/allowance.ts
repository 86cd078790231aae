/**
 * A time limit that runs down only while this process can run. A laptop's sleep, a paused container and the wait for a
 * core on a starved machine do not count, since no progress was possible then.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { clearTimeout, performance, setTimeout } from './real-time.js';

const TICK_MS = 500;
/** If a tick comes later than this, the process stood still. */
const LONGEST_TICK_MS = 2 * TICK_MS;

/** How long a thread has run, and how long it has waited for a core. */
type ThreadTimes = readonly [ranMs: number, waitedMs: number];

export class Allowance {
  readonly #used = new AbortController();
  /** Aborted once the time is used up. */
  readonly signal: AbortSignal = this.#used.signal;
  #remainingMs: number;
  #countedAt = performance.now();
  /** Empty until the first tick, so that a quick start reads no files. */
  #threads: ReadonlyMap<string, ThreadTimes> = new Map();
  #timer: NodeJS.Timeout | undefined;

  /** Call `end()` afterwards. */
  constructor(limitMs: number) {
    this.#remainingMs = limitMs;
    this.#arm();
  }

  /** When the time is used up if the process runs from now on, on the clock of `performance.now()`. */
  get endsAt(): number {
    if (performance.now() - this.#countedAt >= TICK_MS) this.#count();
    return this.#countedAt + this.#remainingMs;
  }

  /** Begins again with this limit. */
  renew(limitMs: number): void {
    this.#remainingMs = limitMs;
    this.#countedAt = performance.now();
  }

  end(): void {
    clearTimeout(this.#timer);
  }

  #arm(): void {
    const tick = (): void => {
      this.#count();
      if (this.#remainingMs > 0) this.#arm();
      else this.#used.abort();
    };
    this.#timer = setTimeout(tick, Math.min(this.#remainingMs, TICK_MS)).unref();
  }

  #count(): void {
    const [before, now] = [this.#threads, performance.now()];
    const passedMs = Math.min(now - this.#countedAt, LONGEST_TICK_MS);
    this.#countedAt = now;
    this.#threads = readThreadTimes();
    let [ranMs, waitedMs] = [0, 0];
    for (const [id, [ran, waited]] of before.size === 0 ? [] : this.#threads) {
      ranMs += ran - (before.get(id)?.[0] ?? 0);
      waitedMs += waited - (before.get(id)?.[1] ?? 0);
    }
    // Time on a core always counts, so that an endless loop uses up the allowance too.
    this.#remainingMs -= Math.min(passedMs, Math.max(ranMs, passedMs - waitedMs));
  }
}

/** Only Linux reports them. Elsewhere a starved process is recognised by its late ticks alone. */
function readThreadTimes(): Map<string, ThreadTimes> {
  const threads = new Map<string, ThreadTimes>();
  for (const id of attempt(() => readdirSync('/proc/self/task')) ?? []) {
    const [ranNs, waitedNs] = attempt(() => readFileSync(`/proc/self/task/${id}/schedstat`, 'latin1').split(' ')) ?? [];
    if (waitedNs !== undefined) threads.set(id, [Number(ranNs) / 1e6, Number(waitedNs) / 1e6]);
  }
  return threads;
}

/** A thread may end while its file is read. */
function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
