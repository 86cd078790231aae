/**
 * Disks that stall or are slow: the status, the readiness, errors, and member changes.
 * @long A disk counts as stalled only after five seconds.
 */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { inCommandTerms } from '../../../src/cli/rewording.ts';
import { TimeLimit } from '../../../src/cli/time-limit.ts';
import { clusterInternals } from '../../../src/cluster/internals.ts';
import type { Cluster, ClusterError, ClusterStatus } from '../../../src/index.ts';
import { whyNotReady } from '../../../src/service/readiness.ts';
import { codeOf, registerBrokers, startTestCluster, withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import failing from '../../support/machines/failing-machine.ts';
import { nodeFolders } from '../../support/storage/data-dirs.ts';
import { withSlowDisks } from '../../support/storage/slow-disks.ts';
import { warningsOf } from '../../support/warnings.ts';

const test = suite('slow disks');
const OPTIONS = { reuseThreads: false, proposalTimeoutMs: 60_000, electionTimeoutMs: 1_000 };
const stateMachine = new URL('../../support/machines/failing-machine.ts', import.meta.url);

async function statusOnceBlocked(cluster: Cluster): Promise<ClusterStatus> {
  await eventually(async () => (await cluster.status()).problems.join().includes('is blocked'), 'a blocked node');
  return cluster.status();
}

test('a stalled leader is named and replaced, and its removal does not hold up other changes', () =>
  withSlowDisks(({ dataDir, whileStalled }) =>
    withCluster('stalled leader', { ...OPTIONS, dataDir }, async (cluster) => {
      await cluster.transferLeadership(1);
      await cluster.waitForHealthy();
      const { restored } = await whileStalled(1, async () => {
        await registerBrokers(cluster.store(), 1);
        const { reasons, nodes } = await statusOnceBlocked(cluster);
        const blocked = reasons.find(({ reason }) => reason === 'blockedNodes');
        assert.equal(blocked?.names, ['1']);
        assert.match(blocked?.detail ?? '', 'its disk has stalled');
        assert.is(nodes[0]?.role, 'follower');
        await eventually(async () => (await whyNotReady(cluster)) === null, 'the readiness');

        const successor = await cluster.waitForLeader();
        await successor.kill();
        assert.match((await whyNotReady(cluster)) ?? '', /^no leader/);
        await successor.restart();

        const waiting = new AbortController();
        const removal = cluster.removeNode(1, { signal: waiting.signal });
        await eventually(() => !cluster.nodeIds.includes(1), 'the removal to commit');
        await cluster.addNode();
        waiting.abort();
        await removal;
        const restoring = clusterInternals.get(cluster)?.restoreMembers([1, 2, 3]);
        await eventually(() => !cluster.nodeIds.includes(4), 'the restore to begin');
        await cluster.waitForHealthy();
        assert.equal(cluster.nodeIds, [2, 3], 'the id is not reused yet');
        assert.ok(nodeFolders(dataDir).includes('node-1'));
        return { restored: restoring };
      });
      await restored;
      assert.equal(cluster.nodeIds, [1, 2, 3]);
    }),
  ));

test('the removal of a leader that stalls in that very change continues with the next leader', () =>
  withSlowDisks(({ dataDir, whileStalled }) =>
    withCluster('stalled removal', { ...OPTIONS, dataDir }, async (cluster) => {
      await cluster.transferLeadership(1);
      await cluster.waitForHealthy();
      const { removed } = await whileStalled(1, async () => {
        const removal = cluster.removeNode(1);
        await Promise.race([removal, eventually(() => !cluster.nodeIds.includes(1), 'the removal to commit')]);
        return { removed: removal };
      });
      await removed;
      assert.equal(nodeFolders(dataDir), ['node-2', 'node-3']);
    }),
  ));

test('a new node whose disk stalls is not shown as stopped, and its failed addition does not wait for it', () =>
  withSlowDisks(({ dataDir, whileStalled }) =>
    withCluster('stalled learner', { ...OPTIONS, nodes: 1, dataDir }, async (cluster) => {
      await whileStalled(2, async () => {
        const adding = new AbortController();
        const failure = codeOf(cluster.addNode({ signal: adding.signal }));
        assert.is.not((await statusOnceBlocked(cluster)).nodes[1]?.role, 'stopped');
        adding.abort();
        assert.is(await failure, 'Aborted');
        assert.equal(nodeFolders(dataDir), ['node-1', 'node-2']);
      });
      await eventually(() => nodeFolders(dataDir).length === 1, 'the folder to be removed');
    }),
  ));

test('a snapshot that waits for the disk fails the readiness, and the state machine is not blamed', async () => {
  const warnings = await warningsOf((soFar) =>
    withSlowDisks(({ dataDir, whileStalled }) => {
      const options = { ...OPTIONS, nodes: 1, dataDir, stateMachine, proposalTimeoutMs: 8_000 };
      return withCluster('stalled snapshot', options, async (cluster) => {
        await whileStalled(1, async () => {
          await rejects(cluster.node(1).takeSnapshot({ timeoutMs: 1 }));
          await statusOnceBlocked(cluster);
          assert.match((await whyNotReady(cluster)) ?? '', /^node 1 is blocked: its disk has stalled[^;]*$/);
          await rejects(cluster.client(failing, { timeoutMs: 10 }).count(), /disk call has not returned on node 1/);
        });
        await eventually(() => soFar.length > 0, 'the warning');
      });
    }),
  );
  assert.match(warnings.join(), /It waited \d+ ms for the disk/);
  assert.not.match(warnings.join(), 'Keep less');
});

test('slow syncs that prevent an election are named in the status, and in the errors of calls and of a start', () =>
  withSlowDisks(async ({ dataDir, slowDown }) => {
    const options = { ...OPTIONS, dataDir, electionTimeoutMs: 150 };
    const cause = /a disk sync takes up to \d+ ms on nodes? [\d, ]+ while electionTimeoutMs is 150/;
    await withCluster('slow syncs', options, async (cluster) => {
      const leader = await cluster.waitForLeader();
      slowDown();
      await leader.kill();
      await eventually(async () => cause.test((await cluster.status()).problems.join()), 'the cause');
      const call = cluster.store().listBrokers({ timeoutMs: 10 });
      const error = (await call.catch((thrown: unknown) => thrown)) as ClusterError;
      assert.match(error.message, cause);
      assert.match(inCommandTerms(error), '--election-timeout');
    });
    const failure = (await startTestCluster(options).then(
      (cluster) => cluster.stop(),
      (thrown: unknown) => thrown,
    )) as ClusterError;
    assert.match(failure.message, cause);
    assert.not.match(failure.message, 'startTimeoutMs');
    const limit = new TimeLimit(0, new AbortController().signal);
    await eventually(() => limit.wait.signal.aborted, "the command's limit");
    assert.match(limit.error('Starting', failure).message, '--election-timeout');
  }));

test.run();
