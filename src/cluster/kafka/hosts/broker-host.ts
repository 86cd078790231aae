/**
 * One broker as the host sees it, across its incarnations: its addresses, the memory in which its logs outlive a
 * thread, and its links to the other brokers and the schema registry.
 */
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { must } from '../../../base/errors/assert.ts';
import type { ReservedPorts } from '../../../base/platform/reserved-ports.ts';
import { addressText, advertisedText, type BrokerListener } from '../../../kafka/broker/endpoints.ts';
import type { ClearedOffsets } from '../../../kafka/broker/shortcuts/cleared-offsets.ts';
import type { BrokerQueries, Listener } from '../../../kafka/broker/control/host-messages.ts';
import { wipeLogs } from '../../../kafka/broker/log/checkpoints.ts';
import type { ClientRequest } from '../../../kafka/broker/faults/recorded-requests.ts';
import type { Disturbance } from '../../../kafka/broker/faults/fault-messages.ts';
import { MAX_DELAY_MS } from '../../../consensus/client/start-options.ts';
import { ClusterError } from '../../../base/errors/errors.ts';
import type { BrokerInfo } from '../../../metadata/model.ts';
import { createSharedDisk } from '../../../consensus/storage/shared-disk.ts';
import type { BrokerLinkFaults } from './broker-links.ts';
import type { BrokerMetrics } from '../cluster.ts';
import { inFolderThread, valueOf } from '../../hosts/folder-work.ts';
import type { NodeHost } from '../../hosts/node-host.ts';
import { createRemote, type Remote } from '../../../runtime/remote.ts';
import { askIfServing, RESPONSE_TIMEOUT_MS } from './broker-calls.ts';
import { BrokerIncarnation, type IncarnationOptions } from './broker-incarnation.ts';

export interface BrokerHostOptions extends IncarnationOptions {
  /** The brokers to which a new incarnation must be connected. */
  readonly others: () => Iterable<BrokerHost>;
  /** Returns the broker's end of a new channel to the schema registry. Undefined: there is no registry. */
  readonly connectRegistry: (id: number) => MessagePort | undefined;
  readonly reservedPorts: ReservedPorts;
  readonly faultsTo: (id: number) => BrokerLinkFaults;
  /** What the last `cluster.clear()` has deleted. */
  readonly cleared: () => ClearedOffsets;
}

export class BrokerHost {
  readonly id: number;
  readonly #options: BrokerHostOptions;
  /** The deletion of the broker's files that precedes a start. */
  #wiping: { readonly done: Promise<void>; isCancelled: boolean } | null = null;
  /** The latest incarnation, which may have ended. */
  #latest: BrokerIncarnation | undefined;
  /** Once the broker has first started, these hold the ports that it actually bound. */
  #listeners: readonly Listener[];
  #isLaunching = false;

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
    return this.#live !== undefined || this.#isLaunching;
  }

  get isWiping(): boolean {
    return this.#wiping !== null;
  }

  get isServing(): boolean {
    return this.#latest?.state === 'running' && this.#latest.hasJoined;
  }

  /** Why its disk has ended the latest incarnation. Null if it has not. */
  get diskFailure(): string | null {
    return this.#latest?.diskFailure ?? null;
  }

  /** The incarnation that is running or paused. */
  get #live(): BrokerIncarnation | undefined {
    return this.#latest?.hasEnded === false ? this.#latest : undefined;
  }

  #running(): BrokerIncarnation {
    if (this.#live === undefined) throw this.#stoppedError();
    return this.#live;
  }

  #stoppedError(): ClusterError {
    return new ClusterError('Stopped', `Broker ${this.id} is stopped.`);
  }

  /** Starts and registers the broker. If that fails, the broker is left stopped, so that it can be launched again. */
  async launch(wipe = false): Promise<void> {
    this.#isLaunching = true;
    try {
      if (wipe) {
        const wiping = { done: this.#wipe().finally(() => (this.#wiping = null)), isCancelled: false };
        this.#wiping = wiping;
        await wiping.done;
        if (wiping.isCancelled) throw this.#stoppedError();
      }
      await this.start();
      await this.register(this.#options.callTimeoutMs);
    } catch (error) {
      await this.#live?.abortStart(error as Error);
      throw error;
    } finally {
      this.#isLaunching = false;
    }
  }

  /** Starts the thread, which then accepts connections. `register` makes it a broker of the cluster. */
  async start(): Promise<void> {
    // Otherwise the end of the previous incarnation would fence this one.
    await this.#latest?.fenced;
    // Only a restart leaves a producer time to commit. A reopened folder must be readable at once.
    const ofFirst = this.#latest === undefined && { abortDelayMs: 0, isFirstIncarnation: true };
    const options = { ...this.#options.config.options, ...ofFirst };
    const config = { ...this.#options.config, options, listeners: this.#listeners };
    const incarnation = new BrokerIncarnation({ ...this.#options, config });
    this.#latest = incarnation;
    await incarnation.waitUntilListening();
    this.#listeners = this.#listeners.map((listener, index) => ({ ...listener, ...incarnation.endpoints[index] }));
    void incarnation.actor.ended.then(() => this.#reservePorts());
    this.shareCleared();
    await this.#options.disturbances.restore(this);
    this.#connectAll();
  }

  /** Only the ports that the system has picked. Those that the user has named are theirs to use otherwise. */
  #reservePorts(): void {
    const { config, reservedPorts } = this.#options;
    for (const [index, { bound }] of this.#listeners.entries())
      if (config.listeners[index]?.bound.port === 0) reservedPorts.reserve(bound.host, bound.port);
  }

  async register(limitMs: number): Promise<void> {
    await this.#running().register(this.address, limitMs);
    this.attachRegistry();
  }

  attachNode(node: NodeHost): void {
    this.#live?.attachNode(node);
  }

  /** Connects the broker to the schema registry. A paused broker takes the port when it resumes. */
  attachRegistry(): void {
    if (this.#live?.hasJoined !== true) return;
    const broker = this.#live.actor.within(MAX_DELAY_MS);
    const port = this.#options.connectRegistry(this.id);
    if (port !== undefined) broker.attachRegistry(port).catch(() => port.close());
  }

  /** Deletes the messages, so that the next incarnation starts empty. */
  async #wipe(): Promise<void> {
    const { system, config } = this.#options;
    const { folder } = config.options;
    if (config.memory !== null) wipeLogs(createSharedDisk(config.memory), folder);
    else valueOf(await inFolderThread(system, must(config.lock, 'a lock'), (thread) => thread.wipeBroker(folder)));
  }

  /** Keeps a running wipe from starting the broker, and waits for its end. */
  async #cancelLaunch(): Promise<void> {
    if (this.#wiping === null) return;
    this.#wiping.isCancelled = true;
    await this.#wiping.done.catch(() => undefined);
  }

  /** Undoes changes to the broker's metadata record. Returns false if that requires a restart. */
  async restoreRegistration(record: BrokerInfo | undefined): Promise<boolean> {
    return this.isServing && this.#running().restoreRegistration(this.address, record);
  }

  /** Calls reject if the broker is stopped, or does not respond in time. A paused broker responds when it resumes. */
  queries(timeoutMs = this.#options.callTimeoutMs): Remote<BrokerQueries> {
    return this.#live?.actor.within(timeoutMs).queries ?? createRemote(() => Promise.reject(this.#stoppedError()));
  }

  /**
   * Sends the offsets of the last clear to the broker. A paused broker gets them when it resumes, and a stopped one
   * when it starts.
   */
  shareCleared(): void {
    this.queries(MAX_DELAY_MS)
      .applyCleared(this.#options.cleared())
      .catch(() => undefined);
  }

  /** The broker's problems, as lines for the status. If it does not respond, its last known problems are returned. */
  async problems(): Promise<string[]> {
    const reported = await askIfServing(this, (broker) => broker.problems());
    if (reported !== null && this.isServing) this.#running().problems = reported;
    return this.#latest?.problems.map((problem) => `broker ${this.id}: ${problem}`) ?? [];
  }

  drainNotices(): void {
    this.#latest?.drainNotices();
  }

  /** Like kill -9. */
  async kill(): Promise<void> {
    if (this.isWiping) return this.#cancelLaunch();
    await this.#options.disturbances.collect(this, true);
    // A restart may replace the incarnation during the next await.
    const fenced = this.#latest?.fenced;
    await this.#live?.actor.kill();
    await fenced;
  }

  async stop(): Promise<void> {
    if (this.#live === undefined) return this.#cancelLaunch();
    const { actor, fenced } = this.#live;
    await this.#options.store.updateBroker(this.id, { status: 'draining' });
    await this.#options.disturbances.collect(this, true);
    await actor.stop(this.#options.callTimeoutMs);
    await fenced;
  }

  async pause(): Promise<void> {
    await this.#running().pause();
  }

  resume(): void {
    this.#live?.resume();
  }

  async metrics(): Promise<BrokerMetrics> {
    const broker = this.#live?.state === 'running' ? this.#live.actor.within(RESPONSE_TIMEOUT_MS) : undefined;
    const counts = (await broker?.metrics().catch(() => null)) ?? null;
    return { broker: this.id, address: this.address, state: this.#latest?.state ?? 'stopped', counts };
  }

  /** Asks the broker as a Kafka client would, but inside the process. Rejects if the broker does not answer. */
  async exchange(request: Uint8Array): Promise<Uint8Array> {
    if (!this.isServing) throw new ClusterError('Stopped', `Broker ${this.id} is not serving clients right now.`);
    return this.#running().exchange(request);
  }

  async disturb(disturbances: readonly Disturbance[], isRecording: boolean): Promise<void> {
    if (this.#live?.state === 'paused') {
      this.#live.onResume('faults', () => void this.disturb(disturbances, isRecording).catch(() => undefined));
      return;
    }
    await this.#live?.actor.queries.disturb(disturbances, isRecording).catch((error: unknown) => {
      if (this.isServing) throw error;
    });
  }

  async takeRecord(isLast: boolean): Promise<readonly ClientRequest[]> {
    return (await askIfServing(this, (broker) => broker.takeRecord(isLast), this.#options.callTimeoutMs)) ?? [];
  }

  #connectAll(): void {
    for (const other of this.#options.others()) if (other !== this) void this.connect(other);
  }

  /** Replaces the link to `other`, and applies its current faults. Does nothing until both brokers listen. */
  async connect(other: BrokerHost): Promise<void> {
    if (this.#live?.isListening !== true || other.#live?.isListening !== true) return;
    const { isCut, delayMs } = this.#options.faultsTo(other.id);
    const { port1, port2 } = isCut ? { port1: null, port2: null } : new MessageChannel();
    await Promise.all([this.#attach(other, port1, delayMs), other.#attach(this, port2, delayMs)]);
  }

  async #attach(other: BrokerHost, port: MessagePort | null, delayMs: number): Promise<void> {
    const own = this.#running();
    if (own.state === 'paused') {
      own.onResume('links', () => this.#connectAll());
      port?.close();
      return;
    }
    await own.actor.attachBroker(other.id, port, delayMs, other.#running().endpoints).catch(() => port?.close());
  }
}
