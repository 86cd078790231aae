/** The brokers that run in this process: those from the cluster's start, and those added since. */
import { join } from 'node:path';
import { NOTHING_CLEARED, type ClearedOffsets } from '../../broker/shortcuts/cleared-offsets.js';
import { listClients, type ClientInfo } from '../../broker/clients/client-info.js';
import { Findings, type Finding } from '../../broker/findings/findings.js';
import { GivenReasons } from '../../broker/findings/given-reasons.js';
import type { AccessControl } from '../../broker/security/access-rules.js';
import type {
  BrokerNotice,
  BrokerQuestions,
  ChangedTopicDefaults,
  Question,
} from '../../broker/control/host-messages.js';
import type { Activity } from '../../broker/clients/activity.js';
import type { CopiedMessage } from '../../broker/control/copy-records.js';
import type { LogEnd } from '../../broker/apis/list-offsets.js';
import type { NamedPartition } from '../../broker/log/partition-state.js';
import type { Written, LogEnds } from '../../broker/control/written-since.js';
import type { HeldLock } from '../../consensus/storage/lock-file.js';
import { createSharedMemory } from '../../consensus/storage/shared-disk.js';
import { ClusterError, invalid } from '../../errors/errors.js';
import type { MetadataBaseline } from '../../metadata/baseline.js';
import { MAX_BROKER_ID } from '../../metadata/limits.js';
import { partitionId } from '../../metadata/model.js';
import type { ActorSystem } from '../../runtime/actor-system.js';
import type { MetadataStore } from '../../store/metadata-store.js';
import { readFlag, readOptions, type Wait } from '../../store/options.js';
import { integer, MAX_DELAY_MS, textOption } from '../../store/start-options.js';
import { callerDeadline, patiently, endsBy, type Deadline } from '../../store/waiting.js';
import { Advisor } from '../report/advisor.js';
import type { TopicDefaults } from '../helpers/effective-settings.js';
import { BrokerHost, type BrokerHostOptions } from './broker-host.js';
import { BrokerLinks } from './broker-links.js';
import { ClientUses } from './client-uses.js';
import { MAX_RUNNING_BROKERS } from '../../broker/settings/catalog.js';
import { HEARTBEATS_PER_SESSION } from '../../broker/shell.js';
import type { BrokerPlan } from '../options/broker-plans.js';
import { stepMs } from './cluster-folder.js';
import type { AddedBroker, BrokerHandle, BrokerLinkHandle } from '../cluster.js';
import { ClientDisturbances } from '../faults/client-disturbances.js';
import { MAX_PORT } from '../options/listener-options.js';
import type { BrokerMetrics } from '../metrics/metrics.js';
import type { NodeHost } from './node-host.js';
import type { ResolvedOptions } from '../options/options.js';
import type { FaultReply } from '../../broker/faults/fault-messages.js';
import type { BrokerSetting } from '../../broker/apis/shared/broker-configs.js';

/** The limit for the messages that one broker keeps in memory. */
const MAX_BYTES_IN_MEMORY = 1024 ** 3;

export interface RunningBrokersOptions extends Pick<BrokerHostOptions, 'connectRegistry'> {
  readonly system: ActorSystem;
  readonly nodes: ReadonlyMap<number, NodeHost>;
  readonly clusterId: string;
  readonly options: ResolvedOptions;
  readonly store: MetadataStore;
  readonly lock: HeldLock | null;
  readonly found: (finding: Finding) => void;
}

export interface LogRange {
  readonly start: number;
  readonly committed: number;
  readonly written: number;
}

export class RunningBrokers {
  readonly #hosts = new Map<number, BrokerHost>();
  /** By the id of each broker, its index among the plans. */
  readonly #plans = new Map<number, { readonly index: number; readonly plan: BrokerPlan }>();
  readonly #links = new BrokerLinks();
  readonly #findings = new Findings();
  readonly #reasons = new GivenReasons();
  readonly advisor = new Advisor(this.#findings);
  readonly disturbances = new ClientDisturbances(() => [...this.#hosts.values()]);
  /** The starts and stops in progress. */
  readonly #transitions = new Set<Promise<unknown>>();
  readonly #uses = new ClientUses();
  #cleared = NOTHING_CLEARED;
  #hasHadClients = false;
  #changed: ChangedTopicDefaults = { kind: 'topicDefaults', index: -1, values: {} };
  readonly #options: RunningBrokersOptions;

  constructor(options: RunningBrokersOptions) {
    this.#options = options;
    this.#findings.onNew = options.found;
    for (const [index, plan] of options.options.brokers.initial.entries()) this.#create(index, plan);
  }

  get ids(): readonly number[] {
    return [...this.#hosts.keys()].sort((a, b) => a - b);
  }

  get servingIds(): readonly number[] {
    return this.ids.filter((id) => this.#hostOf(id).isServing);
  }

  get addresses(): string[] {
    return this.ids.flatMap((id) => this.#hosts.get(id)?.address ?? []);
  }

  /** Undefined unless a certificate was made for the brokers. */
  get caCertificate(): string | undefined {
    return this.#options.options.brokers.plans.madeCa;
  }

  /** The defaults of topics that hold on all brokers, and which of them clients have set. */
  get topicDefaults(): Pick<TopicDefaults, 'settings' | 'changed'> {
    this.#drainNotices();
    const { values } = this.#changed;
    const changed = Object.keys(values).sort();
    const settings = { ...this.#options.options.brokers.settings.topicDefaults, ...values };
    return { settings, ...(changed.length > 0 && { changed }) };
  }

  /** Starts their threads, while the nodes elect a leader. */
  async start(): Promise<void> {
    await Promise.all(this.#each((host) => host.start()));
  }

  /** The start of the cluster has a deadline of its own. */
  async register(): Promise<void> {
    await Promise.all(this.#each((host) => host.register(MAX_DELAY_MS)));
  }

  /** A new life of this node has started. */
  attachNode(node: NodeHost): void {
    for (const host of this.#hosts.values()) host.attachNode(node);
  }

  /** A schema registry has started. */
  attachRegistry(): void {
    for (const host of this.#hosts.values()) host.attachRegistry();
  }

  /** Lines for the status, sorted by broker. */
  async problems(): Promise<string[]> {
    return (await Promise.all(this.ids.map((id) => this.#hostOf(id).problems()))).flat();
  }

  /** One of the schema registry, which reports each rule once for a subject. */
  addFinding({ rule, subject, message }: Omit<Finding, 'clientId'> & { readonly subject: string }): void {
    this.#findings.add(rule, null, () => message, subject);
  }

  findings(): Finding[] {
    this.#drainNotices();
    this.advisor.conclude();
    return this.#findings.list();
  }

  hasHadClients(): boolean {
    this.#drainNotices();
    return this.#hasHadClients;
  }

  givenReasons(): GivenReasons {
    this.#drainNotices();
    return this.#reasons;
  }

  /** Of the open connections, and on request of the closed ones too. What a silent broker knows is missing. */
  async activity(withClosed = false): Promise<Activity> {
    const all = (await Promise.all(this.#each((host) => host.ask('activity', [withClosed], [])))).flat();
    return {
      connections: all.flatMap(({ connections }) => connections),
      lateStarts: all.flatMap(({ lateStarts }) => lateStarts),
      written: all.reduce((sum, { written }) => sum + written, 0),
    };
  }

  clientUses(): ClientUses {
    this.#drainNotices();
    return this.#uses;
  }

  async clients(): Promise<ClientInfo[]> {
    return listClients((await Promise.all(this.#each((host) => host.ask('clients', [], [])))).flat());
  }

  async acls(): Promise<AccessControl> {
    const { authorization } = this.#options.options.brokers.settings;
    return {
      isEnabled: authorization !== null,
      superUsers: [...(authorization?.superUsers ?? [])],
      allowsEveryoneIfNoAclFound: authorization?.isOpen ?? true,
      acls: authorization === null ? [] : await this.#anyServing().demand('acls', []),
    };
  }

  #anyServing(): BrokerHost {
    const [id] = this.servingIds;
    if (id === undefined) throw new ClusterError('BrokerNotFound', 'no broker is running; restart or resume one');
    return this.#hostOf(id);
  }

  add(given?: AddedBroker): Promise<BrokerHandle> {
    return this.#track(this.#add(given));
  }

  async #add(given?: AddedBroker): Promise<BrokerHandle> {
    const options = readOptions(given, ['id', 'port', 'rack']);
    const rack = textOption(options['rack'], 'rack');
    const {
      store,
      options: { proposalTimeoutMs },
    } = this.#options;
    const known = (await patiently(proposalTimeoutMs, (timeoutMs) => store.listBrokers({ timeoutMs }))).map(
      ({ id }) => id,
    );
    const { plans } = this.#options.options.brokers;
    const nextId = Math.max(plans.at(0).id - 1, ...known, ...this.#hosts.keys()) + 1;
    const id = integer(options['id'], 'id', nextId, [1, MAX_BROKER_ID]);
    const port = options['port'] === undefined ? undefined : integer(options['port'], 'port', 0, [0, MAX_PORT]);
    if (this.#hosts.has(id)) throw new ClusterError('BrokerExists', `broker ${id} already runs here`);
    if (this.#hosts.size >= MAX_RUNNING_BROKERS) {
      throw invalid(`at most ${MAX_RUNNING_BROKERS} brokers run in one process`);
    }
    const others = [...this.#plans.values()];
    const index = plans.indexFor(
      id,
      others.map((other) => other.index),
    );
    const plan = plans.at(index, port);
    plans.check([...others.map((other) => other.plan), plan]);
    const host = this.#create(index, { ...plan, id, rack: rack ?? plan.rack });
    try {
      await host.launch();
    } catch (error) {
      this.#hosts.delete(id);
      this.#plans.delete(id);
      await host.kill();
      throw error;
    }
    return this.handle(id);
  }

  /** Resolves once all that serve know the metadata up to this index. */
  async reach(index: number): Promise<void> {
    await this.#demandOfServing('reach', [index]);
  }

  /** Resolves once all that serve have cleaned their logs, with the metadata of this index. */
  async cleanUp(index: number, topic: string | null, deadline: Deadline): Promise<void> {
    await endsBy(this.#demandOfServing('cleanUp', [index, topic], MAX_DELAY_MS), deadline);
  }

  /** A broker that is ended or paused during the call learns what it has missed when it comes back. */
  async #demandOfServing<Asked extends Question>(
    question: Asked,
    parameters: Parameters<BrokerQuestions[Asked]>,
    timeoutMs?: number,
  ): Promise<void> {
    const demand = (host: BrokerHost): Promise<unknown> =>
      host.demand(question, parameters, timeoutMs).catch((error: unknown) => {
        if (host.isServing) throw error;
      });
    await Promise.all(this.servingIds.map((id) => demand(this.#hostOf(id))));
  }

  /** Sorted by id. */
  async metrics(): Promise<BrokerMetrics[]> {
    const all = await Promise.all(this.#each((host) => host.metrics()));
    return all.sort((one, other) => one.broker - other.broker);
  }

  /** The end of each partition's committed messages. Null if no broker in this process leads the partition. */
  async endOffsets(partitions: readonly LogEnd[]): Promise<(number | null)[]> {
    const all = await Promise.all(this.#each((host) => host.ask('endOffsets', [partitions], [])));
    return partitions.map((_, index) => {
      // A broker that has not learned of the next leader yet may still report an older end.
      const known = all.map((ends) => ends[index] ?? -1);
      const end = Math.max(-1, ...known);
      return end === -1 ? null : end;
    });
  }

  /** Null for a partition whose leader does not know its committed messages, or does not run here. */
  async ranges(partitions: readonly NamedPartition[]): Promise<(LogRange | null)[]> {
    const sides = partitions.flatMap(({ topic, partition }): LogEnd[] => [
      { topic, partition, side: 'start' },
      { topic, partition },
      { topic, partition, side: 'written' },
    ]);
    const offsets = await this.endOffsets(sides);
    return partitions.map((_, index) => {
      const [start = null, committed = null, written = null] = offsets.slice(3 * index, 3 * index + 3);
      return start === null || committed === null || written === null ? null : { start, committed, written };
    });
  }

  /** The highest end that any replica has. */
  async logEnds(): Promise<LogEnds> {
    const highest = new Map<string, number>();
    for (const ends of await Promise.all(this.#each((host) => host.ask('logEnds', [], []))))
      for (const [key, end] of ends) highest.set(key, Math.max(end, highest.get(key) ?? 0));
    return highest;
  }

  /** For each partition, what the replica with the most messages has. */
  async writtenSince(ends: LogEnds): Promise<Written[]> {
    const all = (await Promise.all(this.#each((host) => host.ask('writtenSince', [ends], [])))).flat();
    const totalOf = ({ messages, aborted, undecided }: Written): number => messages + aborted + undecided;
    all.sort((one, other) => totalOf(one) - totalOf(other) || other.undecided - one.undecided);
    return [...new Map(all.map((each) => [partitionId(each.topic, each.partition), each])).values()];
  }

  /** The leader records when the replicas of the partition receive new messages. */
  async recordCopies(topicPartition: NamedPartition): Promise<void> {
    await Promise.all(this.#each((host) => host.ask('recordCopies', [topicPartition], null)));
  }

  /** Null: the leader has changed meanwhile. */
  async describeCopies(topicPartition: NamedPartition, offset: number): Promise<CopiedMessage | null> {
    const reported = await Promise.all(
      this.#each((host) => host.ask('describeCopies', [topicPartition, offset], null)),
    );
    return reported.find((copies) => copies !== null) ?? null;
  }

  /** Asks a broker as a Kafka client would. `id` null: any that serves clients. */
  async exchange(id: number | null, request: Uint8Array): Promise<Uint8Array> {
    const host = id === null ? this.#each((each) => each).find(({ isServing }) => isServing) : this.#hosts.get(id);
    if (host === undefined) throw new ClusterError('BrokerNotFound', 'no broker runs here');
    return host.exchange(request);
  }

  link(a: number, b: number): BrokerLinkHandle {
    return this.#links.handle(this.#hostOf(a), this.#hostOf(b));
  }

  async healLinks(): Promise<void> {
    await Promise.all(this.#links.faulty().map(([a, b]) => this.link(a, b).heal()));
  }

  handle(id: number): BrokerHandle {
    const host = this.#hostOf(id);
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
      kill: () => fault(this.#track(host.kill())),
      stop: () => fault(this.#track(host.stop())),
      restart: (options) => this.#restart(host, options),
      metrics: () => host.metrics(),
      settings: () => this.#settingsOf(host),
      pause: () => fault(host.pause()),
      resume() {
        host.resume();
        return Promise.resolve();
      },
    };
  }

  /** Any broker knows those of the others. */
  async #settingsOf(host: BrokerHost): Promise<BrokerSetting[]> {
    const settings = await (host.isServing ? host : this.#anyServing()).demand('settings', [host.id]);
    if (settings === null) throw new ClusterError('BrokerNotFound', `broker ${host.id} is not registered`);
    return settings;
  }

  /** Brings every broker back, empties the metadata, and waits until all brokers know that. Needs a quorum. */
  async reset(baseline?: MetadataBaseline): Promise<void> {
    const broken = await this.#endFaults();
    if (broken.length > 0) {
      const running = [...this.#hosts.values()].filter((host) => !broken.includes(host));
      await Promise.all(running.map((host) => prepareReset(host, true)));
      // Without the old topics a broker starts at once, whatever state its files were in.
      await this.#resetMetadata(baseline);
      await Promise.all(broken.map((host) => this.#track(this.#replace(host, true))));
    }
    await Promise.all(this.#each((host) => prepareReset(host, true)));
    const { index } = await this.#resetMetadata(baseline);
    await Promise.all(this.#each((host) => host.demand('completeReset', [index])));
    this.#resetFindings();
  }

  /** Brings every broker back with its messages. Needs a quorum. Returns whether one had to be started. */
  async revive(): Promise<boolean> {
    const broken = await this.#endFaults();
    await Promise.all(broken.map((host) => this.#track(this.#replace(host, false))));
    await Promise.all(this.#each((host) => prepareReset(host, false)));
    return broken.length > 0;
  }

  /** Deletes the messages before these ends on every replica. */
  async clear(cleared: ClearedOffsets): Promise<void> {
    this.#cleared = cleared;
    const clear = async (host: BrokerHost): Promise<void> => {
      if (await host.demand('clear', [cleared])) return;
      throw new ClusterError('StorageFailed', `broker ${host.id} cannot delete its messages; see status()`);
    };
    await Promise.all(this.#each(clear));
    this.#resetFindings();
  }

  /** Returns the brokers that need a new life. */
  async #endFaults(): Promise<BrokerHost[]> {
    this.disturbances.end();
    for (const host of this.#hosts.values()) host.resume();
    await Promise.allSettled(this.#transitions);
    const hosts = [...this.#hosts.values()];
    const records = new Map((await this.#options.store.listBrokers()).map((record) => [record.id, record]));
    const restored = await Promise.all(hosts.map((host) => host.restoreRegistration(records.get(host.id))));
    return hosts.filter((_, index) => restored[index] !== true);
  }

  async #replace(host: BrokerHost, wipe: boolean): Promise<void> {
    await host.kill();
    await this.#restart(host, { wipe });
  }

  #resetFindings(): void {
    this.#drainNotices();
    this.#findings.reset();
    this.#reasons.reset();
    this.advisor.reset();
  }

  /**
   * A broker that is only a record would get replicas of the next topics, which no client could reach. Where no broker
   * runs, the records are the members of the cluster, and stay.
   */
  #resetMetadata(baseline?: MetadataBaseline): Promise<{ index: number }> {
    const data = this.#hosts.size === 0 ? {} : { brokers: this.ids.map((brokerId) => ({ brokerId })) };
    return this.#options.store.propose({ type: 'reset_metadata', data: { ...data, ...(baseline && { baseline }) } });
  }

  #track<Result>(transition: Promise<Result>): Promise<Result> {
    this.#transitions.add(transition);
    return transition.finally(() => this.#transitions.delete(transition));
  }

  async #restart(host: BrokerHost, options?: Wait & { wipe?: boolean }): Promise<void> {
    const { id } = host;
    const deadline = callerDeadline(options, stepMs(this.#options.options.files), `restart of broker ${id}`, ['wipe']);
    const isWiped = readFlag(options, 'wipe');
    if (host.isRunning) throw invalid(`broker ${id} is running; kill or stop it first`);
    if (isWiped) this.#wipe(host);
    await endsBy(this.#track(host.launch()), deadline);
  }

  /** The offsets of a partition may begin again, and commits below a cleared end are then right. */
  #wipe(host: BrokerHost): void {
    host.wipe();
    if (this.#cleared.groups.size === 0) return;
    this.#cleared = { ends: this.#cleared.ends, groups: new Set() };
    for (const each of this.#hosts.values()) each.shareCleared();
  }

  #hostOf(id: number): BrokerHost {
    const host = this.#hosts.get(id);
    if (host !== undefined) return host;
    const advice = this.#hosts.size === 0 ? 'start the cluster with the option brokers, or add one' : 'see brokerIds';
    throw new ClusterError('BrokerNotFound', `no broker ${String(id)} runs here: ${advice}`);
  }

  #drainNotices(): void {
    for (const host of this.#hosts.values()) host.drainNotices();
  }

  #onNotice(notice: BrokerNotice, reply: (reply: FaultReply) => void): void {
    switch (notice.kind) {
      case 'firstClient':
        this.#hasHadClients = true;
        return;
      case 'connected':
      case 'used':
      case 'closed':
      case 'disconnection':
        this.#uses.learn(notice);
        return;
      case 'finding':
        this.#findings.add(notice.finding.rule, notice.finding.clientId, () => notice.finding.message);
        return;
      case 'exemption':
        this.#findings.exempt(notice.rule, notice.clientId);
        return;
      case 'keys':
      case 'write':
      case 'generation':
        this.advisor.see(notice);
        return;
      case 'reason':
        this.#reasons.add(notice);
        return;
      case 'topicDefaults':
        if (notice.index >= this.#changed.index) this.#changed = notice;
        return;
      case 'asked':
      case 'firedFirst':
      case 'fired':
      case 'answered':
        this.disturbances.onNotice(notice, reply);
    }
  }

  #each<Result>(act: (host: BrokerHost) => Result): Result[] {
    return Array.from(this.#hosts.values(), act);
  }

  #create(index: number, plan: BrokerPlan): BrokerHost {
    const { id, rack, listeners, texts } = plan;
    const { system, nodes, clusterId, options, store, lock } = this.#options;
    const { settings } = options.brokers;
    const { files, brokerSessionTimeoutMs, proposalTimeoutMs } = options;
    const host = new BrokerHost({
      system,
      nodes,
      store,
      rack,
      callTimeoutMs: proposalTimeoutMs,
      others: () => this.#hosts.values(),
      disturbances: this.disturbances,
      cleared: () => this.#cleared,
      lost: () => this.#uses.loseBroker(id),
      onNotice: (notice, reply) => this.#onNotice(notice, reply),
      connectRegistry: this.#options.connectRegistry,
      faultsTo: (other) => this.#links.faultsBetween(id, other),
      config: {
        listeners,
        lock,
        proposalTimeoutMs,
        seed: (options.seed + id) >>> 0,
        memory: files === null ? createSharedMemory() : null,
        options: {
          clusterId,
          ...settings,
          givenTexts: { ...texts, ...settings.givenTexts },
          id,
          folder: files === null ? `broker-${id}` : join(files.dataDir, `broker-${id}`),
          heartbeatEveryMs: brokerSessionTimeoutMs / HEARTBEATS_PER_SESSION,
          maxLogBytes: files === null ? MAX_BYTES_IN_MEMORY : Number.POSITIVE_INFINITY,
        },
      },
    });
    this.#hosts.set(id, host);
    this.#plans.set(id, { index, plan });
    return host;
  }
}

async function prepareReset(host: BrokerHost, deletesTopics: boolean): Promise<void> {
  const isDrained = await host.demand('prepareReset', [deletesTopics]);
  if (!isDrained) throw new ClusterError('Timeout', `broker ${host.id} does not reach the metadata`);
}
