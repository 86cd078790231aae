/**
 * The object with which users write and read the messages of a topic. Arguments are read before anything is awaited,
 * since the caller may change them afterwards.
 */
import { invalid } from '../errors.js';
import type { Sending, SentMessage } from '../kafka/client/sending.js';
import { readOptions, type Wait } from '../store/options.js';
import { callerDeadline } from '../store/waiting.js';
import type { TopicHelpers, TopicHandle } from './cluster.js';
import type { ReachedCluster } from './helper-client.js';
import { readMessage, readMessages } from './new-messages.js';
import type { RunningBrokers } from './running-brokers.js';
import type { TopicCall } from './topic-calls.js';
import { readSelection, SELECTION, shownMessage, type MessageOptions, type TopicMessage } from './topic-messages.js';

const SENDING = ['partitioner'];

/** `more`: what the caller has passed after the name. */
export function createTopic(cluster: ReachedCluster, name: string, more: readonly unknown[]): TopicHelpers {
  if (typeof name !== 'string' || name === '') throw invalid('the name of a topic must be a text');
  if (typeof more[0] === 'object') throw invalid('topic() takes only a name; create a topic with settings first');
  const call = (options: Wait | undefined, what: string, names?: readonly string[]): TopicCall => {
    return { cluster, topic: name, deadline: callerDeadline(options, cluster.timeoutMs, what, names) };
  };
  return {
    name,
    async send(messages, options) {
      const terms = call(options, 'acknowledgement', SENDING);
      const sending = readSending(readMessages(messages), options);
      return sending.messages.length === 0 ? [] : (await import('./topic-calls.js')).send(terms, sending);
    },
    async messages<Value>(options?: MessageOptions): Promise<TopicMessage<Value>[]> {
      const { selection, as } = readSelection(options);
      const wanted = selection.atLeast === 0 ? 'answer about' : `${selection.atLeast} messages in`;
      const terms = call(options, `${wanted} topic ${name}`, SELECTION);
      const found = await (await import('./topic-calls.js')).read(terms, selection);
      return found.map((message) => shownMessage<Value>(message, as));
    },
    async offsets(options) {
      const terms = call(options, `answer about topic ${name}`);
      return (await import('./topic-calls.js')).offsets(terms);
    },
  };
}

/** Adds what only brokers in this process can tell. */
export function withTrace(topic: TopicHelpers, cluster: ReachedCluster, brokers: RunningBrokers): TopicHandle {
  return {
    ...topic,
    async trace(message, options) {
      const deadline = callerDeadline(options, cluster.timeoutMs, 'acknowledgement', SENDING);
      const sending = readSending([readMessage(message)], options);
      return (await import('./topic-calls.js')).trace({ cluster, topic: topic.name, deadline }, sending, brokers);
    },
    async empty(options) {
      const deadline = callerDeadline(options, cluster.timeoutMs, `deletion of the messages of topic ${topic.name}`);
      return (await import('./empty-topic.js')).emptyTopic({ cluster, topic: topic.name, deadline });
    },
  };
}

function readSending(messages: readonly SentMessage[], options: unknown): Sending {
  const { partitioner = 'java' } = readOptions(options, SENDING);
  if (partitioner === 'java' || partitioner === 'librdkafka') return { messages, partitioner };
  throw invalid("partitioner must be 'java' (murmur2, as in kafkajs too) or 'librdkafka' (CRC-32)");
}
