/**
 * All watches of a host. Those that are up to date share one feed for each node asked. A watch that begins further back
 * first catches up in a feed of its own, and then joins them.
 */
import { ClusterError } from '../../base/errors/errors.ts';
import type { AbortWatch } from '../../consensus/client/call.ts';
import { ChangeFeed } from './change-feed.ts';
import { stopped } from '../../consensus/client/outcomes.ts';
import type { Subscriptions } from './subscriptions.ts';
import { Watch } from './watch.ts';
import type { WatchOwner } from './watch.ts';

export interface WatchesHost {
  readonly aborts: AbortWatch;
  readonly subscriptions: Subscriptions;
  /** Throws if nothing can ever change again. */
  checkNotLost(): void;
  /** Returns an index that is lower than that of any later write. */
  now(signal: AbortSignal | undefined): Promise<number>;
}

export interface OpenWatchOptions {
  /** The watch ends with its store. */
  readonly store: object;
  /** Null: the current leader. */
  readonly nodeId: number | null;
  /** Undefined: begin now. */
  readonly fromIndex: number | undefined;
  readonly signal: AbortSignal | undefined;
  readonly injectError: Watch['injectError'];
}

export class Watches implements WatchOwner {
  readonly #host: WatchesHost;
  readonly #watches = new Set<Watch>();
  /** The shared feeds, by the node asked. */
  readonly #feeds = new Map<number | null, ChangeFeed>();

  #stopped = false;

  constructor(host: WatchesHost) {
    this.#host = host;
  }

  /** Throws `Stopped`, and `NoLeader` if a majority is lost for good. */
  open({ store, nodeId, fromIndex, signal, injectError }: OpenWatchOptions): Watch {
    if (this.#stopped) throw stopped();
    this.#host.checkNotLost();
    const watch = new Watch(this, { store, nodeId, signal, injectError });
    if (signal?.aborted === true) {
      watch.end(null);
      return watch;
    }
    this.#watches.add(watch);
    if (signal !== undefined) this.#host.aborts.add(signal, watch);
    if (fromIndex !== undefined) {
      this.#begin(watch, fromIndex, false);
      if (fromIndex > 0) this.#checkIndex(watch, fromIndex);
      return watch;
    }
    const begin = (index: number): void => this.#begin(watch, index, true);
    const refuse = (error: ClusterError): void => watch.end(error);
    this.#host.now(signal).then(begin, refuse);
    return watch;
  }

  /** Ends a store's watches without an error. */
  endAllOf(store: object): void {
    for (const watch of this.#watches) if (watch.store === store) watch.end(null);
  }

  /** Ends all watches without an error, and refuses new ones. */
  stop(): void {
    this.#stopped = true;
    for (const watch of this.#watches) watch.end(null);
  }

  /** Ends all watches with an error, after the changes that have arrived. */
  failAll(error: ClusterError): void {
    for (const watch of this.#watches) watch.fail(error);
  }

  readOn(watch: Watch): void {
    const shared = this.#feeds.get(watch.nodeId);
    if (shared === undefined || shared.ring.horizon > watch.lastIndex) return;
    const before = watch.feed;
    watch.follow(shared);
    before?.close();
  }

  ended(watch: Watch): void {
    this.#watches.delete(watch);
    if (watch.signal !== undefined) this.#host.aborts.remove(watch.signal, watch);
    const { feed } = watch;
    if (feed === null || !feed.isUnused) return;
    feed.close();
    if (this.#feeds.get(watch.nodeId) === feed) this.#feeds.delete(watch.nodeId);
  }

  /**
   * An index of another log, such as that of an earlier run in memory, would skip all changes up to it. A follower may
   * only lag, so the read is linearizable. If it fails, the watch goes on, and its feed reports what concerns it.
   */
  #checkIndex(watch: Watch, fromIndex: number): void {
    const compare = (index: number): void => {
      if (index >= fromIndex) return;
      const message = `Cannot watch from index ${fromIndex}, since the log ends at ${index}. That index belongs to another log, such as that of an earlier run. Start a new watch without fromIndex, and then read the metadata again.`;
      watch.end(new ClusterError('Compacted', message, { fromIndex }));
    };
    this.#host.now(watch.signal).then(compare, () => undefined);
  }

  #begin(watch: Watch, index: number, isNow: boolean): void {
    if (watch.ended) return;
    watch.lastIndex = index;
    const { nodeId } = watch;
    const shared = this.#feeds.get(nodeId);
    if (shared !== undefined && shared.ring.horizon <= index) {
      watch.follow(shared);
      return;
    }
    const feed = new ChangeFeed(this.#host.subscriptions, nodeId, index, !isNow || shared !== undefined);
    if (!feed.catchesUp) this.#feeds.set(nodeId, feed);
    watch.follow(feed);
  }
}
