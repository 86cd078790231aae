/** Explicit elections, requested by an operator or by the controller in its passes. */
import type { OperationResult } from '../operation-result.ts';
import { malformed } from '../operation-result.ts';
import { brokerStates } from '../broker-states.ts';
import type { ImageDraft } from '../image.ts';
import type { InputReader } from '../input-reader.ts';
import { MAX_CHANGES_PER_OPERATION } from '../limits.ts';
import type { PartitionInfo } from '../model.ts';
import type { ElectionKind } from '../operations.ts';
import type { OperationContext } from '../operation-handler.ts';
import { changeAndElect } from './change-and-elect.ts';
import { findNamedPartitions, readTopicPartition, writePartitions } from './partition-operations.ts';
import { electionFor, findElections, needsElection } from './elections.ts';

const KINDS: readonly ElectionKind[] = ['preferred', 'unclean', 'online'];

export function electLeaders(draft: ImageDraft, input: InputReader, { timestamp }: OperationContext): OperationResult {
  const kind = input.choice('kind', KINDS) ?? 'preferred';
  const named = input.has('partitions')
    ? input.readers('partitions', MAX_CHANGES_PER_OPERATION).map(readTopicPartition)
    : undefined;
  if (input.problem !== undefined) return malformed(input.problem);
  const found = findNamedPartitions(draft, named ?? findElections(draft, kind, MAX_CHANGES_PER_OPERATION));
  if ('error' in found) return found;
  const brokers = brokerStates(draft);
  const elected: PartitionInfo[] = [];
  for (const { record, partition } of found.value) {
    if (!needsElection(kind, partition)) continue;
    const election = electionFor(kind, record.info.config, draft);
    const next = changeAndElect(partition, partition, { election, brokers, timestamp, rules: draft.rules });
    if (next !== partition) elected.push(next);
  }
  if (elected.length === 0) return { value: [] };
  writePartitions(draft, elected);
  return { value: elected };
}
