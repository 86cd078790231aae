/**
 * Waits, coordinators and transactions around brokers that stop, restart or are added.
 * @long It restarts brokers and a cluster.
 */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { messageOf } from '../../../../src/base/errors/errors.ts';
import type { Cluster } from '../../../../src/index.ts';
import { recordWaits } from '../../../support/runtime/recorded-waits.ts';
import { NOTICEABLE_MS } from '../../../../src/kafka/broker/wait-durations.ts';
import { withCluster } from '../../../support/clusters.ts';
import { withDataDir } from '../../../support/storage/data-dirs.ts';
import { eventually } from '../../../support/deadline.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';
import { PartitionClient } from '../../../support/kafka/partition-client.ts';
import { pause } from '../../../support/runtime/pause.ts';
import { warningsOf } from '../../../support/warnings.ts';
import { isInFull } from '../../../support/in-full.ts';

const test = suite('cluster: outages');

const OPTIONS = { nodes: 1, brokers: 2, proposalTimeoutMs: 60_000 };
const ON_BOTH = { partitions: 1, replicationFactor: 2, assignment: [[1, 2]] };
const ABORT_INTERVAL = 'transaction.abort.timed.out.transaction.cleanup.interval.ms';

const kafkaOf = ({ bootstrapServers: brokers }: Cluster): Kafka => new Kafka({ brokers, logLevel: logLevel.NOTHING });

if (isInFull)
  test('a later broker takes no group from the first ones, even if those were added too', () =>
    withCluster('added', { ...OPTIONS, brokers: 0 }, async (cluster) => {
      const find = async (key: string): Promise<number> =>
        (
          await kafka.ask(
            cluster.bootstrapServers.at(-1),
            kafka.findCoordinator,
            { key, keyType: 0, coordinatorKeys: [] },
            3,
          )
        ).nodeId;
      await Promise.all([cluster.addBroker(), cluster.addBroker()]);
      await cluster.addBroker();
      const coordinators = await Promise.all(Array.from({ length: 20 }, (_, group) => find(`group ${group}`)));
      assert.equal(new Set(coordinators), new Set([1, 2]));
    }));

test('a dead follower delays no wait, and a timeout explains a dead coordinator', () =>
  withCluster('bystander', OPTIONS, async (cluster) => {
    for (const topic of ['orders', 'bills']) await cluster.store().createTopic(topic, ON_BOTH);
    await cluster.moveCoordinator({ group: 'billing' }, 1);
    await (await PartitionClient.open(cluster, 'orders', 1)).join('billing', 'one');
    await (await PartitionClient.open(cluster, 'bills', 1)).produce(kafka.batchOf(['a']));
    for (const change of ['kill', 'restart'] as const) {
      await cluster.broker(2)[change]();
      assert.equal(await recordWaits(cluster, () => cluster.waitForIdle()), []);
    }
    await cluster.broker(1).kill();
    assert.match(
      await cluster.waitForIdle({ timeoutMs: 100 }).then(() => '', messageOf),
      /coordinator.*sessionTimeout/,
    );
  }));

test('a wait warns of a write that a fault keeps from being replicated, and ends', () =>
  withCluster('blocked', OPTIONS, async (cluster) => {
    await cluster.store().createTopic('bills', { ...ON_BOTH, config: { minInsyncReplicas: 2 } });
    await cluster.topic('bills').send('tea');
    const producer = kafkaOf(cluster).producer();
    await producer.connect();
    await cluster.brokerLink(1, 2).cut();
    await producer.send({ topic: 'bills', acks: 1, messages: [{ value: 'milk' }] });
    await producer.disconnect();
    const warningsOfWait = async (timeoutMs: number) =>
      (await warningsOf(() => cluster.waitForIdle({ timeoutMs }))).join();
    assert.match(await warningsOfWait(4_000), 'is not replicated');
    await cluster.broker(2).kill();
    assert.match(await warningsOfWait(4_000), 'is not replicated');
    const waiting = warningsOfWait(120_000);
    await pause(2 * NOTICEABLE_MS);
    await cluster.heal();
    await cluster.broker(2).restart();
    assert.is(await waiting, '');
  }));

if (isInFull)
  test("Kafka's interval delays the abort of a transaction after a restart, but not in a reopened folder", () =>
    withDataDir(async (dataDir) => {
      const options = { ...OPTIONS, dataDir, brokers: { count: 1, config: { [ABORT_INTERVAL]: 3_600_000 } } };
      const isOpen = async (cluster: Cluster): Promise<boolean> => {
        const { value } = await cluster.store().query({ type: 'get_transaction', transactionalId: 'payer' });
        return (value as { state: string }).state === 'Ongoing';
      };
      await withCluster('restarted', options, async (cluster) => {
        const ask = { transactionalId: 'payer', transactionTimeoutMs: 3_000 };
        const [address] = cluster.bootstrapServers;
        const producer = await kafka.ask(address, kafka.initProducerId, ask);
        await kafka.ask(address, kafka.addOffsetsToTxn, { ...producer, ...ask, groupId: 'payers' });
        const endsAt = Date.now() + ask.transactionTimeoutMs;
        await cluster.broker(1).kill();
        await eventually(() => Date.now() > endsAt, 'the timeout of the transaction');
        await cluster.broker(1).restart();
        await cluster.topic('orders').send('tea');
        assert.ok(await isOpen(cluster));
      });
      await withCluster('reopened', options, (cluster) =>
        eventually(async () => !(await isOpen(cluster)), 'the abort'),
      );
    }));

if (isInFull)
  test('kill() of a dead broker ends beside a simultaneous restart()', () =>
    withCluster('kill', OPTIONS, async (cluster) => {
      const broker = cluster.broker(2);
      for (const ticks of [0, 1, 2]) {
        await broker.kill();
        const killed = broker.kill();
        for (let tick = 0; tick < ticks; tick += 1) await Promise.resolve();
        await Promise.all([killed, broker.restart()]);
      }
    }));

test.run();
