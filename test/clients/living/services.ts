/**
 * One service for each client, on the client's default settings. It reads `orders` in the group `billing`, and writes
 * each message to `bills`. It prints a line that begins with `assigned` or `error` for each that its client hands to
 * it.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { javaArguments, SHORT_RUN } from '../../../bench/kafka/jars.ts';
import { buildWithGo, installWithPip } from '../../support/project/downloads.ts';
import { findKafkaJars, findStreamsJars } from '../../support/kafka/kafka-jars.ts';
import { repositoryRoot } from '../../support/project/repository.ts';
import { FRANZ_GO, installFromPypi } from '../clients.ts';
import type { Words } from '../line-process.ts';

export interface Service {
  /** The command, to which the bootstrap servers are added. Rejects with the reason if the client is not available. */
  find(): Promise<Words>;
  /** This topic is created after the baseline, so it lasts only because the service uses it. */
  readonly outsideBaseline?: 'orders' | 'bills';
  /** The errors by which the client reports that a broker has died. */
  readonly deadBrokerErrors?: RegExp;
  /** Absent: the client commits on a timer. */
  readonly commitsAsItWorks?: true;
}

const SARAMA = { module: 'github.com/IBM/sarama', version: 'v1.63.0' };
const KAFKA_GO = { module: 'github.com/segmentio/kafka-go', version: 'v0.4.51' };
const LOST_CONNECTION_IN_GO =
  /EOF|connection refused|connection reset|broken pipe|closed network connection|not connected/;

const sourceOf = (file: string): string => fileURLToPath(new URL(`test/clients/living/${file}`, repositoryRoot));
const inJava = (file: string, jars: string): Words => ['java', ...javaArguments(jars, SHORT_RUN, [sourceOf(file)])];
const inPython = (file: string, modules: string): Words => ['env', `PYTHONPATH=${modules}`, 'python3', sourceOf(file)];

async function inGo(name: string, client: typeof FRANZ_GO): Promise<Words> {
  return [await buildWithGo(`living-${name}`, client, readFileSync(sourceOf(`${name}.go`), 'utf8'))];
}

export const SERVICES = {
  Java: {
    find: async () => inJava('Billing.java', await findKafkaJars()),
    outsideBaseline: 'bills',
  },
  'Kafka Streams': {
    find: async () => inJava('BillingStream.java', await findStreamsJars()),
  },
  'confluent-kafka': {
    find: async () => inPython('with-confluent-kafka.py', await installFromPypi('confluent-kafka')),
    deadBrokerErrors: /code=_TRANSPORT/,
    outsideBaseline: 'orders',
  },
  aiokafka: {
    find: async () => inPython('with-aiokafka.py', await installWithPip('aiokafka==0.15.0')),
  },
  kafkajs: {
    commitsAsItWorks: true,
    // Its consumer counts lost connections until the next rebalance, and restarts itself after the sixth.
    deadBrokerErrors: /KafkaJSNumberOfRetriesExceeded/,
    find: async () => [process.execPath, sourceOf('kafkajs.js')],
  },
  'franz-go': {
    find: () => inGo('franz', FRANZ_GO),
    outsideBaseline: 'bills',
  },
  Sarama: {
    find: () => inGo('sarama', SARAMA),
    deadBrokerErrors: LOST_CONNECTION_IN_GO,
    outsideBaseline: 'orders',
  },
  'kafka-go': {
    commitsAsItWorks: true,
    find: () => inGo('kafka-go', KAFKA_GO),
    // The group returns to its restarted coordinator, and a commit looks for no other.
    deadBrokerErrors: new RegExp(`${LOST_CONNECTION_IN_GO.source}|committing message: .*Not Coordinator`),
  },
} satisfies Record<string, Service>;
