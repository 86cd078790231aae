/**
 * What the test helpers need of a cluster, be it in this process or elsewhere, and a Kafka client for it that keeps the
 * deadline of a call.
 */
import { ClusterError, invalid } from '../../errors/errors.js';
import {
  KafkaClient,
  KafkaError,
  MissingTopic,
  type TopicPartition,
  type Transport,
} from '../../kafka/client/client.js';
import type { AskRegistry } from '../../registry/codec.js';
import { timeoutMessage, checkDeadline, endsBy, type Deadline } from '../../store/waiting.js';
import type { NoteCall } from '../report/call-log.js';

export type WaitedFor =
  | {
      readonly kind: 'messages';
      readonly topic: string;
      readonly atLeast: number /** The names of the options that select among the messages. */;
      readonly filters: readonly string[];
    }
  | { readonly kind: 'commits' | 'consumers'; readonly groupId: string };

export interface ReachedCluster extends Pick<Transport, 'exchange' | 'learn'> {
  /** For calls without the option. */
  readonly timeoutMs: number;
  /** The result waits before each further attempt of one call. It rejects if no attempt can succeed any more. */
  createRest(deadline: Deadline): () => Promise<void>;
  /** Throws if there is no schema registry. */
  reachRegistry(deadline: Deadline): AskRegistry;
  /** Null: there is no such group. */
  describeGroup(client: KafkaClient, groupId: string): Promise<GroupFacts | null>;
  readOffsets(client: KafkaClient, groupId: string): Promise<readonly (TopicPartition & { readonly offset: number })[]>;
  /**
   * Settles as `waiting` does, and adds to a timeout what the brokers saw. Only those of this process can tell that.
   */
  explain?<Result>(awaited: WaitedFor, waiting: Promise<Result>): Promise<Result>;
  /** Only a cluster of this process keeps a record. */
  readonly note?: NoteCall;
  /** For one call of `waitForConsumers`. The result begins a proof that the consumers have their positions. */
  watchPositions(groupId: string): Promise<() => PositionWatch>;
}

export interface GroupFacts {
  readonly isStable: boolean;
  /** Sorted ids. */
  readonly members: readonly string[];
  /** Those to which any member subscribes. They need not exist. */
  readonly topics: ReadonlySet<string>;
  /** Member ids by the ids of partitions. */
  readonly readers: ReadonlyMap<string, string>;
}

/** Is called for a stable group, with the ids of partitions. Returns what is missing. Null: nothing. */
export type PositionWatch = (
  client: KafkaClient,
  group: GroupFacts,
  partitions: readonly string[],
) => Promise<string | null>;

/** Repeats `findMissing` until it returns null, also while the metadata has no quorum. */
export function waitWithClient(
  cluster: ReachedCluster,
  deadline: Deadline,
  findMissing: (client: KafkaClient) => Promise<string | null>,
): Promise<void> {
  return withClient(cluster, deadline, 'Timeout', async (client) => {
    for (;;) {
      const missing = await findMissing(client).catch((error: unknown) => {
        if (error instanceof ClusterError && error.retryable) return `the last attempt failed: ${error.message}`;
        throw error;
      });
      if (missing === null) return;
      await client.pause(missing);
    }
  });
}

/** `late`: the code of the error if the time runs out. */
export async function withClient<Result>(
  cluster: ReachedCluster,
  deadline: Deadline,
  late: 'OutcomeUnknown' | 'Timeout',
  work: (client: KafkaClient) => Promise<Result>,
): Promise<Result> {
  const rest = cluster.createRest(deadline);
  let found: string[] = [];
  let isOver = false;
  /** Such as a wrong password. The client would try again, as after any failure to reach a broker. */
  let refusal: KafkaError | null = null;
  // A call that has ended must not write later, perhaps during the next test.
  const checkGoesOn = (): void => {
    checkDeadline(deadline);
    if (refusal !== null) throw refusal;
    if (isOver) throw new ClusterError('Aborted', 'The call has already ended.');
  };
  const client = new KafkaClient({
    async exchange(broker, request) {
      checkGoesOn();
      return cluster.exchange(broker, request).catch((error: unknown) => {
        if (error instanceof KafkaError) refusal = error;
        throw error;
      });
    },
    learn: (brokers) => cluster.learn?.(brokers),
    async pause(why) {
      checkGoesOn();
      // Later errors, such as a missing leader, are consequences of this one.
      if (!found.some((reason) => reason.includes('KAFKA_STORAGE_ERROR'))) found = [why];
      await rest();
    },
  });
  try {
    return await endsBy(work(client), deadline);
  } catch (error) {
    if (error instanceof MissingTopic) throw new ClusterError('TopicNotFound', error.message, { kafka: error.code });
    if (error instanceof KafkaError) throw invalid(error.message, { kafka: error.code });
    if (!(error instanceof ClusterError) || error.code !== 'Timeout') throw error;
    throw new ClusterError(late, timeoutMessage(deadline, found));
  } finally {
    isOver = true;
  }
}
