/**
 * The Fetch requests and the latest SyncGroup of each connection. A consumer that fetches a partition after it has
 * received its assignment has taken its position there, and the offset of its fetch shows how much it has taken.
 */
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.js';
import { syncGroup } from '../../kafka/protocol/schemas/groups.js';
import { fetch, listOffsets } from '../../kafka/protocol/schemas/records.js';
import type { Request, RequestHeader } from '../../kafka/protocol/frames.js';
import { partitionId } from '../../metadata/model.js';
import { topicIdOf } from '../../metadata/topic-id.js';
import type { Broker } from '../broker.js';
import { skipCleared } from '../shortcuts/cleared-offsets.js';
import { isIncremental, wantedIn, type WantedPartition } from '../fetch-sessions.js';
import type { FormerPositions } from '../shortcuts/former-topics.js';
import type { ConsumerActivity, FetchPosition } from './activity.js';
import type { NamedPartition } from '../log/partition-state.js';
import { NAMES_RACK } from '../apis/shared/follower-reads.js';
import { findLed, findTopic } from '../apis/shared/topics.js';
import { ConsumerStarts } from './consumer-starts.js';
import type { Connection, ConnectionObserver } from '../connection/observer.js';

type FetchRequest = RequestOf<typeof fetch>;
type AskedOffset = Pick<FetchPosition, 'offset' | 'at'>;
type AskedOffsets = Map<number, AskedOffset>;

/** A consumer that has not fetched for longer may be idle between two tests, and seek before it goes on. */
const READING_MS = 2_000;

interface Fetcher {
  clientId: string;
  version: number;
  request: FetchRequest;
  /** In Unix ms, like all times here. */
  at: number;
  /** Null: the request still waits. */
  answeredAt: number | null;
  /** By topic id and partition. A consumer leaves a partition out while it works on its messages, or has paused it. */
  readonly asked: Map<string, AskedOffsets>;
}

export class ConsumerRequests implements ConnectionObserver {
  readonly starts = new ConsumerStarts();
  readonly #broker: Broker;
  readonly #fetchers = new Map<object, Fetcher>();
  readonly #syncs = new Map<object, ConsumerActivity['syncs'][number]>();

  constructor(broker: Broker) {
    this.#broker = broker;
  }

  received({ api, header, message }: Request, connection: Pick<Connection, 'isClosed'>): void {
    if (connection.isClosed) return;
    if (api.key === fetch.key) this.#noteFetch(connection, header, message as FetchRequest);
    if (api.key !== listOffsets.key) return;
    for (const { name, partitions } of (message as RequestOf<typeof listOffsets>).topics)
      for (const { partitionIndex } of partitions) this.#broker.formerTopics.forget(connection, name, partitionIndex);
  }

  #noteFetch(connection: object, header: RequestHeader, request: FetchRequest): void {
    const at = this.#broker.shell.unixMs();
    const asked = this.#fetchers.get(connection)?.asked ?? new Map<string, AskedOffsets>();
    const clientId = header.clientId ?? '';
    this.#fetchers.set(connection, {
      clientId,
      version: header.version,
      request,
      at,
      answeredAt: null,
      asked,
    });
    for (const { topic: name, topicId, partitions } of request.topics) {
      const info = findTopic(this.#broker, { name, topicId })?.info;
      if (info === undefined) continue;
      const offsets = asked.get(topicIdOf(info)) ?? new Map<number, AskedOffset>();
      asked.set(topicIdOf(info), offsets);
      for (const { partition, fetchOffset: offset } of partitions) {
        if (partition < 0 || partition >= info.numPartitions) continue;
        if (!offsets.has(partition)) this.starts.began({ clientId, topic: info.name, partition, offset, at });
        offsets.set(partition, { offset, at });
      }
    }
    this.#noteForgotten(asked, request, at);
  }

  /** A session has gone on reading these partitions since they were last named. */
  #noteForgotten(asked: Fetcher['asked'], { forgottenTopicsData }: FetchRequest, at: number): void {
    for (const { topic: name, topicId, partitions } of forgottenTopicsData) {
      const info = findTopic(this.#broker, { name, topicId })?.info;
      const offsets = info && asked.get(topicIdOf(info));
      for (const partition of partitions) {
        const known = offsets?.get(partition);
        if (known !== undefined) offsets?.set(partition, { offset: known.offset, at });
      }
    }
  }

  responded(request: Request, response: object, connection: Connection): void {
    const { api, message } = request;
    if (api.key === listOffsets.key) this.starts.listed(request, response as ResponseOf<typeof listOffsets>);
    const fetcher = api.key === fetch.key ? this.#fetchers.get(connection) : undefined;
    if (fetcher !== undefined) fetcher.answeredAt = this.#broker.shell.unixMs();
    if (api.key !== syncGroup.key || connection.isClosed) return;
    const { memberId, generationId: generation } = message as RequestOf<typeof syncGroup>;
    this.#syncs.set(connection, { memberId, generation, at: this.#broker.shell.unixMs() });
  }

  closed(connection: Connection): void {
    this.#fetchers.delete(connection);
    this.#syncs.delete(connection);
  }

  /** A reset is about to delete all topics. */
  expectReset(): void {
    const { formerTopics, shell } = this.#broker;
    if (formerTopics.isResetting) return;
    const all = Array.from(this.#fetchers, ([connection, fetcher]) => [connection, this.#formerOf(fetcher)] as const);
    formerTopics.note(new Map(all), shell.now());
  }

  #formerOf(fetcher: Fetcher): FormerPositions {
    const { image, shell } = this.#broker;
    const former: FormerPositions = new Map();
    for (const { topic, partition, offset, at } of this.#positionsOf(fetcher)) {
      const info = image.findTopic(topic)?.info;
      const replica = info && this.#broker.replicaOf(info, partition);
      if (replica === undefined || shell.unixMs() - at > READING_MS) continue;
      const { state, log } = replica;
      former.set(partitionId(topic, partition), { topicId: state.topicId, from: offset, to: log.endOffset });
    }
    return former;
  }

  /** The generations of groups begin again after a reset, and no fetch session outlives it. */
  reset(): void {
    this.#broker.formerTopics.isResetting = false;
    this.#syncs.clear();
    this.#broker.fetchSessions.reset();
    for (const { asked } of this.#fetchers.values())
      for (const topicId of asked.keys()) if (this.#broker.findTopicById(topicId) === undefined) asked.delete(topicId);
  }

  describe(): Pick<ConsumerActivity, 'syncs' | 'fetches' | 'lateStarts'> {
    const fetches = Array.from(this.#fetchers.values(), (fetcher) => {
      const { clientId, at } = fetcher;
      return { clientId, at, partitions: this.#validPartitions(fetcher), positions: this.#positionsOf(fetcher) };
    });
    return { syncs: [...this.#syncs.values()], fetches, lateStarts: this.starts.list() };
  }

  #wantedBy({ request }: Fetcher): WantedPartition[] {
    const session = isIncremental(request) ? this.#broker.fetchSessions.find(request.sessionId) : undefined;
    return session === undefined ? wantedIn(request) : [...session.partitions.values()];
  }

  /** A consumer whose offset is out of range will take another position. */
  #validPartitions(fetcher: Fetcher): string[] {
    return this.#wantedBy(fetcher).flatMap(({ topic, request: { partition, currentLeaderEpoch, fetchOffset } }) => {
      const led = findLed(this.#broker, topic, partition, currentLeaderEpoch);
      if (typeof led === 'number') return [];
      const { log, state } = led.replica;
      const offset = skipCleared(this.#broker.cleared, led.replica, fetchOffset);
      const isValid = offset >= log.startOffset && offset <= log.endOffset;
      // A request outside a session may have waited since there was an earlier topic of the same name.
      const isMeant = isIncremental(fetcher.request) || fetcher.asked.has(state.topicId);
      return isValid && isMeant ? partitionId(state.topic, partition) : [];
    });
  }

  #positionsOf(fetcher: Fetcher): FetchPosition[] {
    const lastAt = fetcher.answeredAt ?? this.#broker.shell.unixMs();
    const current = new Map(
      this.#wantedBy(fetcher).map(({ topic, request }) => [
        partitionId(findTopic(this.#broker, topic)?.info.name ?? '', request.partition),
        request.currentLeaderEpoch,
      ]),
    );
    return [...fetcher.asked].flatMap(([topicId, offsets]) => {
      const topic = this.#broker.findTopicById(topicId)?.info.name;
      if (topic === undefined) return [];
      return Array.from(offsets, ([partition, { offset, at }]) => {
        const epoch = current.get(partitionId(topic, partition));
        const isServed = this.#serves(fetcher, { topic, partition }, epoch);
        return { topic, partition, offset, isServed, at: epoch === undefined ? at : lastAt };
      });
    });
  }

  /**
   * As in Kafka, a follower serves a newer consumer that names no outdated epoch, which then never looks for the
   * leader.
   */
  #serves({ version }: Fetcher, { topic, partition }: NamedPartition, epoch: number | undefined): boolean {
    const info = this.#broker.image.findTopic(topic)?.info;
    const replica = info && this.#broker.replicaOf(info, partition);
    if (replica === undefined) return false;
    if (epoch === undefined) return replica.leadership !== null;
    return (
      (epoch === -1 || epoch === replica.state.leaderEpoch) && (replica.leadership !== null || version >= NAMES_RACK)
    );
  }
}
