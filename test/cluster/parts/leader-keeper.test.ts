/** The keeper of a preferred leader, on a host whose transfers all fail, and over slow links. */
import { rejects } from 'node:assert/strict';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LeaderKeeper } from '../../../src/cluster/leadership/leader-keeper.ts';
import { Changes, deadlineIn } from '../../../src/consensus/client/waiting.ts';
import type { ClusterEvent } from '../../../src/index.ts';
import { withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import { warningsOf } from '../../support/warnings.ts';

test('it pauses after a failed transfer, longer after the next, and warns of the third', async () => {
  const attempts: number[] = [];
  const raft = { within: () => ({ transferLeadership: () => attempts.push(performance.now()) && 'timeout' }) };
  const nodes = [1, 2].map((id) => ({
    id,
    member: { id, incarnation: String(id) },
    instance: { disk: { raft: { isStalled: false } } },
    paused: false,
    hasResponded: true,
    silentFollowers: [],
    running: () => ({ raft }),
    status: () => ({ id, appliedIndex: 1, commitIndex: 1 }),
  }));
  const host = {
    options: { preferredLeaders: [2], proposalTimeoutMs: 1, electionTimeoutMs: 300 },
    nodes: new Map(nodes.map((node) => [node.id, node])),
    links: { all: () => [{ ends: [1, 2], isBlocked: false, roundTripMs: 0 }] },
    membership: { configuration: { voters: nodes.map(({ member }) => member) } },
    router: { leader: () => ({ id: 1, committedInTerm: true }) },
    changes: new Changes(),
    leaving: new Set(),
    divergence: new Set(),
    stopped: false,
    checkRuns: () => undefined,
  };
  const keeper = new LeaderKeeper(host as never);
  try {
    const warnings = await warningsOf(async () => {
      // A user's transfer that fails must not keep the keeper waiting.
      await rejects(
        keeper.allowTransfer(1, () => Promise.reject(new Error('failed'))),
        /failed/,
      );
      await keeper.start(deadlineIn(60_000, null, 'the start'));
      await eventually(() => attempts.length >= 3, 'three attempts');
    });
    assert.match(warnings.join(), 'to node 2 has failed 3 times');
  } finally {
    host.stopped = true;
    keeper.stop();
  }
  const [first = 0, second = 0, third = 0] = attempts;
  assert.ok(second - first >= 990 && third - second >= 1_990, attempts.join());
});

test('a transfer that succeeds after its time limit has its reason, and is no failure', async () => {
  const options = { nodes: 3, preferredLeaders: [3], electionTimeoutMs: 300, proposalTimeoutMs: 60_000 };
  const warnings = await warningsOf(() =>
    withCluster('a late transfer', options, async (cluster) => {
      // The order, the request for votes, the votes and the first entry take longer than the old leader waits.
      for (const id of [1, 2]) await cluster.link(id, 3).setFaults({ delayMs: 100 });
      const returns = (): ClusterEvent[] =>
        cluster.recentEvents().filter(({ kind, leader }) => kind === 'leader' && leader === 3);
      for (let turn = 0; turn < 3; turn += 1) {
        const { length } = returns();
        await cluster.transferLeadership(1).catch(() => undefined);
        await eventually(() => returns().length > length, 'node 3 leads again');
      }
      assert.ok(
        returns()
          .slice(-3)
          .some(({ reason }) => reason === 'notPreferred'),
      );
    }),
  );
  assert.not.match(warnings.join(), 'has failed');
});

test.run();
