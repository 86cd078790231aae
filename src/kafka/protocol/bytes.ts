/**
 * Reads and writes the plain values of Kafka's protocol. Reading beyond the end, or an impossible length, throws
 * `MalformedMessage`. No memory is allocated for data that a client only claims to send.
 */

/** The message does not match its API and version. */
export class MalformedMessage extends Error {
  override readonly name = 'MalformedMessage';
}

const TWO_TO_32 = 2 ** 32;
const TWO_TO_63 = 2 ** 63;
/** Larger values are not copied into the message, but kept as separate chunks. */
const MIN_CHUNK_BYTES = 4_096;
const FIRST_BYTES = 256;

/** Limits what a message may be decoded into. Both methods throw `MalformedMessage` beyond the limit. */
export interface ReadBudget {
  spendItems(count: number): void;
  spendBytes(count: number): void;
}

export class ByteReader {
  readonly budget: ReadBudget | null;
  readonly #bytes: Buffer;
  #at: number;

  constructor(bytes: Uint8Array, at = 0, budget: ReadBudget | null = null) {
    this.budget = budget;
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.#at = at;
  }

  get left(): number {
    return this.#bytes.length - this.#at;
  }

  int8(): number {
    return this.#bytes.readInt8(this.#take(1));
  }

  uint8(): number {
    return this.#bytes[this.#take(1)] as number;
  }

  int16(): number {
    return this.#bytes.readInt16BE(this.#take(2));
  }

  uint16(): number {
    return this.#bytes.readUInt16BE(this.#take(2));
  }

  int32(): number {
    return this.#bytes.readInt32BE(this.#take(4));
  }

  int64(): number {
    const at = this.#take(8);
    return this.#bytes.readInt32BE(at) * TWO_TO_32 + this.#bytes.readUInt32BE(at + 4);
  }

  float64(): number {
    return this.#bytes.readDoubleBE(this.#take(8));
  }

  uuid(): string {
    const at = this.#take(16);
    return this.#bytes.toString('base64url', at, at + 16);
  }

  /** At most 32 bits: seven in each byte, the lowest first. */
  unsignedVarint(): number {
    let value = 0;
    for (let shift = 0; shift < 35; shift += 7) {
      const byte = this.uint8();
      value += (byte & 0x7f) * 2 ** shift;
      if (byte < 0x80) return value;
    }
    throw new MalformedMessage('a varint is too long');
  }

  /** At most 64 bits, of which numbers above 2^53 lose the lowest. n is stored as 2n, and -n as 2n - 1. */
  signedVarint(): number {
    let byte = this.uint8();
    const isNegative = (byte & 1) === 1;
    let value = (byte & 0x7f) >> 1;
    for (let weight = 0x40; byte >= 0x80; weight *= 0x80) {
      if (weight > TWO_TO_63) throw new MalformedMessage('a varint is too long');
      byte = this.uint8();
      value += (byte & 0x7f) * weight;
    }
    return isNegative ? -value - 1 : value;
  }

  /** Like `signedVarint`, but exact and slow. */
  signedVarlong(): bigint {
    const start = this.#at;
    this.signedVarint();
    const value = this.#bytes
      .subarray(start, this.#at)
      .reduceRight((sum, byte) => (sum << 7n) | BigInt(byte & 0x7f), 0n);
    return BigInt.asIntN(64, (value >> 1n) ^ -(value & 1n));
  }

  /** An unsigned number of up to four bytes, the lowest first. */
  littleEndian(bytes: number): number {
    return this.#bytes.readUIntLE(this.#take(bytes), bytes);
  }

  text(length: number): string {
    const at = this.#take(length);
    return this.#bytes.toString('utf8', at, at + length);
  }

  /** Returns a view of everything that was not read yet, which can still be read. */
  rest(): Uint8Array {
    return this.#bytes.subarray(this.#at);
  }

  /** Returns a view, not a copy. */
  bytes(length: number): Uint8Array {
    const at = this.#take(length);
    return this.#bytes.subarray(at, at + length);
  }

  skip(length: number): void {
    this.#take(length);
  }

  #take(length: number): number {
    const at = this.#at;
    if (length < 0 || length > this.#bytes.length - at) {
      throw new MalformedMessage(
        `expected ${length} bytes at position ${at}, but only ${this.#bytes.length - at} remain`,
      );
    }
    this.#at = at + length;
    return at;
  }
}

export class ByteWriter {
  readonly #chunks: Uint8Array[] = [];
  #buffer = Buffer.allocUnsafe(FIRST_BYTES);
  /** The start of the data that is not in a chunk yet. */
  #start = 0;
  #end = 0;

  int8(value: number): void {
    const at = this.#take(1);
    this.#buffer.writeInt8(value, at);
  }

  int16(value: number): void {
    const at = this.#take(2);
    this.#buffer.writeInt16BE(value, at);
  }

  uint16(value: number): void {
    const at = this.#take(2);
    this.#buffer.writeUInt16BE(value, at);
  }

  int32(value: number): void {
    const at = this.#take(4);
    this.#buffer.writeInt32BE(value, at);
  }

  int64(value: number): void {
    const at = this.#take(8);
    // Reading rounds the largest int64 up to 2^63, and the timestamp of a record is a sum that can exceed the range.
    const bounded = Math.max(-TWO_TO_63, value);
    const isLargest = value >= TWO_TO_63;
    this.#buffer.writeInt32BE(isLargest ? 0x7fff_ffff : Math.floor(bounded / TWO_TO_32), at);
    this.#buffer.writeUInt32BE(isLargest ? 0xffff_ffff : bounded >>> 0, at + 4);
  }

  float64(value: number): void {
    const at = this.#take(8);
    this.#buffer.writeDoubleBE(value, at);
  }

  uuid(value: string): void {
    const at = this.#take(16);
    this.#buffer.write(value, at, 16, 'base64url');
  }

  unsignedVarint(value: number): void {
    let at = this.#take(lengthOfVarint(value));
    let rest = value;
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) at = this.#buffer.writeUInt8((rest % 0x80) + 0x80, at);
    this.#buffer.writeUInt8(rest, at);
  }

  /** See `ByteReader.signedVarint`. */
  signedVarint(value: number): void {
    this.unsignedVarint(zigzag(value));
  }

  /** See `ByteReader.littleEndian`. */
  littleEndian(value: number, bytes: number): void {
    const at = this.#take(bytes);
    this.#buffer.writeUIntLE(value, at, bytes);
  }

  /** The caller passes the length in bytes. */
  text(value: string, length: number): void {
    const at = this.#take(length);
    this.#buffer.write(value, at, length, 'utf8');
  }

  bytes(value: Uint8Array): void {
    if (value.byteLength < MIN_CHUNK_BYTES) {
      const at = this.#take(value.byteLength);
      this.#buffer.set(value, at);
      return;
    }
    this.#endChunk();
    this.#chunks.push(value);
  }

  /** Returns the chunks in order. Nothing may be written afterwards. */
  finish(): readonly Uint8Array[] {
    this.#endChunk();
    return this.#chunks;
  }

  #endChunk(): void {
    if (this.#end > this.#start) this.#chunks.push(this.#buffer.subarray(this.#start, this.#end));
    this.#start = this.#end;
  }

  /** Reserves this many bytes and returns their offset. May replace the buffer. */
  #take(length: number): number {
    if (this.#end + length > this.#buffer.length) this.#grow(length);
    const at = this.#end;
    this.#end = at + length;
    return at;
  }

  #grow(length: number): void {
    const kept = this.#buffer.subarray(this.#start, this.#end);
    const larger = Buffer.allocUnsafe(2 * (kept.length + length) + FIRST_BYTES);
    larger.set(kept);
    this.#buffer = larger;
    this.#start = 0;
    this.#end = kept.length;
  }
}

function lengthOfVarint(value: number): number {
  let length = 1;
  for (let bound = 0x80; value >= bound; bound *= 0x80) length += 1;
  return length;
}

/** See `ByteReader.signedVarlong`. */
export function encodeSignedVarlong(value: bigint): Uint8Array {
  const bytes: number[] = [];
  let rest = BigInt.asUintN(64, (value << 1n) ^ (BigInt.asIntN(64, value) >> 63n));
  for (; rest >= 0x80n; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
  return Uint8Array.of(...bytes, Number(rest));
}

function zigzag(value: number): number {
  return value < 0 ? -2 * value - 1 : 2 * value;
}

export function lengthOfSignedVarint(value: number): number {
  return lengthOfVarint(zigzag(value));
}
