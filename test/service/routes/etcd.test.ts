/**
 * The HTTP service of a store in etcd: its event stream, the data for the live page, and the page in a browser.
 *
 * @long It starts a service on a real etcd for each test.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { connectStore, type ClusterEvent, type ConnectedStore, type EtcdStatus } from '../../../src/index.ts';
import type { DashboardState } from '../../../src/service/live/dashboard-state.ts';
import { findChromium, follow, openBrowser, press, withPage } from '../../support/service/browser.ts';
import { registerBrokers } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import type { EtcdCluster } from '../../support/etcd/etcd-cluster.ts';
import { Events } from '../../support/service/event-reader.ts';
import { ask, codeIn, withService } from '../../support/service/service.ts';
import { onEtcd } from '../../support/etcd/stores-in-etcd.ts';

const test = suite('service of a store in etcd');
const withEtcd = onEtcd(test, 'the service of a store in etcd', { size: 1 });
const executable = findChromium();

async function withStore(
  etcd: EtcdCluster,
  prefix: string,
  body: (store: ConnectedStore) => Promise<void>,
): Promise<void> {
  const patient = { brokerSessionTimeoutMs: 600_000 };
  const store = await connectStore({ engine: 'etcd', endpoints: etcd.endpoints, prefix, ...patient });
  try {
    await body(store);
  } finally {
    await store.close();
  }
}

withEtcd('streams contain the leader, the health, the status and the metadata', (etcd) =>
  withStore(etcd, '/streams', async (store) => {
    await withService(store, {}, async (service) => {
      const events = await Events.open(service);
      const kinds = (): string[] => events.of<ClusterEvent>('cluster').map(({ kind }) => kind);
      await eventually(() => kinds().includes('controller') && kinds().includes('health'), 'how it stands');
      const { writer } = await store.status();
      // A store accepts writes as soon as its claim is in the log, and may still report for a moment that there is no
      // leader.
      const isLed = (): boolean =>
        events.of<ClusterEvent>('cluster').some(({ kind, ...told }) => {
          return kind === 'controller' && told['writer'] === writer && told['here'] === true;
        });
      await eventually(isLed, 'it is told that this process leads');
      await eventually(() => events.of('status').length > 0, 'a status');
      assert.is(events.of<EtcdStatus>('status')[0]?.engine, 'etcd');
      await registerBrokers(store, 1);
      await eventually(() => events.of('metadata').length > 0, 'a broker');
      await must(etcd.members[0], 'the only one').kill();
      const isUnwell = (): boolean => events.of<ClusterEvent>('cluster').at(-1)?.['healthy'] === false;
      await eventually(isUnwell, 'it is told that etcd is gone');
      assert.is((await ask(service, 'GET /readyz')).status, 503);
      assert.is((await ask(service, 'GET /v1/browse/brokers')).status, 200, 'what is applied is still to be seen');
      await must(etcd.members[0], 'the only one').start();
      await eventually(async () => (await ask(service, 'GET /readyz')).status === 200, 'it is ready again', 30_000);
      events.close();
    });
    assert.equal(await store.listTopics(), [], 'the store goes on without its service');
  }),
);

withEtcd('a store that has ended is reported by its code', async (etcd) => {
  const store = await connectStore({ engine: 'etcd', endpoints: etcd.endpoints, prefix: '/ended' });
  await withService(store, {}, async (service) => {
    const events = await Events.open(service, '?include=status,picture');
    await store.close();
    const answer = await ask(service, 'GET /readyz');
    assert.equal([answer.status, codeIn(answer)], [503, 'Stopped']);
    events.close();
  });
});

withEtcd('pictures have no nodes and links, but where the log is', (etcd) =>
  withStore(etcd, '/pictures', async (store) => {
    await eventually(async () => (await store.status()).healthy, 'a store that is well');
    // Health is judged only once here, since counts must not wait for the next time.
    await withService(store, { limits: { pictureHealthMs: 600_000 } }, async (service) => {
      const events = await Events.open(service, '?include=picture');
      await eventually(() => events.of<DashboardState>('picture').at(-1)?.healthy === true, 'a healthy picture');
      const { engine, nodes, links, leader } = must(events.of<DashboardState>('picture').at(-1), 'a picture');
      assert.equal([nodes, links, leader], [[], [], null]);
      assert.is(must(engine, 'it says which').controller, (await store.status()).writer);
      await store.registerBroker({ id: 1, addr: 'a:1' });
      const applied = (): number => events.of<DashboardState>('picture').at(-1)?.engine?.appliedIndex ?? 0;
      await eventually(async () => applied() >= (await store.status()).head.index, 'what is applied is counted');
      events.close();
    });
  }),
);

const title = 'the page shows its metadata, and the engine in place of a ring';
if (executable === null) {
  console.log('skipped: the live page of a store in etcd: no chromium (apt-get install chromium-headless-shell)');
  test.skip(title);
} else {
  withEtcd(title, (etcd) =>
    withStore(etcd, '/page', async (store) => {
      await registerBrokers(store, 3);
      const browser = await openBrowser(executable);
      try {
        await withService(store, {}, ({ url }) =>
          withPage(browser, { url, hash: '#/cluster' }, async (page) => {
            await page.locator('#leader').getByText('this process').waitFor();
            await page.getByText('Manage the members with etcdctl').waitFor();
            assert.is(await page.getByRole('button', { name: /^Kill/ }).count(), 0);
            await follow(page, 'Overview');
            await page.getByText('With the engine etcd, Conclave keeps only metadata.').waitFor();
            await press(page, 'Create a topic');
            await page.getByLabel('Name').fill('orders');
            await press(page, 'Create');
            await page.getByRole('row', { name: /^2 .* in sync$/ }).waitFor();
          }),
        );
      } finally {
        await browser.close();
      }
    }),
  );
}

test.run();
