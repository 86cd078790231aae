/** Polls the offsets of a topic's partitions. Those without a leader are left out. */
import type { PartitionOffsets } from '../../../index.ts';
import { pathOf } from '../../api.ts';
import { usePolled } from '../../components/polling.ts';

/** Null until the response, or without a topic. Empty if the request has failed. */
export function useTopicOffsets(topic: string | null): readonly PartitionOffsets[] | null {
  const path = topic === null ? null : `${pathOf('topics', topic)}/offsets?partial=true`;
  const { value, isCurrent } = usePolled<PartitionOffsets[]>(path);
  return isCurrent ? (value ?? []) : null;
}
