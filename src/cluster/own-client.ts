/** Asks the brokers of this process as a Kafka client, within the deadline of a call. */
import { ClusterError, invalid } from '../errors.js';
import { KafkaClient, KafkaError } from '../kafka/client/client.js';
import { checkDeadline, endsBy, type Changes, type Deadline } from '../store/waiting.js';
import type { RunningBrokers } from './running-brokers.js';

export interface OwnBrokers {
  readonly brokers: Pick<RunningBrokers, 'exchange' | 'recordCopies' | 'describeCopies' | 'consumerActivity'>;
  readonly changes: Changes;
}

/** Repeats `findMissing` until it returns null, also while the metadata has no quorum. */
export function waitWithClient(
  own: OwnBrokers,
  deadline: Deadline,
  findMissing: (client: KafkaClient) => Promise<string | null>,
): Promise<void> {
  return withClient(own, deadline, 'Timeout', async (client) => {
    for (;;) {
      const missing = await findMissing(client).catch((error: unknown) => {
        if (error instanceof ClusterError && error.retryable) return error.message;
        throw error;
      });
      if (missing === null) return;
      await client.pause(missing);
    }
  });
}

/** `late`: the code of the error if the time runs out. */
export async function withClient<Result>(
  { brokers, changes }: OwnBrokers,
  deadline: Deadline,
  late: 'OutcomeUnknown' | 'Timeout',
  work: (client: KafkaClient) => Promise<Result>,
): Promise<Result> {
  let reason = '';
  const client = new KafkaClient({
    async exchange(broker, request) {
      // A call that has timed out must not write later, perhaps during the next test.
      checkDeadline(deadline);
      return brokers.exchange(broker, request);
    },
    async pause(why) {
      checkDeadline(deadline);
      // Later errors, such as a missing leader, are consequences of this one.
      if (!reason.includes('KAFKA_STORAGE_ERROR')) reason = `: ${why}`;
      await changes.next(deadline);
    },
  });
  try {
    return await endsBy(work(client), deadline);
  } catch (error) {
    if (error instanceof KafkaError) throw invalid(error.message, { kafka: error.code });
    if (!(error instanceof ClusterError) || error.code !== 'Timeout') throw error;
    throw new ClusterError(late, `${error.message}${reason}`);
  }
}
