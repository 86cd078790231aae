/**
 * Common mistakes of test writers. The report of the test must show each, and name a cause only where one is proven.
 * @long Each case has real clients.
 */
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { withSharedCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import { ask, metadata, NO_UUID } from '../../../support/kafka/kafka-client.ts';

const test = suite('cluster: the report of a test');

const OPTIONS = { nodes: 1, brokers: { count: 2, strict: false }, proposalTimeoutMs: 120_000 };
const BRIEFLY = { timeoutMs: 300 };

class Scenario {
  readonly cluster: Cluster;
  readonly clients: { disconnect(): Promise<void> }[] = [];

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  #kafka(clientId: string): Kafka {
    return new Kafka({
      clientId,
      brokers: this.cluster.bootstrapServers,
      logLevel: logLevel.NOTHING,
      retry: { retries: 3 },
    });
  }

  async producer(options = {}) {
    const producer = this.#kafka('shop').producer({ createPartitioner: Partitioners.DefaultPartitioner, ...options });
    this.clients.push(producer);
    await producer.connect();
    return producer;
  }

  /** Joins the group `billing`, and does nothing with its messages. */
  async consume(topic: string, { clientId = 'biller', autoCommit = true, members = 1, runs = true } = {}) {
    const consumer = this.#kafka(clientId).consumer({
      groupId: 'billing',
      maxWaitTimeInMs: 50,
      heartbeatInterval: 100,
    });
    this.clients.push(consumer);
    await consumer.subscribe({ topic });
    if (!runs) return consumer;
    await consumer.run({ autoCommit, eachMessage: () => Promise.resolve() });
    await this.cluster.waitForConsumers('billing', { members });
    return consumer;
  }

  /** Resolves with the message of the error. */
  readonly awaitBill = (options = {}, topic = 'bills') =>
    this.cluster
      .topic(topic)
      .messages({ atLeast: 1, ...BRIEFLY, ...options })
      .then(() => 'it has not failed', String);

  readonly order = () => this.cluster.topic('orders').send('tea');
}

/** `make` commits the mistake. The report has a line for each of `shown`, and no other cause. */
function mistake(name: string, shown: readonly RegExp[], make: (scenario: Scenario) => Promise<unknown>): void {
  test(name, () =>
    withSharedCluster(name, OPTIONS, async (cluster) => {
      const scenario = new Scenario(cluster);
      const watch = cluster.watchTest();
      try {
        await make(scenario);
        const report = (await watch.report()).join('\n');
        for (const line of shown) assert.match(report, line, `${String(line)} is not in: ${report}`);
        if (!shown.some(({ source }) => source.startsWith('Cause'))) assert.not.match(report, 'Cause');
      } finally {
        await Promise.all(scenario.clients.map((client) => client.disconnect()));
        await eventually(async () => (await cluster.clients()).every(({ leftAt }) => leftAt !== null), 'all have left');
      }
    }),
  );
}

const UNDELIVERED = /Written +orders: 1 message at offset 0, by the test at [\d,]+ ms; delivered to no client/;

mistake(
  'the test waits on a misspelt topic',
  [/Waited +for 1 message in topic bils, timed out/, /Written +bills: 1 message/],
  async (scenario) => {
    await scenario.cluster.topic('bills').send('tea');
    // On a loaded machine, a wait may have no time left for what the brokers saw.
    await eventually(
      async () => (await scenario.awaitBill({}, 'bils')).includes('. Written: bills: 1 message'),
      'the facts in the error',
    );
  },
);

mistake(
  'the service reads another topic',
  [UNDELIVERED, /client biller has asked for the messages of purchases$/m],
  async (scenario) => {
    await scenario.consume('purchases');
    await scenario.order();
    await scenario.awaitBill();
  },
);

mistake(
  'the consumer begins after the message',
  [UNDELIVERED, /client biller began to read topic orders at its end/],
  async (scenario) => {
    await scenario.order();
    await scenario.consume('orders');
  },
);

mistake(
  'a send overtakes a consumer that has joined its group, and has left again',
  [UNDELIVERED, /client biller began to read topic orders at its end.*wait for the consumers before sending/],
  async (scenario) => {
    const consumer = await scenario.consume('orders', { runs: false });
    await scenario.cluster.disturbRequests({ api: 'OffsetFetch', hold: scenario.order });
    await consumer.run({ eachMessage: () => Promise.resolve() });
    await scenario.cluster.waitForConsumers('billing');
    await consumer.disconnect();
  },
);

mistake('the service has another address', [UNDELIVERED, /Client +none was connected to 127/], (scenario) =>
  scenario.order(),
);

mistake(
  'the producer is not flushed',
  [/Written +nothing$/m, /client shop has neither fetched nor written/],
  (scenario) => scenario.producer(),
);

mistake(
  'the consumer does not run',
  [UNDELIVERED, /client biller has neither fetched nor written/],
  async (scenario) => {
    await scenario.order();
    await scenario.consume('orders', { runs: false });
  },
);

mistake(
  'the service was stopped early',
  [UNDELIVERED, /client biller has asked .*, and disconnected at/],
  async (scenario) => {
    await (await scenario.consume('orders')).disconnect();
    await eventually(
      async () => (await scenario.cluster.clients()).every(({ leftAt }) => leftAt !== null),
      'it has left',
    );
    await scenario.order();
  },
);

mistake(
  'the handler fails in silence',
  [/orders: .*; delivered to client biller at [\d,]+ ms; committed by group billing at/],
  async (scenario) => {
    await scenario.consume('orders');
    await scenario.order();
    await scenario.cluster.waitForGroup('billing');
    await scenario.awaitBill();
  },
);

mistake(
  'the test reads without waiting',
  [
    /Read +bills: the test looked at [\d,]+ ms without waiting/,
    /Written +bills: 1 message at offset 0, by client shop/,
  ],
  async (scenario) => {
    await scenario.cluster.store().createTopic('bills', { partitions: 1, replicationFactor: 2 });
    await scenario.cluster.topic('bills').messages();
    await (await scenario.producer()).send({ topic: 'bills', messages: [{ value: 'tea' }] });
  },
);

mistake(
  'the wait is too short',
  [/Cause +the wait timed out before client shop wrote to topic bills/],
  async (scenario) => {
    await scenario.awaitBill();
    await (await scenario.producer()).send({ topic: 'bills', messages: [{ value: 'tea' }] });
  },
);

mistake('the test expects offset 0', [/Written +orders: 1 message at offset 1,/], async (scenario) => {
  await scenario.order();
  await scenario.cluster.topic('orders').empty();
  await scenario.order();
});

mistake('the topic is missing', [/Refused .*topic parcels .*UNKNOWN_TOPIC_OR_PARTITION/], async ({ cluster }) => {
  const topics = [{ name: 'parcels', topicId: NO_UUID }];
  await ask(cluster.bootstrapServers[0], metadata, { topics, allowAutoTopicCreation: false });
});

mistake(
  'the transaction is not committed',
  [/Cause +topic bills has 1 message of a transaction that is not committed/, /open transaction of payer/],
  async (scenario) => {
    const transaction = await (
      await scenario.producer({ transactionalId: 'payer', retry: { retries: 20 } })
    ).transaction();
    await transaction.send({ topic: 'bills', messages: [{ value: 'tea' }] });
    await scenario.awaitBill();
  },
);

mistake(
  'each partition refuses a write',
  [/Refused .*MESSAGE_TOO_LARGE \(2 times, in 2 partitions\)/],
  async (scenario) => {
    const config = { extra: { 'max.message.bytes': '100' } };
    await scenario.cluster.store().createTopic('bills', { partitions: 2, replicationFactor: 2, config });
    const producer = await scenario.producer();
    for (const partition of [0, 1])
      await producer.send({ topic: 'bills', messages: [{ partition, value: 'x'.repeat(200) }] }).catch(() => undefined);
  },
);

mistake(
  'the message is too large',
  [/Cause +Produce for topic bills of client shop was refused with MESSAGE_TOO_LARGE/],
  async (scenario) => {
    await scenario.cluster.store().createTopic('bills', { partitions: 1, replicationFactor: 2 });
    const messages = [{ value: 'x'.repeat(2_000_000) }];
    await (await scenario.producer()).send({ topic: 'bills', messages }).catch(() => undefined);
    await scenario.awaitBill();
  },
);

mistake(
  'the test waits for a misspelt group',
  [/Cause +group "biling" does not exist \(existing groups: billing\)/],
  async (scenario) => {
    await scenario.consume('orders');
    await scenario.cluster.waitForGroup('biling', BRIEFLY).catch(() => undefined);
  },
);

mistake(
  'the test waits for a commit that never comes',
  [/delivered to client biller at [\d,]+ ms; not committed by group billing/],
  async (scenario) => {
    await scenario.consume('orders', { autoCommit: false });
    await scenario.order();
    await scenario.cluster.waitForIdle();
    await scenario.cluster.waitForGroup('billing', BRIEFLY).catch(() => undefined);
  },
);

mistake('the test reads in the group of its service', [/Group +billing: Stable, 2 members/], async (scenario) => {
  await scenario.consume('orders');
  await scenario.consume('orders', { clientId: 'test', members: 2 });
});

mistake(
  'the filter selects nothing',
  [/Waited +for 1 message in topic bills, selected by key/, /Written +bills: 1 message/],
  async (scenario) => {
    await scenario.cluster.topic('bills').send({ key: 'a', value: 'tea' });
    await scenario.awaitBill({ key: 'A' });
  },
);

mistake(
  'the filter of a read selects nothing',
  [/Read +bills: the test got 0 messages at [\d,]+ ms, selected by key$/m],
  async ({ cluster }) => {
    await cluster.topic('bills').send({ key: 'a', value: 'tea' });
    await cluster.topic('bills').messages({ key: 'A' });
  },
);

mistake('the test waits, and nothing comes', [/Read +orders: the test got 0 messages at/], async (scenario) => {
  await scenario.cluster.store().createTopic('orders', { partitions: 1, replicationFactor: 2 });
  await scenario.cluster.waitForIdle();
  await scenario.cluster.topic('orders').messages();
});

mistake(
  'the test aborts on purpose, and forgets to send',
  [/Written +bills: 0 messages, 1 aborted/],
  async (scenario) => {
    const producer = await scenario.producer({ transactionalId: 'payer', retry: { retries: 20 } });
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'bills', messages: [{ value: 'tea' }] });
    await transaction.abort();
    await scenario.awaitBill();
  },
);

mistake(
  'the consumer is paused',
  [/Client +client biller has not fetched partition 0 of topic orders .*, so it may be paused/],
  async (scenario) => {
    (await scenario.consume('orders')).pause([{ topic: 'orders' }]);
    await scenario.order();
    await scenario.awaitBill({ timeoutMs: 800 });
  },
);

mistake('a wait succeeds at the second attempt', [/^Conclave.*\n +Written/], async (scenario) => {
  await scenario.awaitBill();
  await scenario.cluster.topic('bills').send('tea');
  await scenario.awaitBill({ timeoutMs: 60_000 });
});

mistake(
  'the only replica is on a dead broker',
  [/Offline +no broker leads partition 0 of topic bills: the only replica is on broker \d$/m],
  async ({ cluster }) => {
    await cluster.store().createTopic('bills', { partitions: 1, replicationFactor: 1 });
    const [partition] = await cluster.store().listPartitions('bills');
    await cluster.broker(partition?.leader ?? 0).kill();
  },
);

mistake(
  'a broker is still dead, and has lost its record',
  [/Fault +broker 2 was killed/, /orders: .*; no delivery is on record/],
  async (scenario) => {
    await scenario.order();
    await scenario.cluster.broker(2).kill();
  },
);

test('a report has only this test, names an open wait, and stays short', () =>
  withSharedCluster('short', OPTIONS, async (cluster) => {
    await cluster.topic('earlier').send('a');
    const watch = cluster.watchTest();
    await cluster.clients();
    assert.match((await watch.report()).join('\n'), 'Written  nothing');
    for (let number = 10; number < 30; number += 1) await cluster.topic(`t${number}`).send(['a', 'b']);
    await cluster.disturbRequests({ api: 'Produce', clientId: 'red\u001b[31m', error: 'NOT_ENOUGH_REPLICAS' });
    const ended = new AbortController();
    const waiting = cluster
      .topic('t10')
      .messages({ atLeast: 3, signal: ended.signal })
      .catch(() => undefined);
    const lines = await eventually(async () => {
      const report = await watch.report();
      return report[1] === '  Waiting  for 3 messages in topic t10' ? report : null;
    }, 'the open wait');
    ended.abort();
    await waiting;
    assert.is(lines?.length, 14);
    assert.match(lines?.[2] ?? '', /Written {2}t10: 2 messages at offsets 0 to 1, by the test/);
    assert.match(lines?.join() ?? '', /\(and \d+ more\)/);
    assert.not.match(lines?.join() ?? '', '\u001b');
  }));

test.run();
