/** Which messages a leader commits while a change of the in-sync replicas is not settled in the metadata. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import { Leadership } from '../../../../src/kafka/broker/replication/leadership.ts';
import { PartitionLog } from '../../../../src/kafka/broker/log/partition-log.ts';
import type { PartitionState } from '../../../../src/kafka/broker/log/partition-state.ts';
import { HEADER_BYTES } from '../../../../src/kafka/protocol/record-batch.ts';
import { createSharedDisk, createSharedMemory } from '../../../../src/consensus/storage/shared-disk.ts';
import { batchOf, makeBatch } from '../../../../src/kafka/protocol/records.ts';

const test = suite('leadership');
const follower = { id: 2, epoch: 7 };

const state: PartitionState = {
  key: 't:0',
  topicId: 't',
  topic: 't',
  partition: 0,
  leader: 1,
  leaderEpoch: 1,
  storedLeaderEpoch: 1,
  partitionEpoch: 3,
  replicas: [1, 2],
  isr: [1],
  minInsyncReplicas: 1,
  maxMessageBytes: 1_000,
  validation: {
    beforeMaxMs: Infinity,
    afterMaxMs: Infinity,
    maxDecompressedBytes: 1_000,
    compression: null,
    gzipLevel: -1,
  },
  segmentBytes: 1_000,
  segmentMs: 1_000,
  retentionMs: -1,
  retentionBytes: -1,
  stampsOnAppend: false,
  deletes: true,
  compaction: null,
};

const registrations = (isAlive: boolean, epoch = 7) => ({ isAlive: () => isAlive, epochOf: () => epoch });

/** Broker 1 leads, and has proposed to add broker 2 to the ISR. */
function propose() {
  const log = new PartitionLog(createSharedDisk(createSharedMemory()), 'logs/t-0');
  const leadership = new Leadership({ brokerId: 1, log, highWatermark: 0, moved: () => undefined }, state, 0);
  leadership.onFollowerFetch(follower, 0, 0);
  const report = must(leadership.takeIsrReport(0, registrations(true)), 'a report');
  assert.equal(report.isr, [1, 2]);
  leadership.append(makeBatch('a'), { unixMs: 0, transaction: null });
  return { leadership, report };
}

test('a proposed member counts until the metadata shows the result', () => {
  const { leadership, report } = propose();
  assert.is(leadership.takeIsrReport(1_000, registrations(true)), null, 'one report at a time');
  leadership.reportFailed(report, 'StaleEpoch');
  assert.is(leadership.highWatermark, 0, 'something else holds: maybe this');
  leadership.update({ ...state, partitionEpoch: 4, isr: [1, 2] }, 1_000);
  assert.is(leadership.highWatermark, 0);
  leadership.onFollowerFetch(follower, 1, 1_000);
  assert.is(leadership.highWatermark, 1);
});

test('a report of unknown outcome is sent again, and a refused one no longer counts', () => {
  const { leadership, report } = propose();
  leadership.reportFailed(report, 'OutcomeUnknown');
  assert.is(leadership.highWatermark, 0);
  const again = must(leadership.takeIsrReport(1_000, registrations(false)), 'the same report');
  assert.equal(again.isr, [1, 2]);
  leadership.reportFailed(report, 'IneligibleReplica');
  assert.is(leadership.highWatermark, 0, 'an answer to an earlier report');
  leadership.reportFailed(again, 'IneligibleReplica');
  assert.is(leadership.highWatermark, 1);
});

test('a repeated report names the registrations of the first one, whose logs may be lost since', () => {
  const { leadership, report } = propose();
  leadership.reportFailed(report, 'OutcomeUnknown');
  leadership.onFollowerFetch({ ...follower, epoch: 8 }, 0, 1_000);
  const again = must(leadership.takeIsrReport(1_000, registrations(true, 8)), 'the same report');
  assert.equal(again.isrEpochs, [7, 7]);
});

test('a follower that has caught up is checked at once, and again until it is in the ISR', () => {
  const log = new PartitionLog(createSharedDisk(createSharedMemory()), 'logs/t-0');
  let moves = 0;
  const moved = (): void => void (moves += 1);
  const leadership = new Leadership({ brokerId: 1, log, highWatermark: 0, moved }, state, 0);
  leadership.onFollowerFetch(follower, 0, 0);
  leadership.onFollowerFetch(follower, 0, 0);
  assert.is(moves, 1, 'the same again is no news');
  leadership.update({ ...state, partitionEpoch: 4, isr: [1, 2] }, 0);
  leadership.onFollowerFetch({ ...follower, epoch: 8 }, 0, 0);
  assert.is(moves, 1);
});

/** Writes once a second for a minute. The follower always reports the end of the second before. */
function followSteadily(isr: number[]) {
  const log = new PartitionLog(createSharedDisk(createSharedMemory()), 'logs/t-0');
  const leadership = new Leadership(
    { brokerId: 1, log, highWatermark: 0, moved: () => undefined },
    { ...state, isr },
    0,
  );
  const writeAt = (second: number, heard: number) => {
    leadership.append(makeBatch('a'), { unixMs: 0, transaction: null });
    leadership.onFollowerFetch(follower, heard, 1_000 * second);
    return leadership.takeIsrReport(1_000 * second, registrations(true))?.isr ?? [];
  };
  return { leadership, writeAt, reported: Array.from({ length: 60 }, (_, second) => writeAt(second, second)).flat() };
}

test('a follower that is always one fetch behind stays in the ISR, or enters it', () => {
  assert.equal(followSteadily([1, 2]).reported, []);
  assert.equal(followSteadily([1]).reported, [1, 2]);
});

test('after a long silence, a follower has 30 seconds for the next message', () => {
  const { leadership, writeAt } = followSteadily([1, 2]);
  leadership.onFollowerFetch(follower, 60, 60_000);
  assert.equal(
    [1_000, 1_030, 1_031].map((second) => writeAt(second, 60)),
    [[], [], [1]],
  );
});

test('a silent follower stays out of the ISR, although the commit cannot pass it', () => {
  const log = new PartitionLog(createSharedDisk(createSharedMemory()), 'logs/t-0');
  const full = { ...state, isr: [1, 2], minInsyncReplicas: 2 };
  const leadership = new Leadership({ brokerId: 1, log, highWatermark: 0, moved: () => undefined }, full, 0);
  leadership.onFollowerFetch(follower, 0, 0);
  leadership.append(makeBatch('a'), { unixMs: 0, transaction: null });
  assert.is(leadership.takeIsrReport(0, registrations(true)), null);
  assert.equal(leadership.takeIsrReport(31_000, registrations(true))?.isr, [1]);
  leadership.update({ ...full, partitionEpoch: 4, isr: [1] }, 31_000);
  assert.is(leadership.takeIsrReport(32_000, registrations(true)), null);
  leadership.onFollowerFetch(follower, 1, 90_000);
  assert.equal(leadership.takeIsrReport(90_000, registrations(true))?.isr, [1, 2]);
});

test('a batch without a maximum timestamp is found by the time of its messages', () => {
  const log = new PartitionLog(createSharedDisk(createSharedMemory()), 'logs/t-0');
  const leadership = new Leadership({ brokerId: 1, log, highWatermark: 0, moved: () => undefined }, state, 0);
  const batch = makeBatch(batchOf(['a']).subarray(HEADER_BYTES), { timestamp: 500, maxTimestamp: -1 });
  leadership.append(batch, { unixMs: 0, transaction: null });
  assert.is(log.findTime(500)?.offset, 0);
});

test.run();
