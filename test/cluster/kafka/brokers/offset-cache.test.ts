/** OffsetFetch responds from the broker's memory, and yet shows every change, whoever has made it. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { withCluster } from '../../../support/clusters.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';

const test = suite('the offset cache');

const groupId = 'billing';
const offsetsAt = (offset: number) => [{ topic: 'orders', partition: 0, offset }];

async function fetchOffset(cluster: Cluster): Promise<number | 'unstable' | undefined> {
  const request = { groupId, topics: [{ name: 'orders', partitionIndexes: [0] }], groups: [], requireStable: true };
  const { topics } = await kafka.ask(cluster.broker(1).address, kafka.offsetFetch, request, 7);
  const found = topics[0]?.partitions[0];
  return found?.errorCode === kafka.ErrorCode.UNSTABLE_OFFSET_COMMIT ? 'unstable' : found?.committedOffset;
}

async function createCommitted(cluster: Cluster): Promise<void> {
  await cluster.store().createTopic('orders', { partitions: 1, replicationFactor: 1 });
  await cluster.store().groups.commitOffsets({ groupId, offsets: offsetsAt(1) });
}

test('the first OffsetFetch of a new member does not ask the store', () =>
  withCluster('prefetch', { nodes: 1, brokers: 1 }, async (cluster) => {
    await createCommitted(cluster);
    const { address } = cluster.broker(1);
    const protocols = [{ name: 'range', metadata: Buffer.alloc(0) }];
    const join = { groupId, memberId: '', sessionTimeoutMs: 60_000, protocolType: 'consumer', protocols };
    const { memberId, generationId } = await kafka.ask(address, kafka.joinGroup, join, 0);
    const assignments = [{ memberId, assignment: Buffer.alloc(0) }];
    await kafka.ask(address, kafka.syncGroup, { groupId, memberId, generationId, assignments }, 0);
    await cluster.node(1).kill();
    assert.is(await fetchOffset(cluster), 1);
  }));

test('commits during reads, a pause or a coordinator move are seen at once', () =>
  withCluster('commits', { nodes: 3, brokers: { count: 2, strict: false } }, async (cluster) => {
    const commit = (offset: number) => cluster.store().groups.commitOffsets({ groupId, offsets: offsetsAt(offset) });
    await createCommitted(cluster);
    for (let offset = 2; offset < 30; offset += 2) {
      await commit(offset);
      await Promise.all([fetchOffset(cluster), commit(offset + 1)]);
      assert.is(await fetchOffset(cluster), offset + 1);
    }
    await cluster.broker(1).pause();
    await commit(40);
    const [afterPause] = await Promise.all([fetchOffset(cluster), cluster.broker(1).resume()]);
    assert.is(afterPause, 40);

    await cluster.moveCoordinator({ group: groupId }, 2);
    const topics = [
      {
        name: 'orders',
        topicId: kafka.NO_UUID,
        partitions: [{ partitionIndex: 0, committedOffset: 50, committedMetadata: '' }],
      },
    ];
    await kafka.ask(cluster.broker(2).address, kafka.offsetCommit, { groupId, topics }, 7);
    await cluster.moveCoordinator({ group: groupId }, 1);
    assert.is(await fetchOffset(cluster), 50);
  }));

test('removed offsets are gone at once', () =>
  withCluster('removals', { nodes: 1, brokers: 1 }, async (cluster) => {
    const store = cluster.store();
    for (const remove of [() => store.deleteTopic('orders'), () => cluster.reset(), () => cluster.clear()]) {
      await createCommitted(cluster);
      assert.is(await fetchOffset(cluster), 1);
      await remove();
      assert.is(await fetchOffset(cluster), -1);
    }
  }));

test('the offset of a transaction is unstable until it ends', () =>
  withCluster('transactions', { nodes: 1, brokers: 1 }, async (cluster) => {
    await createCommitted(cluster);
    const { address } = cluster.broker(1);
    const topics = [
      {
        name: 'orders',
        topicId: kafka.NO_UUID,
        partitions: [{ partitionIndex: 0, committedOffset: 2, committedMetadata: '' }],
      },
    ];
    for (const committed of [false, true]) {
      const transactionalId = `commits-${committed}`;
      const { producerId, producerEpoch } = await kafka.ask(address, kafka.initProducerId, {
        transactionalId,
        transactionTimeoutMs: 60_000,
      });
      const producer = { transactionalId, producerId, producerEpoch };
      await kafka.ask(address, kafka.addOffsetsToTxn, { ...producer, groupId });
      assert.is(await fetchOffset(cluster), 1);
      await kafka.ask(address, kafka.txnOffsetCommit, { ...producer, groupId, topics }, 2);
      assert.is(await fetchOffset(cluster), 'unstable');
      await kafka.ask(address, kafka.endTxn, { ...producer, committed }, 2);
      assert.is(await fetchOffset(cluster), committed ? 2 : 1);
    }
  }));

test.run();
