/**
 * The contenders that are measured in turns: Conclave with its messages in memory and on disk, and Apache Kafka where
 * its jars are installed.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startCluster } from '../../src/index.js';
import { createTopics, deleteTopics } from '../../src/kafka/protocol/schemas/administration.js';
import { metadata } from '../../src/kafka/protocol/schemas/cluster.js';
import type { ServerProcesses } from '../peers/server-processes.js';
import { Connection } from './connection.js';
import { LONG_RUN } from './jars.js';
import { startKafka } from './server.js';

export const BROKERS = 3;
const BETWEEN_ATTEMPTS_MS = 10;

export type ContenderName = 'Apache Kafka' | 'Conclave on disk' | 'Conclave in memory';

export interface Brokers extends AsyncDisposable {
  readonly name: ContenderName;
  readonly addresses: readonly string[];
  /** How long the start took. */
  readonly readyMs: number;
  /** CPU time of all brokers so far, with everything else in their processes. */
  cpuMs(): number;
  /** Null where the brokers run in this process. */
  readonly processes: ServerProcesses | null;
}

async function startConclave(name: ContenderName, dataDir: string | null): Promise<Brokers> {
  const startedAt = performance.now();
  const cluster = await startCluster({ brokers: BROKERS, ...(dataDir === null ? {} : { dataDir }) });
  return {
    name,
    addresses: cluster.bootstrapServers,
    readyMs: performance.now() - startedAt,
    cpuMs() {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1000;
    },
    processes: null,
    [Symbol.asyncDispose]: () => cluster.stop(),
  };
}

async function startApacheKafka(jars: string): Promise<Brokers> {
  const { addresses, processes, readyMs } = await startKafka({ jars, count: BROKERS, flags: LONG_RUN });
  return {
    name: 'Apache Kafka',
    addresses,
    readyMs,
    cpuMs: () => processes.cpuMs() ?? Number.NaN,
    processes,
    [Symbol.asyncDispose]: () => processes[Symbol.asyncDispose](),
  };
}

/** `jars`: null where Apache Kafka is not measured. */
export async function startContenders(jars: string | null, folder: string): Promise<readonly Brokers[]> {
  const started = [
    await startConclave('Conclave on disk', join(folder, 'conclave')),
    await startConclave('Conclave in memory', null),
  ];
  if (jars !== null) started.unshift(await startApacheKafka(jars));
  return started;
}

interface ToldTopics {
  readonly topics: readonly { readonly partitions: readonly { leaderId: number; isrNodes: readonly number[] }[] }[];
}

type Addressed = Pick<Brokers, 'addresses'>;

/** Each partition is on all brokers, and each broker leads equally many. Resolves once all of them serve the topic. */
export async function createTopic(brokers: Addressed, name: string, numPartitions = BROKERS): Promise<void> {
  const topic = { name, numPartitions, replicationFactor: BROKERS, assignments: [], configs: [] };
  const connection = await Connection.open(brokers.addresses[0] ?? '');
  await connection.mustAnswer(createTopics, 5, { topics: [topic], timeoutMs: 10_000, validateOnly: false });
  connection.close();
  await untilInSync(brokers, name, numPartitions);
}

/** Waits until every broker knows that all replicas of the topic are in sync. */
export async function untilInSync({ addresses }: Addressed, name: string, count: number): Promise<void> {
  for (const address of addresses) {
    const connection = await Connection.open(address);
    for (;;) {
      const { topics } = await connection.mustAnswer<ToldTopics>(metadata, 5, { topics: [{ name }] });
      const partitions = topics[0]?.partitions ?? [];
      if (partitions.length === count && partitions.every(({ isrNodes }) => isrNodes.length === BROKERS)) break;
      await sleep(BETWEEN_ATTEMPTS_MS);
    }
    connection.close();
  }
}

export async function deleteTopic({ addresses }: Brokers, name: string): Promise<void> {
  const connection = await Connection.open(addresses[0] ?? '');
  await connection.mustAnswer(deleteTopics, 5, { topicNames: [name], timeoutMs: 10_000 });
  connection.close();
}
