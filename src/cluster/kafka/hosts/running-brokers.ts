/** The brokers that run in this process: those from the cluster's start, and those added since. */
import { join } from 'node:path';
import type { Finding } from '../../../kafka/broker/findings/findings.ts';
import type { AccessControl } from '../../../kafka/broker/security/access-rules.ts';
import type { CopiedMessage } from '../../../kafka/broker/control/copy-records.ts';
import type { NamedPartition } from '../../../kafka/broker/log/partition-state.ts';
import type { HeldLock } from '../../../consensus/storage/lock-file.ts';
import { createSharedMemory } from '../../../consensus/storage/shared-disk.ts';
import { ClusterError, invalid } from '../../../base/errors/errors.ts';
import { warn } from '../../../base/errors/warn.ts';
import { MAX_BROKER_ID } from '../../../metadata/limits.ts';
import type { ActorSystem } from '../../../runtime/actor-system.ts';
import type { MetadataStore } from '../../../metadata/store/metadata-store.ts';
import { readFlag, readOptions, type Wait } from '../../../consensus/client/options.ts';
import { integer, MAX_DELAY_MS, textOption } from '../../../consensus/client/start-options.ts';
import { retryAfterStall, endsBy } from '../../../consensus/client/waiting.ts';
import { REAL_CLOCK } from '../../../base/time/clock.ts';
import type { TopicDefaults } from '../helpers/effective-settings.ts';
import { BrokerHost, type BrokerHostOptions } from './broker-host.ts';
import { BrokerLinks } from './broker-links.ts';
import { MAX_RUNNING_BROKERS } from '../../../kafka/broker/settings/catalog.ts';
import { HEARTBEATS_PER_SESSION } from '../../../kafka/broker/shell.ts';
import type { BrokerPlan } from '../options/broker-plans.ts';
import { restartDeadline } from '../../hosts/step-time.ts';
import type { AddedBroker, BrokerHandle, BrokerLinkHandle, BrokerMetrics } from '../cluster.ts';
import { MAX_PORT } from '../options/listener-options.ts';
import type { NodeHost } from '../../hosts/node-host.ts';
import type { ResolvedKafkaOptions } from '../options/kafka-options.ts';
import type { BrokerSetting } from '../../../kafka/broker/apis/shared/broker-configs.ts';
import { BrokerSet } from './broker-set.ts';
import { addInitialId } from '../options/initial-ids.ts';
import type { KafkaActors } from './kafka-actors.ts';
import { ADVICE } from '../../../base/errors/advice.ts';

/** The limit for the messages that one broker keeps in memory. */
const MAX_BYTES_IN_MEMORY = 1024 ** 3;

export interface RunningBrokersOptions extends Pick<BrokerHostOptions, 'connectRegistry' | 'reservedPorts'> {
  readonly system: ActorSystem<KafkaActors>;
  readonly nodes: ReadonlyMap<number, NodeHost>;
  readonly clusterId: string;
  readonly options: ResolvedKafkaOptions;
  readonly store: MetadataStore;
  readonly lock: HeldLock | null;
  /** The memory of the cluster's `OffsetVersions`. */
  readonly offsetVersions: SharedArrayBuffer;
  readonly found: (finding: Finding) => void;
}

export class RunningBrokers extends BrokerSet<BrokerHost> {
  /** Each broker's plan and its index, by broker id. */
  readonly #plans = new Map<number, { readonly index: number; readonly plan: BrokerPlan }>();
  readonly #links = new BrokerLinks();
  readonly #options: RunningBrokersOptions;
  /** Whether any broker has registered. Those that are added before that count as initial brokers. */
  #hasStarted = false;

  constructor(options: RunningBrokersOptions) {
    super(options.store, options.found);
    this.#options = options;
    for (const [index, plan] of options.options.brokers.initial.entries()) this.#create(index, plan);
  }

  get addresses(): string[] {
    return this.ids.flatMap((id) => this.hosts.get(id)?.address ?? []);
  }

  get hasAdvice(): boolean {
    return this.#options.options.brokers.settings.advice === true;
  }

  /** Undefined unless a certificate was made for the brokers. */
  get caCertificate(): string | undefined {
    return this.#options.options.brokers.plans.madeCa;
  }

  /** The defaults of topics that hold on all brokers, and which of them clients have set. */
  get topicDefaults(): Pick<TopicDefaults, 'settings' | 'changed' | 'partitions'> {
    this.drainNotices();
    const { values, partitions } = this.changed;
    const changed = Object.keys(values).sort();
    const settings = { ...this.#options.options.brokers.settings.topicDefaults, ...values };
    return { settings, ...(changed.length > 0 && { changed }), ...(partitions !== undefined && { partitions }) };
  }

  /** Starts their threads, while the nodes elect a leader. */
  async start(): Promise<void> {
    await Promise.all(this.each((host) => host.start()));
  }

  /** Registers all brokers. There is no timeout here, since the cluster's start has its own deadline. */
  async register(): Promise<void> {
    await Promise.all(this.each((host) => host.register(MAX_DELAY_MS)));
    this.#hasStarted = this.hosts.size > 0;
  }

  /** Call this when a new incarnation of the node has started. */
  attachNode(node: NodeHost): void {
    for (const host of this.hosts.values()) host.attachNode(node);
  }

  /** Call this when a schema registry has started. */
  attachRegistry(): void {
    for (const host of this.hosts.values()) host.attachRegistry();
  }

  /** Lines for the status, sorted by broker. */
  async problems(): Promise<string[]> {
    return (await Promise.all(this.ids.map((id) => this.hostOf(id).problems()))).flat();
  }

  async acls(): Promise<AccessControl> {
    const { authorization } = this.#options.options.brokers.settings;
    return {
      isEnabled: authorization !== null,
      superUsers: [...(authorization?.superUsers ?? [])],
      allowsEveryoneIfNoAclFound: authorization?.isOpen ?? true,
      acls: authorization === null ? [] : await this.#anyServing().queries().acls(),
    };
  }

  #anyServing(): BrokerHost {
    const [id] = this.servingIds;
    if (id === undefined) throw new ClusterError('BrokerNotFound', 'No broker is running. Restart or resume one.');
    return this.hostOf(id);
  }

  add(given?: AddedBroker): Promise<BrokerHandle> {
    return this.track(this.#add(given));
  }

  async #add(given?: AddedBroker): Promise<BrokerHandle> {
    const options = readOptions(given, ['id', 'port', 'rack']);
    const rack = textOption(options['rack'], 'rack');
    const isInitial = !this.#hasStarted;
    const {
      store,
      options: { proposalTimeoutMs },
    } = this.#options;
    const known = (await retryAfterStall(proposalTimeoutMs, (timeoutMs) => store.listBrokers({ timeoutMs }))).map(
      ({ id }) => id,
    );
    const { plans } = this.#options.options.brokers;
    const nextId = Math.max(plans.at(0).id - 1, ...known, ...this.hosts.keys()) + 1;
    const id = integer(options['id'], 'id', nextId, [1, MAX_BROKER_ID]);
    const port = options['port'] === undefined ? undefined : integer(options['port'], 'port', 0, [0, MAX_PORT]);
    if (this.hosts.has(id)) throw new ClusterError('BrokerExists', `Broker ${id} is already running.`);
    if (this.hosts.size >= MAX_RUNNING_BROKERS) {
      throw invalid(`At most ${MAX_RUNNING_BROKERS} brokers can run in one process.`);
    }
    const others = [...this.#plans.values()];
    const index = plans.indexFor(
      id,
      others.map((other) => other.index),
    );
    const plan = plans.at(index, port);
    plans.check([...others.map((other) => other.plan), plan]);
    if (isInitial) addInitialId(this.#options.options.brokers.initialIds, id);
    const host = this.#create(index, { ...plan, id, rack: rack ?? plan.rack });
    try {
      await host.launch();
      this.#hasStarted = true;
    } catch (error) {
      this.hosts.delete(id);
      this.#plans.delete(id);
      await host.kill();
      throw error;
    }
    return this.handle(id);
  }

  describeFailedDisks(): string[] {
    return this.each(
      ({ id, diskFailure }) => diskFailure && `broker ${id} stopped because its disk failed: ${diskFailure}`,
    ).filter((clause) => clause !== null);
  }

  /** Sorted by id. */
  async metrics(): Promise<BrokerMetrics[]> {
    const all = await Promise.all(this.each((host) => host.metrics()));
    return all.sort((one, other) => one.broker - other.broker);
  }

  /** Makes the partition's leader record when its replicas receive new messages. */
  async recordCopies(topicPartition: NamedPartition): Promise<void> {
    await this.collect((broker) => broker.recordCopies(topicPartition));
  }

  /** Null if the leader has changed in the meantime. */
  async describeCopies(topicPartition: NamedPartition, offset: number): Promise<CopiedMessage | null> {
    const reported = await this.collect((broker) => broker.describeCopies(topicPartition, offset));
    return reported[0] ?? null;
  }

  link(a: number, b: number): BrokerLinkHandle {
    return this.#links.handle(this.hostOf(a), this.hostOf(b));
  }

  override canReplicate(leader: number, follower: number): boolean {
    return super.canReplicate(leader, follower) && !this.#links.faultsBetween(leader, follower).isCut;
  }

  async healLinks(): Promise<void> {
    await Promise.all(this.#links.faulty().map(([a, b]) => this.link(a, b).heal()));
  }

  handle(id: number): BrokerHandle {
    const host = this.hostOf(id);
    const fault = <Result>(result: Result): Result => {
      this.advisor.noteFault();
      return result;
    };
    return {
      id,
      get address() {
        return host.address;
      },
      get listeners() {
        return host.listeners;
      },
      kill: () => fault(this.track(host.kill())),
      stop: () => fault(this.track(host.stop())),
      restart: (options) => this.restart(host, options),
      metrics: () => host.metrics(),
      settings: () => this.#settingsOf(host),
      pause: () => fault(host.pause()),
      resume() {
        if (!host.isRunning)
          warn(`resume() has no effect, because broker ${id} is not running. ${ADVICE.restartBroker}`);
        host.resume();
        return Promise.resolve();
      },
    };
  }

  /** Asks for a broker's settings. Any serving broker can report those of the others. */
  async #settingsOf(host: BrokerHost): Promise<BrokerSetting[]> {
    const settings = await (host.isServing ? host : this.#anyServing()).queries().settings(host.id);
    if (settings === null) throw new ClusterError('BrokerNotFound', `Broker ${host.id} is not registered.`);
    return settings;
  }

  protected async restart(host: BrokerHost, options?: Wait & { wipe?: boolean }): Promise<void> {
    const { id } = host;
    const deadline = restartDeadline(options, this.#options.options.files, `broker ${id} to restart`);
    const isWiped = readFlag(options, 'wipe');
    if (host.isRunning) throw invalid(`Broker ${id} is running. Kill or stop it first.`);
    if (isWiped) this.cleared.noteWipe();
    await endsBy(this.track(host.launch(isWiped)), deadline).catch((error: unknown) => {
      if (!host.isWiping || !(error instanceof ClusterError) || error.code !== 'Timeout') throw error;
      throw new ClusterError('Timeout', `${error.message} Its disk has not finished deleting its messages.`);
    });
  }

  #create(index: number, plan: BrokerPlan): BrokerHost {
    const { id, rack, listeners, texts } = plan;
    const { system, nodes, clusterId, options, store, lock } = this.#options;
    const { settings, initialIds } = options.brokers;
    const { files, brokerSessionTimeoutMs, proposalTimeoutMs } = options;
    const host = new BrokerHost({
      system,
      nodes,
      store,
      rack,
      callTimeoutMs: proposalTimeoutMs,
      others: () => this.hosts.values(),
      disturbances: this.disturbances,
      cleared: () => this.cleared.offsets,
      lost: () => {
        for (const part of [this.uses, this.records]) part.loseBroker(id, REAL_CLOCK.unixMs());
      },
      onNotice: (notice, reply) => this.onNotice(notice, reply),
      connectRegistry: this.#options.connectRegistry,
      reservedPorts: this.#options.reservedPorts,
      faultsTo: (other) => this.#links.faultsBetween(id, other),
      config: {
        listeners,
        lock,
        offsetVersions: this.#options.offsetVersions,
        proposalTimeoutMs,
        seed: (options.seed + id) >>> 0,
        memory: files === null ? createSharedMemory() : null,
        options: {
          clusterId,
          ...settings,
          initialIds,
          givenTexts: { ...texts, ...settings.givenTexts },
          id,
          folder: files === null ? `broker-${id}` : join(files.dataDir, `broker-${id}`),
          heartbeatEveryMs: brokerSessionTimeoutMs / HEARTBEATS_PER_SESSION,
          maxLogBytes: files === null ? MAX_BYTES_IN_MEMORY : Number.POSITIVE_INFINITY,
        },
      },
    });
    this.hosts.set(id, host);
    this.#plans.set(id, { index, plan });
    return host;
  }
}
