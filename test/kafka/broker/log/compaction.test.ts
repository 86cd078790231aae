/** Compaction: which messages stay, what remains known of producers and leader epochs, and crashes at any moment. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import { cleanLog } from '../../../../src/kafka/broker/log/cleaning.ts';
import { compactionEnd, type CompactionOptions } from '../../../../src/kafka/broker/log/compaction.ts';
import { LogCleaner } from '../../../../src/kafka/broker/log-cleaner.ts';
import { PartitionLog } from '../../../../src/kafka/broker/log/partition-log.ts';
import type { Replica } from '../../../../src/kafka/broker/replication/replica.ts';
import { ErrorCode } from '../../../../src/kafka/protocol/error-codes.ts';
import { markerBatch, placeBatch, readHeader } from '../../../../src/kafka/protocol/record-batch.ts';
import { batchOf, readRecords, type BatchOptions, type KeyedMessage } from '../../../../src/kafka/protocol/records.ts';
import { createRandom, drawChance, drawInteger } from '../../../../src/base/random/random.ts';
import { DiskCrash, FaultyDisk } from '../../../../src/simulation/disk/faulty-disk.ts';
import type { Disk } from '../../../../src/consensus/storage/disk.ts';
import { createSharedDisk, createSharedMemory } from '../../../../src/consensus/storage/shared-disk.ts';
import { BrokerNetwork } from '../broker-network.ts';

const test = suite('compaction');
const FOLDER = 'logs/t-0';
const ROLLING = { segmentBytes: 400, segmentMs: 1e9 };
const DAY_MS = 86_400_000;
const TERMS: CompactionOptions = {
  minDirtyRatio: 0.5,
  minLagMs: 0,
  maxLagMs: Infinity,
  deleteRetentionMs: DAY_MS,
  unixMs: 2_000,
  stableEnd: Infinity,
  cleanedTo: 0,
};

const newDisk = (): Disk => createSharedDisk(createSharedMemory());

interface Options extends BatchOptions {
  readonly epoch?: number;
}

/** Texts like `a=1`, or `a` for a tombstone. */
function write(log: PartitionLog, texts: readonly string[], { epoch = 1, ...options }: Options = {}): void {
  const messages = texts.map((text): KeyedMessage => {
    const [key = '', value = null] = text.split('=');
    return { key, value };
  });
  append(log, batchOf(messages, options), epoch);
}

function append(log: PartitionLog, batch: Uint8Array, epoch = 1): void {
  placeBatch(batch, log.endOffset, epoch);
  log.append(batch, ROLLING);
}

/** Begins a new segment, so that everything before it can be compacted. */
function closeSegment(log: PartitionLog): void {
  const batch = batchOf([{ key: 'filler', value: 'x'.repeat(ROLLING.segmentBytes) }]);
  append(log, batch, Math.max(1, log.lastEpoch));
}

function compact(log: PartitionLog, changes: Partial<CompactionOptions> = {}): number | null {
  const options = { ...TERMS, ...changes };
  const end = compactionEnd(log.closedSegments, options);
  if (end === null) return null;
  const steps = cleanLog(log, options, { end, segmentBytes: 2_000 });
  for (let step = steps.next(); ; step = steps.next()) if (step.done === true) return step.value;
}

function read(log: PartitionLog): string[] {
  const found: string[] = [];
  for (let offset = log.startOffset; offset < log.endOffset;) {
    const batches = log.read(offset, 1, Infinity);
    const { lastOffset, isControl } = must(readHeader(batches), 'a batch');
    offset = lastOffset + 1;
    if (isControl) continue;
    for (const { offset: at, key, value } of readRecords(batches)) {
      const text = `${Buffer.from(key ?? []).toString()}${value === null ? '' : `=${Buffer.from(value).toString()}`}`;
      if (!text.startsWith('filler')) found.push(`${at} ${text}`);
    }
  }
  return found;
}

test('the last message of each key stays, at its offset', () => {
  const disk = newDisk();
  const log = new PartitionLog(disk, FOLDER);
  for (let round = 0; round < 30; round += 1) write(log, [`a=${round}`, `b=${round}`, `c${round % 10}=${round}`]);
  closeSegment(log);
  write(log, ['a=last']);
  const { endOffset, bytes } = log;
  const cleanedTo = compact(log);
  assert.is(cleanedTo, 91, 'up to the segment that is being written');
  const expected = [...Array.from({ length: 10 }, (_, key) => `${62 + 3 * key} c${key}=${20 + key}`)];
  expected.splice(9, 0, '87 a=29', '88 b=29');
  assert.equal(read(log), [...expected, '91 a=last']);
  assert.is(log.endOffset, endOffset);
  assert.ok(log.bytes < bytes / 2);
  const again = new PartitionLog(disk, FOLDER);
  assert.equal([again.endOffset, read(again)], [endOffset, read(log)]);
});

test('a tombstone deletes its key, and disappears itself after delete.retention.ms', () => {
  const log = new PartitionLog(newDisk(), FOLDER);
  write(log, ['a=1', 'b=1']);
  write(log, ['a', 'c=1']);
  closeSegment(log);
  compact(log);
  assert.equal(read(log), ['1 b=1', '2 a', '3 c=1']);
  compact(log, { unixMs: TERMS.unixMs + DAY_MS - 1 });
  assert.equal(read(log), ['1 b=1', '2 a', '3 c=1']);
  compact(log, { unixMs: TERMS.unixMs + DAY_MS });
  assert.equal(read(log), ['1 b=1', '3 c=1']);
});

test('what was compacted is not compacted again after a restart, unless messages were cut off', () => {
  const disk = newDisk();
  const isDue = (log: PartitionLog): boolean => {
    const { stableEnd, unixMs, cleanedTo: _, ...compaction } = TERMS;
    const replica = { log, isWhole: true, stableEnd, state: { compaction, segmentBytes: 2_000 } } as unknown as Replica;
    const cleaner = new LogCleaner({ attempt: (_owner, use) => use() });
    cleaner.choose([replica], unixMs);
    let now = 0;
    for (let next = cleaner.work(now); next < Infinity; next = cleaner.work(now)) now = next;
    return now > 0;
  };
  const log = new PartitionLog(disk, FOLDER);
  write(log, ['a=1', 'b=1']);
  write(log, ['a=2']);
  closeSegment(log);
  write(log, ['a=3']);
  assert.equal([isDue(log), isDue(log)], [true, false]);
  const again = new PartitionLog(disk, FOLDER);
  assert.is(isDue(again), false);
  assert.equal(read(again), ['1 b=1', '2 a=2', '4 a=3']);
  again.truncateTo(2);
  write(again, ['b=2', 'b=3', 'b=4']);
  closeSegment(again);
  write(again, ['a=3']);
  assert.is(isDue(new PartitionLog(disk, FOLDER)), true);

  const mark = must(
    disk.list(FOLDER).find((name) => name.endsWith('.compacted')),
    'a mark',
  );
  disk.remove(`${FOLDER}/${mark}`);
  assert.is(isDue(new PartitionLog(disk, FOLDER)), true, 'without the mark');
  disk.remove(`${FOLDER}/${mark}`);
  disk.open(`${FOLDER}/00000000000000009999.compacted`, 'create').close();
  assert.is(isDue(new PartitionLog(disk, FOLDER)), true, 'with a mark beyond the end');
});

test('compaction is due by the part that is new, or by age, and leaves out what is young or not final', () => {
  const log = new PartitionLog(newDisk(), FOLDER);
  for (let index = 0; index < 12; index += 1) write(log, [`a=${'x'.repeat(250)}`], { timestamp: 1_000 * index });
  const due = (changes: Partial<CompactionOptions>): number | null =>
    compactionEnd(log.closedSegments, { ...TERMS, unixMs: 12_000, ...changes });
  assert.is(due({}), 11, 'all but the newest segment');
  assert.is(due({ stableEnd: 5 }), 5);
  assert.is(due({ minLagMs: 3_500 }), 9);
  assert.is(due({ cleanedTo: 5 }), 11, 'six of eleven are new');
  assert.is(due({ cleanedTo: 6 }), null);
  assert.is(due({ cleanedTo: 6, minDirtyRatio: 0.4 }), 11);
  assert.is(due({ cleanedTo: 6, maxLagMs: 5_999 }), 11);
  assert.is(due({ cleanedTo: 6, maxLagMs: 6_000 }), null);
  assert.is(due({ cleanedTo: 11, minDirtyRatio: 0, maxLagMs: 0 }), null);
});

test('each batch that a producer may repeat stays known', () => {
  const disk = newDisk();
  const log = new PartitionLog(disk, FOLDER);
  const sent = [0, 1, 2, 3, 4].map((baseSequence) => ({ producerId: 7, producerEpoch: 0, baseSequence }));
  for (const sender of sent) write(log, ['a=1'], sender);
  closeSegment(log);
  compact(log);
  const { producers } = new PartitionLog(disk, FOLDER);
  for (const sender of sent)
    assert.is(producers.check(must(readHeader(batchOf(['a'], sender)), 'a header')).kind, 'repeated');
});

test('the last committed batch of a producer stays known, since its later ones may be truncated', () => {
  const log = new PartitionLog(newDisk(), FOLDER);
  const sender = (baseSequence: number) => ({ producerId: 7, producerEpoch: 0, baseSequence });
  write(log, ['b=1'], sender(0));
  write(log, ['a=1'], sender(1));
  write(log, ['a=2']);
  closeSegment(log);
  const stableEnd = log.endOffset;
  for (const sequence of [2, 3, 4, 5, 6]) write(log, ['c=1'], sender(sequence));
  compact(log, { stableEnd });
  log.truncateTo(stableEnd);
  assert.is(log.producers.check(must(readHeader(batchOf(['c'], sender(2))), 'a header')).kind, 'new');
});

test('the sequence numbers of producers and the ends of leader epochs stay known', () => {
  const disk = newDisk();
  const log = new PartitionLog(disk, FOLDER);
  const batch = { producerId: 7, producerEpoch: 0 };
  write(log, ['a=1', 'b=1'], { ...batch, baseSequence: 0 });
  write(log, ['a=2', 'b=2', 'b=3'], { ...batch, baseSequence: 2, epoch: 3 });
  for (let epoch = 4; epoch < 9; epoch += 2) write(log, ['a=3', 'b=4'], { epoch });
  closeSegment(log);
  const ends = (each: PartitionLog): unknown[] => [0, 1, 2, 3, 4, 5, 6, 7, 8].map((epoch) => each.endOf(epoch));
  const before = ends(log);
  compact(log);
  assert.equal(read(log), ['9 a=3', '10 b=4']);
  assert.equal(ends(log), before);
  const again = new PartitionLog(disk, FOLDER);
  assert.equal(ends(again), before);
  const check = (baseSequence: number, count: number): string => {
    const texts = Array.from({ length: count }, () => 'text');
    return again.producers.check(must(readHeader(batchOf(texts, { ...batch, baseSequence })), 'a header')).kind;
  };
  assert.equal([check(2, 3), check(5, 1), check(6, 1)], ['repeated', 'new', 'outOfOrder']);
});

test('messages of aborted transactions disappear, and markers once nothing is left of their transactions', () => {
  const disk = newDisk();
  const log = new PartitionLog(disk, FOLDER);
  const end = (producerId: number, number: number, commits: boolean): void => {
    append(log, markerBatch({ commits, number }, { producerId, producerEpoch: 0 }, 1_000));
  };
  const transact = (producerId: number, texts: readonly string[]): void => {
    write(log, texts, { producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true });
  };
  write(log, ['a=1', 'b=1']);
  transact(7, ['a=aborted']);
  transact(8, ['b=2']);
  end(7, 1, false);
  end(8, 1, true);
  end(8, 2, true);
  end(7, 2, true);
  closeSegment(log);
  const markers = (): number[] => {
    const found: number[] = [];
    for (const segment of log.closedSegments) {
      for (const batch of segment.batchesFrom(0)) if (batch.isControl) found.push(batch.baseOffset);
    }
    return found;
  };
  compact(log);
  assert.equal(read(log), ['0 a=1', '3 b=2']);
  assert.equal(markers(), [4, 5, 6, 7]);
  assert.equal(log.transactions.abortedWithin(0, 9).length, 1);
  compact(log);
  compact(log, { unixMs: TERMS.unixMs + DAY_MS });
  assert.equal(markers(), [5], 'of the message that stays');
  assert.equal(log.transactions.abortedWithin(0, 9), [], 'without a marker, readers would skip later messages too');
  const again = new PartitionLog(disk, FOLDER);
  assert.is(again.transactions.lastStableOffset(again.endOffset), again.endOffset);
});

test('a log that loses segments meanwhile is left alone, and its copies are removed', () => {
  const disk = newDisk();
  const log = new PartitionLog(disk, FOLDER);
  for (let round = 0; round < 100; round += 1) write(log, [`a=${round}`]);
  const end = must(compactionEnd(log.closedSegments, TERMS), 'an end');
  for (let steps = 1; steps < 12; steps += 3) {
    const cleaning = cleanLog(log, TERMS, { end, segmentBytes: 10_000 });
    for (let step = 0; step < steps; step += 1) assert.not(cleaning.next().done);
    log.deleteBefore(must(log.closedSegments[1], 'a segment').baseOffset);
    assert.equal(cleaning.next(), { done: true, value: null });
    assert.not(disk.list(FOLDER).some((name) => name.endsWith('.cleaned')));
  }
});

/** What a reader of the whole log knows in the end. */
function stateOf(log: PartitionLog): Record<string, string> {
  const state = new Map<string, string>();
  for (const text of read(log)) {
    const [, key = '', value] = /^\d+ ([^=]*)=?(.*)$/.exec(text) ?? [];
    if (value) state.set(key, value);
    else state.delete(key);
  }
  return Object.fromEntries([...state].sort());
}

test('whenever the machine crashes, the log has the last value of each key', () => {
  const random = createRandom(1);
  for (let round = 0; round < 300; round += 1) {
    const disk = new FaultyDisk();
    const log = new PartitionLog(disk, FOLDER);
    for (let index = 0; index < 40; index += 1) {
      write(log, [`k${drawInteger(random, 0, 6)}${drawChance(random, 0.2) ? '' : `=${index}`}`]);
    }
    closeSegment(log);
    for (const name of disk.list(FOLDER)) {
      const file = disk.open(`${FOLDER}/${name}`, 'write');
      file.sync();
      file.close();
    }
    for (const folder of [FOLDER, 'logs', '']) disk.syncFolder(folder);
    const expected = stateOf(log);
    const { endOffset } = log;
    let left = drawInteger(random, 0, 60);
    disk.interfere = () => {
      left -= 1;
      return left < 0 ? 'crash' : null;
    };
    try {
      compact(log, { deleteRetentionMs: 0 });
      compact(log, { deleteRetentionMs: 0 });
    } catch (error) {
      if (!(error instanceof DiskCrash)) throw error;
    }
    disk.crash(() => drawChance(random, 0.5));
    const again = new PartitionLog(disk, FOLDER);
    assert.equal(stateOf(again), expected, `round ${round}`);
    assert.is(again.endOffset, endOffset);
    assert.not(disk.list(FOLDER).some((name) => name.endsWith('.cleaned')));
    compact(again);
    assert.equal(stateOf(again), expected);
  }
});

test('a producer learns which of its messages have no key', () => {
  const network = new BrokerNetwork(1);
  const config = { extra: { 'cleanup.policy': 'compact' } };
  network.metadata.accept('create_topic', { name: 't', partitions: 1, replicationFactor: 1, config });
  network.publish();
  network.settle();
  const answers: unknown[] = [];
  const keyed = { key: 'a', value: '1' };
  for (const batch of [batchOf(['no key', keyed, 'no key']), batchOf([keyed])]) {
    network.produce(1, 't', batch, (...answer) => answers.push(answer));
  }
  assert.equal(answers, [
    [ErrorCode.INVALID_RECORD, -1, [0, 2]],
    [ErrorCode.NONE, 0, []],
  ]);
});

test.run();
