/** The fields that Conclave uses of etcd's `rpc.proto` and `kv.proto`, which are unchanged since 3.0. */
import { createRequire } from 'node:module';
import type * as Protobuf from 'protobufjs';

const SCHEMA = `
  syntax = "proto3";
  message Header { int64 revision = 3; }
  message KeyValue { bytes key = 1; bytes value = 5; }
  message Compare {
    int32 result = 1; int32 target = 2; bytes key = 3;
    oneof expected { int64 version = 4; int64 createRevision = 5; bytes value = 7; }
  }
  message Range { bytes key = 1; bytes end = 2; int64 limit = 3; int64 revision = 4; bool keysOnly = 8; }
  message Put { bytes key = 1; bytes value = 2; }
  message Operation { Range range = 1; Put put = 2; Range remove = 3; }
  message TxnRequest { repeated Compare compare = 1; repeated Operation success = 2; repeated Operation failure = 3; }
  message Found { repeated KeyValue stored = 2; }
  message Result { Found range = 1; }
  message TxnResponse { Header header = 1; bool succeeded = 2; repeated Result results = 3; }
  message NewWatch { bytes key = 1; bytes end = 2; int64 fromRevision = 3; bool fragment = 8; }
  message WatchRequest { NewWatch create = 1; }
  message Event { bool isDeletion = 1; KeyValue stored = 2; }
  message WatchResponse {
    bool isCanceled = 4; int64 compactRevision = 5; string cancelReason = 6; repeated Event events = 11;
  }
  message CompactionRequest { int64 revision = 1; }
  message StatusResponse { string version = 2; int64 databaseBytes = 3; }
  message Alarm { int32 kind = 2; }
  message AlarmResponse { repeated Alarm alarms = 2; }
  message AuthenticateRequest { string name = 1; string password = 2; }
  message AuthenticateResponse { string token = 2; }`;

/** An absent field of bytes is an empty array. */
export interface StoredKey {
  readonly key: Buffer;
  readonly value: Buffer | readonly never[];
}

/** An `int64` is a `Long`, which `Number()` converts. */
interface Responses {
  TxnResponse: {
    header: { revision: unknown } | null;
    succeeded: boolean;
    results: { range: { stored: StoredKey[] } | null }[];
  };
  WatchResponse: {
    isCanceled: boolean;
    compactRevision: unknown;
    cancelReason: string;
    events: { isDeletion: boolean; stored: StoredKey }[];
  };
  StatusResponse: { version: string; databaseBytes: unknown };
  AlarmResponse: { alarms: { kind: number }[] };
  AuthenticateResponse: { token: string };
}

let root: Protobuf.Root | undefined;

/** Only a process that talks to etcd loads the library. */
function typeOf(name: string): Protobuf.Type {
  root ??= (createRequire(import.meta.url)('protobufjs') as typeof Protobuf).parse(SCHEMA).root;
  return root.get(name) as Protobuf.Type;
}

export function encode(name: `${'Txn' | 'Watch' | 'Compaction' | 'Authenticate'}Request`, message: object): Buffer {
  return typeOf(name).encode(message).finish() as Buffer;
}

/** Throws for bytes that are not a whole message. */
export function decode<Name extends keyof Responses>(name: Name, bytes: Buffer): Responses[Name] {
  return typeOf(name).decode(bytes) as unknown as Responses[Name];
}
