/**
 * The registered brokers with which a launcher's tests begin.
 * @long Each test starts a cluster.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from '../../support/clusters.ts';
import { ask, withService } from '../../support/service/service.ts';

const test = suite('service: registered brokers');

test("the brokers of a set-up end with its scope, also if that is the cluster's first, and a teardown adds none", () =>
  withCluster('scope', { nodes: 1, proposalTimeoutMs: 60_000 }, (cluster) =>
    withService(cluster, {}, async (service) => {
      const store = cluster.store();
      const open = async (route: string) => (JSON.parse((await ask(service, route)).text) as { id: number }).id;
      const registerInHook = async (id: number, isTeardown: boolean) => {
        const setUp = await open('POST /v1/set-ups');
        await store.registerBroker({ id, addr: 'hook:9092' });
        await ask(service, `POST /v1/set-ups/${setUp}/end`, { body: { isTeardown } });
      };
      const idsInNextTest = async () => {
        await ask(service, 'POST /v1/tests', { body: { betweenTests: 'clear' } });
        return (await store.listBrokers()).map(({ id }) => id);
      };
      const scope = await open('POST /v1/scopes');
      await registerInHook(1, false);
      await registerInHook(2, true);
      assert.equal(await idsInNextTest(), [1]);
      await ask(service, `DELETE /v1/scopes/${scope}`);
      assert.equal(await idsInNextTest(), []);
    }),
  ));

test.run();
