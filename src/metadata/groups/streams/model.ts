/** What a streams group (KIP-1071) has beyond a group of the consumer protocol, as plain, frozen data. */

/** The part of a Kafka Streams application that the cluster must know. Subtopologies are sorted by id. */
export interface Topology {
  readonly epoch: number;
  readonly subtopologies: readonly Subtopology[];
}

/** A subtopology has one task for each partition of its largest input topic. */
export interface Subtopology {
  readonly subtopologyId: string;
  readonly sourceTopics: readonly string[];
  readonly repartitionSinkTopics: readonly string[];
  readonly repartitionSourceTopics: readonly InternalTopic[];
  readonly stateChangelogTopics: readonly InternalTopic[];
  /** The topics of each entry need the same number of partitions. */
  readonly copartitioned: readonly { readonly topics: readonly string[] }[];
}

/** The cluster chooses any number that is 0. */
export interface InternalTopic {
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly topicConfigs: readonly KeyValue[];
}

export interface KeyValue {
  readonly key: string;
  readonly value: string;
}

export interface StreamsState {
  readonly topology: Topology;
  /** Whether all topics of the topology existed and fitted at the last heartbeat. Only then are there tasks. */
  readonly isReady: boolean;
  /**
   * The total partition count of the existing changelog topics. No task reads them, but as in Kafka a change begins a
   * generation.
   */
  readonly changelogPartitions: number;
  readonly standbyReplicas: number;
  /** Grows when the tasks at a host change. */
  readonly endpointEpoch: number;
  /** The end of the initial rebalance delay, in Unix ms. Set only during that delay. */
  readonly delayedUntil?: number;
  /** The member that has asked all instances to shut down. */
  readonly shutdownBy?: string;
}

/** The member's epoch and tasks are in its `consumer`, as `tasks.ts` explains. */
export interface StreamsMember {
  readonly topologyEpoch: number;
  /** Shared by all threads of one application instance. */
  readonly processId: string;
  /** Where the instance serves interactive queries. */
  readonly userEndpoint?: Endpoint;
  readonly clientTags: readonly KeyValue[];
  /** The offsets of the member's state copies, and the end offsets of their changelogs. */
  readonly taskOffsets: readonly TaskOffset[];
  readonly taskEndOffsets: readonly TaskOffset[];
  /** While the group has such members, they get all active tasks. `rebalanceGroup()` uses one. */
  readonly takesAll?: true;
}

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

export interface TaskOffset {
  readonly subtopologyId: string;
  readonly partition: number;
  readonly offset: number;
}

export interface TaskIds {
  readonly subtopologyId: string;
  readonly partitions: readonly number[];
}

export interface Tasks {
  readonly activeTasks: readonly TaskIds[];
  readonly standbyTasks: readonly TaskIds[];
  readonly warmupTasks: readonly TaskIds[];
}

/** The partitions that the tasks of one member read. */
export interface HostPartitions {
  readonly userEndpoint: Endpoint;
  readonly activePartitions: readonly { readonly topic: string; readonly partitions: readonly number[] }[];
  readonly standbyPartitions: HostPartitions['activePartitions'];
}

/** Kafka's codes for what keeps a member from working. */
export const Status = {
  STALE_TOPOLOGY: 0,
  MISSING_SOURCE_TOPICS: 1,
  INCORRECTLY_PARTITIONED_TOPICS: 2,
  MISSING_INTERNAL_TOPICS: 3,
  SHUTDOWN_APPLICATION: 4,
  ASSIGNMENT_DELAYED: 5,
  MISSING_CLIENT_TAGS: 6,
} as const;

export interface StreamsStatus {
  readonly statusCode: number;
  readonly statusDetail: string;
}

export interface StreamsHeartbeatAnswer {
  memberEpoch: number;
  /** The member's new tasks. Null if they are unchanged. */
  tasks: Tasks | null;
  status: readonly StreamsStatus[];
  /** The internal topics that the caller should create. */
  missingTopics: readonly InternalTopic[];
  endpointEpoch: number;
  /** Null if the member already has the hosts of this endpoint epoch. */
  hosts: readonly HostPartitions[] | null;
}

/** The topics that the tasks of the subtopology read. */
export function inputsOf({ sourceTopics, repartitionSourceTopics }: Omit<Subtopology, 'copartitioned'>): string[] {
  return [...new Set([...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)])];
}
