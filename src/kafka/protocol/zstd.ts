/** Reads and writes Zstandard frames. */
import { zstdDecompressSync } from 'node:zlib';
import { ByteReader, ByteWriter, MalformedMessage } from './bytes.ts';
import { DecompressedBytes, MAX_DECOMPRESSED_BYTES, viewOf } from './decompressed-bytes.ts';

const MAGIC = 0xfd2fb528;
const IS_SINGLE_SEGMENT = 0x20;
const HAS_CHECKSUM = 0x04;
const DICTIONARY_ID = 0x03;
const CONTENT_SIZE_BYTES = [0, 2, 4, 8] as const;
const MAX_BLOCK_BYTES = 128 * 1024;
const RUN_LENGTH_BLOCK = 1;
/** Frames whose first four bytes match this, except for the lowest four bits, have no content. */
const SKIPPABLE = 0x184d2a50;
/** The descriptor of a window that holds one full block. */
const WINDOW_OF_ONE_BLOCK = 7 << 3;
/** The library that Kafka uses refuses larger windows. */
const KAFKA_MAX_WINDOW_BYTES = 2 ** 27;
const DECODER_OPTIONS = { maxOutputLength: MAX_DECOMPRESSED_BYTES, info: true };

/** The result of a call with `info`. `bytesWritten` is the input that it has consumed. */
interface Decoded {
  readonly buffer: Uint8Array;
  readonly engine: { readonly bytesWritten: number };
}

interface Frame {
  readonly blocks: Uint8Array;
  readonly blockCount: number;
}

/**
 * `likeKafka`: also refuses a frame that is wrong in fields which are not needed to read the data. A lenient broker may
 * have stored such a frame, so other readers get its blocks under a plain header.
 */
export function decompressZstd(bytes: Uint8Array, likeKafka = false): Uint8Array {
  const from = new ByteReader(bytes);
  const plain = new ByteWriter();
  while (from.left > 0) {
    const frame = readFrame(from, likeKafka);
    if (frame === null || likeKafka) continue;
    plain.littleEndian(MAGIC, 4);
    plain.bytes(Uint8Array.of(0, windowFor(frame.blockCount)));
    plain.bytes(frame.blocks);
  }
  return decodeFrames(likeKafka ? bytes : Buffer.concat(plain.finish()));
}

/** A decoder costs far more than a small frame, so one gets all frames. Node 26.0 stops after the first. */
function decodeFrames(frames: Uint8Array): Uint8Array {
  let joined: DecompressedBytes | undefined;
  for (let rest = frames; rest.length > 0;) {
    const { buffer, engine } = zstdDecompressSync(rest, DECODER_OPTIONS) as unknown as Decoded;
    if (engine.bytesWritten === 0) throw new MalformedMessage('damaged compressed data');
    rest = rest.subarray(engine.bytesWritten);
    if (joined === undefined && rest.length === 0) return buffer;
    (joined ??= new DecompressedBytes()).append(viewOf(buffer), 0, buffer.length);
  }
  return joined?.finish() ?? new Uint8Array();
}

/** The descriptor of the smallest window that holds these blocks. The decoder's time grows with the window. */
function windowFor(blockCount: number): number {
  const blocks = Math.min(blockCount, MAX_DECOMPRESSED_BYTES / MAX_BLOCK_BYTES);
  return WINDOW_OF_ONE_BLOCK + (Math.ceil(Math.log2(blocks)) << 3);
}

/** Writes a frame whose blocks are not compressed. `bytes` must not be empty. */
export function frameZstd(bytes: Uint8Array): Uint8Array {
  const to = new ByteWriter();
  to.littleEndian(MAGIC, 4);
  to.bytes(Uint8Array.of(0, WINDOW_OF_ONE_BLOCK));
  for (let at = 0; at < bytes.length; at += MAX_BLOCK_BYTES) {
    const block = bytes.subarray(at, at + MAX_BLOCK_BYTES);
    to.littleEndian((block.length << 3) | Number(at + block.length === bytes.length), 3);
    to.bytes(block);
  }
  return Buffer.concat(to.finish());
}

/** Returns false for a frame without content. */
export function readZstdMagic(from: ByteReader): boolean {
  const magic = from.littleEndian(4);
  if (magic === MAGIC || (magic & ~0xf) === SKIPPABLE) return magic === MAGIC;
  throw new MalformedMessage('the compressed data is not Zstandard');
}

/** Returns the next frame, or null if it has no content. */
function readFrame(from: ByteReader, likeKafka: boolean): Frame | null {
  if (!readZstdMagic(from)) {
    from.skip(from.littleEndian(4));
    return null;
  }
  const flags = from.uint8();
  if ((flags & DICTIONARY_ID) !== 0) throw new MalformedMessage('Zstandard with a dictionary is not supported');
  const isSingle = (flags & IS_SINGLE_SEGMENT) !== 0;
  const askedBytes = isSingle ? 0 : windowBytes(from.uint8());
  const sizeBytes = CONTENT_SIZE_BYTES[flags >> 6] || Number(isSingle);
  if (likeKafka && sizeBytes === 0 && askedBytes > KAFKA_MAX_WINDOW_BYTES)
    throw new MalformedMessage('the window of a Zstandard frame is too large');
  from.skip(sizeBytes);
  const rest = from.rest();
  const blockCount = countBlocks(from);
  const blocks = rest.subarray(0, rest.length - from.left);
  if ((flags & HAS_CHECKSUM) !== 0) from.skip(4);
  return { blocks, blockCount };
}

/** The upper five bits are an exponent, and the others add eighths. */
function windowBytes(descriptor: number): number {
  return 2 ** (10 + (descriptor >> 3)) * (1 + (descriptor & 7) / 8);
}

function countBlocks(from: ByteReader): number {
  for (let count = 1; ; count += 1) {
    const header = from.littleEndian(3);
    from.skip(((header >> 1) & 3) === RUN_LENGTH_BLOCK ? 1 : header >> 3);
    if ((header & 1) !== 0) return count;
  }
}
