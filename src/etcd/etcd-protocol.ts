/** Encodes and decodes the messages of etcd's gRPC API. Keys are sent with a prefix, and returned without it. */
import type { Comparison, KeyChange, KeyRange, KeyValue, KvOperation, Txn, TxnResult } from './log/kv.ts';
import { decode, encode, type StoredKey } from './etcd-schema.ts';

export const etcdPaths = {
  alarm: '/etcdserverpb.Maintenance/Alarm',
  authenticate: '/etcdserverpb.Auth/Authenticate',
  compact: '/etcdserverpb.KV/Compact',
  status: '/etcdserverpb.Maintenance/Status',
  txn: '/etcdserverpb.KV/Txn',
  watch: '/etcdserverpb.Watch/Watch',
} as const;

const COMPARE_VERSION = 0;
const COMPARE_CREATE = 1;
const COMPARE_VALUE = 3;
const RESULT_GREATER = 1;
const RESULT_LESS = 2;
const ALARMS = ['NONE', 'NOSPACE', 'CORRUPT'];

export interface WatchResponse {
  /** Why the watch has ended. Null if it continues. */
  readonly cancelReason: string | null;
  /** The requested start is older than the history that etcd keeps. */
  readonly isCompacted: boolean;
  readonly changes: readonly KeyChange[];
}

export interface MemberStatus {
  readonly version: string;
  readonly databaseBytes: number;
}

export function encodeTxn({ compare, then, else: otherwise }: Txn, prefix: string): Buffer {
  return encode('TxnRequest', {
    compare: compare.flatMap((each) => comparisonsOf(each, prefix)),
    success: then.map((operation) => operationOf(operation, prefix)),
    failure: otherwise.map((operation) => operationOf(operation, prefix)),
  });
}

/** An absent key has the version 0 and the create revision 0. */
function comparisonsOf(comparison: Comparison, prefix: string): object[] {
  const key = Buffer.from(prefix + comparison.key);
  if ('existsSince' in comparison) {
    return [
      { key, target: COMPARE_CREATE, result: RESULT_GREATER, createRevision: 0 },
      { key, target: COMPARE_CREATE, result: RESULT_LESS, createRevision: comparison.existsSince + 1 },
    ];
  }
  const { value } = comparison;
  return [value === null ? { key, target: COMPARE_VERSION, version: 0 } : { key, target: COMPARE_VALUE, value }];
}

function operationOf(operation: KvOperation, prefix: string): object {
  if (operation.kind === 'put') return { put: { key: Buffer.from(prefix + operation.key), value: operation.value } };
  if (operation.kind === 'delete') return { remove: rangeOf(operation, prefix) };
  const { limit, revision, keysOnly } = operation;
  return { range: { ...rangeOf(operation, prefix), limit, revision, keysOnly } };
}

function rangeOf({ key, to }: KeyRange, prefix: string): object {
  return { key: Buffer.from(prefix + key), end: to === undefined ? undefined : Buffer.from(prefix + to) };
}

export function decodeTxn(bytes: Buffer, prefix: string): TxnResult {
  const { succeeded, header, results } = decode('TxnResponse', bytes);
  const ranges = results.flatMap(({ range }) => range ?? []);
  return {
    succeeded,
    revision: Number(header?.revision ?? 0),
    found: ranges.map(({ stored }) => stored.map((each) => keyValueOf(each, prefix))),
  };
}

function keyValueOf({ key, value }: StoredKey, prefix: string): KeyValue {
  return {
    key: key.toString('utf8', Buffer.byteLength(prefix)),
    value: Buffer.isBuffer(value) ? value : Buffer.alloc(0),
  };
}

/** Asks for fragments, since a watch that is behind would get up to 1,000 revisions in one message. */
export function encodeWatch(range: KeyRange, fromRevision: number, prefix: string): Buffer {
  return encode('WatchRequest', { create: { ...rangeOf(range, prefix), fromRevision, fragment: true } });
}

export function decodeWatch(bytes: Buffer, prefix: string): WatchResponse {
  const { isCanceled, cancelReason, compactRevision, events } = decode('WatchResponse', bytes);
  return {
    cancelReason: isCanceled ? cancelReason : null,
    isCompacted: Number(compactRevision) > 0,
    changes: events.map(({ isDeletion, stored }) => {
      const { key, value } = keyValueOf(stored, prefix);
      return { key, value: isDeletion ? null : value };
    }),
  };
}

/** Deletes the history before `revision`. */
export function encodeCompaction(revision: number): Buffer {
  return encode('CompactionRequest', { revision });
}

export function decodeStatus(bytes: Buffer): MemberStatus {
  const { version, databaseBytes } = decode('StatusResponse', bytes);
  return { version, databaseBytes: Number(databaseBytes) };
}

/** Each alarm once, whichever member raised it. An empty request asks for all of them. */
export function decodeAlarms(bytes: Buffer): string[] {
  const kinds = new Set(decode('AlarmResponse', bytes).alarms.map(({ kind }) => kind));
  return [...kinds].map((kind) => ALARMS[kind] ?? `alarm ${kind}`);
}

export function encodeUser(name: string, password: string): Buffer {
  return encode('AuthenticateRequest', { name, password });
}

export function decodeToken(bytes: Buffer): string {
  return decode('AuthenticateResponse', bytes).token;
}
