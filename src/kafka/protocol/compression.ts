/** The compression of the records in a batch, by the number that its header contains. */
import { constants, gunzipSync, gzipSync, inflateRawSync } from 'node:zlib';
import { type ByteReader, MalformedMessage } from './bytes.ts';
import { MAX_DECOMPRESSED_BYTES, ContentTooLarge } from './decompressed-bytes.ts';
import { decompressLz4, frameLz4, readLz4Descriptor } from './lz4.ts';
import { decompressSnappy, frameSnappy } from './snappy.ts';
import { decompressZstd, frameZstd, readZstdMagic } from './zstd.ts';

export const UNCOMPRESSED = 0;
export const GZIP = 1;
export const ZSTD = 4;
const GZIP_MAGIC = 0x1f8b;
const GZIP_HEADER_BYTES = 10;
const GZIP_TRAILER_BYTES = 8;

interface Codec {
  /** As in the setting `compression.type`. */
  readonly name: string;
  readonly decompress: (bytes: Uint8Array, likeKafka: boolean) => Uint8Array;
  /** Only gzip makes the data smaller, and has a level. The others write valid frames of uncompressed blocks. */
  readonly compress: (bytes: Uint8Array, level: number) => Uint8Array;
  /** Reads a few bytes, and throws `MalformedMessage` if Kafka refuses a frame that begins with them. */
  readonly checkStart?: (from: ByteReader) => void;
}

export const CODECS: readonly Codec[] = [
  { name: 'uncompressed', decompress: (bytes) => bytes, compress: (bytes) => bytes },
  { name: 'gzip', decompress: decompressGzip, compress: compressGzip, checkStart: readGzipMagic },
  { name: 'snappy', decompress: decompressSnappy, compress: frameSnappy },
  { name: 'lz4', decompress: decompressLz4, compress: frameLz4, checkStart: (from) => readLz4Descriptor(from, true) },
  { name: 'zstd', decompress: decompressZstd, compress: frameZstd, checkStart: readZstdMagic },
];

/**
 * Throws `MalformedMessage` if the data is damaged, too large, or compressed in an unknown way. `likeKafka`: also if it
 * can be read, but Kafka refuses it.
 */
export function decompress(compression: number, bytes: Uint8Array, likeKafka = false): Uint8Array {
  const codec = CODECS[compression];
  if (codec === undefined) throw new MalformedMessage(`unknown compression ${compression}`);
  try {
    return codec.decompress(bytes, likeKafka);
  } catch (error) {
    if (error instanceof MalformedMessage) throw error;
    const isTooLarge = (error as { readonly code?: unknown }).code === 'ERR_BUFFER_TOO_LARGE';
    if (isTooLarge) throw new ContentTooLarge('compressed data is too large');
    throw new MalformedMessage('damaged compressed data', { cause: error });
  }
}

export function compressGzip(bytes: Uint8Array, level: number = constants.Z_BEST_SPEED): Uint8Array {
  return gzipSync(bytes, { level });
}

/** Java ignores bytes after the data, and Node does not. */
function decompressGzip(bytes: Uint8Array): Uint8Array {
  const limit = { maxOutputLength: MAX_DECOMPRESSED_BYTES };
  try {
    return gunzipSync(bytes, limit);
  } catch (error) {
    if ((error as { readonly code?: unknown }).code !== 'Z_DATA_ERROR') throw error;
    const inflated: unknown = inflateRawSync(bytes.subarray(GZIP_HEADER_BYTES), { ...limit, info: true });
    const { bytesWritten } = (inflated as { readonly engine: { readonly bytesWritten: number } }).engine;
    return gunzipSync(bytes.subarray(0, GZIP_HEADER_BYTES + bytesWritten + GZIP_TRAILER_BYTES), limit);
  }
}

function readGzipMagic(from: ByteReader): void {
  if (from.uint16() !== GZIP_MAGIC) throw new MalformedMessage('the compressed data is not gzip');
}
