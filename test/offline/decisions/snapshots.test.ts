/** The snapshots of a data folder: whether they differ, which one is copied, and what a check reports. */
import { throws } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { compareStoredSnapshots } from '../../../src/offline/compare-snapshots.ts';
import { verifyNodes } from '../../../src/offline/verify-folder.ts';
import { folderOf, type DataFolder, type NodeFiles } from './data-folder.ts';

const test = suite('stored snapshots');

const at = (snapshot: string, suffix = '.'): NodeFiles => ({ log: snapshot, snapshot, suffix });
/** Fills several blocks of a file. */
const LONG = 'x'.repeat(150_000);

function compare(folder: DataFolder): string | null {
  const difference = compareStoredSnapshots(folder.readOnly().cluster);
  assert.is(folder.disk.openFiles, 0);
  return difference && `${difference.path} at ${difference.index}: ${difference.groups.join(' | ')}`;
}

test('equal snapshots, and those at different indexes, show no difference', () => {
  assert.is(compare(folderOf([at('+a', LONG), at('+a', LONG), at('+ab'), '+ab', null])), null);
});

test('equal snapshots are read side by side, so that none is in memory as a whole, and a lone one is not read', () => {
  const blocks = 20;
  const large = 'x'.repeat(blocks * 65_536);
  const { cluster, disk } = folderOf([at('+a', large), at('+a', large), at('++a', large)]);
  let readNodes = '';
  disk.interfere = ({ operation, path }) => {
    if (operation === 'read') readNodes += /node-(\d)/.exec(path)?.[1] ?? '';
    return null;
  };
  assert.is(compareStoredSnapshots(cluster), null);
  assert.match(readNodes, '12'.repeat(blocks));
  for (const node of '123') assert.not.match(readNodes, node.repeat(blocks));
});

test('a difference is found on any node, whatever its length and its place in the file', () => {
  for (const [usual, odd] of [
    ['.', '!'],
    ['.', '..'],
    ['..', '.'],
    [`${LONG}.`, `${LONG}!`],
  ]) {
    const found = [1, 2, 3].map((oddId) =>
      compare(folderOf([1, 2, 3].map((id) => at('+a', id === oddId ? odd : usual)))),
    );
    assert.equal(
      found,
      ['1 | 2,3', '1,3 | 2', '1,2 | 3'].map((groups) => `state.text at 2: ${groups}`),
    );
  }
});

test('the latest difference is reported, and a recovery is advised only if no newer snapshot would hide it', () => {
  const older = [at('+a'), at('+a', '!')];
  const newer = [at('+ab'), at('+ab', '!')];
  for (const [nodes, expected] of [
    [
      [...older, ...newer],
      [3, true],
    ],
    [
      [...newer, ...older],
      [3, true],
    ],
    [
      [...older, at('+ab')],
      [2, false],
    ],
  ] as const) {
    const difference = compareStoredSnapshots(folderOf(nodes).cluster);
    assert.equal([difference?.index, difference?.message.includes("adopts the last leader's state")], expected);
  }
});

test('damaged and foreign snapshots are no difference, and hide none', () => {
  for (const [suffix, expected] of [
    [LONG, null],
    ['!', 'state.text at 2: 2 | 3'],
  ] as const) {
    const beside = (first: NodeFiles): DataFolder => folderOf([first, at('+a', LONG), at('+a', suffix)]);
    assert.is(compare(beside({ ...at('+a'), clusterId: 'other' })), expected);
    assert.is(compare(beside({ ...at('+a'), content: 'no state' })), expected);
    assert.is(compare(beside(at('+a')).damageFile(1, 'snapshot')), expected);
    assert.is(compare(beside(at('+a', `${LONG}middle${LONG}`)).damageFile(1, 'snapshot', 'middle')), expected);
  }
});

test('the snapshots of a state machine with bytes may differ', () => {
  assert.is(compare(folderOf([at('+a'), at('+a', '!')], 'bytes')), null);
});

test('a check counts only the nodes that could start', () => {
  const check = ({ cluster }: DataFolder): unknown[] => {
    const { nodes, hasMajority } = verifyNodes(cluster);
    return [
      ...nodes.map((node) => (node.state === 'intact' ? `${node.snapshotIndex}..${node.lastIndex}` : node.state)),
      hasMajority,
    ];
  };
  const folder = folderOf([{ log: '+ab', snapshot: '+a' }, '+a', null]).readOnly();
  assert.equal(check(folder), ['2..3', '0..2', 'wiped', true]);
  assert.equal(check(folder.damageEntries(2, 1)), ['2..3', 'damaged', 'wiped', false]);
  assert.equal(check(folderOf([{ ...at('+a'), content: 'no state' }])), ['damaged', false]);
  throws(() => check(folderOf(['+!'], null)), { code: 'UnsupportedVersion' });
});

test.run();
