/**
 * Runs the reference decoder of Zstandard, as WebAssembly from the package zstddec. The package's own class starts
 * asynchronously and hides errors, so this module instantiates the binary that the package embeds.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { must } from '../../base/errors/assert.js';
import { messageOf } from '../../base/errors/errors.js';
import { MalformedMessage } from './bytes.js';
import { ContentTooLarge, MAX_DECOMPRESSED_BYTES } from './decompressed-bytes.js';

interface Decoder {
  readonly memory: { readonly buffer: ArrayBuffer };
  malloc(bytes: number): number;
  free(address: number): void;
  /** Returns the size of the content, or a negative error code. */
  ZSTD_decompress(to: number, capacity: number, from: number, bytes: number): number;
}

/** Node's types do not declare it. */
declare const WebAssembly: {
  readonly Module: new (binary: Uint8Array) => object;
  readonly Instance: new (module: object, imports: object) => { readonly exports: Decoder };
};

const DESTINATION_TOO_SMALL = -70;
/** The base64 string that begins with the magic number of WebAssembly. */
const EMBEDDED_BINARY = /"(AGFzbQ[^"]+)"/;

let compiled: object | undefined;
let idle: Decoder | undefined;

function createDecoder(): Decoder {
  if (compiled === undefined) {
    const require = createRequire(import.meta.url);
    const source = readFileSync(require.resolve('zstddec'), 'latin1');
    compiled = new WebAssembly.Module(Buffer.from(must(EMBEDDED_BINARY.exec(source)?.[1], 'a binary'), 'base64'));
  }
  return new WebAssembly.Instance(compiled, { env: { emscripten_notify_memory_growth: () => undefined } }).exports;
}

/** The data may be valid, so the error must not call it damaged. */
function createOrExplain(): Decoder {
  try {
    return createDecoder();
  } catch (error) {
    const advice = 'Run Node without --jitless and without a limit on virtual memory, or use another compression.';
    throw new ContentTooLarge(`zstd needs WebAssembly, which this process cannot run (${messageOf(error)}). ${advice}`);
  }
}

/** Decodes complete frames in one pass, which needs no window. `maxBytes`: the most that their blocks can hold. */
export function decodeFrames(frames: Uint8Array, maxBytes: number): Uint8Array {
  const decoder = idle ?? createOrExplain();
  idle = undefined;
  const memoryBytes = decoder.memory.buffer.byteLength;
  const capacity = Math.min(maxBytes, MAX_DECOMPRESSED_BYTES);
  const from = decoder.malloc(frames.length + capacity);
  if (from === 0) throw new ContentTooLarge('compressed data is too large');
  const to = from + frames.length;
  const memory = new Uint8Array(decoder.memory.buffer);
  memory.set(frames, from);
  const size = decoder.ZSTD_decompress(to, capacity, from, frames.length);
  decoder.free(from);
  // The memory of WebAssembly never shrinks, so a decoder that has grown is left to the garbage collector.
  if (decoder.memory.buffer.byteLength === memoryBytes) idle = decoder;
  if (size === DESTINATION_TOO_SMALL && capacity < maxBytes) throw new ContentTooLarge('compressed data is too large');
  if (size < 0) throw new MalformedMessage('damaged compressed data');
  return Buffer.from(new Uint8Array(decoder.memory.buffer, to, size));
}
