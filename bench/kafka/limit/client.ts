/** One connection to a minimal broker (see `start.ts`). It sends the responses in the order of their requests. */
import type { Socket } from 'node:net';
import { writeResponse, type Request } from '../../../src/kafka/protocol/frames.js';

const CORRELATION_ID = 4;

type Send = (chunks: readonly Uint8Array[]) => void;

export class Client {
  readonly #socket: Socket;
  readonly #responses: { chunks: readonly Uint8Array[] | null }[] = [];
  readonly #prepared = new Map<string, Buffer>();

  constructor(socket: Socket) {
    this.#socket = socket;
  }

  /** Reserves the place of the next response. */
  expect(): Send {
    const response: { chunks: readonly Uint8Array[] | null } = { chunks: null };
    this.#responses.push(response);
    return (chunks) => {
      response.chunks = chunks;
      this.#socket.cork();
      while (this.#responses[0]?.chunks)
        for (const chunk of this.#responses.shift()?.chunks ?? []) this.#socket.write(chunk);
      this.#socket.uncork();
    };
  }

  /** Requests with the same key get the same bytes, apart from the correlation id. `make` is called only once. */
  prepared(key: string, request: Request, make: () => object): readonly Uint8Array[] {
    let bytes = this.#prepared.get(key);
    if (bytes === undefined) this.#prepared.set(key, (bytes = Buffer.concat(writeResponse(request, make()))));
    const response = Buffer.from(bytes);
    response.writeInt32BE(request.header.correlationId, CORRELATION_ID);
    return [response];
  }
}
