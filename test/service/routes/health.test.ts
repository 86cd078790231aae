/** What the brokers mean for the health checks and for `waitForHealthy`. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from '../../support/clusters.ts';
import { ask, withService } from '../../support/service/service.ts';

const test = suite('health of brokers');

test('the checks fail once no broker serves, and on request until all brokers are in sync', () =>
  withCluster('health', { nodes: 1, brokers: 2 }, (cluster) =>
    withService(cluster, {}, async (service) => {
      const reasonsAt = async (path: string): Promise<string[]> => {
        const health = (await (await fetch(service.url + path)).json()) as {
          healthy: boolean;
          reasons: { reason: string }[];
        };
        assert.is(health.healthy, health.reasons.length === 0);
        return health.reasons.map(({ reason }) => reason);
      };
      const look = async () => [(await ask(service, 'GET /readyz')).status, await reasonsAt('/v1/health')];
      await cluster.store().createTopic('orders', { partitions: 2, replicationFactor: 2 });
      const retired = await cluster.addBroker();
      await retired.stop();
      await cluster.store().unregisterBroker(retired.id);
      await cluster.broker(1).kill();
      assert.equal(await look(), [200, []]);
      assert.equal(await reasonsAt('/v1/health?brokers=true'), ['absentBrokers', 'underReplicatedPartitions']);
      const late = await cluster.waitForHealthy({ brokers: true, timeoutMs: 50 }).then(() => '', String);
      assert.match(
        late,
        /waiting for the cluster to become healthy; broker 1 is not serving clients; 2 partitions are under-replicated/,
      );

      await cluster.broker(2).pause();
      assert.equal(await look(), [503, ['noServingBroker']]);
      assert.equal((await cluster.waitForHealthy()).brokers, { started: [1, 2], serving: [] });

      await cluster.broker(2).resume();
      await cluster.broker(1).restart();
      const { metadata } = await cluster.waitForHealthy({ brokers: true, timeoutMs: 60_000 });
      assert.equal([metadata?.problems, await look()], [[], [200, []]]);
    }),
  ));

test('a paused follower leaves the service ready', () =>
  withCluster('follower', { nodes: 3, electionTimeoutMs: 2_000 }, (cluster) =>
    withService(cluster, {}, async (service) => {
      await cluster.node(((await cluster.waitForLeader()).id % 3) + 1).pause();
      await cluster.waitForLeader();
      assert.is((await ask(service, 'GET /readyz')).text, 'ok');
    }),
  ));

test('probes work under the name of a container, and with a token so does the rest', () =>
  withCluster('health', { nodes: 1 }, async (cluster) => {
    const expected = [
      [null, 'kafka:7400', [200, 200, 403]],
      [null, 'kafka.example', [403, 403, 403]],
      ['t', 'shop_kafka_1:7400', [200, 200, 200]],
      ['t', 'kafka.default.svc', [200, 200, 403]],
    ] as const;
    for (const [token, Host, statuses] of expected) {
      await withService(cluster, { token }, async (service) => {
        const headers = { Host, Authorization: 'Bearer t' };
        const answers = ['/readyz', '/v1/health', '/v1/topics'].map((path) => ask(service, `GET ${path}`, { headers }));
        assert.equal(
          (await Promise.all(answers)).map(({ status }) => status),
          statuses,
          Host,
        );
      });
    }
  }));

test.run();
