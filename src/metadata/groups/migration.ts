/**
 * Translates subscriptions and assignments between the classic protocol and the consumer protocol, for groups that
 * migrate (`convert-group.ts`).
 */
import { has } from '../../base/versions/rules.ts';
import type { ReadableImage } from '../image.ts';
import { topicIdOf } from '../topic-id.ts';
import type { Assignment } from './assignors.ts';
import { readSubscription, writeAssignment, type Subscription } from './consumer-data.ts';
import { limitOf } from './group-input.ts';
import type { ConsumerMember, GroupMember, GroupProtocol } from './group-member.ts';
import type { SubscribedTopic } from './group-record.ts';
import { findReadTopic } from '../offsets-topic/state.ts';

/** Only groups with this type of protocol consist of consumers. */
export const CONSUMER_TYPE = 'consumer';

/**
 * Reads a member's subscription from its first protocol, since all have the same. Null if it cannot be read, or is too
 * large.
 */
export function subscriptionOf([first]: readonly GroupProtocol[], rules: number): Subscription | null {
  const subscription = readSubscription(first?.metadata ?? '');
  if (subscription === null) return null;
  const { topics, rackId = '' } = subscription;
  const fits =
    topics.length <= limitOf(rules, 'topics') && topics.every(({ length }) => length <= limitOf(rules, 'topic'));
  return fits && rackId.length <= limitOf(rules, 'name') ? subscription : null;
}

/** The part of a member's state that its subscription determines. */
export function consumerOf(
  { topics, rackId }: Subscription,
  rules: number,
): Pick<ConsumerMember, 'clientId' | 'rackId' | 'topics'> {
  const names = [...new Set(topics)].sort();
  const hasRack = rackId !== undefined && (rackId !== '' || !has(rules, 'kafkaProtocolChanges'));
  return { clientId: '', topics: names, ...(hasRack ? { rackId } : {}) };
}

/** Groups partitions by the ids of their topics, without those that do not exist. */
export function withIds(
  image: ReadableImage,
  byName: Assignment,
  isWanted: (partitionId: string) => boolean = () => true,
): Assignment {
  const topics = Object.entries(byName).flatMap(([name, numbers]) => {
    const info = findReadTopic(image, name)?.info;
    if (info === undefined) return [];
    const topicId = topicIdOf(info);
    const known = [...new Set(numbers)].filter((number) => number >= 0 && number < info.numPartitions);
    const wanted = known.filter((number) => isWanted(`${topicId}-${number}`)).sort((a, b) => a - b);
    return wanted.length === 0 ? [] : [[topicId, wanted] as const];
  });
  return Object.fromEntries(topics);
}

/** The encoded assignment for a classic protocol member. */
export function assignmentFor(
  subscribed: readonly SubscribedTopic[],
  { protocols }: Pick<GroupMember, 'protocols'>,
  partitions: Assignment,
): string {
  const byName = subscribed.flatMap(({ name, topicId }) => {
    const numbers = partitions[topicId];
    return numbers === undefined ? [] : [[name, numbers] as const];
  });
  return writeAssignment(Object.fromEntries(byName), protocols[0]?.metadata ?? '');
}
