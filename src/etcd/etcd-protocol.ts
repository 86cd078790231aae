/**
 * Encodes and decodes the messages of etcd's gRPC API (`rpc.proto` and `kv.proto`, unchanged since 3.0). Keys are sent
 * with a prefix, and returned without it.
 */
import type { Comparison, KeyChange, KeyRange, KeyValue, KvOperation, Txn, TxnResult } from './log/kv.js';
import { encodeMessage, Message } from './protobuf.js';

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
const EVENT_DELETE = 1;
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
  return encodeMessage(
    ...compare.flatMap((each) => encodeComparison(each, prefix)).map((each) => [1, each] as const),
    ...then.map((operation) => [2, encodeOperation(operation, prefix)] as const),
    ...otherwise.map((operation) => [3, encodeOperation(operation, prefix)] as const),
  );
}

/** An absent key has the version 0 and the create revision 0. */
function encodeComparison(comparison: Comparison, prefix: string): Buffer[] {
  const key = [3, prefix + comparison.key] as const;
  if ('existsSince' in comparison) {
    return [
      encodeMessage([1, RESULT_GREATER], [2, COMPARE_CREATE], key, [5, 0]),
      encodeMessage([1, RESULT_LESS], [2, COMPARE_CREATE], key, [5, comparison.existsSince + 1]),
    ];
  }
  const { value } = comparison;
  return [
    value === null
      ? encodeMessage([2, COMPARE_VERSION], key, [4, 0])
      : encodeMessage([2, COMPARE_VALUE], key, [7, value]),
  ];
}

function encodeOperation(operation: KvOperation, prefix: string): Buffer {
  const key = [1, prefix + operation.key] as const;
  if (operation.kind === 'put') return encodeMessage([2, encodeMessage(key, [2, operation.value])]);
  const end = [2, operation.to === undefined ? undefined : prefix + operation.to] as const;
  if (operation.kind === 'delete') return encodeMessage([3, encodeMessage(key, end)]);
  const { limit, revision, keysOnly } = operation;
  return encodeMessage([1, encodeMessage(key, end, [3, limit], [4, revision], [8, keysOnly === true ? 1 : undefined])]);
}

export function decodeTxn(bytes: Buffer, prefix: string): TxnResult {
  const response = new Message(bytes);
  const ranges = response.messages(3).filter((each) => each.has(1));
  return {
    succeeded: response.number(2) === 1,
    revision: response.message(1).number(3),
    found: ranges.map((range) =>
      range
        .message(1)
        .messages(2)
        .map((stored) => decodeKeyValue(stored, prefix)),
    ),
  };
}

function decodeKeyValue(stored: Message, prefix: string): KeyValue {
  return { key: stored.bytes(1).toString('utf8', Buffer.byteLength(prefix)), value: stored.bytes(5) };
}

/** Asks for fragments (field 8), since a watch that is behind would get up to 1,000 revisions in one message. */
export function encodeWatch({ key, to }: KeyRange, fromRevision: number, prefix: string): Buffer {
  const end = [2, to === undefined ? undefined : prefix + to] as const;
  return encodeMessage([1, encodeMessage([1, prefix + key], end, [3, fromRevision], [8, 1])]);
}

export function decodeWatch(bytes: Buffer, prefix: string): WatchResponse {
  const response = new Message(bytes);
  return {
    cancelReason: response.number(4) === 1 ? response.text(6) : null,
    isCompacted: response.number(5) > 0,
    changes: response.messages(11).map((event) => {
      const { key, value } = decodeKeyValue(event.message(2), prefix);
      return { key, value: event.number(1) === EVENT_DELETE ? null : value };
    }),
  };
}

/** Deletes the history before `revision`. */
export function encodeCompaction(revision: number): Buffer {
  return encodeMessage([1, revision]);
}

export function decodeStatus(bytes: Buffer): MemberStatus {
  const response = new Message(bytes);
  return { version: response.text(2), databaseBytes: response.number(3) };
}

/** Each alarm once, whichever member raised it. An empty request asks for all of them. */
export function decodeAlarms(bytes: Buffer): string[] {
  const alarms = new Message(bytes).messages(2).map((member) => member.number(2));
  return [...new Set(alarms)].map((alarm) => ALARMS[alarm] ?? `alarm ${alarm}`);
}

export function encodeUser(name: string, password: string): Buffer {
  return encodeMessage([1, name], [2, password]);
}

export function decodeToken(bytes: Buffer): string {
  return new Message(bytes).text(2);
}
