/**
 * Runs one seed: a cluster under faults until enough has happened, then a healed majority that must commit, and finally
 * no faults at all, when all nodes must reach equal states. Pure: the same seed always gives the same trace.
 */
import { drawFraction, createRandom } from '../base/random/random.ts';
import type { Configuration, Member } from '../consensus/raft/messages.ts';
import { randomOf } from './actions.ts';
import {
  createAdministrator,
  noteRequestResult,
  replaceDivergedLeader,
  startAdministrator,
  type Administrator,
} from './administrator.ts';
import {
  areAllFenced,
  checkFence,
  createBrokers,
  noteBeatArrived,
  noteCommand,
  noteControllerResult,
  noteLeadership,
  startBrokers,
  type Brokers,
} from './brokers.ts';
import { createHistory } from './checks/history.ts';
import { describeFailure, startCountingChecks, type CheckCounts, type SimulationFailure } from './checks/violation.ts';
import {
  areReadsAnswered,
  checkAcknowledged,
  createClients,
  nextNumbers,
  noteApplied,
  noteReadIndex,
  noteReadResult,
  startClients,
  startLastWriter,
  type Clients,
} from './clients.ts';
import { EMPTY_DIGEST, extendDigest } from './digest.ts';
import { digestWorkload } from './workloads/digest-workload.ts';
import { createEventQueue, happenNext } from './event-queue.ts';
import type { FaultCounts } from './faults.ts';
import { runIdle } from './idle.ts';
import { deliver } from './inputs.ts';
import { startNode } from './node-lifecycle.ts';
import { compareAllStates, isSettled, runMajority, runUntil, startPeace, type MajorityReport } from './liveness.ts';
import { createMachine, emptySnapshot } from './machine.ts';
import { startNemesis } from './nemesis.ts';
import { createNetwork } from './network.ts';
import { drawPlan, type NodeRange, type Plan } from './plan.ts';
import { createNode } from './simulated-node.ts';
import { advance, advanceStore, resume } from './turns.ts';
import type { Workload } from './workloads/workload.ts';
import type { World } from './world.ts';

export interface SimulationOptions {
  readonly seed: number;
  /** The number of nodes, 1 to 7, or the range from which it is drawn. */
  readonly nodes?: number | NodeRange;
  /** Default: the plain digest. */
  readonly workload?: Workload;
  /** The average duration of the faults, in events. Each seed draws its own. */
  readonly meanEvents?: number;
  /**
   * Whether a delay or a lack of progress is a failure. Those checks judge the nodes, and not a state machine. Default:
   * true.
   */
  readonly checksProgress?: boolean;
  /** While faults occur, only the actions with these numbers happen. */
  readonly only?: ReadonlySet<number>;
  /** Receives a description of each action, by number. */
  readonly taken?: Map<number, string>;
  /** Receives one line for each event. */
  readonly log?: (line: string) => void;
}

export interface SimulationResult {
  readonly seed: number;
  readonly nodes: number;
  /** Deliveries, timers, completions and actions from outside. */
  readonly events: number;
  /** The number of committed entries. */
  readonly committed: number;
  readonly readsConfirmed: number;
  readonly changesMade: number;
  readonly transfersMade: number;
  readonly snapshotsInstalled: number;
  readonly faults: Readonly<FaultCounts>;
  readonly checks: Readonly<CheckCounts>;
  /** Null: the run ended earlier, or no majority was possible. */
  readonly majority: MajorityReport | null;
  /** A hash of the trace, which is the same for identical runs. */
  readonly traceHash: string;
  readonly failure?: SimulationFailure;
}

interface Cast {
  readonly world: World;
  readonly clients: Clients;
  readonly administrator: Administrator;
  readonly brokers: Brokers;
}

/** A seed counts as tested if it committed this many entries and a fault occurred. */
const COUNTED_ENTRIES = 100;
const MEAN_EVENTS = 3_000;
const MAXIMUM_NODES = 7;
/** Selects a random sequence of its own. It is negative, so that it differs from all action numbers. */
const MAJORITY_PURPOSE = -1;

export function simulate(options: SimulationOptions): SimulationResult {
  const checks = startCountingChecks();
  const cast = createCast(options);
  let majority: MajorityReport | null = null;
  let failure: SimulationFailure | undefined;
  try {
    start(cast);
    runFaults(cast);
    cast.administrator.stopped = true;
    startLastWriter(cast.world, cast.clients);
    majority = runMajority(cast.world, randomOf(options.seed, MAJORITY_PURPOSE));
    runPeace(cast);
    if (cast.world.checksProgress) runIdle(cast.world, cast.clients);
    checkAcknowledged(cast.world, cast.clients);
  } catch (error) {
    failure = describeFailure(error);
  }
  const { world, clients, administrator } = cast;
  const { events, faults, history, plan } = world;
  return {
    seed: options.seed,
    nodes: plan.nodes,
    events,
    committed: history.committed.length,
    readsConfirmed: clients.readsConfirmed,
    changesMade: administrator.changesMade,
    transfersMade: administrator.transfersMade,
    snapshotsInstalled: world.snapshotsInstalled,
    faults,
    checks,
    majority,
    traceHash: extendDigest(world.traceDigest, events).toString(16).padStart(8, '0'),
    ...(failure === undefined ? {} : { failure }),
  };
}

/** Whether this seed was a real test. */
export function counts({ committed, faults }: SimulationResult): boolean {
  return committed >= COUNTED_ENTRIES && Object.keys(faults).length > 0;
}

function rangeOf(nodes: number | NodeRange | undefined): NodeRange {
  if (nodes === undefined) return { from: 1, to: MAXIMUM_NODES };
  return typeof nodes === 'number' ? { from: nodes, to: nodes } : nodes;
}

function createCast(options: SimulationOptions): Cast {
  const { seed, workload = digestWorkload, log = null, only = null, taken = null, checksProgress = true } = options;
  const random = createRandom(seed);
  const plan = drawPlan(random, rangeOf(options.nodes), options.meanEvents ?? MEAN_EVENTS);
  const queue = createEventQueue();
  const faults: FaultCounts = {};
  const clients = createClients();
  const administrator = createAdministrator();
  const brokers = createBrokers();
  const world: World = {
    plan,
    random,
    queue,
    network: createNetwork(queue, random, plan, faults),
    workload,
    nodes: [],
    history: createHistory(),
    faults,
    actions: { seed, only, taken },
    client: {
      applied: (node, proposal) => {
        noteApplied(clients, node, proposal);
        checkFence(world, brokers, proposal);
      },
      readAnswered: (node, result) => {
        if (!brokers.sent.has(result.id)) noteReadIndex(world, clients, node, result);
        else if (result.index === null) brokers.sent.delete(result.id);
      },
      readReachedStore: (node, id) => noteBeatArrived(world, brokers, node, id),
      requestAnswered: (node, result) => noteRequestResult(world, administrator, node, result),
      storeAnswered: (node, message) => {
        if (message.kind === 'readAnswers' && !brokers.sent.has(message.batch)) noteReadResult(clients, node, message);
        else if (message.kind === 'readsRefused') for (const id of message.batches) clients.confirmed.delete(id);
        else noteControllerResult(brokers, message);
      },
      controllerChanged: (node) => noteLeadership(world, brokers, node),
      commandProposed: (node, command) => noteCommand(world, brokers, node, command),
      nextNumbers: () => nextNumbers(clients),
    },
    turns: {
      advance: (node) => advance(world, node),
      advanceStore: (node) => advanceStore(world, node),
      resume: (node) => resume(world, node),
    },
    checksProgress,
    events: 0,
    traceDigest: EMPTY_DIGEST,
    snapshotsInstalled: 0,
    phase: 'faults',
    log,
  };
  addNodes(world, plan);
  return { world, clients, administrator, brokers };
}

/** The first voters share a bootstrap configuration. The others are blank, and wait to be added. */
function addNodes({ nodes, history, random, workload }: World, plan: Plan): void {
  const voters: Member[] = [];
  for (let id = 1; id <= plan.voters; id += 1) voters.push({ id, incarnation: 'a' });
  const bootstrap: Configuration = { voters, learners: [] };
  const blank: Configuration = { voters: [], learners: [] };
  for (let position = 0; position < plan.nodes; position += 1) {
    const clockRate = 1 + (drawFraction(random) * 2 - 1) * plan.clockSkew;
    const configuration = position < plan.voters ? bootstrap : blank;
    const machine = createMachine({ workload, plan, outcomes: history.outcomes }, emptySnapshot(configuration));
    const node = createNode({ position, configuration, clockRate, machine, plan });
    nodes.push(node);
    history.disks.push({ member: node.member, disk: node.disk });
  }
  history.bootstrap = bootstrap;
}

function start({ world, clients, administrator, brokers }: Cast): void {
  for (const node of world.nodes) startNode(world, node);
  const first = world.nodes[0];
  if (first !== undefined) deliver(world, first, { kind: 'campaign' });
  startClients(world, clients);
  startAdministrator(world, administrator);
  startBrokers(world, brokers);
  startNemesis(world);
}

function runFaults({ world }: Cast): void {
  const { plan, history, queue } = world;
  while (history.committed.length < plan.committedEntries && world.events < plan.maxEvents && happenNext(queue));
}

function runPeace({ world, clients, administrator, brokers }: Cast): void {
  startPeace(world);
  const goal = Math.max(world.history.committed.length + 1, COUNTED_ENTRIES + 5);
  runUntil(world, () => world.history.committed.length >= goal, `commits up to ${goal}`);
  clients.stopped = true;
  brokers.stopped = true;
  runUntil(world, () => isSettled(world) && areAllFenced(world), 'members apply all, silent brokers are fenced');
  compareAllStates(world);
  // A read at a sound follower waits for hashes, which only a sound leader publishes.
  const areReadsDone = (): boolean => areReadsAnswered(world, clients) || !replaceDivergedLeader(world, administrator);
  runUntil(world, areReadsDone, 'stores respond to confirmed reads');
}
