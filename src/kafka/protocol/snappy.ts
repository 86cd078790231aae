/** Reads and writes Snappy, either as one block or in the frames of the Java library, which Kafka's clients use. */
import { ByteReader, ByteWriter, MalformedMessage } from './bytes.ts';
import { DecompressedBytes, viewOf } from './decompressed-bytes.ts';

const FRAMED = Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0]);
/** The magic bytes above and two version numbers. */
const FRAME_HEADER_BYTES = 16;
const FRAME_VERSION = 1;
const BLOCK_BYTES = 32 * 1024;
/** Longer literals have their length in the bytes that follow. */
const LONGEST_SHORT_LITERAL = 60;

/** `likeKafka`: also refuses a wrong length, which is not needed to read the data. */
export function decompressSnappy(bytes: Uint8Array, likeKafka = false): Uint8Array {
  const to = new DecompressedBytes();
  const read = (block: Uint8Array): void => {
    const from = new ByteReader(block);
    const end = to.length + from.unsignedVarint();
    readBlock(viewOf(from.rest()), to);
    if (likeKafka && to.length !== end) throw new MalformedMessage('a Snappy block does not match its declared length');
  };
  if (!FRAMED.equals(bytes.subarray(0, FRAMED.length))) read(bytes);
  else {
    const from = new ByteReader(bytes, FRAME_HEADER_BYTES);
    while (from.left > 0) read(from.bytes(from.int32()));
  }
  return to.finish();
}

/** Writes a frame in which each block is a single literal. */
export function frameSnappy(bytes: Uint8Array): Uint8Array {
  const to = new ByteWriter();
  to.bytes(FRAMED);
  to.int32(FRAME_VERSION);
  to.int32(FRAME_VERSION);
  for (let at = 0; at < bytes.length; at += BLOCK_BYTES) {
    const literal = bytes.subarray(at, at + BLOCK_BYTES);
    const head = new ByteWriter();
    head.unsignedVarint(literal.length);
    head.littleEndian((LONGEST_SHORT_LITERAL + 1) << 2, 1); // the length follows in two bytes
    head.littleEndian(literal.length - 1, 2);
    const block = Buffer.concat([...head.finish(), literal]);
    to.int32(block.length);
    to.bytes(block);
  }
  return Buffer.concat(to.finish());
}

/** A read beyond the end of the block throws a `RangeError`, which `decompress` reports as damage. */
function readBlock(block: DataView, to: DecompressedBytes): void {
  for (let at = 0; at < block.byteLength;) {
    const tag = block.getUint8(at++);
    let length = (tag >> 2) + 1;
    switch (tag & 3) {
      case 0:
        if (length > LONGEST_SHORT_LITERAL) {
          const lengthBytes = length - LONGEST_SHORT_LITERAL;
          length = 1;
          for (let index = 0; index < lengthBytes; index += 1) length += block.getUint8(at++) * 256 ** index;
        }
        to.append(block, at, length);
        at += length;
        break;
      case 1:
        to.repeat(((tag >> 5) << 8) + block.getUint8(at++), ((tag >> 2) & 7) + 4);
        break;
      case 2:
        to.repeat(block.getUint16(at, true), length);
        at += 2;
        break;
      default:
        to.repeat(block.getUint32(at, true), length);
        at += 4;
    }
  }
}
