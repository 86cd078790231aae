/** The producers and the copier of a service, with kafkajs. */
import kafkajs, { type Transaction } from 'kafkajs';
import { within } from '../../support/runtime/pause.ts';
import type { ProducerPlan, ReaderPlan } from '../plan.ts';
import { BEAT_MS, COPY, WORK_MS, type Network, type Producer, type Reading } from '../stage.ts';

const RETRY = { retries: 12, initialRetryTime: 50, maxRetryTime: 250 };
const PRODUCING = { createPartitioner: kafkajs.Partitioners.DefaultPartitioner, metadataMaxAge: 1, retry: RETRY };
/**
 * If a batch arrives just as the worker of kafkajs 2.2.4 ends its loop, it stays in the queue until the next batch. A
 * consumer that is stopping its fetchers gets no next batch, and waits forever, also on Apache Kafka. With a worker for
 * each partition, an idle one takes that batch.
 */
const WORKERS = 16;
/** A client that hangs must not hang the search. */
const DISCONNECT_MS = 60_000;

function clientOf(brokers: string[], clientId: string) {
  return new kafkajs.Kafka({
    clientId,
    brokers,
    logLevel: kafkajs.logLevel.NOTHING,
    connectionTimeout: 10_000,
    retry: RETRY,
  });
}

export async function connectProducer(
  brokers: string[],
  { name, clientId, transactionalId = name }: ProducerPlan,
): Promise<Producer> {
  const transactional = name === 'transactional' && { transactionalId, transactionTimeout: 600_000 };
  const create = () =>
    clientOf(brokers, clientId).producer({ ...PRODUCING, idempotent: name !== 'plain', ...transactional });
  let producer = create();
  let transaction: Transaction | null = null;
  await producer.connect();
  return {
    async send(topic, partition, values) {
      await producer.connect();
      const sender = transactional === false ? producer : (transaction ??= await producer.transaction());
      await sender.send({ topic, messages: values.map((value) => ({ value, partition })) });
    },
    async end(commits) {
      await (commits ? transaction?.commit() : transaction?.abort());
      transaction = null;
    },
    async renew() {
      await producer.disconnect();
      [producer, transaction] = [create(), null];
      await producer.connect();
    },
    close: () => producer.disconnect(),
  };
}

export async function startCopier(brokers: string[], network: Network, plan: ReaderPlan, reading: Reading) {
  const { topic, clientId, startsAt } = plan;
  const client = clientOf(brokers, clientId);
  const producer = client.producer(PRODUCING);
  let isClosed = false;
  const consumer = client.consumer({
    groupId: 'copier',
    heartbeatInterval: BEAT_MS,
    // After a dead broker kafkajs may join as a new member. As on Kafka, a test then waits for the old one's session.
    sessionTimeout: 15_000,
    maxWaitTimeInMs: BEAT_MS,
    metadataMaxAge: BEAT_MS,
    allowAutoTopicCreation: false,
    retry: { ...RETRY, restartOnFailure: () => Promise.resolve(!isClosed) },
  });
  consumer.on(consumer.events.GROUP_JOIN, () => reading.noticed('a rebalance'));
  consumer.on(consumer.events.CRASH, ({ payload }) => reading.noticed(`a crash: ${payload.error.message}`));
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topic, fromBeginning: startsAt === 'earliest' });
  await consumer.run({
    partitionsConsumedConcurrently: WORKERS,
    async eachBatch({ batch }) {
      const values = batch.messages.map(({ value }) => String(value));
      for (const value of values) reading.received(value);
      for (const value of values) {
        await network.sleep(WORK_MS);
        await producer.send({ topic: 'output', messages: [{ value: COPY + value, partition: 0 }] });
        reading.copied(value);
      }
    },
  });
  reading.onHold = (isHeld) => (isHeld ? consumer.pause([{ topic }]) : consumer.resume([{ topic }]));
  return {
    async close() {
      isClosed = true;
      await within(consumer.disconnect(), DISCONNECT_MS, 'stuck');
      await producer.disconnect();
    },
  };
}
