/**
 * One run of a broker's thread as the host sees it: it listens, is registered with its address, serves clients, and is
 * fenced once it has ended. Nothing in here outlives a restart.
 */
import { isDeepStrictEqual } from 'node:util';
import { MessageChannel, receiveMessageOnPort, type MessagePort } from 'node:worker_threads';
import type { Endpoint } from '../../../kafka/broker/endpoints.ts';
import type { BrokerConfig, BrokerControl, BrokerNotice } from '../../../kafka/broker/control/host-messages.ts';
import type { FaultReply } from '../../../kafka/broker/faults/fault-messages.ts';
import type { MetadataStore } from '../../../metadata/store/metadata-store.ts';
import { MAX_DELAY_MS } from '../../../consensus/client/start-options.ts';
import { retryAfterStall } from '../../../consensus/client/waiting.ts';
import { ClusterError } from '../../../base/errors/errors.ts';
import { causeOf } from '../../../base/errors/system-errors.ts';
import { NO_RESOURCES, type BrokerInfo } from '../../../metadata/model.ts';
import type { Actor, ActorSystem } from '../../../runtime/actor-system.ts';
import { endError } from '../../../runtime/end-error.ts';
import type { ActorEnd } from '../../../runtime/task.ts';
import type { ClientDisturbances } from '../faults/client-disturbances.ts';
import type { BrokerMetrics } from '../cluster.ts';
import type { NodeHost } from '../../hosts/node-host.ts';
import { randomUuid } from '../../../base/random/random-uuid.ts';
import type { KafkaActors } from './kafka-actors.ts';

/** The timeout of the host's Kafka requests. It is longer than any of them waits at a broker. */
const EXCHANGE_TIMEOUT_MS = 35_000;

/** The steps of an incarnation, in their order. Its port may close at any of them. */
type Phase = 'starting' | 'listening' | 'registering' | 'joined' | 'closed';

export interface IncarnationOptions {
  readonly system: ActorSystem<KafkaActors>;
  readonly nodes: ReadonlyMap<number, NodeHost>;
  readonly store: MetadataStore;
  readonly config: Omit<BrokerConfig, 'options'> & { readonly options: Omit<BrokerConfig['options'], 'incarnationId'> };
  readonly rack: string;
  readonly callTimeoutMs: number;
  readonly disturbances: Pick<ClientDisturbances, 'restore' | 'collect' | 'loseBroker'>;
  /** Called when an incarnation has ended, and its connections with it. */
  readonly lost: () => void;
  /** `reply` continues a request that a fault holds. */
  readonly onNotice: (notice: BrokerNotice, reply: (reply: FaultReply) => void) => void;
}

export class BrokerIncarnation {
  readonly actor: Actor<KafkaActors['broker']>;
  /** Settles once the cluster knows that this incarnation has ended. */
  readonly fenced: Promise<void>;
  state: BrokerMetrics['state'] = 'running';
  /** The problems that the broker last reported, or why it ended. */
  problems: readonly string[] = [];
  /** The cause of the storage failure that has ended it. */
  diskFailure: string | null = null;
  readonly #id: number;
  readonly #options: IncarnationOptions;
  readonly #incarnationId = randomUuid();
  /** Carries the ports of nodes, the notices, and the replies about faults. It closes with the thread. */
  readonly #channel: MessagePort;
  /** Reject callbacks of the host's requests that have no response yet. */
  readonly #exchanges = new Set<(error: ClusterError) => void>();
  /** The latest change of each kind that has arrived while the broker was paused. */
  readonly #missed = new Map<'links' | 'faults', () => void>();
  #phase: Phase = 'starting';
  #hello: ReturnType<BrokerControl['hello']> = { endpoints: [], logsId: '' };
  /** 0 until the broker has registered. */
  #brokerEpoch = 0;
  /** Whether the broker was paused since its registration was last restored. */
  #wasPaused = false;

  constructor(options: IncarnationOptions) {
    const { system, nodes, config, callTimeoutMs } = options;
    const { port1: channel, port2: host } = new MessageChannel();
    this.#id = config.options.id;
    this.#options = options;
    this.#channel = channel;
    this.actor = system.spawn('broker', {
      name: `broker ${this.#id}`,
      labels: { broker: this.#id },
      config: { ...config, options: { ...config.options, incarnationId: this.#incarnationId } },
      ports: { host },
      callTimeoutMs,
    });
    for (const node of nodes.values()) this.attachNode(node);
    channel.on('message', (notice: BrokerNotice) => this.#onNotice(notice));
    system.hold(channel);
    this.fenced = new Promise((resolve) => channel.once('close', resolve)).then(() => this.#fence());
    void this.actor.ended.then((end) => {
      channel.close();
      this.state = end.kind === 'crashed' ? 'failed' : end.kind;
      this.problems = [describeEnd(end)];
      if (end.kind === 'failed' && end.error.code === 'StorageFailed')
        this.diskFailure = causeOf(end.error.details?.['cause'] ?? 'EIO');
    });
  }

  get hasEnded(): boolean {
    return this.state !== 'running' && this.state !== 'paused';
  }

  /** Whether the broker accepts connections, and can be linked to other brokers. */
  get isListening(): boolean {
    return this.#phase !== 'starting' && this.#phase !== 'closed';
  }

  /** Whether the broker knows the metadata. It then responds to clients, unless it is paused. */
  get hasJoined(): boolean {
    return this.#phase === 'joined';
  }

  /** The broker's listeners with their bound ports, once it listens. */
  get endpoints(): readonly Endpoint[] {
    return this.#hello.endpoints;
  }

  async waitUntilListening(): Promise<void> {
    this.#hello = await this.actor
      .within(MAX_DELAY_MS)
      .hello()
      .catch(() => this.#throwEnd());
    this.#advance('listening');
  }

  /** Only this process runs the broker, so this incarnation takes over any earlier registration in the metadata. */
  async register(addr: string, limitMs: number): Promise<void> {
    const { store, rack } = this.#options;
    if (!this.isListening) await this.#throwEnd();
    this.#advance('registering');
    const { logsId } = this.#hello;
    const broker = { id: this.#id, addr, rack, incarnationId: this.#incarnationId, logsId, takesOver: true };
    const { brokerEpoch } = await retryAfterStall(limitMs, (timeoutMs) => store.registerBroker(broker, { timeoutMs }));
    this.#brokerEpoch = brokerEpoch;
    // The broker first reads its messages, which can take minutes after a crash. The start has its own deadline.
    await this.actor
      .within(MAX_DELAY_MS)
      .register(brokerEpoch)
      .catch(() => this.#throwEnd());
    this.#advance('joined');
  }

  #advance(phase: Phase): void {
    if (this.#phase !== 'closed') this.#phase = phase;
  }

  async #throwEnd(): Promise<never> {
    throw endError(`broker ${this.#id}`, await this.actor.ended);
  }

  async abortStart(error: Error): Promise<void> {
    await this.actor.kill();
    this.state = 'failed';
    this.problems = [`it could not start: ${error.message}`];
  }

  /** Gives the thread its own ports to this node's current incarnation. */
  attachNode(node: NodeHost): void {
    const ports = this.#phase === 'closed' ? null : node.attachClient(this.actor.instanceId);
    if (ports !== null) this.#channel.postMessage(ports, [ports.nodePort, ports.storePort]);
  }

  /** Undoes changes to the broker's metadata record. Returns false if that requires a restart. */
  async restoreRegistration(addr: string, record: BrokerInfo | undefined): Promise<boolean> {
    const { store, rack } = this.#options;
    const wasPaused = this.#wasPaused;
    this.#wasPaused = false;
    if (!wasPaused && record?.addr === addr && this.#isRegisteredAs(record)) return true;
    try {
      await Promise.all([
        // Renew the broker's session, which may be about to expire after a pause.
        store.heartbeat({ brokerId: this.#id, brokerEpoch: this.#brokerEpoch, resources: NO_RESOURCES }),
        store.updateBroker(this.#id, { addr, rack, status: 'alive', resources: NO_RESOURCES }),
      ]);
      return true;
    } catch (error) {
      if (error instanceof ClusterError && ['BrokerNotFound', 'StaleEpoch'].includes(error.code)) return false;
      throw error;
    }
  }

  #isRegisteredAs({ status, brokerEpoch, rack, resources }: BrokerInfo): boolean {
    const isAlive = status === 'alive' && brokerEpoch === this.#brokerEpoch;
    return isAlive && rack === this.#options.rack && isDeepStrictEqual(resources, NO_RESOURCES);
  }

  /** Handles the notices that are still queued on the port. */
  drainNotices(): void {
    while (this.#phase !== 'closed') {
      const received = receiveMessageOnPort(this.#channel);
      if (received === undefined) return;
      this.#onNotice(received.message as BrokerNotice);
    }
  }

  #onNotice(notice: BrokerNotice): void {
    this.#options.onNotice(notice, (reply) => this.#channel.postMessage(reply));
  }

  exchange(request: Uint8Array): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      this.#exchanges.add(reject);
      const response = this.actor.within(EXCHANGE_TIMEOUT_MS).queries.exchange(request);
      void response.then(resolve, reject).finally(() => this.#exchanges.delete(reject));
    });
  }

  async pause(): Promise<void> {
    this.state = 'paused';
    this.#wasPaused = true;
    // Another broker may be able to respond.
    for (const reject of this.#exchanges) reject(new ClusterError('Timeout', `Broker ${this.#id} is paused.`));
    await this.actor.pause(this.#options.callTimeoutMs);
  }

  /** Replaces an earlier callback for the same kind of change. */
  onResume(change: 'links' | 'faults', catchUp: () => void): void {
    this.#missed.set(change, catchUp);
  }

  resume(): void {
    this.state = 'running';
    this.actor.resume();
    for (const catchUp of this.#missed.values()) catchUp();
    this.#missed.clear();
  }

  /**
   * Fences the broker once its port has closed, for whatever reason. Other brokers must not take over earlier, since
   * the thread could still acknowledge writes. There is no need to wait for the thread's exit: it runs no code while it
   * releases its memory. If the whole cluster is ending, the call fails and is ignored.
   */
  async #fence(): Promise<void> {
    const { nodes, store } = this.#options;
    const isRegistered = this.#phase === 'registering' || this.#phase === 'joined';
    this.#phase = 'closed';
    this.#options.disturbances.loseBroker(this.#id);
    this.#options.lost();
    // A heartbeat that is handled after the fencing would unfence the broker.
    for (const node of nodes.values()) node.detachClient(this.actor.instanceId);
    // A thread that never registered must not remove the broker from its ISRs.
    if (!isRegistered) return;
    try {
      await store.updateBroker(this.#id, { status: 'unreachable' });
      // If the broker was already fenced, the controller may be about to unfence it. This heartbeat waits for that
      // step.
      const { fenced } = await store.heartbeat({
        brokerId: this.#id,
        brokerEpoch: this.#brokerEpoch,
        shuttingDown: true,
      });
      if (!fenced) await store.updateBroker(this.#id, { status: 'unreachable' });
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
    }
  }
}

function describeEnd(end: ActorEnd): string {
  if (end.kind === 'failed') return `it ended with ${end.error.code}: ${end.error.message}`;
  return end.kind === 'crashed' ? `it crashed: ${end.message}` : `it was ${end.kind}`;
}
