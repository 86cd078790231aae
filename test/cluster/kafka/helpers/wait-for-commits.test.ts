/** The option `waitForCommits`, and the transactions that a clear must not leave open. */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { messageOf } from '../../../../src/base/errors/errors.ts';
import type { Cluster } from '../../../../src/index.ts';
import { codeOf, withSharedCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import { recordWaits } from '../../../support/runtime/recorded-waits.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';
import { PartitionClient } from '../../../support/kafka/partition-client.ts';
import { pause } from '../../../support/runtime/pause.ts';
import { warningsOf } from '../../../support/warnings.ts';

const test = suite('cluster: waitForCommits');

const OPTIONS = { nodes: 1, brokers: 1, proposalTimeoutMs: 120_000 };
const ALL = { waitForCommits: ['*'] };

function withClient(name: string, body: (cluster: Cluster, client: PartitionClient) => Promise<void>): void {
  test(name, () =>
    withSharedCluster(name, OPTIONS, async (cluster) => {
      await cluster.topic('orders').send(['a', 'b']);
      const client = await PartitionClient.open(cluster, 'orders');
      await body(cluster, client).finally(() => client.connection.close());
    }),
  );
}

/** A loaded machine may need several attempts to look at the cluster in time. */
function expectBusy(cluster: Cluster, reason: string, waitForCommits = ['*']): Promise<unknown> {
  return eventually(async () => {
    const message = await cluster.waitForIdle({ timeoutMs: 100, waitForCommits }).then(() => 'it is idle', messageOf);
    assert.is.not(message, 'it is idle');
    return message.includes(reason);
  }, reason);
}

/** Commits for a group: as its member `one` if it has members. */
async function commit(
  cluster: Cluster,
  { connection }: PartitionClient,
  committedOffset: number,
  groupId = 'billing',
): Promise<void> {
  const [member] = (await cluster.store().groups.describe(groupId))?.members ?? [];
  const sender = { memberId: member?.memberId ?? '', generationIdOrMemberEpoch: member?.consumer?.memberEpoch ?? -1 };
  const topics = [{ name: 'orders', topicId: kafka.NO_UUID, partitions: [{ partitionIndex: 0, committedOffset }] }];
  const response = await connection.ask(kafka.offsetCommit, { groupId, ...sender, topics }, 9);
  assert.is(response.topics[0]?.partitions[0]?.errorCode, kafka.ErrorCode.NONE);
}

const kafkaOf = ({ bootstrapServers: brokers }: Cluster): Kafka => new Kafka({ brokers, logLevel: logLevel.NOTHING });

/** Writes one message to `orders` in a transaction, and disconnects. */
async function transact(
  cluster: Cluster,
  end: 'commit' | 'abort' | 'abandon',
  transactionalId = 'shop',
): Promise<void> {
  const producer = kafkaOf(cluster).producer({ transactionalId });
  await producer.connect();
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages: [{ value: end }] });
  if (end !== 'abandon') await transaction[end]();
  await producer.disconnect();
  const isGone = async (): Promise<boolean> =>
    (await cluster.clients()).every(({ clientId, connections }) => clientId !== 'kafkajs' || connections.length === 0);
  await eventually(isGone, 'the producer to disconnect');
}

withClient('the option is a list of group ids', async (cluster) => {
  for (const waitForCommits of [true, 'billing', [''], [1], null] as never[])
    assert.is(await codeOf(cluster.waitForIdle({ waitForCommits })), 'InvalidArgument');
});

withClient('a group is busy until it has committed, and a timeout names its lag', async (cluster, client) => {
  await client.join('billing', 'one');
  await client.fetch(2);
  await expectBusy(
    cluster,
    'group billing has a lag of 2, and has not committed offsets 0 to 1 of partition 0 of topic orders',
  );
  await cluster.waitForIdle({ ...ALL, keptTopics: ['orders'] });
  await cluster.waitForIdle({ waitForCommits: ['audit-*'] });
  await commit(cluster, client, 1);
  await expectBusy(cluster, 'has a lag of 1', ['bill*']);
  await commit(cluster, client, 2);
  await cluster.waitForIdle(ALL);
});

withClient('a quiet period applies only if it is given', async (cluster) => {
  const state = { isWriting: true };
  const writing = (async () => {
    while (state.isWriting) await cluster.topic('metrics').send('beat');
  })();
  try {
    await cluster.waitForIdle(ALL);
    assert.is(await codeOf(cluster.waitForIdle({ ...ALL, quietMs: 60_000, timeoutMs: 100 })), 'Timeout');
  } finally {
    state.isWriting = false;
    await writing;
  }
});

withClient('a named group counts before it connects and after it has left, except in a clear', async (cluster) => {
  const named = ['billing'];
  await expectBusy(cluster, 'group billing has not connected', named);
  const admin = await PartitionClient.open(cluster, 'orders');
  await commit(cluster, admin, 1);
  await cluster.waitForIdle(ALL);
  await expectBusy(cluster, 'group billing, which is not connected, has a lag of 1', named);
  await commit(cluster, admin, 2);
  await cluster.waitForIdle({ waitForCommits: named });
  admin.connection.close();
  await cluster.topic('orders').send('c');
  assert.equal(await cluster.clear({ waitForCommits: ['billing', 'audit'] }), { busy: [] });
});

withClient('a consumer with a manual assignment counts from its first commit', async (cluster, client) => {
  await client.fetch(2);
  await cluster.waitForIdle(ALL);
  await commit(cluster, client, 1);
  await expectBusy(cluster, 'group billing has a lag of 1');
});

withClient('markers need no commit, and aborted messages only if the consumer gets them', async (cluster, client) => {
  await client.join('billing', 'one');
  await transact(cluster, 'commit');
  await commit(cluster, client, 3);
  await cluster.waitForIdle(ALL);
  await transact(cluster, 'abort');
  await client.fetch(3, { isolationLevel: 1 });
  await cluster.waitForIdle(ALL);
  await client.fetch(3, { isolationLevel: 0 });
  await expectBusy(cluster, 'group billing has a lag of 3');
  await commit(cluster, client, 5);
  await cluster.waitForIdle(ALL);
});

withClient('deleted messages need no commit', async (cluster, client) => {
  await client.join('billing', 'one');
  await cluster.topic('orders').empty();
  await cluster.waitForIdle(ALL);
});

withClient('messages that a member has received need a commit, even if they were deleted', async (cluster, client) => {
  await client.join('billing', 'one');
  await client.fetch(0);
  await cluster.topic('orders').empty();
  await expectBusy(cluster, 'of group billing has received offsets 0 to 1');
  await commit(cluster, client, 2);
  await cluster.waitForIdle(ALL);
});

withClient('the gap that compaction leaves at the end needs no commit', async (cluster, client) => {
  await cluster.store().deleteTopic('orders');
  const config = { extra: { 'cleanup.policy': 'compact', 'delete.retention.ms': '1000' } };
  await cluster.store().createTopic('orders', { partitions: 1, replicationFactor: 1, config });
  const orders = cluster.topic('orders');
  await orders.send([
    { key: 'a', value: 'tea' },
    { key: 'b', value: null },
  ]);
  await client.join('billing', 'one');
  await commit(cluster, client, 1);
  await expectBusy(cluster, 'has a lag of 1');
  await orders.compact();
  await cluster.age(3_600_000);
  await orders.compact();
  assert.is((await orders.messages()).length, 1);
  await cluster.waitForIdle(ALL);
  for (const offset of [0, 1]) {
    await client.fetch(offset);
    await cluster.waitForIdle(ALL);
  }
});

withClient('an evicted member is busy, although the group has committed everything', async (cluster, client) => {
  await client.join('billing', 'one');
  await commit(cluster, client, 2);
  await cluster.evictMember('billing');
  await expectBusy(cluster, 'is about to join group billing');
  await client.join('billing', 'one');
  await cluster.waitForIdle(ALL);
});

withClient('a member counts while its client is connected, also without its coordinator', async (cluster, client) => {
  const coordinator = await PartitionClient.open(cluster, 'orders');
  await coordinator.join('billing', 'one');
  await client.fetch(2);
  coordinator.connection.close();
  const countConnections = async () =>
    (await cluster.clients()).flatMap(({ connections }) => connections)[0]?.count ?? 0;
  await eventually(async () => (await countConnections()) === 1, 'the connection to close');
  await expectBusy(cluster, 'group billing has a lag of 2');
  client.connection.close();
  await cluster.waitForIdle(ALL);
});

/** Resolves once a running wait has found this reason. */
async function waitsFor(cluster: Cluster, reason: RegExp): Promise<void> {
  await recordWaits(cluster, (reasons) => eventually(() => reason.test([...reasons].join()), `a wait: ${reason}`));
}

withClient('a clear waits by default, and returns the groups that stay behind', async (cluster, client) => {
  await client.join('billing', 'one');
  const { busy } = await cluster.clear({ ...ALL, idleTimeoutMs: 1_000 });
  assert.match(busy.join(), 'group billing has a lag of 2');
  await cluster.topic('orders').send('c');
  const clearing = cluster.clear(ALL);
  await waitsFor(cluster, /group billing has a lag of 1/);
  assert.equal(await cluster.countMessages(['orders']), [1]);
  await commit(cluster, client, 3);
  assert.equal(await clearing, { busy: [] });
});

withClient('the wait follows a cycle of services to its end', async (cluster) => {
  const producer = kafkaOf(cluster).producer();
  await producer.connect();
  const handled: number[] = [];
  const start = async (from: string, to: string) => {
    await cluster.store().createTopic(from, { partitions: 1, replicationFactor: 1 });
    const consumer = kafkaOf(cluster).consumer({ groupId: from, maxWaitTimeInMs: 50 });
    await consumer.subscribe({ topic: from, fromBeginning: true });
    await consumer.run({
      async eachMessage({ message }) {
        const left = Number(message.value);
        await pause(left === 1 ? 150 : 0);
        if (left > 0) await producer.send({ topic: to, messages: [{ value: String(left - 1) }] });
        handled.push(left);
      },
    });
    return consumer;
  };
  const consumers = await Promise.all([start('ping', 'pong'), start('pong', 'ping')]);
  try {
    await cluster.topic('ping').send('30');
    await cluster.waitForIdle({ waitForCommits: ['ping', 'pong'] });
    assert.is(handled.length, 31);
  } finally {
    await Promise.all([producer, ...consumers].map((client) => client.disconnect()));
  }
});

withClient('a name or pattern that never matched gets one warning, which lists the groups', async (cluster, client) => {
  await client.join('billing', 'one');
  await commit(cluster, client, 2);
  cluster.setTestOptions({});
  const warnings = await warningsOf(async () => {
    await cluster.waitForIdle({ waitForCommits: ['bill*', 'invoic*'] });
    await cluster.clear({ waitForCommits: ['billing', 'biling', 'invoic*'] });
    await cluster.reset();
    await cluster.waitForIdle({ waitForCommits: ['bill*'] });
    await cluster.waitForIdle(ALL);
    await cluster.topic('orders').send('c');
    await cluster.clear({ waitForCommits: ['starting'] });
  });
  assert.equal(
    warnings.map((warning) => warning.split('. ')[0]),
    ['invoic*', 'biling'].map((name) => `No group matches "${name}" in waitForCommits (existing groups: "billing")`),
  );
});

withClient('groups with one client id may differ in their isolation level', async (cluster, client) => {
  const audit = await PartitionClient.open(cluster, 'orders');
  try {
    await client.join('billing', 'one');
    await audit.join('audit', 'two');
    await transact(cluster, 'abort');
    await client.fetch(2, { isolationLevel: 1 });
    await audit.fetch(2);
    await commit(cluster, audit, 2, 'audit');
    await commit(cluster, client, 4);
    await expectBusy(cluster, 'group audit has a lag');
    await commit(cluster, client, 2);
    await commit(cluster, audit, 3, 'audit');
    await cluster.waitForIdle(ALL);
  } finally {
    audit.connection.close();
  }
});

withClient("a timeout shows a wait's filters", async (cluster) => {
  const waiting = cluster
    .topic('orders')
    .messages({ partition: 0, key: 'a\n', contains: 'tea', atLeast: 1, timeoutMs: 50 });
  assert.match(await waiting.then(() => '', messageOf), 'matching { partition: 0, key: "a\\n", contains: "tea" }');
});

test('a wait ends only when a write with acks=1 is readable', () =>
  withSharedCluster('acks=1', { ...OPTIONS, brokers: 2 }, async (cluster) => {
    await cluster.store().createTopic('bills', { partitions: 1, replicationFactor: 2 });
    await cluster.topic('bills').send('tea');
    const producer = kafkaOf(cluster).producer();
    await producer.connect();
    await cluster.brokerLink(1, 2).cut();
    await producer.send({ topic: 'bills', acks: 1, messages: [{ value: 'milk' }] });
    await producer.disconnect();
    await expectBusy(cluster, 'partition 0 of topic bills is not replicated from offset 1');
    await cluster.waitForIdle({ ...ALL, keptTopics: ['bills'] });
    await cluster.brokerLink(1, 2).heal();
    await cluster.waitForIdle({ quietMs: 0 });
    assert.is((await cluster.topic('bills').messages()).length, 2);
  }));

withClient(
  'a topic that librdkafka has left out of its subscription counts once it has messages',
  async (cluster, client) => {
    await client.connection.ask(kafka.apiVersions, { clientSoftwareName: 'librdkafka', clientSoftwareVersion: '2' }, 3);
    const topics = ['orders', 'refunds'].map((name) => ({ name, topicId: kafka.NO_UUID }));
    await client.connection.ask(kafka.metadata, { topics, allowAutoTopicCreation: false }, 12);
    await client.join('billing', 'one');
    await commit(cluster, client, 2);
    await cluster.waitForIdle(ALL);
    await cluster.topic('refunds').send('tea');
    await expectBusy(cluster, 'has not noticed the new topic refunds');
    assert.equal(await cluster.clear(ALL), { busy: [] });
  },
);

const LEFT_OPEN: Readonly<Record<string, (cluster: Cluster) => Promise<unknown>>> = {
  'an emptied topic': (cluster) =>
    cluster
      .topic('orders')
      .empty()
      .then(() => cluster.clear()),
  async 'a topic that was emptied and written again'(cluster) {
    await cluster.topic('orders').empty();
    await cluster.topic('orders').send('c');
    await cluster.clear();
  },
  'a kept topic': (cluster) => cluster.clear({ keptTopics: ['orders'] }),
};

for (const [name, clear] of Object.entries(LEFT_OPEN)) {
  withClient(`a clear ends an abandoned transaction in ${name}`, async (cluster, client) => {
    await client.fetch(0);
    await transact(cluster, 'abandon');
    await clear(cluster);
    await cluster.topic('orders').send('next');
    await cluster.topic('orders').messages({ contains: 'next', atLeast: 1, timeoutMs: 20_000 });
    assert.equal(await cluster.topic('orders').messages({ contains: 'abandon' }), []);
  });
}

const HIDDEN = {
  'an ordinary': (cluster: Cluster) => cluster.topic('orders').send('c'),
  'a committed': (cluster: Cluster) => transact(cluster, 'commit', 'other'),
};

for (const [kind, send] of Object.entries(HIDDEN)) {
  withClient(`waitForGroup() waits while an open transaction hides ${kind} message`, async (cluster, client) => {
    await commit(cluster, client, 2);
    await transact(cluster, 'abandon');
    await transact(cluster, 'abort', 'other');
    await cluster.waitForGroup('billing');
    await send(cluster);
    const wait = (): Promise<string> => cluster.waitForGroup('billing', { timeoutMs: 300 }).then(() => '', messageOf);
    await eventually(async () => /"orders" has messages behind an open transaction/.test(await wait()), 'a timeout');
  });
}

withClient('a guess that delays a wait for over a second gets one warning', async (cluster, client) => {
  await client.join('slow', 'one');
  await cluster.topic('orders').send(['c', 'd']);
  for (const offset of [0, 4]) await client.fetch(offset);
  for (const offset of [1, 2]) await commit(cluster, client, offset, 'slow');
  const warningsOfWait = (): Promise<string[]> =>
    warningsOf(() => codeOf(cluster.waitForIdle({ quietMs: 0, timeoutMs: 1_300 })));
  const isWarned = async (): Promise<boolean> => /"slow".*waitForCommits/.test((await warningsOfWait()).join());
  await eventually(isWarned, 'a warning');
  assert.equal(await warningsOfWait(), []);
});

test.run();
