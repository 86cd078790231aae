/**
 * `clear()` and `reset()` around clients that stay connected, request by request. `clients/living` has real clients.
 * @long It kills brokers.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { codeOf, withSharedCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';
import { PartitionClient } from '../../../support/kafka/partition-client.ts';
import { askRegistry, register } from '../../../support/registry/registry.ts';

const test = suite('cluster: clear');

const OPTIONS = { nodes: 1, brokers: { count: 2, strict: false }, proposalTimeoutMs: 120_000 };
const READ_COMMITTED = { isolationLevel: 1 };

type Open = (topic?: string, brokerId?: number) => Promise<PartitionClient>;

/** The baseline has `orders`, which broker 1 leads. */
function withOrders(name: string, body: (cluster: Cluster, open: Open) => Promise<void>): void {
  test(name, () =>
    withSharedCluster(name, OPTIONS, async (cluster) => {
      const clients: PartitionClient[] = [];
      await create(cluster, 'orders');
      await cluster.setBaseline();
      await body(cluster, async (topic = 'orders', brokerId = 1) => {
        const client = await PartitionClient.open(cluster, topic, brokerId);
        clients.push(client);
        return client;
      });
      await disconnect(cluster, ...clients);
      await cluster.setBaseline(null);
    }),
  );
}

function create(cluster: Cluster, name: string): Promise<unknown> {
  return cluster.store().createTopic(name, { partitions: 1, replicationFactor: 2, assignment: [[1, 2]] });
}

async function disconnect(cluster: Cluster, ...clients: PartitionClient[]): Promise<void> {
  for (const { connection } of clients) connection.close();
  // The brokers read their sockets before they answer twice.
  for (let turn = 0; turn < 2; turn += 1) await cluster.clients();
}

async function topicsOf(cluster: Cluster): Promise<Record<string, unknown>> {
  return Object.fromEntries((await cluster.store().listTopics()).map(({ name, id }) => [name, id]));
}

async function transactionsOf(cluster: Cluster): Promise<string[]> {
  const { value } = await cluster.store().query({ type: 'list_transactions' });
  return (value as { transactionalId: string; state: string }[]).map(
    ({ transactionalId, state }) => `${transactionalId} ${state}`,
  );
}

withOrders(
  'topics of the baseline and of connected clients stay, empty, and their offsets go on',
  async (cluster, open) => {
    for (const name of ['written', 'read', 'left', 'unused']) await create(cluster, name);
    await cluster.topic('orders').send(['a', 'b']);
    const writer = await open('written');
    const reader = await open('read');
    const leaver = await open('left');
    await Promise.all([writer.produce(kafka.batchOf(['a'])), reader.fetch(0), leaver.produce(kafka.batchOf(['a']))]);
    await disconnect(cluster, leaver);
    const { orders, written, read } = await topicsOf(cluster);
    assert.equal(await cluster.clear(), { busy: [] });
    assert.equal(await topicsOf(cluster), { orders, read, written });
    assert.equal(await cluster.countMessages(['orders', 'written']), [0, 0]);
    assert.is(await writer.produce(kafka.batchOf(['b'])), 1);
    await disconnect(cluster, writer, reader);
    await cluster.clear();
    assert.equal(await topicsOf(cluster), { orders });
  },
);

withOrders(
  'a consumer that was behind skips what was cleared, also after a failover and a restart',
  async (cluster, open) => {
    await cluster.topic('orders').send(['a', 'b', 'c']);
    await cluster.clear();
    assert.is(await (await open()).fetch(1), '2+0', 'an empty batch leads to the end');
    await cluster.topic('orders').send('d');
    await cluster.broker(1).kill();
    const second = await open('orders', 2);
    await eventually(async () => (await second.fetch(1)) === '3+1', 'the new leader has only the new message');
    await cluster.broker(1).restart();
    await cluster.waitForHealthy({ brokers: true });
    await cluster.moveLeader({ topic: 'orders', partition: 0 }, 1);
    const first = await open();
    await eventually(async () => (await first.fetch(1)) === '3+1', 'the restarted broker knows the gap');
    await cluster.topic('orders').empty();
    assert.is(await first.fetch(1), 'OFFSET_OUT_OF_RANGE', 'as in Kafka');
  },
);

withOrders(
  'a connected member keeps its generation and goes on at the end, and a vanished one is removed',
  async (cluster, open) => {
    const { groups } = cluster.store();
    await cluster.topic('orders').send(['a', 'b']);
    const living = await open();
    const vanished = await open();
    const beat = await living.join('living', 'one');
    await vanished.join('vanished', 'two');
    await groups.commitOffsets({ groupId: 'ended', offsets: [{ topic: 'orders', partition: 0, offset: 1 }] });
    await disconnect(cluster, vanished);
    const before = await groups.describe('living');
    await cluster.clear();
    assert.equal(
      (await groups.list()).map(({ groupId }) => groupId),
      ['living'],
    );
    assert.equal(await groups.describe('living'), before);
    assert.is(await beat(), 'NONE');
    assert.equal(
      (await groups.fetchOffsets('living')).map(({ offset }) => offset),
      [2],
    );
    const offsets = [{ topic: 'orders', partition: 0, offset: 1 }];
    await groups.commitOffsets({ groupId: 'living', memberId: 'one', generation: before?.generation ?? 0, offsets });
    const asked = { groupId: 'living', topics: [{ name: 'orders', partitionIndexes: [0] }], groups: [] };
    const { topics } = await living.connection.ask(kafka.offsetFetch, asked, 7);
    assert.is(topics[0]?.partitions[0]?.committedOffset, 2, 'a late commit does not lead before the start');
  },
);

withOrders(
  'an open transaction blocks nobody, and only that of a connected producer can go on',
  async (cluster, open) => {
    const begin = async (transactionalId: string) => {
      const client = await open();
      const asked = { transactionalId, transactionTimeoutMs: 600_000 };
      const { producerId, producerEpoch } = await client.connection.ask(kafka.initProducerId, asked);
      const producer = { transactionalId, producerId, producerEpoch };
      const write = (baseSequence: number) =>
        client.produce(kafka.batchOf(['a'], { ...producer, baseSequence, isTransactional: true }), transactionalId);
      await write(0);
      return { client, producer, write };
    };
    const living = await begin('living');
    const ended = await begin('ended');
    await disconnect(cluster, ended.client);
    await cluster.clear();
    assert.equal(await transactionsOf(cluster), ['living Ongoing']);
    await cluster.topic('orders').send('b');
    const reader = await open();
    assert.is(await reader.fetch(0, READ_COMMITTED), '2+1');
    assert.is(await living.write(1), 3);
    assert.is(await reader.fetch(3, READ_COMMITTED), '', 'its new message is not committed yet');
    const { errorCode } = await living.client.connection.ask(kafka.endTxn, { ...living.producer, committed: true });
    assert.is(errorCode, kafka.ErrorCode.NONE);
    const committed = await cluster.topic('orders').messages({ atLeast: 2 });
    assert.equal(
      committed.map(({ offset }) => offset),
      [2, 3],
    );
  },
);

withOrders(
  'a vanished member is removed although its broker has died since, and another client has its id',
  async (cluster, open) => {
    const vanished = await open();
    await vanished.join('vanished', 'three');
    await (await open('orders', 2)).fetch(0);
    await disconnect(cluster, vanished);
    await cluster.broker(1).kill();
    await cluster.clear();
    assert.equal(await cluster.store().groups.list(), []);
  },
);

withOrders(
  'a member that vanished while its broker was dead is removed, although another client has its id',
  async (cluster, open) => {
    const vanished = await open();
    await vanished.join('vanished', 'four');
    await cluster.broker(1).kill();
    await cluster.broker(2).kill();
    await cluster.broker(2).restart();
    const { groups } = cluster.store();
    await (await open('orders', 2)).fetch(0);
    await cluster.clear();
    assert.equal((await groups.describe('vanished'))?.members ?? [], []);
  },
);

withOrders('faults end, and brokers, replicas, leaders and settings return', async (cluster, open) => {
  const store = cluster.store();
  const observe = async (): Promise<unknown> => {
    const info = await store.getTopic('orders');
    const [partition] = await store.listPartitions('orders');
    const { leader, replicas, isr = [] } = partition ?? {};
    const brokers = (await store.listBrokers()).map(({ id, status }) => `${id} ${status}`);
    return { id: info?.id, config: info?.config, leader, replicas, inSync: isr.length, brokers };
  };
  const fresh = await observe();
  await create(cluster, 'bills');
  await (await open('bills')).produce(kafka.batchOf(['a']));
  await cluster.topic('orders').send('a');
  await store.alterTopicConfigs('orders', [{ key: 'retention.ms', op: 'set', value: '5000000' }]);
  await store.alterReassignments([{ topic: 'orders', partition: 0, replicas: [2] }]);
  await store.registerBroker({ id: 9, addr: '127.0.0.1:1' });
  await cluster.disturbRequests({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', count: Infinity });
  await cluster.broker(1).kill();
  await cluster.broker(2).pause();
  await cluster.clear();
  assert.equal(await observe(), fresh);
  assert.equal(await cluster.countMessages(['orders', 'bills']), [0, 0], 'a producer of the dead broker may come back');
  await cluster.clear();
  assert.equal(await cluster.countMessages(['bills']), [null], 'but it has not');
  assert.is(await (await open()).produce(kafka.batchOf(['b'])), 1);
});

withOrders('a topic of the baseline loses added partitions, unless a client would notice', async (cluster, open) => {
  const countAfterClear = async (): Promise<unknown> => {
    await cluster.store().addPartitions('orders', 3);
    await cluster.clear();
    return (await cluster.store().getTopic('orders'))?.numPartitions;
  };
  assert.is(await countAfterClear(), 1);
  await (await open()).fetch(0);
  assert.is(await countAfterClear(), 3);
});

withOrders('it waits for work in flight if asked to, and names who stays busy', async (cluster, open) => {
  const client = await open();
  await cluster.topic('orders').send('a');
  await client.fetch(0);
  const { busy } = await cluster.clear({ idleTimeoutMs: 1_500 });
  assert.match(busy.join(), 'has not fetched partition 0 of topic orders from offset 0 to 0');
  assert.equal(await cluster.countMessages(['orders']), [0]);
  assert.is(await codeOf(cluster.clear({ idleTimeoutMs: -1 })), 'InvalidArgument');
  assert.is(await codeOf(cluster.clear({ idle: 1 } as object)), 'InvalidArgument');
  assert.is(await codeOf(cluster.clear({ signal: AbortSignal.abort() })), 'Aborted');
});

withOrders(
  'a topic in use gets the partitions of the baseline back, and loses changed settings',
  async (cluster, open) => {
    const store = cluster.store();
    await store.addPartitions('orders', 4);
    await cluster.setBaseline();
    await store.deleteTopic('orders');
    await create(cluster, 'orders');
    await store.createTopic('bills', {
      partitions: 1,
      replicationFactor: 1,
      assignment: [[1]],
      config: { retentionMs: 7_000_000 },
    });
    await cluster.topic('bills').send('a');
    for (const topic of ['orders', 'bills']) await (await open(topic)).fetch(0);
    await store.alterTopicConfigs('bills', [{ key: 'retention.ms', op: 'set', value: '5000000' }]);
    await cluster.clear();
    assert.is((await store.listPartitions('orders')).length, 4);
    assert.is((await store.getTopic('bills'))?.config.retentionMs, 7_000_000, 'as at its creation');
  },
);

withOrders(
  'a transaction outlasts a clear and the restart of its broker, and no wait needs its end',
  async (cluster, open) => {
    const coordinator = await open('orders', 2);
    const asked = { transactionalId: 'biller', transactionTimeoutMs: 600_000 };
    const { producerId, producerEpoch } = await coordinator.connection.ask(kafka.initProducerId, asked);
    const producer = { transactionalId: 'biller', producerId, producerEpoch };
    const write = async (baseSequence: number) =>
      (await open()).produce(kafka.batchOf(['a'], { ...producer, baseSequence, isTransactional: true }), 'biller');
    assert.is(await write(0), 0);
    await cluster.clear();
    await cluster.waitForIdle({ quietMs: 0 });
    assert.is(await write(1), 1);
    assert.is(await codeOf(cluster.waitForIdle({ timeoutMs: 300 })), 'Timeout', 'it is at work again');
    await cluster.clear();
    await coordinator.connection.ask(kafka.endTxn, { ...producer, committed: true }, 4);
    await cluster.broker(1).kill();
    await cluster.clear();
    assert.is(await write(2), 3);
  },
);

withOrders('a group whose log has lost its messages moves back to the end', async (cluster, open) => {
  await cluster.store().createTopic('single', { partitions: 1, replicationFactor: 1, assignment: [[1]] });
  await cluster.setBaseline();
  await cluster.topic('single').send(['a', 'b']);
  const committer = await open('single', 2);
  const topics = [{ name: 'single', topicId: kafka.NO_UUID, partitions: [{ partitionIndex: 0, committedOffset: 2 }] }];
  await committer.connection.ask(kafka.offsetCommit, { groupId: 'billing', topics }, 8);
  await cluster.broker(1).kill();
  await cluster.broker(1).restart({ wipe: true });
  await cluster.clear();
  assert.equal(
    (await cluster.store().groups.fetchOffsets('billing')).map(({ offset }) => offset),
    [0],
  );
});

withOrders('kept topics keep their messages, and nothing waits for them', async (cluster, open) => {
  await create(cluster, 'prices-eu');
  for (const topic of ['orders', 'prices-eu']) await cluster.topic(topic).send('a');
  const reader = await open('prices-eu');
  await reader.fetch(0);
  assert.is(await codeOf(cluster.waitForIdle({ timeoutMs: 300 })), 'Timeout');
  cluster.setTestOptions({ keptTopics: ['prices-*'] });
  let isBeating = true;
  const beat = async (): Promise<void> => {
    await cluster.topic('prices-beats').send('beat');
    if (isBeating) await beat();
  };
  const beating = beat();
  try {
    await cluster.waitForIdle();
    await disconnect(cluster, reader);
    await cluster.clear();
    assert.equal(await cluster.countMessages(['orders', 'prices-eu']), [0, 1]);
  } finally {
    isBeating = false;
    cluster.setTestOptions({});
    await beating;
  }
  await cluster.clear();
  assert.equal(await cluster.countMessages(['prices-eu']), [null]);
  assert.is(await codeOf(cluster.clear({ keptTopics: 'prices' as never })), 'InvalidArgument');
  assert.is(await codeOf(cluster.clear(['orders'] as never)), 'InvalidArgument');
});

withOrders(
  'a group that commits as it works is busy while it lags, and the next report names what a clear has cut',
  async (cluster, open) => {
    const member = await open();
    await member.join('billing', 'one');
    const { generation = 0 } = (await cluster.store().groups.describe('billing')) ?? {};
    const commit = (committedOffset: number) => {
      const topics = [{ name: 'orders', topicId: kafka.NO_UUID, partitions: [{ partitionIndex: 0, committedOffset }] }];
      return member.connection.ask(
        kafka.offsetCommit,
        { groupId: 'billing', memberId: 'one', generationIdOrMemberEpoch: generation, topics },
        9,
      );
    };
    await cluster.topic('orders').send(['a', 'b', 'c', 'd']);
    for (const offset of [0, 4]) await member.fetch(offset);
    await cluster.waitForIdle();
    for (const offset of [1, 2]) await commit(offset);
    const error = await cluster.waitForIdle({ timeoutMs: 1_500 }).catch((caught: unknown) => caught);
    assert.match(
      String(error),
      'has received offsets 2 to 3 of partition 0 of topic orders, and has not committed that',
    );
    await cluster.clear();
    assert.not.match((await cluster.watchTest().report()).join('\n'), 'offsets 2 to 3');
  },
);

withOrders('messages can be read beside clears', async (cluster) => {
  const orders = cluster.topic('orders');
  for (let round = 0; round < 30; round += 1) {
    await orders.send(['a', 'b']);
    let isClearing = true;
    const read = async (): Promise<void> => {
      assert.ok([0, 2].includes((await orders.messages()).length));
      if (isClearing) await read();
    };
    await Promise.all([read(), read(), cluster.clear().finally(() => (isClearing = false))]);
  }
});

withOrders('a reset gives a waiting fetch an error from which librdkafka recovers', async (cluster, open) => {
  const { id: topicId = '' } = (await cluster.store().getTopic('orders')) ?? {};
  const waiting = (await open()).fetch(0, { maxWaitMs: 50_000, topicId });
  await eventually(async () => (await cluster.clients()).some((each) => each.lastRequest?.api === 'Fetch'), 'a fetch');
  await cluster.reset();
  await cluster.topic('orders').send('a');
  assert.is(await waiting, 'UNKNOWN_TOPIC_ID');
});

withOrders(
  'after a reset, a consumer at its old position is out of range instead of skipping messages',
  async (cluster, open) => {
    const stale = await open();
    const seeking = await open();
    await cluster.topic('orders').send(['a', 'b']);
    const waiting = [stale, seeking].map((client) => client.fetch(2, { maxWaitMs: 1 }));
    await Promise.all(waiting);
    await cluster.reset();
    for (const value of ['a', 'b', 'c']) await cluster.topic('orders').send(value);
    assert.is(await stale.fetch(2), 'OFFSET_OUT_OF_RANGE');
    assert.is(await stale.fetch(2), '2+1', 'only once');
    assert.is(await seeking.fetch(1), '1+1,2+1');
  },
);

withOrders('a group stays at the end of a topic that one clear has kept', async (cluster) => {
  await cluster.topic('orders').send(['a', 'b']);
  await cluster.clear();
  await cluster.waitForIdle();
  await create(cluster, 'other');
  await cluster.clear({ keptTopics: ['orders'] });
  const { groups } = cluster.store();
  const { memberId } = await groups.join({
    groupId: 'g',
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: JSON.stringify({ topics: ['orders'] }) }],
    memberId: '',
    sessionTimeoutMs: 300_000,
    rebalanceTimeoutMs: 1_000,
  });
  await cluster.clear();
  assert.equal(
    (await groups.fetchOffsets('g')).map(({ offset }) => offset),
    [2],
  );
  await groups.leave({ groupId: 'g', memberId });
});

withOrders('a log forgets the producers of earlier tests, which can still go on', async (cluster, open) => {
  const writer = await open();
  const batch = (baseSequence: number) => kafka.batchOf(['a'], { producerId: 7, producerEpoch: 0, baseSequence });
  await writer.produce(batch(0));
  for (let round = 0; round < 5; round += 1) {
    await cluster.topic('orders').send('tea');
    await cluster.clear();
  }
  const asked = { topics: [{ name: 'orders', partitionIndexes: [0] }] };
  const { topics } = await kafka.ask(cluster.broker(1).address, kafka.describeProducers, asked);
  assert.is(topics[0]?.partitions[0]?.activeProducers.length, 1);
  assert.is(await writer.produce(batch(1)), 6);
});

test('the registry starts again only after a test has changed it', () =>
  withSharedCluster('untouched registry', { ...OPTIONS, schemaRegistry: true }, async (cluster) => {
    const idAfterClear = async () => {
      await cluster.clear();
      return (await topicsOf(cluster))['_schemas'];
    };
    const first = await idAfterClear();
    assert.equal([await idAfterClear(), await idAfterClear()], [first, first]);
    await cluster.topic('_schemas').send({ key: 'stray', value: 'message' });
    const second = await idAfterClear();
    assert.is.not(second, first);
    await askRegistry(cluster, 'PUT /config', { compatibility: 'NONE' });
    assert.is.not(await idAfterClear(), second);
  }));

test('schemas return to the baseline, and their ids stay readable', () =>
  withSharedCluster('schemas', { ...OPTIONS, brokers: 1, schemaRegistry: true }, async (cluster) => {
    await register(cluster, 'kept', '"int"');
    await cluster.setBaseline();
    const id = await register(cluster, 'added', '"long"');
    await cluster.clear();
    assert.equal(await askRegistry(cluster, 'GET /subjects'), ['kept']);
    assert.match(JSON.stringify(await askRegistry(cluster, `GET /schemas/ids/${String(id)}`)), 'long');
  }));

test.run();
