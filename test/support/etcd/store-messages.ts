/** The messages between a store in a separate process and the process that started it. */
import type { ErrorCode, WatchedChange } from '../../../src/index.ts';

export interface StoreCall {
  readonly id: number;
  /** The name of a method of the store, of `groups.`, or of one added here. */
  readonly name: string;
  readonly args: readonly unknown[];
}

export interface CallFailure {
  readonly code: ErrorCode | null;
  readonly message: string;
  readonly details: Readonly<Record<string, unknown>>;
}

/** Reports to one client of this process that its write number `step` is done. */
export interface Acknowledgement {
  readonly client: string;
  readonly step: number;
}

export type ProgramMessage =
  | { readonly kind: 'answer'; readonly id: number; readonly value: unknown }
  | { readonly kind: 'failure'; readonly id: number; readonly failure: CallFailure }
  | ({ readonly kind: 'acknowledged' } & Acknowledgement);

/** `end` is the code of the error that ended the watch; null while it continues. */
export interface Watched {
  readonly changes: readonly WatchedChange[];
  readonly end: string | null;
}

/** The call to open the store, answered or failed like any other. */
export const OPENING = 0;
