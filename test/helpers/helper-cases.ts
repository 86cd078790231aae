/**
 * What the helpers do on every cluster. The suite runs these cases on Conclave, and `apache-kafka.ts` on Apache Kafka.
 * Each case has topics and groups of its own.
 */
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { promisify } from 'node:util';
import { Kafka, logLevel, type Admin, type KafkaConfig } from 'kafkajs';
import * as assert from 'uvu/assert';
import { findProgram } from '../../bench/peers/availability.ts';
import type { KafkaHelpers, TopicHelpers } from '../../src/index.ts';
import { consumerGroupHeartbeat, ask, findCoordinator } from '../support/kafka/kafka-client.ts';
import { codeOf } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';

export interface Setting {
  readonly helpers: KafkaHelpers;
  /** Brokers that need neither TLS nor a password. */
  readonly plainServers: string[];
}

const PATIENT = { timeoutMs: 120_000 };

function clientOf({ plainServers: brokers }: Setting): Kafka {
  const retry: KafkaConfig['retry'] = { retries: 20, maxRetryTime: 2_000 };
  return new Kafka({ brokers, logLevel: logLevel.NOTHING, retry });
}

async function withAdmin(setting: Setting, use: (admin: Admin) => Promise<unknown>): Promise<void> {
  const admin = clientOf(setting).admin();
  await admin.connect();
  await use(admin).finally(() => admin.disconnect());
}

async function createTopic(setting: Setting, numPartitions: number, config = {}): Promise<TopicHelpers> {
  const topic = setting.helpers.topic(randomUUID());
  const configEntries = Object.entries<string>(config).map(([name, value]) => ({ name, value }));
  const topics = [{ topic: topic.name, numPartitions, configEntries }];
  await withAdmin(setting, (admin) => admin.createTopics({ topics, waitForLeaders: false }));
  await eventually(async () => (await codeOf(topic.offsets())) === '', 'the topic is known');
  return topic;
}

const valuesOf = (messages: readonly { value: unknown }[]): unknown[] => messages.map(({ value }) => value);

export const helperCases: Readonly<Record<string, (setting: Setting) => Promise<void>>> = {
  async 'a topic is created, and its messages are selected and waited for'({ helpers }) {
    const topic = helpers.topic(randomUUID());
    assert.is(await codeOf(topic.messages()), 'TopicNotFound');
    await topic.send([{ key: 'a', value: 'old', timestamp: 1_000 }, 'new'], PATIENT);
    const waiting = topic.messages({ atLeast: 3, ...PATIENT });
    assert.equal(await topic.send({ key: 'a', value: null }), [{ partition: 0, offset: 2 }]);
    assert.equal(valuesOf(await waiting), ['old', 'new', null]);
    assert.equal(valuesOf(await topic.messages({ key: 'a' })), ['old', null]);
    assert.equal(valuesOf(await topic.messages({ time: 2_000 })), ['new', null], 'only the first one is old');
    assert.equal(valuesOf(await topic.messages({ last: 1 })), [null]);
    assert.equal(await topic.offsets(), [{ partition: 0, start: 0, end: 3 }]);
  },

  async 'bytes, missing values and large numbers pass unchanged, also when they are sent again'(setting) {
    const topic = await createTopic(setting, 1);
    const bytes = Uint8Array.of(0, 0xff, 0xfe);
    const buffer = Uint8Array.from(bytes);
    const sent = topic.send({ key: buffer, value: buffer, headers: { none: null, empty: '', bytes: buffer } });
    buffer.fill(1);
    await sent;
    await topic.send(await topic.messages());
    const [first, again] = await topic.messages({ as: 'bytes' });
    assert.equal([first?.rawKey, first?.value, first?.rawHeaders], [bytes, bytes, { none: null, bytes }]);
    assert.is(first?.value?.byteLength, 3, 'the type follows the option');
    assert.equal({ ...again, offset: 0 }, first);

    const value = { id: 1234567890123456789n, small: 5, text: '1234567890123456789' };
    await topic.send({ value });
    const text = '{"id":1234567890123456789,"small":5,"text":"1234567890123456789"}';
    assert.equal(valuesOf(await topic.messages({ last: 1 })), [text]);
    assert.ok((await topic.messages<typeof value>({ last: 1, as: 'json' }))[0]?.value.id === value.id);
  },

  async 'many small messages fit into a topic with a small limit, and one that is too large is refused'(setting) {
    const topic = await createTopic(setting, 1, { 'max.message.bytes': '1000' });
    const values = Array.from({ length: 30 }, (_, number) => String(number).padEnd(100));
    await topic.send(values);
    assert.equal(valuesOf(await topic.messages()), values);
    assert.is(await codeOf(topic.send('x'.repeat(2_000), PATIENT)), 'InvalidArgument');
  },

  async 'keys choose the partitions that librdkafka chooses, if asked to'(setting) {
    const kcat = findProgram('kcat');
    if (kcat === null) {
      console.log('skipped: the partitioner of librdkafka: there is no kcat on PATH (apt-get install kcat)');
      return;
    }
    const topic = await createTopic(setting, 7);
    const keys = ['a', 'ab', 'order-17', 'Zürich', 'a longer key, with 31 characters'];
    const produced = promisify(execFile)(kcat, ['-P', '-b', setting.plainServers.join(), '-t', topic.name, '-K', '=']);
    produced.child.stdin?.end(keys.map((key) => `${key}=x\n`).join(''));
    await produced;
    const theirs = await topic.messages({ atLeast: keys.length, ...PATIENT });
    const ours = await topic.send(
      theirs.map(({ key }) => ({ key, value: 'x' })),
      { partitioner: 'librdkafka' },
    );
    assert.equal(
      ours.map(({ partition }) => partition),
      theirs.map(({ partition }) => partition),
    );
  },

  async 'a consumer that begins at the end gets what is sent after the wait, and is waited for'(setting) {
    const topic = await createTopic(setting, 3);
    const groupId = randomUUID();
    const consumer = clientOf(setting).consumer({ groupId, maxWaitTimeInMs: 100 });
    const seen: string[] = [];
    await consumer.connect();
    try {
      await consumer.subscribe({ topic: topic.name });
      const running = consumer.run({ eachMessage: async ({ message }) => void seen.push(String(message.value)) });
      await setting.helpers.waitForConsumers(groupId, PATIENT);
      await topic.send(['a', 'b', 'c']);
      await setting.helpers.waitForGroup(groupId, PATIENT);
      assert.equal(seen.sort(), ['a', 'b', 'c']);
      await running;
    } finally {
      await consumer.disconnect();
    }
    await topic.send('unread');
    assert.is(await codeOf(setting.helpers.waitForGroup(groupId, { timeoutMs: 300 })), 'Timeout');
    assert.is(await codeOf(setting.helpers.waitForGroup(groupId, { topics: ['ordres'], ...PATIENT })), 'TopicNotFound');
  },

  async 'the topics of a group of the consumer protocol are found'(setting) {
    const topic = await createTopic(setting, 1);
    const groupId = randomUUID();
    const member = { groupId, memberId: randomUUID(), memberEpoch: 0, rebalanceTimeoutMs: 60_000 };
    const joining = { ...member, subscribedTopicNames: [topic.name], topicPartitions: [] };
    await eventually(async () => {
      const asked = { key: groupId, keyType: 0, coordinatorKeys: [] };
      const { errorCode, host, port } = await ask(setting.plainServers[0], findCoordinator, asked, 3);
      return errorCode === 0 && (await ask(`${host}:${port}`, consumerGroupHeartbeat, joining, 1)).errorCode === 0;
    }, 'the member has joined');
    await setting.helpers.waitForGroup(groupId, PATIENT);
    await topic.send('unread');
    assert.is(await codeOf(setting.helpers.waitForGroup(groupId, { timeoutMs: 300 })), 'Timeout');
  },
};
