/** Explicit elections, requested by an operator or by the controller in its passes. */
import type { OperationResult } from '../operation-result.js';
import { malformed } from '../operation-result.js';
import { brokerStates } from '../broker-states.js';
import type { ImageDraft } from '../image.js';
import type { InputReader } from '../input-reader.js';
import { MAX_CHANGES_PER_OPERATION } from '../limits.js';
import type { PartitionInfo } from '../model.js';
import type { ElectionKind } from '../operations.js';
import type { OperationContext } from '../operation-handler.js';
import { changeAndElect } from './change-and-elect.js';
import { findNamedPartitions, readTopicPartition, writePartitions } from './partition-operations.js';
import { electionFor, findElections, needsElection } from './elections.js';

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
