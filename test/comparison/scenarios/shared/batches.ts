/** Record batches as producers send them, and with one flaw each. */
import { must } from '../../../../src/base/errors/assert.ts';
import { CODECS } from '../../../../src/kafka/protocol/compression.ts';
import { crc32c } from '../../../../src/kafka/protocol/crc32c.ts';
import { HEADER_BYTES, rewriteBatch } from '../../../../src/kafka/protocol/record-batch.ts';
import { batchOf, type BatchOptions } from '../../../../src/kafka/protocol/records.ts';

/** In the year 2001. Other times are given relative to it. */
export const PAST = 1e12;

export interface GivenBatch {
  /** `time`: added to the batch's timestamp. `size`: -1 is a tombstone. */
  readonly messages: readonly { readonly key: string | null; readonly size: number; readonly time: number }[];
  readonly timestamp: number | 'now';
  readonly codec: number;
  readonly flaw: Flaw | null;
}

type Change = (bytes: Buffer) => Buffer;

const set =
  (at: number, ...values: number[]) =>
  (bytes: Buffer): Buffer =>
    bytes.fill(Buffer.from(values), Math.min(at, bytes.length), Math.min(at + values.length, bytes.length));
const flip = (at: number, bits: number) => (bytes: Buffer) => set(at, (bytes[at] ?? 0) ^ bits)(bytes);
const append =
  (...values: number[]) =>
  (bytes: Buffer): Buffer =>
    Buffer.concat([bytes, Buffer.from(values)]);
const addCount = (count: number, offsets: number) => (bytes: Buffer) => {
  bytes.writeInt32BE(bytes.readInt32BE(57) + count, 57);
  bytes.writeInt32BE(bytes.readInt32BE(23) + offsets, 23);
  return bytes;
};

/** Each is the body of one more record: attributes, timestamp, offset, key, value and headers, as signed varints. */
const ODD_RECORDS = {
  offsetDelta: [0, 0, 40, 2, 107, 2, 118, 0],
  header: [0, 0, 0, 2, 107, 2, 118, 2, 2, 104, 1],
  attributes: [7, 0, 0, 2, 107, 2, 118, 0],
  valueBeyondEnd: [0, 0, 0, 2, 107, 40, 118, 0],
  noHeaderCount: [0, 0, 0, 2, 107, 2, 118],
  negativeHeaderCount: [0, 0, 0, 2, 107, 2, 118, 1],
  missingHeader: [0, 0, 0, 2, 107, 2, 118, 2],
  nullHeaderKey: [0, 0, 0, 2, 107, 2, 118, 2, 1, 1],
  padding: [0, 0, 0, 2, 107, 2, 118, 0, 0],
  longVarint: [0, 0, 128, 128, 128, 128, 128, 0, 2, 107, 2, 118, 0],
};

const OF_RECORDS = {
  recordsCut: (bytes) => bytes.subarray(0, -2),
  bytesAfterRecords: append(0, 0, 0),
  negativeRecordLength: set(0, 1),
  noise: () => Buffer.from('this is no record'),
} satisfies Record<string, Change>;

/** The places are those of the flags, sizes and checksums in the headers of the codecs. */
const OF_FRAME = {
  frameMagic: flip(1, 0x40),
  frameFlag8: flip(4, 0x08),
  frameFlag32: flip(4, 0x20),
  frameByte5: flip(5, 0x80),
  frameByte6: flip(6, 0x10),
  frameVersion: set(11, 0),
  frameLength: flip(20, 0x01),
  frameCut: (bytes) => bytes.subarray(0, -5),
  bytesAfterFrame: append(1, 2, 3, 4, 5, 6, 7, 8),
} satisfies Record<string, Change>;

const OF_HEADER = {
  baseOffset: set(7, 5),
  leaderEpoch: set(12, 0, 0, 0, 9),
  oldMagic: set(16, 1),
  newMagic: set(16, 3),
  control: flip(22, 0x20),
  appendTime: flip(22, 0x08),
  unknownCodec: (bytes) => set(22, (bytes[22] ?? 0) | 7)(bytes),
  moreRecords: addCount(1, 1),
  fewerRecords: addCount(-1, -1),
  moreOffsets: addCount(0, 1),
  noMaxTimestamp: set(35, ...Array<number>(8).fill(255)),
  lateMaxTimestamp: set(35, 0, 0, 9),
  negativeSequence: set(53, 255, 255, 255, 255),
} satisfies Record<string, Change>;

const OF_WHOLE = {
  checksum: flip(18, 1),
  twoBatches: (bytes) => Buffer.concat([bytes, bytes]),
  partOfSecond: (bytes) => Buffer.concat([bytes, bytes.subarray(0, 30)]),
  zerosAfter: append(...Array<number>(20).fill(0)),
  cut: (bytes) => bytes.subarray(0, -1),
  cutHeader: (bytes) => bytes.subarray(0, 30),
  tinyLength: set(8, 0, 0, 0, 5),
  shortLength: (bytes) => set(8, 0, 0, 0, 20)(bytes).subarray(0, 32),
  empty: () => Buffer.alloc(0),
} satisfies Record<string, Change>;

const ALL_FLAWS = { ...ODD_RECORDS, ...OF_RECORDS, ...OF_FRAME, ...OF_HEADER, ...OF_WHOLE };
type Flaw = keyof typeof ALL_FLAWS;
export const FLAWS = Object.keys(ALL_FLAWS) as Flaw[];

export function encode({ messages, timestamp, codec, flaw }: GivenBatch, sender: BatchOptions = {}): Buffer {
  const flawed = <Result>(kinds: Partial<Record<Flaw, (bytes: Buffer) => Result>>, bytes: Buffer): Result | Buffer => {
    const change = flaw === null ? undefined : kinds[flaw];
    return change === undefined ? bytes : change(bytes);
  };
  const base = timestamp === 'now' ? Date.now() : timestamp;
  const written = messages.map(({ key, size, time }) => ({
    key,
    value: size < 0 ? null : 'v'.repeat(size),
    timestamp: base + (timestamp === 'now' ? 0 : time),
  }));
  const plain = batchOf(written, { ...sender, timestamp: base });
  const odd = (ODD_RECORDS as Partial<Record<Flaw, number[]>>)[flaw ?? 'empty'];
  if (odd !== undefined) addCount(1, 1)(plain);
  const records = append(...(odd === undefined ? [] : [2 * odd.length, ...odd]))(plain.subarray(HEADER_BYTES));
  const frame = Buffer.from(must(CODECS[codec], 'a codec').compress(flawed(OF_RECORDS, records), 1));
  const fields = { count: plain.readInt32BE(57), compression: codec, deleteHorizonMs: null };
  const batch = flawed(
    OF_HEADER,
    Buffer.from(rewriteBatch(plain, codec === 0 ? frame : flawed(OF_FRAME, frame), fields)),
  );
  batch.writeUInt32BE(crc32c(batch, 21), 17);
  return flawed(OF_WHOLE, batch);
}
