/** The thread of a broker: its start, its connections, its end, and its independence of the caller's thread. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { withCluster } from '../../../support/clusters.ts';
import { withDataDir } from '../../../support/storage/data-dirs.ts';
import { eventually } from '../../../support/deadline.ts';
import { ask, batchOf, metadata, NO_UUID, produce, writeRequest } from '../../../support/kafka/kafka-client.ts';

const test = suite('cluster: the thread of a broker');

const TIMEOUT_MS = 120_000;
const SMALL = { nodes: 1, brokers: { count: 1, strict: false }, proposalTimeoutMs: TIMEOUT_MS };
const CLIENT = fileURLToPath(new URL('../../../support/kafka/blocking-client.ts', import.meta.url));

async function open(cluster: Cluster): Promise<Socket> {
  const [host, port] = cluster.broker(1).address.split(':');
  const socket = connect(Number(port), host)
    .on('error', () => undefined)
    .resume();
  await once(socket, 'connect');
  return socket;
}

function writeOf(name: string, acks: number): Buffer {
  const topicData = [
    { name, topicId: NO_UUID, partitionData: [{ index: 0, records: batchOf(['v'], { timestamp: Date.now() }) }] },
  ];
  return Buffer.concat(writeRequest(produce, 7, { transactionalId: null, acks, timeoutMs: TIMEOUT_MS, topicData }));
}

test("a broker uses the metadata, renews the lock and obeys it while the caller's thread is blocked", () =>
  withDataDir((dataDir) =>
    withCluster('blocked', { ...SMALL, dataDir }, async (cluster) => {
      const run = (...words: string[]): string =>
        execFileSync(process.execPath, words, { encoding: 'utf8', timeout: TIMEOUT_MS });
      const { address } = cluster.broker(1);
      await cluster.node(1).kill();
      await cluster.node(1).restart();
      assert.is(run(CLIENT, address, `${dataDir}/lock`), '0,0,0\n');
      rmSync(`${dataDir}/lock`);
      // This program ends once the broker has closed its sockets.
      const [host = '', port = ''] = address.split(':');
      run('-e', `net.connect(${port}, '${host}').on('error', () => {}).resume()`);
    }),
  ));

test('requests outlive their connection, and a failed write with acks=0 closes it', () =>
  withCluster('closed', SMALL, async (cluster) => {
    const topic = cluster.topic('orders');
    await topic.send('first');
    const writes = Buffer.concat(Array.from({ length: 50 }, (_, place) => writeOf('orders', place % 2)));
    (await open(cluster)).end(writes);
    await topic.messages({ atLeast: 51 });
    const delay = await cluster.disturbRequests({ api: 'Produce', delayMs: 100 });
    const broken = await open(cluster);
    broken.write(writes);
    await eventually(() => delay.left === 0, 'the requests have arrived');
    broken.resetAndDestroy();
    await topic.messages({ atLeast: 101 });
    await cluster.disturbRequests({ api: 'Produce', topic: 'orders', error: 'NOT_LEADER_OR_FOLLOWER' });
    for (const name of ['missing', 'orders']) {
      const socket = await open(cluster);
      socket.write(writeOf(name, 0));
      await eventually(() => socket.destroyed, 'the connection is closed');
      assert.is(socket.bytesRead, 0);
    }
  }));

test('helpers avoid a broker that is paused, dead or starting, and clients wait for its start', () =>
  withCluster('starting', { ...SMALL, brokers: 2 }, async (cluster) => {
    const first = cluster.broker(1);
    const topic = cluster.topic('orders');
    await cluster.store().createTopic('orders', { partitions: 1, replicationFactor: 1, assignment: [[2]] });
    await first.pause();
    await topic.send('paused');
    await first.kill();
    assert.is((await cluster.store().getBroker(1))?.status, 'unreachable');
    assert.equal((await cluster.waitForHealthy()).brokerProblems, ['broker 1: it was killed']);
    await topic.send('dead');
    await cluster.node(1).pause();
    const restarted = first.restart({ timeoutMs: TIMEOUT_MS });
    await eventually(
      () =>
        open(cluster).then(
          (socket) => socket.destroy(),
          () => null,
        ),
      'the broker listens',
    );
    const described = ask(first.address, metadata, { topics: null, allowAutoTopicCreation: false });
    await topic.send('starting');
    assert.is((await topic.messages()).length, 3);
    await cluster.node(1).resume();
    await restarted;
    assert.equal(
      (await described).topics.map(({ name }) => name),
      ['orders'],
    );
    assert.is((await cluster.status()).brokerProblems, undefined);
  }));

test.run();
