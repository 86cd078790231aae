/** `waitForGroup()` and `waitForConsumers()`, for any cluster. Loaded by the first call. */
import { invalid } from '../../../base/errors/errors.ts';
import type { FoundTopic, KafkaClient } from '../../../kafka/client/client.ts';
import { unlessGone } from '../../../kafka/client/collecting.ts';
import { findEnd, findStart, hasBlockedMessages, readPartition } from '../../../kafka/client/reading.ts';
import { MAX_GROUP_MEMBERS } from '../../../metadata/limits.ts';
import { partitionId } from '../../../metadata/model.ts';
import { CLIENT_WAIT_TIMEOUT_MS } from '../../../base/time/default-timeouts.ts';
import { performance } from '../../../base/time/real-time.ts';
import { readOptions } from '../../../consensus/client/options.ts';
import { integer } from '../../../consensus/client/start-options.ts';
import { callerDeadline } from '../../../consensus/client/waiting.ts';
import type { ConsumersWait } from '../cluster.ts';
import { waitWithClient, type GroupFacts, type PositionWatch, type HelperContext } from '../helpers/helper-client.ts';
import { topicNotFound } from '../helpers/topic-calls.ts';
import type { GroupWait } from '../helpers/topic-messages.ts';
import { SUBSCRIPTION_TIMEOUT_MS } from '../../../kafka/broker/wait-durations.ts';

/** Resolves once the group has committed offsets past all messages of its topics. */
export async function waitForGroup(
  cluster: HelperContext,
  groupId: string,
  options: GroupWait | undefined,
): Promise<void> {
  checkGroupId(groupId);
  const wanted = readTopics(readOptions(options, ['topics'])['topics']);
  const deadline = callerDeadline(options, cluster.timeoutMs, `group "${groupId}" to commit all messages`, ['topics']);
  const waiting = waitWithClient(cluster, deadline, async (client) => {
    const [missing] = await findMissing(client, wanted ?? []);
    if (missing !== undefined) throw topicNotFound(missing);
    const group = await cluster.describeGroup(client, groupId);
    if (group === null) return 'the group does not exist';
    const withOffsets = wanted === undefined ? await cluster.readOffsets(client, groupId) : [];
    const names = new Set(wanted ?? [...group.topics, ...withOffsets.map(({ topic }) => topic)]);
    if (names.size === 0) return 'the group has no topics yet';
    const topics = await findTopics(client, names);
    // The offsets are read after the ids, so that those of a deleted topic cannot count for a new one.
    const offsets = await cluster.readOffsets(client, groupId);
    const committed = new Map(offsets.map(({ topic, partition, offset }) => [partitionId(topic, partition), offset]));
    for (const [topic, found] of topics) {
      const unread = await unlessGone(client, topic, found.id, () => findUnread(client, topic, found, committed));
      if (unread === null) return `topic "${topic}" was deleted`;
      if (unread !== '') return `${unread}${whyUnread(group, topic)}`;
    }
    return null;
  });
  await (cluster.explain?.({ kind: 'commits', groupId }, waiting) ?? waiting);
}

/** Returns '' if the group has read all of the topic. */
async function findUnread(
  client: KafkaClient,
  topic: string,
  { id: topicId, leaders }: FoundTopic,
  committed: ReadonlyMap<string, number>,
): Promise<string> {
  for (const partition of leaders.keys()) {
    const topicPartition = { topic, partition, topicId };
    const from = Math.max(committed.get(partitionId(topic, partition)) ?? 0, await findStart(client, topicPartition));
    // Checked first, so that the read below finds the messages of a transaction that ends in between.
    if (await hasBlockedMessages(client, topicPartition, from))
      return `partition ${partition} of topic "${topic}" has messages behind an open transaction, which must end first`;
    // Transaction markers have offsets too, and not every client commits past them.
    for await (const messages of readPartition(client, topicPartition, from, await findEnd(client, topicPartition))) {
      if (messages.length > 0)
        return `partition ${partition} of topic "${topic}" has uncommitted messages from offset ${from}`;
    }
  }
  return '';
}

function whyUnread({ members, topics }: GroupFacts, topic: string): string {
  if (members.length === 0) return ', and the group has no members';
  return topics.size === 0 || topics.has(topic) ? '' : ', and no member subscribes to that topic';
}

/** Resolves once the group is stable, and its consumers get every message that is sent from then on. */
export async function waitForConsumers(
  cluster: HelperContext,
  groupId: string,
  options: ConsumersWait | undefined,
): Promise<void> {
  checkGroupId(groupId);
  const names = ['topics', 'members'];
  const given = readOptions(options, names);
  const topics = readTopics(given['topics']);
  const members = integer(given['members'], 'members', 1, [1, MAX_GROUP_MEMBERS]);
  const what = `consumers in group "${groupId}"`;
  const deadline = callerDeadline(options, Math.max(CLIENT_WAIT_TIMEOUT_MS, cluster.timeoutMs), what, names);
  const watchFor = watchByTopics(cluster, groupId);
  let checkSubscribed: ((group: GroupFacts | null) => void) | undefined;
  const waiting = waitWithClient(cluster, deadline, async (client) => {
    checkSubscribed ??= watchSubscription(groupId, members, await findMissing(client, topics ?? []));
    const group = await cluster.describeGroup(client, groupId);
    checkSubscribed(group);
    // Some clients join only once their topics exist.
    const listed = await listPartitions(client, topics ?? group?.topics ?? []);
    if (group === null) return 'the group does not exist';
    if (group.members.length < members) return `found ${group.members.length} of ${members} members`;
    if (!group.isStable) return 'the group is rebalancing';
    if (typeof listed === 'string') return listed;
    const { partitions, topicIds } = listed;
    if (partitions.length === 0) return 'the group has no topics yet';
    return (await watchFor(topicIds))(client, group, partitions);
  });
  await (cluster.explain?.({ kind: 'consumers', groupId }, waiting) ?? waiting);
}

/**
 * Starts a new watch when the topic ids change, since a position in a deleted topic says nothing about a new topic of
 * that name.
 */
function watchByTopics(cluster: HelperContext, groupId: string): (topicIds: string) => Promise<PositionWatch> {
  let begin: (() => PositionWatch) | undefined;
  let known: { readonly topicIds: string; readonly watch: PositionWatch } | undefined;
  return async (topicIds) => {
    begin ??= await cluster.watchPositions(groupId);
    if (known?.topicIds !== topicIds) known = { topicIds, watch: begin() };
    return known.watch;
  };
}

/**
 * Detects a misspelt topic name: the topic did not exist, and the complete group keeps subscribing only to other
 * topics.
 */
function watchSubscription(
  groupId: string,
  members: number,
  newTopics: readonly string[],
): (group: GroupFacts | null) => void {
  let sinceMs = performance.now();
  return (group) => {
    const isComplete = group !== null && group.isStable && group.members.length >= members && group.topics.size > 0;
    const unread = isComplete ? newTopics.find((topic) => !group.topics.has(topic)) : undefined;
    if (group === null || unread === undefined) sinceMs = performance.now();
    else if (performance.now() - sinceMs > SUBSCRIPTION_TIMEOUT_MS) {
      const read = [...group.topics].sort().slice(0, 10).join(', ') + (group.topics.size > 10 ? ' and others' : '');
      throw invalid(
        `Topic "${unread}" did not exist, and group "${groupId}" does not subscribe to it. The group subscribes to ${read}.`,
      );
    }
  };
}

/**
 * Returns the partition ids, and creates the topics that do not exist. Returns a message instead if the brokers do not
 * create one.
 */
async function listPartitions(
  client: KafkaClient,
  topics: Iterable<string>,
): Promise<{ partitions: string[]; topicIds: string } | string> {
  const listed = { partitions: [] as string[], topicIds: '' };
  for (const topic of topics) {
    const found = await client.findTopic(topic, true);
    if (found === null) return `topic "${topic}" does not exist, and auto.create.topics.enable is false`;
    listed.topicIds += found.id;
    for (const partition of found.leaders.keys()) listed.partitions.push(partitionId(topic, partition));
  }
  return listed;
}

async function findTopics(client: KafkaClient, names: Iterable<string>): Promise<Map<string, FoundTopic>> {
  const topics = new Map<string, FoundTopic>();
  for (const name of names) {
    const found = await client.findTopic(name);
    if (found !== null) topics.set(name, found);
  }
  return topics;
}

async function findMissing(client: KafkaClient, topics: readonly string[]): Promise<string[]> {
  const missing: string[] = [];
  for (const topic of topics) if ((await client.countPartitions(topic)) === null) missing.push(topic);
  return missing;
}

export function checkGroupId(groupId: unknown): void {
  if (typeof groupId !== 'string') throw invalid('The group id must be a string.');
}

export function readTopics(given: unknown): readonly string[] | undefined {
  if (given === undefined) return undefined;
  const names: unknown[] = Array.isArray(given) ? Array.from(given) : [];
  if (names.length > 0 && names.every((name) => typeof name === 'string' && name !== '')) return names as string[];
  throw invalid("topics must be an array of names, such as ['orders'].");
}
