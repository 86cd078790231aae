/** Which state a backup or a migration takes from a data folder, and when it warns or refuses. */
import { throws } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { hostUserMachine } from '../../../src/consensus/state-machine/user-machine.ts';
import { ResultFile } from '../../../src/consensus/storage/result-file.ts';
import type { ClusterError } from '../../../src/base/errors/errors.ts';
import { createStandIn, readState, type ReplayOptions } from '../../../src/offline/stored-state.ts';
import { createListMachine } from '../../consensus/state-machine/replicated-tester.ts';
import { DrivenStore, onRaft, textOf } from '../../consensus/node/driven-store.ts';
import { folderOf, ownMachine, type DataFolder } from './data-folder.ts';

const test = suite('stored state');

/** The text, followed by the causes of the warnings, and any doubt. */
function read(folder: DataFolder, options: ReplayOptions = {}): unknown[] {
  const causes: string[] = [];
  const { state, doubt } = readState(folder.readOnly().cluster, {
    own: ownMachine(),
    warn: (cause) => causes.push(cause),
    ...options,
  });
  assert.is(folder.disk.openFiles, 0);
  return [
    textOf(state),
    ...causes,
    ...(doubt === undefined ? [] : [doubt.startsWith('No majority') ? 'majority' : doubt]),
  ];
}

function ordersOf<Item>(items: readonly Item[]): Item[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((item, position) => ordersOf(items.toSpliced(position, 1)).map((rest) => [item, ...rest]));
}

test('the log with the latest term wins, and then the longest, whichever node has it', () => {
  for (const logs of ordersOf(['+axyz', '+a2b', '+a2bc'])) {
    const { state, identity } = readState(folderOf(logs).cluster, { own: ownMachine() });
    assert.equal([textOf(state), logs[identity.member.id - 1]], ['abc', '+a2bc']);
  }
});

test("changed code replays only what follows the newest snapshot, also another node's", () => {
  for (const nodes of ordersOf([{ log: '+abc' }, { log: '+ab', snapshot: '+ab' }, { log: '+ab', snapshot: '+a' }]))
    assert.equal(read(folderOf(nodes), { own: ownMachine('!') }), ['abc!']);
});

test('a log that a received snapshot has replaced is not replayed', () => {
  for (const log of ['+', '+axyz']) assert.equal(read(folderOf([{ log, snapshot: '+a2b' }])), ['ab']);
});

test('a retry takes effect once, also across a snapshot', () => {
  assert.equal(read(folderOf([{ log: '+abab', snapshot: '+a' }])), ['ab']);
});

test('a minority may be wiped or damaged, but not half of the nodes', () => {
  assert.equal(read(folderOf([null, '+a', '+ab'])), ['ab']);
  assert.equal(read(folderOf(['+ab', '+a', '+ab']).damageEntries(1, 2)), ['ab', 'damage']);
  throws(() => read(folderOf(['+a', '+a', null]).damageEntries(1, 2)), { code: 'CorruptLog' });
  for (const nodes of [[null], ['+a', null, null], ['+a', '+a', null, null]])
    throws(() => read(folderOf(nodes)), { code: 'InvalidArgument' });
});

test('a backup takes a minority, with a doubt', () => {
  const options = { acceptsMinority: true };
  assert.equal(read(folderOf(['+a', null, null]), options), ['a', 'majority']);
  assert.equal(read(folderOf(['+a', '+a', null]).damageEntries(1, 2), options), ['a', 'damage', 'majority']);
  throws(() => read(folderOf([null]), options), { code: 'InvalidArgument' });
});

test('a failing disk is not taken for damage', () => {
  const { cluster } = folderOf(['+a', '+a', '+a']).failReadsOf(2);
  throws(() => readState(cluster, { own: ownMachine() }), { code: 'StorageFailed' });
});

test('only the voters of the latest configuration count towards a majority', () => {
  assert.equal(read(folderOf(['+[123][12][1]a', null, null])), ['a']);
  assert.equal(read(folderOf([{ log: '+[1]a', snapshot: '+[1]' }, null, null])), ['a']);
  assert.equal(read(folderOf(['+', '+[13]a', null])), ['a', 'majority']);
  assert.equal(read(folderOf(['+a', { log: '', incarnation: 'after a wipe' }, null])), ['a', 'majority']);
  const joined = { log: '+ab', snapshot: '+a', bootstrap: { voters: [], learners: [] } };
  assert.equal(read(folderOf([joined, '+a', null])), ['ab']);
});

test('the first result that differs from the acknowledged one is refused', () => {
  const folder = folderOf(['+ab']);
  const resultFile = new ResultFile(folder.disk, '/data');
  new DrivenStore({ resultFile, hashes: onRaft() }).commit('+ab');
  resultFile.close();
  assert.equal(read(folder), ['ab']);
  throws(() => read(folder, { own: ownMachine('!') }), { message: /"add" at log index 2 / });
});

test('progress leads from the snapshot to the last entry', () => {
  const steps: string[] = [];
  read(folderOf([{ log: '+ab2c', snapshot: '+a' }]), { onProgress: (index, last) => steps.push(`${index}/${last}`) });
  assert.equal(steps, ['2/4', '3/4', '4/4']);
});

test('the folder of another state machine is refused, and its owner named', () => {
  for (const [stored, own, owner] of [
    ['bank', ownMachine(), '"bank"'],
    ['bank', null, '"bank"'],
    [null, ownMachine(), 'metadata'],
  ] as const) {
    const isRefusal = ({ details, message }: ClusterError): boolean =>
      details['reason'] === 'otherStateMachine' && message.includes(owner);
    throws(() => read(folderOf(['+'], stored), { own }), isRefusal);
  }
});

test("a snapshot that cannot be restored is blamed on its file or on the user's code, as the case may be", () => {
  throws(() => read(folderOf([{ log: '+a', snapshot: '+a', content: 'no state' }])), { code: 'CorruptLog' });
  const own = { ...ownMachine(), machine: hostUserMachine(createListMachine()) };
  throws(() => read(folderOf([{ log: '+a', snapshot: '+a' }]), { own }), { method: 'restore' });
});

test("without the user's code, a snapshot passes through unchanged", () => {
  const { cluster } = folderOf([{ log: '+a', snapshot: '+a' }]);
  const [withCode, without] = [ownMachine().machine, createStandIn()].map((machine) =>
    Buffer.concat([
      ...readState(cluster, { own: { ...ownMachine(), machine } })
        .state.capture()
        .serialize(),
    ]).toString(),
  );
  assert.is(without, withCode);
});

test.run();
