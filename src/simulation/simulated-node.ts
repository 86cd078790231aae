/**
 * The state of one simulated node, whether it runs or not: the production core, its disk and state machine, and the
 * faults prepared for it.
 */
import { must } from '../base/errors/assert.ts';
import type { PlacedConfiguration } from '../consensus/raft/configuration.ts';
import type { Configuration, Input, Member, Leadership } from '../consensus/raft/messages.ts';
import type { Progress } from '../consensus/raft/progress.ts';
import type { RaftState } from '../consensus/raft/state.ts';
import type { ClientId, NodeTimer } from '../consensus/node/effects.ts';
import type { RaftNode } from '../consensus/node/raft-node.ts';
import type { StoreInput } from '../consensus/ports/messages.ts';
import { createAlarms, type Alarm } from './alarms.ts';
import { createDisk, type Disk } from './disk/disk.ts';
import type { FaultKind } from './faults.ts';
import { emptySnapshot, type Machine } from './machine.ts';
import { createFiles, type NodeFiles } from './disk/node-files.ts';
import type { Plan } from './plan.ts';

/** What the checks remember of a node's current incarnation. */
export interface Watch {
  term: number;
  commitIndex: number;
  /** The term in which it led when its turn began. */
  leaderTerm: number | null;
  /** The last term for which its election was checked. */
  knownLeaderTerm: number;
  /** The configurations on disk, synced or not. */
  configurations: PlacedConfiguration[];
  configurationBefore: Configuration;
  /** The configuration in force and the written one that were last found equal. */
  checked: { readonly inForce?: Configuration | undefined; readonly written?: Configuration | undefined };
  /** For a leader, by peer: the last acknowledged index in its term. */
  matches: Map<Progress, number>;
  /** For a leader, by the peer's id: the highest index that it has sent in its term. */
  readonly sent: Map<number, number>;
  /** The last committed index that it has posted to its store. */
  postedIndex: number;
  /** The subjects of the delays that `delay-checks.ts` is watching. */
  readonly delayed: Set<string>;
  /** The reads that it has received, and has neither refused nor passed to its store. */
  openReads: number;
  /** The end of its log after its last turn. */
  lastLogIndex: number;
  hasClockJumpedBack: boolean;
  /** The latest duration of its heartbeat timer. */
  heartbeatMs: number;
}

/** An input of the core, or any other call of the node. */
export type Delivery = Input | ((raft: RaftNode) => void);

/** See `store.ts`. */
export interface StoreThread {
  /** The work that waits while the thread is blocked. */
  readonly inbox: (() => void)[];
  /** The node's open admission, as far as the store knows. */
  readonly admission: number | null;
  readonly isDiverged: boolean;
  /** Whether its results wait for a running sum of the hashes, which may need further entries. */
  readonly hasMissedHash: boolean;
  post(message: StoreInput): void;
  takeSnapshot(): void;
}

/** See `own-time.ts`. */
interface OwnTime {
  tickedAtMs: number;
  awakeMs: number;
}

export interface SimulatedNode {
  readonly position: number;
  member: Member;
  /** What its files must contain. */
  disk: Disk;
  files: NodeFiles;
  machine: Machine;
  /** These three are null while it is down. `state` is that of `raft`. */
  raft: RaftNode | null;
  state: RaftState | null;
  store: StoreThread | null;
  instanceId: number;
  /** By the id of each ReadIndex request that it has ever sent: the instance that sent it. */
  readonly readIds: Map<number, number>;
  inbox: Delivery[];
  /** Whether a turn has begun and not ended. */
  isBusy: boolean;
  paused: boolean;
  readonly alarms: Map<NodeTimer, Alarm>;
  readonly clockRate: number;
  readonly ownTime: OwnTime;
  leadership: Leadership | null;
  /** Faults prepared for the next opportunity. */
  crashAt: FaultKind | null;
  /** A storage failure that strikes at the node's next write. */
  storageFails: 'failedSync' | 'diskFull' | null;
  /** Whether the node's files lack data that was safe, or contain a flipped bit. */
  rotten: boolean;
  restoreFails: boolean;
  slowFactor: number;
  /** Set when the faults have ended for this node. */
  isHealed: boolean;
  storeStalled: boolean;
  watch: Watch;
}

export interface NewNode {
  readonly position: number;
  readonly configuration: Configuration;
  readonly clockRate: number;
  /** An empty state machine. */
  readonly machine: Machine;
  readonly plan: Plan;
}

export function createNode({ position, configuration, clockRate, machine, plan }: NewNode): SimulatedNode {
  const file = emptySnapshot(configuration);
  const member = { id: position + 1, incarnation: 'a' };
  return {
    position,
    member,
    disk: createDisk(file),
    files: createFiles(member, plan),
    machine,
    raft: null,
    state: null,
    store: null,
    instanceId: 0,
    readIds: new Map(),
    inbox: [],
    isBusy: false,
    paused: false,
    alarms: createAlarms(),
    clockRate,
    ownTime: { tickedAtMs: 0, awakeMs: 0 },
    leadership: null,
    crashAt: null,
    storageFails: null,
    rotten: false,
    restoreFails: false,
    slowFactor: 1,
    isHealed: false,
    storeStalled: false,
    watch: createWatch(0, 0, [{ index: 0, configuration }]),
  };
}

export function createWatch(term: number, commitIndex: number, configurations: PlacedConfiguration[]): Watch {
  return {
    term,
    commitIndex,
    leaderTerm: null,
    knownLeaderTerm: 0,
    configurations,
    configurationBefore: must(configurations.at(-1), 'a configuration').configuration,
    checked: {},
    matches: new Map(),
    sent: new Map(),
    postedIndex: 0,
    delayed: new Set(),
    openReads: 0,
    lastLogIndex: Number.POSITIVE_INFINITY,
    hasClockJumpedBack: false,
    heartbeatMs: 0,
  };
}

/** The broker that is attached to every node. */
export const BROKER = 1;

/** Requests reach every other incarnation of a node through the broker's port, and the rest through the host's. */
export function clientOf({ position, instanceId }: SimulatedNode): ClientId {
  return (position + instanceId) % 2 === 0 ? BROKER : null;
}
