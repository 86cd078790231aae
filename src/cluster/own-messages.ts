/**
 * Writes and reads messages at the brokers of this process, and waits until a group has read them. Loaded by the first
 * call, so that a start does not wait for it.
 */
import { readOptions, type Wait } from '../store/options.js';
import { callerDeadline } from '../store/waiting.js';
import type { MetadataStore } from '../store/metadata-store.js';
import { must } from '../assert.js';
import { ClusterError } from '../errors.js';
import type { KafkaClient } from '../kafka/client/client.js';
import { collectMessages, type Selection } from '../kafka/client/collecting.js';
import { findEnd, findStart, readPartition } from '../kafka/client/reading.js';
import { choosePartition, sendMessages } from '../kafka/client/sending.js';
import { subscriptionOf } from '../metadata/groups/readers.js';
import { waitWithClient, withClient, type OwnBrokers } from './own-client.js';
import { readMessage, readSelection, SELECTION, shownMessage } from './topic-messages.js';
import type { GroupWait, MessageOptions, TopicMessage, TracedMessage } from './topic-messages.js';

export interface MessageTerms extends OwnBrokers {
  readonly timeoutMs: number;
}

export async function send(
  terms: MessageTerms,
  topic: string,
  given: unknown,
  options: Wait | undefined,
): Promise<{ partition: number; offset: number }[]> {
  readOptions(options);
  const deadline = callerDeadline(options, terms.timeoutMs, 'acknowledgement');
  const messages = (Array.isArray(given) ? given : [given]).map(readMessage);
  if (messages.length === 0) return [];
  return withClient(terms, deadline, 'OutcomeUnknown', (client) => sendMessages(client, topic, messages));
}

/** Writes one message, and tells how it reached its replicas. */
export async function trace(
  terms: MessageTerms,
  topic: string,
  given: unknown,
  options: Wait | undefined,
): Promise<TracedMessage> {
  readOptions(options);
  const deadline = callerDeadline(options, terms.timeoutMs, 'acknowledgement');
  const message = readMessage(given);
  return withClient(terms, deadline, 'OutcomeUnknown', async (client) => {
    const partition = choosePartition(message, 0, (await client.countPartitions(topic, true)) ?? 0);
    await terms.brokers.recordCopies({ topic, partition });
    const sent = await sendMessages(client, topic, [{ ...message, partition }]);
    const place = must(sent[0], 'a place');
    return { ...place, copies: await terms.brokers.describeCopies({ topic, partition }, place.offset) };
  });
}

export async function read<Value>(
  terms: MessageTerms,
  topic: string,
  options: MessageOptions | undefined,
): Promise<TopicMessage<Value>[]> {
  const { selection, as } = readSelection(options);
  const deadline = callerDeadline(options, terms.timeoutMs, wanted(topic, selection), SELECTION);
  const found = await withClient(terms, deadline, 'Timeout', (client) => collectMessages(client, topic, selection));
  if (found === null) throw new ClusterError('TopicNotFound', `there is no topic ${topic}`);
  return found.map((message) => shownMessage<Value>(message, as));
}

function wanted(topic: string, { atLeast }: Selection): string {
  return atLeast === 0 ? `answer about topic ${topic}` : `${atLeast} messages in topic ${topic}`;
}

/** Resolves once the group has committed offsets behind all messages of its topics. */
export async function waitForGroup(
  terms: MessageTerms,
  { groups }: Pick<MetadataStore, 'groups'>,
  groupId: string,
  options: GroupWait | undefined,
): Promise<void> {
  const { topics } = readOptions(options, ['topics']) as { readonly topics?: readonly string[] };
  const deadline = callerDeadline(options, terms.timeoutMs, `group ${groupId} without unread messages`, ['topics']);
  await waitWithClient(terms, deadline, (client) => findUnread(client, groups, groupId, topics));
}

/** Returns what the group has not read yet. Null: nothing. */
async function findUnread(
  client: KafkaClient,
  groups: MetadataStore['groups'],
  groupId: string,
  wantedTopics: readonly string[] | undefined,
): Promise<string | null> {
  const [group, offsets] = await Promise.all([groups.describe(groupId), groups.fetchOffsets(groupId)]);
  if (group === undefined) return 'there is no such group';
  const topics = new Set(wantedTopics ?? [...subscriptionOf(group), ...offsets.map(({ topic }) => topic)]);
  if (topics.size === 0) return 'it has no topics yet';
  const committed = new Map(offsets.map(({ topic, partition, offset }) => [`${topic} ${partition}`, offset]));
  for (const topic of topics) {
    const count = (await client.countPartitions(topic)) ?? 0;
    for (let partition = 0; partition < count; partition += 1) {
      const place = { topic, partition };
      const from = Math.max(committed.get(`${topic} ${partition}`) ?? 0, await findStart(client, place));
      // The outcomes of transactions have offsets too, which not every client commits.
      for await (const messages of readPartition(client, place, from, await findEnd(client, place))) {
        if (messages.length > 0) return `partition ${partition} of topic ${topic} has messages from offset ${from} on`;
      }
    }
  }
  return null;
}
