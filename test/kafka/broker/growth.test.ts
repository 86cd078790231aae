/**
 * Ten times the partitions, segments or aborted transactions cost at most twelve times the work.
 * @alone The steps of code that another file has already run are not all counted.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { PartitionLog } from '../../../src/kafka/broker/log/partition-log.ts';
import { expire } from '../../../src/kafka/broker/log/retention.ts';
import { markerBatch, placeBatch } from '../../../src/kafka/protocol/record-batch.ts';
import { batchOf, makeBatch } from '../../../src/kafka/protocol/records.ts';
import { createSharedDisk, createSharedMemory } from '../../../src/consensus/storage/shared-disk.ts';
import { assertGrowth } from '../../support/runtime/work.ts';

const test = suite('growth of logs');
const SETTINGS = { segmentBytes: 1_000_000, segmentMs: 1_000, retentionMs: -1, retentionBytes: 0 };
const newDisk = () => createSharedDisk(createSharedMemory());

function append(log: PartitionLog, batch: Uint8Array, segmentBytes = SETTINGS.segmentBytes): void {
  placeBatch(batch, log.endOffset, 0);
  log.append(batch, { ...SETTINGS, segmentBytes });
}

const LOADS: Record<string, (count: number) => void> = {
  'partitions that are written, opened and deleted'(count) {
    const disk = newDisk();
    const folders = Array.from({ length: count }, (_, partition) => `logs/t-${partition}`);
    for (const folder of folders) append(new PartitionLog(disk, folder), makeBatch('a'));
    for (const folder of folders) assert.is(new PartitionLog(disk, folder).endOffset, 1);
    for (const folder of folders) disk.remove(folder);
  },
  'segments that are written, read and expired'(count) {
    const log = new PartitionLog(newDisk(), 'logs/t-0');
    while (log.endOffset < count) append(log, makeBatch('a'), 1);
    for (let offset = 0; offset < count; offset += 1) assert.ok(log.read(offset, 1, Infinity).length);
    expire(log, SETTINGS, { unixMs: 0, highWatermark: count, isFull: false });
    assert.is(log.segments.length, 1);
  },
  'transactions that are aborted and read'(count) {
    const log = new PartitionLog(newDisk(), 'logs/t-0');
    const writer = { producerId: 1, producerEpoch: 0 };
    for (let number = 1; number <= count; number += 1) {
      append(log, batchOf(['a'], { ...writer, baseSequence: number, timestamp: 0, isTransactional: true }));
      append(log, markerBatch({ commits: false, number }, writer, 0));
    }
    for (let offset = 0; offset < 2 * count; offset += 2)
      assert.is(log.transactions.abortedWithin(offset, offset + 2).length, 1);
  },
};

for (const [name, load] of Object.entries(LOADS))
  test(name, () =>
    assertGrowth(
      () => load(300),
      () => load(3_000),
      12,
    ),
  );

test.run();
