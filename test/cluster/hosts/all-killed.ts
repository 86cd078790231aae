/**
 * All nodes are killed at once in the middle of writes, again and again, and every acknowledged write is still there
 * after the restart. A majority that voted, acknowledged or committed before its log was written would lose something
 * here.
 */
import * as assert from 'uvu/assert';
import { ClusterError, type Cluster, type ClusterOptions, type MetadataStore } from '../../../src/index.ts';
import { equalState, withCluster } from '../../support/clusters.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';

const CLIENTS = 12;

/** Clients that create topics until a call fails. Resolves as soon as `enough` of them have been acknowledged. */
function createTopics(store: MetadataStore, round: number, acknowledged: string[], enough: number): Promise<void> {
  return new Promise((resolve) => {
    let sent = 0;
    let seen = 0;
    const client = async (): Promise<void> => {
      for (;;) {
        const name = `topic-${round}-${(sent += 1)}`;
        try {
          await store.createTopic(name, { partitions: 1, replicationFactor: 1, assignment: 'none' });
        } catch (error) {
          if (error instanceof ClusterError) return;
          throw error;
        }
        acknowledged.push(name);
        if ((seen += 1) === enough) resolve();
      }
    };
    void Promise.all(Array.from({ length: CLIENTS }, client));
  });
}

async function killAll(cluster: Cluster): Promise<void> {
  await Promise.all(cluster.nodeIds.map((id) => cluster.node(id).kill()));
}

/** Returns how many writes were acknowledged. All of them are there at the end. */
export function killAllUnderLoad(nodes: number, rounds: number): Promise<number> {
  return withDataDir((dataDir) => killAllOf({ nodes, dataDir }, rounds));
}

export function killAllInMemory(nodes: number, rounds: number): Promise<number> {
  return killAllOf({ nodes }, rounds);
}

function killAllOf(options: ClusterOptions, rounds: number): Promise<number> {
  return withCluster(
    `all of ${options.nodes ?? 0} killed at once ${rounds} times`,
    { ...options, snapshotEntries: 150, trailingEntries: 50 },
    async (cluster) => {
      const acknowledged: string[] = [];
      for (let round = 1; round <= rounds; round += 1) await killInRound(cluster, round, acknowledged);
      await cluster.waitForHealthy({ timeoutMs: 60_000 });
      await equalState(cluster);
      return acknowledged.length;
    },
    30_000 + 10_000 * rounds,
  );
}

async function killInRound(cluster: Cluster, round: number, acknowledged: string[]): Promise<void> {
  const store = cluster.store();
  await createTopics(store, round, acknowledged, 40 + 23 * (round % 7));
  await killAll(cluster);
  const before = [...acknowledged];
  await store.close();
  await Promise.all(cluster.nodeIds.map((id) => cluster.node(id).restart()));
  const topics = new Set((await cluster.store().listTopics()).map((topic) => topic.name));
  const missing = before.filter((topic) => !topics.has(topic));
  assert.equal(missing, [], `missing after round ${round}`);
}
