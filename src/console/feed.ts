/**
 * Reads the stream of dashboard states and events with `fetch`, since an EventSource cannot send a token. Reconnects
 * automatically, and pauses while the page is hidden.
 */
import { createParser } from 'eventsource-parser';
import type { ClusterEvent } from '../index.ts';
import type { DashboardState } from '../service/live/dashboard-state.ts';
import { ApiFailure, ask, read } from './api.ts';
import type { PageEvent } from './state/page-state.ts';
import { findTokenProblem } from './state/token-text.ts';
import { authorization, readToken } from './token.ts';

const PATH = '/v1/events?include=picture,cluster';
/** States arrive five times a second, so the connection counts as lost after this much silence. */
const SILENCE_MS = 4_000;
const FIRST_WAIT_MS = 250;
const LONGEST_WAIT_MS = 2_000;

export class Feed {
  readonly #onEvent: (pageEvent: PageEvent) => void;
  #attempt: AbortController | null = null;
  #timer: number | undefined;
  #waitMs = FIRST_WAIT_MS;

  constructor(onEvent: (pageEvent: PageEvent) => void) {
    this.#onEvent = onEvent;
    document.addEventListener('visibilitychange', () => {
      if (document.visibilityState === 'hidden') this.#stop();
      else if (this.#attempt === null) this.start();
    });
  }

  /** Restarts the stream if it is already running. */
  start(): void {
    this.#stop();
    const attempt = new AbortController();
    this.#attempt = attempt;
    void this.#run(attempt.signal);
  }

  #stop(): void {
    clearTimeout(this.#timer);
    this.#attempt?.abort();
    this.#attempt = null;
  }

  async #run(signal: AbortSignal): Promise<void> {
    try {
      await this.#read(signal);
      if (!signal.aborted) this.#again('the service ended the stream');
    } catch (error) {
      if (signal.aborted) return;
      const failure = error instanceof ApiFailure ? error : null;
      const problem = findTokenProblem(readToken(), failure?.code);
      if (problem !== null) this.#onEvent({ kind: 'connection', connection: { kind: 'tokenNeeded', problem } });
      else this.#again(failure === null ? 'the service does not answer' : `${failure.code}: ${failure.message}`);
    }
  }

  async #read(signal: AbortSignal): Promise<void> {
    const silence = new Silence(() => {
      this.#stop();
      this.#again('the service has stopped sending data');
    });
    try {
      silence.broken();
      const response = await ask(PATH, { headers: authorization(), signal });
      void this.#readHistory(signal);
      const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
      const parser = createParser({ onEvent: ({ event, data }) => this.#take(event, data) });
      for (;;) {
        const value = (await reader?.read())?.value;
        if (value === undefined) return;
        silence.broken();
        parser.feed(value);
      }
    } finally {
      silence.end();
    }
  }

  /** Call it once the stream is open, so that no event falls between the two. The page also works without a history. */
  async #readHistory(signal: AbortSignal): Promise<void> {
    const events = await read<ClusterEvent[]>('/v1/events/recent', {}, signal).catch(() => []);
    this.#onEvent({ kind: 'history', events });
  }

  #take(event: string | undefined, data: string): void {
    if (event === 'picture') {
      this.#waitMs = FIRST_WAIT_MS;
      this.#onEvent({ kind: 'connection', connection: { kind: 'live' } });
      this.#onEvent({ kind: 'picture', dashboard: JSON.parse(data) as DashboardState });
    } else if (event === 'cluster') {
      this.#onEvent({ kind: 'event', event: JSON.parse(data) as ClusterEvent });
    }
  }

  #again(why: string): void {
    this.#onEvent({ kind: 'connection', connection: { kind: 'lost', why } });
    this.#timer = window.setTimeout(() => this.start(), this.#waitMs);
    this.#waitMs = Math.min(LONGEST_WAIT_MS, this.#waitMs * 2);
  }
}

/** Reports when nothing has arrived for too long. */
class Silence {
  readonly #onEvent: () => void;
  #timer: number | undefined;

  constructor(onEvent: () => void) {
    this.#onEvent = onEvent;
  }

  broken(): void {
    clearTimeout(this.#timer);
    this.#timer = window.setTimeout(this.#onEvent, SILENCE_MS);
  }

  end(): void {
    clearTimeout(this.#timer);
  }
}
