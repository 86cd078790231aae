/**
 * Sends a metadata store's changes and images to subscribers, and keeps recent changes for them. Pure: messages leave
 * through a function, within the credit of each subscription.
 */
import type { Image } from '../image.ts';
import type { MetadataMachine } from '../metadata-state-machine.ts';
import { ChangeRing } from './change-ring.ts';
import { ChangeSubscriber } from './change-subscriber.ts';
import { ImageSubscriber } from './image-subscriber.ts';
import { keepChange, sizeOfChange, type KeptChange } from './kept-change.ts';
import { watchLimits } from './limits.ts';
import type { StoreToSubscriber, SubscriberToStore } from './messages.ts';
import type { Published, Subscriber } from './subscriber.ts';

/** Sends a message to one thread, and identifies that thread. */
type Post = (message: StoreToSubscriber) => void;

export class Publisher implements Published {
  readonly ring: ChangeRing<KeptChange>;
  readonly #machine: Pick<MetadataMachine, 'image' | 'takeChanges'>;
  readonly #post: Post;
  /** Each thread numbers its own subscriptions. */
  readonly #threads = new Map<Post, Map<number, Subscriber>>();
  #appliedIndex: number;

  constructor(
    machine: Pick<MetadataMachine, 'image' | 'takeChanges' | 'lookBackThrough'>,
    appliedIndex: number,
    post: Post,
  ) {
    const { maxKeptChanges, maxKeptRecords } = watchLimits;
    this.ring = new ChangeRing({ maxChanges: maxKeptChanges, maxRecords: maxKeptRecords }, sizeOfChange, appliedIndex);
    machine.lookBackThrough(this.ring);
    this.#machine = machine;
    this.#post = post;
    this.#appliedIndex = appliedIndex;
  }

  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  image(): Image {
    return this.#machine.image();
  }

  /** Entries up to this index were applied. */
  applied(index: number): void {
    const changes = this.#machine.takeChanges();
    for (const change of changes) this.ring.push(change.index, keepChange(change));
    this.#appliedIndex = index;
    for (const subscribers of this.#threads.values()) {
      for (const subscriber of subscribers.values()) subscriber.changed(changes);
    }
    this.#postAll();
  }

  /** A snapshot was restored, so the individual changes are unknown. */
  restored(index: number): void {
    this.ring.restart(index);
    this.#appliedIndex = index;
    for (const subscribers of this.#threads.values()) {
      for (const subscriber of subscribers.values()) subscriber.restored();
    }
    this.#postAll();
  }

  /** `post`: reaches the sender. Default: the host. */
  receive(message: SubscriberToStore, post: Post = this.#post): void {
    const subscribers = this.#threads.getOrInsertComputed(post, () => new Map<number, Subscriber>());
    const { subscription } = message;
    switch (message.kind) {
      case 'subscription:subscribe':
        subscribers.set(
          subscription,
          message.to === 'image' ? new ImageSubscriber(this, message) : new ChangeSubscriber(this, message),
        );
        break;
      case 'subscription:credit': {
        // Undefined: the subscription ended while the credit was in flight.
        const subscriber = subscribers.get(subscription);
        if (subscriber !== undefined) subscriber.credit += message.messages;
        break;
      }
      case 'subscription:want': {
        const subscriber = subscribers.get(subscription);
        if (subscriber instanceof ImageSubscriber) subscriber.wantedIndex = message.index;
        break;
      }
      case 'subscription:unsubscribe':
        subscribers.delete(subscription);
    }
    this.#postAll();
  }

  /** Removes the subscriptions of a thread that has exited. */
  unsubscribeAll(post: Post): void {
    this.#threads.delete(post);
  }

  #postAll(): void {
    for (const [post, subscribers] of this.#threads) {
      for (const [subscription, subscriber] of subscribers) {
        const error = subscriber.ending();
        if (error === null) this.#postTo(subscriber, post);
        else {
          subscribers.delete(subscription);
          post({ kind: 'subscription:unsubscribed', subscription, error });
        }
      }
    }
  }

  #postTo(subscriber: Subscriber, post: Post): void {
    while (subscriber.credit > 0) {
      const message = subscriber.next();
      if (message === null) return;
      subscriber.credit -= 1;
      post(message);
    }
  }
}
