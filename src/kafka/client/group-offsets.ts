/** Finds and describes consumer groups, and reads and writes their committed offsets. */
import {
  consumerGroupDescribe,
  describeGroups,
  listGroups,
  offsetCommit,
  offsetFetch,
} from '../protocol/schemas/groups.ts';
import { streamsGroupDescribe } from '../protocol/schemas/streams-groups.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { NO_UUID } from '../protocol/fields.ts';
import { shareGroupDescribe } from '../protocol/schemas/share-groups.ts';
import type { KafkaClient, TopicPartition } from './client.ts';

export interface CommittedOffset extends TopicPartition {
  readonly offset: number;
  readonly metadata: string | null;
}

/** The protocol types of groups that have offsets. A group without members may have no protocol type. */
const CONSUMERS: ReadonlySet<string> = new Set(['consumer', '', 'share', 'streams']);

/**
 * Errors that mean that the group does not exist. The second comes from brokers with the consumer protocol disabled.
 */
const NO_GROUP: ReadonlySet<number> = new Set([ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.UNSUPPORTED_VERSION]);

/** The protocol types of all groups that can have offsets, by name. `brokers`: ids. Each knows those it coordinates. */
export async function findGroups(client: KafkaClient, brokers: readonly number[]): Promise<Map<string, string>> {
  const types = new Map<string, string>();
  for (const broker of brokers) {
    const ask = () => client.ask(broker, listGroups, { statesFilter: [], typesFilter: [] });
    const { groups } = await client.askAny(`the groups of broker ${broker}`, ask);
    for (const { groupId, protocolType } of groups) if (CONSUMERS.has(protocolType)) types.set(groupId, protocolType);
  }
  return new Map([...types].sort(([one], [other]) => (one < other ? -1 : 1)));
}

/** Null: there is no such group of the classic protocol. */
export async function describeClassicGroup(client: KafkaClient, groupId: string) {
  return describeOne(client, groupId, (coordinator) => client.ask(coordinator, describeGroups, { groups: [groupId] }));
}

/** Null: there is no such group of the consumer protocol (KIP-848). */
export async function describeConsumerGroup(client: KafkaClient, groupId: string) {
  const request = { groupIds: [groupId], includeAuthorizedOperations: false };
  return describeOne(client, groupId, (coordinator) => client.ask(coordinator, consumerGroupDescribe, request));
}

/** Null: there is no such share group. */
export async function describeShareGroup(client: KafkaClient, groupId: string) {
  const request = { groupIds: [groupId], includeAuthorizedOperations: false };
  return describeOne(client, groupId, (coordinator) => client.ask(coordinator, shareGroupDescribe, request));
}

/** Null: there is no such streams group (KIP-1071). */
export async function describeStreamsGroup(client: KafkaClient, groupId: string) {
  const request = { groupIds: [groupId], includeAuthorizedOperations: false };
  return describeOne(client, groupId, (coordinator) => client.ask(coordinator, streamsGroupDescribe, request));
}

async function describeOne<Group extends { readonly errorCode: number; readonly groupState: string }>(
  client: KafkaClient,
  groupId: string,
  ask: (coordinator: number) => Promise<{ readonly groups: readonly Group[] }>,
): Promise<Group | null> {
  const { group } = await client.askCoordinator(groupId, async (coordinator) => {
    const [found] = (await ask(coordinator)).groups;
    const isMissing = found === undefined || found.groupState === 'Dead' || NO_GROUP.has(found.errorCode);
    return isMissing ? { errorCode: ErrorCode.NONE, group: null } : { errorCode: found.errorCode, group: found };
  });
  return group;
}

export async function readOffsets(client: KafkaClient, groupId: string): Promise<CommittedOffset[]> {
  const request = { groupId, topics: null, groups: [] };
  const { topics } = await client.askCoordinator(groupId, (coordinator) =>
    client.ask(coordinator, offsetFetch, request),
  );
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, committedOffset, metadata }) => {
      return { topic: name, partition: partitionIndex, offset: committedOffset, metadata };
    }),
  );
}

/** Commits offsets for a group without members. Rejects with a `KafkaError` if it has any. */
export async function commitOffsets(
  client: KafkaClient,
  groupId: string,
  offsets: readonly CommittedOffset[],
): Promise<void> {
  const byTopic = new Map<string, CommittedOffset[]>();
  for (const each of offsets) {
    const others = byTopic.get(each.topic);
    if (others === undefined) byTopic.set(each.topic, [each]);
    else others.push(each);
  }
  const topics = Array.from(byTopic, ([name, own]) => {
    const partitions = own.map(({ partition, offset, metadata }) => {
      return { partitionIndex: partition, committedOffset: offset, committedMetadata: metadata };
    });
    return { name, topicId: NO_UUID, partitions };
  });
  await client.askCoordinator(groupId, async (coordinator) => {
    const response = await client.ask(coordinator, offsetCommit, { groupId, topics });
    const codes = response.topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode));
    return { errorCode: codes.find((code) => code !== ErrorCode.NONE) ?? ErrorCode.NONE };
  });
}
