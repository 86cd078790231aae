/** Cut and slow links between brokers, as a producer sees them that waits for the followers. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { codeOf, withSharedCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';

const { ErrorCode } = kafka;
const test = suite('links of brokers');

/** Writes to the leader, which answers once all in-sync replicas have the message, or after this time. */
async function write(cluster: Cluster, timeoutMs: number): Promise<number | undefined> {
  const partitionData = [{ index: 0, records: kafka.batchOf(['message'], { timestamp: Date.now() }) }];
  const topicData = [{ name: 'kept', topicId: '', partitionData }];
  const request = { transactionalId: null, acks: -1, timeoutMs, topicData };
  const { responses } = await kafka.ask(cluster.broker(1).address, kafka.produce, request, 9);
  return responses[0]?.partitionResponses[0]?.errorCode;
}

async function elapsedMs(act: () => Promise<unknown>): Promise<number> {
  const begunAt = performance.now();
  await act();
  return performance.now() - begunAt;
}

test('a follower that is cut off delays the leader until the link is healed, even after a restart', () =>
  withSharedCluster('cut', { nodes: 1, brokers: 2 }, async (cluster) => {
    await cluster.store().createTopic('kept', { partitions: 1, replicationFactor: 2, assignment: [[1, 2]] });
    await eventually(async () => (await write(cluster, 5_000)) === ErrorCode.NONE, 'the first message');
    const link = cluster.brokerLink(2, 1);
    await link.cut();
    assert.is(await write(cluster, 300), ErrorCode.REQUEST_TIMED_OUT);
    await cluster.broker(2).pause();
    await link.heal();
    await cluster.broker(2).resume();
    assert.is(await write(cluster, 10_000), ErrorCode.NONE, 'what it missed while it was paused');
    await link.delay(200);
    assert.ok((await elapsedMs(() => write(cluster, 10_000))) >= 200);
    await cluster.heal();
    assert.is(await write(cluster, 10_000), ErrorCode.NONE);
    await eventually(async () => (await elapsedMs(() => write(cluster, 10_000))) < 200, 'a write without the delay');
  }));

test('two running brokers have links, with a delay of up to a minute', () =>
  withSharedCluster('links', { nodes: 1, brokers: 2 }, async (cluster) => {
    assert.throws(() => cluster.brokerLink(1, 3), /Broker 3 does not run in this cluster/);
    assert.throws(() => cluster.brokerLink(1, 1), /A link needs two different brokers/);
    for (const ms of [-1, 0.5, 60_001, '5' as never]) {
      assert.is(await codeOf(cluster.brokerLink(1, 2).delay(ms)), 'InvalidArgument');
    }
  }));

test.run();
