/** The rows for brokers, their links, topics and consumer groups. */
import * as assert from 'uvu/assert';
import type { BrokerHandle, BrokerLinkHandle, Cluster, TopicHandle } from '../../src/index.ts';
import { codeOf } from '../support/clusters.ts';
import { PartitionClient } from '../support/kafka/partition-client.ts';
import {
  onCluster,
  PATIENT,
  PLAIN,
  shownBy,
  waitsUntil,
  warns,
  type Evidence,
  type MethodRows,
  type OnCluster,
} from './rows.ts';

const ORDERS = { topic: 'orders', partition: 0 };
const STATE_FAULTS = 'cluster/kafka/faults/state-faults';

/** The topic "orders" has one partition with one message. Broker 1 leads it, and broker 2 follows. */
export const onBrokers: OnCluster = (body) =>
  onCluster({ nodes: 1, brokers: 2, schemaRegistry: true })(async (cluster) => {
    await cluster.store().createTopic('orders', { partitions: 1, replicationFactor: 2, assignment: [[1, 2]] });
    await cluster.topic('orders').send('first');
    await body(cluster);
  });

export function withClient(body: (cluster: Cluster, client: PartitionClient) => Promise<void>): Evidence {
  return onBrokers(async (cluster) => {
    const client = await PartitionClient.open(cluster, 'orders');
    await body(cluster, client).finally(() => client.connection.close());
  });
}

function needsFollower(
  call: (topic: TopicHandle) => Promise<unknown>,
  fault = (link: BrokerLinkHandle) => link.cut(),
): Evidence {
  return onBrokers(async (cluster) => {
    const link = cluster.brokerLink(1, 2);
    await fault(link);
    await waitsUntil(call(cluster.topic('orders')), () => link.heal());
  });
}

function needsMessage(method: 'messages' | 'page'): Evidence {
  return onBrokers(async (cluster) => {
    const topic = cluster.topic('orders');
    const waiting: Promise<unknown> = topic[method]({ atLeast: 1, key: 'wanted', as: 'bytes' });
    await waitsUntil(waiting, () => topic.send({ key: 'wanted', value: 'second' }));
  });
}

function endsBroker(method: 'kill' | 'stop'): Evidence {
  return withClient(async (cluster, client) => {
    await cluster.broker(1)[method]();
    assert.is(await client.fetch(0).catch(() => 'closed'), 'closed');
    assert.is((await cluster.store().getPartition('orders', 0))?.leader, 2);
    await cluster.broker(1)[method]();
  });
}

export const CLUSTER = {
  waitForGroup: {
    'waits for the last commit': onBrokers(async (cluster) => {
      await cluster.resetOffsets('billing', { to: 'earliest', topics: ['orders'] });
      await waitsUntil(cluster.waitForGroup('billing'), () => cluster.resetOffsets('billing', { to: 'latest' }));
    }),
    'does not succeed for an unknown group or topic': onBrokers(async (cluster) => {
      assert.is(await codeOf(cluster.waitForGroup('billing', { timeoutMs: 100 })), 'Timeout');
      assert.is(await codeOf(cluster.waitForGroup('billing', { topics: ['other'] })), 'TopicNotFound');
      assert.is(await codeOf(cluster.waitForGroup('billing', { topics: [] })), 'InvalidArgument');
    }),
  },
  waitForConsumers: {
    'waits for positions': shownBy(
      'cluster/kafka/helpers/reset',
      'consumers that start at the end get',
      '.waitForConsumers(',
    ),
    'rejects a topic that nobody reads': shownBy('helpers/wrong-calls', 'a misspelt topic ends', '.waitForConsumers('),
  },
  waitForIdle: {
    'waits for fetches': shownBy('cluster/kafka/helpers/idle', 'a member is busy until it fetches', 'expectBusy('),
    'waits for transactions': shownBy('cluster/kafka/helpers/idle', 'an open transaction is busy', 'expectBusy('),
    'waits for commits': shownBy('cluster/kafka/helpers/wait-for-commits', 'a group is busy until', 'expectBusy('),
  },
  clear: {
    'waits for work in flight': withClient(async (cluster, client) => {
      await client.join('billing', 'one');
      await client.fetch(0);
      await waitsUntil(cluster.clear({ idleTimeoutMs: PATIENT.timeoutMs }), () => client.fetch(1));
    }),
    'may keep topics that do not exist yet': onBrokers(async (cluster) => {
      assert.equal(await cluster.clear({ keptTopics: ['prices'] }), { busy: [] });
    }),
  },
  reset: {
    'waits for groups to rejoin': shownBy('cluster/kafka/helpers/idle', 'a reset can wait until', 'rejoinTimeoutMs'),
  },
  age: { 'expires messages': shownBy('cluster/kafka/helpers/ageing', 'ages add up', '.age(') },
  moveLeader: {
    'moves the leader': shownBy(STATE_FAULTS, 'a write that is held while its leader moves', '.moveLeader('),
    'may name the present leader': onBrokers(async (cluster) => assert.is(await cluster.moveLeader(ORDERS, 1), 1)),
  },
  moveCoordinator: {
    'moves the coordinator': shownBy(
      'cluster/kafka/brokers/coordinators',
      'a coordinator that was moved',
      '.moveCoordinator(',
    ),
  },
  evictMember: { 'removes a member, or rejects': shownBy(STATE_FAULTS, 'a member that is evicted', '.evictMember(') },
  rebalanceGroup: {
    'revokes partitions, and waits for the members': shownBy(
      STATE_FAULTS,
      'a member of the consumer protocol',
      '.rebalanceGroup(',
    ),
  },
  expireTransaction: {
    'aborts a transaction, or rejects': shownBy(
      STATE_FAULTS,
      'an expired transaction is aborted',
      '.expireTransaction(',
    ),
  },
  broker: PLAIN,
  brokerLink: PLAIN,
  topic: PLAIN,
  addBroker: PLAIN,
  startSchemaRegistry: PLAIN,
  countMessages: PLAIN,
  resetOffsets: PLAIN,
  acls: PLAIN,
  findings: PLAIN,
  clients: PLAIN,
  hasHadClients: PLAIN,
  consumerGroups: PLAIN,
  rebalances: PLAIN,
  setTestOptions: PLAIN,
  watchTest: PLAIN,
  setBaseline: PLAIN,
} satisfies Partial<MethodRows<Cluster>>;

export const BROKER: MethodRows<BrokerHandle> = {
  kill: { 'ends the broker, and may be repeated': endsBroker('kill') },
  stop: { 'ends the broker, and may be repeated': endsBroker('stop') },
  restart: {
    'ends a wait for healthy brokers': onBrokers(async (cluster) => {
      await cluster.broker(2).kill();
      await waitsUntil(cluster.waitForHealthy({ brokers: true }), () => cluster.broker(2).restart(PATIENT));
    }),
    'loses the messages only with wipe': onBrokers(async (cluster) => {
      await cluster.store().createTopic('single', { partitions: 1, replicationFactor: 1, assignment: [[2]] });
      await cluster.topic('single').send('only copy');
      for (const wipe of [false, true]) {
        await cluster.broker(2).kill();
        await cluster.broker(2).restart({ wipe, ...PATIENT });
        await cluster.store().electLeaders('unclean');
        assert.is((await cluster.topic('single').messages()).length, wipe ? 0 : 1);
      }
    }),
  },
  pause: {
    'blocks the broker until resume()': withClient(async (cluster, client) => {
      await cluster.broker(1).pause();
      await waitsUntil(client.fetch(0), () => cluster.broker(1).resume());
    }),
  },
  resume: {
    'warns for a dead broker, but not for a running one': onBrokers(async (cluster) => {
      await cluster.broker(2).resume();
      await cluster.broker(2).kill();
      await warns(() => cluster.broker(2).resume(), 'broker 2 is not running');
    }),
  },
  metrics: PLAIN,
  settings: PLAIN,
};

const CUT_FOLLOWER = 'a follower that is cut off delays the leader';

export const BROKER_LINK: MethodRows<BrokerLinkHandle> = {
  cut: { 'stops replication': shownBy('cluster/kafka/faults/broker-links', CUT_FOLLOWER, 'link.cut(') },
  heal: { 'resumes replication': shownBy('cluster/kafka/faults/broker-links', CUT_FOLLOWER, 'link.heal(') },
  delay: {
    'holds replication back until heal()': needsFollower(
      (topic) => topic.send('second'),
      (link) => link.delay(60_000),
    ),
  },
  status: PLAIN,
};

export const TOPIC: MethodRows<TopicHandle> = {
  send: { 'waits for the ISR': needsFollower((topic) => topic.send('second')) },
  trace: { 'waits for the ISR': needsFollower((topic) => topic.trace('second')) },
  messages: {
    'waits for a selected message': needsMessage('messages'),
    'rejects an unknown topic or partition': onBrokers(async (cluster) => {
      assert.is(await codeOf(cluster.topic('other').messages()), 'TopicNotFound');
      assert.is(await codeOf(cluster.topic('orders').messages({ partition: 1 })), 'InvalidArgument');
    }),
  },
  page: { 'waits for a selected message': needsMessage('page') },
  empty: {
    'waits for the followers': needsFollower((topic) => topic.empty()),
    'deletes messages, and warns if before selects none': onBrokers(async (cluster) => {
      const topic = cluster.topic('orders');
      await warns(() => topic.empty({ partition: 0, before: 0 }), 'no message before offset 0');
      await topic.empty({ partition: 0, before: 1 });
      assert.equal(await topic.messages(), []);
      await warns(() => topic.empty({ partition: 0, before: 1 }), 'no message before offset 1');
      await topic.empty();
    }),
  },
  compact: {
    'removes replaced messages': shownBy('cluster/kafka/helpers/ageing', 'every replica compacts', '.compact('),
  },
  offsets: PLAIN,
  describeOffsets: PLAIN,
};
