/** One subscription in a metadata store, and the data it reads from. Types only, used by `publisher.ts`. */
import type { ErrorValue } from '../../base/errors/errors.ts';
import type { Image } from '../image.ts';
import type { MetadataChange } from '../metadata-change.ts';
import type { ChangeRing } from './change-ring.ts';
import type { KeptChange } from './kept-change.ts';
import type { StoreToSubscriber, SubscriberToStore } from './messages.ts';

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
