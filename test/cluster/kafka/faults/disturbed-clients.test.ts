/**
 * What a test can do to Kafka clients, and learn about them: errors, delays, requests, and waiting for groups.
 * @long It starts a cluster for each test.
 */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { codeOf, withCluster, withSharedCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import {
  ask,
  fetch,
  listOffsets,
  metadata,
  NO_UUID,
  produce,
  batchOf,
  ErrorCode,
} from '../../../support/kafka/kafka-client.ts';

const test = suite('disturbed clients');

const clientOf = (cluster: Cluster): Kafka =>
  new Kafka({
    brokers: cluster.bootstrapServers,
    logLevel: logLevel.NOTHING,
    retry: { initialRetryTime: 20, retries: 9 },
  });

test('the next writes to a topic are refused, and the producer repeats them', () =>
  withCluster('refused writes', { nodes: 1, brokers: 3 }, async (cluster) => {
    const producer = clientOf(cluster).producer();
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ value: 'before' }] });
    const record = await cluster.recordRequests();
    const fault = { api: 'Produce', topic: 'orders', error: 'NOT_ENOUGH_REPLICAS', count: 2 };
    const disturbed = await cluster.disturbRequests(fault);
    await producer.send({ topic: 'others', messages: [{ value: 'not refused' }] });
    assert.is(disturbed.left, 2);
    await producer.send({ topic: 'orders', messages: [{ value: 'after' }] });
    assert.is(disturbed.left, 0);
    await producer.disconnect();

    const requests = (await record.requests('Produce')).filter(({ request }) =>
      JSON.stringify(request).includes('orders'),
    );
    const codes = requests.map(({ answer }) => /"errorCode":(\d+)/.exec(JSON.stringify(answer))?.[1]);
    assert.equal(codes, ['19', '19', '0']);
    assert.is(requests[0]?.clientId, 'kafkajs');
    const values = (await cluster.topic('orders').messages()).map(({ value }) => value);
    assert.equal(values, ['before', 'after']);
    await record.stop();
  }));

test('one partition of a request is refused, and the others are answered', () =>
  withCluster('one partition', { nodes: 1, brokers: { count: 1, defaultPartitions: 2 } }, async (cluster) => {
    await cluster.topic('orders').send(['0', '1']);
    const [address] = cluster.bootstrapServers;
    await cluster.disturbRequests({ topic: 'orders', partition: 1, error: 'NOT_LEADER_OR_FOLLOWER', count: 3 });
    const numbers = [0, 1];
    const records = batchOf(['x']);
    const partitionData = numbers.map((index) => ({ index, records }));
    const topicData = [{ name: 'orders', topicId: NO_UUID, partitionData }];
    const written = await ask(address, produce, { transactionalId: null, acks: -1, timeoutMs: 1_000, topicData }, 8);
    const refused = ErrorCode.NOT_LEADER_OR_FOLLOWER;
    const codesOf = (partitions: readonly { readonly errorCode: number }[] | undefined) =>
      partitions?.map(({ errorCode }) => errorCode);
    assert.equal(
      written.responses.flatMap((topic) => codesOf(topic.partitionResponses)),
      [0, refused],
    );

    const partitions = numbers.map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 1_000 }));
    const asked = {
      maxWaitMs: 0,
      minBytes: 0,
      topics: [{ topic: 'orders', topicId: NO_UUID, partitions }],
      forgottenTopicsData: [],
    };
    const read = await ask(address, fetch, asked, 11);
    assert.equal(
      read.responses.flatMap((topic) => codesOf(topic.partitions)),
      [0, refused],
    );

    const named = [{ name: 'orders', partitions: [{ partitionIndex: 1, currentLeaderEpoch: -1, timestamp: -1 }] }];
    const listed = () =>
      ask(address, listOffsets, { replicaId: -1, isolationLevel: 0, topics: named, timeoutMs: 0 }, 5);
    assert.equal(
      (await listed()).topics.flatMap((topic) => codesOf(topic.partitions)),
      [refused],
    );
    assert.equal(
      (await listed()).topics.flatMap((topic) => codesOf(topic.partitions)),
      [0],
      'three were refused',
    );
  }));

test('requests are answered late, at one broker or until the test ends it', () =>
  withCluster('late answers', { nodes: 1, brokers: 2 }, async (cluster) => {
    const [first, second] = cluster.bootstrapServers;
    const late = await cluster.disturbRequests({ broker: 1, api: 'Metadata', delayMs: 300, count: Infinity });
    const timed = async (address: string | undefined): Promise<number> => {
      const start = performance.now();
      await ask(address, metadata, { topics: [] });
      return performance.now() - start;
    };
    assert.ok((await timed(first)) >= 295, 'the first broker waits');
    await eventually(async () => (await timed(second)) < 295, 'the second does not');
    await cluster.broker(1).kill();
    await cluster.broker(1).restart();
    assert.ok((await timed(first)) >= 295, 'the restarted broker waits too');
    late.end();
    assert.is(late.left, 0);
    await eventually(async () => (await timed(first)) < 295, 'it has ended');
  }));

test('a wait for a group ends once it has read and committed everything', () =>
  withSharedCluster('group', { nodes: 1, brokers: 1 }, async (cluster) => {
    await cluster.topic('orders').send(Array.from({ length: 50 }, (_, number) => String(number)));
    assert.is(await codeOf(cluster.waitForGroup('billing', { timeoutMs: 50 })), 'Timeout');
    const consumer = clientOf(cluster).consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
    await consumer.connect();
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    const seen: string[] = [];
    const eachMessage = ({ message }: { message: { value: Buffer | null } }): Promise<void> => {
      seen.push(String(message.value));
      return Promise.resolve();
    };
    await consumer.run({ eachMessage, autoCommitThreshold: 10 });
    await cluster.waitForGroup('billing', { timeoutMs: 30_000 });
    assert.is(seen.length, 50);
    await cluster.topic('orders').send('one more');
    await cluster.waitForGroup('billing', { timeoutMs: 30_000, topics: ['orders'] });
    assert.is(seen.at(-1), 'one more');
    await consumer.disconnect();
  }));

test('wrong faults say what is wrong', () =>
  withSharedCluster('wrong faults', { nodes: 1, brokers: 1 }, async (cluster) => {
    const faults: [object, RegExp][] = [
      [{ api: 'Product', error: 'NONE' }, /Unknown API "Product". Did you mean "Produce"/],
      [{ api: 'Produce', error: 'NOT_ENOUGH' }, /Unknown error "NOT_ENOUGH"/],
      [{ api: 'Produce' }, /needs one of error, delayMs/],
      [{ api: 'JoinGroup', topic: 'orders', delayMs: 1 }, /JoinGroup requests .* name no partitions/],
      [{ apis: 'Produce', delayMs: 1 }, /Unknown fault field "apis"/],
    ];
    for (const [fault, expected] of faults) {
      const error = (await cluster.disturbRequests(fault).catch((reason: unknown) => reason)) as Error;
      assert.match(error.message, expected);
    }
  }));

test.run();
