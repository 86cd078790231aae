/**
 * Apache Kafka's own consumer with the consumer protocol (KIP-848): three members join, one leaves, and a broker is
 * killed, while messages come all the time. Each message is read exactly once.
 * @proof It starts four Java programs, and fetches them if they are missing.
 */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { withCluster } from './clusters.ts';
import { eventually } from '../support/deadline.ts';
import { findKafkaJars, kafkaTool } from '../support/kafka/kafka-jars.ts';
import { endAll, startLines, type LineProcess } from './line-process.ts';

const test = suite('Kafka clients: consumer protocol');

const PARTITIONS = 6;
const GROUP = 'readers';
/** A consumer ends when no message has come for so long. */
const IDLE_MS = 15_000;
/** The first consumer ends only after so many messages. */
const FIRST_READS = 40;
const START_MS = 60_000;

test.after.each(endAll);

test("Apache Kafka's consumers share a topic without losing or repeating a message", async () => {
  const jars = await findKafkaJars().catch(String);
  if (!jars.startsWith('/')) {
    console.log(`skipped: Apache Kafka's consumer: ${jars}`);
    return;
  }
  const options = { nodes: 1, brokers: 3, proposalTimeoutMs: 30_000 };
  await withCluster(
    'consumer protocol',
    options,
    async (cluster) => {
      const servers = cluster.bootstrapServers.join(',');
      await cluster.store().createTopic('orders', { partitions: PARTITIONS, replicationFactor: 3 });
      const consume = (...more: string[]): LineProcess => {
        const from = ['--bootstrap-server', servers, '--topic', 'orders', '--group', GROUP, '--from-beginning'];
        const protocol = ['--command-property', 'group.protocol=consumer'];
        return startLines(kafkaTool(jars, 'consumer.ConsoleConsumer', ...from, ...protocol, ...more));
      };
      const idle = ['--timeout-ms', String(IDLE_MS)];
      const first = consume('--max-messages', String(FIRST_READS));
      const others = [consume(...idle), consume(...idle)] as const;

      const producer = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING }).producer();
      await producer.connect();
      const sent: string[] = [];
      const send = async (): Promise<void> => {
        const value = `message ${sent.length}`;
        await producer.send({ topic: 'orders', messages: [{ value, partition: sent.length % PARTITIONS }] });
        sent.push(value);
      };
      const sendUntil = (holds: () => boolean, what: string): Promise<unknown> =>
        eventually(() => send().then(holds), what, START_MS);

      await sendUntil(() => [first, ...others].every((each) => each.lines.length > 0), 'each member to read');
      await sendUntil(() => first.lines.length >= FIRST_READS, 'the first member to have its messages');
      // It ends before the kill: a consumer tries only once to leave, and if its coordinator dies just then, it keeps
      // its partitions for a whole session, longer than the others wait.
      await first.end();
      const { leader } = must(await cluster.store().getPartition('orders', 0), 'a partition');
      await cluster.broker(leader).kill();
      const before = others.map(({ lines }) => lines.length);
      await sendUntil(
        () => others.every(({ lines }, place) => lines.length > (before[place] ?? 0) + PARTITIONS),
        'the others to go on',
      );
      const read = [...first.lines, ...(await Promise.all(others.map((each) => each.end()))).flat()];
      await producer.disconnect();
      assert.equal([...read].sort(), [...sent].sort());
      // The lag is unknown while a broker takes more than a second to answer.
      await eventually(async () => (await cluster.consumerGroups())[0]?.lag !== null, 'the lag', START_MS);
      const [group] = await cluster.consumerGroups();
      assert.is(`${group?.state} ${group?.type} ${group?.lag}`, 'Empty consumer 0');
    },
    180_000,
  );
});

test.run();
