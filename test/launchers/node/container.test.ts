/**
 * The `KafkaContainer` for Node, and through it the calls that Node's launcher writes by hand.
 * @long It starts clusters.
 */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseShownJson } from '../../../src/base/text/exact-json.ts';
import { Fixture } from '../../../src/launchers/node/fixture.ts';
import { KafkaContainer, StartedKafkaContainer } from '../../../src/launchers/node/testcontainers.ts';
import { findFreePorts } from '../../../bench/peers/free-ports.ts';
import { isInFull } from '../../support/in-full.ts';

const test = suite('KafkaContainer');
const refusalOf = (call: PromiseLike<unknown>): PromiseLike<string> => call.then(() => 'it was not refused', String);
const addressOf = (started: StartedKafkaContainer): string => `${started.getHost()}:${started.getMappedPort(9093)}`;

let container: StartedKafkaContainer;
test.before(async () => {
  container = await new KafkaContainer('confluentinc/cp-kafka:7.6.1')
    .withKraft()
    .withExposedPorts(9093)
    .withEnvironment({ KAFKA_MESSAGE_MAX_BYTES: '4000000', KAFKA_HEAP_OPTS: '-Xmx1g', KAFKA_BROKER_ID: '7' })
    .withEnvironment({ KAFKA_HOST_NAME: '127.0.0.77', KAFKA_ADVERTISED_PORT: '1' })
    .start();
});
test.after(() => container[Symbol.asyncDispose]());

test('one broker creates topics with one partition, and keeps its messages through a restart', async () => {
  const producer = new Kafka({ brokers: [addressOf(container)], logLevel: logLevel.NOTHING }).producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'tea' }] }).finally(() => producer.disconnect());
  await container.restart();
  const { cluster } = container;
  assert.equal(cluster.bootstrapServers, [addressOf(container)]);
  assert.is((await cluster.getTopic('orders')).numPartitions, 1);
  assert.equal(await cluster.countMessages(['orders', 'missing']), [1, null]);
});

test('what only a container can do is refused by name', () => {
  assert.throws(() => new KafkaContainer().withNetwork({}), /withNetwork\(\) needs a container/);
  assert.throws(() => container.exec(['ls']), /exec\(\) needs a container.*container\.cluster/);
  assert.throws(() => container.getMappedPort(2181), /getMappedPort\(2181\) needs a container/);
});

test('the hooks of a subclass are called, and a container can have a registry', async () => {
  const called: string[] = [];
  class ShopKafka extends KafkaContainer {
    override async beforeContainerCreated() {
      this.withEnvironment({ KAFKA_NUM_PARTITIONS: '4' }).withSchemaRegistry();
    }
    override async containerStarted(started: StartedKafkaContainer) {
      await started.cluster.topic('orders').send('tea');
    }
  }
  class StartedShop extends StartedKafkaContainer {
    override async containerStopping() {
      called.push(`stopping ${(await this.cluster.getTopic('orders')).numPartitions}`);
    }
    override async containerStopped() {
      called.push('stopped');
    }
  }
  const shop = new StartedShop(await new ShopKafka().start());
  const { status } = await fetch(`${shop.getSchemaRegistryUrl()}/subjects`).finally(() => shop.stop());
  assert.equal([status, called], [200, ['stopping 4', 'stopped']]);
  assert.throws(() => new KafkaContainer().withNetwork({}), /withSchemaRegistry/);
  assert.equal(
    (await container.cluster.listBrokers()).map(({ rack }) => rack),
    [''],
  );
});

test('messages have the forms of the library, also if they need several requests', async () => {
  const { cluster } = container;
  const bytes = Uint8Array.of(0xff, 0);
  const large = 'x'.repeat(3_000_000);
  await cluster.topic('forms').send([
    { key: bytes, value: bytes, headers: { a: ['1', bytes], b: null }, timestamp: new Date() },
    { key: 'gone', value: null },
    { key: '', value: '' },
  ]);
  for (const options of [{}, { as: 'bytes' }, { key: 'gone' }, { key: bytes, time: new Date(0) }] as const)
    assert.equal(
      await cluster.topic('forms').messages(options),
      await cluster.inProcess.topic('forms').messages(options),
    );
  const read = await cluster.topic('forms').messages({ as: 'bytes' });
  assert.equal(
    read.map(({ value }) => value),
    [bytes, null, new Uint8Array()],
  );
  assert.is((await cluster.topic('large').send([large, large, large])).length, 3);
  await cluster.inProcess.startSchemaRegistry();
  await cluster.registerSchema('numbers-value', '"long"', { schemaType: 'AVRO' });
  await cluster.topic('numbers').send({ value: 2n ** 60n + 1n }, { subject: 'numbers-value' });
  assert.is((await cluster.topic('numbers').messages({ as: 'schema' }))[0]?.value, 2n ** 60n + 1n);
  assert.match(await refusalOf(cluster.call('POST /v1/clear', { quietMs: () => 1 })), /quietMs cannot be sent/);
});

test('a decoded number past 2^53 has the type that the library gives it, whatever its digits', async () => {
  const { cluster } = container;
  const nanoseconds = 1_799_544_477_950_000_000n;
  const cases = [
    ['AVRO', '{"type":"array","items":"long"}', [nanoseconds, 2n ** 53n, 7]],
    ['AVRO', '{"type":"array","items":"double"}', [2 ** 60, -1e18, 1e300, 7]],
    ['PROTOBUF', 'syntax = "proto3"; message M { int64 at = 1; double sum = 2; }', { at: nanoseconds, sum: 2 ** 60 }],
    ['JSON', '{}', [Number(nanoseconds), nanoseconds + 1n]],
  ] as const;
  for (const [at, [schemaType, schema, value]] of cases.entries()) {
    const name = `large-${at}`;
    await cluster.registerSchema(name, schema, { schemaType });
    await cluster.topic(name).send({ key: value, value }, { subject: name, keySubject: name });
    for (const reader of [cluster, cluster.inProcess]) {
      const [read] = await reader.topic(name).messages({ as: 'schema' });
      assert.equal([read?.decodedKey, read?.value], [value, value]);
    }
  }
  const mixed = { key: [nanoseconds], value: [Number(nanoseconds)] };
  await cluster.topic('mixed').send(mixed, { keySubject: 'large-0', subject: 'large-3' });
  const [read] = await cluster.topic('mixed').messages({ as: 'schema' });
  assert.equal({ key: read?.decodedKey, value: read?.value }, mixed);
  assert.is(parseShownJson(undefined, String(2 ** 60)), 2 ** 60, 'a double from a cluster that names no type');
});

if (isInFull)
  test('kafkajs subscribes to a missing topic where the container would have ZooKeeper, and fails with KRaft', async () => {
    const subscribeAt = (started: StartedKafkaContainer): Promise<void> => {
      const consumer = new Kafka({ brokers: [addressOf(started)], logLevel: logLevel.NOTHING }).consumer({
        groupId: 'g',
      });
      return consumer.subscribe({ topic: 'new' }).finally(() => consumer.disconnect());
    };
    assert.match(await refusalOf(subscribeAt(container)), /does not host this topic/);
    const older = await new KafkaContainer('confluentinc/cp-kafka:7.6.1').start();
    await subscribeAt(older).finally(() => older.stop());
  });

if (isInFull)
  test('a fixed port and SASL', async () => {
    const [host = 0] = await findFreePorts(1);
    const secured = await new KafkaContainer()
      .withExposedPorts({ container: 9093, host })
      .withEnvironment({
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'BROKER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
        KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN',
        KAFKA_LISTENER_NAME_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG:
          'org.apache.kafka.common.security.plain.PlainLoginModule required user_shop="tea-time";',
      })
      .start();
    const connectWith = (password: string): Promise<void> => {
      const sasl = { mechanism: 'plain', username: 'shop', password } as const;
      const admin = new Kafka({ brokers: [`127.0.0.1:${host}`], logLevel: logLevel.NOTHING, sasl }).admin();
      return admin.connect().finally(() => admin.disconnect());
    };
    try {
      await connectWith('tea-time');
      assert.match(await refusalOf(connectWith('wrong')), /SASL.*authentication failed/i);
    } finally {
      await secured.stop();
    }
  });

test('a fixture refuses wrong options by name, and says when its addresses are read too early', async () => {
  const start = (options: object): Fixture['cluster'] => new Fixture(options, () => undefined).cluster;
  assert.match(await refusalOf(start({ topic: ['a'] })), /Unknown option "topic"/);
  assert.match(await refusalOf(start({ topics: ['a:b'] })), /It must be NAME/);
  assert.match(await refusalOf(start({ betweenTests: 'clean' })), /must be clear, reset or keep/);
  assert.throws(() => start({}).bootstrapServers, /has not started yet/);
});

if (isInFull)
  test('with keep, messages stay; with reset, offsets begin again; the variables end with the fixture', async () => {
    const offsets: unknown[] = [];
    for (const betweenTests of ['keep', 'reset'] as const) {
      const fixture = new Fixture({ brokers: 1, topics: ['a'], betweenTests }, () => undefined);
      try {
        for (const each of [{}, {}]) {
          await fixture.beginTest(each, 'a test', 'suite', Infinity);
          await fixture.cluster.topic('a').send('tea');
          offsets.push((await fixture.cluster.topic('a').messages()).map(({ offset }) => offset));
          await fixture.endTest(each);
        }
      } finally {
        await fixture.stop();
      }
    }
    assert.equal(offsets, [[0], [0, 1], [0], [0]]);
    assert.is(process.env['KAFKA_BOOTSTRAP_SERVERS'], undefined);
  });

test.run();
