/** The compression of the records in a batch, by the number that its header contains. */
import { constants, gunzipSync, gzipSync } from 'node:zlib';
import { MalformedMessage } from './bytes.js';
import { MAX_DECOMPRESSED_BYTES } from './decompressed-bytes.js';
import { decompressLz4 } from './lz4.js';
import { decompressSnappy } from './snappy.js';
import { decompressZstd } from './zstd.js';

export const UNCOMPRESSED = 0;
export const GZIP = 1;

const DECOMPRESS: readonly ((bytes: Uint8Array) => Uint8Array)[] = [
  (bytes) => bytes,
  (bytes) => gunzipSync(bytes, { maxOutputLength: MAX_DECOMPRESSED_BYTES }),
  decompressSnappy,
  decompressLz4,
  decompressZstd,
];

/** Throws `MalformedMessage` if the data is damaged, too large, or compressed in an unknown way. */
export function decompress(compression: number, bytes: Uint8Array): Uint8Array {
  const known = DECOMPRESS[compression];
  if (known === undefined) throw new MalformedMessage(`unknown compression ${compression}`);
  try {
    return known(bytes);
  } catch (error) {
    throw error instanceof MalformedMessage ? error : new MalformedMessage('damaged compressed data', { cause: error });
  }
}

export function compressGzip(bytes: Uint8Array): Uint8Array {
  return gzipSync(bytes, { level: constants.Z_BEST_SPEED });
}
