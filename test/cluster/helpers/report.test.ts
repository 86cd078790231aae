/**
 * Common mistakes of test writers. The report of the test, or the error of its wait, must name each.
 * @long Each case has real clients.
 */
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/index.js';
import { withSharedCluster } from '../../support/clusters.js';
import { eventually } from '../../support/deadline.js';

const test = suite('cluster: the report of a test');

const OPTIONS = { nodes: 1, brokers: 2, proposalTimeoutMs: 120_000 };
const BRIEFLY = { timeoutMs: 300 };

class Scene {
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
  async consume(topic: string, { clientId = 'biller', autoCommit = true, members = 1 } = {}): Promise<void> {
    const consumer = this.#kafka(clientId).consumer({
      groupId: 'billing',
      maxWaitTimeInMs: 50,
      heartbeatInterval: 100,
    });
    this.clients.push(consumer);
    await consumer.subscribe({ topic });
    await consumer.run({ autoCommit, eachMessage: () => Promise.resolve() });
    await this.cluster.waitForConsumers('billing', { members });
  }

  readonly awaitBill = () => this.cluster.topic('bills').messages({ atLeast: 1, ...BRIEFLY });
}

/** `make` commits the mistake, and returns the wait that then fails. */
function mistake(name: string, cause: string, make: (scene: Scene) => Promise<() => Promise<unknown>>): void {
  test(name, () =>
    withSharedCluster(name, OPTIONS, async (cluster) => {
      const scene = new Scene(cluster);
      const watch = cluster.watchTest();
      try {
        const wait = await make(scene);
        let message = '';
        // On a loaded machine, a wait may have no time left for the cause.
        const namesCause = async (): Promise<boolean> => {
          message = await wait().then(() => 'it has not failed', String);
          return message.includes(`Likely cause: ${cause}`);
        };
        await eventually(namesCause, cause, 30_000).catch(() => assert.unreachable(message));
        assert.match((await watch.report()).join('\n'), `Likely   ${cause}`);
      } finally {
        await Promise.all(scene.clients.map((client) => client.disconnect()));
        await eventually(async () => (await cluster.clients()).every(({ leftAt }) => leftAt !== null), 'all have left');
      }
    }),
  );
}

mistake(
  'the test waits on a misspelt topic',
  'the name may be misspelt: nothing was written to bils, but 1 message to bills',
  async ({ cluster }) => {
    await cluster.topic('bills').send('tea');
    return () => cluster.topic('bils').messages({ atLeast: 1, ...BRIEFLY });
  },
);

mistake(
  'the service reads a misspelt topic',
  'a name may be misspelt: messages were written to orders, but group billing reads order',
  async (scene) => {
    await scene.consume('order');
    await scene.cluster.topic('orders').send('tea');
    return scene.awaitBill;
  },
);

mistake(
  'the consumer begins after the message',
  'client biller began at the end of topic orders, after messages were written',
  async (scene) => {
    await scene.cluster.topic('orders').send('tea');
    await scene.consume('orders');
    return scene.awaitBill;
  },
);

mistake('the service has another address', 'no Kafka client has connected', async (scene) => {
  await scene.cluster.topic('orders').send('tea');
  return scene.awaitBill;
});

mistake('the producer is not flushed', 'client shop connected, but no client has written anything', async (scene) => {
  await scene.producer();
  return scene.awaitBill;
});

mistake(
  'the handler fails in silence',
  'client biller has fetched its messages, but no client has written anything',
  async (scene) => {
    await scene.consume('orders');
    await scene.cluster.topic('orders').send('tea');
    await scene.cluster.waitForIdle();
    return scene.awaitBill;
  },
);

mistake('the transaction is not committed', 'the transaction of payer is not committed', async (scene) => {
  const transaction = await (await scene.producer({ transactionalId: 'payer', retry: { retries: 20 } })).transaction();
  await transaction.send({ topic: 'bills', messages: [{ value: 'tea' }] });
  return scene.awaitBill;
});

mistake(
  'the message is too large',
  'Produce for topic bills of client shop was refused with MESSAGE_TOO_LARGE',
  async (scene) => {
    await scene.cluster.store().createTopic('bills', { partitions: 1, replicationFactor: 2 });
    const messages = [{ value: 'x'.repeat(2_000_000) }];
    await (await scene.producer()).send({ topic: 'bills', messages }).catch(() => undefined);
    return scene.awaitBill;
  },
);

mistake('the test waits for a misspelt group', 'there is no group biling, but there is billing', async (scene) => {
  await scene.consume('orders');
  return () => scene.cluster.waitForGroup('biling', BRIEFLY);
});

mistake(
  'the test waits for a commit that never comes',
  'group billing has fetched everything, but has not committed it',
  async (scene) => {
    await scene.consume('orders', { autoCommit: false });
    await scene.cluster.topic('orders').send('tea');
    await scene.cluster.waitForIdle();
    return () => scene.cluster.waitForGroup('billing', BRIEFLY);
  },
);

mistake('the test reads in the group of its service', '2 consumers are in group billing', async (scene) => {
  await scene.consume('orders');
  await scene.consume('orders', { clientId: 'test', members: 2 });
  return scene.awaitBill;
});

mistake(
  'the filter selects nothing',
  'topic bills has 1 message, but the options of the wait select too few',
  async ({ cluster }) => {
    await cluster.topic('bills').send({ key: 'a', value: 'tea' });
    return () => cluster.topic('bills').messages({ atLeast: 1, key: 'A', ...BRIEFLY });
  },
);

mistake('a broker is still dead', 'a fault is in force: broker 2 was killed', async (scene) => {
  await scene.cluster.broker(2).kill();
  return scene.awaitBill;
});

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
    assert.ok(lines?.includes('  Written  t10: 2 messages; no client reads it'));
    assert.match(lines?.at(-1) ?? '', /Written {2}and \d+ more/);
    assert.not.match(lines?.join() ?? '', '\u001b');
  }));

test.run();
