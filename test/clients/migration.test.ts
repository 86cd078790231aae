/**
 * A group of Apache Kafka's consumers changes from the classic protocol to the consumer protocol and back, one member
 * after the other, while messages come all the time. Each message is read exactly once.
 * @proof It starts five Java programs, and fetches them if they are missing.
 */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from './clusters.ts';
import { eventually } from '../support/deadline.ts';
import { findKafkaJars, kafkaTool } from '../support/kafka/kafka-jars.ts';
import { endAll, startLines, type LineProcess } from './line-process.ts';

const test = suite('Kafka clients: change of the group protocol');

const PARTITIONS = 6;
const WAIT_MS = 90_000;

test.after.each(endAll);

test("a group of Apache Kafka's consumers is upgraded and downgraded while it reads", async () => {
  const jars = await findKafkaJars().catch(String);
  if (!jars.startsWith('/')) {
    console.log(`skipped: Apache Kafka's consumer: ${jars}`);
    return;
  }
  const options = { nodes: 1, brokers: 2, proposalTimeoutMs: 30_000 };
  await withCluster(
    'change of protocol',
    options,
    async (cluster) => {
      await cluster.store().createTopic('orders', { partitions: PARTITIONS, replicationFactor: 2 });
      const producer = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING }).producer();
      await producer.connect();
      const sent: string[] = [];
      const read: string[] = [];
      const active = new Set<LineProcess>();

      /** Sends messages until each active member has read some more. */
      const readOn = async (): Promise<void> => {
        const before = new Map([...active].map((member) => [member, member.lines.length]));
        const hasReadOn = async (): Promise<boolean> => {
          const value = `message ${sent.length}`;
          await producer.send({ topic: 'orders', messages: [{ value, partition: sent.length % PARTITIONS }] });
          sent.push(value);
          return [...before].every(([member, count]) => member.lines.length > count + PARTITIONS);
        };
        await eventually(hasReadOn, 'every member to read on', WAIT_MS);
      };
      const start = async (protocol: string): Promise<LineProcess> => {
        const from = [
          '--bootstrap-server',
          cluster.bootstrapServers.join(','),
          '--topic',
          'orders',
          '--from-beginning',
        ];
        const properties = [
          `group.protocol=${protocol}`,
          ...(protocol === 'classic' ? ['heartbeat.interval.ms=500'] : []),
        ];
        const settings = properties.flatMap((property) => ['--command-property', property]);
        const member = startLines(
          kafkaTool(jars, 'consumer.ConsoleConsumer', ...from, '--group', 'readers', ...settings),
        );
        active.add(member);
        await readOn();
        return member;
      };
      const stop = async (member: LineProcess): Promise<void> => {
        active.delete(member);
        read.push(...(await member.terminate()));
        if (active.size > 0) await readOn();
      };
      const typeOfGroup = async (): Promise<string> => (await cluster.consumerGroups())[0]?.type ?? 'classic';

      const old = [await start('classic'), await start('classic')] as const;
      assert.is(await typeOfGroup(), 'classic');
      const first = await start('consumer');
      assert.is(await typeOfGroup(), 'consumer');
      await stop(old[0]);
      await stop(old[1]);
      const last = await start('classic');
      assert.is(await typeOfGroup(), 'consumer');
      await stop(first);
      assert.is(await typeOfGroup(), 'classic');
      await eventually(async () => (await cluster.consumerGroups())[0]?.lag === 0, 'all messages to be read', WAIT_MS);
      await stop(last);
      await producer.disconnect();
      assert.equal([...read].sort(), [...sent].sort());
    },
    280_000,
  );
});

test.run();
