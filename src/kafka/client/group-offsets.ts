/** Reads and writes the committed offsets of consumer groups. */
import { listGroups, offsetCommit, offsetFetch } from '../protocol/schemas/groups.js';
import { ErrorCode } from '../protocol/error-codes.js';
import { NO_UUID } from '../protocol/fields.js';
import type { KafkaClient, Place } from './client.js';

export interface CommittedOffset extends Place {
  readonly offset: number;
  readonly metadata: string | null;
}

/** The types of groups that commit offsets. Those without members may have none. */
const CONSUMERS: ReadonlySet<string> = new Set(['consumer', '']);

/** The names of all groups that can have committed offsets. `brokers`: ids. Each broker knows those it coordinates. */
export async function findGroups(client: KafkaClient, brokers: readonly number[]): Promise<string[]> {
  const names = new Set<string>();
  for (const broker of brokers) {
    const ask = () => client.ask(broker, listGroups, { statesFilter: [], typesFilter: [] });
    const { groups } = await client.askAny(`the groups of broker ${broker}`, ask);
    for (const { groupId, protocolType } of groups) if (CONSUMERS.has(protocolType)) names.add(groupId);
  }
  return [...names].sort();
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

/** For a group without members. Rejects with a `KafkaError` if it has any. */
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
    const answer = await client.ask(coordinator, offsetCommit, { groupId, topics });
    const codes = answer.topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode));
    return { errorCode: codes.find((code) => code !== ErrorCode.NONE) ?? ErrorCode.NONE };
  });
}
