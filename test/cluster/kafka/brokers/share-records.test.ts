/**
 * Share sessions, locks and stored deliveries, on real brokers.
 * @long It kills brokers and restarts a cluster.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { withCluster, withSharedCluster } from '../../../support/clusters.ts';
import { withDataDir } from '../../../support/storage/data-dirs.ts';
import { eventually } from '../../../support/deadline.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';

const { ErrorCode } = kafka;
const test = suite('share partitions');
const ACCEPT = 1;
const RELEASE = 2;
const REJECT = 3;
const OPTIONS = { nodes: 1, brokers: { count: 2, strict: false }, proposalTimeoutMs: 60_000 };

type Part = readonly [firstOffset: number, lastOffset: number, type: number];

/** A session of the group `g` on the only partition of `jobs`. */
class ShareMember {
  readonly #connection: kafka.Connection;
  readonly #topicId: string;
  readonly #memberId: string;
  #epoch = 0;

  constructor(connection: kafka.Connection, topicId: string, memberId: string) {
    this.#connection = connection;
    this.#topicId = topicId;
    this.#memberId = memberId;
  }

  static async open(cluster: Cluster, brokerId: number, memberId: string): Promise<ShareMember> {
    const { id = '' } = (await cluster.store().getTopic('jobs')) ?? {};
    return new ShareMember(await kafka.Connection.open(cluster.broker(brokerId).address), id, memberId);
  }

  #request(parts: readonly Part[]) {
    const acknowledgementBatches = parts.map(([firstOffset, lastOffset, type]) => ({
      firstOffset,
      lastOffset,
      acknowledgeTypes: [type],
    }));
    const topics = [{ topicId: this.#topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }];
    this.#epoch += 1;
    return { groupId: 'g', memberId: this.#memberId, shareSessionEpoch: this.#epoch - 1, topics };
  }

  async fetch(): Promise<string> {
    const limits = { maxWaitMs: 50_000, minBytes: 1, maxRecords: 500, batchSize: 500, forgottenTopicsData: [] };
    const { responses } = await this.#connection.ask(kafka.shareFetch, { ...this.#request([]), ...limits });
    const ranges = responses[0]?.partitions[0]?.acquiredRecords ?? [];
    return ranges.map((each) => `${each.firstOffset}-${each.lastOffset}#${each.deliveryCount}`).join();
  }

  async acknowledge(parts: readonly Part[], { closes = false } = {}): Promise<number | undefined> {
    const request = { ...this.#request(parts), ...(closes && { shareSessionEpoch: -1 }) };
    return (await this.#connection.ask(kafka.shareAcknowledge, request)).responses[0]?.partitions[0]?.errorCode;
  }

  disconnect(): void {
    this.#connection.close();
  }
}

async function moveTo(cluster: Cluster, startOffset: number): Promise<void> {
  const topics = [{ topicName: 'jobs', partitions: [{ partitionIndex: 0, startOffset }] }];
  const request = { groupId: 'g', topics };
  await eventually(async () => {
    const { responses } = await kafka.ask(cluster.broker(1).address, kafka.alterShareGroupOffsets, request);
    return responses[0]?.partitions[0]?.errorCode === ErrorCode.NONE;
  }, 'the new start');
}

async function fill(cluster: Cluster): Promise<void> {
  await cluster.store().createTopic('jobs', { partitions: 1, replicationFactor: 2, assignment: [[1, 2]] });
  await cluster.topic('jobs').send(['a', 'b', 'c', 'd']);
  await moveTo(cluster, 0);
}

function shared(name: string, body: (cluster: Cluster) => Promise<void>): void {
  test(name, () => withSharedCluster(name, OPTIONS, (cluster) => fill(cluster).then(() => body(cluster))));
}

shared('messages come back when their connection closes, their session ends or their lock ages', async (cluster) => {
  const [first, second, third] = await Promise.all(['1', '2', '3'].map((id) => ShareMember.open(cluster, 1, id)));
  assert.is(await first?.fetch(), '0-3#1');
  const waiting = second?.fetch();
  first?.disconnect();
  assert.is(await waiting, '0-3#2');
  assert.is(await second?.acknowledge([[0, 1, ACCEPT]], { closes: true }), ErrorCode.NONE);
  assert.is(await third?.fetch(), '2-3#3');
  await cluster.age(30_000);
  assert.is(await third?.acknowledge([[2, 3, ACCEPT]]), ErrorCode.INVALID_RECORD_STATE);
  for (const member of [second, third]) member?.disconnect();
});

shared('the lag leaves out finished messages, and a new start replaces what the leader knows', async (cluster) => {
  const member = await ShareMember.open(cluster, 1, '1');
  await member.fetch();
  await member.acknowledge([
    [0, 0, ACCEPT],
    [2, 2, REJECT],
  ]);
  const asked = { groups: [{ groupId: 'g', topics: null }] };
  const { groups } = await kafka.ask(cluster.broker(2).address, kafka.describeShareGroupOffsets, asked);
  assert.equal(
    groups[0]?.topics[0]?.partitions.map(({ startOffset, lag }) => [startOffset, lag]),
    [[1, 2]],
  );
  await moveTo(cluster, 0);
  assert.is(await member.acknowledge([[1, 1, ACCEPT]]), ErrorCode.NOT_LEADER_OR_FOLLOWER);
  assert.is(await member.fetch(), '0-3#1');
  member.disconnect();
});

shared('a rejected message reaches the dead-letter topic at another broker', async (cluster) => {
  const store = cluster.store();
  const config = { extra: { 'errors.deadletterqueue.group.enable': 'true' } };
  await store.createTopic('dlq.jobs', { partitions: 1, replicationFactor: 1, assignment: [[2]], config });
  const settings = { 'topic.name': 'dlq.jobs', 'copy.record.enable': 'true' };
  const configs = Object.entries(settings).map(([name, value]) => ({
    name: `errors.deadletterqueue.${name}`,
    configOperation: 0,
    value,
  }));
  const resources = [{ resourceType: 32, resourceName: 'g', configs }];
  await kafka.ask(cluster.broker(1).address, kafka.incrementalAlterConfigs, { resources, validateOnly: false });
  const member = await ShareMember.open(cluster, 1, '1');
  await member.fetch();
  await member.acknowledge([
    [0, 0, ACCEPT],
    [1, 1, REJECT],
    [2, 3, ACCEPT],
  ]);
  const [letter] = await cluster.topic('dlq.jobs').messages({ atLeast: 1 });
  const facts = ['topic', 'offset', 'group', 'delivery.count'].map((name) => letter?.headers[`__dlq.errors.${name}`]);
  assert.equal([letter?.value, facts], ['b', ['jobs', '1', 'g', '1']]);
  await eventually(async () => (await store.groups.fetchOffsets('g'))[0]?.offset === 4, 'the start to pass it');
  member.disconnect();
});

test('confirmed acknowledgements and delivery counts survive the leader and a restart', () =>
  withDataDir(async (dataDir) => {
    const options = { ...OPTIONS, dataDir, snapshotEntries: 3 };
    const deliver = async (cluster: Cluster): Promise<ShareMember> =>
      ShareMember.open(cluster, (await cluster.store().getPartition('jobs', 0))?.leader ?? 0, '1');
    await withCluster('first life', options, async (cluster) => {
      await fill(cluster);
      const first = await deliver(cluster);
      await first.fetch();
      assert.is(
        await first.acknowledge([
          [1, 1, ACCEPT],
          [2, 2, RELEASE],
        ]),
        ErrorCode.NONE,
      );
      await cluster.broker(1).kill();
      await cluster.topic('jobs').offsets();
      const second = await deliver(cluster);
      assert.is(await second.fetch(), '0-0#1,2-2#2,3-3#1');
      assert.is(await second.acknowledge([[3, 3, ACCEPT]], { closes: true }), ErrorCode.NONE);
      for (const member of [first, second]) member.disconnect();
    });
    await withCluster('second life', options, async (cluster) => {
      await cluster.topic('jobs').offsets();
      const member = await deliver(cluster);
      assert.is(await member.fetch(), '0-0#2,2-2#3');
      member.disconnect();
    });
  }));

shared('a clear ends the locks of deleted messages, and their holder can still acknowledge them', async (cluster) => {
  const member = await ShareMember.open(cluster, 1, 'one');
  assert.is(await member.fetch(), '0-3#1');
  await cluster.clear();
  await cluster.topic('jobs').send('e');
  assert.is(await member.fetch(), '4-4#1');
  assert.is(
    await member.acknowledge([
      [0, 3, RELEASE],
      [4, 4, ACCEPT],
    ]),
    ErrorCode.NONE,
  );
  assert.is((await cluster.store().groups.fetchOffsets('g'))[0]?.offset, 5);
  member.disconnect();
});

test.run();
