/** What a broker is given by the thread or the simulator that runs it. */
import type { GivenLimits } from './settings/catalog.js';
import type { GivenReason } from './findings/given-reasons.js';
import type { AuthorizationConfig } from './security/access-rules.js';
import type { GivenTopicDefaults } from './settings/topic-defaults.js';
import type { PeerMessage } from './replication/peer-messages.js';
import type { CallGroups, CallStore } from '../store/broker-calls.js';

export const HEARTBEATS_PER_SESSION = 4;

export interface BrokerOptions {
  readonly id: number;
  readonly clusterId: string;
  readonly folder: string;
  /** Identifies this run. The logs are named after the run that created them. */
  readonly incarnationId: string;
  readonly heartbeatEveryMs: number;
  /** The limit for all logs together. At the limit, clients cannot write. */
  readonly maxLogBytes: number;
  /** For topics that are created because a client asks for them. */
  readonly autoCreateTopics: boolean;
  readonly defaultPartitions: number;
  readonly defaultReplicationFactor: number;
  /** How long the first members of a consumer group wait for others. */
  readonly initialRebalanceDelayMs: number;
  /** How long they wait for a topic that does not exist yet. */
  readonly missingTopicWaitMs?: number;
  /** The cluster has started with these brokers. They coordinate groups and transactions. */
  readonly initialIds?: readonly number[];
  /** Kafka's clients see the ids of brokers lower by this. */
  readonly idShift?: number;
  readonly config?: GivenLimits;
  readonly topicDefaults?: GivenTopicDefaults;
  /** The settings that the user has given. Those that may be secrets are empty. */
  readonly givenTexts?: Readonly<Record<string, string>>;
  /** `delete.topic.enable` is false. */
  readonly keepsTopics?: boolean;
  /** Refuses what Apache Kafka refuses by default. */
  readonly strict: boolean;
  /** Spares clients the waits from which a test gains nothing. */
  readonly eager?: boolean;
  /** The release whose APIs, versions and features clients get, such as `3.6`. Default: the newest. */
  readonly kafkaVersion?: string;
  /** `replica.selector.class` is Kafka's RackAwareReplicaSelector. */
  readonly selectsByRack?: boolean;
  /** Watches for habits of clients that harm in production. */
  readonly advice?: boolean;
  /** Null: clients may do everything. */
  readonly authorization: AuthorizationConfig | null;
}

/** What a broker needs from its thread. */
export interface BrokerShell {
  /** Must never go back. */
  now(): number;
  unixMs(): number;
  sendToBroker(id: number, message: PeerMessage): void;
  log(level: 'warn' | 'error', message: string, fields: Readonly<Record<string, unknown>>): void;
  /** Of the disk that has the broker's folder. Null: it cannot be read. */
  diskSpace?(): { readonly totalBytes: number; readonly usableBytes: number } | null;
  /** Asks for an image of this index, where images come only when they have changed. */
  wantImage?(index: number): void;
  /** Passes on why a member of a group joins or leaves. */
  sendReason?(reason: GivenReason): void;
  /** Clients have changed the settings of this broker or of all, or the first image has come. */
  onSettings?(index: number): void;
  /** Finds the addresses of a host, which may be an address itself. None: it is unknown. */
  lookUp?(host: string, done: (addresses: readonly string[]) => void): void;
  /** Calls the metadata store. */
  readonly callStore: CallStore;
  /** Calls the consumer groups in the metadata store. */
  readonly callGroups: CallGroups;
}
