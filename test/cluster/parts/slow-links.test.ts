/** Calls on links that delay their messages. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { inCommandTerms } from '../../../src/cli/rewording.ts';
import type { Cluster, ClusterError } from '../../../src/index.ts';
import { setTimeout } from '../../../src/base/time/real-time.ts';
import { registerBrokers, withCluster } from '../../support/clusters.ts';
import { withFakeTimers } from '../../support/runtime/fake-timers.ts';
import { eventually } from '../../support/deadline.ts';

const test = suite('slow links');

function delayAll(cluster: Cluster, delayMs: number | [number, number]): Promise<unknown> {
  return Promise.all(
    [cluster.link(1, 2), cluster.link(1, 3), cluster.link(2, 3)].map((link) => link.setFaults({ delayMs })),
  );
}

test('many batches in flight take effect once and in order, across a killed leader and under fake timers', () =>
  withCluster('paced writes', { nodes: 3, proposalTimeoutMs: 60_000 }, async (cluster) => {
    const store = cluster.store();
    await registerBrokers(store, 2);
    await store.createTopic('t', { partitions: 1, replicationFactor: 2, assignment: [[1, 2]] });
    const { partitionEpoch: first } = await store.updateIsr('t', 0, [1, 2]);
    await delayAll(cluster, 40);
    const results = await withFakeTimers(async () => {
      const writes = [];
      for (let write = 0; write < 100; write += 1) {
        writes.push(store.updateIsr('t', 0, write % 2 === 0 ? [1] : [1, 2]));
        await new Promise((resolve) => setTimeout(resolve, 3));
        if (write === 60) await (await cluster.waitForLeader()).kill();
      }
      return Promise.all(writes);
    });
    assert.equal(
      results.map(({ partitionEpoch }) => partitionEpoch - first),
      results.map((_, write) => write + 1),
    );
  }));

test('a timeout names the delays only if they keep a majority from responding', () =>
  withCluster('slow links', { nodes: 3 }, async (cluster) => {
    const view = await cluster.store().view();
    const timeOut = (): Promise<ClusterError> =>
      view.waitForIndex(1e9, { timeoutMs: 1 }).catch((error: unknown) => error) as Promise<ClusterError>;
    await delayAll(cluster, 100);
    assert.not.match((await timeOut()).message, 'delayed');
    const lostMajority = () =>
      eventually(async () => {
        const error = await timeOut();
        return error.details['reason'] === 'lostMajority' ? error : undefined;
      }, 'the leader to step down') as Promise<ClusterError>;
    await delayAll(cluster, [2_000, 2_500]);
    const error = await lostMajority();
    assert.match(error.message, /links 1-2, 1-3, 2-3 are delayed.* 5000 ms.* 300 ms.*electionTimeoutMs/);
    assert.match(inCommandTerms(error), '--election-timeout');
    await delayAll(cluster, [10, 2_500]);
    assert.match((await timeOut()).message, 'may respond slowly', 'an election can succeed with the shorter delays');
    await delayAll(cluster, 2_500);
    await cluster.link(1, 2).heal();
    assert.not.match((await timeOut()).message, 'delayed');
    await cluster.link(1, 2).cut();
    assert.equal((await lostMajority()).details['faults'], ['cut', 'delayed']);
  }));

test('a cluster that has a leader has not lost its majority, however slow its links are', () =>
  withCluster('slow links', { nodes: 3, electionTimeoutMs: 10_000 }, async (cluster) => {
    const view = await cluster.store().view();
    await delayAll(cluster, 5_000);
    const error = (await view.waitForIndex(1e9, { timeoutMs: 1 }).catch((thrown: unknown) => thrown)) as ClusterError;
    assert.match(error.message, /may respond slowly: links 1-2, 1-3, 2-3 are delayed/);
    assert.is(error.details['reason'], undefined);
    assert.equal(error.details['faults'], ['delayed']);
  }));

test.run();
