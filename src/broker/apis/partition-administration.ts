/** Elections and reassignments requested by clients. A response waits until every running broker knows the change. */
import { must } from '../../assert.js';
import type { ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import type {
  alterPartitionReassignments,
  electLeaders,
  listPartitionReassignments,
} from '../../kafka/protocol/schemas/administration.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { needsElection } from '../../metadata/elections.js';
import type { PartitionInfo } from '../../metadata/model.js';
import { isReassigning } from '../../metadata/reassignment.js';
import type { Broker } from '../broker.js';
import { askEach } from './ask-each.js';
import type { Exchange } from './exchange.js';
import { errorNumberOf } from './topic-administration.js';
import { indexByPartition } from './partition-index.js';

type Answered<Of> = Exchange<RequestOf<Of>, ResponseOf<Of>>;

interface TopicPartitions {
  readonly topic: string;
  readonly partitions: readonly number[];
}

/** Indexed by Kafka's numbers. */
const ELECTIONS = [
  { kind: 'preferred', noCandidate: ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE },
  { kind: 'unclean', noCandidate: ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE },
] as const;

export function answerElectLeaders({ broker, asked, answer }: Answered<typeof electLeaders>): void {
  const { electionType, timeoutMs } = asked;
  const election = ELECTIONS[electionType];
  if (election === undefined) {
    answer({ errorCode: ErrorCode.INVALID_REQUEST, replicaElectionResults: [] });
    return;
  }
  const { kind, noCandidate } = election;
  const isDue = (partition: PartitionInfo): boolean => needsElection(kind, partition);
  const wanted = asked.topicPartitions ?? allPartitions(broker, isDue);
  const known = wanted.flatMap(({ topic, partitions }) =>
    partitions.flatMap((partition) => broker.image.findPartition(topic, partition) ?? []),
  );
  const places = [...new Set(known)].map(({ topic, partition }) => ({ topic, partition }));
  broker.shell.callStore('electLeaders', [kind, places, { timeoutMs: Math.max(1, timeoutMs) }], (answered) => {
    const elected = 'error' in answered ? [] : answered.value;
    const [findKnown, findElected] = [indexByPartition(known), indexByPartition(elected)];
    const errorOf = (topic: string, partition: number): ErrorNumber => {
      const before = findKnown(topic, partition);
      if (before === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      if ('error' in answered) return errorNumberOf(answered.error);
      if (findElected(topic, partition) !== undefined) return ErrorCode.NONE;
      return isDue(before) ? noCandidate : ErrorCode.ELECTION_NOT_NEEDED;
    };
    const replicaElectionResults = wanted.map(({ topic, partitions }) => ({
      topic,
      partitionResult: partitions.map((partitionId) => ({ partitionId, errorCode: errorOf(topic, partitionId) })),
    }));
    whenChanged(broker, elected, () => answer({ replicaElectionResults }), timeoutMs);
  });
}

/** All partitions that match, by topic. Topics without a match are left out. */
function allPartitions({ image }: Broker, isWanted: (partition: PartitionInfo) => boolean): TopicPartitions[] {
  return image
    .listTopics()
    .map(({ name: topic }) => ({
      topic,
      partitions: image
        .listPartitions(topic)
        .filter(isWanted)
        .map(({ partition }) => partition),
    }))
    .filter(({ partitions }) => partitions.length > 0);
}

function whenChanged(broker: Broker, changed: readonly PartitionInfo[], done: () => void, timeoutMs: number): void {
  const isKnown = ({ topic, partition, partitionEpoch }: PartitionInfo): boolean =>
    (broker.image.findPartition(topic, partition)?.partitionEpoch ?? partitionEpoch) >= partitionEpoch;
  broker.whenAllKnow(() => changed.every(isKnown), done, timeoutMs);
}

interface Reassignment {
  readonly topic: string;
  readonly partition: number;
  /** Null: cancels the reassignment. */
  readonly replicas: readonly number[] | null;
}

interface Reassigned {
  readonly errorCode: ErrorNumber;
  readonly errorMessage: string | null;
  readonly partition?: PartitionInfo;
}

export function answerAlterPartitionReassignments({
  broker,
  asked,
  answer,
}: Answered<typeof alterPartitionReassignments>): void {
  const { topics, timeoutMs, allowReplicationFactorChange } = asked;
  const wanted = topics.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partitionIndex: partition, replicas }): Reassignment => ({ topic, partition, replicas })),
  );
  const reassign = (reassignment: Reassignment, done: (result: Reassigned) => void): void => {
    const errorCode = refusal(broker, reassignment, allowReplicationFactorChange);
    if (errorCode !== ErrorCode.NONE) {
      done({ errorCode, errorMessage: null });
      return;
    }
    const { replicas, ...place } = reassignment;
    const change = { ...place, replicas: replicas === null ? null : [...replicas] };
    broker.shell.callStore('alterReassignments', [[change], { timeoutMs: Math.max(1, timeoutMs) }], (answered) => {
      if ('error' in answered) {
        done({ errorCode: errorNumberOf(answered.error), errorMessage: answered.error.message });
        return;
      }
      const [partition] = answered.value;
      done({ errorCode: ErrorCode.NONE, errorMessage: null, ...(partition === undefined ? {} : { partition }) });
    });
  };
  // One call for each partition, so that a refused move does not stop the others.
  askEach(wanted, reassign, (results) => {
    const inOrder = results.values();
    const responses = topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => {
        const { errorCode, errorMessage } = must(inOrder.next().value, 'a result for each partition');
        return { partitionIndex, errorCode, errorMessage };
      }),
    }));
    const changed = results.flatMap(({ partition }) => partition ?? []);
    const finish = (): void => {
      answer({ allowReplicationFactorChange, errorCode: ErrorCode.NONE, responses });
    };
    whenChanged(broker, changed, finish, timeoutMs);
  });
}

/** Errors that the metadata would not report, or not under the same code. */
function refusal({ image }: Broker, { topic, partition, replicas }: Reassignment, mayResize: boolean): ErrorNumber {
  const known = image.findPartition(topic, partition);
  if (known === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (replicas === null) return isReassigning(known) ? ErrorCode.NONE : ErrorCode.NO_REASSIGNMENT_IN_PROGRESS;
  const size = known.replicas.length - (known.removingReplicas?.length ?? 0);
  return mayResize || replicas.length === size ? ErrorCode.NONE : ErrorCode.INVALID_REPLICATION_FACTOR;
}

export function answerListPartitionReassignments({
  broker,
  asked,
  answer,
}: Answered<typeof listPartitionReassignments>): void {
  const wanted =
    asked.topics?.map(({ name: topic, partitionIndexes }) => ({ topic, partitions: partitionIndexes })) ??
    allPartitions(broker, isReassigning);
  const topics = wanted.map(({ topic, partitions }) => ({
    name: topic,
    partitions: partitions
      .flatMap((partition) => broker.image.findPartition(topic, partition) ?? [])
      .filter(isReassigning)
      .map(({ partition, replicas, addingReplicas = [], removingReplicas = [] }) => ({
        partitionIndex: partition,
        replicas,
        addingReplicas,
        removingReplicas,
      })),
  }));
  answer({ errorCode: ErrorCode.NONE, topics: topics.filter(({ partitions }) => partitions.length > 0) });
}
