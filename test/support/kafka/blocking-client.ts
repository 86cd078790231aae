/**
 * A program that a test runs while its own thread is blocked. It uses the metadata through a broker, and waits until
 * the lock of the data folder has been renewed several times. Arguments: the broker's address, and the lock file.
 */
import { readFileSync } from 'node:fs';
import { NO_UUID } from '../../../src/kafka/protocol/fields.ts';
import { describeQuorum, metadata } from '../../../src/kafka/protocol/schemas/cluster.ts';
import { initProducerId } from '../../../src/kafka/protocol/schemas/records.ts';
import { eventually } from '../deadline.ts';
import { ask } from './kafka-client.ts';

const [address, lock = ''] = process.argv.slice(2);
const beats = new Set<string>();
await eventually(() => beats.add(readFileSync(lock, 'utf8')).size > 4, 'beats of the lock');
const created = await ask(address, metadata, {
  topics: [{ name: 'new', topicId: NO_UUID }],
  allowAutoTopicCreation: true,
});
const producer = await ask(address, initProducerId, { transactionalId: 'writer', transactionTimeoutMs: 1_000 });
const quorum = await ask(address, describeQuorum, {
  topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
});
console.log([created.topics[0], producer, quorum.topics[0]?.partitions[0]].map((each) => each?.errorCode).join());
