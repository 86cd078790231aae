/**
 * The transitions of a streams group (KIP-1071). As under the consumer protocol, each change begins a generation with a
 * target for each member. The targets may follow later: after the first delay, or at the next heartbeat after a member
 * has left.
 */
import type { ReadableImage } from '../../image.ts';
import { compareCodeUnits } from '../../code-units.ts';
import { findReadTopic } from '../../offsets-topic/state.ts';
import { topicIdOf } from '../../topic-id.ts';
import { NO_MEMBER_AHEAD, sharePartitions } from '../consumer/conditions.ts';
import { beginEpochWithoutTargets, setTargets } from '../consumer/transitions.ts';
import type { Condition, Group, GroupState, SubscribedTopic } from '../group-record.ts';
import { emptyGroup, setState } from '../group-changes.ts';
import { NO_PARTITIONS } from '../partition-sets.ts';
import { inputsOf, type Topology } from './model.ts';
import { assignTasks } from './task-assignor.ts';
import { isActiveKey } from './tasks.ts';
import { update, type Draft } from '../../update.ts';

export type StreamsGroup = Group & Required<Pick<Group, 'streams' | 'subscribed'>>;

export const STREAMS_CONDITIONS: readonly Condition[] = [
  [({ leader }) => leader === '', 'it has no leader'],
  [(group) => isStreamsGroup(group) && group.state === stateOf(group), 'its state follows from its topics and members'],
  [({ members }) => !sharePartitions(members, isActiveKey), 'no task is active at two members'],
  [({ members }) => [...members].every(({ streams }) => streams !== undefined), 'its members are streams clients'],
  NO_MEMBER_AHEAD,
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

/** `taskCounts`: by subtopology. Only a subtopology with a changelog is stateful, and so gets standby tasks. */
export function assignTargets(group: Draft<StreamsGroup>, taskCounts: readonly number[]): void {
  const { streams } = group;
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
  setTargets(group, ({ memberId }) => targets.get(memberId));
  delete streams.delayedUntil;
}

/** Members leave or are removed. An empty group keeps its topology, and forgets a demand to shut down. */
export function withoutStreamsMembers(_: ReadableImage, group: Group, ids: Iterable<string>, timestamp: number): Group {
  if (!isStreamsGroup(group)) return group;
  return update(group, (next) => {
    next.members = group.members.without(ids);
    beginEpochWithoutTargets(next);
    if (next.members.length === 0) {
      next.subscribed = [];
      delete next.streams.shutdownBy;
      assignTargets(next, []);
    }
    updateStreamsState(next, timestamp);
  });
}

/** The last step of each change. */
export function updateStreamsState(group: Draft<StreamsGroup>, timestamp: number): void {
  setState(group, stateOf(group), timestamp);
}

function stateOf({ members, streams }: StreamsGroup): GroupState {
  if (members.length === 0) return 'Empty';
  if (!streams.isReady) return 'NotReady';
  return members.unready === 0 ? 'Stable' : 'Reconciling';
}
