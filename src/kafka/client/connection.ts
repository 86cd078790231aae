/** A connection to one broker, over TCP or TLS. It carries one request at a time. */
import { connect as connectPlain, isIP, type Socket } from 'node:net';
import { addAbortSignal } from 'node:stream';
import { connect as connectWithTls, type ConnectionOptions } from 'node:tls';
import { causeOf } from '../../base/errors/system-errors.ts';
import type { Api } from '../protocol/api.ts';
import { MalformedMessage } from '../protocol/bytes.ts';
import type { Draft, Fields, Message } from '../protocol/fields.ts';
import { FrameAssembler } from '../protocol/frame-assembler.ts';
import { framed, readResponse, writeRequest } from '../protocol/frames.ts';

/** The timeout for connecting, and for each response. */
const DEFAULT_LIMIT_MS = 60_000;

export interface SocketOptions {
  /** Null: TCP without TLS. */
  readonly tls?: TlsOptions | null;
  readonly limitMs?: number;
  /** Aborting this signal closes the connection. */
  readonly signal?: AbortSignal;
}

export type TlsOptions = Pick<
  ConnectionOptions,
  'ca' | 'cert' | 'key' | 'passphrase' | 'checkServerIdentity' | 'rejectUnauthorized'
>;

export type ConnectionFailure = 'unreachable' | 'closed' | 'silent' | 'foreign' | 'outdated';

/** The connection cannot be used any more. */
export class ConnectionLost extends Error {
  override readonly name = 'ConnectionLost';
  readonly failure: ConnectionFailure;

  /**
   * `foreign`: the peer sends something that no Kafka broker would. `outdated`: the peer does not support this client's
   * requests.
   */
  constructor(failure: ConnectionFailure, message: string, cause?: unknown) {
    super(message, { cause });
    this.failure = failure;
  }
}

interface Waiting {
  readonly resolve: (frame: Uint8Array) => void;
  readonly reject: (reason: Error) => void;
}

export class Connection {
  readonly address: string;
  readonly #socket: Socket;
  readonly #frames = new FrameAssembler();
  #waiting: Waiting | null = null;
  #lost: ConnectionLost | null = null;

  private constructor(address: string, socket: Socket) {
    this.address = address;
    this.#socket = socket;
    socket.on('data', (chunk: Buffer) => this.#take(chunk));
  }

  /** `address`: `host:port`. Rejects with `ConnectionLost`. */
  static open(address: string, options: SocketOptions = {}): Promise<Connection> {
    const { tls = null, limitMs = DEFAULT_LIMIT_MS, signal } = options;
    const colon = address.lastIndexOf(':');
    const host = address.slice(0, colon).replace(/^\[(.*)\]$/, '$1');
    const target = { host, port: Number(address.slice(colon + 1)) };
    const servername = isIP(host) === 0 ? { servername: host } : {};
    // As in Java, every certificate of `ca` is trusted, and not only one that signs itself.
    const trust = { allowPartialTrustChain: tls?.ca !== undefined };
    const socket = tls === null ? connectPlain(target) : connectWithTls({ ...target, ...servername, ...trust, ...tls });
    socket.setNoDelay(true);
    if (signal !== undefined) addAbortSignal(signal, socket);
    const connection = new Connection(address, socket);
    return new Promise((resolve, reject) => {
      socket.once(tls === null ? 'connect' : 'secureConnect', () => resolve(connection));
      const end = (failure: ConnectionFailure, why: string, cause?: Error): void => {
        const lost = new ConnectionLost(failure, `${address} ${why}`, cause);
        connection.#end(lost);
        reject(lost);
      };
      socket.on('error', (error: Error) => end('unreachable', `cannot be reached: ${causeOf(error)}`, error));
      socket.on('close', () => end('closed', 'closed the connection'));
      socket.setTimeout(limitMs, () => end('silent', `did not respond within ${limitMs / 1_000} s`));
    });
  }

  async ask<Request extends Fields, Answer extends Fields>(
    api: Api<Request, Answer>,
    message: Draft<Request>,
    version = api.newest,
  ): Promise<Message<Answer>> {
    const frame = await this.#send(writeRequest(api, version, message));
    return readResponse(api as unknown as Api<Fields, Answer>, version, frame);
  }

  /** Sends a request and resolves with its response, both without their length. Rejects with `ConnectionLost`. */
  exchange(request: Uint8Array): Promise<Uint8Array> {
    return this.#send(framed([request]));
  }

  /** An idle connection does not keep the process alive. */
  setIdle(isIdle: boolean): void {
    if (isIdle) this.#socket.unref();
    else this.#socket.ref();
  }

  close(): void {
    this.#socket.destroy();
  }

  #send(chunks: readonly Uint8Array[]): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      if (this.#lost !== null) {
        reject(this.#lost);
        return;
      }
      this.#waiting = { resolve, reject };
      this.#socket.cork();
      for (const chunk of chunks) this.#socket.write(chunk);
      this.#socket.uncork();
    });
  }

  #take(chunk: Buffer): void {
    this.#frames.add(chunk);
    try {
      const frame = this.#frames.take();
      if (frame === null) return;
      this.#waiting?.resolve(frame);
      this.#waiting = null;
    } catch (error) {
      if (!(error instanceof MalformedMessage)) throw error;
      this.#end(new ConnectionLost('foreign', `${this.address} does not respond like a Kafka broker`));
    }
  }

  #end(lost: ConnectionLost): void {
    this.#lost ??= lost;
    this.#waiting?.reject(this.#lost);
    this.#waiting = null;
    this.#socket.destroy();
  }
}

/** Sends one request on a connection of its own. `address`: `host:port`. */
export async function askBroker<Request extends Fields, Answer extends Fields>(
  address: string,
  api: Api<Request, Answer>,
  message: Draft<Request>,
  version = api.newest,
): Promise<Message<Answer>> {
  const connection = await Connection.open(address);
  try {
    return await connection.ask(api, message, version);
  } finally {
    connection.close();
  }
}
