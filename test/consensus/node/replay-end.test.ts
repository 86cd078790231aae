/** Which committed entries a starting node replays. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { packPayloads, type EntryRun } from '../../../src/consensus/raft/entries.ts';
import { createLog } from '../../../src/consensus/raft/log.ts';
import { ReplayEnd } from '../../../src/consensus/node/replay-end.ts';

const test = suite('the end of a replay');

function runOf(firstIndex: number, count: number, term: number): EntryRun {
  return { firstIndex, term, ...packPayloads(Array.from({ length: count }, () => new Uint8Array(1))) };
}

test('a node that was behind also replays the entries that it had missed', () => {
  const end = new ReplayEnd(createLog({ index: 2, term: 1 }));
  assert.is(end.find([runOf(3, 5, 1)], 2), Infinity);
  assert.is(end.find([runOf(8, 1, 1), runOf(9, 2, 2), runOf(11, 1, 3)], 3), 8);
});

test('a node that restarts within a term replays its own log', () => {
  const end = new ReplayEnd(createLog({ index: 6, term: 1 }));
  assert.is(end.find([runOf(1, 4, 1)], 1), Infinity);
  assert.is(end.find([runOf(5, 4, 1)], 1), 6);
});

test('new entries that replace the end of its own log are no replay', () => {
  const end = new ReplayEnd(createLog({ index: 6, term: 1 }));
  assert.is(end.find([runOf(1, 3, 1), runOf(4, 5, 2)], 2), 3);
});

test.run();
