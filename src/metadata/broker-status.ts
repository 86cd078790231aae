/**
 * Applies a broker's status to the partitions that have a replica on it, like Kafka's `generateLeaderAndIsrUpdates`. A
 * broker that is no longer active loses its leaderships and leaves the ISRs. An active one may lead partitions without
 * a leader. Replicas on a fenced broker are offline. The cost depends only on the number of the broker's own
 * partitions.
 */
import { must } from '../base/errors/assert.ts';
import { brokerStates, isActive, isFenced } from './broker-states.ts';
import type { ImageDraft } from './image.ts';
import { findBroker, findTopic } from './image.ts';
import { putBroker, removeBroker } from './image-draft.ts';
import { electionOf } from './partitions/elections.ts';
import type { BrokerInfo, PartitionInfo } from './model.ts';
import type { OperationContext } from './operation-handler.ts';
import type { ChangeContext, PartitionTarget, RenewedReplica } from './partitions/change-and-elect.ts';
import { changeAndElect } from './partitions/change-and-elect.ts';
import { writePartitions } from './partitions/partition-operations.ts';

/** Adds the broker, or replaces its record. Only this function may change a broker's status. */
export function placeBroker(draft: ImageDraft, broker: BrokerInfo, context: OperationContext): void {
  const known = findBroker(draft, broker.id);
  putBroker(draft, broker);
  const renewed = known === undefined ? undefined : renewalOf(known, broker);
  changePartitions(draft, { id: broker.id, before: standingOf(known), after: standingOf(broker), renewed }, context);
}

/**
 * Removes the broker. Its replicas stay assigned but offline, and return with the next broker that registers under this
 * id.
 */
export function withdrawBroker(draft: ImageDraft, broker: Readonly<BrokerInfo>, context: OperationContext): void {
  removeBroker(draft, broker);
  const change = { id: broker.id, before: standingOf(broker), after: standingOf(undefined), renewed: undefined };
  changePartitions(draft, change, context);
}

function changePartitions(draft: ImageDraft, change: BrokerTransition, { timestamp, indexes }: OperationContext): void {
  const { id } = change;
  if (change.before === change.after && change.renewed === undefined) return;
  const brokers = brokerStates(draft);
  const changed: PartitionInfo[] = [];
  let context: (ChangeContext & { readonly topic: string }) | undefined;
  for (const partition of indexes.replicas.partitionsOf(id, draft)) {
    const { topic } = partition;
    if (context?.topic !== topic) {
      const { config } = must(findTopic(draft, topic), 'the topic of a partition').info;
      context = { topic, election: electionOf(config, draft), brokers, timestamp, rules: draft.rules };
    }
    const next = changeAndElect(partition, targetOf(partition, change), context);
    if (next !== partition) changed.push(next);
  }
  writePartitions(draft, changed);
}

type BrokerCondition = 'active' | 'draining' | 'fenced';

/** An unregistered broker counts as fenced. */
function standingOf(info: Readonly<BrokerInfo> | undefined): BrokerCondition {
  if (info === undefined) return 'fenced';
  if (isActive(info)) return 'active';
  return isFenced(info) ? 'fenced' : 'draining';
}

interface BrokerTransition {
  readonly id: number;
  readonly before: BrokerCondition;
  readonly after: BrokerCondition;
  readonly renewed: RenewedReplica | undefined;
}

/** Determines how a broker that reports a logs id has changed by registering again. */
function renewalOf(known: Readonly<BrokerInfo>, { id, brokerEpoch, logs }: BrokerInfo): RenewedReplica | undefined {
  if (logs === undefined || brokerEpoch === known.brokerEpoch) return undefined;
  return { id, hasLostLog: known.logs !== undefined && known.logs.id !== logs.id };
}

/** Built field by field: object spread would take most of the time in which a broker is fenced. */
function targetOf(partition: PartitionInfo, { id, before, after, renewed }: BrokerTransition): PartitionTarget {
  const { replicas, addingReplicas, removingReplicas } = partition;
  const stays = after === 'active' && renewed?.hasLostLog !== true;
  const isr = stays ? partition.isr : partition.isr.filter((other) => other !== id);
  if (before !== 'fenced' && after !== 'fenced') return { replicas, isr, addingReplicas, removingReplicas, renewed };
  const isOffline = (other: number): boolean =>
    other === id ? after === 'fenced' : partition.offlineReplicas.includes(other);
  const offlineReplicas = replicas.filter(isOffline);
  return { replicas, isr, addingReplicas, removingReplicas, renewed, offlineReplicas };
}
