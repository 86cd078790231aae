/** The host's side of `watchLinks()`: the memory that links and nodes write, and an iterable for each watcher. */
import { processNow, setTimeout } from '../base/time/real-time.ts';
import type { LinkItem } from '../consensus/transport/link-items.ts';
import { INCLUDE_FAULTS, LinkReader } from '../consensus/transport/link-reader.ts';
import { createLinkMemory, LinkRecorder } from '../consensus/transport/link-recorder.ts';

const POLL_INTERVAL_MS = 20;
const DONE = { value: undefined, done: true } as const;

export class LinkWatches {
  readonly memory = createLinkMemory();
  readonly recorder = new LinkRecorder(this.memory, processNow);
  readonly #closing = new AbortController();

  /** Delivers items from now on. After an abort or the end of the cluster, it delivers the unread ones, and ends. */
  subscribe(withHeartbeats: boolean, given: AbortSignal | null): AsyncIterable<LinkItem> {
    const reader = new LinkReader(this.recorder, withHeartbeats, processNow());
    const signal = AbortSignal.any([this.#closing.signal, ...(given === null ? [] : [given])]);
    const close = (): void => {
      signal.removeEventListener('abort', close);
      reader.close();
    };
    if (signal.aborted) close();
    else signal.addEventListener('abort', close);
    const items = listItems(reader);
    const iterator: AsyncIterableIterator<LinkItem> = {
      next: () => items.next(),
      // A generator's own `return()` would wait for the pending `next()`.
      async return() {
        close();
        await items.return();
        return DONE;
      },
      [Symbol.asyncIterator]: () => iterator,
    };
    return Object.assign(iterator, { [INCLUDE_FAULTS]: () => (reader.withFaults = true) });
  }

  close(): void {
    this.#closing.abort();
  }
}

/** A slow consumer may never run out of items, so the event loop also gets a turn after each interval. */
async function* listItems(reader: LinkReader): AsyncGenerator<LinkItem, void> {
  let lastTurnAt = processNow();
  for (;;) {
    const item = reader.next(processNow());
    if (item !== null) yield item as LinkItem;
    else if (reader.isClosed) return;
    if (item !== null && processNow() < lastTurnAt + POLL_INTERVAL_MS) continue;
    await new Promise((resolve) => setTimeout(resolve, item === null ? POLL_INTERVAL_MS : 0));
    lastTurnAt = processNow();
  }
}
