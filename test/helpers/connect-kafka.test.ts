/** How `connectKafka` connects, refuses and ends. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connectKafka, type ClusterError, type KafkaOptions } from '../../src/index.ts';
import { codeOf, withCluster } from '../support/clusters.ts';

const test = suite('connectKafka');

async function refusalOf(options: unknown): Promise<string> {
  const error = (await connectKafka(options as KafkaOptions).catch((reason: unknown) => reason)) as ClusterError;
  return `${error.code}: ${error.message}`;
}

test('connects with TLS and each mechanism, and says what is wrong with them', () =>
  withCluster(
    'secured',
    { nodes: 1, brokers: { count: 1, tls: true, sasl: { users: { alice: 'secret' } } } },
    async (cluster) => {
      const tls = { ca: cluster.caCertificate };
      const sasl = { username: 'alice', password: 'secret' };
      const options = { bootstrapServers: cluster.bootstrapServers, tls, sasl, timeoutMs: 120_000 };
      for (const mechanism of ['PLAIN', 'scram-sha-256', 'SCRAM-SHA-512'] as const) {
        await using kafka = await connectKafka({ ...options, sasl: { ...sasl, mechanism } });
        await kafka.topic('orders').send(mechanism);
      }
      assert.is((await cluster.topic('orders').messages()).length, 3);
      assert.match(await refusalOf({ ...options, sasl: { ...sasl, password: 'x' } }), /^InvalidArgument: .*password/);
      assert.match(await refusalOf({ ...options, sasl: undefined }), /^InvalidArgument: .*the sasl option/);
      assert.match(await refusalOf({ ...options, tls: true }), /^BrokerNotFound: .*tls\.ca/);
      assert.match(await refusalOf({ ...options, tls: false }), /^BrokerNotFound: .*the tls option/);
      await cluster.stop();
      assert.match(await refusalOf(options), /^BrokerNotFound: .*nothing listens on that port/);
    },
  ));

test('refuses wrong options before it connects', async () => {
  const wrong: [unknown, RegExp][] = [
    [undefined, /bootstrapServers must name brokers/],
    [{ brokers: ['a:1'] }, /Unknown option "brokers"/],
    [{ bootstrapServers: 'localhost' }, /host and port/],
    [{ bootstrapServers: 'http://localhost:7400' }, /host and port/],
  ];
  for (const [options, expected] of wrong) assert.match(await refusalOf(options), expected);
  await withCluster('wrong options', { nodes: 1, brokers: 1 }, async ({ bootstrapServers }) => {
    assert.match(await refusalOf({ bootstrapServers, tls: { ca: './ca.pem' } }), /must be PEM/);
    assert.match(await refusalOf({ bootstrapServers, sasl: { mechanism: 'GSSAPI' } }), /must be one of/);
    assert.match(await refusalOf({ bootstrapServers, sasl: { username: 'a' } }), /and sasl\.password must be strings/);
  });
});

test('offers only the helpers, outlives a broker, and ends its calls when it is closed', () =>
  withCluster('failover', { nodes: 1, brokers: 3 }, async (cluster) => {
    const kafka = await connectKafka({ bootstrapServers: cluster.bootstrapServers.slice(0, 1), timeoutMs: 120_000 });
    assert.equal(Object.keys(kafka), ['bootstrapServers', 'topic', 'waitForGroup', 'waitForConsumers', 'close']);
    await cluster.store().createTopic('orders', { partitions: 80, replicationFactor: 2 });
    const topic = kafka.topic('orders');
    await topic.send('before');
    await cluster.broker(1).kill();
    await topic.send('after');
    assert.is((await topic.messages()).length, 2);
    const waiting = codeOf(topic.messages({ atLeast: 3 }));
    await kafka.close();
    assert.equal([await waiting, await codeOf(topic.send('closed'))], ['Stopped', 'Stopped']);
  }));

test('a process that forgets to close it still ends', () =>
  withCluster('forgotten', { nodes: 1, brokers: 1 }, async (cluster) => {
    const program = `
      const { connectKafka } = await import(${JSON.stringify(new URL('../../src/index.ts', import.meta.url))});
      const kafka = await connectKafka({ bootstrapServers: process.argv[1] });
      await kafka.topic('orders').send('from a worker');`;
    const words = ['--input-type=module', '-e', program, cluster.bootstrapServers.join()];
    // An idle connection would close itself only after a minute.
    await promisify(execFile)(process.execPath, words, { timeout: 55_000 });
    assert.is((await cluster.topic('orders').messages())[0]?.value, 'from a worker');
  }));

test.run();
