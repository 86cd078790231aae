/** Settings that Kafka's clients change while the cluster runs, and what brokers do with them afterwards. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { withCluster } from '../../../support/clusters.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';

const { ErrorCode } = kafka;
const test = suite('settings that clients change');

const GROUP = 32;
const DELETE = 1;

test('the times of a consumer group hold from the next heartbeat on', () =>
  withCluster('times', { nodes: 1, brokers: { count: 2, strict: false } }, async (cluster: Cluster) => {
    const [one, other] = cluster.bootstrapServers;
    await cluster.store().createTopic('t', { partitions: 1, replicationFactor: 1 });
    const alter = async (name: string, value: string | null): Promise<unknown> => {
      const configs = [{ name, value, configOperation: value === null ? DELETE : 0 }];
      const resources = [{ resourceType: GROUP, resourceName: 'readers', configs }];
      const { responses } = await kafka.ask(one, kafka.incrementalAlterConfigs, { resources, validateOnly: false });
      return responses[0]?.errorCode;
    };
    let memberEpoch = 0;
    const beat = async (): Promise<readonly [interval: number, session: number | undefined]> => {
      const first = { rebalanceTimeoutMs: 60_000, subscribedTopicNames: ['t'], topicPartitions: [] };
      const heartbeat = { groupId: 'readers', memberId: 'm', memberEpoch, ...(memberEpoch === 0 ? first : {}) };
      const answer = await kafka.ask(other, kafka.consumerGroupHeartbeat, heartbeat);
      assert.is(answer.errorCode, ErrorCode.NONE, answer.errorMessage ?? '');
      memberEpoch = answer.memberEpoch;
      const group = await cluster.store().groups.describe('readers');
      return [answer.heartbeatIntervalMs, group?.members[0]?.sessionTimeoutMs];
    };
    assert.equal(await beat(), [500, 45_000]);
    assert.is(await alter('consumer.heartbeat.interval.ms', '6000'), ErrorCode.NONE);
    assert.is(await alter('consumer.session.timeout.ms', '50000'), ErrorCode.NONE);
    assert.equal(await beat(), [6_000, 50_000]);
    assert.is(await alter('consumer.session.timeout.ms', '60001'), ErrorCode.INVALID_CONFIG);
    assert.is(await alter('consumer.session.timeout.ms', '44999'), ErrorCode.INVALID_CONFIG);
    assert.is(await alter('queue.session.timeout.ms', '50000'), ErrorCode.INVALID_CONFIG);
    assert.is(await alter('share.delivery.count.limit', '11'), ErrorCode.INVALID_CONFIG);
    assert.is(await alter('share.auto.offset.reset', 'by_duration:PT'), ErrorCode.INVALID_CONFIG);
    assert.is(await alter('share.auto.offset.reset', 'by_duration:PT1H'), ErrorCode.NONE);
    assert.is(await alter('share.record.lock.duration.ms', '200'), ErrorCode.NONE);
    const rules = cluster.findings().map(({ rule }) => rule);
    assert.ok(rules.includes('setting-share.record.lock.duration.ms'), 'Kafka refuses so short a lock');
    assert.is(await alter('consumer.session.timeout.ms', null), ErrorCode.NONE);
    assert.equal(await beat(), [6_000, 45_000]);
  }));

test.run();
