/** The part of a cluster's public interface that concerns Kafka: brokers, test helpers and isolation. Types only. */
import type { ClientInfo } from '../../kafka/broker/clients/client-info.ts';
import type { BrokerCounts } from '../../kafka/broker/control/host-messages.ts';
import type { BrokerListener } from '../../kafka/broker/endpoints.ts';
import type { Finding } from '../../kafka/broker/findings/findings.ts';
import type { AccessControl } from '../../kafka/broker/security/access-rules.ts';
import type { BrokerSetting } from '../../kafka/broker/apis/shared/broker-configs.ts';
import type { Rebalance } from '../../kafka/broker/findings/given-reasons.ts';
import type { ConsumerGroup, GroupOptions } from '../../metadata/store/consumer-groups.ts';
import type { ReadOptions, Wait } from '../../consensus/client/options.ts';
import type { DisturbedRegistry, RegistryFault } from './faults/registry-disturbances.ts';
import type { DisturbedRequests, RequestFault, RequestRecord } from './faults/disturbed-requests.ts';
import type { SchemaRegistryOptions } from './options/registry-options.ts';
import type { TopicDefaults } from './helpers/effective-settings.ts';
import type {
  GroupWait,
  MessageOptions,
  MessagePage,
  PageOptions,
  NewMessage,
  PartitionOffsets,
  SendOptions,
  TopicMessage,
  TopicOffsets,
  TracedMessage,
} from './helpers/topic-messages.ts';

export interface ResetOptions {
  /** The longest time to wait for the groups that were consuming to rejoin and find their positions. Default: 0. */
  rejoinTimeoutMs?: number;
}

export interface TestOptions {
  /** How long there must be no writes for the cluster to count as idle. Default: 100, or 0 with `waitForCommits`. */
  quietMs?: number;
  /** Topics whose messages `clear()` keeps, and that the waits ignore. In a name, `*` matches any characters. */
  keptTopics?: readonly string[];
  /**
   * Makes the wait exact: it ends once these groups have committed all messages of their topics. An id with `*` stands
   * for all connected groups that match, so `['*']` covers every one. Other consumers are not waited for.
   */
  waitForCommits?: readonly string[];
}

export interface IdleWait extends Wait, TestOptions {}

export interface ClearOptions extends IdleWait {
  /**
   * The longest time to wait for work in flight before clearing, as `waitForIdle()` does. Default: 0, or 20 s with
   * `waitForCommits`.
   */
  idleTimeoutMs?: number;
}

export interface TestWatch {
  /**
   * At most 14 lines on what the brokers have seen since the test began: where its messages went, and what clients did.
   */
  report(): Promise<string[]>;
  /**
   * The lines of `report()`. `isUnused` is true if they say only that nothing was written and no client was connected.
   */
  review(): Promise<{ lines: string[]; isUnused: boolean }>;
}

export interface Cleared {
  /** Describes the clients and groups that were still busy when `idleTimeoutMs` expired. */
  busy: string[];
}

/** The helpers that work on any Kafka: both `startCluster` and `connectKafka` offer them. */
export interface KafkaHelpers {
  /** Writes and reads messages of a topic without a Kafka client. */
  topic(name: string): TopicHelpers;
  /**
   * Resolves once the group has consumed and committed every message in its topics, including messages written during
   * the wait.
   */
  waitForGroup(groupId: string, options?: GroupWait): Promise<void>;
  /**
   * Resolves once the consumers of the group have joined and taken their position in every partition, so that they get
   * all messages sent afterwards. Topics that do not exist are created. The default timeout is 30 s.
   */
  waitForConsumers(groupId: string, options?: ConsumersWait): Promise<void>;
}

/** The members of `Cluster` that need brokers or Kafka's metadata. */
export interface KafkaFeatures extends KafkaHelpers {
  /** The ids of the brokers in this process. Empty unless the option `brokers` asked for some. */
  readonly brokerIds: readonly number[];
  /** The list of addresses to configure in a Kafka client. */
  readonly bootstrapServers: string[];
  /**
   * The PEM CA certificate that Kafka clients must trust if the brokers have `tls: true`. Undefined without TLS, or
   * with a certificate of your own.
   */
  readonly caCertificate: string | undefined;
  /** The topic defaults from the brokers' options and settings. See `effectiveSettingsOf`. */
  readonly topicDefaults: TopicDefaults;
  /** The address of the schema registry, such as `http://127.0.0.1:8081`. Undefined without one. */
  readonly schemaRegistryUrl: string | undefined;
  /**
   * Starts a schema registry in a cluster that was started without the `schemaRegistry` option. Resolves with
   * `schemaRegistryUrl`.
   */
  startSchemaRegistry(options?: SchemaRegistryOptions): Promise<string>;
  /** Throws `BrokerNotFound` if no broker with this id runs here. */
  broker(id: number): BrokerHandle;
  /** The replication link between two brokers. Throws `BrokerNotFound`. */
  brokerLink(a: number, b: number): BrokerLinkHandle;
  /**
   * Starts another broker in this process, with the next free id unless you pass one. If that id exists only as a
   * metadata record, the new broker takes it over. Rejects with `BrokerExists`.
   */
  addBroker(options?: AddedBroker): Promise<BrokerHandle>;
  /** Writes and reads messages of a topic without a Kafka client. */
  topic(name: string): TopicHandle;
  /**
   * For each of at most 1,000 topics, the sum of end offset minus start offset over its partitions. That includes
   * messages removed by compaction, and transaction markers. Null if the topic does not exist, or a partition has no
   * running leader.
   */
  countMessages(topics: readonly string[]): Promise<(number | null)[]>;
  /**
   * Commits new offsets for a group without members, and resolves with them. Rejects with `GroupNotEmpty`,
   * `GroupNotFound` or `TopicNotFound`.
   */
  resetOffsets(groupId: string, options: OffsetReset): Promise<MovedOffset[]>;
  /**
   * Refuses, delays or holds the next requests of Kafka clients, or closes their connections. For instance,
   * `{ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', count: 2 }` refuses the next two writes.
   */
  disturbRequests(fault: RequestFault): Promise<DisturbedRequests>;
  /** The faults of `disturbRequests` that have not ended, the oldest first. */
  disturbances(): DisturbedRequests[];
  /**
   * Refuses or delays the next HTTP requests to the schema registry, or closes their connections. For instance,
   * `{ path: '/schemas/ids/*', status: 503, count: 4 }` refuses the next four lookups. The helpers are never hit.
   */
  disturbRegistry(fault: RegistryFault): Promise<DisturbedRegistry>;
  /** The faults of `disturbRegistry` that have not ended, the oldest first. */
  registryDisturbances(): DisturbedRegistry[];
  /** The ACLs, and the rules that apply besides them. With authorization enabled, a broker must be serving. */
  acls(): Promise<AccessControl>;
  /**
   * What clients have done since the last reset that Apache Kafka refuses, once for each rule and client. Strict
   * brokers have refused it too, and the message then names the way out. With `brokers: { advice: true }` the list
   * also has client behaviour that is harmful in production.
   */
  findings(): Finding[];
  /**
   * The Kafka clients that are connected, sorted by client id, and then the last 200 that have left, each with its
   * recent errors. A dead or paused broker contributes nothing. `reset()` forgets everything but the open connections.
   */
  clients(): Promise<ClientInfo[]>;
  /** Whether a Kafka client has ever connected, even before a reset or to a broker that has died since. */
  hasHadClients(): boolean;
  /**
   * Makes another broker the coordinator of a group or a transactional id, and resolves with its id once all running
   * brokers know that. The others then respond with NOT_COORDINATOR, even without `strict`. Default: the next running
   * broker. The choice holds whenever that broker runs, until `clear()` or `reset()`.
   */
  moveCoordinator(target: { group: string } | { transactionalId: string }, brokerId?: number): Promise<number>;
  /**
   * Makes another in-sync replica the leader of a partition, and resolves with its id once all running brokers know
   * that. Default: the next running one. Rejects with `NotEnoughBrokers` if there is none. In a cluster without
   * brokers, it chooses among the registered ones that are alive.
   */
  moveLeader(topicPartition: { topic: string; partition: number }, brokerId?: number): Promise<number>;
  /**
   * Removes a member from its group, as the end of its session would, and resolves with its member id. `member`: a
   * member id, an instance id or a client id. Default: the first member. Rejects with `GroupNotFound` or
   * `UnknownMember`.
   */
  evictMember(groupId: string, member?: string): Promise<string>;
  /**
   * Makes the members of a group give up their partitions, as if other consumers came and went. Resolves once the group
   * is stable again, or empty. The default timeout is 30 s. Rejects with `GroupNotFound` or `UnknownMember`.
   */
  rebalanceGroup(groupId: string, options?: Wait): Promise<void>;
  /**
   * Aborts the open transaction and fences its producer, as `transaction.timeout.ms` would. Resolves once the abort
   * markers are written. Rejects with `InvalidArgument` if no transaction is open.
   */
  expireTransaction(transactionalId: string): Promise<void>;
  /** Starts recording the requests of Kafka clients, and the responses. */
  recordRequests(): Promise<RequestRecord>;
  /** The consumer groups, sorted by id, with their number of unread messages. */
  consumerGroups(options?: GroupOptions): Promise<ConsumerGroup[]>;
  /** The last 50 rebalances of a group, the newest first, each with its causes. Rejects with `GroupNotFound`. */
  rebalances(groupId: string, options?: ReadOptions): Promise<Rebalance[]>;
  /**
   * For use between tests: heals all links, brings back all nodes and brokers, and deletes all topics, groups,
   * transactions and settings in one step. Members, addresses and connections stay. Resolves once every broker has
   * applied the changes. Rejects if a majority of the nodes has lost its logs.
   */
  reset(options?: ResetOptions): Promise<void>;
  /**
   * For use between tests whose service stays connected: ends all faults and deletes all messages, without clients
   * noticing. Baseline topics and topics that connected clients use keep their ids, and their offsets continue. Groups
   * keep their connected members, and producers their ids. Everything else returns to the baseline, as in `reset()`.
   */
  clear(options?: ClearOptions): Promise<Cleared>;
  /**
   * Resolves once all connected consumers have fetched every message, no transaction or rebalance is open, and nothing
   * was written for `quietMs`. A group that commits after processing must also have committed. For other groups, the
   * brokers cannot see whether fetched messages are still being processed. `waitForCommits` replaces these signs.
   */
  waitForIdle(options?: IdleWait): Promise<void>;
  /** Replaces the defaults of `clear()` and `waitForIdle()`. An omitted option returns to its built-in default. */
  setTestOptions(options: TestOptions): void;
  /** Marks the beginning of a test, at almost no cost. If the test fails, call `report()` on the result. */
  watchTest(): TestWatch;
  /**
   * Makes the present topics, schemas, users, ACLs, quotas and settings the state to which `reset()` returns. Messages,
   * groups and transactions are never part of it. With an earlier result it makes that the baseline again, and with
   * null it removes the baseline. Nothing changes before the next reset.
   */
  setBaseline(earlier?: Baseline): Promise<Baseline>;
  setBaseline(earlier: Baseline | null): Promise<Baseline | null>;
  /**
   * Ages the existing segments, tombstones, committed offsets, transactions and SASL logins by `ms`, and resolves after
   * the resulting cleanup. Group sessions, stored timestamps and later messages are not affected.
   */
  age(ms: number, options?: Wait): Promise<void>;
}

export interface ConsumersWait extends Wait {
  /** Default: the topics to which the members subscribe. */
  topics?: readonly string[];
  /** The group must have at least this many members. Default: 1. */
  members?: number;
}

/** Needs exactly one of `to`, `time` and `shiftBy`. */
export interface OffsetReset extends Wait {
  /** The start of each partition, its end, or an offset between the two. */
  to?: 'earliest' | 'latest' | number;
  /** Moves to the first message at or after this time: milliseconds since 1970, or a date. */
  time?: number | Date;
  /** Moves each committed offset by this much, but not beyond the start or the end. Other partitions are left out. */
  shiftBy?: number;
  /**
   * Default: the topics in which the group has offsets. If topics are given, a group that does not exist is created.
   */
  topics?: readonly string[];
  /** Default: all partitions. */
  partition?: number;
  /** Returns the result without changing anything. Default: false. */
  validateOnly?: boolean;
}

export interface MovedOffset {
  topic: string;
  partition: number;
  /** Null if the group had no committed offset. */
  previous: number | null;
  offset: number;
}

export interface AddedBroker {
  id?: number;
  /** Default: a free port, or the next one after those in `listeners`. */
  port?: number;
  rack?: string;
}

/** A running broker that Kafka clients can use. */
export interface BrokerHandle {
  readonly id: number;
  /** `host:port`. A restart keeps it. */
  readonly address: string;
  /** All of the broker's client listeners. `address` belongs to the one that suits local clients best. */
  readonly listeners: readonly BrokerListener[];
  /** Whether the broker runs, and its counters. Never hangs. */
  metrics(): Promise<BrokerMetrics>;
  /**
   * The settings as DescribeConfigs shows them, sorted by key and without secrets. At least one broker must be serving.
   */
  settings(): Promise<BrokerSetting[]>;
  /** Like `kill -9`: the broker's connections close, and its log remains. */
  kill(): Promise<void>;
  /** Hands its partitions over to other brokers before it ends. */
  stop(): Promise<void>;
  /** With `wipe` it starts without its messages, and copies them from the other brokers. */
  restart(options?: Wait & { wipe?: boolean }): Promise<void>;
  /** Freezes the broker: its connections stay open, but it does not respond. */
  pause(): Promise<void>;
  resume(): Promise<void>;
}

/** The messages of a topic, on any cluster. */
export interface TopicHelpers {
  readonly name: string;
  /**
   * Writes messages in order, and resolves with their partitions and offsets once every in-sync replica has them. A
   * topic that does not exist is created with the brokers' defaults. A string or bytes are sent as a message without a
   * key.
   */
  send(
    messages: string | Uint8Array | NewMessage | readonly (string | Uint8Array | NewMessage)[],
    options?: SendOptions,
  ): Promise<{ partition: number; offset: number }[]>;
  /** With `keySubject`, a key can be any value that its schema accepts. */
  send(
    messages: NewMessage<unknown> | readonly NewMessage<unknown>[],
    options: SendOptions & { keySubject: string },
  ): Promise<{ partition: number; offset: number }[]>;
  /** The messages that consumers can read, sorted by partition and offset, with their values as bytes. */
  messages(options: MessageOptions & { as: 'bytes' }): Promise<TopicMessage<Uint8Array | null>[]>;
  /** The messages that consumers can read, with parsed or decoded values whose type you can specify. */
  messages<Value = unknown>(options: MessageOptions & { as: 'json' | 'schema' }): Promise<TopicMessage<Value>[]>;
  /** The messages that consumers can read, with their values as strings. Without options, returns all of them. */
  messages<Value = string | null>(options?: MessageOptions): Promise<TopicMessage<Value>[]>;
  /** Where the messages of each partition begin and end. */
  offsets(options?: Wait): Promise<PartitionOffsets[]>;
}

/** The messages of a topic on brokers in this process. */
export interface TopicHandle extends TopicHelpers {
  /**
   * Reads like `messages()`, and also reports whether `limit` or `last` left messages out, with a cursor for the next
   * page.
   */
  page(options: PageOptions & { as: 'bytes' }): Promise<MessagePage<Uint8Array | null>>;
  page<Value = string | null>(options?: PageOptions): Promise<MessagePage<Value>>;
  /** Returns the `offsets()` with the id of the topic that they belong to. */
  describeOffsets(options?: Wait & Pick<PageOptions, 'partial'>): Promise<TopicOffsets>;
  /**
   * Writes one message, and resolves with its partition, offset and timeline: which broker led the partition, when each
   * replica had the message, and when it was committed.
   */
  trace(message: string | Uint8Array | NewMessage, options?: SendOptions): Promise<TracedMessage>;
  /**
   * Deletes all messages, even in a compacted topic. The topic, its settings and committed offsets remain, and each
   * partition continues at its next offset. `partition` limits this to one partition, and `before` to the messages
   * before that offset, as retention does. Rejects with `TopicNotFound`.
   */
  empty(options?: Wait & { partition?: number; before?: number }): Promise<void>;
  /**
   * Compacts all committed messages at once, also the newest, except those within `min.compaction.lag.ms`. Rejects with
   * `TopicNotFound`, and with `InvalidArgument` unless `cleanup.policy` contains `compact`.
   */
  compact(options?: Wait): Promise<void>;
}

/** Faults apply to both directions. Clients still reach both brokers. */
export interface BrokerLinkHandle {
  /** The follower receives no more messages, and leaves the ISR after 30 seconds, as in Kafka. */
  cut(): Promise<void>;
  /** Delays everything by this time, up to a minute. 0: no delay. */
  delay(ms: number): Promise<void>;
  /** Removes the cut and the delay. */
  heal(): Promise<void>;
  status(): BrokerLinkStatus;
}

export interface BrokerLinkStatus {
  /** The ids of the brokers, the lower one first. */
  ends: [number, number];
  isCut: boolean;
  delayMs: number;
}

/** An opaque state to which resets can return. Its only use is to be passed to `setBaseline`. */
export interface Baseline {
  readonly [Symbol.toStringTag]: 'Baseline';
}

/** A broker that runs in this process, or that ran here and can be restarted. */
export interface BrokerMetrics {
  readonly broker: number;
  readonly address: string;
  /** `failed`: its thread ended by itself. */
  readonly state: 'running' | 'paused' | 'stopped' | 'killed' | 'failed';
  /** Null if the broker is dead or paused, or did not respond. Each restart resets the counters. */
  readonly counts: BrokerCounts | null;
}
