/** One subscription in a metadata store, and the data it reads from. Types only, used by `publisher.ts`. */
import type { ErrorValue } from '../../base/errors/errors.js';
import type { Image } from '../image.js';
import type { MetadataChange } from '../metadata-change.js';
import type { ChangeRing } from './change-ring.js';
import type { KeptChange } from './kept-change.js';
import type { StoreToSubscriber, SubscriberToStore } from './messages.js';

export type Subscribe = Extract<SubscriberToStore, { readonly kind: 'subscription:subscribe' }>;

/** The data that subscriptions read from. */
export interface Published {
  readonly ring: ChangeRing<KeptChange>;
  readonly appliedIndex: number;
  image(): Image;
}

export interface Subscriber {
  /** The number of messages that may still be posted. */
  credit: number;
  /** Announces new changes, which are also in the ring. */
  changed(changes: readonly MetadataChange[]): void;
  /** Announces that a snapshot has replaced the state, so the individual changes are unknown. */
  restored(): void;
  /** Why the subscription must end. Null: it continues. */
  ending(): ErrorValue | null;
  /** Null: there is nothing to send. */
  next(): StoreToSubscriber | null;
}
