/**
 * The part of the log in etcd that one process has read: batches may arrive from any source, in any order, and from
 * other logs.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { EntryKind, packPayloads } from '../../src/consensus/raft/entries.ts';
import { headAfter, type LogBatch, UnreadableLog } from '../../src/etcd/log/layout.ts';
import { LogTail } from '../../src/etcd/log/log-tail.ts';
import { createRandom, drawInteger, type Random } from '../../src/base/random/random.ts';

const test = suite('tail of the log in etcd');
const SEEDS = 200;

/** Adds batches to `log` until it has this many. */
function grown(log: readonly LogBatch[], batches: number, writer: string, random: Random): LogBatch[] {
  const longer = [...log];
  while (longer.length < batches) {
    const last = longer.at(-1);
    const count = drawInteger(random, 1, 4);
    const packed = packPayloads(Array.from({ length: count }, () => Uint8Array.of(EntryKind.application)));
    longer.push({
      ...packed,
      firstIndex: last === undefined ? 1 : headAfter(last).index + 1,
      term: 1 + Math.floor(longer.length / 5),
      batch: `${writer}/${longer.length}`,
      previous: last?.batch ?? '',
      writer,
      changesRules: false,
    });
  }
  return longer;
}

function tailOf(): { tail: LogTail; taken: LogBatch[] } {
  const taken: LogBatch[] = [];
  const tail = new LogTail({ taken: (batch) => taken.push(batch), newTerm: () => undefined });
  return { tail, taken };
}

test('batches that arrive repeatedly and in any order are taken once each, in the order of the log', () => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const random = createRandom(seed);
    const log = grown([], drawInteger(random, 1, 12), 'w', random);
    const { tail, taken } = tailOf();
    const told = [...log, ...log].sort(() => drawInteger(random, 0, 3) - 1);
    for (const batch of told) tail.accept(batch);
    assert.equal(taken, log);
    assert.equal(tail.head, headAfter(log.at(-1) as LogBatch));
  }
});

test('entries of a log that has diverged are never taken', () => {
  let noticed = 0;
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const random = createRandom(seed);
    const before = grown([], drawInteger(random, 1, 12), 'w', random);
    const kept = before.slice(0, drawInteger(random, 0, before.length));
    const other = grown(kept, before.length + drawInteger(random, 1, 12), 'other', random);
    const { tail, taken } = tailOf();
    for (const batch of before) tail.accept(batch);
    try {
      for (const batch of other) tail.accept(batch);
    } catch (error) {
      assert.instance(error, UnreadableLog);
      noticed += 1;
    }
    assert.equal(taken, before, `seed ${seed}`);
  }
  // If no batch of the other log begins after the end of this one, the missing batch is looked for and not found.
  assert.ok(noticed > SEEDS / 4, String(noticed));
});

test('after a snapshot, the next batch is accepted with any name, and then names are checked again', () => {
  const random = createRandom(1);
  const log = grown([], 6, 'w', random);
  const { tail, taken } = tailOf();
  tail.restored(headAfter(log[2] as LogBatch));
  for (const batch of log) tail.accept(batch);
  assert.equal(taken, log.slice(3));
  const end = headAfter(log[5] as LogBatch);
  assert.throws(() => {
    tail.confirmEnd({ ...end, batch: 'other/1' });
  }, /a different batch now ends at \d+, so the log was replaced/);
  tail.confirmEnd(end);
  assert.equal(tail.head, end);
});

test.run();
