/**
 * `sync_group`, by the rules of Kafka's SyncGroup. The leader's assignments complete the generation, and calls of other
 * members confirm that they take part. `await_sync` returns a member's assignment once there is one.
 */
import type { OperationResult } from '../../operation-result.ts';
import type { Refusal } from '../../partitions/assignment.ts';
import { malformed } from '../../operation-result.ts';
import type { ImageDraft, ReadableImage } from '../../image.ts';
import type { InputReader } from '../../input-reader.ts';
import { MAX_GROUP_MEMBERS } from '../../limits.ts';
import type { OperationContext } from '../../operation-handler.ts';
import { readClaims, refuseInstance, refuseProtocol } from '../claims.ts';
import type { Claims } from '../operations.ts';
import { refuseClassicMember } from '../consumer/classic-members.ts';
import { isConsumer } from '../consumer/consumer-groups.ts';
import { findGroup, putGroup } from '../group-image.ts';
import type { Group } from '../group-record.ts';
import {
  illegalGeneration,
  memberOf,
  readGeneration,
  readGroupId,
  readMemberId,
  rebalanceInProgress,
  unknownMember,
} from '../group-input.ts';
import type { GroupMember } from '../group-member.ts';
import { withAssigned, withSynced } from './rebalance.ts';
import { assignByServer } from './server-assignment.ts';
import { findReadTopic } from '../../offsets-topic/state.ts';

export function syncGroup(draft: ImageDraft, input: InputReader, { timestamp }: OperationContext): OperationResult {
  const groupId = readGroupId(input);
  const memberId = readMemberId(input);
  const generation = readGeneration(input);
  const given = input.has('assignments') ? readAssignments(input) : undefined;
  const claims = readClaims(input);
  if (input.problem !== undefined) return malformed(input.problem);
  const record = findGroup(draft, groupId);
  const found = memberOf(record?.group, memberId);
  if (record === undefined || found === undefined) return unknownMember(groupId, memberId);
  const { group, member } = found;
  const refusal = refuseSync(group, member, generation, claims);
  if (refusal !== undefined || isConsumer(member)) return refusal ?? { value: null };
  const synced = sync(draft, { group, member, given }, timestamp);
  if ('error' in synced) return synced;
  if (synced.value !== group) putGroup(draft, synced.value);
  return { value: null };
}

interface Syncing {
  readonly group: Group;
  readonly member: GroupMember;
  readonly given: ReadonlyMap<string, string> | undefined;
}

/** If the leader sends no assignments, the server assigns, provided that it knows the protocol. */
function sync(image: ReadableImage, { group, member, given }: Syncing, timestamp: number): OperationResult<Group> {
  const settles = group.state === 'CompletingRebalance' && member.memberId === group.leader;
  if (!settles) return { value: member.ready ? group : withSynced(group, member) };
  const partitionsOf = (topic: string): number | undefined => findReadTopic(image, topic)?.info.numPartitions;
  const assignments = given === undefined ? assignByServer(group, partitionsOf) : { value: given };
  return 'error' in assignments ? assignments : { value: withAssigned(group, assignments.value, timestamp) };
}

/** Checks in Kafka's order. */
function refuseSync(group: Group, member: GroupMember, generation: number, claims: Claims): Refusal {
  const current = member.consumer?.memberEpoch ?? group.generation;
  const refusal =
    refuseInstance(claims, member) ??
    (generation === current
      ? refuseProtocol(claims, group, member)
      : illegalGeneration({ ...group, generation: current }, generation));
  if (refusal !== undefined) return refusal;
  if (isConsumer(member)) return refuseClassicMember(group, member, generation);
  return group.state === 'PreparingRebalance' ? rebalanceInProgress(group) : undefined;
}

function readAssignments(input: InputReader): ReadonlyMap<string, string> {
  const assignments = input.readers('assignments', MAX_GROUP_MEMBERS);
  return new Map(assignments.map((each) => [readMemberId(each), each.text('assignment', 'a string', () => true)]));
}
