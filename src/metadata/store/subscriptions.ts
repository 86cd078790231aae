/**
 * The host's subscriptions to changes and images. Each one stays connected to the right node: if that node ends or
 * another one becomes leader, the subscription continues there from the same position. Every metadata-store has the
 * same changes, so none is lost or repeated. `change-feed.ts` and `view-feed.ts` use the data.
 */
import { toClusterError, type ClusterError, type ErrorValue } from '../../base/errors/errors.ts';
import type { StoreToSubscriber, SubscriberToStore } from '../watching/messages.ts';
import { setImmediate } from '../../base/time/real-time.ts';

/** One incarnation of a node, as subscriptions see it. */
export interface SubscriptionLink {
  readonly id: number;
  readonly attached: boolean;
  postToStore(message: SubscriberToStore): void;
}

export interface SubscriptionsHost {
  /** Null: no leader is known. */
  leader(): SubscriptionLink | null;
  links(): Iterable<SubscriptionLink>;
}

/** The feed that a subscription belongs to. */
export interface SubscriptionOwner {
  /** Null: the current leader. */
  readonly nodeId: number | null;
  readonly to: 'changes' | 'image';
  /** The number of messages that may be in flight. */
  readonly window: number;
  /** See the message `subscribe`. */
  readonly wantedIndex?: number;
  /** The index to continue from. Null: start without any data. */
  position(): number | null;
  /** Called when the subscription moves to another node. A partly received message will not be completed. */
  moved(): void;
  received(message: StoreToSubscriber): void;
  /** Called when no node can continue from the position. The subscription is closed. */
  failed(error: ClusterError): void;
}

export class Subscription {
  readonly owner: SubscriptionOwner;
  link: SubscriptionLink | null = null;
  /** Identifies the subscription at the current link. */
  id = 0;
  /** Handled messages for which no credit was returned yet. */
  owed = 0;
  /** Nodes that no longer keep the changes after the position, with their errors. */
  readonly refusedBy = new Map<SubscriptionLink, ErrorValue>();

  constructor(owner: SubscriptionOwner) {
    this.owner = owner;
  }

  /**
   * Returns credit for this many messages, several at a time. First everything else gets its turn: a port delivers
   * whatever arrives while it is being read, so a large image would block the thread.
   */
  giveBack(messages: number): void {
    this.owed += messages;
    const { link, owed, id } = this;
    if (link === null || owed * 2 < this.owner.window) return;
    this.owed = 0;
    setImmediate(() => link.postToStore({ kind: 'subscription:credit', subscription: id, messages: owed }));
  }
}

export class Subscriptions {
  readonly #host: SubscriptionsHost;
  readonly #open = new Set<Subscription>();
  /** The subscriptions that were requested from a node. */
  readonly #byId = new Map<number, Subscription>();
  #lastId = 0;

  constructor(host: SubscriptionsHost) {
    this.#host = host;
  }

  open(owner: SubscriptionOwner): Subscription {
    const subscription = new Subscription(owner);
    this.#open.add(subscription);
    this.#direct(subscription);
    return subscription;
  }

  close(subscription: Subscription): void {
    this.#open.delete(subscription);
    this.#leave(subscription);
  }

  /** Call this when the leader has changed, or a node has started or ended. */
  reroute(): void {
    for (const subscription of this.#open) this.#direct(subscription);
  }

  received(message: StoreToSubscriber): void {
    const subscription = this.#byId.get(message.subscription);
    // The subscription has left that node in the meantime.
    if (subscription === undefined) return;
    if (message.kind === 'subscription:unsubscribed') {
      this.#refused(subscription, message.error);
      return;
    }
    subscription.refusedBy.clear();
    subscription.owner.received(message);
  }

  #refused(subscription: Subscription, error: ErrorValue): void {
    const { link, refusedBy, owner } = subscription;
    if (link !== null) refusedBy.set(link, error);
    this.#byId.delete(subscription.id);
    subscription.link = null;
    // Another node may keep more changes. This one never will.
    if (error.code === 'Compacted') this.#direct(subscription);
    if (this.#byId.get(subscription.id) === subscription) return;
    this.close(subscription);
    owner.failed(toClusterError(error));
  }

  #direct(subscription: Subscription): void {
    const link = this.#routeOf(subscription);
    if (link === subscription.link) return;
    this.#leave(subscription);
    if (link === null) return;
    const { owner } = subscription;
    this.#lastId += 1;
    this.#byId.set(this.#lastId, subscription);
    subscription.id = this.#lastId;
    subscription.link = link;
    subscription.owed = 0;
    owner.moved();
    link.postToStore({
      kind: 'subscription:subscribe',
      subscription: subscription.id,
      to: owner.to,
      fromIndex: owner.position(),
      credit: owner.window,
      wantedIndex: owner.wantedIndex ?? Infinity,
    });
  }

  #routeOf({ owner, link: present, refusedBy }: Subscription): SubscriptionLink | null {
    const candidates = [...this.#host.links()].filter((link) => !refusedBy.has(link));
    if (owner.nodeId !== null) return candidates.find(({ id }) => id === owner.nodeId) ?? null;
    const leader = this.#host.leader();
    if (leader !== null && candidates.includes(leader)) return leader;
    if (present !== null && candidates.includes(present)) return present;
    // Without a leader there is nothing new. But another node may keep changes that the leader does not.
    return refusedBy.size === 0 ? null : (candidates[0] ?? null);
  }

  #leave(subscription: Subscription): void {
    const { link, id } = subscription;
    if (link === null) return;
    this.#byId.delete(id);
    subscription.link = null;
    if (link.attached) link.postToStore({ kind: 'subscription:unsubscribe', subscription: id });
  }
}
