/** The frames that the broker writes, and those that Apache Kafka has written. */
import { readFileSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { CODECS, decompress } from '../../../src/kafka/protocol/compression.ts';
import { HEADER_BYTES, readHeader } from '../../../src/kafka/protocol/record-batch.ts';
import { xxhash32 } from '../../../src/kafka/protocol/xxhash32.ts';

const test = suite('compression');

test('XXH32 has the published values', () => {
  const texts = ['', 'a', 'abc', 'Nobody inspects the spammish repetition'];
  assert.equal(
    texts.map((text) => xxhash32(Buffer.from(text))),
    [0x02cc5d05, 0x550d7456, 0x32d153ff, 0xe2293b2f],
  );
});

test('each codec reads its own frames, with one block or several', () => {
  for (const [number, { name, compress }] of CODECS.entries()) {
    for (const length of [1, 131_072, 300_001]) {
      const bytes = Buffer.alloc(length, 'some text');
      assert.ok(bytes.equals(decompress(number, compress(bytes, 1), true)), `${name}, ${length} bytes`);
    }
  }
});

test('the frames of Apache Kafka pass its own checks here too', () => {
  for (const line of readFileSync('test/kafka/protocol/batches.txt', 'utf8').trimEnd().split('\n')) {
    const batch = Buffer.from(line.split(' ')[1] ?? '', 'base64');
    assert.ok(decompress(must(readHeader(batch), 'a batch').compression, batch.subarray(HEADER_BYTES), true));
  }
});

test.run();
