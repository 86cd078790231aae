/** Writes each line of its input with the login of Amazon MSK: `signer|mechanism SERVERS TOPIC`. */
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';

const [library, servers, topic] = process.argv.slice(2);
// The libraries are installed in the working folder.
const require = createRequire(`${process.cwd()}/`);
const { Kafka, logLevel } = require('kafkajs');
const region = process.env.AWS_REGION;

const logins = {
  signer: () => ({
    mechanism: 'oauthbearer',
    async oauthBearerProvider() {
      const { token } = await require('aws-msk-iam-sasl-signer-js').generateAuthToken({ region });
      return { value: token };
    },
  }),
  mechanism: () => require('@jm18457/kafkajs-msk-iam-authentication-mechanism').createMechanism({ region }),
};

const kafka = new Kafka({ brokers: servers.split(','), sasl: logins[library](), logLevel: logLevel.NOTHING });
const producer = kafka.producer({ retry: { retries: 3 } });
await producer.connect();
for await (const value of createInterface({ input: process.stdin }))
  await producer.send({ topic, messages: [{ value }] });
await producer.disconnect();
