/**
 * Nodes that are behind, silent, busy or blocked: the status, the health wait, and the errors of calls that need them.
 * @long A machine counts as blocked only after five seconds.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { messageOf } from '../../../src/base/errors/errors.ts';
import type { Cluster } from '../../../src/index.ts';
import { leaderAndFollowers, withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import { entryOf, scriptedMachine as stateMachine } from './scripted-machine.ts';

const test = suite('replicas: health of nodes');
const OPTIONS = { stateMachine, proposalTimeoutMs: 60_000, electionTimeoutMs: 1_000 };
const BRIEFLY = { timeoutMs: 500 };

const failureOf = (call: Promise<unknown>): Promise<string> => call.then(() => 'it succeeded', messageOf);
const waitForProblem = (cluster: Cluster, line: string): Promise<boolean> =>
  eventually(async () => (await cluster.status()).problems.join().includes(line), line, 30_000);

async function healthyRoles(cluster: Cluster): Promise<{ leader: number; one: number; other: number }> {
  await cluster.waitForHealthy();
  const { leader, followers } = await leaderAndFollowers(cluster);
  const [one = 0, other = 0] = followers;
  return { leader, one, other };
}

test('waitForHealthy() waits for a follower that lacks one write, and ends under continuous writes', () =>
  withCluster('catching up', OPTIONS, async (cluster) => {
    const { leader, one } = await healthyRoles(cluster);
    await cluster.link(leader, one).setFaults({ dropRate: 1 });
    const { index } = await cluster.propose(entryOf('count'));
    assert.match(await failureOf(cluster.waitForHealthy(BRIEFLY)), `node ${one}`);
    await cluster.link(leader, one).setFaults({ dropRate: 0, delayMs: 50 });
    const done = new AbortController();
    const writers = Array.from({ length: 2_000 }, async () => {
      while (!done.signal.aborted) await cluster.propose(entryOf('count'));
    });
    const { nodes } = await cluster.waitForHealthy().finally(() => done.abort());
    await Promise.all(writers);
    assert.ok(nodes.every(({ appliedIndex }) => appliedIndex >= index));
  }));

test('silence in either direction makes an idle cluster unhealthy', () =>
  withCluster('silence', OPTIONS, async (cluster) => {
    const { leader, one } = await healthyRoles(cluster);
    await cluster.link(leader, one).setFaults({ dropRate: 1 }, { from: leader });
    await waitForProblem(cluster, `node ${one} hears nothing from the leader`);
    await cluster.heal();
    await cluster.waitForHealthy();
    await cluster.link(leader, one).setFaults({ dropRate: 1 }, { from: one });
    await waitForProblem(cluster, `the leader hears nothing from node ${one}`);
  }));

test('a machine with seven seconds of work is healthy, and one whose apply() never returns is not', () =>
  withCluster('blocked', { ...OPTIONS, nodes: 1 }, async (cluster) => {
    const done = new AbortController();
    const writes = Array.from({ length: 1_400 }, () => cluster.propose(entryOf('slow')));
    void Promise.allSettled(writes).then(() => done.abort());
    while (!done.signal.aborted) assert.equal((await cluster.status()).problems, []);
    void failureOf(cluster.propose(entryOf('block')));
    await waitForProblem(cluster, "node 1 is blocked: its state machine's apply() has not returned");
  }));

test('member changes and transfers that cannot succeed name their cause', () =>
  withCluster('causes', OPTIONS, async (cluster) => {
    const { one, other } = await healthyRoles(cluster);
    await cluster.node(one).kill();
    assert.match(await failureOf(cluster.transferLeadership(one, BRIEFLY)), `node ${one} is stopped`);
    const removal = await failureOf(cluster.removeNode(other, BRIEFLY));
    assert.match(removal, new RegExp(`majority.*node ${one} is stopped`));
  }));

test('a transfer to a node that is cut off blocks no write, and succeeds once the link is healed', () =>
  // An attempt would block writes for one election timeout.
  withCluster('transfer', { ...OPTIONS, electionTimeoutMs: 20_000 }, async (cluster) => {
    const { leader, one } = await healthyRoles(cluster);
    await cluster.link(leader, one).cut();
    assert.match(await failureOf(cluster.transferLeadership(one, BRIEFLY)), 'is cut');
    const transfer = failureOf(cluster.transferLeadership(one));
    await cluster.propose(entryOf('count'), { timeoutMs: 10_000 });
    await cluster.heal();
    assert.is(await transfer, 'it succeeded');
  }));

test('by default, waitForHealthy() outlasts proposalTimeoutMs for a slow link, but not for a dead one', () =>
  withCluster('slow link', { ...OPTIONS, proposalTimeoutMs: 1_000, electionTimeoutMs: 20_000 }, async (cluster) => {
    const { leader, one } = await healthyRoles(cluster);
    await cluster.link(leader, one).setFaults({ delayMs: 1_500 }, { from: leader });
    const { index } = await cluster.propose(entryOf('count'), { timeoutMs: 60_000 });
    assert.ok((await cluster.waitForHealthy()).nodes.every(({ appliedIndex }) => appliedIndex >= index));
    await cluster.link(leader, one).setFaults({ dropRate: 1 });
    await cluster.propose(entryOf('count'), { timeoutMs: 60_000 });
    assert.match(await failureOf(cluster.waitForHealthy()), 'after 1000 ms');
  }));

test.run();
