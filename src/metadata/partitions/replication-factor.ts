/**
 * The number of replicas of a topic's partitions. Kafka stores no such number: its tools and new partitions derive it
 * from an existing partition. Here the topic's record contains it, and follows the first partition.
 */
import type { TopicRecord } from '../image.ts';
import { findPartition, listPartitionsOf } from '../image.ts';

/** The topic's replication factor. Replicas that a reassignment adds count only once it is complete. */
export function replicationFactorOf(record: TopicRecord): number {
  const first = findPartition(record, 0) ?? listPartitionsOf(record)[0];
  if (first === undefined) return record.info.replicationFactor;
  return first.replicas.length - (first.addingReplicas?.length ?? 0);
}
