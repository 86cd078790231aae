/**
 * The requests of one client and their responses, independent of the transport. As in Kafka, a request begins only once
 * the client has taken the previous response. So responses come in order, and a client that asks for much and reads
 * nothing uses only the memory of one response. Writes that are already waiting together are the exception: they begin
 * together, in their order, and share one round of replication.
 */
import { MalformedMessage } from '../../protocol/bytes.ts';
import { FrameAssembler } from '../../protocol/frame-assembler.ts';
import { produce } from '../../protocol/schemas/records.ts';
import { RejectedVersion } from '../../protocol/frames.ts';

/** How much a client may send ahead of the current request. Beyond this, its socket is not read. */
const MAX_BYTES_AHEAD = 1024 * 1024;
/** The largest request of a client that has not authenticated yet: Kafka's `sasl.server.max.receive.size`. */
const MAX_BYTES_TO_AUTHENTICATE = 524_288;

const MAX_OPEN_WRITES = 16;

interface Response {
  /** Null while the request is still being handled. */
  chunks: readonly Uint8Array[] | null;
}

/** Kafka's error code of a failed login, or `version` for a request in a version that the broker does not serve. */
export type RefusalCause = number | 'version';

export interface ClientSocket {
  /** `taken` is called once, when the client has read enough to make space for more, or has disconnected. */
  send(chunks: readonly Uint8Array[], taken: () => void): void;
  pause(): void;
  resume(): void;
  /** Ends the connection after `lastResponse`: the client does not speak Kafka's protocol, or may not connect. */
  refuse(reason: string, lastResponse: readonly Uint8Array[], cause?: RefusalCause): void;
  /** Runs the work in its own turn, so that a client with many requests does not delay the others. */
  later(work: () => void): void;
}

/**
 * Responds to a request, once. Throws `MalformedMessage` and `ClientRefused`. Returns true for a write that has taken
 * effect, no longer needs its frame, and waits only for the followers.
 */
export type HandleFrame = (frame: Uint8Array, respond: (chunks: readonly Uint8Array[]) => void) => boolean | undefined;

/** The authentication that a client must complete before its requests are handled. */
export interface Authentication {
  readonly isComplete: boolean;
  /** Whether the frame belongs to the authentication, and so to `handleFrame`. Throws `ClientRefused`. */
  takes(frame: Uint8Array): boolean;
  readonly handleFrame: HandleFrame;
}

/** The client may not connect. The message is the reason for the log. */
export class ClientRefused extends Error {
  readonly lastResponse: readonly Uint8Array[];
  /** Kafka's error code, if the cause is a failed login. */
  readonly loginError: number | undefined;

  constructor(reason: string, lastResponse: readonly Uint8Array[], loginError?: number) {
    super(reason);
    this.loginError = loginError;
    this.lastResponse = lastResponse;
  }
}

export class ClientConnection {
  readonly #socket: ClientSocket;
  readonly #handleFrame: HandleFrame;
  readonly #frames = new FrameAssembler({ reusesMemory: true });
  readonly #authentication: Authentication | null;
  readonly #maxRequestBytes: number | undefined;
  /** The unsent responses, in request order. */
  readonly #responses: Response[] = [];
  /** Ends the connection once the writes before the failed request have their responses. */
  #failure: { readonly error: unknown } | null = null;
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

  get queuedApiKey(): number | null | undefined {
    return this.#frames.bytes === 0 ? undefined : this.#frames.nextApiKey();
  }

  /** Stops starting requests, including those that have already arrived. */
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
    if (!this.#isBusy) this.#begin();
    if (this.#isBusy && this.#frames.bytes > MAX_BYTES_AHEAD) this.#socket.pause();
    else this.#socket.resume();
  }

  #begin(): void {
    let writes = 0;
    try {
      while (this.#beginNext()) {
        writes += 1;
        if (writes === MAX_OPEN_WRITES || this.#frames.nextApiKey() !== produce.key) return;
      }
    } catch (error) {
      this.#responses.length = writes;
      if (writes === 0) this.refuse(error);
      else this.#failure = { error };
    }
  }

  /** Returns true if it has started a write that further writes may be pipelined with. */
  #beginNext(): boolean {
    const authentication = this.#authentication;
    const frame = this.#frames.take(
      authentication?.isComplete === false ? MAX_BYTES_TO_AUTHENTICATE : this.#maxRequestBytes,
    );
    if (frame === null) return false;
    this.#isBusy = true;
    const response: Response = { chunks: null };
    this.#responses.push(response);
    const handleFrame = authentication?.takes(frame) === true ? authentication.handleFrame : this.#handleFrame;
    const isWritten = handleFrame(frame, (chunks) => {
      response.chunks = chunks;
      if (response !== this.#responses[0]) return;
      // The other pipelined writes usually commit in the same turn, and their responses are then sent together.
      if (this.#responses.length === 1) this.#send();
      else this.#socket.later(() => this.#send());
    });
    return isWritten === true && response.chunks === null && !this.#isAbandoned;
  }

  #send(): void {
    const open = this.#responses.findIndex(({ chunks }) => chunks === null);
    const ready = this.#responses.splice(0, open === -1 ? Infinity : open);
    this.#socket.send(
      ready.flatMap(({ chunks }) => chunks ?? []),
      () => {
        if (open === -1) this.#taken();
      },
    );
  }

  /** Ends the connection for `ClientRefused` and `MalformedMessage`, and throws anything else. */
  refuse(error: unknown): void {
    this.abandon();
    if (error instanceof ClientRefused) this.#socket.refuse(error.message, error.lastResponse, error.loginError);
    else if (error instanceof RejectedVersion) this.#socket.refuse(error.message, [], 'version');
    else if (error instanceof MalformedMessage) this.#socket.refuse(error.message, []);
    else throw error;
  }

  #taken(): void {
    if (this.#frames.bytes === 0 && this.#failure === null) {
      this.#isBusy = false;
      return;
    }
    this.#socket.later(() => {
      if (this.#failure !== null) this.refuse(this.#failure.error);
      this.#isBusy = false;
      this.#goOn();
    });
  }
}
