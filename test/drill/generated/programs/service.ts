/** The service of a plan, on kafkajs. It saves one result for each order, and prints if its worker dies. */
import { appendFileSync } from 'node:fs';
import { Kafka, logLevel, Partitioners, type EachBatchPayload, type KafkaMessage } from 'kafkajs';
import { pause } from '../../../support/runtime/pause.ts';
import { CLIENT, GROUP, type ProgramPlan } from './plan.ts';

const PAUSE_MS = 100;

export function connect(clientId: string): Kafka {
  const brokers = String(process.env['KAFKA_BOOTSTRAP_SERVERS']).split(',');
  const retry = { initialRetryTime: 30, maxRetryTime: 200, retries: 200 };
  return new Kafka({ clientId, brokers, logLevel: logLevel.NOTHING, retry, connectionTimeout: 60_000 });
}

export async function startService(plan: ProgramPlan, database: string): Promise<void> {
  const kafka = connect(CLIENT);
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner, retry: { retries: 0 } });
  const consumer = kafka.consumer({ groupId: GROUP, heartbeatInterval: 300, maxWaitTimeInMs: 250 });

  async function save({ key, value }: KafkaMessage): Promise<void> {
    if (plan.output === 'database') appendFileSync(database, `${String(value)}\n`);
    else await producer.send({ topic: 'bills', messages: [{ key, value }] });
  }

  async function work(payload: EachBatchPayload): Promise<void> {
    const { topic, partition, messages } = payload.batch;
    for (const message of messages) {
      const offsets = { topics: [{ topic, partitions: [{ partition, offset: String(Number(message.offset) + 1) }] }] };
      if (plan.commits === 'after') await save(message);
      await payload.commitOffsetsIfNecessary(offsets);
      if (plan.commits === 'before') await save(message);
      payload.resolveOffset(message.offset);
    }
    if (plan.commits === 'buffered') for (const message of messages) await save(message);
  }

  async function eachBatch(payload: EachBatchPayload): Promise<void> {
    try {
      await work(payload);
    } catch (error) {
      if (plan.errors === 'exits' && plan.isStarted) process.exit(1);
      if (plan.errors === 'dies') await sendOnlyHeartbeats(payload);
      await pause(PAUSE_MS);
      throw error;
    }
  }

  if (plan.output === 'topic') await producer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({ autoCommit: false, eachBatchAutoResolve: false, eachBatch });
}

/** Behaves like a client whose heartbeats have a thread of their own, after the worker's thread has died. */
async function sendOnlyHeartbeats(payload: EachBatchPayload): Promise<never> {
  console.log('the worker has died');
  for (;;) {
    await payload.heartbeat().catch(() => undefined);
    await pause(PAUSE_MS);
  }
}
