/** The rows for Raft nodes and their links. */
import * as assert from 'uvu/assert';
import type { Cluster, LinkFaults, LinkHandle, NodeHandle } from '../../src/index.ts';
import { codeOf } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';
import { onCluster, PATIENT, PLAIN, refuses, shownBy, waitsUntil, type Evidence, type MethodRows } from './rows.ts';

export const onNodes = onCluster({ nodes: 3 });

const isolateAll = (cluster: Cluster): Promise<void> => cluster.partition(cluster.nodeIds.map((id) => [id]));
const bytesOf = (value: object): Uint8Array => new TextEncoder().encode(JSON.stringify(value));

/** Commits one entry, and may be repeated. */
export function write(cluster: Cluster): Promise<unknown> {
  return cluster.store().propose({ type: 'age_metadata', data: { ms: 1 } });
}

async function cutLinks(cluster: Cluster): Promise<string[]> {
  return (await cluster.status()).links.filter(({ state }) => state === 'cut').map(({ ends }) => ends.join('-'));
}

export function needsQuorum(call: (cluster: Cluster) => Promise<unknown>): Evidence {
  return onNodes(async (cluster) => {
    await isolateAll(cluster);
    await waitsUntil(call(cluster), () => cluster.heal());
  });
}

function endsNode(method: 'kill' | 'stop', reason: string): Evidence {
  return onNodes(async (cluster) => {
    const node = cluster.node(3);
    await node[method]();
    assert.is((await node.status()).stopReason, reason);
    assert.is(await codeOf(node.dump()), 'Stopped');
    await node[method]();
  });
}

export const CLUSTER = {
  waitForLeader: {
    'waits for an election': onNodes(async (cluster) => {
      await isolateAll(cluster);
      await eventually(() => codeOf(cluster.waitForLeader({ timeoutMs: 20 })), 'the leader steps down');
      await waitsUntil(cluster.waitForLeader(), () => cluster.heal());
    }),
  },
  waitForHealthy: {
    'waits for cut links': needsQuorum((cluster) => cluster.waitForHealthy()),
    'waits for a follower that lags': shownBy(
      'cluster/replicas/node-health',
      'waitForHealthy() waits for a follower',
      '.waitForHealthy(',
    ),
    'waits for a paused node': onNodes(async (cluster) => {
      await cluster.node(3).pause();
      await waitsUntil(cluster.waitForHealthy(), () => cluster.node(3).resume());
    }),
  },
  verify: {
    'finds a difference': shownBy('cluster/replicas/verify', 'under load it names the nodes', '.verify('),
  },
  saveSnapshot: {
    'needs a majority': shownBy('cluster/save-snapshot', 'the metadata is saved', '.partition('),
  },
  client: {
    'rejects what cannot be applied': shownBy('definitions/client', 'calls that the running definition', '.client('),
  },
  watch: { 'waits for a result that differs': shownBy('definitions/watch', 'it yields the present result', '.watch(') },
  runTimers: {
    'waits for each run': shownBy('definitions/timers/run-timers', 'it runs the earliest timer first', '.runTimers('),
  },
  propose: {
    'waits for a quorum': needsQuorum((cluster) =>
      cluster.propose(bytesOf({ type: 'delete_topic', data: { name: 'orders' } })),
    ),
  },
  query: { 'waits for a quorum': needsQuorum((cluster) => cluster.query(bytesOf({ type: 'list_topics' }))) },
  events: { 'waits for each change': shownBy('cluster/faults/links', 'events of nodes, links, leaders', '.events(') },
  recentEvents: PLAIN,
  watchLinks: { 'waits for each message': shownBy('cluster/parts/watch-links', 'an election', '.watchLinks(') },
  partition: {
    'cuts the links between the groups, and no others': onNodes(async (cluster) => {
      await cluster.partition([[1], [2]]);
      assert.equal(await cutLinks(cluster), ['1-2']);
      await cluster.partition([[1], [2, 3]]);
      assert.equal(await cutLinks(cluster), ['1-2', '1-3']);
    }),
    'refuses to cut nothing': onNodes(async (cluster) => {
      for (const groups of [[], [[]], [[1]], [[1], []], [[1, 2, 3]]])
        await refuses(cluster.partition(groups), 'cut no link');
      assert.equal(await cutLinks(cluster), []);
    }),
  },
  heal: { 'restores a quorum': needsQuorum(write) },
  addNode: {
    'waits for a quorum': onNodes(async (cluster) => {
      await isolateAll(cluster);
      const added = await waitsUntil(cluster.addNode(), () => cluster.heal());
      assert.equal(cluster.nodeIds, [1, 2, 3, added.id]);
      await cluster.removeNode(added.id);
    }),
  },
  removeNode: {
    'waits for a quorum': onNodes(async (cluster) => {
      const added = await cluster.addNode();
      await isolateAll(cluster);
      await waitsUntil(cluster.removeNode(added.id), () => cluster.heal());
      assert.equal(cluster.nodeIds, [1, 2, 3]);
    }),
  },
  transferLeadership: {
    'waits until the node leads': onNodes(async (cluster) => {
      await isolateAll(cluster);
      const target = (await cluster.status()).leader === 1 ? 2 : 1;
      const events = cluster.events();
      await waitsUntil(cluster.transferLeadership(target), () => cluster.heal());
      for await (const event of events) if (event.kind === 'leader' && event['leader'] === target) break;
    }),
  },
  node: PLAIN,
  link: PLAIN,
  store: PLAIN,
  status: PLAIN,
  metrics: PLAIN,
  unref: PLAIN,
  stop: PLAIN,
} satisfies Partial<MethodRows<Cluster>>;

const pausesNode = onNodes(async (cluster) => {
  await cluster.node(3).resume();
  await cluster.node(3).pause();
  await waitsUntil(cluster.store({ node: 3 }).listTopics({ consistency: 'local' }), () => cluster.node(3).resume());
});

export const NODE: MethodRows<NodeHandle> = {
  kill: { 'ends the node, and may be repeated': endsNode('kill', 'killed') },
  stop: { 'ends the node, and may be repeated': endsNode('stop', 'stopped') },
  restart: {
    'brings the node back, with wipe without its state': onNodes(async (cluster) => {
      await write(cluster);
      await cluster.node(3).kill();
      await cluster.partition([[1, 2], [3]]);
      await cluster.node(3).restart({ wipe: true, ...PATIENT });
      assert.is((await cluster.node(3).dump()).appliedIndex, 0);
      await waitsUntil(cluster.waitForHealthy(), () => cluster.heal());
    }),
  },
  pause: { 'blocks the node': pausesNode },
  resume: { 'unblocks the node': pausesNode },
  status: PLAIN,
  takeSnapshot: PLAIN,
  entries: PLAIN,
  dump: PLAIN,
};

/** Node 1 is alone, so a write needs the link between the other two. */
function blocksLink(fault: (link: LinkHandle) => Promise<void>, remedy = (link: LinkHandle) => link.heal()): Evidence {
  return onNodes(async (cluster) => {
    await cluster.transferLeadership(2);
    await cluster.partition([[1], [2, 3]]);
    const link = cluster.link(2, 3);
    await fault(link);
    await waitsUntil(write(cluster), () => remedy(link));
  });
}

const LINK_FAULTS: Record<keyof LinkFaults, Evidence> = {
  delayMs: blocksLink((link) => link.setFaults({ delayMs: 3_600_000 })),
  dropRate: blocksLink(
    (link) => link.setFaults({ dropRate: 1 }),
    (link) => link.setFaults({}),
  ),
  duplicateRate: shownBy('consensus/transport/faults', 'a duplicate rate delivers that part twice', 'duplicateRate'),
  reorderRate: shownBy('consensus/transport/faults', 'a reorder rate lets later messages overtake', 'reorderRate'),
  refuseHandshakes: shownBy('consensus/transport/handshake', 'five refused handshakes', 'refuseHandshakes'),
  closeAfterMessages: shownBy('cluster/faults/links', 'refused handshakes are retried', 'closeAfterMessages'),
};

export const LINK: MethodRows<LinkHandle> = {
  cut: { 'blocks one direction': blocksLink((link) => link.cut({ from: 3 })) },
  heal: { 'ends a cut': blocksLink((link) => link.cut()) },
  setFaults: LINK_FAULTS,
  status: PLAIN,
};
