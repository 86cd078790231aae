/**
 * AWS's own clients log in with made-up keys, and go on after their login has expired.
 * @proof It downloads AWS's libraries for three languages.
 */
import { delimiter } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { SHORT_RUN } from '../../../bench/kafka/jars.ts';
import { installWithNpm, installWithPip } from '../../support/project/downloads.ts';
import { findJars, findKafkaJars } from '../../support/kafka/kafka-jars.ts';
import { repositoryRoot } from '../../support/project/repository.ts';
import { installFromPypi } from '../clients.ts';
import { withCluster } from '../clusters.ts';
import { endAll, startLines, type Words } from '../line-process.ts';

const test = suite('clients of Amazon MSK');
test.after.each(endAll);

const pathOf = (name: string): string => fileURLToPath(new URL(`test/clients/msk/${name}`, repositoryRoot));
const AWS = 'software.amazon.msk.auth.iam';
const SECRET = 'a made-up/secret+';

/** Each writes the lines of its input to the topic `orders`. */
type Find = (servers: string) => Promise<Words>;

function inJava(mechanism: string, module: string, handler: string): Find {
  return async (servers) => {
    const library = await findJars('aws-msk-iam-auth-2.4.0', [['software.amazon.msk', 'aws-msk-iam-auth', '2.4.0']]);
    const path = [await findKafkaJars(), library].map((folder) => `${folder}/*`).join(delimiter);
    const login = [`sasl.mechanism=${mechanism}`, `sasl.jaas.config=${module} required;`, handler];
    const settings = ['security.protocol=SASL_PLAINTEXT', ...login].flatMap((each) => ['--command-property', each]);
    const words = ['--bootstrap-server', servers, '--topic', 'orders', '--sync', ...settings];
    return ['java', ...SHORT_RUN, '-cp', path, 'org.apache.kafka.tools.ConsoleProducer', ...words];
  };
}

function inNode(library: string, installed: string): Find {
  return async (servers) => {
    const folder = await installWithNpm(installed, 'kafkajs@2.2.4');
    return [
      'sh',
      '-c',
      'cd "$0" && exec "$@"',
      folder,
      process.execPath,
      pathOf('node.js'),
      library,
      servers,
      'orders',
    ];
  };
}

const CLIENTS: Readonly<Record<string, Find>> = {
  'Java with AWS_MSK_IAM': inJava(
    'AWS_MSK_IAM',
    `${AWS}.IAMLoginModule`,
    `sasl.client.callback.handler.class=${AWS}.IAMClientCallbackHandler`,
  ),
  'Java with OAUTHBEARER': inJava(
    'OAUTHBEARER',
    'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule',
    `sasl.login.callback.handler.class=${AWS}.IAMOAuthBearerLoginCallbackHandler`,
  ),
  'Node with AWS_MSK_IAM': inNode('mechanism', '@jm18457/kafkajs-msk-iam-authentication-mechanism@4.0.0'),
  'Node with OAUTHBEARER': inNode('signer', 'aws-msk-iam-sasl-signer-js@1.0.3'),
  async 'Python with OAUTHBEARER'(servers) {
    const path = [
      await installFromPypi('confluent-kafka'),
      await installWithPip('aws-msk-iam-sasl-signer-python==1.0.2'),
    ];
    return ['env', `PYTHONPATH=${path.join(delimiter)}`, 'python3', pathOf('python.py'), servers, 'orders'];
  },
};

/** With these, no library reads the user's own keys, or asks the cloud for some. */
const environmentWith = (secret: string): Words => [
  'env',
  'AWS_ACCESS_KEY_ID=AKIAMADEUP',
  `AWS_SECRET_ACCESS_KEY=${secret}`,
  'AWS_SESSION_TOKEN=made/up+session==',
  'AWS_REGION=eu-west-1',
  'AWS_EC2_METADATA_DISABLED=true',
];

const sasl = { mechanisms: ['AWS_MSK_IAM', 'OAUTHBEARER'], users: { AKIAMADEUP: SECRET } } as const;
const brokers = { count: 1, strict: true, sasl, authorization: { superUsers: ['AKIAMADEUP'] } };

for (const [name, find] of Object.entries(CLIENTS)) {
  const lines: string[] = [];
  const logger = { level: 'trace', write: (line: string) => void lines.push(line) } as const;
  test(name, () =>
    withCluster(name, { nodes: 1, brokers, logger }, async (cluster) => {
      const words = await find(cluster.bootstrapServers.join());
      const wait = { timeoutMs: 60_000 };
      await cluster.store().createTopic('orders', { partitions: 1, replicationFactor: 1 });
      const producer = startLines([...environmentWith(SECRET), ...words]);
      producer.write('before');
      await cluster.topic('orders').messages({ ...wait, atLeast: 1 });
      await cluster.age(16 * 60_000);
      producer.write('after');
      await cluster.topic('orders').messages({ ...wait, atLeast: 2 });
      await producer.end();
      assert.match(lines.join(), "the client's login has expired");

      const stranger = startLines([...environmentWith('another secret'), ...words]);
      stranger.write('refused');
      // kafkajs ignores the challenge, and learns only that its next request comes too early.
      assert.match(
        await stranger.end().then(() => 'it was taken', String),
        /signature is wrong|invalid_token|current SASL state/,
      );
      assert.not.match(lines.join(), /aHR0c|made.up|[\da-f]{64}/);
    }),
  );
}

test.run();
