/**
 * The registered brokers with which a launcher's tests begin.
 * @long Each test starts a cluster.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readRegistrations, restoreRegistrations } from '../../../src/service/isolation/registered-brokers.ts';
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

test('a broker that a test has changed is restored, but only an unregistered one counts as missing', () =>
  withCluster('missing', { nodes: 1, proposalTimeoutMs: 60_000 }, async (cluster) => {
    const store = cluster.store();
    for (const id of [1, 2]) await store.registerBroker({ id, addr: 'first:9092' });
    const kept = await readRegistrations(cluster, store);
    await store.updateBroker(1, { addr: 'changed:9092' });
    await store.unregisterBroker(2);
    assert.equal(await restoreRegistrations(cluster, store, kept), [2]);
    assert.equal(await readRegistrations(cluster, store), kept);
  }));

test.run();
