/**
 * Decompresses frames of Zstandard. For each block, the package that does it moves as much memory as the frame asks
 * for, up to 2 GiB. So the frame gets a new header here, with a window that is not larger than its content.
 */
import { Decompress } from 'fzstd';
import { ByteReader, MalformedMessage } from './bytes.js';
import { DecompressedBytes, MAX_DECOMPRESSED_BYTES } from './decompressed-bytes.js';

const MAGIC = 0xfd2fb528;
const IS_SINGLE_SEGMENT = 0x20;
const HAS_CHECKSUM = 0x04;
const DICTIONARY_ID = 0x03;
const CONTENT_SIZE_BYTES = [0, 2, 4, 8] as const;
const MAX_BLOCK_BYTES = 128 * 1024;
const RUN_LENGTH_BLOCK = 1;
/** Frames whose first four bytes match this, except for the lowest four bits, have no content. */
const SKIPPABLE = 0x184d2a50;
/** What the largest content moves in full blocks. Many tiny blocks in a large window would take hours. */
const MAX_MOVED_BYTES = (MAX_DECOMPRESSED_BYTES / MAX_BLOCK_BYTES + 1) * MAX_DECOMPRESSED_BYTES;

export function decompressZstd(bytes: Uint8Array): Uint8Array {
  const from = new ByteReader(bytes);
  const output = new DecompressedBytes();
  let moved = 0;
  while (from.left > 0) {
    const frame = readFrame(from);
    if (frame === null) continue;
    moved += frame.movedBytes;
    if (moved > MAX_MOVED_BYTES) throw new MalformedMessage('the compressed data has too many blocks');
    new Decompress((part) => output.append(part)).push(frame.bytes, true);
  }
  return output.finish();
}

/** Returns the next frame with its new header, or null if it has no content. */
function readFrame(from: ByteReader): { readonly bytes: Uint8Array; readonly movedBytes: number } | null {
  const start = from.rest().subarray(0, 4);
  const magic = from.littleEndian(4);
  if ((magic & ~0xf) === SKIPPABLE) {
    from.skip(from.littleEndian(4));
    return null;
  }
  if (magic !== MAGIC) throw new MalformedMessage('the compressed data is not Zstandard');
  const flags = from.uint8();
  if ((flags & DICTIONARY_ID) !== 0) throw new MalformedMessage('Zstandard with a dictionary is not supported');
  const isSingle = (flags & IS_SINGLE_SEGMENT) !== 0;
  const askedBytes = isSingle ? Infinity : windowBytes(from.uint8());
  from.bytes(CONTENT_SIZE_BYTES[flags >> 6] || Number(isSingle));
  const rest = from.rest();
  const count = countBlocks(from);
  if ((flags & HAS_CHECKSUM) !== 0) from.skip(4);
  const blocks = rest.subarray(0, rest.length - from.left);
  const neededBytes = Math.min(askedBytes, count * MAX_BLOCK_BYTES, MAX_DECOMPRESSED_BYTES);
  let window = 0;
  while (windowBytes(window) < neededBytes) window += 1;
  const bytes = Buffer.concat([start, Uint8Array.of(flags & HAS_CHECKSUM, window), blocks]);
  return { bytes, movedBytes: count * windowBytes(window) };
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
