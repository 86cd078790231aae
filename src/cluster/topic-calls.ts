/** Writes and reads the messages of a topic. Loaded by the first call, so that a start does not wait for it. */
import { must } from '../assert.js';
import { ClusterError } from '../errors.js';
import type { KafkaClient } from '../kafka/client/client.js';
import { collectMessages, type Selection } from '../kafka/client/collecting.js';
import type { ReadMessage } from '../kafka/client/reading.js';
import { findEnd, findStart } from '../kafka/client/reading.js';
import { choosePartitions, sendMessages, type Sending, type SentMessage } from '../kafka/client/sending.js';
import type { Deadline } from '../store/waiting.js';
import { withClient, type ReachedCluster } from './helper-client.js';
import type { RunningBrokers } from './running-brokers.js';
import type { PartitionOffsets, TracedMessage } from './topic-messages.js';

export interface TopicCall {
  readonly cluster: ReachedCluster;
  readonly topic: string;
  readonly deadline: Deadline;
}

export function send(
  { cluster, topic, deadline }: TopicCall,
  sending: Sending,
): Promise<{ partition: number; offset: number }[]> {
  return withClient(cluster, deadline, 'OutcomeUnknown', async (client) =>
    sendMessages(client, topic, await place(client, topic, sending)),
  );
}

/** Writes one message, and tells how it reached its replicas. */
export function trace(
  { cluster, topic, deadline }: TopicCall,
  sending: Sending,
  brokers: Pick<RunningBrokers, 'recordCopies' | 'describeCopies'>,
): Promise<TracedMessage> {
  return withClient(cluster, deadline, 'OutcomeUnknown', async (client) => {
    const placed = await place(client, topic, sending);
    const { partition } = must(placed[0], 'a message');
    await brokers.recordCopies({ topic, partition });
    const { offset } = must((await sendMessages(client, topic, placed))[0], 'a place');
    return { partition, offset, copies: await brokers.describeCopies({ topic, partition }, offset) };
  });
}

async function place(
  client: KafkaClient,
  topic: string,
  sending: Sending,
): Promise<(SentMessage & { readonly partition: number })[]> {
  const count = await client.countPartitions(topic, true);
  if (count === null) throw topicNotFound(topic, ', and auto.create.topics.enable is false; create it first');
  return choosePartitions(topic, count, sending);
}

export async function read({ cluster, topic, deadline }: TopicCall, selection: Selection): Promise<ReadMessage[]> {
  const found = await withClient(cluster, deadline, 'Timeout', (client) => collectMessages(client, topic, selection));
  if (found === null) throw topicNotFound(topic);
  return found;
}

export function offsets({ cluster, topic, deadline }: TopicCall): Promise<PartitionOffsets[]> {
  return withClient(cluster, deadline, 'Timeout', (client) => findOffsets(client, topic));
}

/** Rejects with `TopicNotFound`. */
export async function findOffsets(client: KafkaClient, topic: string): Promise<PartitionOffsets[]> {
  const count = await client.countPartitions(topic);
  if (count === null) throw topicNotFound(topic);
  const find = async (_: unknown, partition: number): Promise<PartitionOffsets> => {
    const start = await findStart(client, { topic, partition });
    return { partition, start, end: await findEnd(client, { topic, partition }) };
  };
  return Promise.all(Array.from({ length: count }, find));
}

export function topicNotFound(topic: string, more = ''): ClusterError {
  return new ClusterError('TopicNotFound', `there is no topic ${topic}${more}`);
}
