/**
 * The changes from one subscription, stored once for all watches that read them. A shared feed waits for none of its
 * watches, and ends those that read too slowly. A feed for a single watch that is catching up receives no more than
 * that watch reads.
 */
import { ClusterError } from '../../base/errors/errors.ts';
import { ChangeRing } from '../watching/change-ring.ts';
import { watchLimits } from '../watching/limits.ts';
import type { StoreToSubscriber } from '../watching/messages.ts';
import { readChanges, type WatchedChange } from '../watching/posted-changes.ts';
import type { Subscription, SubscriptionOwner, Subscriptions } from './subscriptions.ts';

const { maxUnreadChanges, maxUnreadRecords, windowMessages, catchUpWindowMessages } = watchLimits;

const bounds = { maxChanges: maxUnreadChanges, maxRecords: maxUnreadRecords };

/** A watch as its feed sees it. */
export interface FeedReader {
  /** The next change to read in the ring. */
  readonly sequence: number;
  readonly lastIndex: number;
  wake(): void;
  end(error: ClusterError): void;
  fail(error: ClusterError): void;
}

export class ChangeFeed implements SubscriptionOwner {
  readonly nodeId: number | null;
  readonly to = 'changes';
  readonly window: number;
  readonly ring: ChangeRing<WatchedChange>;
  readonly catchesUp: boolean;
  readonly #subscriptions: Subscriptions;
  readonly #subscription: Subscription;
  readonly #watches = new Set<FeedReader>();
  #throughIndex: number;
  /** Messages that have arrived, and for which no credit was returned yet. */
  #unread = 0;

  constructor(subscriptions: Subscriptions, nodeId: number | null, fromIndex: number, catchesUp: boolean) {
    this.nodeId = nodeId;
    this.catchesUp = catchesUp;
    this.window = catchesUp ? catchUpWindowMessages : windowMessages;
    this.ring = new ChangeRing(bounds, ({ events }) => events.length, fromIndex);
    this.#throughIndex = fromIndex;
    this.#subscriptions = subscriptions;
    this.#subscription = subscriptions.open(this);
  }

  get isUnused(): boolean {
    return this.#watches.size === 0;
  }

  add(watch: FeedReader): void {
    this.#watches.add(watch);
  }

  remove(watch: FeedReader): void {
    this.#watches.delete(watch);
  }

  close(): void {
    this.#subscriptions.close(this.#subscription);
  }

  position(): number {
    return this.#throughIndex;
  }

  moved(): void {
    this.#unread = 0;
  }

  received(message: StoreToSubscriber): void {
    if (message.kind !== 'subscription:changes') return;
    this.#throughIndex = message.throughIndex;
    if (message.records !== null) {
      for (const change of readChanges(message.records)) this.ring.push(change.index, change);
    }
    this.#unread += 1;
    for (const watch of this.#watches) watch.wake();
    for (const watch of this.#watches) if (watch.sequence < this.ring.first) watch.end(tooSlow(watch));
    this.giveCredit();
  }

  failed(error: ClusterError): void {
    for (const watch of this.#watches) watch.fail(error);
  }

  /** Returns credit if everything that arrived was read, or need not be. */
  giveCredit(): void {
    if (this.#unread === 0) return;
    if (this.catchesUp) for (const watch of this.#watches) if (watch.sequence < this.ring.end) return;
    this.#subscription.giveBack(this.#unread);
    this.#unread = 0;
  }
}

function tooSlow({ lastIndex }: FeedReader): ClusterError {
  const message = `More than ${maxUnreadChanges} changes, or ${maxUnreadRecords} change records, are unread. Read them faster.`;
  return new ClusterError('SlowConsumer', message, { resumeFrom: lastIndex });
}
