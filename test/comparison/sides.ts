/** Starts the two clusters that are compared: three brokers each, with the same users and settings. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { javaArguments } from '../../bench/kafka/jars.ts';
import { findFreePorts } from '../../bench/peers/free-ports.ts';
import { ServerProcesses } from '../../bench/peers/server-processes.ts';
import { parseAddress } from '../../src/kafka/broker/endpoints.ts';
import { PASSWORD_MECHANISMS } from '../../src/kafka/broker/security/sasl-users.ts';
import { startCluster } from '../../src/index.ts';
import { releaseOf } from '../../src/kafka/protocol/releases.ts';
import { findCoordinator } from '../../src/kafka/protocol/schemas/groups.ts';
import { initProducerId } from '../../src/kafka/protocol/schemas/records.ts';
import { eventually } from '../support/deadline.ts';
import { BROKER_IDS, Clients } from './clients.ts';
import { kafkaAt } from './kafka-control.ts';
import { PASSWORD, USERS } from './names.ts';
import { Outages, STOPPED_ID } from './outages.ts';
import type { Scenario, Settings } from './scenario.ts';

export interface Target {
  readonly addresses: readonly string[];
  readonly outages: Outages;
}

export type Side = Target & AsyncDisposable;

const CLUSTER_ID = 'Y29uY2xhdmUtdGVzdHMwMA';
const CONTROLLER_ID = 100;
const START_MS = 300_000;
const JVM_FLAGS = [
  '-Xmx2g',
  '-XX:TieredStopAtLevel=1',
  '-XX:+UseSerialGC',
  // Kafka retries a marker below `min.insync.replicas` without a pause, and would log each failure.
  '-Dorg.slf4j.simpleLogger.log.kafka.server.ReplicaManager=off',
];
const SECURITY = 'org.apache.kafka.common.security';

/** Kafka's defaults, except where Conclave has others, and where a timer would make responses depend on the time. */
const KAFKA_SETTINGS: Settings = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin;User:ANONYMOUS',
  'default.replication.factor': 3,
  'offsets.topic.num.partitions': 3,
  'transaction.state.log.num.partitions': 3,
  'group.initial.rebalance.delay.ms': 0,
  'group.consumer.assignment.interval.ms': 0,
  'group.consumer.min.assignment.interval.ms': 0,
  'group.consumer.assignor.offload.enable': false,
  'auto.leader.rebalance.enable': false,
  'log.retention.check.interval.ms': 2 ** 31,
  'offsets.retention.check.interval.ms': 2 ** 31,
  'log.initial.task.delay.ms': 0,
  'log.cleaner.dedupe.buffer.size': 2 ** 21,
  // A follower learns of a new partition only when its fetch returns, and would pause after each error.
  'replica.fetch.wait.max.ms': 100,
  'replica.fetch.backoff.ms': 10,
  // A busy machine must not fence a broker.
  'broker.session.timeout.ms': 60_000,
  'num.io.threads': 4,
  'num.network.threads': 1,
};

const BROKER_SETTINGS: Settings = {
  'inter.broker.listener.name': 'PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
  'listener.name.sasl_plaintext.plain.sasl.jaas.config': [
    `${SECURITY}.plain.PlainLoginModule required`,
    ...USERS.map((user) => `user_${user}="${PASSWORD}"`),
    ';',
  ].join(' '),
  'listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config': `${SECURITY}.oauthbearer.OAuthBearerLoginModule required;`,
  'listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config': `${SECURITY}.scram.ScramLoginModule required;`,
  'listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config': `${SECURITY}.scram.ScramLoginModule required;`,
};

function launcher(name: string): string {
  return fileURLToPath(new URL(`${name}.java`, import.meta.url));
}

function merged(settings: readonly (Settings | undefined)[]): Settings {
  return Object.fromEntries(settings.flatMap((each) => Object.entries(each ?? {})));
}

/** `plainAddresses` need no password. `control`: see `kafkaAt`. */
export async function startKafka(
  jars: string,
  scenarios: readonly Scenario[],
  release?: string,
): Promise<Side & { readonly plainAddresses: readonly string[]; readonly control: string }> {
  const processes = new ServerProcesses('kafka');
  const [controller, control = '', ...others] = (await findFreePorts(8)).map((port) => `127.0.0.1:${port}`);
  const addresses = others.slice(0, 3);
  const plainAddresses = others.slice(3);
  const hasZooKeeper = releaseOf({ kafkaVersion: release }).isBefore('3.3');
  const quorum: Settings = hasZooKeeper
    ? { 'zookeeper.connect': controller ?? '', 'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer' }
    : {
        'controller.quorum.voters': `${CONTROLLER_ID}@${controller ?? ''}`,
        'controller.listener.names': 'CONTROLLER',
        'process.roles': 'broker',
      };
  const common = {
    ...KAFKA_SETTINGS,
    ...merged(scenarios.flatMap(({ settings, kafkaSettings }) => [settings, kafkaSettings])),
    ...quorum,
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT',
  };
  const fileOf = (id: number, own: Settings): string => {
    const path = join(processes.folder, `${id}.properties`);
    const settings: Settings = {
      ...common,
      ...own,
      [hasZooKeeper ? 'broker.id' : 'node.id']: id,
      'log.dirs': join(processes.folder, `logs-${id}`),
    };
    const lines = Object.entries(settings).map(([name, value]) => `${name}=${String(value)}\n`);
    writeFileSync(path, lines.join(''));
    return path;
  };
  const files = [
    fileOf(CONTROLLER_ID, { 'process.roles': 'controller', listeners: `CONTROLLER://${controller ?? ''}` }),
    ...BROKER_IDS.map((id, place) => {
      const listeners = `SASL_PLAINTEXT://${addresses[place] ?? ''},PLAINTEXT://${plainAddresses[place] ?? ''}`;
      return fileOf(id, { ...BROKER_SETTINGS, listeners });
    }),
  ];
  const words = hasZooKeeper
    ? [launcher('ZooKeeperBrokers'), controller ?? '', join(processes.folder, 'zookeeper'), ...files.slice(1)]
    : [launcher('Brokers'), CLUSTER_ID, ...files];
  processes.start('java', javaArguments(jars, [...JVM_FLAGS, `-Dcontrol.port=${parseAddress(control).port}`], words));
  const isReady = (): Promise<boolean> => hasCoordinators(addresses, release).catch(() => false);
  await processes.whenReady(() => eventually(isReady, 'Apache Kafka serves', START_MS), START_MS);
  return {
    ...kafkaAt(addresses, control),
    plainAddresses,
    control,
    [Symbol.asyncDispose]: () => processes[Symbol.asyncDispose](),
  };
}

/** Kafka creates its internal topics, and takes its first producer ids, only when a client needs them. */
async function hasCoordinators(addresses: readonly string[], kafkaVersion?: string): Promise<boolean> {
  const clients = new Clients({ addresses, lane: 0, kafkaVersion });
  try {
    const responses = [];
    for (const broker of BROKER_IDS) {
      const producer = { transactionalId: null, transactionTimeoutMs: 1_000 };
      responses.push(await clients.look(initProducerId, 1, producer, { broker }));
      for (const keyType of [0, 1])
        responses.push(await clients.look(findCoordinator, 1, { key: 'a', keyType, coordinatorKeys: [] }));
    }
    return responses.every(({ errorCode }) => errorCode === 0);
  } finally {
    clients.close();
  }
}

export async function startConclave(scenarios: readonly Scenario[], kafkaVersion?: string): Promise<Side> {
  const config = merged(scenarios.map(({ settings }) => settings));
  const cluster = await startCluster({
    nodes: 1,
    proposalTimeoutMs: 60_000,
    brokerSessionTimeoutMs: 60_000,
    brokers: {
      count: BROKER_IDS.length,
      strict: true,
      ...(kafkaVersion === undefined ? {} : { kafkaVersion }),
      initialRebalanceDelayMs: 0,
      sasl: {
        users: Object.fromEntries(USERS.map((user) => [user, PASSWORD])),
        mechanisms: [...PASSWORD_MECHANISMS, 'OAUTHBEARER'],
      },
      authorization: { superUsers: ['admin'] },
      ...(Object.keys(config).length > 0 ? { config } : {}),
    },
  });
  const broker = cluster.broker(STOPPED_ID);
  let isStopping = false;
  const outages = new Outages({
    stop: () => broker.kill(),
    // The restart after the last run may overlap with the end of the cluster.
    start: () =>
      broker.restart().catch((error: unknown) => {
        if (!isStopping) throw error;
      }),
  });
  const stop = (): Promise<void> => {
    isStopping = true;
    return cluster.stop();
  };
  return { addresses: cluster.bootstrapServers, outages, [Symbol.asyncDispose]: stop };
}
