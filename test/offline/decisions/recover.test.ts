/** What a recovery keeps, when it refuses, and what a power failure leaves of it. */
import { throws } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { payloadAt } from '../../../src/consensus/raft/entries.ts';
import { openRules, openUnaddressed } from '../../../src/consensus/state-machine/envelope.ts';
import type { ClusterError } from '../../../src/base/errors/errors.ts';
import { recoverFrom } from '../../../src/offline/recover.ts';
import { contentOf, openForChange } from '../../../src/offline/stored-cluster.ts';
import { NEWEST_RULES } from '../../../src/base/versions/rules.ts';
import { folderOf } from './data-folder.ts';

const test = suite('recover');

test('the source keeps all that it has and becomes the only voter, and the others begin as empty learners', () => {
  const folder = folderOf(['+a2bc', { log: '+a2b', snapshot: '+a' }, null]);
  const before = folder.node(2).identity;
  const report = recoverFrom(folder.cluster, 2);
  const { clusterId, bootstrap, rules } = folder.cluster.file;
  assert.equal(report, { clusterId, keptIndex: 3, keptTerm: 2 });
  const nodes = [1, 2, 3].map((id) => folder.node(id));
  assert.equal(
    nodes.map(({ text }) => text),
    ['', 'ab', ''],
  );
  const [first, source, third] = nodes.map(({ identity }) => identity.member);
  assert.equal(nodes[1]?.last, { index: 4, term: 3, configuration: { voters: [source], learners: [first, third] } });
  assert.equal([bootstrap, rules], [{ voters: [source], learners: [] }, 0]);
  assert.ok(clusterId !== before.clusterId && source?.incarnation !== before.member.incarnation);
  assert.not.ok(folder.disk.list('/data').some((name) => name.endsWith('.new')));
});

test('the new term is later than any that the source has seen', () => {
  for (const source of [
    { log: '+a', term: 5 },
    { log: '+', snapshot: '+5a' },
  ]) {
    const folder = folderOf([source]);
    recoverFrom(folder.cluster, 1);
    const { log, last, text } = folder.node(1);
    assert.equal([log.term, log.vote, last.term, text], [6, null, 6, 'a']);
  }
});

test('brokers with messages learn of the recovery, under rules that know it', () => {
  const folder = folderOf(['+'], null);
  folder.disk.makeFolder('/data/broker-1');
  recoverFrom(folder.cluster, 1);
  const [rules, operation] = contentOf(folder.node(1))
    .entries.flatMap((run) => Array.from({ length: run.count }, (_, position) => payloadAt(run, position)))
    .slice(2);
  assert.ok(rules && operation);
  assert.equal([openRules(rules), folder.cluster.file.rules], [NEWEST_RULES, NEWEST_RULES]);
  assert.match(Buffer.from(openUnaddressed(operation) ?? []).toString(), 'begin_after_recovery');
});

test('an older copy of a node, which could not start, can be the source', () => {
  const folder = folderOf(['+ab']);
  folder.disk.putBack('/data/node-1', folderOf(['+a']).disk.copyFolder('/data/node-1'));
  throws(() => folder.node(1), { code: 'CorruptLog' });
  recoverFrom(folder.cluster, 1);
  assert.is(folder.node(1).text, 'a');
});

test('a source from which no cluster could start is refused before any change', () => {
  const { cluster } = folderOf(['+a', null, { log: '+a', snapshot: '+a', content: 'no state' }])
    .damageEntries(1, 1)
    .readOnly();
  for (const id of [4, '1', undefined])
    throws(() => recoverFrom(cluster, id), { code: 'InvalidArgument', message: /1, 2, 3/ });
  throws(() => recoverFrom(cluster, 2), { code: 'InvalidArgument' });
  for (const id of [1, 3]) throws(() => recoverFrom(cluster, id), { code: 'CorruptLog' });
  throws(() => recoverFrom(folderOf(['+!'], null).readOnly().cluster, 1), { code: 'UnsupportedVersion' });
});

test('an empty source is refused while another node could be the source', () => {
  const isRefusal = ({ details }: ClusterError): boolean => details['reason'] === 'emptySource';
  throws(() => recoverFrom(folderOf(['', null, '+']).readOnly().cluster, 1), isRefusal);
  assert.is(recoverFrom(folderOf(['', null, '+a']).damageEntries(3, 1).cluster, 1).keptIndex, 0);
});

test('the first cluster can be put back after two recoveries', () => {
  const folder = folderOf(['+a', '+ab']);
  recoverFrom(folder.cluster, 1);
  recoverFrom(folder.cluster, 1);
  for (const name of ['cluster.json', 'node-1', 'node-2']) {
    folder.disk.remove(`/data/${name}`);
    folder.disk.rename(`/data/${name}.old.1`, `/data/${name}`);
  }
  assert.equal([folder.node(1).text, folder.node(2).text], ['a', 'ab']);
});

test('a power failure at any moment leaves the whole old cluster or the whole new one', () => {
  const folder = folderOf([{ log: '+ab', snapshot: '+a' }, '+abc']);
  const outcomes = new Set<string>();
  for (const left of folder.interruptionsOf((cluster) => recoverFrom(cluster, 1))) {
    const { clusterId } = openForChange(left.disk, '/data').file;
    outcomes.add(JSON.stringify([clusterId === 'old', left.node(1).text, left.node(2).text]));
  }
  assert.equal([...outcomes], ['[true,"ab","abc"]', '[false,"ab",""]']);
  assert.equal([folder.node(1).text, folder.node(2).text], ['ab', '']);
});

test.run();
