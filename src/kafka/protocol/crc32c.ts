/**
 * CRC-32C (Castagnoli), the checksum of Kafka's record batches. Node's zlib has only another polynomial. The loop
 * processes sixteen bytes in each step. It is WebAssembly, which takes a quarter of the time that JavaScript needs.
 */

const POLYNOMIAL = 0x82f6_3b78;
/** One table for each of the sixteen bytes of a step. */
const SLICES = 16;
const TABLE_BYTES = 256 * Int32Array.BYTES_PER_ELEMENT;
/** After the tables comes the input buffer. Data is copied here in parts that fit into the processor's caches. */
const INPUT = SLICES * TABLE_BYTES;
const MAX_INPUT_BYTES = 2 ** 15;

type Run = (start: number, end: number, crc: number) => number;

/** Node's types do not declare it, since browsers' types do. */
declare const WebAssembly: {
  readonly Memory: new (size: { readonly initial: number }) => { readonly buffer: ArrayBuffer };
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object, imports: object) => { readonly exports: { readonly run: Run } };
};

const memory = new WebAssembly.Memory({ initial: 1 });
const table = new Int32Array(memory.buffer, 0, SLICES * 256);
const input = new Uint8Array(memory.buffer, INPUT, MAX_INPUT_BYTES);

for (let byte = 0; byte < 256; byte += 1) {
  let remainder = byte;
  for (let bit = 0; bit < 8; bit += 1) remainder = (remainder >>> 1) ^ (remainder & 1 ? POLYNOMIAL : 0);
  table[byte] = remainder;
}
for (let place = 256; place < table.length; place += 1) {
  const last = table[place - 256] as number;
  table[place] = (last >>> 8) ^ (table[last & 0xff] as number);
}

/**
 * Processes the bytes from `start` to `end`, which must be one or more whole steps. Returns the new remainder, which
 * continues `crc`.
 */
const { run } = new WebAssembly.Instance(new WebAssembly.Module(assemble()), { host: { memory } }).exports;

export function crc32c(bytes: Uint8Array, from = 0, to = bytes.length): number {
  let crc = -1;
  let at = from;
  for (let steps = wholeSteps(to - at); steps > 0; steps = wholeSteps(to - at)) {
    input.set(bytes.subarray(at, at + steps));
    crc = run(INPUT, INPUT + steps, crc);
    at += steps;
  }
  for (; at < to; at += 1) crc = (crc >>> 8) ^ (table[(crc ^ (bytes[at] as number)) & 0xff] as number);
  return (crc ^ -1) >>> 0;
}

function wholeSteps(bytes: number): number {
  return Math.min(bytes - (bytes % SLICES), MAX_INPUT_BYTES);
}

// ------------------------------------------------------------ the loop, in WebAssembly's binary format

function assemble(): Uint8Array<ArrayBuffer> {
  const [I32, I64] = [0x7f, 0x7e];
  const [start, end, crc, low, high] = [0, 1, 2, 3, 4];
  const get = (local: number): number[] => [0x20, local];
  const set = (local: number): number[] => [0x21, local];
  const constant = (value: number): number[] => [0x41, value]; // below 64
  const load = (offset: number): number[] => [...get(start), 0x29, 0, offset]; // i64.load
  const slices = Array.from({ length: SLICES }, (_, byte) => [
    ...get(byte < 8 ? low : high),
    ...[0x42, 8 * (byte % 8), 0x88, 0xa7], // shifted to the right, the lower 32 bits
    ...[0x41, 0xff, 0x01, 0x71, ...constant(2), 0x74], // its last byte, times the size of an entry
    ...[0x28, 2, ...varint((SLICES - 1 - byte) * TABLE_BYTES)], // i32.load
    ...(byte === 0 ? [] : [0x73]), // xor with those before
  ]).flat();
  const code = [
    ...[1, 2, I64], // two locals
    ...[0x03, 0x40], // loop
    ...[...load(0), ...get(crc), 0xad, 0x85, ...set(low)], // with the remainder in its lower half
    ...[...load(8), ...set(high)],
    ...[...slices, ...set(crc)],
    ...[...get(start), ...constant(SLICES), 0x6a, 0x22, start], // start += 16
    ...[...get(end), 0x49, 0x0d, 0, 0x0b], // again while it is below the end
    ...[...get(crc), 0x0b],
  ];
  const section = (id: number, content: readonly number[]): number[] => [id, ...varint(content.length), ...content];
  const text = (value: string): number[] => [value.length, ...Buffer.from(value)];
  return new Uint8Array([
    ...[...Buffer.from('\0asm'), 1, 0, 0, 0],
    ...section(1, [1, 0x60, 3, I32, I32, I32, 1, I32]), // the type of `run`
    ...section(2, [1, ...text('host'), ...text('memory'), 2, 0, 1]),
    ...section(3, [1, 0]),
    ...section(7, [1, ...text('run'), 0, 0]),
    ...section(10, [1, ...varint(code.length), ...code]),
  ]);
}

function varint(value: number): number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...varint(value >>> 7)];
}
