/**
 * The store's thread of a simulated node: the production `NodeStore` on the node's own clock and faulty disk. Its state
 * and its messages are checked on their way.
 */
import { must } from '../base/errors/assert.ts';
import { drawFraction } from '../base/random/random.ts';
import type { StoreToEngine } from '../consensus/engine.ts';
import { packPayloads, payloadAt, type EntryRun, type PackedPayloads } from '../consensus/raft/entries.ts';
import type { Leadership } from '../consensus/raft/messages.ts';
import { openUnaddressed, type Result } from '../consensus/state-machine/envelope.ts';
import type { ComparingStore } from '../consensus/node/acknowledged-hashes.ts';
import type { ClientId } from '../consensus/node/effects.ts';
import { NodeStore, type NodeStoreOptions } from '../consensus/node/node-store.ts';
import { RaftHashes } from '../consensus/node/raft-hashes.ts';
import { SharedHashes } from '../consensus/node/shared-hashes.ts';
import type { StoreShell, StoreTimer } from '../consensus/node/store-shell.ts';
import type { StoreInput, StoreToHost } from '../consensus/ports/messages.ts';
import { DivergenceChecks } from './checks/divergence-checks.ts';
import { committedAt } from './checks/history.ts';
import { checkWaitingReads } from './checks/read-checks.ts';
import { checkReceivedSnapshot } from './checks/store-checks.ts';
import { demand } from './checks/violation.ts';
import { openSnapshots } from './disk/node-files.ts';
import { countFault } from './faults.ts';
import { createPort, deliver, deliverToStore, later } from './inputs.ts';
import { applyRun, captureSnapshot, restoreSnapshot } from './machine.ts';
import { ownClockMs, readAwakeMs } from './own-time.ts';
import { writeUnaddressed } from './proposal.ts';
import { BROKER, clientOf, type SimulatedNode, type StoreThread } from './simulated-node.ts';
import { happened, log, logOf, type World } from './world.ts';

/** The minimum of `setTimeout`. */
const SHORTEST_TIMER_MS = 1;
/** As in the threads, only the metadata's store splits batches: here in the seeds whose proposals can be larger. */
const MAX_UNSPLIT_ENTRIES = 3;

export class SimulatedStore implements StoreThread {
  readonly inbox: (() => void)[] = [];
  admission: number | null = null;
  readonly #world: World;
  readonly #node: SimulatedNode;
  readonly #store: NodeStore;
  /** Undefined unless the stores compare their results. */
  readonly #divergence: DivergenceChecks | undefined;
  readonly #fromNode;
  readonly #toNode;
  /** The latest start of each running timer. Earlier ones do not fire. */
  readonly #timers = new Map<StoreTimer, () => void>();
  /** The last term in which the node has led, and the term in which its controller leads now. */
  #leaderTerm = 0;
  #controllerTerm: number | null = null;
  /** How many applied writes of `#leaderTerm` have no result yet. */
  #owedResults = 0;
  #check: ComparingStore['check'] | undefined;
  /** The index of each read that has no response yet, by its id. */
  readonly #waitingReads = new Map<number, number>();

  constructor(world: World, node: SimulatedNode) {
    const { inner, changedKeys } = node.machine;
    this.#world = world;
    this.#node = node;
    this.#fromNode = createPort(world, node);
    this.#toNode = createPort(world, node);
    const { compared } = world.workload;
    this.#divergence = compared && new DivergenceChecks(compared.lineage, node);
    const splits = inner.controlled !== undefined && world.plan.maxProposalEntries > MAX_UNSPLIT_ENTRIES;
    this.#store = new NodeStore(this.#shell(), {
      machine: { ...inner.hosted, changedKeys: () => changedKeys },
      controller: inner.controlled?.controller ?? null,
      pendingRules: () => null,
      publish: () => null,
      maxUnsplitEntries: splits ? MAX_UNSPLIT_ENTRIES : Number.POSITIVE_INFINITY,
      state: this.#checkedState(),
      snapshotStore: openSnapshots(node.files, node.disk),
      snapshotTarget: { kind: 'folder', nodes: world.nodes.length },
      snapshotEntries: world.plan.snapshotEntries,
      callTimeoutMs: Number.POSITIVE_INFINITY,
      pullWindowBytes: world.plan.pullBytes,
      postHost: (message) => this.#postClient(null, message),
      hashes: compared && ((store) => this.#openHashes(store, compared.hashes)),
      isTracing: false,
    });
    this.#store.attachClient(BROKER, (message) => this.#postClient(BROKER, message));
  }

  get isDiverged(): boolean {
    return this.#divergence?.isDiverged === true;
  }

  get hasMissedHash(): boolean {
    return Number.isFinite(this.#check?.missedIndex);
  }

  post(message: StoreInput): void {
    const restoreMs = message.kind === 'snapshotWrite' && message.write.done ? this.#world.plan.syncMs : 0;
    this.#fromNode(restoreMs, () => deliverToStore(this.#world, this.#node, () => this.#receive(message)));
  }

  takeSnapshot(): void {
    const { machine, disk } = this.#node;
    deliverToStore(this.#world, this.#node, () => {
      if (machine.appliedIndex <= disk.snapshot.description.index) return;
      countFault(this.#world.faults, 'forcedSnapshot');
      this.#store.snapshots.request(() => undefined);
    });
  }

  #openHashes(store: ComparingStore, memory: SharedArrayBuffer): RaftHashes {
    this.#check = store.check;
    return new RaftHashes(store, new SharedHashes(memory));
  }

  #receive(message: StoreInput): void {
    const node = this.#node;
    if (message.kind === 'leadership') this.#followLeadership(message.leadership);
    else if ('batch' in message) {
      this.#waitingReads.set(message.batch.id, message.index);
      this.#world.client.readReachedStore(node, message.batch.id);
    } else if (message.kind === 'snapshotWrite' && message.write.done) {
      checkReceivedSnapshot(this.#world.history, node, message.write.snapshot);
    }
    this.#store.receiveFromNode(message);
    const { hasMissedHash } = this;
    if (hasMissedHash) countFault(this.#world.faults, 'overwrittenHash');
    // A diverged store sends no results. One that has missed a hash holds them, and drops them for a snapshot.
    if (this.isDiverged || (message.kind === 'snapshotWrite' && !hasMissedHash)) this.#owedResults = 0;
    // Where replicas are compared, a read also waits for the leader's hashes.
    if (this.#world.checksProgress && this.#divergence === undefined) checkWaitingReads(node, this.#waitingReads);
    demand(
      this.#owedResults === 0 || hasMissedHash,
      'result reaches its client',
      () => `node ${node.member.id} owes ${this.#owedResults} results at index ${node.machine.appliedIndex}`,
    );
  }

  #followLeadership({ role, term, admission, committedInTerm }: Leadership): void {
    const controllerTerm = role === 'leader' && committedInTerm ? term : null;
    if (controllerTerm !== this.#controllerTerm) this.#world.client.controllerChanged(this.#node);
    if (role === 'leader') this.#leaderTerm = term;
    this.#controllerTerm = controllerTerm;
    this.admission = admission;
  }

  // ------------------------------------------------------------ the state

  #checkedState(): NodeStoreOptions['state'] {
    const world = this.#world;
    const node = this.#node;
    const { machine } = node;
    return {
      get appliedIndex() {
        return machine.appliedIndex;
      },
      get appliedTerm() {
        return machine.replicated.appliedTerm;
      },
      applyRuns: (runs) => {
        machine.changedKeys.clear();
        return runs.flatMap((run) => this.#apply(run));
      },
      keptResult: (write) => machine.replicated.keptResult(write),
      capture: () => {
        this.#divergence?.captured();
        const { description, bytes } = captureSnapshot(machine, world.history.outcomes);
        return { description, serialize: () => [bytes] };
      },
      restore(bytes, description) {
        if (node.restoreFails) {
          node.restoreFails = false;
          countFault(world.faults, 'failedRestore');
          log(world, () => `node ${node.member.id} fails to restore the snapshot at ${description.index}`);
          return false;
        }
        world.snapshotsInstalled += 1;
        restoreSnapshot(machine, { description, bytes: new Uint8Array(bytes) });
        return true;
      },
    };
  }

  #apply(run: EntryRun): Result[] {
    const { history, client } = this.#world;
    const { machine, member } = this.#node;
    demand(
      run.firstIndex === machine.appliedIndex + 1,
      'state machine safety',
      () => `node ${member.id} applies ${run.firstIndex} after ${machine.appliedIndex}`,
    );
    const results = applyRun(machine, run, history.outcomes);
    if (run.term === this.#leaderTerm) this.#owedResults += results.length;
    for (let index = run.firstIndex; index <= machine.appliedIndex; index += 1) {
      const { proposal } = must(committedAt(history, index), 'a committed entry');
      if (proposal !== 0) client.applied(this.#node, proposal, index);
    }
    happened(this.#world, 'applied', this.#node.position, machine.appliedIndex);
    log(this.#world, () => `node ${member.id} has applied ${machine.appliedIndex}`);
    return results;
  }

  // ------------------------------------------------------------ effects

  #shell(): StoreShell {
    const world = this.#world;
    const node = this.#node;
    // The clock stands still while a snapshot slice is written, so the disk's time passes before the next slice.
    const diskMs = (): number => world.plan.syncMs * node.slowFactor * (1 + drawFraction(world.random));
    return {
      now() {
        readAwakeMs(world, node);
        return ownClockMs(world, node);
      },
      unixMs: () => Math.floor(world.queue.nowMs),
      startTimer: (timer, delayMs) => {
        const fire = (): void => {
          if (this.#timers.get(timer) === fire) this.#store.timerFired(timer);
        };
        this.#timers.set(timer, fire);
        const lateMs = timer === 'controller' ? 0 : diskMs();
        this.#later(Math.max(SHORTEST_TIMER_MS, delayMs * node.clockRate) + lateMs, fire);
      },
      stopTimer: (timer) => void this.#timers.delete(timer),
      afterMessages: (work) => this.#later(diskMs(), work),
      // A Raft node forwards no reads, so no results come back to it.
      postNode: (message) => this.#postNode(message as StoreToEngine),
      log: logOf(world, node),
      warn: () => undefined,
    };
  }

  #later(delayMs: number, work: () => void): void {
    later(this.#world, this.#node, delayMs, () => deliverToStore(this.#world, this.#node, work));
  }

  #postNode(message: StoreToEngine): void {
    if (message.kind === 'snapshotDurable') this.#divergence?.snapshotKept();
    const input = message.kind === 'propose' ? { ...message, payloads: this.#number(message.payloads) } : message;
    this.#toNode(0, () => {
      happened(this.#world, input.kind, this.#node.position, 0);
      deliver(this.#world, this.#node, input);
    });
  }

  /** Gives the controller's commands the numbers by which the checks follow every proposal. */
  #number(payloads: PackedPayloads): PackedPayloads {
    const { client } = this.#world;
    const sealed: Uint8Array[] = [];
    for (let position = 0; position < payloads.count; position += 1) {
      const bytes = must(openUnaddressed(payloadAt(payloads, position)), 'a command of the controller');
      const numbers = client.nextNumbers();
      client.commandProposed(this.#node, { attempt: numbers.attempt, bytes });
      sealed.push(writeUnaddressed({ ...numbers, bytes }));
    }
    log(this.#world, () => `the controller of node ${this.#node.member.id} proposes ${payloads.count} commands`);
    return packPayloads(sealed);
  }

  /** As the host does, it has the other nodes save their states. It ends no node. */
  #followDivergence({ kind }: StoreToHost): void {
    if (kind !== 'divergence' || !this.isDiverged) return;
    countFault(this.#world.faults, 'divergedReplica');
    log(this.#world, () => `node ${this.#node.member.id} has diverged`);
    for (const other of this.#world.nodes) if (other !== this.#node) other.store?.takeSnapshot();
  }

  #postClient(client: ClientId, message: StoreToHost): void {
    this.#divergence?.posted(message);
    if (message.kind === 'divergence' || message.kind === 'snapshotOverdue') {
      this.#followDivergence(message);
      return;
    }
    if (message.kind === 'readsRefused') for (const id of message.batches) this.#waitingReads.delete(id);
    demand(
      client === clientOf(this.#node),
      'result reaches its client',
      () => `node ${this.#node.member.id} sends ${message.kind} to a client that has sent no request`,
    );
    if (message.kind === 'readAnswers') this.#waitingReads.delete(message.batch);
    if (message.kind === 'answers') for (const { results } of message.runs) this.#owedResults -= results.length;
    else this.#world.client.storeAnswered(this.#node, message);
  }
}
