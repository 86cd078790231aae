/**
 * The transitions of a streams group (KIP-1071) as functions from one group to the next. As under the consumer
 * protocol, each change begins a generation with a target for each member. The targets may follow later: after the
 * first delay, or at the next heartbeat after a member has left.
 */
import type { ReadableImage } from '../../image.js';
import { compareCodeUnits } from '../../code-units.js';
import { findReadTopic } from '../../offsets-topic/state.js';
import { topicIdOf } from '../../topic-id.js';
import { sharePartitions } from '../consumer/conditions.js';
import { isConsumer, nextEpoch } from '../consumer/consumer-groups.js';
import { hasReachedTarget } from '../consumer/reconciliation.js';
import type { GroupMember } from '../group-member.js';
import { emptyGroup, type Condition, type Group, type GroupState, type SubscribedTopic } from '../group-record.js';
import type { MemberList } from '../member-list.js';
import { NO_PARTITIONS } from '../partition-sets.js';
import { inputsOf, type StreamsState, type Topology } from './model.js';
import { assignTasks } from './task-assignor.js';
import { isActiveKey } from './tasks.js';

export type StreamsGroup = Group & Required<Pick<Group, 'streams' | 'subscribed'>>;

export const STREAMS_CONDITIONS: readonly Condition[] = [
  [({ leader }) => leader === '', 'it has no leader'],
  [(group) => isStreamsGroup(group) && group.state === stateOf(group), 'its state follows from its topics and members'],
  [({ members }) => !sharePartitions(members, isActiveKey), 'no task is active at two members'],
  [
    ({ members, generation }) =>
      [...members].every(({ consumer, streams }) => streams && (consumer?.memberEpoch ?? Infinity) <= generation),
    'no member is ahead of it',
  ],
];

export function isStreamsGroup(group: Group): group is StreamsGroup {
  return group.streams !== undefined && group.subscribed !== undefined;
}

export function emptyStreamsGroup(groupId: string, topology: Topology, timestamp: number): StreamsGroup {
  return {
    ...emptyGroup(groupId, timestamp),
    type: 'streams',
    protocolType: 'streams',
    protocol: 'sticky',
    generation: 1,
    subscribed: [],
    streams: { topology, isReady: false, changelogPartitions: 0, standbyReplicas: 0, endpointEpoch: 0 },
  };
}

/** The existing topics that tasks read, sorted by name. */
export function inputTopicsOf(image: ReadableImage, { subtopologies }: Topology): SubscribedTopic[] {
  return [...new Set(subtopologies.flatMap(inputsOf))].sort(compareCodeUnits).flatMap((name) => {
    const info = findReadTopic(image, name)?.info;
    return info === undefined ? [] : [{ name, topicId: topicIdOf(info), partitions: info.numPartitions }];
  });
}

export function withStreams(group: StreamsGroup, changes: Partial<StreamsState>): StreamsGroup {
  return { ...group, streams: { ...group.streams, ...changes } };
}

/** The targets stay those of an earlier generation until `withTargets`. */
export function withNextEpoch(group: StreamsGroup): StreamsGroup {
  const members = group.members.map((member) => (member.ready ? { ...member, ready: false } : member));
  const assignmentEpoch = group.assignmentEpoch ?? group.generation;
  return { ...group, generation: nextEpoch(group), assignmentEpoch, members };
}

/** `taskCounts`: by subtopology. Only a subtopology with a changelog is stateful, and so gets standby tasks. */
export function withTargets(
  { assignmentEpoch: _, ...group }: StreamsGroup,
  taskCounts: readonly number[],
): StreamsGroup {
  const { delayedUntil: _ended, ...streams } = group.streams;
  const demand = streams.topology.subtopologies.map(({ stateChangelogTopics }, position) => ({
    tasks: taskCounts[position] ?? 0,
    standbys: stateChangelogTopics.length > 0 ? streams.standbyReplicas : 0,
  }));
  const workers = Array.from(group.members, ({ memberId, streams: own, consumer }) => ({
    memberId,
    processId: own?.processId ?? '',
    takesAll: own?.takesAll === true,
    former: consumer?.assigned ?? NO_PARTITIONS,
  }));
  const targets = assignTasks(workers, demand);
  const members = group.members.map((member) => {
    if (!isConsumer(member)) return member;
    const consumer = { ...member.consumer, target: targets.get(member.memberId) ?? NO_PARTITIONS };
    return { ...member, consumer, ready: hasReachedTarget(consumer, group.generation) };
  });
  return { ...group, streams, members };
}

/** Adds the member, or replaces the one with the id `replacedId`. */
export function withMember(group: StreamsGroup, member: GroupMember, replacedId = member.memberId): StreamsGroup {
  const ready = isConsumer(member) && hasReachedTarget(member.consumer, group.generation);
  return { ...group, members: group.members.with({ ...member, ready }, replacedId) };
}

/** Members leave or are removed. An empty group keeps its topology, and forgets a demand to shut down. */
export function withoutStreamsMembers(_: ReadableImage, group: Group, ids: Iterable<string>, timestamp: number): Group {
  if (!isStreamsGroup(group)) return group;
  const members: MemberList = group.members.without(ids);
  const next = withNextEpoch({ ...group, members });
  if (members.length > 0) return finished(next, timestamp);
  const { shutdownBy: _over, ...streams } = next.streams;
  return finished(withTargets({ ...next, streams, subscribed: [] }, []), timestamp);
}

/** The last step of each change. */
export function finished(group: StreamsGroup, timestamp: number): StreamsGroup {
  const state = stateOf(group);
  const stateSince = state === group.state ? group.stateSince : Math.max(group.stateSince, timestamp);
  return Object.freeze({ ...group, state, stateSince, streams: Object.freeze(group.streams) });
}

function stateOf({ members, streams }: StreamsGroup): GroupState {
  if (members.length === 0) return 'Empty';
  if (!streams.isReady) return 'NotReady';
  return members.unready === 0 ? 'Stable' : 'Reconciling';
}
