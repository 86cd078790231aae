/**
 * `streams_group_heartbeat`, by the rules of Kafka's StreamsGroupHeartbeat (KIP-1071). Members are found, fenced and
 * replaced as under the consumer protocol.
 */
import { rejected, type OperationResult } from '../../operation-result.ts';
import type { ReadableImage } from '../../image.ts';
import { MAX_GENERATION } from '../../limits.ts';
import { findReadTopic } from '../../offsets-topic/state.ts';
import type { Refusal } from '../../partitions/assignment.ts';
import type { Consumer } from '../consumer/consumer-groups.ts';
import { beginEpochWithoutTargets, putConsumer } from '../consumer/transitions.ts';
import { changed, findMember, pausedMember, refuseBeat, refuseTakenId } from '../consumer/consumer-heartbeat.ts';
import { LEAVES } from '../consumer/consumer-input.ts';
import { areSameTopics } from '../consumer/subscriptions.ts';
import { groupNotFound, unknownMember } from '../group-input.ts';
import type { Group } from '../group-record.ts';
import { refuseType } from '../group-types.ts';
import { areSameSets, NO_PARTITIONS } from '../partition-sets.ts';
import { hostsOf, statusesOf } from './described.ts';
import type { StreamsHeartbeatAnswer, Topology } from './model.ts';
import { assignTargets, emptyStreamsGroup, inputTopicsOf, isStreamsGroup } from './streams-groups.ts';
import { updateStreamsState, withoutStreamsMembers, type StreamsGroup } from './streams-groups.ts';
import { NEW_STREAMS_MEMBER, type StreamsBeat } from './streams-input.ts';
import { assignmentOf, freeTasksFor, reconciledTasks, tasksOf } from './tasks.ts';
import { planTopics, type TopicPlan } from './topic-plan.ts';
import { update, type Draft } from '../../update.ts';

interface Result {
  readonly group: Group;
  readonly answer: StreamsHeartbeatAnswer;
}

interface Context {
  readonly image: ReadableImage;
  readonly group: StreamsGroup;
  readonly beat: StreamsBeat;
  /** The member's previous state. Undefined for a new member. */
  readonly before: Consumer | undefined;
  readonly timestamp: number;
}

export function applyStreamsHeartbeat(
  image: ReadableImage,
  known: Group | undefined,
  given: StreamsBeat,
  timestamp: number,
): OperationResult<Result> {
  const found = groupFor(known, given, timestamp);
  if ('error' in found) return found;
  const group = found.value;
  const beat = { ...given, owned: given.tasks && assignmentOf(group.streams.topology, given.tasks) };
  const before = findMember(group, beat, image.rules);
  const refusal =
    refuseTakenId(image, group, beat, before) ??
    refuseBeat(image, group, beat, before) ??
    refuseTopology(group.streams.topology, beat.topology);
  if (refusal !== undefined) return refusal;
  const context = { image, group, beat, before, timestamp };
  if (beat.memberEpoch < 0) return { value: left(context) };
  const plan = planTopics(group.streams.topology, (name) => findReadTopic(image, name)?.info.numPartitions);
  if ('error' in plan) return plan;
  return refuseTasks(context, plan.value) ?? { value: stayed(context, plan.value, known) };
}

/** The first member creates the group, or takes over an empty classic one with its offsets. */
function groupFor(known: Group | undefined, beat: StreamsBeat, timestamp: number): OperationResult<StreamsGroup> {
  const { groupId, memberId, memberEpoch, topology } = beat;
  if (known !== undefined && isStreamsGroup(known)) return { value: known };
  const refusal = refuseType(known, 'streams');
  if (refusal !== undefined) return refusal;
  if (topology !== null) return { value: emptyStreamsGroup(groupId, topology, timestamp) };
  // A reset deletes groups that have members. Clients join again after UnknownMember, but give up after GroupNotFound.
  return memberEpoch > 0 ? unknownMember(groupId, memberId) : groupNotFound(groupId);
}

/** Checks a member's topology. A member with an older one may join, and gets a status that says so. */
function refuseTopology(known: Topology, given: Topology | null): Refusal {
  if (given === null || given.epoch < known.epoch || isSame(known, given)) return undefined;
  return rejected('InvalidArgument', 'Topology updates are not supported yet.');
}

function refuseTasks({ group, beat: { tasks } }: Context, { taskCounts, problem }: TopicPlan): Refusal {
  if (tasks === null || problem !== undefined) return undefined;
  const counts = new Map(group.streams.topology.subtopologies.map((each, at) => [each.subtopologyId, taskCounts[at]]));
  for (const { subtopologyId: id, partitions } of [...tasks.activeTasks, ...tasks.standbyTasks, ...tasks.warmupTasks]) {
    const count = counts.get(id);
    if (count === undefined) return rejected('InvalidArgument', `Subtopology ${id} does not exist in the topology.`);
    const wrong = partitions.find((task) => task < 0 || task >= count);
    if (wrong === undefined) continue;
    const limit = `Number of tasks for this subtopology: ${count}`;
    return rejected('InvalidArgument', `Task ${wrong} for subtopology ${id} is invalid. ${limit}`);
  }
  return undefined;
}

function left({ image, group: known, beat, before, timestamp }: Context): Result {
  const { memberId, memberEpoch } = beat;
  const result = { memberEpoch, tasks: null, status: [], missingTopics: [], endpointEpoch: 0, hosts: null };
  const group = withShutdown(known, beat);
  if (memberEpoch === LEAVES || before === undefined)
    return { group: withoutStreamsMembers(image, group, [memberId], timestamp), answer: result };
  const paused = update(group, (next) => {
    putConsumer(next, pausedMember(before, image.rules));
    updateStreamsState(next, timestamp);
  });
  return { group: paused, answer: result };
}

/** As in Kafka, a group does not remember the hosts' epoch or a shutdown from the heartbeat that creates it. */
function stayed(context: Context, plan: TopicPlan, known: Group | undefined): Result {
  const { beat, before, timestamp } = context;
  const existed = known === context.group;
  const moved = update(context.group, (next) => {
    applyChanges(next, context, plan);
    updateAssignment(next, context, plan);
    reconcile(next, context);
    updateStreamsState(next, timestamp);
  });
  const member = moved.members.find(beat.memberId) as Consumer;
  const { hasNewTasks, hasNewHosts } = differences(before, member);
  const { topology, endpointEpoch: formerEpoch } = moved.streams;
  const endpointEpoch = hasNewHosts ? (formerEpoch % MAX_GENERATION) + 1 : formerEpoch;
  let group = existed ? withShutdown(moved, beat) : moved;
  if (existed && hasNewHosts) {
    group = update(group, ({ streams }) => {
      streams.endpointEpoch = endpointEpoch;
    });
  }
  const result = {
    memberEpoch: member.consumer.memberEpoch,
    tasks: beat.memberEpoch === 0 || hasNewTasks ? tasksOf(topology, member.consumer.assigned) : null,
    status: statusesOf(withShutdown(group, beat), member, plan, beat.requiredTags),
    missingTopics: plan.missingTopics,
    endpointEpoch: known === undefined ? 0 : endpointEpoch,
    hosts: endpointEpoch === beat.endpointEpoch ? null : hostsOf(group),
  };
  return { group, answer: result };
}

function differences(before: Consumer | undefined, member: Consumer): { hasNewTasks: boolean; hasNewHosts: boolean } {
  const hasNewTasks = !areSameSets(member.consumer.assigned, before?.consumer.assigned ?? NO_PARTITIONS);
  const endpoint = member.streams?.userEndpoint;
  const hasNewHosts = !isSame(endpoint, before?.streams?.userEndpoint) || (hasNewTasks && endpoint !== undefined);
  return { hasNewTasks, hasNewHosts };
}

/** Begins a generation if the member, the topics or the number of standbys have changed. */
function applyChanges(
  next: Draft<StreamsGroup>,
  { image, group, beat, before }: Context,
  { problem }: TopicPlan,
): void {
  const member = changedMember(beat, before, image.rules);
  if (member !== before) putConsumer(next, member, before?.memberId);
  const { topology, isReady, standbyReplicas, changelogPartitions } = group.streams;
  const subscribed = inputTopicsOf(image, topology);
  const now = {
    isReady: problem === undefined,
    standbyReplicas: beat.standbyReplicas ?? standbyReplicas,
    changelogPartitions: topology.subtopologies
      .flatMap(({ stateChangelogTopics }) => stateChangelogTopics)
      .reduce((sum, { name }) => sum + (findReadTopic(image, name)?.info.numPartitions ?? 0), 0),
  };
  const isAsBefore =
    before !== undefined &&
    isSame(traitsOf(before, beat), traitsOf(member, beat)) &&
    isSame(now, { isReady, standbyReplicas, changelogPartitions }) &&
    areSameTopics(subscribed, group.subscribed);
  if (isAsBefore) return;
  next.subscribed = subscribed;
  Object.assign(next.streams, now);
  beginEpochWithoutTargets(next);
}

/**
 * Returns the same member if the heartbeat changes nothing. A member that joins without an endpoint loses its previous
 * one.
 */
function changedMember(beat: StreamsBeat, before: Consumer | undefined, rules: number): Consumer {
  const member = changed(beat, before, rules);
  const known = member.streams ?? NEW_STREAMS_MEMBER;
  const streams = update(known, (next) => {
    if (beat.memberEpoch === 0 && beat.member.userEndpoint === undefined) delete next.userEndpoint;
    Object.assign(next, beat.member);
  });
  if (member.streams !== undefined && isSame(streams, known)) return member;
  return update(member, (next) => {
    next.streams = streams;
  });
}

/**
 * The member properties whose change begins a generation. A static member has fewer, so that it can restart without a
 * rebalance.
 */
function traitsOf(member: Consumer, { instanceId }: StreamsBeat): unknown {
  const { client, rebalanceTimeoutMs, consumer, streams = NEW_STREAMS_MEMBER } = member;
  const { topologyEpoch, processId, clientTags, userEndpoint, takesAll } = streams;
  const always = [topologyEpoch, processId, clientTags, takesAll, consumer.rackId];
  return instanceId === undefined ? [...always, userEndpoint, client, rebalanceTimeoutMs] : always;
}

/**
 * Updates the assignment. The first member of an empty group starts a delay, in which others can join before any task
 * is assigned.
 */
function updateAssignment(group: Draft<StreamsGroup>, context: Context, { taskCounts }: TopicPlan): void {
  const { beat, timestamp } = context;
  if (context.group.members.length === 0 && beat.firstDelayMs > 0)
    group.streams.delayedUntil = Math.min(timestamp + beat.firstDelayMs, Number.MAX_SAFE_INTEGER);
  else if (group.assignmentEpoch !== undefined && timestamp >= (group.streams.delayedUntil ?? 0))
    assignTargets(group, taskCounts);
}

function reconcile(group: Draft<StreamsGroup>, { beat, image }: Context): void {
  const member = group.members.find(beat.memberId) as Consumer;
  if (member.ready) return;
  const consumer = reconciledTasks(member.consumer, {
    generation: group.assignmentEpoch ?? group.generation,
    owned: beat.owned,
    rules: image.rules,
    newTopicIds: null,
    isFree: freeTasksFor(group.members, member),
  });
  const moved = update(member, (next) => {
    next.consumer = consumer;
  });
  if (moved !== member) putConsumer(group, moved);
}

function withShutdown(group: StreamsGroup, { shutsDown, memberId }: StreamsBeat): StreamsGroup {
  if (!shutsDown) return group;
  return update(group, ({ streams }) => {
    streams.shutdownBy ??= memberId;
  });
}

/** Compares values that the same reader has built, so their fields are in the same order. */
function isSame(one: unknown, other: unknown): boolean {
  return one === other || JSON.stringify(one) === JSON.stringify(other);
}
