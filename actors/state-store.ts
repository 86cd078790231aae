/**
 * The shell around a node's state machine: applies what its raft-node commits, answers writes and reads directly to the
 * host and the brokers, and writes snapshots slice by slice between other messages. The state machine and the
 * exactly-once table are pure (`src/metadata`, `src/consensus/state-machine`).
 */
import type { MessagePort } from 'node:worker_threads';
import type { AnsweredReads, EngineToStore, ReadBatch, StoreToEngine } from '../src/consensus/engine.js';
import type {
  HostToStore,
  NodeToStore,
  StateStoreConfig,
  StateStoreControl,
  StoreToHost,
} from '../src/ports/messages.js';
import { unreachable } from '../src/errors/assert.js';
import { ClusterError } from '../src/errors/errors.js';
import { asSentence } from '../src/text/words.js';
import { buffersToMove } from '../src/ports/messages.js';
import { packedIfMany } from '../src/store/packed-results.js';
import type { Publisher } from '../src/metadata/watching/publisher.js';
import { MetadataStoreMeters, type MetadataStoreMetrics } from '../src/metrics/metadata-store-meters.js';
import { payloadBytes } from '../src/consensus/raft/entries.js';
import type { SnapshotWrite } from '../src/consensus/raft/messages.js';
import { createDeadlines } from '../src/runtime/deadlines.js';
import type { ActorContext } from '../src/runtime/serve.js';
import { toResultRuns, type ResultRun } from '../src/consensus/state-machine/result-runs.js';
import { ControllerHolder } from '../src/consensus/state-machine/controller-holder.js';
import { createReplicatedState, type ReplicatedState } from '../src/consensus/state-machine/exactly-once.js';
import type { HostedController, Moment } from '../src/consensus/state-machine/hosted-controller.js';
import { ReadQueue, type ReadQueueOptions } from '../src/consensus/state-machine/read-queue.js';
import type { HostedStateMachine, StateMachineError } from '../src/consensus/state-machine/state-machine.js';
import { corruptLog } from '../src/consensus/storage/corrupt-log.js';
import { openFileSnapshots } from '../src/consensus/storage/file-snapshots.js';
import { segmentNumbers } from '../src/consensus/storage/log-segment.js';
import { diskOf } from '../src/consensus/storage/node-memory.js';
import { SnapshotKeeping } from '../src/consensus/storage/snapshot-keeping.js';
import type { SnapshotStore } from '../src/consensus/storage/snapshot-store.js';
import { createVolatileSnapshots } from '../src/consensus/storage/volatile-snapshots.js';

/** The maximum size of committed entries in flight to this store. */
const PULL_WINDOW_BYTES = 4 * 1024 * 1024;
/**
 * More entries are requested once this much has been applied, since a request for every batch would cost the node a
 * turn.
 */
const PULL_AGAIN_BYTES = PULL_WINDOW_BYTES / 4;

/** The host or a broker. */
interface Client {
  readonly port: MessagePort;
  readonly post: (message: StoreToHost) => void;
  readonly receive: (message: HostToStore) => void;
  readonly reads: ReadQueue;
}

export class StateStore implements StateStoreControl {
  readonly #context: ActorContext<'metadata-store'>;
  readonly #host: Client;
  /** Keyed by the incarnation of the broker's thread. */
  readonly #brokers = new Map<number, Client>();
  /** The sessions of brokers. All others belong to the host. */
  readonly #sessions = new Map<string, Client>();
  readonly #node: MessagePort;
  readonly #machine: HostedStateMachine;
  readonly #state: ReplicatedState;
  readonly #snapshotStore: SnapshotStore;
  readonly #snapshots: SnapshotKeeping;
  readonly #meters: MetadataStoreMeters;
  /** Null for a custom state machine, which has no controller. */
  readonly #controllerHolder: ControllerHolder | null;
  /**
   * Messages that have arrived are handled before timers, so that a stall of this thread is never mistaken for silence
   * of its peers.
   */
  readonly #deadlines = createDeadlines<'controller'>(() => {
    setImmediate(() => {
      if (this.#deadlines.takeDue() !== null) this.#control();
    });
  });
  /** Null for a custom state machine, which cannot be watched. */
  readonly #publisher: Publisher | null;
  /** Chunks of the snapshot being received. */
  #received: Uint8Array[] = [];
  readonly #readQueues = new Set<ReadQueue>();
  /** Serves the reads that other processes forward to the controller on this node. */
  readonly #forwarded: ReadQueue;
  /** The size of applied entries that were not requested again yet. */
  #consumedBytes = 0;

  constructor(context: ActorContext<'metadata-store'>, { machine, controller, pendingRules, publish }: Hosted) {
    this.#context = context;
    this.#node = context.port('node');
    this.#machine = machine;
    this.#controllerHolder = controller === null ? null : new ControllerHolder(controller, pendingRules);
    this.#state = createReplicatedState(machine, context.config.bootstrap);
    this.#snapshotStore = openStore(context.config, this.#state);
    this.#meters = new MetadataStoreMeters(this.#state.appliedIndex);
    this.#snapshots = new SnapshotKeeping({
      store: this.#snapshotStore,
      snapshotEntries: context.config.snapshotEntries,
      appliedIndex: () => this.#state.appliedIndex,
      capture: () => this.#state.capture(),
      perform: (work) => this.#orEnd(work),
      kept: (index, tookMs) => {
        this.#meters.saved(tookMs);
        context.log('debug', 'snapshot kept', { index, tookMs });
        this.#postNode({ kind: 'snapshotDurable', index });
      },
    });
    this.#host = this.#serve(context.port('host'));
    this.#publisher = publish(this.#state.appliedIndex, this.#host.post);
    this.#node.on('message', (message: NodeToStore) => {
      this.#orEnd(() => this.#receiveFromNode(message));
    });
    this.#forwarded = this.#openReadQueue((message) => this.#node.postMessage(message));
    this.#postNode({ kind: 'pull', bytes: PULL_WINDOW_BYTES, appliedIndex: this.#state.appliedIndex });
  }

  appliedIndex(): number {
    return this.#state.appliedIndex;
  }

  areRulesInForce(): boolean {
    return this.#controllerHolder?.areRulesInForce() !== false;
  }

  metrics(): MetadataStoreMetrics {
    return this.#meters.read(this.#state.appliedIndex);
  }

  takeSnapshot(): Promise<number> {
    return this.#snapshots.take();
  }

  dump(withState: boolean): { appliedIndex: number; stateHash: string; state?: unknown } {
    return {
      appliedIndex: this.#state.appliedIndex,
      stateHash: this.#state.digest(),
      ...(withState ? { state: this.#state.dump() } : {}),
    };
  }

  stop(): void {
    for (const readQueue of this.#readQueues) readQueue.stop();
    this.#deadlines.close();
    this.#snapshots.stop();
    for (const { port } of this.#brokers.values()) port.close();
  }

  #receiveFromNode(message: NodeToStore): void {
    switch (message.kind) {
      case 'committed':
        this.#apply(message);
        return;
      case 'reads':
        this.#read(this.#host.reads, message);
        return;
      case 'forwardedReads':
        this.#read(this.#forwarded, message);
        return;
      case 'brokerReads':
        this.#read(this.#brokers.get(message.broker)?.reads, message);
        return;
      case 'brokerSession': {
        const broker = this.#brokers.get(message.broker);
        if (broker !== undefined) this.#sessions.set(message.session, broker);
        return;
      }
      case 'attachBroker':
        this.#brokers.set(message.broker, this.#serve(message.port));
        return;
      case 'detachBroker':
        this.#detachBroker(message.broker);
        return;
      case 'leadership':
        if (this.#controllerHolder?.update(message.leadership, this.#moment()) === true) this.#retryParked();
        this.#control();
        return;
      case 'snapshotRead':
        this.#postNode({ kind: 'snapshotChunk', to: message.read.to, ...this.#snapshotStore.read(message.read) });
        return;
      case 'snapshotWrite':
        this.#receiveChunk(message.write);
        return;
      default:
        unreachable(message);
    }
  }

  #apply({ runs, answer }: Extract<EngineToStore, { kind: 'committed' }>): void {
    const results = this.#state.applyRuns(runs);
    // Publish before responding, so that views have reached a response's index by the time it arrives.
    this.#publisher?.applied(this.#state.appliedIndex);
    if (answer && results.length > 0) this.#postResults(toResultRuns(results));
    const bytes = runs.reduce((sum, run) => sum + payloadBytes(run), 0);
    this.#consumedBytes += bytes;
    if (this.#consumedBytes >= PULL_AGAIN_BYTES) {
      this.#postNode({ kind: 'pull', bytes: this.#consumedBytes, appliedIndex: this.#state.appliedIndex });
      this.#consumedBytes = 0;
    }
    this.#snapshots.applied(bytes);
    for (const readQueue of this.#readQueues) readQueue.applied();
    this.#control();
  }

  // ------------------------------------------------------------ clients

  #serve(port: MessagePort): Client {
    const isMetadata = this.#context.config.stateMachine === null;
    const post = (message: StoreToHost): void => {
      const posted = isMetadata ? packedIfMany(message) : message;
      port.postMessage(posted, buffersToMove(packedIn(posted)));
    };
    const reads = this.#openReadQueue(post, {
      answer: (request) => this.#machine.queryInPieces?.(request) ?? null,
      post,
    });
    const receive = (message: HostToStore): void => {
      if (message.kind === 'query') reads.answerLocal(message.batch);
      else if (message.kind === 'forget') reads.forget(message.reads);
      else if (message.kind === 'more') reads.continue(message.read);
      else this.#publisher?.receive(message, post);
    };
    port.on('message', receive);
    return { port, post, receive, reads };
  }

  #detachBroker(instanceId: number): void {
    const broker = this.#brokers.get(instanceId);
    if (broker === undefined) return;
    this.#brokers.delete(instanceId);
    this.#readQueues.delete(broker.reads);
    this.#publisher?.unsubscribeAll(broker.post);
    for (const [session, client] of this.#sessions) if (client === broker) this.#sessions.delete(session);
    broker.port.off('message', broker.receive);
    broker.port.close();
  }

  /** The read queue is undefined if the broker has ended. Its last heartbeat must then not unfence it. */
  #read(
    readQueue: ReadQueue | undefined,
    { index, batch }: { readonly index: number; readonly batch: ReadBatch },
  ): void {
    if (readQueue === undefined) return;
    this.#controllerHolder?.onRequests(batch.requests, this.#moment());
    readQueue.wait(index, batch);
    this.#control();
  }

  #postResults(all: readonly ResultRun[]): void {
    const byClient = new Map<Client, ResultRun[]>();
    for (const run of all) {
      const client = this.#sessions.get(run.session) ?? this.#host;
      const runs = byClient.get(client);
      if (runs === undefined) byClient.set(client, [run]);
      else runs.push(run);
    }
    for (const [{ post }, runs] of byClient) post({ kind: 'answers', runs });
  }

  // ------------------------------------------------------------ the controller

  #control(): void {
    if (this.#controllerHolder === null) return;
    const moment = this.#moment();
    const proposal = this.#controllerHolder.takeProposal(moment, this.#state.appliedTerm);
    if (proposal !== null) this.#postNode(proposal);
    const wakeUpAt = this.#controllerHolder.nextWakeUp(moment);
    if (wakeUpAt === Number.POSITIVE_INFINITY) this.#deadlines.stop('controller');
    else this.#deadlines.start('controller', wakeUpAt - moment.now);
  }

  #moment(): Moment {
    return { now: performance.now(), unixMs: Date.now(), appliedIndex: this.#state.appliedIndex };
  }

  // ------------------------------------------------------------ snapshots

  /** Changes nothing before the last chunk, so that an interrupted transfer leaves the old state. */
  #receiveChunk({ snapshot, offset, bytes, done }: SnapshotWrite): void {
    if (offset === 0) this.#received = [];
    this.#received.push(bytes);
    if (!done) return;
    const chunks = this.#received;
    this.#received = [];
    // An older snapshot than the applied state contains nothing new.
    const isNew = snapshot.index > this.#state.appliedIndex;
    const ok = !isNew || this.#state.restore(Buffer.concat(chunks), snapshot, endNode);
    if (isNew && ok) {
      this.#meters.received();
      this.#context.log('info', 'snapshot received', { index: snapshot.index, term: snapshot.term });
      this.#publisher?.restored(snapshot.index);
      this.#snapshots.keepReceived({ description: snapshot, received: true, serialize: () => chunks });
    }
    this.#postNode({ kind: 'snapshotRestored', index: snapshot.index, ok });
    this.#retryParked();
  }

  #retryParked(): void {
    for (const readQueue of this.#readQueues) readQueue.retryParked();
  }

  #openReadQueue(post: (message: AnsweredReads) => void, inPieces?: ReadQueueOptions['inPieces']): ReadQueue {
    const readQueue = new ReadQueue({
      ...(inPieces === undefined ? {} : { inPieces }),
      machine: this.#machine,
      answerControl: (request) => this.#controllerHolder?.answer(request, this.#moment()),
      appliedIndex: () => this.#state.appliedIndex,
      post,
    });
    this.#readQueues.add(readQueue);
    return readQueue;
  }

  /** Runs `work`, and ends the store on a storage error: storage that has failed once cannot be trusted. */
  #orEnd(work: () => void): void {
    try {
      work();
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
      this.#context.fail(error);
    }
  }

  #postNode(message: StoreToEngine): void {
    this.#node.postMessage(message);
  }
}

/** The leader would send the same snapshot again and again, and the user's `restore` would never take it. */
function endNode(error: Error): never {
  throw error;
}

/** The snapshot has passed its checksum, so the user must not be sent to repair or wipe the folder. */
function refuseStart(file: string, { message, method, index }: StateMachineError): never {
  const advice = `The snapshot ${file} is intact. Correct restore(), so that it reads what snapshot() wrote.`;
  throw new ClusterError('InvalidArgument', `${asSentence(message)} ${advice}`, { method, index, file });
}

/** Starts with the newest snapshot, if the node has one. */
function openStore({ files }: StateStoreConfig, state: ReplicatedState): SnapshotStore {
  if (files === null) return createVolatileSnapshots(state.capture());
  const { store, newest } = openFileSnapshots(diskOf(files, 'snapshots'), files.folder, files.identity);
  try {
    if (
      newest !== null &&
      !state.restore(newest.content, newest.description, (error) => refuseStart(newest.path, error))
    )
      throw corruptLog(newest.path, 0, 'this state machine cannot restore its content');
  } catch (error) {
    store.close();
    throw error;
  }
  if (files.memory === null) return store;
  const log = diskOf(files, 'log');
  return createVolatileSnapshots(state.capture(), {
    store,
    logSegments: () => segmentNumbers(log, files.folder).length,
  });
}

/** The packed number arrays in a message. They are allocated for each message, so they can be transferred. */
function packedIn(message: StoreToHost): Float64Array[] {
  if (message.kind === 'packedAnswers') return [message.records.numbers];
  if (message.kind === 'image') return [message.steps.numbers];
  return message.kind === 'changes' && message.changes !== null ? [message.changes.numbers] : [];
}

interface Hosted {
  readonly machine: HostedStateMachine;
  readonly controller: HostedController | null;
  /** The rules version that this store must activate, or null if there is none. */
  readonly pendingRules: () => number | null;
  readonly publish: (appliedIndex: number, post: (message: StoreToHost) => void) => Publisher | null;
}
