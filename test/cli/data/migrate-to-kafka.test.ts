/**
 * `conclave migrate --to kafka` from a data folder to a second Conclave cluster, with passwords and with bad input.
 * @long Each command starts a cluster of its own.
 */
import { createServer } from 'node:http';
import { createServer as createPlainServer, type AddressInfo, type Socket } from 'node:net';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { APIS } from '../../../src/kafka/broker/apis/handlers.ts';
import { startCluster, type Cluster } from '../../../src/index.ts';
import { FrameAssembler } from '../../../src/kafka/protocol/frame-assembler.ts';
import { readRequest, writeResponse } from '../../../src/kafka/protocol/frames.ts';
import { withCluster } from '../../support/clusters.ts';
import { startCommand } from '../../support/cli/command.ts';
import { runInProcess } from '../../support/cli/in-process.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { eventually } from '../../support/deadline.ts';
import { isInFull } from '../../support/in-full.ts';

const test = suite('migration to Kafka from the command line');

const TERMS = { nodes: 1, proposalTimeoutMs: 30_000 } as const;

/** A stopped cluster with one message. */
async function fillFolder(dataDir: string): Promise<void> {
  await using cluster = await startCluster({ ...TERMS, dataDir, brokers: 1, reuseThreads: true });
  await cluster.store().createTopic('orders', { partitions: 1, replicationFactor: 1 });
  await cluster.topic('orders').send({ key: 'one', value: 'first' });
}

async function refusal(words: readonly string[], exitCode = 1): Promise<string> {
  const outcome = await runInProcess(words);
  assert.equal([outcome.exitCode, outcome.stdout], [exitCode, ''], outcome.stderr);
  return outcome.stderr;
}

test('a target that cannot be used is named with what to do', () =>
  withDataDir(async (folder) => {
    const to = (address: string): string[] => ['migrate', '--to', 'kafka', '--data', folder, '--bootstrap', address];
    assert.match(
      await refusal(to('127.0.0.1:1')),
      /^conclave: 127.0.0.1:1 cannot be reached: nothing listens on that port\. Check --b/,
    );
    const web = createServer((_, response) => response.end('a page')).listen(0, '127.0.0.1');
    try {
      await new Promise((resolve) => web.once('listening', resolve));
      const { port } = web.address() as AddressInfo;
      const message = await refusal(to(`127.0.0.1:${port}`));
      assert.match(message, /does not respond like a Kafka broker\. Check the port in --bootstrap/);
    } finally {
      web.close();
    }
    const missing = await refusal([...to('127.0.0.1:1'), '--command-config', join(folder, 'none')], 2);
    assert.match(missing, /^conclave: Cannot read .*none: no such file\.\n$/);
  }));

test('a share group moves with its start offsets, or is named if the target has no share groups', () =>
  withDataDir(async (dataDir) => {
    {
      await using source = await startCluster({ ...TERMS, dataDir, brokers: 1, reuseThreads: true });
      await source.store().createTopic('jobs', { partitions: 1, replicationFactor: 1 });
      await source.topic('jobs').send([{ value: 'done' }, { value: 'open' }]);
      const data = { groupId: 'workers', offsets: [{ topic: 'jobs', partition: 0, offset: 1 }] };
      await source.store().propose({ type: 'alter_share_offsets', data });
    }
    const outcomes: unknown[] = [];
    for (const kafkaVersion of ['4.4', '3.9']) {
      await withCluster(kafkaVersion, { ...TERMS, brokers: { count: 1, kafkaVersion } }, async (target) => {
        const words = ['migrate', '--to', 'kafka', '--data', dataDir, '--bootstrap', target.bootstrapServers.join()];
        const { exitCode, stderr } = await runInProcess(words);
        const groups = (await target.consumerGroups()).filter(({ groupId }) => groupId === 'workers');
        const isNamed = stderr.includes('group workers are missing: the target has no share groups');
        outcomes.push([exitCode, isNamed, ...groups.map(({ type, lag }) => `${String(type)} ${String(lag)}`)]);
      });
    }
    assert.equal(outcomes, [
      [0, false, 'share 1'],
      [1, true],
    ]);
  }));

/** What Apache Kafka 2.7.2 answers to ApiVersions: each API with its versions. */
const KAFKA_2_7 = `0:0-8 1:0-12 2:0-5 3:0-9 4:0-4 5:0-3 6:0-6 7:0-3 8:0-8 9:0-7 10:0-3 11:0-7 12:0-4 13:0-4 14:0-5
  15:0-5 16:0-4 17:0-1 18:0-3 19:0-6 20:0-5 21:0-2 22:0-4 23:0-3 24:0-2 25:0-2 26:0-2 27:0-0 28:0-3 29:0-2 30:0-2
  31:0-2 32:0-3 33:0-1 34:0-1 35:0-2 36:0-2 37:0-3 38:0-2 39:0-2 40:0-2 41:0-2 42:0-2 43:0-2 44:0-1 45:0-0 46:0-0
  47:0-0 48:0-0 49:0-0 50:0-0 51:0-0 56:0-0 57:0-0`;

async function withServer(serve: (socket: Socket) => void, use: (address: string) => Promise<void>): Promise<void> {
  const sockets: Socket[] = [];
  const server = createPlainServer((socket) => {
    sockets.push(socket.on('error', () => undefined));
    serve(socket);
  }).listen(0, '127.0.0.1');
  try {
    await new Promise((resolve) => server.once('listening', resolve));
    await use(`127.0.0.1:${(server.address() as AddressInfo).port}`);
  } finally {
    for (const socket of sockets) socket.destroy();
    server.close();
  }
}

if (isInFull)
  test('a cluster before Kafka 2.8 is refused at once', () => {
    const apiKeys = KAFKA_2_7.split(/\s+/).map((range) => {
      const [apiKey, minVersion, maxVersion] = range.split(/[:-]/).map(Number);
      return { apiKey, minVersion, maxVersion };
    });
    const serve = (socket: Socket): void => {
      const frames = new FrameAssembler();
      socket.on('data', (chunk: Buffer) => {
        frames.add(chunk);
        const frame = frames.take();
        if (frame !== null)
          socket.write(Buffer.concat(writeResponse(readRequest(frame, APIS), { errorCode: 0, apiKeys })));
      });
    };
    return withServer(serve, async (address) => {
      const message = await refusal(['migrate', '--to', 'kafka', '--data', 'none', '--bootstrap', address]);
      assert.match(
        message,
        /does not support Produce in version 9\. The cluster must support the protocol of Kafka 2.8 or later/,
      );
    });
  });

if (isInFull)
  test('Ctrl-C ends the command although the target does not answer', () => {
    let asked = false;
    const serve = (socket: Socket): void => {
      socket.on('data', () => (asked = true));
    };
    return withServer(serve, async (address) => {
      const words = ['migrate', '--to', 'kafka', '--data', 'none', '--bootstrap', address];
      const { child, ended } = startCommand(words, {}, 40_000);
      await eventually(() => asked, 'a request', 30_000);
      child.kill('SIGINT');
      assert.match((await ended).stderr, /stopped; the same command continues/);
    });
  });

async function movesWithPassword(target: Cluster, data: string, folder: string): Promise<void> {
  const words = ['migrate', '--to', 'kafka', '--data', data, '--bootstrap', target.bootstrapServers.join(',')];
  const configured = (name: string, ...lines: string[]): string[] => {
    const file = join(folder, name);
    writeFileSync(file, lines.join('\n'));
    return [...words, '--command-config', file];
  };
  const login = (mechanism: string, password: string): string[] => [
    `sasl.mechanism=${mechanism}`,
    `sasl.jaas.config=any.Module required \\\n  username="alice" password="${password}";`,
  ];
  writeFileSync(join(folder, 'ca.pem'), must(target.caCertificate, 'a certificate'));
  const tls = ['security.protocol=SASL_SSL', `ssl.truststore.location=${join(folder, 'ca.pem')}`];
  assert.match(await refusal(words), /It may require TLS or a password: see --command-config\.\n$/);
  assert.match(
    await refusal(configured('no-ca', 'security.protocol=SSL')),
    /unable to verify the first certificate.*\. Check .*TLS settings in --command-config/,
  );
  assert.match(await refusal(configured('no-password', tls[1] ?? '', 'security.protocol=SSL')), /requires a user name/);
  const wrong = await refusal(configured('wrong', ...tls, ...login('SCRAM-SHA-256', 'other')));
  assert.match(wrong, /\. See --command-config\.\n$/);
  assert.not.match(wrong, /other/, 'no password is printed');
  for (const [place, mechanism] of ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'].entries()) {
    const outcome = await runInProcess(configured(mechanism, ...tls, ...login(mechanism, 'secret')));
    assert.is(outcome.exitCode, 0, outcome.stderr);
    assert.match(outcome.stdout, place === 0 ? /^1 topic, 1 messages/ : /^1 topic, 0 messages/);
  }
}

test('a data folder moves to a cluster with TLS and passwords', () =>
  withDataDir(async (folder) => {
    const data = join(folder, 'cluster');
    await fillFolder(data);
    const brokers = { count: 1, tls: true, sasl: { users: { alice: 'secret' } } };
    await withCluster('target', { ...TERMS, brokers }, (target) => movesWithPassword(target, data, folder), 200_000);
  }));

test('topics with other content are refused, and then nothing is written', () =>
  withDataDir(async (folder) => {
    const data = join(folder, 'cluster');
    await fillFolder(data);
    await withCluster('target', { ...TERMS, brokers: 1 }, async (target) => {
      const words = ['migrate', '--to', 'kafka', '--data', data, '--bootstrap', target.bootstrapServers.join(',')];
      assert.match(await refusal([...words, '--topic', 'none']), /Topic "none" does not exist in the source/);
      const planned = await runInProcess([...words, '--dry-run']);
      assert.match(planned.stdout, /^TOPIC .*\norders +1 +1 +new +1\n\ndry run: nothing was written\n$/);
      assert.is(await target.store().getTopic('orders'), undefined);
      assert.is((await runInProcess(words)).exitCode, 0);
      await target.topic('orders').send({ value: 'of a program that already works there' });
      assert.match(await refusal(words), /Topic orders exists in the target, and other programs have written to it/);
      assert.is((await target.topic('orders').messages()).length, 2);
    });
  }));

if (isInFull)
  test('a target that allows only smaller messages is named with what to do', () =>
    withDataDir(async (folder) => {
      const data = join(folder, 'cluster');
      await fillFolder(data);
      await withCluster('target', { ...TERMS, brokers: 1 }, async (target) => {
        const words = ['migrate', '--to', 'kafka', '--data', data, '--bootstrap', target.bootstrapServers.join(',')];
        assert.is((await runInProcess(words)).exitCode, 0);
        await target.store().updateTopic('orders', { config: { extra: { 'max.message.bytes': '100' } } });
        {
          await using source = await startCluster({ ...TERMS, dataDir: data, brokers: 1, reuseThreads: true });
          await source.topic('orders').send({ value: 'x'.repeat(1_000) });
        }
        const advice = 'Raise max.message.bytes for this topic in the target, and repeat the command.';
        const reason = `Partition 0 of topic orders: MESSAGE_TOO_LARGE. ${advice}`;
        const missing = ['offsets 1 to 1 of partition 0 of topic orders', 'the offsets of consumer groups'];
        const lines = [...missing.map((what) => `${what} are not copied`), reason];
        assert.is(await refusal(words), lines.map((line) => `conclave: ${line}\n`).join(''));
      });
    }));

test.run();
