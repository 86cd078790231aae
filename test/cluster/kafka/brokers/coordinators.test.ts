/** Which broker coordinates a group or a transactional id, and what the other brokers say. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { withCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';

const { ErrorCode } = kafka;
const test = suite('coordinators');
const KEYS = Array.from({ length: 60 }, (_, place) => `group-${place}`);

async function find(cluster: Cluster, at: number, coordinatorKeys: string[], keyType = 0): Promise<number[]> {
  const found = await kafka.ask(cluster.broker(at).address, kafka.findCoordinator, {
    key: '',
    keyType,
    coordinatorKeys,
  });
  return found.coordinators.map(({ nodeId }) => nodeId);
}

async function join(cluster: Cluster, at: number, groupId: string, sessionTimeoutMs = 10_000): Promise<number> {
  const protocols = [{ name: 'range', metadata: Buffer.alloc(0) }];
  const request = { groupId, memberId: '', sessionTimeoutMs, protocolType: 'consumer', protocols };
  return (await kafka.ask(cluster.broker(at).address, kafka.joinGroup, request)).errorCode;
}

const rulesOf = (cluster: Cluster): string[] => cluster.findings().map(({ rule }) => rule);

test('a kill moves only the groups of that broker, and a client that stays with the next one is not blamed', () =>
  withCluster('stable', { nodes: 1, brokers: { count: 3, strict: false } }, async (cluster) => {
    const before = await find(cluster, 1, KEYS);
    assert.equal(new Set(before), new Set([1, 2, 3]));
    await cluster.addBroker();
    assert.equal(await find(cluster, 4, KEYS), before);
    await cluster.broker(3).kill();
    await eventually(async () => !(await find(cluster, 1, KEYS)).includes(3), 'broker 3 to be replaced');
    const after = await find(cluster, 1, KEYS);
    assert.ok(before.every((id, place) => id === 3 || id === after[place]));

    await cluster.reset();
    assert.equal(await find(cluster, 2, KEYS), before);
    const moved = before.indexOf(3);
    assert.is(await join(cluster, after[moved] ?? 0, `group-${moved}`), ErrorCode.MEMBER_ID_REQUIRED);
    assert.equal(rulesOf(cluster), []);
  }));

test('only a client that never looks up a coordinator is blamed for asking the wrong broker', () =>
  withCluster('guessing', { nodes: 1, brokers: { count: 3, strict: false } }, async (cluster) => {
    const joinEverywhere = async (): Promise<void> => {
      for (const id of cluster.brokerIds) assert.is(await join(cluster, id, 'g'), ErrorCode.MEMBER_ID_REQUIRED);
    };
    await joinEverywhere();
    assert.equal(rulesOf(cluster), ['not-coordinator']);
    await find(cluster, 1, ['another'], 1);
    assert.equal(rulesOf(cluster), []);
    await cluster.reset();
    await joinEverywhere();
    assert.equal(rulesOf(cluster), []);
  }));

test('a coordinator that was moved is the only one until the next reset', () =>
  withCluster('moved', { nodes: 1, brokers: { count: 2, strict: false } }, async (cluster) => {
    const [first = 0] = await find(cluster, 1, ['g']);
    const other = await cluster.moveCoordinator({ group: 'g' });
    assert.is(other, 3 - first);
    assert.equal([await find(cluster, 1, ['g']), await find(cluster, 2, ['g'])], [[other], [other]]);
    assert.equal(await find(cluster, 1, ['g'], 1), [first], 'a transactional id of the same name stays');
    assert.is(await join(cluster, first, 'g'), ErrorCode.NOT_COORDINATOR);
    await cluster.moveCoordinator({ transactionalId: 'g' }, other);
    assert.equal(await find(cluster, first, ['g'], 1), [other]);
    const refused = await cluster.moveCoordinator({} as never).catch((error: unknown) => error);
    assert.match(String(refused), 'Specify either a group or a transactional id');

    await cluster.reset();
    assert.equal(await find(cluster, 1, ['g']), [first]);
    assert.is(await join(cluster, other, 'g'), ErrorCode.MEMBER_ID_REQUIRED);
    assert.is(await join(cluster, first, 'g', 5_999), ErrorCode.MEMBER_ID_REQUIRED);
    assert.equal(rulesOf(cluster), ['short-session-timeout']);
  }));

test('a limit that the option config gives is enforced and described', () =>
  withCluster(
    'config',
    { nodes: 1, brokers: { count: 1, config: { 'group.min.session.timeout.ms': '100' } } },
    async (cluster) => {
      assert.is(await join(cluster, 1, 'g', 99), ErrorCode.INVALID_SESSION_TIMEOUT);
      assert.is(await join(cluster, 1, 'g', 100), ErrorCode.MEMBER_ID_REQUIRED);
      assert.equal(rulesOf(cluster), []);
      const resources = [{ resourceType: 4, resourceName: '1', configurationKeys: ['group.min.session.timeout.ms'] }];
      const { results } = await kafka.ask(cluster.broker(1).address, kafka.describeConfigs, { resources });
      assert.is(results[0]?.configs[0]?.value, '100');
    },
  ));

test.run();
