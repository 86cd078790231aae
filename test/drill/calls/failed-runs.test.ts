/**
 * `drillCalls()`: which results fail a run, and the advice in its report.
 * @long Each run starts a cluster.
 */
import { rejects } from 'node:assert/strict';
import { runInThisContext } from 'node:vm';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { drillCalls, type Cluster, type MetadataStore } from '../../../src/index.ts';
import { withCluster } from '../../support/clusters.ts';

const test = suite('failed runs of drillCalls()');

const register = (cluster: Cluster) =>
  cluster
    .store()
    .registerBroker({ id: 1, addr: 'broker-1:9092' })
    .catch(() => undefined);
const isRegistered = async (cluster: Cluster) => Boolean(await cluster.store().getBroker(1));

test('a check that returns false fails its run', () =>
  rejects(drillCalls({ run: register, check: isRegistered }), /'Timeout' }\);\n {2}check\(\) has returned false\.$/));

test('the lines of the report repeat a failure that needs the late write to land', async () => {
  const options = { nodes: 1, electionTimeoutMs: 1_500 };
  const run = (cluster: Cluster) => register(cluster).then(() => isRegistered(cluster));
  const check = async (cluster: Cluster, { result }: { result: boolean }) =>
    assert.is(await isRegistered(cluster), result, 'It has landed.');
  const drill = drillCalls({ ...options, calls: 'registerBroker', run, check });
  const { message } = (await drill.catch((error: unknown) => error)) as Error;
  const [begin, wait = ''] = message.match(/await .*;$/gm) ?? [];
  const pasted = runInThisContext(
    `async (cluster, run, check) => { ${begin} const result = await run(cluster); ${wait} await check(cluster, { result }); }`,
  ) as (...given: unknown[]) => Promise<void>;
  await withCluster('pasted', options, (cluster) => rejects(pasted(cluster, run, check), /It has landed/));
});

test('a run that takes too long advises a larger limit, also beside a worker of an earlier run', async () => {
  let wakeWorker = (): void => undefined;
  await rejects(
    drillCalls({
      runTimeoutMs: 1_000,
      setUp(cluster) {
        wakeWorker();
        void new Promise<void>((resolve) => (wakeWorker = resolve)).then(() => cluster.status());
      },
      run: (cluster) =>
        cluster
          .store()
          .listTopics()
          .catch(() => new Promise(() => undefined)),
    }),
    /after 1000 ms\. If it only needs more time, raise runTimeoutMs\.$/,
  );
});

test('a run that takes too long names a store of an earlier run', async () => {
  let kept: MetadataStore | undefined;
  await rejects(
    drillCalls({ runTimeoutMs: 1_000, run: (cluster) => (kept ??= cluster.store()).listTopics() }),
    /after 1000 ms\. It has used a client or a store of an earlier run/,
  );
});

test('it says that it does not run on etcd', () =>
  rejects(drillCalls({ engine: 'etcd', run: register } as never), /takes no engine.*not on etcd/));

test.run();
