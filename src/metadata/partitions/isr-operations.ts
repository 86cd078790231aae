/**
 * A leader's report of the replicas in sync: KRaft's AlterPartition, with its checks in the same order. All epochs must
 * equal those of the metadata. A higher one is stale too: it was assigned to an earlier partition of this name, since
 * the applied log is never older than any assigned epoch.
 */
import { has } from '../../base/versions/rules.ts';
import { malformed, rejected, type OperationResult } from '../operation-result.ts';
import { checkSubset, type Refusal } from './assignment.ts';
import { findRegistration } from '../broker-operations.ts';
import { brokerStates } from '../broker-states.ts';
import { changeAndElect } from './change-and-elect.ts';
import { electionOf } from './elections.ts';
import { readReplicas } from './given-partition.ts';
import { findBroker, type ImageDraft, type ReadableImage } from '../image.ts';
import type { InputReader } from '../input-reader.ts';
import { MAX_BROKER_ID, MAX_REPLICATION_FACTOR } from '../limits.ts';
import type { PartitionInfo } from '../model.ts';
import type { OperationContext } from '../operation-handler.ts';
import type { AlterIsr } from '../operations.ts';
import { findNamedPartition, readTopicPartition, writePartitions } from './partition-operations.ts';
import { withIsr } from './reassignment.ts';

export function alterIsr(draft: ImageDraft, input: InputReader, { timestamp }: OperationContext): OperationResult {
  const isr = readReplicas(input, 'isr');
  const report: AlterIsr = {
    ...readTopicPartition(input),
    brokerId: input.integer('brokerId', 1, MAX_BROKER_ID),
    brokerEpoch: input.integer('brokerEpoch', 0, Number.MAX_SAFE_INTEGER),
    leaderEpoch: input.integer('leaderEpoch', 0, Number.MAX_SAFE_INTEGER),
    partitionEpoch: input.integer('partitionEpoch', 0, Number.MAX_SAFE_INTEGER),
    isr,
    ...readIsrEpochs(draft, input, isr),
    ...(has(draft.rules, 'leaderSuccessors') && input.has('successor')
      ? { successor: input.integer('successor', 1, MAX_BROKER_ID) }
      : {}),
  };
  if (input.problem !== undefined) return malformed(input.problem);
  const registration = findRegistration(draft, report);
  if ('error' in registration) return registration;
  const found = findNamedPartition(draft, report);
  if ('error' in found) return found;
  const { record, partition } = found.value;
  const refusal = checkReport(partition, report) ?? checkEligible(draft, report);
  if (refusal !== undefined) return refusal;
  const context = {
    election: electionOf(record.info.config, draft),
    brokers: brokerStates(draft),
    timestamp,
    rules: draft.rules,
    successor: report.successor,
  };
  const next = changeAndElect(partition, withIsr(partition, isr), context);
  if (next === partition) return { value: partition };
  writePartitions(draft, [next]);
  return { value: next };
}

/** Reads the broker epochs of the ISR members. Earlier rules versions ignore them. */
function readIsrEpochs({ rules }: ImageDraft, input: InputReader, isr: readonly number[]): Pick<AlterIsr, 'isrEpochs'> {
  if (!has(rules, 'isrEpochs') || !input.has('isrEpochs')) return {};
  const isrEpochs = input.integers('isrEpochs', { from: 0, to: Number.MAX_SAFE_INTEGER }, MAX_REPLICATION_FACTOR);
  if (has(rules, 'exactIsrEpochs') && isrEpochs.length > isr.length) {
    input.reportProblem(`isrEpochs has ${isrEpochs.length} epochs, but isr has only ${isr.length} replicas.`);
  }
  return { isrEpochs };
}

function checkReport(
  partition: PartitionInfo,
  { brokerId, leaderEpoch, partitionEpoch, isr, successor = brokerId }: AlterIsr,
): Refusal {
  if (leaderEpoch !== partition.leaderEpoch || partitionEpoch > partition.partitionEpoch) {
    return staleEpoch(partition);
  }
  if (brokerId !== partition.leader) {
    return rejected(
      'InvalidArgument',
      `Broker ${brokerId} cannot change the ISR, since the partition's leader is ${partition.leader}.`,
    );
  }
  if (partitionEpoch !== partition.partitionEpoch) return staleEpoch(partition);
  const stray = checkSubset(isr, partition.replicas, 'isr');
  if (stray !== undefined) return rejected('InvalidArgument', stray.error.message);
  return isr.includes(successor)
    ? undefined
    : rejected('InvalidArgument', `The new ISR must include the leader, broker ${successor}.`);
}

function staleEpoch({ leaderEpoch, partitionEpoch }: PartitionInfo): Refusal {
  return rejected(
    'StaleEpoch',
    `The partition is at leader epoch ${leaderEpoch} and partition epoch ${partitionEpoch}. Read it again before changing its ISR.`,
  );
}

function checkEligible(image: ReadableImage, { isr, isrEpochs }: AlterIsr): Refusal {
  const { isActive } = brokerStates(image);
  const renewed = isr.find(
    (id, index) => isrEpochs !== undefined && findBroker(image, id)?.brokerEpoch !== isrEpochs[index],
  );
  if (renewed !== undefined) {
    return rejected(
      'IneligibleReplica',
      `Broker ${renewed} has registered again and must catch up before it joins the ISR.`,
    );
  }
  const ineligible = isr.find((id) => !isActive(id));
  if (ineligible === undefined) return undefined;
  const status = findBroker(image, ineligible)?.status ?? 'not registered';
  return rejected('IneligibleReplica', `Broker ${ineligible} is ${status} and cannot be in sync.`);
}
