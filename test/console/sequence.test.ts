/** How the items of `watchLinks()` become the rows of the sequence diagram. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { detailsOf, labelOf } from '../../src/console/state/sequence-text.ts';
import { Sequence, withoutPreVotes, type MessageRow } from '../../src/console/state/sequence.ts';
import type { RecordedItem } from '../../src/consensus/transport/link-items.ts';
import type { LinkItem } from '../../src/index.ts';

const test = suite('page: the rows of the sequence diagram');

const message = (from: number, to: number, fields: object) =>
  ({ at: 0, from, to, term: 2, dropped: false, ...fields }) as LinkItem;
const vote = (to: number) => message(1, to, { kind: 'requestVote', lastLogIndex: 4, lastLogTerm: 1 });
const granted = (from: number) => message(from, 1, { kind: 'voteResponse', granted: true });
const append = (to: number, previousIndex: number, dropped = false) =>
  message(1, to, { kind: 'appendEntries', previousIndex, previousTerm: 2, entries: 1, dropped });
const response = (from: number, index: number, success = true) =>
  message(from, 1, { kind: 'appendResponse', success, index });
const LEADS: LinkItem = { at: 0, kind: 'role', node: 1, role: 'leader', term: 2 };

function rowsOf(...items: RecordedItem[]): string[] {
  const sequence = new Sequence();
  for (const item of items) sequence.add(item);
  return sequence.rows.map((row) => ('count' in row ? `${row.from.join()}→${row.to.join()} ` : '') + labelOf(row));
}

test('a message to several nodes is one row, and a response never moves before its place', () => {
  assert.equal(rowsOf(vote(2), granted(2), vote(3), granted(3), vote(4), LEADS, granted(4)), [
    '1→2,3,4 requestVote, term 2: log ends at 4 of term 1',
    '2,3→1 voteResponse, term 2: granted',
    'node 1 is leader in term 2',
    '4→1 voteResponse, term 2: granted',
  ]);
});

test('a repeated request is a row of its own', () => {
  assert.is(rowsOf(vote(2), vote(3), vote(2), vote(3)).length, 2);
});

test('accepted appends and dropped messages fold, also between each other', () => {
  const traffic = Array.from({ length: 1_000 }, (_, index) => [
    append(2, index),
    append(3, index, true),
    response(2, index + 1),
  ]);
  assert.equal(rowsOf(LEADS, ...traffic.flat()), [
    'node 1 is leader in term 2',
    '1→2 appendEntries, term 2: 1000 sent, 1000 acknowledged',
    '1→3 appendEntries, term 2: 1000 dropped',
  ]);
});

test('a refused append and one that repairs a log get their own rows', () => {
  const discard: LinkItem = { at: 0, kind: 'discard', node: 3, fromIndex: 5 };
  assert.equal(rowsOf(append(2, 6), append(3, 6), response(3, 6, false), append(3, 4), discard, response(3, 5)), [
    '1→2 appendEntries, term 2: 1 sent, 0 acknowledged',
    '1→3 appendEntries, term 2: 1 entry after index 6 of term 2',
    '3→1 appendResponse, term 2: no match at 6',
    '1→3 appendEntries, term 2: 1 entry after index 4 of term 2',
    'node 3 discards its entries from index 5',
    '3→1 appendResponse, term 2: matches up to 5',
  ]);
});

test('one response acknowledges several appends, also in a row above a mark, below which it stays', () => {
  assert.equal(rowsOf(append(2, 1), append(2, 2), append(2, 3), response(2, 3), LEADS, response(2, 4)), [
    '1→2 appendEntries, term 2: 3 sent, 3 acknowledged',
    'node 1 is leader in term 2',
    '2→1 appendResponse, term 2: matches up to 4',
  ]);
});

test('a response acknowledges no append beyond its index', () => {
  assert.equal(rowsOf(append(2, 1), append(2, 2), response(2, 2)), [
    '1→2 appendEntries, term 2: 2 sent, 1 acknowledged',
  ]);
});

test('no message moves above a mark, a loss between its nodes, or a snapshot', () => {
  const snapshot = message(1, 2, { kind: 'installSnapshot' });
  for (const between of [append(2, 1, true), snapshot, { at: 0, kind: 'paused', node: 3 } as const])
    assert.is(rowsOf(append(2, 0), between, append(2, 1)).length, 3);
  assert.is(rowsOf(append(2, 0, true), append(2, 0), append(2, 1, true)).length, 3);
  assert.is(rowsOf(vote(2), { at: 0, kind: 'role', node: 3, role: 'stopped' }, vote(4)).length, 3);
});

test('an append that leaves its row keeps its place in time, and takes its fields along', () => {
  const sequence = new Sequence();
  const items = [append(3, 6), append(2, 7), response(2, 8), LEADS, response(3, 6, false)];
  for (const [at, item] of items.entries()) sequence.add({ ...item, at });
  assert.equal(sequence.rows.map(labelOf).slice(0, 3), [
    'appendEntries, term 2: 1 entry after index 6 of term 2',
    'appendEntries, term 2: 1 sent, 1 acknowledged',
    'node 1 is leader in term 2',
  ]);
  assert.match(detailsOf(sequence.rows[1] as MessageRow), /^1 → 2 .*previousIndex 7/);
});

test('the links of a partition share a mark, and a follower of a later term gets a new one', () => {
  const cut = (peer: number) => ({ at: 0, kind: 'cut', node: 1, peer, isOneWay: false }) as const;
  const follows = { at: 0, kind: 'role', node: 2, role: 'follower', term: 1 } as const;
  assert.equal(rowsOf(cut(2), cut(3), follows, response(2, 1), response(2, 2)), [
    '2 links are cut: 1–2, 1–3',
    'node 2 is follower in term 1',
    'node 2 is follower in term 2',
    '2→1 appendResponse, term 2: 2 times',
  ]);
});

test('a new stream is marked once, and its traffic folds apart from the earlier', () => {
  const sequence = new Sequence();
  sequence.noteGap();
  sequence.add(append(2, 1));
  sequence.noteGap();
  sequence.noteGap();
  sequence.add(append(2, 1));
  const sent = 'appendEntries, term 2: 1 sent, 0 acknowledged';
  assert.equal(sequence.rows.map(labelOf), [sent, 'not watched for a while', sent]);
});

test('the pre-votes can be left out, with their role', () => {
  const sequence = new Sequence();
  sequence.add({ ...LEADS, role: 'preCandidate' });
  sequence.add({ ...vote(2), kind: 'requestPreVote' } as LinkItem);
  sequence.add({ ...granted(2), kind: 'preVoteResponse' } as LinkItem);
  const follows = { ...LEADS, role: 'follower' } as LinkItem;
  for (const item of [follows, LEADS, follows]) sequence.add(item);
  assert.equal(withoutPreVotes(sequence.rows).map(labelOf), [
    'node 1 is leader in term 2',
    'node 1 is follower in term 2',
  ]);
});

test('only the newest rows are kept', () => {
  assert.is(rowsOf(...Array.from({ length: 600 }, () => LEADS)).length, 500);
});

test.run();
