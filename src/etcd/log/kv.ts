/**
 * The log's requests to etcd as plain data: transactions and one watch, on the keys below the prefix of one log.
 * `etcd-client.ts` performs them. Values are bytes, and keys are strings that sort in byte order.
 */

export interface KeyValue {
  readonly key: string;
  readonly value: Uint8Array;
}

/** `to`: the exclusive end. Absent: only this key. */
export interface KeyRange {
  readonly key: string;
  readonly to?: string;
}

interface GetOptions {
  readonly to?: string;
  readonly limit?: number;
  /** The values are returned empty. */
  readonly keysOnly?: boolean;
  /** Reads the keys as they were at this revision. Absent: as they are now. */
  readonly revision?: number | undefined;
}

/** `to`: the exclusive end of a range of keys. */
export type KvOperation =
  | { readonly kind: 'put'; readonly key: string; readonly value: Uint8Array }
  | ({ readonly kind: 'get'; readonly key: string } & GetOptions)
  | { readonly kind: 'delete'; readonly key: string; readonly to?: string };

export type Comparison =
  /** `value` null: the key must be absent. */
  | { readonly key: string; readonly value: Uint8Array | null }
  /** The key must have existed at this revision, and not have been deleted since. */
  | { readonly key: string; readonly existsSince: number };

/** Atomic and linearizable, including its reads. */
export interface Txn {
  /** `then` runs only if all of these hold. */
  readonly compare: readonly Comparison[];
  readonly then: readonly KvOperation[];
  readonly else: readonly KvOperation[];
  /** Replaces the prefix of this log. */
  readonly prefix?: string;
  /** A larger response is not downloaded, and the request fails as `tooLarge`. */
  readonly maxResponseBytes?: number;
}

export interface TxnResult {
  readonly succeeded: boolean;
  /** The revision of the whole store at this transaction. */
  readonly revision: number;
  /** The results of each `get` in the executed branch, in order. */
  readonly found: readonly (readonly KeyValue[])[];
}

/**
 * Why a request failed, by kind:
 *
 * - `unavailable`: there was no response, so the transaction may have been performed, or may still be.
 * - `noSpace`: etcd has raised its quota alarm. The transaction may have been performed, but no longer can be.
 * - `refused`: etcd will never accept this request from this user. It was not performed.
 * - `compacted`: the revision of a watch or a read is not in the history that etcd keeps.
 * - `tooLarge`: the response exceeds `maxResponseBytes`.
 */
export interface KvFailure {
  readonly kind: 'unavailable' | 'noSpace' | 'refused' | 'compacted' | 'tooLarge';
  readonly message: string;
}

/** A change of one key. `value` null: the key was deleted. */
export interface KeyChange {
  readonly key: string;
  readonly value: Uint8Array | null;
}

export function get(key: string, range: GetOptions = {}): KvOperation {
  return { kind: 'get', key, ...range };
}

export function put(key: string, value: Uint8Array): KvOperation {
  return { kind: 'put', key, value };
}

/** A transaction with these operations and no conditions. */
export function unconditional(...operations: readonly KvOperation[]): Txn {
  return { compare: [], then: operations, else: [] };
}
