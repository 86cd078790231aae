/**
 * The internal Kafka client. It finds a partition's leader, sends it the request, and retries after a leader change.
 * The `Transport` decides how a request reaches a broker.
 */
import type { Api } from '../protocol/api.ts';
import { describeConfigs } from '../protocol/schemas/administration.ts';
import { metadata } from '../protocol/schemas/cluster.ts';
import { findCoordinator } from '../protocol/schemas/groups.ts';
import { ErrorCode, errorName } from '../protocol/error-codes.ts';
import { NO_UUID, type Draft, type Fields, type Message } from '../protocol/fields.ts';
import { readResponse, writeRequest } from '../protocol/frames.ts';
import { versionOf } from './versions.ts';

/** The length that precedes each frame on a socket. */
const LENGTH_BYTES = 4;

export interface BrokerAddress {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
}

export interface ClusterDescription {
  readonly brokers: readonly BrokerAddress[];
  readonly controllerId: number;
  readonly topics: readonly {
    readonly name: string | null;
    readonly topicId: string;
    /** Whether this is one of Kafka's internal topics. */
    readonly isInternal: boolean;
    readonly partitions: readonly { readonly replicaNodes: readonly number[] }[];
  }[];
}

export interface Transport {
  /**
   * Sends a request and resolves with its response, both without the length prefix. If `broker` is null, any broker
   * will do.
   */
  exchange(broker: number | null, request: Uint8Array): Promise<Uint8Array>;
  /** Receives the addresses that the brokers advertise. */
  update?(brokers: readonly BrokerAddress[]): void;
  /**
   * Waits before the next attempt. `reason`: why the previous attempt failed, and `code`: Kafka's name of the error,
   * if a broker has refused it. Rejects once the timeout has passed.
   */
  pause(reason: string, code?: string): Promise<void>;
}

/** The lookup of a topic should be retried. */
interface FailedLookup {
  readonly reason: string;
  readonly code?: string;
}

const isFailed = (found: FoundTopic | FailedLookup | null): found is FailedLookup =>
  found !== null && 'reason' in found;

/** A broker has refused a request, and would refuse it again. */
export class KafkaError extends Error {
  override readonly name = 'KafkaError';
  /** Kafka's name, such as `MESSAGE_TOO_LARGE`. */
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

/** The topic was deleted while it was written or read. */
export class MissingTopic extends KafkaError {
  constructor(topic: string) {
    super('UNKNOWN_TOPIC_OR_PARTITION', `Topic "${topic}" does not exist.`);
  }
}

/** A partition has no running leader. Thrown only by a client that does not wait for leaders. */
export class MissingLeader extends Error {
  override readonly name = 'MissingLeader';
}

/** The leader id with which brokers report a leaderless partition. */
const NO_LEADER = -1;
const BROKER_RESOURCE = 4;
/** A topic that someone has just created is known to every broker after this many attempts. */
const CREATION_ATTEMPTS = 10;

/** Retriable errors: the request may succeed later, perhaps at another broker. */
const RETRIABLE: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.OFFSET_NOT_AVAILABLE,
]);

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
  /** If set, a request rejects with `MissingTopic` once another topic is known to have this name. */
  readonly topicId?: string;
}

export interface FoundTopic {
  /** Differs from that of an earlier topic of the same name. */
  readonly id: string;
  /** The leader of each partition, indexed by partition number. */
  readonly leaders: readonly number[];
}

function refusal(code: number, reason: string, detail: string | null | undefined): KafkaError {
  return new KafkaError(errorName(code), (detail ?? '') === '' ? reason : `${reason}: ${detail}`);
}

export class KafkaClient {
  /** False: a request about a partition without a running leader rejects with `MissingLeader`. */
  waitsForLeaders = true;
  /** The Produce requests that were sent, apart from those that a broker has refused for too few replicas. */
  unrefusedWrites = 0;
  readonly #transport: Transport;
  readonly #topics = new Map<string, FoundTopic>();
  /** The brokers that have responded about a partition. */
  readonly #responders = new Set<number>();

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  /** See `Transport`. */
  pause(reason: string): Promise<void> {
    return this.#transport.pause(reason);
  }

  /** Rejects if the broker cannot be reached. */
  async ask<Request extends Fields, Answer extends Fields>(
    broker: number | null,
    api: Api<Request, Answer>,
    message: Draft<Request>,
  ): Promise<Message<Answer>> {
    const version = versionOf(api);
    const request = Buffer.concat(writeRequest(api, version, message)).subarray(LENGTH_BYTES);
    const response = await this.#transport.exchange(broker, request);
    return readResponse(api as unknown as Api<Fields, Answer>, version, response);
  }

  /** Describes the brokers and all topics. */
  async describe(): Promise<ClusterDescription> {
    const request = { topics: null, allowAutoTopicCreation: false };
    const response = await this.askAny('the list of topics', () => this.ask(null, metadata, request));
    this.#transport.update?.(response.brokers);
    return response;
  }

  /**
   * Returns the partition count, or null if the topic does not exist. `creates`: auto-creates the topic, unless the
   * brokers disable that.
   */
  async countPartitions(topic: string, creates = false): Promise<number | null> {
    return (await this.findTopic(topic, creates))?.leaders.length ?? null;
  }

  /** Looks up a topic's id and leaders. Null and `creates` are as in `countPartitions`. */
  async findTopic(topic: string, creates = false): Promise<FoundTopic | null> {
    for (let attempt = 1; ; attempt += 1) {
      const found = await this.#findLeaders(topic, creates);
      if (!isFailed(found)) return found;
      // Kafka also returns this error while it is creating the topic.
      const isUnknown = found.code === 'UNKNOWN_TOPIC_OR_PARTITION';
      if (isUnknown && attempt % CREATION_ATTEMPTS === 0 && (await this.#createsNoTopics())) return null;
      await this.#transport.pause(found.reason, found.code);
    }
  }

  /**
   * Whether the topic was deleted since it had this id. Call this after reading: requests name a topic, and not its id.
   * It asks the brokers that have responded, since the others may not know of the change yet.
   */
  async isGone(topic: string, id: string): Promise<boolean> {
    const asked = this.#responders.size === 0 ? [null] : [...this.#responders];
    this.#responders.clear();
    const found = await Promise.all(asked.map((broker) => this.#findLeaders(topic, false, broker)));
    if (found.some((each) => !isFailed(each) && each?.id !== id)) return true;
    return found.some(isFailed) && (await this.findTopic(topic))?.id !== id;
  }

  /** The next request about the topic looks it up again. */
  forget(topic: string): void {
    this.#topics.delete(topic);
  }

  /** Whether the brokers have topic auto-creation disabled. Also false if the broker does not report the setting. */
  async #createsNoTopics(): Promise<boolean> {
    const { brokers } = await this.ask(null, metadata, { topics: [] }).catch(() => ({ brokers: [] }));
    const id = brokers[0]?.nodeId;
    if (id === undefined) return false;
    const configurationKeys = ['auto.create.topics.enable'];
    const resources = [{ resourceType: BROKER_RESOURCE, resourceName: String(id), configurationKeys }];
    const response = await this.ask(id, describeConfigs, { resources }).catch(() => null);
    return response?.results[0]?.configs[0]?.value === 'false';
  }

  /**
   * Calls `ask` on the partition's leader, retrying after retriable errors. Rejects with a `KafkaError` for any other
   * error.
   */
  async askLeader<Answer extends { readonly errorCode: number; readonly errorMessage?: string | null }>(
    topicPartition: TopicPartition,
    ask: (leader: number) => Promise<Answer | undefined>,
  ): Promise<Answer> {
    const { topic, partition } = topicPartition;
    for (;;) {
      const leader = await this.#findLeader(topicPartition);
      const response = leader === NO_LEADER ? undefined : await ask(leader).catch(() => undefined);
      const code = response?.errorCode ?? ErrorCode.LEADER_NOT_AVAILABLE;
      const reason = `partition ${partition} of topic ${topic}: ${errorName(code)}`;
      if (response !== undefined) this.#responders.add(leader);
      else if (!this.waitsForLeaders) throw new MissingLeader(reason);
      if (response?.errorCode === ErrorCode.NONE) return response;
      if (!RETRIABLE.has(code)) throw refusal(code, reason, response?.errorMessage);
      this.forget(topic);
      await this.#transport.pause(reason, errorName(code));
    }
  }

  async #findLeader({ topic, partition, topicId }: TopicPartition): Promise<number> {
    const found = this.#topics.get(topic) ?? (await this.#findLeaders(topic, false));
    if (isFailed(found)) return NO_LEADER;
    if (found === null || found.id !== (topicId ?? found.id)) throw new MissingTopic(topic);
    return found.leaders[partition] ?? NO_LEADER;
  }

  /** `keyType`: 0 for a group, 1 for a transactional id. `broker` null: asks any. */
  findCoordinator(
    key: string,
    keyType = 0,
    broker: number | null = null,
  ): Promise<BrokerAddress & { readonly errorCode: number }> {
    return this.ask(broker, findCoordinator, { key, keyType, coordinatorKeys: [] });
  }

  /** Like `askAny`, but asks the broker that coordinates the consumer group. */
  async askCoordinator<Answer extends { readonly errorCode: number }>(
    group: string,
    ask: (coordinator: number) => Promise<Answer>,
  ): Promise<Answer> {
    return this.askAny(`group ${group}`, async () => {
      const found = await this.findCoordinator(group);
      if (found.errorCode !== ErrorCode.NONE) return found as unknown as Answer;
      this.#transport.update?.([found]);
      return ask(found.nodeId);
    });
  }

  /** Sends a request to any broker, retrying after retriable errors. `what` describes the request in error messages. */
  async askAny<Answer extends { readonly errorCode: number }>(
    what: string,
    ask: () => Promise<Answer>,
  ): Promise<Answer> {
    for (;;) {
      const response = await ask().catch(() => null);
      if (response?.errorCode === ErrorCode.NONE) return response;
      const reason = `${what}: ${response === null ? 'no broker responds' : errorName(response.errorCode)}`;
      if (response !== null && !RETRIABLE.has(response.errorCode))
        throw new KafkaError(errorName(response.errorCode), reason);
      await this.#transport.pause(reason, response === null ? undefined : errorName(response.errorCode));
    }
  }

  async #findLeaders(
    topic: string,
    creates: boolean,
    broker: number | null = null,
  ): Promise<FoundTopic | FailedLookup | null> {
    const topics = [{ topicId: NO_UUID, name: topic }];
    const request = { topics, allowAutoTopicCreation: creates };
    const response = await this.ask(broker, metadata, request).catch(() => null);
    if (response === null) return { reason: 'no broker responds' };
    this.#transport.update?.(response.brokers);
    const found = response.topics[0];
    const code = found?.errorCode ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    if (found === undefined || (code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && !creates)) return null;
    if (RETRIABLE.has(code)) return { reason: `topic ${topic}: ${errorName(code)}`, code: errorName(code) };
    if (code !== ErrorCode.NONE) throw new KafkaError(errorName(code), `topic ${topic}: ${errorName(code)}`);
    const leaders: number[] = [];
    for (const { partitionIndex, leaderId } of found.partitions) leaders[partitionIndex] = leaderId;
    this.#topics.set(topic, { id: found.topicId, leaders });
    return { id: found.topicId, leaders };
  }
}
