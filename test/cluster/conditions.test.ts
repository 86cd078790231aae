/** The option `expect` of the store's writes. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import type { ClusterError, MetadataStore, PartitionInfo } from '../../src/index.ts';
import { codeOf, registerBrokers, withSharedCluster } from '../support/clusters.ts';

const test = suite('writes with a condition');

function withStore(name: string, body: (store: MetadataStore) => Promise<void>): void {
  test(name, () =>
    withSharedCluster(name, { nodes: 1 }, async (cluster) => {
      const store = cluster.store();
      if ((await store.listBrokers()).length < 4) await registerBrokers(store, 4);
      const config = { extra: { 'flush.ms': '7', 'cleanup.policy': 'compact' } };
      await store.createTopic('t', { partitions: 1, replicationFactor: 2, assignment: [[1, 2]], config });
      await body(store);
    }),
  );
}

const errorOf = (call: Promise<unknown>): Promise<ClusterError> =>
  call.then(
    () => Promise.reject(new Error('The call has succeeded.')),
    (error: unknown) => error as ClusterError,
  );

withStore('each of the eight writes happens only if its condition holds', async (store) => {
  const broker = [() => store.getBroker(4), 'brokerEpoch'] as const;
  const topic = [() => store.getTopic('t'), 'createdAt'] as const;
  const partition = [() => store.getPartition('t', 0), 'partitionEpoch'] as const;
  const rows = [
    [...broker, (o: never) => store.updateBroker(4, { rack: 'new' }, o)],
    [...broker, (o: never) => store.unregisterBroker(4, o)],
    [...partition, (o: never) => store.updateLeader('t', 0, 2, 1_000, o)],
    [...partition, (o: never) => store.updateIsr('t', 0, [2], o)],
    [...partition, (o: never) => store.updateReplicas('t', 0, [2, 3], o)],
    [...partition, (o: never) => store.updatePartition('t', 0, { isr: [2, 3] }, o)],
    [...topic, (o: never) => store.updateTopic('t', { config: { 'retention.ms': '5' } as never }, o)],
    [...topic, (o: never) => store.deleteTopic('t', o)],
  ] as const;
  for (const [read, field, write] of rows) {
    const before = await read();
    const { code, details, retryable, message } = await errorOf(write({ expect: { ...before, [field]: -1 } } as never));
    assert.match(message, 'but was expected to be -1.');
    assert.equal([code, retryable, { ...details }], ['StaleEpoch', false, { field, current: before }], String(write));
    assert.equal(await read(), before);
    assert.equal(await write({ expect: before } as never), await read());
    assert.not.equal(await read(), before);
  }
  await store.registerBroker({ id: 4, addr: 'broker-4:9092' });
});

withStore('fields are compared whole and by value, and an undefined one must be absent', async (store) => {
  const { config } = must(await store.getTopic('t'), 'the topic');
  const onTopic = (expected: object) =>
    codeOf(store.updateTopic('t', { config: {} }, { expect: { config: expected } } as never));
  const reversed = (object: object) => Object.fromEntries(Object.entries(object).reverse());
  assert.is(await onTopic(reversed({ ...config, extra: reversed(config.extra), exactValues: undefined })), '');
  for (const other of [{ retentionMs: config.retentionMs }, { ...config, extra: {} }, { ...config, more: 1 }])
    assert.is(await onTopic(other), 'StaleEpoch');

  const onPartition = (expect: object) => codeOf(store.updateIsr('t', 0, [1, 2], { expect }));
  assert.is(await onPartition({ replicas: [1, 2], addingReplicas: undefined }), '');
  const others = [[2, 1], [1], [1, 2, 3], ['1', '2'], { 0: 1, 1: 2 }, null, undefined];
  for (const replicas of others) assert.is(await onPartition({ replicas }), 'StaleEpoch', JSON.stringify(replicas));
  await store.alterReassignments([{ topic: 't', partition: 0, replicas: [1, 3] }]);
  assert.is(await onPartition({ addingReplicas: undefined }), 'StaleEpoch');
});

withStore('computed fields are ignored in a whole record, and refused elsewhere', async (store) => {
  const broker = must(await store.getBroker(1), 'the broker');
  const computed = { lastHeartbeat: 1, state: 'record', counts: null };
  await store.updateBroker(1, {}, { expect: { ...broker, ...computed } });
  const { value } = await store.query({ type: 'browse', of: 'partitions' });
  await store.updateIsr('t', 0, [1], { expect: (value as { rows: PartitionInfo[] }).rows[0] });
  for (const field of [...Object.keys(computed), 'problems', 'settings']) {
    const { code, message } = await errorOf(store.updateBroker(1, {}, { expect: { registeredAt: 1, [field]: 1 } }));
    assert.is(code, 'InvalidArgument');
    assert.match(message, `expect cannot compare "${field}"`);
  }
});

withStore('a malformed condition or write is refused before it reaches the log', async (store) => {
  const index = async () => (await store.query({ type: 'list_topics' })).index;
  const before = await index();
  const whole = await store.getPartition('t', 0);
  const rows: [unknown, RegExp][] = [
    [{}, /at least one field/],
    [null, /must be an object/],
    [[1], /must be an object/],
    [new Map([['leader', 1]]), /must be an object/],
    [{ replica: undefined }, /Unknown field "replica". Did you mean "replicas"/],
    [{ ...whole, rack: '' }, /Unknown field "rack"/],
    [{ addingReplicas: () => 1 }, /got a function/],
    [{ leader: Number.NaN }, /NaN/],
  ];
  for (const [expect, message] of rows) {
    const error = await errorOf(store.updateIsr('t', 0, [1], { expect } as never));
    assert.is(error.code, 'InvalidArgument');
    assert.match(error.message, message);
  }
  const options = { expect: { leader: 1 } } as never;
  for (const call of [(o?: never) => store.updateIsr('t', 0, [-1], o), (o?: never) => store.updateIsr('t', -1, [1], o)])
    assert.is((await errorOf(call(options))).message, (await errorOf(call())).message);
  const write = { type: 'update_isr', data: { topic: 't', partition: 0, isr: [1] } };
  const propose = (operation: object) =>
    store.propose({ type: 'conditional_write', data: { operation, expect: [{ field: 'leader', value: 1 }] } });
  assert.match((await errorOf(propose({ ...write, data: { ...write.data, more: 1 } }))).message, 'field "more"');
  assert.match((await errorOf(propose({ type: 'clear_settings', data: {} }))).message, 'type must be one of');
  for (const call of [
    store.addPartitions('t', 2, options),
    store.alterTopicConfigs('t', [], options),
    store.propose(write, options),
    store.getTopic('t', options),
    store.groups.delete('g', options),
  ].map(errorOf))
    assert.match((await call).message, 'Unknown option "expect"');
  assert.is(await index(), before);
});

withStore('a missing record has its usual error', async (store) => {
  assert.is(await codeOf(store.unregisterBroker(9, { expect: { rack: '' } })), 'BrokerNotFound');
  assert.is(await codeOf(store.deleteTopic('none', { expect: { id: undefined } })), 'TopicNotFound');
  assert.is(await codeOf(store.updateIsr('t', 1, [1], { expect: { leader: 1 } })), 'PartitionNotFound');
});

withStore(
  'of simultaneous writes one wins, the others get a record each, and a retry gets its result',
  async (store) => {
    const add = (id: number, requestId: string) =>
      store.updateReplicas('t', 0, [1, 2, id], { expect: { replicas: [1, 2] }, requestId });
    const [won, one, other] = await Promise.all([add(3, 'a'), errorOf(add(4, 'b')), errorOf(add(4, 'c'))]);
    assert.equal([one.details['current'], other.details['current']], [won, won]);
    assert.is.not(one.details['current'], other.details['current']);
    assert.equal(await add(3, 'a'), won);
  },
);

test.run();
