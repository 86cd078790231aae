/**
 * `reset()` after whatever a test has left behind, and the wait for consumers that stay connected.
 * @long It tries many generated cases.
 */
import * as fc from 'fast-check';
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { codeOf, withCluster } from '../../../support/clusters.ts';
import { damageLog, withDataDir } from '../../../support/storage/data-dirs.ts';
import { eventually } from '../../../support/deadline.ts';
import {
  addOffsetsToTxn,
  ask,
  consumerGroupHeartbeat,
  initProducerId,
  metadata,
  NO_UUID,
} from '../../../support/kafka/kafka-client.ts';

const test = suite('cluster: reset');

const TIMEOUT_MS = 120_000;

/** `id`: 1 or 2, for a node or a broker. */
type Step = (cluster: Cluster, id: number) => Promise<unknown>;

/** These need a working cluster. */
const USES: Readonly<Record<string, Step>> = {
  send: (cluster, id) => cluster.topic(`topic-${id}`).send(['a', 'b']),
  async transaction(cluster, id) {
    const { address } = cluster.broker(id);
    const transactionalId = 'writer';
    const producer = await ask(address, initProducerId, { transactionalId, transactionTimeoutMs: TIMEOUT_MS });
    await ask(address, addOffsetsToTxn, { ...producer, transactionalId, groupId: 'readers' });
  },
  join: (cluster, id) =>
    ask(cluster.broker(id).address, consumerGroupHeartbeat, {
      groupId: 'readers',
      memberId: 'one',
      memberEpoch: 0,
      rebalanceTimeoutMs: TIMEOUT_MS,
      subscribedTopicNames: ['topic-1'],
      topicPartitions: [],
    }),
  quota: (cluster) =>
    cluster.store().propose({
      type: 'alter_settings',
      data: { kind: 'client', name: 'slow', changes: [{ setting: 'producer_byte_rate', value: '1' }] },
    }),
  async delayedCreation(cluster, id) {
    const delay = await cluster.disturbRequests({ api: 'Metadata', delayMs: 600_000 });
    const request = { topics: [{ name: 'late', topicId: NO_UUID }], allowAutoTopicCreation: true };
    void ask(cluster.broker(id).address, metadata, request).catch(() => undefined);
    await eventually(() => delay.left === 0, 'the request has arrived');
  },
};

/** These may fail, or still run when the reset begins. */
const FAULTS: Readonly<Record<string, Step>> = {
  killBroker: (cluster, id) => cluster.broker(id).kill(),
  stopBroker: (cluster, id) => cluster.broker(id).stop(),
  pauseBroker: (cluster, id) => cluster.broker(id).pause(),
  restartBroker: (cluster, id) => cluster.broker(id).restart(),
  unregister: (cluster, id) => cluster.store().unregisterBroker(id),
  drain: (cluster, id) => cluster.store().updateBroker(id, { status: 'draining', rack: 'other', addr: '127.0.0.1:1' }),
  addRecord: (cluster) => cluster.store().registerBroker({ id: 9, addr: '127.0.0.1:1' }),
  killNode: (cluster, id) => cluster.node(id).kill(),
  pauseNode: (cluster, id) => cluster.node(id).pause(),
  cutNodes: (cluster) => cluster.link(1, 2).cut(),
  cutBrokers: (cluster) => cluster.brokerLink(1, 2).cut(),
  refuse: (cluster) => cluster.disturbRequests({ api: 'Metadata', delayMs: 600_000, count: Infinity }),
};

/** What a test can see, without ids, epochs and times. It ends with a write, which needs all brokers. */
async function observe(cluster: Cluster): Promise<unknown> {
  const store = cluster.store();
  const request = { topics: null, allowAutoTopicCreation: false };
  const counted = await eventually(async () => {
    const { brokers } = await cluster.metrics();
    return brokers.every(({ counts }) => counts !== null) && brokers.map(({ counts }) => counts?.messagesIn);
  }, 'all brokers respond');
  return {
    counted,
    problems: (await cluster.waitForHealthy()).brokerProblems,
    brokers: (await store.listBrokers()).map(({ id, addr, rack, status }) => [id, addr, rack, status]),
    served: await Promise.all(cluster.bootstrapServers.map((address) => ask(address, metadata, request))),
    groups: await store.groups.list(),
    transactions: (await store.query({ type: 'list_transactions' })).value,
    sent: await cluster.topic('topic-1').send('first'),
  };
}

test('after any calls and requests, a reset cluster looks like a new one', () =>
  // With two nodes, each fault of a node costs the quorum.
  withCluster('property', { nodes: 2, brokers: 2, proposalTimeoutMs: TIMEOUT_MS }, async (cluster) => {
    await eventually(async () => {
      const request = { topics: null, allowAutoTopicCreation: false };
      const served = await Promise.all(cluster.bootstrapServers.map((address) => ask(address, metadata, request)));
      return served.every(({ brokers }) => brokers.length === 2);
    }, 'the brokers know each other');
    const fresh = await observe(cluster);
    const stepsOf = (steps: object): fc.Arbitrary<[string, number][]> =>
      fc.array(fc.tuple(fc.constantFrom(...Object.keys(steps)), fc.constantFrom(1, 2)), { minLength: 2, maxLength: 5 });
    const property = fc.property(stepsOf(USES), stepsOf(FAULTS), async (uses, faults) => {
      for (const [name, id] of uses) await USES[name]?.(cluster, id);
      const running: unknown[] = [];
      for (const [name, id] of faults) {
        running.push(FAULTS[name]?.(cluster, id).catch(() => undefined));
        await Promise.race([running.at(-1), cluster.status()]);
      }
      await cluster.reset();
      await Promise.all(running);
      assert.equal(await observe(cluster), fresh);
    });
    await fc.assert(property, { seed: 1, numRuns: 10, endOnFailure: true });
  }));

test('a reset and a clear also undo a write that is still on its way, even after its timeout', () =>
  withCluster('pending', { nodes: 2, brokers: 1, proposalTimeoutMs: TIMEOUT_MS }, async (cluster) => {
    const store = cluster.store();
    for (const method of ['reset', 'clear'] as const)
      for (const timeoutMs of [TIMEOUT_MS, 20]) {
        // After the heal, the follower confirms a read before it has received the write.
        await cluster.link(1, 2).cut();
        const writing = codeOf(store.updateBroker(1, { status: 'draining' }, { timeoutMs }));
        await (timeoutMs === TIMEOUT_MS ? cluster.status() : writing);
        await cluster[method]();
        await writing;
        assert.is((await store.getBroker(1))?.status, 'alive', `${method}, ${timeoutMs} ms`);
      }
  }));

test('a node with a damaged log is replaced, but a lost majority is reported', () =>
  withDataDir((dataDir) =>
    withCluster('damaged', { dataDir, proposalTimeoutMs: TIMEOUT_MS }, async (cluster) => {
      const damage = async (id: number): Promise<void> => {
        await cluster.node(id).kill();
        damageLog(dataDir, id);
      };
      await damage(1);
      await cluster.reset();
      await Promise.all([2, 3].map(damage));
      assert.is(await codeOf(cluster.reset()), 'CorruptLog');
    }),
  ));

test('consumers that start at the end get everything sent after waitForConsumers, also after a reset', () =>
  withCluster(
    'consumers',
    { nodes: 1, brokers: { count: 1, strict: false }, proposalTimeoutMs: TIMEOUT_MS },
    async (cluster) => {
      assert.is(await codeOf(cluster.waitForConsumers('billing', { timeoutMs: 20 })), 'Timeout');
      assert.is(await codeOf(cluster.waitForConsumers('billing', { members: 0 })), 'InvalidArgument');
      const kafka = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING });
      // Both have the same client id, so the Fetch of one must not count for the other.
      const consumers = new Map(
        ['audit', 'billing'].map((groupId) => [
          groupId,
          kafka.consumer({ groupId, maxWaitTimeInMs: 50, heartbeatInterval: 50 }),
        ]),
      );
      const read = new Set<string>();
      const expectDelivery = async (groupId: string, value: string): Promise<void> => {
        // This widens the gap between the assignment and the position.
        await cluster.disturbRequests({ api: 'ListOffsets', delayMs: 300, count: Infinity });
        await cluster.waitForConsumers(groupId, { timeoutMs: TIMEOUT_MS });
        await cluster.topic('orders').send(value);
        await eventually(() => read.has(`${groupId} ${value}`), `${groupId} reads ${value}`);
      };
      try {
        for (const [groupId, consumer] of consumers) {
          await consumer.subscribe({ topic: 'orders' });
          await consumer.run({
            eachMessage: ({ message }) => Promise.resolve(void read.add(`${groupId} ${String(message.value)}`)),
          });
          await expectDelivery(groupId, `for ${groupId}`);
        }
        await cluster.reset();
        await expectDelivery('billing', 'after the reset');
        // The leader would notice the new partition only after five minutes.
        await cluster.store().addPartitions('orders', 2);
        await cluster.waitForConsumers('billing', { timeoutMs: TIMEOUT_MS });
      } finally {
        await Promise.all(Array.from(consumers.values(), (consumer) => consumer.disconnect()));
      }
    },
  ));

test.run();
