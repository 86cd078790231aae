/** The ring buffer of `watchLinks()`: what it records, and what a slow or a closed reader gets. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createRandom } from '../../../src/base/random/random.ts';
import { packPayloads } from '../../../src/consensus/raft/entries.ts';
import type { RaftMessage } from '../../../src/consensus/raft/messages.ts';
import { createDirection, discardQueue, enqueue } from '../../../src/consensus/transport/direction.ts';
import { describeLinkItem } from '../../../src/consensus/transport/link-item-text.ts';
import type { RecordedItem } from '../../../src/consensus/transport/link-items.ts';
import { LinkReader } from '../../../src/consensus/transport/link-reader.ts';
import { createLinkMemory, KEPT_ITEMS, LinkRecorder } from '../../../src/consensus/transport/link-recorder.ts';

const test = suite('the recorder of links');
const ENDS = { from: { id: 3, incarnation: 'a' }, to: { id: 2, incarnation: 'b' }, term: 7 };
const HEARTBEAT: RaftMessage = { ...ENDS, kind: 'heartbeat', commitIndex: 1, round: 0 };
/** The position of the counter in the memory. */
const END = 2;

function start(times: number[] = []) {
  const memory = createLinkMemory();
  return { recorder: new LinkRecorder(memory, () => times.shift() ?? 1), header: new Int32Array(memory) };
}

function readAll(reader: LinkReader, unixMs = 0): RecordedItem[] {
  const items: RecordedItem[] = [];
  for (let item = reader.next(unixMs); item !== null; item = reader.next(unixMs)) items.push(item);
  return items;
}

test('each message keeps its numbers and flags, and loses its content', () => {
  const { recorder } = start();
  const reader = new LinkReader(recorder, true, 0);
  const run = { firstIndex: 5, term: 7, ...packPayloads([Uint8Array.of(1), Uint8Array.of(2)]) };
  const snapshot = { index: 9, term: 6, configuration: { voters: [], learners: [] } };
  const plain = [
    { kind: 'requestVote', lastLogIndex: 4, lastLogTerm: 6, leadershipTransfer: true },
    { kind: 'requestPreVote', lastLogIndex: 4, lastLogTerm: 6, leadershipTransfer: false },
    { kind: 'voteResponse', granted: true },
    { kind: 'preVoteResponse', granted: false },
    { kind: 'appendResponse', success: false, index: 4, hintIndex: 3, hintTerm: 2 },
    { kind: 'heartbeat', commitIndex: 4, round: 8 },
    { kind: 'heartbeatResponse', round: 8 },
    { kind: 'installSnapshotResponse', snapshotIndex: 9, offset: 3, installed: true },
    { kind: 'timeoutNow' },
    { kind: 'readIndexRequest', id: 2 ** 40 },
    { kind: 'readIndexResponse', id: 1, index: 0 },
    { kind: 'readIndexResponse', id: 2 },
  ] as const;
  const append = { kind: 'appendEntries', previousIndex: 4, previousTerm: 6, commitIndex: 3 } as const;
  const chunk = { kind: 'installSnapshot', offset: 3, done: false } as const;
  for (const fields of [...plain, { ...append, runs: [run, run] }, { ...chunk, snapshot, bytes: Uint8Array.of(1) }])
    recorder.message({ ...ENDS, ...fields }, false);
  assert.equal(
    readAll(reader),
    [...plain, { ...append, entries: 4 }, { ...chunk, snapshotIndex: 9 }].map((fields) => ({
      at: 1,
      from: 3,
      to: 2,
      dropped: false,
      term: 7,
      ...fields,
    })),
  );
});

test('items become lines, and their times never decrease', () => {
  const { recorder } = start([5, 4, 6, 6]);
  const reader = new LinkReader(recorder, false, 0);
  recorder.message({ ...ENDS, kind: 'voteResponse', granted: true }, true);
  recorder.role(2, 'leader', 7);
  recorder.role(3, 'stopped');
  recorder.discard(1, 4);
  assert.equal(
    readAll(reader).map((item) => `${item.at} ${describeLinkItem(item)}`),
    [
      '5 3→2 voteResponse term 7, granted true (dropped)',
      '5 node 2 is leader in term 7',
      '6 node 3 is stopped',
      '6 node 1 discards its entries from index 4',
    ],
  );
});

test('nothing is recorded without a watcher, and heartbeats only for a watcher that wants them', () => {
  const { recorder } = start();
  recorder.role(1, 'leader', 1);
  const plain = new LinkReader(recorder, false, 0);
  recorder.message(HEARTBEAT, false);
  assert.is(recorder.end, 0);
  const full = new LinkReader(recorder, true, 0);
  recorder.message(HEARTBEAT, false);
  full.close();
  recorder.discard(1, 1);
  plain.close();
  recorder.discard(1, 2);
  assert.equal(
    [recorder.end, ...[plain, full].map((reader) => readAll(reader).map(({ kind }) => kind))],
    [2, ['discard'], ['heartbeat']],
  );
});

test('a queued message that a link discards is recorded as dropped', () => {
  const { recorder } = start();
  const reader = new LinkReader(recorder, true, 0);
  const direction = createDirection(recorder);
  enqueue(direction, [HEARTBEAT], 0, createRandom(1));
  discardQueue(direction);
  assert.equal(readAll(reader).map(describeLinkItem), ['3→2 heartbeat term 7, commitIndex 1, round 0 (dropped)']);
});

test('a slow reader learns how many items it has missed, also when the positions wrap around', () => {
  const { recorder, header } = start();
  header[END] = 2 ** 31 - 10;
  const reader = new LinkReader(recorder, false, 0);
  const count = 2 * KEPT_ITEMS + 5;
  for (let index = 0; index < count; index += 1) recorder.discard(1, index);
  const [skipped, first, ...rest] = readAll(reader);
  const missed = count - rest.length - 1;
  assert.equal(skipped, { at: 0, kind: 'skipped', count: missed });
  assert.equal(first, { at: 1, kind: 'discard', node: 1, fromIndex: missed });
});

test('an item whose thread has ended halfway is skipped after a while', () => {
  const { recorder, header } = start();
  const reader = new LinkReader(recorder, false, 0);
  header[END] = 1;
  recorder.discard(1, 1);
  assert.equal([readAll(reader, 0), readAll(reader, 100)], [[], []]);
  assert.equal(
    readAll(reader, 1_000).map(({ kind }) => kind),
    ['skipped', 'discard'],
  );
});

test("the memory does not come from Node's allocator, which would clear it and so make it resident", () => {
  const before = process.memoryUsage().arrayBuffers;
  const { byteLength } = createLinkMemory();
  assert.ok(process.memoryUsage().arrayBuffers - before < byteLength / 2);
});

test.run();
