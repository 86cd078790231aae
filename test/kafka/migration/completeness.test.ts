/**
 * A migration moves all settings and messages, or names what it did not move and fails.
 * @long It starts a cluster for each test.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/index.ts';
import { NO_UUID } from '../../../src/kafka/protocol/fields.ts';
import { batchOf } from '../../../src/kafka/protocol/records.ts';
import { describeConfigs } from '../../../src/kafka/protocol/schemas/administration.ts';
import { initProducerId, produce } from '../../../src/kafka/protocol/schemas/records.ts';
import { topicConfigOf } from '../../../src/metadata/settings/kafka-settings.ts';
import { withCluster } from '../../support/clusters.ts';
import { runCommand } from '../../support/cli/command.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { ask } from '../../support/kafka/kafka-client.ts';

const test = suite('completeness of a migration');

const TERMS = { nodes: 1, brokers: 1, proposalTimeoutMs: 60_000 };
const WAIT = { timeoutMs: 60_000 };
type Settings = Readonly<Record<string, string>>;

const create = (cluster: Cluster, name: string, settings: Settings = {}): Promise<unknown> =>
  cluster
    .store()
    .createTopic(name, { partitions: 1, replicationFactor: 1, config: topicConfigOf(Object.entries(settings)) });

async function settingsOf({ bootstrapServers }: Cluster, resourceName: string): Promise<unknown> {
  const { results } = await ask(bootstrapServers[0], describeConfigs, {
    resources: [{ resourceType: 2, resourceName }],
  });
  const own = results.flatMap(({ configs }) => configs).filter(({ configSource }) => configSource === 1);
  return Object.fromEntries(own.map(({ name, value }) => [name, value]));
}

async function write(
  cluster: Cluster,
  name: string,
  records: Uint8Array,
  transactionalId: string | null = null,
): Promise<void> {
  const topicData = [{ name, topicId: NO_UUID, partitionData: [{ index: 0, records }] }];
  const { responses } = await ask(
    cluster.bootstrapServers[0],
    produce,
    { ...WAIT, acks: -1, transactionalId, topicData },
    12,
  );
  assert.is(responses[0]?.partitionResponses[0]?.errorCode, 0);
}

const migrate = (data: string, target: Cluster): ReturnType<typeof runCommand> =>
  runCommand(['migrate', '--to', 'kafka', '--data', data, '--bootstrap', target.bootstrapServers.join(',')]);

test('messages move although later settings forbid them, also into topics that exist', () =>
  withDataDir(async (dataDir) => {
    const tight = {
      'cleanup.policy': 'compact',
      'max.message.bytes': '500',
      'message.timestamp.type': 'LogAppendTime',
    };
    const written = await withCluster('source', { ...TERMS, dataDir }, async (source) => {
      for (const name of ['new', 'existing']) {
        await create(source, name, { 'max.message.bytes': '3000000' });
        await source.topic(name).send({ value: 'x'.repeat(1_200_000), timestamp: 5 }, WAIT);
        await write(source, name, batchOf([{ key: null, value: null, headers: [['empty', null]] }]));
        await source.store().alterTopicConfigs(
          name,
          Object.entries(tight).map(([key, value]) => ({ key, op: 'set', value })),
        );
      }
      await source.topic('old').send({ value: 'v', timestamp: 5 }, WAIT);
      await source
        .store()
        .groups.commitOffsets({ groupId: 'g', offsets: [{ topic: 'old', partition: 0, offset: -2 }] });
      return source.topic('new').messages(WAIT);
    });
    await withCluster('target', TERMS, async (target) => {
      // The segment size is one that an interrupted run has lifted.
      await create(target, 'existing', { 'max.message.bytes': '100', 'segment.bytes': '1073741789' });
      await create(target, 'old', { 'retention.ms': '1000', 'flush.ms': '7' });
      const { exitCode, stderr } = await migrate(dataDir, target);
      assert.is(exitCode, 0, stderr);
      for (const name of ['new', 'existing']) {
        assert.ok(JSON.stringify(await target.topic(name).messages(WAIT)) === JSON.stringify(written), name);
        assert.equal(await settingsOf(target, name), tight);
      }
      assert.equal(await settingsOf(target, 'old'), { 'retention.ms': '604800000', 'flush.ms': '7' });
      assert.match(stderr, 'topic new is compacted, so the target will delete its messages without a key');
      assert.match(stderr, 'offsets 0 to 0 of partition 0 of topic old are older than retention.ms');
      assert.is((await target.store().groups.fetchOffsets('g'))[0]?.offset, -2);
    });
  }));

test('a setting that does not fit and messages behind an open transaction are named, and the command fails', () =>
  withDataDir(async (dataDir) => {
    await withCluster('source', { ...TERMS, dataDir }, async (source) => {
      await create(source, 'safe', { 'min.insync.replicas': '2' });
      await source.topic('t').send('before', WAIT);
      const producer = await ask(source.bootstrapServers[0], initProducerId, {
        transactionalId: 'x',
        transactionTimeoutMs: 900_000,
      });
      await write(source, 't', batchOf(['open'], { ...producer, baseSequence: 0, isTransactional: true }), 'x');
      await source.topic('t').send('after', WAIT);
    });
    await withCluster('target', TERMS, async (target) => {
      const { exitCode, stderr } = await migrate(dataDir, target);
      assert.is(exitCode, 1, stderr);
      assert.match(stderr, 'topic safe does not get min.insync.replicas=2');
      assert.match(stderr, 'offsets 1 to 2 of partition 0 of topic t are not copied: an open transaction holds back 1');
      assert.is((await target.topic('t').messages(WAIT)).length, 1);
    });
  }));

test.run();
