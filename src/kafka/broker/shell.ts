/** What a broker is given by the thread or the simulator that runs it. */
import type { GivenLimits } from './settings/catalog.ts';
import type { GivenReason } from './findings/given-reasons.ts';
import type { AuthorizationConfig } from './security/access-rules.ts';
import type { GivenTopicDefaults } from './settings/topic-defaults.ts';
import type { PeerMessage } from './replication/peer-messages.ts';
import type { CallGroups, CallStore } from '../../metadata/store/broker-calls.ts';
import type { InitialIds } from '../../metadata/coordinator-choice.ts';

export const HEARTBEATS_PER_SESSION = 4;

export interface BrokerOptions {
  readonly id: number;
  readonly clusterId: string;
  readonly folder: string;
  /** Identifies this incarnation of the broker. Logs take the id of the incarnation that created them. */
  readonly incarnationId: string;
  readonly heartbeatEveryMs: number;
  /** The limit for all logs together. At the limit, clients cannot write. */
  readonly maxLogBytes: number;
  /** Whether a topic is created when a client requests its metadata. */
  readonly autoCreateTopics: boolean;
  readonly defaultPartitions: number;
  readonly defaultReplicationFactor: number;
  /** How long the first members of a consumer group wait for others. */
  readonly initialRebalanceDelayMs: number;
  /** How long a group's first members wait for a topic that does not exist yet. */
  readonly missingTopicWaitMs?: number;
  /** As in Kafka, the broker aborts no timed-out transaction for this long after its start. Default: 10 s. */
  readonly abortDelayMs?: number;
  /** No earlier thread of this broker has had clients. */
  readonly isFirstIncarnation?: boolean;
  /** The cluster has started with these brokers. They coordinate groups and transactions. */
  readonly initialIds?: InitialIds;
  /** Kafka clients see broker ids reduced by this amount. */
  readonly idShift?: number;
  readonly config?: GivenLimits;
  readonly topicDefaults?: GivenTopicDefaults;
  /** The settings that the user has given. Those that may be secrets are empty. */
  readonly givenTexts?: Readonly<Record<string, string>>;
  /** `delete.topic.enable` is false. */
  readonly keepsTopics?: boolean;
  /** Refuses what Apache Kafka refuses by default. */
  readonly strict: boolean;
  /** Shortens client waits that are of no use in a test. */
  readonly eager?: boolean;
  /** The release whose APIs, versions and features clients get, such as `3.6`. Default: the newest. */
  readonly kafkaVersion?: string;
  /** The broker stands in for an image of Kafka before 4.0, but keeps the APIs of `kafkaVersion`. */
  readonly skipsNonceCheck?: boolean;
  /** `replica.selector.class` is Kafka's RackAwareReplicaSelector. */
  readonly selectsByRack?: boolean;
  /** Reports client behaviour that would be harmful in production. */
  readonly advice?: boolean;
  /** Null: clients may do everything. */
  readonly authorization: AuthorizationConfig | null;
}

/** What a broker needs from its thread. */
export interface BrokerShell {
  /** A monotonic clock. */
  now(): number;
  unixMs(): number;
  sendToBroker(id: number, message: PeerMessage): void;
  log(level: 'warn' | 'error', message: string, fields: Readonly<Record<string, unknown>>): void;
  /** The size and free space of the disk with the broker's folder. Null if they cannot be read. */
  diskSpace?(): { readonly totalBytes: number; readonly usableBytes: number } | null;
  /** Requests an image for this index. Needed when images are sent only on change. */
  wantImage?(index: number): void;
  /** Changes before anyone can see a change to the group's offsets. Without it, offsets are not cached. */
  offsetsVersion?(groupId: string): number;
  /** Passes on why a member of a group joins or leaves. */
  sendReason?(reason: GivenReason): void;
  /** Clients have changed the settings of this broker or of all, or the first image has come. */
  onSettings?(index: number): void;
  /** Resolves a host name or IP address. An unknown host has no addresses. */
  lookUp?(host: string, done: (addresses: readonly string[]) => void): void;
  /** Calls the metadata store. */
  readonly callStore: CallStore;
  /** Calls the consumer groups in the metadata store. */
  readonly callGroups: CallGroups;
}
