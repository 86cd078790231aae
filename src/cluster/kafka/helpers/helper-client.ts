/**
 * The interface that the test helpers need from a cluster, in this process or elsewhere, and a Kafka client for it that
 * respects a call's deadline.
 */
import { ClusterError, invalid } from '../../../base/errors/errors.ts';
import {
  KafkaClient,
  KafkaError,
  MissingTopic,
  type TopicPartition,
  type Transport,
} from '../../../kafka/client/client.ts';
import type { AskRegistry } from '../../../kafka/registry/codec.ts';
import { timeoutMessage, checkDeadline, endsBy, type Deadline } from '../../../consensus/client/waiting.ts';
import type { NoteCall } from '../report/call-log.ts';

/**
 * After a refusal for too few replicas, the next attempt may end this long after the deadline. Without its response,
 * nobody would know whether it has written.
 */
const LAST_ATTEMPT_MS = 1_000;

export type WaitedFor =
  | {
      readonly kind: 'messages';
      readonly topic: string;
      readonly atLeast: number /** The names of the options that select among the messages. */;
      readonly filters: readonly string[];
    }
  | { readonly kind: 'commits' | 'consumers'; readonly groupId: string };

export interface HelperContext extends Pick<Transport, 'exchange' | 'update'> {
  /** The default for calls without a `timeoutMs` option. */
  readonly timeoutMs: number;
  /** Returns a function that waits before each retry of one call. It rejects once no retry can succeed. */
  createPollDelay(deadline: Deadline): () => Promise<void>;
  /** Throws if there is no schema registry. */
  reachRegistry(deadline: Deadline): AskRegistry;
  /** Null if the group does not exist. */
  describeGroup(client: KafkaClient, groupId: string): Promise<GroupFacts | null>;
  readOffsets(client: KafkaClient, groupId: string): Promise<readonly (TopicPartition & { readonly offset: number })[]>;
  /**
   * Settles like `waiting`, but adds to a timeout error what the brokers saw. Available only for brokers in this
   * process.
   */
  explain?<Result>(awaited: WaitedFor, waiting: Promise<Result>): Promise<Result>;
  /** Clauses for the brokers that their disks have stopped. Available only for brokers in this process. */
  describeFailedDisks?(): readonly string[];
  /** Records a helper call. Available only for a cluster in this process. */
  readonly note?: NoteCall;
  /**
   * Used once per `waitForConsumers` call. The returned function starts checking that the consumers have their
   * positions.
   */
  watchPositions(groupId: string): Promise<() => PositionWatch>;
}

export interface GroupFacts {
  readonly isStable: boolean;
  /** Sorted ids. */
  readonly members: readonly string[];
  /** The topics to which any member subscribes. They need not exist. */
  readonly topics: ReadonlySet<string>;
  /** Member ids, by partition id. */
  readonly readers: ReadonlyMap<string, string>;
}

/**
 * Is called with a stable group and its partition ids. Returns what is still missing, or null if all positions are
 * known.
 */
export type PositionWatch = (
  client: KafkaClient,
  group: GroupFacts,
  partitions: readonly string[],
) => Promise<string | null>;

/** Repeats `findMissing` until it returns null, also while the metadata has no quorum. */
export function waitWithClient(
  cluster: HelperContext,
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
  cluster: HelperContext,
  deadline: Deadline,
  late: 'OutcomeUnknown' | 'Timeout',
  work: (client: KafkaClient) => Promise<Result>,
): Promise<Result> {
  const rest = cluster.createPollDelay(deadline);
  let found: string[] = [];
  let hasStorageFailed = false;
  let isOver = false;
  let lacksReplicas = false;
  const attemptDeadline: Deadline = {
    ...deadline,
    get at() {
      return deadline.at + (lacksReplicas ? LAST_ATTEMPT_MS : 0);
    },
  };
  /**
   * A permanent refusal, such as a wrong password. The client would otherwise retry, as after any failure to reach a
   * broker.
   */
  let refusal: KafkaError | null = null;
  // A call that has ended must not write later, perhaps during the next test.
  const checkGoesOn = (until: Deadline): void => {
    checkDeadline(until);
    if (refusal !== null) throw refusal;
    if (isOver) throw new ClusterError('Aborted', 'The call has already ended.');
  };
  const client = new KafkaClient({
    async exchange(broker, request) {
      checkGoesOn(attemptDeadline);
      return cluster.exchange(broker, request).catch((error: unknown) => {
        if (error instanceof KafkaError) refusal = error;
        throw error;
      });
    },
    update: (brokers) => cluster.update?.(brokers),
    async pause(why, code) {
      checkGoesOn(deadline);
      lacksReplicas = code === 'NOT_ENOUGH_REPLICAS';
      // Later errors, such as a missing leader, are consequences of a storage error.
      if (!hasStorageFailed) found = [why];
      hasStorageFailed ||= code === 'KAFKA_STORAGE_ERROR';
      await rest();
    },
  });
  try {
    return await endsBy(work(client), attemptDeadline);
  } catch (error) {
    if (error instanceof MissingTopic) throw new ClusterError('TopicNotFound', error.message, { kafka: error.code });
    if (error instanceof KafkaError) throw invalid(error.message, { kafka: error.code });
    if (!(error instanceof ClusterError) || error.code !== 'Timeout') throw error;
    throw new ClusterError(late, timeoutMessage(deadline, [...found, ...(cluster.describeFailedDisks?.() ?? [])]));
  } finally {
    isOver = true;
  }
}
