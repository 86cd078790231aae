/** Replicas of a user's state machine that diverge on real threads. */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import { warningsOf } from '../../support/warnings.ts';
import { entryOf, scriptedMachine as stateMachine } from './scripted-machine.ts';

const test = suite('replicas: divergence');

test('one warning comes unasked, the status names the nodes and the first index, and commands are refused', async () => {
  const warnings = await warningsOf((soFar) =>
    withCluster('diverged', { stateMachine }, async (cluster) => {
      await cluster.transferLeadership(1);
      const { index } = await cluster.propose(entryOf('threadId'));
      await eventually(() => soFar.length > 0, 'a warning');
      const line = `nodes 2 and 3 have diverged: the entry at log index ${index}`;
      await eventually(async () => (await cluster.status()).problems.join().includes(line), line);
      const { healthy, reasons } = await cluster.status();
      assert.is(healthy, false);
      assert.equal(reasons.find(({ reason }) => reason === 'divergedNodes')?.names, ['2', '3']);
      await rejects(cluster.waitForHealthy(), { retryable: false, message: /cannot become healthy.*diverged/ });
      await rejects(cluster.propose(entryOf('count')), {
        code: 'InvalidArgument',
        details: { reason: 'diverged', index },
      });
    }),
  );
  assert.is(warnings.length, 1);
  assert.match(warnings.join(), 'diverged');
});

test('stop() compares the last write, which the followers have not applied yet', async () => {
  const warnings = await warningsOf(() =>
    withCluster('last write', { stateMachine }, async (cluster) => {
      await cluster.waitForHealthy({ timeoutMs: 60_000 });
      await cluster.propose(entryOf('threadId'));
    }),
  );
  assert.is(warnings.length, 1);
  assert.match(warnings.join(), 'diverged');
});

test('a single node is compared with its own results before a restart', async () => {
  const warnings = await warningsOf(() =>
    withCluster('replay', { stateMachine, nodes: 1 }, async (cluster) => {
      await cluster.propose(entryOf('threadId'));
      await cluster.node(1).kill();
      await cluster.node(1).restart();
      await rejects(cluster.propose(entryOf('count')), /Node 1 has diverged/);
    }),
  );
  assert.match(warnings.join(), 'no node is known to be sound');
});

for (const snapshotEntries of [1, 1_000])
  test(`a restart in memory restores a requested snapshot, with snapshotEntries ${snapshotEntries}`, () =>
    withCluster('restored', { stateMachine, nodes: 1, snapshotEntries }, async (cluster) => {
      // A replay of this entry would have another result.
      await cluster.propose(entryOf('threadId'));
      await cluster.node(1).takeSnapshot();
      await cluster.node(1).kill();
      await cluster.node(1).restart();
      assert.is((await cluster.propose(entryOf('count'))).result, 2);
      assert.equal((await cluster.status()).problems, []);
    }));

test('with compareResults: false, results may differ', async () => {
  const warnings = await warningsOf(() =>
    withCluster('not compared', { stateMachine, compareResults: false }, async (cluster) => {
      await cluster.propose(entryOf('threadId'));
      assert.equal((await cluster.waitForHealthy()).problems, []);
    }),
  );
  assert.equal(warnings, []);
});

test.run();
