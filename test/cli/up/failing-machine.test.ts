/**
 * A query that crashes its thread, and `--exit-when-unready`.
 * @long Most steps are processes of their own.
 */
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { watchReadiness } from '../../../src/cli/up/stay-up.ts';
import type { Cluster, ClusterError } from '../../../src/index.ts';
import type { ServedHandle } from '../../../src/service/served.ts';
import { withUp } from '../../support/cli/up.ts';
import { withCluster } from '../../support/clusters.ts';
import { onEtcd } from '../../support/etcd/stores-in-etcd.ts';
import failing from '../../support/machines/failing-machine.ts';
import { ask, codeIn } from '../../support/service/service.ts';

const test = suite('a state machine that fails');
const withEtcd = onEtcd(test, 'a failing state machine on etcd', { size: 1 });
const stateMachine = new URL('../../support/machines/failing-machine.ts', import.meta.url);
const MACHINE = ['--state-machine', fileURLToPath(stateMachine)];
const options = { nodes: 3, stateMachine, proposalTimeoutMs: 60_000 };
const headers = { 'Conclave-Timeout-Ms': 25_000 };
const reasonOf = (error: unknown): unknown => (error as ClusterError).details['reason'];

async function restartOnlyCrashed(cluster: Cluster): Promise<void> {
  await cluster.client(failing).count();
  const stopped = (await cluster.status()).nodes.filter(({ role }) => role === 'stopped');
  assert.is(stopped.length, 1);
  for (const { id } of stopped) await cluster.node(id).restart();
  await cluster.waitForHealthy();
}

test('a query or a watch crashes one node, and the other reads of its batch fail over', () =>
  withCluster('crashing queries', options, async (cluster) => {
    for (const consistency of ['linearizable', 'local'] as const) {
      const client = cluster.client(failing, { consistency });
      const results = await Promise.all([client.count(), client.crashQuery().catch(reasonOf), client.count()]);
      assert.equal(results, [0, 'queryCrashed', 0]);
      await restartOnlyCrashed(cluster);
    }
    const watch = cluster.watch(failing).crashFrom(1);
    assert.is((await watch.next()).value, 0);
    const [reason] = await Promise.all([watch.next().catch(reasonOf), cluster.client(failing).add()]);
    assert.is(reason, 'queryCrashed');
    await restartOnlyCrashed(cluster);
  }));

test('a query whose node is killed while it runs fails over', () =>
  withCluster('a killed query', { ...options, electionTimeoutMs: 2_000 }, async (cluster) => {
    const leader = await cluster.waitForLeader();
    const thread = await cluster.client(failing, { node: leader.id }).thread();
    const channel = new BroadcastChannel(thread);
    const result = cluster.client(failing).blockIn(thread);
    await once(channel, 'message').finally(() => channel.close());
    await leader.kill();
    assert.is(await result, 'served');
  }));

test('a query that fills the heap gets 422, and commands go on', () =>
  withUp(
    MACHINE,
    async (up) => {
      const answer = await ask(up, 'POST /v1/calls/fillHeap', { headers });
      assert.equal([answer.status, codeIn(answer)], [422, 'CallFailed']);
      assert.match(answer.text, /The query fillHeap\(\) has crashed node \d: .*memory/);
      assert.equal((await ask(up, 'POST /v1/calls/add', { headers })).body, { result: 1 });
    },
    { NODE_OPTIONS: '--max-old-space-size=128' },
  ));

withEtcd('on etcd, the caller of a crashing query gets 422 before up exits', ({ endpoints }) =>
  withUp([...MACHINE, '--engine=etcd', '--endpoints', endpoints.join(), '--prefix=/crash'], async (up) => {
    assert.is((await ask(up, 'POST /v1/calls/crashQuery', { headers })).status, 422);
    assert.is((await up.ended).exitCode, 1);
  }),
);

withEtcd('--exit-when-unready ends each kind of up with the reason', async ({ endpoints }) => {
  const onEtcdFlags = ['--engine=etcd', '--endpoints', endpoints.join(), '--prefix=/unready'];
  const kinds = [
    [[...MACHINE, ...onEtcdFlags], 'calls/blockQuery', 'this process is blocked'],
    [[...MACHINE, '--nodes=1'], 'calls/blockCommand', 'node 1 is blocked'],
    [['--brokers=0', '--nodes=1'], 'nodes/1/pause', 'node 1 is paused'],
  ] as const;
  await Promise.all(
    kinds.map(([flags, path, reason]) =>
      withUp([...flags, '--exit-when-unready=1s'], async (up) => {
        const [{ exitCode, stderr }] = await Promise.all([
          up.ended,
          ask(up, `POST /v1/${path}`, { headers }).catch(() => null),
        ]);
        assert.is(exitCode, 1, stderr);
        assert.match(stderr, `(--exit-when-unready): ${reason}`);
      }),
    ),
  );
});

test('the limit counts only after the first readiness, and again after each recovery', async () => {
  const leaders = [null, null, null, 1, null, 1, null, null, 1];
  const status = (): Promise<object> =>
    Promise.resolve({ leader: leaders.shift(), reasons: [], problems: ['no leader'] });
  const watching = watchReadiness({ status } as ServedHandle, 100, AbortSignal.timeout(60_000));
  assert.match(String(await watching.catch(String)), 'no leader');
  assert.equal(leaders, [1]);
});

for (const [name, divergence] of Object.entries({
  'a diverged process on etcd': { engine: 'etcd', divergence: { index: 7 }, reasons: [{ reason: 'diverged' }] },
  'a cluster that refuses commands for a divergence': { leader: 1, divergence: { refusesCommands: true }, reasons: [] },
})) {
  test(`the limit never ends ${name}, which may hold the only right state`, async () => {
    const stopping = new AbortController();
    const diverged = { ...divergence, problems: ['it has diverged'] };
    const statuses = [{ leader: 1, reasons: [], problems: [] }, diverged, diverged, diverged, diverged];
    const status = (): Promise<unknown> => {
      if (statuses.length === 1) stopping.abort();
      return Promise.resolve(statuses.shift());
    };
    await watchReadiness({ status } as ServedHandle, 1, stopping.signal);
    assert.equal(statuses, []);
  });
}

test.run();
