/** What remains of a compacted topic. */
import * as fc from 'fast-check';
import { NO_UUID } from '../../../src/kafka/protocol/fields.ts';
import { readRecords } from '../../../src/kafka/protocol/records.ts';
import { incrementalAlterConfigs } from '../../../src/kafka/protocol/schemas/administration.ts';
import { fetch, produce } from '../../../src/kafka/protocol/schemas/records.ts';
import type { StoredRecord } from '../../../src/kafka/protocol/stored-records.ts';
import type { Clients } from '../clients.ts';
import { defineScenario, operation } from '../scenario.ts';
import { encode, PAST, type GivenBatch } from './shared/batches.ts';
import { createTopic, TIMEOUT_MS } from './shared/topics.ts';

const TOPIC = 2;
const SET = 0;
const name = '@a';

async function send(clients: Clients, batch: GivenBatch): Promise<void> {
  const topicData = [{ name, topicId: NO_UUID, partitionData: [{ index: 0, records: encode(batch) }] }];
  await clients.ask(produce, 9, { acks: -1, timeoutMs: TIMEOUT_MS, topicData });
}

async function readLog(clients: Clients): Promise<StoredRecord[]> {
  const all: StoredRecord[] = [];
  for (;;) {
    const fetchOffset = (all.at(-1)?.offset ?? -1) + 1;
    const topics = [
      { topic: name, topicId: NO_UUID, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1e6 }] },
    ];
    const { responses } = await clients.look(fetch, 12, { maxWaitMs: 0, minBytes: 0, topics, forgottenTopicsData: [] });
    const read = [...readRecords(responses[0]?.partitions[0]?.records ?? new Uint8Array(0))].filter(
      ({ offset }) => offset >= fetchOffset,
    );
    if (read.length === 0) return all;
    all.push(...read);
  }
}

const deleteRetentionMs = fc.constantFrom(
  '86400000',
  String(2 ** 53 - 1),
  '9000000000000000000',
  '9223372036854775807',
);

/** The message of the key `first` shows when the log has been compacted. */
const start = operation(0, deleteRetentionMs, async (clients, retentionMs) => {
  await createTopic(clients, name, [[1]], {
    'retention.ms': '-1',
    'segment.ms': '1000',
    'min.cleanable.dirty.ratio': '0',
    'delete.retention.ms': retentionMs,
  });
  await send(clients, { messages: [{ key: 'first', size: 1, time: 0 }], timestamp: PAST, codec: 0, flaw: null });
});

const message = fc.record({
  key: fc.constantFrom('k', 'l', 'm', 'n', '', null),
  size: fc.constantFrom(-1, 0, 3, 10),
  time: fc.nat(50),
});

const write = operation(
  1,
  fc.record({
    messages: fc.array(message, { minLength: 1, maxLength: 4 }),
    timestamp: fc.constantFrom(PAST, PAST + 100),
    codec: fc.nat(4),
    flaw: fc.constant(null),
  }),
  send,
);

/** Kafka decides by the time of its run how batches are merged, so only the messages are compared. */
const compact = operation(0, fc.constant(null), async (clients) => {
  for (const [key, timestamp] of [
    ['first', PAST],
    ['last', PAST + 5_000],
  ] as const) {
    await send(clients, { messages: [{ key, size: 1, time: 0 }], timestamp, codec: 0, flaw: null });
  }
  const configs = [{ name: 'cleanup.policy', value: 'compact', configOperation: SET }];
  await clients.ask(incrementalAlterConfigs, 1, {
    resources: [{ resourceType: TOPIC, resourceName: name, configs }],
    validateOnly: false,
  });
  await clients.until(async () => (await readLog(clients))[0]?.offset !== 0);
  clients.observe('messages', await readLog(clients));
});

export const scenarios = [
  defineScenario({
    name: 'compaction',
    state: () => null,
    operations: { start, write, compact },
    opening: ['start'],
    closing: ['compact'],
    length: [2, 8],
    share: 1,
    recordedSeeds: 4,
    kafkaSettings: { 'log.cleaner.backoff.ms': 200 },
  }),
];
