/**
 * The part of `up --check` that concerns Kafka clients: it writes messages with `acks=all`, kills the leading broker in
 * between, and reads all of them back from the next leader.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Cluster, MetadataStore, Wait } from '../../index.ts';
import { fetch, produce } from '../../kafka/protocol/schemas/records.ts';
import { NO_UUID } from '../../kafka/protocol/fields.ts';
import { batchOf, readRecords } from '../../kafka/protocol/records.ts';
import { elapsedMs, pause } from './check.ts';
import { askBroker } from '../../kafka/client/connection.ts';
import type { Progress } from '../output/progress.ts';

export interface MessageReport {
  /** Messages acknowledged before and after the kill. */
  written: number;
  read: number;
  killedBroker: number;
  /** From the kill to the first write that the next leader acknowledged. */
  failoverMs: number;
}

const TOPIC = 'conclave-check';
const BATCHES = 20;
const MESSAGES_PER_BATCH = 50;
/** The newest versions that identify topics by name. */
const PRODUCE_VERSION = 7;
const FETCH_VERSION = 11;
const MAX_BYTES = 1024 * 1024;
const ACK_TIMEOUT_MS = 5_000;

interface Checked {
  readonly cluster: Pick<Cluster, 'broker' | 'brokerIds'>;
  readonly store: Pick<MetadataStore, 'createTopic' | 'deleteTopic' | 'getPartition' | 'getTopic'>;
}

export async function checkMessages(
  { cluster, store }: Checked,
  wait: Wait,
  progress: Progress,
): Promise<MessageReport> {
  const addressOfLeader = async (): Promise<string | null> => {
    const leader = (await store.getPartition(TOPIC, 0, wait))?.leader ?? 0;
    return leader === 0 ? null : cluster.broker(leader).address;
  };
  const write = async (batch: number): Promise<string[]> => {
    const values = Array.from({ length: MESSAGES_PER_BATCH }, (_, index) => `${batch}-${index}`);
    for (;;) {
      const address = await addressOfLeader();
      if (address !== null && (await isWritten(address, values))) return values;
      await pause(wait);
    }
  };
  // An earlier check may have been interrupted.
  if ((await store.getTopic(TOPIC, wait)) !== undefined) await store.deleteTopic(TOPIC, wait);
  await store.createTopic(TOPIC, { partitions: 1, replicationFactor: Math.min(3, cluster.brokerIds.length) }, wait);
  try {
    progress.begin('Writing messages');
    const written: string[] = [];
    for (let batch = 0; batch < BATCHES / 2; batch += 1) written.push(...(await write(batch)));
    const killedBroker = (await store.getPartition(TOPIC, 0, wait))?.leader ?? 0;
    progress.begin(`Killing broker ${killedBroker}, which leads them`);
    const killedAtMs = performance.now();
    await cluster.broker(killedBroker).kill();
    if (cluster.brokerIds.length === 1) await cluster.broker(killedBroker).restart(wait);
    written.push(...(await write(BATCHES / 2)));
    const failoverMs = elapsedMs(killedAtMs);
    for (let batch = BATCHES / 2 + 1; batch < BATCHES; batch += 1) written.push(...(await write(batch)));
    const read = await readAll((await addressOfLeader()) ?? '', written.length);
    if (cluster.brokerIds.length > 1) await cluster.broker(killedBroker).restart(wait);
    progress.end(`Broker ${killedBroker} killed; ${read.length} of ${written.length} messages read back`);
    const areEqual = isDeepStrictEqual(read, written);
    return { written: written.length, read: areEqual ? read.length : 0, killedBroker, failoverMs };
  } finally {
    await store.deleteTopic(TOPIC, wait);
  }
}

/** Writes the values. Resolves with false if the broker is not, or no longer, the leader. */
async function isWritten(address: string, values: readonly string[]): Promise<boolean> {
  const records = batchOf(values, { timestamp: Date.now() });
  const topicData = [{ name: TOPIC, topicId: NO_UUID, partitionData: [{ index: 0, records }] }];
  const request = { transactionalId: null, acks: -1, timeoutMs: ACK_TIMEOUT_MS, topicData };
  const response = await askBroker(address, produce, request, PRODUCE_VERSION).catch(() => null);
  return response?.responses[0]?.partitionResponses[0]?.errorCode === 0;
}

async function readAll(address: string, count: number): Promise<string[]> {
  const values: string[] = [];
  while (values.length < count) {
    const partitions = [{ partition: 0, fetchOffset: values.length, partitionMaxBytes: MAX_BYTES }];
    const request = {
      maxWaitMs: 500,
      minBytes: 1,
      topics: [{ topic: TOPIC, topicId: NO_UUID, partitions }],
      forgottenTopicsData: [],
    };
    const response = await askBroker(address, fetch, request, FETCH_VERSION);
    const records = response.responses[0]?.partitions[0]?.records ?? new Uint8Array(0);
    const found = [...readRecords(records)].filter(({ offset }) => offset >= values.length);
    if (found.length === 0) return values;
    values.push(...found.map(({ value }) => Buffer.from(value ?? []).toString()));
  }
  return values;
}
