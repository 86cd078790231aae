/**
 * The failover check of `up --check`: kill the leader, write through its successor, restart the dead node, wait until
 * it has caught up, and compare the states of all nodes at one log index. This file reports the results, and `up`
 * decides what a difference means.
 */

import { setTimeout as delay } from 'node:timers/promises';
import type { Progress } from '../output/progress.ts';
import { formatDuration } from '../output/tables.ts';
import type { RecordCounts } from '../output/tables.ts';
import type { ClusterMetadata, MetadataStore, NodeHandle, Wait } from '../../index.ts';
import { addressOf } from './provision.ts';

/** The counts are taken after the check. */
export interface CheckReport extends RecordCounts {
  leaderBefore: number;
  leaderAfter: number;
  restartedNode: number;
  /** From the kill to the first write that the next leader acknowledged. */
  failoverMs: number;
  /** From the restart until the cluster was healthy again. */
  recoveryMs: number;
  appliedIndex: number;
  stateHash: string;
  /** All nodes hold the same state. */
  equal: boolean;
  /** One line for each problem. */
  differences: string[];
}

/** The methods of a cluster and its store that the check uses. */
export interface Subject {
  cluster: {
    readonly nodeIds: readonly number[];
    node(id: number): Pick<NodeHandle, 'dump'>;
    waitForLeader(wait: Wait): Promise<Pick<NodeHandle, 'id' | 'kill' | 'restart'>>;
    waitForHealthy(wait: Wait): Promise<unknown>;
  };
  store: Pick<MetadataStore, 'registerBroker' | 'unregisterBroker' | 'updateBroker' | 'metadata'>;
}

interface NodeDump {
  id: number;
  appliedIndex: number;
  stateHash: string;
}

const POLL_INTERVAL_MS = 10;
/** What the check writes, and removes again, in a cluster without brokers. */
const TEMPORARY_BROKER = { id: 1, addr: addressOf(1) };

export async function checkFailover(
  { cluster, store }: Subject,
  expected: RecordCounts,
  wait: Wait,
  progress: Progress,
): Promise<CheckReport> {
  // Nodes that are still receiving data are not voters yet.
  progress.begin('Waiting until all nodes are healthy');
  await cluster.waitForHealthy(wait);
  const leader = await cluster.waitForLeader(wait);
  const { brokers } = await store.metadata(wait);
  const [brokerId] = Object.keys(brokers);
  progress.begin(`Killing node ${leader.id}, the leader`);
  const killedAtMs = performance.now();
  await leader.kill();
  // Writes a broker's record, so that the check leaves no topic behind.
  if (brokerId === undefined) await store.registerBroker(TEMPORARY_BROKER, wait);
  else await store.updateBroker(Number(brokerId), { lastHeartbeat: Date.now() }, wait);
  const failoverMs = elapsedMs(killedAtMs);
  if (brokerId === undefined) await store.unregisterBroker(TEMPORARY_BROKER.id, wait);
  const successor = await cluster.waitForLeader(wait);
  const takenOver = `node ${successor.id} acknowledged a write ${failoverMs} ms later`;
  progress.end(`Node ${leader.id} killed; ${takenOver}`);

  progress.begin(`Restarting node ${leader.id} and waiting until it has caught up`);
  const restartedAtMs = performance.now();
  await leader.restart(wait);
  await cluster.waitForHealthy(wait);
  const recoveryMs = elapsedMs(restartedAtMs);
  progress.end(`Node ${leader.id} is back and has caught up in ${formatDuration(Math.round(recoveryMs))}`);

  progress.begin('Comparing the state of all nodes');
  const dumps = await dumpsAtOneIndex(cluster, wait);
  const found = countsOf(await store.metadata(wait));
  progress.stop();
  const [first] = dumps;
  const equal = dumps.every((dump) => dump.stateHash === first?.stateHash);
  const differences = [...countDifferences(expected, found), ...(equal ? [] : [describeHashes(dumps)])];
  if (successor.id === leader.id) differences.push(`node ${leader.id} was killed and still leads`);
  return {
    ...found,
    leaderBefore: leader.id,
    leaderAfter: successor.id,
    restartedNode: leader.id,
    failoverMs,
    recoveryMs,
    appliedIndex: first?.appliedIndex ?? 0,
    stateHash: first?.stateHash ?? '',
    equal,
    differences,
  };
}

/**
 * Dumps all nodes at the same applied index. Followers learn a commit index slightly later, and only then are the
 * states comparable.
 */
async function dumpsAtOneIndex(cluster: Subject['cluster'], wait: Wait): Promise<NodeDump[]> {
  for (;;) {
    const dumps = await Promise.all(
      cluster.nodeIds.map(async (id) => {
        const { appliedIndex, stateHash } = await cluster.node(id).dump({ ...wait, state: false });
        return { id, appliedIndex, stateHash };
      }),
    );
    if (dumps.every((dump) => dump.appliedIndex === dumps[0]?.appliedIndex)) return dumps;
    await pause(wait);
  }
}

export function countsOf({ brokers, topics, partitions }: ClusterMetadata): RecordCounts {
  return {
    brokers: Object.keys(brokers).length,
    topics: Object.keys(topics).length,
    partitions: Object.keys(partitions).length,
  };
}

/** One line for each unexpected count. */
function countDifferences(expected: RecordCounts, found: RecordCounts): string[] {
  const kinds = ['brokers', 'topics', 'partitions'] as const;
  return kinds
    .filter((kind) => expected[kind] !== found[kind])
    .map((kind) => `${found[kind]} ${kind} instead of ${expected[kind]}`);
}

function describeHashes(dumps: readonly NodeDump[]): string {
  const hashes = dumps.map(({ id, stateHash }) => `node ${id} ${stateHash.slice(0, 16)}`);
  return `states differ at index ${dumps[0]?.appliedIndex}: ${hashes.join(', ')}`;
}

/** Waits between two polls of nodes that are about to agree. */
export async function pause({ signal }: Wait): Promise<void> {
  await delay(POLL_INTERVAL_MS, undefined, signal ? { signal } : {});
}

export function elapsedMs(sinceMs: number): number {
  return Math.round((performance.now() - sinceMs) * 10) / 10;
}
