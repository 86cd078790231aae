/** Says where open transactions hold back a group's messages, a message that a link names, or what a reset skips. */
import { describeHeldBack } from '../../base/text/held-back.ts';
import type { MovedOffset, PartitionOffsets } from '../../index.ts';
import { plural } from './numbers.ts';

export interface HeldPartition extends Pick<PartitionOffsets, 'partition' | 'lastStable'> {
  readonly topic: string;
}

const NAMED_TOPICS = 5;

/** A sentence for each topic. Null if no transaction is open in these partitions. */
export function describeHeldTopics(partitions: readonly HeldPartition[]): string | null {
  const held = partitions.filter(({ lastStable }) => lastStable !== undefined);
  const byTopic = [...Map.groupBy(held, ({ topic }) => topic)];
  const sentences = byTopic
    .slice(0, NAMED_TOPICS)
    .map(([topic, each]) => `In topic ${topic}, ${describeHeldBack(each)}.`);
  if (byTopic.length > NAMED_TOPICS)
    sentences.push(`Transactions are also open in ${plural(byTopic.length - NAMED_TOPICS, 'more topic')}.`);
  return sentences.join(' ') || null;
}

/** The partitions whose offset moves forward over a message that is held back. */
export function skippedBy(moved: readonly MovedOffset[], partitions: readonly HeldPartition[]): HeldPartition[] {
  const advanced = moved.filter(({ previous, offset }) => offset > (previous ?? 0));
  const offsets = new Map(advanced.map(({ topic, partition, offset }) => [`${topic}:${partition}`, offset]));
  return partitions.filter(
    ({ topic, partition, lastStable = Infinity }) => (offsets.get(`${topic}:${partition}`) ?? 0) > lastStable,
  );
}

/** Why a read has not returned the message at this place. */
export function whyMissing(partitions: readonly PartitionOffsets[], partition: number, offset: number): string {
  const holds = ({ lastStable = Infinity, end }: PartitionOffsets): boolean => offset >= lastStable && offset < end;
  const heldBack = describeHeldBack(partitions.filter((each) => each.partition === partition && holds(each)));
  return heldBack === null ? 'The topic does not have this message.' : `This message cannot be shown yet: ${heldBack}.`;
}
