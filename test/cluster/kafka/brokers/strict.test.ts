/**
 * What Kafka refuses is accepted and reported by default, and refused with `strict`.
 * @long It starts several clusters.
 */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.js';
import { withCluster } from '../../../support/clusters.js';
import { startCommand } from '../../../support/cli/command.js';
import * as kafka from '../../../support/kafka/kafka-client.js';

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
  withCluster('findings', { nodes: 1, brokers: 2 }, async (cluster) => {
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

test('a strict broker refuses it, and the helpers still work', () =>
  withCluster('strict', { nodes: 1, brokers: { count: 1, strict: true } }, async (cluster) => {
    assert.is(await createTiny(cluster.bootstrapServers[0], 'tiny'), ErrorCode.INVALID_CONFIG);
    await cluster.topic('new').send([{ value: 'one' }]);
    assert.equal(
      (await cluster.topic('new').messages()).map(({ value }) => value),
      ['one'],
    );
    assert.equal(cluster.findings(), []);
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
  [[], ErrorCode.NONE],
  [['--strict'], ErrorCode.INVALID_CONFIG],
] as const) {
  test(`up ${flags.join()} ${errorCode === ErrorCode.NONE ? 'prints the finding' : 'refuses'}`, async () => {
    const command = startCommand(['up', '--nodes', '1', '--brokers', '3', '--listen', '127.0.0.1:0', ...flags]);
    try {
      let address: string | undefined;
      await command.waitForOutput('the address', (stdout, stderr) => {
        address = /^bootstrap\.servers=([^,]+),/m.exec(stdout)?.[1];
        return address !== undefined && stderr.includes('leads term');
      });
      assert.is(await createTiny(address, 'tiny'), errorCode);
      if (errorCode !== ErrorCode.NONE) return;
      await command.waitForOutput('the finding', (_, stderr) =>
        /finding +a client without an id set segment\.bytes/.test(stderr),
      );
    } finally {
      command.child.kill('SIGINT');
      await command.ended;
    }
  });
}

test.run();
