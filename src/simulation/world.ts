/** The complete state of one simulation, and the trace of its events. */
import type { Random } from '../base/random/random.ts';
import type { Log } from '../consensus/node/effects.ts';
import type { StoreToHost } from '../consensus/ports/messages.ts';
import type { ReadResponse, RequestResponse } from '../consensus/raft/messages.ts';
import { digestText, extendDigest } from './digest.ts';
import type { EventQueue } from './event-queue.ts';
import type { FaultCounts } from './faults.ts';
import type { History } from './checks/history.ts';
import type { MachineOptions } from './machine.ts';
import type { Network } from './network.ts';
import type { SimulatedNode } from './simulated-node.ts';
import type { Plan } from './plan.ts';
import type { Workload } from './workloads/workload.ts';

export interface ProposedCommand {
  readonly attempt: number;
  readonly bytes: Uint8Array;
}

/** The users of the nodes, who receive their responses. */
export interface Client {
  applied(node: SimulatedNode, proposal: number, index: number): void;
  /** Called when the node has confirmed or refused a read. */
  readAnswered(node: SimulatedNode, result: ReadResponse): void;
  readReachedStore(node: SimulatedNode, id: number): void;
  requestAnswered(node: SimulatedNode, result: RequestResponse): void;
  /** Called by the read queue of a node's store. */
  storeAnswered(node: SimulatedNode, message: StoreToHost): void;
  /** Called when a node's controller has started or stopped leading. */
  controllerChanged(node: SimulatedNode): void;
  /** Called when the controller proposes a command. */
  commandProposed(node: SimulatedNode, command: ProposedCommand): void;
  /** The numbers for one more proposal. */
  nextNumbers(): { readonly attempt: number; readonly operation: number };
}

/** The ways to continue a node's threads: after a new input, or at the end of a wait. */
export interface Turns {
  advance(node: SimulatedNode): void;
  advanceStore(node: SimulatedNode): void;
  resume(node: SimulatedNode): void;
}

/** First faults occur, then only a majority is healed, then everything is healed, and finally the clients stop. */
export type Phase = 'faults' | 'majority' | 'peace' | 'idle';

/** Actions from outside: see `actions.ts`. */
interface Actions {
  readonly seed: number;
  /** The numbers of the actions that may happen during the faults. Null: all. */
  readonly only: ReadonlySet<number> | null;
  /** Descriptions of the actions, by number. Null: not recorded. */
  readonly taken: Map<number, string> | null;
}

/** The parts of every simulation: a clock, the actions of its seed, and the trace of events. */
export interface Stage {
  readonly random: Random;
  readonly queue: EventQueue;
  readonly faults: FaultCounts;
  readonly actions: Actions;
  /** Deliveries, timers, completions and actions from outside, without the clock's internal events. */
  events: number;
  traceDigest: number;
  phase: Phase;
  readonly log: ((line: string) => void) | null;
}

export interface World extends Stage {
  readonly plan: Plan;
  readonly network: Network;
  readonly workload: Workload;
  readonly nodes: SimulatedNode[];
  readonly history: History;
  readonly client: Client;
  readonly turns: Turns;
  /** Whether a delay or a lack of progress is a failure. */
  readonly checksProgress: boolean;
  snapshotsInstalled: number;
}

export function machineOptions({ workload, plan, history }: World): MachineOptions {
  return { workload, plan, outcomes: history.outcomes };
}

const codes = new Map<string, number>();

/** Counts an event and adds it to the trace. */
export function happened(stage: Stage, what: string, node: number, detail: number): void {
  const code = codes.getOrInsertComputed(what, () => digestText(what));
  stage.events += 1;
  const timed = extendDigest(extendDigest(stage.traceDigest, code), Math.floor(stage.queue.nowMs * 1000));
  stage.traceDigest = extendDigest(extendDigest(timed, node), detail);
}

/** Logs a line during a replay. Costs nothing otherwise. */
export function log(stage: Stage, line: () => string): void {
  if (stage.log !== null) stage.log(`${stage.queue.nowMs.toFixed(2).padStart(10)}  ${line()}`);
}

/** Adds a node's own log lines to a replay. */
export function logOf(stage: Stage, { member }: SimulatedNode): Log {
  return (_level, message, fields) => log(stage, () => `node ${member.id} logs ${message} ${JSON.stringify(fields)}`);
}
