/** The entries of each node's log, as users see them. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { LogEntry } from '../../src/index.ts';
import { codeOf, leaderAndFollowers, withCluster } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';
import { ask, withService } from '../support/service/service.ts';

const test = suite('log entries');

test('entries have their index, term and kind, and may be selected', () =>
  withCluster('entries', {}, async (cluster) => {
    const { leader } = await leaderAndFollowers(cluster);
    await cluster.store().registerBroker({ id: 1, addr: '127.0.0.1:9092' });
    const node = cluster.node(leader);
    const entries = await node.entries();
    const { term, lastLogIndex } = await node.status();
    const last = { index: lastLogIndex, term, committed: true, kind: 'write', operation: 'register_broker' };
    assert.equal([entries[0]?.index, entries.at(-1)], [1, last]);
    assert.equal(await node.entries({ limit: 1 }), [last]);
    assert.equal(await node.entries({ from: 1, limit: 2 }), entries.slice(0, 2));
    assert.is(await codeOf(node.entries({ limit: 0 })), 'InvalidArgument');
  }));

interface NodeLog {
  readonly node: number;
  readonly entries: readonly LogEntry[] | null;
}

test('an entry that a new leader will overwrite is seen beside its successor', () =>
  withCluster('overwritten', {}, async (cluster) => {
    const { leader, followers } = await leaderAndFollowers(cluster);
    const { term, lastLogIndex } = await cluster.node(leader).status();
    const index = lastLogIndex + 1;
    await cluster.partition([[leader], followers]);
    const written = cluster.store().registerBroker({ id: 1, addr: '127.0.0.1:9092' }, { timeoutMs: 20_000 });
    await withService(cluster, {}, async (service) => {
      await eventually(async () => {
        const logs = (await ask(service, 'GET /v1/log')).body as readonly NodeLog[];
        const at = (node: number): LogEntry | undefined =>
          logs.find((log) => log.node === node)?.entries?.find((entry) => entry.index === index);
        const old = at(leader);
        const next = at(followers[0] ?? 0);
        return old?.term === term && !old.committed && next !== undefined && next.term > term && next.committed;
      }, 'both entries');
      await cluster.node(leader).kill();
      const logs = (await ask(service, 'GET /v1/log?limit=3')).body as readonly NodeLog[];
      assert.equal(
        logs.map(({ node, entries }) => [node, entries?.length]),
        [1, 2, 3].map((node) => [node, node === leader ? undefined : 3]),
      );
    });
    await written;
  }));

test.run();
