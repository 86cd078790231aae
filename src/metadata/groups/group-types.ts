/** The type-specific behaviour that the operations shared by all groups need. */
import { rejected } from '../operation-result.ts';
import type { ReadableImage } from '../image.ts';
import type { Refusal } from '../partitions/assignment.ts';
import { CLASSIC_CONDITIONS } from './classic/conditions.ts';
import { withoutMembers } from './classic/rebalance.ts';
import { CONSUMER_CONDITIONS } from './consumer/conditions.ts';
import { withoutConsumers } from './consumer/transitions.ts';
import type { Condition, Group, GroupType } from './group-record.ts';
import { SHARE_CONDITIONS, withoutShareMembers } from './share/share-groups.ts';
import { STREAMS_CONDITIONS, withoutStreamsMembers } from './streams/streams-groups.ts';

interface Row {
  readonly conditions: readonly Condition[];
  readonly withoutMembers: (image: ReadableImage, group: Group, ids: Iterable<string>, timestamp: number) => Group;
  /** The other group types that members of this type may join, and those that they may take over when empty. */
  readonly joins: readonly GroupType[];
  readonly replaces: readonly GroupType[];
}

export const GROUP_TYPES: Readonly<Record<GroupType, Row>> = {
  classic: {
    conditions: CLASSIC_CONDITIONS,
    withoutMembers: (_, group, ids, timestamp) => withoutMembers(group, ids, timestamp),
    joins: ['consumer'],
    replaces: ['streams'],
  },
  consumer: { conditions: CONSUMER_CONDITIONS, withoutMembers: withoutConsumers, joins: ['classic'], replaces: [] },
  share: { conditions: SHARE_CONDITIONS, withoutMembers: withoutShareMembers, joins: [], replaces: [] },
  streams: { conditions: STREAMS_CONDITIONS, withoutMembers: withoutStreamsMembers, joins: [], replaces: ['classic'] },
};

export const GROUP_TYPE_NAMES = Object.keys(GROUP_TYPES) as GroupType[];

/** Returns the group after members have left or were removed. */
export function withoutLeavers(image: ReadableImage, group: Group, ids: Iterable<string>, timestamp: number): Group {
  return GROUP_TYPES[group.type].withoutMembers(image, group, ids, timestamp);
}

/** All types share one space of ids. `wanted`: the type of the member that joins. */
export function refuseType(known: Group | undefined, wanted: GroupType): Refusal {
  const { joins, replaces } = GROUP_TYPES[wanted];
  if (known === undefined || known.type === wanted || joins.includes(known.type)) return undefined;
  if (known.state === 'Empty' && replaces.includes(known.type)) return undefined;
  const { error } = rejected(
    'GroupNotFound',
    `Group "${known.groupId}" is a ${known.type} group, not a ${wanted} group.`,
  );
  return { error: { ...error, details: { type: known.type } } };
}
