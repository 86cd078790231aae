/**
 * The thread of one Raft node: receives messages on its ports, steps the pure core (`src/consensus/raft`) once a turn,
 * and performs the turn's effects in the order that `performTurn` yields. It makes no protocol decisions.
 */
import type { MessagePort } from 'node:worker_threads';
import { must, unreachable } from '../src/errors/assert.js';
import type { ReadBatch, StoreToEngine } from '../src/consensus/engine.js';
import { copyEntries } from '../src/consensus/raft/copy-entries.js';
import { payloadAt, type EntryRun, type PackedPayloads } from '../src/consensus/raft/entries.js';
import { firstLogIndex, lastLogIndex } from '../src/consensus/raft/log.js';
import type {
  Input,
  MembershipChange,
  RaftMessage,
  ReadResponse,
  RefusalReason,
  TimerCommand,
  TimerName,
} from '../src/consensus/raft/messages.js';
import { Quiescence } from '../src/consensus/raft/quiescence.js';
import { createRaft } from '../src/consensus/raft/state.js';
import { raftStatus, type RaftStatus } from '../src/consensus/raft/status.js';
import { performTurn, type TurnEffect } from '../src/consensus/raft/turn.js';
import { openEnvelope } from '../src/consensus/state-machine/envelope.js';
import { diskOf } from '../src/consensus/storage/node-memory.js';
import { openStorage } from '../src/consensus/storage/open-storage.js';
import type { LogStorage } from '../src/consensus/storage/storage.js';
import { createEndpoint, type Endpoint } from '../src/consensus/transport/endpoint.js';
import { flatten, unflatten, type FlatFrame } from '../src/consensus/transport/flat-frames.js';
import { LinkLimits } from '../src/consensus/transport/limits.js';
import type { LinkToNode, NodeToLink } from '../src/consensus/transport/messages.js';
import { groupByPeer } from '../src/consensus/transport/packing.js';
import { SpareFollowers } from '../src/consensus/transport/spare-followers.js';
import { ClusterError } from '../src/errors/errors.js';
import type {
  ClientToNode,
  HostToNode,
  LogExcerpt,
  NodeToHost,
  NodeToStore,
  RaftNodeControl,
} from '../src/ports/messages.js';
import { RaftNodeMeters, type RaftNodeMetrics } from '../src/metrics/raft-node-meters.js';
import { createRandom } from '../src/random/random.js';
import { createDeadlines } from '../src/runtime/deadlines.js';
import { serveActor, type ActorContext } from '../src/runtime/serve.js';
import type { ActorOutcome, ActorTask } from '../src/runtime/task.js';

export { countOpenFiles } from '../src/consensus/storage/node-disk.js';

export default function raftNode(task: ActorTask<'raft-node'>): Promise<ActorOutcome> {
  return serveActor(task, (context) => new RaftNode(context));
}

/**
 * How long a node may collect what nobody waits for: a follower the committed entries for its store, and a leader
 * deferrable proposals. So a single client wakes fewer threads, and causes fewer syncs.
 */
const COLLECT_MS = 10;

/** Size limit of a log excerpt. A single entry may exceed it. */
const MAX_EXCERPT_BYTES = 4 * 1024 * 1024;

interface PeerLink {
  readonly port: MessagePort;
  readonly endpoint: Endpoint;
}

interface AttachedBroker {
  readonly instanceId: number;
  readonly port: MessagePort;
  /** The session of the broker's latest write. */
  session: string;
}

class RaftNode implements RaftNodeControl {
  readonly #context: ActorContext<'raft-node'>;
  readonly #host: MessagePort;
  readonly #store: MessagePort;
  readonly #raft;
  readonly #storage: LogStorage;
  readonly #meters = new RaftNodeMeters();
  /** The stored log begins at this index, or slightly before it. */
  #firstLogIndex: number;
  readonly #quiescence: Quiescence;
  readonly #deadlines = createDeadlines<TimerName>(() => this.#scheduleTurn());
  readonly #links = new Map<number, PeerLink>();
  readonly #spare = new SpareFollowers();
  #spareTimer: NodeJS.Timeout | undefined;
  /** Keyed by the incarnation of the broker's thread. */
  readonly #brokers = new Map<number, AttachedBroker>();
  /** The latest leadership report, kept for brokers that attach later. */
  #leadership: NodeToHost | null = null;
  /**
   * The requests that the core is working on, by the id that the core knows. It sees a whole batch of reads as one
   * read.
   */
  readonly #reads = new Map<number, { readonly batch: ReadBatch; readonly broker: AttachedBroker | null }>();
  readonly #requests = new Map<number, (refused: RefusalReason | null) => void>();
  #lastId = 0;
  /** The last term in which this incarnation was the leader. Its store posts the results of that term's entries. */
  #leaderTerm = 0;
  /** Committed entries, batched for the store, for which no response is needed. */
  #collected: EntryRun[] = [];
  #collectTimer: NodeJS.Timeout | undefined;
  #inputs: Input[] = [];
  #turnScheduled = false;
  /** Starts a turn for deferred proposals, unless another input does so first. */
  #deferTimer: NodeJS.Timeout | undefined;
  /** The log up to this index contains all deferred proposals. Infinity until their turn has ended. */
  #deferredIndex = 0;
  #stopped = false;

  constructor(context: ActorContext<'raft-node'>) {
    const { config } = context;
    this.#context = context;
    this.#host = context.port('host');
    this.#store = context.port('store');
    const { files, bootstrap } = config;
    const log = diskOf(files, 'log', (tookMs) => this.#meters.synced(tookMs));
    const { stored, storage } = openStorage({ log, snapshots: diskOf(files, 'snapshots') }, files, bootstrap);
    this.#storage = storage;
    this.#meters.recovered(stored.snapshot.index);
    this.#raft = createRaft({ self: config.hello.member, stored, limits: config.limits });
    this.#firstLogIndex = firstLogIndex(this.#raft.log);
    this.#quiescence = new Quiescence(config, createRandom(config.seed));
    this.#host.on('message', (message: HostToNode) => this.#receiveFromHost(message));
    this.#store.on('message', (message: StoreToEngine) => this.#enqueue(message));
    this.#scheduleTurn();
  }

  // ------------------------------------------------------------ control plane

  status(): RaftStatus {
    return raftStatus(this.#raft);
  }

  metrics(): RaftNodeMetrics {
    return this.#meters.read(this.status());
  }

  entries(from: number, to: number): LogExcerpt {
    const { log, commitIndex } = this.#raft;
    return { commitIndex, entries: copyEntries(log, from, to, MAX_EXCERPT_BYTES) };
  }

  campaign(): void {
    this.#enqueue({ kind: 'campaign' });
  }

  flushCommits(): void {
    if (this.#raft.role === 'leader') this.#deadlines.start('heartbeat', 0);
    this.#sendHeld();
    this.#postCollected();
  }

  allowQuiescence(isAllowed: boolean): void {
    this.#spare.isAllowed = isAllowed;
    this.#sendHeld();
    for (const command of this.#quiescence.allowQuiescence(isAllowed)) this.#performTimer(command);
  }

  changeMembership(change: MembershipChange): Promise<RefusalReason | null> {
    return this.#request((id) => ({ kind: 'changeMembership', id, change }));
  }

  transferLeadership(to: number): Promise<RefusalReason | null> {
    return this.#request((id) => ({ kind: 'transferLeadership', id, to }));
  }

  attachLink(peer: number, port: MessagePort): void {
    this.detachLink(peer);
    const flatPort = { postMessage: (message: NodeToLink) => port.postMessage(flatten(message)) };
    const endpoint = createEndpoint(this.#context.config.hello, flatPort, {
      peerUp: (member) => {
        this.#postHost({ kind: 'peer', peer: member, connected: true });
        this.#enqueue({ kind: 'peerUp', member });
      },
      peerLost: (member) => {
        this.#postHost({ kind: 'peer', peer: member, connected: false });
        this.#sendHeld();
      },
      peerDown: (member) => this.#enqueue({ kind: 'peerDown', member }),
      message: (message) => this.#enqueue({ kind: 'message', message }),
    });
    port.on('message', (message: LinkToNode | FlatFrame) => endpoint.receive(unflatten(message)));
    this.#links.set(peer, { port, endpoint });
  }

  detachLink(peer: number): void {
    this.#links.get(peer)?.port.close();
    this.#links.delete(peer);
  }

  stop(): void {
    this.#stopped = true;
    this.#sendHeld();
    this.#deadlines.close();
    clearTimeout(this.#deferTimer);
    clearTimeout(this.#collectTimer);
    this.#storage.close();
    for (const link of this.#links.values()) link.port.close();
    for (const { port } of this.#brokers.values()) port.close();
  }

  // ------------------------------------------------------------ inputs

  #receiveFromHost(message: HostToNode): void {
    if (message.kind === 'attachBroker') this.#attachBroker(message.broker, message.nodePort, message.storePort);
    else if (message.kind === 'detachBroker') {
      this.#brokers.get(message.broker)?.port.close();
      this.#brokers.delete(message.broker);
      this.#postStore(message);
    } else this.#receiveFromClient(message, null);
  }

  #attachBroker(instanceId: number, port: MessagePort, storePort: MessagePort): void {
    const broker: AttachedBroker = { instanceId, port, session: '' };
    this.#brokers.set(instanceId, broker);
    this.#store.postMessage({ kind: 'attachBroker', broker: instanceId, port: storePort } satisfies NodeToStore, [
      storePort,
    ]);
    port.on('message', (message: ClientToNode) => this.#receiveFromClient(message, broker));
    if (this.#leadership !== null) this.#postClient(broker, this.#leadership);
  }

  /** `broker` null: the client is the host. */
  #receiveFromClient(message: ClientToNode, broker: AttachedBroker | null): void {
    if (message.kind === 'propose') {
      if (broker !== null) this.#reportSessions(broker, message.payloads);
      if (message.isDeferrable === true) this.#defer(message);
      else this.#enqueue(message);
    } else if (message.kind === 'read') {
      this.#lastId += 1;
      this.#reads.set(this.#lastId, { batch: message.batch, broker });
      this.#enqueue({ kind: 'read', id: this.#lastId });
    } else this.#postClient(broker, { kind: 'status', status: this.status() });
  }

  #reportSessions(broker: AttachedBroker, payloads: PackedPayloads): void {
    for (let position = 0; position < payloads.count; position += 1) {
      const { session } = must(openEnvelope(payloadAt(payloads, position)), 'an envelope');
      if (session !== broker.session) this.#postStore({ kind: 'brokerSession', broker: broker.instanceId, session });
      broker.session = session;
    }
  }

  #request(input: (id: number) => Input): Promise<RefusalReason | null> {
    this.#lastId += 1;
    const id = this.#lastId;
    this.#enqueue(input(id));
    return new Promise((resolve) => this.#requests.set(id, resolve));
  }

  #enqueue(input: Input): void {
    this.#inputs.push(input);
    this.#scheduleTurn();
  }

  #defer(input: Input): void {
    this.#inputs.push(input);
    this.#deferredIndex = Number.POSITIVE_INFINITY;
    this.#deferTimer ??= setTimeout(() => this.#scheduleTurn(), COLLECT_MS);
  }

  /**
   * A poll of the ports precedes the check phase, so a turn sees everything that has arrived before any timer that is
   * due.
   */
  #scheduleTurn(): void {
    if (this.#turnScheduled) return;
    this.#turnScheduled = true;
    setImmediate(() => this.#turn());
  }

  #turn(): void {
    this.#turnScheduled = false;
    if (this.#stopped) return;
    const inputs = this.#inputs;
    this.#inputs = [];
    clearTimeout(this.#deferTimer);
    this.#deferTimer = undefined;
    this.#meters.turn(inputs.length);
    try {
      this.#perform(inputs);
      this.#deferredIndex = this.#lastDeferredIndex();
      for (let timer = this.#deadlines.takeDue(); timer !== null; timer = this.#deadlines.takeDue()) {
        this.#perform([{ kind: 'timer', timer }]);
      }
      this.#compactStorage();
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
      // Storage that has failed once cannot be trusted, so the node ends and sends nothing from this turn.
      this.stop();
      this.#context.fail(error);
    }
  }

  #compactStorage(): void {
    const first = firstLogIndex(this.#raft.log);
    if (first === this.#firstLogIndex) return;
    this.#firstLogIndex = first;
    this.#storage.compact(first);
  }

  // ------------------------------------------------------------ effects

  #perform(inputs: readonly Input[]): void {
    for (const command of this.#quiescence.onInputs(inputs)) this.#performTimer(command);
    for (const effect of performTurn(this.#raft, inputs)) this.#performEffect(effect);
  }

  #performEffect(effect: TurnEffect): void {
    switch (effect.kind) {
      case 'send':
        this.#sendOrHold(effect.messages);
        return;
      case 'persist':
        this.#meters.persisting(effect.persist);
        this.#storage.persist(effect.persist);
        return;
      case 'apply':
        for (const { runs, answer } of splitByOrigin(effect.runs, this.#leaderTerm)) {
          if (answer) this.#postStore({ kind: 'committed', runs, answer });
          else this.#collect(runs);
        }
        return;
      case 'reads':
        this.#answerReads(effect.reads);
        return;
      case 'answers':
        for (const { id, refused } of effect.answers) {
          must(this.#requests.get(id), `request ${id}`)(refused);
          this.#requests.delete(id);
        }
        return;
      case 'timers':
        for (const command of effect.timers) this.#performTimer(command);
        return;
      case 'snapshotReads':
        for (const read of effect.snapshotReads) this.#postStore({ kind: 'snapshotRead', read });
        return;
      case 'snapshotWrites':
        for (const write of effect.snapshotWrites) this.#postStore({ kind: 'snapshotWrite', write });
        return;
      case 'leadership':
        this.#announce(effect);
        return;
      case 'configuration':
        this.#postHost(effect);
        return;
      default:
        unreachable(effect);
    }
  }

  #sendOrHold(messages: readonly RaftMessage[]): void {
    const { role, peers } = this.#raft;
    this.#send(this.#spare.pass(messages, role === 'leader' ? peers : [], performance.now()));
    if (this.#spare.isHolding) this.#spareTimer ??= setTimeout(this.#sendHeld, LinkLimits.spareDelayMs);
  }

  readonly #sendHeld = (): void => {
    clearTimeout(this.#spareTimer);
    this.#spareTimer = undefined;
    this.#send(this.#spare.release());
  };

  #send(all: readonly RaftMessage[]): void {
    for (const [peer, messages] of groupByPeer(all)) this.#links.get(peer)?.endpoint.send(messages);
  }

  #announce(report: Extract<TurnEffect, { kind: 'leadership' }>): void {
    const { leadership } = report;
    if (leadership.role === 'leader') this.#leaderTerm = leadership.term;
    this.#meters.learned(leadership);
    this.#context.log('info', 'leadership', { ...leadership });
    this.#leadership = report;
    for (const broker of this.#brokers.values()) this.#postClient(broker, report);
    this.#postHost(report);
    this.#postStore(report);
  }

  #performTimer(command: TimerCommand): void {
    const delayMs = this.#quiescence.delayMs(command);
    if (delayMs === null) this.#deadlines.stop(command.timer);
    else this.#deadlines.start(command.timer, delayMs);
  }

  #lastDeferredIndex(): number {
    return Math.min(this.#deferredIndex, lastLogIndex(this.#raft.log));
  }

  /** A read at this node also waits for the proposals that it has deferred. */
  #answerReads(results: readonly ReadResponse[]): void {
    for (const { id, index: confirmed } of results) {
      const index = confirmed === null ? null : Math.max(confirmed, this.#lastDeferredIndex());
      const { batch, broker } = must(this.#reads.get(id), `read ${id}`);
      this.#reads.delete(id);
      if (index === null) this.#postClient(broker, { kind: 'readsRefused', batches: [batch.id] });
      else if (broker === null) this.#postStore({ kind: 'reads', index, batch });
      else this.#postStore({ kind: 'brokerReads', broker: broker.instanceId, index, batch });
    }
  }

  #postClient(broker: AttachedBroker | null, message: NodeToHost): void {
    (broker?.port ?? this.#host).postMessage(message);
  }

  #postHost(message: NodeToHost): void {
    this.#host.postMessage(message);
  }

  #collect(runs: readonly EntryRun[]): void {
    this.#collectTimer ??= setTimeout(() => {
      this.#collectTimer = undefined;
      this.#postCollected();
    }, COLLECT_MS);
    this.#collected.push(...runs);
  }

  #postCollected(): void {
    const runs = this.#collected;
    this.#collected = [];
    if (runs.length > 0 && !this.#stopped) this.#store.postMessage({ kind: 'committed', runs, answer: false });
  }

  #postStore(message: NodeToStore): void {
    this.#postCollected();
    this.#store.postMessage(message);
  }
}

/** Returns the runs in order, split where entries of an earlier term end. */
function splitByOrigin(runs: readonly EntryRun[], leaderTerm: number): { runs: EntryRun[]; answer: boolean }[] {
  const groups: { runs: EntryRun[]; answer: boolean }[] = [];
  for (const run of runs) {
    const isOwnTerm = run.term === leaderTerm;
    const last = groups.at(-1);
    if (last?.answer === isOwnTerm) last.runs.push(run);
    else groups.push({ runs: [run], answer: isOwnTerm });
  }
  return groups;
}
