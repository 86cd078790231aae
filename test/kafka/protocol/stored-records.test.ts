/** The records of batches that Apache Kafka has compressed, and copies of batches with some of their records. */
import { readFileSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { HEADER_BYTES, hasRightChecksum, readHeader, stampBatch } from '../../../src/kafka/protocol/record-batch.ts';
import { batchOf, makeBatch } from '../../../src/kafka/protocol/records.ts';
import {
  findTimeIn,
  findUnkeyed,
  keepRecords,
  readStoredRecords,
  type StoredRecord,
} from '../../../src/kafka/protocol/stored-records.ts';

const test = suite('stored records');
const textOf = (bytes: Uint8Array | null): string | null => (bytes === null ? null : Buffer.from(bytes).toString());
const shown = ({ offset, key, value, timestamp }: StoredRecord): unknown => [
  offset,
  textOf(key),
  textOf(value),
  timestamp,
];

/** As `RecordBatches.java` makes them. */
const EXPECTED = Array.from({ length: 200 }, (_, place) => {
  const value = place % 10 === 9 ? null : `value ${place} `.repeat(4 * (place % 50));
  return [place, `key ${place % 7}`, value, 1_000 + place];
});

for (const line of readFileSync('test/kafka/protocol/batches.txt', 'utf8').trimEnd().split('\n')) {
  const [name = '', content = ''] = line.split(' ');
  const batch = Buffer.from(content, 'base64');

  test(`records compressed with ${name} can be read, and some of them kept`, () => {
    const records = readStoredRecords(batch);
    assert.equal(records.map(shown), EXPECTED);
    const some = records.filter(({ offset }) => offset % 3 === 1);
    for (const deleteHorizonMs of [null, 90_000_000_000]) {
      const copy = keepRecords(batch, some, deleteHorizonMs);
      assert.ok(hasRightChecksum(copy));
      assert.equal(readStoredRecords(copy).map(shown), some.map(shown), 'with their timestamps');
      const { baseOffset, lastOffset, count, deleteHorizonMs: stored } = must(readHeader(copy), 'a header');
      assert.equal([baseOffset, lastOffset, count, stored], [0, 199, some.length, deleteHorizonMs]);
    }
  });

  test(`the first record since a time is found in ${name}`, () => {
    const offsets = [0, 1_050, 1_199, 1_200].map((time) => findTimeIn(batch, time, 0)?.offset);
    assert.equal(offsets, [0, 50, 199, undefined]);
    assert.is(findTimeIn(batch, 1_050, 60)?.offset, 60, 'but none before the start of the log');
  });

  test(`damaged ${name} is refused, and never breaks the broker`, () => {
    for (let place = HEADER_BYTES; place < batch.length; place += place < 200 ? 1 : 97) {
      const damaged = Buffer.from(batch);
      damaged[place] = (damaged[place] ?? 0) ^ 0xff;
      assert.ok((findUnkeyed(damaged)?.length ?? 0) <= 200);
    }
  });
}

test('the time at which a leader appended a batch is that of all its records', () => {
  const [line = ''] = readFileSync('test/kafka/protocol/batches.txt', 'utf8').split('\n');
  const batch = Buffer.from(line.split(' ')[1] ?? '', 'base64');
  stampBatch(batch, 5_000);
  assert.equal([...new Set(readStoredRecords(batch).map(({ timestamp }) => timestamp))], [5_000]);
});

test('a batch that cannot be read is found as a whole', () => {
  assert.equal(findTimeIn(makeBatch('noise', { timestamp: 7 }), 5, 0), { offset: 0, timestamp: 7 });
});

test('the places of messages without keys are found', () => {
  assert.equal(findUnkeyed(batchOf([{ key: '', value: null }])), []);
  assert.equal(findUnkeyed(batchOf(['no key', { key: 'a', value: '1' }, 'no key'])), [0, 2]);
  assert.is(findUnkeyed(makeBatch('noise')), null);
});

test('a copy keeps timestamps that a number cannot hold, and those far from its delete horizon', () => {
  const batch = batchOf([{ key: 'k', value: null }]);
  for (const time of [1_797_839_024_320_123_457n, 1_797_839_024_321n]) {
    batch.writeBigInt64BE(time, 27);
    for (const deleteHorizonMs of [90_000_000_000, 9e18]) {
      const [record] = readStoredRecords(keepRecords(batch, readStoredRecords(batch), deleteHorizonMs));
      assert.is(record?.exactTimestamp ?? BigInt(record?.timestamp ?? 0), time);
    }
  }
});

test.run();
