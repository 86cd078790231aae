/**
 * The simple strategy, which ignores racks and resources: replica j of partition i is on broker (i + j) mod n, in the
 * order of ids.
 */
import { must } from '../../base/errors/assert.ts';
import type { BrokerInfo } from '../model.ts';

/** `brokers`: at least as many as the replication factor. */
export function placeRoundRobin(
  brokers: readonly Readonly<BrokerInfo>[],
  partitions: number,
  replicationFactor: number,
): number[][] {
  const lists: number[][] = [];
  for (let partition = 0; partition < partitions; partition += 1) {
    const replicas: number[] = [];
    for (let index = 0; index < replicationFactor; index += 1) {
      replicas.push(must(brokers[(partition + index) % brokers.length], 'broker').id);
    }
    lists.push(replicas);
  }
  return lists;
}
