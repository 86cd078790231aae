/** The image of one subscription, which several views share, and the callers that wait for it to reach an index. */
import type { ClusterError } from '../../base/errors/errors.ts';
import { watchLimits } from '../watching/limits.ts';
import type { StoreToSubscriber } from '../watching/messages.ts';
import { readSteps } from '../watching/posted-image.ts';
import { ViewDraft } from '../watching/view-draft.ts';
import { ViewImage } from '../watching/view-image.ts';
import type { AbortWatch, CallLimits, Interruption } from '../../consensus/client/call.ts';
import type { Subscription, SubscriptionOwner, Subscriptions } from './subscriptions.ts';

export interface ViewFeedHost {
  readonly aborts: AbortWatch;
  readonly subscriptions: Subscriptions;
  watchDeadline(deadline: number): void;
}

/** A caller that waits for an index. */
interface IndexWait extends CallLimits {
  readonly index: number;
  readonly waiter: object;
  readonly resolve: () => void;
  readonly reject: (error: ClusterError) => void;
  interrupt(cause: Interruption): void;
}

export interface IndexOptions extends CallLimits {
  readonly index: number;
  /** The object by which `endWaits` finds its waits. */
  readonly waiter: object;
  /** The error of an interrupted wait. */
  readonly errorOf: (cause: Interruption) => ClusterError;
}

export class ViewFeed implements SubscriptionOwner {
  readonly nodeId: number | null;
  readonly to = 'image';
  readonly window = watchLimits.windowMessages;
  /** Called with each complete image. */
  onImage: (image: ViewImage, index: number) => void = () => undefined;
  #wantedIndex = Infinity;
  readonly #host: ViewFeedHost;
  readonly #subscription: Subscription;
  readonly #waits = new Set<IndexWait>();
  /** The next image, until its last slice has arrived. */
  #draft: ViewDraft | null = null;
  #image = ViewImage.empty;
  /** The index of the image. -1: none has arrived. */
  #index = -1;

  constructor(host: ViewFeedHost, nodeId: number | null) {
    this.#host = host;
    this.nodeId = nodeId;
    this.#subscription = host.subscriptions.open(this);
  }

  get image(): ViewImage {
    return this.#image;
  }

  get index(): number {
    return this.#index;
  }

  get wantedIndex(): number {
    return this.#wantedIndex;
  }

  /**
   * After the first call, entries that leave the image unchanged advance the index only up to the highest wanted one.
   */
  want(index: number): void {
    if (index <= this.#wantedIndex && this.#wantedIndex < Infinity) return;
    this.#wantedIndex = index;
    const { link, id } = this.#subscription;
    link?.postToStore({ kind: 'subscription:want', subscription: id, index });
  }

  close(): void {
    this.#host.subscriptions.close(this.#subscription);
  }

  position(): number | null {
    return this.#index === -1 ? null : this.#index;
  }

  moved(): void {
    this.#draft = null;
  }

  received(message: StoreToSubscriber): void {
    if (message.kind !== 'subscription:image') return;
    this.#draft ??= new ViewDraft(this.#image, message.whole);
    for (const step of readSteps(message.records)) this.#draft.take(step);
    if (message.last) {
      this.#image = this.#draft.finish();
      this.#index = message.index;
      this.#draft = null;
      this.onImage(this.#image, this.#index);
      for (const wait of this.#waits) if (wait.index <= this.#index) this.#settle(wait).resolve();
    }
    this.#subscription.giveBack(1);
  }

  /** An image is always available, so this is never called. */
  failed(): void {
    this.#draft = null;
  }

  /** Resolves once the image has reached this index. */
  waitForIndex({ index, waiter, deadline, signal, errorOf }: IndexOptions): Promise<void> {
    if (index <= this.#index) return Promise.resolve();
    return new Promise((resolve, reject) => {
      const interrupt = (cause: Interruption): void => this.#settle(wait).reject(errorOf(cause));
      const wait: IndexWait = { index, waiter, deadline, signal, resolve, reject, interrupt };
      if (signal?.aborted === true) {
        reject(errorOf('Aborted'));
        return;
      }
      this.#waits.add(wait);
      if (signal !== undefined) this.#host.aborts.add(signal, wait);
      this.#host.watchDeadline(deadline);
    });
  }

  /** Resolves or interrupts all waits of one waiter. */
  endWaits(waiter: object, cause: Interruption | null): void {
    for (const wait of this.#waits) {
      if (wait.waiter !== waiter) continue;
      if (cause === null) this.#settle(wait).resolve();
      else wait.interrupt(cause);
    }
  }

  /** Ends the waits that are due. Returns the earliest deadline left. */
  endDue(now: number): number {
    let earliest = Number.POSITIVE_INFINITY;
    for (const wait of this.#waits) {
      if (wait.deadline <= now) wait.interrupt('Timeout');
      else if (wait.deadline < earliest) earliest = wait.deadline;
    }
    return earliest;
  }

  #settle(wait: IndexWait): IndexWait {
    this.#waits.delete(wait);
    if (wait.signal !== undefined) this.#host.aborts.remove(wait.signal, wait);
    return wait;
  }
}

/** A view that uses an image. */
export interface ViewUser {
  /** The image is no longer updated. */
  close(): void;
}

/** All images of a host: one for each node asked, shared by all its views. */
export class Views {
  readonly #host: ViewFeedHost;
  readonly #users = new Map<ViewUser, ViewFeed>();

  constructor(host: ViewFeedHost) {
    this.#host = host;
  }

  /** `nodeId`: the node to ask. Null: the current leader. */
  join(user: ViewUser, nodeId: number | null): ViewFeed {
    const known = this.#users.values().find((feed) => feed.nodeId === nodeId);
    const feed = known ?? new ViewFeed(this.#host, nodeId);
    this.#users.set(user, feed);
    return feed;
  }

  leave(user: ViewUser): void {
    const feed = this.#users.get(user);
    this.#users.delete(user);
    if (feed !== undefined && ![...this.#users.values()].includes(feed)) feed.close();
  }

  /** Ends the waits that are due. Returns the earliest deadline left. */
  endDue(now: number): number {
    return Math.min(Number.POSITIVE_INFINITY, ...[...new Set(this.#users.values())].map((feed) => feed.endDue(now)));
  }

  closeAll(): void {
    for (const user of [...this.#users.keys()]) user.close();
  }
}
