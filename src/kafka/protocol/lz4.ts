/** Decompresses frames of LZ4. The checksums in them are skipped, since a record batch has its own. */
import { ByteReader, MalformedMessage } from './bytes.js';
import { DecompressedBytes } from './decompressed-bytes.js';

const MAGIC = 0x184d2204;
const HAS_BLOCK_CHECKSUMS = 0x10;
const HAS_CONTENT_SIZE = 0x08;
const HAS_CONTENT_CHECKSUM = 0x04;
const HAS_DICTIONARY = 0x01;
const IS_STORED = 2 ** 31;
/** A length of four bits that continues in the next bytes. */
const CONTINUES = 15;
const SHORTEST_MATCH = 4;

export function decompressLz4(bytes: Uint8Array): Uint8Array {
  const from = new ByteReader(bytes);
  const to = new DecompressedBytes();
  while (from.left > 0) readFrame(from, to);
  return to.finish();
}

function readFrame(from: ByteReader, to: DecompressedBytes): void {
  if (from.littleEndian(4) !== MAGIC) throw new MalformedMessage('the compressed data is not LZ4');
  const flags = from.uint8();
  if ((flags & HAS_DICTIONARY) !== 0) throw new MalformedMessage('LZ4 with a dictionary is not supported');
  from.bytes(1 + ((flags & HAS_CONTENT_SIZE) === 0 ? 0 : 8) + 1); // the size of blocks and of the content, a checksum
  for (let size = from.littleEndian(4); size !== 0; size = from.littleEndian(4)) {
    if (size >= IS_STORED) to.append(from.bytes(size - IS_STORED));
    else readBlock(new ByteReader(from.bytes(size)), to);
    if ((flags & HAS_BLOCK_CHECKSUMS) !== 0) from.bytes(4);
  }
  if ((flags & HAS_CONTENT_CHECKSUM) !== 0) from.bytes(4);
}

function readBlock(from: ByteReader, to: DecompressedBytes): void {
  while (from.left > 0) {
    const token = from.uint8();
    to.append(from.bytes(readLength(from, token >> 4)));
    // The last sequence has no match.
    if (from.left > 0) to.repeat(from.littleEndian(2), readLength(from, token & CONTINUES) + SHORTEST_MATCH);
  }
}

function readLength(from: ByteReader, start: number): number {
  let length = start;
  if (start !== CONTINUES) return length;
  for (let next = 255; next === 255; length += next) next = from.uint8();
  return length;
}
