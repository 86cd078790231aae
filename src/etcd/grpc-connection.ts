/**
 * gRPC to one server over Node's HTTP/2: unary and server-streaming calls. It never retries a call or reconnects. When
 * the connection ends, so do its calls.
 */
import http2 from 'node:http2';
import { clearTimeout, performance, setTimeout } from '../base/time/real-time.ts';
import { causeOf } from '../base/errors/system-errors.ts';

/** The numbers of the status codes in gRPC. */
export const GrpcStatus = {
  ok: 0,
  invalidArgument: 3,
  permissionDenied: 7,
  unimplemented: 12,
  unavailable: 14,
  unauthenticated: 16,
};

/** A call has failed. The status `unavailable` means that the server has not responded. */
export class GrpcError extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** The response is larger than the call allows. */
export class ResponseTooLarge extends GrpcError {}

/** The values are in PEM format. */
export interface GrpcTls {
  readonly ca: Buffer | string;
  readonly cert?: Buffer | string;
  readonly key?: Buffer | string;
}

export type GrpcMetadata = Readonly<Record<string, string>>;

interface CallOptions extends Pick<GrpcListener, 'maxBytes'> {
  readonly metadata?: GrpcMetadata;
}

export interface GrpcListener {
  /** A larger message ends the call when it begins. */
  readonly maxBytes?: number | undefined;
  readonly message: (message: Buffer) => void;
  /** Called when the call has ended, with null if there was no error. */
  readonly ended: (error: GrpcError | null) => void;
}

/** Each message begins with one byte that tells whether it is compressed, and its length. */
const PREFIX_BYTES = 5;
/**
 * How much the server may send before it learns that the client has read some of it. The default of 64 KiB would cost a
 * round trip each time.
 */
const WINDOW_BYTES = 1024 * 1024;
/** Servers in Go end the connection of a client that pings more often than every 5 s. */
const PING_INTERVAL_MS = 6_000;
const PING_TIMEOUT_MS = 2_000;
/** The progress of an upload cannot be seen, so a timeout allows for this rate, 1 Mbit/s. */
const SLOWEST_UPLOAD_BYTES_PER_MS = 125;
/** No timeout passes while a message of this size is arriving, since other responses wait behind it. */
const DOWNLOAD_BYTES = 64 * 1024;

export class GrpcConnection {
  readonly #session: http2.ClientHttp2Session;
  /** Why the connection has ended. */
  #failure: Error | null = null;
  readonly #onDownload: () => void;
  #downloadedAt = Number.NEGATIVE_INFINITY;
  /** The size of the requests that have no response yet. */
  #openBytes = 0;

  /** `url`: `http://` or `https://` with host and port. `onDownload`: called for each part of a large message. */
  constructor(url: string, tls: GrpcTls | null, onDownload = (): void => undefined) {
    this.#onDownload = onDownload;
    // As in etcd's own clients, every certificate of `ca` is trusted, and not only one that signs itself.
    const trust = tls && { ...tls, allowPartialTrustChain: true };
    this.#session = http2.connect(url, { ...trust, settings: { enablePush: false, initialWindowSize: WINDOW_BYTES } });
    this.#session.on('connect', () => {
      // Node also reports a connection that was given up while it was being made.
      if (!this.#session.destroyed) this.#session.setLocalWindowSize(WINDOW_BYTES);
    });
    const fail = (error: Error): void => {
      this.#failure ??= error;
    };
    this.#session.on('error', fail);
    // With TLS 1.3, the server refuses a certificate after the handshake. Node reports that only to open streams.
    this.#session.socket.prependListener('error', fail);
  }

  /** Rejects with a `GrpcError`. */
  call(
    path: string,
    request: Uint8Array,
    timeoutMs: number,
    { metadata = {}, maxBytes }: CallOptions = {},
  ): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      let response: Buffer | null = null;
      const message = (received: Buffer): void => {
        response = received;
      };
      const ended = (error: GrpcError | null): void => {
        stopTimer();
        this.#openBytes -= request.length;
        if (response === null || error !== null) reject(error ?? unavailable('the response was empty'));
        else resolve(response);
      };
      const stream = this.#open(path, metadata, { message, ended, maxBytes });
      this.#openBytes += request.length;
      stream?.end(framed(request));
      const stopTimer = this.#startTimeout(timeoutMs, () => {
        reject(unavailable(this.#session.connecting ? 'the connection attempt timed out' : 'the request timed out'));
        stream?.close(http2.constants.NGHTTP2_CANCEL);
      });
    });
  }

  /**
   * For calls that may last long. Returns a function that ends the call, after which the listener is not called any
   * more.
   */
  stream(path: string, requests: readonly Uint8Array[], metadata: GrpcMetadata, listener: GrpcListener): () => void {
    let isOver = false;
    const stopPings = this.#startPinging();
    const end = (): void => {
      isOver = true;
      stopPings();
    };
    const stream = this.#open(path, metadata, {
      message: (message) => {
        if (!isOver) listener.message(message);
      },
      ended: (error) => {
        if (isOver) return;
        end();
        listener.ended(error);
      },
    });
    // The request is not ended, since the server might take that for the end of the call.
    stream?.write(Buffer.concat(requests.map(framed)));
    return () => {
      end();
      stream?.close(http2.constants.NGHTTP2_CANCEL);
    };
  }

  close(): void {
    this.#session.destroy();
  }

  /** Null if the connection has ended, and the listener will be notified. */
  #open(
    path: string,
    metadata: GrpcMetadata,
    { message, ended, maxBytes = Number.POSITIVE_INFINITY }: GrpcListener,
  ): http2.ClientHttp2Stream | null {
    const headers = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers' };
    if (this.#session.closed || this.#session.destroyed) {
      setTimeout(() => ended(unavailable(causeOf(this.#failure ?? 'the connection has ended'))), 0);
      return null;
    }
    const stream = this.#session.request({ ...headers, ...metadata });
    const reader = new MessageReader(message);
    let outcome: GrpcError | null = unavailable('the server has ended the call');
    const readStatus = (received: http2.IncomingHttpHeaders): void => {
      if (received['grpc-status'] !== undefined) outcome = errorIn(received);
    };
    stream.on('response', readStatus);
    stream.on('trailers', readStatus);
    stream.on('data', (piece: Buffer) => {
      reader.take(piece);
      if (reader.wantedBytes > maxBytes) {
        stream.destroy(new ResponseTooLarge(GrpcStatus.unavailable, `the response has ${reader.wantedBytes} bytes`));
      } else if (reader.wantedBytes > DOWNLOAD_BYTES) {
        this.#downloadedAt = performance.now();
        this.#onDownload();
      }
    });
    stream.on('error', (error: Error) => {
      outcome = error instanceof ResponseTooLarge ? error : unavailable(causeOf(this.#failure ?? error));
    });
    stream.on('close', () => ended(outcome));
    return stream;
  }

  /** Returns a function that stops the timeout. */
  #startTimeout(timeoutMs: number, expire: () => void): () => void {
    const check = (): void => {
      const leftMs = this.#downloadedAt + timeoutMs - performance.now();
      if (leftMs > 0) timer = setTimeout(check, leftMs);
      else expire();
    };
    let timer = setTimeout(check, timeoutMs + Math.floor(this.#openBytes / SLOWEST_UPLOAD_BYTES_PER_MS));
    return () => clearTimeout(timer);
  }

  /** Pings the server, since streams do not notice when it disappears. */
  #startPinging(): () => void {
    const session = this.#session;
    let isStopped = false;
    let stopTimeout = (): void => undefined;
    const ping = (): void => {
      if (session.destroyed) return;
      stopTimeout = this.#startTimeout(PING_TIMEOUT_MS, () => session.destroy(new Error('a ping timed out')));
      session.ping(() => {
        stopTimeout();
        if (!isStopped) timer = setTimeout(ping, PING_INTERVAL_MS);
      });
    };
    let timer = setTimeout(ping, PING_INTERVAL_MS);
    return () => {
      isStopped = true;
      stopTimeout();
      clearTimeout(timer);
    };
  }
}

function unavailable(message: string): GrpcError {
  return new GrpcError(GrpcStatus.unavailable, message);
}

function framed(message: Uint8Array): Buffer {
  const prefix = Buffer.alloc(PREFIX_BYTES);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

/**
 * Returns the error in the trailers, or null if the call has succeeded. Non-ASCII bytes in the message are
 * percent-encoded.
 */
function errorIn({ 'grpc-status': status, 'grpc-message': text }: http2.IncomingHttpHeaders): GrpcError | null {
  if (Number(status) === GrpcStatus.ok) return null;
  const bytes = String(text ?? '').replace(/%([\da-f]{2})/gi, (_, byte: string) => {
    return String.fromCharCode(Number.parseInt(byte, 16));
  });
  return new GrpcError(Number(status), Buffer.from(bytes, 'latin1').toString());
}

/** Assembles messages from the pieces in which they arrive. */
class MessageReader {
  readonly #take: (message: Buffer) => void;
  #pieces: Buffer[] = [];
  #length = 0;
  /** The size of the next message with its prefix, as far as known. */
  #wanted = PREFIX_BYTES;

  constructor(take: (message: Buffer) => void) {
    this.#take = take;
  }

  /** The size of the message that is incomplete, as far as known. */
  get wantedBytes(): number {
    return this.#wanted;
  }

  take(piece: Buffer): void {
    this.#pieces.push(piece);
    this.#length += piece.length;
    if (this.#length < this.#wanted) return;
    let bytes = this.#pieces.length === 1 ? piece : Buffer.concat(this.#pieces);
    this.#wanted = wantedFor(bytes);
    while (bytes.length >= this.#wanted) {
      this.#take(bytes.subarray(PREFIX_BYTES, this.#wanted));
      bytes = bytes.subarray(this.#wanted);
      this.#wanted = wantedFor(bytes);
    }
    this.#pieces = [bytes];
    this.#length = bytes.length;
  }
}

function wantedFor(bytes: Buffer): number {
  return PREFIX_BYTES + (bytes.length < PREFIX_BYTES ? 0 : bytes.readUInt32BE(1));
}
