/**
 * A cluster in which nothing happens sends fewer heartbeats. Faults that only time-outs detect end that at once.
 * `raft/rest` shows in virtual time how soon a leader is then replaced.
 * @long It waits until clusters rest.
 */
import { suite } from 'uvu';
import type { Cluster } from '../../src/index.ts';
import { leaderAndFollowers, withCluster } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';

const test = suite('rest');

async function heartbeats(cluster: Cluster): Promise<number> {
  const { links } = await cluster.metrics();
  return links.flatMap((link) => link.directions).reduce((sum, { kinds }) => sum + kinds.heartbeat, 0);
}

/** The two followers together hear 20 heartbeats a second from a busy leader, and 2.5 from one at rest. */
async function untilPace(cluster: Cluster, quiescence: 'rest' | 'busy'): Promise<void> {
  let since = performance.now();
  let before = await heartbeats(cluster);
  const hasPace = async (): Promise<boolean> => {
    if (performance.now() - since < 1_000) return false;
    const now = await heartbeats(cluster);
    const perSecond = (1_000 * (now - before)) / (performance.now() - since);
    since = performance.now();
    before = now;
    return quiescence === 'rest' ? perSecond <= 4 : perSecond > 6;
  };
  await eventually(hasPace, `the pace '${quiescence}'`);
}

test('a leader that is paused, or cut off, during the rest is replaced', () =>
  withCluster('rest', {}, async (cluster) => {
    await untilPace(cluster, 'rest');
    const { leader: first } = await leaderAndFollowers(cluster);
    await cluster.node(first).pause();
    const second = await eventually(async () => {
      const { id } = await cluster.waitForLeader();
      return id === first ? 0 : id;
    }, 'another leader');
    await cluster.node(first).resume();
    await untilPace(cluster, 'rest');
    const others = cluster.nodeIds.filter((id) => id !== second);
    await Promise.all(others.map((id) => cluster.link(second, id).cut()));
    await eventually(async () => (await cluster.node(second).status()).role !== 'leader', 'the leader steps down');
  }));

test('a paused node ends the rest, and so does a cut link', () =>
  withCluster('end of the rest', {}, async (cluster) => {
    await untilPace(cluster, 'rest');
    const [one = 0, other = 0] = (await leaderAndFollowers(cluster)).followers;
    await cluster.link(one, other).cut();
    await untilPace(cluster, 'busy');
    await cluster.heal();
    await untilPace(cluster, 'rest');
    await cluster.node(one).pause();
    await untilPace(cluster, 'busy');
  }));

test.run();
