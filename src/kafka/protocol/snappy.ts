/** Decompresses Snappy, either as one block or in the frames of the Java library, which Kafka's clients use. */
import { ByteReader } from './bytes.js';
import { DecompressedBytes } from './decompressed-bytes.js';

const FRAMED = Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0]);
/** The mark above and two version numbers. */
const FRAME_HEADER_BYTES = 16;
/** Longer literals have their length in the bytes that follow. */
const LONGEST_SHORT_LITERAL = 60;

export function decompressSnappy(bytes: Uint8Array): Uint8Array {
  const to = new DecompressedBytes();
  if (FRAMED.compare(bytes, 0, FRAMED.length) !== 0) readBlock(new ByteReader(bytes), to);
  else {
    const from = new ByteReader(bytes, FRAME_HEADER_BYTES);
    while (from.left > 0) readBlock(new ByteReader(from.bytes(from.int32())), to);
  }
  return to.finish();
}

function readBlock(from: ByteReader, to: DecompressedBytes): void {
  from.unsignedVarint(); // the decompressed length
  while (from.left > 0) {
    const tag = from.uint8();
    const length = (tag >> 2) + 1;
    switch (tag & 3) {
      case 0:
        to.append(
          from.bytes(length <= LONGEST_SHORT_LITERAL ? length : from.littleEndian(length - LONGEST_SHORT_LITERAL) + 1),
        );
        break;
      case 1:
        to.repeat(((tag >> 5) << 8) + from.uint8(), ((tag >> 2) & 7) + 4);
        break;
      case 2:
        to.repeat(from.littleEndian(2), length);
        break;
      default:
        to.repeat(from.littleEndian(4), length);
    }
  }
}
