/** Small inputs that stand for much: long lists, many records, and values that do not fit into a response. */
import { createHash } from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { mock } from 'node:test';
import zlib, { constants, zstdCompressSync } from 'node:zlib';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { APIS } from '../../../src/kafka/broker/apis/handlers.ts';
import { ByteWriter } from '../../../src/kafka/protocol/bytes.ts';
import { NO_UUID } from '../../../src/kafka/protocol/fields.ts';
import { readRequest, writeRequest } from '../../../src/kafka/protocol/frames.ts';
import { problemOf, readHeader, setMaxTimestamp } from '../../../src/kafka/protocol/record-batch.ts';
import { batchOf, makeBatch } from '../../../src/kafka/protocol/records.ts';
import { describeGroups, offsetFetch, syncGroup } from '../../../src/kafka/protocol/schemas/groups.ts';
import { produce } from '../../../src/kafka/protocol/schemas/records.ts';
import { findUnkeyed, repairMaxTimestamp } from '../../../src/kafka/protocol/stored-records.ts';
import { MalformedMessage } from '../../../src/kafka/protocol/bytes.ts';
import { decompress, ZSTD } from '../../../src/kafka/protocol/compression.ts';
import { ContentTooLarge, MAX_DECOMPRESSED_BYTES } from '../../../src/kafka/protocol/decompressed-bytes.ts';
import { decompressZstd } from '../../../src/kafka/protocol/zstd.ts';

const test = suite('limits of requests and batches');

const LZ4 = 3;

const read = (chunks: readonly Uint8Array[]): unknown => readRequest(Buffer.concat(chunks).subarray(4), APIS).message;
const times = <T>(length: number, item: T): T[] => Array.from({ length }, () => item);
/** A Zstandard frame whose blocks each repeat one byte to 128 KiB. */
const runs = (blocks: number): Buffer => Buffer.from(`28b52ffd0080${'02001061'.repeat(blocks - 1)}03001061`, 'hex');

test('entries, items and bytes are counted over the whole request', () => {
  const groups = (names: string[]): unknown => read(writeRequest(describeGroups, 0, { groups: names }));
  assert.ok(groups(times(50_000, 'g')));
  assert.throws(() => groups(times(50_001, 'g')), /at most 50000/);
  assert.throws(() => groups(times(600, 'g'.repeat(30_000))), /at most 16777216 bytes/);
  const topics = times(500, { name: 't', partitionIndexes: times(400, 0) });
  assert.throws(() => read(writeRequest(offsetFetch, 7, { groupId: 'g', topics, groups: [] })), /at most 200000 items/);
  const assignments = [{ memberId: 'm', assignment: new Uint8Array(2 ** 24) }];
  assert.throws(
    () => read(writeRequest(syncGroup, 0, { groupId: 'g', generationId: 1, memberId: 'm', assignments })),
    /bytes/,
  );
});

test('a Produce request is limited in records and repetitions, but its batches may be large', () => {
  const send = (count: number, records: Uint8Array): unknown => {
    const topicData = times(count, { name: 't', topicId: NO_UUID, partitionData: [{ index: 0, records }] });
    return read(writeRequest(produce, 9, { acks: 1, timeoutMs: 1, topicData }));
  };
  assert.ok(send(17, new Uint8Array(2 ** 20)));
  assert.throws(() => send(18, batchOf(['v'])), /repeated partitions/);
  assert.throws(() => send(3, makeBatch('', { count: 1_000_000 })), /at most 2000000 records/);
  assert.equal(
    [1_000_000, 1_000_001].map((count) => problemOf(makeBatch('', { count }))),
    [null, 'invalid'],
  );
});

test('only the first records without a key are named', () => {
  assert.is(findUnkeyed(batchOf(times(500, 'v')))?.length, 100);
  assert.is(findUnkeyed(new Uint8Array(5)), null);
});

test('values that do not fit their field are written as the nearest that does', () => {
  const writer = new ByteWriter();
  writer.int64(2 ** 63);
  assert.is(Buffer.concat(writer.finish()).readBigInt64BE(), 2n ** 63n - 1n);
  const { groups } = read(writeRequest(describeGroups, 0, { groups: ['x'.repeat(40_000)] })) as { groups: string[] };
  assert.is(groups[0]?.length, 32_767);
});

test('Zstandard with many tiny blocks in a large window is read, and too much content is refused', () => {
  const frame = (blocks: number): string => `28b52ffd0080${'08000061'.repeat(blocks - 1)}09000062`;
  const unpack = (hex: string): string => Buffer.from(decompressZstd(Buffer.from(hex, 'hex'))).toString();
  assert.is(unpack(`${frame(2)}502a4d1801000000ff${frame(3)}`), 'abaab');
  assert.is(unpack(frame(1) + frame(100_000)).length, 100_001);
  assert.is(decompressZstd(runs(512)).length, MAX_DECOMPRESSED_BYTES);
  assert.throws(
    () => decompress(ZSTD, runs(513)),
    (error: unknown) => error instanceof ContentTooLarge,
  );
  assert.is(unpack(frame(2)), 'ab');
});

/** Returns the text and the number of decoders, each of which gets only what `limit` leaves of its input. */
function decodeWith(frames: Uint8Array, likeKafka: boolean, limit = (input: Buffer) => input): [string, number] {
  const real = zlib.zstdDecompressSync;
  const decoder = mock.method(zlib, 'zstdDecompressSync', (input: Uint8Array, options: object) =>
    real(limit(Buffer.from(input)), options),
  );
  syncBuiltinESMExports();
  try {
    return [Buffer.from(decompress(ZSTD, frames, likeKafka)).toString(), decoder.mock.callCount()];
  } finally {
    decoder.mock.restore();
    syncBuiltinESMExports();
  }
}

test('many Zstandard frames share one decoder, also between empty and skippable ones', () => {
  const skippable = Buffer.from('502a4d1801000000ff', 'hex');
  const some = Buffer.concat([
    skippable,
    zstdCompressSync('a'),
    zstdCompressSync(''),
    zstdCompressSync('bc'),
    skippable,
  ]);
  for (const likeKafka of [false, true]) {
    assert.equal(decodeWith(Buffer.concat(times(10_000, some)), likeKafka), ['abc'.repeat(10_000), 1]);
    assert.is(decodeWith(skippable, likeKafka)[0], '');
  }
});

test('no Zstandard frame is lost if a decoder stops after the first, as that of Node 26.0 does', () => {
  const frames = Buffer.concat(['a', 'bc', 'def'].map((text) => zstdCompressSync(text)));
  const firstFrame = (input: Buffer) => {
    const next = input.indexOf(input.subarray(0, 4), 1);
    return next === -1 ? input : input.subarray(0, next);
  };
  for (const likeKafka of [false, true]) assert.equal(decodeWith(frames, likeKafka, firstFrame), ['abcdef', 3]);
});

test('the limit of the content holds for all Zstandard frames together', () => {
  assert.is(decompress(ZSTD, Buffer.concat([runs(256), runs(256)])).length, MAX_DECOMPRESSED_BYTES);
  assert.throws(
    () => decompress(ZSTD, Buffer.concat([runs(256), runs(256), Buffer.from('28b52ffd008009000062', 'hex')])),
    (error: unknown) => error instanceof ContentTooLarge,
  );
});

test('Zstandard may refer back to the start of a frame with many blocks', () => {
  for (const outputLength of [100_000, 300_000, 2_500_000]) {
    const noise = createHash('shake128', { outputLength }).digest();
    const content = Buffer.concat([noise, noise]);
    const params = { [constants.ZSTD_c_windowLog]: 23, [constants.ZSTD_c_enableLongDistanceMatching]: 1 };
    const frame = zstdCompressSync(content, { params });
    assert.ok(frame.length < 1.1 * outputLength, 'the second half refers to the first');
    assert.ok(content.equals(decompressZstd(frame)));
  }
});

test('a Zstandard frame with a wrong checksum or size is refused like Kafka does, but stays readable', () => {
  for (const hex of ['28b52ffd04380900006100000000', '28b52ffd200509000061']) {
    const frame = Buffer.from(hex, 'hex');
    assert.is(Buffer.from(decompressZstd(frame)).toString(), 'a');
    assert.throws(() => decompress(ZSTD, frame, true), /damaged/);
  }
});

test('LZ4 repeats parts of any length and distance, and refuses a block that is cut off', () => {
  const literal = Buffer.from(Array.from({ length: 200 }, (_, index) => index));
  const frame = (block: number[]): Uint8Array =>
    Uint8Array.of(0x04, 0x22, 0x4d, 0x18, 0x60, 0x40, 0x82, block.length, 0, 0, 0, ...block, 0, 0, 0, 0);
  for (let distance = 1; distance <= literal.length; distance += 1) {
    for (const length of [19, 24, 25, 128, 129, 250]) {
      const block = [0xff, literal.length - 15, ...literal, distance, 0, length - 19, 0x10, 7];
      const repeated = Buffer.alloc(length, literal.subarray(-distance));
      assert.ok(Buffer.concat([literal, repeated, Buffer.of(7)]).equals(decompress(LZ4, frame(block), true)));
    }
  }
  for (const block of [[0x20, 1], [0x10, 1, 1], [0xf0], [0x1f, 1, 1, 0], [0x10, 1, 2, 0]])
    assert.throws(
      () => decompress(LZ4, frame(block)),
      (error: unknown) => error instanceof MalformedMessage,
    );
});

test('a missing or impossible maximum timestamp is computed from the records', () => {
  const whole = batchOf([1_000, 3_000, 2_000].map((timestamp) => ({ key: null, value: 'v', timestamp })));
  for (const given of [-1, 0, 999, 3_000]) {
    const batch = Buffer.from(whole);
    setMaxTimestamp(batch, given);
    repairMaxTimestamp(batch);
    assert.ok(batch.equals(whole), `from ${given}`);
  }
  const unreadable = makeBatch('noise', { timestamp: 7, maxTimestamp: -1 });
  repairMaxTimestamp(unreadable);
  assert.equal([readHeader(unreadable)?.maxTimestamp, problemOf(unreadable)], [7, null]);
});

test.run();
