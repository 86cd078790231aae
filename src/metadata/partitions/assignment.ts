/**
 * The rules for replica lists, shared by all operations that set one: the brokers must be distinct and registered, and
 * some or all must be active.
 */
import type { ErrorValue } from '../../base/errors/errors.ts';
import { counted } from '../../base/text/words.ts';
import { rejected } from '../operation-result.ts';
import type { ReadableImage } from '../image.ts';
import { findBroker } from '../image.ts';
import type { PartitionInfo } from '../model.ts';
import { isActive } from '../broker-states.ts';

export type Refusal = { readonly error: ErrorValue } | undefined;

/** For a new partition. As in KRaft, a caller may choose fenced and draining brokers, but not only those. */
export function checkAssignment(image: ReadableImage, replicas: readonly number[]): Refusal {
  const refusal = checkRegistered(replicas, (id) => findBroker(image, id) !== undefined);
  if (refusal !== undefined || replicas.some((id) => isActiveBroker(image, id))) return refusal;
  return rejected(
    'InvalidAssignment',
    `All of the replicas ${shown(replicas)} are fenced or draining. Include an active broker.`,
  );
}

/** For an existing partition. `current`: brokers that already hold a replica, and may be in any state. */
export function checkReplicas(image: ReadableImage, replicas: readonly number[], current: readonly number[]): Refusal {
  const refusal = checkRegistered(replicas, (id) => findBroker(image, id) !== undefined);
  if (refusal !== undefined) return refusal;
  const inactive = replicas.find((id) => !isActiveBroker(image, id) && !current.includes(id));
  if (inactive === undefined) return undefined;
  return rejected('InvalidAssignment', `Broker ${inactive} is fenced or draining and takes no new replicas.`);
}

export function checkCount({ length }: readonly number[], replicationFactor: number): Refusal {
  if (length === replicationFactor) return undefined;
  return rejected(
    'InvalidAssignment',
    `A partition is assigned ${counted(length, 'replica')}, but the replication factor is ${replicationFactor}.`,
  );
}

export function checkRegistered(replicas: readonly number[], isRegistered: (id: number) => boolean): Refusal {
  if (replicas.length === 0) return rejected('InvalidAssignment', 'A partition needs at least one replica.');
  if (!areDistinct(replicas)) return rejected('InvalidAssignment', `The replicas ${shown(replicas)} are not distinct.`);
  const unknown = replicas.find((id) => !isRegistered(id));
  if (unknown === undefined) return undefined;
  return rejected('InvalidAssignment', `Replica ${unknown} is not a registered broker.`);
}

function isActiveBroker(image: ReadableImage, id: number): boolean {
  const broker = findBroker(image, id);
  return broker !== undefined && isActive(broker);
}

export function checkSubset(subset: readonly number[], replicas: readonly number[], name: string): Refusal {
  if (!areDistinct(subset))
    return rejected('InvalidAssignment', `The brokers in ${name} ${shown(subset)} are not distinct.`);
  const stray = subset.find((id) => !replicas.includes(id));
  if (stray === undefined) return undefined;
  return rejected('InvalidAssignment', `Broker ${stray} in ${name} is not one of the replicas ${shown(replicas)}.`);
}

/**
 * A reassignment in progress adds or removes some replicas, but not all of them. A new replica that a later target
 * dropped is on both lists.
 */
export function checkReassignment({ replicas, addingReplicas, removingReplicas }: PartitionInfo): Refusal {
  if (addingReplicas === undefined && removingReplicas === undefined) return undefined;
  if (addingReplicas === undefined || removingReplicas === undefined) {
    return rejected('InvalidAssignment', 'A reassignment needs both addingReplicas and removingReplicas.');
  }
  if (addingReplicas.length === 0 && removingReplicas.length === 0) {
    return rejected('InvalidAssignment', 'A reassignment must add or remove at least one replica.');
  }
  for (const [name, ids] of Object.entries({ addingReplicas, removingReplicas })) {
    const refusal = checkSubset(ids, replicas, name);
    if (refusal !== undefined) return refusal;
    if (ids.length === replicas.length)
      return rejected('InvalidAssignment', `${name} must not contain all of the replicas ${shown(replicas)}.`);
  }
  return undefined;
}

/** The leader must be in sync. 0: there is no leader. */
export function checkLeader(leader: number, isr: readonly number[]): Refusal {
  if (leader === 0 || isr.includes(leader)) return undefined;
  return rejected('InvalidAssignment', `Leader ${leader} is not in the ISR ${shown(isr)}.`);
}

/** Up to this length, a linear search is faster than building a set. */
const SHORT_LIST = 8;

function areDistinct(ids: readonly number[]): boolean {
  return ids.length <= SHORT_LIST
    ? ids.every((id, index) => ids.indexOf(id) === index)
    : new Set(ids).size === ids.length;
}

const SHOWN_IDS = 16;

function shown(ids: readonly number[]): string {
  return ids.length <= SHOWN_IDS ? `[${ids.join(', ')}]` : `[${ids.slice(0, SHOWN_IDS).join(', ')}, …]`;
}
