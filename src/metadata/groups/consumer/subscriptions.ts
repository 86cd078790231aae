/** The topics that members of the consumer protocol subscribe to, by name or by a regular expression. */
import { compareCodeUnits } from '../../code-units.ts';
import type { Image, ReadableImage } from '../../image.ts';
import { eachTopicRecord, isDraft } from '../../image.ts';
import type { TopicInfo } from '../../model.ts';
import { topicIdOf } from '../../topic-id.ts';
import type { ConsumerMember } from '../group-member.ts';
import type { SubscribedTopic } from '../group-record.ts';
import type { MemberList } from '../member-list.ts';
import { topicPattern, type TopicPattern } from './topic-pattern.ts';
import { findReadTopic } from '../../offsets-topic/state.ts';

interface Wanted {
  readonly names: ReadonlySet<string>;
  readonly patterns: readonly TopicPattern[];
  readonly rules: number;
  /** The other topics that the patterns match. */
  readonly matched: WeakMap<Image['topics'], readonly SubscribedTopic[]>;
}

/** Caches the subscriptions per member list, which is immutable. */
const known = new WeakMap<MemberList, Wanted>();

/** The subscribed topics that exist, sorted by name. */
export function subscribedTopicsOf(image: ReadableImage, members: MemberList): SubscribedTopic[] {
  let wanted = known.get(members);
  if (wanted?.rules !== image.rules) {
    wanted = wantedBy(members, image.rules);
    known.set(members, wanted);
  }
  const { names, patterns } = wanted;
  const topics: SubscribedTopic[] = [];
  for (const name of names) {
    const record = findReadTopic(image, name);
    if (record !== undefined) topics.push(subscribed(record.info));
  }
  if (patterns.length > 0) for (const topic of matchedBy(wanted, image)) topics.push(topic);
  return topics.sort((a, b) => compareCodeUnits(a.name, b.name));
}

/**
 * The topics that the patterns match. The result is cached, since most heartbeats see the same topics as the one
 * before.
 */
function matchedBy({ names, patterns, matched }: Wanted, image: ReadableImage): readonly SubscribedTopic[] {
  const search = (): SubscribedTopic[] =>
    Array.from(eachTopicRecord(image), ({ info }) => info)
      .filter(({ name }) => !names.has(name) && patterns.some((pattern) => pattern.matches(name)))
      .map(subscribed);
  if (isDraft(image)) return search();
  return matched.getOrInsertComputed(image.topics, search);
}

function wantedBy(members: MemberList, rules: number): Wanted {
  const names = new Set<string>();
  const patterns = new Set<string>();
  for (const { consumer } of members) {
    for (const name of [...(consumer?.topics ?? []), ...(consumer?.permitted ?? [])]) names.add(name);
    if (consumer?.pattern !== undefined && consumer.permitted === undefined) patterns.add(consumer.pattern);
  }
  return { names, patterns: [...patterns].map((text) => topicPattern(text, rules)), rules, matched: new WeakMap() };
}

function subscribed(info: Readonly<TopicInfo>): SubscribedTopic {
  return { name: info.name, topicId: topicIdOf(info), partitions: info.numPartitions };
}

export function areSameTopics(one: readonly SubscribedTopic[], other: readonly SubscribedTopic[]): boolean {
  return (
    one.length === other.length &&
    one.every(
      ({ topicId, partitions }, index) => topicId === other[index]?.topicId && partitions === other[index].partitions,
    )
  );
}

/** The ids of the topics that one member subscribes to. */
export function topicIdsFor(
  { topics, pattern, permitted }: ConsumerMember,
  subscribedTopics: readonly SubscribedTopic[],
  rules: number,
): string[] {
  const names = new Set([...topics, ...(permitted ?? [])]);
  const matching = pattern === undefined || permitted !== undefined ? undefined : topicPattern(pattern, rules);
  const isWanted = ({ name }: SubscribedTopic): boolean => names.has(name) || matching?.matches(name) === true;
  return subscribedTopics.filter(isWanted).map(({ topicId }) => topicId);
}

export function hasSameSubscription(one: ConsumerMember, other: ConsumerMember): boolean {
  return (
    one.pattern === other.pattern &&
    areSameNames(one.topics, other.topics) &&
    areSameNames(one.permitted, other.permitted)
  );
}

export function areSameNames(one: readonly string[] | undefined, other: readonly string[] | undefined): boolean {
  return one?.length === other?.length && (one ?? []).every((name, at) => name === other?.[at]);
}
