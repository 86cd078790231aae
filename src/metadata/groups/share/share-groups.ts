/** The transitions of a share group (KIP-932) as functions from one group to the next. */
import type { ReadableImage } from '../../image.js';
import { nextEpoch } from '../consumer/consumer-groups.js';
import { subscribedTopicsOf } from '../consumer/subscriptions.js';
import { emptyGroup, type Condition, type Group } from '../group-record.js';
import type { MemberList } from '../member-list.js';

export const SHARE_CONDITIONS: readonly Condition[] = [
  [({ leader }) => leader === '', 'it has no leader'],
  [({ state }) => state === 'Empty' || state === 'Stable', 'it is Empty or Stable'],
  [
    ({ members, generation }) =>
      [...members].every(({ consumer }) => (consumer?.memberEpoch ?? Infinity) <= generation),
    'no member is ahead of it',
  ],
];

export function emptyShareGroup(groupId: string, timestamp: number): Group {
  const group = emptyGroup(groupId, timestamp);
  return Object.freeze({ ...group, type: 'share', protocolType: 'share', generation: 1, subscribed: [] });
}

/** Members leave or are removed. As in Kafka, their partitions are distributed at the next heartbeat. */
export function withoutSharers(image: ReadableImage, group: Group, ids: Iterable<string>, timestamp: number): Group {
  const members = group.members.without(ids).map((member) => ({ ...member, ready: false }));
  const next = {
    ...{ ...group, generation: nextEpoch(group), subscribed: subscribedTopicsOf(image, members) },
    assignmentEpoch: group.assignmentEpoch ?? group.generation,
  };
  return withMembers(next, members, timestamp);
}

function withMembers(group: Group, members: MemberList, timestamp: number): Group {
  const state = members.length === 0 ? 'Empty' : 'Stable';
  const stateSince = state === group.state ? group.stateSince : Math.max(group.stateSince, timestamp);
  return Object.freeze({ ...group, state, stateSince, members });
}
