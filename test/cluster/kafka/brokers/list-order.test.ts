/** Strict brokers order the lists of their responses as Apache Kafka 4.4 does. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withSharedCluster } from '../../../support/clusters.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';

const test = suite('the order of lists');
const { ask, NO_UUID } = kafka;
const TOPIC = 2;
const GROUP = 3;
const TRANSACTIONAL_ID = 5;
const LITERAL = 3;
const ALL = 2;
const DENY = 2;
const UNKNOWN_ID = 'dW5rbm93bi10b3BpYy1pZA';
const namesOf = (entries: readonly { readonly name: string | null }[]): string =>
  entries.map(({ name }) => name).join();

/** The topics `a` and `b` exist, and everything with the name `secret` is forbidden. */
function withBroker(body: (address: string | undefined) => Promise<void>): Promise<void> {
  const brokers = { count: 1, strict: true, authorization: true };
  return withSharedCluster('order', { nodes: 1, brokers }, async (cluster) => {
    const [address] = cluster.bootstrapServers;
    for (const name of ['a', 'b']) await cluster.topic(name).send('one');
    const creations = [TOPIC, GROUP, TRANSACTIONAL_ID].map((resourceType) => ({
      resourceType,
      resourceName: 'secret',
      resourcePatternType: LITERAL,
      principal: 'User:*',
      host: '*',
      operation: ALL,
      permissionType: DENY,
    }));
    await ask(address, kafka.createAcls, { creations });
    await body(address);
  });
}

test('refused offsets come first when they are changed, and last when they are read', () =>
  withBroker(async (address) => {
    const topics = ['a', 'secret', 'b', 'missing'].map((name) => ({
      name,
      topicId: NO_UUID,
      partitionIndexes: [0],
      partitions: (name === 'b' ? [0, 9] : [0]).map((partitionIndex) => ({ partitionIndex, committedOffset: 1 })),
    }));
    const committed = await ask(address, kafka.offsetCommit, { groupId: 'g', topics }, 9);
    for (const response of [committed, await ask(address, kafka.offsetDelete, { groupId: 'g', topics })]) {
      assert.is(namesOf(response.topics), 'secret,b,missing,a');
      assert.is(response.topics[1]?.partitions.map(({ partitionIndex }) => partitionIndex).join(), '9,0');
    }
    const groups = ['secret', 'g'].map((groupId) => ({ groupId, topics }));
    const fetched = await ask(address, kafka.offsetFetch, { groupId: '', groups }, 9);
    assert.is(fetched.groups.map(({ groupId }) => groupId).join(), 'secret,g');
    assert.is(namesOf(fetched.groups[1]?.topics ?? []), 'a,b,missing,secret');
  }));

test('topics are ordered by what has become of them', () =>
  withBroker(async (address) => {
    const wanted = ['secret', 'missing', 'a'].map((name) => ({ name, topicId: NO_UUID }));
    const named = await ask(address, kafka.metadata, { topics: wanted, allowAutoTopicCreation: false });
    assert.is(namesOf(named.topics), 'a,missing,secret');
    const ids = [named.topics[0]?.topicId ?? '', UNKNOWN_ID].map((topicId) => ({ name: null, topicId }));
    assert.is((await ask(address, kafka.metadata, { topics: ids })).topics[0]?.topicId, UNKNOWN_ID);
    const grown = ['a', 'secret', 'b', 'b'].map((name) => ({ name, count: 2, assignments: null }));
    assert.is(
      namesOf(
        (await ask(address, kafka.createPartitions, { topics: grown, timeoutMs: 60_000, validateOnly: true })).results,
      ),
      'b,secret,a',
    );
    const shape = { numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    const fresh = ['__cluster_metadata', 'twice', 'twice', 'c'].map((name) => ({ name, ...shape }));
    const { topics } = await ask(address, kafka.createTopics, { topics: fresh });
    assert.is(namesOf(topics), 'c,twice,__cluster_metadata');
    assert.match(namesOf(topics[0]?.configs ?? []), /^cleanup.policy,.*,unclean.leader.election.enable$/);
  }));

test('a forbidden entry keeps its place, except among described groups', () =>
  withBroker(async (address) => {
    const names = ['a', 'secret', 'b'];
    const resources = names.map((resourceName) => ({ resourceType: 2, resourceName, configs: [] }));
    const altered = await ask(address, kafka.incrementalAlterConfigs, { resources, validateOnly: true });
    const found = await ask(address, kafka.findCoordinator, { key: '', keyType: 0, coordinatorKeys: names });
    const described = await ask(address, kafka.describeTransactions, { transactionalIds: names });
    const topics = names.map((name) => ({ name, partitionIndexes: [0] }));
    const lists = [
      altered.responses.map(({ resourceName }) => resourceName),
      found.coordinators.map(({ key }) => key),
      described.transactionStates.map(({ transactionalId }) => transactionalId),
      (await ask(address, kafka.describeProducers, { topics })).topics.map(({ name }) => name),
    ];
    assert.equal(lists, [names, names, names, names]);
    const { groups } = await ask(address, kafka.describeGroups, { groups: names });
    assert.is(groups.map(({ groupId }) => groupId).join(), 'secret,a,b');
  }));

test.run();
