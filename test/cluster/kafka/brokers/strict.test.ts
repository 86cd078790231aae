/**
 * What Kafka refuses is refused by default, and accepted with `strict: false`. Both are reported.
 * @long It starts several clusters.
 */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { codeOf, withCluster } from '../../../support/clusters.ts';
import { startCommand } from '../../../support/cli/command.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';
import { pause } from '../../../support/runtime/pause.ts';

const test = suite('strict brokers and findings');
const { ask, ErrorCode, NO_UUID } = kafka;

async function createTiny(address: string | undefined, name: string): Promise<number | undefined> {
  const configs = [{ name: 'segment.bytes', value: '16384' }];
  const topics = [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs }];
  return (await ask(address, kafka.createTopics, { topics })).topics[0]?.errorCode;
}

async function errorOfMetadata({ bootstrapServers }: Cluster, name: string): Promise<number | undefined> {
  return (await ask(bootstrapServers[0], kafka.metadata, { topics: [{ name, topicId: NO_UUID }] })).topics[0]
    ?.errorCode;
}

test('a finding is listed once for each client, outlives its broker, and ends with a reset', () =>
  withCluster('findings', { nodes: 1, brokers: { count: 2, strict: false } }, async (cluster) => {
    const brokers = cluster.bootstrapServers;
    assert.equal(cluster.findings(), []);
    for (const [place, address] of brokers.entries()) assert.is(await createTiny(address, `t${place}`), ErrorCode.NONE);
    const admin = new Kafka({ brokers, clientId: 'shop', logLevel: logLevel.NOTHING }).admin();
    const configEntries = [{ name: 'segment.bytes', value: '100' }];
    await admin.createTopics({ topics: [{ topic: 'tiny', configEntries }] }).finally(() => admin.disconnect());
    await cluster.broker(1).kill();
    const message =
      'set segment.bytes; Apache Kafka responds with INVALID_CONFIG: segment.bytes must be at least 1048576';
    const found = (clientId: string | null): object => ({
      rule: 'setting-segment.bytes',
      clientId,
      message: `${clientId === null ? 'a client without an id' : 'client shop'} ${message}`,
    });
    assert.equal(cluster.findings(), [found(null), found('shop')]);
    await cluster.reset();
    assert.equal(cluster.findings(), []);
    await createTiny(brokers[1], 'again');
    assert.equal(cluster.findings(), [found(null)]);
  }));

test('a broker refuses it by default and names the way out, and the helpers still work', () =>
  withCluster('strict', { nodes: 1, brokers: 1 }, async (cluster) => {
    assert.is(await createTiny(cluster.bootstrapServers[0], 'tiny'), ErrorCode.INVALID_CONFIG);
    await cluster.topic('new').send([{ value: 'one' }]);
    assert.equal(
      (await cluster.topic('new').messages()).map(({ value }) => value),
      ['one'],
    );
    const wayOut = /1048576\. Refused by the strict rule setting-segment\.bytes; .*--no-strict/;
    assert.match(
      cluster
        .findings()
        .map(({ message }) => message)
        .join(),
      wayOut,
    );
    // The report has only the refusals of its own test, also if the finding is older.
    await pause(2);
    const watch = cluster.watchTest();
    assert.not.match((await watch.report()).join('\n'), wayOut);
    await createTiny(cluster.bootstrapServers[0], 'tiny');
    assert.match((await watch.report()).join('\n'), wayOut);
    assert.is(cluster.findings().length, 1);
  }));

test('a topic that is being created is a finding only until its client asks again, at any broker', () =>
  withCluster('new topics', { nodes: 1, brokers: { count: 2, eager: true } }, async (cluster) => {
    for (let round = 0; round < 2; round += 1) {
      await errorOfMetadata(cluster, 'new');
      assert.match(cluster.findings()[0]?.message ?? '', /new topic new.*create the topic first.*topic-being-created/);
      await ask(cluster.bootstrapServers[1], kafka.metadata, { topics: [{ name: 'new', topicId: NO_UUID }] });
      assert.equal(cluster.findings(), []);
      await cluster.reset();
    }
  }));

test('a timestamp in microseconds is a finding of a strict broker', () =>
  withCluster('timestamps', { nodes: 1, brokers: 1 }, async (cluster) => {
    const producer = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING }).producer();
    await producer.connect();
    const messages = [{ value: 'a', timestamp: String(Date.now() * 1_000) }];
    const error: unknown = await producer.send({ topic: 'clicks', messages }).catch((thrown: unknown) => thrown);
    await producer.disconnect();
    assert.match(String(error), /timestamp/i);
    assert.equal(
      cluster.findings().map(({ rule }) => rule),
      ['timestamp-out-of-range'],
    );
    await cluster.reset();
    await codeOf(cluster.topic('clicks').send({ value: 'a', timestamp: Date.now() * 1_000 }));
    assert.match(cluster.findings()[0]?.message ?? '', /timestamp-out-of-range.*--no-strict/);
  }));

for (const [strict, first] of [
  [false, ErrorCode.NONE],
  [true, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
] as const) {
  test(`with strict ${String(strict)}, Metadata creates a topic, but none of Kafka's internal ones`, () =>
    withCluster('automatic topics', { nodes: 1, brokers: { count: 1, strict } }, async (cluster) => {
      assert.equal(
        [await errorOfMetadata(cluster, 'new'), await errorOfMetadata(cluster, 'new')],
        [first, ErrorCode.NONE],
      );
      for (const name of ['__transaction_state', '__share_group_state', '__cluster_metadata']) {
        assert.is(await errorOfMetadata(cluster, name), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      }
      assert.equal(
        (await cluster.store().listTopics()).map(({ name }) => name),
        ['new'],
      );
    }));
}

for (const [flags, errorCode] of [
  [['--no-strict'], ErrorCode.NONE],
  [[], ErrorCode.INVALID_CONFIG],
  [['--strict'], ErrorCode.INVALID_CONFIG],
] as const) {
  test(`up ${flags.join()} ${errorCode === ErrorCode.NONE ? 'accepts' : 'refuses'} it, and prints the finding`, async () => {
    const command = startCommand(['up', '--nodes', '1', '--brokers', '3', '--listen', '127.0.0.1:0', ...flags]);
    try {
      let address: string | undefined;
      await command.waitForOutput('the address', (stdout, stderr) => {
        address = /^bootstrap\.servers=([^,]+),/m.exec(stdout)?.[1];
        return address !== undefined && stderr.includes('leads term');
      });
      assert.is(await createTiny(address, 'tiny'), errorCode);
      await command.waitForOutput(
        'the finding',
        (_, stderr) =>
          /finding +a client without an id set segment\.bytes/.test(stderr) &&
          stderr.includes('--no-strict') === (errorCode !== ErrorCode.NONE),
      );
    } finally {
      command.child.kill('SIGINT');
      await command.ended;
    }
  });
}

test.run();
