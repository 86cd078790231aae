/**
 * The object with which users write and read the messages of a topic. Arguments are read before anything is awaited,
 * since the caller may change them afterwards.
 */
import { keyText, MAX_RECORDED_KEYS } from '../../../kafka/broker/faults/recorded-keys.ts';
import type { NoteCall } from '../report/call-log.ts';
import { invalid } from '../../../base/errors/errors.ts';
import { readFlag, readOptions, type Wait } from '../../../consensus/client/options.ts';
import { integer, textOption } from '../../../consensus/client/start-options.ts';
import { callerDeadline } from '../../../consensus/client/waiting.ts';
import type { TopicHelpers, TopicHandle } from '../cluster.ts';
import type { HelperContext } from './helper-client.ts';
import { readMessages } from './new-messages.ts';
import type { RunningBrokers } from '../hosts/running-brokers.ts';
import type { PlainSending, TopicCall } from './topic-calls.ts';
import {
  describeFilters,
  filtersOf,
  PAGING,
  readSelection,
  SELECTION,
  type MessageOptions,
  type MessagePage,
  type PageOptions,
  type SendOptions,
  type TopicMessage,
} from './topic-messages.ts';
import { plantings } from '../report/call-log.ts';

const SENDING: readonly (keyof SendOptions)[] = [
  'partitioner',
  'subject',
  'version',
  'messageType',
  'keySubject',
  'mustExist',
];

/** `more`: what the caller has passed after the name. */
export function createTopic(cluster: HelperContext, name: string, more: readonly unknown[]): TopicHelpers {
  if (typeof name !== 'string' || name === '') throw invalid('The topic name must be a non-empty string.');
  if (typeof more[0] === 'object')
    throw invalid('topic() takes only a name. To give a topic settings, create it first.');
  const call = (options: Wait | undefined, what: string, names?: readonly string[]): TopicCall => {
    return { cluster, topic: name, deadline: callerDeadline(options, cluster.timeoutMs, what, names) };
  };
  return {
    name,
    async send(messages: unknown, options?: SendOptions) {
      const callOptions = call(options, `topic "${name}" to acknowledge the write`, SENDING);
      const sending = readSending(messages, options);
      if (sending.messages.length === 0) return [];
      const writing = import('./topic-calls.ts').then(({ send }) => send(callOptions, sending));
      const isPlanted = plantings.has(messages as object);
      return noteOf(cluster)({ name: isPlanted ? 'plant' : 'send', subject: name }, writing, (places) => ({
        count: places.length,
        sent: places.slice(0, MAX_RECORDED_KEYS).map((place, at) => {
          const key = sending.messages[at]?.key;
          return { ...place, key: key instanceof Uint8Array ? keyText(key) : null };
        }),
      }));
    },
    async messages<Value>(options?: MessageOptions): Promise<TopicMessage<Value>[]> {
      return (await readPage<Value>(cluster, name, options, false)).messages;
    },
    async offsets(options) {
      const callOptions = call(options, `the offsets of topic "${name}"`);
      return (await (await import('./topic-calls.ts')).offsets(callOptions)).partitions;
    },
  };
}

async function readPage<Value>(
  cluster: HelperContext,
  topic: string,
  options: PageOptions | undefined,
  isPaged: boolean,
): Promise<MessagePage<Value>> {
  const names = isPaged ? PAGING : SELECTION;
  const { selection, ...form } = readSelection(options, names);
  const wanted =
    selection.atLeast === 0
      ? 'a read of the messages in'
      : `${selection.atLeast === 1 ? 'a message' : `${selection.atLeast} messages`} in`;
  const what = `${wanted} topic "${topic}"${describeFilters(selection, form.contains)}`;
  const deadline = callerDeadline(options, cluster.timeoutMs, what, names);
  const reading = { ...form, selection: { ...selection, looksAhead: isPaged } };
  const page = import('./topic-calls.ts').then(
    ({ read }) => read({ cluster, topic, deadline }, reading) as Promise<MessagePage<Value>>,
  );
  const bounds = (['limit', 'last', 'cursor'] as const).filter((name) => selection[name] !== null);
  const filters = [...filtersOf(reading), ...bounds];
  return noteOf(cluster)({ name: 'messages', subject: topic, filters }, page, ({ messages }) => ({
    count: messages.length,
  }));
}

function noteOf({ note = (_, work) => work }: HelperContext): NoteCall {
  return note;
}

/** Adds the methods that need brokers in this process. */
export function withTrace(
  topic: TopicHelpers,
  cluster: HelperContext,
  brokers: RunningBrokers,
): Omit<TopicHandle, 'compact'> {
  return {
    ...topic,
    page: <Value>(options?: PageOptions) => readPage<Value>(cluster, topic.name, options, true),
    async describeOffsets(options) {
      const partial = readFlag(readOptions(options, ['partial']), 'partial');
      const deadline = callerDeadline(options, cluster.timeoutMs, `the offsets of topic "${topic.name}"`, ['partial']);
      return (await import('./topic-calls.ts')).offsets({ cluster, topic: topic.name, deadline }, partial);
    },
    async trace(message, options) {
      const deadline = callerDeadline(
        options,
        cluster.timeoutMs,
        `topic "${topic.name}" to acknowledge the write`,
        SENDING,
      );
      const sending = readSending([message], options);
      return (await import('./topic-calls.ts')).trace({ cluster, topic: topic.name, deadline }, sending, brokers);
    },
    async empty(options) {
      const names = ['partition', 'before'];
      const deadline = callerDeadline(options, cluster.timeoutMs, `topic "${topic.name}" to be emptied`, names);
      const given = readOptions(options, names);
      const [partition, before] = names.map((name) =>
        given[name] === undefined ? undefined : integer(given[name], name, 0, [0, Number.MAX_SAFE_INTEGER]),
      );
      if (before !== undefined && partition === undefined)
        throw invalid('The before option requires the partition option.');
      return (await import('./empty-topic.ts')).emptyTopic({ cluster, topic: topic.name, deadline }, partition, before);
    },
  };
}

function readSending(sent: unknown, options: unknown): PlainSending {
  const given = readOptions(options, SENDING);
  const { partitioner = 'java' } = given;
  const encodings = readEncodings(given);
  const messages = readMessages(sent, encodings);
  const createsTopic = !readFlag(given, 'mustExist');
  if (partitioner === 'java' || partitioner === 'librdkafka') return { messages, partitioner, encodings, createsTopic };
  throw invalid("partitioner must be 'java' (murmur2, as in kafkajs too) or 'librdkafka' (CRC-32).");
}

function readEncodings(given: Readonly<Record<string, unknown>>): PlainSending['encodings'] {
  const [subject, keySubject, messageType] = ['subject', 'keySubject', 'messageType'].map((name) =>
    textOption(given[name], name),
  );
  if (subject === undefined && (given['version'] ?? messageType) !== undefined) {
    throw invalid('version and messageType require the subject option.');
  }
  const version = given['version'] === undefined ? 'latest' : integer(given['version'], 'version', 1, [1, 2 ** 31 - 1]);
  return {
    key: keySubject === undefined ? null : { subject: keySubject, version: 'latest', messageType: undefined },
    value: subject === undefined ? null : { subject, version, messageType },
  };
}
