/** Reads and writes frames of LZ4. */
import { ByteReader, ByteWriter, MalformedMessage } from './bytes.ts';
import { DecompressedBytes, viewOf } from './decompressed-bytes.ts';
import { xxhash32 } from './xxhash32.ts';

const MAGIC = 0x184d2204;
const VERSION_1 = 0x40;
const HAS_INDEPENDENT_BLOCKS = 0x20;
const HAS_BLOCK_CHECKSUMS = 0x10;
const HAS_CONTENT_SIZE = 0x08;
const HAS_CONTENT_CHECKSUM = 0x04;
const HAS_DICTIONARY = 0x01;
/** The flags that Kafka allows a frame to choose. */
const FREE_FLAGS = HAS_BLOCK_CHECKSUMS | HAS_CONTENT_SIZE | HAS_CONTENT_CHECKSUM;
const DEFAULT_FLAGS = VERSION_1 | HAS_INDEPENDENT_BLOCKS;
/** The values of the byte that gives the largest size of a block, from 64 KiB to 4 MiB. */
const BLOCK_SIZES = [0x40, 0x50, 0x60, 0x70] as const;
const SMALLEST_BLOCK_BYTES = 64 * 1024;
const IS_STORED = 2 ** 31;
/** A length of four bits that continues in the next bytes. */
const CONTINUES = 15;
const SHORTEST_MATCH = 4;

/** `likeKafka`: reads only the first frame, and refuses what Kafka's own reader refuses. */
export function decompressLz4(bytes: Uint8Array, likeKafka = false): Uint8Array {
  const from = new ByteReader(bytes);
  const to = new DecompressedBytes();
  if (likeKafka) readFrame(from, to, true);
  else while (from.left > 0) readFrame(from, to, false);
  return to.finish();
}

/** Writes a frame whose blocks are not compressed. */
export function frameLz4(bytes: Uint8Array): Uint8Array {
  const to = new ByteWriter();
  const descriptor = Uint8Array.of(DEFAULT_FLAGS, BLOCK_SIZES[0]);
  to.littleEndian(MAGIC, 4);
  to.bytes(descriptor);
  to.littleEndian(checksumOf(descriptor), 1);
  for (let at = 0; at < bytes.length; at += SMALLEST_BLOCK_BYTES) {
    const block = bytes.subarray(at, at + SMALLEST_BLOCK_BYTES);
    to.littleEndian(IS_STORED + block.length, 4);
    to.bytes(block);
  }
  to.int32(0);
  return Buffer.concat(to.finish());
}

interface Descriptor {
  readonly flags: number;
  readonly maxBlockBytes: number;
}

export function readLz4Descriptor(from: ByteReader, likeKafka: boolean): Descriptor {
  if (from.littleEndian(4) !== MAGIC) throw new MalformedMessage('the compressed data is not LZ4');
  const start = from.rest();
  const flags = from.uint8();
  const blockSize = from.uint8();
  if ((flags & HAS_DICTIONARY) !== 0) throw new MalformedMessage('LZ4 with a dictionary is not supported');
  if ((flags & HAS_CONTENT_SIZE) !== 0) from.skip(8);
  const descriptor = start.subarray(0, start.length - from.left);
  const checksum = from.uint8();
  if (!likeKafka) return { flags, maxBlockBytes: Infinity };
  const size = BLOCK_SIZES.findIndex((each) => each === blockSize);
  if ((flags & ~FREE_FLAGS) !== DEFAULT_FLAGS || size === -1) {
    throw new MalformedMessage('an LZ4 frame has linked blocks or unknown flags');
  }
  if (checksum !== checksumOf(descriptor))
    throw new MalformedMessage('the header of an LZ4 frame has a wrong checksum');
  return { flags, maxBlockBytes: SMALLEST_BLOCK_BYTES * 4 ** size };
}

function checksumOf(descriptor: Uint8Array): number {
  return (xxhash32(descriptor) >>> 8) & 0xff;
}

/** Kafka does not verify the checksum of the content either. */
function readFrame(from: ByteReader, to: DecompressedBytes, likeKafka: boolean): void {
  const { flags, maxBlockBytes } = readLz4Descriptor(from, likeKafka);
  for (let size = from.littleEndian(4); size % IS_STORED !== 0; size = from.littleEndian(4)) {
    const block = from.bytes(size % IS_STORED);
    const start = to.length;
    if (size >= IS_STORED) to.append(viewOf(block), 0, block.length);
    else readBlock(viewOf(block), to);
    if (Math.max(block.length, to.length - start) > maxBlockBytes) {
      throw new MalformedMessage('an LZ4 block is larger than its frame allows');
    }
    if ((flags & HAS_BLOCK_CHECKSUMS) === 0) continue;
    const checksum = from.littleEndian(4);
    if (likeKafka && checksum !== xxhash32(block)) throw new MalformedMessage('an LZ4 block has a wrong checksum');
  }
  if ((flags & HAS_CONTENT_CHECKSUM) !== 0) from.skip(4);
}

/** A read beyond the end of the block throws a `RangeError`, which `decompress` reports as damage. */
function readBlock(block: DataView, to: DecompressedBytes): void {
  const end = block.byteLength;
  for (let at = 0; at < end;) {
    const token = block.getUint8(at++);
    let literal = token >> 4;
    if (literal === CONTINUES) for (let next = 255; next === 255; literal += next) next = block.getUint8(at++);
    to.append(block, at, literal);
    at += literal;
    // The last sequence has no match.
    if (at === end) return;
    const distance = block.getUint16(at, true);
    at += 2;
    let match = token & CONTINUES;
    if (match === CONTINUES) for (let next = 255; next === 255; match += next) next = block.getUint8(at++);
    to.repeat(distance, match + SHORTEST_MATCH);
  }
}
