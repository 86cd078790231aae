/**
 * Tasks in the form of an `Assignment`, so that the reconciliation of the consumer protocol moves them as it moves
 * partitions. In the place of a topic stand the task's role and the position of its subtopology: `{ a0: [1], s2: [0] }`
 * is the active task 1 of the first subtopology and the standby task 0 of the third.
 */
import type { Assignment } from '../assignors.ts';
import { freeFor, reconciled, type ReconcileContext } from '../consumer/reconciliation.ts';
import type { ConsumerMember, GroupMember } from '../group-member.ts';
import type { SubscribedTopic } from '../group-record.ts';
import type { MemberList } from '../member-list.ts';
import {
  areSameSets,
  isEmptySet,
  lookUpIn,
  NO_PARTITIONS,
  selectFrom,
  unionOf,
  type Holds,
} from '../partition-sets.ts';
import { inputsOf, type TaskIds, type Tasks, type Topology } from './model.ts';
import { update } from '../../update.ts';

export const ACTIVE = 'a';
export const STANDBY = 's';
/** The role of warm-up tasks. Members may report such tasks, but are never assigned any. */
const WARMUP = 'w';
type Role = typeof ACTIVE | typeof STANDBY | typeof WARMUP;

export function isTaskKey(text: string): boolean {
  return /^[as]\d{1,4}$/.test(text);
}

export function isActiveKey(key: string): boolean {
  return key.startsWith(ACTIVE);
}

/** Leaves out the subtopologies that the topology does not have. */
export function assignmentOf({ subtopologies }: Topology, tasks: Tasks): Assignment {
  const positions = new Map(subtopologies.map(({ subtopologyId }, position) => [subtopologyId, position]));
  const entriesOf = (role: Role, list: readonly TaskIds[]): [string, readonly number[]][] =>
    list
      .filter(({ subtopologyId }) => positions.has(subtopologyId))
      .map(({ subtopologyId, partitions }) => [`${role}${positions.get(subtopologyId) ?? ''}`, partitions]);
  return Object.fromEntries([
    ...entriesOf(ACTIVE, tasks.activeTasks),
    ...entriesOf(STANDBY, tasks.standbyTasks),
    ...entriesOf(WARMUP, tasks.warmupTasks),
  ]);
}

export function tasksOf({ subtopologies }: Topology, assignment: Assignment): Tasks {
  const listOf = (role: Role): TaskIds[] =>
    subtopologies.flatMap(({ subtopologyId }, position) => {
      const partitions = assignment[`${role}${position}`];
      return partitions === undefined ? [] : [{ subtopologyId, partitions }];
    });
  return { activeTasks: listOf(ACTIVE), standbyTasks: listOf(STANDBY), warmupTasks: [] };
}

/** The partitions that the tasks of one role read. A topic with fewer partitions has none for the later tasks. */
export function partitionsOf(
  { subtopologies }: Topology,
  subscribed: readonly SubscribedTopic[],
  assignment: Assignment,
  role: Role,
): { readonly topic: SubscribedTopic; readonly partitions: readonly number[] }[] {
  const topics = new Map(subscribed.map((topic) => [topic.name, topic]));
  return subtopologies.flatMap((subtopology, position) =>
    inputsOf(subtopology).flatMap((name) => {
      const topic = topics.get(name);
      const partitions = assignment[`${role}${position}`]?.filter((number) => number < (topic?.partitions ?? 0)) ?? [];
      return topic === undefined || partitions.length === 0 ? [] : [{ topic, partitions }];
    }),
  );
}

/** The key of the active tasks that read the topic. */
export function readerKeyOf({ subtopologies }: Topology, topic: string): string {
  return `${ACTIVE}${subtopologies.findIndex((each) => inputsOf(each).includes(topic))}`;
}

/**
 * Tells which tasks are free for this member. A task is active at only one member, and a process has it only once in
 * any role, since its threads share the state files.
 */
export function freeTasksFor(members: MemberList, { memberId, streams, consumer: own }: GroupMember): Holds {
  const isFree = freeFor(members, memberId);
  const held = [...members]
    .filter((each) => each.memberId !== memberId && each.streams?.processId === streams?.processId)
    .flatMap(({ consumer }) => [consumer?.assigned ?? NO_PARTITIONS, consumer?.revoking ?? NO_PARTITIONS])
    .concat(own?.revoking ?? NO_PARTITIONS)
    .map(lookUpIn);
  return (key, task) =>
    (!isActiveKey(key) || isFree(key, task)) &&
    !held.some((holds) => holds(ACTIVE + key.slice(1), task) || holds(STANDBY + key.slice(1), task));
}

/**
 * Like `reconciled`, but a task that changes its role keeps its state. An active one becomes a standby at once, and a
 * standby stays until it becomes active.
 */
export function reconciledTasks(member: ConsumerMember, circumstances: ReconcileContext): ConsumerMember {
  const usual = reconciled(member, circumstances);
  const wasRevoking = !isEmptySet(member.revoking);
  if (usual === member && wasRevoking) return member;
  const standbysOf = (tasks: Assignment, active: Assignment): Assignment => {
    const holds = lookUpIn(active);
    return selectFrom(tasks, (key, task) => !isActiveKey(key) && holds(ACTIVE + key.slice(1), task));
  };
  const promoted = standbysOf(member.assigned, member.target);
  const demoted = selectFrom(standbysOf(member.target, member.assigned), circumstances.isFree);
  const swapped = update(member, (draft) => {
    draft.assigned = unionOf(without(member.assigned, promoted), demoted);
  });
  const next = reconciled(swapped, circumstances);
  const assigned = unionOf(next.assigned, without(promoted, standbysOf(promoted, next.assigned)));
  // As in Kafka, a second revocation in a row has an epoch of its own.
  const memberEpoch =
    wasRevoking && !isEmptySet(next.revoking)
      ? Math.min(member.memberEpoch + 1, circumstances.generation)
      : next.memberEpoch;
  const isSame =
    areSameSets(assigned, member.assigned) &&
    areSameSets(next.revoking, member.revoking) &&
    [memberEpoch, next.previousMemberEpoch].join() === [member.memberEpoch, member.previousMemberEpoch].join();
  if (isSame) return member;
  return update(next, (draft) => {
    draft.assigned = assigned;
    draft.memberEpoch = memberEpoch;
  });
}

function without(tasks: Assignment, others: Assignment): Assignment {
  const isOther = lookUpIn(others);
  return selectFrom(tasks, (key, task) => !isOther(key, task));
}
