/**
 * The requests of one client and their responses, independent of the transport. As in Kafka, a request begins only once
 * the client has taken the previous response. So responses come in order, and a client that asks for much and reads nothing
 * uses only the memory of one response.
 */
import { MalformedMessage } from '../../kafka/protocol/bytes.js';
import { FrameAssembler } from '../../kafka/protocol/frame-assembler.js';

/** How much a client may send ahead of the current request. Beyond this, its socket is not read. */
const MAX_BYTES_AHEAD = 1024 * 1024;
/** The largest request of a client that has not authenticated yet: Kafka's `sasl.server.max.receive.size`. */
const MAX_BYTES_TO_AUTHENTICATE = 524_288;

export interface ClientSocket {
  /** `taken` is called once, when the client has read enough to make space for more, or has disconnected. */
  send(chunks: readonly Uint8Array[], taken: () => void): void;
  pause(): void;
  resume(): void;
  /** Ends the connection after `lastResponse`: the client does not speak Kafka's protocol, or may not connect. */
  refuse(reason: string, lastResponse: readonly Uint8Array[]): void;
  /** Runs the work in its own turn, so that a client with many requests does not delay the others. */
  later(work: () => void): void;
}

/** Responds to a request, once. Throws `MalformedMessage` and `ClientRefused`. */
export type HandleFrame = (frame: Uint8Array, respond: (chunks: readonly Uint8Array[]) => void) => void;

/** What a client must do before its requests are answered. */
export interface Authentication {
  readonly isComplete: boolean;
  /** Whether the frame belongs to the authentication, and so to `handleFrame`. Throws `ClientRefused`. */
  takes(frame: Uint8Array): boolean;
  readonly handleFrame: HandleFrame;
}

/** The client may not connect. The message is the reason for the log. */
export class ClientRefused extends Error {
  readonly lastResponse: readonly Uint8Array[];

  constructor(reason: string, lastResponse: readonly Uint8Array[]) {
    super(reason);
    this.lastResponse = lastResponse;
  }
}

export class ClientConnection {
  readonly #socket: ClientSocket;
  readonly #handleFrame: HandleFrame;
  readonly #frames = new FrameAssembler({ reusesMemory: true });
  readonly #authentication: Authentication | null;
  readonly #maxRequestBytes: number | undefined;
  #isBusy = false;
  #isAbandoned = false;

  /** `authentication`: null if clients need no password. */
  constructor(
    socket: ClientSocket,
    handleFrame: HandleFrame,
    authentication: Authentication | null = null,
    maxRequestBytes?: number,
  ) {
    this.#maxRequestBytes = maxRequestBytes;
    this.#socket = socket;
    this.#handleFrame = handleFrame;
    this.#authentication = authentication;
  }

  /** No further request begins, including those that have arrived. */
  abandon(): void {
    this.#isAbandoned = true;
  }

  receive(chunk: Uint8Array): void {
    if (this.#isAbandoned) return;
    this.#frames.add(chunk);
    this.#goOn();
  }

  #goOn(): void {
    if (this.#isAbandoned) return;
    try {
      const authentication = this.#authentication;
      const mostBytes = authentication?.isComplete === false ? MAX_BYTES_TO_AUTHENTICATE : this.#maxRequestBytes;
      const frame = this.#isBusy ? null : this.#frames.take(mostBytes);
      if (frame !== null) {
        this.#isBusy = true;
        const handleFrame = authentication?.takes(frame) === true ? authentication.handleFrame : this.#handleFrame;
        handleFrame(frame, (chunks) => {
          this.#socket.send(chunks, () => {
            this.#taken();
          });
        });
      }
      if (this.#isBusy && this.#frames.bytes > MAX_BYTES_AHEAD) this.#socket.pause();
      else this.#socket.resume();
    } catch (error) {
      this.refuse(error);
    }
  }

  /** Ends the connection for `ClientRefused` and `MalformedMessage`, and throws anything else. */
  refuse(error: unknown): void {
    this.abandon();
    if (error instanceof ClientRefused) this.#socket.refuse(error.message, error.lastResponse);
    else if (error instanceof MalformedMessage) this.#socket.refuse(error.message, []);
    else throw error;
  }

  #taken(): void {
    if (this.#frames.bytes === 0) {
      this.#isBusy = false;
      return;
    }
    this.#socket.later(() => {
      this.#isBusy = false;
      this.#goOn();
    });
  }
}
