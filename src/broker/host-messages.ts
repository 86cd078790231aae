/** The messages between a broker's thread and the host. All of them survive structured clone. */
import type { MessagePort } from 'node:worker_threads';
import type { ThreadUsage } from '../metrics/thread-meter.js';
import type { HeldLock } from '../consensus/storage/lock-file.js';
import type { ClearedOffsets } from './cleared-offsets.js';
import type { ClientInfo } from './clients.js';
import type { Endpoint } from './endpoints.js';
import type { BrokerOptions } from './shell.js';
import type { AccessRule } from './security/access-rules.js';
import type { SaslConfig } from './security/sasl-users.js';
import type { BrokerTraffic } from './traffic.js';

/** The broker's own ports to a new life of a node. */
export interface NodePorts {
  readonly id: number;
  readonly life: number;
  readonly nodePort: MessagePort;
  readonly storePort: MessagePort;
}

/** Options of Node's TLS server. Certificates and keys are PEM texts. */
export interface BrokerTls {
  readonly cert?: string;
  readonly key?: string;
  /** Clients must have one of these certificates, or one that leads to it. */
  readonly ca?: string;
  /** Only clients with such a certificate may connect. If `rejectUnauthorized` is false, also those without any. */
  readonly requestCert: boolean;
  readonly rejectUnauthorized?: boolean;
  readonly minVersion?: 'TLSv1.3';
  readonly maxVersion?: 'TLSv1.2';
}

export interface Listener extends Endpoint {
  /** Null: connections are not encrypted. */
  readonly tls: BrokerTls | null;
  /** Null: clients need no password. */
  readonly sasl: SaslConfig | null;
}

export interface BrokerConfig {
  readonly options: BrokerOptions;
  readonly listeners: readonly Listener[];
  /** The memory for its logs. Null: they are in the folder given in its options. */
  readonly memory: SharedArrayBuffer | null;
  /** The lock of the data folder. Null: there is no folder. */
  readonly lock: HeldLock | null;
  /** The timeout of calls to the metadata store. */
  readonly proposalTimeoutMs: number;
  /** Seeds the placement of the topics that it creates. */
  readonly seed: number;
}

export interface NamedPartition {
  readonly topic: string;
  readonly partition: number;
}

/** The way of one message to the replicas of its partition, as the leader saw it. */
export interface CopiedMessage {
  /** The broker that led the partition. */
  readonly leader: number;
  /** Milliseconds from the time when the leader had written the message. Null: it is not committed yet. */
  readonly committedAfterMs: number | null;
  readonly followers: readonly {
    readonly broker: number;
    readonly inSync: boolean;
    /** When the leader learned that the follower has the message. Null: it has not learned that yet. */
    readonly afterMs: number | null;
  }[];
}

/** The counters of a broker's thread. They are reported on request only. */
export interface BrokerCounts extends BrokerTraffic {
  readonly partitionsLed: number;
  readonly thread: ThreadUsage;
}

/** The defaults of topics that clients have set for all brokers, as of this index of the metadata. */
export interface ChangedTopicDefaults {
  readonly kind: 'topicDefaults';
  readonly index: number;
  readonly values: Readonly<Record<string, string>>;
}

export interface BrokerSetting {
  /** Kafka's name. */
  readonly key: string;
  /** The value in force. Null: it has none, or it may be a secret. */
  readonly value: string | null;
  /** Kafka's name of its origin: set at run time for this broker or for all, set at the start, or Kafka's default. */
  readonly source:
    | 'DYNAMIC_BROKER_CONFIG'
    | 'DYNAMIC_DEFAULT_BROKER_CONFIG'
    | 'STATIC_BROKER_CONFIG'
    | 'DEFAULT_CONFIG';
  /** True: the brokers here do not need it, and only show it. */
  readonly isIgnored: boolean;
}

/** One rule in the words of `kafka-acls`, such as `TOPIC`, `PREFIXED`, `DESCRIBE_CONFIGS` and `ALLOW`. */
export type Acl = Readonly<Record<keyof AccessRule, string>>;

export interface AccessControl {
  /** False: authorization is off, so every client may do everything. */
  readonly isEnabled: boolean;
  /** Such as `User:admin`. They may do everything. */
  readonly superUsers: readonly string[];
  /** Whether everybody may use a resource that no rule mentions. */
  readonly allowsEveryoneIfNoAclFound: boolean;
  /** Sorted by resource. */
  readonly acls: readonly Acl[];
}

/** What shall happen to some requests of clients. See `RequestFault`. A selector that is null selects all. */
export interface Disturbance {
  readonly id: number;
  readonly apis: readonly string[] | null;
  readonly clientId: string | null;
  readonly group: string | null;
  readonly transactionalId: string | null;
  readonly topic: string | null;
  readonly partition: number | null;
  readonly offset: number | null;
  /** The host decides about each selected request. */
  readonly asks: boolean;
  /** Each request that is hit waits for the host. */
  readonly holds: boolean;
  readonly delayMs: number;
  readonly errorCode: number | null;
  readonly disconnects: boolean;
  /** Null: it depends on the error. */
  readonly afterEffect: boolean | null;
  readonly endFetchAt: number | null;
  readonly durationMs: number | null;
  /** All brokers share this memory. See `connection/fault-counts.ts`. */
  readonly counts: BigInt64Array;
}

/** What a broker sends to the host about a fault. A request with a `ticket` waits for a `FaultReply`. */
export type FaultNotice =
  | {
      readonly kind: 'asked' | 'firedFirst' | 'fired';
      readonly fault: number;
      readonly ticket: number | null;
      readonly request: CaughtRequest;
    }
  | { readonly kind: 'answered'; readonly fault: number };

export interface FaultReply {
  readonly ticket: number;
  /** The verdict about a request for which the broker has asked. */
  readonly isWanted: boolean;
}

export interface ArrivedRequest {
  /** Milliseconds since 1970. */
  readonly at: number;
  readonly broker: number;
  /** Kafka's name, such as 'Produce'. */
  readonly api: string;
  readonly version: number;
  readonly clientId: string | null;
  /** Identifies the connection in the whole cluster. */
  readonly connection: string;
  /** The name of the listener at which it arrived. */
  readonly listener: string;
  /** The request with Kafka's names of its fields. Bytes are replaced by their number. */
  readonly request: Readonly<Record<string, unknown>>;
}

/** A request that a fault has selected. */
export interface CaughtRequest extends ArrivedRequest {
  /** Those that the fault selects. */
  readonly partitions: readonly CaughtPartition[];
}

export interface CaughtPartition extends NamedPartition {
  /** Where a Produce would write, where a Fetch reads, or what is committed. Null: another API, or another leader. */
  readonly offset: number | null;
  /** The number of messages in a Produce. Otherwise 0. */
  readonly count: number;
}

/** A request in a record. */
export interface ClientRequest extends ArrivedRequest {
  /** Null: the client wanted none, or the connection was closed before there was one. */
  readonly answer: Readonly<Record<string, unknown>> | null;
  readonly answeredAt: number;
  /** The id of the fault that hit it. */
  readonly fault: number | null;
  /** The connection was closed first, so the client has not received `answer`. */
  readonly closed: boolean;
  /** Kafka's name of the first error that the client has received in the answer. */
  readonly error: string | null;
  /** Only a Produce has some. */
  readonly batches: readonly RecordedBatch[];
  /** Only a Fetch has some. */
  readonly delivered: readonly DeliveredRange[];
  /** Only in ShareFetch and ShareAcknowledge. */
  readonly shared?: readonly SharedRange[];
  /** Only OffsetCommit and TxnOffsetCommit have some. */
  readonly commits: readonly (NamedPartition & { readonly offset: number; readonly error: string | null })[];
}

/** Messages that a member of a share group has acknowledged with `deeds`, or else has been delivered. */
export interface SharedRange extends DeliveredRange {
  readonly deeds: readonly ('accepted' | 'released' | 'rejected' | 'renewed')[];
  /** 0 in an acknowledgement. */
  readonly deliveryCount: number;
}

export interface RecordedBatch extends NamedPartition {
  /** -1: the producer is not idempotent. */
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly sequence: number;
  readonly count: number;
  /** One for the key and value of each message. Empty if they cannot be read, or the record has too many. */
  readonly digests: readonly string[];
  /** Those of its first messages, as text. */
  readonly keys?: readonly (string | null)[];
  /** Where the leader has written it, even if the client has not learned that. Null: nowhere, or it is not known. */
  readonly offset: number | null;
  /** The error that the client has received for it. */
  readonly error: string | null;
}

/** The offsets of the messages in a response, without `to` itself. */
export interface DeliveredRange extends NamedPartition {
  readonly from: number;
  readonly to: number;
}

export interface LogEnd extends NamedPartition {
  /**
   * `start`: the oldest message that is kept. `written`: the end of all. Default: the end of the committed messages.
   */
  readonly side?: 'start' | 'written';
  /** Only the leader of this epoch answers. */
  readonly leaderEpoch?: number;
}

/** The latest requests of the consumers that are connected to one broker. Times are in Unix ms. */
export interface ConsumerActivity {
  /** When members received their assignments. */
  readonly syncs: readonly { readonly memberId: string; readonly generation: number; readonly at: number }[];
  /** One for each connection. `partitions`: the ids of those that it requested at a valid offset. */
  readonly fetches: readonly {
    readonly clientId: string;
    readonly partitions: readonly string[];
    readonly at: number;
    readonly positions: readonly FetchPosition[];
  }[];
  readonly memberships: readonly Membership[];
  readonly writes: readonly LastWrite[];
  readonly lateStarts: readonly LateStart[];
  /** How many messages were written since the last reset. */
  readonly written: number;
}

/** A consumer has begun to read a partition at its end. */
export interface LateStart extends NamedPartition {
  readonly clientId: string;
  readonly offset: number;
  readonly at: number;
}

/** The messages that a partition has got since a moment. */
export interface Written extends NamedPartition {
  /** The first offset that counts. */
  readonly from: number;
  /** Those that consumers can read, or soon will. */
  readonly messages: number;
  readonly aborted: number;
  /** Those of open transactions. */
  readonly undecided: number;
}

export interface LastWrite {
  readonly clientId: string;
  /** `open`: it has no response yet. `done`: it will not be repeated. Otherwise the name of its error. */
  readonly outcome: string;
  readonly at: number;
}

/** The offset that a connection has last asked for. */
export interface FetchPosition extends NamedPartition {
  readonly offset: number;
  /** Until when it has asked for the partition. */
  readonly at: number;
  /** This broker responds with messages, so the consumer need not look for another. */
  readonly isServed: boolean;
}

/** The outcome of a connection's last request as a member of a group. */
export interface Membership {
  readonly groupId: string;
  readonly memberId: string;
  readonly clientId: string;
  /**
   * `misplaced`: it was accepted, but the coordinator has moved since. `disconnected`: it was, and the client has
   * closed.
   */
  readonly state: 'joining' | 'accepted' | 'refused' | 'misplaced' | 'disconnected';
  readonly at: number;
}

export interface BrokerControl {
  /** `endpoints`: its listeners, with the ports that they have got. */
  hello(): { readonly endpoints: readonly Endpoint[]; readonly logsId: string };
  /** Resolves once the broker knows the metadata up to this index, which is also the epoch of its registration. */
  register(brokerEpoch: number): Promise<void>;
  /**
   * Begins the requests that are held back, so that none takes effect after a reset. Resolves with true once their
   * writes to the metadata are applied, and with false if there is no quorum.
   */
  prepareReset(deletesTopics: boolean): Promise<boolean>;
  /** Resolves once the broker knows the metadata up to the index of the reset, and has cleared its counters. */
  completeReset(index: number): Promise<void>;
  /** Deletes the messages before these ends, and clears its counters. Returns false if its disk has failed. */
  clear(cleared: ClearedOffsets): boolean;
  /** Replaces what it knows of the last clear, and deletes nothing. */
  learnCleared(cleared: ClearedOffsets): void;
  /** Resolves once the broker knows the metadata up to this index. */
  reach(index: number): Promise<void>;
  /** Then deletes and compacts what is old enough. With a topic, it compacts all of that one instead. */
  cleanUp(index: number, topic: string | null): Promise<void>;
  /** Sentences for the status. */
  problems(): readonly string[];
  consumerActivity(): ConsumerActivity;
  /** Its part of each client. */
  clients(): readonly ClientInfo[];
  /** Those of any broker. Null: the metadata does not have that one. */
  settings(id: number): BrokerSetting[] | null;
  acls(): Acl[];
  /**
   * Sets the link to another broker, replacing the previous one. Null: the link is cut. `delayMs` applies to everything
   * sent. `endpoints`: the listeners of that broker.
   */
  attachBroker(id: number, port: MessagePort | null, delayMs: number, endpoints: readonly Endpoint[]): void;
  metrics(): BrokerCounts;
  /** One end of each partition's log. Null for partitions that it does not lead. */
  endOffsets(partitions: readonly LogEnd[]): (number | null)[];
  logEnds(): ReadonlyMap<string, number>;
  writtenSince(ends: ReadonlyMap<string, number>): Written[];
  /** Begins to record when the replicas of a partition receive new messages. */
  recordCopies(partition: NamedPartition): void;
  /** Null: this broker does not lead the partition, or the record began too late. */
  describeCopies(partition: NamedPartition, offset: number): CopiedMessage | null;
  /** Answers a request as it would answer a client. Neither has its length before it. */
  exchange(request: Uint8Array): Promise<Uint8Array>;
  /** Answers the requests on this port in the same way. */
  attachRegistry(port: MessagePort): void;
  /** Replaces the disturbances that were set before. */
  disturb(disturbances: readonly Disturbance[], isRecording: boolean): void;
  /** `isLast`: the broker is about to be ended. It does nothing more, so that its record is complete. */
  takeRecord(isLast: boolean): readonly ClientRequest[];
  stop(): void;
}
