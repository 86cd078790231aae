/** Streams the store's changes to the watches of `connect()`. A client resumes whenever its stream ends. */
import { ClusterError } from '../../base/errors/errors.ts';
import { clearTimeout, setTimeout } from '../../base/time/real-time.ts';
import { readLogIndex } from '../../consensus/client/options.ts';
import type { MetadataStore, WatchedChange } from '../../index.ts';
import { Mark } from '../../remote/wire.ts';
import type { CommonParts } from '../parts.ts';
import { serviceStopping } from '../requests/error-response.ts';
import type { Caller } from './target.ts';

/** How long a stream beyond the limit of waiting calls lasts. Its client polls, and so is not starved. */
const SURPLUS_STREAM_MS = 100;

export class ChangeStreams {
  readonly #store: MetadataStore;
  readonly #parts: CommonParts;
  /** For each open stream, the function that ends it. */
  readonly #open = new Set<() => void>();

  constructor(store: MetadataStore, parts: CommonParts) {
    this.#store = store;
    this.#parts = parts;
    parts.stopping.addEventListener('abort', () => {
      for (const end of this.#open) end();
    });
  }

  async send(fromIndex: unknown, { lines, hungUp }: Caller): Promise<void> {
    const { limits, stopping } = this.#parts;
    if (stopping.aborted) throw serviceStopping();
    const ended = new AbortController();
    const signal = AbortSignal.any([hungUp, ended.signal]);
    const changes = this.#store.watch({ fromIndex: readLogIndex(fromIndex, 'fromIndex'), signal });
    lines.onPulse = reportProgress(changes, lines);
    const end = (): void => {
      lines.onPulse?.();
      ended.abort();
    };
    const isSurplus = this.#open.size >= limits.waitingCalls;
    const timer = isSurplus ? setTimeout(end, SURPLUS_STREAM_MS) : undefined;
    if (isSurplus) lines.closeConnection();
    this.#open.add(end);
    try {
      for await (const change of changes) {
        lines.write(`0${Mark.result}${change.index} ${JSON.stringify(change)}`);
        await lines.drained();
      }
    } catch (error) {
      if (!isOwnBacklog(error)) throw error;
    } finally {
      this.#open.delete(end);
      clearTimeout(timer);
      lines.onPulse = null;
    }
  }
}

/** Entries without a change count too, since a service that restarts from a snapshot cannot resume before it. */
function reportProgress(changes: AsyncIterable<WatchedChange>, lines: Caller['lines']): () => void {
  let reported = 0;
  return () => {
    const { deliveredIndex = 0 } = changes as { deliveredIndex?: number };
    if (deliveredIndex > reported) lines.write(`0${Mark.progress}${deliveredIndex}`);
    reported = deliveredIndex;
  };
}

/** The client goes on from its last index, as long as the store retains the changes. */
function isOwnBacklog(error: unknown): boolean {
  return error instanceof ClusterError && error.code === 'SlowConsumer' && error.details['injected'] !== true;
}
