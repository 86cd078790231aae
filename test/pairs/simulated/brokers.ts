/** The host's set of brokers, with simulated lives in the place of threads. */
import type { BrokerNotice, BrokerQueries } from '../../../src/kafka/broker/control/host-messages.ts';
import type { Disturbance, FaultReply } from '../../../src/kafka/broker/faults/fault-messages.ts';
import { wipeLogs } from '../../../src/kafka/broker/log/checkpoints.ts';
import type { PeerMessage } from '../../../src/kafka/broker/replication/peer-messages.ts';
import { HEARTBEATS_PER_SESSION } from '../../../src/kafka/broker/shell.ts';
import { BrokerSet, type BrokerAccess } from '../../../src/cluster/kafka/hosts/broker-set.ts';
import { askIfServing } from '../../../src/cluster/kafka/hosts/broker-calls.ts';
import { createRemote } from '../../../src/runtime/remote.ts';
import { ClusterError, type MetadataStore } from '../../../src/index.ts';
import { NO_RESOURCES } from '../../../src/metadata/model.ts';
import { FaultyDisk } from '../../../src/simulation/disk/faulty-disk.ts';
import type { Plan } from '../plan.ts';
import { BrokerInstance } from './broker-instance.ts';
import { BROKER_SESSION_MS, type ControlledMetadata } from './metadata.ts';
import type { VirtualTime } from './time.ts';

const FOLDER = 'logs';
/** A thread takes a while to start. */
const START_MS = 100;

interface World {
  readonly plan: Plan;
  readonly time: VirtualTime;
  readonly metadata: ControlledMetadata;
  readonly store: MetadataStore;
}

export class SimulatedBrokers extends BrokerSet<SimulatedBroker> {
  constructor(world: World) {
    super(world.store, () => undefined);
    for (let id = 1; id <= world.plan.brokers; id += 1) this.hosts.set(id, new SimulatedBroker(id, world, this));
    world.metadata.changed = () => this.each(({ instance }) => instance?.publish());
  }

  get(id: number) {
    return this.hostOf(id);
  }

  async restart(host: SimulatedBroker, { wipe = false } = {}) {
    if (wipe) {
      host.wipe();
      this.cleared.noteWipe();
    }
    await this.track(host.launch());
  }

  take(notice: BrokerNotice, reply: (reply: FaultReply) => void) {
    this.onNotice(notice, reply);
  }
}

class SimulatedBroker implements BrokerAccess {
  readonly id: number;
  instance: BrokerInstance | null = null;
  readonly #world: World;
  readonly #set: SimulatedBrokers;
  readonly #disk = new FaultyDisk();
  readonly #calls;
  readonly #answers;
  /** To the present lives of other brokers. */
  readonly #links = new Map<number, (message: PeerMessage) => void>();
  #instances = 0;
  #brokerEpoch = 0;
  hasJoined = false;
  #isPaused = false;
  #wasPaused = false;

  constructor(id: number, world: World, set: SimulatedBrokers) {
    this.id = id;
    this.#world = world;
    this.#set = set;
    this.#calls = world.time.channel();
    this.#answers = world.time.channel();
  }

  get isServing() {
    return this.hasJoined && !this.#isPaused;
  }

  async launch() {
    const { plan, time, metadata, store } = this.#world;
    const { id } = this;
    await time.sleep(START_MS);
    this.#instances += 1;
    this.#disk.makeFolder(FOLDER);
    const incarnationId = `${this.#instances}-of-${id}`;
    const options = {
      id,
      incarnationId,
      clusterId: 'simulated',
      folder: FOLDER,
      heartbeatEveryMs: BROKER_SESSION_MS / HEARTBEATS_PER_SESSION,
      maxLogBytes: Infinity,
      autoCreateTopics: true,
      defaultPartitions: 1,
      defaultReplicationFactor: plan.replicas,
      initialRebalanceDelayMs: 0,
      initialIds: this.#set.ids,
      strict: true,
      eager: plan.seed % 2 === 0,
      authorization: { superUsers: [], isOpen: true },
    };
    const instance: BrokerInstance = new BrokerInstance(options, this.#disk, {
      time,
      metadata,
      notify: (notice) =>
        this.#set.take(notice, (reply) => instance.input(() => instance.controlled.faults.onHostReply(reply))),
      sendToBroker: (to, message) => this.#links.get(to)?.(message),
    });
    this.instance = instance;
    this.shareCleared();
    await this.#set.disturbances.restore(this);
    for (const other of this.#set.ids.filter((each) => each !== id).map((each) => this.#set.get(each))) {
      this.#linkTo(other);
      other.#linkTo(this);
    }
    instance.publish();
    const { broker } = instance.controlled;
    const record = { id, addr: `broker-${id}:9092`, incarnationId, logsId: broker.logsId, takesOver: true };
    this.#brokerEpoch = (await store.registerBroker(record)).brokerEpoch;
    await new Promise<void>((resolve) => instance.input(() => broker.register(this.#brokerEpoch, resolve)));
    this.hasJoined = true;
  }

  #linkTo(other: SimulatedBroker) {
    const own = this.instance;
    const theirs = other.instance;
    if (own === null || theirs === null) return;
    const send = this.#world.time.channel();
    this.#links.set(other.id, (message) =>
      send(() => theirs.input(() => own.isOver || theirs.controlled.broker.onPeerMessage(this.id, message))),
    );
    own.input(() => own.controlled.broker.onPeerConnected(other.id));
  }

  async kill() {
    if (this.instance === null) return;
    this.instance.end();
    this.instance = null;
    this.#disk.endProcess();
    this.hasJoined = this.#isPaused = false;
    this.#set.disturbances.loseBroker(this.id);
    this.#set.clientUses().loseBroker(this.id, this.#world.time.unixMs());
    await this.#world.store.updateBroker(this.id, { status: 'unreachable' });
  }

  wipe() {
    wipeLogs(this.#disk, FOLDER);
  }

  pause() {
    this.#isPaused = this.#wasPaused = this.instance !== null;
    return Promise.resolve(this.instance?.pause());
  }

  resume() {
    this.#isPaused = false;
    this.instance?.resume();
  }

  async restoreRegistration() {
    if (!this.isServing) return false;
    if (!this.#wasPaused) return true;
    this.#wasPaused = false;
    const { store } = this.#world;
    await store.heartbeat({ brokerId: this.id, brokerEpoch: this.#brokerEpoch, resources: NO_RESOURCES });
    await store.updateBroker(this.id, { status: 'alive' });
    return true;
  }

  queries() {
    return createRemote<BrokerQueries>(([method], parameters) => this.#call(method as keyof BrokerQueries, parameters));
  }

  #call(method: keyof BrokerQueries, parameters: unknown[]) {
    const { instance } = this;
    return new Promise((resolve, reject) => {
      const stopped = () => reject(new ClusterError('Stopped', `broker ${this.id} is stopped`));
      if (instance === null) {
        stopped();
        return;
      }
      instance.endings.add(stopped);
      const reply = (value: unknown) => {
        instance.endings.delete(stopped);
        this.#answers(() => resolve(value));
      };
      this.#calls(() =>
        instance.input(
          () =>
            void Promise.resolve(Reflect.apply(instance.controlled[method], instance.controlled, parameters)).then(
              reply,
              reject,
            ),
        ),
      );
    });
  }

  async exchange(request: Uint8Array) {
    if (!this.isServing) throw new ClusterError('Stopped', `broker ${this.id} does not serve clients now`);
    return this.queries().exchange(request);
  }

  async disturb(disturbances: readonly Disturbance[], isRecording: boolean) {
    if (this.instance !== null) await this.queries().disturb(disturbances, isRecording);
  }

  async takeRecord(isLast: boolean) {
    return (await askIfServing(this, (broker) => broker.takeRecord(isLast))) ?? [];
  }

  shareCleared() {
    this.queries()
      .applyCleared(this.#set.cleared.offsets)
      .catch(() => undefined);
  }

  drainNotices() {
    // They arrive at once.
  }
}
