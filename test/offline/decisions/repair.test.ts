/** A repair either restores everything that may have been acknowledged, or changes nothing and lists what is lost. */
import { throws } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { repairCluster } from '../../../src/offline/repair.ts';
import { openForChange } from '../../../src/offline/stored-cluster.ts';
import { folderOf, type DataFolder } from './data-folder.ts';

const test = suite('repair on a simulated disk');

/** The state and the text of each node. */
function repaired(folder: DataFolder): string[] {
  openForChange(folder.disk, '/data');
  const { nodes, lost } = repairCluster(folder.cluster);
  assert.equal(lost, []);
  return nodes.map(({ node, state }) => (state === 'missing' ? state : `${state} ${String(folder.node(node).text)}`));
}

const lostIn = (folder: DataFolder): string[] =>
  repairCluster(folder.readOnly().cluster).lost.map(({ from, to }) => `${from}..${to}`);

test('each entry comes from a node that has it, and a repaired node cannot vote again in a term that was seen', () => {
  const folder = folderOf(['+abc', '+abc', { log: '+a', term: 4 }]);
  const { identity } = folder.node(1);
  folder.damageEntries(1, 2, 3).damageEntries(2, 2, 4);
  assert.equal(repaired(folder), ['repaired abc', 'repaired abc', 'intact a']);
  const node = folder.node(1);
  assert.equal([node.identity, node.log.term, node.log.vote], [identity, 5, null]);
  assert.equal(repaired(folder.readOnly()), ['intact abc', 'intact abc', 'intact a']);
});

test("a deposed leader's entries neither win by their number nor fill a gap", () => {
  const damaged = (): DataFolder => folderOf(['+axyz', '+a2bc', '+a2bc']).damageEntries(2, 3);
  assert.equal(repaired(damaged()), ['intact axyz', 'repaired abc', 'intact abc']);
  assert.equal(lostIn(damaged().damageEntries(3, 3)), ['3..3']);
});

test('entries that are damaged everywhere are listed, with the places of the damage', () => {
  const folder = folderOf(['+abcde', '+abcde']).damageEntries(1, 2, 3, 5).damageEntries(2, 1, 2, 3, 5);
  assert.equal(lostIn(folder), ['2..3', '5..5']);
  const { lastIndex, nodes } = repairCluster(folder.cluster);
  assert.equal(
    [lastIndex, ...nodes.map(({ state, damages }) => `${state} ${damages.length}`)],
    [1, 'damaged 2', 'damaged 2'],
  );
});

test('the report names every damaged file', () => {
  const folder = folderOf(['+a', '+a', '+a']).damageFile(1, 'identity').damageFile(1, 'log');
  const files = repairCluster(folder.cluster).nodes[0]?.damages.map(({ file }) => file);
  assert.match(files?.join() ?? '', /identity\.json,.*log/);
});

test('a damaged last entry is dropped only if no majority of the voters can have had it', () => {
  assert.equal(repaired(folderOf(['+ab', '+a', '+a']).damageEntries(1, 3)), ['repaired a', 'intact a', 'intact a']);
  assert.equal(lostIn(folderOf(['+ab', '+ab', '+a']).damageEntries(1, 3).damageEntries(2, 3)), ['3..3']);
  assert.equal(lostIn(folderOf(['+ab', null, '+a']).damageEntries(1, 3)), ['3..3']);
  assert.equal(lostIn(folderOf(['+[123][12][1]b', '+', '+']).damageEntries(1, 5)), ['5..5']);
  assert.equal(lostIn(folderOf([{ log: '+[1]b', snapshot: '+[1]' }, '+', '+']).damageEntries(1, 3)), ['3..3']);
  assert.equal(repaired(folderOf(['+[12]ab', '+[12]a', null]).damageEntries(1, 4)), [
    'repaired a',
    'intact a',
    'missing',
  ]);
});

test('either mark shows where a damaged log has ended, and without both the loss is unknown', () => {
  for (const mark of ['/data/node-1/synced', '/data/synced-node-1']) {
    const folder = folderOf(['+abc']).damageEntries(1, 3, 4);
    folder.disk.open(mark, 'write').write([new Uint8Array(1024)], 0);
    assert.equal(lostIn(folder), ['3..4']);
  }
  assert.equal(lostIn(folderOf(['+a', null, null])), ['3..null']);
});

test('the newest snapshot that can be restored stands in for the entries before it', () => {
  const log = '+abcd';
  const folder = folderOf([
    { log, snapshot: '+ab' },
    { log, snapshot: '+' },
    { log, snapshot: '+abc', content: 'no state' },
  ]);
  for (const id of [1, 2, 3]) folder.damageEntries(id, 3);
  assert.equal(repaired(folder), Array(3).fill('repaired abcd'));
});

test('a whole log stands in for its snapshot, and for the file of its identity', () => {
  const node = { log: '+ab', snapshot: '+a', incarnation: 'later' };
  for (const folder of [
    folderOf([node]).damageFile(1, 'snapshot'),
    folderOf([node]).damageFile(1, 'identity'),
    folderOf([{ ...node, content: 'no state' }]),
  ])
    assert.equal([repaired(folder), folder.node(1).identity.member.incarnation], [['repaired ab'], 'later']);
});

test("another cluster's files give no entry, no snapshot and no identity", () => {
  const folder = folderOf(['+a', { log: '+9xyz', snapshot: '+9xy', clusterId: 'other', incarnation: 'other' }, '+a']);
  assert.equal(repaired(folder), ['intact a', 'repaired a', 'intact a']);
  assert.equal(folder.node(2).identity.member, folder.cluster.file.bootstrap.voters[1]);
});

test('neither a failing disk nor a log of a newer program is repaired', () => {
  throws(() => repaired(folderOf(['+a', '+a', '+a']).failReadsOf(2)), { code: 'StorageFailed' });
  throws(() => lostIn(folderOf(['+!', '+!'], null).damageEntries(1, 1)), { code: 'UnsupportedVersion' });
});

test('after a power failure at any moment, the next repair restores everything', () => {
  const folder = folderOf(['+ab', '+ab']).damageEntries(1, 2).damageEntries(2, 3);
  for (const left of folder.interruptionsOf(repairCluster)) assert.match(repaired(left).join(), /^\w+ ab,\w+ ab$/);
  assert.equal(repaired(folder), ['intact ab', 'intact ab']);
});

test.run();
