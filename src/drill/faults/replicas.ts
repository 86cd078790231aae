/** Adds followers before a leader fault, since tests often create topics with one replica, unlike production. */
import type { PartitionInfo } from '../../metadata/model.ts';
import type { Caught, FaultContext } from './fault.ts';

const REPLICAS = 3;
const POLL_INTERVAL_MS = 10;

/** Resolves with the partition of the caught write, once it has an in-sync follower. */
export async function withFollowers(context: FaultContext, { partitions, subject }: Caught): Promise<PartitionInfo> {
  const { cluster, store, wait } = context;
  const partition = partitions.find(({ topic }) => topic === subject)?.partition ?? 0;
  for (;;) {
    const info = await store.getPartition(subject, partition, wait);
    if (info !== undefined && info.isr.length > 1 && info.addingReplicas === undefined) return info;
    if (info?.replicas.length === 1) {
      const replicas = [...new Set([...info.replicas, ...cluster.brokerIds])].slice(0, REPLICAS);
      await store.alterReassignments([{ topic: subject, partition, replicas }], wait);
    }
    await context.sleep(POLL_INTERVAL_MS);
  }
}
