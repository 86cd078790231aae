/** Reads and sets the start offsets of share groups. Only for clusters that know these requests. */
import { ErrorCode } from '../protocol/error-codes.ts';
import { alterShareGroupOffsets, describeShareGroupOffsets } from '../protocol/schemas/share-records.ts';
import type { KafkaClient } from './client.ts';
import type { CommittedOffset } from './group-offsets.ts';

/** Leaves out the partitions that the group has not fetched yet. */
export async function readStartOffsets(client: KafkaClient, groupId: string): Promise<CommittedOffset[]> {
  const { topics } = await client.askCoordinator(groupId, async (coordinator) => {
    const { groups } = await client.ask(coordinator, describeShareGroupOffsets, {
      groups: [{ groupId, topics: null }],
    });
    return { errorCode: groups[0]?.errorCode ?? ErrorCode.NONE, topics: groups[0]?.topics ?? [] };
  });
  return topics.flatMap(({ topicName: topic, partitions }) =>
    partitions
      .filter(({ startOffset }) => startOffset >= 0)
      .map(({ partitionIndex: partition, startOffset: offset }) => ({ topic, partition, offset, metadata: null })),
  );
}

/** Sets the start offsets of a group without members. Rejects with a `KafkaError` if it has any. */
export async function setStartOffsets(
  client: KafkaClient,
  groupId: string,
  offsets: readonly CommittedOffset[],
): Promise<void> {
  const topics = Array.from(new Set(offsets.map(({ topic }) => topic)), (topicName) => {
    const own = offsets.filter(({ topic }) => topic === topicName);
    return {
      topicName,
      partitions: own.map(({ partition, offset }) => ({ partitionIndex: partition, startOffset: offset })),
    };
  });
  await client.askCoordinator(groupId, async (coordinator) => {
    const response = await client.ask(coordinator, alterShareGroupOffsets, { groupId, topics });
    const all = [response, ...response.responses.flatMap(({ partitions }) => partitions)];
    return { errorCode: all.find(({ errorCode }) => errorCode !== ErrorCode.NONE)?.errorCode ?? ErrorCode.NONE };
  });
}
