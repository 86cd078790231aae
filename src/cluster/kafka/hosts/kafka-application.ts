/** Kafka in the host of a Raft cluster: its metadata, the brokers, the schema registry and the isolation of tests. */
import { ReservedPorts } from '../../../base/platform/reserved-ports.ts';
import type { StartDeadline } from '../../../consensus/client/waiting.ts';
import type { HeldLock } from '../../../consensus/storage/lock-file.ts';
import { OffsetVersions } from '../../../metadata/groups/offset-versions.ts';
import { MetadataCalls } from '../../../metadata/store/metadata-calls.ts';
import { createHostStore } from '../../../metadata/store/routed-store.ts';
import type { ActorSystem } from '../../../runtime/actor-system.ts';
import type { ClusterActors } from '../../hosts/cluster-actors.ts';
import type { ClusterHost } from '../../hosts/cluster-host.ts';
import type { Application, ApplicationStatus, StartSteps } from '../../hosts/application.ts';
import type { NodeHost } from '../../hosts/node-host.ts';
import { STATUS_TIMEOUT_MS } from '../../metrics/gather.ts';
import type { ClusterStatus } from '../../status.ts';
import { findBrokerProblems } from '../broker-health.ts';
import { IsolationState } from '../isolation/isolation-state.ts';
import type { ResolvedKafkaOptions } from '../options/kafka-options.ts';
import type { KafkaActors } from './kafka-actors.ts';
import { RegistryHost } from './registry-host.ts';
import { RunningBrokers } from './running-brokers.ts';
import { storeStaticSettings } from './static-settings.ts';
import type { RouterOptions } from '../../../consensus/client/router.ts';
import { refuseMalformed } from '../../../metadata/apply.ts';
import type { MetadataHealth } from '../../../metadata/queries/health.ts';
import { createMetadataRouter, type MetadataRouter } from '../../../metadata/store/metadata-router.ts';
import { createRandom } from '../../../base/random/random.ts';

export type KafkaHost = ClusterHost<KafkaApplication>;

export class KafkaApplication implements Application {
  readonly router: MetadataRouter;
  readonly isComparable = true;
  readonly mayBeBusy = false;
  readonly options: ResolvedKafkaOptions;
  readonly brokers: RunningBrokers;
  readonly registry: RegistryHost;
  readonly isolation: IsolationState;
  readonly storeConfig: Application['storeConfig'];
  readonly #host: ClusterHost;
  readonly #reservedPorts = new ReservedPorts();
  /** The ended brokers that had no registration at this log index. Each status updates it. */
  readonly #unregistered: { index: number; ids: readonly number[] } = { index: 0, ids: [] };

  constructor(host: ClusterHost, router: RouterOptions, options: ResolvedKafkaOptions, lock: HeldLock | null) {
    const system = host.system as ActorSystem<ClusterActors & KafkaActors>;
    this.router = createMetadataRouter({ ...router, random: createRandom(options.seed), refuseMalformed });
    const store = createHostStore(this.router);
    const offsetVersions = new OffsetVersions().memory;
    this.#host = host;
    this.options = options;
    const { brokerSessionTimeoutMs } = options;
    this.storeConfig = { brokerSessionTimeoutMs, initialBrokerIds: options.brokers.initialIds, offsetVersions };
    this.registry = new RegistryHost(system, options, this.#reservedPorts, {
      attachRegistry: () => this.brokers.attachRegistry(),
      addFinding: (finding) => this.brokers.addFinding({ ...finding, clientId: null }),
      announce: () => host.changes.announce(),
      getPartition: (topic, partition) => store.getPartition(topic, partition),
    });
    this.isolation = new IsolationState(store);
    this.brokers = new RunningBrokers({
      system,
      nodes: host.nodes,
      clusterId: host.clusterId,
      options,
      store,
      offsetVersions,
      lock,
      reservedPorts: this.#reservedPorts,
      connectRegistry: (id) => this.registry.connect(id),
      found: (finding) => host.events.emit('finding', { ...finding }),
    });
  }

  /** Spawns the threads, which load while the nodes start. */
  start(isNew: boolean, deadline: StartDeadline): StartSteps {
    const listening = this.brokers.start();
    listening.catch(() => undefined); // awaited below, if the start gets that far
    const { schemaRegistry } = this.options;
    const openRegistry = schemaRegistry === null ? null : this.registry.spawn(schemaRegistry);
    const open = async (): Promise<void> => {
      await storeStaticSettings(this.options, this.router, isNew);
      await listening;
      deadline.advance('the brokers to read their messages');
      await this.brokers.register();
      deadline.advance('the schema registry to read its topic');
      await openRegistry?.(() => deadline.advance('the schema registry to load its folder'));
    };
    return { open };
  }

  nodeStarted(node: NodeHost): void {
    this.brokers.attachNode(node);
  }

  async endFaults(): Promise<void> {
    await this.registry.endFaults();
  }

  async healLinks(): Promise<void> {
    await this.brokers.healLinks();
  }

  async status(nodes: Promise<ClusterStatus['nodes']>, withMetadata: boolean): Promise<ApplicationStatus> {
    const [metadata, brokers, ofBrokers] = await Promise.all([
      withMetadata ? this.#metadataHealth() : null,
      nodes.then((statuses) => this.#listBrokers(statuses, withMetadata)),
      withMetadata ? this.brokers.problems() : [],
    ]);
    const brokerProblems = [...ofBrokers, ...this.registry.problems];
    return {
      metadata,
      ...(brokerProblems.length > 0 && { brokerProblems }),
      ...(brokers.started.length > 0 && { brokers }),
    };
  }

  brokerCheck(): (status: ClusterStatus) => string[] {
    return (status) => findBrokerProblems(status).map(({ detail }) => detail);
  }

  async metrics(withMetadata: boolean): ReturnType<Application['metrics']> {
    const [brokers, metadata] = await Promise.all([
      this.brokers.metrics(),
      withMetadata ? this.#metadataHealth() : null,
    ]);
    return { brokers, metadata };
  }

  close(): void {
    this.#reservedPorts.close();
  }

  /** Asks the leader, unless it is known to be unresponsive. If it ends in the meantime, any other node is asked. */
  async #metadataHealth(): Promise<MetadataHealth | null> {
    const leader = this.router.leader();
    if (leader === null || this.#host.nodes.get(leader.id)?.paused === true) return null;
    const defaultMinIsr = Number(this.brokers.topicDefaults.settings['min.insync.replicas'] ?? 1);
    return this.#readLocally(null, 'health', { defaultMinIsr });
  }

  /** Null if the node does not respond in time. */
  #readLocally<Value>(node: number | null, type: 'health' | 'list_brokers', fields = {}): Promise<Value | null> {
    const options = { consistency: 'local', timeoutMs: STATUS_TIMEOUT_MS };
    return new MetadataCalls(this.router, node).read<Value>(type, () => fields, options).catch(() => null);
  }

  /**
   * A broker that has ended and was unregistered has left the cluster, so it is not missed. The most advanced node
   * knows that even without a leader, and the last response counts while no such node runs.
   */
  async #listBrokers(
    nodes: ClusterStatus['nodes'],
    withMetadata: boolean,
  ): Promise<NonNullable<ClusterStatus['brokers']>> {
    const unregistered = this.#unregistered;
    const { ids, servingIds: serving } = this.brokers;
    const ended = ids.filter((id) => !serving.includes(id));
    const [node] = nodes
      .filter(({ role, paused, appliedIndex }) => role !== 'stopped' && !paused && appliedIndex >= unregistered.index)
      .sort((one, other) => other.appliedIndex - one.appliedIndex);
    unregistered.ids = unregistered.ids.filter((id) => ended.includes(id));
    if (withMetadata && node !== undefined && ended.length > 0) {
      const records = await this.#readLocally<{ id: number }[]>(node.id, 'list_brokers');
      if (records !== null) {
        unregistered.index = node.appliedIndex;
        unregistered.ids = ended.filter((id) => !records.some((record) => record.id === id));
      }
    }
    return { started: ids.filter((id) => !unregistered.ids.includes(id)), serving };
  }
}
