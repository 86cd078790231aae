/**
 * One consumer of changes, which reads its feed at its own pace. It is not an async generator, since ten consumers of
 * all writes call `next` a million times a second.
 */
import type { ClusterError } from '../../base/errors/errors.ts';
import type { WatchedChange } from '../watching/posted-changes.ts';
import type { ChangeFeed, FeedReader } from './change-feed.ts';

interface Waiting {
  readonly resolve: (result: IteratorResult<WatchedChange, undefined>) => void;
  readonly reject: (error: ClusterError) => void;
}

export interface WatchOwner {
  /**
   * Called when the watch is about to wait in a feed that is catching up. Another feed may already have what it needs.
   */
  readOn(watch: Watch): void;
  ended(watch: Watch): void;
}

const DONE = { value: undefined, done: true } as const;

export class Watch implements AsyncIterableIterator<WatchedChange, undefined>, FeedReader {
  readonly store: object;
  readonly nodeId: number | null;
  readonly signal: AbortSignal | undefined;
  /** Returns the error that a test has put in place of the next change, if any. */
  readonly injectError: (lastIndex: number, index: number) => ClusterError | null;
  /** The next change to read in its feed. */
  sequence = 0;
  /** Everything up to this index was delivered, or not requested. */
  lastIndex = 0;
  readonly #owner: WatchOwner;
  #feed: ChangeFeed | null = null;
  readonly #waiting: Waiting[] = [];
  /** Nothing more will arrive. An error is reported once, after the remaining changes. */
  #ended = false;
  #error: ClusterError | null = null;

  constructor(
    owner: WatchOwner,
    { store, nodeId, signal, injectError }: Pick<Watch, 'store' | 'nodeId' | 'signal' | 'injectError'>,
  ) {
    this.injectError = injectError;
    this.#owner = owner;
    this.store = store;
    this.nodeId = nodeId;
    this.signal = signal;
  }

  get ended(): boolean {
    return this.#ended;
  }

  get feed(): ChangeFeed | null {
    return this.#feed;
  }

  /** All changes up to this index were delivered. While the reader waits, later entries without a change count too. */
  get deliveredIndex(): number {
    return this.#waiting.length === 0 ? this.lastIndex : Math.max(this.lastIndex, this.#feed?.position() ?? 0);
  }

  /** Continues in this feed after `lastIndex`. */
  follow(feed: ChangeFeed): void {
    this.#feed?.remove(this);
    this.#feed = feed;
    this.sequence = feed.ring.sequenceAfter(this.lastIndex);
    feed.add(this);
    this.wake();
  }

  next(): Promise<IteratorResult<WatchedChange, undefined>> {
    const value = this.#take();
    if (value !== null) return Promise.resolve({ value, done: false });
    if (!this.#ended) return new Promise((resolve, reject) => this.#waiting.push({ resolve, reject }));
    const error = this.#takeError();
    return error === null ? Promise.resolve(DONE) : Promise.reject(error);
  }

  return(): Promise<IteratorReturnResult<undefined>> {
    this.end(null);
    return Promise.resolve(DONE);
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  /** New changes have arrived. */
  wake(): void {
    for (;;) {
      const value = this.#waiting.length === 0 ? null : this.#take();
      if (value === null) return;
      this.#waiting.shift()?.resolve({ value, done: false });
    }
  }

  /** Ends at once, with or without an error. Unread changes are dropped. */
  end(error: ClusterError | null): void {
    this.#finish(error);
    this.#feed = null;
    if (error === null) this.#error = null;
  }

  /** Ends with an error after the changes that have arrived. */
  fail(error: ClusterError): void {
    this.#finish(error);
  }

  interrupt(): void {
    this.end(null);
  }

  #finish(error: ClusterError | null): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#error = error;
    this.#feed?.remove(this);
    this.#owner.ended(this);
    for (const { resolve, reject } of this.#waiting.splice(0)) {
      const first = this.#takeError();
      if (first === null) resolve(DONE);
      else reject(first);
    }
  }

  #takeError(): ClusterError | null {
    const error = this.#error;
    this.#error = null;
    return error;
  }

  #take(): WatchedChange | null {
    if (this.#feed?.catchesUp === true && !this.#ended) this.#owner.readOn(this);
    const feed = this.#feed;
    if (feed === null) return null;
    for (let change = feed.ring.get(this.sequence); change !== undefined; change = feed.ring.get(this.sequence)) {
      this.sequence += 1;
      if (change.index <= this.lastIndex) continue;
      const injected = this.#ended ? null : this.injectError(this.lastIndex, change.index);
      if (injected !== null) {
        this.end(injected);
        return null;
      }
      this.lastIndex = change.index;
      return change;
    }
    feed.giveCredit();
    return null;
  }
}
