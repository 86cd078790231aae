/**
 * Runs tests in a drawn order against a chain of two slow services, with `waitForCommits`. Each test reads the end of
 * the chain right after its wait, and must find exactly its own results.
 */
import { isDeepStrictEqual } from 'node:util';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { must } from '../../../src/base/errors/assert.ts';
import { messageOf } from '../../../src/base/errors/errors.ts';
import type { Cluster } from '../../../src/index.ts';
import { createRandom, drawChance, drawInteger, type Random } from '../../../src/base/random/random.ts';
import { withCluster } from '../../support/clusters.ts';
import { ask, findCoordinator } from '../../support/kafka/kafka-client.ts';
import type { Words } from '../line-process.ts';
import { startService } from '../living/service-process.ts';

export interface Suite {
  readonly seed: number;
  readonly tests: number;
  readonly longestWorkMs: number;
  /** Otherwise the wait covers all connected groups. */
  readonly namesGroups: boolean;
}

const AS_LAUNCHERS = { nodes: 1, proposalTimeoutMs: 60_000, brokers: { count: 3, strict: true, eager: true } };
const WAIT = { timeoutMs: 120_000 };
const DEADLINE_MS = 3_600_000;
const PARTITIONS = 3;
const GROUPS = ['billing', 'shipping'];
const ROUTES = ['billing:orders:bills:billing:earliest', 'shipping:bills:parcels:shipping:earliest'];

type Fault = (cluster: Cluster, groupId: string) => Promise<unknown>;

const FAULTS: Readonly<Record<string, Fault>> = {
  'an evicted member': (cluster, groupId) => cluster.evictMember(groupId),
  'a moved leader': (cluster) => cluster.moveLeader({ topic: 'bills', partition: 0 }),
  'a failed commit': (cluster) => cluster.disturbRequests({ api: 'OffsetCommit', error: 'NOT_COORDINATOR' }),
  async 'a dead leader'(cluster) {
    await cluster.broker(must(await cluster.store().getPartition('bills', 0), 'a partition').leader).kill();
  },
  async 'a dead coordinator'(cluster, key) {
    const request = { key, keyType: 0, coordinatorKeys: [] };
    await cluster.broker((await ask(cluster.bootstrapServers[0], findCoordinator, request, 3)).nodeId).kill();
  },
};

/** Returns a description of each wrong result. */
export function runShuffledSuite(words: Words, { seed, tests, longestWorkMs, namesGroups }: Suite): Promise<string[]> {
  const run = async (cluster: Cluster): Promise<string[]> => {
    for (const name of ['orders', 'bills', 'parcels'])
      await cluster.store().createTopic(name, { partitions: PARTITIONS, replicationFactor: 3 });
    await cluster.setBaseline();
    cluster.setTestOptions({ waitForCommits: namesGroups ? GROUPS : ['*'] });
    const service = startService([...words, cluster.bootstrapServers.join(), String(longestWorkMs), ...ROUTES]);
    try {
      for (const groupId of GROUPS) await cluster.waitForConsumers(groupId, WAIT);
      const random = createRandom(seed);
      const wrong: string[] = [];
      for (let test = 0; test < tests; test += 1) {
        const steps: string[] = [];
        const problem = await runTest(cluster, random, test, steps).catch(messageOf);
        const lines = service.takeLines();
        if (problem !== null) wrong.push([`test ${test} (${steps.join(', ')}): ${problem}`, ...lines].join('\n  '));
      }
      return wrong;
    } finally {
      service.kill();
    }
  };
  return withCluster('a shuffled suite', AS_LAUNCHERS, run, DEADLINE_MS);
}

async function runTest(cluster: Cluster, random: Random, test: number, steps: string[]): Promise<string | null> {
  const pick = <Item>(items: readonly Item[]): Item => must(items[drawInteger(random, 0, items.length)], 'an item');
  const send = async (name: string): Promise<string[]> => {
    const values = Array.from({ length: pick([1, 1, 2, 3]) }, (_, at) => `${name} ${test}.${at}`);
    const messages = values.map((value) => ({ value, partition: drawInteger(random, 0, PARTITIONS) }));
    await (drawChance(random, 0.15) ? transact(cluster, messages) : cluster.topic('orders').send(messages, WAIT));
    return values;
  };
  const disturb = async (): Promise<void> => {
    const [name, fault] = pick(Object.entries(FAULTS));
    steps.push(name);
    await fault(cluster, pick(GROUPS));
  };
  const { busy } = await cluster.clear({ idleTimeoutMs: WAIT.timeoutMs });
  if (busy.length > 0) return `the clear timed out: ${busy.join('; ')}`;
  const expected = (await send('order')).map((value) => `copy of copy of ${value}`);
  const hasFault = drawChance(random, 0.08);
  if (hasFault) await disturb();
  await cluster.waitForIdle(WAIT);
  const parcels = (await cluster.topic('parcels').messages(WAIT)).map(({ value }) => String(value));
  // A careless test leaves work in flight, and perhaps a fault.
  if (drawChance(random, 0.3)) {
    await send('leftover');
    if (!hasFault && drawChance(random, 0.3)) await disturb();
  }
  // Delivery is at least once.
  const found = (hasFault ? [...new Set(parcels)] : parcels).sort();
  return isDeepStrictEqual(found, expected) ? null : `found ${JSON.stringify(found)}`;
}

/** Leaves a marker at the end of each partition that it writes. */
async function transact(cluster: Cluster, messages: { value: string; partition: number }[]): Promise<void> {
  const kafka = new Kafka({ clientId: 'test', brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING });
  const settings = { transactionalId: 'test', createPartitioner: Partitioners.DefaultPartitioner };
  const producer = kafka.producer({ ...settings, retry: { retries: 20 } });
  await producer.connect();
  try {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'orders', messages });
    await transaction.commit();
  } finally {
    await producer.disconnect();
  }
}
