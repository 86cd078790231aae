/**
 * The thread of one broker: the sockets of its clients, its ports to the other brokers and the nodes, and a timer.
 * `src/kafka/broker` contains the logic.
 */
import { randomBytes } from 'node:crypto';
import { lookup } from 'node:dns';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { MessagePort } from 'node:worker_threads';
import { must } from '../src/base/errors/assert.ts';
import type { Broker } from '../src/kafka/broker/broker.ts';
import { ControlledBroker } from '../src/kafka/broker/control/controlled-broker.ts';
import type {
  BrokerControl,
  BrokerCounts,
  BrokerQueries,
  Listener,
} from '../src/kafka/broker/control/host-messages.ts';
import type { FaultReply } from '../src/kafka/broker/faults/fault-messages.ts';
import { ExceptionGuard } from '../src/kafka/broker/connection/exception-guard.ts';
import { ServedConnection, type Transport } from '../src/kafka/broker/connection/served-connection.ts';
import { boundTo, cannotListen, type Endpoint } from '../src/kafka/broker/endpoints.ts';
import { SyncFailed } from '../src/kafka/broker/log/flushing.ts';
import { flatten, unflatten, type FlatMessage } from '../src/kafka/broker/replication/flat-messages.ts';
import type { PeerMessage } from '../src/kafka/broker/replication/peer-messages.ts';
import { SaslUsers, verifiedUsersOf } from '../src/kafka/broker/security/sasl-users.ts';
import type { ClientTls } from '../src/base/platform/http-client.ts';
import { findScramKeys } from '../src/kafka/broker/security/scram-credentials.ts';
import { lockKeeper } from '../src/consensus/storage/lock-file.ts';
import { createNodeDisk, spaceOfDisk } from '../src/consensus/storage/node-disk.ts';
import { createSharedDisk } from '../src/consensus/storage/shared-disk.ts';
import { ClusterError } from '../src/base/errors/errors.ts';
import type { ScramMechanism } from '../src/kafka/protocol/scram-proof.ts';
import { buffersToMove } from '../src/consensus/ports/messages.ts';
import { agedSince } from '../src/metadata/ages.ts';
import { ThreadMeter } from '../src/consensus/metrics/thread-meter.ts';
import { createRandom } from '../src/base/random/random.ts';
import { createDeadlines } from '../src/runtime/deadlines.ts';
import type { NodePorts } from '../src/consensus/ports/messages.ts';
import { serveExchanges } from '../src/kafka/client/exchange-ports.ts';
import { freeMemory } from '../src/runtime/free-memory.ts';
import { serveActor, type ActorContext } from '../src/runtime/serve.ts';
import { certificateOf, readChunks, SocketServer, writeChunks } from '../src/runtime/socket-server.ts';
import type { ActorOutcome, ActorTask } from '../src/runtime/task.ts';
import type { StoreResult } from '../src/metadata/store/broker-calls.ts';
import { BrokerStore } from '../src/metadata/store/broker-store.ts';
import { OffsetVersions } from '../src/metadata/groups/offset-versions.ts';
import type { KafkaActors } from '../src/cluster/kafka/hosts/kafka-actors.ts';

const SALT_BYTES = 16;
/** The pause after a turn that threw. */
const FLUSH_RETRY_MS = 100;

interface PeerPort {
  readonly port: MessagePort;
  /** Applies to everything that is sent to that broker. */
  readonly delayMs: number;
}

export { countOpenFiles } from '../src/consensus/storage/node-disk.ts';

export default function broker(task: ActorTask<KafkaActors['broker']>): Promise<ActorOutcome> {
  return serveActor(task, async (context) => {
    const actor = new BrokerActor(context);
    await actor.listen();
    return actor;
  });
}

class BrokerActor implements BrokerControl {
  readonly #context: ActorContext<KafkaActors['broker']>;
  readonly #store: BrokerStore;
  readonly #guard = new ExceptionGuard((error) => this.#report(error));
  /** Null: there is no data folder. */
  readonly #keepLock: (() => void) | null;
  readonly #controlled: ControlledBroker;
  readonly #broker: Broker;
  readonly #servers: SocketServer[] = [];
  readonly #brokers = new Map<number, PeerPort>();
  readonly #deadlines = createDeadlines<'flush'>(() => {
    setImmediate(() => {
      if (this.#deadlines.takeDue() !== null) this.#flush();
    });
  });
  readonly #thread = new ThreadMeter();
  /** Callbacks that start serving the clients that are waiting for this broker to load its topics and users. */
  readonly #beginnings: (() => void)[] = [];
  #registry: MessagePort | undefined;
  #isServing = false;
  #isFlushing = false;
  #nextFlushAt = 0;

  constructor(context: ActorContext<KafkaActors['broker']>) {
    this.#context = context;
    const { options, memory, lock, proposalTimeoutMs, seed } = context.config;
    this.#keepLock = lock === null ? null : lockKeeper(lock);
    const disk = memory === null ? createNodeDisk({ lock: must(lock, 'a lock') }) : createSharedDisk(memory);
    const offsetVersions = new OffsetVersions(context.config.offsetVersions);
    const host = context.port('host');
    this.#controlled = new ControlledBroker(options, disk, {
      guard: this.#guard,
      notify: (notice) => host.postMessage(notice),
      flushSoon: () => this.#flushSoon(),
      nextTurn: () => new Promise((resolve) => setImmediate(resolve)),
      drainStore: () => this.#store.drain(options.id),
      now: () => performance.now(),
      unixMs: () => Date.now(),
      log: context.log,
      diskSpace: () => spaceOfDisk(options.folder),
      sendToBroker: (id, message) => this.#sendToBroker(id, message),
      wantImage: (index) => this.#store.wantImage(index),
      offsetsVersion: (groupId) => offsetVersions.get(groupId),
      lookUp: (name, done) => {
        lookup(name, { all: true }, (error, found) =>
          this.#controlled.input(() => done(error ? [] : found.map(({ address }) => address))),
        );
      },
      callStore: (method, parameters, done) => this.#awaitStore(this.#store.call(method, parameters), done),
      callGroups: (method, parameters, done) => this.#awaitStore(this.#store.callGroups(method, parameters), done),
    });
    this.#broker = this.#controlled.broker;
    const store = { proposalTimeoutMs, random: createRandom(seed), refuseMalformed: null };
    this.#store = new BrokerStore(store, (image, index) => {
      this.#controlled.input(() => this.#broker.applyImage(image, index));
    });
    host.on('message', (message: NodePorts | FaultReply) => {
      if ('ticket' in message) this.#controlled.input(() => this.#controlled.faults.onHostReply(message));
      else this.#store.attachNode(message.id, message.instanceId, message.nodePort, message.storePort);
    });
  }

  async listen(): Promise<void> {
    const { options, listeners } = this.#context.config;
    const endpoints: Endpoint[] = [];
    // Kafka lets an IPv4 listener and an IPv6 listener share a port.
    const isExact = listeners.some(({ bound }) => bound.host.includes(':'));
    for (const { tls, sasl, ...endpoint } of listeners) {
      const server = this.#createServer({ tls, sasl, ...endpoint }, isExact);
      this.#servers.push(server);
      try {
        await server.listen();
      } catch (error) {
        for (const each of this.#servers) each.close();
        throw cannotListen(`broker ${options.id}`, endpoint.bound, (error as NodeJS.ErrnoException).code ?? '');
      }
      endpoints.push(boundTo(endpoint, server.port));
    }
    this.#broker.endpoints.set(options.id, endpoints);
  }

  #createServer({ name, bound, tls, sasl }: Listener, isExact: boolean): SocketServer {
    const { options, listeners } = this.#context.config;
    const sources = {
      verifiedUsers: verifiedUsersOf(listeners, options.authorization?.superUsers ?? []),
      randomBytes: () => randomBytes(SALT_BYTES),
      unixMs: () => Date.now(),
      agedSince: (unixMs: number) => agedSince(this.#broker.image, unixMs),
      sleep: (ms: number) => sleep(ms),
      readKeys: async (url: URL, client: ClientTls) =>
        (await import('../src/base/platform/read-url.ts')).readUrl(url, client),
      findKeys: (...names: readonly [string, ScramMechanism]) => findScramKeys(this.#broker.image, ...names),
    };
    const users = sasl === null ? null : new SaslUsers(sasl, sources);
    const refused = (socket: Socket, reason: string): void => {
      this.#controlled.connections.recordRefusal(hostOf(socket.remoteAddress, bound), name, reason);
      this.#logClosed(socket, reason);
    };
    return new SocketServer({
      ...bound,
      isExact,
      tls,
      serve: (socket) => {
        socket.on('error', () => undefined); // the close event follows
        const transport = this.#transportOf(socket, name, bound);
        const serve = (): void => {
          if (socket.destroyed) return;
          const connection = new ServedConnection(this.#controlled.serving, transport, users);
          socket.on('close', () => connection.onClosed());
          readChunks(socket, (chunk) => this.#inOwnTurn(() => connection.onData(chunk)));
        };
        const refuse = (reason: string): void => {
          refused(socket, reason);
          socket.destroy();
        };
        const admit = (): void =>
          this.#controlled.input(() => this.#controlled.limits.admit({ ...transport, serve, refuse }));
        if (this.#isServing) admit();
        else this.#beginnings.push(admit);
      },
      acceptFailed: ({ message }) => this.#context.log('warn', 'connection not accepted', { reason: message }),
      refused,
    });
  }

  hello(): ReturnType<BrokerControl['hello']> {
    const { endpoints, options, logsId } = this.#broker;
    return { endpoints: endpoints.get(options.id) ?? [], logsId };
  }

  register(brokerEpoch: number): Promise<void> {
    return new Promise((resolve) => {
      const registered = (): void => {
        this.#isServing = true;
        resolve();
        for (const begin of this.#beginnings.splice(0)) setImmediate(begin);
        this.#flushSoon();
      };
      this.#controlled.input(() => this.#broker.register(brokerEpoch, registered));
    });
  }

  get queries(): BrokerQueries {
    return this.#controlled;
  }

  attachRegistry(port: MessagePort): void {
    this.#registry = port;
    serveExchanges(port, (frame) => this.#controlled.exchange(frame));
  }

  attachBroker(id: number, port: MessagePort | null, delayMs: number, endpoints: readonly Endpoint[]): void {
    this.#broker.endpoints.set(id, endpoints);
    this.#brokers.get(id)?.port.close();
    this.#brokers.delete(id);
    if (port === null) return;
    this.#brokers.set(id, { port, delayMs });
    port.on('message', (posted: PeerMessage | FlatMessage) => {
      const message = unflatten(posted);
      this.#inOwnTurn(() => this.#guard.run(null, () => this.#broker.onPeerMessage(id, message)));
      freeMemory(recordsIn(message));
    });
    this.#controlled.input(() => this.#broker.onPeerConnected(id));
  }

  metrics(): BrokerCounts {
    const { traffic, partitionsLed } = this.#broker;
    return { ...traffic.report(performance.now()), partitionsLed, thread: this.#thread.read() };
  }

  stop(): void {
    this.#disconnect();
    this.#broker.close();
  }

  /** Disconnects the broker. No code runs afterwards, and no response is sent. */
  #disconnect(): void {
    this.#guard.close();
    this.#deadlines.close();
    for (const server of this.#servers) server.close();
    this.#store.close();
    this.#registry?.close();
    for (const { port } of this.#brokers.values()) port.close();
  }

  /**
   * Reports an unexpected error without ending the broker, which ends only if it cannot start, has lost its data
   * folder, or could not sync its messages.
   */
  #report(error: unknown): void {
    const hasLostFolder = error instanceof ClusterError && error.code === 'DataDirInUse';
    if (!this.#isServing || hasLostFolder || error instanceof SyncFailed) {
      this.#disconnect();
      this.#context.fail(error);
    } else
      this.#context.log('error', 'unexpected exception', {
        error: error instanceof Error ? error.stack : error,
        err: error,
      });
  }

  // ------------------------------------------------------------ other threads

  #awaitStore<Value>(call: Promise<StoreResult<Value>>, done: (response: StoreResult<Value>) => void): void {
    const answered = (response: StoreResult<Value>): void => {
      this.#flushSoon();
      done(response);
    };
    const failed = (error: unknown): void => {
      this.#report(error);
      answered({ error: { code: 'OutcomeUnknown', message: String(error) } });
    };
    call.then(this.#guard.bind(answered), this.#guard.bind(failed));
  }

  #sendToBroker(id: number, message: PeerMessage): void {
    const peer = this.#brokers.get(id);
    const send = (): void => peer?.port.postMessage(flatten(message), buffersToMove(recordsIn(message)));
    if (peer === undefined || peer.delayMs === 0) send();
    else setTimeout(send, peer.delayMs);
  }

  // ------------------------------------------------------------ clients

  #transportOf(socket: Socket, listener: string, bound: Endpoint['bound']): Transport {
    return {
      host: hostOf(socket.remoteAddress, bound),
      listenerInfo: { listener, localHost: hostOf(socket.localAddress, bound) },
      certificate: certificateOf(socket),
      isClosed: () => !socket.writable,
      send: (chunks, taken) => writeChunks(socket, chunks, taken),
      pause: () => socket.pause(),
      resume: () => socket.resume(),
      later: setImmediate,
      whenIdle: (idleMs, work) => socket.setTimeout(idleMs, work),
      end: (lastResponse) => {
        for (const chunk of lastResponse) socket.write(chunk);
        if (lastResponse.length === 0) socket.destroy();
        else socket.destroySoon();
      },
      logClosed: (reason) => this.#logClosed(socket, reason),
    };
  }

  #logClosed(socket: Socket, reason: string): void {
    this.#context.log('warn', 'connection closed', { from: socket.remoteAddress, reason });
  }

  // ------------------------------------------------------------ turns

  /**
   * Runs work that a caller is waiting for in a turn of its own. The other ports must still be read before any timer is
   * handled.
   */
  #inOwnTurn(work: () => void): void {
    const isScheduled = this.#isFlushing;
    this.#isFlushing = true;
    work();
    this.#isFlushing = isScheduled;
    if (performance.now() < this.#nextFlushAt) this.#flush();
    else this.#flushSoon();
  }

  /** Everything that has arrived by now belongs to one turn. */
  #flushSoon(): void {
    if (this.#isFlushing) return;
    this.#isFlushing = true;
    setImmediate(() => this.#flush());
  }

  #flush(): void {
    this.#isFlushing = false;
    this.#guard.run(null, () => {
      this.#nextFlushAt = performance.now() + FLUSH_RETRY_MS;
      try {
        this.#renewLock();
        this.#nextFlushAt = this.#controlled.flush();
      } finally {
        this.#deadlines.start('flush', this.#nextFlushAt - performance.now());
      }
    });
  }

  /** An idle broker renews the lock too, since the host's thread may be blocked. */
  #renewLock(): void {
    try {
      this.#keepLock?.();
    } catch (error) {
      // The failure may be temporary. If not, the next access to the folder reports it.
      if (!(error instanceof ClusterError) || error.code !== 'StorageFailed') throw error;
    }
  }
}

/**
 * Normalises a client's address. An IPv6 socket reports IPv4 addresses in mapped form. A listener on 127.0.0.1 also
 * accepts clients at ::1, and the ACLs and limits for 127.0.0.1 apply to them.
 */
function hostOf(address: string | undefined, bound: Endpoint['bound']): string {
  return address === '::1' && bound.host === '127.0.0.1' ? bound.host : (address?.replace(/^::ffff:/, '') ?? '');
}

/** The record buffers in a message. Nothing else refers to them, since a log reads into new memory each time. */
function recordsIn(message: PeerMessage): Uint8Array[] {
  return message.kind === 'fetched' ? message.partitions.map(({ records }) => records) : [];
}
