/**
 * The broker core, without threads, sockets or a clock. It holds the partitions that the metadata assigns to it, their
 * replication, and the delayed client requests. Every input is one method call, after which `flush` sends the pending
 * output.
 */
import type { Disk } from '../../consensus/storage/disk.ts';
import type { ErrorValue } from '../../base/errors/errors.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { changedPartitionsOf, findPartition, listPartitionsOf, type TopicRecord } from '../../metadata/image.ts';
import type { TopicInfo } from '../../metadata/model.ts';
import { topicIdOf } from '../../metadata/topic-id.ts';
import type { TransactionPartition } from '../../metadata/transactions/transaction.ts';
import { ViewImage } from '../../metadata/watching/view-image.ts';
import { ClearedLogs } from './shortcuts/cleared-logs.ts';
import { ClientQuotas } from './client-quotas.ts';
import { Coordinators } from './coordinators.ts';
import { Deadlines } from './deadlines.ts';
import { EagerWaits } from './shortcuts/eager-waits.ts';
import type { Endpoint } from './endpoints.ts';
import { FetchSessions } from './fetch-sessions.ts';
import { ErrorHints } from './findings/error-hints.ts';
import { Findings } from './findings/findings.ts';
import { FirstEpochs } from './first-epochs.ts';
import { FormerTopics } from './shortcuts/former-topics.ts';
import { abortHanging } from './hanging-transactions.ts';
import { LogCleaner } from './log-cleaner.ts';
import { LogFolder } from './log-folder.ts';
import { partitionKey, stateOf, type PartitionKey, type PartitionState } from './log/partition-state.ts';
import { RetentionChecks } from './log/retention.ts';
import { ProducerExpiry } from './producer-expiry.ts';
import type { Candidate } from './replication/comparison.ts';
import { FollowerSession } from './replication/follower-session.ts';
import { ReplicaFetcher } from './replication/replica-fetcher.ts';
import type { Registrations } from './replication/leadership.ts';
import type { FetchedPartition, PeerEndTransaction, PeerMessage, CorrelationId } from './replication/peer-messages.ts';
import { Replica } from './replication/replica.ts';
import { ReplicationThrottle } from './replication/replication-throttle.ts';
import { UnverifiedLeaders, type IsrChange } from './replication/unverified-leaders.ts';
import type { BrokerOptions, BrokerShell } from './shell.ts';
import { Observations } from './findings/observations.ts';
import { brokerSetting } from './settings/catalog.ts';
import { EffectiveSettings } from './settings/effective-settings.ts';
import { TopicDefaults } from './settings/topic-defaults.ts';
import { Traffic } from './traffic.ts';
import { TransactionCompleter } from './transaction-completer.ts';
import { OffsetCache } from './offset-cache.ts';
import { OffsetsTopic } from './offsets-topic.ts';
import { agedSince, agesKey } from '../../metadata/ages.ts';
import { messageAgesIn } from '../../metadata/message-ages.ts';
import { SharePartitions } from './share/share-partitions.ts';
import { ShareSessions } from './share/share-sessions.ts';
import { ActivityTracker } from './activity-tracker.ts';
import { FirstJoins } from './shortcuts/first-joins.ts';

/** How often ISRs are checked and idle followers receive the high watermark. */
const TICK_MS = 500;
const PRODUCER_IDS_PER_EPOCH = 2 ** 20;
/**
 * How long to wait for a transaction marker to be committed. By then, the broker that ends the transaction has retried.
 */
const MAX_COMMIT_WAIT_MS = 10_000;
/** How long a starting broker keeps its clients waiting, so that it can lead all its partitions when it responds. */
const MAX_COMPARING_MS = 2_500;

/** A delayed request, called whenever it may be able to complete. Returns true once it has. */
export type Waiting = () => boolean;

/**
 * Why a log is opened: its partition was assigned to this broker, the broker has started, or a disk failure forces a
 * reopen.
 */
type Origin = 'new' | 'stored' | 'again';

interface Peer {
  readonly following: ReplicaFetcher;
  session: FollowerSession;
}

export class Broker {
  readonly options: BrokerOptions;
  readonly shell: BrokerShell;
  readonly logs: LogFolder;
  readonly deadlines = new Deadlines();
  /** Counts the messages that Kafka clients have written and read. */
  readonly traffic = new Traffic();
  readonly transactionEnds = new TransactionCompleter(this);
  readonly coordinators = new Coordinators(this);
  readonly offsetCache: OffsetCache;
  readonly offsetsTopic = new OffsetsTopic(this);
  readonly sharePartitions = new SharePartitions(this);
  readonly shareSessions = new ShareSessions(this, this.sharePartitions);
  readonly waits = new EagerWaits(this);
  readonly quotas = new ClientQuotas();
  readonly findings = new Findings();
  readonly hints = new ErrorHints();
  readonly observations = new Observations(this);
  readonly activityTracker: ActivityTracker;
  readonly fetchSessions: FetchSessions;
  readonly formerTopics = new FormerTopics();
  readonly firstEpochs = new FirstEpochs();
  readonly cleared = new ClearedLogs(this);
  readonly #throttle: ReplicationThrottle;
  readonly firstJoins = new FirstJoins(this);
  /** Distinguishes these logs from earlier ones of the same broker. */
  readonly logsId: string;
  /**
   * All brokers that have run in this process, including this one. Others exist only in the metadata, so no client can
   * connect to them.
   */
  readonly runningIds: Set<number>;
  /** The listeners of these brokers. */
  readonly endpoints = new Map<number, readonly Endpoint[]>();
  /** The effective settings. The object is replaced on every change. */
  settings: EffectiveSettings;
  #topicDefaults: TopicDefaults;
  readonly #retention: RetentionChecks;
  readonly #producerExpiry = new ProducerExpiry();
  readonly cleaner: LogCleaner;
  readonly #unproven = new UnverifiedLeaders(this);
  /** Partitions whose logs could not be opened because of a disk error. */
  readonly #unopened = new Map<PartitionKey, PartitionState>();
  /** Followed partitions whose last append failed on disk. They are fetched again at the next tick. */
  readonly #stalled = new Set<Replica>();
  readonly #replicas = new Map<PartitionKey, Replica>();
  readonly #newLeaders = new Set<Replica>();
  readonly #peers = new Map<number, Peer>();
  /** Requests that wait for new messages, by partition. */
  readonly #readers = new Map<PartitionKey, Set<Waiting>>();
  readonly #imageWaits = new Set<Waiting>();
  /** Partitions whose log has grown, whose high watermark has advanced, or whose follower has caught up. */
  readonly #moved = new Set<PartitionKey>();
  #image = ViewImage.empty;
  /** Topic names by id. Newer clients identify topics only by id. */
  readonly #topicNames = new Map<string, string>();
  #imageIndex = -1;
  #nextTickAt = 0;
  #producerIds = 0;
  /** For each request to the peers, the brokers that have not responded yet. */
  readonly #pendingRequests = new Map<CorrelationId, Set<number>>();
  #lastCorrelationId = 0;
  #nextBeatAt = 0;
  #brokerEpoch = 0;
  readonly #registrations: Registrations = {
    isAlive: ({ id, epoch }) => {
      const info = this.#image.brokers.get(id);
      return info?.status === 'alive' && info.brokerEpoch === epoch;
    },
    epochOf: (id) => this.#image.brokers.get(id)?.brokerEpoch ?? 0,
  };

  constructor(options: BrokerOptions, disk: Disk, shell: BrokerShell) {
    this.options = options;
    this.logs = new LogFolder(options, disk, shell);
    this.cleaner = new LogCleaner(this.logs);
    this.shell = shell;
    this.offsetCache = new OffsetCache(shell);
    this.activityTracker = new ActivityTracker(this);
    this.#retention = new RetentionChecks(options.config ?? {}, shell.now());
    this.settings = EffectiveSettings.of(options, this.#image, String(options.id));
    this.#topicDefaults = new TopicDefaults(this.settings.topicDefaults, this.settings.release);
    this.fetchSessions = new FetchSessions(`${options.id} ${options.incarnationId}`);
    this.logsId = this.logs.id;
    this.runningIds = new Set([options.id]);
    this.#throttle = new ReplicationThrottle(options.id, () => this.#image);
  }

  get imageIndex(): number {
    return this.#imageIndex;
  }

  get image(): ViewImage {
    return this.#image;
  }

  findTopicById(topicId: string): TopicRecord | undefined {
    if (this.offsetsTopic.isNamed('', topicId)) return this.offsetsTopic.record;
    const name = this.#topicNames.get(topicId);
    return name === undefined ? undefined : this.#image.findTopic(name);
  }

  replicaOf(topic: Readonly<TopicInfo>, partition: number): Replica | undefined {
    return this.#replicas.get(partitionKey(topicIdOf(topic), partition));
  }

  get replicas(): Iterable<Replica> {
    return this.#replicas.values();
  }

  replicaAt(key: PartitionKey): Replica | undefined {
    return this.#replicas.get(key);
  }

  get unopened(): Iterable<PartitionState> {
    return this.#unopened.values();
  }

  isUnopened(topic: Readonly<TopicInfo>, partition: number): boolean {
    return this.#unopened.has(partitionKey(topicIdOf(topic), partition));
  }

  get partitionsLed(): number {
    let led = 0;
    for (const { leadership } of this.#replicas.values()) if (leadership !== null) led += 1;
    return led;
  }

  /** Storage problems and message losses, as sentences for the status. */
  get problems(): readonly string[] {
    return this.logs.problems;
  }

  /** The broker's registration epoch, or 0 if it is not registered yet. */
  get brokerEpoch(): number {
    return this.#brokerEpoch;
  }

  // ------------------------------------------------------------ inputs

  /** Applies a new metadata image, which is complete up to `index`. */
  applyImage(image: ViewImage, index: number): void {
    const before = this.#image;
    const isFirst = this.#imageIndex === -1;
    this.#image = this.offsetsTopic.within(image);
    this.#imageIndex = index;
    const hasNewSettings = isFirst || !this.settings.isCurrent(image);
    if (hasNewSettings) this.#applySettings();
    this.offsetsTopic.update();
    if (this.#brokerEpoch > 0) {
      this.#applyTopics(before, 'new');
      if (hasNewSettings) this.#applyTopics(ViewImage.empty, 'new');
      this.coordinators.applyImage(before);
      if (image.settings !== before.settings) this.#applyAges(before);
      if (image.brokers !== before.brokers && this.#takesOver(before)) this.transactionEnds.resumeAll();
      if (image.brokers !== before.brokers) for (const key of this.#unproven.keys) this.#move(key);
    }
    this.#pollImageWaits();
    this.activityTracker.wake();
  }

  #applySettings(): void {
    this.settings = EffectiveSettings.of(this.options, this.#image, String(this.options.id));
    this.#topicDefaults = new TopicDefaults(this.settings.topicDefaults, this.settings.release);
    this.shell.onSettings?.(this.#imageIndex);
  }

  #applyAges(before: ViewImage): void {
    const { settings } = this.#image;
    for (const { log, state } of this.#replicas.values()) {
      const key = agesKey(state.key);
      if (settings.get(key) !== before.settings.get(key)) log.ages = messageAgesIn(settings.get(key));
    }
    const addedMs = agedSince(this.#image, 0) - agedSince(before, 0);
    if (addedMs <= 0) return;
    // Aging has shortened the remaining time of open transactions and share locks.
    this.transactionEnds.resumeAll();
    this.sharePartitions.shortenLocks(addedMs);
  }

  /** Whether a broker has stopped and this one has the lowest id of the remaining brokers. */
  #takesOver(before: ViewImage): boolean {
    const isAlive = (image: ViewImage, id: number): boolean => image.brokers.get(id)?.status === 'alive';
    const hasEnded = before.brokers.keys().some((id) => isAlive(before, id) && !isAlive(this.#image, id));
    const left = [...this.runningIds].filter((id) => isAlive(this.#image, id));
    return hasEnded && Math.min(...left) === this.options.id;
  }

  /**
   * Records the broker's registration, and calls `done` once its own image shows it. Until then the broker has no
   * partitions: an older image may name it as leader in an epoch of its previous incarnation, whose log may have been
   * longer.
   */
  register(brokerEpoch: number, done: () => void): void {
    const registered = (): void => {
      this.#brokerEpoch = brokerEpoch;
      this.#applyTopics(ViewImage.empty, 'stored');
      this.coordinators.applyImage(ViewImage.empty);
      this.logs.keepOnly([...Array.from(this.#replicas.values(), ({ state }) => state), ...this.#unopened.values()]);
      for (const key of this.#unproven.keys) this.#unproven.compare(key, this.shell.now());
      const serve = (): void => {
        this.transactionEnds.resumeAfterStart(this.options.abortDelayMs);
        done();
      };
      this.awaitImage(() => this.#unproven.isEmpty, serve, MAX_COMPARING_MS);
    };
    const isKnown = (): boolean => (this.#image.brokers.get(this.options.id)?.brokerEpoch ?? 0) >= brokerEpoch;
    this.awaitImage(isKnown, registered);
  }

  /** Handles a new link to broker `id`, which means that one of the two brokers has just started. */
  onPeerConnected(id: number): void {
    this.runningIds.add(id);
    const peer = this.#peer(id);
    peer.session = this.#openSession(id);
    peer.following.resendAll();
  }

  onPeerMessage(id: number, message: PeerMessage): void {
    switch (message.kind) {
      case 'fetch':
        this.#peer(id).session.ask(message, this.shell.now());
        if (!this.#unproven.isEmpty) for (const { key } of message.followed) this.#move(key);
        return;
      case 'fetched':
        this.#follow(id, message.partitions);
        return;
      case 'reach': {
        const reached = (): void => this.shell.sendToBroker(id, { ...message, kind: 'reached' });
        this.awaitImage(this.reaching(message.index), reached);
        return;
      }
      case 'reached':
        this.#pendingRequests.get(message.correlationId)?.delete(id);
        this.#pollImageWaits();
        return;
      case 'endTransaction':
        this.#endTransaction(id, message);
        return;
      case 'call':
      case 'called':
        this.sharePartitions.calls.onMessage(id, message);
        return;
      case 'left':
        this.waits.endFetchesOf(message.clientId);
        return;
      case 'assigned':
        this.waits.members.recordAssignment(message);
        return;
      case 'ended':
        this.transactionEnds.onEnded(message);
    }
  }

  nextCorrelationId(): CorrelationId {
    this.#lastCorrelationId += 1;
    return `${this.options.incarnationId} ${this.#lastCorrelationId}`;
  }

  isUnwritable({ topic, partition }: TransactionPartition): boolean {
    const record = this.#image.findTopic(topic);
    const info = this.#image.findPartition(topic, partition);
    if (record === undefined || info === undefined) return false;
    const state = stateOf({ ...record.info, config: this.#topicDefaults.apply(record.info.config) }, info);
    return state.leader === 0 || state.isr.length < state.minInsyncReplicas;
  }

  askLeader(id: number, message: PeerEndTransaction): void {
    if (id === this.options.id) this.#endTransaction(id, message);
    else this.shell.sendToBroker(id, message);
  }

  /** `from`: the requesting broker. It retries the partitions that this broker does not lead. */
  #endTransaction(from: number, { correlationId, partitions, commits, number, writer }: PeerEndTransaction): void {
    for (const named of partitions) {
      const record = this.#image.findTopic(named.topic);
      const replica = record === undefined ? undefined : this.replicaOf(record.info, named.partition);
      const leadership = replica?.leadership ?? null;
      if (replica === undefined || leadership === null) continue;
      // As in Kafka, a marker is a write with acks=all.
      if (replica.state.isr.length < replica.state.minInsyncReplicas) continue;
      this.logs.attempt(replica, () => leadership.endTransaction({ commits, number }, writer, this.shell.unixMs()));
      if (!replica.log.transactions.hasEnded(writer.producerId, number)) continue;
      this.#move(replica.state.key);
      const deadline = this.shell.now() + MAX_COMMIT_WAIT_MS;
      leadership.whenCommitted(replica.log.endOffset - 1, this.deadlines, deadline, (error) => {
        if (error !== ErrorCode.NONE) return;
        const ended = { kind: 'ended', correlationId, partitions: [named] } as const;
        if (from === this.options.id) this.transactionEnds.onEnded(ended);
        else this.shell.sendToBroker(from, ended);
      });
    }
  }

  /** Rechecks the conditions of everything that waits for a metadata image. */
  #pollImageWaits(): void {
    for (const waiting of this.#imageWaits) if (waiting()) this.#imageWaits.delete(waiting);
  }

  #follow(id: number, partitions: readonly FetchedPartition[]): void {
    const { following } = this.#peer(id);
    for (const partition of partitions) {
      const replica = this.#replicas.get(partition.key);
      // Ignore responses for another leader epoch: those requests have been resent since.
      if (replica?.state.leader !== id || replica.state.leaderEpoch !== partition.leaderEpoch) continue;
      const { isDamaged, log } = replica;
      const { bytes } = log;
      const isStored = this.logs.attempt(replica, () => {
        replica.follow(partition);
        if (isDamaged && replica.isWhole) this.logs.report(replica.state, null);
        this.grew(replica, log.bytes - bytes);
        return true;
      });
      if (isStored === true) following.answered(partition.key);
      else this.#stalled.add(replica);
    }
  }

  /** The partition's log has grown by this many bytes, or shrunk. */
  grew({ state }: Replica, bytes: number): void {
    this.logs.grew(state, bytes);
    this.#move(state.key);
  }

  #move(key: PartitionKey): void {
    this.cleared.noteChange(key);
    this.#moved.add(key);
    this.fetchSessions.moved(key);
  }

  /**
   * Returns an id that is unique in the cluster, since no two registrations have the same epoch. Null: the metadata
   * does not show this broker's epoch yet.
   */
  takeProducerId(): number | null {
    if (this.#brokerEpoch === 0) return null;
    this.#producerIds += 1;
    return this.#brokerEpoch * PRODUCER_IDS_PER_EPOCH + this.#producerIds;
  }

  // ------------------------------------------------------------ waiting

  /** Waits until one of these partitions has more committed messages. */
  awaitMessages(keys: readonly PartitionKey[], waiting: Waiting): void {
    for (const key of keys) {
      this.#readers.getOrInsertComputed(key, () => new Set()).add(waiting);
    }
  }

  stopAwaiting(keys: readonly PartitionKey[], waiting: Waiting): void {
    for (const key of keys) {
      const readers = this.#readers.get(key);
      readers?.delete(waiting);
      if (readers?.size === 0) this.#readers.delete(key);
    }
  }

  /** Requests the image at this index, and returns a predicate that tells whether it has arrived. */
  reaching(index: number): () => boolean {
    if (index > this.#imageIndex) this.shell.wantImage?.(index);
    return () => this.#imageIndex >= index;
  }

  /** Waits until the condition holds for this broker's metadata, or the time is over. */
  awaitImage(isSo: () => boolean, done: () => void, timeoutMs = Number.POSITIVE_INFINITY): void {
    if (isSo()) {
      done();
      return;
    }
    const stopClock = this.deadlines.add(this.shell.now() + timeoutMs, () => {
      this.#imageWaits.delete(waiting);
      done();
    });
    const finish = this.deadlines.guard(done);
    const waiting = (): boolean => {
      if (!isSo()) return false;
      stopClock();
      finish();
      return true;
    };
    this.#imageWaits.add(waiting);
  }

  /** Waits until the condition holds for every running broker's metadata, or the time is over. */
  whenAllKnow(isSo: () => boolean, done: () => void, timeoutMs: number): void {
    const deadline = this.shell.now() + timeoutMs;
    const askOthers = (): void => {
      const correlationId = this.nextCorrelationId();
      const others = this.#image.listBrokers().filter(({ id, status }) => status === 'alive' && this.#peers.has(id));
      const open = new Set(others.map(({ id }) => id));
      this.#pendingRequests.set(correlationId, open);
      for (const id of open) this.shell.sendToBroker(id, { kind: 'reach', correlationId, index: this.#imageIndex });
      const isAnswered = (): boolean => [...open].every((id) => this.#image.brokers.get(id)?.status !== 'alive');
      const finish = (): void => {
        this.#pendingRequests.delete(correlationId);
        done();
      };
      this.awaitImage(isAnswered, finish, deadline - this.shell.now());
    };
    this.awaitImage(isSo, askOthers, timeoutMs);
  }

  // ------------------------------------------------------------ time and output

  /** Ends a turn by sending pending output. Returns the latest time at which it must be called again. */
  flush(): number {
    const now = this.shell.now();
    this.deadlines.endDue(now);
    const isTick = now >= this.#nextTickAt;
    if (isTick) this.#tick(now);
    this.#wakeForMoved(now);
    if (this.#brokerEpoch > 0 && now >= this.#nextBeatAt) {
      this.#nextBeatAt = now + this.options.heartbeatEveryMs;
      const beat = { brokerId: this.options.id, brokerEpoch: this.#brokerEpoch };
      this.shell.callStore('heartbeat', [beat], () => undefined);
    }
    for (const [id, { session }] of this.#peers) {
      if (isTick) session.sendHighWatermarks();
      const response = session.nextFetchResponse(now);
      if (response !== null) this.shell.sendToBroker(id, response);
    }
    // Write checkpoints before fetching, since a leader relies on the offsets that a fetch reports.
    this.logs.writeCheckpoints();
    for (const [id, { following }] of this.#peers) {
      // A leader admits a follower to the ISR only if the request names the follower's registration.
      const request = this.#brokerEpoch === 0 ? null : following.nextFetchRequest(this.#brokerEpoch);
      if (request !== null) this.shell.sendToBroker(id, request);
    }
    return Math.min(this.deadlines.earliest, this.#nextTickAt, this.cleaner.work(now));
  }

  /** Runs the periodic checks in the next turn instead of waiting for the next tick. */
  checkSoon(): void {
    this.#nextTickAt = 0;
  }

  close(): void {
    this.cleaner.close();
    this.logs.close();
    for (const { log } of this.#replicas.values()) log.close();
  }

  #tick(now: number): void {
    this.#nextTickAt = now + TICK_MS;
    for (const key of this.logs.broken) {
      const replica = this.#replicas.get(key);
      if (replica === undefined) continue;
      this.#close(replica);
      this.#unopened.set(key, replica.state);
    }
    for (const state of this.#unopened.values()) this.open(state, 'again');
    for (const { state } of this.#stalled) this.#peers.get(state.leader)?.following.answered(state.key);
    this.#stalled.clear();
    for (const key of this.#unproven.keys) this.#move(key);
    for (const replica of this.#replicas.values()) this.#reportIsr(replica, now);
    abortHanging(this, this.#newLeaders);
    this.sharePartitions.sweep();
    this.logs.expire(this.#replicas.values(), this.#retention.take(now));
    this.#producerExpiry.check(this.#replicas.values(), this.settings, this.shell.unixMs());
    if (this.settings.flag('log.cleaner.enable'))
      this.cleaner.choose(
        this.#replicas.values(),
        this.shell.unixMs(),
        this.settings.number('producer.id.expiration.ms'),
      );
  }

  /**
   * Wakes the requests that wait for changed partitions. Each is woken once, since it then reads all its partitions.
   */
  #wakeForMoved(now: number): void {
    const isComparing = !this.#unproven.isEmpty;
    const woken = new Set<Waiting>();
    for (const key of this.#moved) {
      this.#moved.delete(key);
      for (const waiting of this.#readers.get(key) ?? []) woken.add(waiting);
      const replica = this.#replicas.get(key);
      if (replica === undefined) continue;
      this.#unproven.compare(key, now);
      if (replica.leadership !== null) for (const { session } of this.#peers.values()) session.poll(key, now);
      this.#reportIsr(replica, now);
      this.logs.note(replica);
      this.activityTracker.noteLog(replica);
    }
    for (const waiting of woken) this.deadlines.guard(waiting)();
    if (isComparing) this.#pollImageWaits();
  }

  // ------------------------------------------------------------ partitions

  /** `before`: the previous image. */
  #applyTopics(before: ViewImage, origin: Origin): void {
    for (const [index, bucket] of this.#image.topics.entries()) {
      const known = before.topics[index];
      if (bucket === known) continue;
      for (const [name, record] of known ?? []) {
        const next = bucket.get(name);
        if (next !== undefined && topicIdOf(next.info) === topicIdOf(record.info)) continue;
        this.firstEpochs.noteDeletion(name);
        this.drop(record);
      }
      for (const [name, record] of bucket)
        if (known?.get(name) !== record) this.#applyTopic(record, known?.get(name), origin);
    }
  }

  /** `before`: the previous record of the topic. */
  #applyTopic(record: TopicRecord, before: TopicRecord | undefined, origin: Origin): void {
    const id = topicIdOf(record.info);
    this.#topicNames.set(id, record.info.name);
    this.firstEpochs.noteTopic(record.info.name, id, findPartition(record, 0)?.leaderEpoch);
    const own = this.options.id;
    const now = this.shell.now();
    const topic = { ...record.info, config: this.#topicDefaults.apply(record.info.config) };
    for (const info of changedPartitionsOf(record, before)) {
      const state = stateOf(topic, info, this.options.config?.['replica.lag.time.max.ms']);
      const known = this.#replicas.get(state.key);
      if (!info.replicas.includes(own)) this.#remove(state);
      else if (this.#unopened.has(state.key)) this.#unopened.set(state.key, state);
      else if (known === undefined) this.open(state, origin);
      else if (known.applyPartitionState(state, now)) this.#begin(known);
      else if (state.leader === own) this.#move(state.key);
    }
  }

  /** Starts leading or following, after the replica's leader has changed or the replica was added to this broker. */
  #begin(replica: Replica, needsNewEpoch = false): void {
    const { state } = replica;
    this.#replicas.set(state.key, replica);
    replica.isRead = this.options.selectsByRack === true;
    for (const { following } of this.#peers.values()) following.leave(state.key);
    this.#unproven.delete(state.key);
    if (state.leader === this.options.id) {
      this.#newLeaders.add(replica);
      if (!replica.isWhole) this.#unproven.add(replica, needsNewEpoch);
    } else if (state.leader !== 0) this.#peer(state.leader).following.follow(replica);
    this.#move(state.key);
  }

  drop(record: TopicRecord): void {
    this.#topicNames.delete(topicIdOf(record.info));
    for (const info of listPartitionsOf(record)) this.#remove(stateOf(record.info, info));
  }

  #remove(state: PartitionState): void {
    const replica = this.#replicas.get(state.key);
    if (replica !== undefined) this.#close(replica);
    if (replica !== undefined || this.#unopened.delete(state.key)) this.logs.remove(state);
  }

  #close(replica: Replica): void {
    const { state, log } = replica;
    replica.end();
    log.close();
    this.#replicas.delete(state.key);
    this.#newLeaders.delete(replica);
    this.#unproven.delete(state.key);
    for (const { following } of this.#peers.values()) following.leave(state.key);
    this.grew(replica, -log.bytes);
    this.cleared.forget(state.key);
  }

  open(state: PartitionState, origin: Origin): void {
    const { key } = state;
    const moved = (): void => this.#move(key);
    const willShrink = (): void => {
      const replica = this.#replicas.get(key);
      if (replica !== undefined) this.logs.note(replica, true);
      moved();
    };
    const opened = this.logs.attempt({ state }, () => this.logs.open(state, willShrink));
    if (opened === undefined) {
      this.#unopened.set(key, state);
      return;
    }
    this.#unopened.delete(key);
    opened.log.producers.survivors = this.cleared.offsets.producers;
    opened.log.ages = messageAgesIn(this.#image.settings.get(agesKey(key)));
    const options = { brokerId: this.options.id, moved, isNew: origin === 'new', ...opened };
    this.#begin(new Replica(options, state, this.shell.now()), origin === 'again');
  }

  #reportIsr({ state, leadership }: Replica, now: number): void {
    const report = leadership?.takeIsrReport(now, this.#registrations) ?? null;
    if (report === null || leadership === null) return;
    this.alterIsr(state, { isr: report.isr, isrEpochs: report.isrEpochs }, (code) =>
      leadership.reportFailed(report, code),
    );
  }

  alterIsr(state: PartitionState, change: IsrChange, failed: (code: ErrorValue['code']) => void): void {
    const { topic, partition, storedLeaderEpoch: leaderEpoch, partitionEpoch } = state;
    const sender = { brokerId: this.options.id, brokerEpoch: this.#brokerEpoch };
    this.shell.callStore(
      'alterIsr',
      [{ ...sender, topic, partition, leaderEpoch, partitionEpoch, ...change }],
      (response) => {
        if ('error' in response) failed(response.error.code);
      },
    );
  }

  // ------------------------------------------------------------ other brokers

  /** The logs of the live followers that wait for this broker to lead the partition. */
  followersOf({ key, leaderEpoch, replicas }: PartitionState): Candidate[] {
    const described = replicas.flatMap((id) => this.#peers.get(id)?.session.candidate(key, leaderEpoch) ?? []);
    return described.filter(this.#registrations.isAlive);
  }

  #peer(id: number): Peer {
    const known = this.#peers.get(id);
    if (known !== undefined) return known;
    const peer = { following: new ReplicaFetcher(), session: this.#openSession(id) };
    this.#peers.set(id, peer);
    return peer;
  }

  #openSession(id: number): FollowerSession {
    return new FollowerSession(id, {
      replicaOf: (key) => this.#replicas.get(key),
      throttle: this.#throttle,
      logs: this.logs,
      fetchBytes: brokerSetting(this.options, 'replica.fetch.max.bytes'),
    });
  }
}
