/**
 * `up` in place of a Kafka container: for each kind of compose file, clients write and read through every listener.
 * @long because it starts the command a dozen times.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseAddress } from '../../../src/kafka/broker/endpoints.ts';
import type { BrokerInfo, BrokerListener, TopicInfo } from '../../../src/index.ts';
import { runCommand, startCommand } from '../../support/cli/command.ts';
import { CONTAINER, openPort, roundTrip, type ClientOptions } from '../../support/kafka/listeners.ts';
import { isInFull } from '../../support/in-full.ts';

const test = suite('in place of a Kafka container');
const folder = mkdtempSync(join(tmpdir(), 'conclave-container-'));
test.after(() => rmSync(folder, { recursive: true }));

interface State {
  bootstrapServers: string[];
  listeners: BrokerListener[];
  brokers: BrokerInfo[];
  topics: TopicInfo[];
}

const UP = ['up', '--nodes', '1', '--listen', '127.0.0.1:0', '-o', 'json'];

/** Returns what the command has printed on stderr. */
async function withUp(
  words: readonly string[],
  environment: Record<string, string>,
  body: (state: State) => Promise<void>,
): Promise<string> {
  const command = startCommand([...UP, ...words], environment);
  try {
    let line = '';
    await command.waitForOutput('a line', (stdout) => (line = stdout).endsWith('\n'));
    await body(JSON.parse(line) as State);
  } finally {
    command.child.kill('SIGINT');
    await command.ended;
  }
  return (await command.ended).stderr;
}

/** `hosts`: the host that each listener must advertise. */
async function useAll({ listeners }: State, hosts: Record<string, string>, options: ClientOptions = {}): Promise<void> {
  assert.equal(Object.fromEntries(listeners.map(({ name, address }) => [name, parseAddress(address).host])), hosts);
  for (const name of Object.keys(hosts)) {
    const addresses = listeners.flatMap((each) => (each.name === name ? [each.address] : [])).sort();
    assert.equal(await roundTrip(addresses[0] ?? '', name, options), addresses);
  }
}

function file(name: string, ...lines: string[]): string {
  writeFileSync(join(folder, name), lines.join('\n'));
  return join(folder, name);
}

const shapesOf = ({ topics }: State): string[] =>
  topics.map(({ name, numPartitions, replicationFactor }) => `${name}:${numPartitions}:${replicationFactor}`);

test("Confluent's image with ZooKeeper: a name for containers, and localhost", async () => {
  const environment = {
    KAFKA_BROKER_ID: '2',
    KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
    KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://${CONTAINER}:0,PLAINTEXT_HOST://localhost:0`,
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT',
    KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '1',
    KAFKA_AUTO_CREATE_TOPICS_ENABLE: 'false',
    KAFKA_CONFLUENT_SUPPORT_METRICS_ENABLE: 'false',
    KAFKA_JMX_PORT: '9101',
    KAFKA_HEAP_OPTS: '-Xmx512m',
    KAFKA_PORT: 'tcp://kafka.invalid:9092',
    KAFKA_NUM_PARTITONS: '3',
  };
  const stderr = await withUp(['--config-from-env'], environment, async (state) => {
    assert.equal([state.brokers.map(({ id }) => id), state.topics], [[2], []]);
    await useAll(state, { PLAINTEXT: CONTAINER, PLAINTEXT_HOST: 'localhost' });
  });
  const unneeded = 'confluent.support.metrics.enable, heap.opts, jmx.port, zookeeper.connect';
  assert.match(stderr, `conclave: settings that are not needed here: ${unneeded}\n`);
  assert.match(stderr, 'Conclave ignores offsets.topic.replication.factor: groups and transactions');
  assert.match(stderr, 'does not know either are ignored: num.partitons\n');
  assert.match(stderr, /other machines can reach the listener PLAINTEXT_HOST on .* without a password/);
});

if (isInFull)
  test("Apache's image with a controller: localhost on a mapped port, and a volume that keeps the topics", async () => {
    for (const kept of [[], ['HOST:3:1']]) {
      const mapped = await openPort();
      const environment = {
        CLUSTER_ID: 'AAAAAAAAAAAAAAAAAAAAAg',
        KAFKA_NODE_ID: '1',
        KAFKA_PROCESS_ROLES: 'broker,controller',
        KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka.invalid:9093',
        KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
        KAFKA_LISTENERS: 'HOST://0.0.0.0:0,CONTROLLER://kafka.invalid:9093',
        KAFKA_ADVERTISED_LISTENERS: `HOST://localhost:${mapped.port}`,
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'CONTROLLER:PLAINTEXT,HOST:PLAINTEXT',
        KAFKA_SOCKET_REQUEST_MAX_BYTES: '200000000',
        KAFKA_LOG_DIRS: join(folder, 'volume'),
      };
      await withUp(['--config-from-env'], environment, async (state) => {
        assert.equal([state.bootstrapServers, shapesOf(state)], [[`localhost:${mapped.port}`], kept]);
        mapped.forwardTo(parseAddress(state.listeners[0]?.boundAddress ?? '').port);
        if (kept.length === 0) await useAll(state, { HOST: 'localhost' });
      });
      mapped.close();
    }
  });

if (isInFull)
  test("Bitnami's image: only a name for containers, node 0, and passwords", async () => {
    const environment = {
      KAFKA_ENABLE_KRAFT: 'yes',
      KAFKA_CFG_NODE_ID: '0',
      KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_CFG_LISTENERS: 'CLIENT://:0,CONTROLLER://:9093',
      KAFKA_CFG_ADVERTISED_LISTENERS: `CLIENT://${CONTAINER}:0`,
      KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: 'CONTROLLER:PLAINTEXT,CLIENT:SASL_PLAINTEXT',
      KAFKA_CLIENT_USERS: 'alice,bob',
      KAFKA_CLIENT_PASSWORDS: 'hidden,hid"den',
    };
    const sasl = { mechanism: 'scram-sha-256', username: 'bob', password: 'hid"den' } as const;
    const stderr = await withUp(['--config-from-env'], environment, (state) =>
      useAll(state, { CLIENT: CONTAINER }, { sasl }),
    );
    assert.match(stderr, 'the ids of brokers begin at 1 here');
    assert.not.match(stderr, /hidden|without a password|does not know/);
  });

if (isInFull)
  test("wurstmeister's image: an IP address, and topics to create", async () => {
    const environment = {
      KAFKA_ADVERTISED_HOST_NAME: '127.0.0.1',
      KAFKA_PORT: '0',
      KAFKA_NUM_PARTITIONS: '4',
      KAFKA_CREATE_TOPICS: 'orders:2:1, prices:1:1:compact',
    };
    await withUp(['--config-from-env', '--topic', 'more'], environment, async (state) => {
      assert.equal(shapesOf(state), ['more:4:1', 'orders:2:1', 'prices:1:1']);
      assert.is(state.topics[2]?.config.extra['cleanup.policy'], 'compact');
      await useAll(state, { PLAINTEXT: '127.0.0.1' });
    });
  });

test('three brokers, with a file for each, and their users in the JAAS file of KAFKA_OPTS', async () => {
  const files = [1, 2, 3].flatMap((id) => [
    '--config',
    file(
      `${id}.properties`,
      `node.id=1${id}`,
      `broker.rack=r${id}`,
      `listeners=INSIDE://${CONTAINER}:0,\\`,
      '  OUTSIDE://localhost:0',
      'num.partitions=2',
      'sasl.enabled.mechanisms=PLAIN',
    ),
  ]);
  const jaas = file(
    'jaas.conf',
    '// KafkaServer { user_old="x"; };',
    'KafkaServer {',
    '  PlainLoginModule required',
    '  user_alice="a}//b";',
    '};',
  );
  const environment = {
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'INSIDE:SASL_PLAINTEXT,OUTSIDE:SASL_PLAINTEXT',
    KAFKA_OPTS: `-Djava.security.auth.login.config=${jaas}`,
  };
  const words = [...files, '--config-from-env', '--set', 'num.partitions=5', '--topic', 'orders'];
  await withUp(words, environment, async (state) => {
    assert.equal(
      [state.brokers.map(({ id, rack }) => `${id} ${rack}`), shapesOf(state)],
      [['11 r1', '12 r2', '13 r3'], ['orders:5:3']],
    );
    await useAll(
      state,
      { INSIDE: CONTAINER, OUTSIDE: 'localhost' },
      { sasl: { mechanism: 'plain', username: 'alice', password: 'a}//b' } },
    );
  });
});

if (isInFull)
  test('the sample fits one broker, and the brokers of a kcat file serve its topics', async () => {
    await withUp(['--brokers', '1', '--port', '0'], {}, async ({ topics }) => {
      assert.equal([...new Set(topics.map(({ replicationFactor }) => replicationFactor))], [1]);
    });
    const partitions = [{ partition: 0, leader: 1001, replicas: [{ id: 1001 }], isrs: [{ id: 1001 }] }];
    const brokers = [1001, 100_002].map((id) => ({ id, name: `kafka-${id}.invalid:9092` }));
    const listing = file('kcat.json', JSON.stringify({ brokers, topics: [{ topic: 'orders', partitions }] }));
    await withUp(['--topics', listing, '--port', '0'], {}, async (state) => {
      assert.equal([state.bootstrapServers.length, shapesOf(state)], [2, ['orders:1:1']]);
      assert.equal(await roundTrip(state.bootstrapServers[0] ?? '', 'new'), state.bootstrapServers.sort());
    });
  });

if (isInFull)
  test('a port that is in use and a wrong setting end the start with the reason', async () => {
    const taken = await openPort();
    const cases = [
      [
        ['--brokers', '1', '--empty', '--port', String(taken.port)],
        1,
        /^conclave: Cannot listen on \S+ for broker 1: the port is in use/,
      ],
      [['--set', 'num.partition=3'], 2, /Did you mean "num\.partitions"/],
      [['--config', file('topics.yaml', 'kind: KafkaTopic')], 2, /contains no Kafka broker setting/],
      [['--topic', 'orders:many'], 2, /must be NAME\[:PARTITIONS\[:REPLICAS\]\]/],
    ] as const;
    for (const [words, code, reason] of cases) {
      const { exitCode, stderr } = await runCommand([...UP, ...words]);
      assert.match(stderr, reason, stderr);
      assert.is(exitCode, code);
    }
    taken.close();
  });

if (isInFull)
  test("further brokers from Kafka's variables warn of their replicas, unless those are set", async () => {
    const words = ['run', '--config-from-env', '--brokers', '2', '--', process.execPath, '--version'];
    const runs = [{ KAFKA_NUM_PARTITIONS: '2' }, { KAFKA_DEFAULT_REPLICATION_FACTOR: '1' }].map(async (variables) => {
      const { exitCode, stderr } = await runCommand(words, variables);
      return [exitCode, stderr.includes('new topics get 2 replicas, but one in Apache Kafka')];
    });
    assert.equal((await Promise.all(runs)).flat(), [0, true, 0, false]);
  });

test('the error for a value names the file from which it comes', async () => {
  const path = join(folder, 'wrong.properties');
  writeFileSync(path, 'num.partitions=many\n');
  const errorOf = async (...flags: string[]): Promise<string> =>
    (await runCommand([...UP, '--config', path, ...flags])).stderr;
  assert.match(await errorOf(), `${path}: Broker setting num.partitions`);
  assert.match(await errorOf('--set', 'num.partitions=few'), 'conclave: Broker setting num.partitions');
});

test.run();
