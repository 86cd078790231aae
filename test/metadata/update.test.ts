/** What copy-on-write promises to readers: records are frozen throughout, and unchanged parts keep their identity. */
import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { builtFile } from '../../src/base/platform/built-files.ts';
import { must } from '../../src/base/errors/assert.ts';
import { findGroup } from '../../src/metadata/groups/group-image.ts';
import { findBroker, findTopic } from '../../src/metadata/image.ts';
import { findTransaction } from '../../src/metadata/transactions/transaction-image.ts';
import { createTester, type MetadataTester } from './metadata-tester.ts';

const PRODUCER = { transactionalId: 'payments', producerId: 7, producerEpoch: 0 };
const PARTITIONS = [{ topic: 'orders', partition: 0 }];

function createPopulated(): MetadataTester {
  const tester = createTester(1);
  const member = { memberId: 'first', memberEpoch: 0, rebalanceTimeoutMs: 1_000, topics: ['orders'] };
  const client = { id: 'billing', host: '/127.0.0.1' };
  tester.accept('register_broker', { id: 2, addr: 'two:9092', logsId: 'logs' });
  tester.accept('create_topic', { name: 'orders', partitions: 2, replicationFactor: 1 });
  tester.accept('update_topic', { name: 'orders', config: { retentionBytes: -1, extra: { 'flush.ms': '5' } } });
  tester.accept('alter_settings', { kind: 'acl', name: 'rule', changes: [{ setting: 'host', value: '*' }] });
  tester.accept('consumer_group_heartbeat', { ...member, client, groupId: 'consumers', owned: [] });
  tester.accept('consumer_group_heartbeat', { ...member, groupId: 'shares', groupType: 'share' });
  tester.accept('init_producer', { transactionalId: 'payments', timeoutMs: 1_000, unusedProducerId: 7 });
  tester.accept('add_to_transaction', { ...PRODUCER, partitions: PARTITIONS, groupId: 'consumers' });
  return tester;
}

function assertFrozen(value: unknown, path: string): void {
  if (typeof value !== 'object' || value === null) return;
  assert.ok(Object.isFrozen(value), `${path} is frozen`);
  for (const [name, field] of Object.entries(value)) assertFrozen(field, `${path}.${name}`);
}

for (const isRestored of [false, true]) {
  test(`records are frozen with all their contents, ${isRestored ? 'after a restore' : 'after operations'}`, () => {
    const { machine } = createPopulated();
    if (isRestored) machine.restore(Buffer.concat([...machine.capture().serialize()]));
    const image = machine.image();
    assertFrozen(must(findBroker(image, 2), 'the broker'), 'broker');
    assertFrozen(must(findTopic(image, 'orders'), 'the topic').info, 'topic');
    assertFrozen(must(findTransaction(image, 'payments'), 'the transaction'), 'transaction');
    for (const settings of image.settings.values()) assertFrozen(settings, settings.kind);
    for (const groupId of ['consumers', 'shares']) {
      const { members, ...fields } = must(findGroup(image, groupId), 'the group').group;
      for (const [name, field] of Object.entries(fields)) assertFrozen(field, `${groupId}.${name}`);
      for (const member of members) assertFrozen(member, member.memberId);
    }
  });
}

test('an update shares what it does not change with the old record, and leaves that record as it was', () => {
  const tester = createPopulated();
  const before = tester.machine.image();
  tester.accept('update_broker', { id: 1, change: { rack: 'b', resources: { cpuCores: 0 } } });
  tester.accept('update_topic', { name: 'orders', config: { retentionMs: 5 } });
  const after = tester.machine.image();
  assert.equal([findBroker(before, 1)?.rack, findBroker(after, 1)?.rack], ['', 'b']);
  assert.is(findBroker(after, 1)?.resources, findBroker(before, 1)?.resources);
  const [old, updated] = [before, after].map((image) => must(findTopic(image, 'orders'), 'the topic').info.config);
  assert.equal([old?.retentionMs, updated?.retentionMs], [604_800_000, 5]);
  assert.is(updated?.extra, old?.extra);
});

test('operations that assign only the present values keep the image', () => {
  const tester = createPopulated();
  const before = tester.machine.image();
  tester.accept('update_broker', { id: 1, change: { rack: '', status: 'alive', resources: { cpuCores: 0 } } });
  tester.accept('update_topic', { name: 'orders', config: { extra: { 'flush.ms': '5' } } }, 2_000);
  tester.accept('add_to_transaction', { ...PRODUCER, partitions: PARTITIONS, groupId: 'consumers' });
  tester.accept('consumer_group_heartbeat', {
    groupId: 'shares',
    groupType: 'share',
    memberId: 'first',
    memberEpoch: 2,
  });
  assert.is(tester.machine.image(), before);
});

test('the thread of the metadata store loads immer, and that of a broker does not', () => {
  const hasImmer = (thread: string): boolean =>
    readFileSync(builtFile(`threads/${thread}.cjs`), 'utf8').includes('immer-draftable');
  assert.equal(['metadata-store', 'broker'].map(hasImmer), [true, false]);
});

test.run();
