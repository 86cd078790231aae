/**
 * The views of one store. A call settles only once they have reached the index of its result, so that a view never
 * shows older data than an earlier call.
 */
import { ClusterError } from '../../base/errors/errors.ts';
import type { Call, Interruption } from '../../consensus/client/call.ts';
import { OpenView } from './metadata-view.ts';
import type { MetadataView } from './metadata-view.ts';
import { readCallArguments, unreadable } from '../../consensus/client/options.ts';
import type { CallArguments } from '../../consensus/client/options.ts';
import { stopped } from '../../consensus/client/outcomes.ts';
import type { MetadataRouter } from './metadata-router.ts';
import type { ViewFeed } from './view-feed.ts';

/** A call whose response has arrived. */
export interface Answered<Asked extends Call> {
  readonly index: number;
  readonly call: Asked;
  /** An error rejects the call. */
  readonly value: unknown;
}

/** What a kind of call must do when its result is held back. */
export interface Holding<Asked extends Call> {
  held(call: Asked): void;
  released(call: Asked): void;
  /** The error if the wait was interrupted. */
  errorOf(call: Asked, cause: Interruption): ClusterError;
}

export class StoreViews {
  readonly #router: MetadataRouter;
  readonly #nodeId: number | null;
  /** Views being opened, and open ones. Results are held back only for open ones. */
  readonly #views = new Set<OpenView>();
  readonly #open = new Set<OpenView>();
  /** The feed that all open views share. */
  #feed: ViewFeed | null = null;
  /** The highest index of any settled call. */
  #settledIndex = 0;
  #closed = false;

  constructor(router: MetadataRouter, nodeId: number | null) {
    this.#router = router;
    this.#nodeId = nodeId;
  }

  async open(o: unknown): Promise<MetadataView> {
    const call = this.#read(o);
    if (this.#closed) throw stopped();
    const view: OpenView = new OpenView({
      router: this.#router,
      nodeId: this.#nodeId,
      closed: (feed) => this.#forget(view, feed),
    });
    this.#views.add(view);
    try {
      await view.reach(await this.#router.currentIndex(this.#nodeId, call), call);
      // Calls answered in the meantime may have a later index than the image.
      while (view.index < this.#settledIndex) await view.reach(this.#settledIndex, call);
    } catch (error) {
      view.close();
      throw error;
    }
    this.#open.add(view);
    this.#feed = view.feed;
    return view;
  }

  /** Returns the value for a call's `ResultForm`, or a promise of it. */
  settle<Asked extends Call>(answered: Answered<Asked>, holding: Holding<Asked>): unknown {
    const { index, value } = answered;
    // `NotLeader` says nothing about the metadata, and the read is repeated.
    if (value instanceof ClusterError && value.code === 'NotLeader') return value;
    if (this.#feed !== null && this.#feed.index < index) return this.#hold(this.#feed, answered, holding);
    this.#settledIndex = Math.max(this.#settledIndex, index);
    return value;
  }

  close(): void {
    this.#closed = true;
    for (const view of this.#views) view.close();
  }

  #read(o: unknown): CallArguments {
    try {
      return readCallArguments(o, this.#router.options.proposalTimeoutMs);
    } catch (thrown) {
      throw unreadable(thrown);
    }
  }

  /** Results are no longer held back for a closed view. */
  #forget(view: OpenView, feed: ViewFeed): void {
    this.#views.delete(view);
    this.#open.delete(view);
    if (this.#open.size > 0) return;
    this.#feed = null;
    feed.endWaits(this, null);
  }

  async #hold<Asked extends Call>(
    feed: ViewFeed,
    { index, call, value }: Answered<Asked>,
    holding: Holding<Asked>,
  ): Promise<unknown> {
    holding.held(call);
    const { deadline, signal } = call;
    const errorOf = (cause: Interruption): ClusterError => holding.errorOf(call, cause);
    await feed.waitForIndex({ index, waiter: this, deadline, signal, errorOf });
    holding.released(call);
    this.#settledIndex = Math.max(this.#settledIndex, index);
    if (value instanceof ClusterError) throw value;
    return value;
  }
}
