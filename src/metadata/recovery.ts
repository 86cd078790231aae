/**
 * A recovery continues from an older state of the metadata, and loses everything after it: elections, topics,
 * registrations of brokers. But the epochs and ids from that time still exist in the logs of brokers and in the memory
 * of clients. To avoid assigning them again, a recovery writes `begin_after_recovery` if brokers store messages.
 */
import type { OperationResult } from './operation-result.ts';
import type { ImageDraft } from './image.ts';
import { listPartitionsOf, listTopicRecords } from './image.ts';
import { putPartitions } from './image-draft.ts';
import type { InputReader } from './input-reader.ts';
import type { OperationContext } from './operation-handler.ts';
import { revisePartition } from './partitions/partition.ts';

/** More than the number of lost entries. Producer ids are multiples of an index, and stay exact for 32 recoveries. */
const LOST_INDEXES = 2 ** 28;
/** More than the number of lost elections for one partition. */
const LOST_EPOCHS = 2 ** 12;

export function beginAfterRecovery(
  draft: ImageDraft,
  _: InputReader,
  { timestamp }: OperationContext,
): OperationResult {
  draft.recoveries += 1;
  for (const record of listTopicRecords(draft)) {
    const raised = listPartitionsOf(record).map((partition) =>
      revisePartition(partition, { ...partition, leaderEpoch: partition.leaderEpoch + LOST_EPOCHS }, timestamp),
    );
    putPartitions(draft, record.info.name, raised);
  }
  return { value: null };
}

/** The number from which ids and epochs are derived. 0 for an operation that is only validated and never logged. */
export function uniqueIndex({ recoveries }: ImageDraft, index: number): number {
  return index === 0 ? 0 : index + recoveries * LOST_INDEXES;
}
