/** Starts and stops the contenders that are measured in turns, and makes their topics. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '../../src/base/errors/assert.ts';
import { startCluster, type ClusterOptions } from '../../src/index.ts';
import { createTopics, deleteTopics } from '../../src/kafka/protocol/schemas/administration.ts';
import { metadata } from '../../src/kafka/protocol/schemas/cluster.ts';
import { checkSyncsReachDisk, withDataDir } from '../load/data-dir.ts';
import { findProgram } from '../peers/availability.ts';
import type { ServerProcesses } from '../peers/server-processes.ts';
import type { Settings } from '../settings.ts';
import { Connection } from './connection.ts';
import { installedKafkaJars, LONG_RUN } from './jars.ts';
import { startKafka } from './server.ts';

export const BROKERS = 3;
const BETWEEN_ATTEMPTS_MS = 10;

/** Kafka's default. Its followers ask for these partitions in each fetch, so their number affects all loads. */
const INTERNAL_PARTITIONS = 50;

export const HOW_TO_GET_KAFKA = 'name the folder of its jars with --kafka-jars, and install a JDK';

export type ContenderName =
  | 'Apache Kafka'
  | 'Conclave on disk'
  | "Conclave with durability 'os'"
  | 'Conclave in memory';

export const KAFKA_AND_CONCLAVE = ['Apache Kafka', 'Conclave on disk', 'Conclave in memory'] as const;

/** Whether the contender is a peer or bare threads, and runs none of Conclave's code. */
export function isReference(contender: string): boolean {
  return !contender.startsWith('Conclave');
}

type Started = Omit<Brokers, 'name' | 'readyMs'> & Partial<Pick<Brokers, 'readyMs'>>;

const STARTS: Record<ContenderName, (folder: string, jars: string | null) => Promise<Started>> = {
  'Apache Kafka': (_, jars) => startApacheKafka(must(jars, 'the jars of Apache Kafka')),
  'Conclave on disk': (dataDir) => startConclave({ dataDir }),
  'Conclave in memory': () => startConclave({}),
  "Conclave with durability 'os'": (dataDir) => startConclave({ dataDir, durability: 'os' }),
};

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

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

async function startConclave(options: ClusterOptions): Promise<Started> {
  const cluster = await startCluster({ brokers: BROKERS, ...options });
  return { addresses: cluster.bootstrapServers, cpuMs, processes: null, [Symbol.asyncDispose]: () => cluster.stop() };
}

async function startApacheKafka(jars: string): Promise<Started> {
  const kafka = await startKafka({ jars, count: BROKERS, flags: LONG_RUN, internalPartitions: INTERNAL_PARTITIONS });
  return { ...kafka, cpuMs: () => kafka.processes.cpuMs() ?? Number.NaN };
}

/** Returns the folder of Apache Kafka's jars, or null if it cannot run here. */
export function jarsOf({ kafkaJars }: Settings): string | null {
  return findProgram('java') === null ? null : (kafkaJars ?? installedKafkaJars());
}

/**
 * Runs `body` with new contenders in the order of their names, and with a folder. Both are gone afterwards. Without
 * `jars`, Apache Kafka is left out.
 */
export function withContenders<T>(
  names: readonly ContenderName[],
  jars: string | null,
  body: (contenders: readonly Brokers[], folder: string) => Promise<T>,
): Promise<T> {
  if (names.includes('Conclave on disk')) checkSyncsReachDisk();
  return withDataDir(async (folder) => {
    const contenders: Brokers[] = [];
    try {
      for (const name of names.filter((each) => each !== 'Apache Kafka' || jars !== null)) {
        const startedAt = performance.now();
        const started = await STARTS[name](join(folder, `contender-${contenders.length + 1}`), jars);
        contenders.push({ name, readyMs: performance.now() - startedAt, ...started });
      }
      return await body(contenders, folder);
    } finally {
      for (const brokers of contenders) await brokers[Symbol.asyncDispose]();
    }
  });
}

interface DescribedTopics {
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
      const { topics } = await connection.mustAnswer<DescribedTopics>(metadata, 5, { topics: [{ name }] });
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
