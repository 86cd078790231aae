/**
 * Two instances of a Kafka Streams application with `group.protocol=streams` count words exactly once, while the broker
 * of each in turn is killed and the group is disturbed.
 * @proof It starts three JVMs, and Maven downloads their jars once.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { SHORT_RUN } from '../../bench/kafka/jars.ts';
import type { Cluster } from '../../src/index.ts';
import { withCluster } from './clusters.ts';
import { eventually } from '../support/deadline.ts';
import { findKafkaJars, findStreamsJars, kafkaTool } from '../support/kafka/kafka-jars.ts';
import { repositoryRoot } from '../support/project/repository.ts';
import { endAll, startLines } from './line-process.ts';

const test = suite('the streams protocol of Kafka Streams');
const folder = mkdtempSync(join(tmpdir(), 'conclave-streams-'));
const source = fileURLToPath(new URL('test/clients/WordCount.java', repositoryRoot));
const GROUP = 'word-count';
const WAIT_MS = 180_000;

test.after.each(endAll);
test.after(() => {
  rmSync(folder, { recursive: true });
});

/** Each member has two active tasks, and a standby for the one of the other that has state. */
async function isShared(cluster: Cluster): Promise<boolean> {
  const group = await cluster.store().groups.describe(GROUP);
  const counts = group?.members.map(
    ({ streams }) => streams?.assigned.activeTasks.flatMap((each) => each.partitions).length,
  );
  const standbys = group?.members.flatMap(({ streams }) =>
    streams?.assigned.standbyTasks.flatMap((each) => each.partitions),
  );
  return group?.state === 'Stable' && counts?.join() === '2,2' && standbys?.length === 2;
}

/** The highest count of each word. */
async function countsIn(cluster: Cluster): Promise<Record<string, number>> {
  const messages = await cluster.topic('counts').messages();
  return Object.fromEntries(messages.map(({ key, value }) => [String(key), Number(String(value))]));
}

test('every word counts once, and kafka-streams-groups describes the group', async () => {
  const [jars, tools] = await Promise.all([findStreamsJars(), findKafkaJars()]);
  const brokers = { count: 3, config: { 'group.streams.num.standby.replicas': 1 } };
  await withCluster('streams', { nodes: 1, brokers, proposalTimeoutMs: 30_000 }, async (cluster) => {
    for (const name of ['lines', 'counts'])
      await cluster.store().createTopic(name, { partitions: 2, replicationFactor: 3 });
    const servers = cluster.bootstrapServers.join();
    const flags = [...SHORT_RUN, '-Dorg.slf4j.simpleLogger.defaultLogLevel=error', '-cp', `${jars}/*`];
    const instances = [1, 2].map((n) =>
      startLines([
        'java',
        ...flags,
        source,
        servers,
        join(folder, `${n}`),
        'group.protocol=streams',
        `application.server=localhost:${n}`,
      ]),
    );
    await Promise.all(instances.map((each) => each.haveCome(1)));
    await eventually(() => isShared(cluster), 'both instances to have tasks', WAIT_MS);
    const disturbances = [1, 2, 3].map((id) => async () => {
      await cluster.broker(id).kill();
      await send();
      await cluster.broker(id).restart();
    });
    disturbances.push(
      () => cluster.rebalanceGroup(GROUP, { timeoutMs: WAIT_MS }),
      async () => {
        await cluster.evictMember(GROUP);
      },
    );
    let sent = 0;
    async function send(): Promise<void> {
      for (const end = sent + 10; sent < end; sent += 1)
        await cluster.topic('lines').send({ key: String(sent), value: 'red green blue red' });
    }
    for (const disturb of disturbances) {
      await send();
      await disturb();
    }
    await eventually(() => isShared(cluster), 'the evicted member to return', WAIT_MS);
    await eventually(
      async () => ((await countsIn(cluster))['red'] ?? 0) >= 2 * sent,
      'all words to be counted',
      WAIT_MS,
    );
    const words = ['--bootstrap-server', servers, '--describe', '--group', GROUP];
    const lines = await startLines(kafkaTool(tools, 'streams.StreamsGroupCommand', ...words)).end();
    assert.match(lines.join('\n'), /word-count +lines +0 +\d+/);
    await Promise.all(instances.map((each) => each.end()));
    assert.equal(await countsIn(cluster), { red: 2 * sent, green: sent, blue: sent });
  });
});

test.run();
