/**
 * One broker as the host sees it: its thread, and the memory in which its logs outlive that thread. The broker is
 * registered with its address, and fenced once its thread has ended.
 */
import { isDeepStrictEqual } from 'node:util';
import { MessageChannel, receiveMessageOnPort, type MessagePort } from 'node:worker_threads';
import { must } from '../../errors/assert.js';
import { addressText, advertisedText, type BrokerListener, type Endpoint } from '../../broker/endpoints.js';
import type { ClearedOffsets } from '../../broker/shortcuts/cleared-offsets.js';
import type {
  QueryResult,
  BrokerConfig,
  BrokerControl,
  BrokerNotice,
  BrokerQueries,
  Listener,
  QueryName,
} from '../../broker/control/host-messages.js';
import { wipeLogs } from '../../broker/log/checkpoints.js';
import type { ClientRequest } from '../../broker/faults/recorded-requests.js';
import type { Disturbance, FaultReply } from '../../broker/faults/fault-messages.js';
import type { MetadataStore } from '../../store/metadata-store.js';
import { MAX_DELAY_MS } from '../../store/start-options.js';
import { retryAfterStall } from '../../store/waiting.js';
import { ClusterError } from '../../errors/errors.js';
import { NO_RESOURCES, type BrokerInfo } from '../../metadata/model.js';
import { nextInstance, type Actor, type ActorSystem } from '../../runtime/actor-system.js';
import { endError } from '../../runtime/end-error.js';
import type { ActorEnd } from '../../runtime/task.js';
import { createNodeDisk } from '../../consensus/storage/node-disk.js';
import { createSharedDisk } from '../../consensus/storage/shared-disk.js';
import type { BrokerLinkFaults } from './broker-links.js';
import type { ClientDisturbances } from '../faults/client-disturbances.js';
import type { BrokerMetrics } from '../metrics/metrics.js';
import type { NodeHost } from './node-host.js';
import { randomUuid } from '../../random/random-uuid.js';

/** The longest delay that an unresponsive broker can cause. */
const RESPONSE_TIMEOUT_MS = 1_000;
/** The timeout of the host's Kafka requests. It is longer than any of them waits at a broker. */
const EXCHANGE_TIMEOUT_MS = 35_000;

/** Each run gets its own incarnation. */
type HostedBrokerConfig = Omit<BrokerConfig, 'options'> & {
  readonly options: Omit<BrokerConfig['options'], 'incarnationId'>;
};

export interface BrokerHostOptions {
  readonly system: ActorSystem;
  readonly nodes: ReadonlyMap<number, NodeHost>;
  readonly store: MetadataStore;
  readonly config: HostedBrokerConfig;
  readonly rack: string;
  readonly callTimeoutMs: number;
  /** The brokers to which a new incarnation must be connected. */
  readonly others: () => Iterable<BrokerHost>;
  /** Returns the broker's end of a new channel to the schema registry. Undefined: there is no registry. */
  readonly connectRegistry: (id: number) => MessagePort | undefined;
  readonly faultsTo: (id: number) => BrokerLinkFaults;
  readonly disturbances: Pick<ClientDisturbances, 'restore' | 'collect' | 'loseBroker'>;
  /** What the last `cluster.clear()` has deleted. */
  readonly cleared: () => ClearedOffsets;
  /** Called when an incarnation has ended, and its connections with it. */
  readonly lost: () => void;
  /** `reply` continues a request that a fault holds. */
  readonly onNotice: (notice: BrokerNotice, reply: (reply: FaultReply) => void) => void;
}

export class BrokerHost {
  readonly id: number;
  readonly #options: BrokerHostOptions;
  #actor: Actor<BrokerControl> | null = null;
  /** Carries the ports of nodes, the notices, and the replies about faults. It closes with the thread. */
  #channel: MessagePort | null = null;
  /** Once the broker has first started, these hold the ports that it actually bound. */
  #listeners: readonly Listener[];
  #endpoints: readonly Endpoint[] = [];
  #incarnationId = '';
  #logsId = '';
  #state: BrokerMetrics['state'] = 'stopped';
  /** Whether the broker accepts connections, and can be linked to other brokers. */
  #isReady = false;
  #isRegistered = false;
  /** 0 until this incarnation has registered. */
  #brokerEpoch = 0;
  #isLaunching = false;
  /** Whether the broker was paused since its registration was last restored. */
  #wasPaused = false;
  /** Whether the broker knows the metadata, and responds to clients. */
  #hasJoined = false;
  /** The problems that the broker last reported, or why it ended. */
  #problems: readonly string[] = [];
  /** Reject callbacks of the host's requests that have no response yet. */
  readonly #exchanges = new Set<(error: ClusterError) => void>();
  /** Another broker tried to connect while this one was paused. */
  #hasMissedLinks = false;
  /** The arguments that `disturb` received while the broker was paused. */
  #missedFaults: Parameters<BrokerQueries['disturb']> | null = null;
  /** Settles once the cluster knows that the previous incarnation has ended. */
  #fenced: Promise<void> = Promise.resolve();

  constructor(options: BrokerHostOptions) {
    this.id = options.config.options.id;
    this.#options = options;
    this.#listeners = options.config.listeners;
  }

  get address(): string {
    return advertisedText(
      must(
        this.#listeners.find(({ isMain }) => isMain),
        'a main listener',
      ),
    );
  }

  get listeners(): BrokerListener[] {
    return this.#listeners.map((listener) => {
      const { name, protocol, bound } = listener;
      return { name, protocol, address: advertisedText(listener), boundAddress: addressText(bound) };
    });
  }

  get isRunning(): boolean {
    return this.#actor !== null || this.#isLaunching;
  }

  get isServing(): boolean {
    return this.#hasJoined && this.#state === 'running';
  }

  /** Starts and registers the broker. If that fails, the broker is left stopped, so that it can be launched again. */
  async launch(): Promise<void> {
    this.#isLaunching = true;
    try {
      await this.start();
      await this.register(this.#options.callTimeoutMs);
    } catch (error) {
      if (this.#actor !== null) {
        await this.#actor.kill();
        this.#state = 'failed';
        this.#problems = [`it could not start: ${(error as Error).message}`];
      }
      throw error;
    } finally {
      this.#isLaunching = false;
    }
  }

  /** Starts the thread, which then accepts connections. `register` makes it a broker of the cluster. */
  async start(): Promise<void> {
    const { system, nodes, config } = this.#options;
    await this.#fenced; // otherwise the end of the previous life would fence this one
    this.#incarnationId = randomUuid();
    const options = { ...config.options, incarnationId: this.#incarnationId };
    const channel = new MessageChannel();
    const actor = system.spawn<BrokerControl>({
      kind: 'broker',
      instanceId: nextInstance(),
      labels: { broker: this.id },
      config: { ...config, options, listeners: this.#listeners } satisfies BrokerConfig,
      ports: { host: channel.port2 },
    });
    this.#actor = actor;
    this.#state = 'running';
    this.#problems = [];
    this.#brokerEpoch = 0;
    this.#channel = channel.port1;
    for (const node of nodes.values()) this.attachNode(node);
    channel.port1.on('message', (message: BrokerNotice) => this.#onNotice(channel.port1, message));
    system.hold(channel.port1);
    const silent = new Promise<void>((resolve) => {
      channel.port1.once('close', resolve);
    });
    void actor.ended.then((end) => {
      channel.port1.close();
      this.#actor = null;
      this.#state = end.kind === 'crashed' ? 'failed' : end.kind;
      this.#problems = [describeEnd(end)];
    });
    this.#fenced = silent.then(() => this.#fence(actor.instanceId));
    const { endpoints, logsId } = await actor.call('hello', [], MAX_DELAY_MS).catch(async () => {
      throw endError(`broker ${this.id}`, await actor.ended);
    });
    this.#endpoints = endpoints;
    this.#listeners = this.#listeners.map((listener, index) => ({ ...listener, ...endpoints[index] }));
    this.#logsId = logsId;
    this.#isReady = this.#channel === channel.port1;
    this.shareCleared();
    await this.#options.disturbances.restore(this);
    this.#connectAll();
  }

  /** Gives the thread its own ports to this node's current incarnation. */
  attachNode(node: NodeHost): void {
    if (this.#actor === null || this.#channel === null) return;
    const ports = node.attachBroker(this.#actor.instanceId);
    if (ports !== null) this.#channel.postMessage(ports, [ports.nodePort, ports.storePort]);
  }

  /**
   * Registers the broker. Only this process runs it, so the new incarnation takes over any earlier registration in the
   * metadata.
   */
  async register(limitMs: number): Promise<void> {
    const { store, rack } = this.#options;
    const { id, address: addr } = this;
    const incarnationId = this.#incarnationId;
    const logsId = this.#logsId;
    const actor = this.#running();
    const ended = async (): Promise<never> => {
      throw endError(`broker ${id}`, await actor.ended);
    };
    if (!this.#isReady) await ended();
    this.#isRegistered = true;
    const broker = { id, addr, rack, incarnationId, logsId, takesOver: true };
    const { brokerEpoch } = await retryAfterStall(limitMs, (timeoutMs) => store.registerBroker(broker, { timeoutMs }));
    this.#brokerEpoch = brokerEpoch;
    // The broker first reads its messages, which can take minutes after a crash. The start has its own deadline.
    await actor.call('register', [brokerEpoch], MAX_DELAY_MS).catch(ended);
    this.#hasJoined = this.#isReady;
    this.attachRegistry();
  }

  /** Connects the broker to the schema registry. A paused broker takes the port when it resumes. */
  attachRegistry(): void {
    const port = this.#hasJoined ? this.#options.connectRegistry(this.id) : undefined;
    if (port !== undefined) this.#actor?.call('attachRegistry', [port], MAX_DELAY_MS).catch(() => port.close());
  }

  /** Deletes the messages, so that the next incarnation starts empty. */
  wipe(): void {
    const { memory, lock, options } = this.#options.config;
    const disk = memory === null ? createNodeDisk({ lock: must(lock, 'a lock') }) : createSharedDisk(memory);
    wipeLogs(disk, options.folder);
  }

  /** Undoes changes to the broker's metadata record. Returns false if that requires a restart. */
  async restoreRegistration(record: BrokerInfo | undefined): Promise<boolean> {
    if (!this.isServing) return false;
    const { store, rack } = this.#options;
    const wasPaused = this.#wasPaused;
    this.#wasPaused = false;
    if (!wasPaused && record !== undefined && this.#isRegisteredAs(record)) return true;
    try {
      await Promise.all([
        // Renew the broker's session, which may be about to expire after a pause.
        store.heartbeat({ brokerId: this.id, brokerEpoch: this.#brokerEpoch, resources: NO_RESOURCES }),
        store.updateBroker(this.id, { addr: this.address, rack, status: 'alive', resources: NO_RESOURCES }),
      ]);
      return true;
    } catch (error) {
      if (error instanceof ClusterError && ['BrokerNotFound', 'StaleEpoch'].includes(error.code)) return false;
      throw error;
    }
  }

  #isRegisteredAs({ status, brokerEpoch, addr, rack, resources }: BrokerInfo): boolean {
    const isAlive = status === 'alive' && brokerEpoch === this.#brokerEpoch;
    return (
      isAlive && addr === this.address && rack === this.#options.rack && isDeepStrictEqual(resources, NO_RESOURCES)
    );
  }

  /**
   * Calls the broker. Resolves with `fallback` if it is not serving clients, or does not respond in time. The broker
   * catches up on missed changes when it comes back.
   */
  async ask<Asked extends QueryName, Fallback>(
    query: Asked,
    parameters: Parameters<BrokerQueries[Asked]>,
    fallback: Fallback,
    timeoutMs = RESPONSE_TIMEOUT_MS,
  ): Promise<QueryResult<Asked> | Fallback> {
    return this.isServing ? this.demand(query, parameters, timeoutMs).catch(() => fallback) : fallback;
  }

  /** Calls the broker, and rejects if it does not respond. A paused broker responds when it resumes. */
  async demand<Asked extends QueryName>(
    query: Asked,
    parameters: Parameters<BrokerQueries[Asked]>,
    timeoutMs = this.#options.callTimeoutMs,
  ): Promise<QueryResult<Asked>> {
    return (await this.#running().call('ask', [query, parameters], timeoutMs)) as QueryResult<Asked>;
  }

  /**
   * Sends the offsets of the last clear to the broker. A paused broker gets them when it resumes, and a stopped one
   * when it starts.
   */
  shareCleared(): void {
    this.demand('applyCleared', [this.#options.cleared()], MAX_DELAY_MS).catch(() => undefined);
  }

  /** The broker's problems, as lines for the status. If it does not respond, its last known problems are returned. */
  async problems(): Promise<string[]> {
    const reported = await this.ask('problems', [], null);
    if (reported !== null && this.isServing) this.#problems = reported;
    return this.#problems.map((problem) => `broker ${this.id}: ${problem}`);
  }

  /** Handles the notices that are still queued on the port. */
  drainNotices(): void {
    while (this.#channel !== null) {
      const received = receiveMessageOnPort(this.#channel);
      if (received === undefined) return;
      this.#onNotice(this.#channel, received.message as BrokerNotice);
    }
  }

  #onNotice(channel: MessagePort, notice: BrokerNotice): void {
    this.#options.onNotice(notice, (reply) => channel.postMessage(reply));
  }

  /** Like kill -9. */
  async kill(): Promise<void> {
    await this.#options.disturbances.collect(this, true);
    await this.#actor?.kill();
    await this.#fenced;
  }

  async stop(): Promise<void> {
    const actor = this.#actor;
    if (actor === null) return;
    await this.#options.store.updateBroker(this.id, { status: 'draining' });
    await this.#options.disturbances.collect(this, true);
    await actor.stop(this.#options.callTimeoutMs);
    await this.#fenced;
  }

  /**
   * Fences the broker once its port has closed, for whatever reason. Other brokers must not take over earlier, since
   * the thread could still acknowledge writes. There is no need to wait for the thread's exit: it runs no code while it
   * releases its memory. If the whole cluster is ending, the call fails and is ignored.
   */
  async #fence(instanceId: number): Promise<void> {
    const { nodes, store } = this.#options;
    this.#channel = null;
    this.#isReady = false;
    this.#hasJoined = false;
    this.#options.disturbances.loseBroker(this.id);
    this.#options.lost();
    // A heartbeat that is handled after the fencing would unfence the broker.
    for (const node of nodes.values()) node.detachBroker(instanceId);
    // A thread that never registered must not remove the broker from its ISRs.
    if (!this.#isRegistered) return;
    this.#isRegistered = false;
    try {
      await store.updateBroker(this.id, { status: 'unreachable' });
      // If the broker was already fenced, the controller may be about to unfence it. This heartbeat waits for that
      // step.
      const { fenced } = await store.heartbeat({
        brokerId: this.id,
        brokerEpoch: this.#brokerEpoch,
        shuttingDown: true,
      });
      if (!fenced) await store.updateBroker(this.id, { status: 'unreachable' });
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
    }
  }

  async pause(): Promise<void> {
    const actor = this.#running();
    this.#state = 'paused';
    this.#wasPaused = true;
    // Another broker may be able to respond.
    for (const reject of this.#exchanges) reject(new ClusterError('Timeout', `Broker ${this.id} is paused.`));
    await actor.pause(this.#options.callTimeoutMs);
  }

  resume(): void {
    if (this.#actor === null) return;
    this.#state = 'running';
    this.#actor.resume();
    if (this.#hasMissedLinks) this.#connectAll();
    if (this.#missedFaults !== null) this.disturb(...this.#missedFaults).catch(() => undefined);
  }

  async metrics(): Promise<BrokerMetrics> {
    const counts = await this.#answering()
      ?.call('metrics', [], RESPONSE_TIMEOUT_MS)
      .catch(() => null);
    return { broker: this.id, address: this.address, state: this.#state, counts: counts ?? null };
  }

  /** Asks the broker as a Kafka client would, but inside the process. Rejects if the broker does not answer. */
  async exchange(request: Uint8Array): Promise<Uint8Array> {
    if (!this.isServing) throw new ClusterError('Stopped', `Broker ${this.id} is not serving clients right now.`);
    return new Promise((resolve, reject) => {
      this.#exchanges.add(reject);
      void this.demand('exchange', [request], EXCHANGE_TIMEOUT_MS)
        .then(resolve, reject)
        .finally(() => this.#exchanges.delete(reject));
    });
  }

  async disturb(disturbances: readonly Disturbance[], isRecording: boolean): Promise<void> {
    this.#missedFaults = this.#state === 'paused' ? [disturbances, isRecording] : null;
    if (this.#answering() === null) return;
    await this.demand('disturb', [disturbances, isRecording]).catch((error: unknown) => {
      if (this.isServing) throw error;
    });
  }

  takeRecord(isLast: boolean): Promise<readonly ClientRequest[]> {
    return this.ask('takeRecord', [isLast], [], this.#options.callTimeoutMs);
  }

  /** The broker's actor, or null while it cannot respond to calls. */
  #answering(): Actor<BrokerControl> | null {
    return this.#state === 'running' ? this.#actor : null;
  }

  #running(): Actor<BrokerControl> {
    if (this.#actor === null) throw new ClusterError('Stopped', `Broker ${this.id} is stopped.`);
    return this.#actor;
  }

  #connectAll(): void {
    this.#hasMissedLinks = false;
    for (const other of this.#options.others()) if (other !== this) void this.connect(other);
  }

  /** Replaces the link to `other`, and applies its current faults. Does nothing until both brokers are ready. */
  async connect(other: BrokerHost): Promise<void> {
    if (!this.#isReady || !other.#isReady) return;
    const { isCut, delayMs } = this.#options.faultsTo(other.id);
    const { port1, port2 } = isCut ? { port1: null, port2: null } : new MessageChannel();
    await Promise.all([this.#attach(other, port1, delayMs), other.#attach(this, port2, delayMs)]);
  }

  async #attach(other: BrokerHost, port: MessagePort | null, delayMs: number): Promise<void> {
    const actor = this.#answering();
    if (actor === null) this.#hasMissedLinks = true;
    const attached = await actor
      ?.call('attachBroker', [other.id, port, delayMs, other.#endpoints], this.#options.callTimeoutMs)
      .then(
        () => true,
        () => false,
      );
    if (attached !== true) port?.close();
  }
}

function describeEnd(end: ActorEnd): string {
  if (end.kind === 'failed') return `it ended with ${end.error.code}: ${end.error.message}`;
  return end.kind === 'crashed' ? `it crashed: ${end.message}` : `it was ${end.kind}`;
}
