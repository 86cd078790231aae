/**
 * The option `preferredLeaders` on real threads, and the hand-over at a clean stop.
 * @long A machine counts as blocked only after five seconds.
 */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseCommandLine } from '../../../src/cli/command-line.ts';
import { clusterText } from '../../../src/cli/output/event-lines.ts';
import { resolveKafkaOptions } from '../../../src/cluster/kafka/options/kafka-options.ts';
import { resolveConnectOptions } from '../../../src/etcd/connect-options.ts';
import type { Cluster, ClusterEvent } from '../../../src/index.ts';
import { withUp } from '../../support/cli/up.ts';
import { codeOf, withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import { asOneTest } from '../../support/fixtures.ts';
import { withDebugger } from '../../support/runtime/debugger.ts';
import { ask } from '../../support/service/service.ts';
import { warningsOf } from '../../support/warnings.ts';
import uneven, { stateMachine } from '../../support/machines/uneven-machine.ts';

const test = suite('preferred leaders');
const OPTIONS = { proposalTimeoutMs: 60_000, electionTimeoutMs: 10_000 };

const leaderOf = async (cluster: Cluster): Promise<number> => (await cluster.waitForLeader()).id;
const waitToLead = (cluster: Cluster, id: number): Promise<boolean> =>
  eventually(async () => (await leaderOf(cluster)) === id, `node ${id} to lead`);
const lastLeaderEvent = (cluster: Cluster): ClusterEvent =>
  cluster.recentEvents().findLast(({ kind }) => kind === 'leader') as ClusterEvent;

async function blockedNodesOf(cluster: Cluster): Promise<readonly string[] | undefined> {
  return (await cluster.status()).reasons.find(({ reason }) => reason === 'blockedNodes')?.names;
}

async function waitForChecks(durationMs: number): Promise<void> {
  const endsAt = Date.now() + durationMs;
  await eventually(() => Date.now() > endsAt, 'checks that must move nothing');
}

test('wrong lists are refused, and so is any list on etcd', () => {
  for (const preferredLeaders of [3, ['3'], [0], [1.5], new Array(1)])
    assert.throws(() => resolveKafkaOptions({ preferredLeaders }), /preferredLeaders must be an array of node ids/);
  assert.throws(() => resolveConnectOptions({ engine: 'etcd', preferredLeaders: [1] }), /etcd elects its own leader/);
  const parse = (...flags: string[]) => parseCommandLine(['up', ...flags], { stdout: () => undefined, columns: 80 });
  assert.throws(() => parse('--engine=etcd', '--preferred-leaders=1'), /--preferred-leaders applies to Raft nodes/);
  assert.throws(() => parse('--preferred-leaders=1,x'), /a list of ids with commas between them/);
});

test('up and the test fixtures start with a preferred leader', async () => {
  await withUp(['--brokers=0', '--election-timeout=10s', '--preferred-leaders=3,4'], async (up) => {
    assert.is(((await ask(up, 'GET /v1/health')).body as { leader: number }).leader, 3);
  });
  await asOneTest({ ...OPTIONS, stateMachine, preferredLeaders: [2] }, async (cluster) => {
    assert.is(await leaderOf(cluster), 2);
  });
});

test("a user's transfer is undone with a warning and a reason, and a node that is added later takes over", async () => {
  const warnings = await warningsOf(() =>
    withCluster('undone', { ...OPTIONS, preferredLeaders: [3, 4] }, async (cluster) => {
      await cluster.transferLeadership(1);
      await waitToLead(cluster, 3);
      assert.match(clusterText(lastLeaderEvent(cluster)), /^node 3 leads term \d+, because node 1 is not a preferred/);
      await cluster.removeNode(3);
      await cluster.transferLeadership(2);
      await cluster.addNode();
      await waitToLead(cluster, 4);
    }),
  );
  assert.is(warnings.length, 1);
  assert.match(warnings.join(), 'The transfer to node 1 will be undone');
});

test('a paused former leader does not return in the events when its successor ends', () =>
  withCluster('a paused leader', { ...OPTIONS, electionTimeoutMs: 1_000, nodes: 5 }, async (cluster) => {
    const former = await leaderOf(cluster);
    await cluster.node(former).pause();
    await eventually(async () => (await leaderOf(cluster)) !== former, 'another leader');
    const killed = await cluster.waitForLeader();
    await killed.kill();
    await eventually(async () => ![former, killed.id].includes(await leaderOf(cluster)), 'a third leader');
    const terms = cluster.recentEvents().flatMap(({ kind, term }) => (kind === 'leader' && term ? [Number(term)] : []));
    assert.equal(
      terms,
      terms.toSorted((one, other) => one - other),
    );
  }));

test('a clean stop hands over to a preferred node, and a node behind a one-way cut gets no transfer', () =>
  withCluster('hand-over', { ...OPTIONS, nodes: 4, preferredLeaders: [1, 4] }, async (cluster) => {
    await cluster.transferLeadership(1);
    await cluster.waitForHealthy();
    await cluster.node(1).stop();
    await waitToLead(cluster, 4);
    assert.is(lastLeaderEvent(cluster)['reason'], undefined, 'no second transfer was needed');
    await cluster.link(4, 3).cut({ from: 4 });
    await cluster.transferLeadership(2);
    const { term } = await cluster.status();
    await waitForChecks(1_000);
    assert.is((await cluster.status()).term, term);
    await cluster.heal();
    await waitToLead(cluster, 4);
  }));

test('without a preference, a clean stop passes over a replica that has the whole log but a backlog', () =>
  withCluster('backlog', { ...OPTIONS, stateMachine }, async (cluster) => {
    await cluster.transferLeadership(1);
    await cluster.client(uneven).sleepOn(2, 600_000);
    await eventually(async () => {
      const [first, second, third] = (await cluster.status()).nodes;
      return second?.lastLogIndex === first?.lastLogIndex && third?.appliedIndex === first?.lastLogIndex;
    }, 'node 3 to apply the log');
    await cluster.node(1).stop();
    assert.is(await leaderOf(cluster), 3);
    await cluster.node(2).kill();
  }));

test('a blocking query keeps the leader until its caller has gone, and a blocking watch is rejected', () =>
  withCluster('blocked', { ...OPTIONS, stateMachine, preferredLeaders: [1] }, async (cluster) => {
    const caller = new AbortController();
    const query = codeOf(cluster.client(uneven, { signal: caller.signal }).block());
    await eventually(() => blockedNodesOf(cluster), 'the query to block');
    const written = codeOf(cluster.client(uneven).add(7));
    await waitForChecks(1_000);
    assert.is(await leaderOf(cluster), 1);
    caller.abort();
    assert.equal([await query, await written], ['Aborted', '']);
    const { leader, from, reason } = lastLeaderEvent(cluster);
    assert.equal([from, reason], [1, 'blocked']);

    await rejects(cluster.watch(uneven).block().next(), { details: { reason: 'queryBlocked' } });
    assert.is(await cluster.client(uneven).add(8), 2);
    assert.equal(await blockedNodesOf(cluster), ['1', String(leader)]);
  }));

test('a breakpoint causes no transfer', () =>
  withCluster('breakpoint', { ...OPTIONS, stateMachine, preferredLeaders: [1] }, (cluster) =>
    withDebugger('metadata-store (node 1)', async (resume) => {
      const written = codeOf(cluster.client(uneven).pauseInDebugger());
      await eventually(() => blockedNodesOf(cluster), 'the node to look blocked');
      await waitForChecks(1_000);
      await resume();
      assert.is(await written, '');
      assert.is(await leaderOf(cluster), 1);
      assert.not.ok(cluster.recentEvents().some(({ reason }) => reason === 'blocked'));
    }),
  ));

test.run();
