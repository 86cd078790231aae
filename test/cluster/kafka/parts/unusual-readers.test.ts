/** Waits and clears beside consumers that read from a follower, have left, or do not come back. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { withSharedCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';
import { PartitionClient } from '../../../support/kafka/partition-client.ts';
import { assertShort } from '../../../support/short-errors.ts';
import { warningsOf } from '../../../support/warnings.ts';

const test = suite('unusual readers');
const OPTIONS = { nodes: 1, brokers: 2, proposalTimeoutMs: 120_000 };
const ALL = { waitForCommits: ['*'] };
const LEFT = /^The consumers of group "billing" have left with unhandled messages, from offset 1 of [^,]*topic orders/;

/** `member` has joined the group `billing` at broker 1, which leads the two messages of `orders`. */
function withMember(name: string, body: (cluster: Cluster, member: PartitionClient) => Promise<void>): void {
  test(name, () =>
    withSharedCluster(name, OPTIONS, async (cluster) => {
      await cluster.store().createTopic('orders', { partitions: 1, replicationFactor: 2, assignment: [[1, 2]] });
      await cluster.topic('orders').send(['a', 'b']);
      await cluster.moveCoordinator({ group: 'billing' }, 1);
      const member = await PartitionClient.open(cluster, 'orders');
      await member.join('billing', 'one');
      await body(cluster, member).finally(() => member.connection.close());
    }),
  );
}

async function leaveAt(cluster: Cluster, { connection }: PartitionClient, offset: number): Promise<void> {
  await connection.ask(kafka.consumerGroupHeartbeat, { groupId: 'billing', memberId: 'one', memberEpoch: -1 });
  connection.close();
  await cluster
    .store()
    .groups.commitOffsets({ groupId: 'billing', offsets: [{ topic: 'orders', partition: 0, offset }] });
}

withMember('the waits see a fetch at a follower', async (cluster) => {
  const atFollower = await PartitionClient.open(cluster, 'orders', 2);
  try {
    await eventually(async () => (await atFollower.fetch(0)) === '0+2', 'the follower serves the messages');
    let isWaiting = true;
    const waiting = cluster.waitForConsumers('billing').finally(() => (isWaiting = false));
    await Promise.all([waiting, eventually(() => atFollower.fetch(0).then(() => !isWaiting), 'the end of the wait')]);
    await atFollower.fetch(2);
    await cluster.waitForIdle();
  } finally {
    atFollower.connection.close();
  }
});

for (const [name, wait] of Object.entries({
  'a wait for commits': (cluster) => cluster.waitForIdle(ALL),
  'a wait without waitForCommits': (cluster) => cluster.waitForIdle({ quietMs: 0 }),
  'a clear': (cluster) => cluster.clear({ waitForCommits: ['billing'] }),
} satisfies Record<string, (cluster: Cluster) => Promise<unknown>>))
  withMember(`${name} warns once of a consumer that has left with unhandled messages`, async (cluster, member) => {
    await member.fetch(0);
    await leaveAt(cluster, member, 1);
    const warnings = await warningsOf(() => wait(cluster).then(() => cluster.waitForIdle(ALL)));
    assert.is(warnings.length, 1);
    assert.match(warnings.join(), LEFT);
    assert.match(warnings.join(), 'after a clear can skip messages');
    assertShort(warnings.join());
  });

withMember(
  'a group is not blamed for what another group with its client id may have received',
  async (cluster, member) => {
    await cluster.moveCoordinator({ group: 'audit' }, 1);
    const other = await PartitionClient.open(cluster, 'orders');
    try {
      await other.join('audit', 'two');
      await other.fetch(0);
      await leaveAt(cluster, member, 1);
      await other.fetch(2);
      const wait = () => cluster.waitForIdle({ quietMs: 0 });
      assert.not.match((await warningsOf(wait)).join(), 'unhandled');
    } finally {
      other.connection.close();
    }
  },
);

withMember('a group is blamed again once the other group with its client id has gone', async (cluster, member) => {
  await cluster.moveCoordinator({ group: 'audit' }, 1);
  const other = await PartitionClient.open(cluster, 'orders');
  await other.join('audit', 'two');
  other.connection.close();
  const countOpen = async (): Promise<number> =>
    (await cluster.clients()).flatMap(({ connections }) => connections).reduce((sum, { count }) => sum + count, 0);
  await eventually(async () => (await countOpen()) === 1, 'the closed connection');
  const closedBy = Date.now();
  await eventually(() => Date.now() > closedBy + 1, 'a later millisecond');
  await member.fetch(0);
  await leaveAt(cluster, member, 1);
  assert.match((await warningsOf(() => cluster.waitForIdle({ quietMs: 0 }))).join(), LEFT);
});

withMember('a wait behind a cut link names the replication, and not the consumer', async (cluster, member) => {
  await member.fetch(2);
  await cluster.store().groups.commitOffsets({
    groupId: 'billing',
    memberId: 'one',
    generation: 2,
    offsets: [{ topic: 'orders', partition: 0, offset: 2 }],
  });
  await cluster.brokerLink(1, 2).cut();
  const partitionData = [{ index: 0, records: kafka.batchOf(['c']) }];
  const topicData = [{ name: 'orders', topicId: kafka.NO_UUID, partitionData }];
  await member.connection.ask(kafka.produce, { transactionalId: null, acks: 1, timeoutMs: 60_000, topicData }, 12);
  for (const options of [{}, ALL]) {
    let message = '';
    const isExplained = async (): Promise<boolean> => {
      message = await cluster.waitForIdle({ ...options, timeoutMs: 200 }).then(() => '', String);
      return message.includes('partition 0');
    };
    await eventually(isExplained, 'a timeout with a cause');
    assert.match(message, 'partition 0 of topic orders is not replicated from offset 2');
    assert.not.match(message, 'billing');
  }
});

withMember('a consumer that has committed all it received leaves without a warning', async (cluster, member) => {
  await member.fetch(0);
  await leaveAt(cluster, member, 2);
  await cluster.topic('orders').send('later');
  assert.equal(await warningsOf(() => cluster.waitForIdle(ALL).then(() => cluster.clear(ALL))), []);
});

withMember('what a closed connection has received from a deleted topic no longer counts', async (cluster, member) => {
  await member.fetch(0);
  await leaveAt(cluster, member, 2);
  await eventually(
    async () => (await cluster.clients()).every(({ leftAt }) => leftAt !== null),
    'the closed connection',
  );
  await cluster.store().deleteTopic('orders');
  assert.equal(await warningsOf(() => cluster.waitForIdle(ALL)), []);
  await cluster.store().createTopic('orders', { partitions: 1, replicationFactor: 2 });
  await cluster.topic('orders').send('new');
  assert.equal(await warningsOf(() => cluster.clear(ALL)), []);
});

withMember('a clear names a group for which it has waited in vain', async (cluster, member) => {
  await member.fetch(2);
  await cluster.moveLeader({ topic: 'orders', partition: 0 }, 2);
  const warnings = await warningsOf(() => cluster.clear({ timeoutMs: 6_000 }));
  assert.match(warnings.join(), /^clear\(\) gave up after waiting \d+ ms for the consumers of group "billing"/);
});

test.run();
