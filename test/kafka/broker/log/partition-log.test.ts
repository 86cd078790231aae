/** The log of a partition: reads, recovery after a crash, retention, and the state of producers. */
import { readFileSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import { PartitionLog, type WriteSettings } from '../../../../src/kafka/broker/log/partition-log.ts';
import { expire } from '../../../../src/kafka/broker/log/retention.ts';
import { createRandom, drawInteger } from '../../../../src/base/random/random.ts';
import { placeBatch, readHeader } from '../../../../src/kafka/protocol/record-batch.ts';
import { createSharedDisk, createSharedMemory } from '../../../../src/consensus/storage/shared-disk.ts';
import type { Disk } from '../../../../src/consensus/storage/disk.ts';
import { makeBatch } from '../../../../src/kafka/protocol/records.ts';
import { FaultyDisk } from '../../../../src/simulation/disk/faulty-disk.ts';
import { batchesOf } from '../../../../src/simulation/replication/batches.ts';
import { contentOf } from '../text-batch.ts';

const test = suite('partition log');
const FOLDER = 'logs/t-0';

function newDisk(): Disk {
  return createSharedDisk(createSharedMemory());
}

interface Written {
  readonly content: string;
  readonly epoch?: number;
  readonly count?: number;
  readonly timestamp?: number;
}

/** Three batches of one message each fill a segment. */
const ROLLING = { segmentBytes: 220, segmentMs: 100_000 };

function write(log: PartitionLog, ...batches: readonly Written[]): void {
  for (const { content, epoch = 1, count = 1, timestamp = 1_000 } of batches) {
    const batch = makeBatch(content, { count, timestamp });
    placeBatch(batch, log.endOffset, epoch);
    log.append(batch, ROLLING);
  }
}

function read(log: PartitionLog, offset: number, { limit = Infinity, maxBytes = 1_000_000 } = {}): string[] {
  const contents: string[] = [];
  const records = log.read(offset, maxBytes, limit);
  for (let at = 0; at < records.length;) {
    const { bytes } = must(readHeader(records, at), 'whole batches');
    contents.push(contentOf(records.subarray(at, at + bytes)));
    at += bytes;
  }
  return contents;
}

test('reads return whole batches from the offset on, below the limit, and at least one', () => {
  const log = new PartitionLog(newDisk(), FOLDER);
  assert.equal([log.startOffset, log.endOffset, read(log, 0)], [0, 0, []]);
  write(log, { content: 'a', count: 3 }, { content: 'b', count: 2 }, { content: 'c' }, { content: 'd' });
  assert.is(log.endOffset, 7);
  assert.equal(read(log, 0), ['a', 'b', 'c'], 'a segment at a time');
  assert.equal(read(log, 4), ['b', 'c'], 'from the middle of a batch');
  assert.equal(read(log, 6), ['d']);
  assert.equal(read(log, 0, { maxBytes: 1 }), ['a']);
  assert.equal(read(log, 0, { limit: 5 }), ['a', 'b']);
  assert.equal(read(log, 3, { limit: 4 }), [], 'not half a batch');
});

test('a read returns as many long and short batches as fit, with the help of the index', () => {
  const random = createRandom(1);
  const log = new PartitionLog(newDisk(), FOLDER);
  const batches = Array.from({ length: 60 }, (_, index) => {
    const batch = makeBatch(String(index).padEnd(drawInteger(random, 2, index % 3 === 0 ? 9_000 : 500)), { count: 2 });
    placeBatch(batch, log.endOffset, 1);
    log.append(batch, { ...ROLLING, segmentBytes: 10_000_000 });
    return batch;
  });
  for (let round = 0; round < 500; round += 1) {
    const offset = drawInteger(random, 0, 2 * batches.length - 1);
    const maxBytes = drawInteger(random, 1, 40_000);
    const limit = drawInteger(random, 0, 2 * batches.length);
    const fitting: Buffer[] = [];
    for (let index = offset >> 1; 2 * index + 2 <= limit; index += 1) {
      const next = [...fitting, must(batches[index], 'a batch')];
      if (fitting.length > 0 && Buffer.concat(next).length > maxBytes) break;
      fitting.push(must(next.at(-1), 'a batch'));
    }
    assert.is(Buffer.compare(log.read(offset, maxBytes, limit), Buffer.concat(fitting)), 0, `${offset} ${limit}`);
  }
});

test('a segment is full by size, or by time since its first batch', () => {
  const disk = newDisk();
  const log = new PartitionLog(disk, FOLDER);
  for (const timestamp of [1_000, 101_000, 101_001, 90_000, 201_002]) write(log, { content: 'a', timestamp });
  const starts = disk.list(FOLDER).map((name) => Number.parseInt(name, 10));
  assert.equal(starts, [0, 2, 4]);
});

test('a reopened log is the same, without an incomplete or damaged last batch', () => {
  for (const damage of ['torn', 'flipped'] as const) {
    const disk = newDisk();
    const log = new PartitionLog(disk, FOLDER);
    write(log, { content: 'a' }, { content: 'b', epoch: 2 }, { content: 'c', epoch: 2 }, { content: 'd', epoch: 3 });
    write(log, { content: 'e', epoch: 4 });
    log.close();
    const last = must(disk.list(FOLDER).at(-1), 'a segment');
    const file = disk.open(`${FOLDER}/${last}`, 'write');
    if (damage === 'torn') file.truncate(file.size() - 1);
    else file.write([Uint8Array.of(255)], file.size() - 1);
    file.close();
    const again = new PartitionLog(disk, FOLDER);
    assert.equal([again.endOffset, again.lastEpoch, read(again, 3)], [4, 3, ['d']], damage);
    write(again, { content: 'f', epoch: 5 });
    assert.equal(read(again, 3), ['d', 'f']);
  }
});

test('a copy of a log whose first messages were compacted away begins at the same offset, also after a restart', () => {
  const disk = newDisk();
  const log = new PartitionLog(disk, FOLDER);
  const batch = makeBatch('a');
  placeBatch(batch, 5, 1);
  log.append(batch, ROLLING);
  assert.equal([log.startOffset, log.endOffset, read(log, 0)], [0, 6, ['a']]);
  log.close();
  const again = new PartitionLog(disk, FOLDER);
  assert.equal([again.startOffset, again.endOffset, read(again, 0)], [0, 6, ['a']]);
});

test('the log knows the end of each leader epoch', () => {
  const log = new PartitionLog(newDisk(), FOLDER);
  write(log, { content: 'a', epoch: 2, count: 2 }, { content: 'b', epoch: 5 }, { content: 'c', epoch: 5 });
  const ends = [1, 2, 3, 5, 9].map((epoch) => log.endOf(epoch));
  assert.equal(ends, [
    { epoch: -1, endOffset: 0 },
    { epoch: 2, endOffset: 2 },
    { epoch: 2, endOffset: 2 },
    { epoch: 5, endOffset: 4 },
    { epoch: 5, endOffset: 4 },
  ]);
  log.truncateTo(2);
  assert.equal([log.endOffset, log.lastEpoch, log.endOf(5)], [2, 2, { epoch: 2, endOffset: 2 }]);
});

test('truncating inside a batch removes the whole batch, and the state of producers after it', () => {
  const log = new PartitionLog(newDisk(), FOLDER);
  const sequence = (baseSequence: number): Buffer => {
    const batch = makeBatch(`s${baseSequence}`, { producerId: 7, producerEpoch: 0, baseSequence, count: 2 });
    placeBatch(batch, log.endOffset, 1);
    return batch;
  };
  for (const baseSequence of [0, 2, 4, 6]) log.append(sequence(baseSequence), ROLLING);
  const check = (baseSequence: number): string =>
    log.producers.check(must(readHeader(sequence(baseSequence)), 'a header')).kind;
  assert.equal([0, 6, 8, 10].map(check), ['repeated', 'repeated', 'new', 'outOfOrder']);
  log.truncateTo(5);
  assert.equal([log.endOffset, read(log, 0)], [4, ['s0', 's2']]);
  assert.equal([2, 4, 6].map(check), ['repeated', 'new', 'outOfOrder']);
});

test('old segments are deleted by age and by size, but neither a last one that is new here nor uncommitted messages', () => {
  const fill = (): PartitionLog => {
    const log = new PartitionLog(newDisk(), FOLDER);
    for (let index = 0; index < 9; index += 1) write(log, { content: String(index), timestamp: 1_000 * index });
    return log;
  };
  const forever = { retentionMs: -1, retentionBytes: -1 };
  const startAfter = (retention: Partial<typeof forever>, highWatermark = 9): number => {
    const log = fill();
    expire(log, { ...ROLLING, ...forever, ...retention }, { unixMs: 10_000, highWatermark, isFull: false });
    assert.equal(read(log, log.startOffset)[0], String(log.startOffset));
    return log.startOffset;
  };
  assert.is(startAfter({}), 0);
  assert.is(startAfter({ retentionMs: 6_000 }), 3, 'the latest message of a segment counts');
  assert.is(startAfter({ retentionMs: 0 }), 6);
  assert.is(startAfter({ retentionMs: 0 }, 4), 3);
  assert.is(startAfter({ retentionBytes: 0 }), 6);
  assert.is(startAfter({ retentionBytes: 2 * 3 * 62 }), 3);
});

const HOUR = { retentionMs: 3_600_000, retentionBytes: -1, segmentMs: 3_600_000 };
const YEAR_MS = 365 * 86_400_000;

test('messages with old timestamps or none stay until the broker has held them for the retention time', () => {
  for (const timestamps of [[1], [-1, -1, -1, -1], [1, YEAR_MS / 2, YEAR_MS]]) {
    const disk = newDisk();
    write(new PartitionLog(disk, FOLDER), ...timestamps.map((timestamp) => ({ content: 'a', timestamp })));
    const log = new PartitionLog(disk, FOLDER);
    const startAfter = (ms: number): number => {
      expire(log, HOUR, { unixMs: YEAR_MS + ms, highWatermark: log.endOffset, isFull: false });
      return log.startOffset;
    };
    assert.equal([0, 3_600_000, 3_600_001].map(startAfter), [0, 0, timestamps.length]);
    assert.equal([log.bytes, new PartitionLog(disk, FOLDER).endOffset], [0, timestamps.length]);
  }
});

test('a full broker frees what is expired, too much or deleted, even within one segment', () => {
  const cases = [
    [HOUR, 0],
    [{ ...HOUR, retentionMs: -1, retentionBytes: 1 }, 0],
    [{ ...HOUR, retentionMs: -1 }, 2],
  ] as const;
  for (const [retention, deleted] of cases) {
    const disk = newDisk();
    const log = new PartitionLog(disk, FOLDER);
    write(log, { content: 'a' }, { content: 'b' }, { content: 'c', timestamp: 9_000 });
    const { bytes } = log;
    log.deleteBefore(deleted);
    expire(log, retention, { unixMs: 3_605_000, highWatermark: 3, isFull: true });
    for (const each of [log, new PartitionLog(disk, FOLDER)])
      assert.equal([each.startOffset, each.bytes, read(each, 2)], [2, bytes / 3, ['c']]);
  }
});

test('whichever bit changes, the log is known as damaged, and a rescue keeps only what was written', () => {
  const contents = ['a', 'b', 'c', 'd', 'e'];
  const whole = new FaultyDisk();
  const written = new PartitionLog(whole, FOLDER);
  write(written, ...contents.map((content) => ({ content, epoch: 0 })));
  const options = { expected: written, isCompacted: false, verifiesAll: true, willShrink: () => undefined };
  for (const segment of written.segments) {
    segment.sync();
    for (let bit = 0; bit < 8 * segment.bytes; bit += 1) {
      const disk = whole.copy();
      disk.flipBit(segment.path, bit);
      const log = new PartitionLog(disk, FOLDER, options);
      const where = `bit ${bit} of ${segment.path}`;
      assert.ok(log.damage, where);
      log.rescue();
      const again = new PartitionLog(disk, FOLDER, { ...options, expected: log });
      const kept = [...batchesOf(again, 0, Infinity)];
      assert.ok(again.damage === null && kept.length >= 3, where);
      for (const { batch, baseOffset } of kept) assert.is(contentOf(batch), contents[baseOffset], where);
    }
  }
});

test('an older copy is known as damaged, even if it is longer than the log that it replaces', () => {
  const disk = newDisk();
  write(new PartitionLog(disk, FOLDER), ...['a', 'b', 'c', 'd', 'e', 'f', 'g'].map((content) => ({ content })));
  for (let endOffset = 1; endOffset <= 7; endOffset += 1) {
    const isDamaged = (lastEpoch: number): boolean => {
      const options = { isCompacted: false, verifiesAll: false, willShrink: () => undefined };
      const expected = { startOffset: 0, endOffset, lastEpoch };
      return new PartitionLog(disk, FOLDER, { ...options, expected }).damage !== null;
    };
    assert.equal([1, 2].map(isDamaged), [false, true], `the checkpoint ends at ${endOffset}`);
  }
});

test('an older segment is verified when it is first read, and only then', () => {
  const disk = new FaultyDisk();
  write(new PartitionLog(disk, FOLDER), ...['a', 'b', 'c', 'd'].map((content) => ({ content })));
  const log = new PartitionLog(disk, FOLDER);
  const countReads = (): number => {
    let reads = 0;
    disk.interfere = () => ((reads += 1), null);
    read(log, 0);
    return reads;
  };
  assert.equal([countReads(), countReads()], [2, 1]);
});

test('after its beginning was deleted, the log begins there for good, even in the middle of a batch', () => {
  const disk = newDisk();
  const log = new PartitionLog(disk, FOLDER);
  for (const content of ['a', 'b', 'c', 'd', 'e']) write(log, { content, count: 2 });
  const ends = (): unknown => {
    const again = new PartitionLog(disk, FOLDER);
    return [again.startOffset, again.endOffset, disk.list(FOLDER).length];
  };
  log.deleteBefore(3);
  assert.equal([log.startOffset, read(log, 3)], [3, ['b', 'c']]);
  assert.equal(ends(), [3, 10, 3], 'two segments and a mark');
  log.deleteBefore(2);
  assert.is(log.startOffset, 3, 'never back');
  log.deleteBefore(6);
  assert.equal(ends(), [6, 10, 1], 'the name of the segment is enough');
  log.deleteBefore(10);
  assert.equal([log.isEmpty, ends()], [true, [10, 10, 1]]);
  log.truncateTo(7);
  assert.equal([log.startOffset, log.endOffset, ends()], [7, 7, [7, 7, 1]]);
});

test('a lookup by time finds the first message that reaches it', () => {
  const log = new PartitionLog(newDisk(), FOLDER);
  for (const timestamp of [5, 3, 9, 9, 20]) write(log, { content: 'x', timestamp });
  const offsets = [0, 4, 5, 6, 10, 21].map((time) => log.findTime(time)?.offset ?? null);
  assert.equal(offsets, [0, 0, 0, 2, 4, null]);
  const [line = ''] = readFileSync('test/kafka/protocol/batches.txt', 'utf8').split('\n'); // one message for each millisecond
  const batch = Buffer.from(line.split(' ')[1] ?? '', 'base64');
  placeBatch(batch, log.endOffset, 1);
  log.append(batch, ROLLING);
  assert.is(log.findTime(1_150)?.offset, 155);
});

test('the newest segment outlasts its size limit, and old messages outlast the checks of Kafka', () => {
  for (const retention of [{ ...HOUR, retentionMs: -1, retentionBytes: 0 }, HOUR]) {
    const log = new PartitionLog(newDisk(), FOLDER);
    write(log, { content: 'a' });
    for (const ms of [0, 2_000, 300_001])
      expire(log, retention, { unixMs: YEAR_MS + ms, highWatermark: 1, isFull: false });
    assert.is(log.startOffset, 0);
  }
});

const LARGE = { segmentBytes: 1e6, segmentMs: 100 };

/** Returns the offsets at which the segments begin. */
function append(log: PartitionLog, settings: WriteSettings, timestamps: readonly number[]): number[] {
  for (const timestamp of timestamps) {
    const batch = makeBatch('a', { timestamp });
    placeBatch(batch, log.endOffset, 1);
    log.append(batch, settings);
  }
  return log.segments.map(({ baseOffset }) => baseOffset);
}

test('a segment is full when an index of Kafka would be', () => {
  const basesOf = (bytes: number, intervalBytes: number, step: number): number[] => {
    const timestamps = Array.from({ length: 12 }, (_, index) => 1 + step * index);
    return append(new PartitionLog(newDisk(), FOLDER), { ...LARGE, index: { bytes, intervalBytes } }, timestamps);
  };
  assert.equal(basesOf(36, 0, 0), [0, 5, 10], 'four offsets');
  assert.equal(basesOf(36, 0, 1), [0, 3, 6, 9], 'two timestamps');
  assert.equal(basesOf(36, 100, 1), [0, 5, 10], 'an entry for every second batch');
});

test('jitter closes segments at different ages, but never late', () => {
  const timestamps = Array.from({ length: 1_000 }, (_, index) => index);
  const bases = append(new PartitionLog(newDisk(), FOLDER), { ...LARGE, segmentJitterMs: 50 }, timestamps);
  const lengths = bases.slice(1).map((base, index) => base - (bases[index] ?? 0));
  assert.ok(new Set(lengths).size > 3 && lengths.every((length) => length > 50 && length <= 101), lengths.join());
});

test('a segment whose first batch has no timestamp ages by the clock', () => {
  const log = new PartitionLog(newDisk(), FOLDER);
  assert.equal(append(log, LARGE, [-1, 5_000]), [0]);
  for (const unixMs of [1_000, 1_101]) log.tick(unixMs, LARGE);
  assert.equal(append(log, LARGE, [-1]), [0, 2]);
});

test('flush.messages and flush.ms sync the files and the names of new ones', () => {
  const syncsOf = (settings: Partial<WriteSettings>): string[] => {
    const disk = new FaultyDisk();
    const log = new PartitionLog(disk, FOLDER);
    const syncs: string[] = [];
    disk.interfere = ({ operation, path }) => {
      if (operation === 'sync') syncs.push(`${path.endsWith('.log') ? 'file' : 'folder'} ${log.endOffset}`);
      return null;
    };
    for (let index = 0; index < 5; index += 1) {
      append(log, { ...LARGE, ...settings }, [1]);
      log.tick(100 * index, { ...LARGE, ...settings });
    }
    return [...new Set(syncs)];
  };
  assert.equal(syncsOf({}), []);
  assert.equal(syncsOf({ flushMessages: 2 }), ['file 2', 'folder 2', 'file 4']);
  assert.equal(syncsOf({ flushMs: 250 }), ['file 4', 'folder 4']);
});

test.run();
