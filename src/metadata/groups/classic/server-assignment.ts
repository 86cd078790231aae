/**
 * Lets the server assign partitions in a classic group, as KIP-848 does in the new protocol. Members join with the
 * protocol `range` or `uniform` and the metadata `{"topics":["orders"]}`, and the leader syncs without assignments.
 * Each member then receives `{"partitions":{"orders":[0,1]}}`. Clients may use other metadata, but must then assign
 * partitions themselves.
 */
import { canonicalJson } from '../../../consensus/state-machine/canonical-json.ts';
import { has } from '../../../base/versions/rules.ts';
import { rejected, type OperationResult } from '../../operation-result.ts';
import { MAX_ASSIGNED_PARTITIONS } from '../../limits.ts';
import { assignRange, assignUniform, type PartitionCount, type Subscriber } from '../assignors.ts';
import { partitionsInJson, topicsInBytes, topicsInJson } from '../consumer-data.ts';
import { metadataOf } from '../group-member.ts';
import { hasEpochs, type Group } from '../group-record.ts';

const ASSIGNORS = new Map([
  ['range', assignRange],
  ['uniform', assignUniform],
]);

/** Returns the assignments by member. Empty for other protocols, under which Kafka assigns nothing either. */
export function assignByServer(
  group: Group,
  partitionsOf: PartitionCount,
): OperationResult<ReadonlyMap<string, string>> {
  const assign = ASSIGNORS.get(group.protocol);
  if (assign === undefined) return { value: new Map() };
  const subscribers: Subscriber[] = [];
  for (const member of group.members) {
    const topics = topicsInJson(metadataOf(member, group.protocol));
    if (topics === null) {
      return rejected(
        'InvalidArgument',
        `The metadata of member "${member.memberId}" for protocol "${group.protocol}" must be {"topics":[…]} if the leader sends no assignments.`,
      );
    }
    subscribers.push({ memberId: member.memberId, topics, owned: partitionsInJson(member.assignment) ?? {} });
  }
  const topics = new Set(subscribers.flatMap((subscriber) => subscriber.topics));
  const total = [...topics].reduce((sum, topic) => sum + (partitionsOf(topic) ?? 0), 0);
  if (total > MAX_ASSIGNED_PARTITIONS) {
    return rejected(
      'InvalidArgument',
      `The store can assign at most ${MAX_ASSIGNED_PARTITIONS} partitions at once, but group "${group.groupId}" subscribes to ${total}.`,
    );
  }
  const assigned = [...assign(subscribers, partitionsOf)];
  return { value: new Map(assigned.map(([memberId, partitions]) => [memberId, canonicalJson({ partitions })])) };
}

/**
 * The topics that any member subscribes to. Null if the metadata cannot be read. Kafka's format can be read since
 * version 5 of the rules.
 */
export function subscribedTopics(group: Group, rules: number): ReadonlySet<string> | null {
  if (hasEpochs(group)) return new Set(group.subscribed.map(({ name }) => name));
  const { protocol, members } = group;
  const all = new Set<string>();
  for (const member of members) {
    const topics = topicsIn(metadataOf(member, protocol), protocol, rules);
    if (topics === null) return null;
    for (const topic of topics) all.add(topic);
  }
  return all;
}

/** The topics in a member's subscription. Null if it cannot be read. */
export function topicsIn(metadata: string, protocol: string, rules: number): readonly string[] | null {
  const ofServer = ASSIGNORS.has(protocol) ? topicsInJson(metadata) : null;
  return ofServer ?? (has(rules, 'offsetDeletion') ? topicsInBytes(metadata) : null);
}
