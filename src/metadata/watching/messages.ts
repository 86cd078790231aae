/** The messages between a metadata store and its watchers and views. All of them survive structured clone. */
import type { ErrorValue } from '../../base/errors/errors.ts';
import type { PackedRecords } from './packed-records.ts';

export type SubscriberToStore =
  /**
   * `fromIndex`: the subscriber has everything up to this index; null for an image subscriber that has nothing yet.
   * `credit`: the number of messages that may be posted. `subscription`: unique within the host.
   */
  | {
      readonly kind: 'subscription:subscribe';
      readonly subscription: number;
      readonly to: 'changes' | 'image';
      readonly fromIndex: number | null;
      readonly credit: number;
      /** Beyond this index, an image that has not changed need not be sent. Default: it always is. */
      readonly wantedIndex?: number;
    }
  /** Raises `wantedIndex`. */
  | { readonly kind: 'subscription:want'; readonly subscription: number; readonly index: number }
  /** This many more messages may be posted. */
  | { readonly kind: 'subscription:credit'; readonly subscription: number; readonly messages: number }
  | { readonly kind: 'subscription:unsubscribe'; readonly subscription: number };

export type StoreToSubscriber =
  /**
   * Each change once, in order. With this message, all changes up to `throughIndex` have been sent. `records` null:
   * there were none.
   */
  | {
      readonly kind: 'subscription:changes';
      readonly subscription: number;
      readonly throughIndex: number;
      readonly records: PackedRecords | null;
    }
  /**
   * A slice of the steps to the image at `index`, which is complete after the last slice. `whole`: the image starts
   * empty.
   */
  | {
      readonly kind: 'subscription:image';
      readonly subscription: number;
      readonly index: number;
      readonly whole: boolean;
      readonly last: boolean;
      readonly records: PackedRecords;
    }
  /** `Compacted`: the changes after `fromIndex` are not kept here. `SlowConsumer`: they were, but are no longer. */
  | { readonly kind: 'subscription:unsubscribed'; readonly subscription: number; readonly error: ErrorValue };
