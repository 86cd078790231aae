/** Keeps a topic's `replicationFactor` equal to that of its first partition. */
import type { ImageDraft } from '../image.ts';
import { findTopic } from '../image.ts';
import { changeTopic } from '../image-draft.ts';
import { nextModifiedAt } from '../topic-time.ts';
import { replicationFactorOf } from './replication-factor.ts';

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
    changeTopic(draft, record, (topic) => {
      topic.replicationFactor = replicationFactor;
      topic.modifiedAt = nextModifiedAt(draft.rules, record.info, timestamp);
    });
  }
}
