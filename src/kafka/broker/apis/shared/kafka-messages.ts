/**
 * Kafka's error messages for topic requests. Programs match them, so they are part of the protocol. ZooKeeper-based
 * releases word some of them differently.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { Release } from '../../../protocol/releases.ts';

const MAX_NAME_LENGTH = 249;

const STANDARD_MESSAGES: Readonly<Partial<Record<number, string>>> = {
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]: 'This server does not host this topic-partition.',
  [ErrorCode.UNKNOWN_TOPIC_ID]: 'This server does not host this topic ID.',
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED]: 'Topic authorization failed.',
  [ErrorCode.GROUP_AUTHORIZATION_FAILED]: 'Group authorization failed.',
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED]: 'Cluster authorization failed.',
  [ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED]: 'Transactional Id authorization failed.',
  [ErrorCode.ELECTION_NOT_NEEDED]: 'Leader election not needed for topic partition.',
};

/** Returns the error with Kafka's default message for its code. */
export function standardError<Code extends number>(errorCode: Code): { errorCode: Code; errorMessage: string | null } {
  return { errorCode, errorMessage: STANDARD_MESSAGES[errorCode] ?? null };
}

/** Kafka's message for an invalid topic name. */
export function invalidName(name: string, release: Release): string {
  const allowed = "ASCII alphanumerics, '.', '_' and '-'";
  const isDots = name === '.' || name === '..';
  if (!release.has('kraft')) {
    if (name === '') return "Topic name is illegal, it can't be empty";
    if (isDots) return 'Topic name cannot be "." or ".."';
    return name.length > MAX_NAME_LENGTH
      ? `Topic name is illegal, it can't be longer than ${MAX_NAME_LENGTH} characters, topic name: ${name}`
      : `Topic name "${name}" is illegal, it contains a character other than ${allowed}`;
  }
  if (name === '') return 'Topic name is invalid: the empty string is not allowed';
  if (isDots) return `Topic name is invalid: '${name}' is not allowed`;
  return name.length > MAX_NAME_LENGTH
    ? `Topic name is invalid: the length of '${name}' is longer than the max allowed length ${MAX_NAME_LENGTH}`
    : `Topic name is invalid: '${name}' contains one or more characters other than ${allowed}`;
}

export function collidingName(name: string, existing: string, release: Release): string {
  return `Topic '${name}' collides with existing ${release.has('kraft') ? 'topic' : 'topics'}: ${existing}`;
}

export function tooFewPartitions(release: Release): string {
  return release.has('kraft')
    ? 'Number of partitions was set to an invalid non-positive value.'
    : 'Number of partitions must be larger than 0.';
}

export function tooFewReplicas(release: Release): string {
  return `Replication factor must be larger than 0${release.has('kraft') ? ', or -1 to use the default value' : ''}.`;
}

export function tooFewBrokers(factor: number, brokers: number, release: Release): string {
  if (!release.has('kraft')) return `Replication factor: ${factor} larger than available brokers: ${brokers}.`;
  const cordoned = release.has('cordonedFolders') ? ' or some brokers have all their log directories cordoned' : '';
  const reason = `The target replication factor of ${factor} cannot be reached because only ${brokers} broker(s) are registered`;
  return `Unable to replicate the partition ${factor} time(s): ${reason}${cordoned}.`;
}

export function countedAssignment(replicationFactor: number, release: Release): string {
  if (!release.has('kraft'))
    return 'Both numPartitions or replicationFactor and replicasAssignments were set. Both cannot be used at the same time.';
  const count = replicationFactor === -1 ? 'numPartitions' : 'replication factor';
  return `A manual partition assignment was specified, but ${count} was not set to -1.`;
}

export function noGrowth(name: string, present: number, count: number, release: Release): string {
  if (count === present) return `Topic already has ${present} ${release.has('kraft') ? 'partition(s)' : 'partitions'}.`;
  return release.has('kraft')
    ? `The topic ${name} currently has ${present} partition(s); ${count} would not be an increase.`
    : `Topic currently has ${present} partitions, which is higher than the requested ${count}.`;
}

export function missingAssignments(added: number, given: number, release: Release): string {
  return release.has('kraft')
    ? `Attempted to add ${added} additional partition(s), but only ${given} assignment(s) were specified.`
    : `Increasing the number of partitions by ${added} but ${given} assignments provided.`;
}

/** `size`: how many replicas there must be. Null: the list is valid. */
export function wrongReplicas(
  replicas: readonly number[],
  size: number,
  isRegistered: (id: number) => boolean,
): string | null {
  const start = 'The manual partition assignment includes';
  if (replicas.length === 0) return `${start} an empty replica list.`;
  const sorted = replicas.toSorted((a, b) => a - b);
  for (const [place, id] of sorted.entries()) {
    if (!isRegistered(id)) return `${start} broker ${id}, but no such broker is registered.`;
    if (id === sorted[place - 1]) return `${start} the broker ${id} more than once.`;
  }
  if (replicas.length === size) return null;
  return `${start} a partition with ${replicas.length} replica(s), but this is not consistent with previous partitions, which have ${size} replica(s).`;
}
