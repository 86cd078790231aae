/**
 * Apache Kafka's command-line tools against three brokers, with the words of their manual.
 * @proof It needs the jars of Apache Kafka, which Maven downloads once, and a JDK.
 * @quick
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { findProgram } from '../../bench/peers/availability.ts';
import { javaArguments, SHORT_RUN } from '../../bench/kafka/jars.ts';
import type { Cluster } from '../../src/index.ts';
import { withCluster } from './clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { eventually } from '../support/deadline.ts';
import { findKafkaJars } from '../support/kafka/kafka-jars.ts';
import { repositoryRoot } from '../support/project/repository.ts';
import { endAll, startLines, type LineProcess } from './line-process.ts';

const test = suite("Apache Kafka's tools");
test.after.each(endAll);

const TOOL_MS = 180_000;
const MOVE = {
  version: 1,
  partitions: [{ topic: 'orders', partition: 0, replicas: [3, 2], log_dirs: ['any', 'any'] }],
};
const FILES = {
  'move.json': MOVE,
  'topics.json': { version: 1, topics: [{ topic: 'orders' }] },
  'old.json': { version: 1, partitions: [{ topic: 'orders', partition: 1, offset: 1 }] },
};

/** A tool with its words, and what it prints. Some are repeated until they print it, since a change takes time. */
type Step = readonly [command: string, printed: RegExp, isRepeated?: true];

const produce = 'ProducerPerformance --topic orders --record-size 9 --throughput -1';
const evenly = 'org.apache.kafka.clients.producer.RoundRobinPartitioner';
const groups = 'consumer.group.ConsumerGroupCommand';
const reset = `${groups} --group readers --topic orders --reset-offsets`;
const moves = 'reassign.ReassignPartitionsCommand';
const settings = 'ConfigCommand --entity-type';
const interval = 'consumer.heartbeat.interval.ms';
const alice = `${settings} users --entity-name alice`;
const SCRAM_MODULE = 'org.apache.kafka.common.security.scram.ScramLoginModule';

const STEPS: Readonly<Record<string, readonly Step[]>> = {
  topics: [
    ['TopicCommand --create --topic orders --replica-assignment 1:2,2:3', /Created topic orders/],
    ['TopicCommand --alter --topic orders --partitions 3 --replica-assignment 1:2,2:3,3:1', /^\n*exit: 0/],
    ['TopicCommand --describe --topic orders', /Partition: 2\tLeader: 3\tReplicas: 3,1\tIsr: 3,1\tElr: \t/],
    ['TopicCommand --list', /^orders$/m],
  ],
  'writing and reading': [
    ['ConsoleProducer --topic orders', /exit: 0/],
    [`${produce} --num-records 500 --command-property partitioner.class=${evenly}`, /500 records sent/],
    ['VerifiableProducer --topic orders --max-messages 5', /startup_complete/],
    ['consumer.ConsoleConsumer --topic orders --group readers --from-beginning --max-messages 9', /exit: 0/],
    ['ConsumerPerformance --topic orders --group measured --num-records 99', /^\d{4}-.*, \d+\.\d+$/m],
    ['VerifiableConsumer --topic orders --group-id checked --max-messages 5', /startup_complete/],
    ['GetOffsetShell --topic-partitions orders:1 --time earliest', /^orders:1:0$/m],
  ],
  settings: [
    [`${settings} topics --entity-name orders --alter --add-config retention.ms=60000`, /Completed/],
    [`${settings} topics --entity-name orders --describe`, /DYNAMIC_TOPIC_CONFIG:retention.ms=60000/],
    [`${settings} topics --entity-name orders --describe --all`, /DEFAULT_CONFIG:log.cleanup.policy=delete/],
    [`${settings} brokers --entity-name 2 --describe --all`, /STATIC_BROKER_CONFIG:node.id=2/],
    [`${settings} brokers --entity-name 2 --alter --add-config num.partitions=2`, /Cannot update these configs/],
    [`${settings} clients --entity-default --alter --add-config producer_byte_rate=900000`, /Completed/],
    [`${settings} clients --describe`, /default client-id are producer_byte_rate=900000.0/],
    [`${settings} clients --entity-default --alter --delete-config producer_byte_rate`, /Completed/],
    [`${settings} clients --describe`, /^\n*exit: 0/],
    [`${settings} groups --entity-name readers --alter --add-config ${interval}=6000`, /Completed/],
    [`${settings} groups --describe`, /DYNAMIC_GROUP_CONFIG:consumer.heartbeat.interval.ms=6000/],
    [`${settings} groups --entity-name readers --alter --add-config ${interval}=1`, /from 5000 to 15000, but got 1/],
    [`${settings} groups --entity-name readers --alter --delete-config ${interval}`, /Completed/],
  ],
  'consumer groups': [
    [`${groups} --list --state`, /readers +Empty/],
    // The console consumer commits only the partitions that it has read by then.
    [`${groups} --describe --group readers`, /readers +orders +\d +\d+ +\d+ +\d+/],
    [`${reset} --to-earliest --execute`, /readers +orders +1 +0\n/],
    [`${reset} --shift-by 2 --dry-run`, /readers +orders +1 +2\n/],
    [`${reset} --to-offset 1 --execute`, /readers +orders +1 +1\n/],
    [`${reset} --to-current --export --dry-run`, /^orders,1,1$/m],
    [`${reset} --by-duration PT1H --execute`, /readers +orders +1 +0\n/],
    [`${reset} --to-datetime 2020-01-01T00:00:00.000 --execute`, /readers +orders +1 +0\n/],
    [`${groups} --group readers --topic orders:1 --delete-offsets`, /orders +1 +Successful/],
    [`${groups} --group readers --delete`, /was successful/],
  ],
  partitions: [
    [`${moves} --topics-to-move-json-file FOLDER/topics.json --broker-list 1,2 --generate`, /Proposed partition/],
    [`${moves} --reassignment-json-file FOLDER/move.json --execute --throttle 9000000`, /Successfully started/],
    [`${moves} --reassignment-json-file FOLDER/move.json --verify`, /orders-0 is completed/, true],
    [`${settings} brokers --entity-name 3 --describe`, /are:\n+exit: 0/],
    ['LeaderElectionCommand --election-type preferred --topic orders --partition 0', /orders-0/],
    ['DeleteRecordsCommand --offset-json-file FOLDER/old.json', /orders-1\tlow_watermark: 1/],
    ['LogDirsCommand --describe --topic-list orders', /"partition":"orders-1","size":[1-9]/],
  ],
  cluster: [
    ['ClusterTool list-endpoints', /^3 +127.0.0.1 +\d+ +null +unfenced +broker/m],
    ['BrokerApiVersionsCommand', /DescribeQuorum\(55\): 0 to 2/],
    ['FeatureCommand describe', /transaction.version/],
    ['MetadataQuorumCommand describe --status', /CurrentVoters: +\[\{"id": 1\}, \{"id": 2\}, \{"id": 3\}\]/],
    ['MetadataQuorumCommand describe --replication', /\tLeader/],
  ],
  transactions: [
    [`${produce} --num-records 5 --transactional-id t`, /5 records sent/],
    ['TransactionsCommand list', /^t +\t\d +\t\d+ +\tCompleteCommit/m],
    ['TransactionsCommand describe --transactional-id t', /CompleteCommit/],
    ['TransactionsCommand describe-producers --topic orders --partition 1', /^\d+ +\t\d+ +\t-1/m],
  ],
};

type RunTool = (command: string) => Promise<string>;

/** `more`: words that every tool gets. */
function runnerOf(tools: LineProcess, servers: readonly string[], folder: string, more: string[] = []): RunTool {
  return async (command) => {
    const [tool = '', ...words] = command.replaceAll('FOLDER', folder).split(' ');
    const at = ['--bootstrap-server', servers.join(','), ...more];
    const from = tools.lines.length;
    // The words of this tool begin with a verb.
    tools.write([tool, ...(tool === 'ClusterTool' ? [...words, ...at] : [...at, ...words])].join('\t'));
    const printed = (): string => `${tools.lines.slice(from).join('\n')}\n`;
    await eventually(() => /^exit: /m.test(printed()), command, TOOL_MS);
    return printed();
  };
}

/** Does nothing where this machine has no tools. */
async function withTools(use: (tools: LineProcess, dataDir: string) => Promise<void>): Promise<void> {
  const jars =
    findProgram('javac') === null
      ? 'there is no javac on PATH (install a JDK 25)'
      : await findKafkaJars().catch(String);
  if (!jars.startsWith('/')) {
    console.log(`skipped: Apache Kafka's tools: ${jars}`);
    return;
  }
  await withDataDir(async (dataDir) => {
    const script = fileURLToPath(new URL('test/clients/KafkaTools.java', repositoryRoot));
    const tools = startLines(['java', ...javaArguments(jars, SHORT_RUN, [script])]);
    await use(tools, dataDir);
    await tools.end();
  });
}

test('all of them work as their manual says', () =>
  withTools(async (tools, dataDir) => {
    const options = { brokers: 3, dataDir: join(dataDir, 'cluster'), proposalTimeoutMs: 30_000 };
    for (const [name, content] of Object.entries(FILES)) writeFileSync(join(dataDir, name), JSON.stringify(content));
    await withCluster(
      'tools',
      options,
      async ({ bootstrapServers }) => {
        const run = runnerOf(tools, bootstrapServers, dataDir);
        for (const [command, wanted, isRepeated] of Object.values(STEPS).flat()) {
          if (isRepeated) await eventually(async () => wanted.test(await run(command)), command);
          else {
            const printed = await run(command);
            assert.ok(wanted.test(printed), `${command}: ${printed}`);
          }
        }
      },
      240_000,
    );
  }));

const read = 'AclCommand --allow-principal User:alice --operation Read --operation DescribeConfigs --topic';

test('kafka-acls decides what a user may do', () =>
  withTools(async (tools, dataDir) => {
    const users = { admin: 'secret', alice: 'pencil' };
    const brokers = { count: 1, sasl: { users }, authorization: { superUsers: ['admin'] } };
    const fileOf = ([user, password]: readonly [string, string]): string => {
      const file = join(dataDir, `${user}.properties`);
      const jaas = `sasl.jaas.config=${SCRAM_MODULE} required username="${user}" password="${password}";`;
      writeFileSync(file, ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=SCRAM-SHA-256', jaas].join('\n'));
      return file;
    };
    const [asAdmin, asAlice] = Object.entries(users).map((user) => ['--command-config', fileOf(user)]);
    const topic = 'TopicCommand --topic orders';
    const steps: readonly (readonly [more: string[] | undefined, command: string, printed: RegExp])[] = [
      [asAdmin, `${topic} --create`, /Created topic orders/],
      [asAlice, `${topic} --describe`, /does not exist as expected/],
      [asAlice, 'TopicCommand --topic mine --create', /TopicAuthorizationException: Authorization failed\./],
      [asAlice, 'AclCommand --list', /Cluster authorization failed/],
      [asAdmin, `${read} ord --resource-pattern-type prefixed --add`, /Adding ACLs/],
      [
        asAdmin,
        'AclCommand --list --topic orders --resource-pattern-type match',
        /User:alice, host=\*, operation=READ/,
      ],
      [asAlice, `${topic} --describe`, /PartitionCount: 1/],
      [asAlice, 'GetOffsetShell --topic orders', /^orders:0:0$/m],
      [asAdmin, `${read} ord --resource-pattern-type prefixed --remove --force`, /exit: 0/],
      [asAlice, `${topic} --describe`, /does not exist as expected/],
    ];
    await withCluster('lists', { nodes: 1, brokers, proposalTimeoutMs: 30_000 }, async ({ bootstrapServers }) => {
      for (const [more, command, wanted] of steps) {
        const printed = await runnerOf(tools, bootstrapServers, dataDir, more)(command);
        assert.ok(wanted.test(printed), `${command}: ${printed}`);
      }
    });
  }));

async function logIn(cluster: Cluster, password: string): Promise<string> {
  const sasl = { mechanism: 'scram-sha-256', username: 'alice', password } as const;
  for (const broker of cluster.bootstrapServers) {
    const admin = new Kafka({ brokers: [broker], sasl, logLevel: logLevel.NOTHING, retry: { retries: 0 } }).admin();
    try {
      await admin.connect();
    } catch (error) {
      return String(error);
    } finally {
      await admin.disconnect();
    }
  }
  return 'every broker lets her in';
}

test('kafka-configs creates a user who can log in at every broker, also after a restart', () =>
  withTools(async (tools, dataDir) => {
    const settingsFile = join(dataDir, 'admin.properties');
    const jaas = `sasl.jaas.config=${SCRAM_MODULE} required username="admin" password="secret";`;
    writeFileSync(settingsFile, ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=SCRAM-SHA-512', jaas].join('\n'));
    const brokers = { count: 2, sasl: { users: { admin: 'secret' } } };
    const options = { nodes: 1, brokers, dataDir: join(dataDir, 'cluster'), proposalTimeoutMs: 30_000 };
    const run = async (cluster: Cluster, command: string, wanted: RegExp): Promise<void> => {
      const more = ['--command-config', settingsFile];
      const printed = await runnerOf(tools, cluster.bootstrapServers, dataDir, more)(command);
      assert.ok(wanted.test(printed), `${command}: ${printed}`);
    };
    const setPassword = (password: string): string =>
      `${alice} --alter --add-config SCRAM-SHA-256=[iterations=8192,password=${password}]`;
    await withCluster('users', options, async (cluster) => {
      assert.match(
        await logIn(cluster, 'first'),
        /Invalid username or password|invalid credentials with SASL mechanism/,
      );
      await run(cluster, setPassword('first'), /Completed updating config for user alice/);
      await run(cluster, `${settings} users --describe`, /'alice' are SCRAM-SHA-256=iterations=8192/);
      assert.is(await logIn(cluster, 'first'), 'every broker lets her in');
      await run(cluster, setPassword('second'), /Completed/);
      assert.match(
        await logIn(cluster, 'first'),
        /Invalid username or password|invalid credentials with SASL mechanism/,
      );
    });
    await withCluster('users again', options, async (cluster) => {
      assert.is(await logIn(cluster, 'second'), 'every broker lets her in');
      await run(cluster, `${alice} --alter --delete-config SCRAM-SHA-256`, /Completed/);
      assert.match(
        await logIn(cluster, 'second'),
        /Invalid username or password|invalid credentials with SASL mechanism/,
      );
      await run(
        cluster,
        `${alice} --alter --delete-config SCRAM-SHA-256`,
        /User "alice" has no SCRAM-SHA-256 credential/,
      );
    });
  }));

test.run();
