/** Heals all links and brings back all nodes, for work that must follow whatever a test has done to them. */
import { ClusterError } from '../base/errors/errors.ts';
import { remainingMs, type Deadline } from '../consensus/client/waiting.ts';
import type { NodeHandle, RaftCluster } from './cluster.ts';
import type { ClusterHost } from './hosts/cluster-host.ts';
import type { NodeHost } from './hosts/node-host.ts';
import { clusterInternals } from './internals.ts';

/** `work` may be repeated. An attempt may fail because of an election, or a call that the last test left running. */
export async function onRevivedNodes<Result>(
  cluster: RaftCluster,
  host: ClusterHost,
  deadline: Deadline,
  work: () => Promise<Result>,
): Promise<Result> {
  await endTestFaults(cluster);
  for (;;) {
    try {
      await host.application.endFaults?.();
      await cluster.heal();
      await Promise.all(Array.from(host.nodes.values(), (node) => revive(node, cluster.node(node.id))));
      // A damaged log is given up only once it is known that a majority can replace it.
      host.checkMajority();
      for (const { id, refusal } of host.nodes.values()) {
        if (refusal?.code === 'CorruptLog') await cluster.node(id).restart({ wipe: true });
      }
      const result = await work();
      // With a single node, the successful work already proves that it is healthy.
      if (host.nodes.size > 1 && !(await host.status(false)).healthy) await cluster.waitForHealthy();
      return result;
    } catch (error) {
      if (host.stopped || !mayPass(error) || remainingMs(deadline) === 0) throw error;
      await host.changes.next(deadline);
    }
  }
}

/** A read does not wait for earlier writes, so a write of the last test could take effect behind the work's reads. */
export async function awaitEarlierWrites(host: ClusterHost, deadline: Deadline): Promise<void> {
  const isAnyUnanswered = host.router.trackUnansweredWrites();
  await host.until(() => !isAnyUnanswered() || null, deadline);
}

async function endTestFaults(cluster: RaftCluster): Promise<void> {
  await clusterInternals.get(cluster)?.testFaults.endAll();
}

async function revive(node: NodeHost, handle: NodeHandle): Promise<void> {
  if (node.isEnding) await handle.kill();
  if (node.paused) await handle.resume();
  if (node.instance !== null) return;
  try {
    await handle.restart();
  } catch (error) {
    if (node.refusal?.code !== 'CorruptLog') throw error;
  }
}

function mayPass(error: unknown): boolean {
  return error instanceof ClusterError && (error.retryable || ['OutcomeUnknown', 'Stopped'].includes(error.code));
}
