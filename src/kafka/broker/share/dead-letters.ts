/** Writes the messages that a share group has given up on to its dead-letter topic (KIP-1191). */
import { batchOf, type KeyedMessage } from '../../protocol/records.ts';
import { batchesIn } from '../../protocol/record-batch.ts';
import { openValidRecords, type StoredRecord } from '../../protocol/stored-records.ts';
import type { Replica } from '../replication/replica.ts';
import { groupSetting } from '../settings/group-settings.ts';
import type { Acquired, Range } from './deliveries.ts';
import type { ShareHost } from './host.ts';
import type { LeaderCalls } from './leader-calls.ts';

const ENABLED = 'errors.deadletterqueue.group.enable';
const NO_CONTENT = { key: null, value: null };
const LETTERS_PER_BATCH = 100;
/** A batch ends with the dead letter that reaches this size. */
const BATCH_BYTES = 256 * 1024;

export interface DeadMessages extends Acquired {
  readonly groupId: string;
  readonly replica: Replica;
}

/**
 * Writes one batch of dead letters. `done` receives the messages that are finished, or null if the write must be
 * retried.
 */
export function sendDeadLetters(
  host: ShareHost,
  calls: LeaderCalls,
  dead: DeadMessages,
  done: (finished: Range | null) => void,
): void {
  const { groupId, replica } = dead;
  const topic = groupSetting(host, groupId, 'errors.deadletterqueue.topic.name');
  const info = host.image.findTopic(topic)?.info;
  const problem = problemOf(host, topic);
  if (problem !== null) {
    // Kafka also archives these messages without writing a dead letter.
    host.shell.log('warn', `share group ${groupId} writes no dead letters: ${problem}`, { topic });
    done(dead);
  } else if (info === undefined) {
    const partitions = host.settings.lentPartitions ?? host.options.defaultPartitions;
    const replicationFactor = Math.min(host.options.defaultReplicationFactor, host.image.brokers.size);
    const created = { name: topic, partitions, replicationFactor, config: { extra: { [ENABLED]: 'true' } } };
    host.shell.callStore('createTopics', [[created]], () => done(null));
  } else {
    const letters = lettersOf(host, dead);
    const batch = batchOf(letters, { timestamp: host.shell.unixMs() });
    const written = { firstOffset: dead.firstOffset, lastOffset: dead.firstOffset + letters.length - 1 };
    const partition = replica.state.partition % info.numPartitions;
    calls.ask({ topic, partition, batch }, (end) => done(end === null ? null : written));
  }
}

function problemOf({ image, settings }: ShareHost, topic: string): string | null {
  const prefix = settings.text('errors.deadletterqueue.topic.name.prefix');
  if (topic === '' || !topic.startsWith(prefix)) return `the name of its topic must begin with "${prefix}"`;
  const config = image.findTopic(topic)?.info.config;
  if (config !== undefined) return config.extra[ENABLED] === 'true' ? null : `topic ${topic} lacks ${ENABLED}=true`;
  return settings.flag('errors.deadletterqueue.auto.create.topics.enable') ? null : `topic ${topic} does not exist`;
}

function lettersOf(
  host: ShareHost,
  { groupId, replica, firstOffset, lastOffset, deliveryCount }: DeadMessages,
): KeyedMessage[] {
  const isCopied = groupSetting(host, groupId, 'errors.deadletterqueue.copy.record.enable');
  const end = Math.min(lastOffset + 1, firstOffset + LETTERS_PER_BATCH);
  const originals = isCopied ? host.logs.attempt(replica, () => readOriginals(replica, firstOffset, end)) : undefined;
  const isExhausted = deliveryCount >= groupSetting(host, groupId, 'share.delivery.count.limit');
  const letters: KeyedMessage[] = [];
  for (let offset = firstOffset, bytes = 0; offset < end && bytes < BATCH_BYTES; offset += 1) {
    const { key, value } = originals?.get(offset) ?? NO_CONTENT;
    const facts = {
      topic: replica.state.topic,
      partition: replica.state.partition,
      offset,
      group: groupId,
      'delivery.count': deliveryCount,
      message: isExhausted
        ? 'The message has reached the limit of deliveries.'
        : 'A consumer has rejected the message.',
    };
    letters.push({
      key,
      value,
      headers: Object.entries(facts).map(([name, fact]) => [`__dlq.errors.${name}`, String(fact)]),
    });
    bytes += (key?.length ?? 0) + (value?.length ?? 0);
  }
  return letters;
}

function readOriginals({ log }: Replica, first: number, end: number): Map<number, StoredRecord> {
  const originals = new Map<number, StoredRecord>();
  for (let offset = Math.max(first, log.startOffset); offset < end; offset += 1) {
    if (originals.has(offset)) continue;
    for (const batch of batchesIn(log.read(offset, 1, Infinity)))
      for (const record of openValidRecords(batch)?.((at) => at >= first && at < end) ?? [])
        originals.set(record.offset, record);
  }
  return originals;
}
