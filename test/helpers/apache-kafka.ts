/** Runs the cases for every cluster on three brokers of Apache Kafka, with SASL. Needs a JDK 25 and Maven. */
import { connectKafka } from '../../src/index.ts';
import { PASSWORD } from '../comparison/names.ts';
import { startKafka } from '../comparison/sides.ts';
import { findKafkaJars } from '../support/kafka/kafka-jars.ts';
import { helperCases } from './helper-cases.ts';

const jars = await findKafkaJars();
console.log('Starting Apache Kafka');
await using kafka = await startKafka(jars, []);
await using helpers = await connectKafka({
  bootstrapServers: kafka.addresses,
  sasl: { username: 'admin', password: PASSWORD },
});
for (const [title, check] of Object.entries(helperCases)) {
  try {
    await check({ helpers, plainServers: [...kafka.plainAddresses] });
    console.log(`ok    ${title}`);
  } catch (error) {
    console.log(`FAIL  ${title}\n`, error);
    process.exitCode = 1;
  }
}
