/**
 * The thread of one broker: the sockets of its clients, its ports to the other brokers and the host, and a timer.
 * `src/broker` contains the logic.
 */
import { randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import type { MessagePort } from 'node:worker_threads';
import { must } from '../src/assert.js';
import type { Client } from '../src/broker/access-rules.js';
import { Broker } from '../src/broker/broker.js';
import { answerClient } from '../src/broker/clients/answer-client.js';
import { ClientConnection, type AnswerFrame } from '../src/broker/clients/connection.js';
import { DisturbedClients } from '../src/broker/clients/disturbance.js';
import { findLogEnd } from '../src/broker/clients/offsets.js';
import { SaslSession } from '../src/broker/clients/sasl-session.js';
import { SaslUsers } from '../src/broker/clients/sasl-users.js';
import { CopyRecords } from '../src/broker/copy-records.js';
import { findScramKeys } from '../src/broker/clients/scram-credentials.js';
import type { ScramMechanism } from '../src/kafka/scram-proof.js';
import type {
  BrokerConfig,
  BrokerControl,
  BrokerCounts,
  BrokerToHost,
  ClientRequest,
  CopiedMessage,
  Disturbance,
  HostToBroker,
  LogEnd,
  NamedPartition,
} from '../src/broker/host-messages.js';
import type { PeerMessage } from '../src/broker/peer-messages.js';
import type { StoreAnswer, StoreCall } from '../src/broker/store-calls.js';
import { ClusterError } from '../src/errors.js';
import { MalformedMessage } from '../src/kafka/bytes.js';
import { readRequest, writeAnswer } from '../src/kafka/frames.js';
import { readSteps } from '../src/metadata/watching/posted-image.js';
import { ViewDraft } from '../src/metadata/watching/view-draft.js';
import { ThreadMeter } from '../src/metrics/thread-meter.js';
import { createDeadlines } from '../src/runtime/deadlines.js';
import { serveActor, type ActorContext } from '../src/runtime/serve.js';
import { SocketServer } from '../src/runtime/socket-server.js';
import type { ActorOutcome, ActorTask } from '../src/runtime/task.js';
import { createNodeDisk } from '../src/storage/node-disk.js';
import { createSharedDisk } from '../src/storage/shared-disk.js';

/** A client that has not authenticated by then is disconnected. */
const AUTHENTICATION_TIMEOUT_MS = 10_000;
/** Kafka's default of `connection.failed.authentication.delay.ms`. It slows down clients that guess passwords. */
const REFUSAL_DELAY_MS = 100;
const SALT_BYTES = 16;

interface PeerPort {
  readonly port: MessagePort;
  /** Applies to everything that is sent to that broker. */
  readonly delayMs: number;
}

export default function broker(task: ActorTask): Promise<ActorOutcome> {
  return serveActor<BrokerConfig>(task, async (context) => {
    const actor = new BrokerActor(context);
    await actor.listen();
    return actor;
  });
}

class BrokerActor implements BrokerControl {
  readonly #context: ActorContext<BrokerConfig>;
  readonly #host: MessagePort;
  readonly #broker: Broker;
  readonly #server: SocketServer;
  /** Null: clients need no password. */
  readonly #users: SaslUsers | null;
  readonly #brokers = new Map<number, PeerPort>();
  readonly #clients = new DisturbedClients();
  readonly #copies: CopyRecords;
  readonly #calls = new Map<number, (answer: StoreAnswer) => void>();
  readonly #deadlines = createDeadlines<'flush'>(() => {
    setImmediate(() => {
      if (this.#deadlines.takeDue() !== null) this.#flush();
    });
  });
  readonly #thread = new ThreadMeter();
  /** Begins with the clients that wait until this broker is registered, and so knows all users. */
  readonly #beginnings: (() => void)[] = [];
  #lastCall = 0;
  #draft: ViewDraft | null = null;
  #isFlushing = false;

  constructor(context: ActorContext<BrokerConfig>) {
    this.#context = context;
    const { options, memory, listen, tls, sasl } = context.config;
    this.#broker = new Broker(options, memory === null ? createNodeDisk() : createSharedDisk(memory), {
      now: () => performance.now(),
      unixMs: () => Date.now(),
      log: context.log,
      sendToBroker: (id, message) => {
        this.#sendToBroker(id, message);
      },
      callStore: (method, parameters, done) => {
        this.#callStore({ method, parameters }, done as (answer: StoreAnswer) => void);
      },
    });
    this.#copies = new CopyRecords(this.#broker);
    this.#host = context.port('host');
    this.#host.on('message', (message: HostToBroker) => {
      this.#hearHost(message);
      this.#flushSoon();
    });
    const sources = {
      randomBytes: () => randomBytes(SALT_BYTES),
      findKeys: (...names: readonly [string, ScramMechanism]) => findScramKeys(this.#broker.image, ...names),
    };
    this.#users = sasl === null ? null : new SaslUsers(sasl, sources);
    this.#server = new SocketServer({
      ...listen,
      tls,
      serve: (socket) => {
        this.#serve(socket);
      },
      refused: (socket, reason) => {
        this.#logClosed(socket, reason);
      },
    });
  }

  async listen(): Promise<void> {
    try {
      await this.#server.listen();
    } catch (error) {
      const { options, listen } = this.#context.config;
      const { code: reason = '' } = error as NodeJS.ErrnoException;
      const message = `broker ${options.id} cannot listen on ${listen.host}:${listen.port}: ${reason}`;
      throw new ClusterError('InvalidArgument', message, { reason });
    }
  }

  hello(): { readonly port: number; readonly logsId: string } {
    return { port: this.#server.port, logsId: this.#broker.logsId };
  }

  forget(topicIds: readonly string[]): Promise<void> {
    return new Promise((resolve) => {
      const isKnown = (topicId: string): boolean => this.#broker.findTopicById(topicId) !== undefined;
      this.#broker.awaitImage(() => !topicIds.some(isKnown), resolve);
    });
  }

  register(brokerEpoch: number): Promise<void> {
    return new Promise((resolve) => {
      this.#broker.register(brokerEpoch, () => {
        resolve();
        for (const begin of this.#beginnings.splice(0)) begin();
        this.#flushSoon();
      });
    });
  }

  exchange(frame: Uint8Array): Promise<Uint8Array> {
    return new Promise((resolve) => {
      const request = readRequest(frame);
      answerClient(this.#broker, request, (message) => {
        const [, ...chunks] = writeAnswer(request, must(message, 'an answer'));
        resolve(new Uint8Array(Buffer.concat(chunks)));
      });
      this.#flushSoon();
    });
  }

  disturb(disturbances: readonly Disturbance[], isRecording: boolean): void {
    this.#clients.disturb(disturbances, isRecording);
  }

  takeRecord(): readonly ClientRequest[] {
    return this.#clients.takeRecord();
  }

  attachBroker(id: number, port: MessagePort | null, delayMs: number): void {
    this.#brokers.get(id)?.port.close();
    this.#brokers.delete(id);
    if (port === null) return;
    this.#brokers.set(id, { port, delayMs });
    port.on('message', (message: PeerMessage) => {
      this.#broker.hearBroker(id, message);
      this.#flushSoon();
    });
    this.#broker.meet(id);
    this.#flushSoon();
  }

  metrics(): BrokerCounts {
    const { traffic, partitionsLed } = this.#broker;
    return { ...traffic.report(performance.now()), partitionsLed, thread: this.#thread.read() };
  }

  endOffsets(partitions: readonly LogEnd[]): (number | null)[] {
    return partitions.map((partition) => findLogEnd(this.#broker, partition));
  }

  recordCopies(place: NamedPartition): void {
    this.#copies.begin(place, performance.now());
  }

  describeCopies(place: NamedPartition, offset: number): CopiedMessage | null {
    return this.#copies.describe(place, offset, performance.now());
  }

  stop(): void {
    this.#deadlines.close();
    this.#server.close();
    for (const { port } of this.#brokers.values()) port.close();
    this.#broker.close();
  }

  // ------------------------------------------------------------ the host

  #hearHost(message: HostToBroker): void {
    switch (message.kind) {
      case 'moved':
        this.#draft = null;
        return;
      case 'answer': {
        const done = this.#calls.get(message.call);
        this.#calls.delete(message.call);
        done?.(message.answer);
        return;
      }
      case 'image': {
        this.#draft ??= new ViewDraft(this.#broker.image, message.whole);
        for (const step of readSteps(message.steps)) this.#draft.take(step);
        this.#post({ kind: 'taken' });
        if (!message.last) return;
        const image = this.#draft.finish();
        this.#draft = null;
        this.#broker.learn(image, message.index);
      }
    }
  }

  #callStore(request: StoreCall, done: (answer: StoreAnswer) => void): void {
    this.#lastCall += 1;
    this.#calls.set(this.#lastCall, done);
    this.#post({ kind: 'call', call: this.#lastCall, request });
  }

  #post(message: BrokerToHost): void {
    this.#host.postMessage(message);
  }

  #sendToBroker(id: number, message: PeerMessage): void {
    const peer = this.#brokers.get(id);
    const send = (): void => peer?.port.postMessage(message, recordsIn(message));
    if (peer === undefined || peer.delayMs === 0) send();
    else setTimeout(send, peer.delayMs);
  }

  // ------------------------------------------------------------ clients

  #serve(socket: Socket): void {
    socket.on('error', () => undefined); // the close event follows
    // A socket for IPv6 shows an IPv4 address in this form.
    const host = (socket.remoteAddress ?? '').replace(/^::ffff:/, '');
    const answerFrame: AnswerFrame = (frame, answer) => {
      const user = session?.user ?? 'ANONYMOUS';
      this.#answerFrame({ principal: `User:${user}`, host }, frame, answer);
    };
    const session = this.#users === null ? null : new SaslSession(this.#users, answerFrame);
    const refuse = (reason: string, lastAnswer: readonly Uint8Array[]): void => {
      this.#logClosed(socket, reason);
      const end = (): void => {
        for (const chunk of lastAnswer) socket.write(chunk);
        if (lastAnswer.length === 0) socket.destroy();
        else socket.destroySoon();
      };
      if (session?.isComplete === false) setTimeout(end, REFUSAL_DELAY_MS);
      else end();
    };
    const connection = new ClientConnection(
      {
        send(chunks, taken) {
          if (socket.destroyed) return;
          socket.cork();
          for (const chunk of chunks) socket.write(chunk);
          socket.uncork();
          if (socket.writableNeedDrain) socket.once('drain', taken);
          else taken();
        },
        pause: () => socket.pause(),
        resume: () => socket.resume(),
        refuse,
        later: setImmediate,
      },
      answerFrame,
      session,
    );
    const begin = (): void => {
      socket.on('data', (chunk: Buffer) => {
        connection.receive(chunk);
      });
    };
    if (session === null || this.#broker.brokerEpoch > 0) begin();
    else this.#beginnings.push(begin);
    if (session === null) return;
    const timer = setTimeout(() => {
      if (session.isComplete) return;
      this.#logClosed(socket, 'the client has not authenticated in time');
      socket.destroy();
    }, AUTHENTICATION_TIMEOUT_MS);
    socket.on('close', () => {
      clearTimeout(timer);
    });
  }

  #answerFrame(client: Client, frame: Uint8Array, answer: Parameters<AnswerFrame>[1]): void {
    const request = { ...readRequest(frame), client };
    const isServed = this.#clients.answer(this.#broker, request, (message) => {
      answer(message === null ? [] : writeAnswer(request, message));
    });
    if (!isServed) throw new MalformedMessage(`${request.api.name} is not served here`);
    this.#flushSoon();
  }

  #logClosed(socket: Socket, reason: string): void {
    this.#context.log('warn', 'connection closed', { from: socket.remoteAddress, reason });
  }

  // ------------------------------------------------------------ turns

  /** Everything that has arrived by now belongs to one turn. */
  #flushSoon(): void {
    if (this.#isFlushing) return;
    this.#isFlushing = true;
    setImmediate(() => {
      this.#flush();
    });
  }

  #flush(): void {
    this.#isFlushing = false;
    this.#deadlines.start('flush', this.#broker.flush() - performance.now());
    this.#copies.look(performance.now());
  }
}

/** Moved to the other thread instead of copied, since a log reads into new memory each time. */
function recordsIn(message: PeerMessage): ArrayBuffer[] {
  if (message.kind !== 'fetched') return [];
  const filled = message.partitions.filter(({ records }) => records.length > 0);
  return filled.map(({ records }) => records.buffer as ArrayBuffer);
}
