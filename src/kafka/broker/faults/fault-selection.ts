/** Decides whether a fault is meant for a request, and for which of its partitions. */
import { NO_UUID } from '../../protocol/fields.ts';
import type { Request } from '../../protocol/frames.ts';
import { readHeader } from '../../protocol/record-batch.ts';
import { COORDINATOR_KINDS, type CoordinatorKind } from '../../../metadata/settings/resource-settings.ts';
import { findLeaderReplica } from '../apis/shared/topics.ts';
import type { Broker } from '../broker.ts';
import type { CaughtPartition, Disturbance } from './fault-messages.ts';
import type { NamedPartition } from '../log/partition-state.ts';
import type { ReceivedRequest, Values } from '../connection/dispatch.ts';
import { entriesIn, requestPath, type PartitionEntry } from './partition-entries.ts';

/** The fields in which requests name groups and transactional ids. */
export const KEY_FIELDS: Readonly<Record<CoordinatorKind, readonly string[]>> = {
  group: ['groupId', 'groups', 'groupIds', 'groupsNames'],
  transactionalId: ['transactionalId', 'transactionalIds'],
};

/** Checks everything but the partitions. */
export function isMeantFor(fault: Disturbance, request: ReceivedRequest): boolean {
  const { apis, clientId } = fault;
  if (apis === null ? request.isLogin === true : !apis.includes(request.api.name)) return false;
  if (clientId !== null && clientId !== (request.header.clientId ?? '')) return false;
  return COORDINATOR_KINDS.every((kind) => fault[kind] === null || keysOf(fault, request, kind).includes(fault[kind]));
}

function keysOf({ apis }: Disturbance, { api, message }: Request, kind: CoordinatorKind): readonly unknown[] {
  const fields = (message ?? {}) as Values;
  if (api.name === 'FindCoordinator') {
    // Any broker handles FindCoordinator, and never with coordinator errors. So a fault applies to it only if it names
    // that API.
    const isAsked = apis !== null && COORDINATOR_KINDS[fields['keyType'] as number] === kind;
    return isAsked ? [fields['key'], fields['coordinatorKeys']].flat() : [];
  }
  const named = KEY_FIELDS[kind].flatMap((name) => (fields[name] ?? []) as string | readonly (string | Values)[]);
  return named.map((each) => (typeof each === 'string' ? each : each['groupId']));
}

export function selectsPartitions({ topic, partition, offset }: Omit<Disturbance, 'id'>): boolean {
  return topic !== null || partition !== null || offset !== null;
}

export function selectsPartition(fault: Disturbance, { topic, partition }: NamedPartition): boolean {
  return (fault.topic ?? topic) === topic && (fault.partition ?? partition) === partition;
}

/** Null: the fault is meant for other partitions than those of this request. */
export function selectPartitions(broker: Broker, fault: Disturbance, request: Request): CaughtPartition[] | null {
  const selected = entriesIn(broker, request.message ?? {}, requestPath(request))
    .filter((entry) => selectsPartition(fault, entry))
    .map((entry) => describePartition(broker, request, entry))
    .filter((partition) => fault.offset === null || lastReached(request, partition) >= fault.offset);
  return selected.length === 0 && selectsPartitions(fault) ? null : selected;
}

function describePartition(broker: Broker, { api }: Request, entry: PartitionEntry): CaughtPartition {
  const { topic, partition, fields } = entry;
  if (api.name !== 'Produce') {
    const offset = (fields['fetchOffset'] ?? fields['committedOffset'] ?? null) as number | null;
    return { topic, partition, offset, count: 0 };
  }
  const led = findLeaderReplica(broker, { name: topic, topicId: NO_UUID }, partition);
  const count = readHeader((fields['records'] ?? new Uint8Array(0)) as Uint8Array)?.count ?? 0;
  return { topic, partition, offset: typeof led === 'number' ? null : led.replica.log.endOffset, count };
}

/** The offset of the last message that is written or committed, or of the first one that is fetched. */
function lastReached({ api }: Request, { offset, count }: CaughtPartition): number {
  if (offset === null) return -1;
  return api.name === 'Fetch' ? offset : offset + count - 1;
}
