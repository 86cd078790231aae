/**
 * `connect()` with several processes on etcd: the id of their log, one that is cut off, and an upgrade.
 * @long It starts an etcd, and waits out a silence.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { servedLogOf } from '../../src/cluster/internals.ts';
import { connect, connectStateMachine, type CallableCluster } from '../../src/index.ts';
import { serve } from '../../src/service/serve.ts';
import { eventually } from '../support/deadline.ts';
import { startRelay } from '../support/etcd/relay.ts';
import { onEtcd } from '../support/etcd/stores-in-etcd.ts';
import { journal, journalMachine, journalV2 } from '../support/machines/journal-machine.ts';
import { failureOf, numbers } from './served.ts';

const test = suite('connect() on etcd');
const withEtcd = onEtcd(test, 'connect() on etcd', { size: 1 });

async function startProcess(endpoints: readonly string[], prefix: string, version = '') {
  const stateMachine = new URL(version, journalMachine);
  const replica = await connectStateMachine({
    engine: 'etcd',
    endpoints,
    prefix,
    stateMachine,
    proposalTimeoutMs: 60_000,
  });
  const { url } = await serve(replica);
  return { replica, url, [Symbol.asyncDispose]: () => replica.close() };
}

/** Four callers append numbered lines. `end()` checks that each has had one effect, in order. */
function startLoad(remote: CallableCluster) {
  const results: Promise<number>[] = [];
  const state = { isOver: false };
  const callers = Promise.all(
    numbers(4).map(async () => {
      while (!state.isOver) await results[results.push(remote.client(journal).append(`${results.length + 1}`)) - 1];
    }),
  );
  return {
    async progress(): Promise<void> {
      const before = results.length;
      await Promise.race([callers, eventually(() => results.length > before + 50, 'further writes')]);
    },
    async end(): Promise<number> {
      state.isOver = true;
      assert.equal(await Promise.all(results), numbers(results.length));
      assert.equal(await remote.client(journal).lines(), numbers(results.length).map(String));
      return results.length;
    },
  };
}

withEtcd('the processes of a prefix agree on its id, and another prefix has another', async ({ endpoints }) => {
  await using one = await startProcess(endpoints, '/same');
  await using two = await startProcess(endpoints, '/same');
  await using other = await startProcess(endpoints, '/other');
  const ids = await Promise.all([one, two, other].map(({ replica }) => servedLogOf(replica).readId()));
  assert.equal([ids[0] === ids[1], ids[0] === ids[2]], [true, false]);
  assert.is((await failureOf(connect([one.url, two.url, other.url]))).details['reason'], 'differentLogs');
});

withEtcd('calls and watches leave a process that is cut off from etcd', async ({ endpoints }) => {
  using relay = await startRelay(String(endpoints[0]));
  await using sound = await startProcess(endpoints, '/cut');
  await using cut = await startProcess([relay.endpoint], '/cut');
  await using remote = await connect([cut.url, sound.url], { timeoutMs: 60_000 });
  await using watcher = await connect([cut.url, sound.url]);
  await using hasty = await connect([cut.url, sound.url]);
  const kept = watcher.watch(journal).kept();
  await kept.next();
  const changed = kept.next();
  const load = startLoad(remote);
  await load.progress();
  const heal = relay.holdResponses();
  await load.progress();
  await remote.client(journal).keep('changed');
  assert.is((await changed).value, 'changed');
  // These calls end before the silence would, so only their timeouts can move the client.
  const { count } = hasty.client(journal, { timeoutMs: 1_000 });
  await failureOf(count());
  await eventually(() => count().catch(() => 0), 'a result from the other process');
  heal();
  await load.progress();
  assert.is(await load.end(), await cut.replica.client(journal).count());
});

withEtcd('a slow query is not repeated at another process', async ({ endpoints }) => {
  await using one = await startProcess(endpoints, '/slow');
  await using two = await startProcess(endpoints, '/slow');
  await using remote = await connect([one.url, two.url]);
  assert.is(await remote.client(journal).slow(3_000), 1);
  assert.is(await two.replica.client(journal).slow(0), 1);
});

withEtcd('a query that crashes its process is not repeated at the next', async ({ endpoints }) => {
  await using one = await startProcess(endpoints, '/crash');
  await using two = await startProcess(endpoints, '/crash');
  await using remote = await connect([one.url, two.url], { timeoutMs: 60_000 });
  assert.is((await failureOf(remote.client(journal).crash())).details['reason'], 'queryCrashed');
  assert.is(await remote.client(journal).append('line'), 1);
});

withEtcd('writes go on through an upgrade, which ends their process', async ({ endpoints }) => {
  await using former = await startProcess(endpoints, '/upgrade');
  await using newer = await startProcess(endpoints, '/upgrade', '?v2');
  await using remote = await connect([former.url, newer.url], { timeoutMs: 60_000 });
  await using early = await connect(newer.url);
  assert.is((await failureOf(early.client(journalV2).clear())).details['reason'], 'notInVersion');
  const load = startLoad(remote);
  await load.progress();
  await newer.replica.upgrade();
  await former.replica.ended;
  await load.progress();
  assert.is(await load.end(), await remote.client(journalV2).clear());
});

withEtcd('writes leave a process that lacks the version in force', async ({ endpoints }) => {
  await using former = await startProcess(endpoints, '/lacking');
  await former.replica.client(journal).append('first');
  // Without its version, a process can load a snapshot, but apply no entry.
  await former.replica.takeSnapshot();
  await using lacking = await startProcess(endpoints, '/lacking', '?v2-alone');
  await using remote = await connect([lacking.url, former.url], { timeoutMs: 60_000 });
  // A write with the user's id needs no session, whose opening would already move the client.
  assert.is(await remote.client(journal, { requestId: 'own' }).append('second'), 2);
});

test.run();
