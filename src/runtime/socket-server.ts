/** The sockets on which a thread serves clients, with or without TLS. */
import { createServer, type Server, type Socket } from 'node:net';
import type { TlsOptions, TLSSocket } from 'node:tls';
import { listen, type Listening } from '../base/platform/listen.ts';
import { freeMemory } from './free-memory.ts';

/** A client that has not finished its TLS handshake by then is disconnected. */
const HANDSHAKE_TIMEOUT_MS = 10_000;
/** A socket takes one small chunk faster than several. */
const MAX_JOINED_BYTES = 4_096;

export interface SocketServerOptions {
  readonly host: string;
  /** 0 means any free port. */
  readonly port: number;
  /** Leaves IPv6 to other listeners. */
  readonly isExact: boolean;
  /** Null: without TLS. */
  readonly tls: TlsOptions | null;
  readonly serve: (socket: Socket) => void;
  /** Called when a TLS handshake has failed. The client is disconnected. */
  readonly refused: (socket: Socket, reason: string) => void;
  /**
   * Called when a connection could not be accepted, for instance for lack of file descriptors. The server keeps
   * running.
   */
  readonly acceptFailed: (error: Error) => void;
}

export class SocketServer {
  readonly #options: SocketServerOptions;
  readonly #sockets = new Set<Socket>();
  #listening: Listening | null = null;

  constructor(options: SocketServerOptions) {
    this.#options = options;
  }

  get port(): number {
    return this.#listening?.port ?? 0;
  }

  /** Resolves once clients can connect. Rejects with the system's error. */
  async listen(): Promise<void> {
    const { tls, serve } = this.#options;
    const server = tls === null ? createServer({ noDelay: true }, serve) : await this.#createWithTls(tls);
    server.on('connection', (socket) => {
      this.#sockets.add(socket);
      socket.on('close', () => this.#sockets.delete(socket));
    });
    this.#listening = await listen(server, this.#options);
    server.on('error', this.#options.acceptFailed);
  }

  /** Disconnects all clients. */
  close(): void {
    void this.#listening?.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  async #createWithTls(tls: TlsOptions): Promise<Server> {
    // Loaded only if it is needed, since it delays the start of the thread.
    const { createServer: createTlsServer } = await import('node:tls');
    const options = { ...tls, allowPartialTrustChain: true, noDelay: true, handshakeTimeout: HANDSHAKE_TIMEOUT_MS };
    const refuse = (socket: TLSSocket, reason: string): void => {
      // Node sets this to a code, such as CERT_HAS_EXPIRED.
      const code: unknown = socket.authorizationError;
      this.#options.refused(
        socket,
        typeof code === 'string' ? `the client's certificate is not trusted: ${code}` : reason,
      );
      socket.destroy();
    };
    const server = createTlsServer(options, (socket) => {
      // Wherever Node admits a client without a certificate, it also admits one with an invalid certificate.
      const isWrong = tls.requestCert === true && !socket.authorized && socket.getPeerX509Certificate() !== undefined;
      if (isWrong) refuse(socket, "the client's certificate is not trusted");
      else this.#options.serve(socket);
    });
    if (tls.ca !== undefined) trustEveryCertificate(server);
    server.on('tlsClientError', (error, socket) => refuse(socket, reasonOf(error)));
    return server;
  }
}

/**
 * A chain may end at any certificate of `ca`, as in Java, and not only at one that signs itself. Node has the option
 * `allowPartialTrustChain` for that, but its server does not pass it on.
 */
function trustEveryCertificate(server: Server): void {
  const inner = server as { readonly _sharedCreds?: { readonly context?: { setAllowPartialTrustChain?(): void } } };
  inner._sharedCreds?.context?.setAllowPartialTrustChain?.();
}

/** The DER of the client's certificate. Null: the server has not asked for one. */
export function certificateOf(socket: Socket): Buffer | null {
  const isVerified = 'authorized' in socket && socket.authorized === true;
  return isVerified ? ((socket as TLSSocket).getPeerX509Certificate()?.raw ?? null) : null;
}

/**
 * Calls `taken` once the socket has room for more, or has closed. The chunks are given away: large ones are freed once
 * sent.
 */
export function writeChunks(socket: Socket, chunks: readonly Uint8Array[], taken: () => void): void {
  if (socket.writable) write(socket, chunks);
  const done = (): void => {
    socket.off('drain', done).off('close', done);
    taken();
  };
  if (socket.writableNeedDrain) socket.on('drain', done).on('close', done);
  else taken();
}

function write(socket: Socket, chunks: readonly Uint8Array[]): void {
  const bytes = chunks.reduce((sum, { length }) => sum + length, 0);
  if (bytes < MAX_JOINED_BYTES) {
    if (bytes > 0) socket.write(Buffer.concat(chunks, bytes));
    return;
  }
  const written = (error?: Error | null): void => {
    if (!error) freeMemory(chunks);
  };
  socket.cork();
  for (const [index, chunk] of chunks.entries()) socket.write(chunk, index === chunks.length - 1 ? written : undefined);
  socket.uncork();
}

/** Also delivers the bytes that a paused socket still holds when its connection is reset. */
export function readChunks(socket: Socket, receive: (chunk: Uint8Array) => void): void {
  const readRest = (): void => {
    socket.off('data', receive);
    while (socket.readableLength > 0) {
      const chunk = socket.read() as Buffer | null;
      if (chunk === null) return;
      receive(chunk);
    }
  };
  if (socket.destroyed) readRest();
  else socket.on('data', receive).on('close', readRest);
}

/**
 * Describes a TLS failure. `reason` is OpenSSL's, such as "tlsv1 alert unknown ca" if the client does not trust the
 * certificate.
 */
function reasonOf(error: Error & { readonly code?: string; readonly reason?: string }): string {
  if (error.code === 'ERR_SSL_WRONG_VERSION_NUMBER') return 'the client does not use TLS, and this server does';
  if (error.code === 'ECONNRESET') return 'the client disconnected during the TLS handshake';
  return `the TLS handshake failed: ${error.reason ?? error.message}`;
}
