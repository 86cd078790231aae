/** What brokers offer as a Kafka 4.4 and as an older release, and how they refuse what Conclave does not set up. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { APIS } from '../../../../src/kafka/broker/apis/handlers.ts';
import { startCluster } from '../../../../src/index.ts';
import { Connection } from '../../../../src/kafka/client/connection.ts';
import { authenticate } from '../../../../src/kafka/client/authentication.ts';
import { Release, releaseOf, RELEASES } from '../../../../src/kafka/protocol/releases.ts';
import * as operators from '../../../../src/kafka/protocol/schemas/operators.ts';
import { codeOf, withCluster } from '../../../support/clusters.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';
import { CHANGES, SETTING_CHANGES } from '../../../../src/kafka/protocol/release-changes.ts';
import { TOPIC_SETTINGS } from '../../../../src/metadata/settings/topic-settings.ts';

const { apiVersions, ask, ErrorCode } = kafka;
const test = suite('releases');
const software = { clientSoftwareName: 'test', clientSoftwareVersion: '1' };

test('the newest release has every API in its newest version, and no release takes a version back', () => {
  for (const api of APIS.values()) {
    assert.is(releaseOf({}).newestOf(api), api.newest, api.name);
    const history = RELEASES.map((name) => new Release(name).newestOf(api));
    assert.equal(
      history,
      history.toSorted((a, b) => a - b),
      api.name,
    );
    assert.ok(
      history.every((version) => version === -1 || version >= api.oldest),
      api.name,
    );
  }
});

test('the changes name only releases and settings that exist, and the newest release lacks only the former settings', () => {
  const named = JSON.stringify([CHANGES, SETTING_CHANGES]).match(/(?<=[" ])\d\.\d+(?=["=])/g) ?? [];
  assert.ok(named.length > 0);
  for (const release of named) assert.ok(RELEASES.includes(release), release);
  for (const name of Object.keys(SETTING_CHANGES)) assert.ok(TOPIC_SETTINGS.has(name), name);
  for (const [name, { isFormer = false }] of TOPIC_SETTINGS)
    assert.is(releaseOf({}).hasTopicSetting(name), !isFormer, name);
});

test('an unknown release is refused', async () => {
  for (const kafkaVersion of ['1.1', '2.9', '4.5', '3', '3.6.x', '', 3.6 as never])
    assert.is(await codeOf(startCluster({ brokers: { kafkaVersion } })), 'InvalidArgument', kafkaVersion);
});

test('by default the id and the features are those of Kafka 4.4, and nothing is done for show', () =>
  withCluster('newest', { nodes: 1, brokers: 1 }, async (cluster) => {
    const [address] = cluster.bootstrapServers;
    assert.match((await ask(address, kafka.metadata, { topics: [] })).clusterId ?? '', /^\w{21}[AQgw]$/);
    const { finalizedFeatures } = await ask(address, apiVersions, software);
    assert.equal(
      finalizedFeatures.map(({ name, maxVersionLevel }) => `${name}=${maxVersionLevel}`),
      [
        'metadata.version=33',
        'transaction.version=2',
        'group.version=1',
        'eligible.leader.replicas.version=1',
        'share.version=2',
        'streams.version=1',
      ],
    );
    await cluster.store().createTopic('a', { partitions: 1, replicationFactor: 1 });
    await cluster.topic('a').send({ value: 'one' });
    const marker = { producerId: 1, producerEpoch: 0, transactionResult: false, coordinatorEpoch: 0 };
    const markers = [{ ...marker, topics: [{ name: 'a', partitionIndexes: [0] }] }];
    const featureUpdates = [{ feature: 'share.version', maxVersionLevel: 1 }];
    const owner = { renewers: [], maxLifetimeMs: -1 };
    assert.equal(
      [
        (await ask(address, operators.writeTxnMarkers, { markers })).markers[0]?.topics[0]?.partitions[0]?.errorCode,
        (await ask(address, operators.updateFeatures, { featureUpdates })).errorCode,
        (await ask(address, operators.unregisterBroker, { brokerId: 1 })).errorCode,
        (await ask(address, operators.createDelegationToken, owner)).errorCode,
      ],
      [
        ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT,
        ErrorCode.INVALID_UPDATE_VERSION,
        ErrorCode.UNSUPPORTED_VERSION,
        ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
      ],
    );
  }));

test('3.8 has old versions even when strict, closes on newer ones, and has the consumer protocol switched off', () =>
  withCluster('3.8', { nodes: 1, brokers: { count: 1, strict: true, kafkaVersion: '3.8.1' } }, async (cluster) => {
    const [address] = cluster.bootstrapServers;
    const { apiKeys, finalizedFeatures } = await ask(address, apiVersions, software, 3);
    assert.equal(apiKeys[1], { apiKey: kafka.fetch.key, minVersion: 0, maxVersion: 16 });
    assert.is(apiKeys.at(-1)?.apiKey, kafka.describeTopicPartitions.key);
    assert.equal(finalizedFeatures, [{ name: 'metadata.version', maxVersionLevel: 20, minVersionLevel: 20 }]);
    const isServed = (version: number): Promise<boolean> =>
      ask(address, kafka.offsetFetch, { groupId: 'g', topics: [], groups: [] }, version).then(Boolean, () => false);
    assert.equal([await isServed(0), await isServed(9), await isServed(10)], [true, true, false]);
    const beat = { groupId: 'g', memberId: '', memberEpoch: 0 };
    assert.is((await ask(address, kafka.consumerGroupHeartbeat, beat, 0)).errorCode, ErrorCode.UNSUPPORTED_VERSION);
    const resources = [{ resourceType: 4, resourceName: '1', configurationKeys: ['num.partitions'] }];
    const { results } = await ask(address, kafka.describeConfigs, { resources }, 0);
    assert.is(results[0]?.configs[0]?.isDefault, true);
  }));

test('with 2.2, a newer client can log in after a second greeting, and the helpers work', () => {
  const brokers = { count: 1, strict: true, kafkaVersion: '2.2', sasl: { users: { alice: 'secret' } } };
  return withCluster('2.2', { nodes: 1, brokers }, async (cluster) => {
    const connection = await Connection.open(cluster.bootstrapServers[0] ?? '');
    const tooNew = Buffer.concat(kafka.writeRequest(apiVersions, 3, software)).subarray(4);
    const refusal = kafka.readResponse(apiVersions, 0, await connection.exchange(tooNew));
    assert.equal([refusal.errorCode, refusal.apiKeys], [ErrorCode.UNSUPPORTED_VERSION, []]);
    assert.is((await connection.ask(apiVersions, {}, 0)).apiKeys.at(-1)?.apiKey, kafka.electLeaders.key);
    await authenticate(connection, { mechanism: 'PLAIN', username: 'alice', password: 'secret' });
    connection.close();
    await cluster.store().createTopic('a', { partitions: 1, replicationFactor: 1 });
    await cluster.topic('a').send({ value: 'one' });
    assert.is((await cluster.topic('a').messages()).length, 1);
  });
});

test.run();
