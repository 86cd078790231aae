/** Which brokers `up` runs, and when it runs none because there are too many brokers or partitions. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { localBrokers } from '../../../src/cli/up/provision.ts';
import { ClusterError, type BrokerHandle, type Cluster } from '../../../src/index.ts';
import { brokersToRun, runBrokers, type Ports } from '../../../src/cli/up/run-brokers.ts';

const test = suite('brokers that up runs');

test('all brokers run, unless there are too many brokers or partitions, which is reported', () => {
  const run = (count: number, partitions: number): unknown[] => {
    const lines: string[] = [];
    const running = brokersToRun([...localBrokers(count), { id: 99, addr: 'elsewhere:9092' }], partitions, (line) =>
      lines.push(line),
    );
    return [running.length, ...lines];
  };
  assert.equal(run(9, 50_000), [9]);
  assert.equal(run(10, 1), [0, 'no Kafka client can connect: at most 9 brokers can run, and there are 10']);
  const reason = 'brokers run with at most 50,000 partitions, and there are 1,000,000';
  assert.equal(run(3, 1_000_000), [0, `no Kafka client can connect: ${reason}`]);
});

test('each has the port of its number, or the next free one; in a check, which restarts them, any port', async () => {
  const portsOf = async (given: Ports): Promise<(number | undefined)[]> => {
    const ports: (number | undefined)[] = [];
    const addBroker: Cluster['addBroker'] = (broker) => {
      if (broker?.port === 9093)
        return Promise.reject(new ClusterError('InvalidArgument', '', { reason: 'EADDRINUSE' }));
      ports.push(broker?.port);
      return Promise.resolve({} as BrokerHandle);
    };
    await runBrokers({ addBroker }, localBrokers(3), given);
    return ports;
  };
  assert.equal(await portsOf('byId'), [9092, 9094, 9095]);
  assert.equal(await portsOf('free'), [0, 0, 0]);
  assert.equal(await portsOf(7000), [7000, 7001, 7002]);
  assert.equal(await portsOf(9092), [9092, 9094, 9095]);
  assert.is(await portsOf(9093).catch(() => 'refused'), 'refused', 'a port that was named is not replaced');
});

test.run();
