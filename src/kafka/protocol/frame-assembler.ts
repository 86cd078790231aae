/**
 * Assembles frames from the chunks of a connection. A frame is joined only once it is complete, since joining at every
 * chunk would take quadratic time.
 */
import { MalformedMessage } from './bytes.ts';

const LENGTH_BYTES = 4;
/** Kafka's `socket.request.max.bytes`. */
const MAX_FRAME_BYTES = 104_857_600;
/** Larger frames are rare, and get memory that is released afterwards. */
const MAX_KEPT_BYTES = 4 * 1024 * 1024;
/** The first three bytes of a TLS connection. */
const TLS_HANDSHAKE = 0x160301;

export class FrameAssembler {
  readonly #chunks: Uint8Array[] = [];
  #bytes = 0;
  readonly #reusesMemory: boolean;
  #memory = new Uint8Array(0);

  /**
   * `reusesMemory`: a frame is valid only until the next one is taken. Allocating new memory would cost as much as the
   * copy.
   */
  constructor({ reusesMemory = false } = {}) {
    this.#reusesMemory = reusesMemory;
  }

  get bytes(): number {
    return this.#bytes;
  }

  add(chunk: Uint8Array): void {
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
  }

  /** The first field of the next request. Null: it has not arrived, or is split between chunks. */
  nextApiKey(): number | null {
    const high = this.#chunks[0]?.[LENGTH_BYTES];
    const low = this.#chunks[0]?.[LENGTH_BYTES + 1];
    return high === undefined || low === undefined ? null : (high << 8) | low;
  }

  /** Returns the next frame without its length. Null if it is not complete yet. Throws `MalformedMessage`. */
  take(mostBytes = MAX_FRAME_BYTES): Uint8Array | null {
    if (this.#bytes < LENGTH_BYTES) return null;
    let [first] = this.#chunks as [Uint8Array];
    if (first.length < LENGTH_BYTES) this.#chunks.splice(0, this.#chunks.length, Buffer.concat(this.#chunks));
    [first] = this.#chunks as [Uint8Array];
    const length = new DataView(first.buffer, first.byteOffset).getInt32(0);
    if (length < 0 || length > mostBytes) {
      const isTls = length >>> 8 === TLS_HANDSHAKE;
      const reason = `a request of ${length} bytes exceeds the limit of ${mostBytes} bytes`;
      throw new MalformedMessage(isTls ? 'the client uses TLS, and this broker does not' : reason);
    }
    const end = LENGTH_BYTES + length;
    if (this.#bytes < end) return null;
    this.#bytes -= end;
    if (first.length < end) return this.#join(end).subarray(LENGTH_BYTES);
    if (first.length === end) this.#chunks.shift();
    else this.#chunks[0] = first.subarray(end);
    return first.subarray(LENGTH_BYTES, end);
  }

  #join(bytes: number): Uint8Array {
    const whole = this.#memoryFor(bytes);
    let at = 0;
    let index = 0;
    for (; at < bytes; index += 1) {
      const chunk = this.#chunks[index] as Uint8Array;
      const part = chunk.subarray(0, bytes - at);
      whole.set(part, at);
      at += part.length;
      if (part.length === chunk.length) continue;
      this.#chunks[index] = chunk.subarray(part.length);
      break;
    }
    this.#chunks.splice(0, index);
    return whole;
  }

  #memoryFor(bytes: number): Uint8Array {
    if (!this.#reusesMemory || bytes > MAX_KEPT_BYTES) return new Uint8Array(bytes);
    if (this.#memory.length < bytes) this.#memory = new Uint8Array(Math.min(2 * bytes, MAX_KEPT_BYTES));
    return this.#memory.subarray(0, bytes);
  }
}
