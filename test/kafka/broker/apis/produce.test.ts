/** What a broker does with batches that Apache Kafka refuses or changes. The comparison covers strict brokers. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import { ErrorCode } from '../../../../src/kafka/protocol/error-codes.ts';
import { NO_UUID } from '../../../../src/kafka/protocol/fields.ts';
import { readHeader } from '../../../../src/kafka/protocol/record-batch.ts';
import { produce } from '../../../../src/kafka/protocol/schemas/records.ts';
import { readStoredRecords } from '../../../../src/kafka/protocol/stored-records.ts';
import { encode, PAST, type GivenBatch } from '../../../comparison/scenarios/shared/batches.ts';
import { BrokerNetwork } from '../broker-network.ts';

const test = suite('produce');
const GZIP = 1;
const LZ4 = 3;
const ZSTD = 4;

function batch(changes: Partial<GivenBatch> = {}, size = 5): Buffer {
  return encode({ messages: [{ key: 'k', size, time: 0 }], timestamp: 1_000, codec: 0, flaw: null, ...changes });
}

function write(batches: readonly Buffer[], { config = {}, version = 9, strict = false } = {}) {
  const network = new BrokerNetwork(0);
  network.strict = strict;
  network.start(1);
  network.createTopic('t', 1, 1, config);
  network.settle();
  const topicData = [{ name: 't', topicId: NO_UUID, partitionData: batches.map((records) => ({ index: 0, records })) }];
  const { responses } = network.ask(1, produce, { acks: -1, timeoutMs: 1_000, topicData }, { version });
  return {
    errors: responses[0]?.partitionResponses.map(({ errorCode }) => errorCode),
    rules: network
      .broker(1)
      .findings.list()
      .map(({ rule }) => rule),
    stored: must(network.replica(1, 't'), 'a replica').log.read(0, 1e9, Infinity),
  };
}

test('without strict, a batch that Kafka refuses is stored, and is a finding', () => {
  const producer = { producerId: 7, producerEpoch: 0, baseSequence: -1 };
  const cases = [
    ['timestamp-out-of-range', [batch({ timestamp: PAST })], {}],
    [
      'timestamp-out-of-range',
      [batch({ timestamp: 0 })],
      { config: { extra: { 'message.timestamp.before.max.ms': '10' } } },
    ],
    ['batch-base-offset', [batch({ flaw: 'baseOffset' })], {}],
    [
      'negative-sequence',
      [encode({ messages: [{ key: 'k', size: 1, time: 0 }], timestamp: 1, codec: 0, flaw: null }, producer)],
      {},
    ],
    ['malformed-records', [batch({ flaw: 'moreRecords' })], {}],
    ['malformed-compression', [batch({ codec: LZ4, flaw: 'frameFlag32' })], {}],
    ['malformed-compression', [batch({ flaw: 'unknownCodec' })], {}],
    ['batch-above-segment', [batch()], { config: { segmentBytes: 20 } }],
    ['zstd-in-old-version', [batch({ codec: ZSTD })], { version: 6 }],
    ['repeated-partition', [batch(), batch()], {}],
  ] as const;
  for (const [rule, batches, options] of cases) {
    const { errors, rules, stored } = write(batches, options);
    assert.equal([errors, rules, stored.length], [batches.map(() => 0), [rule], Buffer.concat(batches).length]);
  }
});

test('valid batches cause no finding, and keep their codec without strict', () => {
  for (let codec = 0; codec <= ZSTD; codec += 1) {
    const { rules, stored } = write([batch({ codec })], { config: { compressionType: 'lz4' } });
    assert.equal([rules, readHeader(stored)?.compression], [[], codec]);
  }
});

test('a strict broker checks the size again after recompressing, and counts frames as if they were compressed', () => {
  const sendTo = (compressionType: string) =>
    write([batch({ codec: GZIP }, 5_000)], {
      strict: true,
      config: { compressionType, extra: { 'max.message.bytes': '1000' } },
    });
  assert.equal(sendTo('uncompressed').errors, [ErrorCode.MESSAGE_TOO_LARGE]);
  const { stored } = sendTo('zstd');
  assert.equal([readHeader(stored)?.compression, readStoredRecords(stored)[0]?.value?.length], [ZSTD, 5_000]);
});

test('a strict broker compresses with the level of the topic', () => {
  const sizeAt = (level: string): number => {
    const config = { compressionType: 'gzip', extra: { 'compression.gzip.level': level } };
    return write([batch({}, 100_000)], { strict: true, config }).stored.length;
  };
  assert.ok(sizeAt('9') < sizeAt('1'));
});

test.run();
