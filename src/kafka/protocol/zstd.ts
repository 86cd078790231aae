/**
 * Reads and writes Zstandard frames. For each block, the decompression package moves as much memory as the frame's
 * window, up to 2 GiB. So the frame header is rewritten here, with a window no larger than the content.
 */
import { Decompress } from 'fzstd';
import { ByteReader, ByteWriter, MalformedMessage } from './bytes.js';
import { DecompressedBytes, MAX_DECOMPRESSED_BYTES, ContentTooLarge } from './decompressed-bytes.js';

const MAGIC = 0xfd2fb528;
const IS_SINGLE_SEGMENT = 0x20;
const HAS_CHECKSUM = 0x04;
const DICTIONARY_ID = 0x03;
const CONTENT_SIZE_BYTES = [0, 2, 4, 8] as const;
const MAX_BLOCK_BYTES = 128 * 1024;
const RUN_LENGTH_BLOCK = 1;
/** Frames whose first four bytes match this, except for the lowest four bits, have no content. */
const SKIPPABLE = 0x184d2a50;
/**
 * The memory that the largest allowed content moves when it uses full blocks. Many tiny blocks in a large window would
 * take hours.
 */
const MAX_MOVED_BYTES = (MAX_DECOMPRESSED_BYTES / MAX_BLOCK_BYTES + 1) * MAX_DECOMPRESSED_BYTES;
/** The descriptor of a window that holds one full block. */
const WINDOW_OF_ONE_BLOCK = 7 << 3;
/** The library that Kafka uses refuses larger windows. */
const KAFKA_MAX_WINDOW_BYTES = 2 ** 27;
const RESERVED_FLAG = 0x08;

interface Frame {
  /** The frame with its rewritten header. */
  readonly bytes: Uint8Array;
  readonly movedBytes: number;
  /** Null: the frame does not state it. */
  readonly contentBytes: number | null;
  readonly hasValidHeader: boolean;
}

/** `likeKafka`: also refuses headers that are wrong in fields which are not needed to read the data. */
export function decompressZstd(bytes: Uint8Array, likeKafka = false): Uint8Array {
  const from = new ByteReader(bytes);
  const output = new DecompressedBytes();
  let moved = 0;
  while (from.left > 0) {
    const frame = readFrame(from);
    if (frame === null) continue;
    moved += frame.movedBytes;
    if (moved > MAX_MOVED_BYTES) throw new ContentTooLarge('the compressed data has too many blocks');
    const start = output.length;
    new Decompress((part) => output.append(part)).push(frame.bytes, true);
    const isRight = frame.hasValidHeader && (frame.contentBytes ?? output.length - start) === output.length - start;
    if (likeKafka && !isRight) throw new MalformedMessage('a Zstandard frame has a wrong size, window or flag');
  }
  return output.finish();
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
function readFrame(from: ByteReader): Frame | null {
  const start = from.rest().subarray(0, 4);
  if (!readZstdMagic(from)) {
    from.skip(from.littleEndian(4));
    return null;
  }
  const flags = from.uint8();
  if ((flags & DICTIONARY_ID) !== 0) throw new MalformedMessage('Zstandard with a dictionary is not supported');
  const isSingle = (flags & IS_SINGLE_SEGMENT) !== 0;
  const askedBytes = isSingle ? Infinity : windowBytes(from.uint8());
  const contentBytes = readContentSize(from.bytes(CONTENT_SIZE_BYTES[flags >> 6] || Number(isSingle)));
  const rest = from.rest();
  const count = countBlocks(from);
  if ((flags & HAS_CHECKSUM) !== 0) from.skip(4);
  const blocks = rest.subarray(0, rest.length - from.left);
  const neededBytes = Math.min(askedBytes, count * MAX_BLOCK_BYTES, MAX_DECOMPRESSED_BYTES);
  let window = 0;
  while (windowBytes(window) < neededBytes) window += 1;
  const bytes = Buffer.concat([start, Uint8Array.of(flags & HAS_CHECKSUM, window), blocks]);
  const hasValidHeader =
    (flags & RESERVED_FLAG) === 0 && (contentBytes !== null || askedBytes <= KAFKA_MAX_WINDOW_BYTES);
  return { bytes, movedBytes: count * windowBytes(window), contentBytes, hasValidHeader };
}

/** A field of two bytes counts from 256. */
function readContentSize(field: Uint8Array): number | null {
  if (field.length === 0) return null;
  return field.reduceRight((size, byte) => 256 * size + byte, 0) + (field.length === 2 ? 256 : 0);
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
