/** What a broker checks of a batch, and what it writes into one. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { crc32c } from '../../../src/kafka/protocol/crc32c.ts';
import {
  problemOf,
  hasRightChecksum,
  placeBatch,
  readHeader,
  stampBatch,
} from '../../../src/kafka/protocol/record-batch.ts';
import { makeBatch } from '../../../src/kafka/protocol/records.ts';

const test = suite('record batch');

test('the checksum is CRC-32C', () => {
  // The check value of the algorithm, and RFC 3720 B.4.
  assert.is(crc32c(Buffer.from('123456789')), 0xe306_9283);
  assert.is(crc32c(new Uint8Array(32)), 0x8a91_36aa);
  assert.is(crc32c(new Uint8Array(32).fill(255)), 0x62a8_ab43);
});

test('the checksum of any length from any place is that of the definition', () => {
  const bytes = Uint8Array.from({ length: 70_000 }, (_, place) => (place * 31 + (place >> 7)) & 0xff);
  const defined = (from: number, to: number): number => {
    let crc = -1;
    for (const byte of bytes.subarray(from, to)) {
      crc ^= byte;
      for (let bit = 0; bit < 8; bit += 1) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f6_3b78 : 0);
    }
    return (crc ^ -1) >>> 0;
  };
  for (const length of [0, 1, 15, 16, 17, 31, 33, 32_767, 32_768, 32_769, 65_553]) {
    for (const from of [0, 3]) assert.is(crc32c(bytes, from, from + length), defined(from, from + length), `${length}`);
  }
});

test('a valid batch has no fault; damage, a wrong count and other data do', () => {
  const batch = makeBatch('content', { count: 2 });
  assert.is(problemOf(batch), null);
  const changed = (place: number, value: number): Buffer => {
    const copy = Buffer.from(batch);
    copy.writeUInt8(value, place);
    return copy;
  };
  assert.is(problemOf(changed(batch.length - 1, 0)), 'corrupt');
  assert.is(problemOf(changed(16, 1)), 'oldFormat');
  assert.is(problemOf(changed(16, 3)), 'corrupt');
  assert.is(problemOf(batch.subarray(0, batch.length - 1)), 'invalid');
  assert.is(problemOf(batch.subarray(0, 30)), 'invalid');
  assert.is(problemOf(Buffer.concat([batch, batch])), 'invalid', 'one for each partition');
  const miscounted = changed(60, 3);
  miscounted.writeUInt32BE(crc32c(miscounted, 21), 17);
  assert.is(problemOf(miscounted), 'invalid');
});

test('its place in the log needs no new checksum, the time of its arrival does', () => {
  const batch = makeBatch('content', { count: 3, timestamp: 5 });
  placeBatch(batch, 2 ** 33 + 7, 4);
  const { baseOffset, lastOffset, leaderEpoch } = must(readHeader(batch), 'a header');
  assert.equal([baseOffset, lastOffset, leaderEpoch], [2 ** 33 + 7, 2 ** 33 + 9, 4]);
  assert.ok(hasRightChecksum(batch));
  stampBatch(batch, 1_797_839_024_320);
  assert.is(readHeader(batch)?.maxTimestamp, 1_797_839_024_320);
  assert.ok(hasRightChecksum(batch));
});

test('a batch can be made with the largest time and producer id, which reading rounds up', () => {
  const batch = makeBatch('content', { timestamp: 2 ** 63, producerId: 2 ** 63 });
  for (const at of [27, 35, 43]) assert.is(batch.readBigInt64BE(at), 2n ** 63n - 1n);
});

test.run();
