/**
 * Brokers of Apache Kafka on this machine, from a folder of its jars. Each is a controller as well, in KRaft mode, and
 * keeps its messages in files.
 */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { metadata } from '../../src/kafka/protocol/schemas/cluster.ts';
import { findFreePorts } from '../peers/free-ports.ts';
import { ServerProcesses } from '../peers/server-processes.ts';
import { Connection } from './connection.ts';
import { javaArguments, SHORT_RUN } from './jars.ts';

const START_MS = 90_000;
const BETWEEN_ATTEMPTS_MS = 10;
const CLUSTER_ID = 'Y29uY2xhdmUtdGVzdHMwMA';

export interface KafkaServers extends AsyncDisposable {
  readonly addresses: readonly string[];
  readonly processes: ServerProcesses;
  /**
   * Time from the start of the processes until each reports that all of them serve. Their folders are made before that.
   */
  readonly readyMs: number;
}

export interface KafkaServersOptions {
  readonly jars: string;
  readonly count: number;
  /** Flags of the JVM. */
  readonly flags: readonly string[];
  /**
   * Partitions of the topics for offsets, transactions and share groups. Default: one, so that they are ready sooner.
   */
  readonly internalPartitions?: number;
}

interface Ports {
  readonly clients: readonly number[];
  readonly controllers: readonly number[];
}

function settingsOf(id: number, folder: string, { clients, controllers }: Ports, internalPartitions: number): string {
  const port = clients[id - 1];
  const controllerPort = controllers[id - 1];
  const replicas = clients.length;
  return Object.entries({
    'process.roles': 'broker,controller',
    'node.id': id,
    'controller.quorum.voters': controllers.map((each, place) => `${place + 1}@127.0.0.1:${each}`).join(','),
    'controller.listener.names': 'CONTROLLER',
    listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    'log.dirs': join(folder, `logs-${id}`),
    'offsets.topic.num.partitions': internalPartitions,
    'offsets.topic.replication.factor': replicas,
    'transaction.state.log.num.partitions': internalPartitions,
    'transaction.state.log.replication.factor': replicas,
    'transaction.state.log.min.isr': 1,
    'share.coordinator.state.topic.num.partitions': internalPartitions,
    'share.coordinator.state.topic.replication.factor': replicas,
    'share.coordinator.state.topic.min.isr': 1,
    'group.initial.rebalance.delay.ms': 0,
    // By default, Kafka assigns partitions at most once per second, and its responses then depend on the time.
    'group.consumer.assignment.interval.ms': 0,
    'group.consumer.min.assignment.interval.ms': 0,
    'group.consumer.assignor.offload.enable': false,
    'auto.create.topics.enable': false,
  })
    .map(([name, value]) => `${name}=${value}\n`)
    .join('');
}

async function knowsAll(address: string, count: number): Promise<boolean> {
  const connection = await Connection.open(address).catch(() => null);
  if (connection === null) return false;
  const answer = await connection.ask(metadata, 1, { topics: [] });
  connection.close();
  return typeof answer !== 'string' && (answer['brokers'] as readonly unknown[]).length === count;
}

export async function startKafka(options: KafkaServersOptions): Promise<KafkaServers> {
  const { jars, count, flags, internalPartitions = 1 } = options;
  const processes = new ServerProcesses('kafka');
  try {
    const ports = await findFreePorts(2 * count);
    const clients = ports.slice(0, count);
    const files = clients.map((_, place) => {
      const path = join(processes.folder, `server-${place + 1}.properties`);
      writeFileSync(
        path,
        settingsOf(place + 1, processes.folder, { clients, controllers: ports.slice(count) }, internalPartitions),
      );
      return path;
    });
    for (const file of files) {
      const words = ['kafka.tools.StorageTool', 'format', '-t', CLUSTER_ID, '-c', file];
      await promisify(execFile)('java', javaArguments(jars, SHORT_RUN, words));
    }
    const startedAt = performance.now();
    for (const file of files) processes.start('java', javaArguments(jars, flags, ['kafka.Kafka', file]));
    const addresses = clients.map((port) => `127.0.0.1:${port}`);
    await processes.whenReady(async (signal) => {
      for (const address of addresses) {
        while (!(await knowsAll(address, count))) await sleep(BETWEEN_ATTEMPTS_MS, null, { signal });
      }
    }, START_MS);
    const readyMs = performance.now() - startedAt;
    return { addresses, processes, readyMs, [Symbol.asyncDispose]: () => processes[Symbol.asyncDispose]() };
  } catch (error) {
    await processes[Symbol.asyncDispose]();
    throw error;
  }
}
