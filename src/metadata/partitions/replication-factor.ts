/**
 * The number of replicas of a topic's partitions. Kafka stores no such number: its tools and new partitions derive it
 * from an existing partition. Here the topic's record contains it, and follows the first partition.
 */
import type { ImageDraft, TopicRecord } from '../image.js';
import { findPartition, findTopic, listPartitionsOf } from '../image.js';
import { replaceTopic } from '../image-draft.js';

/** The topic's replication factor. Replicas that a reassignment adds count only once it is complete. */
export function replicationFactorOf(record: TopicRecord): number {
  const first = findPartition(record, 0) ?? listPartitionsOf(record)[0];
  if (first === undefined) return record.info.replicationFactor;
  return first.replicas.length - (first.addingReplicas?.length ?? 0);
}

/** Updates the records of topics after an operation has changed their partitions. */
export function followReplicas(draft: ImageDraft, timestamp: number): void {
  let names: Set<string> | undefined;
  for (const change of draft.changes) {
    if (change.kind !== 'partition' || change.before?.replicas === change.after?.replicas) continue;
    if (change.after !== undefined) (names ??= new Set()).add(change.after.topic);
  }
  if (names === undefined) return;
  for (const name of names) {
    const record = findTopic(draft, name);
    if (record === undefined) continue;
    const replicationFactor = replicationFactorOf(record);
    if (replicationFactor === record.info.replicationFactor) continue;
    const modifiedAt = Math.max(record.info.modifiedAt, timestamp);
    replaceTopic(draft, record, { ...record.info, replicationFactor, modifiedAt });
  }
}
