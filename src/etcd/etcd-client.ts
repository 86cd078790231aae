/**
 * Performs the transactions and the watch of `log/kv.ts`. It uses one endpoint at a time, and moves to the next one if
 * that does not respond. A request that may have been performed is never retried.
 */
import { must } from '../base/errors/assert.ts';
import { readCredentials, rereadCredentials, type EtcdAccess } from './etcd-access.ts';
import {
  decodeAlarms,
  decodeStatus,
  decodeToken,
  decodeTxn,
  decodeWatch,
  encodeCompaction,
  encodeTxn,
  encodeUser,
  encodeWatch,
  etcdPaths,
  type MemberStatus,
  type WatchResponse,
} from './etcd-protocol.ts';
import type { KeyChange, KvFailure, Txn, TxnResult } from './log/kv.ts';
import { watchedKeys } from './log/layout.ts';
import {
  GrpcConnection,
  GrpcError,
  GrpcStatus,
  ResponseTooLarge,
  type GrpcMetadata,
  type GrpcTls,
} from './grpc-connection.ts';

export interface WatchListener {
  readonly changed: (changes: readonly KeyChange[]) => void;
  /** Called when the watch fails, which ends it. */
  readonly failed: (failure: KvFailure) => void;
}

/** After this time a request counts as unanswered. */
const REQUEST_TIMEOUT_MS = 2_000;
const TOO_LARGE =
  'the request is too large. Conclave needs a --max-request-bytes of at least 1572864, which is the default of etcd.';
const NO_FIELDS = new Uint8Array();

export class EtcdClient {
  readonly #access: EtcdAccess;
  readonly #onDownload: (() => void) | undefined;
  #tls: GrpcTls | null;
  /** The position in `endpoints`. */
  #index = 0;
  #connection: GrpcConnection;
  /** The auth metadata sent with each request. Null until it has been requested. */
  #identity: Promise<GrpcMetadata> | null = null;
  #watch: { cancel: () => void } | null = null;

  /** Rejects with `InvalidArgument` if a file cannot be read. */
  static async open(access: EtcdAccess): Promise<EtcdClient> {
    return new EtcdClient(access, await readCredentials(access));
  }

  /** `onDownload`: called for each part of a large message. */
  constructor(access: EtcdAccess, tls: GrpcTls | null, onDownload?: () => void) {
    this.#onDownload = onDownload;
    this.#access = access;
    this.#tls = tls;
    this.#connection = this.#connect();
  }

  get endpoint(): string {
    const { endpoints } = this.#access;
    return must(endpoints[this.#index % endpoints.length], 'an endpoint');
  }

  /** Rejects with a `KvFailure`, like all requests here. */
  txn(txn: Txn): Promise<TxnResult> {
    const { prefix = this.#access.prefix, maxResponseBytes } = txn;
    return this.#call(
      etcdPaths.txn,
      encodeTxn(txn, prefix),
      (response) => decodeTxn(response, prefix),
      maxResponseBytes,
    );
  }

  /** Watches all keys from `fromRevision` on. Replaces the previous watch. */
  watch(fromRevision: number, listener: WatchListener): void {
    this.unwatch();
    const watch = { cancel: (): void => undefined };
    this.#watch = watch;
    const connection = this.#connection;
    const { prefix } = this.#access;
    const fail = (failure: KvFailure): void => {
      this.unwatch();
      listener.failed(failure);
    };
    const lose = (error: unknown): void => {
      if (this.#watch !== watch) return;
      this.#moveFrom(connection);
      fail(toFailure(error));
    };
    const take = (message: Buffer): void => {
      let response: WatchResponse;
      try {
        response = decodeWatch(message, prefix);
      } catch (error) {
        lose(error);
        return;
      }
      const { cancelReason, isCompacted, changes } = response;
      if (cancelReason !== null) {
        fail({ kind: isCompacted ? 'compacted' : 'unavailable', message: `watch: ${cancelReason}` });
      } else if (changes.length > 0) listener.changed(changes);
    };
    this.#identify(connection).then((identity) => {
      if (this.#watch !== watch) return;
      const requests = watchedKeys.map((range) => encodeWatch(range, fromRevision, prefix));
      const ended = (error: GrpcError | null): void => lose(error ?? new Error('the watch ended'));
      watch.cancel = connection.stream(etcdPaths.watch, requests, identity, { message: take, ended });
    }, lose);
  }

  unwatch(): void {
    this.#watch?.cancel();
    this.#watch = null;
  }

  /** Deletes the history before `revision`. It is no error if another process has already done so. */
  async compact(revision: number): Promise<void> {
    await this.#call(etcdPaths.compact, encodeCompaction(revision), () => undefined).catch((failure: unknown) => {
      if ((failure as KvFailure).kind !== 'compacted') throw failure;
    });
  }

  /** The status of the current endpoint. */
  status(): Promise<MemberStatus> {
    return this.#call(etcdPaths.status, NO_FIELDS, decodeStatus);
  }

  /** The alarms of all members. */
  alarms(): Promise<string[]> {
    return this.#call(etcdPaths.alarm, NO_FIELDS, decodeAlarms);
  }

  close(): void {
    this.unwatch();
    this.#connection.close();
  }

  #connect(): GrpcConnection {
    return new GrpcConnection(this.endpoint, this.#tls, this.#onDownload);
  }

  async #call<Answer>(
    path: string,
    request: Uint8Array,
    decode: (response: Buffer) => Answer,
    maxBytes?: number,
  ): Promise<Answer> {
    const connection = this.#connection;
    try {
      return decode(await this.#ask(connection, path, request, maxBytes));
    } catch (error) {
      const failure: KvFailure = isDeclinedCheck(path, error)
        ? { kind: 'refused', message: error.message }
        : toFailure(error);
      if (failure.kind === 'unavailable') this.#moveFrom(connection);
      // oxlint-disable-next-line typescript/only-throw-error -- it crosses threads as it is
      throw failure;
    }
  }

  async #ask(connection: GrpcConnection, path: string, request: Uint8Array, maxBytes?: number): Promise<Buffer> {
    const call = (metadata: GrpcMetadata): Promise<Buffer> =>
      connection.call(path, request, REQUEST_TIMEOUT_MS, { metadata, maxBytes });
    const identity = this.#identify(connection);
    const metadata = await identity;
    try {
      return await call(metadata);
    } catch (error) {
      // Authentication may have been switched on since etcd last reported it as off.
      const lacksToken = this.#access.username !== null && !('token' in metadata);
      const isOutdated = needsAuthentication(error as Error) || (lacksToken && toFailure(error).kind === 'refused');
      if (!isOutdated) throw error;
      if (this.#identity === identity) this.#identity = null;
      return call(await this.#identify(connection));
    }
  }

  #identify(connection: GrpcConnection): Promise<GrpcMetadata> {
    this.#identity ??= this.#authenticate(connection).catch((error: unknown) => {
      this.#identity = null;
      throw error;
    });
    return this.#identity;
  }

  async #authenticate(connection: GrpcConnection): Promise<GrpcMetadata> {
    const { username, password } = this.#access;
    if (username === null || password === null) return {};
    const user = encodeUser(username, password);
    try {
      return { token: decodeToken(await connection.call(etcdPaths.authenticate, user, REQUEST_TIMEOUT_MS)) };
    } catch (error) {
      if ((error as Error).message.includes('authentication is not enabled')) return {};
      throw error;
    }
  }

  /** Does nothing if the next endpoint is already in use. */
  #moveFrom(connection: GrpcConnection): void {
    if (connection !== this.#connection) return;
    this.#index += 1;
    // A token names a Raft index. After a restore, etcd waits for that index instead of refusing the token.
    this.#identity = null;
    if (this.#tls !== null) this.#tls = rereadCredentials(this.#access, this.#tls);
    this.#connection = this.#connect();
    connection.close();
  }
}

/** Whether etcd refused the request because this user must authenticate again. */
function needsAuthentication({ message }: Error): boolean {
  // Older releases of etcd use the last wording.
  return /invalid auth token|auth store is old|revision in header is old/.test(message);
}

/** The log works without these requests, which a proxy may not pass on. */
function isDeclinedCheck(path: string, error: unknown): error is GrpcError {
  const isCheck = path === etcdPaths.status || path === etcdPaths.alarm;
  return isCheck && error instanceof GrpcError && error.status === GrpcStatus.unimplemented;
}

function toFailure(error: unknown): KvFailure {
  if (!(error instanceof GrpcError)) return { kind: 'unavailable', message: (error as Error).message };
  // gRPC refuses a request that is far above the limit before etcd sees it.
  if (/request is too large|received message larger than max/.test(error.message))
    return { kind: 'refused', message: TOO_LARGE };
  return { kind: kindOf(error), message: error.message };
}

function kindOf(error: GrpcError): KvFailure['kind'] {
  const { status, message } = error;
  if (error instanceof ResponseTooLarge) return 'tooLarge';
  if (needsAuthentication(error)) return 'unavailable';
  if (message.includes('database space exceeded')) return 'noSpace';
  // A revision is in the future after a restore of etcd.
  if (/has been compacted|is a future revision/.test(message)) return 'compacted';
  const { invalidArgument, permissionDenied, unauthenticated } = GrpcStatus;
  const isRefused = [invalidArgument, permissionDenied, unauthenticated].includes(status);
  return isRefused ? 'refused' : 'unavailable';
}
